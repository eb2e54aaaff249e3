/** The frames of each codec: which damage is refused, and for which reason. */
import { crc32, deflateRawSync, gunzipSync, gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { gzip as portableGzip } from '../src/compression/gzip-portable.ts';
import { codecByName } from '../src/compression/index.ts';

const MAX_BYTES = 1 << 20;
const plain = Buffer.from('a text, and a text that repeats a text');
const gzipHeader = [0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 0];

/** Bits in the order of the stream. A number has its lowest bit first, and a Huffman code its highest. */
function deflated(bits: string): number[] {
  const groups = bits.replaceAll(' ', '').match(/.{1,8}/g)!;
  return [...gzipHeader, ...groups.map((group) => Number.parseInt(group.split('').toReversed().join(''), 2)), 0, 0, 0, 0, 0, 0, 0, 0];
}

const gzipped = [...gzipSync(plain)];
/** The header of a last block with 257 literal codes, one distance code, and the lengths of the codes for 16, 17, 18 and 0. */
const dynamic = (lengths: string): string => `1 01 00000 00000 0000 ${lengths}`;
const ZEROS_138 = '1 1111111';

test.each<[string, number[]]>([
  ['gzip header is incomplete', gzipped.slice(0, 9)],
  ['not in gzip format', gzipped.with(0, 0)],
  ['not in gzip format', gzipped.with(1, 0)],
  ['not in gzip format', gzipped.with(2, 7)],
  ['not in gzip format', gzipped.with(3, 0x20)],
  ['gzip trailer is incomplete', gzipped.slice(0, -1)],
  ['gzip checksum does not match', gzipped.with(-8, gzipped.at(-8)! ^ 1)],
  ['gzip length does not match', gzipped.with(-4, 1)],
  ['deflate stream is incomplete', gzipped.slice(0, 12)],
  ['deflate block has an unknown type', deflated('1 11')],
  ['deflate stored length is damaged', [...gzipHeader, 1, 1, 0, 0, 0, 65]],
  ['deflate stored block is incomplete', [...gzipHeader, 1, 2, 0, 0xfd, 0xff, 65]],
  ['deflate has too many codes', deflated('1 01 01111 00000 0000')],
  ['deflate has too many codes', deflated('1 01 00000 01111 0000')],
  ['code length code is over-subscribed', deflated(dynamic('100 100 100 000'))],
  ['repeats a length before the first one', deflated(`${dynamic('100 000 100 000')} 0`)],
  ['repeats a length too often', deflated(`${dynamic('100 000 100 000')} ${ZEROS_138} ${ZEROS_138}`)],
  ['has no end code', deflated(`${dynamic('100 000 100 000')} ${ZEROS_138} 1 1011011`)],
  ['unknown length code', deflated('1 10 11000110')],
  ['deflate distance is too far back', deflated('1 10 0000001 00000')],
  ['deflate distance is too far back', [...gzipped, ...deflated('1 10 0000001 00000')]],
])('gzip without zlib refuses what zlib refuses: %s', (message, bytes) => {
  expect(() => gunzipSync(Uint8Array.from(bytes))).toThrow();
  expect(() => portableGzip.decompress(Uint8Array.from(bytes), MAX_BYTES)).toThrow(message);
});

test('gzip without zlib skips the extra field, the name and the comment of a header', () => {
  const trailer = Buffer.alloc(8);
  trailer.writeUInt32LE(crc32(plain));
  trailer.writeUInt32LE(plain.length, 4);
  const header = [...gzipHeader.with(3, 4 | 8 | 16), 2, 0, 0, 0, ...Buffer.from('name\0comment\0')];
  const bytes = Buffer.concat([Uint8Array.from(header), deflateRawSync(plain), trailer]);
  expect(gunzipSync(bytes)).toEqual(plain);
  expect(Buffer.from(portableGzip.decompress(bytes, MAX_BYTES))).toEqual(plain);
});

const lz4 = [...codecByName('lz4')!.compress(plain)];
const lz4Header = lz4.slice(0, 7);
const xerialHeader = [...codecByName('snappy')!.compress(plain)].slice(0, 16);
const zstdMagic = [0x28, 0xb5, 0x2f, 0xfd];

test.each<['lz4' | 'snappy' | 'zstd', string, number[]]>([
  ['lz4', 'frame header is incomplete', lz4.slice(0, 3)],
  ['lz4', 'frame header is incomplete', lz4Header.with(4, 0x68)],
  ['lz4', 'not an lz4 frame', lz4.with(0, 0)],
  ['lz4', 'unsupported flags', lz4.with(4, 0x20)],
  ['lz4', 'unsupported flags', lz4.with(4, 0x61)],
  ['lz4', 'unsupported flags', lz4.with(5, 0x30)],
  ['lz4', 'block of 65537 bytes is too large', [...lz4Header, 1, 0, 1, 0]],
  ['lz4', 'block of 2 bytes is incomplete', [...lz4Header, 2, 0, 0, 0x80, 65]],
  ['lz4', 'lz4 frame is incomplete', lz4.slice(0, -1)],
  ['snappy', 'stream is empty', []],
  ['snappy', 'header is incomplete', xerialHeader.slice(0, 12)],
  ['snappy', 'block length is incomplete', [...xerialHeader, 0, 0, 0]],
  ['snappy', 'block of 5 bytes is incomplete', [...xerialHeader, 0, 0, 0, 5, 0]],
  ['snappy', 'block has no length', [0x80]],
  ['snappy', 'block has no length', [0x80, 0x80, 0x80, 0x80, 0x80, 0]],
  ['snappy', 'block cannot hold 127 bytes', [127, 0, 65]],
  ['snappy', 'block declares 2 bytes but has 1', [2, 0, 65]],
  ['zstd', 'not a zstd frame', [1, 2, 3, 4]],
  ['zstd', 'frame is incomplete', [0x50, 0x2a, 0x4d, 0x18, 1, 0, 0, 0]],
  ['zstd', 'frame is incomplete', [...zstdMagic, 0x20, 2, 0x11, 0, 0, 65]],
  ['zstd', 'frame is incomplete', [...zstdMagic, 0x24, 0, 1, 0, 0]],
  ['zstd', 'frame is incomplete', [...zstdMagic, 0x20, 1, 0x0b, 0, 0]],
  ['zstd', 'reserved bit', [...zstdMagic, 0x28, 0, 1, 0, 0]],
  ['zstd', 'needs a dictionary', [...zstdMagic, 0x21, 7, 0, 1, 0, 0]],
  ['zstd', 'window of 268435456 bytes is too large', [...zstdMagic, 0, 18 << 3, 1, 0, 0]],
  ['zstd', 'block header is damaged', [...zstdMagic, 0x20, 0, 7, 0, 0]],
])('%s refuses a stream: %s', (name, message, bytes) => {
  expect(() => codecByName(name)!.decompress(Uint8Array.from(bytes), MAX_BYTES)).toThrow(message);
});

test.each(['lz4', 'snappy', 'zstd'] as const)('%s names the limit, and no damage, if a stream is one byte too large', (name) => {
  const codec = codecByName(name)!;
  const bytes = codec.compress(new Uint8Array(1_000).fill(1, 500));
  expect(codec.decompress(bytes, 1_000)).toHaveLength(1_000);
  expect(() => codec.decompress(bytes, 999)).toThrow('decompresses to more than 999 bytes');
});
