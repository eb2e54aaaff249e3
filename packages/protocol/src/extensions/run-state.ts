/**
 * What a worker's `run` adds to each ShareFetch request, so that a record which crashes the worker takes no other one to the dead letters.
 * It applies until the next ShareFetch request of the session.
 */
import { Reader } from '../reader.js';
import type { UnknownTag } from '../unknown-tag.js';
import { Writer } from '../writer.js';
import { bytesOfTag, type Tagged, tagOfBytes } from './tagged-fields.js';

const SHORT_BYTES = 8;
const LONG_BYTES = 36;

export interface ShareRunState {
  /** The worker takes no record whose delivery count would be higher. Infinity if it takes all. */
  readonly maxDeliveryCount: number;
  /** If the worker loses a record with this delivery count, that delivery counts only for `loneRecord`. 0 if all deliveries count. */
  readonly loneDeliveryCount: number;
  /** The record that runs alone, or is about to. */
  readonly loneRecord: { readonly topicId: string; readonly partition: number; readonly offset: number } | null;
}

export function runStateTag({ maxDeliveryCount, loneDeliveryCount, loneRecord }: ShareRunState): UnknownTag {
  const writer = new Writer(LONG_BYTES);
  writer.writeInt32(maxDeliveryCount === Infinity ? 0 : maxDeliveryCount);
  writer.writeInt32(loneDeliveryCount);
  if (loneRecord !== null) {
    writer.writeUuid(loneRecord.topicId);
    writer.writeInt32(loneRecord.partition);
    writer.writeInt64(loneRecord.offset);
  }
  return tagOfBytes('runState', writer.finish());
}

/** Null if the request lacks the field, or it has another size. */
export function runStateOf(request: Tagged): ShareRunState | null {
  const data = bytesOfTag(request, 'runState');
  if (data?.length !== SHORT_BYTES && data?.length !== LONG_BYTES) return null;
  const reader = new Reader(data);
  const maxDeliveryCount = reader.readInt32();
  return {
    maxDeliveryCount: maxDeliveryCount > 0 ? maxDeliveryCount : Infinity,
    loneDeliveryCount: reader.readInt32(),
    loneRecord: reader.remaining === 0 ? null : { topicId: reader.readUuid(), partition: reader.readInt32(), offset: reader.readInt64() },
  };
}
