/** Kafka's metrics of the connections of clients. The single thread of this node is their network processor 0. */
import { type ConnectionTraffic, Traffic } from '@millrace/network-client';
import { Measurement, type Metrics, type Platform } from '@millrace/platform';
import { idleShare } from './idle-time.js';
import { sum } from './sums.js';

const SERVER = 'kafka.server:type=socket-server-metrics';
const PROCESSOR = 'networkProcessor=0';
/** Memory without a limit is as large as Java's largest number. */
const UNLIMITED = 2 ** 63;

/** What is read of a connection in a scrape. */
export interface ObservedConnection {
  /** Bytes of requests that wait for the end of an earlier request. */
  readonly hasUnread: boolean;
  /** Responses that were not handed to the socket yet. */
  readonly finishedResponses: number;
}

export class NetworkMetrics {
  readonly #platform: Platform;
  readonly #accepted: Measurement;
  readonly #connections = new Set<Iterable<ObservedConnection>>();
  readonly #listeners: ListenerMetrics[] = [];

  constructor(platform: Platform, memory: { readonly heldBytes: number; readonly limitBytes: number }) {
    this.#platform = platform;
    const { metrics } = platform;
    this.#accepted = new Measurement(platform.clock);
    metrics.attributes(SERVER, { 'broker-connection-accept-rate': () => this.#accepted.countRate });
    const isIdle = idleShare(platform);
    metrics.gauge(`kafka.network:type=Processor,name=IdlePercent,${PROCESSOR}`, isIdle);
    metrics.gauge('kafka.network:type=SocketServer,name=NetworkProcessorAvgIdlePercent', isIdle);
    metrics.gauge('kafka.network:type=SocketServer,name=ExpiredConnectionsKilledCount', () =>
      sum(this.#listeners, ({ expiredSessions }) => expiredSessions),
    );
    metrics.gauge('kafka.network:type=SocketServer,name=MemoryPoolUsed', () => memory.heldBytes);
    metrics.gauge('kafka.network:type=SocketServer,name=MemoryPoolAvailable', () =>
      Number.isFinite(memory.limitBytes) ? Math.max(0, memory.limitBytes - memory.heldBytes) : UNLIMITED,
    );
    metrics.gauge('kafka.network:type=RequestChannel,name=RequestQueueSize', () => this.#sum(({ hasUnread }) => Number(hasUnread)));
    for (const tag of ['', ',processor=0'])
      metrics.gauge(`kafka.network:type=RequestChannel,name=ResponseQueueSize${tag}`, () =>
        this.#sum(({ finishedResponses }) => finishedResponses),
      );
  }

  /** @param connections the open connections of the listener */
  listener(name: string, connections: Iterable<ObservedConnection>): ListenerMetrics {
    this.#connections.add(connections);
    const listener = new ListenerMetrics(this.#platform, name, () => this.#accepted.record(1));
    this.#listeners.push(listener);
    return listener;
  }

  #sum(valueOf: (connection: ObservedConnection) => number): number {
    return sum(this.#connections, (connections) => sum(connections, valueOf));
  }
}

export class ListenerMetrics {
  readonly #metrics: Metrics;
  readonly #listener: string;
  readonly #traffic: Traffic;
  readonly #accepted: Measurement;
  readonly #throttledMs: Measurement;
  readonly #onAccepted: () => void;
  /** The number of connections of each client software. */
  readonly #software = new Map<string, number>();

  constructor({ clock, metrics }: Platform, listener: string, onAccepted: () => void) {
    this.#metrics = metrics;
    this.#listener = listener;
    this.#onAccepted = onAccepted;
    this.#traffic = new Traffic(clock);
    this.#accepted = new Measurement(clock);
    this.#throttledMs = new Measurement(clock);
    metrics.attributes(`${SERVER},listener=${listener}`, {
      'connection-accept-rate': () => this.#accepted.countRate,
      'ip-connection-accept-throttle-time': () => this.#throttledMs.average,
    });
    metrics.attributes(`${SERVER},listener=${listener},${PROCESSOR}`, {
      ...this.#traffic.readings,
      'expired-connections-killed-count': () => this.expiredSessions,
    });
  }

  get expiredSessions(): number {
    return this.#traffic.expiredSessions;
  }

  accepted(): ConnectionTraffic {
    this.#accepted.record(1);
    this.#onAccepted();
    return this.#traffic.open(null);
  }

  /** A connection is closed after this time, because its address exceeds its quota. */
  throttled(ms: number): void {
    this.#throttledMs.record(ms);
  }

  /** Counts a connection of a client software, as its ApiVersions request names it. Call the result when it ends. */
  countSoftware(name: string, version: string): () => void {
    const bean = `${SERVER},clientSoftwareName=${name},clientSoftwareVersion=${version},listener=${this.#listener},${PROCESSOR}`;
    const count = this.#software.get(bean) ?? 0;
    this.#software.set(bean, count + 1);
    if (count === 0) this.#metrics.attributes(bean, { connections: () => this.#software.get(bean) ?? 0 });
    return () => {
      const left = this.#software.get(bean)! - 1;
      this.#software.set(bean, left);
      if (left > 0) return;
      this.#software.delete(bean);
      this.#metrics.remove(bean);
    };
  }
}
