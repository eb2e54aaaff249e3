import { describe, expect, test } from 'vitest';
import { metadataRequest } from '../src/generated/metadata.js';
import { responseHeader } from '../src/generated/headers.js';
import { ProtocolError } from '../src/protocol-error.js';
import { Reader } from '../src/reader.js';

const bytes = (...values: number[]): Reader => new Reader(Uint8Array.from(values));

describe('Reader', () => {
  test('returns views, not copies', () => {
    const buffer = Uint8Array.of(0, 0, 0, 2, 7, 8, 9);
    const view = new Reader(buffer).readBytes();
    expect([view.buffer, view.byteOffset, view.length]).toEqual([buffer.buffer, 4, 2]);
  });

  test('stops at its limit, not at the end of the buffer', () => {
    const reader = new Reader(new Uint8Array(8), 2, 5);
    expect(reader.readInt16()).toBe(0);
    expect(() => reader.readInt16()).toThrow('at byte 4: needs 2 bytes, but only 1 are left');
    expect(reader.offset).toBe(4);
  });

  test('knows its longest string, by which the broker limits requests', () => {
    const reader = bytes(...[40, 50, 45].flatMap((length) => [0, length, ...Array.from({ length }, () => 0x61)]));
    const longest = [1, 2, 3].map(() => [reader.readString().length, reader.longestText]);
    expect(longest).toEqual([
      [40, 40],
      [50, 50],
      [45, 50],
    ]);
  });

  test('reads varints of up to five bytes', () => {
    expect(bytes(0xff, 0xff, 0xff, 0xff, 0x0f).readUnsignedVarint()).toBe(0xffff_ffff);
    expect(() => bytes(0xff, 0xff, 0xff, 0xff, 0xff, 0x01).readUnsignedVarint()).toThrow('varint is longer than 5 bytes');
    expect(() => bytes(0x80).readUnsignedVarint()).toThrow(ProtocolError);
  });

  test('keeps a byte order mark and replaces invalid UTF-8', () => {
    expect(bytes(0, 4, 0xef, 0xbb, 0xbf, 0x61).readString()).toBe('\ufeffa');
    expect(bytes(0, 2, 0xff, 0x61).readString()).toBe('\ufffda');
  });

  test('tells short texts apart that have the same hash, or begin alike', () => {
    const read = (text: string): string => bytes(0, text.length, ...new TextEncoder().encode(text)).readString();
    const texts = ['Aa', 'BB', 'Aa', '', '\0', '\0\0', '', 'BB'];
    expect(texts.map(read)).toEqual(texts);
  });

  test.each([
    ['string', () => bytes(0xff, 0xff).readString()],
    ['compact string', () => bytes(0).readCompactString()],
    ['bytes', () => bytes(0xff, 0xff, 0xff, 0xff).readBytes()],
    ['array', () => bytes(0xff, 0xff, 0xff, 0xff).readArrayLength(1)],
  ])('refuses null for a %s that may not be null', (_type, read) => {
    expect(read).toThrow('must not be null');
  });

  test('refuses an array that is longer than the frame before it allocates memory', () => {
    const frame = Uint8Array.of(0x7f, 0xff, 0xff, 0xff, 0, 0);
    expect(() => metadataRequest.decode(new Reader(frame), 4)).toThrow(
      'MetadataRequest.topics at byte 4: 2147483647 elements cannot fit into the 2 remaining bytes',
    );
  });

  test('limits the elements of all arrays together', () => {
    const frame = Uint8Array.of(0, 0, 0, 3, 0, 0, 0, 0, 0, 0);
    expect(metadataRequest.decode(new Reader(frame, 0, frame.length, 3), 0).topics).toHaveLength(3);
    expect(() => metadataRequest.decode(new Reader(frame, 0, frame.length, 2), 0)).toThrow(
      'MetadataRequest.topics at byte 4: too many array elements in one message',
    );
  });

  test('copies the data of an unknown tag, because a client may reuse the buffer', () => {
    const frame = Buffer.of(0, 0, 0, 1, 1, 9, 1, 42);
    const { unknownTags } = responseHeader.decode(new Reader(frame), 1);
    frame.fill(0);
    expect(unknownTags).toEqual([{ tag: 9, data: Uint8Array.of(42) }]);
  });

  test('keeps unknown tags up to a limit', () => {
    const header = (tags: number): Reader => bytes(0, 0, 0, 1, (tags & 0x7f) | 0x80, tags >> 7, ...new Uint8Array(tags * 2));
    expect(responseHeader.decode(header(10_000), 1).unknownTags?.length).toBe(10_000);
    expect(() => responseHeader.decode(header(10_001), 1)).toThrow(
      'ResponseHeader.unknownTags at byte 20008: more than 10000 unknown tags',
    );
  });
});
