import { headerNameBytes } from './header-names.js';
import { varintSize, varlongSize } from './varint.js';

/** A record header: a name and a value, which can be null. */
export interface RecordHeader {
  readonly key: string;
  readonly value: Uint8Array | null;
}

// Maximum size of the length, attributes, deltas and the three other lengths.
const MAX_RECORD_OVERHEAD = 21;

/** Size of a record without its length field. */
export function recordBodySize(
  timestampDelta: number,
  offsetDelta: number,
  key: Uint8Array | null,
  value: Uint8Array | null,
  headers: readonly RecordHeader[],
): number {
  let size = 1 + varlongSize(timestampDelta) + varintSize(offsetDelta) + bytesSize(key) + bytesSize(value) + varintSize(headers.length);
  for (let i = 0; i < headers.length; i++) size += headerSize(headers[i]!);
  return size;
}

/** Maximum size of the record in any batch. Producers use it to see whether it fits. */
export function encodeRecordSize(key: Uint8Array | null, value: Uint8Array | null, headers: readonly RecordHeader[] = []): number {
  return MAX_RECORD_OVERHEAD + recordBodySize(0, 0, key, value, headers);
}

function headerSize(header: RecordHeader): number {
  return bytesSize(headerNameBytes(header.key)) + bytesSize(header.value);
}

function bytesSize(bytes: Uint8Array | null): number {
  return bytes === null ? 1 : varintSize(bytes.length) + bytes.length;
}
