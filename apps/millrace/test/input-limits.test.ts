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
