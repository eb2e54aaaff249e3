import { expect, test } from 'vitest';
import { sizingOf } from '../src/sizing.js';
import { round } from './measurements.js';

const brokers = [0.5, 0.5, 0.5];
const saturated = [round({ replicas: 3, megabytes: 180, brokers }), round({ replicas: 3, megabytes: 36, kib: 1, brokers })];

test('has rows for each saturated load, counts each replica against the link, and rounds machines up', () => {
  expect(sizingOf([round(), ...saturated], 600e6).lines).toEqual([
    ['16 KiB, 10 Gbit/s', '60.0 MB/s', 'CPU', '3 machines', '3 machines', '3 machines', '5 or more'],
    ['16 KiB, 1 Gbit/s', '20.8 MB/s', 'network', '3 machines', '3 machines', '5 or more', '12 or more'],
    ['1 KiB, 10 Gbit/s', '12.0 MB/s', 'CPU', '3 machines', '5 or more', '9 or more', 'over 12'],
    ['1 KiB, 1 Gbit/s', '12.0 MB/s', 'CPU', '3 machines', '5 or more', '9 or more', 'over 12'],
  ]);
});

test('gives the limit of a disk in produced bytes', () => {
  expect(sizingOf(saturated, 60e6).lines[0].slice(1, 5)).toEqual(['10.0 MB/s', 'disk', '3 machines', '5 or more']);
});

test('states the model', () => {
  expect(sizingOf(saturated, 600e6).introduction).toContain('3 replicas, one consumer group, and one broker process');
});

test('is left out without saturated replicas', () => {
  expect(sizingOf([round(), round({ replicas: 3, rate: 1000 }), round({ replicas: 3, megabytes: 0 })], 600e6)).toBeNull();
});
