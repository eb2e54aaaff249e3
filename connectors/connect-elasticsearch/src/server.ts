/** Requests to the cluster. OpenSearch's driver works with both products, while Elastic's refuses OpenSearch. */
import { RetriableError, type Data } from '@millrace/connect';
import { httpAgents } from '@millrace/platform/http-agents';
import { parseJsonKeepingDigits } from '@millrace/text';
import type { Client } from '@opensearch-project/opensearch';
import { httpOptionsOf } from './http-settings.js';
import type { Context } from './options.js';

export interface ServerError {
  readonly type: string;
  readonly reason?: string;
  readonly caused_by?: ServerError;
}

/** The result of a request, or of one action of a bulk request. */
export interface Outcome {
  /** The HTTP status. */
  readonly status: number;
  readonly error?: ServerError;
  /** Such as `created` or `updated`. */
  readonly result?: string;
  /** `used` if a data stream has refused the document and kept it aside, which it reports as a success. */
  readonly failure_store?: string;
}

interface DriverError extends Error {
  readonly meta?: {
    readonly statusCode: number;
    readonly body: { readonly error?: ServerError | string; readonly message?: string } | string | null;
  };
}

/** These come with a status below 500, but end when an operator frees the disk or opens the index. */
const temporary = new Set(['cluster_block_exception', 'index_closed_exception', 'index_create_block_exception']);
/** These states of the cluster have status 400 and the same types as errors of a document. */
const notReady =
  /^(?:no write index is defined|pipeline with id \[|only write ops with an op_type|Validation Failed: 1: this action would add)/;
/** Amazon OpenSearch Service sends this text with status 403 while it is short of memory. */
const throttled = /Request throttled due to too many requests/;
/** The error page of a proxy can be long. */
const MAX_TEXT_LENGTH = 500;

export function isTemporary({ status, error }: Outcome): boolean {
  if (status >= 500 || status === 408 || status === 429) return true;
  const { type = '', reason = '' } = error ?? {};
  return temporary.has(type) || throttled.test(type) || notReady.test(reason);
}

/** The status and all causes in one line. */
export function reasonOf({ status, error }: Outcome): string {
  const causes = [`status ${status}`];
  for (let cause = error; cause !== undefined; cause = cause.caused_by) causes.push(cause.type, cause.reason ?? '');
  return causes.filter((text) => text !== '').join(': ');
}

export class Server {
  readonly #client: Client;
  readonly #context: Context;
  /** For a whole request. */
  readonly #limitMs: number;
  /** For errors. The URLs themselves can have a password. */
  readonly #hosts: string;

  /** Does not connect yet. @throws ConfigError if a key store is invalid */
  static async open(context: Context): Promise<Server> {
    // Loaded on first use: most workers do not run this connector.
    const driver = await import('@opensearch-project/opensearch');
    const { options } = context;
    const { 'connection.url': urls, 'connection.username': username, 'connection.password': password } = options;
    const apiKey = options['connection.api.key'];
    const http = await httpOptionsOf(context);
    const agents = httpAgents(http);
    const client = new driver.Client({
      nodes: [...urls],
      // The driver tries each node once. Later attempts come from the worker, which has to poll in between.
      maxRetries: urls.length - 1,
      requestTimeout: http.readTimeoutMs,
      ...(options['connection.compression'] && { compression: 'gzip' }),
      // Fields of stored documents are written back, so their numbers must keep all digits.
      Serializer: class extends driver.Serializer {
        override deserialize(json: string): unknown {
          return parseJsonKeepingDigits(json);
        }
      },
      ...(apiKey && { headers: { authorization: `ApiKey ${apiKey.includes(':') ? btoa(apiKey) : apiKey}` } }),
      ...(username && { auth: { username, password: password ?? '' } }),
      ...(agents !== null && { agent: ({ url }) => (url.protocol === 'https:' ? agents.httpsAgent : agents.httpAgent) }),
    });
    // The time-out of the driver applies to each node, and ends with the headers of the response.
    const limitMs = ((http.connectTimeoutMs ?? 0) + http.readTimeoutMs) * (urls.length + 1);
    return new Server(client, context, limitMs);
  }

  private constructor(client: Client, context: Context, limitMs: number) {
    this.#client = client;
    this.#limitMs = limitMs;
    this.#context = context;
    this.#hosts = context.options['connection.url'].map((url) => new URL(url).host).join(', ');
  }

  /**
   * Returns the response, also if the server refuses the request.
   * @param body JSON, or the lines of a bulk request
   * @throws RetriableError if the server is away or busy, and another Error if the login or a certificate is refused
   */
  async request(method: string, path: string, body?: object | string): Promise<Outcome & { readonly body?: unknown }> {
    const { signal, platform } = this.#context;
    if (signal.aborted) throw new RetriableError('The task is stopping');
    const content = typeof body === 'string' ? { bulkBody: body } : body && { body };
    const request = this.#client.transport.request({ method, path, ...content });
    // abort() returns the promise of the request. If a listener returned it, its rejection would end the process.
    const abort = (): void => {
      request.abort();
    };
    const deadline = platform.timers.schedule(this.#limitMs, abort);
    signal.addEventListener('abort', abort);
    try {
      const response = await request;
      return { status: response.statusCode!, body: response.body };
    } catch (error) {
      return this.#refusalOf(error as Error, `${method} ${path} on ${this.#hosts} failed`);
    } finally {
      deadline.cancel();
      signal.removeEventListener('abort', abort);
    }
  }

  /** Returns the current document, also before a refresh. Null if there is none. */
  async document(index: string, id: string): Promise<Data> {
    const response = await this.request('POST', `/${encodeURIComponent(index)}/_mget`, { ids: [id] });
    const [found] = (response.body as { docs?: { _source?: Data; error?: ServerError }[] } | undefined)?.docs ?? [];
    if (found !== undefined && found.error === undefined) return found['_source'] ?? null;
    const message = `Cannot read the unchanged fields of a document in ${index}: ${reasonOf({ ...response, ...found })}`;
    const isRefused = found === undefined || ['security_exception', 'illegal_argument_exception'].includes(found.error!.type);
    throw isRefused ? new Error(`${message}. Allow reading, or use upsert`) : new RetriableError(message);
  }

  close(): Promise<void> {
    return this.#client.close();
  }

  #refusalOf({ name, message, meta }: DriverError, failed: string): Outcome {
    if (name !== 'ResponseError' || meta === undefined) {
      if (message.includes('certificate')) throw new Error(`${failed}: ${message}. Check elastic.https.ssl.*`);
      // An error for several addresses has no message.
      throw new RetriableError(`${failed}: ${message || name}`);
    }
    // The response of a proxy has no error object.
    const { statusCode: status, body } = meta;
    const error = typeof body === 'string' ? body : (body?.error ?? body?.message ?? '');
    const outcome = {
      status,
      error: typeof error === 'string' ? { type: error.slice(0, MAX_TEXT_LENGTH).replace(/\s+/g, ' ').trim() } : error,
    };
    if (isTemporary(outcome)) throw new RetriableError(`${failed}: ${reasonOf(outcome)}`);
    if (outcome.status === 401)
      throw new Error(`${failed}: ${reasonOf(outcome)}. Check connection.username and connection.password, or connection.api.key`);
    return outcome;
  }
}
