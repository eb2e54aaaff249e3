/**
 * The agents of undici for one request at a time. An aborted request cannot stop a connection that undici is still opening, which would keep
 * the process alive. A request that has the agents to itself can close all their sockets.
 */
import { setMaxListeners } from 'node:events';
import type { default as Undici, buildConnector, Dispatcher } from 'undici';
import type { NetworkError } from '../network.js';
import { addressOptions } from '../node/name-lookups.js';
import type { HttpOptions } from './http-client.js';
import { requestFailure, type Route } from './http-failures.js';
import { credentialsOf } from './proxies.js';
import { timeoutOption, tlsOptions } from './socket-options.js';

export interface RequestSettings extends Omit<HttpOptions, 'proxy'> {
  readonly proxyOf: (url: URL) => URL | null;
}

/** Shorter than the five seconds after which many servers close an idle connection. */
const MAX_IDLE_MS = 4000;

export class RequestAgent {
  readonly dispatcher: Dispatcher;
  readonly #undici: typeof Undici;
  readonly #settings: RequestSettings;
  readonly #closing = new AbortController();
  readonly #proxyAgents = new Map<string, Dispatcher>();
  /** The target and the proxy of the last request on the wire. A redirect can change both. */
  #route: Route | null = null;

  constructor(undici: typeof Undici, settings: RequestSettings) {
    this.#undici = undici;
    this.#settings = settings;
    // Each open socket listens.
    setMaxListeners(0, this.#closing.signal);
    const direct = new undici.Agent({ connect: undici.buildConnector(this.#serverOptions()), factory: this.#pool });
    const routing: Dispatcher.DispatcherComposeInterceptor = (dispatch) => (given, handler) => {
      const options = given.body === null ? withoutContentHeaders(given) : given;
      const url = new URL(options.origin!);
      const proxy = settings.proxyOf(url);
      this.#route = { url, proxy };
      return proxy === null ? dispatch(options, handler) : this.#proxyAgent(proxy).dispatch(options, handler);
    };
    this.dispatcher = direct.compose(routing, undici.interceptors.redirect());
  }

  failure(error: Error): NetworkError {
    return requestFailure(error, this.#settings, this.#route);
  }

  close(): void {
    for (const agent of [this.dispatcher, ...this.#proxyAgents.values()]) void agent.destroy();
    this.#closing.abort();
  }

  #proxyAgent(proxy: URL): Dispatcher {
    const agent =
      this.#proxyAgents.get(proxy.href) ??
      new this.#undici.ProxyAgent({
        uri: proxy.origin,
        headers: credentialsOf(proxy),
        // Many proxies allow tunnels only for TLS, so they get a plain request to forward.
        proxyTunnel: false,
        // The CA and the certificate of a client are for its server, and not for the proxy.
        proxyTls: this.#socketOptions(),
        requestTls: this.#serverOptions(),
        factory: this.#pool,
        clientFactory: this.#pool,
      });
    this.#proxyAgents.set(proxy.href, agent);
    return agent;
  }

  #socketOptions(): buildConnector.BuildOptions {
    const { readTimeoutMs, connectTimeoutMs = readTimeoutMs } = this.#settings;
    return { ...addressOptions(), timeout: timeoutOption(connectTimeoutMs), signal: this.#closing.signal, maxCachedSessions: 0 };
  }

  #serverOptions(): buildConnector.BuildOptions {
    return { ...this.#socketOptions(), ...tlsOptions(this.#settings.tls ?? {}) } as buildConnector.BuildOptions;
  }

  readonly #pool = (origin: string | URL, options: object): Dispatcher => {
    const { connect } = options as { connect: buildConnector.connector };
    const timeoutMs = timeoutOption(this.#settings.readTimeoutMs);
    return new this.#undici.Pool(origin, {
      headersTimeout: timeoutMs,
      bodyTimeout: timeoutMs,
      keepAliveMaxTimeout: MAX_IDLE_MS,
      // undici would send the address of a proxy as the server name, which TLS does not allow. Without one, it uses the host's name.
      connect: ({ servername: _, ...target }, done) =>
        connect(target, (...result) => {
          // A TLS alert leaves the socket open, and undici would report the end that follows it instead.
          result[1]?.on('error', () => result[1]!.destroy());
          done(...result);
        }),
    });
  };
}

/** After a 301 or 302, undici drops the body of a POST but keeps its headers, as a list of names and values. */
function withoutContentHeaders(options: Dispatcher.DispatchOptions): Dispatcher.DispatchOptions {
  const list = options.headers as string[];
  return { ...options, headers: list.filter((_, index) => !list[index - (index % 2)]!.startsWith('content-')) };
}
