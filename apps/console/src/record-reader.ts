/** Reads records of a topic for a page: the newest ones first, or onwards from a place, and then new ones as they come. */
import { Consumer, type Admin, type ClientOptions, type ConsumerRecord, type TopicDescription } from '@millrace/client';
import { ConsoleError } from './errors.js';
import type { DecodedRecord, View } from './record-content.js';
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
  /** The maximum number of matching records, unless `isLive`. */
  readonly limit: number;
  /** Continues with new records. */
  readonly isLive: boolean;
  readonly filter: RecordSearch | null;
  readonly view: View;
}

export interface RecordBatch {
  readonly rows: readonly DecodedRecord[];
  readonly scanned: number;
  /** New records that were left out because they come faster than anybody can read. */
  readonly skipped: number;
}

/** Offsets from `start` to before `end`. */
interface Range {
  readonly topic: string;
  readonly partition: number;
  start: number;
  end: number;
}

/** Whether the partitions of this leader are left out. */
type IsSkipped = (leaderId: number) => boolean;

const RECORDS_PER_STEP = 100;
/** With a filter, the search goes back in steps of this size. */
const SEARCH_STEP = 5_000;
const MAX_BEHIND = 2_000;

export async function* readRecords(
  services: Services,
  query: RecordQuery,
  signal: AbortSignal,
  isSkipped?: IsSkipped,
): AsyncGenerator<RecordBatch, { isAtLimit: boolean }, void> {
  const { admin, client } = services;
  const ranges = await allRecords(admin, query, isSkipped);
  const consumer = new Consumer({
    ...client,
    autoOffsetReset: 'earliest',
    isolationLevel: 'read_uncommitted',
    allowAutoCreateTopics: false,
    maxPollRecords: RECORDS_PER_STEP,
    maxPartitionFetchBytes: 262_144,
    defaultApiTimeoutMs: 10_000,
  });
  const onAbort = (): void => consumer.wakeup();
  signal.addEventListener('abort', onAbort);
  try {
    let matched = 0;
    const steps = query.from === 'newest' ? backwards(ranges, query) : [await onwards(admin, ranges, query)];
    for (const step of steps) {
      for await (const records of readRanges(consumer, step, signal)) {
        // The consumer would wait forever for the rest of a topic that was deleted.
        if (records.length === 0) await describeTopic(admin, query.topic);
        const rows = await matchingRows(services, records, query, signal);
        // Going back, a step is read as a whole: its last records are the newest.
        const wanted = query.from === 'newest' ? rows : rows.slice(0, query.limit - matched);
        matched += wanted.length;
        yield { rows: wanted, scanned: records.length, skipped: 0 };
        if (query.from !== 'newest' && matched >= query.limit) return { isAtLimit: true };
      }
      // New records are awaited already: a search through the whole topic would delay them.
      if (signal.aborted || matched >= query.limit || query.isLive) break;
    }
    if (!query.isLive || signal.aborted) return { isAtLimit: matched >= query.limit };
    consumer.assign(ranges);
    for (const range of ranges) consumer.seek(range, range.end);
    while (!signal.aborted) {
      const records = (await consumer.poll({ timeoutMs: 1_000 })).records;
      const rows = await matchingRows(services, records, query, signal);
      let skipped = 0;
      for (const range of query.filter === null ? ranges : []) {
        const behind = consumer.lag(range) ?? 0;
        if (behind <= MAX_BEHIND) continue;
        consumer.seek(range, (await consumer.position(range)) + behind);
        skipped += behind;
      }
      yield { rows, scanned: records.length, skipped };
    }
    return { isAtLimit: false };
  } finally {
    signal.removeEventListener('abort', onAbort);
    await consumer.close({ timeoutMs: 1_000 });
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
    isolationLevel: 'read_uncommitted',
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

/** Leaves out partitions without a leader. */
async function allRecords(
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
  const [starts, ends] = await Promise.all([
    admin.listOffsets(partitions.map((one) => ({ ...one, at: 'earliest' }))),
    admin.listOffsets(partitions.map((one) => ({ ...one, at: 'latest' }))),
  ]);
  const startOf = new Map(starts.map((start) => [start.partition, start.offset]));
  return ends.map((end) => ({ topic, partition: end.partition, start: startOf.get(end.partition) ?? 0, end: end.offset }));
}

async function onwards(admin: Admin, ranges: readonly Range[], { from, at = 0 }: RecordQuery): Promise<Range[]> {
  if (from === 'oldest') return [...ranges];
  if (from === 'offset') return ranges.map((range) => ({ ...range, start: Math.min(range.end, Math.max(range.start, at)) }));
  const found = await admin.listOffsets(ranges.map(({ topic, partition }) => ({ topic, partition, at: { timestamp: at } })));
  const offsets = new Map(found.map(({ partition, offset }) => [partition, offset]));
  return ranges.map((range) => {
    const offset = offsets.get(range.partition) ?? -1;
    return { ...range, start: offset < 0 ? range.end : offset };
  });
}

/** The ends of all partitions, then the parts before them, and so on. */
function* backwards(ranges: readonly Range[], { limit, filter }: RecordQuery): Generator<Range[]> {
  const size = Math.max(1, Math.ceil((filter === null ? limit : SEARCH_STEP) / Math.max(1, ranges.length)));
  let ends = ranges.map((range) => range.end);
  while (ranges.some((range, index) => (ends[index] ?? 0) > range.start)) {
    const starts = ranges.map((range, index) => Math.max(range.start, (ends[index] ?? 0) - size));
    yield ranges.map((range, index) => ({ ...range, start: starts[index] ?? 0, end: ends[index] ?? 0 }));
    ends = starts;
  }
}

async function* readRanges(consumer: Consumer, ranges: readonly Range[], signal: AbortSignal): AsyncGenerator<readonly ConsumerRecord[]> {
  let open = ranges.filter(({ start, end }) => start < end);
  consumer.assign([]);
  if (open.length === 0) return;
  consumer.assign(open);
  for (const range of open) consumer.seek(range, range.start);
  while (open.length > 0 && !signal.aborted) {
    const { records } = await consumer.poll({ timeoutMs: 500 });
    const ends = new Map(open.map(({ partition, end }) => [partition, end]));
    yield records.filter(({ partition, offset }) => offset < (ends.get(partition) ?? 0));
    const unfinished: Range[] = [];
    for (const range of open) if ((await consumer.position(range)) < range.end) unfinished.push(range);
    if (unfinished.length < open.length) consumer.assign(unfinished);
    open = unfinished;
  }
}

async function matchingRows(
  { decoder, clock }: Services,
  records: readonly ConsumerRecord[],
  { filter, view }: RecordQuery,
  signal: AbortSignal,
): Promise<DecodedRecord[]> {
  const rows: DecodedRecord[] = [];
  const takeTurn = turns(clock);
  for (const record of records) {
    await takeTurn();
    rows.push(await decoder.decode(record, view));
  }
  return filter === null ? rows : filter.matching(rows, signal);
}
