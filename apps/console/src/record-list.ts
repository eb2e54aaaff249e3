/**
 * The records of a list: the newest ones of a topic, or the earliest ones from a place, however they are spread over its partitions.
 * Rows are sent as they are found, and withdrawn if better ones follow, so only their places are kept here.
 */
import type { Admin, Consumer, ConsumerRecord } from '@millrace/client';
import type { ListEnd } from './api.js';
import { byOffset, byTime, newestFirst, type RecordOrder, type RecordPlace } from './record-order.js';
import {
  decodedBatch,
  firstOffsetsAt,
  isFromStart,
  openConsumer,
  type Range,
  rangesOnwards,
  readRanges,
  type RecordBatch,
  type RecordQuery,
} from './record-reader.js';
import type { Services } from './services.js';

/** Going back, a step reads about this many records of all partitions together. */
const STEP = 5_000;
/** One old record with a late timestamp must not make each visit read its whole partition. A search has no such limit. */
const MAX_FRUITLESS_RECORDS = 10_000;
/** Without a filter, only the records that enter the list are decoded, so a poll can have many. */
const UNFILTERED_POLL = 1_000;
/** Going back, a poll has a record or two of many partitions, and each costs a batch to decode before the first rows are sent. */
const UNFILTERED_POLL_BACKWARDS = 200;

export async function* listRecords(
  services: Services,
  query: RecordQuery,
  ranges: readonly Range[],
  signal: AbortSignal,
): AsyncGenerator<RecordBatch, ListEnd, void> {
  const order = query.from === 'newest' ? newestFirst : ranges.length === 1 ? byOffset : byTime;
  const list = new RecordList(services, query, order, signal);
  const { admin } = services;
  const maxPollRecords = query.from === 'newest' ? UNFILTERED_POLL_BACKWARDS : UNFILTERED_POLL;
  const { consumer, close } = openConsumer(services, signal, query.filter === null ? { maxPollRecords } : {});
  try {
    const isExact = yield* query.from === 'newest'
      ? backwards(admin, consumer, list, query, ranges, signal)
      : onwards(admin, consumer, list, await rangesOnwards(admin, ranges, query), signal);
    return { isAtLimit: list.last !== undefined, isExact };
  } finally {
    await close();
  }
}

class RecordList {
  readonly order: RecordOrder;
  readonly #services: Services;
  readonly #query: RecordQuery;
  readonly #signal: AbortSignal;
  #places: RecordPlace[] = [];

  constructor(services: Services, query: RecordQuery, order: RecordOrder, signal: AbortSignal) {
    this.#services = services;
    this.#query = query;
    this.order = order;
    this.#signal = signal;
  }

  /** Undefined while the list has room. */
  get last(): RecordPlace | undefined {
    return this.#places[this.#query.limit - 1];
  }

  hasRoomFor(place: RecordPlace): boolean {
    return this.last === undefined || this.order(place, this.last) < 0;
  }

  async add(records: readonly ConsumerRecord[]): Promise<RecordBatch> {
    const { filter, limit } = this.#query;
    const fitting = records.filter((record) => isFromStart(record, this.#query) && this.hasRoomFor(record));
    const candidates = filter === null ? fitting.sort(this.order).slice(0, limit) : fitting;
    const batch = await decodedBatch(this.#services, candidates, this.#query, this.#signal);
    const known = this.#places;
    const found = batch.rows.map(({ record: { timestamp, partition, offset } }) => ({ timestamp, partition, offset }));
    if (found.length > 0) this.#places = [...known, ...found].sort(this.order).slice(0, limit);
    const { last } = this;
    const isOut = (place: RecordPlace): boolean => last !== undefined && this.order(place, last) > 0;
    const rows = batch.rows.filter(({ record }) => !isOut(record));
    return { ...batch, rows, withdrawn: rows.length === 0 ? [] : known.filter(isOut), scanned: records.length };
  }
}

/** Reads back from the ends in steps. Returns false if it gave up although newer records exist. */
async function* backwards(
  admin: Admin,
  consumer: Consumer,
  list: RecordList,
  { filter, limit }: RecordQuery,
  ranges: readonly Range[],
  signal: AbortSignal,
): AsyncGenerator<RecordBatch, boolean, void> {
  let unread = ranges.filter(({ start, end }) => start < end);
  let offsets = filter === null ? limit : STEP;
  let fruitless = 0;
  while (unread.length > 0 && !signal.aborted) {
    if (filter === null && fruitless >= MAX_FRUITLESS_RECORDS) return false;
    const share = Math.ceil(offsets / unread.length);
    const step = unread.map((range) => ({ ...range, start: Math.max(range.start, range.end - share) }));
    const { last } = list;
    let scanned = 0;
    for await (const records of readRanges(admin, consumer, step, signal)) {
      scanned += records.length;
      yield await list.add(records);
    }
    if (last !== undefined && list.last === last) fruitless += scanned;
    // After compaction, a few records can span millions of offsets.
    offsets = Math.ceil(offsets * Math.min(2, STEP / scanned));
    unread = unread.map((range) => ({ ...range, end: range.end - share })).filter(({ start, end }) => start < end);
    unread = await withNewerRecords(admin, list, unread);
  }
  return true;
}

/** A broker finds the first record at or after a time, in whatever order the timestamps are. So nothing before it belongs in the list. */
async function withNewerRecords(admin: Admin, list: RecordList, ranges: Range[]): Promise<Range[]> {
  const { last } = list;
  // A negative timestamp would be another kind of lookup, and one beyond 2^53 is rounded.
  if (last === undefined || last.timestamp < 0 || last.timestamp >= Number.MAX_SAFE_INTEGER) return ranges;
  const { timestamp } = last;
  const narrowed = await firstOffsetsAt(admin, ranges, ({ partition, end }) =>
    list.hasRoomFor({ timestamp, partition, offset: end - 1 }) ? timestamp : timestamp + 1,
  );
  return narrowed.filter(({ start, end }) => start < end);
}

/**
 * Reads each partition until its records are too late for the list. No lookup finds an earlier record further on, so this returns false
 * if it left records unread and saw timestamps out of order.
 */
async function* onwards(
  admin: Admin,
  consumer: Consumer,
  list: RecordList,
  ranges: readonly Range[],
  signal: AbortSignal,
): AsyncGenerator<RecordBatch, boolean, void> {
  const latest = new Map<number, RecordPlace>();
  let [isInOrder, isWhole] = [true, true];
  const isEnough = ({ partition, end }: Range): boolean => {
    const place = latest.get(partition);
    if (place === undefined || list.hasRoomFor(place)) return false;
    isWhole &&= place.offset >= end - 1;
    return true;
  };
  for await (const records of readRanges(admin, consumer, ranges, signal, isEnough)) {
    for (const { timestamp, partition, offset } of records) {
      const [before, place] = [latest.get(partition), { timestamp, partition, offset }];
      isInOrder &&= before === undefined || list.order(before, place) < 0;
      latest.set(partition, place);
    }
    yield await list.add(records);
  }
  return isInOrder || isWhole;
}
