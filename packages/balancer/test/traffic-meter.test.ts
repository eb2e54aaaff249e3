import { nodePlatform } from '@millrace/platform';
import { expect, test } from 'vitest';
import { TrafficMeter } from '../src/traffic-meter.js';
import { partition } from './clusters.js';

test('takes the growth of a log for its traffic, and skips an interval in which it shrinks', async () => {
  const meter = new TrafficMeter();
  const rates = [];
  for (const [second, bytes] of [5_000, 6_000, 100, 1_100].entries()) {
    const state = { brokers: [], partitions: [partition(0, [0], { bytes, logs: [{ brokerId: 0, path: '/0' }] })] } as never;
    const { partitions } = await nodePlatform().timers.runStepped(meter.measure(state, second * 1_000, 0));
    rates.push(partitions[0]!.bytesPerSecond?.toFixed(3));
  }
  expect(rates).toEqual([undefined, '1000.000', '1000.000', '1000.000']);
});
