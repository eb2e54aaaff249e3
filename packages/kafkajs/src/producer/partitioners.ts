/** `Partitioners`: a message goes to its `partition`, else by the hash of its key, else to each partition with a leader in turn. */
import { nodeRandom } from '@millrace/platform';
import { encoderWith } from '@millrace/producer/internal';
import { murmur2 } from '@millrace/protocol/internal';
import type { ICustomPartitioner } from '../types/producer.js';

const SEED = 0x9747b28c;
const MULTIPLIER = 0x5bd1e995;
const MAX_TOPICS = 10_000;

const keyBytes = encoderWith(new Uint8Array(1024));
const DefaultPartitioner = partitionerWith(murmur2);

export const Partitioners: Record<'DefaultPartitioner' | 'LegacyPartitioner' | 'JavaCompatiblePartitioner', ICustomPartitioner> = {
  DefaultPartitioner,
  LegacyPartitioner: partitionerWith(legacyHash),
  JavaCompatiblePartitioner: DefaultPartitioner,
};

function partitionerWith(hash: (key: Uint8Array) => number): ICustomPartitioner {
  return () => {
    const random = nodeRandom();
    const turns = new Map<string, number>();
    return ({ topic, partitionMetadata: all, message: { partition, key } }) => {
      if (partition !== undefined && partition !== null) return partition;
      if (key !== undefined && key !== null)
        return (hash(ArrayBuffer.isView(key) ? key : keyBytes(String(key))!) & 0x7fff_ffff) % all.length;
      if (turns.size > MAX_TOPICS) turns.clear();
      const turn = (turns.get(topic) ?? random.below(MAX_TOPICS)) + 1;
      turns.set(topic, turn);
      const led = all.every(({ leader }) => leader >= 0) ? all : all.filter(({ leader }) => leader >= 0);
      return led.length === 0 ? turn % all.length : led[turn % led.length]!.partitionId;
    };
  };
}

/**
 * The hash of kafkajs 1. It differs from Murmur2 in two ways, on which the places of existing keys depend: its products are rounded to
 * doubles, and it mixes the bytes of an incomplete last word in twice.
 */
function legacyHash(key: Uint8Array): number {
  const wordAt = (at: number): number =>
    (key[at] ?? 0) | ((key[at + 1] ?? 0) << 8) | ((key[at + 2] ?? 0) << 16) | ((key[at + 3] ?? 0) << 24);
  const times = (value: number): number => (value * MULTIPLIER) | 0;
  let hash = SEED ^ key.length;
  for (let at = 0; at < key.length; at += 4) {
    const word = times(wordAt(at));
    hash = times(hash) ^ times(word ^ (word >>> 24));
  }
  if (key.length % 4 !== 0) hash = times(hash ^ wordAt(key.length & ~3));
  hash = times(hash ^ (hash >>> 13));
  return hash ^ (hash >>> 15);
}
