import { expect, test } from 'vitest';
import { sizingOf } from '../src/sizing.js';
import { round } from './measurements.js';

const brokers = [0.5, 0.5, 0.5];
const saturated = [round({ replicas: 3, megabytes: 180, brokers }), round({ replicas: 3, megabytes: 36, kib: 1, brokers })];

test('rounds processes up for each saturated load, and counts each replica against disks and links', () => {
  expect(sizingOf([round(), ...saturated], 600e6).lines).toEqual([
    ['processes, 16 KiB batches', '60.0 MB/s', '3', '3', '3', '5 or more'],
    ['processes, 1 KiB batches', '12.0 MB/s', '3', '5 or more', '9 or more', 'over 12'],
    ['disk writes, in total', '', '30.0 MB/s', '150 MB/s', '300 MB/s', '750 MB/s'],
    ['network each way, in total', '', '0.240 Gbit/s', '1.20 Gbit/s', '2.40 Gbit/s', '6.00 Gbit/s'],
  ]);
});

test('counts compressed bytes against disks and links', () => {
  const { lines } = sizingOf([{ ...saturated[0], storedRatio: 0.5 }], 600e6);
  expect(lines.map((line) => line[2])).toEqual(['3', '15.0 MB/s', '0.120 Gbit/s']);
});

test('states the model, the disk, and a check with the same records', () => {
  const { introduction, notes } = sizingOf([round({ replicas: 3, recordBytes: 100 })], 600e6);
  expect(introduction).toMatch(/broker processes, each with a core .* 3 replicas and one consumer group/);
  expect(notes).toMatch(/This disk writes 600 MB\/s[^]*--rate 500000 --record-size 100$/);
});

test('is left out without saturated replicas', () => {
  expect(sizingOf([round(), round({ replicas: 3, rate: 1000 }), round({ replicas: 3, megabytes: 0 })], 600e6)).toBeNull();
});
