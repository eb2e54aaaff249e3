import { Simulation } from '@millrace/platform/simulated';
import { expect, test } from 'vitest';
import { Slowness } from '../../src/metrics/slowness.js';

function watched(idleShare = 1) {
  const simulation = new Simulation(1);
  const node = simulation.node('broker');
  const { platform } = node;
  platform.timers.idleMs = () => idleShare * platform.clock.monotonic();
  const disk = { diskWait: { durationMs: 0, endMs: 0 } };
  const slowness = new Slowness(platform, disk);
  slowness.start();
  return { node, disk, slowness, wait: (maxTimeMs: number) => simulation.run({ maxTimeMs }) };
}

test('names a slow disk once, until a minute has passed without a slow write', async () => {
  const { node, disk, slowness, wait } = watched();
  disk.diskWait = { durationMs: 3500, endMs: 0 };
  await wait(30_000);
  expect(slowness.explain('late')).toBe('late (on this node, its disk is slow: a write of the metadata has waited 3500 ms for it)');
  await wait(60_000);
  expect(slowness.explain('late')).toBe('late');
  expect(node.logger.lines).toEqual([expect.stringContaining('this node responds late, because its disk is slow')]);
});

test('names a lack of CPU if the event loop stays busy', async () => {
  const { slowness, wait } = watched(0.01);
  await wait(10_000);
  expect(slowness.causes).toEqual([]);
  await wait(30_000);
  expect(slowness.causes).toEqual(['it lacks CPU: its event loop was busy or late in 15 of the last 15 checks']);
});

test('names a lack of CPU if timers stay late, but not after one pause', async () => {
  const { node, slowness, wait } = watched();
  node.pause(40_000);
  await wait(41_000);
  expect(slowness.causes).toEqual([]);
  for (let pauses = 0; pauses < 12; pauses++) {
    node.pause(2_500);
    await wait(2_600);
  }
  expect(slowness.causes).toEqual([expect.stringContaining('it lacks CPU')]);
});
