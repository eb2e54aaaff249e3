/** Deletions of records that were never synced. A power failure may bring such a segment back, without its end. */
import { seededRandom, Simulation } from '@millrace/platform/simulated';
import { formatDirectory, LogManager } from '@millrace/storage';
import { allowLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { ofFailedDisks } from '@millrace/tests/settings/storage-errors.js';
import { expect, test } from 'vitest';
import { lasting, parseBatch, TOPIC_ID, withLogs } from './simulated-logs.js';

const owner = { clusterId: 'cluster', nodeId: 1 };

async function faultAfterPowerFailure(seed) {
  const random = seededRandom(seed);
  const simulation = new Simulation(seed);
  const node = simulation.node('node');
  const config = { ...lasting, markedSegmentBytes: random.below(2) === 0 ? 1_000 : 1_000_000 };
  formatDirectory(node.platform.files, '/a', { version: 1, ...owner, directoryId: TOPIC_ID });
  const open = () => LogManager.open({ platform: node.platform, directories: ['/a'], ...owner, configOf: () => config });
  const log = (await simulation.complete(open())).create({ topic: 't', partition: 0, topicId: TOPIC_ID, config });
  const pause = (ms) => new Promise((resolve) => node.platform.timers.schedule(ms, resolve));
  const append = async (count, isSynced) => {
    for (let index = 0; index < count; index++) {
      log.appendAsFollower(parseBatch(`${log.logEndOffset}:k=${'v'.repeat(600)}`, 0), 0);
      await (isSynced ? log.durability.whenDurable(log.logEndOffset) : log.whenWritten(log.logEndOffset));
    }
  };
  // The synced writes go through the journal, and other replicas have acknowledged the rest.
  await simulation.complete(append(random.below(2) * 16, true).then(() => append(random.below(2) * 3 + 1, random.below(2) === 0)));
  node.disk.faults.callMs = [0.005, random.below(2) === 0 ? 0.05 : 5];
  node.crashAtFileCall(1 + random.below(60), { powerLost: true });
  let durableOffset = log.durableOffset;
  simulation.afterEvent(
    () => (durableOffset = log.failure !== null || node.crashed ? durableOffset : Math.max(durableOffset, log.durableOffset)),
  );
  const work = async () => {
    if (seed % 3 === 0 && log.logEndOffset > 1) {
      durableOffset = Math.min(durableOffset, log.logEndOffset - 1);
      log.truncateTo(log.logEndOffset - 1);
    }
    const start = log.logEndOffset;
    log.updateHighWatermark(start);
    log.roll();
    if (random.below(2) === 0) await pause(random.float());
    log.deleteRecordsBefore(start);
    if (seed % 5 === 3) log.applyRetention(0);
    else log.startRetention(0);
    await append(3, true);
  };
  work().catch((error) => {
    if (!node.crashed) throw error;
  });
  await simulation.run({ maxTimeMs: 1_000, until: () => node.crashed });
  if (!node.crashed) node.crash({ powerLost: true });
  await simulation.run({ maxTimeMs: 100 });
  node.restart();
  const again = (await simulation.complete(open())).get('t', 0);
  if ((again?.logEndOffset ?? 0) < durableOffset) return `ends at ${again?.logEndOffset}, before ${durableOffset}`;
  if (again !== undefined && node.platform.files.list(again.directory).some((name) => name.endsWith('.leftover'))) return 'has an overlap';
  return again?.damage.ranges.length > 0 ? 'has damage' : null;
}

test('a power failure during the deletion of an unsynced segment keeps the durable end of the log', async () => {
  allowLoggedErrors(...ofFailedDisks, 'found damaged records');
  const faults = [];
  for (const seed of seeds({ short: 100, full: 10_000, failedOnce: [102, 126, 192, 211, 305, 690] })) {
    const fault = await faultAfterPowerFailure(seed);
    if (fault !== null) faults.push(`seed ${seed}: ${fault}`);
  }
  expect(faults).toEqual([]);
});

test('a wait that begins after the deletion of its log fails', () =>
  withLogs(async ({ create, manager }) => {
    const log = await create('0:a=1');
    log.appendAsFollower(parseBatch('1:b=2', 0), 0);
    const deleted = manager.delete(log);
    const waits = [log.whenWritten(2), log.durability.whenDurable(2), log.durability.whenFlushed(2), log.flush()];
    const outcomes = await Promise.allSettled(waits);
    expect(outcomes.map(({ reason }) => reason?.message)).toEqual(waits.map(() => expect.stringContaining('the log is closed')));
    await deleted;
  }));
