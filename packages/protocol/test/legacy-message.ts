/** Builds a message in a format from before Kafka 0.11. */
import { crc32 } from 'node:zlib';

export interface LegacyFields {
  magic: 0 | 1;
  offset?: number;
  attributes?: number;
  timestamp?: number;
  key?: Uint8Array | null;
  value?: Uint8Array | null;
}

export function legacyMessage({ magic, offset = 0, attributes = 0, timestamp = 0, key = null, value = null }: LegacyFields): Uint8Array {
  const body = Buffer.concat([
    Uint8Array.of(magic, attributes),
    magic === 0 ? new Uint8Array(0) : int64(timestamp),
    sized(key),
    sized(value),
  ]);
  return Uint8Array.from(Buffer.concat([int64(offset), int32(4 + body.length), int32(crc32(body) | 0), body]));
}

function sized(bytes: Uint8Array | null): Uint8Array {
  return bytes === null ? int32(-1) : Buffer.concat([int32(bytes.length), bytes]);
}

function int32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(value);
  return bytes;
}

function int64(value: number): Buffer {
  const bytes = Buffer.alloc(8);
  bytes.writeBigInt64BE(BigInt(value));
  return bytes;
}
