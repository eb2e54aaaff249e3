import type { Clock } from '@millrace/platform';
import { expect, test } from 'vitest';
import { ResponseMemory } from '../../src/replication/response-memory.js';

function world() {
  const time = { ms: 0 };
  return { time, memory: new ResponseMemory({ monotonic: () => time.ms } as Clock) };
}

test('uses its memory again only when all holders have released it', () => {
  const { memory } = world();
  const { buffer } = memory.take(1000);
  memory.hold()();
  expect(memory.take(1500).buffer).toBe(buffer);
  const [first, second] = [memory.hold(), memory.hold()];
  first();
  const next = memory.take(1000);
  expect(next.buffer).not.toBe(buffer);
  memory.hold();
  second();
  expect(memory.take(1000).buffer).not.toBe(next.buffer);
});

test('grows at once, and shrinks after ten seconds of small responses', () => {
  const { time, memory } = world();
  const sizesAt = (ms: number, size: number): number[] => {
    time.ms = ms;
    const bytes = memory.take(size);
    return [bytes.length, bytes.buffer.byteLength];
  };
  expect(sizesAt(0, 10)).toEqual([10, 20]);
  expect(sizesAt(0, 1000)).toEqual([1000, 2000]);
  expect(sizesAt(5000, 600)).toEqual([600, 2000]);
  expect(sizesAt(14_999, 10)).toEqual([10, 2000]);
  expect(sizesAt(15_000, 10)).toEqual([10, 20]);
});
