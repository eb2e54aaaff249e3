/** What `readRecords`, `waitForConsumed` and the disruptions of `faults` wait for, and what they say when it does not come. */
import { type BrokerConnection, openConnection } from '@millrace/network-client';
import { nodePlatform } from '@millrace/platform';
import { ErrorCode } from '@millrace/protocol';
import { endTxnApi } from '@millrace/protocol/messages/end-txn';
import { offsetCommitApi } from '@millrace/protocol/messages/offset-commit';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { startBroker } from '../../src/index.js';
import * as apis from '../apis.js';
import { batch } from '../story.js';

let broker: Awaited<ReturnType<typeof startBroker>>;
let connection: BrokerConnection;
const now = { timeoutMs: 0 };

beforeAll(async () => {
  const properties = {
    'offsets.topic.num.partitions': 1,
    'transaction.state.log.num.partitions': 1,
    'group.initial.rebalance.delay.ms': 0,
  };
  broker = await startBroker({ logLevel: 'error', properties });
  const limits = { requestTimeoutMs: 600_000, connectTimeoutMs: 60_000, maxInFlightRequests: 10, maxResponseBytes: 2 ** 20 };
  connection = await openConnection(broker, { platform: nodePlatform({ log: { level: 'silent' } }), clientId: 'app', ...limits });
  const topics = ['plain', 'transactional', 'cut'].map((name) => ({
    name,
    numPartitions: 1,
    replicationFactor: 1,
    assignments: [],
    configs: [],
  }));
  await connection.send(apis.createTopics, { topics, timeoutMs: 60_000 });
  for (const keyType of [0, 1])
    await accepted(async () => (await connection.send(apis.findCoordinator, { keyType, coordinatorKeys: ['x'] })).coordinators[0]!);
  await produce('plain', batch(['a', 'b']));
});

afterAll(async () => {
  connection.close();
  await broker.stop();
});

/** Sends again while a partition or a coordinator is loading. */
function accepted<Response extends { errorCode: number }>(send: () => Promise<Response>): Promise<Response> {
  const attempt = async (): Promise<Response> => {
    const response = await send();
    expect(response.errorCode).toBe(ErrorCode.NONE);
    return response;
  };
  return vi.waitFor(attempt, { timeout: 30_000 });
}

function produce(name: string, records: Uint8Array, transactionalId: string | null = null): Promise<unknown> {
  const request = { transactionalId, acks: -1, timeoutMs: 60_000, topicData: [{ name, partitionData: [{ index: 0, records }] }] };
  return accepted(async () => (await connection.sendVersion(apis.produce, request, 12)).responses[0]!.partitionResponses[0]!);
}

function commit(groupId: string, name: string, committedOffset: number): Promise<unknown> {
  const request = {
    groupId,
    memberId: '',
    generationIdOrMemberEpoch: -1,
    topics: [{ name, partitions: [{ partitionIndex: 0, committedOffset, committedMetadata: '' }] }],
  };
  return accepted(async () => (await connection.sendVersion(offsetCommitApi, request, 8)).topics[0]!.partitions[0]!);
}

const valuesOf = async (topic: string, count = 0): Promise<unknown[]> =>
  (await broker.readRecords({ topic, count })).map(({ valueText }) => valueText);

test.each<[string, () => Promise<unknown>]>([
  ['readRecords: topic missing does not exist', () => broker.readRecords({ topic: 'missing' })],
  ['timed out after 0 ms: topic missing does not exist', () => broker.readRecords({ topic: 'missing', count: 1, ...now })],
  ['topic plain has 2 of 3 records', () => broker.readRecords({ topic: 'plain', count: 3, ...now })],
  [
    'plain-0 has no committed offset and ends at 2; group new has 0 members',
    () => broker.waitForConsumed({ groupId: 'new', topic: 'plain', ...now }),
  ],
  ['group new has no members', () => broker.faults.rebalance({ groupId: 'new', ...now })],
  ['group new has no members', () => broker.faults.evictMember({ groupId: 'new', ...now })],
  ['clientId', () => broker.faults.evictMember({ groupId: 'new', clientId: 5 as never, ...now })],
  ['partition plain-1 does not exist', () => broker.faults.moveLeader({ topic: 'plain', partition: 1, ...now })],
  ['plain-0 has only one replica', () => broker.faults.moveLeader({ topic: 'plain' })],
  ['moveLeader: to', () => broker.faults.moveLeader({ topic: 'plain', to: -1 })],
  ['new has no open transaction', () => broker.faults.timeOutTransaction({ transactionalId: 'new', ...now })],
])('says: %s', async (message, call) => {
  await expect(call()).rejects.toThrow(message);
});

test('a group has consumed a topic when it has committed its last record', async () => {
  await commit('g', 'plain', 1);
  await expect(broker.waitForConsumed({ groupId: 'g', topic: 'plain', ...now })).rejects.toThrow(
    'is committed up to offset 1 and ends at 2',
  );
  await commit('g', 'plain', 2);
  await broker.waitForConsumed({ groupId: 'g', topic: 'plain', ...now });
});

test('reads from the start of the log, also within a batch', async () => {
  await produce('cut', batch(['a', 'b']));
  await connection.send(apis.deleteRecords, {
    topics: [{ name: 'cut', partitions: [{ partitionIndex: 0, offset: 1 }] }],
    timeoutMs: 60_000,
  });
  expect(await valuesOf('cut')).toEqual(['b']);
});

test('sees only committed transactions, and a group need not commit past markers and aborted records', async () => {
  const topic = 'transactional';
  const begin = async (transactionalId: string, value: string) => {
    const { producerId, producerEpoch } = await accepted(() =>
      connection.send(apis.initProducerId, { transactionalId, transactionTimeoutMs: 600_000 }),
    );
    await produce(topic, batch([value], { producerId, producerEpoch, baseSequence: 0, transactional: true }), transactionalId);
    return { transactionalId, producerId, producerEpoch };
  };
  const first = await begin('first', 'committed');
  await accepted(() => connection.send(endTxnApi, { ...first, committed: true }));
  expect(await valuesOf(topic)).toEqual(['committed']);
  await commit('t', topic, 1);
  await begin('second', 'aborted');
  await expect(broker.readRecords({ topic, count: 2, ...now })).rejects.toThrow(
    '1 of 2 records; transactional-0 has an open transaction from offset 2',
  );
  await expect(broker.waitForConsumed({ groupId: 't', topic, ...now })).rejects.toThrow('has an open transaction from offset 2');
  await broker.faults.timeOutTransaction({ transactionalId: 'second' });
  await broker.waitForConsumed({ groupId: 't', topic });
  expect(await valuesOf(topic)).toEqual(['committed']);
});

test('evicts the member of a client, and names the clients if there is no such one', async () => {
  const protocols = [{ name: 'range', metadata: new Uint8Array(0) }];
  const request = {
    groupId: 'joined',
    memberId: '',
    sessionTimeoutMs: 600_000,
    rebalanceTimeoutMs: 600_000,
    protocolType: 'test',
    protocols,
  };
  const { memberId, generationId } = await accepted(() => connection.sendVersion(apis.joinGroup, request, 3));
  await expect(broker.faults.evictMember({ groupId: 'joined', clientId: 'other', ...now })).rejects.toThrow(
    'has no client other, only app',
  );
  await broker.faults.evictMember({ groupId: 'joined', clientId: 'app' });
  const { errorCode } = await connection.send(apis.heartbeat, { groupId: 'joined', memberId, generationId });
  expect(errorCode).toBe(ErrorCode.UNKNOWN_MEMBER_ID);
});
