/** Random transactions and plain writes on a compacted log, and what a read_committed consumer must see of them after any cleaning. */
import type { Platform, Random } from '@millrace/platform';
import { buildEndTransactionMarker, controlRecordType, RecordBatchBuilder, RecordReader } from '@millrace/protocol/internal';
import type { Log } from '@millrace/storage';
import { expect } from 'vitest';
import { bytesAt } from './world.js';

interface WrittenRecord {
  offset: number;
  key: string;
  value: string | null;
  timestamp: number;
}

interface WrittenBatch {
  baseOffset: number;
  lastOffset: number;
  /** 0 for a producer that is not idempotent. */
  producerId: number;
  lastSequence: number;
  isTransactional: boolean;
  records: WrittenRecord[];
}

interface WrittenMarker {
  offset: number;
  producerId: number;
  aborts: boolean;
}

const KEYS = 12;
const text = new TextEncoder();
const decoder = new TextDecoder();

export class CompactedModel {
  #batches: WrittenBatch[] = [];
  #markers: WrittenMarker[] = [];
  readonly #platform: Platform;
  readonly #random: Random;

  constructor(platform: Platform, random: Random) {
    this.#platform = platform;
    this.#random = random;
  }

  get recordCount(): number {
    return this.#batches.reduce((sum, batch) => sum + batch.records.length, 0);
  }

  /** Appends a batch of one of four producers; 3 and 4 are transactional. */
  write(log: Log): void {
    const random = this.#random;
    const producerId = random.below(5);
    const isTransactional = producerId > 2;
    const previous = this.#batches.findLast((batch) => batch.producerId === producerId);
    const baseSequence = producerId === 0 ? -1 : (previous?.lastSequence ?? -1) + 1;
    const codec = random.below(4) === 0 ? 1 : 0;
    // Batches that are this large after decompression are cleaned in another thread.
    const padding = codec === 1 && random.below(4) === 0 ? 'x'.repeat(150_000) : '';
    const builder = new RecordBatchBuilder({
      codec,
      ...(producerId === 0 ? {} : { producerId, producerEpoch: 0, baseSequence, transactional: isTransactional }),
    });
    const baseOffset = log.logEndOffset;
    const now = this.#platform.clock.now();
    const records = Array.from({ length: 1 + random.below(5) }, (_, index) => ({
      offset: baseOffset + index,
      key: `key-${random.below(KEYS)}`,
      value: random.below(5) === 0 ? null : `${baseOffset + index}:${padding}${'x'.repeat(random.below(60))}`,
      timestamp: now + random.below(20),
    }));
    for (const { key, value, timestamp } of records)
      builder.append(timestamp, text.encode(key), value === null ? null : text.encode(value), [{ key: 'h', value: text.encode(key) }]);
    const result = log.append(builder.build().slice(), { leaderEpoch: 0, origin: 'client', now });
    if (log.failure !== null) return;
    expect(result).toMatchObject({ errorCode: 0, baseOffset });
    const lastSequence = baseSequence + records.length - 1;
    this.#batches.push({ baseOffset, lastOffset: result.lastOffset, producerId, lastSequence, isTransactional, records });
  }

  /** Ends a transaction, if one is open. */
  endTransaction(log: Log): void {
    const open = this.#batches.find((batch) => batch.isTransactional && this.#markerOf(batch) === undefined);
    if (open === undefined) return;
    const aborts = this.#random.below(2) === 0;
    const timestamp = this.#platform.clock.now();
    const { producerId } = open;
    const marker = buildEndTransactionMarker({
      type: aborts ? 'ABORT' : 'COMMIT',
      producerId,
      producerEpoch: 0,
      coordinatorEpoch: 0,
      timestamp,
    });
    const { baseOffset, errorCode } = log.append(marker.slice(), { leaderEpoch: 0, origin: 'coordinator', now: timestamp });
    if (log.failure !== null) return;
    expect(errorCode).toBe(0);
    this.#markers.push({ offset: baseOffset, producerId, aborts });
  }

  #markerOf(batch: WrittenBatch): WrittenMarker | undefined {
    return this.#markers.find((marker) => marker.producerId === batch.producerId && marker.offset > batch.baseOffset);
  }

  /** A crash lost everything from this offset on. */
  truncateTo(offset: number): void {
    this.#batches = this.#batches.filter((batch) => batch.lastOffset < offset);
    this.#markers = this.#markers.filter((marker) => marker.offset < offset);
  }

  /**
   * Reads like a read_committed consumer. Each key must have its last value, every record must be as it was written, and nothing may
   * be missing from `firstDirtyOffset` on. With `isClean` no key may have two records before that offset.
   */
  async verify(log: Log, firstDirtyOffset: number, isClean: boolean): Promise<void> {
    const end = log.lastStableOffset;
    const written = this.#batches
      .filter((batch) => !batch.isTransactional || this.#markerOf(batch)?.aborts === false)
      .flatMap((batch) => batch.records)
      .filter(({ offset }) => offset < end);
    const read = await readCommitted(log);
    const byOffset = new Map(written.map((record) => [record.offset, record]));
    for (const record of read) expect(record).toEqual(byOffset.get(record.offset));
    const last = new Map(written.map((record) => [record.key, record]));
    const found = new Map(read.map((record) => [record.key, record]));
    for (const [key, record] of last) if (record.value !== null || found.has(key)) expect(found.get(key)).toEqual(record);
    const isDirty = ({ offset }: WrittenRecord): boolean => offset >= firstDirtyOffset;
    expect(read.filter(isDirty)).toEqual(written.filter(isDirty));
    const cleanKeys = read.filter((record) => !isDirty(record)).map(({ key }) => key);
    if (isClean) expect(cleanKeys.toSorted()).toEqual([...new Set(cleanKeys)].toSorted());
  }

  /** With max.compaction.lag.ms, an idle log ends up with nothing but the last value of each key that is not deleted. */
  async verifyErased(log: Log): Promise<void> {
    await this.verify(log, log.logEndOffset, true);
    expect((await readCommitted(log)).filter(({ value }) => value === null)).toEqual([]);
  }

  /** The log must still detect duplicates of the last batch of each producer. */
  verifyProducers(log: Log): void {
    const known = new Map(log.activeProducers().map((producer) => [producer.producerId, producer.lastSequence]));
    const expected = new Map(
      this.#batches.filter(({ producerId }) => producerId > 0).map((batch) => [batch.producerId, batch.lastSequence]),
    );
    expect(known).toEqual(expected);
  }
}

async function readCommitted(log: Log): Promise<WrittenRecord[]> {
  const records: WrittenRecord[] = [];
  const aborted = new Set<number>();
  let next = log.logStartOffset;
  for (;;) {
    const before = next;
    const reader = new RecordReader(await bytesAt(log, next, 1_000, 'lastStable'));
    const transactions = log.collectAborted(next, log.lastStableOffset)!;
    while (reader.nextBatch()) {
      next = reader.lastOffset + 1;
      for (const { producerId, firstOffset } of transactions.splice(0))
        if (firstOffset <= reader.lastOffset) aborted.add(producerId);
        else transactions.push({ producerId, firstOffset });
      for (let record = reader.nextRecord(); record !== undefined; record = reader.nextRecord()) {
        if (reader.isControl) {
          if (controlRecordType(record.key) === 0) aborted.delete(reader.producerId);
          continue;
        }
        if (reader.isTransactional && aborted.has(reader.producerId)) continue;
        const value = record.value === null ? null : decoder.decode(record.value);
        records.push({ offset: record.offset, key: decoder.decode(record.key!), value, timestamp: record.timestamp });
      }
    }
    if (next === before) return records;
  }
}
