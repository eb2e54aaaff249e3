/**
 * What replication relies on: a follower appends what its leader sends, truncates to any offset and starts over, on a disk that may be
 * slow, with crashes at any file call. After each step the log is compared with a plain list of batches. A seed repeats a failure.
 */
import type { Random } from '@millrace/platform';
import { seededRandom, Simulation, type SimulatedNode } from '@millrace/platform/simulated';
import { RecordReader } from '@millrace/protocol';
import { defaultLogConfig, makeDurableDirectory, openLog, type Log, type LogConfig } from '@millrace/storage';
import { describe, expect, test } from 'vitest';
import { asClient, batchOf, bytesAt, drain, logOptions, memoryEnvironment, newLog, START_MS, valuesFrom } from './world.js';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { allowLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { ofFailedDisks } from '@millrace/tests/settings/storage-errors.js';

allowLoggedErrors(...ofFailedDisks);

interface Batch {
  base: number;
  last: number;
  epoch: number;
  timestamp: number;
  producerId: number;
  lastSequence: number;
  bytes: Uint8Array;
}

const config: LogConfig = {
  ...defaultLogConfig,
  markedSegmentBytes: 400,
  segmentBytes: 1200,
  indexIntervalBytes: 150,
  retentionMs: -1,
  producerIdExpirationMs: 2 ** 63,
  fileDeleteDelayMs: 20,
};

/** The list that the log must agree with. */
class Model {
  batches: Batch[] = [];
  start = 0;
  end = 0;
  epoch = 0;
  /** Removed by truncations that are not flushed yet: a crash may bring them back. */
  removed: Batch[] = [];
  /** Where a truncation goes that is under way. */
  truncatingTo = Infinity;

  /** The log may start at the next segment instead of in a gap before it, but it may not skip a record. */
  followStart({ logStartOffset }: Log): void {
    const skipsRecords = this.batches.some(({ last }) => last >= this.start && last < logStartOffset);
    if (!skipsRecords) this.start = Math.max(this.start, logStartOffset);
  }

  truncateTo(offset: number): void {
    if (offset >= this.end) return;
    const removed = this.batches.filter((batch) => batch.last >= offset);
    this.batches = this.batches.filter((batch) => batch.last < offset);
    // A batch that began before the offset is removed whole.
    const end = Math.min(offset, removed[0]?.base ?? offset);
    this.end = offset < this.start ? offset : Math.max(end, this.start);
    this.removed.push(...removed);
    this.start = Math.min(this.start, this.end);
  }
}

const equal = (left: Uint8Array, right: Uint8Array): boolean => Buffer.compare(left, right) === 0;

async function batchesIn(log: Log): Promise<Uint8Array[]> {
  const found: Uint8Array[] = [];
  for (let next = log.logStartOffset; next < log.logEndOffset;) {
    const bytes = await bytesAt(log, next, 700);
    const reader = new RecordReader(bytes);
    const before = next;
    for (let at = 0; reader.nextBatch(); at += found.at(-1)!.length) {
      next = reader.lastOffset + 1;
      found.push(bytes.slice(at, at + 12 + new DataView(bytes.buffer, at).getInt32(8)));
    }
    if (next === before) break;
  }
  return found;
}

/** Compares everything that callers can read from the log with the list of batches. */
async function verify(log: Log, model: Model): Promise<void> {
  expect([log.logStartOffset, log.logEndOffset]).toEqual([model.start, model.end]);
  const visible = model.batches.filter((batch) => batch.last >= model.start);
  const found = await batchesIn(log);
  expect(found.length).toBe(visible.length);
  for (const [index, batch] of visible.entries()) expect(equal(found[index]!, batch.bytes)).toBe(true);
  verifyEpochs(log, visible);
  verifyTimes(log, visible);
  verifyProducers(log, model, visible);
}

function verifyEpochs(log: Log, visible: readonly Batch[]): void {
  const starts = visible.filter((batch, index) => index === 0 || batch.epoch !== visible[index - 1]!.epoch);
  const first = starts[0]?.epoch ?? Infinity;
  const entries = log.leaderEpochs.entries.filter(({ epoch }) => epoch >= first);
  // An epoch whose records were deleted stays known at the start of the log.
  expect(log.leaderEpochs.entries.length - entries.length).toBeLessThanOrEqual(1);
  expect(entries.map(({ epoch }) => epoch)).toEqual(starts.map(({ epoch }) => epoch));
  expect(entries.slice(1).map(({ startOffset }) => startOffset)).toEqual(starts.slice(1).map(({ base }) => base));
}

function verifyTimes(log: Log, visible: readonly Batch[]): void {
  const largest = Math.max(-1, ...visible.map(({ timestamp }) => timestamp));
  for (const timestamp of [START_MS, largest, largest + 1, ...visible.slice(-2).map((batch) => batch.timestamp)]) {
    const expected = visible.find((batch) => batch.timestamp >= timestamp);
    const found = drain(log.offsetForTimestamp(timestamp));
    expect([timestamp, found?.offset]).toEqual([
      timestamp,
      expected === undefined ? undefined : Math.max(expected.base, log.logStartOffset),
    ]);
  }
}

function verifyProducers(log: Log, model: Model, visible: readonly Batch[]): void {
  const known = new Map(log.activeProducers().map((producer) => [producer.producerId, producer.lastSequence]));
  for (const producerId of [1, 2, 3]) {
    const last = visible.findLast((batch) => batch.producerId === producerId);
    if (last !== undefined) expect([producerId, known.get(producerId)]).toEqual([producerId, last.lastSequence]);
    else if (!model.batches.some((batch) => batch.producerId === producerId) && model.start === 0)
      expect(known.has(producerId)).toBe(false);
  }
}

let valuesMade = 0;

function makeBatch(model: Model, base: number, random: Random): Batch {
  const values = Array.from(
    { length: (base < model.end ? 2 : 1) + random.below(4) },
    () => `${valuesMade++}:${'x'.repeat(random.below(50))}`,
  );
  const producerId = random.below(4);
  const before = model.batches.findLast((batch) => batch.producerId === producerId);
  const baseSequence = (before?.lastSequence ?? -1) + 1;
  const timestamp = START_MS + valuesMade * 10 - (random.below(5) === 0 ? random.below(1000) : 0);
  const producer = producerId === 0 ? {} : { producerId, producerEpoch: 0, baseSequence };
  // All records of a batch have one time, so that its first offset is what a look-up finds.
  const bytes = batchOf(values, {
    ...producer,
    timestamp,
    maxTimestamp: timestamp,
    timestampType: 'LogAppendTime',
    baseOffset: base,
    partitionLeaderEpoch: model.epoch,
  });
  return {
    base,
    last: base + values.length - 1,
    epoch: model.epoch,
    timestamp,
    producerId,
    lastSequence: baseSequence + values.length - 1,
    bytes,
  };
}

/** One to three batches as a leader sends them, sometimes with a gap that compaction left, sometimes cut at the end. */
function follow(log: Log, model: Model, random: Random): void {
  const sent: Batch[] = [];
  const batches = model.batches.slice();
  let next = model.end;
  for (let count = 1 + random.below(3); count > 0; count--) {
    let base = next + (random.below(6) === 0 ? 1 + random.below(20) : 0);
    // The leader's log starts within a batch.
    if (model.start === next && next > 0 && random.below(2) === 0) base = next - 1;
    const batch = makeBatch(model, base, random);
    sent.push(batch);
    model.batches.push(batch);
    next = batch.last + 1;
  }
  const torn = random.below(4) === 0 ? makeBatch(model, next, random).bytes.subarray(0, 40) : new Uint8Array(0);
  model.batches = batches;
  // The append may write a part of them before it fails in a crash.
  model.removed.push(...sent);
  const result = log.appendAsFollower(new Uint8Array(Buffer.concat([...sent.map(({ bytes }) => bytes), torn])), model.epoch);
  if (log.failure !== null) throw log.failure;
  expect(result).toMatchObject({ errorCode: 0, baseOffset: sent[0]!.base, lastOffset: next - 1 });
  model.removed = model.removed.filter((batch) => !sent.includes(batch));
  model.batches.push(...sent);
  model.end = next;
}

function truncate(log: Log, model: Model, random: Random): void {
  const span = random.below(4) === 0 ? model.end - model.start + 3 : 12;
  const offset = Math.max(0, model.end + 2 - random.below(span + 2));
  model.truncatingTo = offset;
  const isShorter = offset < model.end;
  expect(log.truncateTo(offset)).toBe(isShorter);
  model.truncateTo(offset);
  model.followStart(log);
  model.truncatingTo = Infinity;
  // The leader that made the follower truncate has a later epoch.
  model.epoch++;
}

function startOver(log: Log, model: Model, random: Random): void {
  const offset = model.end + random.below(40);
  model.truncatingTo = 0;
  log.truncateFullyAndStartAt(offset);
  model.removed.push(...model.batches);
  Object.assign(model, { batches: [], start: offset, end: offset, truncatingTo: Infinity });
}

async function flush(log: Log, model: Model): Promise<void> {
  const removed = model.removed.slice();
  await log.flush();
  model.removed = model.removed.filter((batch) => !removed.includes(batch));
}

async function step(log: Log, model: Model, random: Random, wait: (ms: number) => Promise<void>): Promise<void> {
  const choice = random.below(100);
  if (choice < 50) follow(log, model, random);
  else if (choice < 66) truncate(log, model, random);
  else if (choice < 68) startOver(log, model, random);
  else if (choice < 73) log.roll();
  else if (choice < 80) log.flush().catch(() => {});
  else if (choice < 87) await flush(log, model);
  else if (choice < 97) await wait(random.below(30));
  else {
    log.updateHighWatermark(log.writtenOffset);
    const offset = Math.min(log.highWatermark, model.start + random.below(10));
    if (log.deleteRecordsBefore(offset)) model.start = offset;
    log.applyRetention(0);
    model.followStart(log);
  }
}

/** After a crash the log is some of what was there: at least what was flushed, and nothing that a flushed truncation removed. */
async function adopt(log: Log, model: Model, floor: number): Promise<void> {
  const candidates = [...model.batches, ...model.removed];
  const found = (await batchesIn(log)).map((bytes) => {
    const batch = candidates.find((candidate) => equal(candidate.bytes, bytes));
    if (batch === undefined)
      throw new Error(`a batch came back that a flushed truncation had removed: ${Buffer.from(bytes.subarray(0, 8)).toString('hex')}`);
    return batch;
  });
  for (const batch of model.batches.filter(({ base, last }) => last < floor && base >= log.logStartOffset)) expect(found).toContain(batch);
  Object.assign(model, { batches: found, start: log.logStartOffset, end: log.logEndOffset, removed: [], truncatingTo: Infinity });
  model.epoch = Math.max(model.epoch, ...found.map(({ epoch }) => epoch)) + 1;
}

async function live(node: SimulatedNode, model: Model, random: Random): Promise<number> {
  let steps = 0;
  for (let life = 0; life < 5; life++) {
    const { platform } = node;
    const wait = (ms: number): Promise<void> => new Promise((resolve) => platform.timers.schedule(ms, resolve));
    const crashed = new Promise<void>((resolve) => (node.onCrash = resolve));
    let log: Log | null = null;
    let wasClosed = false;
    const run = async (): Promise<void> => {
      log = await openLog(platform, logOptions(config, { logStartOffset: model.start, recoveryPoint: 0 }));
      if (life > 0) await adopt(log, model, 0);
      for (let count = 0; count < 60; count++, steps++) {
        await step(log, model, random, wait);
        if (count % 4 === 0) await verify(log, model);
      }
      await log.close();
      wasClosed = true;
      const again = await openLog(platform, logOptions(config, { wasClosed: true, recoveryPoint: model.end, logStartOffset: model.start }));
      // A gap at the end has no records that could say where it ends.
      if (model.batches.length > 0) model.end = Math.max(model.batches.at(-1)!.last + 1, again.segments.active.baseOffset);
      model.followStart(again);
      await verify(again, model);
      again.abandon();
    };
    const powerLost = random.below(2) === 0;
    if (random.below(4) > 0) node.crashAtFileCall(30 + random.below(400), { powerLost });
    const running = run().catch((error: unknown) => {
      if (!node.crashed) throw error;
    });
    await Promise.race([running, crashed]);
    if (!node.crashed) node.crash({ powerLost });
    const last = log as Log | null;
    const floor = wasClosed
      ? model.end
      : last === null
        ? 0
        : Math.min(model.truncatingTo, powerLost ? last.flushedOffset : last.writtenOffset);
    const restarted = node.restart();
    const recovered = await openLog(restarted, logOptions(config, { logStartOffset: model.start, recoveryPoint: 0 }));
    await adopt(recovered, model, floor);
    await recovered.close();
  }
  return steps;
}

describe('a follower', () => {
  const chosen = seeds({ short: 40, full: 500, failedOnce: [464, 483] });
  test(`agrees with a list of batches over truncations and crashes, in ${chosen.length} seeds from ${chosen[0]} on`, async () => {
    let steps = 0;
    for (const seed of chosen) {
      const simulation = new Simulation(seed);
      const random = seededRandom(seed);
      valuesMade = 0;
      const node = simulation.node('node');
      makeDurableDirectory(node.platform.files, '/data/orders-0');
      // On a slow disk the log writes through the thread pool, and writes and syncs overlap with truncations.
      if (seed % 2 === 0) node.disk.faults.callMs = [0.005, 60];
      try {
        steps += await simulation.complete(live(node, new Model(), random), { maxTimeMs: 10_000_000 });
      } catch (error) {
        throw new Error(`seed ${seed}: ${(error as Error).message}`, { cause: error });
      }
    }
    expect(steps).toBeGreaterThan(chosen.length * 20);
  });
});

describe('truncateTo', () => {
  const follower = (baseOffset: number, values: readonly string[]): Uint8Array => batchOf(values, { baseOffset, partitionLeaderEpoch: 0 });

  test('keeps the earlier segments when it ends in a gap between offsets', async () => {
    const log = await newLog();
    log.append(batchOf(['a', 'b']), asClient);
    log.roll();
    log.appendAsFollower(follower(2, ['c']), 0);
    log.roll(20);
    log.appendAsFollower(follower(20, ['d']), 0);
    log.truncateTo(15);
    expect([log.logStartOffset, log.logEndOffset]).toEqual([0, 15]);
    log.appendAsFollower(follower(15, ['e']), 0);
    await log.flush();
    expect(await valuesFrom(log, 0)).toEqual(['a', 'b', 'c', 'e']);
  });

  test('forgets an epoch that began at the end of the log without a record', async () => {
    const log = await newLog();
    log.append(batchOf(['a', 'b']), asClient);
    log.assignEpochStart(4, 2);
    expect(log.truncateTo(2)).toBe(false);
    expect(log.latestEpoch).toBe(0);
    expect(log.endOffsetForEpoch(4)).toEqual({ epoch: -1, endOffset: -1 });
  });

  test('leaves the largest timestamp of the remaining records', async () => {
    const log = await newLog(memoryEnvironment());
    for (const [index, value] of ['a', 'b', 'c', 'd'].entries())
      log.append(batchOf([value], { timestamp: START_MS + index * 1000 }), asClient);
    log.truncateTo(3);
    expect(drain(log.offsetForTimestamp(START_MS + 2000))?.offset).toBe(2);
    expect(drain(log.maxTimestampOffset())?.offset).toBe(2);
    expect(drain(log.offsetForTimestamp(START_MS + 2001))).toBeNull();
  });

  test('keeps the intact batches between a damaged one and the offset', async () => {
    const environment = memoryEnvironment();
    const log = await newLog(environment);
    for (const value of ['a', 'b', 'c', 'd']) log.append(batchOf([value]), asClient);
    await log.flush();
    const [second] = [batchOf(['a']).length];
    log.segments.active.held.file.writeSync(new Uint8Array(4), 0, 4, second + 8);
    expect(log.truncateTo(3)).toBe(true);
    expect(log.damage.ranges).toMatchObject([{ firstOffset: 1, endOffset: 2 }]);
    expect(await valuesFrom(log, 2)).toEqual(['c']);
    log.truncateTo(1);
    expect(log.damage.ranges).toEqual([]);
    expect(await valuesFrom(log, 0)).toEqual(['a']);
  });

  test('fails with a StorageError on a failed disk', async () => {
    const simulation = new Simulation(1);
    const node = simulation.node('node');
    node.platform.files.makeDirectory('/data');
    const log = await simulation.complete(openLog(node.platform, logOptions()));
    for (const value of ['a', 'b']) log.append(batchOf([value]), asClient);
    await simulation.complete(log.whenWritten(2));
    node.disk.failNext('truncate', 'EIO');
    expect(() => log.truncateTo(1)).toThrow('EIO');
    expect(log.failure?.kind).toBe('io');
    expect(() => log.truncateTo(1)).toThrow('EIO');
  });
});
