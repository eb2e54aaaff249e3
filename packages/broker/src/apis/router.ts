/** Decodes a frame, runs its handler and encodes the response. There is one router per kind of listener. */
import type { Logger } from '@millrace/platform';
import { encodeResponseFrame, ErrorCode, MAX_REQUEST_ELEMENTS, Reader, Writer } from '@millrace/protocol/internal';
import { decodeRequestHeader } from '@millrace/protocol/internal/apis';
import { runAllowed } from '../access/guard.js';
import { Access } from '../access/node-authorizer.js';
import { REQUEST_LOGGER } from '../dynamic-config/log-levels.js';
import type { ListenerKind } from '../dynamic-config/node-settings.js';
import type { AnyHandler, ApiRow, RequestContext } from './handler.js';
import { servedApis } from './table.js';
import type { RequestTimes } from '../metrics/request-metrics.js';
import type { BrokerServices, NodeServices } from './services.js';
import { type ClientConnection, CloseConnection, type RequestRunner, type Respond } from '../network/client-connection.js';
import type { FrameMemory } from '../network/frame-pool.js';
import { refusalOf, requestProblem, withinLimit } from './shared/request-limits.js';
import type { Piece } from '../network/response-writer.js';

const PRODUCE = 0;
const FETCH = 1;
const API_VERSIONS = 18;
/** The largest memory that several responses share. */
const MAX_SHARED_BYTES = 4096;
const MAX_LOGGED_CLIENT_ID = 200;
const unlimited = new Access(null, { user: '', host: '', api: '' });

/** A request on its way through the router. */
interface Exchange extends RequestContext {
  readonly correlationId: number;
  readonly respond: Respond;
  readonly times: RequestTimes;
}

interface Throttled {
  throttleTimeMs?: number;
}

/** Any client can send this string before it authenticates, so it must not flood the log or forge a line. */
function clientIdText(clientId: string | null): string {
  return clientId === null ? 'no client ID' : `client ID ${JSON.stringify(clientId.slice(0, MAX_LOGGED_CLIENT_ID))}`;
}

export class Router implements RequestRunner {
  readonly #node: BrokerServices;
  readonly #served: ReadonlyMap<number, ApiRow>;
  readonly #kind: ListenerKind;
  readonly #logger: Logger;
  readonly #requestLogger: Logger;
  /** Both by API key. A handler is missing until it is loaded. */
  readonly #apis: (ApiRow | undefined)[] = [];
  readonly #handlers: (AnyHandler | undefined)[] = [];
  /** Shared by all responses, because memory of its own costs a small one more than its encoding. */
  #writer = new Writer();

  constructor(node: NodeServices, kind: ListenerKind) {
    // Only a broker has listeners for clients, and the table gives the others no handler that needs its parts.
    this.#node = node as BrokerServices;
    this.#served = servedApis(kind);
    this.#kind = kind;
    this.#logger = node.platform.logger;
    this.#requestLogger = node.logLevels.logger(REQUEST_LOGGER);
    for (const api of this.#served.values()) this.#apis[api.key] = api;
  }

  /** Loads every handler. Otherwise each one is loaded by its first request. */
  async preload(): Promise<void> {
    for (const api of this.#served.values()) await this.#load(api);
  }

  run(connection: ClientConnection, frame: Uint8Array, respond: Respond, memory: FrameMemory | null): 'at-once' | 'after-response' {
    const { authorizer, requestMetrics } = this.#node;
    const reader = new Reader(frame, 0, frame.length, MAX_REQUEST_ELEMENTS);
    const { requestApiKey: apiKey, requestApiVersion: apiVersion, correlationId, clientId } = decodeRequestHeader(reader);
    const api = this.#apis[apiKey];
    if (api === undefined) throw new CloseConnection(`API key ${apiKey} is not supported on this listener (${clientIdText(clientId)})`);
    if (apiVersion < api.minVersion || apiVersion > api.maxVersion)
      return this.#refuseVersion(connection, correlationId, apiVersion, api, clientId, respond);
    const { user } = connection;
    const clientHost = connection.socket.remoteHost;
    const exchange: Exchange = {
      connection,
      apiKey,
      apiVersion,
      user,
      access: authorizer === null ? unlimited : new Access(authorizer, { user, host: clientHost, api: api.name }),
      clientId: clientId ?? '',
      clientHost,
      requestBytes: frame.length,
      memory,
      listenerName: connection.listenerName,
      servedApis: this.#served,
      computeMs: 0,
      correlationId,
      respond,
      times: requestMetrics.begin(api.name, apiVersion, frame.length, connection.queuedMs, connection.begunMs),
    };
    const handler = this.#handlers[apiKey];
    return handler === undefined ? this.#loadAndHandle(api, reader, exchange) : this.#handle(handler, reader, exchange);
  }

  #loadAndHandle(api: ApiRow, reader: Reader, exchange: Exchange): 'after-response' {
    const { connection, respond } = exchange;
    void this.#load(api).then(
      (handler) => {
        try {
          this.#handle(handler, reader, exchange);
        } catch (error) {
          this.#close(connection, respond, error);
        }
      },
      (error: unknown) => this.#close(connection, respond, `the handler of ${api.name} cannot be loaded: ${String(error)}`),
    );
    return 'after-response';
  }

  async #load(api: ApiRow): Promise<AnyHandler> {
    const handler = await api.load();
    this.#handlers[api.key] = handler;
    return handler;
  }

  #close(connection: ClientConnection, respond: Respond, reason: unknown): void {
    connection.close(reason instanceof Error ? reason.message : String(reason));
    respond(null);
  }

  #handle(handler: AnyHandler, reader: Reader, exchange: Exchange): 'at-once' | 'after-response' {
    const { apiVersion, clientId } = exchange;
    // Ignore bytes after the message, as Kafka does.
    const request = handler.request.decode(reader, apiVersion) as never;
    try {
      const problem = requestProblem(clientId, request, reader) ?? handler.problem?.(request) ?? null;
      if (problem !== null) return this.#refuse(handler, exchange, problem);
      handler.dropRepeats?.(request, withinLimit());
      return this.#execute(handler, request, exchange);
    } catch (error) {
      this.#onFailure(handler, exchange, error);
      return 'after-response';
    }
  }

  #refuse(handler: AnyHandler, exchange: Exchange, problem: string): 'after-response' {
    const { connection, apiVersion, clientHost } = exchange;
    const response = refusalOf(handler.response, apiVersion, problem);
    if (response === null) throw new CloseConnection(`${handler.request.name}: ${problem}`);
    this.#logger.warn(`refused a ${handler.request.name} of ${clientHost}: ${problem}`, { listener: connection.listenerName });
    exchange.times.handled();
    this.#finish(handler, exchange, null, response);
    return 'after-response';
  }

  #execute(handler: AnyHandler, request: never, exchange: Exchange): 'at-once' | 'after-response' {
    const node = this.#node;
    const { access, apiKey, apiVersion, times, connection } = exchange;
    const isOfBroker = handler.isOfBroker?.(request) === true;
    if (apiKey === FETCH && this.#kind === 'broker') node.requestMetrics.fetch(times, apiVersion, exchange.requestBytes, isOfBroker);
    const hasQuotas = this.#kind === 'broker' && node.image.clientQuotas.size > 0 && !isOfBroker && !connection.awaitsLogin;
    const begunMs = hasQuotas ? node.platform.clock.monotonic() : 0;
    let response: unknown;
    if (node.interceptor?.isActive === true && this.#kind === 'broker' && !isOfBroker)
      response = this.#intercept(handler, request, exchange);
    else response = access.isUnlimited ? handler.handle(node, request, exchange) : this.#handleAllowed(handler, request, exchange);
    if (node.changes.wants(handler, request, exchange)) response = node.changes.whenReady(handler, request, response, exchange);
    times.handled();
    const busyMs = hasQuotas ? node.platform.clock.monotonic() - begunMs : null;
    if (response instanceof Promise) {
      response.then(
        (ready) => {
          try {
            this.#finish(handler, exchange, busyMs, ready);
          } catch (error) {
            this.#onFailure(handler, exchange, error);
          }
        },
        (error: unknown) => this.#onFailure(handler, exchange, error),
      );
    } else this.#finish(handler, exchange, busyMs, response);
    return handler.next === 'after-effect' ? 'at-once' : 'after-response';
  }

  #intercept(handler: AnyHandler, request: never, exchange: Exchange): unknown {
    const node = this.#node;
    return node.interceptor!.intercept(node, handler, request, exchange, (context) => this.#handleAllowed(handler, request, context));
  }

  #handleAllowed(handler: AnyHandler, request: never, context: RequestContext): unknown {
    const node = this.#node;
    const run = (allowed: never): unknown => handler.handle(node, allowed, context);
    return runAllowed(handler.permission, context.access, request, { node, listenerKind: this.#kind, apiVersion: context.apiVersion }, run);
  }

  /** @param busyMs how long the handler has run; null if no quota applies */
  #finish(handler: AnyHandler, exchange: Exchange, busyMs: number | null, result: unknown): void {
    const { correlationId, apiVersion, times } = exchange;
    const response = busyMs === null ? result : this.#applyQuotas(exchange, busyMs + exchange.computeMs, result as Throttled | null);
    times.ready(response as object | null, handler.countErrors);
    exchange.respond(this.#encode(handler, correlationId, apiVersion, response), times);
    if (this.#requestLogger.level === 'debug') this.#logRequest(exchange);
  }

  /** Leaves out the content, which can have records and passwords. */
  #logRequest({ apiKey, apiVersion, correlationId, clientId, clientHost, user, listenerName, requestBytes }: Exchange): void {
    const fields = { api: this.#apis[apiKey]?.name, apiVersion, correlationId, clientId, clientHost, user, listenerName, requestBytes };
    this.#requestLogger.debug('completed request', fields);
  }

  /** Returns the response with its throttle time. Fetch and the controller count by themselves, and have put their time into it. */
  #applyQuotas(context: RequestContext, busyMs: number, response: Throttled | null): Throttled | null {
    const { clientQuotas, platform } = this.#node;
    const waitMs = Math.max(
      response?.throttleTimeMs ?? 0,
      // The quota is in percent of a second.
      clientQuotas.record('request_percentage', context, busyMs / 10),
      context.apiKey === PRODUCE ? clientQuotas.record('producer_byte_rate', context, context.requestBytes) : 0,
    );
    if (waitMs <= 0) return response;
    context.connection.throttle(waitMs, platform.clock.monotonic());
    // A handler may leave the field out. A codec without the field ignores it.
    return response && { ...response, throttleTimeMs: waitMs };
  }

  #encode(handler: AnyHandler, correlationId: number, apiVersion: number, response: unknown): readonly Piece[] | null {
    if (response === null) return null;
    // The external records of a response are always log slices, which are readable ranges.
    const pieces = encodeResponseFrame(correlationId, handler.response, response, apiVersion, this.#writer) as readonly Piece[];
    // Otherwise the next small responses, which may wait for slow clients, would keep the memory of a large one.
    if (this.#writer.capacity > MAX_SHARED_BYTES) this.#writer = new Writer();
    return pieces;
  }

  #onFailure(handler: AnyHandler, { connection, respond }: Exchange, error: unknown): void {
    if (!(error instanceof CloseConnection)) {
      this.#logger.error(`${handler.request.name} failed`, {
        error: error instanceof Error ? (error.stack ?? error.message) : String(error),
      });
    }
    this.#close(connection, respond, error);
  }

  /** Only ApiVersions responds to an unknown version: in version 0, with its own version range (KIP-511). */
  #refuseVersion(
    connection: ClientConnection,
    correlationId: number,
    apiVersion: number,
    api: ApiRow,
    clientId: string | null,
    respond: Respond,
  ): 'after-response' {
    if (api.key !== API_VERSIONS) {
      throw new CloseConnection(
        `${api.name} v${apiVersion} is not supported, only v${api.minVersion} to v${api.maxVersion} (${clientIdText(clientId)})`,
      );
    }
    void this.#load(api).then(
      (handler) => {
        const apiKeys = [{ apiKey: API_VERSIONS, minVersion: api.minVersion, maxVersion: api.maxVersion }];
        const response = { errorCode: ErrorCode.UNSUPPORTED_VERSION, apiKeys };
        respond(this.#encode(handler, correlationId, 0, response));
      },
      (error: unknown) => this.#close(connection, respond, error),
    );
    return 'after-response';
  }
}
