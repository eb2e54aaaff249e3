/** Requests that only the leader can handle go there, at most two times, because the leader may change on the way. */
import { sleep } from '@millrace/platform/waiting';
import type { FastifyRequest } from 'fastify';
import { parseJson } from '@millrace/text';
import { RequestError } from '../errors.js';
import type { Runnable } from '../herder/status-state.js';
import { flagOf } from './query-flag.js';
import type { ApiContext, Call, Reply } from './server.js';
import { ALGORITHM_HEADER, SIGNATURE_HEADER } from './session-key.js';

const TIMEOUT_MS = 90_000;
const forwardedHeaders = ['authorization', SIGNATURE_HEADER, ALGORITHM_HEADER];

/** Returns the URL of the leader; null if this worker is the leader. @throws RequestError 409 while the leader is not known */
export async function requireLeader(
  call: Pick<Call, 'query'>,
  { herder, platform }: Pick<ApiContext, 'herder' | 'platform'>,
): Promise<string | null> {
  const waiting = new AbortController();
  await Promise.race([herder.membership.joined, sleep(platform.timers, TIMEOUT_MS, { signal: waiting.signal })]);
  waiting.abort();
  const { isLeader, leaderUrl } = herder.membership;
  if (isLeader) return null;
  if (leaderUrl === null || leaderUrl === '' || !flagOf(call, 'forward', true))
    throw new RequestError(
      409,
      'Cannot complete request momentarily due to stale configuration (typically caused by a concurrent config change)',
    );
  return leaderUrl;
}

/** The URL of the other worker that runs this, by its status. Null if there is none, or if the request must not go further. */
export function ownerUrl(runnable: Runnable | undefined, call: Call, { herder }: ApiContext): string | null {
  if (runnable === undefined || herder.owns(runnable) || !flagOf(call, 'forward', true)) return null;
  const [status, { leaderUrl }] = [herder.statuses.of(runnable), herder.membership];
  if (status === null || status.state === 'UNASSIGNED' || !leaderUrl) return null;
  // A status has no protocol, and no brackets around an IPv6 address.
  return `${new URL(leaderUrl).protocol}//${status.workerId.replace(/^([^[]*:.*)(:\d+)$/, '[$1]$2')}`;
}

export async function forward(
  { method, url, headers }: FastifyRequest,
  body: string,
  workerUrl: string,
  { callWorker }: ApiContext,
): Promise<Reply> {
  const target = new URL(workerUrl);
  // The request may have an absolute URL, whose host must not get the certificate of this worker.
  const { pathname, search } = new URL(url, workerUrl);
  Object.assign(target, { pathname, search });
  target.searchParams.set('forward', target.searchParams.has('forward') ? 'false' : 'true');
  const response = await callWorker({
    method,
    url: target,
    body,
    headers: Object.fromEntries(forwardedHeaders.flatMap((name) => (typeof headers[name] === 'string' ? [[name, headers[name]]] : []))),
  }).catch((error: Error) => {
    throw new RequestError(500, `IO Error trying to forward REST request: ${error.message}`);
  });
  const { text, location } = response;
  if (response.status === 401)
    throw new RequestError(401, `The worker ${target.host} has rejected the credentials. All workers need the same users.`);
  return { status: response.status, ...(text !== '' && { body: parseJson(text) }), ...(location !== null && { location }) };
}
