/** What each call on a transaction does in each of its states, and what the coordinator must learn. */
import { ErrorCode } from '@millrace/protocol';
import { initProducerIdApi } from '@millrace/protocol/messages/init-producer-id';
import { txnOffsetCommitApi } from '@millrace/protocol/messages/txn-offset-commit';
import { expect, test } from 'vitest';
import type { Producer, ProducerOptions, Transaction } from '../src/index.js';
import { TransactionWorld, type Trouble } from './transaction-world.js';

const group = { groupId: 'g', memberId: 'm', generation: 3 };
const offsets = [{ topic: 's', partition: 0, offset: 5 }];
const record = { topic: 't', partition: 0, value: 'a' };
const outage = (): Trouble[] => Array<Trouble>(100).fill('lost response');

interface Scene {
  world: TransactionWorld;
  producer: Producer;
  txn: Transaction;
  warnings: string[];
  wait: (ms: number) => Promise<void>;
}

function inTransaction(version: 1 | 2, story: (scene: Scene) => Promise<void>, options: Partial<ProducerOptions> = {}): Promise<void> {
  const world = new TransactionWorld(1, version, 2);
  const warnings: string[] = [];
  const logger = { debug() {}, info() {}, error() {}, warn: (message: string) => void warnings.push(message) };
  const producer = world.transactional({ maxBlockMs: 1_000, logger, ...options });
  const wait = (ms: number) => new Promise<void>((resolve) => world.simulation.after(ms, resolve));
  return world.run(async () => story({ world, producer, txn: await producer.beginTransaction(), warnings, wait }));
}

test('a lingering batch waits until the coordinator knows its partition', () =>
  inTransaction(
    1,
    async ({ world, txn, wait }) => {
      await txn.send(record);
      const added: boolean[] = [];
      world.fault = (_, partition) => void added.push(world.calls.includes(`AddPartitionsToTxn v3 ${partition}`));
      const due = txn.send(record);
      await wait(50);
      await Promise.all([due, txn.send({ ...record, partition: 1 })]);
      expect(added).toEqual([true, true]);
    },
    { lingerMs: 100 },
  ));

const calls: [string, (txn: Transaction) => Promise<unknown>][] = [
  ['send', (txn) => txn.send(record)],
  ['sendOffsets', (txn) => txn.sendOffsets(group, offsets)],
  ['commit', (txn) => txn.commit()],
  ['abort', (txn) => txn.abort()],
];

test.each(calls)('%s is refused after the end', (_, call) =>
  inTransaction(2, async ({ txn, world }) => {
    await txn.commit();
    await expect(call(txn)).rejects.toThrow('the transaction has ended');
    expect(world.calls).toEqual(['InitProducerId v5 id=-1']);
  }),
);

test.each(calls)('%s rejects with the fatal error that has ended the producer', (_, call) =>
  inTransaction(2, async ({ txn, world, producer }) => {
    world.trouble['TxnOffsetCommit'] = [ErrorCode.PRODUCER_FENCED];
    await expect(txn.sendOffsets(group, offsets)).rejects.toThrow("another producer with transactionalId='tx' has started");
    await expect(call(txn)).rejects.toMatchObject({ name: 'PRODUCER_FENCED', isFatal: true });
    expect(txn.isOpen).toBe(false);
    expect(JSON.stringify(await producer.health())).toContain('another producer');
  }),
);

test('nothing is added during the commit, and nothing is committed during the abort', () =>
  inTransaction(2, async ({ txn, producer, world }) => {
    await txn.send(record);
    const aborted = txn.abort();
    await expect(txn.commit()).rejects.toThrow('the transaction is being aborted');
    await expect(txn.send(record)).rejects.toThrow('its transaction was aborted');
    await aborted;
    const next = await producer.beginTransaction();
    await next.send(record);
    const committed = next.commit();
    await expect(next.abort()).rejects.toThrow('the transaction has ended');
    await committed;
    expect(world.calls.slice(1)).toEqual(['EndTxn v5 abort', 'EndTxn v5 commit']);
  }));

test.each<[string, (scene: Scene) => void]>([
  ['a record', ({ world }) => void (world.fault = () => ErrorCode.INVALID_RECORD)],
  ['the commit', ({ world }) => void (world.trouble['EndTxn'] = [ErrorCode.TRANSACTION_ABORTABLE])],
])('after the broker has refused %s, the transaction stays open for the abort', (_, refuse) =>
  inTransaction(2, async (scene) => {
    const { txn, world } = scene;
    refuse(scene);
    void txn.send(record);
    await expect(txn.commit()).rejects.toThrow('the transaction can only be aborted');
    expect(txn.isOpen).toBe(true);
    await expect(txn.sendOffsets(group, offsets)).rejects.toThrow('the transaction can only be aborted');
    await txn.abort();
    expect(world.calls.at(-1)).toBe('EndTxn v5 abort');
  }),
);

test('offsets that wait behind refused ones are not sent, and the first failure is kept', () =>
  inTransaction(2, async ({ txn, world }) => {
    world.trouble['TxnOffsetCommit'] = [ErrorCode.ILLEGAL_GENERATION];
    const results = await Promise.allSettled([txn.sendOffsets(group, offsets), txn.sendOffsets(group, offsets)]);
    expect(results).toMatchObject([{ reason: { name: 'ILLEGAL_GENERATION' } }, { reason: { name: 'ILLEGAL_GENERATION' } }]);
    expect((results[0] as PromiseRejectedResult).reason.message).toMatch(/partition s-0: .* may belong to another consumer/);
    await expect(txn.sendOffsets(null as never)).rejects.toThrow(TypeError);
    await expect(txn.commit()).rejects.toMatchObject({ name: 'ILLEGAL_GENERATION' });
    expect(world.calls).toHaveLength(2);
  }));

test('a refused abort ends the producer', () =>
  inTransaction(2, async ({ txn, world, producer }) => {
    await txn.send(record);
    world.trouble['EndTxn'] = [ErrorCode.TRANSACTION_ABORTABLE];
    await expect(txn.abort()).rejects.toMatchObject({ isFatal: true });
    await expect(producer.beginTransaction()).rejects.toThrow('close this producer');
  }));

test('an abort without a response is logged, and repeated before the next transaction', () =>
  inTransaction(2, async ({ txn, world, producer, warnings }) => {
    await txn.send(record);
    world.trouble['EndTxn'] = outage();
    await txn[Symbol.asyncDispose]();
    expect(warnings.filter((warning) => warning.startsWith('the transaction could not be aborted'))).toHaveLength(1);
    world.trouble['EndTxn'] = [];
    world.calls.length = 0;
    await producer.transaction((next) => next.send(record));
    expect(world.calls).toEqual(['EndTxn v5 abort', 'EndTxn v5 commit']);
  }));

test('a commit without a response is not aborted when its scope ends', () =>
  inTransaction(2, async ({ txn, world, warnings }) => {
    await txn.send(record);
    world.trouble['EndTxn'] = outage();
    await expect(txn.commit()).rejects.toThrow('the outcome of the commit is not known');
    await txn[Symbol.asyncDispose]();
    expect(world.calls).not.toContain('EndTxn v5 abort');
    expect(warnings.join()).not.toContain('could not be aborted');
  }));

test.each<[string, Trouble[], boolean]>([
  ['got no response', outage(), true],
  ['was refused', [ErrorCode.TOPIC_AUTHORIZATION_FAILED], false],
])('if the request that adds the first partition %s, an abort goes to the coordinator: %s', (_, trouble, isSent) =>
  inTransaction(1, async ({ txn, world }) => {
    world.trouble['AddPartitionsToTxn'] = trouble;
    await expect(txn.send(record)).rejects.toThrow('the transaction can only be aborted');
    await txn.abort();
    expect(world.calls.includes('EndTxn v4 abort')).toBe(isSent);
  }),
);

test.each([
  [1, 'TxnOffsetCommit', ErrorCode.INVALID_PRODUCER_EPOCH, true],
  [2, 'TxnOffsetCommit', ErrorCode.INVALID_PRODUCER_EPOCH, false],
  [2, 'EndTxn', ErrorCode.INVALID_TXN_STATE, false],
] as const)('for a run, version %i takes an expiry at %s (code %i) as fatal: %s', (version, api, code, isFatal) =>
  inTransaction(version, async ({ txn, world, producer }) => {
    txn.supervise();
    world.trouble[api] = [code];
    await expect(txn.sendOffsets(group, offsets).then(() => txn.commit())).rejects.toMatchObject({ isFatal });
    if (isFatal) return;
    await txn.abort();
    await producer.beginTransaction();
    expect(world.calls.filter((call) => call.startsWith('InitProducerId'))).toEqual(['InitProducerId v5 id=-1']);
  }),
);

test('version 1 continues in a new epoch if the coordinator has not heard of the aborted transaction', () =>
  inTransaction(1, async ({ txn, world, producer }) => {
    world.trouble['AddPartitionsToTxn'] = Array<Trouble>(100).fill('lost request');
    await expect(txn.send(record)).rejects.toThrow('not done within 1000 ms');
    world.trouble['EndTxn'] = [ErrorCode.INVALID_TXN_STATE];
    await txn.abort();
    await producer.beginTransaction();
    expect(world.calls.slice(-2)).toEqual(['EndTxn v4 abort', 'InitProducerId v5 id=7']);
  }));

test('says that a transaction in the wrong state may have timed out', () =>
  inTransaction(2, async ({ txn, world }) => {
    await txn.send(record);
    world.trouble['EndTxn'] = [ErrorCode.INVALID_TXN_STATE];
    await expect(txn.commit()).rejects.toThrow('perhaps because it took longer than transactionTimeoutMs');
  }));

test.each<[string, unknown, unknown]>([
  ['expected a consumer or { groupId, memberId, generation }', 'g', offsets],
  ['expected a consumer or { groupId, memberId, generation }', null, offsets],
  ['expected a consumer or { groupId, memberId, generation }', { consumerGroupId: 'g' }, offsets],
  ['groupId: expected the name of a group', { groupId: '' }, offsets],
  ['groupId: expected the name of a group', { groupId: 5 }, offsets],
  ['memberId: expected a string', { groupId: 'g', memberId: 5 }, offsets],
  ['generation', { groupId: 'g', generation: -2 }, offsets],
  ['offsets: expected a list', group, undefined],
  ["partition 0 of topic 's' has two offsets", group, [...offsets, ...offsets]],
])('sendOffsets says: %s', (message, consumer, given) =>
  inTransaction(2, async ({ txn }) => {
    await expect(txn.sendOffsets(consumer as never, given as never)).rejects.toThrow(message);
  }),
);

test("sendOffsets takes a consumer's positions, and sends nothing without any", () =>
  inTransaction(2, async ({ txn, world }) => {
    await txn.sendOffsets(group, []);
    await txn.sendOffsets({ groupMetadata: () => group, consumedOffsets: () => offsets });
    await txn.commit();
    expect(world.calls.slice(1)).toEqual(['TxnOffsetCommit v5 g m/3', 'EndTxn v5 commit']);
    expect(world.offsets).toEqual([5]);
  }));

test('a broker from before Kafka 2.5 takes offsets only without a member, and gives no new epoch', async () => {
  const world = new TransactionWorld(1, 1);
  world.broker.maxVersions.set(txnOffsetCommitApi.key, 2).set(initProducerIdApi.key, 2);
  await world.run(async () => {
    const producer = world.transactional();
    await producer.transaction((txn) => txn.sendOffsets({ groupId: 'g' }, offsets));
    await expect(producer.transaction((txn) => txn.sendOffsets(group, offsets))).rejects.toThrow('cannot fence a consumer');
    const other = world.transactional();
    world.fault = () => ErrorCode.INVALID_RECORD;
    await expect(other.transaction((txn) => txn.send(record))).rejects.toMatchObject({ name: 'INVALID_RECORD' });
    await expect(other.beginTransaction()).rejects.toThrow('cannot continue after this failure');
  });
  expect(world.offsets).toEqual([5]);
});

test.each([
  ['NOT_COORDINATOR', 1],
  ['COORDINATOR_LOAD_IN_PROGRESS', 0],
] as const)('after %s, the coordinator is looked up %i more times', (name, lookups) =>
  inTransaction(2, async ({ txn, world }) => {
    await txn.send(record);
    world.trouble['EndTxn'] = [ErrorCode[name]];
    await txn.commit();
    expect(world.broker.seen.get('FindCoordinator')).toBe(1 + lookups);
  }),
);

test('asks a busy coordinator again within milliseconds, but not beyond maxBlockMs', () =>
  inTransaction(
    2,
    async ({ txn, world }) => {
      world.trouble['TxnOffsetCommit'] = Array<Trouble>(3).fill(ErrorCode.CONCURRENT_TRANSACTIONS);
      await txn.sendOffsets(group, offsets);
      world.trouble['TxnOffsetCommit'] = Array<Trouble>(100).fill(ErrorCode.CONCURRENT_TRANSACTIONS);
      await expect(txn.sendOffsets(group, offsets)).rejects.toThrow('can only be aborted');
    },
    { retryBackoffMs: 900, retryBackoffMaxMs: 900 },
  ));

test('refuses a second call that begins a transaction, and one on a closed producer', async () => {
  const world = new TransactionWorld(1, 2);
  await world.run(async () => {
    const producer = world.transactional();
    const first = producer.beginTransaction();
    await expect(producer.beginTransaction()).rejects.toThrow('another call is beginning a transaction');
    await (await first).abort();
    await producer.close();
    await expect(producer.beginTransaction()).rejects.toThrow('the producer is closed');
  });
});

test('a transaction that has failed adds no more partitions', () =>
  inTransaction(1, async ({ txn, world, wait }) => {
    await txn.send(record);
    world.calls.length = 0;
    world.trouble['TxnOffsetCommit'] = [ErrorCode.ILLEGAL_GENERATION];
    const outcomes = Promise.allSettled([txn.sendOffsets(group, offsets), txn.send({ ...record, partition: 1 })]);
    await wait(500);
    await txn.abort();
    expect(await outcomes).toMatchObject([{ status: 'rejected' }, { status: 'rejected' }]);
    expect(world.calls.map((call) => call.split(' ')[0])).toEqual(['AddOffsetsToTxn', 'TxnOffsetCommit', 'EndTxn']);
  }));

test.each(['commit', 'abort'] as const)('transaction returns the result of a function that calls %s itself', async (end) => {
  const world = new TransactionWorld(1, 2);
  const work = async (txn: Transaction): Promise<string> => {
    await txn.send(record);
    await txn[end]();
    return 'result';
  };
  expect(await world.run(() => world.transactional().transaction(work))).toBe('result');
  expect(world.calls.slice(1)).toEqual([`EndTxn v5 ${end}`]);
});

test('transaction rejects if its function ignores an error that has ended the producer', async () => {
  const world = new TransactionWorld(1, 2);
  world.fault = () => ErrorCode.PRODUCER_FENCED;
  const outcome = world.run(() => world.transactional().transaction((txn) => txn.send(record).catch(() => 'ignored')));
  await expect(outcome).rejects.toMatchObject({ name: 'PRODUCER_FENCED', isFatal: true });
});
