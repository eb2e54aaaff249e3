import { beforeEach, describe, expect, test } from 'vitest';
import { printApiVersions } from '../src/tools/broker-api-versions.js';
import { getOffsets, getOffsetsOptions } from '../src/tools/get-offsets.js';
import { checkHealth } from '../src/tools/health.js';
import { fakeIo } from './fake-io.js';
import { brokerWith, watched } from './test-cluster.js';

const topics = { b: [[0, 5], [0, 6], [0, 0]], a: [[1, 4]] }; // prettier-ignore

async function offsets(args: string) {
  const io = fakeIo();
  const options = getOffsetsOptions(['--bootstrap-server', 'b:1', ...args.split(' ').filter(Boolean)], io);
  const admin = await brokerWith({ topics: { ...topics, __consumer_offsets: 1, empty: 1 } });
  const describeTopics = await admin.describeTopics(null);
  describeTopics.find(({ topic }) => topic === 'b').partitions[2].leader = null;
  await getOffsets(options, args === '' ? watched(admin, { describeTopics }) : admin, io);
  return { printed: io.printed(), complaints: io.complaints };
}

describe('kafka-get-offsets', () => {
  test('prints the end of each partition in order, and skips partitions without a leader', async () => {
    expect(await offsets('')).toEqual({
      printed: '__consumer_offsets:0:0\na:0:4\nb:0:5\nb:1:6\nempty:0:0\n',
      complaints: ['Skip getting offsets for topic-partition b-2 due to error: the partition has no leader'],
    });
  });

  test.each([
    ['--topic a --time -2', 'a:0:1\n'],
    ['--topic a --time earliest', 'a:0:1\n'],
    ['--topic [ab] --exclude-internal-topics --partitions 0', 'a:0:4\nb:0:5\n'],
    ['--topic-partitions b:1,a', 'a:0:4\nb:1:6\n'],
    ['--topic-partitions b:0-2', 'b:0:5\nb:1:6\n'],
    ['--topic-partitions b:-1', 'b:0:5\n'],
    ['--topic-partitions :1', 'b:1:6\n'],
    ['--topic-partitions a:', 'a:0:4\n'],
    ['--topic a --partitions=', 'a:0:4\n'],
    // An empty partition has no maximum timestamp, so nothing is printed.
    ['--topic empty --time -3', ''],
    ['--topic a --time max-timestamp', 'a:0:3\n'],
    ['--topic a --time 1500', 'a:0:2\n'],
  ])('%s', async (args, printed) => expect((await offsets(args)).printed).toBe(printed));

  test.each([
    ['--topic zzz', 'Could not match any topic-partitions with the specified filters'],
    ['--time soon', 'Malformed time argument soon'],
    ['--time -9', 'Malformed time argument -9'],
    ['--partitions x', '--partitions expects a comma separated list of numeric partition ids, but received: x'],
    ['--topic-partitions a:b', 'Invalid rule specification: a:b'],
    ['--topic-partitions a --topic b', '--topic-partitions cannot be used with --topic or --partitions'],
    ['--broker-list x:1', 'cannot be specified together'],
  ])('refuses %j', async (args, message) => await expect(offsets(args)).rejects.toThrow(message));

  test('prints JSON with --json', async () => {
    expect(JSON.parse((await offsets('--topic a --json')).printed)).toEqual([{ topic: 'a', partition: 0, offset: 4 }]);
  });

  test('accepts --broker-list with a warning', () => {
    const io = fakeIo();
    expect(getOffsetsOptions(['--broker-list', 'x:1'], io).bootstrapServer).toBe('x:1');
    expect(io.complaints).toEqual([
      'Option --broker-list is deprecated and will be removed in a future version. Use --bootstrap-server instead.',
    ]);
  });
});

describe('kafka-broker-api-versions and health', () => {
  const apiVersions = new Map([
    [1, { min: 4, max: 18 }],
    [0, { min: 0, max: 99 }],
    [32000, { min: 1, max: 1 }],
  ]);
  let admin, cluster;
  beforeEach(async () => {
    admin = await brokerWith({ responses: { apiVersions } });
    cluster = await admin.describeCluster();
  });

  test('prints the versions of each broker', async () => {
    const io = fakeIo();
    await printApiVersions(admin, io);
    const lines = io.printed().split('\n');
    expect(lines.slice(0, 4)).toEqual([
      `127.0.0.1:${cluster.brokers[0].port} (id: 1 rack: null isFenced: false) -> (`,
      '\tProduce(0): 0 to 99 [usable: 13],',
      '\tFetch(1): 4 to 18 [usable: 18],',
      '\tListOffsets(2): UNSUPPORTED,',
    ]);
    expect(lines.slice(-3)).toEqual(['\tUNKNOWN(32000): 1', ')', '']);
  });

  test('prints JSON with --json', async () => {
    const io = fakeIo();
    await printApiVersions(admin, io, true);
    await checkHealth(admin, io, true);
    const [versions, health] = io.printed().split('\n{\n');
    expect(JSON.parse(versions ?? '')).toMatchObject([
      { id: 1, apis: [{ name: 'Fetch', apiKey: 1, minVersion: 4, maxVersion: 18 }, {}, {}] },
    ]);
    expect(JSON.parse(`{${health}`)).toMatchObject({ clusterId: cluster.clusterId, controllerId: 1, brokers: [{ id: 1 }] });
  });

  test('reports a healthy cluster', async () => {
    const io = fakeIo();
    await checkHealth(admin, io);
    expect(io.printed()).toBe(`healthy: cluster ${cluster.clusterId}, controller 1, one broker\n`);
    await expect(checkHealth(await brokerWith({ responses: { describeCluster: new Error('refused') } }), io)).rejects.toThrow('refused');
  });
});
