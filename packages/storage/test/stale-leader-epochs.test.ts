/** A leader epoch checkpoint that is older than its log and its recovery point, which only a copy or a restore can cause. */
import { openLog } from '@millrace/storage';
import { repairLog } from '@millrace/storage';
import { knownBug } from '@millrace/tests/settings/known-bug.js';
import { expect, test } from 'vitest';
import { asClient, batchOf, logOptions, memoryEnvironment, newLog, valuesFrom } from './world.js';

const DIRECTORY = '/data/orders-0';
const LAST_EPOCH_BYTE = batchOf(['a']).length + 15;
const FAULT = 'a batch has leader epoch 3, expected 1';

async function crashedWith(epochs) {
  const environment = memoryEnvironment();
  const log = await newLog(environment);
  for (const leaderEpoch of epochs) log.append(batchOf(['a']), { ...asClient, leaderEpoch });
  await log.flush();
  log.abandon();
  return environment;
}

async function withOlderCheckpoint() {
  const environment = await crashedWith([1, 3]);
  const older = await crashedWith([1]);
  const path = `${DIRECTORY}/leader-epoch-checkpoint`;
  environment.files.replace(path, older.files.readAll(path));
  return environment;
}

const contentOf = ({ files }) => new Map(files.list(DIRECTORY).map((name) => [name, [...files.readAll(`${DIRECTORY}/${name}`)]]));
const recover = (environment) => openLog(environment, logOptions({}, { wasClosed: false, recoveryPoint: 2 }));

test('an older checkpoint can leave the same files as a flipped bit in the epoch of the last batch', async () => {
  const flipped = await crashedWith([1, 1]);
  const path = `${DIRECTORY}/00000000000000000000.log`;
  flipped.files.replace(path, flipped.files.readAll(path).with(LAST_EPOCH_BYTE, 3));
  expect(contentOf(await withOlderCheckpoint())).toEqual(contentOf(flipped));
});

test('a sole replica with an older checkpoint repairs itself, and serves every record', async () => {
  const log = await recover(await withOlderCheckpoint());
  await repairLog(log, { sources: [], maySkip: () => false, mayMerge: false });
  expect(log.damage.ranges).toEqual([]);
  expect(await valuesFrom(log, 0)).toEqual(['a', 'a']);
  log.abandon();
});

knownBug('a batch is intact although the checkpoint lacks its epoch', FAULT, async () => {
  const log = await recover(await withOlderCheckpoint());
  const reasons = log.damage.ranges.map(({ reason }) => reason);
  log.abandon();
  expect(reasons, reasons.join()).toEqual([]);
});
