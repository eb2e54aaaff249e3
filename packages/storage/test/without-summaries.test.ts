/** Damage that a directory of Apache Kafka or of release 0.4 already has when it is first opened. */
import { Simulation } from '@millrace/platform/simulated';
import { buildEndTransactionMarker, ErrorCode } from '@millrace/protocol/internal';
import { openLog } from '@millrace/storage';
import { repairLog } from '@millrace/storage';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { expect, test } from 'vitest';
import { asClient, asCoordinator, batchOf, bytesAt, logOptions, memoryEnvironment, newLog, START_MS, valuesFrom } from './world.js';

const DIRECTORY = '/data/orders-0';
const SECOND_SEGMENT = '00000000000000000002';

function appendRecord(log, producerId, baseSequence = 0, value = 'a') {
  log.append(batchOf([value], { producerId, producerEpoch: 0, baseSequence, transactional: true }), asClient);
}

function appendMarker(log, producerId, type) {
  log.append(buildEndTransactionMarker({ producerId, producerEpoch: 0, timestamp: START_MS, type, coordinatorEpoch: 0 }), asCoordinator);
}

/** Three segments, each with one aborted record and its marker. */
function threeAborts(log, value) {
  for (const producerId of [1, 2, 3]) {
    log.roll();
    appendRecord(log, producerId, 0, value);
    appendMarker(log, producerId, 'ABORT');
  }
}

async function openWithout(isLost, { fill = threeAborts, ...options } = {}) {
  const environment = memoryEnvironment();
  const first = await newLog(environment);
  fill(first);
  const end = first.logEndOffset;
  await first.close();
  for (const name of environment.files.list(DIRECTORY)) {
    if (name.endsWith('.summary.deleted') || isLost(name)) environment.files.removeSync(`${DIRECTORY}/${name}`);
  }
  const open = () => openLog(environment, logOptions({}, { wasClosed: true, recoveryPoint: end, highWatermark: end, ...options }));
  const log = await open();
  return { log, open, complaints: environment.logger.lines.filter((line) => /WARN|ERROR/.test(line)) };
}

const abortedIn = (log) => log.collectAborted(0, log.logEndOffset).map(({ producerId }) => producerId);
const isOfSecond = (name) => name.startsWith(SECOND_SEGMENT);

test('an intact log without summaries opens without a warning', async () => {
  const { log, complaints } = await openWithout(() => false);
  expect(log.segments.all.map(({ baseOffset }) => baseOffset)).toEqual([0, 2, 4]);
  expect(abortedIn(log)).toEqual([1, 2, 3]);
  expect(complaints).toEqual([]);
});

test('a log without summaries reports a missing segment', async () => {
  const { log, complaints } = await openWithout(isOfSecond);
  expect(complaints).toEqual([expect.stringMatching(/offsets are missing between.*firstOffset\D+2\D+lastOffset\D+3/)]);
  // The topic may have been compacted once.
  expect(log.damage.needsRepair).toBe(false);
});

test.each([{ cleanedOffset: 4 }, { logStartOffset: 4 }])('a gap is no loss with %j', async (options) => {
  expect((await openWithout(isOfSecond, options)).complaints).toEqual([]);
});

const isOfFirst = (name) => name.startsWith('0'.repeat(20));

test('a log without summaries reports its lost oldest segment', async () => {
  const { log, complaints } = await openWithout(isOfFirst);
  expect(complaints).toEqual([expect.stringMatching(/oldest segments are missing.*firstOffset\D+0\D+lastOffset\D+1/)]);
  expect([log.logStartOffset, log.damage.needsRepair]).toEqual([2, false]);
});

test.each([{ cleanedOffset: 2 }, { logStartOffset: 2 }, { wasClosed: false }])('a later start is no loss with %j', async (options) => {
  expect((await openWithout(isOfFirst, options)).complaints).toEqual([]);
});

test('segments that the broker has deleted are no loss', async () => {
  const fill = (log) => {
    threeAborts(log);
    log.updateHighWatermark(6);
    log.deleteRecordsBefore(4);
  };
  expect((await openWithout((name) => Number.parseInt(name, 10) < 4, { fill })).complaints).toEqual([]);
});

test('a follower that has copied a gap from compaction has lost nothing', async () => {
  const fill = (log) => {
    for (const baseOffset of [0, 5]) {
      log.roll(baseOffset);
      log.appendAsFollower(batchOf(['a'], { baseOffset, partitionLeaderEpoch: 0 }), 0);
    }
  };
  const { log, complaints } = await openWithout(() => false, { fill });
  expect([log.segments.all.map(({ baseOffset }) => baseOffset), complaints]).toEqual([[0, 5], []]);
});

test('a segment that has left its index behind is damage, also after a restart, until a replica supplies it', async () => {
  const { log: first, open } = await openWithout((name) => name === `${SECOND_SEGMENT}.log`);
  await first.close();
  const log = await open();
  expect(log.damage.ranges).toMatchObject([{ firstOffset: 2, endOffset: 4 }]);
  expect(log.read(2, 1_000, { upTo: 'logEnd', minOneBatch: true }).errorCode).toBe(ErrorCode.CORRUPT_MESSAGE);
  const { log: replica } = await openWithout(() => false);
  const sources = [{ id: 2, read: async (offset) => ({ records: await bytesAt(replica, offset), committedOffset: 6 }) }];
  for (let calls = 0; log.damage.needsRepair && calls < 5; calls++)
    await repairLog(log, { sources, maySkip: () => false, mayMerge: false });
  expect([await valuesFrom(log, 0), abortedIn(log), log.lastStableOffset]).toEqual([['a', 'a', 'a'], [1, 2, 3], 6]);
});

test('a log without summaries knows the aborts of a missing transaction index', async () => {
  const { log } = await openWithout((name) => name === `${SECOND_SEGMENT}.txnindex`);
  expect(abortedIn(log)).toEqual([1, 2, 3]);
});

test('one lost transaction index rebuilds all missing ones, also those of large segments', async () => {
  const fill = (log) => {
    threeAborts(log, 'a'.repeat(300_000));
    log.roll();
    appendRecord(log, 4);
    appendMarker(log, 4, 'ABORT');
  };
  expect(abortedIn((await openWithout((name) => name.endsWith('.txnindex'), { fill })).log)).toEqual([1, 2, 3, 4]);
});

test('says without a warning that a log with transactions is too large to verify at startup', async () => {
  const large = 'a'.repeat(300_000);
  const opened = await openWithout((name) => name.endsWith('.txnindex'), { fill: (log) => threeAborts(log, large) });
  expect(opened.log.environment.logger.lines).toContainEqual(expect.stringMatching(/INFO.*\.txnindex files/));
  expect(opened.complaints).toEqual([]);
  const fill = (log) => [large, large].map((value) => log.append(batchOf([value]), asClient));
  expect((await openWithout(() => false, { fill })).complaints).toEqual([]);
});

test.each([false, true])(
  'leaves the search for aborts to the scrubber only if a later segment has lost its snapshot: %s',
  async (isLost) => {
    const fill = (log) => {
      for (const producerId of [1, 2, 3]) {
        log.roll();
        appendRecord(log, producerId);
        appendMarker(log, producerId, 'COMMIT');
      }
    };
    const { log } = await openWithout((name) => isLost && name === `${SECOND_SEGMENT}.snapshot`, { fill });
    expect(log.environment.logger.lines.some((line) => line.includes('the scrubber verifies their .txnindex files'))).toBe(isLost);
  },
);

test('the scrubber rebuilds lost transaction indexes if no snapshot shows a transaction', async () => {
  const { log } = await openWithout((name) => /\.(?:txnindex|snapshot)$/.test(name));
  expect(abortedIn(log)).toEqual([]);
  const batches = [];
  for (const segment of log.segments.all) for await (const batch of log.damage.read(segment)) batches.push(batch);
  expect(batches).toHaveLength(6);
  for (let calls = 0; log.damage.needsRepair && calls < 5; calls++)
    await repairLog(log, { sources: [], maySkip: () => false, mayMerge: false });
  expect(abortedIn(log)).toEqual([1, 2, 3]);
});

test.each(seeds({ short: 50, full: 2_500 }))('no lost file goes unnoticed, and no intact log is blamed, seed %i', async (seed) => {
  const { random } = new Simulation(seed).node('disk').platform;
  const baseOffsets = [0];
  let aborted;
  const fill = (log) => {
    const sequences = [0, 0, 0];
    for (let steps = 5 + random.below(30); steps > 0; steps--) {
      const producerId = random.below(3);
      const choice = random.below(6);
      if (choice < 3) appendRecord(log, producerId, sequences[producerId]++);
      else if (choice < 5) appendMarker(log, producerId, choice === 3 ? 'ABORT' : 'COMMIT');
      else log.append(batchOf(['plain']), asClient);
      if (random.below(4) > 0) continue;
      log.roll();
      baseOffsets.push(log.logEndOffset);
    }
    aborted = log.collectAborted(0, log.logEndOffset);
  };
  const loss = ['nothing', 'transaction indexes', 'records', 'segment', 'oldest segments'][seed % 5];
  const choice = random.below(100);
  const middleName = () => (baseOffsets.length < 3 ? null : String(baseOffsets[1 + (choice % (baseOffsets.length - 2))]).padStart(20, '0'));
  const firstKept = () => baseOffsets[choice % baseOffsets.length];
  const isLost = (name) => {
    if (loss === 'oldest segments') return Number.parseInt(name, 10) < firstKept();
    if (loss === 'transaction indexes') return name.endsWith('.txnindex') && random.below(3) > 0;
    return loss !== 'nothing' && name.startsWith(`${middleName()}${loss === 'records' ? '.log' : '.'}`);
  };
  const wasClosed = random.below(3) > 0;
  const { log, complaints } = await openWithout(isLost, { fill, wasClosed });
  if (loss === 'oldest segments') {
    expect(complaints.join().includes('oldest segments are missing')).toBe(wasClosed && firstKept() > 0);
    return;
  }
  const lacksSegment = ['records', 'segment'].includes(loss) && middleName() !== null;
  expect(log.damage.needsRepair).toBe(lacksSegment && loss === 'records' && wasClosed);
  if (lacksSegment) expect(complaints.join()).toMatch(/a segment is missing|offsets are missing between/);
  else expect(log.collectAborted(0, log.logEndOffset)).toEqual(aborted);
  if (!lacksSegment && loss !== 'transaction indexes') expect(complaints).toEqual([]);
});
