import { caseCount, seeds } from '@millrace/tests/settings/seeds.js';
import fc from 'fast-check';
import { describe, expect, test, vi } from 'vitest';
import { forValidation } from '../src/compression/decoding.ts';
import { atOnce, encode } from '../src/compression/encoding.ts';
import { gzip as portableGzip, gzipEncoder as portableGzipEncoder } from '../src/compression/gzip-portable.ts';
import { type Codec, codecById, codecByName, compressInSteps, registerCodec } from '../src/compression/index.ts';
import * as kernels from '../src/compression/kernels/index.ts';
import { Workspace } from '../src/compression/workspace.ts';
import { xxhash32 } from '../src/compression/xxhash32.ts';
import { ProtocolError } from '../src/protocol-error.ts';
import { contentOf, Dice, legalLz4, legalSnappy } from './legal-streams.ts';

const MAX_BYTES = 2 << 20;
const codecs: [string, Codec][] = [
  ...[0, 1, 2, 3, 4].map((id): [string, Codec] => [codecById(id).name, codecById(id)]),
  ['portable gzip', portableGzip],
];
const compressing = codecs.filter(([name]) => name !== 'none');

// Compressible bytes: runs, repeats and noise in turn.
const bytes = fc
  .array(fc.tuple(fc.uint8Array({ maxLength: 300 }), fc.integer({ min: 1, max: 200 })), { maxLength: 12 })
  .map((parts) => new Uint8Array(Buffer.concat(parts.flatMap(([part, times]) => Array(times).fill(part)))));

const errorOf = (action: () => unknown): unknown => {
  try {
    action();
  } catch (error) {
    return error;
  }
  return undefined;
};

describe.each(codecs)('%s', (_name, codec) => {
  test('decompresses to the original bytes', () => {
    fc.assert(
      fc.property(bytes, (input) => Buffer.from(codec.decompress(codec.compress(input), MAX_BYTES)).equals(input)),
      { numRuns: caseCount({ short: 60, full: 1_000 }) },
    );
  });

  test('accepts output of exactly the limit and refuses one more byte', () => {
    const packed = codec.compress(new Uint8Array(200_000));
    expect(codec.decompress(packed, 200_000)).toHaveLength(200_000);
    expect(errorOf(() => codec.decompress(packed, 199_999))).toBeInstanceOf(ProtocolError);
  });
});

describe.each(compressing)('%s', (_name, codec) => {
  test('refuses a small input that decompresses to a huge output', () => {
    const bomb = codec.compress(new Uint8Array(16 << 20));
    expect(bomb.length).toBeLessThan(4 << 20);
    expect(errorOf(() => codec.decompress(bomb, MAX_BYTES))).toBeInstanceOf(ProtocolError);
  });

  test('refuses incompressible bytes beyond the limit', () => {
    const dice = new Dice(1);
    const packed = codec.compress(Uint8Array.from({ length: 1_000 }, () => dice.below(256)));
    expect(codec.decompress(packed, 1_000)).toHaveLength(1_000);
    expect(errorOf(() => codec.decompress(packed, 999))).toBeInstanceOf(ProtocolError);
  });

  test('refuses incomplete data', () => {
    const packed = codec.compress(Uint8Array.from({ length: 3000 }, (_, at) => (at * at) >>> 5));
    for (let length = 1; length < packed.length; length += 13) {
      expect([length, errorOf(() => codec.decompress(packed.subarray(0, length), MAX_BYTES))]).toEqual([length, expect.any(ProtocolError)]);
    }
  });
});

test.each([
  ['snappy', legalSnappy],
  ['lz4', legalLz4],
])('reads every legal form of %s in WebAssembly', (name, legal) => {
  for (const seed of seeds({ short: 30, full: 5000 })) {
    const { stream, content } = legal(new Dice(seed));
    expect(content.equals(codecByName(name)!.decompress(stream, content.length)), `seed ${seed}`).toBe(true);
  }
  expect(Workspace.shared().kernels.decodeLz4).not.toBe(kernels.decodeLz4);
});

test('compresses in steps of at most 128 KiB, while other streams are compressed and decompressed', () => {
  for (const seed of seeds({ short: 2, full: 200 })) {
    const dice = new Dice(seed);
    const jobs = [1, 2, 3, 4, 4, 4].map((id) => {
      const content = contentOf(dice, 300_000 + dice.below(id === 4 ? 1_200_000 : 1000));
      return { id, content, steps: compressInSteps(id, content, dice.pick([undefined, 4])), count: 0 };
    });
    while (jobs.length > 0) {
      const job = dice.pick(jobs);
      const step = job.steps.next();
      job.count++;
      if (step.done !== true) continue;
      expect(job.content.equals(codecById(job.id).decompress(step.value, MAX_BYTES)), `seed ${seed}`).toBe(true);
      expect(job.count).toBeGreaterThanOrEqual(job.content.length / 131_072);
      jobs.splice(jobs.indexOf(job), 1);
    }
  }
});

test.each([0, 65_536, 200_000])('zlib reads %i bytes that portable gzip has compressed in steps', (length) => {
  const content = contentOf(new Dice(1), length);
  expect(content.equals(codecById(1).decompress(atOnce(encode(portableGzipEncoder, content)), MAX_BYTES))).toBe(true);
});

test("both gzip implementations read the other's output", () => {
  const text = new TextEncoder().encode('to be or not to be, that is the question. '.repeat(500));
  const platform = codecById(1);
  expect(platform).not.toBe(portableGzip);
  for (const level of [1, 6, 9]) {
    expect(Buffer.from(portableGzip.decompress(platform.compress(text, level), MAX_BYTES)).equals(text)).toBe(true);
    expect(Buffer.from(platform.decompress(portableGzip.compress(text, level), MAX_BYTES)).equals(text)).toBe(true);
  }
});

test.each([-2, 0, 10])('gzip uses its default instead of level %i, with and without zlib', (level) => {
  const text = new TextEncoder().encode('orders '.repeat(100));
  for (const codec of [codecById(1), portableGzip]) expect(codec.compress(text, level)).toEqual(codec.compress(text));
});

test('reads all members of a gzip stream, although its end declares only the size of the last one', () => {
  const gzip = codecById(1);
  const members = [new Uint8Array(100_000).fill(1), Uint8Array.of(2)];
  const stream = Buffer.concat(members.map((member) => gzip.compress(member)));
  expect(Buffer.concat(members).equals(gzip.decompress(stream, MAX_BYTES))).toBe(true);
});

test.each([
  ['a true size', []],
  ['a false size after its end', [...new Uint8Array(10_000), 0xff, 0xff, 0xff, 0xff]],
])('a small result of gzip with %s keeps no other memory', (_name, trailer) => {
  const gzip = codecById(1);
  const result = gzip.decompress(Uint8Array.from([...gzip.compress(Uint8Array.of(1, 2, 3)), ...trailer]), MAX_BYTES);
  expect([...new Uint8Array(result.buffer).subarray(0, 4)]).toEqual([1, 2, 3]);
});

test('reads snappy without framing', () => {
  // A literal of 5 bytes, and a copy of 5 bytes from 5 bytes back.
  expect(
    Buffer.from(codecById(2).decompress(Uint8Array.of(10, 4 << 2, 104, 101, 108, 108, 111, ((5 - 4) << 2) | 1, 5), 100)).toString(),
  ).toBe('hellohello');
});

test('reads lz4 with checksums and content size, and refuses a wrong checksum', () => {
  const descriptor = Uint8Array.of(0x7c, 0x40, 3, 0, 0, 0, 0, 0, 0, 0);
  const word = (value: number): number[] => [value & 255, (value >>> 8) & 255, (value >>> 16) & 255, value >>> 24];
  const content = Uint8Array.of(97, 98, 99);
  const frame = Uint8Array.of(
    4,
    0x22,
    0x4d,
    0x18,
    ...descriptor,
    (xxhash32(descriptor) >>> 8) & 255,
    ...word(0x8000_0003),
    ...content,
    ...word(xxhash32(content)),
    0,
    0,
    0,
    0,
    ...word(xxhash32(content)),
  );
  expect(Buffer.from(codecById(3).decompress(frame, 100)).toString()).toBe('abc');
  frame[frame.length - 1]! ^= 1;
  expect(errorOf(() => codecById(3).decompress(frame, 100))).toBeInstanceOf(ProtocolError);
});

test('xxHash32 returns the values of its specification', () => {
  expect(xxhash32(new Uint8Array(0))).toBe(0x02cc5d05);
  expect(xxhash32(new TextEncoder().encode('abc'))).toBe(0x32d153ff);
  expect(xxhash32(new TextEncoder().encode('Nobody inspects the spammish repetition'))).toBe(0xe2293b2f);
});

test('registerCodec replaces a codec, and codecById refuses an unknown one', () => {
  const before = codecById(3);
  registerCodec({ ...before, compress: () => Uint8Array.of(1) });
  expect(codecById(3).compress(Uint8Array.of(5))).toEqual(Uint8Array.of(1));
  registerCodec(before);
  expect(codecByName('lz4')).toBe(before);
  expect(codecByName('brotli')).toBeUndefined();
  expect(errorOf(() => codecById(5))).toBeInstanceOf(ProtocolError);
});

test.each([1, 8, 17])('lz4 at level %i restores repetitive, random and short inputs', (level) => {
  const lz4 = codecByName('lz4')!;
  const inputs = [0, 12, 13, 300, 65_536, 70_000].flatMap((length) =>
    [1, 3, 256].map((symbols) => Uint8Array.from({ length }, (_, index) => (Math.imul(index * index + 1, 0x9e3779b1) >>> 13) % symbols)),
  );
  for (const input of inputs) expect(Buffer.from(lz4.decompress(lz4.compress(input, level), input.length)).equals(input)).toBe(true);
});

describe.each(['snappy', 'lz4', 'zstd'])('%s in WebAssembly', (name) => {
  const codec = codecByName(name)!;
  const outcomeOf = (one: Codec, packed: Uint8Array, memory?: Uint8Array): string => {
    try {
      return Buffer.from(one.decompress(packed, MAX_BYTES, memory)).toString('base64');
    } catch (error) {
      return String(error);
    }
  };

  /** New modules, whose workspace finds no WebAssembly. */
  async function inJavaScript(): Promise<Codec> {
    vi.resetModules();
    const { codecByName: byName } = await import('../src/compression/index.ts');
    vi.stubGlobal('WebAssembly', undefined);
    byName('lz4')!.decompress(codecByName('lz4')!.compress(new Uint8Array(100)), 100);
    vi.unstubAllGlobals();
    return byName(name)!;
  }

  test('returns what the decoder in JavaScript returns, with its own memory or that of the caller', async () => {
    const plain = await inJavaScript();
    const memory = new Uint8Array(20_000);
    const changes = fc.array(fc.tuple(fc.nat(), fc.nat(255)), { maxLength: 2 });
    fc.assert(
      fc.property(bytes, changes, (input, damage) => {
        const packed = codec.compress(input);
        if (!Buffer.from(packed).equals(plain.compress(input))) return false;
        for (const [at, byte] of damage) packed[at % packed.length] = byte;
        const expected = outcomeOf(plain, packed);
        return outcomeOf(codec, packed) === expected && outcomeOf(codec, packed, memory) === expected;
      }),
      { numRuns: caseCount({ short: 100, full: 2_000 }) },
    );
  });

  if (name === 'zstd')
    test.each([0xc0, 0x30, 0x0c])('refuses a first block that repeats an earlier table (modes %i)', async (modes) => {
      // One literal, one sequence, the modes of the three tables, and the bits of the sequence.
      const block = [8, 65, 1, modes, 0, 0, 2];
      const frame = Uint8Array.of(0x28, 0xb5, 0x2f, 0xfd, 0, 0, (block.length << 3) | 5, 0, 0, ...block);
      for (const one of [codec, await inJavaScript()]) expect(outcomeOf(one, frame)).toContain('a table of codes is invalid or missing');
    });

  // Few symbols make zstd use Huffman codes, and higher levels search longer for matches.
  test.each([undefined, 9, 17])('writes and reads the same bytes as in JavaScript at level %s, also after damage', async (level) => {
    const plain = await inJavaScript();
    const differing = seeds({ short: 12, full: 500 }).filter((seed) => {
      const dice = new Dice(seed);
      const content = contentOf(dice, 1 + dice.below(12_000));
      const packed = codec.compress(content, level);
      if (!Buffer.from(packed).equals(plain.compress(content, level))) return true;
      if (!content.equals(plain.decompress(packed, MAX_BYTES))) return true;
      const damaged = Array.from({ length: 12 }, () => Uint8Array.from(packed).with(dice.size(packed.length) - 1, dice.below(256)));
      return damaged.some((one) => outcomeOf(codec, one) !== outcomeOf(plain, one));
    });
    expect(differing).toEqual([]);
  });

  test('keeps a result that outgrows the workspace, in JavaScript too', async () => {
    const large = Buffer.alloc(20 << 20, 'a period of 20 bytes');
    const packed = codec.compress(large);
    for (const one of [codec, await inJavaScript()]) {
      const result = one.decompress(packed, large.length);
      expect(one.decompress(one.compress(new Uint8Array(MAX_BYTES)), MAX_BYTES)).toHaveLength(MAX_BYTES);
      expect(large.equals(result)).toBe(true);
    }
  });
});

test('the decoders of blocks copy overlapping matches, and refuse damaged blocks', () => {
  const decode = (format: 'lz4' | 'snappy', ...block: number[]) => {
    const stream =
      format === 'snappy' ? [8, ...block] : [4, 0x22, 0x4d, 0x18, 0x60, 0x40, 0x82, block.length, 0, 0, 0, ...block, 0, 0, 0, 0];
    const read = () => codecByName(format)!.decompress(Uint8Array.from(stream), 100).join('');
    return errorOf(read) instanceof ProtocolError ? undefined : read();
  };
  expect(decode('lz4', 0x21, 1, 2, 2, 0, 0x10, 3)).toBe('12121213');
  expect(decode('snappy', 0x04, 1, 2, 0x05, 2, 0x00, 3)).toBe('12121213');
  expect([decode('lz4', 0x21, 1, 2, 3, 0, 0x10, 3), decode('lz4', 0x21, 1, 2, 2, 0), decode('lz4', 0x30, 1, 2)]).toEqual([
    undefined,
    undefined,
    undefined,
  ]);
  expect([decode('snappy', 0x04, 1, 2, 0x05, 0), decode('snappy', 0x04, 1, 2, 0x05), decode('snappy', 0x08, 1, 2)]).toEqual([
    undefined,
    undefined,
    undefined,
  ]);
});

describe('zstd', () => {
  const zstd = codecByName('zstd')!;
  const hex = (...parts: string[]): Uint8Array => Uint8Array.from(Buffer.from(parts.join(''), 'hex'));
  /** The letter a, with a checksum. */
  const letter = '28b52ffd0458090000615b6e8ca9';

  test('reads several frames, also empty and skippable ones', () => {
    const frames = hex(letter, '28b52ffd2000010000', '502a4d1801000000ff', letter);
    expect(Buffer.from(zstd.decompress(frames, MAX_BYTES)).toString()).toBe('aa');
  });

  test('reads a match from 100 MiB back in the largest window', () => {
    // abc, 800 blocks of zeros, and one sequence of 3 bytes whose offset is 2^26 + 0x2400006.
    const frame = hex('28b52ffd0088', '180000616263', '02001000'.repeat(800), '550000', '000154001a00', '06004006');
    const content = zstd.decompress(frame, 128 << 20, forValidation);
    expect([content.length, ...content.subarray(-4)]).toEqual([(100 << 20) + 6, 0, 97, 98, 99]);
  });

  test.each([
    ['content size', hex('28b52ffd2002', '09000061'), 1, 'declares 2 bytes but has 1'],
    ['window', hex('28b52ffd0000', '03400061'), 2048, 'block header is damaged'],
  ])('reads a stored frame with a false %s, but refuses a new one', (_name, frame, length, reason) => {
    expect(zstd.decompress(frame, MAX_BYTES)).toEqual(new Uint8Array(length).fill(0x61));
    expect(() => zstd.decompress(frame, MAX_BYTES, forValidation)).toThrow(reason);
  });

  test('refuses a new single-segment frame whose block is larger than its content', () => {
    // A compressed block of three bytes: one literal and no sequences.
    const frame = hex('28b52ffd2001', '1d0000', '086100');
    expect(zstd.decompress(frame, MAX_BYTES)).toEqual(Uint8Array.of(0x61));
    expect(() => zstd.decompress(frame, MAX_BYTES, forValidation)).toThrow('block header is damaged');
  });

  test.each([
    ['00', 1024],
    ['01', 1152],
    ['07', 1920],
    ['0b', 2816],
  ])('with the window descriptor %s accepts a new block of at most %i bytes', (descriptor, windowBytes) => {
    const run = (size: number): Uint8Array => Uint8Array.of(...hex('28b52ffd00', descriptor), (size << 3) | 3, size >> 5, 0, 0x61);
    expect(zstd.decompress(run(windowBytes), MAX_BYTES, forValidation)).toHaveLength(windowBytes);
    expect(() => zstd.decompress(run(windowBytes + 1), MAX_BYTES, forValidation)).toThrow('block header is damaged');
  });

  test.each([
    ['a wrong checksum', hex(letter.slice(0, -2), '00')],
    ['a block of more than 128 KiB', hex('28b52ffd0038', '08000041', 'a50100', '001454000234', '00'.repeat(45), '01')],
  ])('refuses %s, and then reads the next stream', (_name, frames) => {
    expect(() => zstd.decompress(frames, MAX_BYTES)).toThrow('zstd block is damaged');
    expect(zstd.decompress(hex(letter), MAX_BYTES)).toEqual(Uint8Array.of(0x61));
  });
});
