import { describe, expect, test } from 'vitest';
import { clusterTool, listEndpoints } from '../src/tools/cluster-tool.js';
import { describeLogDirs } from '../src/tools/log-dirs.js';
import { fakeIo } from './fake-io.js';
import { brokerWith } from './test-cluster.js';

const node = (nodeId: number, more = {}) => ({ nodeId, host: 'localhost', port: 9091 + nodeId, rack: null, isFenced: false, ...more });
const describeCluster = { brokers: [node(2, { host: 'broker-two', isFenced: true }), node(1, { rack: 'r1' })] };

describe('kafka-cluster', () => {
  test('list-endpoints prints brokers with their state, and controllers without', async () => {
    const io = fakeIo();
    await listEndpoints({}, await brokerWith({ responses: { describeCluster } }), io);
    await listEndpoints({ bootstrapController: 'c:1' }, await brokerWith({ responses: { describeCluster: { brokers: [node(1)] } } }), io);
    expect(
      io
        .printed()
        .split('\n')
        .map((line) => line.trim().split(/\s+/)),
    ).toEqual([
      ['ID', 'HOST', 'PORT', 'RACK', 'STATE', 'ENDPOINT_TYPE'],
      ['1', 'localhost', '9092', 'r1', 'unfenced', 'broker'],
      ['2', 'broker-two', '9093', 'null', 'fenced', 'broker'],
      ['ID', 'HOST', 'PORT', 'RACK', 'ENDPOINT_TYPE'],
      ['1', 'localhost', '9092', 'null', 'controller'],
      [''],
    ]);
  });

  test('has the short flags of Kafka', () => {
    const flags = clusterTool.commands(fakeIo())['cluster-id']!.options.map(({ short, long }) => [short, long]);
    expect(flags).toEqual(
      expect.arrayContaining([
        ['-b', '--bootstrap-server'],
        ['-C', '--bootstrap-controller'],
        ['-c', '--command-config'],
      ]),
    );
  });

  test.each([
    [['unregister'], '--id'],
    [['unregister', '--id', 'x'], 'x is not a whole number'],
    [['cluster-id', '-b', 'a:1', '-C', 'b:1'], 'Only one of --bootstrap-server or --bootstrap-controller'],
  ])('refuses %j', async (args, message) => await expect(clusterTool.run(args, fakeIo())).rejects.toThrow(message));
});

describe('kafka-log-dirs', () => {
  const replicas = ['b', 'a'].map((topic) => ({ topic, partition: 0, sizeInBytes: 7, offsetLag: 0, isFuture: false }));
  const directories = [{ nodeId: 1, path: '/a', error: null, totalBytes: -1, usableBytes: -1, replicas }];
  const describeWith = async (options: { topicList?: string; brokerList?: string; json?: true }): Promise<string> => {
    const io = fakeIo();
    await describeLogDirs(
      { topicList: '', brokerList: '', ...options },
      await brokerWith({ responses: { describeCluster, describeLogDirs: directories } }),
      io,
    );
    return io.printed();
  };

  test("prints the directories as JSON after Kafka's two lines", async () => {
    expect(await describeWith({ topicList: 'b', brokerList: '1' })).toBe(
      [
        'Querying brokers for log directories information',
        'Received log directory information from brokers 1',
        '{"version":1,"brokers":[{"broker":1,"logDirs":[{"partitions":[{"partition":"b-0","size":7,"offsetLag":0,"isFuture":false}],"error":null,"logDir":"/a"}]}]}',
        '',
      ].join('\n'),
    );
    expect(JSON.parse(await describeWith({ json: true }))).toMatchObject({ brokers: [{ broker: 1 }, { broker: 2, logDirs: [] }] });
  });

  test('prints the endpoint and the replicas that the broker reports', async () => {
    const admin = await brokerWith({ topics: { t: 1 } });
    const [{ port }] = (await admin.describeCluster()).brokers;
    const [endpoints, dirs] = [fakeIo(), fakeIo()];
    await listEndpoints({ json: true }, admin, endpoints);
    expect(JSON.parse(endpoints.printed())).toEqual([
      { id: 1, host: '127.0.0.1', port, rack: null, isFenced: false, endpointType: 'broker' },
    ]);
    await describeLogDirs({ topicList: 't', brokerList: '', json: true }, admin, dirs);
    expect(JSON.parse(dirs.printed()).brokers).toMatchObject([{ broker: 1, logDirs: [{ partitions: [{ partition: 't-0', size: 0 }] }] }]);
  });

  test('refuses brokers that do not exist', async () => {
    await expect(describeWith({ brokerList: '1,9' })).rejects.toThrow('do not exist from --broker-list: 9. Current existent brokers: 1,2');
    await expect(describeWith({ brokerList: 'x' })).rejects.toThrow('--broker-list contains x: expected the IDs of brokers');
  });
});
