import { JsonNumber, jsonText } from '@millrace/text';
import type { Data } from './schema.js';

/** A value as text: numbers and strings as they are, bytes as base64, arrays, maps and structs as JSON. */
export function textOf(value: Data): string {
  if (value === null) return 'null';
  if (typeof value !== 'object') return String(value);
  if (value instanceof Date) return value.toISOString();
  return value instanceof Uint8Array ? Buffer.from(value).toString('base64') : jsonText(plain(value));
}

function plain(value: Data): unknown {
  // JSON would turn them into null.
  if (typeof value === 'number' && !Number.isFinite(value)) return String(value);
  if (typeof value !== 'object' || value === null || value instanceof JsonNumber) return value;
  if (value instanceof Date || value instanceof Uint8Array) return textOf(value);
  if (Array.isArray(value)) return (value as readonly Data[]).map(plain);
  const entries: Iterable<readonly [Data, Data]> = value instanceof Map ? (value as ReadonlyMap<Data, Data>) : Object.entries(value);
  return Object.fromEntries(Array.from(entries, ([key, member]) => [textOf(key), plain(member)]));
}
