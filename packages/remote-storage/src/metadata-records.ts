/**
 * The records of `__remote_log_metadata`. The key is null. The value has frame version 1, record type and version as unsigned varints, and
 * then the message.
 */
import { type MessageCodec, partitionForKey, ProtocolError, Reader, readInt32, uuidToBytes, Writer } from '@millrace/protocol/internal';
import { remoteLogSegmentMetadataRecord as added, remoteLogSegmentMetadataUpdateRecord as updated } from '@millrace/storage/tiering';
import type { RemoteSegment, TopicIdPartition } from './remote-segments.js';

export type SegmentEvent = (
  | { readonly kind: 'added'; readonly segment: RemoteSegment }
  | { readonly kind: 'updated'; readonly segment: TopicIdPartition & { readonly id: string }; readonly state: number }
) & {
  /**
   * The offset of `__cluster_metadata` at which the writer saw tiering on (for a copy) or off (for the start of a deletion). It fences
   * deletions: see `RemoteSegments.replay`. Kafka's format has no field for it, so it is stored in a header of the record.
   */
  readonly decidedAt?: number;
};

const FRAME_VERSION = 1;
const VERSION = 0;

export function encodeSegmentEvent(event: SegmentEvent, brokerId: number, eventTimestampMs: number): Uint8Array {
  const { topic, topicId, partition, id } = event.segment;
  const common = { remoteLogSegmentId: { topicIdPartition: { name: topic, id: topicId, partition }, id }, brokerId, eventTimestampMs };
  if (event.kind === 'updated') return framed(updated, { ...common, remoteLogSegmentState: event.state });
  const { segment } = event;
  return framed(added, {
    ...common,
    startOffset: segment.startOffset,
    endOffset: segment.endOffset,
    maxTimestampMs: segment.maxTimestampMs,
    segmentLeaderEpochs: segment.leaderEpochs.map(({ epoch, startOffset }) => ({ leaderEpoch: epoch, offset: startOffset })),
    segmentSizeInBytes: segment.sizeInBytes,
    remoteLogSegmentState: segment.state,
    txnIndexEmpty: !segment.hasAbortedTransactions,
  });
}

function framed<T>(codec: MessageCodec<T>, message: T): Uint8Array {
  const writer = new Writer(256);
  for (const field of [FRAME_VERSION, codec.apiKey!, VERSION]) writer.writeUnsignedVarint(field);
  codec.encode(writer, message, VERSION);
  return writer.finish();
}

/** Returns null for the types of records that Kafka defines but its brokers do not write. @throws ProtocolError */
export function decodeSegmentEvent(value: Uint8Array): SegmentEvent | null {
  const reader = new Reader(value);
  const frameVersion = reader.readUnsignedVarint();
  if (frameVersion !== FRAME_VERSION)
    throw new ProtocolError('unsupported-version', `frame version ${frameVersion}, expected ${FRAME_VERSION}`, 0);
  const type = reader.readUnsignedVarint();
  const version = reader.readUnsignedVarint();
  if (type === updated.apiKey) {
    const record = updated.decode(reader, version);
    return { kind: 'updated', segment: idOf(record.remoteLogSegmentId), state: record.remoteLogSegmentState };
  }
  if (type !== added.apiKey) return null;
  const record = added.decode(reader, version);
  const segment: RemoteSegment = {
    ...idOf(record.remoteLogSegmentId),
    startOffset: record.startOffset,
    endOffset: record.endOffset,
    maxTimestampMs: record.maxTimestampMs,
    sizeInBytes: record.segmentSizeInBytes,
    leaderEpochs: record.segmentLeaderEpochs.map(({ leaderEpoch, offset }) => ({ epoch: leaderEpoch, startOffset: offset })),
    hasAbortedTransactions: !record.txnIndexEmpty,
    state: record.remoteLogSegmentState,
  };
  return { kind: 'added', segment };
}

function idOf({ topicIdPartition, id }: { topicIdPartition: { name: string; id: string; partition: number }; id: string }) {
  return { topic: topicIdPartition.name, topicId: topicIdPartition.id, partition: topicIdPartition.partition, id };
}

/** The partition of `__remote_log_metadata` for a tiered partition. Kafka hashes the halves of the topic ID and the index as Java does. */
export function metadataPartitionOf({ topicId, partition }: TopicIdPartition, partitionCount: number): number {
  const id = uuidToBytes(topicId);
  const parts = [readInt32(id, 8) ^ readInt32(id, 12), readInt32(id, 0) ^ readInt32(id, 4), partition];
  const hash = parts.reduce((sum, part) => (Math.imul(sum, 31) + part) | 0, 1);
  return partitionForKey(Uint8Array.of(hash >> 24, hash >> 16, hash >> 8, hash), partitionCount);
}
