/** The tagged fields of ShareFetch and ShareAcknowledge. Without them, a broker follows Kafka's rules. */
import { ProtocolError } from '../protocol-error.js';
import { Reader } from '../reader.js';
import type { UnknownTag } from '../unknown-tag.js';
import { Writer } from '../writer.js';
import type { TagName } from './extension-table.js';
import { bytesOfTag, int32OfTag, type Tagged, tagOfBytes, tagOfInt32 } from './tagged-fields.js';

const MAX_EXCEPTION_BYTES = 128;
const MAX_MESSAGE_BYTES = 1024;
const MAX_STACK_BYTES = 3072;

export interface OffsetRange {
  readonly firstOffset: number;
  /** Inclusive. */
  readonly lastOffset: number;
}

/** Why a handler gave up on a record. Longer strings are cut when they are written, and again when they are read. */
export interface HandlerFailure {
  readonly offset: number;
  /** The number of calls that have failed. */
  readonly attempts: number;
  /** The name of the error. */
  readonly exception: string;
  readonly message: string;
  /** Empty if the error has none. */
  readonly stack: string;
}

/** What a worker adds to the acknowledgements of one partition. */
export interface AcknowledgementDetails {
  /** The releases among these offsets do not count as deliveries. The ranges must not overlap. */
  readonly uncounted: readonly OffsetRange[];
  readonly failures: readonly HandlerFailure[];
}

/** For each ShareFetch and ShareAcknowledge request. With `isUncountedClose`, the records that remain at the session's end keep their delivery. */
export function shareWorkerTags(isUncountedClose: boolean = false): UnknownTag[] {
  return isUncountedClose ? [tagOfBytes('shareWorker'), tagOfBytes('uncountedClose')] : [tagOfBytes('shareWorker')];
}

export function recordLocksTag(recordLocks: number): UnknownTag {
  return tagOfInt32('shareWorker', recordLocks);
}

/** The group's limit of locks in a ShareFetch response. Null if the broker supports none of the fields in this file. */
export function recordLocksOf(response: Tagged): number | null {
  return int32OfTag(response, 'shareWorker');
}

/** For a partition of a request. */
export function acknowledgementTags({ uncounted, failures }: AcknowledgementDetails): UnknownTag[] {
  const tags: UnknownTag[] = [];
  const ascending = uncounted.toSorted((one, other) => one.firstOffset - other.firstOffset);
  if (uncounted.length > 0) tags.push(tagOfList('uncountedReleases', ascending, writeRange));
  if (failures.length > 0) tags.push(tagOfList('handlerFailures', failures, writeFailure));
  return tags;
}

/** @throws ProtocolError if a field is malformed */
export function acknowledgementDetailsOf(partition: Tagged): AcknowledgementDetails {
  return {
    uncounted: rangesOfTag(partition, 'uncountedReleases') ?? [],
    failures: listOfTag(partition, 'handlerFailures', readFailure) ?? [],
  };
}

export function refusedRecordsTag(ranges: readonly OffsetRange[]): UnknownTag {
  return tagOfList('refusedRecords', ranges, writeRange);
}

/** Null if an error in this partition of a response applies to all acknowledgements. @throws ProtocolError if the field is malformed */
export function refusedRecordsOf(partition: Tagged): OffsetRange[] | null {
  return rangesOfTag(partition, 'refusedRecords');
}

function tagOfList<Item>(name: TagName, items: readonly Item[], write: (writer: Writer, item: Item) => void): UnknownTag {
  const writer = new Writer(64);
  for (const item of items) write(writer, item);
  return tagOfBytes(name, writer.finish());
}

function listOfTag<Item>(message: Tagged, name: TagName, read: (reader: Reader) => Item): Item[] | null {
  const data = bytesOfTag(message, name);
  if (data === null) return null;
  const items: Item[] = [];
  for (const reader = new Reader(data); reader.remaining > 0;) items.push(read(reader));
  return items;
}

function writeRange(writer: Writer, { firstOffset, lastOffset }: OffsetRange): void {
  writer.writeInt64(firstOffset);
  writer.writeInt64(lastOffset);
}

function rangesOfTag(message: Tagged, name: TagName): OffsetRange[] | null {
  let end = -1;
  return listOfTag(message, name, (reader) => {
    const firstOffset = reader.readInt64();
    const lastOffset = reader.readInt64();
    if (firstOffset <= end || lastOffset < firstOffset)
      throw new ProtocolError('invalid-value', `${name}: the offsets ${firstOffset} to ${lastOffset} are not in ascending order`);
    end = lastOffset;
    return { firstOffset, lastOffset };
  });
}

function writeFailure(writer: Writer, failure: HandlerFailure): void {
  const { offset, attempts, exception, message, stack } = withinLimits(failure);
  writer.writeInt64(offset);
  writer.writeInt32(attempts);
  for (const text of [exception, message, stack]) writer.writeCompactString(text);
}

function readFailure(reader: Reader): HandlerFailure {
  return withinLimits({
    offset: reader.readInt64(),
    attempts: reader.readInt32(),
    exception: reader.readCompactString(),
    message: reader.readCompactString(),
    stack: reader.readCompactString(),
  });
}

function withinLimits({ offset, attempts, exception, message, stack }: HandlerFailure): HandlerFailure {
  return {
    offset,
    attempts,
    exception: cut(exception, MAX_EXCEPTION_BYTES),
    message: cut(message, MAX_MESSAGE_BYTES),
    stack: cut(stack, MAX_STACK_BYTES),
  };
}

/** Keeps whole characters. The result is a new string, because a slice would keep all of a long one in memory. */
function cut(text: string, maxBytes: number): string {
  const bytes = new Uint8Array(Math.min(maxBytes, text.length * 3));
  const { written } = new TextEncoder().encodeInto(text, bytes);
  return new TextDecoder().decode(bytes.subarray(0, written));
}
