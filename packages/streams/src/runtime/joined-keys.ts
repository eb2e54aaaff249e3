/** A join finds only partners in the same partition. This stops it if a known partitioner places the keys of one side, but not of the other. */
import { crc32 } from 'node:zlib';
import type { ConsumerRecord } from '@millrace/consumer';
import { partitionForKey } from '@millrace/protocol/internal';
import { StreamsError } from '../streams-error.js';
import type { Topology } from '../topology/topology.js';
import { copartitionGroups, joinedWithInternal } from './internal-topics.js';
import { offsetResetOf } from './reset-offsets.js';
import { findRecord, offsetLookup, offsetRanges, type StateCheck } from './topic-records.js';

/** With two partitions, another partitioner agrees with a known one on this many keys once in a million times. */
const CONVINCING_KEYS = 20;
const SAMPLED_OFFSETS = 100;
const MAX_SAMPLED_BYTES = 8 * 1024 * 1024;
const HASH_RANGE = 2 ** 31 - 1;

const partitioners = {
  Kafka: partitionForKey,
  // It chooses a random partition for an empty key.
  librdkafka: (key: Uint8Array, partitions: number): number | null => (key.length === 0 ? null : crc32(key) % partitions),
};

/** An input topic of a join, compared with one partitioner. */
interface Side {
  readonly partitioner: keyof typeof partitioners;
  readonly topic: string;
  readonly partitions: number;
  readonly group: readonly string[];
  readonly isJoinedWithInternal: boolean;
  /** The hashes of keys that are where the partitioner puts them. Null once a key was elsewhere. */
  placed: Set<number> | null;
  /** Where a misplaced key is that has yet to be processed. */
  misplaced: string | null;
}

export class JoinedKeys {
  readonly #sides = new Map<string, Side[]>();
  readonly #resetAdvice: string;

  constructor(topology: Topology, applicationId: string, partitionCounts: ReadonlyMap<string, number>, resetAdvice: string) {
    this.#resetAdvice = resetAdvice;
    const inputs = topology.sources().flatMap(({ topics }) => topics.filter((topic) => !topology.internalTopics.has(topic)));
    const withInternal = joinedWithInternal(topology, applicationId);
    for (const group of copartitionGroups(topology, applicationId)) {
      for (const topic of group) {
        const partitions = partitionCounts.get(topic)!;
        if (!inputs.includes(topic) || group.length === 1 || partitions === 1) continue;
        const sides = (['Kafka', 'librdkafka'] as const).map((partitioner): Side => {
          const isJoinedWithInternal = partitioner === 'Kafka' && withInternal.has(topic);
          return { partitioner, topic, partitions, group, isJoinedWithInternal, placed: new Set(), misplaced: null };
        });
        this.#sides.set(topic, sides);
      }
    }
  }

  watches(topic: string): boolean {
    return this.#sides.has(topic);
  }

  /** Call it before the record is processed. @throws StreamsError */
  check(record: ConsumerRecord): void {
    for (const side of this.#sides.get(record.topic)!) if (this.#note(side, record, true)) this.#refuseMismatch();
  }

  /** Looks at the newest records of each side, so that the application stops before its first result. @throws StreamsError */
  async sample(check: StateCheck): Promise<void> {
    if (this.#sides.size === 0) return;
    const { admin, applicationId, topology, settings } = check;
    const committedIn = offsetLookup(await admin.listConsumerGroupOffsets(applicationId));
    for (const [topic, sides] of this.#sides) {
      const source = topology.sources().find(({ topics }) => topics.includes(topic))!;
      const firstOffset = offsetResetOf(source, topology, settings) === 'earliest' ? 0 : Infinity;
      const ranges = await offsetRanges(admin, [topic]);
      const newest = ranges.map((range) => ({ ...range, start: Math.max(range.start, range.end - SAMPLED_OFFSETS) }));
      let bytes = 0;
      await findRecord(check, newest, (record) => {
        for (const side of sides) this.#note(side, record, record.offset >= (committedIn(record) ?? firstOffset));
        bytes += record.value?.length ?? 0;
        return sides.every(({ misplaced }) => misplaced !== null) || bytes >= MAX_SAMPLED_BYTES;
      });
    }
    this.#refuseMismatch();
  }

  /** Returns whether the record can change the verdict. */
  #note(side: Side, { partition, offset, key }: ConsumerRecord, isUnprocessed: boolean): boolean {
    if (key === null || side.misplaced !== null) return false;
    if ((partitioners[side.partitioner](key, side.partitions) ?? partition) !== partition) {
      side.placed = null;
      if (isUnprocessed) side.misplaced = `offset ${offset} of partition ${partition}`;
      return isUnprocessed;
    }
    if (side.placed === null || side.placed.size === CONVINCING_KEYS) return false;
    return side.placed.add(partitionForKey(key, HASH_RANGE)).size === CONVINCING_KEYS;
  }

  #refuseMismatch(): void {
    const sides = [...this.#sides.values()].flat();
    // A mismatch with Kafka's partitioner comes first, because only one topic needs a repartition then.
    sides.sort((left, right) => Number(right.partitioner === 'Kafka') - Number(left.partitioner === 'Kafka'));
    for (const { partitioner, topic, group, isJoinedWithInternal, misplaced } of sides) {
      if (misplaced === null) continue;
      const other = isJoinedWithInternal
        ? 'an internal topic'
        : sides.find((one) => one.partitioner === partitioner && group.includes(one.topic) && one.placed?.size === CONVINCING_KEYS)?.topic;
      if (other === undefined) continue;
      const moved = partitioner === 'Kafka' ? [topic] : [topic, other];
      throw new StreamsError(
        `a join would miss rows: ${partitioner}'s partitioner places the keys of ${other}, but it would put the key at ${misplaced} of ${topic} into another partition. Read ${moved.length === 1 ? 'that topic' : 'both'} with ${moved.map((one) => `stream('${one}').repartition()`).join(' and ')}, followed by toTable() for a table. Stores that you have named keep their state, but a table that was read from ${moved.join(' or ')} before must be built again. ${this.#resetAdvice}`,
      );
    }
  }
}
