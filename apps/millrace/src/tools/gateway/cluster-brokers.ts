/** Connects to the brokers of one cluster, and to nothing else. Otherwise a page could reach any address in the gateway's network. */
import { addressText, type BrokerAddress, type ClientOptions, clientSettings, NetworkClient } from '@millrace/network-client';
import type { Connection, Network, Platform } from '@millrace/platform';

/** Requests for unknown addresses cause at most one Metadata request in this time. */
const MIN_REFRESH_MS = 1_000;
/** A broker that has left the cluster can be reached for about this long. */
const MAX_AGE_MS = 30_000;

export class ClusterBrokers {
  readonly platform: Platform;
  readonly #client: NetworkClient;
  readonly #network: Network;
  #refreshing: Promise<unknown> = Promise.resolve();
  #refreshedAtMs = -Infinity;

  constructor(options: ClientOptions) {
    this.#client = new NetworkClient(clientSettings({ ...options, logLevel: 'silent' }, 'millrace-gateway'));
    this.platform = this.#client.platform;
    // Without the key store, because the brokers would take every page for the owner of its certificate.
    const trust = Object.fromEntries(Object.entries(options.ssl ?? {}).filter(([name]) => !name.startsWith('key')));
    this.#network = clientSettings({ ...options, ...(options.ssl && { ssl: trust }) }, '').platform.network;
  }

  /** Lists the brokers. @throws NetworkError, KafkaError */
  async load(): Promise<void> {
    await this.#client.metadata.refresh();
  }

  /** Connects to this broker, or to any. @throws Error with a message that the client may see */
  async connect(wanted: BrokerAddress | null): Promise<Connection> {
    if (this.#matching(wanted).length === 0) await this.#refresh();
    else if (this.#client.metadata.ageMs > MAX_AGE_MS) void this.#refresh();
    const brokers = this.#matching(wanted);
    if (brokers.length === 0)
      throw new Error(wanted === null ? 'the cluster has no broker' : `${addressText(wanted)} is not a broker of the cluster`);
    // If that one is down, the client tries again.
    const { host, port } = brokers[this.platform.random.below(brokers.length)]!;
    try {
      return await this.#network.connect({ host, port, timeoutMs: this.#client.settings.connectTimeoutMs });
    } catch (error) {
      void this.#refresh();
      throw new Error(`no connection to ${addressText({ host, port })}: ${(error as Error).message}`, { cause: error });
    }
  }

  close(): void {
    this.#client.close();
  }

  #matching(wanted: BrokerAddress | null): BrokerAddress[] {
    const brokers = [...this.#client.metadata.view.brokers.values()];
    return wanted === null ? brokers : brokers.filter(({ host, port }) => host === wanted.host && port === wanted.port);
  }

  /** After a failure the known brokers stay valid. */
  #refresh(): Promise<unknown> {
    const nowMs = this.platform.clock.monotonic();
    if (nowMs - this.#refreshedAtMs >= MIN_REFRESH_MS) {
      this.#refreshedAtMs = nowMs;
      this.#refreshing = this.load().catch(() => {});
    }
    return this.#refreshing;
  }
}
