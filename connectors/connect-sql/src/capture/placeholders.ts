/** What stands for a large value that an update did not change, so that the database did not log it. */
import { createHash } from 'node:crypto';
import type { Data, Schema } from '@millrace/connect';

/** Null if the schema has no value that consumers would recognize. */
export function placeholderOf(schema: Schema, setting: string): Data {
  const bytes = setting.startsWith('hex:') ? Buffer.from(setting.slice(4), 'hex') : Buffer.from(setting);
  const text = bytes.toString();
  if (schema.type === 'string') return text;
  if (schema.type === 'bytes' && schema.name === null) return bytes;
  if (schema.type === 'map') return { [text]: text };
  const element = schema.valueSchema;
  if (element === null) return null;
  if (element.name === 'io.debezium.data.Uuid') return [uuidOf(bytes)];
  if (element.name === null && (element.type === 'int32' || element.type === 'int64')) return [...new Int8Array(bytes)];
  const one = element.type === 'map' ? null : placeholderOf(element, setting);
  return one === null ? null : [one];
}

/** A UUID of version 3 without a namespace. */
function uuidOf(bytes: Buffer): string {
  const hash = createHash('md5').update(bytes).digest();
  hash[6] = (hash[6]! & 0x0f) | 0x30;
  hash[8] = (hash[8]! & 0x3f) | 0x80;
  return uuidText(hash);
}

export function uuidText(bytes: Uint8Array): string {
  return Buffer.from(bytes)
    .toString('hex')
    .replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}
