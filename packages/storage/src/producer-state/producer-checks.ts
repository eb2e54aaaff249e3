/** Checks whether a batch of an idempotent or transactional producer may be appended (KIP-98, KIP-360). */
import { ErrorCode, batchBaseSequence, batchProducerEpoch, isControlBatch, isTransactional } from '@millrace/protocol/internal';
import { NO_PRODUCER_EPOCH } from '../segment/batch-fields.js';
import { readEndTransactionMarker } from './end-transaction-marker.js';
import type { ProducerTable } from './producer-table.js';

export interface ProducerRefusal {
  errorCode: number;
  reason: string;
}

/** For a producer that the log knows. Returns null if the batch may be appended. */
export function checkProducer(
  table: ProducerTable,
  row: number,
  bytes: Uint8Array,
  at: number,
  fromClient: boolean,
): ProducerRefusal | null {
  const epoch = batchProducerEpoch(bytes, at);
  const currentEpoch = table.epochOf(row);
  if (epoch < currentEpoch) {
    return refuse(ErrorCode.INVALID_PRODUCER_EPOCH, `producer epoch ${epoch} is older than the current epoch ${currentEpoch}`);
  }
  if (isControlBatch(bytes, at)) return checkMarker(table.coordinatorEpochOf(row), bytes, at);
  if (fromClient) {
    const refusal = checkSequence(currentEpoch, table.lastSequenceOf(row), epoch, batchBaseSequence(bytes, at));
    if (refusal !== null) return refusal;
  }
  if (table.hasOpenTransaction(row) && !isTransactional(bytes, at)) {
    return refuse(
      ErrorCode.INVALID_TXN_STATE,
      `expected a transactional batch: a transaction is open since offset ${table.transactionOffsetOf(row)}`,
    );
  }
  return null;
}

/** For a producer that the log does not know, perhaps because it has expired. `highest` is from `FirstSequences`. */
export function checkFirstSequence(bytes: Uint8Array, at: number, highest: number): ProducerRefusal | null {
  const sequence = batchBaseSequence(bytes, at);
  if (sequence <= highest) return null;
  return refuse(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, `sequence ${sequence} in the first batch of the producer, expected ${highest}`);
}

function checkMarker(coordinatorEpoch: number, bytes: Uint8Array, at: number): ProducerRefusal | null {
  const marker = readEndTransactionMarker(bytes, at);
  if (marker === null || coordinatorEpoch <= marker.coordinatorEpoch) return null;
  return refuse(
    ErrorCode.TRANSACTION_COORDINATOR_FENCED,
    `coordinator epoch ${marker.coordinatorEpoch} is older than the current epoch ${coordinatorEpoch}`,
  );
}

function checkSequence(currentEpoch: number, last: number, epoch: number, firstSequence: number): ProducerRefusal | null {
  if (currentEpoch === NO_PRODUCER_EPOCH) return null;
  if (epoch !== currentEpoch) {
    if (firstSequence === 0) return null;
    return refuse(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, `sequence ${firstSequence} in new producer epoch ${epoch}, expected 0`);
  }
  if (firstSequence === last + 1 || (firstSequence === 0 && last === 0x7fff_ffff)) return null;
  return refuse(
    ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
    `sequence ${firstSequence} in producer epoch ${epoch}, expected ${last === 0x7fff_ffff ? 0 : last + 1}`,
  );
}

function refuse(errorCode: number, reason: string): ProducerRefusal {
  return { errorCode, reason };
}
