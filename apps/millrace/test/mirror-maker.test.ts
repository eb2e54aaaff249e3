import { Admin } from '@millrace/admin';
import { startBroker, type RunningBroker } from '@millrace/broker';
import { Consumer } from '@millrace/consumer';
import { Producer } from '@millrace/producer';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { runTool } from '../src/run-tool.js';
import { ownSettings } from '../src/tools/backup/transfer.js';
import { mirrorMakerTool, mirrorOptions } from '../src/tools/mirror-maker/mirror-maker.js';
import { fakeIo, type FakeIo } from './fake-io.js';

let source: RunningBroker;
let target: RunningBroker;

beforeAll(async () => {
  [source, target] = await Promise.all([
    startBroker({ properties: { 'log.retention.ms': -1 } }),
    startBroker({ properties: { 'log.retention.hours': 24 } }),
  ]);
});
afterAll(() => Promise.all([source.stop(), target.stop()]));

const terminal = (targetServers = target.bootstrapServers, more = ''): FakeIo =>
  fakeIo({
    files: {
      'source.properties': `bootstrap.servers=${source.bootstrapServers}\ngroup.id=mirror\n${more}\n`,
      'target.properties': `bootstrap.servers=${targetServers}\n`,
    },
  });
const files = ['--consumer.config', 'source.properties', '--producer.config', 'target.properties'];

/** Reads as many records of the target as there are expected. */
async function read(topic: string, count: number): Promise<string[]> {
  const consumer = new Consumer({
    bootstrapServers: target.bootstrapServers,
    groupId: `read-${topic}-${count}`,
    enableAutoCommit: false,
    autoOffsetReset: 'earliest',
  });
  consumer.subscribe(topic);
  const found: string[] = [];
  while (found.length < count)
    for (const { keyText, valueText, timestamp, headers } of await consumer.poll())
      found.push(
        [keyText, valueText, timestamp, ...headers.map(({ key, value }) => `${key}=${Buffer.from(value ?? []).toString()}`)].join(' '),
      );
  await consumer.close();
  return found;
}

test('copies the matching topics, and goes on where it stopped', async () => {
  const producer = new Producer({ bootstrapServers: source.bootstrapServers });
  const send = (topic: string, value: string): Promise<unknown> =>
    producer.send({ topic, key: 'k', value, timestamp: 1_700_000_000_000, headers: { trace: '7' } });
  await Promise.all([send('user-events', 'a'), send('user-events', 'b'), send('other', 'x')]);

  const reports: string[] = [];
  const first = { ...terminal(), progress: (line: string) => void reports.push(line) };
  const running = mirrorMakerTool.run([...files, '--whitelist', 'user-events|user-profiles'], first);
  expect(await read('user-events', 2)).toEqual(['k a 1700000000000 trace=7', 'k b 1700000000000 trace=7']);
  first.interrupt();
  expect(await running).toBe(0);
  expect(reports).toEqual(expect.arrayContaining(['Copying 1 more partition.', 'Copied a total of 2 records.']));
  expect(first.printed()).toBe('');

  await Promise.all([send('user-events', 'c'), send('user-profiles', 'd')]);
  const second = terminal();
  const again = mirrorMakerTool.run([...files, '--include', 'user-.*', '--num.streams', '2'], second);
  expect(await read('user-profiles', 1)).toEqual(['k d 1700000000000 trace=7']);
  expect((await read('user-events', 3)).map((record) => record.split(' ')[1])).toEqual(['a', 'b', 'c']);
  second.interrupt();
  expect(await again).toBe(0);
  await producer.close();
});

test('creates a missing topic like its original, leaves an existing one alone, and skips aborted records', async () => {
  await using from = new Admin({ bootstrapServers: source.bootstrapServers });
  await using to = new Admin({ bootstrapServers: target.bootstrapServers });
  const configs = { 'cleanup.policy': 'compact', 'message.timestamp.type': 'LogAppendTime' };
  await from.createTopics(['table-new', 'table-old'].map((topic) => ({ topic, partitions: 3, configs })));
  await to.createTopics([{ topic: 'table-old', partitions: 2 }]);
  await using writer = new Producer({ bootstrapServers: source.bootstrapServers, transactionalId: 'writer' });
  for (const end of ['abort', 'commit'] as const) {
    const transaction = await writer.beginTransaction();
    await transaction.send({ topic: 'table-new', key: 'k', value: end });
    await transaction[end]();
  }
  const io = terminal();
  const running = mirrorMakerTool.run([...files, '--include', 'table-.*'], io);
  expect(await read('table-new', 1)).toEqual([expect.stringMatching(/^k commit /)]);
  io.interrupt();
  expect(await running).toBe(0);
  const names = ['table-new', 'table-old'];
  expect((await to.describeTopics(names)).map(({ partitions }) => partitions.length)).toEqual([3, 2]);
  const settings = await to.describeConfigs(names.map((name) => ({ type: 'topic', name })));
  expect(settings.map((one) => ownSettings(one.configs))).toEqual([{ 'cleanup.policy': 'compact', 'retention.ms': '-1' }, {}]);
});

test('fails if it may not create a topic, and copies all records once the topic exists', async () => {
  const properties = {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'allow.everyone.if.no.acl.found': 'true',
  };
  await using secured = await startBroker({ logLevel: 'silent', properties });
  await using to = new Admin({ bootstrapServers: secured.bootstrapServers });
  await using producer = new Producer({ bootstrapServers: source.bootstrapServers });
  await producer.send({ topic: 'guarded', value: 'a' });
  const acls = (...flags: string[]) => runTool(['acls', '--bootstrap-server', secured.bootstrapServers, ...flags], fakeIo());
  for (const resource of [['--cluster'], ['--topic', 'guarded']]) {
    await acls('--add', ...resource, '--allow-principal', 'User:*', '--operation', 'all');
    await acls('--add', ...resource, '--deny-principal', 'User:*', '--operation', 'create');
  }
  await expect.poll(() => to.describeAcls({})).toHaveLength(4);
  const args = [...files, '--include', 'guarded'];
  await expect(mirrorMakerTool.run(args, terminal(secured.bootstrapServers))).rejects.toThrow(
    /^Cannot create guarded in the target.*Create guarded in the target cluster/,
  );

  await acls('--remove', '--topic', 'guarded', '--force');
  await expect.poll(() => to.describeAcls({})).toHaveLength(2);
  await to.createTopics([{ topic: 'guarded' }]);
  const io = terminal(secured.bootstrapServers);
  const running = mirrorMakerTool.run(args, io);
  await expect.poll(() => to.listOffsets([{ topic: 'guarded', partition: 0, at: 'latest' }])).toMatchObject([{ offset: 1 }]);
  io.interrupt();
  expect(await running).toBe(0);
});

test('stops at Ctrl-C while it waits for the target, and skips no record', async () => {
  await using producer = new Producer({ bootstrapServers: source.bootstrapServers });
  await producer.send({ topic: 'waiting', value: 'a' });
  const stopped = await startBroker({ logLevel: 'silent' });
  await stopped.stop();
  const args = [...files, '--include', 'waiting'];
  const reports: string[] = [];
  const first = { ...terminal(stopped.bootstrapServers), progress: (line: string) => void reports.push(line) };
  const waiting = mirrorMakerTool.run(args, first);
  await expect.poll(() => reports).toContain('Copying 1 more partition.');
  first.interrupt();
  expect(await waiting).toBe(0);

  const second = terminal();
  const running = mirrorMakerTool.run(args, second);
  expect(await read('waiting', 1)).toHaveLength(1);
  second.interrupt();
  expect(await running).toBe(0);
});

test('keeps partitions, copies a large record, and fails at a gap in the source', async () => {
  await using from = new Admin({ bootstrapServers: source.bootstrapServers });
  await using to = new Admin({ bootstrapServers: target.bootstrapServers });
  await using producer = new Producer({ bootstrapServers: source.bootstrapServers, maxRequestSize: 3_000_000 });
  await from.createTopics([{ topic: 'placed', partitions: 3, configs: { 'max.message.bytes': '3000000' } }]);
  const send = (partition, value = 'v') => producer.send({ topic: 'placed', partition, key: 'k', value });
  await Promise.all([send(0), send(1), send(2, 'v'.repeat(2_000_000))]);
  const ends = async () =>
    (await to.listOffsets([0, 1, 2].map((partition) => ({ topic: 'placed', partition, at: 'latest' })))).map(({ offset }) => offset);
  const args = [...files, '--include', 'placed'];
  const copyUntil = async (io, expected) => {
    const running = mirrorMakerTool.run(args, io);
    await expect.poll(() => ends().catch(() => [])).toEqual(expected);
    io.interrupt();
    expect(await running).toBe(0);
  };
  await copyUntil(terminal(), [1, 1, 1]);
  await Promise.all([send(0), send(0)]);
  await from.deleteRecords([{ topic: 'placed', partition: 0, beforeOffset: 2 }]);
  for (let run = 0; run < 2; run++)
    await expect(mirrorMakerTool.run(args, terminal())).rejects.toThrow(/deleted 1 offsets that.*auto.offset.reset=earliest/);
  await copyUntil(terminal(target.bootstrapServers, 'auto.offset.reset=earliest'), [2, 1, 1]);
});

test("fails before the target's default retention deletes a record, and goes on once the topic has its own", async () => {
  await using to = new Admin({ bootstrapServers: target.bootstrapServers });
  await using producer = new Producer({ bootstrapServers: source.bootstrapServers });
  await to.createTopics([{ topic: 'old' }]);
  await producer.send({ topic: 'old', value: 'a', timestamp: Date.now() - 2 * 86_400_000 });
  const args = [...files, '--include', 'old'];
  await expect(mirrorMakerTool.run(args, terminal())).rejects.toThrow('`millrace topics alter old --config retention.ms=-1`');
  await runTool(['topics', 'alter', 'old', '--config', 'retention.ms=-1', '--bootstrap-server', target.bootstrapServers], fakeIo());
  const io = terminal();
  const running = mirrorMakerTool.run(args, io);
  expect(await read('old', 1)).toHaveLength(1);
  io.interrupt();
  expect(await running).toBe(0);
});

test('the properties win over its defaults', () => {
  const given = 'group.id=g\nauto.offset.reset=latest\nisolation.level=read_uncommitted';
  const io = fakeIo({ files: { 'source.properties': given, 'target.properties': '' } });
  expect(mirrorOptions([...files, '--include', 'a'], io).consumer).toMatchObject({
    'auto.offset.reset': 'latest',
    'isolation.level': 'read_uncommitted',
  });
});

test('names what is missing', () => {
  expect(() => mirrorOptions(files, terminal())).toThrow('include must be specified');
  expect(() => mirrorOptions(['--include', 'a'], terminal())).toThrow('consumer.config');
});
