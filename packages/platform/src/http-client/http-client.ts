/**
 * The HTTP client of all servers, connectors and tools. A request that needs no option of its connection goes through the runtime's `fetch`,
 * so that an application's own dispatcher and the mocks of its tests still apply.
 */
import { NetworkError } from '../network.js';
import type { Timer, Timers } from '../timers.js';
import { requestLimitMs } from './request-limit.js';

/** The options that every caller of an HTTP service takes. See docs/reference/http-settings.md. */
export interface HttpOptions {
  /** A private CA and a client certificate, as PEM: `{ ca, cert, key }`. Default: none. */
  readonly tls?: HttpTls | undefined;
  /**
   * A URL such as `http://user:password@proxy:3128`, or false for direct connections. Default: `HTTPS_PROXY`, `HTTP_PROXY` and `NO_PROXY`,
   * if `NODE_USE_ENV_PROXY` is 1.
   */
  readonly proxy?: string | false | undefined;
  /** The timeout for opening a connection, in milliseconds. Default: only the whole request has a timeout. */
  readonly connectTimeoutMs?: number | undefined;
  /** How long the server may be silent, in milliseconds. Default: only the whole request has a timeout. */
  readonly readTimeoutMs?: number | undefined;
}

export interface HttpClientOptions extends HttpOptions {
  /** The limit for a request, up to the last byte of its response. Default: 30000 plus the two other timeouts. */
  readonly timeoutMs?: number | undefined;
  /** Default 64 MiB. */
  readonly maxResponseBytes?: number | undefined;
  /** Whether a longer response is cut soon after the limit. By default the request fails. */
  readonly cutsLongResponses?: boolean | undefined;
  /** Default: those of the runtime. */
  readonly timers?: Timers | undefined;
  /** Replaces the runtime's `fetch`. */
  readonly fetch?: ((url: string, init: RequestInit) => Promise<Response>) | undefined;
}

/** Keys and certificates are PEM, as text or bytes. */
export interface HttpTls {
  /** The trusted certificates. Default: the certificate authorities that the runtime knows. */
  readonly ca?: string | Uint8Array | readonly (string | Uint8Array)[] | undefined;
  readonly cert?: string | Uint8Array | undefined;
  readonly key?: string | Uint8Array | undefined;
  /** A PKCS12 store, in place of `cert` and `key`. */
  readonly pfx?: Uint8Array | undefined;
  readonly passphrase?: string | undefined;
  readonly minVersion?: 'TLSv1' | 'TLSv1.1' | 'TLSv1.2' | 'TLSv1.3' | undefined;
  readonly maxVersion?: 'TLSv1' | 'TLSv1.1' | 'TLSv1.2' | 'TLSv1.3' | undefined;
  readonly ciphers?: string | undefined;
  /** Whether the server's certificate must have the host name of the URL. Default true. */
  readonly verifiesHostName?: boolean | undefined;
}

export interface HttpRequest {
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string | URLSearchParams | Uint8Array;
  /** Replaces the path and query of the URL, which lose segments such as `%2e%2e` when they are parsed. Not in a browser. */
  readonly rawPath?: string;
  /** Default 'follow'. */
  readonly redirect?: 'follow' | 'error' | 'manual';
  readonly signal?: AbortSignal | undefined;
}

export interface HttpClient {
  /**
   * Resolves with a response of any status, whose body has arrived completely.
   * @throws the reason of the signal; otherwise NetworkError, whose message has the cause but not the URL
   */
  readonly fetch: (url: string, request?: HttpRequest) => Promise<Response>;
}

/** What differs between runtimes. */
export interface HttpTransport {
  send(url: string, request: HttpRequest & { readonly signal: AbortSignal }): Promise<Response>;
  /** Converts what `send` or the body of its response has thrown. */
  failure(url: string, error: Error): NetworkError;
}

const DEFAULT_TIMEOUT_MS = 30_000;
const DEFAULT_MAX_RESPONSE_BYTES = 64 * 1024 * 1024;
/** A longer delay would make `setTimeout` fire at once. */
const MAX_TIMER_MS = 2 ** 31 - 1;

/** Adds the limits for time and size to a transport. */
export function limitedClient(transport: HttpTransport, options: HttpClientOptions): HttpClient {
  const { timeoutMs = requestLimitMs(DEFAULT_TIMEOUT_MS, options), timers } = options;
  return {
    async fetch(url, request = {}) {
      const { signal } = request;
      signal?.throwIfAborted();
      const ending = new AbortController();
      const end = (): void => ending.abort();
      const timer = timeoutMs === Infinity ? null : (timers?.schedule(timeoutMs, end) ?? runtimeTimer(timeoutMs, end));
      signal?.addEventListener('abort', end);
      try {
        const response = await transport.send(url, { ...request, signal: ending.signal });
        return await completeResponse(response, options, ending.signal);
      } catch (error) {
        signal?.throwIfAborted();
        const cause = ending.signal.aborted ? new NetworkError('ETIMEDOUT', `no response within ${timeoutMs} ms`) : (error as Error);
        throw transport.failure(url, cause);
      } finally {
        timer?.cancel();
        signal?.removeEventListener('abort', end);
      }
    },
  };
}

/** `fetch` rejects with "fetch failed", and has the reason in `cause`. */
export function reasonOfFetch(error: Error): Error {
  const cause = error.cause as Error | undefined;
  return error.name === 'TypeError' && typeof cause?.message === 'string' ? cause : error;
}

/** `fetch` decodes a status text as UTF-8, but the constructor of `Response` takes only Latin-1. */
export function statusTextOf({ statusText = '' }: { readonly statusText?: string }): string {
  return statusText.replaceAll(/[^\t -~\x80-\xff]/g, '?');
}

function runtimeTimer(delayMs: number, run: () => void): Timer {
  const timer = setTimeout(run, Math.min(delayMs, MAX_TIMER_MS));
  return { cancel: () => clearTimeout(timer) };
}

async function completeResponse(response: Response, options: HttpClientOptions, signal: AbortSignal): Promise<Response> {
  const { maxResponseBytes: maxBytes = DEFAULT_MAX_RESPONSE_BYTES, cutsLongResponses = false } = options;
  // A replaced `fetch`, such as a mock or node-fetch, may return no web stream.
  if (typeof response.body?.getReader !== 'function') return response;
  signal.throwIfAborted();
  const reader = (response.body as ReadableStream<Uint8Array<ArrayBuffer>>).getReader();
  // The deadline must not depend on the transport, whose body may ignore the signal. Cancelling ends a pending read.
  signal.addEventListener('abort', () => void reader.cancel().catch(() => {}));
  const chunks: Uint8Array<ArrayBuffer>[] = [];
  let bytes = 0;
  for (let next = await reader.read(); !next.done; next = await reader.read()) {
    bytes += next.value.length;
    chunks.push(next.value);
    if (bytes <= maxBytes) continue;
    await reader.cancel();
    if (cutsLongResponses) break;
    throw new NetworkError('EMSGSIZE', `the response has more than ${maxBytes} bytes`);
  }
  signal.throwIfAborted();
  const { status, headers } = response;
  // Browsers give an empty body to a status such as 204, for which the constructor takes only null.
  return new Response(bytes === 0 ? null : new Blob(chunks), { status, statusText: statusTextOf(response), headers });
}
