/** The bytes that members of a consumer group exchange through the coordinator: subscriptions and assignments. */
import { byTopic, type TopicPartition } from '@millrace/network-client';
import { Reader, Writer, type Decoded } from '@millrace/protocol/internal';
import { consumerProtocolAssignment, type ConsumerProtocolAssignment } from '@millrace/protocol/messages/consumer-protocol-assignment';
import { consumerProtocolSubscription } from '@millrace/protocol/messages/consumer-protocol-subscription';
import type { Assignor, GroupMember } from '../assignors/assignor.js';

export const PROTOCOL_TYPE = 'consumer';
const VERSION = 3;

export interface Subscription {
  readonly topics: readonly string[];
  /** The member's last assignment, even if it has given it up since. */
  readonly last: readonly TopicPartition[];
  /** The partitions that the member keeps during the rebalance; none in an eager one. */
  readonly owned: readonly TopicPartition[];
  readonly generation: number;
  readonly rack: string;
}

/** The subscription in the form that this assignor needs. */
export function encodeSubscription(assignor: Assignor, subscription: Subscription): Uint8Array {
  const { topics, last, owned, generation, rack } = subscription;
  const writer = new Writer();
  writer.writeInt16(VERSION);
  consumerProtocolSubscription.encode(
    writer,
    {
      topics: topics.toSorted(),
      userData: assignor.userData?.(last, generation) ?? null,
      // The leader assigns a partition named here to no other member before this one has given it up.
      ownedPartitions: [...byTopic(owned)].map(([topic, list]) => ({ topic, partitions: list.map(({ partition }) => partition) })),
      generationId: generation,
      rackId: rack === '' ? null : rack,
    },
    VERSION,
  );
  return writer.finish();
}

/** A member as the leader sees it. @throws ProtocolError for malformed bytes */
export function decodeMember(
  memberId: string,
  groupInstanceId: string | null,
  metadata: Uint8Array,
  assignor: Pick<Assignor, 'ownedFromUserData'>,
): GroupMember {
  const reader = new Reader(metadata);
  const decoded = consumerProtocolSubscription.decode(reader, readVersion(reader, consumerProtocolSubscription.maxVersion));
  const own = decoded.userData !== null && assignor.ownedFromUserData !== undefined ? assignor.ownedFromUserData(decoded.userData) : null;
  const owned = decoded.ownedPartitions.flatMap(({ topic, partitions }) => partitions.map((partition) => ({ topic, partition })));
  return {
    memberId,
    groupInstanceId,
    topics: decoded.topics,
    ownedPartitions: own?.partitions ?? owned,
    generation: own?.generation ?? decoded.generationId,
    ...(own === null && decoded.userData !== null ? { userData: decoded.userData } : {}),
  };
}

export function encodeAssignment(partitions: readonly TopicPartition[], userData: Uint8Array | null = null): Uint8Array {
  const writer = new Writer();
  writer.writeInt16(VERSION);
  const assignedPartitions = [...byTopic(partitions)].map(([topic, list]) => ({
    topic,
    partitions: list.map(({ partition }) => partition),
  }));
  consumerProtocolAssignment.encode(writer, { assignedPartitions, userData }, VERSION);
  return writer.finish();
}

/** Empty bytes are an empty assignment. @throws ProtocolError */
export function decodeAssignment(bytes: Uint8Array): TopicPartition[] {
  const { assignedPartitions } = readAssignment(bytes);
  return assignedPartitions.flatMap(({ topic, partitions }) => partitions.map((partition) => ({ topic, partition })));
}

/** The data of the assignor that came with an assignment. @throws ProtocolError */
export function assignmentData(bytes: Uint8Array): Uint8Array | null {
  return readAssignment(bytes).userData;
}

function readAssignment(bytes: Uint8Array): Decoded<ConsumerProtocolAssignment> {
  if (bytes.length === 0) return { assignedPartitions: [], userData: null };
  const reader = new Reader(bytes);
  return consumerProtocolAssignment.decode(reader, readVersion(reader, consumerProtocolAssignment.maxVersion));
}

/** A later version begins with the fields of the known one. */
function readVersion(reader: Reader, newest: number): number {
  return Math.min(reader.readInt16(), newest);
}
