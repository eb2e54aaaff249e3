/**
 * Requests that need TLS options, a proxy or timeouts. They go through the `fetch` of undici, which is also that of Node.js, so that such an
 * option changes neither headers nor redirects nor the decoding of a response.
 */
import type { Socket } from 'node:net';
import type { Readable } from 'node:stream';
import type { ConnectionOptions } from 'node:tls';
import type { default as Undici, Dispatcher } from 'undici';
import { NetworkError } from '../network.js';
import { connectToProxy, credentialsOf, openConnection, proxyRefusal, tlsOptions } from './connections.js';
import { reasonOfFetch, statusTextOf, type HttpRequest, type HttpTls, type HttpTransport } from './http-client.js';
import { skipInterimResponses } from './interim-responses.js';
import { loadUndici } from './load-undici.js';
import { RequestWaits, type RequestTimeouts } from './request-timeouts.js';

type Request = HttpRequest & { readonly signal: AbortSignal };

/** One request on the wire. Each redirect is another one. */
interface Exchange extends Dispatcher.DispatchOptions {
  /** Called if no connection is idle. So the request that waits for a new connection is the one that can abort it. */
  readonly open: () => Promise<Socket>;
  readonly onInterimResponse: () => void;
}

export interface RequestSettings extends RequestTimeouts {
  readonly tls: HttpTls;
  readonly proxyOf: (url: URL) => URL | null;
}

const PROXY_AUTHENTICATION_REQUIRED = 407;
/** Shorter than the five seconds after which many servers close an idle connection. */
const MAX_IDLE_MS = 4000;
/** `fetch` sees this port in place of one that it blocks. Nothing connects to it. */
const STAND_IN_PORT = '65535';
/** `fetch` sees this method in place of a GET or HEAD with a body, which it refuses. Only a 303 redirect removes its body. */
const STAND_IN_METHOD = 'PUT';
/** undici refuses these headers. A request means the same without them. */
const connectionHints = ['expect', 'keep-alive'];

export async function nodeRequests(settings: RequestSettings): Promise<Pick<HttpTransport, 'send'>> {
  return new NodeRequests(await loadUndici(), settings);
}

class NodeRequests {
  readonly #undici: typeof Undici;
  readonly #settings: RequestSettings;
  readonly #secure: ConnectionOptions;
  /** Its connections are not shared with clients that trust other certificates. */
  readonly #agent: Dispatcher;

  constructor(undici: typeof Undici, settings: RequestSettings) {
    this.#undici = undici;
    this.#settings = settings;
    this.#secure = tlsOptions(settings.tls);
    this.#agent = agentOfExchanges(undici);
  }

  async send(address: string, request: Request): Promise<Response> {
    const url = new URL(address);
    if (url.protocol !== 'http:' && url.protocol !== 'https:') throw new NetworkError('EPROTO', 'expected a URL with http: or https:');
    // With these, `fetch` would fail with a message that has the password.
    url.username = '';
    url.password = '';
    return this.#fetch(url, url.origin, request);
  }

  /** Requests for the origin of `url` go to `origin`. */
  async #fetch(url: URL, origin: string, request: Request): Promise<Response> {
    const { rawPath, redirect = 'follow', signal } = request;
    const body = bodyOf(request);
    const wanted = request.method?.toUpperCase() ?? 'GET';
    const method = body !== null && (wanted === 'GET' || wanted === 'HEAD') ? STAND_IN_METHOD : wanted;
    let exchanges = 0;
    let failure: Promise<Error> | undefined;
    const dispatcher = this.#agent.compose((dispatch) => (options, handler) => {
      const target = new URL(options.origin === url.origin ? origin : options.origin!);
      const path = exchanges === 0 ? (rawPath ?? options.path) : options.path;
      const sent = options.method === method ? wanted : options.method;
      exchanges++;
      const [exchange, watched] = this.#exchange(target, { ...options, origin: target.origin, path, method: sent }, handler, signal);
      const reporting = { ...watched };
      failure = new Promise((resolve) => {
        reporting.onResponseError = (controller, error) => {
          resolve(error);
          watched.onResponseError?.(controller, error);
        };
      });
      return dispatch(exchange, reporting);
    });
    const headers = new this.#undici.Headers(request.headers);
    if (!headers.has('user-agent')) headers.set('user-agent', 'node');
    for (const name of connectionHints) headers.delete(name);
    try {
      const response = await this.#undici.fetch(url, { method, headers, body, redirect, signal, dispatcher });
      const head = { status: response.status, statusText: statusTextOf(response), headers: [...response.headers] };
      return new Response(response.body && failingWith(response.body as ReadableStream<Uint8Array>, failure), head);
    } catch (error) {
      if (exchanges > 0 || url.port === STAND_IN_PORT || reasonOfFetch(error as Error).message !== 'bad port') throw error;
      // `fetch` blocks ports such as 6000 and 10080 to protect browsers, but a worker or a registry may listen there.
      url.port = STAND_IN_PORT;
      return this.#fetch(url, origin, request);
    }
  }

  #exchange(
    url: URL,
    given: Dispatcher.DispatchOptions,
    handler: Dispatcher.DispatchHandler,
    signal: AbortSignal,
  ): [Exchange, Dispatcher.DispatchHandler] {
    const proxy = this.#settings.proxyOf(url);
    const waits = new RequestWaits(this.#settings);
    const options = { ...given, body: watchedBody(given.body, waits), onInterimResponse: () => waits.awaitResponse() };
    const watched = watchedHandler(handler, waits, signal);
    if (proxy === null || url.protocol === 'https:')
      return [{ ...options, open: () => openConnection({ url, secure: this.#secure, proxy }, waits) }, watched];
    // Many proxies allow tunnels only for TLS, so they get a plain request to forward.
    const headers = { ...(options.headers as Record<string, string>), ...credentialsOf(proxy) };
    const onResponseStart: Dispatcher.DispatchHandler['onResponseStart'] = (controller, status, ...rest) => {
      if (status === PROXY_AUTHENTICATION_REQUIRED) controller.abort(proxyRefusal(proxy, url, status));
      else watched.onResponseStart?.(controller, status, ...rest);
    };
    return [
      { ...options, path: url.origin + options.path, headers, open: () => connectToProxy(proxy, waits) },
      { ...watched, onResponseStart },
    ];
  }
}

/** In Deno, undici leaves the body open when its exchange fails, because `isReadable` of that runtime does not know web streams. */
function failingWith(body: ReadableStream<Uint8Array>, failure: Promise<Error> | undefined): ReadableStream<Uint8Array> {
  const reader = body.getReader();
  return new ReadableStream({
    start: (controller) => void failure?.then((error) => controller.error(error)),
    async pull(controller) {
      const { done, value } = await reader.read();
      if (done) controller.close();
      else controller.enqueue(value);
    },
    cancel: (reason) => reader.cancel(reason),
  });
}

/** A forwarded request may have no content type, which `fetch` would add for a string. */
function bodyOf({ body = '' }: Request): Uint8Array | URLSearchParams | null {
  if (body === '') return null;
  return typeof body === 'string' ? Buffer.from(body) : body;
}

/** A pool gives a client only one exchange at a time, so a client that connects does so for its last one. */
function agentOfExchanges({ Agent, Client, Pool }: typeof Undici): Dispatcher {
  class ExchangeClient extends Client {
    #connect: (() => Promise<Socket>) | null = null;
    #socket: Socket | null = null;

    constructor(origin: URL) {
      super(origin, {
        headersTimeout: 0,
        bodyTimeout: 0,
        keepAliveMaxTimeout: MAX_IDLE_MS,
        connect: (_options, done) =>
          void this.#connect!().then(
            (socket) => done(null, socket),
            (error: Error) => done(error, null),
          ),
      });
    }

    override dispatch(exchange: Exchange, handler: Dispatcher.DispatchHandler): boolean {
      const { open, onInterimResponse } = exchange;
      if (this.#socket?.destroyed === false) skipInterimResponses(this.#socket, onInterimResponse);
      this.#connect = async () => {
        this.#socket = await open();
        skipInterimResponses(this.#socket, onInterimResponse);
        return this.#socket;
      };
      return super.dispatch(exchange, handler);
    }
  }
  return new Agent({ factory: (origin) => new Pool(origin, { factory: (url) => new ExchangeClient(url) }) });
}

/** The wait for the response begins again when the body has been sent. `fetch` passes a body as an iterable, which undici's types lack. */
function watchedBody(body: unknown, waits: RequestWaits): Readable | null {
  async function* parts(): AsyncGenerator<Uint8Array> {
    yield* body as AsyncIterable<Uint8Array>;
    waits.awaitResponse();
  }
  return body === null ? null : (parts() as unknown as Readable);
}

/** Reports the progress of an exchange to `waits`, and aborts the exchange when they give up. */
function watchedHandler(handler: Dispatcher.DispatchHandler, waits: RequestWaits, signal: AbortSignal): Dispatcher.DispatchHandler {
  const abort = (): void => waits.abort(signal.reason);
  const end = (): void => {
    waits.end();
    signal.removeEventListener('abort', abort);
  };
  signal.addEventListener('abort', abort);
  return {
    onRequestStart(controller, context) {
      waits.awaitResponse();
      waits.signal.addEventListener('abort', () => controller.abort(waits.signal.reason as Error));
      handler.onRequestStart?.(controller, context);
    },
    onResponseStart(...parts) {
      waits.awaitResponse();
      handler.onResponseStart?.(...parts);
    },
    onResponseData(...parts) {
      waits.awaitResponse();
      handler.onResponseData?.(...parts);
    },
    onResponseEnd(...parts) {
      end();
      handler.onResponseEnd?.(...parts);
    },
    onResponseError(...parts) {
      end();
      handler.onResponseError?.(...parts);
    },
  };
}
