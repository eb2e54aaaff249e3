/** Forwards a request to the leader and returns the leader's response unchanged. */
import type { HttpClient, Timers } from '@millrace/platform';
import { addressText } from '@millrace/text/address';
import type { FastifyRequest } from 'fastify';
import { CALLER_HEADER, NO_ROLES_HEADER, type InstanceKeys } from '../auth/instance-keys.js';
import { forwardingFailed } from '../core/registry-error.js';
import type { Identity } from '../election/sr-protocol.js';
import type { RequestBody } from './call.js';
import { StatusResponse, RawText } from './route.js';

export interface ForwardOptions {
  readonly timers: Timers;
  /** `inter.instance.headers.whitelist`: forwarded in addition to the standard headers. */
  readonly headers: readonly string[];
  /** It has this instance's certificate, and the timeouts for the leader. */
  readonly http: HttpClient;
  /** Only if certificates identify callers. */
  readonly instanceKeys?: InstanceKeys | undefined;
}

const standardHeaders: readonly string[] = [
  'content-type',
  'accept',
  'authorization',
  'x-request-id',
  'confluent-accept-unknown-properties',
];

/** Error responses of the leader are returned, not thrown. @throws RegistryError 50003 if the leader cannot be reached */
export async function forwardToLeader(
  leader: Identity,
  request: FastifyRequest,
  what: string,
  options: ForwardOptions,
  signal: AbortSignal,
): Promise<StatusResponse> {
  try {
    return await send(leader, request, options, signal);
  } catch (error) {
    throw forwardingFailed(what, error);
  }
}

async function send(leader: Identity, request: FastifyRequest, options: ForwardOptions, signal: AbortSignal): Promise<StatusResponse> {
  const body = (request.body as RequestBody | undefined)?.bytes ?? '';
  const headers: Record<string, string> = { 'x-forward': 'true' };
  for (const name of [...standardHeaders, ...options.headers])
    if (request.headers[name] !== undefined) headers[name] = String(request.headers[name]);
  headers[NO_ROLES_HEADER] = 'none';
  if (options.instanceKeys !== undefined) headers[CALLER_HEADER] = options.instanceKeys.callerHeader(request);
  // Use the same request ID as this instance's response, so that the logs of both instances match.
  headers['x-request-id'] ??= request.id;
  const { method, originalUrl: rawPath } = request;
  const response = await options.http.fetch(`${leader.scheme}://${addressText(leader)}`, {
    method,
    rawPath,
    headers,
    body,
    redirect: 'manual',
    signal,
  });
  return new StatusResponse(response.status, new RawText(await response.text()));
}
