/** Stands in for the process of a node when several nodes share one real process: the node can be killed without harm to the others. */
import {
  type Connection,
  type Listener,
  type ListenOptions,
  type Logger,
  type Network,
  NetworkError,
  type Platform,
} from '@millrace/platform';
import type { MemoryFiles } from '@millrace/platform/memory';

export class NodeProcess {
  readonly platform: Platform;
  readonly #files: MemoryFiles;
  readonly #network: CuttableNetwork;
  #isKilled = false;

  constructor(platform: Platform, files: MemoryFiles, ports: readonly HeldPort[]) {
    this.#files = files;
    this.#network = new CuttableNetwork(platform.network, ports);
    this.platform = { ...platform, files, network: this.#network, logger: this.#quietAfterKill(platform.logger) };
  }

  /** Cuts all connections, and returns the disk as it is at this moment. What the node still writes is lost. */
  kill(): MemoryFiles {
    this.#isKilled = true;
    this.#network.cut();
    return this.#files.copy();
  }

  #quietAfterKill(logger: Logger): Logger {
    const log =
      (level: 'debug' | 'info' | 'warn' | 'error') =>
      (...line: Parameters<Logger['info']>): void => {
        if (!this.#isKilled) logger[level](...line);
      };
    return {
      level: logger.level,
      debug: log('debug'),
      info: log('info'),
      warn: log('warn'),
      error: log('error'),
      child: (fields) => this.#quietAfterKill(logger.child(fields)),
      withLevel: (level) => this.#quietAfterKill(logger.withLevel?.(level) ?? logger),
    };
  }
}

/** A port that is taken before its node starts, because the other nodes must know it. Early connections wait for the node. */
export class HeldPort {
  readonly port: number;
  readonly #listener: Listener;
  readonly #early: Connection[] = [];
  #accept: (connection: Connection) => void = (connection) => void this.#early.push(connection);

  private constructor(listener: Listener) {
    this.port = listener.port;
    this.#listener = listener;
  }

  static async take(network: Network, host: string): Promise<HeldPort> {
    // The listener is needed to create the port, and the port to hand connections on.
    let held: HeldPort | null = null;
    const listener = await network.listen({ host, port: 0 }, (connection) => {
      if (held !== null) held.#accept(connection);
    });
    held = new HeldPort(listener);
    return held;
  }

  handOver(accept: (connection: Connection) => void): Listener {
    this.#accept = accept;
    for (const connection of this.#early.splice(0)) accept(connection);
    return this.#listener;
  }

  async release(): Promise<void> {
    for (const connection of this.#early.splice(0)) connection.destroy();
    await this.#listener.close();
  }
}

class CuttableNetwork implements Network {
  readonly #network: Network;
  readonly #held: Map<number, HeldPort>;
  readonly #listeners = new Set<Listener>();
  readonly #connections = new Set<Connection>();
  #isCut = false;

  constructor(network: Network, held: readonly HeldPort[]) {
    this.#network = network;
    this.#held = new Map(held.map((port) => [port.port, port]));
  }

  async listen(options: ListenOptions, accept: (connection: Connection) => void): Promise<Listener> {
    this.#check();
    const watched = (connection: Connection): void => {
      if (this.#isCut) connection.destroy();
      else accept(this.#watch(connection));
    };
    const held = this.#held.get(options.port);
    this.#held.delete(options.port);
    // A held port accepts connections without TLS.
    if (options.tls !== undefined) await held?.release();
    const listener = (options.tls === undefined ? held?.handOver(watched) : undefined) ?? (await this.#network.listen(options, watched));
    this.#listeners.add(listener);
    return listener;
  }

  async connect(options: Parameters<Network['connect']>[0]): Promise<Connection> {
    this.#check();
    const connection = await this.#network.connect(options);
    if (this.#isCut) connection.destroy();
    this.#check();
    return this.#watch(connection);
  }

  cut(): void {
    this.#isCut = true;
    for (const listener of this.#listeners) listener.close().catch(() => {});
    for (const connection of this.#connections) connection.destroy();
  }

  #check(): void {
    if (this.#isCut) throw new NetworkError('ENETDOWN', 'the node was killed');
  }

  #watch(connection: Connection): Connection {
    this.#connections.add(connection);
    const start = connection.start.bind(connection);
    connection.start = (handler) =>
      start({
        onBytes: (view) => handler.onBytes(view),
        onDrain: () => handler.onDrain(),
        ...(handler.onEnd !== undefined && { onEnd: () => handler.onEnd?.() }),
        onClose: (error) => {
          this.#connections.delete(connection);
          handler.onClose(error);
        },
      });
    return connection;
  }
}
