/** Reads records of a topic: ranges of offsets, new records as they come, or a single one. record-list.ts chooses those of a list. */
import { Consumer, type Admin, type ClientOptions, type ConsumerRecord, type TopicDescription } from '@millrace/client';
import { ConsoleError } from './errors.js';
import { type DecodedRecord, requireSchemas, type View } from './record-content.js';
import type { RecordPlace } from './record-order.js';
import type { RecordSearch } from './search/record-search.js';
import type { Services } from './services.js';
import { turns } from './turns.js';

export interface RecordQuery {
  readonly topic: string;
  /** Default: all. */
  readonly partition?: number | undefined;
  readonly from: 'newest' | 'oldest' | 'offset' | 'time';
  /** The offset or the time. */
  readonly at?: number | undefined;
  /** The maximum number of matching records in a list. At least 1. */
  readonly limit: number;
  readonly filter: RecordSearch | null;
  readonly view: View;
}

export interface RecordBatch {
  readonly rows: readonly DecodedRecord[];
  /** Rows of earlier batches that leave the list. */
  readonly withdrawn: readonly RecordPlace[];
  /** Why records could not be decoded, with an entry for each. */
  readonly problems: readonly string[];
  readonly scanned: number;
  /** New records that were left out because they come faster than anybody can read. */
  readonly skipped: number;
}

/** Offsets from `start` to before `end`. */
export interface Range {
  readonly topic: string;
  readonly partition: number;
  readonly start: number;
  readonly end: number;
}

/** Whether the partitions of this leader are left out. */
type IsSkipped = (leaderId: number) => boolean;

const RECORDS_PER_POLL = 100;
const MAX_BEHIND = 2_000;
/** A fetch that waits at the end of one partition delays the fetch of the next range, so ranges are read with a short wait. */
const RANGE_WAIT_MS = 5;
const LIVE_WAIT_MS = 500;
/** Transaction markers move a position without ending a poll, so a range that ends with them is finished only after this time. */
const RANGE_POLL_MS = 50;
const POLLS_PER_TOPIC_CHECK = 10;

export function openConsumer(
  { client }: Services,
  signal: AbortSignal,
  options: { readonly fetchMaxWaitMs?: number; readonly maxPollRecords?: number } = {},
): { readonly consumer: Consumer; readonly close: () => Promise<void> } {
  const consumer = new Consumer({
    ...client,
    autoOffsetReset: 'earliest',
    isolationLevel: 'read_committed',
    allowAutoCreateTopics: false,
    maxPollRecords: RECORDS_PER_POLL,
    maxPartitionFetchBytes: 262_144,
    fetchMaxWaitMs: RANGE_WAIT_MS,
    defaultApiTimeoutMs: 10_000,
    ...options,
  });
  const onAbort = (): void => consumer.wakeup();
  signal.addEventListener('abort', onAbort);
  const close = (): Promise<void> => {
    signal.removeEventListener('abort', onAbort);
    return consumer.close({ timeoutMs: 1_000 });
  };
  return { consumer, close };
}

/** All records that match, in the order of each partition. */
export async function* exportRecords(services: Services, query: RecordQuery, signal: AbortSignal): AsyncGenerator<RecordBatch, void, void> {
  const { admin } = services;
  const ranges = await rangesOnwards(admin, await allRecords(admin, query), query);
  const { consumer, close } = openConsumer(services, signal);
  try {
    for await (const records of readRanges(admin, consumer, ranges, signal)) {
      const wanted = records.filter((record) => isFromStart(record, query));
      const batch = await decodedBatch(services, wanted, query, signal);
      for (const row of batch.rows) requireSchemas(row, ['key', 'value']);
      yield batch;
    }
  } finally {
    await close();
  }
}

/** The records behind the ends of `ranges`, as they are written. */
export async function* followRecords(
  services: Services,
  query: RecordQuery,
  ranges: readonly Range[],
  signal: AbortSignal,
): AsyncGenerator<RecordBatch, void, void> {
  const { consumer, close } = openConsumer(services, signal, { fetchMaxWaitMs: LIVE_WAIT_MS });
  try {
    consumer.assign(ranges);
    for (const range of ranges) consumer.seek(range, range.end);
    while (!signal.aborted) {
      const batch = await decodedBatch(services, (await consumer.poll({ timeoutMs: 1_000 })).records, query, signal);
      let skipped = 0;
      for (const range of query.filter === null ? ranges : []) {
        const behind = consumer.lag(range) ?? 0;
        if (behind <= MAX_BEHIND) continue;
        consumer.seek(range, (await consumer.position(range)) + behind);
        skipped += behind;
      }
      yield { ...batch, skipped };
    }
  } finally {
    await close();
  }
}

/** Reads one record as it is. Null if its offset has no record, such as after compaction. */
export async function readRecord(
  admin: Admin,
  client: ClientOptions,
  { topic, partition, offset }: { topic: string; partition: number; offset: number },
): Promise<ConsumerRecord | null> {
  const [range] = await allRecords(admin, { topic, partition });
  // The consumer would wait for records that do not exist yet.
  if (range === undefined || offset < range.start || offset >= range.end) return null;
  const consumer = new Consumer({
    ...client,
    autoOffsetReset: 'latest',
    isolationLevel: 'read_committed',
    allowAutoCreateTopics: false,
    maxPollRecords: 1,
    defaultApiTimeoutMs: 5_000,
  });
  try {
    consumer.assign([{ topic, partition }]);
    consumer.seek({ topic, partition }, offset);
    const [record] = (await consumer.poll({ timeoutMs: 5_000 })).records;
    // Without a response from the broker, nothing is known about the record.
    if (record === undefined && consumer.lag({ topic, partition }) === null)
      throw new ConsoleError(503, 'REQUEST_TIMED_OUT', `The leader of ${topic}-${partition} did not send the record in time. Try again.`);
    return record?.offset === offset ? record : null;
  } finally {
    await consumer.close({ timeoutMs: 1_000 });
  }
}

/** @throws KafkaError if the topic does not exist */
export async function describeTopic(admin: Admin, topic: string): Promise<TopicDescription> {
  const [description] = await admin.describeTopics([topic]);
  if (description === undefined || description.error !== null) throw description?.error ?? new Error(`topic '${topic}' does not exist`);
  return description;
}

/** Leaves out partitions without a leader. A range ends before the first open transaction. */
export async function allRecords(
  admin: Admin,
  { topic, partition }: Pick<RecordQuery, 'topic' | 'partition'>,
  isSkipped: IsSkipped = () => false,
): Promise<Range[]> {
  const description = await describeTopic(admin, topic);
  const last = description.partitions.length - 1;
  if (partition !== undefined && partition > last)
    throw new ConsoleError(400, 'WRONG_REQUEST', `partition=${partition}: the last partition of ${topic} is ${last}`);
  const partitions = description.partitions
    .filter((candidate) => candidate.leader !== null && !isSkipped(candidate.leader.nodeId))
    .filter((candidate) => partition === undefined || candidate.partition === partition)
    .map((candidate) => ({ topic, partition: candidate.partition }));
  const [starts, ends] = await Promise.all([offsetsAt(admin, partitions, 'earliest'), offsetsAt(admin, partitions, 'latest', true)]);
  return Array.from(ends, ([number, end]) => ({ topic, partition: number, start: starts.get(number) ?? 0, end }));
}

/** The number of offsets that wait for a transaction that is still open at the end of a range. */
export async function waitingRecords(admin: Admin, ranges: readonly Range[]): Promise<number> {
  const highWatermarks = await offsetsAt(admin, ranges, 'latest');
  const longer = ranges.filter(({ partition, end }) => (highWatermarks.get(partition) ?? 0) > end);
  // The ends are read again, so that records that have arrived meanwhile do not count as waiting.
  const ends = await offsetsAt(admin, longer, 'latest', true);
  return longer.reduce((sum, { partition, end }) => sum + (ends.get(partition) === end ? highWatermarks.get(partition)! - end : 0), 0);
}

async function offsetsAt(
  admin: Admin,
  partitions: readonly Pick<Range, 'topic' | 'partition'>[],
  at: 'earliest' | 'latest',
  readCommitted: boolean = false,
): Promise<Map<number, number>> {
  const questions = partitions.map(({ topic, partition }) => ({ topic, partition, at }));
  return new Map((await admin.listOffsets(questions, { readCommitted })).map(({ partition, offset }) => [partition, offset]));
}

/** The part of each range from the query's offset or time. */
export async function rangesOnwards(admin: Admin, ranges: readonly Range[], { from, at = 0 }: RecordQuery): Promise<Range[]> {
  if (from === 'time') return firstOffsetsAt(admin, ranges, () => at);
  return ranges.map((range) => ({ ...range, start: Math.max(range.start, from === 'offset' ? at : 0) }));
}

/** Records behind the first one of the query's time can have earlier timestamps. */
export function isFromStart({ timestamp }: RecordPlace, { from, at = 0 }: RecordQuery): boolean {
  return from !== 'time' || timestamp >= at;
}

/** Lets each range begin with its first record at or after a time. */
export async function firstOffsetsAt(admin: Admin, ranges: readonly Range[], timeOf: (range: Range) => number): Promise<Range[]> {
  const found = await admin.listOffsets(ranges.map((range) => ({ ...range, at: { timestamp: timeOf(range) } })));
  const offsets = new Map(found.map(({ partition, offset }) => [partition, offset]));
  return ranges.map((range) => {
    const offset = offsets.get(range.partition) ?? -1;
    return { ...range, start: offset < 0 ? range.end : Math.max(range.start, offset) };
  });
}

/** @param isEnough ends a range early */
export async function* readRanges(
  admin: Admin,
  consumer: Consumer,
  ranges: readonly Range[],
  signal: AbortSignal,
  isEnough: (range: Range) => boolean = () => false,
): AsyncGenerator<readonly ConsumerRecord[]> {
  let open = ranges.filter(({ start, end }) => start < end);
  const ends = new Map(open.map(({ partition, end }) => [partition, end]));
  consumer.assign(open);
  for (const range of open) consumer.seek(range, range.start);
  let emptyPolls = 0;
  while (open.length > 0 && !signal.aborted) {
    const { records } = await consumer.poll({ timeoutMs: RANGE_POLL_MS });
    // The consumer would wait forever for the rest of a topic that was deleted.
    if (records.length === 0 && ++emptyPolls % POLLS_PER_TOPIC_CHECK === 0) await describeTopic(admin, open[0]!.topic);
    yield records.filter(({ partition, offset }) => offset < (ends.get(partition) ?? 0));
    const unfinished: Range[] = [];
    for (const range of open) if (!isEnough(range) && (await consumer.position(range)) < range.end) unfinished.push(range);
    if (unfinished.length < open.length) consumer.assign(unfinished);
    open = unfinished;
  }
}

/** Decodes records, and keeps those that match the query. */
export async function decodedBatch(
  { decoder, clock }: Services,
  records: readonly ConsumerRecord[],
  { filter, view }: RecordQuery,
  signal: AbortSignal,
): Promise<RecordBatch> {
  const decoded: DecodedRecord[] = [];
  const takeTurn = turns(clock);
  for (const record of records) {
    await takeTurn();
    decoded.push(await decoder.decode(record, view));
  }
  const problems = decoded.flatMap(({ key, value }) => value.outage ?? key.outage ?? value.problem ?? key.problem ?? []);
  const rows = filter === null ? decoded : await filter.matching(decoded, signal);
  return { rows, withdrawn: [], problems, scanned: records.length, skipped: 0 };
}
