import { Admin } from '@millrace/admin';
import { startBroker } from '@millrace/broker';
import { Consumer } from '@millrace/consumer';
import { clientSettings, NetworkClient } from '@millrace/network-client';
import { streamsGroupHeartbeatApi } from '@millrace/protocol/messages/streams-group-heartbeat';
import { afterAll, expect, test } from 'vitest';
import { succeeded } from '../src/cli/admin-results.js';
import { runTool } from '../src/run-tool.js';
import { fakeIo, type FakeIoOptions } from './fake-io.js';

const properties = { 'offsets.topic.num.partitions': 1, 'share.coordinator.state.topic.num.partitions': 1 };
const broker = await startBroker({ logLevel: 'silent', properties });
const client = { bootstrapServers: broker.bootstrapServers, logLevel: 'silent', retryBackoffMs: 5 } as const;
const admin = new Admin(client);
afterAll(() => admin.close().then(() => broker.stop()));

async function millrace(
  line: string | string[],
  { isOutputTerminal = false, ...options }: FakeIoOptions & { isOutputTerminal?: boolean } = {},
) {
  const io = fakeIo({ environment: { MILLRACE_BOOTSTRAP_SERVERS: broker.bootstrapServers }, ...options });
  const code = await runTool(typeof line === 'string' ? line.split(' ') : line, { ...io, isOutputTerminal });
  return { code, out: io.printed(), err: io.complaints.join('\n') };
}

const create = async (...topics: string[]) => succeeded(await admin.createTopics(topics.map((topic) => ({ topic, partitions: 1 }))));
const topics = async (prefix: string) => (await admin.listTopics()).map(({ topic }) => topic).filter((name) => name.startsWith(prefix));

test("topics prints what Kafka's forms print", async () => {
  const created = await millrace('topics create --partitions 3 orders --config retention.ms=5 --config segment.ms=60000');
  expect(created).toEqual({ code: 0, out: 'Created topic orders.\n', err: '' });
  const described = await millrace('topics describe orders');
  expect(described.out).toMatch(/PartitionCount: 3.*retention\.ms=5/);
  expect(described).toEqual(await millrace('topics --describe --topic orders'));
  expect(await millrace('topics list --json')).toEqual(await millrace('topics --list --json'));
  expect((await millrace('topics create orders')).code).toBe(1);
  expect((await millrace('topics create orders --if-not-exists')).code).toBe(0);
});

test('the name of a topic is never a pattern', async () => {
  await create('a.b', 'a-b', 'axb');
  expect((await millrace('topics describe a.b')).out).not.toContain('axb');
  for (const pattern of ['a.*', 'a-b,axb', 'a-b|axb', '"axb"', '['])
    expect(await millrace(['topics', 'delete', pattern])).toMatchObject({ code: 1, err: expect.stringContaining('does not exist') });
  expect((await millrace('topics delete a.b')).code).toBe(0);
  expect(await topics('a')).toEqual(['a-b', 'axb']);
});

test.each([
  ['topics delete one two', 'too many arguments'],
  ['topics list one', 'too many arguments'],
  ['topics delete one --topic two', "unknown option '--topic'"],
  ['topics delete', "missing required argument 'topic'"],
  ['topics describe ', 'Expected a name.'],
  ['topics create one --replica-assignment 1 --partitions 2', "can't be used with option --replica-assignment"],
  ['produce one two', 'too many arguments'],
  ['produce one --reader-property topic=two', 'names another topic'],
  ['produce one --key k --reader-property parse.key=true', '--key cannot be used with parse.key'],
  ['produce one --key k --json', '--key cannot be used with --json'],
  ['produce one --key k --key-format long', '--key k: '],
  ['produce one --header trace', '--header trace: expected name=value'],
  ['consume one two', 'too many arguments'],
  ['consume one --include two', "unknown option '--include'"],
  ['groups delete one two', 'too many arguments'],
  ['groups delete one --all-groups', "unknown option '--all-groups'"],
  ['groups describe one --members --state', 'at most one of'],
  ['groups describe missing', "Group 'missing' does not exist"],
  ['groups delete .*', "Group '.*' does not exist"],
  ['kafka-topics.sh list', 'Command must include exactly one action'],
  ['kafka-groups.sh list', 'Command must include exactly one action'],
  ['topics list --map-address a:1', '--map-address a:1: expected FROM=TO'],
  ['topics list --map-address a:1=b:1 --map-address a:1=c:1', 'a:1 is already mapped to b:1'],
])('refuses %s', async (line, message) => {
  expect(await millrace(line)).toMatchObject({ code: 1, err: expect.stringContaining(message) });
});

test("a call with one of Kafka's actions ignores stray words", async () => {
  await create('kept');
  expect(await millrace('topics delete kept --list --topic kept')).toEqual({ code: 0, out: 'kept\n', err: 'Ignored: delete kept' });
});

test('produce sends the key and the headers, and confirms only on a terminal', async () => {
  await create('lines');
  const piped = await millrace('produce lines --key ann --header a=1=2 --header a=', { input: ['one\n'] });
  expect(piped).toEqual({ code: 0, out: '', err: '' });
  expect((await millrace('produce lines', { input: ['two\n'], isOutputTerminal: true })).out).toBe('Sent to partition 0 at offset 1.\n');
  const typed = await millrace('produce lines', { input: ['three\n', 'four\n'], isTerminal: true });
  expect(typed.out).toBe('>Sent to partition 0 at offset 2.\n>Sent to partition 0 at offset 3.\n>');
  const { out } = await millrace('consume lines --exit-at-end --max-messages 2 --json');
  const headers = [
    { key: 'a', value: '1=2' },
    { key: 'a', value: '' },
  ];
  expect(
    out
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line)),
  ).toMatchObject([
    { key: 'ann', value: 'one', headers },
    { key: null, value: 'two', headers: [] },
  ]);
});

test('groups fails to delete a consumer group until its members have left', async () => {
  await create('read');
  await admin.alterConsumerGroupOffsets('readers', [{ topic: 'read', partition: 0, offset: 0 }]);
  expect(await millrace('groups describe readers')).toEqual(await millrace('consumer-groups --describe --group readers'));
  expect(await millrace('groups list --consumer')).toEqual(await millrace('groups --list --consumer'));
  const consumer = new Consumer({ ...client, groupId: 'readers', groupProtocol: 'consumer', fetchMaxWaitMs: 10 });
  consumer.subscribe('read');
  while (consumer.assignment().length === 0) await consumer.poll({ timeoutMs: 20 });
  expect(await millrace('groups delete readers')).toMatchObject({ code: 1, err: expect.stringContaining('could not be deleted') });
  expect((await millrace('consumer-groups --delete --group readers')).code).toBe(0);
  await consumer.close();
  expect((await millrace('groups delete readers --delete-all-internal-topics')).err).toContain('needs a streams group');
  expect(await millrace('groups delete readers')).toMatchObject({ code: 0, out: expect.stringContaining('consumer groups') });
});

test('a share group goes to share-groups', async () => {
  await create('jobs');
  await admin.alterShareGroupOffsets('workers', [{ topic: 'jobs', partition: 0, offset: 0 }]);
  expect(await millrace('groups describe workers --state')).toEqual(await millrace('share-groups --describe --group workers --state'));
  expect(await millrace('groups delete workers')).toMatchObject({ code: 0, out: expect.stringContaining('share groups') });
});

test('a streams group goes to streams-groups', async () => {
  await create('input');
  using network = new NetworkClient(clientSettings({ bootstrapServers: broker.bootstrapServers }, 'test'));
  const member = { groupId: 'totals', memberId: 'm', endpointInformationEpoch: 0 };
  const topology = {
    epoch: 0,
    subtopologies: [
      {
        subtopologyId: '0',
        sourceTopics: ['input'],
        sourceTopicRegex: [],
        stateChangelogTopics: [],
        repartitionSinkTopics: [],
        repartitionSourceTopics: [],
        copartitionGroups: [],
      },
    ],
  };
  const joining = {
    memberEpoch: 0,
    rebalanceTimeoutMs: 1_000,
    processId: 'p',
    topology,
    activeTasks: [],
    standbyTasks: [],
    warmupTasks: [],
  };
  const beat = async (fields: object) => (await network.send(1, streamsGroupHeartbeatApi, { ...member, ...fields })).errorCode;
  await network.coordinators.find('group', 'totals');
  await network.metadata.refresh();
  expect(await beat(joining)).toBe(0);
  expect(await millrace('groups delete totals')).toMatchObject({
    code: 1,
    err: expect.stringContaining("Streams group 'totals' is not EMPTY"),
  });
  expect(await beat({ memberEpoch: -1 })).toBe(0);
  expect(await millrace('groups describe totals --state')).toEqual(await millrace('streams-groups --describe --group totals --state'));
  expect(await millrace('groups delete totals --delete-all-internal-topics')).toMatchObject({
    code: 0,
    out: expect.stringContaining('streams groups'),
  });
});

test('the help begins with the short commands', async () => {
  expect((await millrace('--help')).out).toMatch(
    /^Usage: .*\n\n {2}topics create.*\n {2}produce TOPIC.*\n {2}consume TOPIC.*\n {2}groups /,
  );
  expect((await millrace('topics --help')).out).toMatch(/^Usage: .*\n\n {2}create \[options\] <topic>/);
  expect((await millrace('kafka-topics.sh --help')).out).not.toContain('<topic>');
});
