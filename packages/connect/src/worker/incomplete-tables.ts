/**
 * Finds the partitions of change events whose first records were deleted before the sink began. Only a record shows whether a topic has
 * change events, so the offset of a partition without one is committed with a mark, which passes the question on to the next task.
 */
import { Admin } from '@millrace/admin';
import type { Consumer } from '@millrace/consumer';
import { partitionKey, type ClientOptions, type OffsetToCommit, type TopicPartition } from '@millrace/network-client';
import type { ConnectRecord } from '../connector.js';
import { isDataObject } from '../data/schema.js';
import { deletedOffsets, type DeletedOffsets } from './deleted-offsets.js';

const UNCHECKED = 'start unchecked';

interface Start extends TopicPartition {
  /** Whether the first record has come, and is a change event that needs the earlier ones. */
  isChange: boolean;
}

export class IncompleteTables {
  readonly #consumer: Consumer;
  readonly #client: ClientOptions;
  readonly #known = new Set<string>();
  /** The assigned partitions that may lack their first change events. */
  readonly #unchecked = new Map<string, Start>();
  readonly #changeTopics = new Set<string>();

  constructor(consumer: Consumer, client: ClientOptions) {
    this.#consumer = consumer;
    this.#client = client;
  }

  get hasNewPartitions(): boolean {
    return this.#consumer.assignment().length > this.#known.size;
  }

  /** Call it after the poll that has assigned them, before their records are observed. */
  async addPartitions(): Promise<void> {
    const added = this.#consumer.assignment().filter((place) => !this.#known.has(keyOf(place)));
    for (const place of await this.#withoutCheckedOffset(added)) this.#unchecked.set(keyOf(place), { ...place, isChange: false });
    for (const place of added) this.#known.add(keyOf(place));
  }

  forget(partitions: readonly TopicPartition[]): void {
    for (const place of partitions) {
      this.#known.delete(keyOf(place));
      this.#unchecked.delete(keyOf(place));
    }
  }

  /** Takes a record before the transformations, which can remove its envelope. */
  observe(record: ConnectRecord): void {
    if (this.#unchecked.size === 0) return;
    const operation = operationOf(record);
    // After a truncate event, the earlier records do not matter.
    const needsEarlier = operation !== null && operation !== 't';
    if (needsEarlier) this.#changeTopics.add(record.topic);
    const key = partitionKey(record.topic, record.partition!);
    const start = this.#unchecked.get(key);
    if (start === undefined || start.isChange) return;
    // A tombstone does not show what kind of records the topic has.
    if (record.offset === 0 || (!needsEarlier && record.value !== null)) this.#unchecked.delete(key);
    else start.isChange = needsEarlier;
  }

  marked(offset: OffsetToCommit): OffsetToCommit {
    // From a committed offset 0, the task finds deleted records as it does behind any other offset.
    return offset.offset > 0 && this.#unchecked.has(keyOf(offset)) ? { ...offset, metadata: UNCHECKED } : offset;
  }

  /** A partition that has lost all its records is judged by the others of its topic. */
  get suspects(): TopicPartition[] {
    return [...this.#unchecked.values()].filter(
      (start) => start.isChange || (this.#changeTopics.has(start.topic) && this.#consumer.lag(start) === 0),
    );
  }

  /**
   * Returns no gaps if the suspects are complete. Otherwise it includes the other unchecked topics, and the partitions of other tasks, so that
   * one remedy covers them.
   */
  async gapsOf(suspects: readonly TopicPartition[]): Promise<DeletedOffsets[]> {
    const own = await this.#deletedStarts(suspects);
    if (own.length === 0) return [];
    const topics = [...new Set([...this.#unchecked.values()].map(({ topic }) => topic))];
    const all = (await Promise.all(topics.map((topic) => this.#consumer.partitionsFor(topic)))).flat();
    return this.#deletedStarts(await this.#withoutCheckedOffset(all));
  }

  accept(partitions: readonly TopicPartition[]): void {
    for (const place of partitions) this.#unchecked.delete(keyOf(place));
  }

  async #withoutCheckedOffset(partitions: readonly TopicPartition[]): Promise<TopicPartition[]> {
    const places = partitions.map(({ topic, partition }) => ({ topic, partition }));
    const checked = new Set((await this.#consumer.committed(places)).filter(({ metadata }) => metadata !== UNCHECKED).map(keyOf));
    return places.filter((place) => !checked.has(keyOf(place)));
  }

  /** Compaction keeps the latest row of each key. A topic whose settings cannot be read does not count as compacted. */
  async #deletedStarts(partitions: readonly TopicPartition[]): Promise<DeletedOffsets[]> {
    const gaps = await deletedOffsets(
      this.#consumer,
      partitions.map(({ topic, partition }) => ({ topic, partition, offset: 0 })),
    );
    if (gaps.length === 0) return [];
    const admin = new Admin(this.#client);
    try {
      const described = await admin.describeConfigs([...new Set(gaps.map(({ topic }) => topic))].map((name) => ({ type: 'topic', name })));
      const compacted = described.filter(({ configs }) =>
        configs.some(({ name, value }) => name === 'cleanup.policy' && value === 'compact'),
      );
      return gaps.filter(({ topic }) => !compacted.some(({ name }) => name === topic));
    } finally {
      await admin.close();
    }
  }
}

function keyOf({ topic, partition }: TopicPartition): string {
  return partitionKey(topic, partition);
}

/** Null if the record is not a change event. */
function operationOf({ valueSchema, value }: ConnectRecord): unknown {
  if (!isDataObject(value)) return null;
  const isEvent = valueSchema?.name?.endsWith('.Envelope') === true || ['after', 'source', 'op'].every((name) => name in value);
  return isEvent ? (value['op'] ?? null) : null;
}
