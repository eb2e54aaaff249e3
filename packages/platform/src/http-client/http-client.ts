/**
 * The HTTP client for requests with small responses, such as those to an OAuth provider or a schema registry. Requests without TLS options
 * and without a proxy go through the runtime's `fetch`, so that an application's own dispatcher and the mocks of its tests still apply.
 */
import { NetworkError } from '../network.js';

export interface HttpClientOptions {
  readonly tls?: HttpTls | undefined;
  /** Such as `http://user:password@proxy:3128`. Default: `HTTPS_PROXY`, `HTTP_PROXY` and `NO_PROXY`, if `NODE_USE_ENV_PROXY` is 1. */
  readonly proxy?: string | undefined;
  /** The limit for a request, up to the last byte of its response. Default 30000. */
  readonly timeoutMs?: number | undefined;
  /** Default 64 MiB. */
  readonly maxResponseBytes?: number | undefined;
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
  readonly body?: string | URLSearchParams;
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
  const { timeoutMs = DEFAULT_TIMEOUT_MS, maxResponseBytes = DEFAULT_MAX_RESPONSE_BYTES } = options;
  return {
    async fetch(url, request = {}) {
      const { signal } = request;
      signal?.throwIfAborted();
      const ending = new AbortController();
      const end = (): void => ending.abort();
      const timer = setTimeout(end, Math.min(timeoutMs, MAX_TIMER_MS));
      signal?.addEventListener('abort', end);
      try {
        const response = await transport.send(url, { ...request, signal: ending.signal });
        return await completeResponse(response, maxResponseBytes);
      } catch (error) {
        signal?.throwIfAborted();
        const cause = ending.signal.aborted ? new NetworkError('ETIMEDOUT', `no response within ${timeoutMs} ms`) : (error as Error);
        throw transport.failure(url, cause);
      } finally {
        clearTimeout(timer);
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

async function completeResponse(response: Response, maxBytes: number): Promise<Response> {
  // A replaced `fetch`, such as a mock or node-fetch, may return no web stream.
  if (typeof response.body?.getReader !== 'function') return response;
  const reader = (response.body as ReadableStream<Uint8Array<ArrayBuffer>>).getReader();
  const chunks: Uint8Array<ArrayBuffer>[] = [];
  let bytes = 0;
  for (let next = await reader.read(); !next.done; next = await reader.read()) {
    bytes += next.value.length;
    if (bytes > maxBytes) {
      await reader.cancel();
      throw new NetworkError('EMSGSIZE', `the response has more than ${maxBytes} bytes`);
    }
    chunks.push(next.value);
  }
  const { status, statusText, headers } = response;
  // Browsers give an empty body to a status such as 204, for which the constructor takes only null.
  return new Response(bytes === 0 ? null : new Blob(chunks), { status, statusText, headers });
}
