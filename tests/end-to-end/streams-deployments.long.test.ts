/** What an application says and keeps when its topology changes. Rolling deployments are in tests/simulation. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { nodePlatform } from '@millrace/platform';
import { expect, onTestFinished, test } from 'vitest';
import { patiently, streamsSetup } from './streams-setup.js';

const { admin, scene } = await streamsSetup({ 'auto.create.topics.enable': false });

async function deployments() {
  const { application, send, untilCommitted, ...names } = await scene();
  const stateDir = mkdtempSync(join(tmpdir(), 'millrace-state-'));
  onTestFinished(() => rmSync(stateDir, { recursive: true }));
  let sent = 0;
  async function start(describe, options = {}) {
    const warnings = [];
    const warn = (_message, fields) => warnings.push(fields);
    const logger = { level: 'warn', debug() {}, info() {}, error() {}, warn, child: () => logger };
    const app = application(describe, { logger, logLevel: 'warn', ...options });
    await app.start();
    return { app, warnings };
  }
  /** Processes one record with the key k0. */
  async function run(describe, store, options = {}) {
    const restoredFrom = [];
    const onRestore = ({ state, startOffset }) => state === 'started' && restoredFrom.push(startOffset);
    const { app, warnings } = await start(describe, { stateDir, onRestore, ...options });
    await send([1]);
    await untilCommitted(++sent);
    const count = app.keyValueStore(store).get('k0');
    await app.close();
    return { count, warnings, restoredFrom };
  }
  const counting =
    (store, logging = true) =>
    (builder) =>
      builder.stream(names.input).groupByKey().count({ store, logging });
  return { ...names, start, run, counting, taskPath: join(stateDir, names.applicationId, '0_0') };
}

test('warns of a renamed store, drops it from the disk, and restores it for a rollback', async () => {
  const { run, counting, applicationId } = await deployments();
  await run(counting('first'), 'first');
  const warnings = [
    expect.objectContaining({ code: 'MLR_EMPTY_STORE', store: 'second' }),
    { topic: `${applicationId}-first-changelog`, store: 'first', code: 'MLR_UNUSED_CHANGELOG' },
  ];
  expect(await run(counting('second'), 'second')).toEqual({ count: 1, warnings, restoredFrom: [] });
  expect(await run(counting('first'), 'first')).toMatchObject({ count: 2, restoredFrom: [0] });
});

test('keeps a store without a changelog for a rollback, also when its task is old and has another subtopology', async () => {
  const { run, counting, output, taskPath } = await deployments();
  await run(counting('only', false), 'only');
  const moved = (builder) => {
    builder.stream(output).foreach(() => {});
    counting('only', false)(builder);
  };
  const node = nodePlatform({ log: { level: 'silent' } });
  const platform = { ...node, clock: { ...node.clock, now: () => Date.now() + 40 * 86_400_000 } };
  expect((await run(moved, 'only')).warnings).toEqual([{ store: 'only', directory: taskPath, code: 'MLR_UNUSED_STORE' }]);
  await run(moved, 'only', { platform, logger: undefined, logLevel: undefined });
  expect((await run(counting('only', false), 'only')).count).toBe(2);
});

test('keeps a store whose changelog was deleted, but not one that a changelog restores', async () => {
  const { run, start, counting, input, applicationId, taskPath } = await deployments();
  const stateDir = join(taskPath, '../..');
  await run(counting('first'), 'first');
  await (await start((builder) => builder.stream(input).foreach(() => {}), { stateDir })).app.close();
  expect((await run(counting('first'), 'first')).restoredFrom).toEqual([0]);
  await admin.deleteTopics([`${applicationId}-first-changelog`]);
  expect((await run(counting('second'), 'second')).warnings).toEqual([
    expect.objectContaining({ code: 'MLR_EMPTY_STORE', store: 'second' }),
    { store: 'first', directory: taskPath, code: 'MLR_UNUSED_STORE' },
  ]);
});

test('does not take the changelog of an application with a longer ID for its own', async () => {
  const { run, start, counting, applicationId } = await deployments();
  await run(counting('counts'), 'counts');
  const longer = await start(counting('counts'), { applicationId: `${applicationId}-eu` });
  await expect.poll(() => admin.listConsumerGroupOffsets(`${applicationId}-eu`), patiently).toHaveLength(1);
  await longer.app.close();
  expect((await run(counting('counts'), 'counts')).warnings).toEqual([]);
});

test('an instance with another store waits, says why, and knows where the keys of the common store are', async () => {
  const { start, counting, input, output } = await deployments();
  const old = await start(counting('counts'), { applicationServer: 'old:80' });
  const { app, warnings } = await start((builder) => {
    builder.table(output, { store: 'added' });
    counting('counts')(builder);
  });
  expect(warnings).toEqual([{ reason: expect.stringContaining(`this topology lacks input ${input} in subtopology 0`) }]);
  expect(app.queryMetadataForKey('counts', 'k0')).toEqual({ partition: 0, active: 'old:80', standby: [], isLocal: false });
  expect(() => app.keyValueStore('added').get('k0')).toThrow('is waiting, because instances with another topology are running');
  expect((await app.health()).problems).toEqual([]);
  await old.app.close();
  await expect.poll(() => app.metadataForAllStreamsClients(), patiently).toMatchObject([{ active: ['0_0', '1_0'] }]);
});

test('creates a missing dead-letter topic with unlimited retention, and leaves an existing one as it is', async () => {
  const { run, counting, dead } = await deployments();
  for (const deadLetterTopic of [dead, 'absent'])
    expect((await run(counting('counts'), 'counts', { deadLetterTopic })).warnings).toEqual([]);
  const described = await admin.describeConfigs([dead, 'absent'].map((name) => ({ type: 'topic', name })));
  expect(described.map(({ configs }) => configs.find(({ name }) => name === 'retention.ms').value === '-1')).toEqual([false, true]);
});
