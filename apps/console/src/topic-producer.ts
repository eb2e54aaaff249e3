/** The console's producer. A producer remembers the partitions of a topic for minutes, so it is replaced when they have changed. */
import { type Admin, KafkaError, Producer, type ProducerOptions, type RecordMetadata } from '@millrace/client';
import type { ImportedRecord } from './record-lines.js';
import { describeTopic } from './record-reader.js';

const MAX_TOPICS = 1_000;

/** A producer also fails with other errors for a record that an earlier attempt has written. */
const refusals: ReadonlySet<string> = new Set([
  'MESSAGE_TOO_LARGE',
  'RECORD_LIST_TOO_LARGE',
  'INVALID_RECORD',
  'INVALID_TIMESTAMP',
  'INVALID_TOPIC_EXCEPTION',
  'POLICY_VIOLATION',
  'TOPIC_AUTHORIZATION_FAILED',
  'CLUSTER_AUTHORIZATION_FAILED',
]);

/** Whether a record that failed with this error is certainly not in its topic. */
export function isRefusal(error: unknown): boolean {
  return error instanceof KafkaError ? refusals.has(error.name) : error instanceof TypeError || error instanceof RangeError;
}

export interface OpenTopic {
  readonly partitions: number;
  send(record: ImportedRecord): Promise<RecordMetadata>;
}

export class TopicProducer {
  readonly #admin: Admin;
  readonly #options: ProducerOptions;
  /** The ID and the number of partitions that each topic had when this producer first wrote to it. */
  readonly #shapes = new Map<string, string>();
  #producer: Producer;

  constructor(admin: Admin, options: ProducerOptions) {
    this.#admin = admin;
    this.#options = options;
    this.#producer = new Producer(options);
  }

  /** @throws KafkaError if the topic does not exist, for which a producer would wait, or which it would create */
  async open(topic: string): Promise<OpenTopic> {
    const { topicId, partitions } = await describeTopic(this.#admin, topic);
    const shape = `${topicId} ${partitions.length}`;
    if ((this.#shapes.get(topic) ?? shape) !== shape || this.#shapes.size >= MAX_TOPICS) {
      // It first sends the records that it has. Their callers get any failure.
      void this.#producer.close().catch(() => {});
      this.#producer = new Producer(this.#options);
      this.#shapes.clear();
    }
    this.#shapes.set(topic, shape);
    return {
      partitions: partitions.length,
      send: async (record) => {
        // An import goes on with a new producer, if another topic has caused one.
        if (!this.#shapes.has(topic)) this.#shapes.set(topic, shape);
        return this.#producer.send({ topic, ...record });
      },
    };
  }

  close(): Promise<void> {
    return this.#producer.close({ timeoutMs: 1_000 });
  }
}
