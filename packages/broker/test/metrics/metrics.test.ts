/** Metrics under Kafka's names. */
import { expect, test } from 'vitest';
import { Simulation } from '@millrace/platform/simulated';
import { ZERO_UUID } from '@millrace/protocol/internal';
import { startBroker } from '../../src/index.js';
import { QuorumMetrics } from '../../src/metrics/quorum-metrics.js';
import { alterPartitionReassignments, deleteTopics, fetch as fetchApi, findCoordinator, metadata, offsetCommit, produce } from '../apis.js';
import { type ClusterStory, tellCluster } from '../cluster-story.js';
import { batch, withBroker, type Story } from '../story.js';

const UNCLEAN_ELECTIONS = 'kafka.controller:type=ControllerStats,name=UncleanLeaderElectionsPerSec Count';
const read = (story: Story) =>
  new Map(story.host.platform.metrics.snapshot().map(({ name, attribute, value }) => [`${name} ${attribute}`, value]));
const traffic = (name: string) => `kafka.server:type=BrokerTopicMetrics,name=${name} Count`;

test('counts the traffic of the node and of each topic', () =>
  withBroker({}, async (story) => {
    await story.createTopic('t', { 'max.message.bytes': '200' });
    const good = batch(['a', 'b']);
    const { length } = good;
    await story.produceTo('t', 0, good);
    await story.produceTo('t', 0, batch(['x'.repeat(300)]));
    await story.fetchFrom('t', 0, 0);
    await story.fetchFrom('t', 0, 99);
    const found = read(story);
    for (const suffix of ['', ',topic=t']) {
      const count = (name: string) => found.get(`kafka.server:type=BrokerTopicMetrics,name=${name}${suffix} Count`);
      expect([count('BytesInPerSec'), count('MessagesInPerSec'), count('TotalProduceRequestsPerSec')]).toEqual([length, 2, 2]);
      expect([count('BytesOutPerSec'), count('TotalFetchRequestsPerSec')]).toEqual([length, 1]);
    }
    expect(found.get(traffic('FailedFetchRequestsPerSec'))).toBe(1);
    expect(found.get(traffic('BytesRejectedPerSec'))).toBeGreaterThan(300);
    await story.request(deleteTopics, { topics: [{ name: 't', topicId: ZERO_UUID }], timeoutMs: 1000 });
    expect([...read(story).keys()].filter((name) => name.includes('topic=t'))).toEqual([]);
    expect(read(story).get(traffic('MessagesInPerSec'))).toBe(2);
  }));

test('counts requests by API and version, with size and duration', () =>
  withBroker({}, async (story) => {
    for (let count = 0; count < 3; count++) await story.request(metadata, { topics: [] }, 12);
    await story.request(metadata, { topics: [] }, 9);
    const found = read(story);
    const of = (name: string) => found.get(`kafka.network:type=RequestMetrics,name=${name}`);
    expect([of('RequestsPerSec,request=Metadata,version=12 Count'), of('RequestsPerSec,request=Metadata,version=9 Count')]).toEqual([3, 1]);
    expect([of('TotalTimeMs,request=Metadata Count'), of('RequestBytes,request=Metadata Count')]).toEqual([4, 4]);
    expect(of('RequestBytes,request=Metadata Max')).toBeGreaterThan(10);
  }));

test('counts the error code of each partition in a response', () =>
  withBroker({}, async (story) => {
    await story.createTopic('t', {}, 2);
    const partitionData = [0, 1, 2].map((index) => ({ index, records: batch(['a']) }));
    await story.request(produce, { transactionalId: null, acks: 1, timeoutMs: 1000, topicData: [{ name: 't', partitionData }] }, 12);
    await story.fetchFrom('t', 0, 99);
    const count = (request: string, error: string) =>
      read(story).get(`kafka.network:type=RequestMetrics,name=ErrorsPerSec,request=${request},error=${error} Count`);
    expect([count('Produce', 'NONE'), count('Produce', 'UNKNOWN_TOPIC_OR_PARTITION')]).toEqual([2, 1]);
    expect(count('Fetch', 'OFFSET_OUT_OF_RANGE')).toBe(1);
  }));

test('counts a waiting fetch as expired only if no records arrive in time', () =>
  withBroker({}, async (story) => {
    await story.createTopic('t');
    const consumer = await story.connect();
    const topics = [{ topic: 't', partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }] }];
    const waitForRecords = () =>
      consumer.sendVersion(fetchApi, { maxWaitMs: 500, minBytes: 1, maxBytes: 1000, isolationLevel: 0, topics }, 12);
    const expired = () =>
      ['consumer', 'follower'].map((type) =>
        read(story).get(`kafka.server:type=DelayedFetchMetrics,name=ExpiresPerSec,fetcherType=${type} Count`),
      );
    await waitForRecords();
    expect(expired()).toEqual([1, 0]);
    const waiting = waitForRecords();
    await story.wait(100);
    await story.produceTo('t', 0, batch(['a']));
    await waiting;
    expect(expired()).toEqual([1, 0]);
  }));

test('measures an election from the loss of the leader until the next one is known', () => {
  let nowMs = 1000;
  const { metrics } = new Simulation(1).node('node').platform;
  const quorum = new QuorumMetrics({ now: () => nowMs, monotonic: () => nowMs }, metrics);
  // The first election takes 100 ms and the second 300 ms. The last change has no time without a leader.
  for (const [afterMs, leaderId] of [
    [100, 1],
    [500, -1],
    [200, -1],
    [100, 2],
    [500, 3],
  ] as const) {
    nowMs += afterMs;
    quorum.leaderChanged(leaderId);
  }
  expect(['avg', 'max'].map((name) => quorum.readings[`election-latency-${name}`]!())).toEqual([200, 300]);
});

test('has gauges for the state of the node and its logs', () =>
  withBroker({}, async (story) => {
    await story.createTopic('t', {}, 3);
    await story.produceTo('t', 1, batch(['a', 'b']));
    const found = read(story);
    const value = (name: string) => found.get(`${name} Value`);
    expect(value('kafka.controller:type=KafkaController,name=ActiveControllerCount')).toBe(1);
    expect(value('kafka.controller:type=KafkaController,name=GlobalTopicCount')).toBe(1);
    expect(value('kafka.controller:type=KafkaController,name=GlobalPartitionCount')).toBe(3);
    expect(value('kafka.controller:type=KafkaController,name=ActiveBrokerCount')).toBe(1);
    expect(value('kafka.server:type=ReplicaManager,name=LeaderCount')).toBe(3);
    expect(value('kafka.log:type=Log,name=LogEndOffset,topic=t,partition=1')).toBe(2);
    expect(value('kafka.log:type=Log,name=NumLogSegments,topic=t,partition=2')).toBe(1);
    expect(value('kafka.log:type=LogManager,name=OfflineLogDirectoryCount')).toBe(0);
  }));

test('shows the replicas of each partition, what followers fetch, and elections', () =>
  tellCluster(3, { 'replica.lag.time.max.ms': '1000' }, async (story) => {
    await story.createTopic('t', 1, 2);
    const { replicas } = story.node(1).node.image.topicByName('t')!.partitions[0]!;
    const [leader = -1, follower = -1] = replicas;
    const added = [1, 2, 3].find((id) => !replicas.includes(id))!;
    await story.produceTo(leader, 't', batch(['a']));
    const inSync = (): number => story.node(leader).node.image.topicByName('t')!.partitions[0]!.isr.length;
    const partitionOn = (id: number) =>
      ['ReplicasCount', 'InSyncReplicasCount', 'UnderReplicated', 'UnderMinIsr', 'AtMinIsr', 'LastStableOffsetLag'].map((name) =>
        valueOn(story, id, `kafka.cluster:type=Partition,name=${name},topic=t,partition=0 Value`),
      );
    expect([partitionOn(leader), partitionOn(follower), partitionOn(added)]).toEqual([
      [2, 2, 0, 0, 1, 0],
      [0, 0, 0, 0, 0, 0],
      Array(6).fill(undefined),
    ]);
    await story.wait(10_000);
    const fetchRate = (id: number) =>
      valueOn(story, id, 'kafka.server:type=ReplicaFetcherManager,name=MinFetchRate,clientId=Replica Value');
    expect([fetchRate(follower)! > 0, fetchRate(added)]).toEqual([true, 0]);

    const topics = [{ name: 't', partitions: [{ partitionIndex: 0, replicas: [leader, follower, added] }] }];
    await story.ask(leader, alterPartitionReassignments, { timeoutMs: 10_000, topics });
    await story.until(() => inSync() === 3 && partitionOn(leader)[1] === 3);
    const moved = (id: number, name: string) => valueOn(story, id, `kafka.server:type=BrokerTopicMetrics,name=${name} Count`)!;
    expect(moved(added, 'ReassignmentBytesInPerSec')).toBeGreaterThan(0);
    expect(moved(leader, 'ReassignmentBytesOutPerSec')).toBe(moved(added, 'ReassignmentBytesInPerSec'));
    expect(moved(follower, 'ReassignmentBytesInPerSec')).toBe(0);

    story.crash(follower);
    await story.until(() => inSync() === 2 && partitionOn(leader)[1] === 2);
    expect(partitionOn(leader)).toEqual([3, 2, 1, 0, 1, 0]);
    expect(valueOn(story, leader, UNCLEAN_ELECTIONS)).toBe(0);
  }));

test('keeps the meters of a broker at 0 on a node that is only a controller', () =>
  tellCluster(2, {}, async (story) => {
    await story.stop(2);
    story.member(2).properties = { 'process.roles': 'controller', listeners: 'CONTROLLER://n2:9093' };
    // The restart of a process leaves no metrics behind.
    const { metrics } = story.member(2).host.platform;
    for (const { name } of metrics.snapshot()) metrics.remove(name);
    await story.start(2);
    const names = [
      traffic('BytesInPerSec'),
      'kafka.server:type=ReplicaManager,name=IsrShrinksPerSec Count',
      'kafka.server:type=AddPartitionsToTxnManager,name=VerificationFailureRate Count',
      'kafka.server:type=DelayedOperationPurgatory,name=PurgatorySize,delayedOperation=Fetch Value',
      'kafka.server:type=ShareGroupMetrics,name=PartitionLoadTimeMs Count',
    ];
    expect(names.map((name) => valueOn(story, 2, name))).toEqual([0, 0, 0, 0, 0]);
    expect(valueOn(story, 2, 'kafka.server:type=ReplicaManager,name=LeaderCount Value')).toBeUndefined();
  }));

test('counts no unclean election for a reassignment, also on a node that learns of it late', () =>
  tellCluster(3, {}, async (story) => {
    await story.createTopic('t', 1, 3);
    const controller = story.node(1).node.quorum.leaderId;
    const [late = -1, other = -1] = [1, 2, 3].filter((id) => id !== controller);
    const replicasOn = (id: number) => story.node(id).node.image.topicByName('t')!.partitions[0]!.replicas.join();
    const moveTo = async (id: number, witness: number): Promise<void> => {
      const topics = [{ name: 't', partitions: [{ partitionIndex: 0, replicas: [id] }] }];
      await story.ask(controller, alterPartitionReassignments, { timeoutMs: 10_000, topics });
      await story.until(() => replicasOn(witness) === String(id));
    };
    await moveTo(other, late);
    for (const id of [controller, other]) story.simulation.network.partition(`n${late}`, `n${id}`);
    // The new leader joins the in-sync replicas first, and the late node does not see that step.
    await moveTo(controller, other);
    story.simulation.network.heal();
    await story.until(() => replicasOn(late) === String(controller));
    expect([1, 2, 3].map((id) => valueOn(story, id, UNCLEAN_ELECTIONS))).toEqual([0, 0, 0]);
  }));

test('counts an unclean election', () =>
  tellCluster(3, { 'min.insync.replicas': '1' }, async (story) => {
    await story.createTopic('t', 1, 2, { 'unclean.leader.election.enable': 'true' });
    const [leader = -1, follower = -1] = story.node(1).node.image.topicByName('t')!.partitions[0]!.replicas;
    const witness = [1, 2, 3].find((id) => id !== leader && id !== follower)!;
    const partition = () => story.node(witness).node.image.topicByName('t')!.partitions[0]!;
    await story.stop(follower);
    await story.until(() => partition().isr.length === 1);
    story.crash(leader);
    await story.restart(follower);
    await story.until(() => partition().leader === follower);
    expect(valueOn(story, witness, UNCLEAN_ELECTIONS)).toBe(1);
  }));

test('shows the quorum and the groups', () =>
  withBroker({}, async (story) => {
    await story.createTopic('t');
    await story.request(findCoordinator, { keyType: 0, coordinatorKeys: ['g'] });
    const partitions = [{ partitionIndex: 0, committedOffset: 1, committedLeaderEpoch: 0, committedMetadata: '' }];
    const member = { groupId: 'g', generationIdOrMemberEpoch: -1, memberId: '', groupInstanceId: null };
    await story.request(offsetCommit, { ...member, topics: [{ name: 't', partitions }] }, 9);
    const found = read(story);
    const quorum = (name: string) => found.get(`kafka.server:type=raft-metrics ${name}`);
    expect([quorum('current-state'), quorum('current-leader'), quorum('number-of-voters')]).toEqual(['leader', 1, 1]);
    expect(quorum('high-watermark')).toBe(quorum('log-end-offset'));
    const groups = (name: string) => found.get(`kafka.coordinator.group:type=GroupMetadataManager,name=${name} Value`);
    expect(['NumGroups', 'NumGroupsEmpty', 'NumGroupsStable', 'NumOffsets'].map(groups)).toEqual([1, 1, 0, 1]);
    expect(found.get('kafka.server:type=group-coordinator-metrics,protocol=classic group-count')).toBe(1);
    expect(found.get('kafka.server:type=group-coordinator-metrics,state=Empty consumer-group-count')).toBe(0);
  }));

test('serves the metrics on metrics.port', async () => {
  const broker = await startBroker({ properties: { 'metrics.port': '0', 'metrics.host': '127.0.0.1' } });
  const url = `http://127.0.0.1:${broker.running.metricsPort}`;
  const text = await (await fetch(`${url}/metrics`)).text();
  expect(text).toContain('\nkafka_controller_kafkacontroller_activecontrollercount 1.0\n');
  expect(text).toContain('\nkafka_server_raft_metrics_current_state{state="leader"} 1.0\n');
  expect((await fetch(`${url}/ready`)).status).toBe(200);
  await broker.stop();
  await expect(fetch(`${url}/health`)).rejects.toThrow('fetch failed');
});

function valueOn(story: ClusterStory, id: number, name: string): number | undefined {
  const samples = story.member(id).host.platform.metrics.snapshot();
  return samples.find((sample) => `${sample.name} ${sample.attribute}` === name)?.value as number | undefined;
}

test('counts producers, and partitions whose transaction is open for longer than any may be', () =>
  withBroker({ 'transaction.max.timeout.ms': '60000', 'transaction.partition.verification.enable': 'false' }, async (story) => {
    await story.createTopic('t');
    const gauges = () =>
      ['ProducerIdCount', 'PartitionsWithLateTransactionsCount'].map((name) =>
        read(story).get(`kafka.server:type=ReplicaManager,name=${name} Value`),
      );
    for (const producerId of [1, 2]) {
      const records = batch([{ value: 'a', timestamp: Math.floor(story.nowMs) }], {
        producerId,
        producerEpoch: 0,
        baseSequence: 0,
        transactional: producerId === 2,
      });
      await story.request(
        produce,
        { transactionalId: 'tx', acks: -1, timeoutMs: 1_000, topicData: [{ name: 't', partitionData: [{ index: 0, records }] }] },
        11,
      );
    }
    await story.wait(350_000);
    expect(gauges()).toEqual([2, 0]);
    await story.wait(20_000);
    expect(gauges()).toEqual([2, 1]);
    await story.restart();
    expect(gauges()).toEqual([2, 1]);
    story.partition('t', 0)!.log.truncateTo(1);
    expect(gauges()).toEqual([1, 0]);
  }));

test('counts the bytes of a reassignment, and keeps no metric of a replica that has left', () =>
  tellCluster(2, { 'min.insync.replicas': '1' }, async (story) => {
    const of = (id: number) => story.member(id).host.platform.metrics.snapshot();
    const count = (id: number, name: string) => of(id).find((one) => `${one.name} ${one.attribute}` === traffic(name))?.value;
    await story.createTopic('t', 1, 1);
    const from = await story.leaderOf('t');
    const to = 3 - from;
    const records = batch(['a']);
    await story.produceTo(from, 't', records);
    const move = async (replicas: number[]) => {
      await story.ask(from, alterPartitionReassignments, {
        timeoutMs: 5_000,
        topics: [{ name: 't', partitions: [{ partitionIndex: 0, replicas }] }],
      });
      await story.wait(1_000);
    };
    await move([from, to]);
    await story.produceTo(from, 't', records);
    expect([count(from, 'ReassignmentBytesOutPerSec'), count(to, 'ReassignmentBytesInPerSec')]).toEqual([records.length, records.length]);
    expect(count(to, 'ReplicationBytesInPerSec')).toBe(2 * records.length);
    const ofPartition = (id: number) => of(id).filter(({ name }) => name.includes('topic=t,') && name.includes('partition=0')).length;
    expect([from, to].map((id) => ofPartition(id) > 0)).toEqual([true, true]);
    await move([to]);
    expect(ofPartition(from)).toBe(0);
    await move([to, from]);
    await move([to]);
    expect(ofPartition(from)).toBe(0);
  }));
