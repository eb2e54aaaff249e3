/** An admin client that connects as the brokers connect to each other: by their listener, with their certificate and their login. */
import { Admin, type AdminOptions } from '@millrace/admin';
import { type BrokerConfig, endpointNamed, interNodeLogin } from '@millrace/config';
import { sslOptionsOf } from '@millrace/network-client';
import type { Platform } from '@millrace/platform';
import { addressText } from '@millrace/text/address';

export class BrokerAdmin extends Admin {
  /**
   * The processes that a response has shown as down. The planner leaves such a broker out without an error, and a broker with lagging metadata
   * reports a new process as fenced. So a balance is complete only if this stays empty.
   */
  readonly missed: Set<number> = new Set();
  readonly #nodeIds: readonly number[];

  /** @param configs of the processes that stay */
  constructor(platform: Platform, configs: readonly BrokerConfig[]) {
    super(adminOptions(platform, configs));
    this.#nodeIds = configs.map(({ nodeId }) => nodeId);
  }

  override async describeCluster(...args: Parameters<Admin['describeCluster']>): ReturnType<Admin['describeCluster']> {
    const cluster = await super.describeCluster(...args);
    for (const id of this.#nodeIds) if (!cluster.brokers.some(({ nodeId, isFenced }) => nodeId === id && !isFenced)) this.missed.add(id);
    return cluster;
  }

  override async describeLogDirs(...args: Parameters<Admin['describeLogDirs']>): ReturnType<Admin['describeLogDirs']> {
    try {
      return await super.describeLogDirs(...args);
    } catch (error) {
      for (const id of this.#nodeIds) if (args[0]?.includes(id) === true) this.missed.add(id);
      throw error;
    }
  }
}

function adminOptions(platform: Platform, configs: readonly BrokerConfig[]): AdminOptions {
  const config = configs[0]!;
  const listener = config.interBrokerListenerName;
  const endpoints = configs.map(({ advertisedListeners }) => endpointNamed(advertisedListeners, listener)!);
  // The settings allow only Kafka's four names.
  const securityProtocol = endpoints[0]!.securityProtocol as NonNullable<AdminOptions['securityProtocol']>;
  const textOf = (name: string): string | null =>
    config.originals.get(`listener.name.${listener.toLowerCase()}.${name}`)?.trim() ?? (config.isGiven(name) ? config.text(name) : null);
  const sasl = interNodeLogin(config, listener);
  return {
    platform,
    bootstrapServers: endpoints.map(({ host, port }) => addressText({ host: host || 'localhost', port })),
    clientId: `millrace-supervisor-${config.nodeId}`,
    enableMetricsPush: false,
    securityProtocol,
    ...(securityProtocol.endsWith('SSL') && { ssl: sslOptionsOf(textOf) }),
    ...(sasl !== null && { sasl }),
  };
}
