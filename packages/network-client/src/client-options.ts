/** Options that every client takes: where the cluster is, how long things may take, and the outside world. */
import { booleanOption, checkSupported, numberOption, valueText, type OptionRow, type OptionTable } from '@millrace/config/options';
import { GATEWAY_BOOTSTRAP, gatewayNetwork, type LogLevel, type Platform } from '@millrace/platform';
import { runtime } from '#runtime';
import { parseBootstrapServers, withAddressMap, type BrokerAddress } from './address.js';
import type { TimeoutPolicy } from './broker-connection.js';
import { checkLogger, checkLogLevel, leveledLogger, type ClientLogger } from './client-logger.js';
import type { Instrumentation } from './instrumentation.js';
import { checkedSasl, type SaslOptions } from './sasl-options.js';
import { checkSslOptions, withTls, type SslOptions } from './ssl-options.js';

/** Kafka's names for connections with and without TLS and a login. */
export type SecurityProtocol = 'PLAINTEXT' | 'SSL' | 'SASL_PLAINTEXT' | 'SASL_SSL';

const protocols: readonly SecurityProtocol[] = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'];

/** The options that every client takes. */
export interface ClientOptions {
  /** The brokers to connect to first, as `host:port`, in an array or separated by commas. Required, unless you set `gateway`. */
  bootstrapServers?: string | readonly string[] | undefined;
  /** An alias of `bootstrapServers`. Default: none. */
  brokers?: string | readonly string[] | undefined;
  /**
   * The `ws://` or `wss://` URL of a `millrace gateway`, in place of `bootstrapServers`. Required in a browser. See docs/guides/browser.md.
   */
  gateway?: string | undefined;
  /** Maps a `host:port` that a broker announces to one that this client can reach, such as the near end of a tunnel. Default: none. */
  addressMap?: Readonly<Record<string, string>> | undefined;
  /** Identifies this client in broker logs and quotas. Default: a name such as `millrace-producer`. */
  clientId?: string | undefined;
  /**
   * `'SSL'` encrypts the connections, `'SASL_PLAINTEXT'` authenticates, and `'SASL_SSL'` does both. Default: `'PLAINTEXT'`, or
   * `'SASL_PLAINTEXT'` with `sasl`.
   */
  securityProtocol?: SecurityProtocol | undefined;
  /** The truststore and keystore for TLS, such as `{ truststoreLocation }`. Default: none. See docs/security.md. */
  ssl?: SslOptions | undefined;
  /** The credentials, such as `{ mechanism: 'SCRAM-SHA-512', username, password }`. Default: none. See docs/security.md. */
  sasl?: SaslOptions | undefined;
  /**
   * How long a broker may be silent while it owes a response. A request does not time out while its bytes, or those of its response, are
   * moving. Default: 30000 ms.
   */
  requestTimeoutMs?: number | undefined;
  /** The timeout for opening a connection. Default: 10000 ms. */
  connectTimeoutMs?: number | undefined;
  /** `connectTimeoutMs` doubles after each attempt that timed out, up to this many milliseconds. Default: it stays the same. */
  connectTimeoutMaxMs?: number | undefined;
  /**
   * Closes a connection after this long without a request, or never with -1. Keep it below your load balancer's idle timeout.
   * Default: 540000 ms.
   */
  connectionsMaxIdleMs?: number | undefined;
  /**
   * If the client has never connected after this long, calls fail instead of retrying. Later outages are not affected. Default: 0 ms (no
   * limit).
   */
  bootstrapTimeoutMs?: number | undefined;
  /** The wait before a request is retried. It doubles with each failure. Default: 100 ms. */
  retryBackoffMs?: number | undefined;
  /** The longest wait before a request is retried. Default: 1000 ms. */
  retryBackoffMaxMs?: number | undefined;
  /** The wait before the client reconnects to a broker. It doubles with each failure. Default: 50 ms. */
  reconnectBackoffMs?: number | undefined;
  /** The longest wait before the client reconnects. Default: 1000 ms. */
  reconnectBackoffMaxMs?: number | undefined;
  /** The age at which cached metadata is refreshed. Default: 300000 ms. */
  metadataMaxAgeMs?: number | undefined;
  /** The maximum size of a response. Default: 134217728 bytes (128 MiB). */
  maxResponseBytes?: number | undefined;
  /** An object with `debug`, `info`, `warn` and `error`, such as `console` or pino. Default: lines on standard error. */
  logger?: ClientLogger;
  /** The lowest level that is logged: `'debug'`, `'info'`, `'warn'`, `'error'` or `'silent'`. Default: `'warn'`. */
  logLevel?: LogLevel | undefined;
  /** Pushes this client's metrics to the cluster, if an operator has subscribed to them. Default: true. */
  enableMetricsPush?: boolean | undefined;
  /**
   * Enables tracing and metrics, with `openTelemetry()` of `@millrace/client/opentelemetry`. Default: none. See
   * docs/guides/monitoring-clients.md.
   */
  instrumentation?: Instrumentation;
  /** Replaces the clock, timers, randomness, network and logger, for tests. Default: the real ones. */
  platform?: Platform;
}

/** Options that an admin client takes besides. */
export interface ControllerOptions {
  /**
   * Controllers to connect to, as `host:port`, in place of `bootstrapServers`. They serve configs, features and the quorum, but no topic
   * metadata. Default: none.
   */
  bootstrapControllers?: string | readonly string[];
}

export interface ClientSettings {
  /** The nodes are controllers. */
  usesControllers: boolean;
  bootstrap: readonly BrokerAddress[];
  clientId: string;
  sasl: SaslOptions | null;
  /** Whether `securityProtocol` has TLS. Null if that option does not decide it, as with a gateway. */
  usesTls?: boolean | null;
  requestTimeoutMs: number;
  /** What `requestTimeoutMs` limits. `clientSettings` returns `idle`. */
  timeoutPolicy?: TimeoutPolicy;
  /** @internal As in `ConnectionSettings`. */
  triesOlderHandshake?: boolean;
  connectTimeoutMs: number;
  connectTimeoutMaxMs?: number;
  connectionsMaxIdleMs?: number;
  bootstrapTimeoutMs: number;
  retryBackoffMs: number;
  retryBackoffMaxMs: number;
  reconnectBackoffMs: number;
  reconnectBackoffMaxMs: number;
  metadataMaxAgeMs: number;
  maxResponseBytes: number;
  enableMetricsPush: boolean;
  instrumentation: Instrumentation | null;
  /** With the logger that the options name. */
  platform: Platform;
}

const ADDRESSES = 'string | string[]';

/** The options of every client. A client's own table begins with these rows. */
export const clientOptionTable: OptionTable<ClientOptions> = {
  bootstrapServers: { type: ADDRESSES },
  brokers: { type: ADDRESSES, kafka: 'bootstrap.servers' },
  gateway: { type: 'string', kafka: '–' },
  addressMap: { type: 'Record<string, string>', kafka: '–' },
  clientId: { type: 'string' },
  securityProtocol: { type: 'SecurityProtocol' },
  ssl: { type: 'SslOptions', kafka: 'ssl.*' },
  sasl: { type: 'SaslOptions', kafka: 'sasl.*' },
  requestTimeoutMs: { type: 'number', default: 30_000, min: 1 },
  connectTimeoutMs: { type: 'number', default: 10_000, min: 1, kafka: 'socket.connection.setup.timeout.ms' },
  connectTimeoutMaxMs: { type: 'number', min: 1, kafka: 'socket.connection.setup.timeout.max.ms' },
  connectionsMaxIdleMs: { type: 'number', default: 540_000, min: -1 },
  bootstrapTimeoutMs: { type: 'number', default: 0, kafka: '–' },
  retryBackoffMs: { type: 'number', default: 100 },
  retryBackoffMaxMs: { type: 'number', default: 1_000 },
  reconnectBackoffMs: { type: 'number', default: 50 },
  reconnectBackoffMaxMs: { type: 'number', default: 1_000 },
  metadataMaxAgeMs: { type: 'number', default: 300_000, min: 1 },
  maxResponseBytes: { type: 'number', default: 134_217_728, min: 1024, kafka: '–' },
  logger: { type: 'ClientLogger', kafka: '–' },
  logLevel: { type: "'debug' | 'info' | 'warn' | 'error' | 'silent'", default: 'warn', kafka: '–' },
  enableMetricsPush: { type: 'boolean', default: true },
  instrumentation: { type: 'Instrumentation', kafka: '–' },
  platform: { type: 'Platform', kafka: '–' },
};

/** The rows that a client adds to those of every client. */
export function ownOptions(table: Readonly<Record<string, OptionRow>>): Record<string, OptionRow> {
  const common = new Set<OptionRow>(Object.values(clientOptionTable));
  return Object.fromEntries(Object.entries(table).filter(([, row]) => !common.has(row)));
}

/** Checks the options and fills in the defaults. @throws TypeError or RangeError naming the option */
export function clientSettings(options: ClientOptions & ControllerOptions, defaultClientId: string): ClientSettings {
  checkSupported('client options', options);
  const { bootstrapControllers, gateway, clientId = defaultClientId } = options;
  const brokers = options.bootstrapServers ?? options.brokers;
  if (brokers !== undefined && bootstrapControllers !== undefined)
    throw new TypeError('bootstrapControllers: give either bootstrapControllers or bootstrapServers, not both');
  const servers = brokers ?? bootstrapControllers;
  if (gateway !== undefined) checkGateway(gateway, servers, options);
  else if (!runtime.hasTcp && options.platform === undefined)
    throw new TypeError(
      "gateway: a browser cannot connect to brokers itself. Run `millrace gateway`, and pass its URL, such as 'ws://localhost:9080'",
    );
  else if (servers === undefined) throw new TypeError("bootstrapServers: expected the address of a broker, such as 'localhost:9092'");
  if (typeof clientId !== 'string') throw new TypeError(`clientId=${String(clientId)}: expected a string`);
  const number = (name: keyof ClientOptions): number => numberOption(clientOptionTable, options, name);
  const bootstrapTimeoutMs = number('bootstrapTimeoutMs');
  // An address that never responds must not hold the client for longer than the whole bootstrap may take.
  const inBootstrap = (timeoutMs: number): number => Math.min(timeoutMs, bootstrapTimeoutMs === 0 ? Infinity : bootstrapTimeoutMs);
  const connectTimeoutMs = number('connectTimeoutMs');
  if (options.connectionsMaxIdleMs === 0)
    throw new RangeError('connectionsMaxIdleMs=0: expected at least 1, or -1 to keep idle connections');
  return {
    usesControllers: bootstrapControllers !== undefined,
    bootstrap: servers === undefined ? [GATEWAY_BOOTSTRAP] : parseBootstrapServers(servers),
    clientId,
    sasl: loginOf(options),
    usesTls: gateway === undefined ? protocolOf(options).endsWith('SSL') : null,
    requestTimeoutMs: number('requestTimeoutMs'),
    timeoutPolicy: 'idle',
    triesOlderHandshake: true,
    connectTimeoutMs: inBootstrap(connectTimeoutMs),
    ...(options.connectTimeoutMaxMs !== undefined && {
      connectTimeoutMaxMs: inBootstrap(Math.max(connectTimeoutMs, number('connectTimeoutMaxMs'))),
    }),
    connectionsMaxIdleMs: number('connectionsMaxIdleMs'),
    bootstrapTimeoutMs,
    retryBackoffMs: number('retryBackoffMs'),
    retryBackoffMaxMs: number('retryBackoffMaxMs'),
    reconnectBackoffMs: number('reconnectBackoffMs'),
    reconnectBackoffMaxMs: number('reconnectBackoffMaxMs'),
    metadataMaxAgeMs: number('metadataMaxAgeMs'),
    maxResponseBytes: number('maxResponseBytes'),
    enableMetricsPush: booleanOption(clientOptionTable, options, 'enableMetricsPush'),
    instrumentation: options.instrumentation ?? null,
    platform: secured(withAddressMap(platformOf(options), options.addressMap), options),
  };
}

/** @throws TypeError */
function checkGateway(gateway: string, servers: unknown, options: ClientOptions): void {
  if (typeof gateway !== 'string' || !/^wss?:\/\/[^#]+$/.test(gateway) || !URL.canParse(gateway))
    throw new TypeError(`gateway=${valueText(gateway)}: expected a URL such as 'ws://localhost:9080' or 'wss://shop.example/kafka'`);
  if (servers !== undefined)
    throw new TypeError('gateway: give either gateway or bootstrapServers, not both. The gateway knows the brokers');
  if (options.addressMap !== undefined) throw new TypeError('gateway: the option addressMap has no effect. Give the gateway --map-address');
  if (!isOff(options.ssl)) throw new TypeError('gateway: the option ssl has no effect. wss:// encrypts the connection to the gateway');
  if (protocolOf(options).endsWith('SSL') && !gateway.startsWith('wss:'))
    throw new TypeError(`gateway: securityProtocol '${protocolOf(options)}' needs a URL with wss://`);
}

function protocolOf({ securityProtocol, sasl }: ClientOptions): SecurityProtocol {
  const protocol = securityProtocol ?? (isOff(sasl) ? 'PLAINTEXT' : 'SASL_PLAINTEXT');
  if (!protocols.includes(protocol)) throw new TypeError(`securityProtocol=${valueText(protocol)}: expected ${protocols.join(', ')}`);
  return protocol;
}

/** @throws TypeError if the options ask for a login in part only */
function loginOf(options: ClientOptions): SaslOptions | null {
  const { sasl } = options;
  const logsIn = protocolOf(options).startsWith('SASL_');
  if (logsIn && !isOff(sasl)) return checkedSasl(sasl!);
  if (logsIn) throw new TypeError(`securityProtocol: '${protocolOf(options)}' needs the option sasl`);
  if (!isOff(sasl)) throw new TypeError("sasl needs securityProtocol: 'SASL_SSL' or 'SASL_PLAINTEXT'");
  return null;
}

/** @throws TypeError if the options ask for TLS in part only: the connections would be in clear text */
function secured(platform: Platform, options: ClientOptions): Platform {
  const { ssl, gateway } = options;
  if (gateway !== undefined) return { ...platform, network: gatewayNetwork(gateway, platform.timers) };
  if (!protocolOf(options).endsWith('SSL')) {
    if (isOff(ssl)) return platform;
    throw new TypeError("ssl needs securityProtocol: 'SSL' or 'SASL_SSL'");
  }
  // Other clients take true for TLS with the authorities that Node.js trusts.
  if (ssl === undefined || (ssl as unknown) === true) return withTls(platform, {});
  checkSslOptions(ssl);
  return withTls(platform, ssl);
}

/** Other clients take false for a connection without TLS or a login. */
function isOff(option: unknown): boolean {
  return option === undefined || option === false || option === null;
}

/** The platform given keeps its logger, unless the options say something about logging. */
function platformOf({ platform, logger, logLevel }: ClientOptions): Platform {
  if (logger !== undefined) checkLogger(logger);
  if (logLevel !== undefined) checkLogLevel(logLevel);
  if (platform !== undefined && logger === undefined && logLevel === undefined) return platform;
  const base = platform ?? runtime.platform();
  const level = logLevel ?? 'warn';
  const target = logger ?? platform?.logger;
  return { ...base, logger: target === undefined ? runtime.logger(base.clock, level) : leveledLogger(target, level) };
}
