/** A log loses the files that say which transactions were aborted. Their records must never reach a read_committed consumer. */
import { Simulation } from '@millrace/platform/simulated';
import { buildEndTransactionMarker } from '@millrace/protocol/internal';
import { openLog } from '@millrace/storage';
import { repairLog } from '@millrace/storage';
import { decodeProducerSnapshot } from '@millrace/storage/tiering';
import { describe, expect, test } from 'vitest';
import { asClient, asCoordinator, batchOf, logOptions, memoryEnvironment, newLog } from './world.js';
import { expectLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { ofDamagedLogs } from '@millrace/tests/settings/storage-errors.js';

expectLoggedErrors(...ofDamagedLogs);

const DIRECTORY = '/data/orders-0';
const tiering = { localRetentionMs: -1, localRetentionBytes: 1, isCopyDisabled: false, copyLagMs: 0, copyLagBytes: 0 };
const producer = { producerId: 7, producerEpoch: 0 };
const aborted = [{ producerId: 7, firstOffset: 0 }];
const noSkip = { sources: [], maySkip: () => false, mayMerge: false };
const skip = { ...noSkip, maySkip: () => true };

/** Four segments: a transactional record, a plain one, the abort marker, and another plain record. Remote storage has the first two. */
async function abortedLog(platform = memoryEnvironment()) {
  const record = batchOf(['a'], { ...producer, baseSequence: 0, transactional: true });
  const marker = buildEndTransactionMarker({ ...producer, type: 'ABORT', coordinatorEpoch: 0, timestamp: asClient.now });
  const batches = [record, batchOf(['b']), marker, batchOf(['c'])];
  const remote = { isReachable: true, snapshot: null };
  const read = async (offset) => {
    if (!remote.isReachable) return 'unreachable';
    return offset < 2 ? { records: batches[offset], committedOffset: 2 } : 'absent';
  };
  const environment = { ...platform, remoteReads: { copiesOf: () => read, producersBefore: async () => remote.snapshot } };
  const log = await newLog(environment, { tiering });
  for (const batch of batches) {
    if (batch !== record) log.roll();
    log.append(batch, batch === marker ? asCoordinator : asClient);
  }
  await log.flush();
  log.updateHighWatermark(4);
  const restartWithout = (isLost, config = { tiering }, restarted = platform) => {
    const { files } = restarted;
    for (const name of files.list(DIRECTORY).filter(isLost)) files.removeSync(`${DIRECTORY}/${name}`);
    return openLog({ ...environment, ...restarted }, logOptions(config, { recoveryPoint: 4, highWatermark: 4 }));
  };
  return { log, remote, restartWithout };
}

function nameOf(offset, suffix) {
  return String(offset).padStart(20, '0') + suffix;
}

async function repairAll(log, options) {
  for (let calls = 0; log.damage.needsRepair && calls < 10; calls++) await repairLog(log, options);
}

describe('a transaction that began in remote storage', () => {
  async function withoutLocalStart() {
    const world = await abortedLog();
    const { log } = world;
    const producers = decodeProducerSnapshot(log.producerState.snapshots.read(1), 'snapshot');
    log.updateCopiedOffset(2);
    expect(log.applyRetention(0)).toBe(2);
    log.abandon();
    return { ...world, producers };
  }
  const isSnapshotOrIndex = (name) => name === nameOf(2, '.snapshot') || name === nameOf(2, '.txnindex');

  test.each([true, false])('stays aborted without the local snapshot (an earlier remote one exists: %s)', async (hasSnapshot) => {
    const { remote, producers, restartWithout } = await withoutLocalStart();
    if (hasSnapshot) remote.snapshot = { offset: 1, producers };
    const log = await restartWithout(isSnapshotOrIndex);
    remote.isReachable = false;
    await expect(repairLog(log, noSkip)).rejects.toThrow('remote storage cannot supply offset');
    expect(log.lastStableOffset).toBe(0);
    remote.isReachable = true;
    await repairAll(log, noSkip);
    expect([log.lastStableOffset, log.collectAborted(2, 4)]).toEqual([4, aborted]);
    log.abandon();
  });

  test('stays aborted if retention removes the segment that has lost its snapshot', async () => {
    const { log: first, restartWithout } = await abortedLog();
    first.updateCopiedOffset(1);
    expect(first.applyRetention(0)).toBe(1);
    first.abandon();
    const log = await restartWithout((name) => name.endsWith('.snapshot') || name.endsWith('.txnindex'));
    log.updateCopiedOffset(2);
    log.applyRetention(0);
    expect([log.localLogStartOffset, log.lastStableOffset]).toEqual([2, 0]);
    await repairAll(log, noSkip);
    expect([log.lastStableOffset, log.collectAborted(2, 4)]).toEqual([4, aborted]);
    log.abandon();
  });

  test('is held back as soon as the topic is known to be tiered', async () => {
    const { restartWithout } = await withoutLocalStart();
    const log = await restartWithout(isSnapshotOrIndex, { tiering: { ...tiering, isAssumed: true } });
    expect(log.damage.needsRepair).toBe(false);
    log.updateConfig({ ...log.config, tiering });
    expect([log.damage.needsRepair, log.lastStableOffset]).toEqual([true, 0]);
    log.abandon();
  });

  test('needs a decision if its marker is lost with the snapshot', async () => {
    const { restartWithout } = await withoutLocalStart();
    const log = await restartWithout((name) => name.startsWith(nameOf(2, '.')));
    expect((await repairLog(log, skip)).undecided).toEqual([{ firstOffset: 0, endOffset: 1 }]);
    await repairAll(log, { ...skip, outcomeOf: () => 'ABORT' });
    expect([log.lastStableOffset, log.collectAborted(2, 4)]).toEqual([4, aborted]);
    log.abandon();
  });
});

describe('the first local snapshot of a tiered log without open transactions', () => {
  /** Two segments. Only remote storage has the first, with a record of an idempotent producer and a plain one. */
  async function idempotentLog() {
    const batches = [batchOf(['a'], { ...producer, baseSequence: 0 }), batchOf(['b'])];
    const read = async (offset) => (offset < 2 ? { records: batches[offset], committedOffset: 2 } : 'absent');
    const environment = { ...memoryEnvironment(), remoteReads: { copiesOf: () => read } };
    const log = await newLog(environment, { tiering });
    for (const batch of batches) log.append(batch, asClient);
    log.roll();
    log.append(batchOf(['c']), asClient);
    await log.flush();
    log.updateHighWatermark(3);
    log.updateCopiedOffset(2);
    expect(log.applyRetention(0)).toBe(1);
    return { log, environment };
  }
  const producersOf = (log) => decodeProducerSnapshot(log.producerState.snapshots.read(2), 'snapshot');

  test('is restored if it is lost', async () => {
    const { log: first, environment } = await idempotentLog();
    first.abandon();
    environment.files.removeSync(`${DIRECTORY}/${nameOf(2, '.snapshot')}`);
    const log = await openLog(environment, logOptions({ tiering }, { recoveryPoint: 3, highWatermark: 3 }));
    await repairAll(log, noSkip);
    expect(producersOf(log)).toMatchObject([{ producerId: { high: 0, low: 7 } }]);
    log.abandon();
  });

  test('keeps a producer whose records are deleted when a transaction index is rebuilt', async () => {
    const { log } = await idempotentLog();
    log.deleteRecordsBefore(1);
    log.damage.noteWrongIndex(log.segments.at(0), { path: nameOf(2, '.txnindex'), reason: 'wrong entry', isOfTransactions: true });
    await repairAll(log, noSkip);
    expect(log.damage.needsRepair).toBe(false);
    expect(producersOf(log)).toMatchObject([{ producerId: { high: 0, low: 7 } }]);
    log.abandon();
  });
});

test('a tiered log that has started over lacks no snapshot if a crash takes its start back', async () => {
  const { log: first, restartWithout } = await abortedLog();
  first.truncateFullyAndStartAt(19);
  await first.flush();
  first.abandon();
  const log = await restartWithout(() => false);
  expect([log.logStartOffset, log.localLogStartOffset, log.damage.needsRepair]).toEqual([0, 19, false]);
  log.abandon();
});

describe('a transaction that began and ended in missing segments', () => {
  test('needs a decision if only its record comes back', async () => {
    const { log: first, restartWithout } = await abortedLog();
    first.abandon();
    const log = await restartWithout((name) => [0, 1, 2].some((offset) => name.includes(nameOf(offset, '.'))));
    expect(await repairLog(log, skip)).toMatchObject({ skipped: [], undecided: [{ firstOffset: 0, endOffset: 1 }] });
    await repairAll(log, { ...skip, outcomeOf: () => 'ABORT' });
    expect([log.lastStableOffset, log.collectAborted(0, 4)]).toEqual([4, aborted]);
    log.abandon();
  });

  test('still needs a decision after a loss of power', async () => {
    const simulation = new Simulation(1);
    const node = simulation.node('node');
    node.disk.faults.lossRate = 1;
    const run = async () => {
      const { log: first, restartWithout } = await abortedLog(node.platform);
      for (const directory of ['/', '/data']) node.platform.files.syncDirectory(directory);
      first.abandon();
      const second = await restartWithout((name) => [0, 1, 2].some((offset) => name.includes(nameOf(offset, '.'))));
      await second.flush();
      node.crash({ powerLost: true });
      node.restart();
      const third = await restartWithout(() => false, { tiering }, node.platform);
      expect(await repairLog(third, skip)).toMatchObject({ skipped: [], undecided: [{ firstOffset: 0, endOffset: 1 }] });
    };
    await simulation.complete(run(), { maxTimeMs: 60_000 });
  });

  test('is held back while its record is repaired and its marker is not, also after a restart', async () => {
    const { log: first, restartWithout } = await abortedLog();
    first.abandon();
    const second = await restartWithout((name) => [0, 1, 2].some((offset) => name.startsWith(nameOf(offset, '.'))));
    await repairAll(second, noSkip);
    expect([second.damage.ranges, second.lastStableOffset]).toMatchObject([[{ firstOffset: 2, endOffset: 3 }], 0]);
    second.abandon();
    const third = await restartWithout(() => false);
    expect(third.lastStableOffset).toBe(0);
    third.abandon();
  });
});

describe.each([null, tiering])('a transaction whose records are deleted with a missing segment (tiering: %j)', (given) => {
  async function withoutMarker() {
    const { log: first, restartWithout } = await abortedLog();
    first.abandon();
    const log = await restartWithout((name) => name.startsWith(nameOf(2, '.')) || name === nameOf(3, '.snapshot'), { tiering: given });
    log.roll();
    return log;
  }

  async function deleteAndRepair(log) {
    await log.flush();
    log.updateHighWatermark(5);
    log.deleteRecordsBefore(4);
    expect(log.applyRetention(0)).toBe(4);
    await repairAll(log, noSkip);
    expect(log.damage.needsRepair).toBe(false);
  }

  test('holds back no later record, and is ended in the snapshot', async () => {
    const log = await withoutMarker();
    log.append(batchOf(['d']), asClient);
    await deleteAndRepair(log);
    expect(log.lastStableOffset).toBe(5);
    expect(decodeProducerSnapshot(log.producerState.snapshots.read(4), 'snapshot')).toMatchObject([{ currentTransactionFirstOffset: -1 }]);
    log.abandon();
  });

  test('stays open if it has a later record', async () => {
    const log = await withoutMarker();
    log.append(batchOf(['d'], { ...producer, baseSequence: 1, transactional: true }), asClient);
    await deleteAndRepair(log);
    expect([log.lastStableOffset, log.highWatermark]).toEqual([4, 5]);
    log.abandon();
  });
});

test('an abort that was indexed after a commit marker was lost does not decide the committed transaction', async () => {
  const environment = memoryEnvironment();
  const record = (baseSequence) => batchOf(['a'], { ...producer, baseSequence, transactional: true });
  const marker = (type) => buildEndTransactionMarker({ ...producer, type, coordinatorEpoch: 0, timestamp: asClient.now });
  const restartWithEmptySegment = async (log) => {
    await log.close();
    environment.files.open(`${DIRECTORY}/${nameOf(1, '.log')}`, 'truncate').close();
    environment.files.removeSync(`${DIRECTORY}/${nameOf(3, '.snapshot')}`);
    return openLog(environment, logOptions({}, { wasClosed: true, recoveryPoint: log.logEndOffset, highWatermark: log.logEndOffset }));
  };
  const first = await newLog(environment);
  first.append(record(0), asClient);
  first.roll();
  first.append(marker('COMMIT'), asCoordinator);
  first.append(record(1), asClient);
  const second = await restartWithEmptySegment(first);
  second.append(marker('ABORT'), asCoordinator);
  second.roll();
  second.append(batchOf(['b']), asClient);
  const log = await restartWithEmptySegment(second);
  expect(await repairLog(log, skip)).toMatchObject({ skipped: [], undecided: [{ firstOffset: 0, endOffset: 1 }] });
  await repairAll(log, { ...skip, outcomeOf: () => 'COMMIT' });
  expect([log.lastStableOffset, log.collectAborted(0, 4)]).toEqual([5, []]);
  log.abandon();
});
