/** Reads ranges of offsets from several partitions at once, so that the time depends on the bytes and not on the number of partitions. */
import type { ConsumerRecord } from '@millrace/consumer';
import { partitionKey, type TopicPartition } from '@millrace/network-client';
import { ErrorCode, KafkaError } from '@millrace/protocol/internal';
import { ToolError } from '../../cli/tool.js';
import { offsetsAt, type Transfer } from './transfer.js';

/** From `start` up to before `end`. */
export interface Range extends TopicPartition {
  readonly start: number;
  readonly end: number;
}

export interface RangePart<Of extends Range> {
  readonly range: Of;
  readonly records: readonly ConsumerRecord[];
  /** The first offset of the part, and the one after it. The last part of a range has its `end` as `next`. */
  readonly from: number;
  readonly next: number;
  /** The cluster deleted these offsets before they were read. */
  readonly isDeleted: boolean;
}

interface Reading<Of extends Range> {
  readonly range: Of;
  next: number;
}

/** For each of them, a caller keeps a file open, and a batch of about 1 MiB in memory. */
export const PARTITIONS_AT_ONCE = 32;
const MAX_STALL_MS = 300_000;
const POLL_TIMEOUT_MS = 50;

/** Yields the committed records in parts. The parts of one range come in order, between those of others. An empty range has none. */
export async function* readRanges<Of extends Range>(transfer: Transfer, ranges: readonly Of[]): AsyncGenerator<RangePart<Of>> {
  const { consumer, signal } = transfer;
  const { clock } = transfer.platform;
  const waiting = ranges.filter(({ start, end }) => start < end);
  let open: Reading<Of>[] = [];
  for (let movedMs = clock.monotonic(); ;) {
    const unfinished = open.filter(({ range, next }) => next < range.end);
    const added = waiting.splice(0, PARTITIONS_AT_ONCE - unfinished.length);
    if (added.length > 0 || unfinished.length < open.length) {
      open = [...unfinished, ...added.map((range) => ({ range, next: range.start }))];
      consumer.assign(open.map(({ range }) => placeOf(range)));
      for (const range of added) consumer.seek(placeOf(range), range.start);
    }
    if (open.length === 0) return;
    signal.throwIfAborted();
    const parts = await nextParts(transfer, open);
    yield* parts;
    // A partition without a leader waits as long as others make progress.
    if (parts.length > 0) movedMs = clock.monotonic();
    else if (clock.monotonic() - movedMs > MAX_STALL_MS) {
      const { range, next } = open[0]!;
      throw new ToolError(
        `Cannot read ${range.topic}-${range.partition} at offset ${next}. Run the same command again when its leader is back.`,
      );
    }
  }
}

/** Polls once, and moves the readings past the parts that it returns. */
async function nextParts<Of extends Range>(transfer: Transfer, open: readonly Reading<Of>[]): Promise<RangePart<Of>[]> {
  const { consumer } = transfer;
  const byPartition = new Map(open.map(({ range }): [string, ConsumerRecord[]] => [partitionKey(range.topic, range.partition), []]));
  try {
    for (const record of await consumer.poll({ timeoutMs: POLL_TIMEOUT_MS }))
      byPartition.get(partitionKey(record.topic, record.partition))!.push(record);
  } catch (error) {
    if (!(error instanceof KafkaError) || error.code !== ErrorCode.OFFSET_OUT_OF_RANGE) throw error;
    // Only the message says which partition it is.
    const failed = open.find(({ range }) => error.message.includes(` ${range.topic}-${range.partition}:`));
    if (failed === undefined) throw error;
    return [await deletedPart(transfer, failed)];
  }
  const parts: RangePart<Of>[] = [];
  for (const reading of open) {
    const { range, next: from } = reading;
    // Markers and aborted records move the position too.
    const next = Math.min(range.end, await consumer.position(placeOf(range)));
    if (next < from) throw truncation(reading);
    if (next === from) continue;
    const records = byPartition.get(partitionKey(range.topic, range.partition))!.filter(({ offset }) => offset < range.end);
    parts.push({ range, records, from, next, isDeleted: false });
    reading.next = next;
  }
  return parts;
}

async function deletedPart<Of extends Range>(transfer: Transfer, reading: Reading<Of>): Promise<RangePart<Of>> {
  const { range, next: from } = reading;
  const [first = 0] = await offsetsAt(transfer, [range], 'earliest');
  if (first <= from) throw truncation(reading);
  transfer.consumer.seek(placeOf(range), first);
  reading.next = Math.min(first, range.end);
  return { range, records: [], from, next: reading.next, isDeleted: true };
}

function truncation({ range: { topic, partition }, next }: Reading<Range>): ToolError {
  return new ToolError(`${topic}-${partition} was truncated from offset ${next} while it was read.`);
}

function placeOf({ topic, partition }: TopicPartition): TopicPartition {
  return { topic, partition };
}
