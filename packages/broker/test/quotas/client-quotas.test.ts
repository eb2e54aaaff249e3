/** Client quotas in a running broker: who is limited, by how much, and for how long. Time is virtual. */
import { ErrorCode } from '@millrace/protocol';
import { describe, expect, test, vi } from 'vitest';
import {
  alterClientQuotas,
  createPartitions,
  createTopics,
  deleteTopics,
  describeClientQuotas,
  describeUserScramCredentials,
  fetch,
  heartbeat,
  leaveGroup,
  metadata,
  produce,
  syncGroup,
} from '../apis.js';
import { batch, type Story, withBroker } from '../story.js';

type Entity = Readonly<Record<string, string | null>>;

const partsOf = (entity: Entity) => Object.entries(entity).map(([entityType, entityName]) => ({ entityType, entityName }));

async function setQuota(story: Story, entity: Entity, quotas: Readonly<Record<string, number | null>>, validateOnly = false) {
  const ops = Object.entries(quotas).map(([key, value]) => ({ key, value: value ?? 0, remove: value === null }));
  const { entries } = await story.request(alterClientQuotas, { entries: [{ entity: partsOf(entity), ops }], validateOnly });
  return entries[0]!;
}

const quotasIn = async (story: Story) =>
  (await story.request(describeClientQuotas, { components: [], strict: false })).entries!.map(({ entity, values }) => [
    ...entity.map(({ entityName }) => entityName),
    ...values.map(({ key, value }) => `${key}=${value}`),
  ]);

/** More than a response takes to the client. */
const LATENCY_MS = 10;
const tenThousandBytes = batch(['.'.repeat(10_000)]);

async function produceAs(story: Story, clientId: string, topic = 't') {
  const connection = await story.connect(clientId);
  const send = async () => {
    const topicData = [{ name: topic, partitionData: [{ index: 0, records: tenThousandBytes }] }];
    const { throttleTimeMs } = await connection.sendVersion(produce, { transactionalId: null, acks: 1, timeoutMs: 1000, topicData }, 12);
    return throttleTimeMs;
  };
  return { connection, send };
}

describe('AlterClientQuotas', () => {
  test('sets, replaces and removes quotas, which survive a restart', () =>
    withBroker({}, async (story) => {
      await setQuota(story, { user: 'u' }, { producer_byte_rate: 1024, request_percentage: 12.5 });
      await setQuota(story, { user: 'u' }, { producer_byte_rate: 2048, consumer_byte_rate: null });
      await setQuota(story, { user: null, 'client-id': 'c' }, { consumer_byte_rate: 1 });
      await setQuota(story, { ip: '127.0.0.1' }, { connection_creation_rate: 5 }, true);
      const expected = [
        ['u', 'producer_byte_rate=2048', 'request_percentage=12.5'],
        [null, 'c', 'consumer_byte_rate=1'],
      ];
      expect(await quotasIn(story)).toEqual(expect.arrayContaining(expected));
      await story.restart();
      expect(await quotasIn(story)).toHaveLength(2);
      await setQuota(story, { 'client-id': 'c', user: null }, { consumer_byte_rate: null });
      expect(await quotasIn(story)).toEqual([expected[0]]);
    }));

  test.each([
    [{}, { producer_byte_rate: 1 }, 'Invalid empty client quota entity'],
    [{ group: 'g' }, { producer_byte_rate: 1 }, 'Unhandled client quota entity type: group'],
    [{ user: '' }, { producer_byte_rate: 1 }, 'Empty user not supported'],
    [{ user: 'u' }, { connection_creation_rate: 1 }, 'Invalid configuration key connection_creation_rate'],
    [{ user: 'u' }, { producer_byte_rate: 0 }, 'Quota producer_byte_rate must be greater than 0'],
    [{ user: 'u' }, { request_percentage: NaN }, 'Quota request_percentage must be greater than 0'],
    [{ user: 'u' }, { consumer_byte_rate: 1.5 }, 'consumer_byte_rate cannot be a fractional value.'],
    [{ ip: 'not an address' }, { connection_creation_rate: 1 }, 'not an address is not a valid IP or resolvable host.'],
    [{ ip: '127.0.0.1' }, { connection_creation_rate: 2 ** 40 }, 'Proposed value for connection_creation_rate is too large for an INT.'],
  ])('refuses %j %j', (entity, quotas, errorMessage) =>
    withBroker({}, async (story) => {
      expect(await setQuota(story, entity as Entity, quotas)).toMatchObject({ errorCode: ErrorCode.INVALID_REQUEST, errorMessage });
      expect(await quotasIn(story)).toEqual([]);
    }),
  );
});

test('DescribeUserScramCredentials says that a user has none', () =>
  withBroker({}, async (story) => {
    expect((await story.request(describeUserScramCredentials, { users: null })).results).toEqual([]);
    const { results } = await story.request(describeUserScramCredentials, { users: [{ name: 'u' }] });
    expect(results[0]).toMatchObject({ user: 'u', errorCode: ErrorCode.RESOURCE_NOT_FOUND });
  }));

describe('producer_byte_rate', () => {
  test('makes a client wait until its average is at the limit, and leaves others alone', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t');
      await setQuota(story, { 'client-id': 'slow' }, { producer_byte_rate: 1000 });
      const slow = await produceAs(story, 'slow');
      // 10,000 bytes and the frame around them are just above what ten seconds allow.
      const waitMs = await slow.send();
      expect(waitMs).toBeGreaterThan(0);
      expect(waitMs).toBeLessThan(500);
      const begunMs = story.nowMs;
      const second = await slow.send();
      expect(story.nowMs - begunMs).toBeGreaterThanOrEqual(waitMs - LATENCY_MS);
      expect(second).toBeGreaterThan(9000);
      const other = await produceAs(story, 'fast');
      expect([await other.send(), await other.send()]).toEqual([0, 0]);
      slow.connection.close();
      other.connection.close();
    }));

  test('responds to a client that would have to wait for months', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t', { 'max.message.bytes': '4000000' });
      await setQuota(story, { 'client-id': null }, { producer_byte_rate: 1 });
      const connection = await story.connect('blocked');
      const topicData = [{ name: 't', partitionData: [{ index: 0, records: batch(['.'.repeat(3_000_000)]) }] }];
      const response = await connection.sendVersion(produce, { transactionalId: null, acks: 1, timeoutMs: 1000, topicData }, 12);
      expect(response).toMatchObject({ throttleTimeMs: 2 ** 31 - 1, responses: [{ partitionResponses: [{ errorCode: 0 }] }] });
      connection.close();
    }));

  test('applies the most specific quota', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t');
      await setQuota(story, { 'client-id': null }, { producer_byte_rate: 1 });
      await setQuota(story, { user: 'ANONYMOUS', 'client-id': 'free' }, { producer_byte_rate: 1_000_000 });
      const free = await produceAs(story, 'free');
      expect(await free.send()).toBe(0);
      const limited = await produceAs(story, 'other');
      expect(await limited.send()).toBeGreaterThan(0);
      free.connection.close();
      limited.connection.close();
    }));
});

test('consumer_byte_rate returns no records to a client above it, and the same records later', () =>
  withBroker({}, async (story) => {
    await story.createTopic('t');
    for (let count = 0; count < 3; count++) await story.produceTo('t', 0, tenThousandBytes);
    await setQuota(story, { 'client-id': 'reader' }, { consumer_byte_rate: 1100 });
    const connection = await story.connect('reader');
    const read = async (fetchOffset: number) => {
      const topics = [{ topic: 't', partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: 100 }] }];
      const response = await connection.sendVersion(fetch, { maxWaitMs: 0, minBytes: 1, maxBytes: 2 ** 20, topics }, 12);
      return { throttleTimeMs: response.throttleTimeMs, bytes: response.responses[0]?.partitions[0]?.records?.length ?? 0 };
    };
    expect(await read(0)).toEqual({ throttleTimeMs: 0, bytes: tenThousandBytes.length });
    const refused = await read(1);
    expect(refused).toEqual({ throttleTimeMs: expect.any(Number), bytes: 0 });
    expect(refused.throttleTimeMs).toBeGreaterThan(5000);
    const begunMs = story.nowMs;
    let response = refused;
    while (response.throttleTimeMs > 0) response = await read(1);
    expect(response.bytes).toBe(tenThousandBytes.length);
    expect(story.nowMs - begunMs).toBeGreaterThanOrEqual(refused.throttleTimeMs - LATENCY_MS);
    connection.close();
  }));

test.each([
  ['Heartbeat', heartbeat, 4, {}],
  ['SyncGroup', syncGroup, 4, { assignments: [] }],
  ['LeaveGroup', leaveGroup, 2, {}],
])('a refused %s says how long its client is throttled', (_, api, version, more) =>
  withBroker({}, async (story) => {
    await setQuota(story, { 'client-id': null }, { request_percentage: 1 });
    // A handler takes no virtual time, so no client would exceed this quota.
    vi.spyOn(story.node.node.clientQuotas, 'record').mockReturnValue(250);
    const response = await story.request(api, { groupId: 'g', generationId: 1, memberId: 'm', ...more }, version);
    expect(response.errorCode).not.toBe(ErrorCode.NONE);
    expect(response.throttleTimeMs).toBe(250);
  }),
);

test('controller_mutation_rate refuses what is above it, and tells old clients to wait', () =>
  withBroker({ 'controller.quota.window.num': '2' }, async (story) => {
    await setQuota(story, { 'client-id': 'client' }, { controller_mutation_rate: 1 });
    const create = async (names: readonly string[], version: number) => {
      const topics = names.map((name) => ({ name, numPartitions: 3, replicationFactor: 1, assignments: [], configs: [] }));
      const response = await story.request(createTopics, { topics, timeoutMs: 1000 }, version);
      return [response.throttleTimeMs, ...response.topics.map(({ errorCode }) => errorCode)];
    };
    // Two tokens are there, and a request may go below zero once.
    expect(await create(['a', 'b'], 7)).toEqual([1000, 0, ErrorCode.THROTTLING_QUOTA_EXCEEDED]);
    const [waitMs, errorCode] = await create(['b'], 5);
    expect(errorCode).toBe(0);
    expect(waitMs).toBeGreaterThan(3000 - 10 * LATENCY_MS);
    const grown = await story.request(createPartitions, {
      topics: [{ name: 'a', count: 4, assignments: null }],
      timeoutMs: 1000,
      validateOnly: false,
    });
    expect(grown.results[0]).toMatchObject({ errorCode: 0 });
    const deleted = await story.request(deleteTopics, { topics: [{ name: 'a' }], timeoutMs: 1000 });
    expect(deleted.responses[0]).toMatchObject({ errorCode: ErrorCode.THROTTLING_QUOTA_EXCEEDED });
  }));

test('connection_creation_rate closes connections above it after a while', () =>
  withBroker({}, async (story) => {
    const host = (await story.connect()).address.host;
    expect(host).toBe('broker');
    await setQuota(story, { ip: null }, { connection_creation_rate: 1 });
    const fates = await Promise.all(
      Array.from({ length: 12 }, async () => {
        const connection = await story.connect();
        const begunMs = story.nowMs;
        return connection.sendVersion(metadata, { topics: [] }, 12).then(
          () => 'served',
          () => `closed after ${story.nowMs - begunMs > 50 ? 'a while' : 'no time'}`,
        );
      }),
    );
    expect(fates.filter((fate) => fate === 'served')).toHaveLength(10);
    expect(fates.filter((fate) => fate === 'closed after a while')).toHaveLength(2);
  }));

test('a changed quota applies at once to a client that is connected', () =>
  withBroker({}, async (story) => {
    await story.createTopic('t');
    await setQuota(story, { 'client-id': 'c' }, { producer_byte_rate: 1e9 });
    const { send } = await produceAs(story, 'c');
    expect(await send()).toBe(0);
    await setQuota(story, { 'client-id': 'c' }, { producer_byte_rate: 1000 });
    // 20 kB at 1 kB/s need 20 seconds, of which the windows cover 10.
    expect(Math.floor((await send()) / 1000)).toBe(10);
  }));

test('the default quota also limits a client with a very long ID', () =>
  withBroker({}, async (story) => {
    await story.createTopic('t');
    await setQuota(story, { 'client-id': null }, { producer_byte_rate: 600 });
    const { send } = await produceAs(story, 'c'.repeat(2000));
    // The request has 12 kB, which need 20 seconds. The windows cover 10.
    expect(Math.floor((await send()) / 1000)).toBe(10);
  }));
