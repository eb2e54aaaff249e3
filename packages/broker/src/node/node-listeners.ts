/** The listeners of a node. They share the request memory and the buffers. */
import { isDeepStrictEqual } from 'node:util';
import {
  type BrokerConfig,
  dynamicListenersProblem,
  type Endpoint,
  isSasl,
  listenerLimit,
  parseConnectionOverrides,
  securityProtocols,
} from '@millrace/config';
import { NetworkError, type Platform } from '@millrace/platform';
import { addressText } from '@millrace/text/address';
import type { AdvertisedListener } from './broker-lifecycle.js';
import type { NodeServices } from '../apis/services.js';
import { NetworkMetrics } from '../metrics/network-metrics.js';
import { Acceptor } from '../network/acceptor.js';
import { ANONYMOUS } from '../network/client-connection.js';
import { ConnectionAdmission, type ConnectionLimits } from '../network/connection-admission.js';
import { RequestMemory } from '../network/request-memory.js';
import { FramePool } from '../network/frame-pool.js';
import { BufferPool } from '../network/response-writer.js';
import { Router } from '../apis/router.js';
import { SaslGate } from '../network/sasl-gate.js';
import { loginRules } from './login-rules.js';
import type { NodeSecurity } from './node-security.js';
import { StartError } from '../start-error.js';

const NO_IDLE_LIMIT = -1;
/**
 * Kafka's 50 suits a thread that only accepts. Here the event loop accepts between requests, and clients that find the backlog full try
 * again only after seconds.
 */
const DEFAULT_BACKLOG = 4096;

interface OpenListener {
  readonly endpoint: Endpoint;
  readonly acceptor: Acceptor;
  /** The TLS of a listener that was added at run time. */
  readonly ownSecurity: NodeSecurity | null;
}

export class NodeListeners {
  readonly #config: BrokerConfig;
  readonly #platform: Platform;
  readonly #routers: { broker: Router; controller: Router };
  readonly #open = new Map<string, OpenListener>();
  readonly #shared;
  /** Votes and heartbeats must not wait for the requests of clients. */
  readonly #controllerMemory: RequestMemory;
  readonly #admissions: { broker: ConnectionAdmission; controller: ConnectionAdmission };
  readonly #node: NodeServices;
  readonly #security: NodeSecurity | null;
  /** The settings whose listeners are open. */
  #applied: BrokerConfig;
  /** Null if no update is under way. */
  #updating: Promise<void> | null = null;
  #servesClients = false;
  #isClosed = false;

  /** @param security null if no listener needs TLS */
  constructor(platform: Platform, config: BrokerConfig, node: NodeServices, security: NodeSecurity | null) {
    this.#platform = platform;
    this.#config = this.#applied = config;
    this.#security = security;
    this.#node = node;
    this.#routers = { broker: new Router(node, 'broker'), controller: new Router(node, 'controller') };
    const memory = new RequestMemory(config.long('queued.max.request.bytes'));
    this.#controllerMemory = new RequestMemory(memory.limitBytes, 'nodes');
    this.#shared = {
      backlog: config.isGiven('socket.listen.backlog.size') ? config.int('socket.listen.backlog.size') : DEFAULT_BACKLOG,
      maxRequestBytes: config.int('socket.request.max.bytes'),
      maxIdleMs: config.long('connections.max.idle.ms') > 0 ? config.long('connections.max.idle.ms') : NO_IDLE_LIMIT,
      memory,
      metrics: new NetworkMetrics(platform, memory),
      pool: new BufferPool(),
      frames: new FramePool(platform.timers),
    };
    const { clock, timers } = platform;
    const isProtected = (name: string): boolean => name === config.interBrokerListenerName && this.#applied.brokerListeners.length > 1;
    this.#admissions = {
      broker: new ConnectionAdmission(clock, timers, () => limitsOf(node.dynamicConfig.broker), isProtected),
      // Dynamic limits that are too low would keep the controllers apart, and then nobody could correct them.
      controller: new ConnectionAdmission(
        clock,
        timers,
        () => limitsOf(config),
        () => false,
      ),
    };
  }

  /** Loads every handler. */
  async preload(): Promise<void> {
    await this.#routers.broker.preload();
    await this.#routers.controller.preload();
  }

  /**
   * Binds the ports.
   * @throws StartError that names the address and the reason
   */
  async open(): Promise<void> {
    for (const endpoint of this.#config.listeners) await this.#bind(endpoint, this.#config, this.#security);
  }

  /**
   * Serves one kind of listener from now on: controllers talk to one another before there is a broker to serve.
   * @param only names of listeners; null for all of the kind
   */
  begin(kind: 'broker' | 'controller', only: readonly string[] | null = null): void {
    if (kind === 'broker') this.#servesClients = true;
    for (const [name, { acceptor }] of this.#open) {
      const isNamed = only?.some((one) => one.toUpperCase() === name) ?? true;
      if (isNamed && this.#node.settings.listenerKind(name) === kind) acceptor.begin();
    }
  }

  refuseClients(isRefusing: boolean): void {
    for (const [name, { acceptor }] of this.#open)
      if (this.#node.settings.listenerKind(name) === 'broker') acceptor.setRefusing(isRefusing);
  }

  /**
   * Opens and closes the listeners of the broker as its dynamic settings require (KIP-226). Logs what it cannot do, and tries that again with
   * the next change of the settings. Also applies changed connection limits.
   */
  update(onChanged: () => void): void {
    this.#admissions.broker.update();
    const isDone = (): boolean => this.#isClosed || this.#isOpenFor(this.#node.dynamicConfig.broker);
    if (this.#updating === null && isDone()) return;
    const updating = (this.#updating ?? Promise.resolve()).then(async () => {
      if (!isDone() && (await this.#apply(this.#node.dynamicConfig.broker))) onChanged();
      if (this.#updating === updating) this.#updating = null;
    });
    this.#updating = updating;
  }

  /** The addresses for clients. A port of 0 is replaced by the one that the system assigned. */
  advertised(): AdvertisedListener[] {
    const open = this.#applied.advertisedListeners.filter(({ listenerName }) => this.#open.has(listenerName));
    return open.map((endpoint) => this.#advertise(endpoint));
  }

  advertisedControllers(): AdvertisedListener[] {
    return this.#config.advertisedControllerListeners.map((endpoint) => this.#advertise(endpoint));
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    if (this.#updating !== null) await this.#updating;
    await closeListeners([...this.#open.values()]);
  }

  #isOpenFor({ listeners }: BrokerConfig): boolean {
    const isOpen = (endpoint: Endpoint): boolean => isDeepStrictEqual(this.#open.get(endpoint.listenerName)?.endpoint, endpoint);
    return listeners.length === this.#open.size && listeners.every(isOpen);
  }

  /** Returns false if the settings cannot be used. The file may have changed since they were checked. */
  async #apply(config: BrokerConfig): Promise<boolean> {
    const { logger } = this.#platform;
    const problem = dynamicListenersProblem(config.layers);
    if (problem !== null) {
      logger.warn(`keeping the earlier listeners: ${problem}`);
      return false;
    }
    this.#applied = config;
    const removed = [...this.#open.values()].filter(({ endpoint }) => !config.listeners.some((one) => isDeepStrictEqual(one, endpoint)));
    for (const { endpoint } of removed) {
      this.#open.delete(endpoint.listenerName);
      logger.info(`closing listener ${endpoint.listenerName}`);
    }
    await closeListeners(removed);
    for (const endpoint of config.listeners) if (!this.#open.has(endpoint.listenerName)) await this.#add(endpoint, config);
    return true;
  }

  async #add(endpoint: Endpoint, config: BrokerConfig): Promise<void> {
    const { listenerName, securityProtocol } = endpoint;
    let security: NodeSecurity | null = null;
    try {
      if (securityProtocol.endsWith('SSL')) {
        const { NodeSecurity: Security } = await import('./node-security.js');
        security = new Security(this.#platform, () => this.#node.dynamicConfig.broker, [listenerName]);
      }
      const acceptor = await this.#bind(endpoint, config, security);
      if (this.#servesClients) acceptor.begin();
      this.#platform.logger.info(`opened listener ${listenerName} on ${addressText({ host: endpoint.host, port: acceptor.port })}`);
    } catch (error) {
      security?.close();
      this.#platform.logger.error(`listener ${listenerName} stays closed: ${(error as Error).message}`);
    }
  }

  async #bind(endpoint: Endpoint, config: BrokerConfig, security: NodeSecurity | null): Promise<Acceptor> {
    const { listenerName, host, port } = endpoint;
    const kind = this.#node.settings.listenerKind(listenerName);
    const router = this.#routers[kind];
    const secure = security?.listener(listenerName);
    const onRefused = (address: string, reason: string): void => {
      secure?.onRefused(address, reason);
      this.#node.changes.refused('connection', { address, listener: listenerName, reason });
    };
    const tls = secure === undefined ? undefined : { ...secure, onRefused };
    const sasl = await this.#saslGate(listenerName, router, config);
    const acceptor = new Acceptor(this.#listeningAs(listenerName), sasl ?? router, this.#admissions[kind], this.#node.clientQuotas, {
      ...this.#shared,
      ...(kind === 'controller' && { memory: this.#controllerMemory }),
      maxRequestBytes: sasl === null ? this.#shared.maxRequestBytes : config.int('sasl.server.max.receive.size'),
      listenerName,
      host,
      port,
      ...(tls !== undefined && { tls }),
      // After a login the name is that of the login.
      userOf: (socket) => (security === null || sasl !== null ? ANONYMOUS : security.userOf(listenerName, socket)),
    });
    await acceptor.open().catch((error: unknown) => refuseEndpoint(endpoint, error));
    this.#node.settings.securityProtocols.set(listenerName, endpoint.securityProtocol);
    this.#open.set(listenerName, { endpoint, acceptor, ownSecurity: security === this.#security ? null : security });
    return acceptor;
  }

  #listeningAs(listenerName: string): Platform {
    const { network, logger } = this.#platform;
    const isBetweenBrokers = listenerName === this.#config.interBrokerListenerName && this.#config.brokerListeners.length > 1;
    const isPreferred = isBetweenBrokers || this.#node.settings.listenerKind(listenerName) === 'controller';
    const more = { isPreferred, logger: logger.child({ listener: listenerName }) };
    return {
      ...this.#platform,
      network: {
        connect: (options) => network.connect(options),
        listen: (options, accept) => network.listen({ ...options, ...more }, accept),
      },
    };
  }

  /** Null for a listener without logins. */
  async #saslGate(listenerName: string, router: Router, config: BrokerConfig): Promise<SaslGate | null> {
    if (!isSasl(config.listenerProtocols.get(listenerName))) return null;
    return new SaslGate(router, this.#node, {
      listenerName,
      rules: await loginRules(this.#platform, listenerName, config, () => this.#node.dynamicConfig.broker),
      tokenSecretKey: this.#node.settings.tokenSecretKey,
      failureDelayMs: this.#config.int('connection.failed.authentication.delay.ms'),
      maxRequestBytes: this.#shared.maxRequestBytes,
    });
  }

  #advertise(endpoint: Endpoint): AdvertisedListener {
    const port = endpoint.port === 0 ? (this.#open.get(endpoint.listenerName)?.acceptor.port ?? 0) : endpoint.port;
    const securityProtocol = securityProtocols.indexOf(endpoint.securityProtocol);
    return { name: endpoint.listenerName, host: endpoint.host === '' ? 'localhost' : endpoint.host, port, securityProtocol };
  }
}

async function closeListeners(listeners: readonly OpenListener[]): Promise<void> {
  for (const { ownSecurity } of listeners) ownSecurity?.close();
  await Promise.all(listeners.map(({ acceptor }) => acceptor.close()));
  for (const { acceptor } of listeners) acceptor.destroyConnections();
}

const refusals: Partial<Record<string, string>> = {
  EADDRINUSE: 'address already in use',
  EACCES: 'permission denied',
  EADDRNOTAVAIL: 'this machine does not have the address',
  ENOTFOUND: 'unknown host',
};

/** @throws StartError that names the address, or `error` itself if the network did not cause it */
export function refuseEndpoint({ listenerName, host, port }: Pick<Endpoint, 'listenerName' | 'host' | 'port'>, error: unknown): never {
  if (!(error instanceof NetworkError)) throw error;
  const reason = refusals[error.code] ?? error.message;
  throw new StartError(`Cannot open listener ${listenerName} on ${addressText({ host, port })}: ${reason} (${error.code})`, {
    cause: error,
  });
}

// These settings can change while the broker runs. The parsed result is cached per configuration.
const known = new WeakMap<BrokerConfig, ConnectionLimits>();

function limitsOf(config: BrokerConfig): ConnectionLimits {
  let limits = known.get(config);
  if (limits === undefined) {
    limits = {
      maxConnections: config.int('max.connections'),
      maxConnectionsPerIp: config.int('max.connections.per.ip'),
      perIpOverrides: parseConnectionOverrides(config.string('max.connections.per.ip.overrides')),
      creationRate: config.int('max.connection.creation.rate'),
      ofListener: (name) => ({
        maxConnections: listenerLimit(config, name, 'max.connections'),
        creationRate: listenerLimit(config, name, 'max.connection.creation.rate'),
      }),
    };
    known.set(config, limits);
  }
  return limits;
}
