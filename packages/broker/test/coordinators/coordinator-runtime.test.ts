import { groupConfig } from '@millrace/config';
import { ErrorCode, ZERO_UUID } from '@millrace/protocol/internal';
import { expect, onTestFinished, test, vi } from 'vitest';
import { decodeCoordinatorRecord, encodeCoordinatorRecord, GroupCoordinator, noTopics } from '@millrace/coordinator';
import { CoordinatorMetrics } from '../../src/metrics/coordinator-metrics.js';
import { CoordinatorRuntime } from '../../src/coordinators/coordinator-runtime.js';
import {
  createTopics,
  deleteTopics,
  findCoordinator,
  initProducerId,
  joinGroup,
  listGroups,
  listTransactions,
  offsetCommit,
  syncGroup,
} from '../apis.js';
import { committedOffset, type Story, withBroker } from '../story.js';
import { expectLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { ofFailedDisks } from '@millrace/tests/settings/storage-errors.js';

const onePartition = { 'offsets.topic.num.partitions': '1' };

/** A group with one member, whose session timeout is a deadline of its coordinator. */
async function groupWithMember(story: Story): Promise<void> {
  const bytes = new TextEncoder().encode('x');
  await story.request(findCoordinator, { keyType: 0, coordinatorKeys: ['g'] });
  const join = {
    groupId: 'g',
    sessionTimeoutMs: 10_000,
    rebalanceTimeoutMs: 5_000,
    groupInstanceId: null,
    protocolType: 'consumer',
    protocols: [{ name: 'range', metadata: bytes }],
    reason: null,
  };
  const { memberId } = await story.request(joinGroup, { ...join, memberId: '' });
  await story.request(joinGroup, { ...join, memberId });
  const assignments = [{ memberId, assignment: bytes }];
  const sync = { groupId: 'g', generationId: 1, memberId, groupInstanceId: null, protocolType: 'consumer', protocolName: 'range' };
  await story.request(syncGroup, { ...sync, assignments });
}

function groupsPartition({ node: { node } }: Story) {
  return node.partitions.get(node.image.topicByName('__consumer_offsets')!.id, 0)!;
}

/** Another coordinator on the log of the groups. */
function newRuntime(story: Story) {
  const { settings, dynamicConfig } = story.node.node;
  return new CoordinatorRuntime(story.host.platform, groupsPartition(story), {
    create: () =>
      new GroupCoordinator({
        ...settings.group,
        monotonic: () => story.host.platform.clock.monotonic(),
        topics: () => noTopics,
        settingsOf: () => groupConfig({}, dynamicConfig.broker),
      }),
    encode: encodeCoordinatorRecord,
    decode: decodeCoordinatorRecord,
    commitTimeoutMs: 5_000,
    codec: 0,
    metrics: new CoordinatorMetrics(story.host.platform.clock),
  });
}

test('a log that cannot be read when its coordinator loads goes offline, so that another broker can lead it', () =>
  withBroker(onePartition, async (story) => {
    expectLoggedErrors(...ofFailedDisks);
    await groupWithMember(story);
    const { log } = groupsPartition(story);
    const read = log.read.bind(log);
    // The headers can be read, and the records cannot.
    vi.spyOn(log, 'read').mockImplementationOnce((...where) => {
      const found = read(...where);
      story.host.disk.failNext('read', 'EACCES', '/__consumer_offsets-0/');
      return found;
    });
    await expect(newRuntime(story).load()).rejects.toThrow('EACCES');
    expect((await story.node.failed).message).toContain('all log directories have failed');
  }));

test('a coordinator whose records cannot be written closes, and fails the requests that wait', () =>
  withBroker(onePartition, async (story) => {
    expectLoggedErrors(...ofFailedDisks);
    await groupWithMember(story);
    const runtime = newRuntime(story);
    await runtime.load();
    const outcomes: string[] = [];
    const responder = (name: string) => ({
      respond: () => void outcomes.push(`${name}: response`),
      fail: (errorCode: number) => void outcomes.push(`${name}: ${errorCode}`),
    });
    const nothing = { records: [], events: [], responses: [], deadlines: [] };
    // Such as a JoinGroup that waits for other members.
    runtime.handle(responder('waits'), () => nothing);
    const value = {
      offset: 9,
      leaderEpoch: 0,
      metadata: '',
      commitTimestamp: 0,
      expireTimestamp: -1,
      topicId: ZERO_UUID,
      unknownTags: undefined,
    };
    const record = { type: 'offset-commit', key: { group: 'g', topic: 't', partition: 0 }, value, valueVersion: 4 } as const;
    story.host.disk.failNext('write', 'EIO', '/__consumer_offsets-0/');
    runtime.handle(responder('writes'), (_, { token }) => ({ ...nothing, records: [record], responses: [{ token, body: null }] }));
    await story.node.failed;
    expect(outcomes).toEqual([`writes: ${ErrorCode.NOT_COORDINATOR}`, `waits: ${ErrorCode.NOT_COORDINATOR}`]);
    expect(runtime.state).toBe('closed');
  }));

test('a coordinator that is closed while it loads stays closed', () =>
  withBroker(onePartition, async (story) => {
    await groupWithMember(story);
    const revived: number[] = [];
    // Loading takes some tens of microtasks. Close the machine after each of them.
    for (let microtasks = 0; microtasks < 60; microtasks++) {
      const runtime = newRuntime(story);
      const loading = runtime.load();
      for (let count = 0; count < microtasks; count++) await Promise.resolve();
      runtime.close();
      await loading;
      if (runtime.isActive) revived.push(microtasks);
    }
    expect(revived).toEqual([]);
  }));

test('deletes the offsets of a topic that is deleted while the log is loading', () =>
  withBroker(onePartition, async (story) => {
    await story.createTopic('large', {}, 100);
    await story.createTopic('t');
    await story.request(findCoordinator, { keyType: 0, coordinatorKeys: ['g'] });
    const commit = (name: string, count: number, committedMetadata: string) => ({
      groupId: 'g',
      generationIdOrMemberEpoch: -1,
      memberId: '',
      groupInstanceId: null,
      topics: [
        {
          name,
          partitions: Array.from({ length: count }, (_, partitionIndex) => ({
            partitionIndex,
            committedOffset: 1000,
            committedLeaderEpoch: 0,
            committedMetadata,
          })),
        },
      ],
    });
    await story.request(offsetCommit, commit('t', 1, ''), 9);
    for (let round = 0; round < 30; round++) await story.request(offsetCommit, commit('large', 100, 'm'.repeat(4000)), 9);
    await story.stop();
    Object.assign(story.host.disk.faults, { callMs: [2, 5] });
    await story.start();
    expect(await committedOffset(story, 'g', 't', 0)).toMatchObject({ errorCode: ErrorCode.COORDINATOR_LOAD_IN_PROGRESS });
    await story.request(deleteTopics, { topics: [{ name: 't', topicId: ZERO_UUID }], timeoutMs: 1000 });
    expect(await committedOffset(story, 'g', 't', 0)).toMatchObject({ errorCode: ErrorCode.COORDINATOR_LOAD_IN_PROGRESS });
    const topic = { name: 't', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] };
    await story.request(createTopics, { topics: [topic], timeoutMs: 1000 });
    let found = await committedOffset(story, 'g', 't', 0);
    while (found.errorCode === ErrorCode.COORDINATOR_LOAD_IN_PROGRESS) {
      await story.wait(5);
      found = await committedOffset(story, 'g', 't', 0);
    }
    expect(found).toMatchObject({ errorCode: 0, committedOffset: -1 });
    const log = story.node.node.logs.get('__consumer_offsets', 0)!;
    expect(log.highWatermark).toBe(log.logEndOffset);
  }));

test('coordinators that load together replay one read at a time, in steps of 200 records', () =>
  withBroker({ 'offsets.topic.num.partitions': '4' }, async (story) => {
    await story.createTopic('t', {}, 100);
    await story.request(findCoordinator, { keyType: 0, coordinatorKeys: ['g'] });
    const partitions = Array.from({ length: 100 }, (_, index) => ({ partitionIndex: index, committedOffset: 7, committedMetadata: '' }));
    const commit = { generationIdOrMemberEpoch: -1, memberId: '', groupInstanceId: null, topics: [{ name: 't', partitions }] };
    for (let group = 0; group < 40; group++) await story.request(offsetCommit, { ...commit, groupId: `g${group}` }, 9);
    await story.stop();
    const replay = vi.spyOn(GroupCoordinator.prototype, 'replay');
    onTestFinished(() => replay.mockRestore());
    const recordsPerStep: number[] = [];
    const { timers } = story.host.platform;
    const runStepped = timers.runStepped.bind(timers);
    function* counted<T>(steps: Generator<void, T, void>): Generator<void, T, void> {
      for (;;) {
        const before = replay.mock.calls.length;
        const step = steps.next();
        recordsPerStep.push(replay.mock.calls.length - before);
        if (step.done === true) return step.value;
        yield;
      }
    }
    timers.runStepped = (steps, budgetMs) => runStepped(counted(steps), budgetMs);
    await story.start();
    await story.wait(1000);
    expect(await committedOffset(story, 'g39', 't', 99)).toMatchObject({ errorCode: 0, committedOffset: 7 });
    expect([recordsPerStep.reduce((sum, count) => sum + count), Math.max(...recordsPerStep)]).toEqual([4000, 200]);
    const changes = replay.mock.contexts.filter((core, index, all) => core !== all[index - 1]);
    expect(changes).toHaveLength(4);
  }));

test('a scrape of the metrics counts the groups once, and the next scrape counts them again', () =>
  withBroker(onePartition, async (story) => {
    const stable = () => story.host.platform.metrics.snapshot().find(({ name }) => name.endsWith('name=NumGroupsStable'))!.value;
    expect(stable()).toBe(0);
    await groupWithMember(story);
    const summaries = vi.spyOn(GroupCoordinator.prototype, 'summaries');
    onTestFinished(() => summaries.mockRestore());
    expect([stable(), summaries.mock.calls.length]).toEqual([1, 1]);
  }));

test('makes the decisions that arrive while it loads once, in order, and with the loaded groups', () =>
  withBroker(onePartition, async (story) => {
    await groupWithMember(story);
    const runtime = newRuntime(story);
    const made: string[] = [];
    const decide = (name: string) =>
      runtime.decide((core) => {
        made.push(`${name} sees ${core.membersOf('g').length} member`);
        return { records: [], events: [], responses: [], deadlines: [] };
      });
    const loading = runtime.load();
    expect([decide('first'), decide('second'), made]).toEqual([true, true, []]);
    await loading;
    decide('third');
    runtime.close();
    decide('too late');
    expect(made).toEqual(['first sees 1 member', 'second sees 1 member', 'third sees 1 member']);
  }));

test('logs the rebalances of a group, and why it loses a member', () =>
  withBroker(onePartition, async (story) => {
    await groupWithMember(story);
    await story.wait(11_000);
    const lines = story.host.logger.lines.filter((line) => line.includes('groupId=g'));
    const member = 'memberId=client-UUID clientId=client address=client';
    const expired = 'reason="a member sent no heartbeat within its session timeout"';
    expect(lines.map((line) => line.replace(/^\[.*?\] /, '').replace(/(?<=client-)[\w-]{36}/, 'UUID'))).toEqual([
      `INFO group rebalance began (groupId=g protocol=classic generation=1 reason="a member joined" ${member})`,
      'INFO group has a new generation (groupId=g generation=1 members=1 assignor=range)',
      `INFO group member removed (groupId=g ${expired} ${member})`,
      `INFO group rebalance began (groupId=g protocol=classic generation=2 ${expired})`,
      'INFO group has a new generation (groupId=g generation=2 members=0)',
    ]);
  }));

test('ListGroups and ListTransactions return COORDINATOR_LOAD_IN_PROGRESS instead of an incomplete list', () =>
  withBroker({ 'transaction.state.log.num.partitions': '2' }, async (story) => {
    await groupWithMember(story);
    await story.request(findCoordinator, { keyType: 1, coordinatorKeys: ['tx'] });
    await story.wait(100);
    await story.request(initProducerId, { transactionalId: 'tx', transactionTimeoutMs: 1_000 }, 5);
    const lists = async () => {
      const [{ errorCode, groups }, transactions] = await Promise.all([
        story.request(listGroups, { statesFilter: [], typesFilter: [] }),
        story.request(listTransactions, { stateFilters: [], producerIdFilters: [] }),
      ]);
      return [errorCode, groups.length, transactions.errorCode, transactions.transactionStates.length];
    };
    await story.stop();
    Object.assign(story.host.disk.faults, { callMs: [200, 200] });
    await story.start();
    expect(await lists()).toEqual([ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, 0, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, 0]);
    await story.wait(5_000);
    expect(await lists()).toEqual([ErrorCode.NONE, 1, ErrorCode.NONE, 1]);
  }));
