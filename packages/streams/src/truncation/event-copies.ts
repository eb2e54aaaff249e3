/**
 * Orders a truncate event behind a repartition. Each upstream task writes its copy of the event to every partition, and marks its later
 * rows with the event's epoch. A partition then has, for example:
 *
 *     from task 0:   old   copy 0   new(epoch)
 *     from task 1:      old      old      old   copy 1   new(epoch)
 *
 * The first copy empties the table, which can have only old rows then. Until the last copy has come, the table ignores rows without the
 * epoch. After that it takes all rows, so a task that has never read the event, such as that of a new partition, needs no epoch.
 *
 * The headers are stored data: a later release must read them.
 */
import type { RecordHeader } from '@millrace/protocol';
import type { TableName } from './truncate-event.js';

/** The ID of the input topic, and a number that grows with each of its truncate events. */
export type Epoch = readonly [topicId: string, position: number];

export interface EventCopy {
  readonly epoch: Epoch;
  /** Which of the `count` copies that each partition gets. */
  readonly index: number;
  readonly count: number;
  readonly topic: string;
  readonly table: TableName | null;
}

/** The last event that a table has applied. */
export interface AppliedEvent {
  readonly epoch: Epoch;
  readonly table: TableName | null;
  /** One bit for each copy that has yet to come, in hexadecimal. */
  readonly awaited: string;
}

const COPY_HEADER = '__millrace.truncate';
const EPOCH_HEADER = '__millrace.epoch';

export function copyHeader(copy: EventCopy): RecordHeader {
  return { key: COPY_HEADER, value: Buffer.from(JSON.stringify(copy)) };
}

export function epochHeader(epoch: Epoch): RecordHeader {
  return { key: EPOCH_HEADER, value: Buffer.from(JSON.stringify(epoch)) };
}

export function copyOf(headers: readonly RecordHeader[]): EventCopy | null {
  return parsed<EventCopy>(headers, COPY_HEADER);
}

export function epochOf(headers: readonly RecordHeader[]): Epoch | null {
  return parsed<Epoch>(headers, EPOCH_HEADER);
}

export function isCopyHeader({ key }: RecordHeader): boolean {
  return key === COPY_HEADER;
}

/** Such a header must reach neither the program nor its output. */
export function isOwnHeader({ key }: RecordHeader): boolean {
  return key === COPY_HEADER || key === EPOCH_HEADER;
}

/** An epoch of another topic ID is later, because the topic was created again. */
export function isLater(epoch: Epoch, than: Epoch | undefined): boolean {
  return epoch[0] !== than?.[0] || epoch[1] > than[1];
}

/** What a table knows after this copy. With at-least-once, a copy can come twice. */
export function withCopy(applied: AppliedEvent | undefined, { epoch, table, index, count }: EventCopy): AppliedEvent {
  const isFirst = applied === undefined || isLater(epoch, applied.epoch);
  if (!isFirst && isLater(applied.epoch, epoch)) return applied;
  const awaited = isFirst ? (1n << BigInt(count)) - 1n : BigInt(`0x${applied.awaited}`);
  return { epoch, table, awaited: (awaited & ~(1n << BigInt(index))).toString(16) };
}

export function awaitsCopies(applied: AppliedEvent | undefined): applied is AppliedEvent {
  return applied !== undefined && applied.awaited !== '0';
}

function parsed<T>(headers: readonly RecordHeader[], name: string): T | null {
  const value = headers.findLast(({ key }) => key === name)?.value ?? null;
  // Only the functions above write these headers.
  return value === null ? null : (JSON.parse(Buffer.from(value).toString()) as T);
}
