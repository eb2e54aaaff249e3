/** Chooses the partitions of the source records that have a `routing`. */
import { murmur2 } from '@millrace/protocol/internal';
import type { SourceRecord } from '../connector.js';
import { cutoffHeader } from '../cutoff.js';
import { isDataObject, type Data } from '../data/schema.js';
import { textOf } from '../data/text.js';
import type { TopicLookup } from './topic-lookup.js';

const MAX_TOPICS = 100_000;

export class RecordRouting {
  readonly #lookup: TopicLookup;
  /** Fetched at a topic's first record and at each of its cutoffs, so that keys stay where they are in between. */
  readonly #partitionCounts = new Map<string, number>();

  constructor(lookup: TopicLookup) {
    this.#lookup = lookup;
  }

  isKnown(topic: string): boolean {
    return this.#partitionCounts.has(topic);
  }

  /** Returns the ID of the topic. */
  async load(topic: string): Promise<string> {
    const { topicId, partitionCount } = await this.#lookup.layoutOf(topic);
    if (this.#partitionCounts.size >= MAX_TOPICS) this.#partitionCounts.clear();
    this.#partitionCounts.set(topic, partitionCount);
    return topicId;
  }

  /** The bytes of a key include its schema or the ID of that, so a migration would move its later records to another partition. */
  partitionOf(topic: string, key: Data): number {
    if (key === null) return 0;
    const text = isDataObject(key) ? Object.values(key).map(textOf).join() : textOf(key);
    return (murmur2(Buffer.from(text)) & 0x7fffffff) % this.#partitionCounts.get(topic)!;
  }

  /** One record for each partition. Only the last has the source's offset. All earlier records must be written. */
  async copiesOf(record: SourceRecord, topic: string): Promise<SourceRecord[]> {
    const topicId = await this.load(topic);
    const offsets = await this.#lookup.endOffsetsOf(topic, this.#partitionCounts.get(topic)!);
    const headers = [...(record.headers ?? []), cutoffHeader({ topicId, offsets })];
    const { onDone: _onDone, endsTransaction: _endsTransaction, ...content } = record;
    const copy = { ...content, sourcePartition: null, sourceOffset: null };
    return offsets.map((_, partition) => ({ ...(partition === offsets.length - 1 ? record : copy), partition, headers }));
  }
}
