import { Admin } from '@millrace/admin';
import { Producer } from '@millrace/producer';
import { KafkaError } from '@millrace/protocol';
import { describe, expect, test } from 'vitest';
import { electLeaders, leaderElectionOptions } from '../src/tools/leader-election.js';
import { fakeIo } from './fake-io.js';
import { brokerWith, startPatientCluster } from './test-cluster.js';

const files = {
  'p.json': '{"partitions":[{"topic":"t","partition":1},{"topic":"t","partition":0}]}',
  'twice.json': '{"partitions":[{"topic":"t","partition":1},{"topic":"t","partition":1}]}',
};
const results = [
  { topic: 't', partition: 2, error: null },
  { topic: 't', partition: 1, error: new KafkaError(84, 'not needed') },
  { topic: 't', partition: 0, error: null },
];

async function elect(args: string, responses = {}) {
  const io = fakeIo({ files });
  const options = leaderElectionOptions(args.split(' '), io);
  const admin = await brokerWith({ topics: { t: 3 }, responses });
  const run = electLeaders(options, admin, io);
  return { code: await run.catch((error: unknown) => (error as Error).message), printed: io.printed(), calls: admin.calls };
}

describe('kafka-leader-election', () => {
  test('prints which partitions got a leader and which had the right one', async () => {
    const { code, printed, calls } = await elect('--election-type PREFERRED --all-topic-partitions', { electLeaders: results });
    expect(code).toBe(0);
    expect(printed).toBe(
      'Successfully completed leader election (PREFERRED) for partitions t-0, t-2\nValid replica already elected for partitions t-1\n',
    );
    expect(calls).toEqual([['electLeaders', 'preferred', null]]);
  });

  test('fails if a partition got no leader', async () => {
    const failed = [{ topic: 't', partition: 0, error: new KafkaError(80, 'The preferred leader was not available.') }];
    expect(await elect('--election-type unclean --topic t --partition 0', { electLeaders: failed })).toEqual({
      code: '1 replica(s) could not be elected',
      printed: 'Error completing leader election (UNCLEAN) for partition: t-0: The preferred leader was not available.\n',
      calls: [['electLeaders', 'unclean', [{ topic: 't', partition: 0 }]]],
    });
  });

  test('reads partitions from a file', async () => {
    const { calls, printed } = await elect('--election-type preferred --path-to-json-file p.json');
    expect(printed).toBe('Valid replica already elected for partitions t-0, t-1\n');
    expect(calls[0]![2]).toEqual([1, 0].map((partition) => ({ topic: 't', partition })));
    expect((await elect('--election-type preferred --path-to-json-file twice.json')).code).toBe('twice.json contains t-1 more than once');
  });

  test.each([
    ['--all-topic-partitions', '--election-type'],
    ['--election-type bogus --all-topic-partitions', 'Expected preferred or unclean'],
    ['--election-type preferred', 'One and only one of the following options is required'],
    ['--election-type preferred --topic t', 'Missing required option: --partition'],
    ['--election-type preferred --all-topic-partitions --partition 0', 'Option --partition is only allowed if --topic is used'],
  ])('refuses %j', async (args, message) => await expect(elect(args)).rejects.toThrow(message));
});

test.each([
  ['starts the other broker', 5],
  ['adds --force', 0],
])('an unclean election skips an empty replica, and a user who %s keeps %i records', { timeout: 60_000 }, async (remedy, kept) => {
  await using cluster = await startPatientCluster(3, { 'min.insync.replicas': 1 });
  const [steady, full, empty] = cluster.nodes;
  const client = { bootstrapServers: `127.0.0.1:${steady.port}`, logLevel: 'silent' } as const;
  await using admin = new Admin(client);
  await using producer = new Producer(client);
  const run = async (...flags: string[]) => {
    const io = fakeIo();
    const options = leaderElectionOptions(['--election-type', 'unclean', '--all-topic-partitions', ...flags], io);
    return `${await electLeaders(options, admin, io).catch(() => 1)} ${io.printed()}`;
  };
  const leaders = async () => (await admin.describeTopics(['t']))[0].partitions.map(({ leader }) => leader?.nodeId);
  await admin.createTopics([{ topic: 't', assignments: [0, 1].map(() => [2, 3]) }]);
  // Broker 3 gets a record of partition 1, and none of partition 0.
  await producer.send({ topic: 't', partition: 1, value: 'a' });
  await empty.stop();
  for (let count = 0; count < 5; count++) await producer.send({ topic: 't', partition: 0, value: 'a' });
  await full.stop();
  await empty.start();
  await expect
    .poll(async () => (await admin.describeCluster()).brokers.map(({ nodeId }) => nodeId).toSorted((left, right) => left - right))
    .toEqual([1, 3]);

  expect(await run()).toMatch(/^1 Successfully .* t-1\n.* t-0: every running replica is empty. Start broker 2, or add --force/);
  await expect.poll(leaders).toEqual([undefined, 3]);
  if (remedy === 'adds --force') expect(await run('--force')).toMatch(/^0 Successfully .* t-0\n$/);
  await full.start();
  await expect.poll(leaders).not.toContain(undefined);
  expect(await admin.listOffsets([{ topic: 't', partition: 0, at: 'latest' }])).toMatchObject([{ offset: kept }]);
});

test.each([
  ['skips a replica that was in sync and has a new disk', 5, true, /every running replica is empty/],
  ['elects a replica that was in sync with an empty partition', 0, false, /^Successfully/],
])('an unclean election %s', { timeout: 60_000 }, async (_what, count, isReplaced, expected) => {
  await using cluster = await startPatientCluster(3);
  const [steady, away, returning] = cluster.nodes;
  const client = { bootstrapServers: `127.0.0.1:${steady.port}`, logLevel: 'silent' } as const;
  await using admin = new Admin(client);
  await using producer = new Producer(client);
  await admin.updateFeatures([{ feature: 'eligible.leader.replicas.version', level: 1 }]);
  await admin.createTopics([{ topic: 't', assignments: [[2, 3]], configs: { 'min.insync.replicas': '2' } }]);
  for (let sent = 0; sent < count; sent++) await producer.send({ topic: 't', value: 'a' });
  await expect.poll(() => returning.running.node.logs.get('t', 0)).toBeDefined();
  const { files } = returning.running.node.logs.get('t', 0);
  await returning.stop();
  await away.stop();
  await (isReplaced ? files.removeDirectory('/memory/data') : files.remove('/memory/data/.kafka_cleanshutdown'));
  await returning.start();
  await expect
    .poll(async () => (await admin.describeCluster()).brokers.map(({ nodeId }) => nodeId).toSorted((left, right) => left - right))
    .toEqual([1, 3]);
  const io = fakeIo();
  const options = leaderElectionOptions(['--election-type', 'unclean', '--topic', 't', '--partition', '0'], io);
  expect(await electLeaders(options, admin, io).catch(() => 1)).toBe(isReplaced ? 1 : 0);
  expect(io.printed()).toMatch(expected);
  await away.start();
  await expect.poll(() => admin.listOffsets([{ topic: 't', partition: 0, at: 'latest' }])).toMatchObject([{ offset: count }]);
});
