import { statfsSync } from 'node:fs';
import { expect, test } from 'vitest';
import { volumeSize } from '../src/node/volume-size.js';

const bindMount = { type: 0x6573_5546, bsize: 1_048_576, blocks: 10, bavail: 2 };

test('counts blocks in units of frsize', () => {
  expect(volumeSize('/data', { ...bindMount, frsize: 4096 })).toEqual({ total: 40_960, usable: 8192 });
});

test.runIf(process.platform === 'linux')('gets the unit of a FUSE mount from the system if Node.js does not report it', () => {
  expect(volumeSize('/proc', bindMount).total).toBe(10 * statfsSync('/proc').bsize);
});

test('uses bsize on other file systems, and if the unit is unknown', () => {
  expect(volumeSize('.', { ...bindMount, type: 0xef53 }).total).toBe(10_485_760);
  expect(volumeSize('/no/such/directory', bindMount).total).toBe(10_485_760);
});
