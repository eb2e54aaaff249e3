/** Serves queries over HTTP. Every instance accepts queries for all keys, and forwards them to the instance that has the state. */
import { createHash, timingSafeEqual } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { httpClient, serveHttp, type HttpServer } from '@millrace/platform';
import { json, SerdeError } from '@millrace/serialization';
import { jsonProblem } from '@millrace/serialization';
import { writeJson } from '@millrace/text';
import { keyOfText, writeNow } from '../serdes.js';
import type { StoreBuilder } from '../state/state-store.js';
import { StreamsError } from '../streams-error.js';
import type { KafkaStreams } from './kafka-streams.js';
import { KeyElsewhere } from './local-store.js';

export interface QueryServerOptions {
  /** Default '127.0.0.1'. */
  host?: string;
  /** 0 picks a free port. */
  port: number;
  /**
   * Requests must have it in the header `Authorization: Bearer <token>`. All instances need the same one. Default: everybody who reaches the
   * port can query.
   */
  token?: string;
}

export type QueryServer = HttpServer;

/** Marks what another instance has sent on, so that it is not sent on again. */
const FORWARDED = 'x-millrace-forwarded';
/** Marks the response of an instance that has looked into all of its partitions, and does not have the key. */
const MISS = 'x-millrace-miss';
const FORWARD_TIMEOUT_MS = 10_000;
const otherInstances = httpClient({ proxy: false, timeoutMs: FORWARD_TIMEOUT_MS });

/**
 * `GET /stores/<store>/<key>` returns the value as JSON, or the windows of the key between `?from=` and `?to=`. `GET /topology` returns the
 * `TopologyStatus` of this instance.
 */
export function serveQueries(app: KafkaStreams, options: QueryServerOptions): Promise<QueryServer> {
  const { host = '127.0.0.1', port, token } = options;
  // A variable without a value must not open the port to everybody.
  if ('token' in options && (typeof token !== 'string' || !/^[!-~]+$/.test(token)))
    throw new TypeError('token: expected at least one ASCII character, and no spaces. Leave it out to let everybody query');
  const authorization = token === undefined ? null : `Bearer ${token}`;
  return serveHttp({ host, port }, (request, response) => {
    void respond(app, request, authorization).then(({ status, body, isMiss }) =>
      response
        .writeHead(status, {
          'content-type': 'application/json',
          ...(isMiss === true && { [MISS]: '1' }),
          ...(status === 401 && { 'www-authenticate': 'Bearer' }),
        })
        .end(body),
    );
  });
}

interface Result {
  readonly status: number;
  /** JSON. */
  readonly body: string;
  readonly isMiss?: boolean;
}

function failure(status: number, error: string): Result {
  return { status, body: JSON.stringify({ error }) };
}

/** Takes the same time for every wrong text. The digests have the same length, which `timingSafeEqual` requires. */
function isSame(given: string, expected: string): boolean {
  const [left, right] = [given, expected].map((text) => createHash('sha256').update(text).digest()) as [Buffer, Buffer];
  return timingSafeEqual(left, right);
}

async function respond(app: KafkaStreams, { method, url = '', headers }: IncomingMessage, authorization: string | null): Promise<Result> {
  if (authorization !== null && !isSame(headers.authorization ?? '', authorization))
    return failure(401, 'expected the header Authorization: Bearer <token>');
  if (method === 'GET' && url === '/topology') return { status: 200, body: JSON.stringify(app.topologyStatus()) };
  const [, store, key, query] = /^\/stores\/([^/?]+)\/([^/?]*)(?:\?(.*))?$/.exec(url) ?? [];
  if (method !== 'GET' || store === undefined || key === undefined)
    return failure(404, 'expected GET /stores/<store>/<key> or GET /topology');
  const parameters = new URLSearchParams(query);
  try {
    const builder = app.topology.stores.get(decodeURIComponent(store));
    if (builder === undefined) return failure(404, `the topology has no store '${decodeURIComponent(store)}'`);
    const { name } = builder;
    const parsed = keyOfText(builder.key ?? app.topology.defaultSerdes.key, name, decodeURIComponent(key));
    const own = readOwn(app, builder, parsed, parameters);
    if (own.isFound) return own.result;
    if (headers[FORWARDED] !== undefined) return { ...own.result, isMiss: true };
    return await askOthers(app, { name, key: parsed, url, authorization }, own);
  } catch (error) {
    const isOfKey = error instanceof SerdeError && !error.topic.endsWith('-changelog');
    if (isOfKey || error instanceof RangeError || error instanceof URIError || error instanceof SyntaxError)
      return failure(400, (error as Error).message);
    return failure(error instanceof StreamsError ? 503 : 500, (error as Error).message);
  }
}

/** What one instance knows about a key. */
interface Answer {
  readonly isFound: boolean;
  /** Status 503 if the key can be on another instance. */
  readonly result: Result;
}

/** @throws StreamsError while this instance cannot read all of its partitions */
function readOwn(app: KafkaStreams, builder: StoreBuilder, key: unknown, parameters: URLSearchParams): Answer {
  try {
    const value = read(app, builder, key, parameters);
    if (value === null) return { isFound: false, result: nothingIn(builder) };
    const isFound = builder.retentionMs === null || (value as unknown[]).length > 0;
    return { isFound, result: { status: 200, body: jsonText(builder.name, value) } };
  } catch (error) {
    if (!(error instanceof KeyElsewhere)) throw error;
    return { isFound: false, result: failure(503, error.message) };
  }
}

/** Refuses what JSON would change, such as NaN. A bigint is a number with all of its digits. */
function jsonText(store: string, value: unknown): string {
  const hasBigints = jsonProblem(value) !== undefined && jsonProblem(value, (part) => typeof part === 'bigint') === undefined;
  return hasBigints ? writeJson(value) : Buffer.from(writeNow(json(), `${store}-changelog`, value)).toString();
}

function nothingIn({ name, retentionMs }: StoreBuilder): Result {
  return retentionMs === null ? failure(404, `store '${name}' does not have this key`) : { status: 200, body: '[]' };
}

/**
 * Asks the instance that should have the key, and then the others, because producers can use any partitioner. The key is missing if the
 * instance with its partition is sure of that, or if all instances say that they do not have it.
 */
async function askOthers(
  app: KafkaStreams,
  { name, key, url, authorization }: { name: string; key: unknown; url: string; authorization: string | null },
  own: Answer,
): Promise<Result> {
  const { isLocal, active } = app.queryMetadataForKey(name, key);
  const ask = async (server: string): Promise<Result> => {
    const headers = { [FORWARDED]: '1', ...(authorization !== null && { authorization }) };
    try {
      const response = await otherInstances.fetch(`http://${server}${url}`, { headers });
      return { status: response.status, body: await response.text(), isMiss: response.headers.has(MISS) };
    } catch (error) {
      return failure(503, `instance ${server} does not respond: ${(error as Error).message}`);
    }
  };
  const isFound = ({ status, isMiss }: Result): boolean => status === 200 && isMiss !== true;
  const unknown = failure(503, `no instance has this key of store '${name}' now`);
  const owner = isLocal ? { ...own.result, isMiss: true } : active === null ? unknown : await ask(active);
  if (isFound(owner)) return owner;
  // Asking this instance again costs little, and it does not know its own name here.
  const { id, isGlobal } = app.topology
    .subtopologies()
    .find(({ nodes }) => nodes.some((node) => node.kind === 'processor' && node.stores.has(name)))!;
  const holders = app
    .metadataForAllStreamsClients()
    .filter((instance) => !isGlobal && instance.active.some((task) => task.startsWith(`${id}_`)));
  const others = holders.flatMap(({ server }) => server ?? []);
  const isComplete = others.length === holders.length;
  const rest = await Promise.all(others.filter((server) => server !== active).map(ask));
  const found = rest.find(isFound);
  if (found !== undefined) return found;
  if (owner.isMiss !== true || owner.status !== 503) return { status: owner.status, body: owner.body };
  return isComplete && rest.every(({ isMiss }) => isMiss === true) ? nothingIn(app.topology.stores.get(name)!) : unknown;
}

/** The latest value, the one at the time `asOf`, or all windows in a time. */
function read(
  app: KafkaStreams,
  { name, retentionMs, historyRetentionMs, isSession }: StoreBuilder,
  key: unknown,
  parameters: URLSearchParams,
): unknown {
  const timeOf = (parameter: string, fallback: number): number => numberOf(parameters, parameter, fallback);
  if (historyRetentionMs !== undefined) {
    const record = app.versionedKeyValueStore(name).get(key, timeOf('asOf', Number.MAX_SAFE_INTEGER));
    return record === null ? null : record.value;
  }
  if (retentionMs === null) return app.keyValueStore(name).get(key);
  const [from, to] = [timeOf('from', 0), timeOf('to', Number.MAX_SAFE_INTEGER)];
  if (isSession !== true)
    return app
      .windowStore(name)
      .fetchRange(key, from, to)
      .map(([start, value]) => ({ start, value }));
  return app
    .sessionStore(name)
    .findSessions(key, from, to)
    .map(([{ window }, value]) => ({ ...window, value }));
}

function numberOf(parameters: URLSearchParams, name: string, fallback: number): number {
  const text = parameters.get(name);
  const value = text === null ? fallback : Number(text);
  if (!Number.isSafeInteger(value) || value < 0) throw new RangeError(`${name}=${text}: expected a time in milliseconds`);
  return value;
}
