/** Reads and writes what members of the classic protocol exchange: a version, and a subscription or an assignment. */
import { type Decoded, MAX_REQUEST_ELEMENTS, type MessageCodec, ProtocolError, Reader, Writer } from '@millrace/protocol/internal';
import { consumerProtocolAssignment, type ConsumerProtocolAssignment } from '@millrace/protocol/messages/consumer-protocol-assignment';
import {
  consumerProtocolSubscription,
  type ConsumerProtocolSubscription,
} from '@millrace/protocol/messages/consumer-protocol-subscription';
import type { GroupTopics } from '../group-environment.js';
import type { Assignment } from '../modern/assignor.js';
import { ascending } from './consumer-records.js';

/** Returns null if the metadata of a member cannot be read. */
export function readSubscription(metadata: Uint8Array): Decoded<ConsumerProtocolSubscription> | null {
  return read(consumerProtocolSubscription, metadata);
}

/** Returns null if the assignment cannot be read. */
export function readAssignment(assignment: Uint8Array): Decoded<ConsumerProtocolAssignment> | null {
  return read(consumerProtocolAssignment, assignment);
}

/** Newer versions only add fields at the end. */
function read<T>(codec: MessageCodec<T>, bytes: Uint8Array): Decoded<T> | null {
  try {
    const reader = new Reader(bytes, 0, bytes.length, MAX_REQUEST_ELEMENTS);
    return codec.decode(reader, Math.min(reader.readInt16(), codec.maxVersion));
  } catch (error) {
    if (error instanceof ProtocolError) return null;
    throw error;
  }
}

/** @param metadata the subscription of the member, whose version the assignment gets */
export function writeAssignment(assignment: Assignment, metadata: Uint8Array, topics: GroupTopics): Uint8Array {
  const version = Math.min(new Reader(metadata).readInt16(), consumerProtocolAssignment.maxVersion);
  const writer = new Writer();
  writer.writeInt16(version);
  const assignedPartitions = [...assignment].flatMap(([topicId, partitions]) => {
    const topic = topics.byId(topicId);
    return topic === undefined ? [] : [{ topic: topic.name, partitions: ascending(partitions) }];
  });
  consumerProtocolAssignment.encode(writer, { assignedPartitions }, version);
  return writer.finish();
}

/** Partitions by topic ID. Topics that do not exist any more are left out. */
export function byTopicId(
  partitions: readonly { readonly topic: string; readonly partitions: readonly number[] }[],
  topics: GroupTopics,
): Map<string, Set<number>> {
  const byId = new Map<string, Set<number>>();
  for (const { topic, partitions: indexes } of partitions) {
    const id = topics.byName(topic)?.id;
    if (id === undefined) continue;
    const known = byId.get(id) ?? new Set();
    for (const index of indexes) known.add(index);
    byId.set(id, known);
  }
  return byId;
}
