/** What a member of a classic group does after each response of its coordinator, as Kafka's own consumer does. */
import { type Api } from '@millrace/network-client';
import { heartbeatApi as heartbeat } from '@millrace/protocol/messages/heartbeat';
import { joinGroupApi as joinGroup } from '@millrace/protocol/messages/join-group';
import { leaveGroupApi as leaveGroup } from '@millrace/protocol/messages/leave-group';
import { syncGroupApi as syncGroup } from '@millrace/protocol/messages/sync-group';
import { ErrorCode } from '@millrace/protocol';
import { offsetFetchApi } from '@millrace/protocol/messages/offset-fetch';
import { expect, test } from 'vitest';
import { decodeAssignment, encodeAssignment, encodeSubscription } from '../src/group/consumer-protocol.js';
import { Consumer, type Assignor, type ConsumerOptions } from '../src/index.js';
import { findCoordinator, GroupWorld, offsetCommit, pollUntil, TOPIC_ID } from './group-world.js';

const at = { topic: 't', partition: 0 };
type Fault = keyof typeof ErrorCode | 'close' | 'no response';

function group(options: Partial<ConsumerOptions> = {}) {
  const world = new GroupWorld(1, 1);
  const calls: string[] = [];
  const note = (name: string) => (partitions: readonly unknown[]) => void (partitions.length > 0 && calls.push(name));
  const rebalanceListener = { onAssigned: note('assigned'), onRevoked: note('revoked'), onLost: note('lost') };
  const consumer = world.consumer({ heartbeatIntervalMs: 100, enableAutoCommit: false, rebalanceListener, ...options });
  consumer.subscribe('t');
  /** The next requests of this API fail: each error code in their responses is replaced. */
  const fail = (request: Api<never, never> | object, fault: Fault, times = 1): void => {
    const usual = world.handlers.get((request as Api<never, never>).key)!;
    world.broker.handle(request as Api<unknown, unknown>, async (message) => {
      if (times-- <= 0) return usual(message);
      if (fault === 'close' || fault === 'no response') return fault;
      return withError(await usual(message), ErrorCode[fault]);
    });
  };
  const joined = (): Promise<void> => pollUntil(consumer, () => consumer.assignment().length > 0);
  const pollFor = (timeMs: number): Promise<void> => {
    const endMs = world.simulation.timeMs + timeMs;
    return pollUntil(consumer, () => world.simulation.timeMs >= endMs);
  };
  return {
    world,
    consumer,
    rebalanceListener,
    calls,
    fail,
    joined,
    pollFor,
    seen: (name: string): number => world.broker.seen.get(name) ?? 0,
  };
}

function withError(value: unknown, errorCode: number): unknown {
  if (Array.isArray(value)) return value.map((item) => withError(item, errorCode));
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, item]) => [name, name === 'errorCode' ? errorCode : withError(item, errorCode)]),
  );
}

test.each<[Fault, number, number, string[]]>([
  ['NONE', 1, 1, ['assigned']],
  ['NOT_COORDINATOR', 2, 1, ['assigned']],
  ['COORDINATOR_NOT_AVAILABLE', 2, 1, ['assigned']],
  ['close', 2, 1, ['assigned']],
  ['REBALANCE_IN_PROGRESS', 1, 2, ['assigned']],
  ['ILLEGAL_GENERATION', 1, 2, ['assigned', 'lost', 'assigned']],
  ['UNKNOWN_MEMBER_ID', 1, 2, ['assigned', 'lost', 'assigned']],
])('a heartbeat with %s leads to %i lookups of the coordinator and %i joins', async (fault, lookups, joins, expected) => {
  const { world, calls, fail, pollFor, seen } = group();
  fail(heartbeat, fault);
  await world.run(() => pollFor(2_000));
  expect([seen('FindCoordinator'), seen('JoinGroup'), calls]).toEqual([lookups, joins, expected]);
  expect(seen('Heartbeat')).toBeGreaterThan(10);
});

const apis = { findCoordinator, joinGroup, syncGroup, offsetFetch: offsetFetchApi };

test.each<[keyof typeof apis, Fault]>([
  ['findCoordinator', 'COORDINATOR_NOT_AVAILABLE'],
  ['joinGroup', 'close'],
  ['joinGroup', 'COORDINATOR_LOAD_IN_PROGRESS'],
  ['syncGroup', 'UNKNOWN_MEMBER_ID'],
  ['syncGroup', 'ILLEGAL_GENERATION'],
  ['syncGroup', 'REBALANCE_IN_PROGRESS'],
  ['offsetFetch', 'UNSTABLE_OFFSET_COMMIT'],
  ['offsetFetch', 'NOT_COORDINATOR'],
  ['offsetFetch', 'COORDINATOR_LOAD_IN_PROGRESS'],
  ['offsetFetch', 'UNKNOWN_TOPIC_OR_PARTITION'],
])('tries %s again after %s, and begins at the committed offset', async (name, fault) => {
  const { world, consumer, fail } = group();
  world.keepsCommits = true;
  world.commits.push({ partition: 0, offset: 42, generation: 0 });
  fail(apis[name], fault, 2);
  await world.run(async () => expect((await consumer.poll({ timeoutMs: 10_000 })).records[0]?.offset).toBe(42));
});

test.each<[keyof typeof apis, Fault]>([
  ['findCoordinator', 'GROUP_AUTHORIZATION_FAILED'],
  ['joinGroup', 'GROUP_AUTHORIZATION_FAILED'],
  ['joinGroup', 'INVALID_GROUP_ID'],
  ['syncGroup', 'UNKNOWN_SERVER_ERROR'],
  ['offsetFetch', 'GROUP_AUTHORIZATION_FAILED'],
  ['offsetFetch', 'TOPIC_AUTHORIZATION_FAILED'],
])('poll throws when %s fails with %s, and the next one recovers', async (name, fault) => {
  const { world, consumer, fail } = group();
  fail(apis[name], fault);
  await world.run(async () => {
    await expect(consumer.poll({ timeoutMs: 10_000 })).rejects.toMatchObject({ name: fault });
    expect((await consumer.poll({ timeoutMs: 10_000 })).count).toBe(10);
  });
});

test.each<[Fault, boolean, string[]]>([
  ['NOT_COORDINATOR', true, []],
  ['COORDINATOR_NOT_AVAILABLE', true, []],
  ['COORDINATOR_LOAD_IN_PROGRESS', true, []],
  ['UNKNOWN_TOPIC_OR_PARTITION', true, []],
  ['close', true, []],
  ['OFFSET_METADATA_TOO_LARGE', false, []],
  ['UNKNOWN_SERVER_ERROR', false, []],
  ['REBALANCE_IN_PROGRESS', false, []],
  ['ILLEGAL_GENERATION', false, ['lost', 'assigned']],
  ['UNKNOWN_MEMBER_ID', false, ['lost', 'assigned']],
])('a commit that gets %s is retried: %s', async (fault, isRetried, expected) => {
  const { world, consumer, calls, fail, joined, pollFor, seen } = group();
  await world.run(async () => {
    await joined();
    fail(offsetCommit, fault);
    const outcome = await consumer.commit([{ ...at, offset: 5 }]).catch(({ name }: Error) => name);
    expect([outcome, seen('OffsetCommit')]).toEqual(isRetried ? [undefined, 2] : [fault, 1]);
    await pollFor(1_000);
  });
  expect(calls.slice(1)).toEqual(expected);
});

test.each(['ILLEGAL_GENERATION', 'UNKNOWN_MEMBER_ID', 'FENCED_INSTANCE_ID'] as const)(
  '%s for a commit of an earlier generation leaves the present one alone',
  async (fault) => {
    const { world, consumer, rebalanceListener, calls, fail, joined, pollFor } = group();
    await world.run(async () => {
      await joined();
      fail(offsetCommit, fault);
      let committed!: Promise<unknown>;
      // The consumer waits for the commits that begin before this listener.
      rebalanceListener.onRevoked = () => {
        calls.push('revoked');
        committed = consumer.commit([{ ...at, offset: 5 }]).catch(({ name }: Error) => name);
        return world.wait(0);
      };
      // The member joins again before the response comes.
      await consumer.unsubscribe().then(() => consumer.subscribe('t'));
      await pollFor(1_000);
      expect(await committed).toBe(fault);
    });
    expect(calls).toEqual(['assigned', 'revoked', 'assigned']);
  },
);

test('a static member that was replaced throws at each poll', async () => {
  const { world, consumer, fail, joined } = group({ groupInstanceId: 'a' });
  await world.run(async () => {
    await joined();
    fail(offsetCommit, 'FENCED_INSTANCE_ID');
    await expect(consumer.commit([{ ...at, offset: 5 }])).rejects.toMatchObject({ name: 'FENCED_INSTANCE_ID' });
    for (let count = 0; count < 2; count++) await expect(consumer.poll()).rejects.toMatchObject({ name: 'FENCED_INSTANCE_ID' });
  });
});

test('a commit has its metadata and epoch, and a groupInstanceId only together with a member ID', async () => {
  const { world, consumer, joined } = group({ groupInstanceId: 'a' });
  const requests: unknown[] = [];
  world.broker.handle(offsetCommit, (request) => (requests.push(request), { throttleTimeMs: 0, topics: [] }));
  const offsets = [{ ...at, offset: 5, leaderEpoch: 2, metadata: 'note' }];
  await world.run(() =>
    consumer
      .commit(offsets)
      .then(joined)
      .then(() => consumer.commit(offsets)),
  );
  const topics = [{ partitions: [{ committedOffset: 5, committedLeaderEpoch: 2, committedMetadata: 'note' }] }];
  expect(requests).toMatchObject([
    { memberId: '', groupInstanceId: null, topics },
    { memberId: 'me', groupInstanceId: 'a', topics },
  ]);
  expect(consumer.groupMetadata()).toEqual({ groupId: 'g', memberId: 'me', generation: 1, groupInstanceId: 'a' });
});

test('commits by itself once in each interval, and sooner after a failure that may pass', async () => {
  const { world, fail, pollFor, seen } = group({ enableAutoCommit: true, autoCommitIntervalMs: 10_000 });
  await world.run(async () => {
    await pollFor(25_000);
    expect(seen('OffsetCommit')).toBe(2);
    fail(offsetCommit, 'COORDINATOR_NOT_AVAILABLE');
    await pollFor(8_000);
    expect(seen('OffsetCommit')).toBe(4);
  });
});

test.each<[Fault, number]>([
  ['COORDINATOR_LOAD_IN_PROGRESS', 2],
  ['UNKNOWN_MEMBER_ID', 1],
  ['GROUP_AUTHORIZATION_FAILED', 1],
])('joins again although the commit before the rebalance gets %s', async (fault, commits) => {
  const { world, consumer, fail, pollFor, seen } = group({ enableAutoCommit: true, autoCommitIntervalMs: 60_000 });
  await world.run(async () => {
    await pollFor(500);
    fail(offsetCommit, fault);
    world.isRebalancing = true;
    await pollFor(2_000);
  });
  expect([seen('OffsetCommit'), consumer.groupMetadata().generation]).toEqual([commits, 2]);
});

test.each([
  [100, 'revoked'],
  [5_000, 'lost'],
] as const)('unsubscribe after %i ms without a poll reports its partitions as %s', async (idleMs, expected) => {
  const { world, consumer, calls, joined } = group({ maxPollIntervalMs: 1_000 });
  await world.run(() =>
    joined()
      .then(() => world.wait(idleMs))
      .then(() => consumer.unsubscribe()),
  );
  expect(calls).toEqual(['assigned', expected]);
});

test.each<[string, object, Fault]>([
  ['commit', offsetCommit, 'no response'],
  ['commit', offsetCommit, 'COORDINATOR_NOT_AVAILABLE'],
  ['LeaveGroup', leaveGroup, 'no response'],
])('close ends after its timeoutMs if the %s gets no success', async (_, request, fault) => {
  const { world, consumer, fail, pollFor } = group({ enableAutoCommit: true });
  await world.run(async () => {
    await pollFor(500);
    fail(request, fault, Infinity);
    const startMs = world.simulation.timeMs;
    await Promise.all([consumer.close({ timeoutMs: 2_000 }), consumer.close()]);
    expect(world.simulation.timeMs - startMs).toBeCloseTo(2_000);
  });
});

test('the next poll goes on after onAssigned has thrown', async () => {
  const { world, consumer } = group({ rebalanceListener: { onAssigned: () => Promise.reject(new Error('listener')) } });
  await world.run(async () => {
    await expect(consumer.poll()).rejects.toThrow('listener');
    expect((await consumer.poll()).count).toBe(10);
  });
});

test('a consumer with chosen partitions and positions needs no coordinator', async () => {
  const world = new GroupWorld(1, 2);
  const consumer = world.consumer({ enableAutoCommit: false });
  consumer.assign(world.assignment);
  consumer.seek(at, 5);
  consumer.seekToEnd([world.assignment[1]!]);
  await world.run(() =>
    consumer
      .poll()
      .then(() => consumer.position(world.assignment[1]!))
      .then(() => consumer.close()),
  );
  expect(world.broker.seen.get('FindCoordinator')).toBeUndefined();
});

test('joins again when the topics of its pattern change', async () => {
  const { world, consumer, pollFor, seen } = group({ metadataMaxAgeMs: 200 });
  consumer.subscribe({ pattern: /t\d?/ });
  await world.run(async () => {
    await pollFor(1_000);
    const joins = seen('JoinGroup');
    world.broker.topics.set('other', { topicId: TOPIC_ID.replace('B', 'C'), leaderEpochs: [0] });
    await pollFor(1_000);
    expect(seen('JoinGroup')).toBe(joins);
    world.broker.topics.set('t2', { topicId: TOPIC_ID.replace('B', 'D'), leaderEpochs: [0] });
    await pollFor(1_000);
    world.broker.topics.delete('t2');
    await pollFor(1_000);
    expect(seen('JoinGroup')).toBe(joins + 2);
  });
});

const grabbing: Assignor = {
  name: 'grabbing',
  isCooperative: true,
  assign: () =>
    new Map([
      ['me', [at]],
      ['other', []],
    ]),
};

test('the leader gives nobody a partition that another member still owns, whatever a cooperative assignor says', async () => {
  const { world, joined } = group({ partitionAssignors: [grabbing] });
  const member = (memberId: string, owned: (typeof at)[]) => ({
    memberId,
    metadata: encodeSubscription(grabbing, { topics: ['t'], last: owned, owned, generation: 1, rack: '' }),
  });
  const usual = world.handlers.get(joinGroup.key)!;
  const members = [member('me', []), member('other', [at])];
  world.broker.handle(
    joinGroup,
    async (request) => ({ ...((await usual(request)) as never as object), leader: 'me', protocolName: 'grabbing', members }) as never,
  );
  let given: unknown;
  world.broker.handle(syncGroup, ({ assignments }) => {
    given = assignments.map(({ assignment }) => decodeAssignment(assignment));
    return { throttleTimeMs: 0, errorCode: 0, assignment: encodeAssignment([at]) };
  });
  await world.run(joined);
  expect(given).toEqual([[], []]);
});

test.each<[object, string]>([
  [{ partitionAssignors: ['range', { ...grabbing, name: 'range' }] }, "two assignors have the name 'range'"],
  [{ partitionAssignors: [] }, 'at least one assignor'],
  [{ enableAutoCommit: 'false' }, "enableAutoCommit='false': expected true or false"],
  [{ groupId: '' }, 'expected a string that is not empty'],
])('refuses %o', (options, message) => {
  expect(() => new Consumer({ bootstrapServers: 'broker:9092', ...options })).toThrow(message);
});

test('names what is missing for a call', async () => {
  const consumer = new Consumer({ bootstrapServers: 'broker:9092' });
  expect(() => consumer.subscribe('t')).toThrow('groupId is required');
  await expect(consumer.commit([{ ...at, offset: 1 }])).rejects.toThrow('groupId is required');
  await expect(consumer.committed([at])).rejects.toThrow('groupId is required');
  await expect(consumer.poll()).rejects.toThrow('subscribe to topics or assign partitions first');
  await consumer.close();
});

test('enforceRebalance joins once more, and needs a subscription in a classic group', async () => {
  const { world, consumer, pollFor, seen } = group();
  await world.run(async () => {
    await pollFor(1_000);
    consumer.enforceRebalance('new weights');
    await pollFor(1_000);
  });
  expect(seen('JoinGroup')).toBe(2);
  const other = new Consumer({
    bootstrapServers: 'broker:9092',
    platform: world.simulation.node('other').platform,
    groupId: 'g',
    groupProtocol: 'consumer',
  });
  expect(() => other.enforceRebalance()).toThrow('subscribe to topics first');
  other.subscribe('t');
  expect(() => other.enforceRebalance()).toThrow("requires groupProtocol 'classic'");
});

const consumerWith = (rebalanceListener) =>
  new Consumer({ bootstrapServers: 'broker:9092', platform: new GroupWorld(1, 1).simulation.node('other').platform, rebalanceListener });

test.each([
  [{ onPartitionsRevoked() {} }, 'rebalanceListener.onPartitionsRevoked is never called: name it onRevoked'],
  [{ onAssign() {} }, 'rebalanceListener.onAssign is never called: name it onAssigned'],
  [() => {}, 'rebalanceListener is never called: expected an object with onAssigned, onRevoked, onLost'],
])('refuses the listener %o, which is never called', (listener, message) => {
  expect(() => consumerWith(listener)).toThrow(new TypeError(message));
});

test.each([{}, Object.assign(() => {}, { onRevoked() {} }), { onRevoked() {}, flush() {} }, { onRevoke() {}, onRevoked() {} }])(
  'accepts the listener %o',
  (listener) => expect(consumerWith(listener)).toBeInstanceOf(Consumer),
);
