/** The metrics of one node of a task. A record only adds to numbers: the clock is read once for all records of a turn. */
import { mbeanValue } from '@millrace/network-client';
import { Measurement, type Clock } from '@millrace/platform';
import type { NodeObserver, OutputRecord } from '../task/stream-task.js';

export type Attributes = Readonly<Record<string, () => number | string>>;
/** Adds an MBean of this type. `keys` follow those of its owner, and begin with a comma. */
export type AddBean = (type: string, keys: string, attributes: Attributes) => void;

type Transferred = Pick<OutputRecord, 'topic' | 'key' | 'value' | 'headers'>;

/** Kafka counts timestamp, offset and partition as bytes of a record. */
const RECORD_OVERHEAD = 20;
/** A sink can choose a topic for each record. Further topics have no metrics. */
const MAX_TOPICS = 1_000;

export class NodeMetrics implements NodeObserver {
  readonly #add: AddBean;
  readonly #isSource: boolean;
  readonly #topics = new Map<string, { records: number; bytes: number }>();
  /** These two get a value in each turn, so the quotient of their averages is the latency of an average record. */
  readonly #records: Measurement;
  readonly #latencySums: Measurement;
  readonly #latencies: Measurement;
  /** Of the records since `endTurn`. */
  #turn = emptyTurn();

  /** As in Kafka, only sources and nodes without children have an MBean. */
  constructor(clock: Clock, add: AddBean, role: 'source' | 'inner' | 'last') {
    this.#add = add;
    this.#isSource = role === 'source';
    this.#records = new Measurement(clock);
    this.#latencySums = new Measurement(clock);
    this.#latencies = new Measurement(clock);
    if (role === 'inner') return;
    add('stream-processor-node-metrics', '', {
      'record-e2e-latency-avg': () => this.#latencySums.average / this.#records.average,
      'record-e2e-latency-min': () => this.#latencies.min,
      'record-e2e-latency-max': () => this.#latencies.max,
      ...(this.#isSource && { 'process-total': () => this.#records.total, 'process-rate': () => this.#records.rate }),
    });
  }

  received(timestamp: number): void {
    const turn = this.#turn;
    turn.records++;
    turn.timestampSum += timestamp;
    if (timestamp < turn.earliest) turn.earliest = timestamp;
    if (timestamp > turn.latest) turn.latest = timestamp;
  }

  transferred({ topic, key, value, headers }: Transferred): void {
    const traffic = this.#topics.get(topic) ?? this.#addTopic(topic);
    traffic.records++;
    traffic.bytes += RECORD_OVERHEAD + topic.length + (key?.length ?? 0) + (value?.length ?? 0);
    for (const header of headers) traffic.bytes += Buffer.byteLength(header.key) + (header.value?.length ?? 0);
  }

  /** Returns the number of records since the last call. `nowMs` is the time since the epoch. */
  endTurn(nowMs: number): number {
    const { records, timestampSum, earliest, latest } = this.#turn;
    if (records === 0) return 0;
    this.#turn = emptyTurn();
    this.#records.record(records);
    this.#latencySums.record(records * nowMs - timestampSum);
    this.#latencies.record(nowMs - earliest);
    this.#latencies.record(nowMs - latest);
    return records;
  }

  #addTopic(topic: string): { records: number; bytes: number } {
    const traffic = { records: 0, bytes: 0 };
    if (this.#topics.size >= MAX_TOPICS) return traffic;
    this.#topics.set(topic, traffic);
    const verb = this.#isSource ? 'consumed' : 'produced';
    this.#add('stream-topic-metrics', `,topic=${mbeanValue(topic)}`, {
      [`records-${verb}-total`]: () => traffic.records,
      [`bytes-${verb}-total`]: () => traffic.bytes,
    });
    return traffic;
  }
}

function emptyTurn(): { records: number; timestampSum: number; earliest: number; latest: number } {
  return { records: 0, timestampSum: 0, earliest: Infinity, latest: -Infinity };
}
