/** Reads a part of a topic: from a time, the last records, or up to the end. */
import type { Consumer, ConsumerRecord } from '@millrace/consumer';
import type { RangeStart } from './ports.js';

export interface Partition {
  readonly topic: string;
  readonly partition: number;
}

type Position = Partition & { readonly offset: number };

/** A fetch with nothing but transaction markers moves the position without ending the poll, so the end is checked this often. */
const POLL_MS = 100;

/** Reads up to fixed offsets. It goes by the consumer's position, because the last offset may be a marker, aborted or compacted. */
export class BoundedReader {
  readonly #consumer: Consumer;
  readonly #ends: ReadonlyMap<string, Position>;

  constructor(consumer: Consumer, ends: readonly Position[]) {
    this.#consumer = consumer;
    this.#ends = new Map(ends.map((end) => [keyOf(end), end]));
  }

  /** Null at the end. The caller settles the records with the consumer. */
  async poll(timeoutMs: number = POLL_MS): Promise<ConsumerRecord[] | null> {
    if (await this.#isAtEnd()) return null;
    const { records } = await this.#consumer.poll({ timeoutMs: Math.min(timeoutMs, POLL_MS) });
    // Otherwise a group would commit the offsets of later records that nobody has seen.
    this.#consumer.rewind(records.filter((record) => record.offset >= this.#endOf(record)));
    return records.filter((record) => record.offset < this.#endOf(record));
  }

  async #isAtEnd(): Promise<boolean> {
    const consumer = this.#consumer;
    const assigned = consumer.assignment();
    if (assigned.length === 0) return this.#isReadByOthers();
    const positions = await Promise.all(assigned.map((partition) => consumer.position(partition)));
    const finished = assigned.filter((partition, index) => positions[index]! >= this.#endOf(partition));
    consumer.pause(finished);
    return finished.length === assigned.length;
  }

  /** A member of a group may never get a partition. */
  async #isReadByOthers(): Promise<boolean> {
    const filled = [...this.#ends.values()].filter(({ offset }) => offset > 0);
    const committed = filled.length === 0 ? [] : await this.#consumer.committed(filled);
    return committed.filter((position) => position.offset >= this.#endOf(position)).length === filled.length;
  }

  #endOf(partition: Partition): number {
    return this.#ends.get(keyOf(partition))?.offset ?? 0;
  }
}

/** Assigns the partitions of `ends`, and moves each to its start. */
export async function assignRange(consumer: Consumer, ends: readonly Position[], from: RangeStart, signal: AbortSignal): Promise<void> {
  consumer.assign(ends);
  for (const start of await startsOf(consumer, ends, from, signal)) consumer.seek(start, start.offset);
  consumer.resume(ends);
}

async function startsOf(
  consumer: Consumer,
  ends: readonly Position[],
  from: RangeStart,
  signal: AbortSignal,
): Promise<readonly Position[]> {
  if (from === 'latest') return ends;
  if (from === 'earliest') return consumer.beginningOffsets(ends, { signal });
  if (typeof from === 'number') return ends.map((end) => ({ ...end, offset: from }));
  if ('last' in from) return tailStarts(consumer, ends, from.last, signal);
  const times = ends.map(({ topic, partition }) => ({ topic, partition, timestamp: from.timestamp }));
  const found = offsetsOf((await consumer.offsetsForTimes(times, { signal })).filter(({ offset }) => offset >= 0));
  return ends.map((end) => ({ ...end, offset: found.get(keyOf(end)) ?? end.offset }));
}

/** Transactions and compaction leave offsets without records, so this counts records in growing windows from the end backwards. */
async function tailStarts(consumer: Consumer, ends: readonly Position[], count: number, signal: AbortSignal): Promise<Position[]> {
  const firsts = offsetsOf(await consumer.beginningOffsets(ends, { signal }));
  const starts = ends.map(({ topic, partition, offset }) => ({ topic, partition, offset, missing: count }));
  for (let window = count; ; window *= 4) {
    const open = starts.filter((start) => start.missing > 0 && start.offset > firsts.get(keyOf(start))!);
    if (open.length === 0) return starts;
    const reader = new BoundedReader(consumer, structuredClone(open));
    for (const start of open) {
      start.offset = Math.max(firsts.get(keyOf(start))!, start.offset - window);
      consumer.seek(start, start.offset);
    }
    consumer.resume(open);
    const seen = new Map(open.map((start) => [keyOf(start), [] as number[]]));
    for (let records = await reader.poll(); records !== null; records = await reader.poll()) {
      signal.throwIfAborted();
      for (const record of records) {
        const offsets = seen.get(keyOf(record))!;
        if (offsets.push(record.offset) >= 2 * count) offsets.splice(0, count);
      }
      consumer.processed(records);
    }
    for (const start of open) {
      const offsets = seen.get(keyOf(start))!;
      start.offset = offsets.at(-start.missing) ?? start.offset;
      start.missing -= offsets.length;
    }
  }
}

function offsetsOf(positions: readonly Position[]): Map<string, number> {
  return new Map(positions.map((position) => [keyOf(position), position.offset]));
}

function keyOf({ topic, partition }: Partition): string {
  return `${topic}-${partition}`;
}
