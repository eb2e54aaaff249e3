import { expect, test } from 'vitest';
import { linesOf } from '../src/tools/console/input-lines.js';

test('stops reading a line after 256 MiB', async () => {
  let mebibytes = 0;
  async function* input() {
    const chunk = Buffer.alloc(2 ** 20, 'x');
    while (mebibytes++ < 300) yield chunk;
  }
  await expect(linesOf(input()).next()).rejects.toThrow('the line is longer than 268435456 bytes');
  expect(mebibytes).toBe(257);
});

test('keeps each byte of lines that span many chunks', async () => {
  const lines = ['äb'.repeat(900_000), 'short', 'c'.repeat(1_100_000)];
  const bytes = Buffer.from(lines.join('\n'));
  async function* input() {
    for (let at = 0; at < bytes.length; at += 65_537) yield bytes.subarray(at, at + 65_537);
  }
  const isEqual: boolean[] = [];
  for await (const line of linesOf(input())) isEqual.push(line === lines[isEqual.length]);
  expect(isEqual).toEqual([true, true, true]);
});
