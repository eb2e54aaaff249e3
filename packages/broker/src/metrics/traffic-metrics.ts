/** Kafka's BrokerTopicMetrics: for the whole node, and for each topic with traffic. */
import type { Meter, Metrics } from '@millrace/platform';
import { ErrorCode } from '@millrace/protocol/internal';

const NAME = 'kafka.server:type=BrokerTopicMetrics,name=';
const ofTopics = [
  'BytesInPerSec',
  'BytesOutPerSec',
  'MessagesInPerSec',
  'TotalProduceRequestsPerSec',
  'TotalFetchRequestsPerSec',
  'TotalShareFetchRequestsPerSec',
  'TotalShareAcknowledgementRequestsPerSec',
] as const;

type TopicMeters = Readonly<Record<(typeof ofTopics)[number], Meter>>;

export class TrafficMetrics {
  readonly #metrics: Metrics;
  readonly #all: TopicMeters;
  readonly #byTopic = new Map<string, TopicMeters>();
  readonly #bytesRejected: Meter;
  readonly #failedProduces: Meter;
  readonly #failedFetches: Meter;
  readonly #badChecksums: Meter;
  readonly #failedShareFetches: Meter;
  readonly #failedAcknowledgements: Meter;

  constructor(metrics: Metrics) {
    this.#metrics = metrics;
    this.#all = metersOf(metrics, '');
    this.#bytesRejected = metrics.meter(`${NAME}BytesRejectedPerSec`, 'bytes');
    this.#failedProduces = metrics.meter(`${NAME}FailedProduceRequestsPerSec`);
    this.#failedFetches = metrics.meter(`${NAME}FailedFetchRequestsPerSec`);
    this.#badChecksums = metrics.meter(`${NAME}InvalidMessageCrcRecordsPerSec`);
    this.#failedShareFetches = metrics.meter(`${NAME}FailedShareFetchRequestsPerSec`);
    this.#failedAcknowledgements = metrics.meter(`${NAME}FailedShareAcknowledgementRequestsPerSec`);
  }

  /** Records were appended to a partition. */
  produced(topic: string, bytes: number, messages: number): void {
    markProduced(this.#all, bytes, messages);
    markProduced(this.#of(topic), bytes, messages);
  }

  /** Records were refused. */
  refused(topic: string, bytes: number, errorCode: number): void {
    this.#all.TotalProduceRequestsPerSec.mark();
    this.#of(topic).TotalProduceRequestsPerSec.mark();
    if (errorCode === ErrorCode.MESSAGE_TOO_LARGE) this.#bytesRejected.mark(bytes);
    else if (errorCode === ErrorCode.CORRUPT_MESSAGE) this.#badChecksums.mark();
    else this.#failedProduces.mark();
  }

  /** Records of a partition were fetched; null bytes if that failed. */
  fetched(topic: string, bytes: number | null): void {
    if (bytes === null) {
      this.#failedFetches.mark();
      return;
    }
    markFetched(this.#all, bytes);
    markFetched(this.#of(topic), bytes);
  }

  /** A share group fetched a partition. */
  shareFetched(topic: string, isDone: boolean): void {
    if (!isDone) this.#failedShareFetches.mark();
    for (const meters of [this.#all, this.#of(topic)]) meters.TotalShareFetchRequestsPerSec.mark();
  }

  shareAcknowledged(topic: string, isDone: boolean): void {
    if (!isDone) this.#failedAcknowledgements.mark();
    for (const meters of [this.#all, this.#of(topic)]) meters.TotalShareAcknowledgementRequestsPerSec.mark();
  }

  /** Removes the metrics of a deleted topic. */
  forget(topic: string): void {
    if (!this.#byTopic.delete(topic)) return;
    for (const name of ofTopics) this.#metrics.remove(`${NAME}${name},topic=${topic}`);
  }

  #of(topic: string): TopicMeters {
    let meters = this.#byTopic.get(topic);
    if (meters === undefined) this.#byTopic.set(topic, (meters = metersOf(this.#metrics, `,topic=${topic}`)));
    return meters;
  }
}

function markProduced(meters: TopicMeters, bytes: number, messages: number): void {
  meters.TotalProduceRequestsPerSec.mark();
  meters.BytesInPerSec.mark(bytes);
  meters.MessagesInPerSec.mark(messages);
}

function markFetched(meters: TopicMeters, bytes: number): void {
  meters.TotalFetchRequestsPerSec.mark();
  meters.BytesOutPerSec.mark(bytes);
}

function metersOf(metrics: Metrics, suffix: string): TopicMeters {
  return {
    BytesInPerSec: metrics.meter(`${NAME}BytesInPerSec${suffix}`, 'bytes'),
    BytesOutPerSec: metrics.meter(`${NAME}BytesOutPerSec${suffix}`, 'bytes'),
    MessagesInPerSec: metrics.meter(`${NAME}MessagesInPerSec${suffix}`, 'messages'),
    TotalProduceRequestsPerSec: metrics.meter(`${NAME}TotalProduceRequestsPerSec${suffix}`),
    TotalFetchRequestsPerSec: metrics.meter(`${NAME}TotalFetchRequestsPerSec${suffix}`),
    TotalShareFetchRequestsPerSec: metrics.meter(`${NAME}TotalShareFetchRequestsPerSec${suffix}`),
    TotalShareAcknowledgementRequestsPerSec: metrics.meter(`${NAME}TotalShareAcknowledgementRequestsPerSec${suffix}`),
  };
}
