import { expect, test } from 'vitest';
import { sizingTable } from '../src/sizing.js';

const limits = { syncedWrite: { 1048576: 500e6 } };
const load = (replicas, batches, mainThreadMicros) => ({ replicas, batches, batchBytes: 65_536, perBatch: { mainThreadMicros } });

test('counts each replica against the disk and the link, and rounds processes up', () => {
  const table = sizingTable([{ ...load(3, 1, 1), batchBytes: 1024 }, load(3, 8, 1310.72), load(1, 8, 327.68)], limits);
  expect(table).toMatch(/^Sizing estimate\. Model: /);
  expect(
    table
      .split('\n')
      .slice(-2)
      .map((line) => line.split(/ {2,}/)),
  ).toEqual([
    ['64 KiB, 3 replicas', '50.0 MB/s', '4', '9'],
    ['64 KiB, 1 replica', '200 MB/s', '3', '7'],
  ]);
});

test('is left out without counts', () => {
  expect(sizingTable([], limits)).toBeNull();
});
