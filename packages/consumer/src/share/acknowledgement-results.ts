/** What a broker has made of the acknowledgements of a request. */
import { partitionKey, partitionText, type TopicPartition } from '@millrace/network-client';
import { ErrorCode, errorMessage, KafkaError, refusedRecordsOf, type Decoded, type OffsetRange } from '@millrace/protocol/internal';
import type { ShareAcknowledgeResponse } from '@millrace/protocol/messages/share-acknowledge';
import type { AcknowledgementBatch, AcquiredRecords } from './acquired-records.js';

/** What became of the acknowledgements of one partition. */
export interface AcknowledgementResult extends TopicPartition {
  /** The acknowledged offsets. */
  readonly offsets: readonly { readonly firstOffset: number; readonly lastOffset: number }[];
  /** Null if the broker has stored the acknowledgements. Otherwise the records may be delivered again. */
  readonly error: KafkaError | null;
}

export interface Refusal {
  readonly code: number;
  readonly message: string | null;
  /** A Millrace broker refuses only these records. Otherwise the refusal applies to all of its partition. */
  readonly records?: readonly OffsetRange[] | null;
}

/** By the `partitionKey` with the topic ID. */
export function refusalsIn({ responses }: Decoded<ShareAcknowledgeResponse>): Map<string, Refusal> {
  const refusals = new Map<string, Refusal>();
  for (const { topicId, partitions } of responses) {
    for (const each of partitions) {
      const { partitionIndex, errorCode: code, errorMessage: message } = each;
      if (code !== ErrorCode.NONE) refusals.set(partitionKey(topicId, partitionIndex), { code, message, records: refusedRecordsOf(each) });
    }
  }
  return refusals;
}

/** Returns the refusal of a partition if it applies to any of these batches. */
export function refusalOf(batches: readonly AcknowledgementBatch[], refusal: Refusal | undefined): Refusal | undefined {
  const refused = refusal?.records ?? null;
  if (refused === null) return refusal;
  const isRefused = ({ firstOffset, lastOffset }: OffsetRange): boolean =>
    refused.some((range) => range.firstOffset <= lastOffset && range.lastOffset >= firstOffset);
  return batches.some(isRefused) ? refusal : undefined;
}

/** One result for the stored acknowledgements, and one for the refused ones. Batches without records have none. */
export function resultsOf(
  acquired: AcquiredRecords,
  batches: readonly AcknowledgementBatch[],
  refusal: Refusal | undefined,
): AcknowledgementResult[] {
  const { topic, partition } = acquired;
  const offsets = batches
    .filter(({ acknowledgeTypes }) => acknowledgeTypes.some((type) => type !== 0))
    .map(({ firstOffset, lastOffset }) => ({ firstOffset, lastOffset }));
  if (offsets.length === 0) return [];
  if (refusal === undefined) return [{ topic, partition, offsets, error: null }];
  const { inside, outside } = divide(offsets, refusal.records ?? offsets);
  const error = new KafkaError(refusal.code, `acknowledging records of ${partitionText(acquired)}: ${textOf(refusal)}`);
  return [
    { topic, partition, offsets: outside, error: null },
    { topic, partition, offsets: inside, error },
  ].filter((result) => result.offsets.length > 0);
}

export function textOf({ code, message }: Refusal): string {
  return message ?? errorMessage(code);
}

/** The parts of `ranges` inside and outside of `others`, which must be in ascending order. */
function divide(ranges: readonly OffsetRange[], others: readonly OffsetRange[]): { inside: OffsetRange[]; outside: OffsetRange[] } {
  const inside: OffsetRange[] = [];
  const outside: OffsetRange[] = [];
  for (const { firstOffset, lastOffset } of ranges) {
    let next = firstOffset;
    for (const other of others) {
      const shared = { firstOffset: Math.max(next, other.firstOffset), lastOffset: Math.min(lastOffset, other.lastOffset) };
      if (shared.firstOffset > shared.lastOffset) continue;
      if (shared.firstOffset > next) outside.push({ firstOffset: next, lastOffset: shared.firstOffset - 1 });
      inside.push(shared);
      next = shared.lastOffset + 1;
    }
    if (next <= lastOffset) outside.push({ firstOffset: next, lastOffset });
  }
  return { inside, outside };
}
