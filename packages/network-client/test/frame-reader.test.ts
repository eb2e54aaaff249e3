import { expect, test } from 'vitest';
import { FrameReader } from '../src/index.js';

function framed(...bodies: number[][]): Uint8Array {
  return Uint8Array.from(bodies.flatMap((body) => [0, 0, 0, body.length, ...body]));
}

test('returns whole frames wherever the stream is cut', () => {
  const stream = framed([1, 2, 3], [], [4], [5, 6, 7, 8, 9]);
  for (let first = 0; first <= stream.length; first++) {
    for (let second = first; second <= stream.length; second++) {
      const frames: number[][] = [];
      const reader = new FrameReader(100, (frame) => frames.push([...frame]));
      for (const part of [stream.subarray(0, first), stream.subarray(first, second), stream.subarray(second)]) reader.push(part);
      expect(frames).toEqual([[1, 2, 3], [], [4], [5, 6, 7, 8, 9]]);
    }
  }
});

test('borrows a frame that is complete in the read buffer, and copies one that comes in parts', () => {
  const borrowed: boolean[] = [];
  const reader = new FrameReader(100, (_frame, isBorrowed) => borrowed.push(isBorrowed));
  const stream = framed([1, 2], [3, 4]);
  reader.push(stream.subarray(0, 11));
  reader.push(stream.subarray(11));
  expect(borrowed).toEqual([true, false]);
});

test('assembles a frame from bytes that were read into it and bytes that were not', () => {
  const frames: number[][] = [];
  const reader = new FrameReader(100, (frame) => frames.push([...frame]));
  expect(reader.unfilled).toBeNull();
  reader.push(Uint8Array.of(0, 0, 0, 5, 1));
  const memory = reader.unfilled!;
  expect(memory).toHaveLength(4);
  memory.set([2, 3]);
  reader.push(memory.subarray(0, 2));
  reader.push(Uint8Array.of(4, 5));
  expect(frames).toEqual([[1, 2, 3, 4, 5]]);
  expect(reader.unfilled).toBeNull();
});

test('refuses a frame above the limit before it allocates memory', () => {
  const reader = new FrameReader(1000, () => {});
  expect(() => reader.push(Uint8Array.of(0x7f, 0xff, 0xff, 0xff))).toThrow('the frame has 2147483647 bytes, but the limit is 1000');
  expect(() => new FrameReader(1000, () => {}).push(Uint8Array.of(0xff, 0, 0, 0))).toThrow('the frame has -16777216 bytes');
});
