/** Checks whether a batch of an idempotent or transactional producer may be appended (KIP-98, KIP-360). */
import { ErrorCode, batchBaseSequence, batchProducerEpoch, isControlBatch, isTransactional } from '@millrace/protocol';
import { NO_PRODUCER_EPOCH } from '../segment/batch-fields.js';
import { readEndTransactionMarker } from './end-transaction-marker.js';
import { lastSequenceOfEntry, type ProducerEntry } from './producer-entry.js';

export interface ProducerRefusal {
  errorCode: number;
  reason: string;
}

/** Returns null if the batch may be appended. `entry` is undefined if the log does not know the producer. */
export function checkProducer(
  entry: ProducerEntry | undefined,
  bytes: Uint8Array,
  at: number,
  fromClient: boolean,
): ProducerRefusal | null {
  const epoch = batchProducerEpoch(bytes, at);
  if (entry !== undefined && epoch < entry.epoch) {
    return refuse(ErrorCode.INVALID_PRODUCER_EPOCH, `producer epoch ${epoch} is older than the current epoch ${entry.epoch}`);
  }
  if (isControlBatch(bytes, at)) return checkMarker(entry, bytes, at);
  if (fromClient) {
    const refusal = checkSequence(entry, epoch, batchBaseSequence(bytes, at));
    if (refusal !== null) return refusal;
  }
  if (entry !== undefined && entry.currentTransactionFirstOffset >= 0 && !isTransactional(bytes, at)) {
    return refuse(
      ErrorCode.INVALID_TXN_STATE,
      `expected a transactional batch: a transaction is open since offset ${entry.currentTransactionFirstOffset}`,
    );
  }
  return null;
}

/** For a producer that the log does not know. `highest` is from `FirstSequences`. */
export function checkFirstSequence(bytes: Uint8Array, at: number, highest: number): ProducerRefusal | null {
  const sequence = batchBaseSequence(bytes, at);
  if (sequence <= highest) return null;
  return refuse(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, `sequence ${sequence} in the first batch of the producer, expected ${highest}`);
}

function checkMarker(entry: ProducerEntry | undefined, bytes: Uint8Array, at: number): ProducerRefusal | null {
  const marker = readEndTransactionMarker(bytes, at);
  if (marker === null || entry === undefined || entry.coordinatorEpoch <= marker.coordinatorEpoch) return null;
  return refuse(
    ErrorCode.TRANSACTION_COORDINATOR_FENCED,
    `coordinator epoch ${marker.coordinatorEpoch} is older than the current epoch ${entry.coordinatorEpoch}`,
  );
}

function checkSequence(entry: ProducerEntry | undefined, epoch: number, firstSequence: number): ProducerRefusal | null {
  // The log does not know the producer, perhaps because its records were deleted. Then any sequence is valid.
  if (entry === undefined || entry.epoch === NO_PRODUCER_EPOCH) return null;
  if (epoch !== entry.epoch) {
    if (firstSequence === 0) return null;
    return refuse(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, `sequence ${firstSequence} in new producer epoch ${epoch}, expected 0`);
  }
  const last = lastSequenceOfEntry(entry);
  if (firstSequence === last + 1 || (firstSequence === 0 && last === 0x7fff_ffff)) return null;
  return refuse(
    ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
    `sequence ${firstSequence} in producer epoch ${epoch}, expected ${last === 0x7fff_ffff ? 0 : last + 1}`,
  );
}

function refuse(errorCode: number, reason: string): ProducerRefusal {
  return { errorCode, reason };
}
