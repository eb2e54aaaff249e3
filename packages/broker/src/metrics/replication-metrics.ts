/** Kafka's metrics of replication: bytes, lag, and changes of in-sync replicas. */
import type { Meter, Metrics } from '@millrace/platform';

const MANAGER = 'kafka.server:type=ReplicaManager,name=';
const TOPICS = 'kafka.server:type=BrokerTopicMetrics,name=';

interface Partition {
  readonly topic: string;
  readonly index: number;
}

export interface FetcherMeters {
  readonly requests: Meter;
  readonly bytes: Meter;
}

export class ReplicationMetrics {
  readonly bytesIn: Meter;
  readonly bytesOut: Meter;
  /** Only the bytes for replicas that a reassignment adds. */
  readonly reassignmentBytesIn: Meter;
  readonly reassignmentBytesOut: Meter;
  readonly isrExpands: Meter;
  readonly isrShrinks: Meter;
  readonly failedIsrUpdates: Meter;
  readonly #metrics: Metrics;

  constructor(metrics: Metrics) {
    this.#metrics = metrics;
    this.bytesIn = metrics.meter(`${TOPICS}ReplicationBytesInPerSec`, 'bytes');
    this.bytesOut = metrics.meter(`${TOPICS}ReplicationBytesOutPerSec`, 'bytes');
    this.reassignmentBytesIn = metrics.meter(`${TOPICS}ReassignmentBytesInPerSec`, 'bytes');
    this.reassignmentBytesOut = metrics.meter(`${TOPICS}ReassignmentBytesOutPerSec`, 'bytes');
    this.isrExpands = metrics.meter(`${MANAGER}IsrExpandsPerSec`, 'expands');
    this.isrShrinks = metrics.meter(`${MANAGER}IsrShrinksPerSec`, 'shrinks');
    this.failedIsrUpdates = metrics.meter(`${MANAGER}FailedIsrUpdatesPerSec`, 'failedUpdates');
  }

  /** The requests and bytes of a fetcher for a leader. */
  fetcher(fetcherId: number, leaderId: number, { host, port }: { readonly host: string; readonly port: number }): FetcherMeters {
    const nameOf = (name: string): string =>
      `kafka.server:type=FetcherStats,name=${name},clientId=ReplicaFetcherThread-${fetcherId}-${leaderId},brokerHost=${host},brokerPort=${port}`;
    return { requests: this.#metrics.meter(nameOf('RequestsPerSec')), bytes: this.#metrics.meter(nameOf('BytesPerSec'), 'bytes') };
  }

  /** @param lag reads how many committed records the replica lacks */
  follow(partition: Partition, leaderId: number, lag: () => number): void {
    this.#metrics.gauge(lagMetric(partition, leaderId), lag);
  }

  unfollow(partition: Partition, leaderId: number): void {
    this.#metrics.remove(lagMetric(partition, leaderId));
  }
}

function lagMetric({ topic, index }: Partition, leaderId: number): string {
  return `kafka.server:type=FetcherLagMetrics,name=ConsumerLag,clientId=ReplicaFetcherThread-0-${leaderId},topic=${topic},partition=${index}`;
}
