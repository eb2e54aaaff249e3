import type { QuorumDescription } from '@millrace/admin';
import { describe, expect, test } from 'vitest';
import { readController } from '../src/tools/quorum/change-voters.js';
import { checkDescribeOptions, describeQuorum } from '../src/tools/quorum/describe-quorum.js';
import { metadataQuorumTool } from '../src/tools/quorum/metadata-quorum.js';
import { fakeIo } from './fake-io.js';
import { brokerWith } from './test-cluster.js';

const replica = (replicaId: number, logEndOffset: number, timestamp: number) => ({
  replicaId,
  replicaDirectoryId: replicaId === 3 ? 'AAAAAAAAAAAAAAAAAAAAAA' : `directory-of-node-000${replicaId}`,
  logEndOffset,
  lastFetchTimestamp: timestamp,
  lastCaughtUpTimestamp: timestamp,
});
const quorum: QuorumDescription = {
  leaderId: 1,
  leaderEpoch: 4,
  highWatermark: 98,
  voters: [replica(2, 90, 7_000), replica(1, 100, 9_000)],
  observers: [replica(3, 99, -1)],
  nodes: [{ nodeId: 1, listeners: [{ name: 'CONTROLLER', host: '::1', port: 9093 }] }],
};

async function describeWith(options: Parameters<typeof describeQuorum>[0], found = quorum): Promise<string> {
  const io = fakeIo({ nowMs: () => 10_000 });
  const admin = await brokerWith({ responses: { describeMetadataQuorum: found } });
  await describeQuorum(options, admin, io);
  return io.printed().replace((await admin.describeCluster()).clusterId, 'c');
}

describe('kafka-metadata-quorum', () => {
  test("describe --status prints Kafka's lines", async () => {
    expect(await describeWith({ status: true })).toBe(
      [
        'ClusterId:              c',
        'LeaderId:               1',
        'LeaderEpoch:            4',
        'HighWatermark:          98',
        'MaxFollowerLag:         10',
        'MaxFollowerLagTimeMs:   2000',
        'CurrentVoters:          [{"id": 2, "directoryId": "directory-of-node-0002"}, {"id": 1, "directoryId": "directory-of-node-0001", "endpoints": ["CONTROLLER://[::1]:9093"]}]',
        'CurrentObservers:       [{"id": 3}]',
        '',
      ].join('\n'),
    );
  });

  test('describe --replication prints the leader first, then followers and observers', async () => {
    const rows = (await describeWith({ replication: true, humanReadable: true }))
      .split('\n')
      .map((line) => line.split('\t').map((cell) => cell.trim()));
    expect(rows.slice(1, 4).map((row) => row.slice(0, 7))).toEqual([
      ['1', 'directory-of-node-0001', '100', '0', '1000 ms ago', '1000 ms ago', 'Leader'],
      ['2', 'directory-of-node-0002', '90', '10', '3000 ms ago', '3000 ms ago', 'Follower'],
      ['3', 'AAAAAAAAAAAAAAAAAAAAAA', '99', '1', '-1', '-1', 'Observer'],
    ]);
  });

  test('describe says if there is no leader', async () => {
    await expect(describeWith({ status: true }, { ...quorum, leaderId: -1 })).rejects.toThrow('The quorum has no leader at the moment.');
  });

  test.each([
    [{}, 'One of --status or --replication must be specified'],
    [{ status: true, replication: true }, 'Only one of --status or --replication'],
    [{ status: true, humanReadable: true }, '--human-readable is only supported along with --replication'],
  ] as const)('describe refuses %j', (options, message) => expect(() => checkDescribeOptions(options)).toThrow(message));

  const properties = [
    'node.id=4',
    'process.roles=controller',
    'log.dirs=/data,/more',
    'listeners=CONTROLLER://:9093,OTHER://0.0.0.0:9094',
    'advertised.listeners=OTHER://c4:9094',
    'controller.listener.names=CONTROLLER,OTHER',
  ];
  const meta = { '/data/meta.properties': 'version=1\nnode.id=4\ndirectory.id=directory-of-node-0004\n' };

  test('add-controller reads the ID, the directory and the addresses of the controller from its files', async () => {
    const io = fakeIo({ files: { 'c4.properties': properties.join('\n'), ...meta } });
    expect(await metadataQuorumTool.run(['--command-config', 'c4.properties', 'add-controller', '--dry-run'], io)).toBe(0);
    expect(io.printed()).toBe(
      'DRY RUN of adding controller 4 with directory id directory-of-node-0004 and endpoints: CONTROLLER://localhost:9093, OTHER://c4:9094\n',
    );
  });

  test.each([
    ['node.id=4', '', 'node.id is missing. Is this the properties file of a controller?'],
    ['node.id=4', 'node.id=x', 'node.id=x: expected a whole number'],
    ['process.roles=controller', 'process.roles=broker', 'process.roles=broker: expected controller, or broker,controller'],
    ['log.dirs=/data,/more', 'log.dirs=/nope', '/nope/meta.properties: no such file. Run this on the machine of the controller'],
    ['controller.listener.names=CONTROLLER,OTHER', 'controller.listener.names=X', 'listeners has no address for X'],
  ])('add-controller refuses a file with %s changed to %j', (line, changed, message) => {
    const text = properties.map((one) => (one === line ? changed : one)).join('\n');
    expect(() => readController('c4.properties', fakeIo({ files: { 'c4.properties': text, ...meta } }))).toThrow(message);
  });

  test('remove-controller checks the directory ID before it connects', async () => {
    const io = fakeIo();
    await expect(metadataQuorumTool.run(['remove-controller', '-i', '4', '-d', 'abc'], io)).rejects.toThrow(
      '--controller-directory-id abc: expected 22',
    );
    expect(
      await metadataQuorumTool.run(['remove-controller', '-i', '4', '-d', 'directory-of-node-0004', '--unregister', '--dry-run'], io),
    ).toBe(0);
    expect(io.printed()).toBe(
      'DRY RUN of removing KRaft controller 4 with directory id directory-of-node-0004\nDRY RUN of unregistering KRaft controller 4\n',
    );
  });
});
