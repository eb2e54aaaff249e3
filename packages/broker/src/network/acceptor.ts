/** Listens on one address and creates a `ClientConnection` for each connection that is admitted. */
import type { Connection, Listener, ListenerTls, Logger, Platform, Tls } from '@millrace/platform';
import type { ListenerMetrics, NetworkMetrics } from '../metrics/network-metrics.js';
import { ClientConnection, type RequestRunner } from './client-connection.js';
import type { ClientQuotas } from '../quotas/client-quotas.js';
import type { AdmittedListener, ConnectionAdmission } from './connection-admission.js';
import type { FramePool } from './frame-pool.js';
import type { RequestMemory } from './request-memory.js';
import type { BufferPool } from './response-writer.js';

export interface AcceptorOptions {
  listenerName: string;
  host: string;
  port: number;
  backlog: number;
  maxRequestBytes: number;
  maxIdleMs: number;
  memory: RequestMemory;
  pool: BufferPool;
  frames: FramePool;
  metrics: NetworkMetrics;
  tls?: ListenerTls;
  /** The name of the client's principal; null to refuse the client. */
  userOf: (socket: Connection) => string | null;
}

const MAX_UNWANTED = 1000;

export class Acceptor {
  readonly #platform: Platform;
  readonly #logger: Logger;
  readonly #options: AcceptorOptions;
  readonly #runner: RequestRunner;
  readonly #admission: ConnectionAdmission;
  readonly #quotas: ClientQuotas;
  readonly #connections = new Set<ClientConnection>();
  readonly #admitted: AdmittedListener;
  readonly #metrics: ListenerMetrics;
  #listener: Listener | null = null;
  /** Connections above the rate of their address. They are closed after a while, so that the client does not come back at once. */
  readonly #unwanted = new Set<Connection>();
  /** Sockets accepted before the node is ready to serve; null from then on. */
  #early: Connection[] | null = [];
  #isRefusing = false;
  readonly #firstTls: Tls | undefined;

  constructor(platform: Platform, runner: RequestRunner, admission: ConnectionAdmission, quotas: ClientQuotas, options: AcceptorOptions) {
    this.#platform = platform;
    this.#logger = platform.logger;
    this.#runner = runner;
    this.#admission = admission;
    this.#quotas = quotas;
    this.#options = options;
    this.#firstTls = options.tls?.current();
    this.#admitted = { name: options.listenerName, connections: this.#connections };
    this.#metrics = options.metrics.listener(options.listenerName, this.#connections);
  }

  get port(): number {
    return this.#listener?.port ?? this.#options.port;
  }

  /** Binds the port. Connections are accepted but not served until `begin`. @throws NetworkError such as EADDRINUSE */
  async open(): Promise<void> {
    const { host, port, backlog } = this.#options;
    const tls = this.#options.tls && { ...this.#options.tls, isRefusing: () => this.#isRefusing };
    this.#listener = await this.#platform.network.listen({ host, port, backlog, ...(tls !== undefined && { tls }) }, (socket) => {
      if (this.#early === null) this.#accept(socket);
      else this.#early.push(socket);
    });
  }

  /** Starts to serve, first the connections that were accepted early. */
  begin(): void {
    const early = this.#early ?? [];
    this.#early = null;
    // Their certificates were checked before the node knew its dynamic trust store. The clients connect again.
    const isOutdated = this.#options.tls?.current() !== this.#firstTls;
    for (const socket of early)
      if (isOutdated) socket.destroy();
      else this.#accept(socket);
  }

  /** Closes all connections, and new ones at once. The port stays bound, so that nothing else can take it meanwhile. */
  setRefusing(isRefusing: boolean): void {
    this.#isRefusing = isRefusing;
    if (isRefusing) this.destroyConnections();
  }

  /** Stops accepting connections. Open ones send their finished responses and then end. */
  async close(): Promise<void> {
    const closing = this.#listener?.close();
    for (const socket of this.#early?.splice(0) ?? []) socket.destroy();
    this.#admission.remove(this.#admitted);
    for (const socket of this.#unwanted) socket.destroy();
    for (const connection of this.#connections) connection.end();
    await closing;
  }

  /** Closes the connections that are still open after `close`. */
  destroyConnections(): void {
    for (const connection of [...this.#connections]) {
      connection.socket.destroy();
      connection.onClose(null);
    }
  }

  #accept(socket: Connection): void {
    const host = socket.remoteHost;
    const closeAfterMs = this.#quotas.connect(host);
    if (closeAfterMs > 0) {
      this.#metrics.throttled(closeAfterMs);
      this.#closeLater(socket, closeAfterMs);
      return;
    }
    const user = this.#options.userOf(socket);
    const refusal =
      user === null
        ? 'no rule of ssl.principal.mapping.rules matches its certificate'
        : this.#admission.admit(this.#admitted, { host, start: () => this.#serve(socket, host, user), drop: () => socket.destroy() });
    if (refusal === null) return;
    this.#logger.warn(`refusing a connection from ${host}: ${refusal}`, { listener: this.#options.listenerName });
    socket.destroy();
  }

  #closeLater(socket: Connection, ms: number): void {
    if (this.#unwanted.size >= MAX_UNWANTED) {
      socket.destroy();
      return;
    }
    this.#unwanted.add(socket);
    const close = (): void => {
      this.#unwanted.delete(socket);
      socket.destroy();
    };
    this.#platform.timers.schedule(ms, close, { keepAlive: false });
  }

  #serve(socket: Connection, host: string, user: string): void {
    const connection = new ClientConnection(socket, this.#runner, this.#logger, this.#platform.timers, {
      ...this.#options,
      user,
      clock: this.#platform.clock,
      traffic: this.#metrics.accepted(),
      countSoftware: (name, version) => this.#metrics.countSoftware(name, version),
      onClosed: (closed) => {
        this.#connections.delete(closed);
        this.#admission.release(host);
      },
    });
    this.#connections.add(connection);
    this.#runner.opened?.(connection);
    if (!connection.isClosed) socket.start(connection);
    // Only here, because a connection can have waited for its admission.
    if (this.#isRefusing) this.destroyConnections();
  }
}
