/** Reads the uncleaned part of a log and notes the last offset of each key. */
import { callTask, type Steps, type Task } from '@millrace/platform';
import { batchBaseOffset, batchRecordCount, batchSizeInBytes, isControlBatch, RecordCursor } from '@millrace/protocol/internal';
import { batchWorkerScript } from '../batch-worker-script.js';
import { isLegacy, lastOffsetOf } from '../segment/batch-fields.js';
import type { BatchChunk } from './batch-chunks.js';
import { damagedRecord, type OpenBatch, openSmallBatch, withOpenBatch } from './batch-records.js';
import type { CleanedTransactions } from './cleaned-transactions.js';
import { KeyOffsets, type KeyTable } from './key-offsets.js';

const RECORDS_PER_STEP = 256;

interface KeysOfBatch {
  readonly batch: Uint8Array;
  readonly firstOffset: number;
  readonly table: KeyTable;
}

export const addKeysTask: Task<KeysOfBatch, boolean> = {
  script: batchWorkerScript,
  name: 'addKeys',
  run: ({ batch, firstOffset, table }) => withOpenBatch(batch, (open) => addKeys(open, firstOffset, new KeyOffsets(table))),
};

/** Adds the keys of the batches in a chunk from `firstOffset` on. Returns false if the map is full. */
export function* readKeys(chunk: BatchChunk, firstOffset: number, keys: KeyOffsets, transactions: CleanedTransactions): Steps<boolean> {
  const { buffer, length } = chunk;
  for (let at = 0; at < length; at += batchSizeInBytes(buffer, at)) {
    if (!isLegacy(buffer, at) && isControlBatch(buffer, at)) transactions.endsEmpty(buffer, at);
    // The records of an aborted transaction must not replace earlier ones.
    else if (isLegacy(buffer, at) || !transactions.isAborted(buffer, at)) {
      const open = openSmallBatch(buffer, at);
      const batch = buffer.subarray(at, at + batchSizeInBytes(buffer, at));
      const fits =
        open === null ? yield* callTask(addKeysTask, { batch, firstOffset, table: keys.table }) : yield* addKeys(open, firstOffset, keys);
      if (!fits) return false;
    }
    keys.latestOffset = Math.max(keys.latestOffset, lastOffsetOf(buffer, at));
    yield;
  }
  return true;
}

function* addKeys({ buffer, at, records }: OpenBatch, firstOffset: number, keys: KeyOffsets): Generator<undefined, boolean, unknown> {
  const baseOffset = batchBaseOffset(buffer, at);
  const cursor = new RecordCursor();
  cursor.reset(records, 0, records.length);
  for (let left = batchRecordCount(buffer, at); left > 0; left--) {
    if (!cursor.next()) throw damagedRecord(baseOffset, cursor.damage);
    const offset = baseOffset + cursor.offsetDelta;
    if (cursor.keyLength >= 0 && offset >= firstOffset && !keys.put(records, cursor.keyStart, cursor.keyLength, offset)) return false;
    if (left % RECORDS_PER_STEP === 0) yield;
  }
  return true;
}
