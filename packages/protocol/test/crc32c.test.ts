import { readFileSync } from 'node:fs';
import { expect, onTestFinished, test, vi } from 'vitest';
import { assembleCrc32c } from '../scripts/crc32c-wasm.ts';
import { advanceCrc32cByTable } from '../src/crc/crc32c-table.ts';
import { crc32cModule } from '../src/crc/crc32c-wasm-bytes.ts';
import { CHUNK_BYTES, FAR_BYTES, LOOK_AHEAD_BYTES } from '../src/crc/crc32c-wasm-memory.ts';
import { Crc32cWasm } from '../src/crc/crc32c-wasm.ts';
import { crc32c } from '../src/crc/crc32c.ts';

const known = JSON.parse(readFileSync(new URL('data/crc32c.json', import.meta.url), 'utf8')) as { data: string; crc32c: number }[];

const noise = (length: number): Uint8Array => {
  let state = 0x9e3779b9;
  return Uint8Array.from({ length }, () => (state = (Math.imul(state, 1664525) + 1013904223) >>> 0) >>> 24);
};

test('returns the known checksums before and after it has loaded WebAssembly, which a few records do not need', async () => {
  // Other tests of this process have used the module.
  const { crc32c: fresh } = await import('../src/crc/crc32c.ts?fresh' as string);
  const load = vi.spyOn(Crc32cWasm, 'load');
  onTestFinished(() => load.mockRestore());
  const bytes = noise(100_000);
  fresh(bytes, 0, 300);
  expect(load).not.toHaveBeenCalled();
  expect(known.length).toBeGreaterThan(20);
  for (const { data, crc32c: expected } of known) expect(fresh(Buffer.from(data, 'hex'))).toBe(expected);
  expect(fresh(bytes, 3, bytes.length, 7)).toBe(~advanceCrc32cByTable(~7, bytes, 3, bytes.length) >>> 0);
  for (const { data, crc32c: expected } of known) expect(fresh(Buffer.from(data, 'hex'))).toBe(expected);
  expect(load).toHaveBeenCalledOnce();
});

test('SIMD and tables give the same result for every length around a boundary and every alignment', () => {
  const wasm = Crc32cWasm.load()!;
  const bytes = noise(300_000);
  const around = (length: number): number[] => Array.from({ length: 160 }, (_, index) => length - 80 + index);
  const boundaries = [FAR_BYTES, CHUNK_BYTES, CHUNK_BYTES + LOOK_AHEAD_BYTES, 3 * CHUNK_BYTES + LOOK_AHEAD_BYTES];
  // The short ones come last, so that they meet what the long ones have left in the memory.
  const lengths = [300_000 - 7, ...boundaries.flatMap(around), ...Array.from({ length: 1200 }, (_, index) => index + 4)];
  for (const length of lengths) {
    const [start, register] = [length % 7, Math.imul(length, 0x9e3779b9)];
    const expected = advanceCrc32cByTable(register, bytes, start, start + length);
    expect([length, wasm.advance(register, bytes, start, start + length)]).toEqual([length, expected]);
  }
});

test('the bytes before a range that reaches the end of its buffer change neither its checksum nor the next one', () => {
  const other = noise(5000);
  for (const length of [300, 5000, CHUNK_BYTES + LOOK_AHEAD_BYTES]) {
    for (let start = 0; start <= 40; start++) {
      const bytes = noise(start + length);
      expect([start, crc32c(bytes, start)]).toEqual([start, ~advanceCrc32cByTable(-1, bytes, start, bytes.length) >>> 0]);
      expect(crc32c(other, 100, 4900)).toBe(~advanceCrc32cByTable(-1, other, 100, 4900) >>> 0);
    }
  }
});

test('checking in pieces gives the checksum of the whole', () => {
  const bytes = noise(10_000);
  for (const cut of [0, 1, 511, 5000, 9999]) expect(crc32c(bytes, cut, bytes.length, crc32c(bytes, 0, cut))).toBe(crc32c(bytes));
});

test('a range that leaves the buffer does not get the bytes of the previous call', () => {
  const after = (previous: Uint8Array): number => {
    crc32c(previous);
    return crc32c(noise(100), 0, 200);
  };
  expect(after(noise(200))).toBe(after(new Uint8Array(200)));
});

test('the committed WebAssembly module is up to date', () => {
  expect([...Buffer.from(crc32cModule, 'base64')]).toEqual(assembleCrc32c());
});
