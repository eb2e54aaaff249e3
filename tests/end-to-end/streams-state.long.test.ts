/** What state stores need of their changelogs, and how much of them a restart reads. */
import { existsSync, mkdtempSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runInThisContext } from 'node:vm';
import { nodePlatform } from '@millrace/platform';
import { SessionWindows, text, TimeWindows, windowStore } from '@millrace/streams';
import { expect, onTestFinished, test } from 'vitest';
import { patiently, streamsSetup, upTo } from './streams-setup.js';

const { admin, producer, scene, values, read: recordsOf } = await streamsSetup();
const [MINUTE_MS, HOUR_MS] = [60_000, 3_600_000];
const startMs = (Math.floor(Date.now() / HOUR_MS) - 5) * HOUR_MS;

function temporaryDirectory() {
  const path = mkdtempSync(join(tmpdir(), 'millrace-state-'));
  onTestFinished(() => rmSync(path, { recursive: true }));
  return path;
}

/** `run` starts an application, gives it a record for each minute, and returns where its restoration began and what `read` finds. */
async function runs() {
  const { input, application, applicationId, untilCommitted } = await scene();
  let sent = 0;
  async function run(describe, minutes, options = {}, read = (_app) => null) {
    let restoredFrom = null;
    const onRestore = ({ startOffset }) => (restoredFrom = startOffset);
    const app = application((builder) => describe(builder.stream(input), builder), { cacheMaxBytes: 0, onRestore, ...options });
    await Promise.all(
      minutes.map((minute) => producer.send({ topic: input, key: 'a', value: '1', timestamp: startMs + minute * MINUTE_MS })),
    );
    await app.start();
    await untilCommitted((sent += minutes.length));
    const found = read(app);
    await app.close();
    return { restoredFrom, found };
  }
  return { run, changelog: { type: 'topic', name: `${applicationId}-store-changelog` } };
}

const windows = (grace) => (stream) => stream.groupByKey().windowedBy(TimeWindows.ofSize('1m').withGrace(grace)).count({ store: 'store' });
const sessions = (stream) => stream.groupByKey().windowedBy(SessionWindows.ofInactivityGap('10s').withGrace(0)).count({ store: 'store' });
/** The record of minute 40 writes a window that begins an hour later. */
const reminders = (stream, builder) => {
  builder.addStateStore(windowStore({ name: 'store', key: text(), value: text(), retentionMs: 2 * MINUTE_MS, windowSizeMs: 1 }));
  const dueMs = (time) => (time === startMs + 40 * MINUTE_MS ? time + HOUR_MS : time);
  stream.process((context) => ({ process: ({ timestamp }) => context.getStateStore('store').put('a', 'x', dueMs(timestamp)) }), {
    stores: ['store'],
  });
};

test.each([
  ['windows', windows(0), 'windowStore', 98, 1],
  ['sessions', sessions, 'sessionStore', 98, 1],
  ['windows that are ahead of their records', reminders, 'windowStore', 38, 2],
])('a restoration skips expired %s', async (_name, describe, kind, restoredFrom, count) => {
  const { run } = await runs();
  const read = (app) => app[kind]('store').all();
  // The marker of a transaction has the current time, so a search by the time of these old records would stop at the first one.
  const { found } = await run(describe, upTo(100), { processingGuarantee: 'at_least_once' }, read);
  expect(found).toHaveLength(count);
  expect(await run(describe, [], {}, read)).toEqual({ restoredFrom, found });
});

test.each(['memory', 'disk'])('windows in %s continue with another grace period, and their changelog keeps them', async (place) => {
  const { run, changelog } = await runs();
  const options = place === 'disk' ? { stateDir: temporaryDirectory() } : {};
  const read = (app) =>
    app
      .windowStore('store')
      .all()
      .map(([, count]) => count);
  expect((await run(windows('5m'), [0, 60], options, read)).found).toEqual([1]);
  expect((await run(windows('240h'), [60], options, read)).found).toEqual([1, 2]);
  expect((await run(windows('10m'), [60], options, read)).found).toEqual([3]);
  const [{ configs }] = await admin.describeConfigs([{ ...changelog, names: ['retention.ms'] }]);
  expect(Number(configs[0].value)).toBe(264 * HOUR_MS + MINUTE_MS);
});

test.each(['memory', 'disk'])('a shorter grace period loses no final result of windows in %s', async (place) => {
  const { run } = await runs();
  const options = place === 'disk' ? { stateDir: temporaryDirectory() } : {};
  const minutes = [];
  const finals = (grace) => (stream) =>
    stream
      .groupByKey()
      .windowedBy(TimeWindows.ofSize('1m').withGrace(grace))
      .emitStrategy('onWindowClose')
      .count({ store: 'store' })
      .toStream()
      .foreach(({ window }) => void minutes.push((window.start - startMs) / MINUTE_MS));
  await run(finals('20m'), upTo(30), options);
  await run(finals(0), [30], options);
  expect(minutes).toEqual(upTo(30));
});

test('changes the settings of a changelog that would lose state, and no others', async () => {
  const { run, changelog } = await runs();
  const kept = { 'delete.retention.ms': '999999999' };
  const wrong = { 'cleanup.policy': 'delete', 'message.timestamp.type': 'LogAppendTime', 'min.compaction.lag.ms': '0' };
  await admin.createTopics([{ topic: changelog.name, partitions: 1, configs: { ...kept, ...wrong } }]);
  await run((stream) => stream.toTable({ store: 'store', historyRetention: '1h', logConfig: { 'delete.retention.ms': '1000' } }), []);
  const [{ configs }] = await admin.describeConfigs([changelog]);
  expect(Object.fromEntries(configs.map(({ name, value }) => [name, value]))).toMatchObject({
    ...kept,
    'cleanup.policy': 'compact',
    'message.timestamp.type': 'CreateTime',
    'min.compaction.lag.ms': `${25 * HOUR_MS}`,
  });
});

test.each([
  [72, 48, 1],
  [1, 2, 0],
])('with deletions kept for %i hours, state of %i hours is restored from offset %i', async (keptHours, hours, restoredFrom) => {
  const { run, changelog } = await runs();
  const configs = { 'cleanup.policy': 'compact', 'delete.retention.ms': `${keptHours * HOUR_MS}` };
  await admin.createTopics([{ topic: changelog.name, partitions: 1, configs }]);
  const count = (stream) => stream.groupByKey().count({ store: 'store' });
  const [stateDir, node] = [temporaryDirectory(), nodePlatform({ log: { level: 'silent' } })];
  await run(count, [0], { stateDir });
  await run(count, [1]);
  const platform = { ...node, clock: { ...node.clock, now: () => Date.now() + hours * HOUR_MS } };
  expect(await run(count, [], { stateDir, platform }, (app) => app.keyValueStore('store').get('a'))).toEqual({ restoredFrom, found: 2 });
});

const counting = (options) => (stream) => stream.groupByKey().count({ store: 'store', ...options });
const zeroed = (file) => writeFileSync(file, Buffer.alloc(statSync(file).size));

function recording(lines) {
  const logger = { level: 'warn', debug() {}, info() {}, error() {}, warn: (message) => lines.push(message), child: () => logger };
  return { logger, logLevel: 'warn' };
}

test.each([
  ['is cut short', (file) => truncateSync(file, statSync(file).size / 2)],
  ['has only zeros', zeroed],
])('restores a store whose file %s', async (_name, damage) => {
  const { run } = await runs();
  const stateDir = temporaryDirectory();
  const { found: id } = await run(counting(), [0, 1], { stateDir }, (app) => app.topologyStatus().applicationId);
  damage(join(stateDir, id, '0_0/data.mdb'));
  expect(await run(counting(), [2], { stateDir }, (app) => app.keyValueStore('store').get('a'))).toEqual({ restoredFrom: 0, found: 3 });
  expect(existsSync(join(stateDir, id, '0_0.damaged/data.mdb'))).toBe(true);
});

test('does not replace a damaged file that has the only copy of a store', async () => {
  const { run } = await runs();
  const stateDir = temporaryDirectory();
  const warnings = [];
  const { found: id } = await run(counting({ logging: false }), [0], { stateDir }, (app) => app.topologyStatus().applicationId);
  zeroed(join(stateDir, id, '0_0/data.mdb'));
  await expect(run(counting({ logging: false }), [], { stateDir, ...recording(warnings) })).rejects.toThrow('MDB_INVALID');
  expect(warnings).toEqual([expect.stringContaining('has stores without a changelog')]);
});

test.each([
  [true, 0],
  [false, 2],
])('after a reset of one input (changelog deleted: %s), %i records are late', async (isDeleted, lateRecords) => {
  const { input, output: rows, application, applicationId, untilCommitted } = await scene();
  await producer.send({ topic: rows, key: 'a', value: '1', timestamp: startMs - 1 });
  for (const minute of upTo(3)) await producer.send({ topic: input, key: 'a', value: '1', timestamp: startMs + minute * MINUTE_MS });
  let late = 0;
  // With exactly-once, state without offsets is refused.
  const options = { processingGuarantee: isDeleted ? 'exactly_once_v2' : 'at_least_once', onLateRecord: () => late++ };
  const run = async () => {
    const app = application((b) => windows(0)(b.stream(input).join(b.table(rows), () => 1)), options);
    await app.start();
    await untilCommitted(4);
    await app.close();
  };
  await run();
  await admin.alterConsumerGroupOffsets(applicationId, [{ topic: input, partition: 0, offset: 0 }]);
  if (isDeleted) await admin.deleteTopics([`${applicationId}-store-changelog`]);
  await run();
  expect(late).toBe(lateRecords);
});

test.each([0, 10_000_000])(
  'names the key and the input record of a value that is too large, with a cache of %i bytes',
  async (cacheMaxBytes) => {
    const { input, dead, send, application, committed } = await scene();
    await send([1]);
    let message = '';
    const growing = (b) =>
      b
        .stream(input)
        .groupByKey()
        .aggregate(
          () => '',
          () => 'x'.repeat(1_100_000),
          { store: 'lists' },
        );
    await application(growing, { cacheMaxBytes, deadLetterTopic: dead, onError: (error) => (message = error.message) }).start();
    await expect
      .poll(() => message, patiently)
      .toContain(`topic ${input}, partition 0, offset 0: the value of key "k0" in store lists is too large`);
    expect(await committed()).toBe(0);
  },
);

test.each([
  ['in memory', () => ({})],
  ['on disk', () => ({ stateDir: temporaryDirectory() })],
  ['after a retry', () => ({ onFailedRecord: ({ attempts }) => (attempts < 2 ? 'retry' : 'continue') })],
])('a table that is restored from its input leaves out its corrupt rows, %s', async (_name, options) => {
  const { input, dead, send, application, untilCommitted } = await scene();
  const corrupt = Buffer.from('{');
  await send([1, corrupt, corrupt]);
  await send([corrupt, 2]);
  for (const run of ['processed', 'restored']) {
    const app = application(
      (b) => b.table(input, { store: 'rows' }),
      { deadLetterTopic: dead, ...options() },
      { topologyOptimization: 'all' },
    );
    await app.start();
    await untilCommitted(5);
    expect(Object.fromEntries(app.keyValueStore('rows').all()), run).toEqual({ k0: 1, k1: 2 });
    await app.close();
  }
  expect(await recordsOf(dead)).toHaveLength(3);
});

test('names the remedy for a row that the handler refuses in a table that is restored from its input', async () => {
  const { input, output, dead, send, application, untilCommitted } = await scene();
  let message = '';
  const options = { deadLetterTopic: dead, onError: (error) => (message = error.message) };
  const create = (more = {}) =>
    application((b) => b.stream(output).join(b.table(input), () => 1), { ...options, ...more }, { topologyOptimization: 'all' });
  await send([Buffer.from('{')]);
  const first = create();
  await first.start();
  await untilCommitted(1);
  await first.close();
  await create({ onFailedRecord: () => 'fail' }).start();
  await producer.send({ topic: output, key: 'k0', value: '1' });
  await expect.poll(() => message, patiently).toContain('build without topologyOptimization');
});

test.each([
  ['table', '0_0'],
  ['globalTable', 'global'],
])('the incomplete records of a %s reach the handler and the metric', async (kind, taskId) => {
  const { input, send, application, applicationId } = await scene();
  await send([5, -1, 'none']);
  await producer.send({ topic: input, value: '5' });
  const platform = nodePlatform();
  const offsets = [];
  const onFailedRecord = ({ offset }) => {
    offsets.push(offset);
    return 'continue';
  };
  const describe = (b) => b[kind](input, { store: 'rows', timestampExtractor: ({ value }) => Number(value) });
  const app = application(describe, { platform, logLevel: undefined, onFailedRecord });
  await app.start();
  await expect.poll(() => offsets, patiently).toEqual([2, 3]);
  const dropped = platform.metrics
    .snapshot()
    .filter(({ name, attribute }) => name.includes(applicationId) && attribute === 'dropped-records-total');
  expect(dropped).toMatchObject([{ name: expect.stringContaining(`task-id=${taskId}`), value: 3 }]);
  expect(app.state).toBe('RUNNING');
});

/** Runs the guide's hourly count on a day of records in six partitions, with one change to its text. */
async function countBacklog(edit) {
  const { input, output, application } = await scene({ partitions: 6 });
  const guide = readFileSync(new URL('../../docs/guides/streams.md', import.meta.url), 'utf8');
  const program = edit(/^cities\n[^;]+;/m.exec(guide)[0].replace('purchases-by-hour', output));
  const records = upTo(6_000).map((n) => ({ key: `c${n}`, value: '"Oslo"', timestamp: startMs - 24 * HOUR_MS + n * 14_400 }));
  await producer.sendBatch(input, records);
  const warnings = [];
  const describe = runInThisContext(`(cities, TimeWindows) => { ${program} }`);
  await application((b) => describe(b.stream(input), TimeWindows), recording(warnings)).start();
  return { warnings, counts: async () => [...new Map((await values(output)).map(({ from, count }) => [from, count])).values()] };
}

test.each(["'10m'", '0'])("the guide's hourly count is exact on a backlog, with the grace period %s", async (grace) => {
  const { warnings, counts } = await countBacklog((program) => program.replace("'10m'", grace));
  await expect.poll(counts, patiently).toEqual(upTo(24).map(() => 250));
  expect(warnings.filter((line) => line.includes('is late'))).toEqual([]);
});
