/** Records that the processors of an application make themselves. */
import { valueText } from '@millrace/config/options';
import { isDate } from '@millrace/platform/value-kinds';
import { textOf } from '../failures/held-bytes.js';
import type { RecordContext, StoredRecord, StreamRecord } from '../processor.js';

export function isComplete({ key, timestamp, headers }: StreamRecord): boolean {
  return key !== undefined && Number.isSafeInteger(timestamp) && Array.isArray(headers);
}

/** For the results of key selectors that have no key: whether the selector has returned null, and not undefined. */
export const chosenNullKeys: WeakMap<StreamRecord, boolean> = new WeakMap();

/** A record with the key that a function of the application has returned. With null, operators that need a key skip it, and with undefined they fail. */
export function withSelectedKey<K, V>(key: K | undefined, value: V, { timestamp, headers }: StreamRecord): StreamRecord<K, V> {
  const record = { key: key ?? (null as K), value, timestamp, headers };
  if (record.key === null) chosenNullKeys.set(record, key === null);
  return record;
}

/** Whether this is what one table passes to the next. */
export function isChange(value: unknown): boolean {
  return typeof value === 'object' && value !== null && 'isLatest' in value && 'newValue' in value && 'oldValue' in value;
}

/** A missing key is null. Time and headers default to those of the current record, and a time is read as that of an extractor. @throws TypeError */
export function completed(processor: string, record: Partial<StreamRecord>, current: RecordContext): StreamRecord {
  const refusal = (expected: string, given: unknown): TypeError =>
    new TypeError(`forward() of ${processor}: expected ${expected}, got ${valueText(given)}`);
  if (typeof record !== 'object' || !('value' in record)) throw refusal('a record such as { ...record, value }', record);
  const { key = null, value, headers = current.headers } = record;
  const time: unknown = record.timestamp ?? current.timestamp;
  const timestamp = isDate(time) || typeof time === 'number' || typeof time === 'bigint' ? Math.floor(Number(time)) : Number.NaN;
  if (!Number.isSafeInteger(timestamp)) throw refusal('a timestamp in milliseconds since the epoch', time);
  if (!Array.isArray(headers)) throw refusal('headers as a list of { key, value }', headers);
  return { key, value, timestamp, headers };
}

/** A result of a buffer or of a punctuator does not come from the current record, so its dead letter has the result itself. */
export function resultContext(context: RecordContext, key: unknown, value: unknown): RecordContext {
  const bytes = (): ReturnType<StoredRecord['bytes']> => ({
    key: typeof key === 'string' ? Buffer.from(key) : bytesOf(key),
    value: bytesOf(value),
  });
  return { ...context, stored: { timestamp: context.timestamp, headers: context.headers, bytes } };
}

function bytesOf(part: unknown): Uint8Array | null {
  if (part === null || part === undefined) return null;
  return Buffer.from(part instanceof Uint8Array ? part : textOf(part));
}
