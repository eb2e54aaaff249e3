/**
 * A broker keeps a connection to each controller, and replaces it at once when it closes. It announces that in a heartbeat with a tagged
 * field. The end of this connection is then a sign that the process has ended: see `broker-processes.ts`.
 */
import { fastFailoverFeature } from '@millrace/controller';
import { type BrokerConnection, ConnectionPool, type ConnectTimeouts, type SaslOptions } from '@millrace/network-client';
import type { Logger, Platform } from '@millrace/platform';
import { logFailure } from '@millrace/platform/log-failure';
import { sleep } from '@millrace/platform/waiting';
import { ErrorCode, KafkaError, linesOfTag, type Tagged, tagOfLines } from '@millrace/protocol/internal';
import { brokerHeartbeatApi } from '@millrace/protocol/messages/broker-heartbeat';
import type { MetadataQuorum } from '../quorum/metadata-quorum.js';
import type { EarlyFence } from './early-fence.js';

export interface Announcement {
  readonly brokerId: number;
  readonly brokerEpoch: number;
  /** The listener that a controller probes: the one for other brokers. */
  readonly listenerName: string;
}

export interface HeartbeatConnectionsOptions {
  readonly nodeId: number;
  /** inter.broker.listener.name */
  readonly listenerName: string;
  /** broker.session.timeout.ms */
  readonly sessionTimeoutMs: number;
  readonly connectTimeouts: ConnectTimeouts;
  readonly sasl: SaslOptions | null;
}

/** The attempts follow each other quickly for longer than the grace period, so that a short outage fences no broker. */
const QUICK_RETRY_MS = 50;
const QUICK_RETRIES = 25;
const SLOW_RETRY_MS = 1000;
const MAX_RESPONSE_BYTES = 1024 * 1024;

/** Null for an ordinary heartbeat. */
export function announcementOf(heartbeat: Tagged): Announcement | null {
  const [id, epoch, listenerName] = linesOfTag(heartbeat, 'announcement') ?? [];
  const brokerId = Number(id);
  const brokerEpoch = Number(epoch);
  if (listenerName === undefined || !Number.isSafeInteger(brokerId) || !Number.isSafeInteger(brokerEpoch)) return null;
  return { brokerId, brokerEpoch, listenerName };
}

type Quorum = Pick<MetadataQuorum, 'image' | 'voters' | 'endpoint' | 'leaderId'>;

export class HeartbeatConnections {
  /** Learns of the lost connections, on which a controller can base a fence. */
  watcher: Pick<EarlyFence, 'noteLoss' | 'noteStillLost'> | null = null;
  readonly #platform: Platform;
  readonly #quorum: Quorum;
  readonly #options: HeartbeatConnectionsOptions;
  readonly #pool: ConnectionPool;
  /** The controllers to which a connection is being kept. */
  readonly #controllerIds = new Set<number>();
  /** Those of them that have no announcement on an open connection. */
  readonly #unreachedIds = new Set<number>();
  #brokerEpoch = -1;

  constructor(platform: Platform, quorum: Quorum, options: HeartbeatConnectionsOptions) {
    this.#platform = platform;
    this.#quorum = quorum;
    this.#options = options;
    this.#pool = new ConnectionPool({
      // The quorum and the ordinary heartbeats report a controller that cannot be reached.
      platform: { ...platform, logger: asDebug(platform.logger) },
      clientId: String(options.nodeId),
      requestTimeoutMs: options.sessionTimeoutMs,
      ...options.connectTimeouts,
      maxInFlightRequests: 1,
      maxResponseBytes: MAX_RESPONSE_BYTES,
      reconnectBackoffMs: 0,
      reconnectBackoffMaxMs: 0,
      sasl: options.sasl,
    });
  }

  /** Whether a controller without a connection is the active one, or may have been elected without this node knowing. */
  get isAtRisk(): boolean {
    const { leaderId, voters } = this.#quorum;
    const unreached = this.#unreachedIds;
    return unreached.size > 0 && (leaderId < 0 || unreached.has(leaderId) || 2 * unreached.size >= voters.length);
  }

  /** Call this for each new image. @param brokerEpoch -1 until this process is registered */
  update(brokerEpoch: number): void {
    this.#brokerEpoch = brokerEpoch;
    for (const { id } of this.#quorum.voters) if (!this.#controllerIds.has(id) && this.#isWanted(id)) void this.#keep(id);
  }

  close(): void {
    this.#pool.close();
  }

  /** Controllers of Apache Kafka do not know the announcement. */
  #isWanted(controllerId: number): boolean {
    const { image, voters } = this.#quorum;
    if (this.#pool.isClosed || this.#brokerEpoch < 0 || controllerId === this.#options.nodeId) return false;
    const features = image.controllers.get(controllerId)?.features ?? [];
    return voters.some(({ id }) => id === controllerId) && features.some(({ name }) => name === fastFailoverFeature.name);
  }

  async #keep(controllerId: number): Promise<void> {
    const { timers, logger } = this.#platform;
    this.#controllerIds.add(controllerId);
    let failures = 0;
    // A controller watches only the brokers that have announced themselves.
    let hasAnnounced = false;
    while (this.#isWanted(controllerId)) {
      try {
        const connection = await this.#announce(controllerId);
        failures = 0;
        hasAnnounced = true;
        this.#unreachedIds.delete(controllerId);
        // A broker that was paused reads the end of this connection together with writes, and must not acknowledge those first.
        connection.onPeerEnd = () => this.#noteLoss(controllerId);
        await this.#whileOpen(connection, controllerId).finally(() => this.#noteLoss(controllerId));
      } catch (error) {
        failures++;
        this.#unreachedIds.add(controllerId);
        if (hasAnnounced) this.watcher?.noteStillLost();
        logFailure(logger, 'silent', `cannot keep a connection to controller ${controllerId}`, error);
        await sleep(timers, failures < QUICK_RETRIES ? QUICK_RETRY_MS : SLOW_RETRY_MS, { keepAlive: false });
      }
    }
    this.#controllerIds.delete(controllerId);
    this.#unreachedIds.delete(controllerId);
  }

  #noteLoss(controllerId: number): void {
    this.#unreachedIds.add(controllerId);
    this.watcher?.noteLoss();
  }

  /** Repeats the announcement in each session, so that no proxy or firewall drops the connection as idle. */
  async #whileOpen(connection: BrokerConnection, controllerId: number): Promise<void> {
    const closed = new AbortController();
    connection.onClose(() => closed.abort());
    for (;;) {
      await sleep(this.#platform.timers, this.#options.sessionTimeoutMs, { signal: closed.signal, keepAlive: false });
      if (closed.signal.aborted || !this.#isWanted(controllerId)) return;
      await this.#send(connection);
    }
  }

  async #announce(controllerId: number): Promise<BrokerConnection> {
    const endpoint = this.#quorum.endpoint(controllerId);
    if (endpoint === null) throw new Error(`the address of controller ${controllerId} is not known`);
    const connection = await this.#pool.connection({ ...endpoint, rack: null });
    await this.#send(connection);
    return connection;
  }

  /** The request itself names no broker. So it changes nothing if the controller was just rolled back to a release without the field. */
  async #send(connection: BrokerConnection): Promise<void> {
    const { nodeId, listenerName } = this.#options;
    const { errorCode } = await connection.send(brokerHeartbeatApi, {
      brokerId: -1,
      brokerEpoch: -1,
      currentMetadataOffset: -1,
      wantFence: false,
      wantShutDown: false,
      unknownTags: [tagOfLines('announcement', [String(nodeId), String(this.#brokerEpoch), listenerName])],
    });
    if (errorCode !== ErrorCode.NONE) throw new KafkaError(errorCode);
  }
}

function asDebug(logger: Logger): Logger {
  const debug: Logger['debug'] = (message, fields) => logger.debug(message, fields);
  return { level: logger.level, debug, info: debug, warn: debug, error: debug, child: (fields) => asDebug(logger.child(fields)) };
}
