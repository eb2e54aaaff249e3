/** A follower can truncate again while the steps of its last truncation still wait for the disk. */
import { seededRandom, Simulation } from '@millrace/platform/simulated';
import { formatDirectory, LogManager } from '@millrace/storage';
import { allowLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { ofFailedDisks } from '@millrace/tests/settings/storage-errors.js';
import { expect, test } from 'vitest';
import { fill, lasting, parseBatch, TOPIC_ID } from './simulated-logs.js';

const owner = { clusterId: 'cluster', nodeId: 1 };
const batchAt = (offset) => `${offset}:k=${'v'.repeat(600)}`;

async function damageAfterPowerFailure(seed) {
  const random = seededRandom(seed);
  const simulation = new Simulation(seed);
  const node = simulation.node('node');
  formatDirectory(node.platform.files, '/a', { version: 1, ...owner, directoryId: TOPIC_ID });
  const open = () => LogManager.open({ platform: node.platform, directories: ['/a'], ...owner, configOf: () => lasting });
  const manager = await simulation.complete(open());
  const log = manager.create({ topic: 't', partition: 0, topicId: TOPIC_ID, config: lasting });
  const batches = Array.from({ length: 8 }, (_, offset) => `${batchAt(offset)} ${random.below(5) === 0 ? '|' : ''}`);
  await simulation.complete(fill(log, batches.join(' ')).then(() => manager.checkpointRecoveryPoints()));
  node.crashAtFileCall(1 + random.below(40), { powerLost: true });
  for (let step = 0, atMs = 0; step < 3; step++, atMs += random.float() * 0.2) {
    const [removed, gap] = [1 + random.below(3), [null, null, 0, 2 ** 31][random.below(4)]];
    simulation.after(atMs, () => {
      try {
        log.truncateTo(Math.max(0, Math.min(log.logEndOffset, 8) - removed));
        if (gap !== null) log.appendAsFollower(parseBatch(batchAt(log.logEndOffset + gap), 1 + step), 1 + step);
      } catch (error) {
        if (!node.crashed) throw error;
      }
    });
  }
  await simulation.run({ maxTimeMs: 100, until: () => node.crashed });
  if (!node.crashed) node.crash({ powerLost: true });
  await simulation.run({ maxTimeMs: 100 });
  node.restart();
  return (await simulation.complete(open())).get('t', 0).damage.ranges;
}

test('a power failure between truncations leaves nothing that looks like damage', async () => {
  allowLoggedErrors(...ofFailedDisks, 'found damaged records');
  const damaged = [];
  for (const seed of seeds({ short: 60, full: 10_000, failedOnce: [134, 302, 401, 1069, 1547] }))
    if ((await damageAfterPowerFailure(seed)).length > 0) damaged.push(seed);
  expect(damaged).toEqual([]);
});
