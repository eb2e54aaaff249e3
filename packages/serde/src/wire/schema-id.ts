/**
 * The two places for the schema ID of a message:
 *
 *   prefix    00 iiiiiiii indexes payload         the ID in four bytes, most significant byte first
 *   header    01 gggggggg-gggg-gggg-gggg-gggggggggggg indexes     the GUID in sixteen bytes; the value is only the payload
 *
 * Only Protobuf has the indexes. They identify the message type among those of the schema.
 */
import { readMessageIndexes } from '@millrace/schema/internal';
import type { Part } from '@millrace/serialization';

export const PREFIX_LENGTH = 5;
export const GUID_LENGTH = 17;

const headerNames: Readonly<Record<Part, string>> = { key: '__key_schema_id', value: '__value_schema_id' };

export function isSchemaIdHeader(name: string): boolean {
  return name === headerNames.key || name === headerNames.value;
}

export function schemaIdHeader(part: Part): string {
  return headerNames[part];
}

/** Writes the prefix of five bytes. */
export function writePrefix(bytes: Uint8Array, id: number): void {
  bytes[0] = 0;
  bytes[1] = id >>> 24;
  bytes[2] = id >>> 16;
  bytes[3] = id >>> 8;
  bytes[4] = id;
}

export function readId(bytes: Uint8Array): number {
  return ((bytes[1] ?? 0) << 24) | ((bytes[2] ?? 0) << 16) | ((bytes[3] ?? 0) << 8) | (bytes[4] ?? 0);
}

/** The value of the header: the GUID, then the indexes. */
export function guidHeader(guid: string, indexes: Uint8Array): Uint8Array {
  const hex = guid.replaceAll('-', '');
  if (!/^[0-9a-f]{32}$/i.test(hex)) throw new TypeError(`expected a GUID, got ${JSON.stringify(guid)}`);
  const bytes = new Uint8Array(GUID_LENGTH + indexes.length);
  bytes[0] = 1;
  for (let i = 0; i < 16; i++) bytes[i + 1] = Number.parseInt(hex.slice(2 * i, 2 * i + 2), 16);
  bytes.set(indexes, GUID_LENGTH);
  return bytes;
}

export function readGuid(bytes: Uint8Array): string {
  let hex = '';
  for (let i = 1; i < GUID_LENGTH; i++) hex += (bytes[i] ?? 0).toString(16).padStart(2, '0');
  return [hex.slice(0, 8), hex.slice(8, 12), hex.slice(12, 16), hex.slice(16, 20), hex.slice(20)].join('-');
}

/** @throws RangeError for bytes that are not message indexes */
export function readIndexes(bytes: Uint8Array, start: number): { readonly indexes: readonly number[]; readonly end: number } {
  const read = readMessageIndexes(bytes, start);
  if (read === undefined) throw new RangeError('expected message indexes after the schema ID');
  return read;
}
