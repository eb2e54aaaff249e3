import { expect, test } from 'vitest';
import { sizingOf } from '../src/sizing.js';
import { round } from './measurements.js';

const brokers = [0.5, 0.5, 0.5];
const saturated = [round({ replicas: 3, megabytes: 90, brokers }), round({ replicas: 3, megabytes: 18, kib: 1, brokers })];

test('has rows for each saturated load, counts each replica against the link, and rounds machines up', () => {
  expect(sizingOf([round(), ...saturated], 2, 600e6).lines).toEqual([
    ['16 KiB, 10 Gbit/s', '60.0 MB/s', 'CPU', '3 machines', '3 machines', '3 machines', '5 machines'],
    ['16 KiB, 1 Gbit/s', '20.8 MB/s', 'network', '3 machines', '3 machines', '5 machines', '12 machines'],
    ['1 KiB, 10 Gbit/s', '12.0 MB/s', 'CPU', '3 machines', '5 machines', '9 machines', 'over 12'],
    ['1 KiB, 1 Gbit/s', '12.0 MB/s', 'CPU', '3 machines', '5 machines', '9 machines', 'over 12'],
  ]);
});

test('gives the limit of a disk in produced bytes', () => {
  expect(sizingOf(saturated, 2, 60e6).lines[0].slice(1, 5)).toEqual(['10.0 MB/s', 'disk', '3 machines', '5 machines']);
});

test('states the model, which has a core for each process and at most two processes', () => {
  expect(sizingOf(saturated, 64, 600e6)).toEqual(sizingOf(saturated, 2, 600e6));
  const { introduction, lines } = sizingOf(saturated, 1, 600e6);
  expect(introduction).toContain('3 replicas, one consumer group, and --processes 1');
  expect(lines[0][1]).toBe('30.0 MB/s');
});

test('is left out without saturated replicas', () => {
  expect(sizingOf([round(), round({ replicas: 3, rate: 1000 }), round({ replicas: 3, megabytes: 0 })], 2, 600e6)).toBeNull();
});
