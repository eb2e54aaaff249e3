import { Gzip, gzipSync } from 'fflate';
import { crc32 } from '../crc/crc32.js';
import { ProtocolError } from '../protocol-error.js';
import type { Codec } from './codec.js';
import { GZIP_STEP_BYTES } from './encoding.js';
import { inflate } from './inflate.js';
import { OutputBuffer } from './output-buffer.js';

/** Gzip (RFC 1952) in JavaScript, for runtimes without `node:zlib`. */

export const gzip: Codec = {
  id: 1,
  name: 'gzip',
  compress: (bytes, level = -1) => gzipSync(bytes, { level: clampLevel(level), mtime: 0 }),
  decompress(bytes, maxBytes) {
    const output = new OutputBuffer(Math.min(bytes.length * 4, 65_536), maxBytes);
    // A gzip file can have several members. Ignore anything after the last one, like zlib does.
    let at = 0;
    do at = readMember(bytes, at, output);
    while (bytes[at] === 0x1f && bytes[at + 1] === 0x8b);
    return output.result();
  },
};

export function* gzipEncoder(bytes: Uint8Array, output: OutputBuffer, level = -1): Generator<void, void, void> {
  const stream = new Gzip({ level: clampLevel(level), mtime: 0 }, (chunk) => output.append(chunk));
  let at = 0;
  for (; at + GZIP_STEP_BYTES < bytes.length; at += GZIP_STEP_BYTES) {
    stream.push(bytes.subarray(at, at + GZIP_STEP_BYTES));
    yield;
  }
  stream.push(bytes.subarray(at), true);
}

function clampLevel(level: number): 1 | 2 | 3 | 4 | 5 | 6 | 7 | 8 | 9 {
  return (level >= 1 && level <= 9 ? Math.floor(level) : 6) as 6;
}

function readMember(bytes: Uint8Array, start: number, output: OutputBuffer): number {
  const from = output.length;
  const at = inflate(bytes, memberBody(bytes, start), output);
  if (at + 8 > bytes.length) throw new ProtocolError('malformed', 'gzip trailer is incomplete', at);
  if (word32(bytes, at) !== crc32(output.bytes, from, output.length))
    throw new ProtocolError('malformed', 'gzip checksum does not match', at);
  if (word32(bytes, at + 4) !== (output.length - from) >>> 0) throw new ProtocolError('malformed', 'gzip length does not match', at + 4);
  return at + 8;
}

function memberBody(bytes: Uint8Array, start: number): number {
  if (bytes.length < start + 10) throw new ProtocolError('malformed', 'gzip header is incomplete', bytes.length);
  const flags = bytes[start + 3]!;
  if (bytes[start] !== 0x1f || bytes[start + 1] !== 0x8b || bytes[start + 2] !== 8 || (flags & 0xe0) !== 0) {
    throw new ProtocolError('malformed', 'not in gzip format', start);
  }
  let at = start + 10;
  if (flags & 4) at += 2 + ((bytes[at] ?? 0) | ((bytes[at + 1] ?? 0) << 8));
  if (flags & 8) at = bytes.indexOf(0, at) + 1 || bytes.length;
  if (flags & 16) at = bytes.indexOf(0, at) + 1 || bytes.length;
  if (flags & 2) at += 2;
  return at;
}

function word32(bytes: Uint8Array, at: number): number {
  return (bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24)) >>> 0;
}
