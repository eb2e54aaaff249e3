/** Rolling upgrades of Kafka Streams from release 0.4, whose instances neither describe their topology nor check their assignment. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Admin } from '@millrace/admin';
import { startBroker } from '@millrace/broker';
import { Consumer } from '@millrace/consumer';
import { Producer } from '@millrace/producer';
import { afterAll, describe, expect, onTestFailed, onTestFinished, test } from 'vitest';
import { TalkingProcess } from '../compatibility/foreign-process.js';
import { titled } from '../compatibility/foreign-programs.js';
import { streamsGroupSettings } from '../compatibility/streams-group-suite.js';
import { sharedDirectory } from '../settings/run-directory.js';
import { allowLoggedErrors } from '../settings/logged-errors.js';
import { seeds } from '../settings/seeds.js';
import { runDeployment } from '../simulation/streams-deployments.js';
import { librariesOf, missingCommit, comparedReleases } from './earlier-release.js';

const missing = missingCommit(comparedReleases.find(({ version }) => version === '0.4')!);
const keys = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'];
const patiently = { timeout: 60_000, interval: 100 };

/** Counts the orders of each key, and can join the counts with customers. It closes at the end of its input. */
const program = `
  const { library, version, joins, ...options } = JSON.parse(process.argv[1]);
  const { streams } = await import(library);
  const id = options.applicationId;
  const builder = new streams.StreamsBuilder();
  let results = builder.stream(id + '-in').groupByKey().count({ store: 'counts' }).toStream().mapValues((count) => ({ count, version }));
  if (joins) results = results.join(builder.table(id + '-customers', { store: 'customers' }), (result) => ({ ...result, isJoined: true }));
  results.to(id + '-out');
  const onRestore = ({ store, startOffset }) => console.log('restores', store, 'from', startOffset);
  const app = new streams.KafkaStreams(builder.build(), { ...options, onRestore });
  await app.start();
  console.log('started');
  process.stdin.on('end', () => app.close()).resume();
`;

const broker = await startBroker({ properties: { ...streamsGroupSettings, 'group.initial.rebalance.delay.ms': 0 } });
const { bootstrapServers } = broker;
const admin = new Admin({ bootstrapServers });
const producer = new Producer({ bootstrapServers });
afterAll(async () => {
  await Promise.all([admin.close(), producer.close()]);
  await broker.stop();
});

async function deployment(applicationId: string, groupProtocol = 'classic') {
  const directory = mkdtempSync(join(tmpdir(), 'millrace-deployment-'));
  await admin.createTopics(['in', 'customers', 'out'].map((name) => ({ topic: `${applicationId}-${name}`, partitions: 4 })));
  const records = keys.map((key) => ({ key, value: '1' }));
  const customers = records.map((record) => ({ ...record, timestamp: Date.now() - 60_000 }));
  await producer.sendBatch(`${applicationId}-customers`, customers);
  const reader = new Consumer({ bootstrapServers, autoOffsetReset: 'earliest', isolationLevel: 'read_committed' });
  reader.assign(await reader.partitionsFor(`${applicationId}-out`));
  onTestFinished(async () => {
    await reader.close();
    rmSync(directory, { recursive: true, force: true });
  });
  let rounds = 0;
  return {
    async start(version: string, { joins = false, stateDir = version } = {}) {
      await librariesOf(version);
      const bundle = sharedDirectory(`libraries-${version}`, () => expect.unreachable());
      const argument = JSON.stringify({
        library: pathToFileURL(join(bundle, 'node_modules/libraries.mjs')).href,
        version,
        joins,
        applicationId,
        bootstrapServers,
        groupProtocol,
        processingGuarantee: 'exactly_once_v2',
        cacheMaxBytes: 0,
        stateDir: join(directory, stateDir),
        ...(groupProtocol === 'classic' && { numStandbyReplicas: 1, consumer: { heartbeatIntervalMs: 200 } }),
      });
      const lines: string[] = [];
      const child = new TalkingProcess(process.execPath, ['--input-type=module', '-e', program, argument], (line) => lines.push(line));
      onTestFinished(() => child.kill());
      onTestFailed(() => console.log(`${version}:\n${lines.join('\n')}`));
      await expect.poll(() => lines, patiently).toContain('started');
      return { log: () => lines.join('\n'), stop: () => child.end('end of input') };
    },
    async send() {
      rounds++;
      // In 0.4, a task that returns to its instance can wait for the next record of its table, so each round has some.
      await producer.sendBatch(`${applicationId}-customers`, customers);
      await producer.sendBatch(`${applicationId}-in`, records);
    },
    /** Expects the next count of each key, and returns which programs wrote them. */
    async writers() {
      const results = [];
      while (results.length < keys.length)
        for (const { keyText, valueText } of await reader.poll()) results.push({ key: keyText, ...JSON.parse(valueText!) });
      expect(results.map(({ key, count }) => `${key}=${count}`).toSorted()).toEqual(keys.map((key) => `${key}=${rounds}`));
      return [...new Set(results.map(({ version, isJoined }): string => (isJoined ? `${version} joined` : version)))].toSorted();
    },
    async round() {
      await this.send();
      return this.writers();
    },
    async untilShared() {
      const shares = async () => (await admin.describeConsumerGroups([applicationId]))[0].members.map((one) => one.assignment.length > 0);
      await expect.poll(shares, patiently).toEqual([true, true]);
    },
  };
}

describe.skipIf(missing !== null)(titled('a rolling upgrade of Kafka Streams from 0.4', missing), () => {
  test.each([
    ['0.4', 'today'],
    ['today', '0.4'],
  ])('shares the tasks of the same topology if %s leads and %s joins', async (leader, follower) => {
    const app = await deployment(`same-${leader}`);
    const first = await app.start(leader, { joins: true });
    expect(await app.round()).toEqual([`${leader} joined`]);
    const second = await app.start(follower, { joins: true });
    await app.untilShared();
    expect(await app.round()).toEqual(['0.4 joined', 'today joined']);
    await first.stop();
    expect(await app.round()).toEqual([`${follower} joined`]);
    await second.stop();
  });

  test('waits with a new join while 0.4 leads, and a later instance continues on the disk of 0.4', async () => {
    const app = await deployment('old-leader');
    const old = await app.start('0.4');
    expect(await app.round()).toEqual(['0.4']);
    const next = await app.start('today', { joins: true });
    await app.untilShared();
    await expect.poll(next.log, patiently).toContain('was assigned without its input old-leader-customers');
    await app.send();
    await old.stop();
    expect(await app.writers()).toContain('today joined');
    expect(await app.round()).toEqual(['today joined']);
    await next.stop();
    const last = await app.start('today', { joins: true, stateDir: '0.4' });
    expect(await app.round()).toEqual(['today joined']);
    expect(last.log()).toMatch(/restores counts from [1-9]/);
    expect(last.log()).not.toContain('restores counts from 0');
    await last.stop();
  });

  test('gives 0.4 no task that lacks its join while today leads', async () => {
    const app = await deployment('new-leader');
    const leader = await app.start('today');
    const old = await app.start('0.4', { joins: true });
    expect(await app.round()).toEqual(['today']);
    await leader.stop();
    expect(await app.round()).toEqual(['0.4 joined']);
    await old.stop();
  });

  test('replaces the topology of a streams group when 0.4 has left it', async () => {
    const app = await deployment('streams-group', 'streams');
    const old = await app.start('0.4');
    const next = await app.start('today', { joins: true });
    await expect.poll(next.log, patiently).toContain('this topology adds input streams-group-customers');
    expect(await app.round()).toEqual(['0.4']);
    await old.stop();
    expect(await app.round()).toEqual(['today joined']);
    await next.stop();
  });

  test.each(seeds({ short: 4, full: 200 }))('loses no order in the simulated deployment %i', async (seed) => {
    // The instance of 0.4 logs this.
    allowLoggedErrors('closed without a last commit');
    const { streams } = await librariesOf('0.4');
    expect(await runDeployment(seed, { earlier: streams })).toBeGreaterThanOrEqual(6);
  });
});
