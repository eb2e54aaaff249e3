/** Injected faults, request by request. tests/end-to-end/failure-testing.long.test.ts has those that need whole clients. */
import { openConnection } from '@millrace/network-client';
import { nodePlatform } from '@millrace/platform';
import { seededRandom } from '@millrace/platform/simulated';
import { AclOperation, AclPatternType, AclPermission, AclResourceType, errorName } from '@millrace/protocol/internal';
import { createAclsApi } from '@millrace/protocol/messages/create-acls';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { expect, onTestFinished, test, vi } from 'vitest';
import { servedApis } from '../../src/apis/table.js';
import { startBroker } from '../../src/index.js';
import { faultApis } from '../../src/testing/fault-rule.js';
import * as apis from '../apis.js';
import { batch, valuesIn } from '../story.js';
import { heartbeatOf } from '../streams-requests.js';

const HOUR_MS = 3_600_000;
const platform = nodePlatform({ log: { level: 'silent' } });
const limits = { requestTimeoutMs: HOUR_MS, connectTimeoutMs: 60_000, maxInFlightRequests: 10, maxResponseBytes: 2 ** 20 };
const newTopics = (...names) => ({
  topics: names.map((name) => ({ name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] })),
  timeoutMs: 60_000,
});

async function start(properties = {}) {
  const broker = await startBroker({ logLevel: 'error', properties });
  onTestFinished(() => broker.stop());
  const connect = (clientId = 'test') => openConnection(broker, { platform, clientId, ...limits });
  const connection = await connect();
  await connection.send(apis.createTopics, newTopics('a', 'b'));
  const idOf = (name) => broker.running.node.image.topicByName(name).id;
  const produced = (topics, value, acks = -1) => ({
    transactionalId: null,
    acks,
    timeoutMs: 60_000,
    topicData: topics.map((name) => ({ name, topicId: idOf(name), partitionData: [{ index: 0, records: batch([value]) }] })),
  });
  // The request that loads a handler is not pipelined.
  await connection.send(apis.produce, produced([], ''));
  const fetched = (topics, more = {}) => ({
    maxWaitMs: 0,
    minBytes: 1,
    topics: topics.map((topic) => ({
      topic,
      topicId: idOf(topic),
      partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 999 }],
    })),
    ...more,
  });
  const stored = async (topic) => (await broker.readRecords({ topic })).map(({ valueText }) => valueText);
  return { broker, faults: broker.faults, connect, connection, idOf, produced, fetched, stored };
}

function errorsIn(value) {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return [];
  return Object.entries(value).flatMap(([name, inner]) => (/errorCode$/i.test(name) && inner !== 0 ? [errorName(inner)] : errorsIn(inner)));
}

test('returns the error in every version of every API, with each selector', async () => {
  const { faults, connection, idOf, produced, fetched } = await start();
  const topicId = idOf('a');
  const member = { groupId: 'g', memberId: 'm' };
  const producer = { transactionalId: 'x', producerId: 1, producerEpoch: 0 };
  const partitions = [
    { partition: 0, partitionIndex: 0, timestamp: -1, leaderEpoch: 0, offset: 0, committedOffset: 0, committedMetadata: '' },
  ];
  const topics = [{ name: 'a', topic: 'a', topicId, partitions, count: 2, assignments: null }];
  const resources = [{ resourceType: 2, resourceName: 'a', configs: [], configurationKeys: null }];
  const shared = { ...member, maxWaitMs: 0, minBytes: 0, maxRecords: 1, batchSize: 1, forgottenTopicsData: [] };
  const sharedTopics = (...acknowledgementBatches) => [{ topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches }] }];
  const shareFetch = { ...shared, shareSessionEpoch: 0, topics: sharedTopics() };
  // A codec ignores the fields of other APIs.
  const common = {
    ...member,
    ...producer,
    topics,
    resources,
    replicaId: -1,
    timeoutMs: 1,
    validateOnly: false,
    generationId: 1,
    memberEpoch: 0,
  };
  const requests = (version) => ({
    Produce: produced(['a'], 'x'),
    Fetch: fetched(['a']),
    Metadata: { topics: [{ name: 'a' }] },
    FindCoordinator: version < 4 ? { key: 'g' } : { coordinatorKeys: ['g'] },
    JoinGroup: { ...member, sessionTimeoutMs: 10_000, protocolType: 'consumer', protocols: [] },
    SyncGroup: { ...common, assignments: [] },
    LeaveGroup: version < 3 ? member : { groupId: 'g', members: [member] },
    StreamsGroupHeartbeat: { ...heartbeatOf('m', 0), groupId: 'g' },
    ShareFetch: shareFetch,
    ShareAcknowledge: { ...member, shareSessionEpoch: 1, topics: sharedTopics({ firstOffset: 0, lastOffset: 0, acknowledgeTypes: [1] }) },
    OffsetFetch:
      version < 8 ? { groupId: 'g', topics: [{ name: 'a', partitionIndexes: [0] }] } : { groups: [{ groupId: 'g', topics: null }] },
    InitProducerId: { transactionalId: null, transactionTimeoutMs: 1 },
    AddPartitionsToTxn: { v3AndBelowTransactionalId: 'x', v3AndBelowTopics: [{ name: 'a', partitions: [0] }] },
    TxnOffsetCommit: { ...producer, groupId: 'g', topics },
    EndTxn: { ...producer, committed: true },
    CreateTopics: newTopics('a'),
    DeleteTopics: { timeoutMs: 1, ...(version < 6 ? { topicNames: ['a'] } : { topics: [{ name: null, topicId }] }) },
    DescribeCluster: { includeClusterAuthorizedOperations: false },
    DescribeGroups: { groups: ['g'] },
    ConsumerGroupDescribe: { groupIds: ['g'], includeAuthorizedOperations: false },
    DeleteGroups: { groupsNames: ['g'] },
  });
  const rows = new Map([...servedApis('broker').values()].map((row) => [row.name, row]));
  const wrong = [];
  for (const [api, traits] of Object.entries(faultApis)) {
    const { minVersion, maxVersion, load } = rows.get(api);
    const selectors = [{}, ...traits.flatMap((trait) => ({ topic: { topic: 'a' }, groupId: { groupId: 'g' }, whole: [] })[trait])];
    // Only brokers send the later versions of AddPartitionsToTxn.
    for (let version = minVersion; version <= (api === 'AddPartitionsToTxn' ? 3 : maxVersion); version++) {
      for (const selector of [...selectors, Object.assign({ clientId: 'test' }, ...selectors)]) {
        if (api === 'ShareAcknowledge') await connection.send(await rows.get('ShareFetch').load(), { ...shareFetch, topics: [] });
        const others = Object.keys(selector).map((name) => faults.inject({ api, ...selector, [name]: 'other', error: 'INVALID_CONFIG' }));
        const fault = faults.inject({ api, ...selector, error: 'POLICY_VIOLATION' });
        const errors = await connection.sendVersion(await load(), requests(version)[api] ?? common, version).then(errorsIn, String);
        if (String(errors) !== 'POLICY_VIOLATION' || fault.count !== 1 || others.some(({ count }) => count > 0))
          wrong.push(`${api} v${version} ${JSON.stringify(selector)}: ${errors}, ${fault.count} times`);
        faults.clear();
      }
    }
  }
  expect(wrong).toEqual([]);
});

test.each(seeds({ short: 3, full: 200 }))('stores, returns and counts what random rules say, with seed %i', async (seed) => {
  const { faults, connect, idOf, produced, stored } = await start();
  const random = seededRandom(seed);
  const pick = (...choices) => choices[random.below(choices.length)];
  const expected = { a: [], b: [] };
  for (let round = 0; round < 8; round++) {
    const rules = Array.from({ length: pick(1, 2, 3) }, () => {
      const failure = pick({ error: 'NOT_ENOUGH_REPLICAS' }, { error: 'INVALID_RECORD' }, { dropRequest: true }, { dropResponse: true });
      const selector = { topic: pick('a', 'b', undefined), clientId: pick('one', undefined), times: pick(1, 2, undefined) };
      const rule = { api: 'Produce', ...failure, ...selector, delayMs: pick(1, undefined) };
      return { ...rule, fault: faults.inject(rule), count: 0 };
    });
    for (let step = 0; step < 4; step++) {
      const [clientId, topics, value] = [pick('one', 'two'), pick(['a'], ['b'], ['a', 'b'], ['b', 'a']), `${round}.${step}`];
      const live = rules.filter((rule) => rule.count !== rule.times && (rule.clientId ?? clientId) === clientId);
      const fired = [];
      const errors = topics.map((topic) => {
        const fits = (rule) => fired.every((other) => other === rule || (other.error && rule.error));
        const rule = live.find((one) => (one.topic ?? topic) === topic && fits(one));
        if (rule) fired.push(rule);
        if (!rule || rule.dropResponse) expected[topic].push(value);
        return rule?.error ? [rule.error] : [];
      });
      for (const rule of new Set(fired)) rule.count++;
      const connection = await connect(clientId);
      const seen = await connection.sendVersion(apis.produce, produced(topics, value, pick(1, -1)), pick(3, 9, 12, 13)).then(
        ({ responses }) => topics.map((topic) => errorsIn(responses.find((one) => one.name === topic || one.topicId === idOf(topic)))),
        () => 'closed',
      );
      connection.close();
      expect(seen).toEqual(fired.every(({ error }) => error) ? errors : 'closed');
    }
    expect(rules.map(({ fault }) => fault.count)).toEqual(rules.map(({ count }) => count));
    faults.clear();
  }
  expect({ a: await stored('a'), b: await stored('b') }).toEqual(expected);
});

test.each([
  [{ error: 'NOT_ENOUGH_REPLICAS' }, 0],
  [{ dropRequest: true, delayMs: 20 }, -1],
])('closes the connection after %j with acks=%i, and executes no later request', async (failure, acks) => {
  const { faults, connection, produced, stored } = await start();
  faults.inject({ api: 'Produce', times: 1, ...failure });
  const results = await Promise.allSettled([acks, -1].map((one) => connection.send(apis.produce, produced(['a'], 'x', one))));
  expect([results[1].status, await stored('a')]).toEqual(['rejected', []]);
});

test('finds a topic that only the fetch session names, and the session goes on', async () => {
  const { faults, connection, produced, fetched } = await start();
  const { sessionId } = await connection.send(apis.fetch, fetched(['a', 'b'], { sessionEpoch: 0 }));
  await connection.send(apis.produce, produced(['a', 'b'], 'x'));
  faults.inject({ api: 'Fetch', topic: 'a', times: 1, error: 'KAFKA_STORAGE_ERROR' });
  const next = async (sessionEpoch) => {
    const { errorCode, responses } = await connection.send(apis.fetch, fetched([], { sessionId, sessionEpoch }));
    return [errorCode, ...responses.flatMap(({ partitions }) => [...errorsIn(partitions), ...valuesIn(partitions[0].records)])];
  };
  expect(await next(1)).toEqual([0, 'KAFKA_STORAGE_ERROR', '0:x']);
  expect(await next(2)).toEqual([0, '0:x', '0:x']);
  faults.inject({ api: 'Fetch', error: 'FETCH_SESSION_ID_NOT_FOUND' });
  expect(await next(3)).toEqual([70]);
});

test('returns no records to a fetch that has waited since before the rule', async () => {
  const { faults, connection, connect, produced, fetched } = await start();
  const arrival = faults.inject({ api: 'Fetch', delayMs: 0 });
  const waiting = (await connect()).send(apis.fetch, fetched(['a'], { maxWaitMs: HOUR_MS }));
  await expect.poll(() => arrival.count).toBe(1);
  faults.inject({ api: 'Fetch', error: 'KAFKA_STORAGE_ERROR' });
  await connection.send(apis.produce, produced(['a'], 'x'));
  expect((await waiting).responses).toEqual([]);
});

test.each(['clear', 'stop'])('holds responses in their order until %s', async (end) => {
  const { broker, faults, connection, produced } = await start();
  faults.inject({ api: 'Produce', times: 1, delayMs: HOUR_MS });
  const results = [];
  const sent = ['x', 'y'].map((value) =>
    connection.send(apis.produce, produced(['a'], value)).then(
      ({ responses }) => results.push(responses[0].partitionResponses[0].baseOffset),
      () => results.push('closed'),
    ),
  );
  await broker.readRecords({ topic: 'a', count: 2, timeoutMs: HOUR_MS });
  await expect(broker.readRecords({ topic: 'a', count: 3, timeoutMs: 30 })).rejects.toThrow('after 30 ms: topic a has 2 of 3 records');
  expect(results).toEqual([]);
  if (end === 'clear') faults.clear();
  else await broker.stop();
  await Promise.all(sent);
  expect(results).toEqual(end === 'clear' ? [0, 1] : ['closed', 'closed']);
});

test('delays and waits under fake timers, until the broker stops', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const { broker, faults, connection, produced } = await start();
  faults.inject({ api: 'Produce', delayMs: 5 });
  await connection.send(apis.produce, produced(['a'], 'x'));
  const wait = (timeoutMs) => broker.waitForConsumed({ groupId: 'g', topic: 'a', timeoutMs }).catch(({ message }) => message);
  const missing = 'a-0 has no committed offset and ends at 1; group g has 0 members';
  const waiting = wait(HOUR_MS);
  expect(await wait(20)).toBe(`waitForConsumed timed out after 20 ms: ${missing}`);
  await broker.stop();
  expect(await waiting).toContain('no broker is running');
});

test('keeps the decisions of the ACLs', async () => {
  const { faults, connection, produced } = await start({
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'allow.everyone.if.no.acl.found': true,
  });
  const acl = { resourceType: AclResourceType.TOPIC, resourcePatternType: AclPatternType.LITERAL, principal: 'User:*', host: '*' };
  const denial = { ...acl, operation: AclOperation.ALL, permissionType: AclPermission.DENY };
  await connection.send(createAclsApi, { creations: ['a', 'c'].map((resourceName) => ({ ...denial, resourceName })) });
  faults.inject({ api: 'Produce', error: 'INVALID_RECORD' });
  expect(errorsIn(await connection.send(apis.produce, produced(['a', 'b'], 'x')))).toEqual([
    'TOPIC_AUTHORIZATION_FAILED',
    'INVALID_RECORD',
  ]);
  // The permission for the cluster is enough to create c.
  faults.inject({ api: 'CreateTopics', topic: 'd', error: 'POLICY_VIOLATION' });
  const { topics } = await connection.send(apis.createTopics, newTopics('c', 'd'));
  expect(topics.map(({ name, errorCode }) => `${name} ${errorName(errorCode)}`)).toEqual(['c NONE', 'd POLICY_VIOLATION']);
});

test('repeats the chaos of a seed, whatever other clients do', async () => {
  const { faults, connect, produced } = await start();
  const run = async (seed, clients) => {
    const chaos = faults.chaos({ seed, rate: 0.5 });
    for (const clientId of Array.from({ length: 15 }, () => clients).flat()) {
      const connection = await connect(clientId);
      await connection.send(apis.produce, produced(['a'], 'x')).catch(() => {});
      connection.close();
    }
    expect(chaos.report()).toContain(`chaos with seed ${seed}\n  Produce #1 of one for a: dropResponse`);
    return chaos.events.filter(({ clientId }) => clientId === 'one');
  };
  const events = await run(1, ['one']);
  expect(await run(1, ['one', 'two'])).toEqual(events);
  expect(await run(2, ['one'])).not.toEqual(events);
});

test('chaos evicts a member whose client joins again as a new one', async () => {
  const { faults, connection } = await start({ 'offsets.topic.num.partitions': 1 });
  const chaos = faults.chaos({ seed: 1, rate: 0 });
  await connection.send(apis.findCoordinator, { coordinatorKeys: ['g'] });
  const protocols = [{ name: 'range', metadata: new Uint8Array(0) }];
  const request = { groupId: 'g', sessionTimeoutMs: HOUR_MS / 2, rebalanceTimeoutMs: HOUR_MS, protocolType: 'test', protocols };
  const join = async (memberId = '') => {
    const response = await connection.send(apis.joinGroup, { ...request, memberId });
    return response.errorCode === 0 ? response.members.length : join(response.memberId);
  };
  expect([await join(), await join()]).toEqual([1, 1]);
  expect(chaos.events).toMatchObject([{ api: 'JoinGroup', fault: 'evictMember' }]);
});

test('rejects what could never work', async () => {
  const { broker, faults } = await start();
  for (const [rule, message] of [
    [{ api: 'Prodcue', delayMs: 1 }, "api='Prodcue' is not supported. Did you mean 'Produce'?"],
    [{ api: 'Produce', error: 'NOT_ENOUGH_REPLICA' }, "Did you mean 'NOT_ENOUGH_REPLICAS'?"],
    [{ api: 'Produce', error: 'NONE' }, "error='NONE' is not supported"],
    [{ api: 'Produce', delay: 1 }, "Did you mean 'delayMs'?"],
    [{ api: 'Produce', dropResponse: false }, 'the rule has no effect'],
    [{ api: 'Produce', dropResponse: true, error: 'INVALID_RECORD' }, 'error and dropResponse exclude each other'],
    [{ api: 'Produce', delayMs: 1, times: 0 }, 'times=0: expected a whole number'],
    [{ api: 'Produce', delayMs: 1, topic: /a/ }, 'topic=a RegExp: expected a string'],
    [{ api: 'Fetch', delayMs: 1, groupId: 'g' }, 'Fetch requests cannot be selected by groupId'],
  ])
    expect(() => faults.inject(rule)).toThrow(message);
  expect(() => faults.chaos({})).toThrow('seed=undefined');
  expect(() => faults.chaos({ seed: 1, rate: 10 })).toThrow('rate=10');
  await expect(faults.moveLeader({ topic: 'a' })).rejects.toThrow('a-0 has only one replica');
  await expect(faults.rebalance({ groupId: 'g', timeoutMs: 0 })).rejects.toThrow('group g has no members');
  await expect(faults.timeOutTransaction({ transactionalId: 'x', timeoutMs: 0 })).rejects.toThrow('x has no open transaction');
  await expect(broker.readRecords({ topic: 'c' })).rejects.toThrow('topic c does not exist');
});
