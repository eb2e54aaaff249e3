/** Reads the marker in a control batch: a commit or an abort. */
import { BATCH_HEADER_BYTES, batchSizeInBytes, readInt16, readInt32 } from '@millrace/protocol/internal';

export interface EndTransactionMarker {
  aborts: boolean;
  coordinatorEpoch: number;
}

const ABORT_TYPE = 0;
const COMMIT_TYPE = 1;

/** Returns null for other control records. */
export function readEndTransactionMarker(bytes: Uint8Array, at: number): EndTransactionMarker | null {
  const end = at + batchSizeInBytes(bytes, at);
  let next = skipVarint(bytes, at + BATCH_HEADER_BYTES, end); // length
  next = skipVarint(bytes, next + 1, end); // attributes, timestamp delta
  next = skipVarint(bytes, next, end); // offset delta
  const keyAt = skipVarint(bytes, next, end);
  if (keyAt + 4 > end) return null;
  const type = readInt16(bytes, keyAt + 2);
  if (type !== ABORT_TYPE && type !== COMMIT_TYPE) return null;
  const valueAt = skipVarint(bytes, keyAt + 4, end);
  if (valueAt + 6 > end) return null;
  return { aborts: type === ABORT_TYPE, coordinatorEpoch: readInt32(bytes, valueAt + 2) };
}

function skipVarint(bytes: Uint8Array, at: number, end: number): number {
  let next = at;
  while (next < end && bytes[next]! >= 0x80) next++;
  return next + 1;
}
