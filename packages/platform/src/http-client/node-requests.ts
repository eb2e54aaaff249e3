/** Requests that need TLS options, a proxy or timeouts. Such an option must not change what a server gets, so they have the headers of `fetch`. */
import { pipeline, type Readable } from 'node:stream';
import { constants, createBrotliDecompress, createUnzip } from 'node:zlib';
import type { Dispatcher } from 'undici';
import { NetworkError } from '../network.js';
import { statusTextOf, type HttpRequest, type HttpTransport } from './http-client.js';
import { loadUndici } from './load-undici.js';
import { RequestAgent, type RequestSettings } from './request-agent.js';

const MAX_REDIRECTS = 20;
const redirects = new Set([301, 302, 303, 307, 308]);
const statusesWithoutBody = new Set([204, 205, 304]);
const defaultHeaders = {
  accept: '*/*',
  'accept-encoding': 'gzip, deflate',
  'accept-language': '*',
  'sec-fetch-mode': 'cors',
  'user-agent': 'node',
};
/** undici refuses the first two, and a request means the same without them. The host is that of the URL. */
const droppedHeaders = ['expect', 'keep-alive', 'host'];

/** Its connections are not shared with clients that trust other certificates. */
export async function nodeRequests(settings: RequestSettings): Promise<Pick<HttpTransport, 'send'>> {
  const undici = await loadUndici();
  const idle: RequestAgent[] = [];
  return {
    async send(url, request) {
      const { signal } = request;
      signal.throwIfAborted();
      const agent = idle.pop() ?? new RequestAgent(undici, settings);
      const close = (): void => agent.close();
      const release = (): void => {
        signal.removeEventListener('abort', close);
        if (!signal.aborted) idle.push(agent);
      };
      const fail = (error: unknown): never => {
        close();
        throw agent.failure(error as Error);
      };
      signal.addEventListener('abort', close);
      try {
        const response = await agent.dispatcher.request(requestOptions(new URL(url), request));
        const parts = decodedBody(response)[Symbol.asyncIterator]() as AsyncIterator<Uint8Array>;
        if (request.redirect === 'error' && redirects.has(response.statusCode)) throw new Error('unexpected redirect');
        if (statusesWithoutBody.has(response.statusCode)) {
          await response.body.dump();
          release();
          return new Response(null, headOf(response));
        }
        const pull = async (controller: ReadableStreamDefaultController<Uint8Array>): Promise<void> => {
          const part = await parts.next().catch(fail);
          if (part.done !== true) return controller.enqueue(part.value);
          controller.close();
          release();
        };
        return new Response(new ReadableStream({ pull, cancel: close }, { highWaterMark: 0 }), headOf(response));
      } catch (error) {
        return fail(error);
      }
    },
  };
}

function requestOptions(url: URL, request: HttpRequest): Dispatcher.RequestOptions & { maxRedirections: number } {
  if (url.protocol !== 'http:' && url.protocol !== 'https:') throw new NetworkError('EPROTO', 'expected a URL with http: or https:');
  const { method = 'GET', rawPath = url.pathname + url.search, body = '', redirect = 'follow' } = request;
  const isForm = body instanceof URLSearchParams;
  const headers = new Headers(request.headers);
  for (const name of droppedHeaders) headers.delete(name);
  return {
    origin: url.origin,
    path: rawPath,
    method: method.toUpperCase(),
    headers: {
      ...defaultHeaders,
      ...(isForm && { 'content-type': 'application/x-www-form-urlencoded;charset=UTF-8' }),
      ...Object.fromEntries(headers),
    },
    body: isForm ? body.toString() : body,
    maxRedirections: redirect === 'follow' ? MAX_REDIRECTS : 0,
  };
}

function headOf({ statusCode, statusText, headers }: Dispatcher.ResponseData): ResponseInit {
  const pairs = Object.entries(headers).flatMap(([name, values = []]) => [values].flat().map((value): [string, string] => [name, value]));
  return { status: statusCode, statusText: statusTextOf({ statusText }), headers: pairs };
}

/** The interceptor of undici for this prints a warning that it is experimental. */
function decodedBody({ headers, body }: Dispatcher.ResponseData): Readable {
  // The body can fail before anybody reads it. Its reader still gets the error.
  body.on('error', () => {});
  const encoding = String(headers['content-encoding']).toLowerCase();
  // These options accept an empty body, such as that of a HEAD request.
  if (encoding === 'br') return pipeline(body, createBrotliDecompress({ finishFlush: constants.BROTLI_OPERATION_FLUSH }), () => {});
  return /^(x-gzip|gzip|deflate)$/.test(encoding) ? pipeline(body, createUnzip({ finishFlush: constants.Z_SYNC_FLUSH }), () => {}) : body;
}
