/** The list of partitions and their acknowledgements, as ShareFetch and ShareAcknowledge requests have it. */
import { acknowledgementTags, type AcknowledgementDetails, type OffsetRange, type UnknownTag } from '@millrace/protocol/internal';
import { acknowledgeTypes, type AcknowledgementBatch } from './acquired-records.js';
import type { SharePartition } from './share-session.js';

/** The acknowledgements of one acquisition. */
export interface Acknowledgements extends Partial<AcknowledgementDetails> {
  readonly acquired: SharePartition;
  readonly batches: readonly AcknowledgementBatch[];
}

interface RequestPartition {
  partitionIndex: number;
  acknowledgementBatches: AcknowledgementBatch[];
  unknownTags: UnknownTag[];
}

interface RequestTopic {
  topicId: string;
  partitions: RequestPartition[];
}

/** These partitions, and those with acknowledgements. */
export function topicsOf(partitions: readonly SharePartition[], sent: readonly Acknowledgements[]): RequestTopic[] {
  const topics = new Map<string, Map<number, Acknowledgements[]>>();
  const listOf = ({ topicId, partition }: SharePartition): Acknowledgements[] => {
    const topic = topics.get(topicId) ?? new Map<number, Acknowledgements[]>();
    const list = topic.get(partition) ?? [];
    topics.set(topicId, topic.set(partition, list));
    return list;
  };
  for (const partition of partitions) listOf(partition);
  for (const one of sent) listOf(one.acquired).push(one);
  return Array.from(topics, ([topicId, lists]) => ({
    topicId,
    partitions: Array.from(lists, ([index, list]) => partitionOf(index, list)),
  }));
}

function partitionOf(partitionIndex: number, sent: readonly Acknowledgements[]): RequestPartition {
  const uncounted = joined(sent.flatMap((one) => one.uncounted ?? []));
  const failures = sent.flatMap((one) => one.failures ?? []);
  const acknowledgementBatches = ascending(sent.flatMap(({ batches }) => batches));
  return { partitionIndex, acknowledgementBatches, unknownTags: acknowledgementTags({ uncounted, failures }) };
}

function byFirstOffset(one: OffsetRange, other: OffsetRange): number {
  return one.firstOffset - other.firstOffset;
}

/** Brokers refuse batches that overlap, as they do if a worker got a record again after its lock had expired. A success then wins. */
function ascending(batches: readonly AcknowledgementBatch[]): AcknowledgementBatch[] {
  const sorted = batches.toSorted(byFirstOffset);
  if (sorted.every(({ firstOffset }, index) => index === 0 || firstOffset > sorted[index - 1]!.lastOffset)) return sorted;
  const types = new Map<number, number>();
  for (const { firstOffset, lastOffset, acknowledgeTypes: given } of sorted) {
    for (let offset = firstOffset; offset <= lastOffset; offset++)
      if (types.get(offset) !== acknowledgeTypes.accept) types.set(offset, given[offset - firstOffset] ?? given[0]!);
  }
  return Array.from(types, ([offset, type]) => ({ firstOffset: offset, lastOffset: offset, acknowledgeTypes: [type] }));
}

function joined(ranges: readonly OffsetRange[]): OffsetRange[] {
  const result: { firstOffset: number; lastOffset: number }[] = [];
  for (const { firstOffset, lastOffset } of ranges.toSorted(byFirstOffset)) {
    const last = result.at(-1);
    if (last !== undefined && firstOffset <= last.lastOffset + 1) last.lastOffset = Math.max(last.lastOffset, lastOffset);
    else result.push({ firstOffset, lastOffset });
  }
  return result;
}
