/** Kafka's metrics of share groups on the leaders of their partitions. */
import type { Histogram, Meter, Metrics } from '@millrace/platform';

const GROUPS = 'kafka.server:type=ShareGroupMetrics,name=';
const PARTITIONS = 'kafka.server:type=SharePartitionMetrics,name=';
/** By the number that the protocol has for it. */
const ackTypes = ['', 'Accept', 'Release', 'Reject', 'Renew'];

export interface SharePartitionName {
  readonly groupId: string;
  readonly topic: string;
  readonly partition: number;
}

export class ShareMetrics {
  /** It has no group in its name, because those series end with the group's last worker, which may have just crashed. */
  readonly deadLetters: Meter;
  readonly #metrics: Metrics;
  readonly #loadMs: Histogram;
  readonly #acknowledged: readonly Meter[];

  constructor(metrics: Metrics) {
    this.#metrics = metrics;
    this.deadLetters = metrics.meter(`${GROUPS}DeadLettersPerSec`, 'records');
    this.#loadMs = metrics.histogram(`${GROUPS}PartitionLoadTimeMs`);
    const meterOf = (type: string): Meter => metrics.meter(`${GROUPS}RecordAcknowledgementsPerSec,ackType=${type}`, 'records');
    this.#acknowledged = ackTypes.map((type) => meterOf(type === '' ? 'Accept' : type));
  }

  loaded(ms: number): void {
    this.#loadMs.record(ms);
  }

  acknowledged(type: number, records: number): void {
    if (type > 0) this.#acknowledged[type]?.mark(records);
  }

  /** A fetch found records in this share of its partitions. */
  fetched(groupId: string, ratio: number): void {
    this.#metrics.histogram(`${GROUPS}RequestTopicPartitionsFetchRatio,group=${groupId}`).record(100 * ratio);
  }

  lockExpired(name: SharePartitionName, records: number): void {
    this.#metrics.meter(`${PARTITIONS}AcquisitionLockTimeoutPerSec,${tagsOf(name)}`, 'acquisition lock timeout').mark(records);
  }

  addPartition(name: SharePartitionName, inFlight: () => number, held: () => number): void {
    this.#metrics.gauge(`${PARTITIONS}InFlightMessageCount,${tagsOf(name)}`, inFlight);
    this.#metrics.gauge(`${PARTITIONS}HeldDeadLetterCount,${tagsOf(name)}`, held);
    this.lockExpired(name, 0);
  }

  removePartition(name: SharePartitionName): void {
    for (const metric of ['InFlightMessageCount', 'HeldDeadLetterCount', 'AcquisitionLockTimeoutPerSec'])
      this.#metrics.remove(`${PARTITIONS}${metric},${tagsOf(name)}`);
  }

  /** The group fetches nothing from this node any more. */
  removeGroup(groupId: string): void {
    this.#metrics.remove(`${GROUPS}RequestTopicPartitionsFetchRatio,group=${groupId}`);
  }
}

function tagsOf({ groupId, topic, partition }: SharePartitionName): string {
  return `group=${groupId},topic=${topic},partition=${partition}`;
}
