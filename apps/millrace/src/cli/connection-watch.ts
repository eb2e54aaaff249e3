/**
 * Ends a tool after seconds if it cannot reach its cluster. Its client alone would retry for a minute. Once a broker has responded, the
 * tool keeps retrying, because the broker may come back. If a tool waits for seconds, it says what it waits for.
 */
import { withAddressMap } from '@millrace/network-client';
import {
  NetworkError,
  nodePlatform,
  TLS_FAILED,
  type Connection,
  type ConnectionHandler,
  type Logger,
  type Network,
  type Platform,
} from '@millrace/platform';
import { addressText } from '@millrace/text/address';
import type { ClusterAddress } from './cluster.js';
import type { ToolIo } from './io.js';
import { ToolError } from './tool.js';

export interface WatchOptions extends ClusterAddress {
  /** How long to try. */
  limitMs: number;
  io: Pick<ToolIo, 'err' | 'progress'>;
}

/** After this time without a response, a tool says what it waits for. */
const SLOW_MS = 5_000;
const FIRST_ATTEMPT_MS = 2_000;

const reasons: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'connection refused',
  // A listener with TLS closes connections in clear text.
  ECONNRESET:
    'the connection was closed without a response: if the listener uses TLS, set security.protocol=SSL or SASL_SSL in the file of --command-config, or give a short command --tls',
  ETIMEDOUT: 'no response',
  ENOTFOUND: 'host not found',
  EAI_AGAIN: 'host not found',
  EHOSTUNREACH: 'no route to the host',
  ENETUNREACH: 'network unreachable',
};

/** Node.js sends no alert if it does not trust the certificate of a client. */
const CLOSED_WITH_TLS =
  'the connection was closed without a response: the listener does not use TLS, or does not trust the certificate of this client';

/** The platform gives this reason for any expired certificate in the chain of the node, also that of the CA. */
const PEER_EXPIRED = 'the certificate of the peer has expired';
const OTHER_HOST = 'the certificate of the peer is not for the host name';

/** A part of the client's warning. The broker responds to ApiVersions without a login, so it counts as reached. */
const MISSING_LOGIN = 'If its listener requires authentication';
const LOGIN_ADVICE =
  'with sasl.mechanism and sasl.jaas.config in the file of --command-config. A short command also takes --sasl-mechanism and --sasl-user.';
/** The start of the admin client's warning. Importing it would load that client for every tool. */
const NOT_CREATED = 'a topic was not created';

/** Watches the network of this machine. Warnings of the client go to standard error. */
export function watchConnections(options: WatchOptions): ConnectionWatch {
  const platform = nodePlatform({ log: { level: 'warn', write: (text) => options.io.err(text.trimEnd()) } });
  return new ConnectionWatch(platform, options);
}

export class ConnectionWatch {
  /** The platform for the client of the tool. */
  readonly platform: Platform;
  /** Rejects if no broker responded in time. */
  readonly unreachable: Promise<never>;
  readonly #options: WatchOptions;
  readonly #addressCount: number;
  /** Why each address that was tried is not connected. */
  readonly #failures = new Map<string, string>();
  readonly #failedAddresses = new Set<string>();
  #hasWarned = false;
  #reject: (error: Error) => void = () => {};
  #isReached = false;
  #isStarted = false;
  #isOverdue = false;
  #usesTls = false;
  /** The client does not try again then. */
  #isRefusedByTls = false;
  /** The addresses of open connections without a response yet. A busy broker may still respond. */
  readonly #silent = new Map<Connection, string>();
  readonly #slowCalls = new Set<string>();

  constructor(platform: Platform, options: WatchOptions) {
    this.#options = options;
    this.#addressCount = new Set(options.servers.split(',').flatMap((one) => one.trim() || [])).size;
    this.unreachable = new Promise<never>((_, reject) => {
      this.#reject = reject;
    });
    // The tool may end before anybody waits for this.
    this.unreachable.catch(() => {});
    // The map applies below the watch, so that everything above it deals with announced addresses.
    const network = this.#watched(withAddressMap(platform, options.addressMap));
    this.platform = { ...platform, network, logger: this.#quietUntilReached(platform.logger) };
  }

  /** Whether a broker has responded. */
  get isReached(): boolean {
    return this.#isReached;
  }

  /** Returns the same client, which names each method whose promise is still pending after seconds. */
  reportingSlowCalls<Client extends object>(client: Client): Client {
    return new Proxy(client, {
      get: (_, name) => {
        const member: unknown = Reflect.get(client, name);
        if (typeof member !== 'function') return member;
        return (...args: unknown[]): unknown => {
          const result: unknown = Reflect.apply(member, client, args);
          if (!(result instanceof Promise)) return result;
          const timer = this.platform.timers.schedule(SLOW_MS, () => this.#reportSlowCall(String(name)), { keepAlive: false });
          return result.finally(() => timer.cancel());
        };
      },
    });
  }

  #reportSlowCall(method: string): void {
    // Until a broker responds, the lines about connections give the reason.
    if (!this.#isReached || this.#slowCalls.has(method)) return;
    this.#slowCalls.add(method);
    const words = method.replaceAll(/[A-Z]/g, (capital) => ` ${capital.toLowerCase()}`);
    this.#options.io.progress(`Waiting for the cluster to respond to: ${words}.`);
  }

  #reportSilence(): void {
    if (this.#isReached) return;
    for (const address of new Set(this.#silent.values()))
      this.#options.io.progress(`Waiting for ${address}, which has accepted the connection but does not respond.`);
  }

  #watched({ network, timers }: Platform): Network {
    return {
      listen: (options, accept) => network.listen(options, accept),
      connect: async (options) => {
        if (!this.#isStarted) {
          this.#isStarted = true;
          this.#usesTls = options.tls !== undefined;
          timers.schedule(this.#options.limitMs, () => this.#timeIsUp(), { keepAlive: false });
          timers.schedule(SLOW_MS, () => this.#reportSilence(), { keepAlive: false });
        }
        const address = addressText(options);
        const isFirstAttempt = !this.#failures.has(address);
        if (isFirstAttempt) this.#failures.set(address, 'no response');
        // A host without power must leave time for the other bootstrap addresses.
        const isHurried = isFirstAttempt && !this.#isReached;
        const timeoutMs = Math.min(options.timeoutMs ?? Infinity, FIRST_ATTEMPT_MS);
        try {
          const connection = await network.connect(isHurried ? { ...options, timeoutMs } : options);
          if (!this.#isReached) this.#listen(connection, address);
          return connection;
        } catch (error) {
          this.#failed(address, error);
          throw error;
        }
      },
    };
  }

  #listen(connection: Connection, address: string): void {
    const start = connection.start.bind(connection);
    const destroy = connection.destroy.bind(connection);
    let isSilent = true;
    let closeCode = 'ECONNRESET';
    this.#silent.set(connection, address);
    const heard = (): void => {
      if (isSilent) this.#silent.delete(connection);
      isSilent = false;
    };
    // The client ends a connection whose request times out. That says nothing about TLS.
    connection.destroy = (error?: Error): void => {
      closeCode = 'ETIMEDOUT';
      destroy(error);
    };
    connection.start = (handler: ConnectionHandler): void =>
      start({
        ...(handler.onEnd !== undefined && { onEnd: () => handler.onEnd?.() }),
        onDrain: () => handler.onDrain(),
        onProgress: handler.onProgress,
        onBytes: (view) => {
          if (isSilent) this.#responded(address, view[0] ?? 0);
          heard();
          handler.onBytes(view);
        },
        onClose: (error) => {
          if (isSilent) {
            heard();
            this.#failed(address, error ?? new NetworkError(closeCode, ''));
          }
          handler.onClose(error);
        },
      });
  }

  /** A Kafka response begins with its size. Text or a TLS record would be an impossibly large size. */
  #responded(address: string, firstByte: number): void {
    if (firstByte < 8) this.#isReached = true;
    else if (firstByte === 0x15)
      this.#reject(
        new ToolError(`${address} expects TLS: set security.protocol=SSL in the file of --command-config, or give a short command --tls.`),
      );
    else this.#reject(new ToolError(`${address} is not a Kafka broker: another program responds there.`));
  }

  #failed(address: string, error: unknown): void {
    if (this.#isReached) return;
    const known: typeof reasons = this.#usesTls ? { ...reasons, ECONNRESET: CLOSED_WITH_TLS } : reasons;
    const reason = error instanceof NetworkError ? (known[error.code] ?? error.message) : String(error);
    if (error instanceof NetworkError && error.code === TLS_FAILED) this.#isRefusedByTls = true;
    else if (!this.#hasWarned) this.#options.io.err(`Cannot connect to ${address}: ${reason}. Retrying.`);
    if (!this.#hasWarned && reason.includes(OTHER_HOST))
      this.#options.io.err(
        `If ${address} is a tunnel, add --map-address HOST:PORT=${address}, with the address that its broker announces.`,
      );
    this.#hasWarned = true;
    this.#failures.set(address, reason);
    this.#failedAddresses.add(address);
    if (this.#isOverdue) this.#timeIsUp();
  }

  #timeIsUp(): void {
    this.#isOverdue = true;
    // A node that is frozen or starting can use up the time alone, and the others must get their attempt.
    const hasUntried = this.#addressCount > 1 && this.#failedAddresses.size < this.#addressCount;
    if (!this.#isReached && !hasUntried && this.#silent.size === 0) this.#reject(this.#failure());
  }

  /** Replaces an error of the client if its cause is that no broker was reached. */
  explain(error: unknown): unknown {
    return this.#isReached || !this.#hasWarned || error instanceof ToolError ? error : Object.assign(this.#failure(), { cause: error });
  }

  #failure(): ToolError {
    const { origin } = this.#options;
    const tried = [...this.#failures].map(([address, reason]) => `${address} (${reason})`).join(', ');
    return new ToolError(`Cannot connect to ${tried}. ${origin === null ? '' : `${origin} `}${this.#advice()}`);
  }

  #advice(): string {
    if ([...this.#failures.values()].some((reason) => reason.includes(PEER_EXPIRED)))
      return 'Renew the certificate of the node, and replace its keystore file. If its CA has expired, replace the truststores of nodes and clients too.';
    if (this.#isRefusedByTls) return 'Check the ssl.* settings in the file of --command-config.';
    const [from, to] = Object.entries(this.#options.addressMap ?? {}).find(([announced]) => this.#failures.has(announced)) ?? [];
    if (from !== undefined)
      return `The address map leads from ${from} to ${to}. The announced address comes first: if the sides are swapped, use --map-address ${to}=${from}. Otherwise check the tunnel.`;
    return 'Check that the broker is running (`millrace start` starts one) and that --bootstrap-server names it. In a cluster, name several brokers.';
  }

  /** Until a broker responds, the client's warnings would repeat ours. */
  #quietUntilReached(logger: Logger): Logger {
    const { warn, error } = logger;
    return {
      ...logger,
      warn: (message, fields) => {
        // The tools print this error themselves.
        if (message.startsWith(NOT_CREATED)) return;
        // Later, a broker that restarts could be the reason, and the tool must go on.
        if (!this.#isOverdue && message.includes(MISSING_LOGIN)) this.#reject(new ToolError(`${message}, ${LOGIN_ADVICE}`));
        else if (this.#isReached) warn(message, fields);
      },
      error: (message, fields) => this.#isReached && error(message, fields),
    };
  }
}
