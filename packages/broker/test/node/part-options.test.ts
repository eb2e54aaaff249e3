/** Settings of the file reach the parts of a node. */
import { BrokerConnection, openConnection } from '@millrace/network-client';
import { NetworkError } from '@millrace/platform';
import { ErrorCode, ZERO_UUID } from '@millrace/protocol/internal';
import { consumerGroupDescribeApi } from '@millrace/protocol/messages/consumer-group-describe';
import { streamsGroupDescribeApi } from '@millrace/protocol/messages/streams-group-describe';
import { StorageError } from '@millrace/storage';
import { expect, test, vi } from 'vitest';
import { deleteTopics, incrementalAlterConfigs } from '../apis.js';
import { tellCluster } from '../cluster-story.js';
import { batch, withBroker } from '../story.js';
import { expectLoggedErrors } from '@millrace/tests/settings/logged-errors.js';

expectLoggedErrors('stopping: the node did not start within');

test.each([
  [{}, 0],
  [{ 'metadata.max.idle.interval.ms': '0' }, 0],
  [{ 'metadata.max.idle.interval.ms': '1000' }, 10],
])('with %j all nodes of an idle cluster get %i records in ten seconds', (properties, records) =>
  tellCluster(3, properties, async (story) => {
    const offsets = (): number[] => story.members.map(({ id }) => story.node(id).node.image.offset);
    await story.wait(3000);
    const before = offsets();
    await story.wait(10_000);
    expect(offsets()).toEqual(before.map((offset) => offset + records));
  }),
);

test('the controller logs decisions that take controller.performance.always.log.threshold.ms', () =>
  withBroker({}, async (story) => {
    expect(story.host.logger.lines.join()).not.toContain('a decision of the controller took');
    await story.restart({ 'controller.performance.always.log.threshold.ms': '0' });
    expect(story.host.logger.lines.join()).toContain('a decision of the controller took');
  }));

test('num.replica.fetchers spreads the partitions of a leader over connections, and can change at run time', () =>
  tellCluster(3, { 'num.replica.fetchers': '2' }, async (story) => {
    await story.createTopic('t', 36);
    const leader = await story.leaderOf('t');
    const { metrics } = story.member((leader % 3) + 1).host.platform;
    const fetchesOf = (fetcher: number): number => {
      const name = `type=FetcherStats,name=RequestsPerSec,clientId=ReplicaFetcherThread-${fetcher}-${leader},`;
      return Number(metrics.snapshot().find((sample) => sample.name.includes(name) && sample.attribute === 'Count')?.value ?? 0);
    };
    const busyFetchers = async (): Promise<number[]> => {
      await story.wait(2000);
      const before = [0, 1, 2].map(fetchesOf);
      expect(await story.produceTo(leader, 't', batch(['a']))).toMatchObject({ errorCode: 0 });
      await story.wait(1000);
      return [0, 1, 2].filter((fetcher) => fetchesOf(fetcher) > before[fetcher]!);
    };
    expect(await busyFetchers()).toEqual([0, 1]);
    for (const expected of [[0, 1, 2], [0]]) {
      const configs = [{ name: 'num.replica.fetchers', configOperation: 0, value: String(expected.length) }];
      await story.ask(leader, incrementalAlterConfigs, {
        resources: [{ resourceType: 4, resourceName: '', configs }],
        validateOnly: false,
      });
      expect(await busyFetchers()).toEqual(expected);
    }
    expect(story.replica(leader, 't').log.highWatermark).toBe(3);
  }));

test('group.coordinator.rebalance.protocols turns off consumer groups and streams groups, but not classic ones', () =>
  withBroker({ 'group.coordinator.rebalance.protocols': 'classic,STREAMS' }, async (story) => {
    const request = { groupIds: ['g'], includeAuthorizedOperations: false };
    const areOff = async (): Promise<boolean[]> =>
      [await story.request(consumerGroupDescribeApi, request), await story.request(streamsGroupDescribeApi, request, 0)].map(
        ({ groups }) => groups[0]!.errorCode === ErrorCode.UNSUPPORTED_VERSION,
      );
    expect(await areOff()).toEqual([true, false]);
    await story.restart({ 'group.coordinator.rebalance.protocols': 'classic,consumer' });
    expect(await areOff()).toEqual([false, true]);
    await expect(story.start({ 'group.coordinator.rebalance.protocols': 'consumer' })).rejects.toThrow("Disabling the 'classic' protocol");
  }));

test('dynamic values of producer.id.expiration.ms and log.segment.delete.delay.ms apply to existing logs', () =>
  withBroker({}, async (story) => {
    await story.createTopic('t');
    const configs = ['producer.id.expiration.ms', 'log.segment.delete.delay.ms'].map((name) => ({
      name,
      configOperation: 0,
      value: '500',
    }));
    await story.request(incrementalAlterConfigs, { resources: [{ resourceType: 4, resourceName: '', configs }], validateOnly: false });
    expect(story.partition('t', 0)!.log.producerState.expirationMs).toBe(500);
    await story.request(deleteTopics, { topics: [{ name: 't', topicId: ZERO_UUID }], timeoutMs: 1000 });
    await story.wait(1000);
    expect(story.host.platform.files.list('/data').filter((name) => name.startsWith('t-0'))).toEqual([]);
  }));

test('the first check of the retention comes after log.initial.task.delay.ms', () =>
  withBroker({ 'log.initial.task.delay.ms': '5000' }, async (story) => {
    await story.createTopic('t', { 'retention.ms': '1' });
    await story.produceTo('t', 0, batch(['a']));
    await story.wait(6000);
    expect(story.partition('t', 0)!.log.logStartOffset).toBe(1);
  }));

test.each([true, false])('controlled.shutdown.enable=%s decides whether a broker is fenced when it has stopped', (isEnabled) =>
  tellCluster(3, { 'controlled.shutdown.enable': String(isEnabled), 'millrace.fast.failover.enable': 'false' }, async (story) => {
    const controller = story.node(1).node.quorum.leaderId;
    const stopped = (controller % 3) + 1;
    await story.stop(stopped);
    await story.wait(500);
    expect(story.node(controller).node.image.brokers.get(stopped)!.fenced).toBe(isEnabled);
  }),
);

test('a node without a quorum gives up after server.max.startup.time.ms', () =>
  tellCluster(3, {}, async (story) => {
    for (const id of [1, 2, 3]) await story.stop(id);
    story.member(1).properties = { 'server.max.startup.time.ms': '5000' };
    await expect(story.start(1)).rejects.toThrow('did not start within server.max.startup.time.ms=5000');
  }));

test.each([
  [{}, 'served'],
  [{ 'early.start.listeners': 'plaintext' }, 'ETIMEDOUT'],
])('with %j a controller that has not loaded its ACLs leaves a connection %s', (properties, outcome) =>
  tellCluster(3, {}, async (story) => {
    for (const id of [1, 2, 3]) await story.stop(id);
    const authorizer = { 'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer' };
    story.member(1).properties = { ...authorizer, ...properties, 'server.max.startup.time.ms': '5000' };
    const starting = story.start(1).catch(() => {});
    await story.wait(1000);
    const limits = { requestTimeoutMs: 1000, connectTimeoutMs: 1000, maxInFlightRequests: 1, maxResponseBytes: 2 ** 20 };
    const connecting = openConnection({ host: 'n1', port: 9093 }, { platform: story.member(2).host.platform, clientId: 'c', ...limits });
    const result = await connecting.then(
      () => 'served',
      (error: NetworkError) => error.code,
    );
    expect(result).toBe(outcome);
    await starting;
  }),
);

test('a broker stops if no controller learns of its failed log directory within log.dir.failure.timeout.ms', () =>
  tellCluster(3, { 'log.dirs': '/data,/more', 'log.dir.failure.timeout.ms': '8000' }, async (story) => {
    expectLoggedErrors('log directory is offline', 'stopping: no controller learned of a failed log directory within');
    const reasons: string[] = [];
    const fail = (id: number): void => {
      void story.node(id).failed.then(({ message }) => reasons.push(`${id}: ${message}`));
      story.node(id).node.logs.directories[1]!.fail(new StorageError('io', '/more', 'EIO'));
    };
    fail(1);
    await story.wait(1000);
    story.crash(3);
    story.simulation.network.partition('n1', 'n2');
    await story.wait(5000);
    fail(2);
    await story.wait(7000);
    expect(reasons).toEqual([]);
    await story.wait(30_000);
    expect(reasons).toEqual(['2: no controller learned of a failed log directory within log.dir.failure.timeout.ms=8000']);
  }));

test('connections to other nodes get more time after each attempt that timed out', () =>
  tellCluster(3, { 'socket.connection.setup.timeout.ms': '300', 'socket.connection.setup.timeout.max.ms': '1000' }, async (story) => {
    const controller = story.node(1).node.quorum.leaderId;
    const { peers, platform } = story.node(controller).node;
    const connect = vi.spyOn(platform.network, 'connect').mockRejectedValue(new NetworkError('ETIMEDOUT', 'no connection'));
    const request = { groupIds: [], includeAuthorizedOperations: false };
    for (let attempt = 0; attempt < 4; attempt++) await peers.send((controller % 3) + 1, consumerGroupDescribeApi, request).catch(() => {});
    expect(connect.mock.calls.map(([{ timeoutMs }]) => timeoutMs)).toEqual([300, 600, 1000, 1000]);
    connect.mockRestore();
  }));

test('a broker waits controller.socket.timeout.ms for a response of the controller', () =>
  tellCluster(3, { 'controller.socket.timeout.ms': '700' }, async (story) => {
    const send = vi.spyOn(BrokerConnection.prototype, 'send');
    try {
      const topics = [{ name: 't', topicId: ZERO_UUID }];
      await story.ask((story.node(1).node.quorum.leaderId % 3) + 1, deleteTopics, { topics, timeoutMs: 1000 });
      expect(send.mock.calls.find(([{ name }]) => name === 'Envelope')![2]).toEqual({ timeoutMs: 700 });
    } finally {
      send.mockRestore();
    }
  }));
