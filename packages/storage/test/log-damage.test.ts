/** Any flipped bit in a synced batch costs that batch and nothing else, however the log was stopped and whatever else is missing. */
import { seededRandom, Simulation } from '@millrace/platform/simulated';
import { RecordReader } from '@millrace/protocol';
import { openLog } from '@millrace/storage';
import { LogScrubber, repairLog } from '@millrace/storage';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { expect, test } from 'vitest';
import { withLogs } from './simulated-logs.js';
import { asClient, batchOf, bytesAt, logOptions, memoryEnvironment, newLog, valuesFrom } from './world.js';
import { expectLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { ofDamagedLogs } from '@millrace/tests/settings/storage-errors.js';

expectLoggedErrors(...ofDamagedLogs);

const DIRECTORY = '/data/orders-0';

function flip(files, path: string, position: number, bit: number) {
  const file = files.open(path, 'readWrite');
  file.writeSync(Uint8Array.of(files.readAll(path)[position] ^ (1 << bit)), 0, 1, position);
  file.syncSync();
  file.close();
}

async function fill(log, count: number) {
  const places = [];
  for (let index = 0; index < count; index++) {
    const batch = batchOf([`a${index}`, `b${index}`], { producerId: 9, producerEpoch: 0, baseSequence: 2 * index });
    log.append(batch, { ...asClient, leaderEpoch: 5 });
    places.push({ path: log.segments.active.pathOf('.log'), position: log.segments.active.size - batch.length, batch });
  }
  await log.flush();
  return places;
}

const from = (places) => ({
  sources: [{ id: 2, read: async (offset) => ({ records: places[offset >> 1].batch, committedOffset: -1 }) }],
  maySkip: () => false,
  mayMerge: false,
});
const valuesOf = (places) => places.flatMap((_, index) => [`a${index}`, `b${index}`]);

test('recovery keeps all other batches, and a repair brings the damaged one back', async () => {
  for (const seed of seeds({ short: 100, full: 5000 })) {
    const random = seededRandom(seed);
    const environment = memoryEnvironment();
    const { files } = environment;
    const config = { segmentBytes: 200 + random.below(900), indexIntervalBytes: random.below(400), producerIdExpirationMs: 2 ** 63 };
    const first = await newLog(environment, config);
    const places = await fill(first, 1 + random.below(12));
    const wasClosed = random.below(2) === 0;
    if (wasClosed) await first.close();
    else first.abandon();
    const index = random.below(places.length);
    const { path, position, batch } = places[index];
    flip(files, path, position + random.below([27, batch.length][random.below(2)]), random.below(8));
    for (const name of files.list(DIRECTORY))
      if (/index|snapshot/.test(name) && random.below(8) === 0) files.removeSync(`${DIRECTORY}/${name}`);
    const log = await openLog(environment, logOptions(config, { wasClosed, recoveryPoint: 2 * places.length }));
    expect(log.logEndOffset, `seed ${seed}`).toBe(2 * places.length);
    await log.damage.verify();
    expect(log.damage.ranges, `seed ${seed}`).toMatchObject([{ path, position, firstOffset: 2 * index, endOffset: 2 * index + 2 }]);
    await expect(bytesAt(log, 2 * index)).rejects.toThrow('error 2');
    expect(await valuesFrom(log, 2 * index + 2)).toEqual(valuesOf(places).slice(2 * index + 2));
    await repairLog(log, from(places));
    expect(log.damage.needsRepair, `seed ${seed}`).toBe(false);
    expect(await valuesFrom(log, 0)).toEqual(valuesOf(places));
    log.abandon();
  }
});

test('a missing checkpoint does not make damage in a sealed segment a torn write', async () => {
  const environment = memoryEnvironment();
  const places = await fill(await newLog(environment, { segmentBytes: 300 }), 9);
  for (const { path, position } of [places[0], places[5]]) flip(environment.files, path, position + 70, 0);
  const log = await newLog(environment);
  expect([log.logEndOffset, log.damage.ranges.map(({ firstOffset }) => firstOffset)]).toEqual([18, [0, 10]]);
});

test('after a crash of Apache Kafka, a sealed segment behind the recovery point can be torn', async () => {
  const environment = memoryEnvironment();
  const places = await fill(await newLog(environment, { segmentBytes: 300 }), 9);
  flip(environment.files, places[1].path, places[1].position + 70, 0);
  environment.files.replace(places[8].path.replace('.log', '.index'), new Uint8Array(800));
  // Apache Kafka removes these files when it starts.
  for (const name of environment.files.list(DIRECTORY)) if (name.endsWith('.deleted')) environment.files.removeSync(`${DIRECTORY}/${name}`);
  expect((await newLog(environment)).logEndOffset).toBe(2);
});

test.each([1, 7])('restores bit %i of a leader epoch without another replica, also if it fits between its neighbours', async (bit) => {
  const log = await newLog();
  const [, { path, position, batch }] = await fill(log, 2);
  log.append(batchOf(['later']), { ...asClient, leaderEpoch: 9 });
  flip(log.files, path, position + 15, bit);
  await log.damage.verify();
  await repairLog(log, { ...from([]), sources: [] });
  expect(await bytesAt(log, 2, 1)).toEqual(batch);
});

test('a sole replica keeps every record if only leader epochs are wrong, also next to a torn write', async () => {
  const failures = [];
  for (const seed of seeds({ short: 200, full: 10_000 })) {
    const random = seededRandom(seed);
    const environment = memoryEnvironment();
    const { files } = environment;
    const config = { segmentBytes: 150 + random.below(500), producerIdExpirationMs: 2 ** 63 };
    const first = await newLog(environment, config);
    const checkpoint = `${DIRECTORY}/leader-epoch-checkpoint`;
    const places = [];
    for (let index = 0, leaderEpoch = 1, count = 1 + random.below(7); index < count; index++, leaderEpoch += random.below(3)) {
      const batch = batchOf([`a${index}`, `b${index}`], { producerId: 9, producerEpoch: 0, baseSequence: 2 * index });
      first.append(batch, { ...asClient, leaderEpoch });
      await first.flush();
      const { active } = first.segments;
      places.push({ path: active.pathOf('.log'), position: active.size - batch.length, batch, epochs: files.readAll(checkpoint).slice() });
    }
    first.abandon();
    const chosen = places[random.below(places.length)];
    if (random.below(2) === 0) files.replace(checkpoint, chosen.epochs);
    else flip(files, chosen.path, chosen.position + 12 + random.below(4), random.below(8));
    const { path, batch } = places.at(-1);
    const torn = [[], random.bytes(200), new Uint8Array(200), batch.with(7, 2 * places.length)][random.below(4)];
    files.replace(path, Uint8Array.from([...files.readAll(path), ...torn.slice(0, random.below(torn.length || 1))]));
    const recoveryPoint = 2 * (places.length - random.below(2) * random.below(places.length));
    const log = await openLog(environment, logOptions(config, { wasClosed: false, recoveryPoint }));
    try {
      await log.damage.verify();
      // Each call repairs one segment.
      for (let calls = 0; log.damage.needsRepair && calls <= 2 * places.length; calls++) await repairLog(log, { ...from([]), sources: [] });
      expect(log.damage.ranges).toEqual([]);
      expect(await valuesFrom(log, 0)).toEqual(valuesOf(places));
      expect(log.activeProducers()).toMatchObject([{ lastSequence: 2 * places.length - 1 }]);
    } catch (error) {
      failures.push(`seed ${seed}: ${error.message} ${log.damage.ranges.map(({ reason }) => reason).join()}`);
    }
    log.abandon();
  }
  expect(failures).toEqual([]);
});

test('a repair survives a loss of power in each file call', async () => {
  for (let call = 1, hasCrashed = true; hasCrashed; call++) {
    const simulation = new Simulation(call);
    const node = simulation.node('node');
    const options = logOptions({ producerIdExpirationMs: 2 ** 63 }, { recoveryPoint: 6 });
    const open = () => simulation.complete(openLog(node.platform, options));
    const places = await simulation.complete(fill(await open(), 3));
    for (const directory of ['/', '/data']) node.platform.files.syncDirectory(directory);
    flip(node.platform.files, places[2].path, places[2].position + 70, 0);
    const damaged = await open();
    const crashed = new Promise((resolve) => (node.onCrash = resolve));
    node.crashAtFileCall(call, { powerLost: true });
    await simulation.complete(Promise.race([repairLog(damaged, from(places)).catch(() => {}), crashed]));
    hasCrashed = node.crashed;
    if (!hasCrashed) node.crash({ powerLost: true });
    node.restart();
    const log = await open();
    if (log.damage.needsRepair) await simulation.complete(repairLog(log, from(places)));
    expect(await simulation.complete(valuesFrom(log, 0)), `call ${call}`).toEqual(valuesOf(places));
    expect(log.activeProducers(), `call ${call}`).toMatchObject([{ lastSequence: 5 }]);
  }
});

test('takes no batch of another history, and keeps the bytes of the last 8 repairs', async () => {
  const log = await newLog();
  const places = await fill(log, 20);
  for (const { path, position } of places.filter((_, index) => index % 2 === 0)) flip(log.files, path, position + 70, 0);
  await log.damage.verify();
  const diverged = places.map(({ batch }) => ({ batch: batch.with(15, 4) }));
  expect((await repairLog(log, from(diverged))).lost).toHaveLength(10);
  expect((await repairLog(log, from(places))).copied).toHaveLength(10);
  expect(log.files.list(DIRECTORY).filter((name) => name.endsWith('.aside'))).toHaveLength(8);
  expect(new RecordReader(await bytesAt(log, 0)).nextBatch()).toBe(true);
});

test('the scrubber keeps its pace', async () => {
  const simulation = new Simulation(1);
  const { platform } = simulation.node('node');
  const log = await simulation.complete(newLog(platform));
  for (let count = 0; count < 11; count++) log.append(batchOf(['x'.repeat(10_000)]), asClient);
  await simulation.complete(log.flush());
  flip(log.files, log.segments.active.pathOf('.log'), log.sizeInBytes - 5, 0);
  new LogScrubber(platform, () => [log], 0).updateSettings({ bytesPerSecond: 20_000, intervalMs: 1000 });
  const isFoundAfter = (ms) =>
    simulation.complete(new Promise((resolve) => platform.timers.schedule(ms, () => resolve(log.damage.needsRepair))));
  expect([await isFoundAfter(9900), await isFoundAfter(600)]).toEqual([false, true]);
});

test.each([
  ['0:a | 1:b !2:c 3:d', 4],
  ['!0:a | 1:b 2:c 3:d', undefined],
])('the active segment gets a summary only if the damage is in it: %s', (batches, endOffset) =>
  withLogs(async ({ create, wait }) => {
    const log = await create(batches);
    await log.damage.verify();
    await wait(1_000);
    expect(log.damage.ranges).toHaveLength(1);
    expect(log.segments.active.summary?.endOffset).toBe(endOffset);
  }),
);
