/** The hash over the topics of a group. Another hash means that the group needs a new assignment. */
import { uuidToBytes } from '@millrace/protocol/internal';
import type { GroupTopic, GroupTopics } from '../group-environment.js';
import { xxh3 } from './xxh3.js';

/** The first byte of the hashed data, which says how the rest is built. */
const HASH_VERSION = 0;

/** Returns the hash as a signed number, as the log has it; 0 if no topic exists. */
export function metadataHash(topicNames: Iterable<string>, topics: GroupTopics): bigint {
  const hashes: bigint[] = [];
  for (const name of [...topicNames].toSorted()) {
    const topic = topics.byName(name);
    if (topic !== undefined) hashes.push(topicHash(topic));
  }
  if (hashes.length === 0) return 0n;
  const view = new DataView(new ArrayBuffer(hashes.length * 8));
  for (const [index, hash] of hashes.entries()) view.setBigUint64(index * 8, hash, true);
  return BigInt.asIntN(64, xxh3(new Uint8Array(view.buffer)));
}

const known = new WeakMap<GroupTopic, bigint>();

function topicHash(topic: GroupTopic): bigint {
  let hash = known.get(topic);
  if (hash === undefined) known.set(topic, (hash = xxh3(describe(topic))));
  return hash;
}

function describe(topic: GroupTopic): Uint8Array {
  const data = new HashedData();
  data.int8(HASH_VERSION);
  data.uuid(topic.id);
  data.text(topic.name);
  data.int32(topic.partitionCount);
  for (let partition = 0; partition < topic.partitionCount; partition++) {
    data.int32(partition);
    for (const rack of topic.racks(partition).toSorted()) {
      data.int32(rack.length);
      data.text(rack);
    }
  }
  return data.finish();
}

/** Collects values in little-endian order, as the streams of the library hash4j do. */
class HashedData {
  readonly #bytes: number[] = [];

  int8(value: number): void {
    this.#bytes.push(value);
  }

  int32(value: number): void {
    this.#bytes.push(value & 0xff, (value >> 8) & 0xff, (value >> 16) & 0xff, (value >> 24) & 0xff);
  }

  /** Two int64. */
  uuid(id: string): void {
    const bytes = uuidToBytes(id);
    this.#bytes.push(...bytes.subarray(0, 8).toReversed(), ...bytes.subarray(8).toReversed());
  }

  /** The characters, two bytes each, and then their number. */
  text(value: string): void {
    for (let index = 0; index < value.length; index++) {
      const code = value.charCodeAt(index);
      this.#bytes.push(code & 0xff, code >> 8);
    }
    this.int32(value.length);
  }

  finish(): Uint8Array {
    return Uint8Array.from(this.#bytes);
  }
}
