/** Finds the batches in fetched records, and cuts the records to those that were acquired. Reads only the headers of the batches. */
import type { AcquiredRecords, FetchedBatch } from '@millrace/coordinator';
import { batchSizeInBytes, controlRecordType, RecordReader } from '@millrace/protocol/internal';

const ABORT = 0;

interface AbortedTransaction {
  readonly producerId: number;
  readonly firstOffset: number;
}

/** @param aborted the aborted transactions that a `read_committed` group must not get */
export function fetchedBatches(records: Uint8Array, aborted: readonly AbortedTransaction[]): FetchedBatch[] {
  const batches: FetchedBatch[] = [];
  const waiting = aborted.toSorted((one, other) => other.firstOffset - one.firstOffset);
  const abortedProducers = new Set<number>();
  const reader = new RecordReader(records, { checkCrcs: false });
  while (reader.nextBatch()) {
    const { baseOffset: firstOffset, lastOffset, producerId, isControl, isTransactional } = reader;
    while (waiting.length > 0 && waiting.at(-1)!.firstOffset <= lastOffset) abortedProducers.add(waiting.pop()!.producerId);
    if (isControl && controlRecordType(reader.nextRecord()?.key ?? null) === ABORT) abortedProducers.delete(producerId);
    batches.push({ firstOffset, lastOffset, isAborted: !isControl && isTransactional && abortedProducers.has(producerId) });
  }
  return batches;
}

/** Returns the batches with acquired records, and those between them. */
export function recordsOf(records: Uint8Array, batches: readonly FetchedBatch[], acquired: readonly AcquiredRecords[]): Uint8Array {
  const [first, last] = [acquired[0]!.firstOffset, acquired.at(-1)!.lastOffset];
  let start = 0;
  let end = 0;
  for (const { firstOffset, lastOffset } of batches) {
    if (firstOffset > last) break;
    end += batchSizeInBytes(records, end);
    if (lastOffset < first) start = end;
  }
  return records.subarray(start, end);
}
