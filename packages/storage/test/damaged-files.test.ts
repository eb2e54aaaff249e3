/** Whatever happens to one file of a log, readers get what they got before, or an error until the repair. A skip decides no transaction by guessing. */
import { seededRandom, Simulation } from '@millrace/platform/simulated';
import { buildEndTransactionMarker, ErrorCode } from '@millrace/protocol/internal';
import { openLog, StorageError } from '@millrace/storage';
import { repairLog } from '@millrace/storage';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { expect, test } from 'vitest';
import { asClient, asCoordinator, batchOf, bytesAt, logOptions, memoryEnvironment, newLog, START_MS } from './world.js';
import { expectLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { ofDamagedLogs } from '@millrace/tests/settings/storage-errors.js';

expectLoggedErrors(...ofDamagedLogs);

const DIRECTORY = '/data/orders-0';
const configOf = (random) => ({
  segmentBytes: 200 + random.below(600),
  indexIntervalBytes: random.below(200),
  producerIdExpirationMs: 2 ** 63,
});

/** Plain batches and the transactions of three producers, in several leader epochs. Each batch has one offset. */
async function fill(log, random) {
  const batches = [];
  const open = new Map();
  const sequences = [0, 0, 0];
  let leaderEpoch = 0;
  const append = (bytes, options, more) => {
    leaderEpoch += Number(random.below(5) === 0);
    const { baseOffset: offset } = log.append(bytes, { ...options, leaderEpoch });
    const { active } = log.segments;
    batches.push({ bytes, offset, leaderEpoch, path: active.pathOf('.log'), position: active.size - bytes.length, ...more });
    return batches.at(-1);
  };
  const end = (producerId) => {
    const type = ['ABORT', 'COMMIT'][random.below(2)];
    append(buildEndTransactionMarker({ type, producerId, producerEpoch: 0, coordinatorEpoch: 0, timestamp: START_MS }), asCoordinator, {});
    for (const batch of open.get(producerId)) batch.outcome = type;
    open.delete(producerId);
  };
  for (let count = 0; count < 12; count++) {
    const producerId = random.below(4);
    const timestamp = START_MS + random.below(1000);
    if (producerId === 3) {
      append(batchOf(['plain'], { timestamp }), asClient, { outcome: 'COMMIT' });
      continue;
    }
    const bytes = batchOf(['a'], { timestamp, producerId, producerEpoch: 0, baseSequence: sequences[producerId]++, transactional: true });
    open.set(producerId, [...(open.get(producerId) ?? []), append(bytes, asClient, { producerId })]);
    if (random.below(2) === 0) end(producerId);
  }
  for (const producerId of open.keys()) end(producerId);
  await log.flush();
  log.updateHighWatermark(log.logEndOffset);
  return batches;
}

const outcomeIn = (log, { offset, producerId }) =>
  log.collectAborted(offset, offset + 1).some((one) => one.producerId === producerId) ? 'ABORT' : 'COMMIT';
const sourceOf = (batches) => async (offset) => ({ records: batches[offset].bytes, committedOffset: batches.length });
const noSkip = { sources: [], maySkip: () => false, mayMerge: false };

async function repairAll(log, options) {
  // Each call repairs one segment.
  for (let calls = 0; log.damage.needsRepair && calls < 30; calls++) await repairLog(log, options);
  expect(log.damage.needsRepair).toBe(false);
}

async function expectWhole(log, batches, seed) {
  expect([log.logStartOffset, log.logEndOffset], `seed ${seed}`).toEqual([0, batches.length]);
  for (const batch of batches) {
    expect(Buffer.from(await bytesAt(log, batch.offset, 1)).equals(batch.bytes), `seed ${seed}`).toBe(true);
    expect(log.leaderEpochs.epochAt(batch.offset), `seed ${seed}`).toBe(batch.leaderEpoch);
    if (batch.outcome) expect(outcomeIn(log, batch), `seed ${seed}`).toBe(batch.outcome);
  }
}

function spoil(files, path, random, cuts) {
  const bytes = files.readAll(path).slice();
  const at = random.below(bytes.length || 1);
  const cut = cuts[random.below(cuts.length)];
  const flipped = bytes.map((byte, index) => (index === at ? byte ^ (1 << random.below(8)) : byte));
  const content = [null, bytes.subarray(0, cut), new Uint8Array(bytes.length), flipped][random.below(path.endsWith('.log') ? 3 : 4)];
  if (content === null) files.removeSync(path);
  else files.replace(path, content);
}

test.each(['with summaries', 'as Apache Kafka leaves it'])('a log %s survives the loss or damage of one file', async (kind) => {
  for (const seed of seeds({ short: 100, full: 10_000 })) {
    const random = seededRandom(seed);
    const environment = memoryEnvironment();
    const { files } = environment;
    const config = configOf(random);
    const first = await newLog(environment, config);
    const batches = await fill(first, random);
    const timestamps = first.segments.all.map((segment) => segment.largestTimestampMs());
    await first.close();
    const hasSummaries = kind === 'with summaries';
    if (!hasSummaries) for (const name of files.list(DIRECTORY)) if (name.endsWith('.deleted')) files.removeSync(`${DIRECTORY}/${name}`);
    const names = files.list(DIRECTORY).filter((name) => (hasSummaries ? !name.endsWith('.deleted') : name.endsWith('index')));
    const path = `${DIRECTORY}/${names[random.below(names.length)]}`;
    const { size } = files.stat(path);
    spoil(files, path, random, path.endsWith('.log') ? batches.filter((one) => one.path === path).map((one) => one.position) : [0, 24, 34]);
    const options = { wasClosed: true, recoveryPoint: batches.length, highWatermark: batches.length };
    const log = await openLog(environment, logOptions(config, options));
    // With summaries, only wrong bytes in a segment or in the middle of its sparse indexes wait for the scrubber.
    if (!hasSummaries || (/\.(log|index|timeindex)$/.test(path) && files.stat(path)?.size === size)) await log.damage.verify();
    await repairAll(log, { ...noSkip, sources: [{ id: 2, read: sourceOf(batches) }] });
    await expectWhole(log, batches, seed);
    expect(log.segments.all.slice(0, timestamps.length).map((segment) => segment.largestTimestampMs())).toEqual(timestamps);
    await log.damage.verify();
    expect(log.damage.needsRepair, `seed ${seed}`).toBe(false);
    log.abandon();
  }
});

test('a gap in a log without summaries is no damage, because the topic may have been compacted once', async () => {
  const environment = memoryEnvironment();
  const first = await newLog(environment, { segmentBytes: 200 });
  for (const baseOffset of [0, 1, 7, 20, 21, 40]) first.appendAsFollower(batchOf(['a'], { baseOffset, partitionLeaderEpoch: 0 }), 0);
  await first.close();
  for (const name of environment.files.list(DIRECTORY)) if (name.endsWith('.deleted')) environment.files.removeSync(`${DIRECTORY}/${name}`);
  for (let start = 0; start < 2; start++) {
    const log = await openLog(environment, logOptions({}, { wasClosed: true, recoveryPoint: 41 }));
    await log.damage.verify();
    expect([log.damage.needsRepair, log.logEndOffset]).toEqual([false, 41]);
    await log.close();
  }
});

test('a skip keeps the outcome of every intact record, and asks only after a crash', async () => {
  let questions = 0;
  for (const seed of seeds({ short: 60, full: 10_000 })) {
    const random = seededRandom(seed);
    const environment = memoryEnvironment();
    const config = configOf(random);
    let log = await newLog(environment, config);
    const batches = await fill(log, random);
    const lost = new Set();
    for (let count = 1 + random.below(2); count > 0; count--) {
      const from = random.below(batches.length);
      for (const batch of batches.slice(from, from + 1 + random.below(3))) lost.add(batch);
    }
    for (const { path, position, bytes } of lost) {
      const file = environment.files.open(path, 'readWrite');
      file.writeSync(new Uint8Array(bytes.length), 0, bytes.length, position);
      file.close();
    }
    const hasCrashed = random.below(2) === 0;
    if (hasCrashed) {
      log.abandon();
      log = await openLog(environment, logOptions(config, { recoveryPoint: batches.length, highWatermark: batches.length }));
    }
    await log.damage.verify();
    const decided = new Map();
    const options = { ...noSkip, maySkip: () => true, outcomeOf: ({ endOffset }) => decided.get(endOffset) ?? null };
    for (let calls = 0; log.damage.needsRepair && calls < 30; calls++)
      for (const { endOffset } of (await repairLog(log, options)).undecided) decided.set(endOffset, batches[endOffset - 1].outcome);
    questions += decided.size;
    expect([log.damage.needsRepair, log.lastStableOffset, hasCrashed || decided.size === 0], `seed ${seed}`).toEqual([
      false,
      batches.length,
      true,
    ]);
    const intact = batches.filter((batch) => batch.outcome && !lost.has(batch));
    expect(
      intact.map((batch) => outcomeIn(log, batch)),
      `seed ${seed}`,
    ).toEqual(intact.map(({ outcome }) => outcome));
    log.abandon();
  }
  expect(questions).toBeGreaterThan(0);
});

test('a tiered log is repaired from remote storage, and skips nothing while that is unreachable', async () => {
  const tiering = { localRetentionMs: -1, localRetentionBytes: -1, isCopyDisabled: false, copyLagMs: 0, copyLagBytes: 0 };
  let read = async () => 'unreachable';
  const log = await newLog({ ...memoryEnvironment(), remoteReads: { copiesOf: () => read } }, { tiering, segmentBytes: 300 });
  const batches = await fill(log, seededRandom(1));
  log.files.open(batches[0].path, 'readWrite').truncate(0);
  await log.damage.verify();
  expect(await repairLog(log, { ...noSkip, maySkip: () => true })).toMatchObject({ skipped: [], unreachableIds: [-1] });
  read = sourceOf(batches);
  await repairAll(log, noSkip);
  await expectWhole(log, batches, 1);
});

test('unreadable bytes of a failed log are a storage error, which sends consumers to another broker', async () => {
  const simulation = new Simulation(1);
  const { platform, disk } = simulation.node('node');
  const run = async () => {
    const log = await newLog(platform);
    log.append(batchOf(['a']), asClient);
    await log.flush();
    disk.makeUnreadable(log.segments.active.pathOf('.log'), 0, 1);
    expectLoggedErrors('the disk is gone');
    log.fail(new StorageError('io', '/data', 'the disk is gone'));
    expect(log.read(0, 1_000, { upTo: 'logEnd', minOneBatch: true }).errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
  };
  await simulation.complete(run());
});

test('a reader reports unreadable bytes, and the only replica keeps them if the disk reads them again', async () => {
  const simulation = new Simulation(1);
  const { platform, disk } = simulation.node('node');
  const run = async () => {
    const log = await newLog(platform);
    const batches = Array.from({ length: 9 }, () => batchOf(['x'.repeat(3000)]));
    for (const batch of batches) log.append(batch, asClient);
    await log.flush();
    const path = log.segments.active.pathOf('.log');
    const content = log.files.readAll(path);
    disk.makeUnreadable(path, 13_000, 1);
    await expect(bytesAt(log, 0)).rejects.toThrow('read 12288 bytes');
    expect(log.damage.ranges).toMatchObject([{ firstOffset: 2, endOffset: 3, isUnreadable: true }]);
    expect([(await bytesAt(log, 0)).length, (await bytesAt(log, 3)).length]).toEqual([2 * batches[0].length, 6 * batches[0].length]);
    expect((await repairLog(log, noSkip)).lost).toEqual([{ firstOffset: 2, endOffset: 3 }]);
    log.files.open(path, 'readWrite').writeSync(content, 13_000, 1, 13_000);
    await repairAll(log, noSkip);
    expect([log.failure, Buffer.from(await bytesAt(log, 0)).equals(content)]).toEqual([null, true]);
  };
  await simulation.complete(run());
});

test('a tiered log does not trust a changed leader epoch of its remote offsets', async () => {
  const tiering = { localRetentionMs: -1, localRetentionBytes: 1, isCopyDisabled: false, copyLagMs: 0, copyLagBytes: 0 };
  const environment = memoryEnvironment();
  const first = await newLog(environment, { tiering });
  for (const leaderEpoch of [0, 3]) {
    first.append(batchOf(['a']), { ...asClient, leaderEpoch });
    first.roll();
  }
  await first.flush();
  first.updateHighWatermark(2);
  first.updateCopiedOffset(1);
  expect(first.applyRetention(START_MS)).toBe(1);
  await first.close();
  environment.files.replace(`${DIRECTORY}/leader-epoch-checkpoint`, Buffer.from('0\n2\n1 0\n3 1\n'));
  const log = await openLog(environment, logOptions({ tiering }, { wasClosed: true, recoveryPoint: 2 }));
  expect(log.leaderEpochs.entries).toEqual([{ epoch: 3, startOffset: 1 }]);
});
