import { expect, test } from 'vitest';
import { givenOldSpaceBytes, nodeHeap } from '../src/node/node-heap.js';

test.each([
  [undefined, [], Infinity],
  ['--enable-source-maps --max-old-space-size=256', [], 256],
  ['--max-old-space-size=256', ['--max_old_space_size=512'], 512],
  ['--max-old-space-size=0', [], Infinity],
  ['--max-old-space-size-percentage=50', [], Infinity],
])('NODE_OPTIONS=%s with the arguments %j limits the old generation to %d MiB', (options, args, mebibytes) => {
  expect(givenOldSpaceBytes(options, args)).toBe(mebibytes * 1_048_576);
});

test('reports a used heap below its limit', () => {
  const heap = nodeHeap()!;
  expect(heap.usedBytes()).toBeGreaterThan(1_000_000);
  expect(heap.usedBytes()).toBeLessThan(heap.limitBytes());
  expect(heap.memoryBytes()).toBeGreaterThan(heap.usedBytes());
});
