/** Requests from this broker to other brokers. */
import type { BrokerRegistration, MetadataImage, MetadataUpdate } from '@millrace/metadata';
import { addressText, type Api, ConnectionPool, type ConnectTimeouts, type SaslOptions, Traffic } from '@millrace/network-client';
import { type Logger, NetworkError, type Platform } from '@millrace/platform';
import { logFailure } from '@millrace/platform/log-failure';
import { type Decoded, ErrorCode, KafkaError } from '@millrace/protocol/internal';
import { endpointOf } from './endpoints.js';

export interface BrokerPeersOptions {
  readonly nodeId: number;
  /** inter.broker.listener.name */
  readonly listenerName: string;
  readonly requestTimeoutMs: number;
  readonly connectTimeouts: ConnectTimeouts;
  /** How this node logs in to others; null if the listener has no logins. */
  readonly sasl: SaslOptions | null;
  /** The type of its MBean. Default: Kafka's for the channel of transaction markers. */
  readonly metricsType?: string;
}

export class BrokerPeers {
  readonly #pool: ConnectionPool;
  readonly #logger: Logger;
  readonly #listenerName: string;
  readonly #image: () => MetadataImage;

  constructor(platform: Platform, options: BrokerPeersOptions, image: () => MetadataImage) {
    const { nodeId, listenerName, requestTimeoutMs, sasl, metricsType = 'txn-marker-channel-metrics' } = options;
    this.#logger = platform.logger;
    this.#listenerName = listenerName;
    this.#image = image;
    const traffic = new Traffic(platform.clock);
    platform.metrics.attributes(`kafka.server:type=${metricsType}`, traffic.readings);
    this.#pool = new ConnectionPool({
      platform,
      trafficOf: () => traffic,
      clientId: `broker-${nodeId}`,
      requestTimeoutMs,
      ...options.connectTimeouts,
      maxInFlightRequests: 100,
      maxResponseBytes: 64 * 1024 * 1024,
      reconnectBackoffMs: 50,
      reconnectBackoffMaxMs: 1_000,
      sasl,
    });
  }

  /**
   * @param channel names a connection of its own, so that slow requests do not delay the others
   * @throws NetworkError, or KafkaError if the broker is not registered
   */
  async send<Req, Res>(
    brokerId: number,
    api: Api<Req, Res>,
    message: Req,
    channel?: string,
    options?: { timeoutMs: number },
  ): Promise<Decoded<Res>> {
    const broker = this.#image().brokers.get(brokerId);
    const endpoint = broker === undefined ? undefined : endpointOf(broker, this.#listenerName);
    if (endpoint === undefined) throw new KafkaError(ErrorCode.BROKER_NOT_AVAILABLE);
    try {
      const connection = await this.#pool.connection(endpoint, channel);
      return await connection.send(api, message, options);
    } catch (error) {
      // The callers take any error for a failure of the network, and try again.
      logFailure(this.#logger, 'silent', `${api.name} to broker ${brokerId} failed`, error);
      throw error;
    }
  }

  /**
   * Fails the requests to a broker that was just fenced. Its partitions have new leaders, and transactions would wait for the timeout.
   * Idle connections are closed too, because the broker may return at another address.
   */
  leaveFenced(broker: BrokerRegistration): void {
    this.#pool.closeIdle(broker.id);
    const endpoint = endpointOf(broker, this.#listenerName);
    if (endpoint === undefined || !this.#pool.silentSinceMs().has(addressText(endpoint))) return;
    this.#pool.disconnect(addressText(endpoint), new NetworkError('EHOSTUNREACH', `broker ${broker.id} was fenced before it responded`));
  }

  close(): void {
    this.#pool.close();
  }
}

/** The brokers that an update fences or unregisters, as they were registered until then. */
export function justFenced({ before, image, changes }: MetadataUpdate): BrokerRegistration[] {
  return changes.brokers.flatMap((id) => {
    const broker = before.brokers.get(id);
    return broker?.fenced === false && image.brokers.get(id)?.fenced !== false ? [broker] : [];
  });
}
