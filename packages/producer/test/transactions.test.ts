import { batchProducerEpoch, ErrorCode, errorName, isTransactional } from '@millrace/protocol/internal';
import { expect, test } from 'vitest';
import { TransactionError } from '../src/index.js';
import { TransactionWorld, type Trouble } from './transaction-world.js';

const group = { groupId: 'g', memberId: 'm', generation: 3 };
const offset = (at: number) => [{ topic: 's', partition: 0, offset: at }];

test.each([
  [
    1,
    [
      'InitProducerId v5 id=-1',
      'AddPartitionsToTxn v3 0,1',
      'AddOffsetsToTxn v4 g',
      'TxnOffsetCommit v4 g m/3',
      'EndTxn v4 commit',
      'AddPartitionsToTxn v3 0',
      'EndTxn v4 abort',
    ],
    11,
    [0, 0],
  ],
  [2, ['InitProducerId v5 id=-1', 'TxnOffsetCommit v5 g m/3', 'EndTxn v5 commit', 'EndTxn v5 abort'], 13, [0, 1]],
] as const)('version %i of transactions', async (version, calls, produceVersion, epochs) => {
  const world = new TransactionWorld(1, version, 2);
  const seen: { epoch: number; isTransactional: boolean }[] = [];
  world.fault = (bytes) => {
    seen.push({ epoch: batchProducerEpoch(bytes, 0), isTransactional: isTransactional(bytes, 0) });
    return undefined;
  };
  const producer = world.transactional();
  await world.run(async () => {
    await producer.transaction(async (txn) => {
      await Promise.all([0, 1].map((partition) => txn.send({ topic: 't', partition, value: 'a' })));
      await txn.sendOffsets(group, offset(5));
    });
    const txn = await producer.beginTransaction();
    await txn.send({ topic: 't', partition: 0, value: 'b' });
    await txn.abort();
    await producer.close();
  });
  expect(world.calls).toEqual(calls);
  expect(new Set(world.produceVersions)).toEqual(new Set([produceVersion]));
  expect(seen).toEqual([epochs[0], epochs[0], epochs[1]].map((epoch) => ({ epoch, isTransactional: true })));
  expect(world.offsets).toEqual([5]);
});

test('asks the coordinator for nothing if the transaction is empty', async () => {
  const world = new TransactionWorld(2, 2);
  const producer = world.transactional();
  await world.run(async () => {
    expect(await producer.transaction(() => 'result')).toBe('result');
    await (await producer.beginTransaction()).abort();
  });
  expect(world.calls).toEqual(['InitProducerId v5 id=-1']);
});

/** As Kafka's TransactionManager sorts them. */
test.each<[1 | 2, string, number, boolean, string?]>([
  [1, 'AddPartitionsToTxn', ErrorCode.TOPIC_AUTHORIZATION_FAILED, false],
  [1, 'AddPartitionsToTxn', ErrorCode.TRANSACTION_ABORTABLE, false],
  [1, 'AddPartitionsToTxn', ErrorCode.INVALID_TXN_STATE, true],
  [1, 'AddPartitionsToTxn', ErrorCode.INVALID_PRODUCER_ID_MAPPING, true],
  [1, 'AddPartitionsToTxn', ErrorCode.INVALID_PRODUCER_EPOCH, true, 'PRODUCER_FENCED'],
  [1, 'AddOffsetsToTxn', ErrorCode.GROUP_AUTHORIZATION_FAILED, false],
  [1, 'AddOffsetsToTxn', ErrorCode.PRODUCER_FENCED, true],
  [2, 'TxnOffsetCommit', ErrorCode.ILLEGAL_GENERATION, false],
  [2, 'TxnOffsetCommit', ErrorCode.UNKNOWN_MEMBER_ID, false],
  [2, 'TxnOffsetCommit', ErrorCode.FENCED_INSTANCE_ID, false],
  [2, 'TxnOffsetCommit', ErrorCode.STALE_MEMBER_EPOCH, false],
  [2, 'TxnOffsetCommit', ErrorCode.UNSUPPORTED_FOR_MESSAGE_FORMAT, true],
  [2, 'EndTxn', ErrorCode.TRANSACTION_ABORTABLE, false],
  [2, 'EndTxn', ErrorCode.UNKNOWN_PRODUCER_ID, false],
  [2, 'EndTxn', ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED, true],
  [2, 'Produce', ErrorCode.INVALID_PRODUCER_EPOCH, false],
  [2, 'Produce', ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, false],
  [2, 'Produce', ErrorCode.INVALID_TXN_STATE, false],
  [2, 'Produce', ErrorCode.TRANSACTION_ABORTABLE, false],
  [2, 'Produce', ErrorCode.TOPIC_AUTHORIZATION_FAILED, false],
  [2, 'Produce', ErrorCode.PRODUCER_FENCED, true],
  [2, 'Produce', ErrorCode.CLUSTER_AUTHORIZATION_FAILED, true],
])('version %i: %s fails with code %i, fatal: %s', async (version, name, code, isFatal, reported = errorName(code)) => {
  const world = new TransactionWorld(3, version);
  if (name === 'Produce') world.fault = () => code;
  else world.trouble[name] = [code];
  const producer = world.transactional();
  await world.run(async () => {
    const failure = await producer
      .transaction((txn) => {
        void txn.send({ topic: 't', value: 'lost' });
        void txn.sendOffsets(group, offset(1));
      })
      .catch((error: unknown) => error);
    expect(failure).toBeInstanceOf(TransactionError);
    expect(failure).toMatchObject({ name: reported, isFatal });
    expect((failure as Error).message).toMatch(isFatal ? /; close this producer$/ : /; the transaction can only be aborted$/);
    world.fault = () => undefined;
    world.calls.length = 0;
    const next = producer.transaction((txn) => txn.send({ topic: 't', value: 'next' }));
    if (isFatal) await expect(next).rejects.toMatchObject({ name: reported });
    else expect(await next).toMatchObject({ topic: 't' });
    expect(producer.bufferedBytes).toBe(0);
    await producer.close();
  });
  expect(world.offsets).toEqual([]);
});

test.each<[1 | 2, Trouble[]]>([
  [1, ['lost response']],
  [2, ['lost response', 'lost request']],
  [2, [ErrorCode.NOT_COORDINATOR, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, ErrorCode.CONCURRENT_TRANSACTIONS]],
])('version %i: repeats requests after %j', async (version, trouble) => {
  const world = new TransactionWorld(4, version);
  for (const name of ['InitProducerId', 'AddPartitionsToTxn', 'AddOffsetsToTxn', 'TxnOffsetCommit', 'EndTxn'])
    world.trouble[name] = [...trouble];
  const producer = world.transactional();
  await world.run(async () => {
    for (const value of ['a', 'b'])
      await producer.transaction(async (txn) => {
        await txn.send({ topic: 't', value });
        await txn.sendOffsets(group, offset(value === 'a' ? 1 : 2));
      });
  });
  expect(world.logs[0]!.values).toEqual(['a', 'b']);
  expect(new Set(world.offsets)).toEqual(new Set([1, 2]));
});

test('lets a commit without a response be repeated, and begins nothing before its outcome is known', async () => {
  const world = new TransactionWorld(5, 2);
  const producer = world.transactional({ maxBlockMs: 1_000 });
  await world.run(async () => {
    const txn = await producer.beginTransaction();
    await txn.send({ topic: 't', value: 'a' });
    world.trouble['EndTxn'] = Array.from({ length: 100 }, () => 'lost response');
    const failure = await txn.commit().catch((error: unknown) => error);
    expect(failure).toMatchObject({ isFatal: true });
    expect((failure as Error).message).toMatch(/^the outcome of the commit is not known: .*; call commit again, or close this producer$/);
    await expect(txn.abort()).rejects.toBe(failure);
    await expect(producer.beginTransaction()).rejects.toBe(failure);
    world.trouble['EndTxn'] = [];
    await txn.commit();
    expect(txn.isOpen).toBe(false);
    await producer.transaction((next) => next.send({ topic: 't', value: 'b' }));
  });
  expect(world.logs[0]!.values).toEqual(['a', 'b']);
});

test('rejects the records without an outcome when their transaction is aborted', async () => {
  const world = new TransactionWorld(6, 1);
  const reported: unknown[] = [];
  const producer = world.transactional({ lingerMs: 1_000, batchSize: 200, onError: (error) => reported.push(error) });
  await world.run(async () => {
    const txn = await producer.beginTransaction();
    const sent = ['x', 'y'].map((letter) => txn.send({ topic: 't', value: letter.repeat(150) }));
    const unknown = txn.send({ topic: 'nowhere', value: 'z' });
    world.beforeResponse = () => new Promise((resolve) => world.simulation.after(100, resolve));
    while (world.requests === 0) await new Promise<void>((resolve) => world.simulation.after(1, resolve));
    const aborted = txn.abort();
    void txn.send({ topic: 't', value: 'late' });
    for (const record of [...sent, unknown])
      await expect(record).rejects.toThrow('the record was not written, because its transaction was aborted');
    await aborted;
    world.beforeResponse = () => Promise.resolve();
    await producer.transaction((next) => next.send({ topic: 't', value: 'kept' }));
    await producer.close();
  });
  expect(world.logs[0]!.values.at(-1)).toBe('kept');
  expect(world.calls.filter((call) => call.startsWith('EndTxn'))).toEqual(['EndTxn v4 abort', 'EndTxn v4 commit']);
  expect(reported).toEqual([]);
});

test('goes on in a new epoch after a record failed, in version 1 with InitProducerId', async () => {
  const world = new TransactionWorld(7, 1);
  const producer = world.transactional({ batchSize: 1 });
  await world.run(async () => {
    world.fault = (bytes) => (bytes.length > 100 ? ErrorCode.INVALID_RECORD : undefined);
    const failure = await producer
      .transaction((txn) => {
        for (const value of ['a', 'b'.repeat(100), 'c', 'd']) void txn.send({ topic: 't', value });
      })
      .catch((error: unknown) => error);
    expect(failure).toMatchObject({ name: 'INVALID_RECORD', isFatal: false });
    await producer.transaction((txn) => txn.sendBatch('t', [{ value: 'e' }, { value: 'f' }]));
  });
  expect(world.calls.slice(-4)).toEqual(['EndTxn v4 abort', 'InitProducerId v5 id=7', 'AddPartitionsToTxn v3 0', 'EndTxn v4 commit']);
  expect(world.logs[0]!.values.slice(-2)).toEqual(['e', 'f']);
});

test('uses version 2 from the first transaction after the cluster has it, in a new epoch', async () => {
  const world = new TransactionWorld(8, 1);
  const producer = world.transactional();
  await world.run(async () => {
    await producer.transaction((txn) => txn.send({ topic: 't', value: 'a' }));
    world.setVersion(2);
    // The client sees the new level when it connects again.
    world.trouble['EndTxn'] = ['lost response'];
    await producer.transaction((txn) => txn.send({ topic: 't', value: 'b' }));
    await producer.transaction((txn) => txn.send({ topic: 't', value: 'c' }));
  });
  expect(world.calls.slice(-5)).toEqual([
    'AddPartitionsToTxn v3 0',
    'EndTxn v4 commit',
    'EndTxn v4 commit',
    'InitProducerId v5 id=7',
    'EndTxn v5 commit',
  ]);
  expect(world.logs[0]!.values).toEqual(['a', 'b', 'c']);
});

test('a wrong argument prevents the commit, even if nobody awaits the call', async () => {
  const world = new TransactionWorld(9, 2);
  const producer = world.transactional();
  await world.run(async () => {
    const wrong: ((txn: Awaited<ReturnType<typeof producer.beginTransaction>>) => unknown)[] = [
      (txn) => txn.send({ topic: 't', value: undefined as never }),
      (txn) => txn.sendBatch('', []),
      (txn) => txn.sendOffsets({ groupId: 'g' }),
      (txn) => txn.sendOffsets({ groupId: '' }, []),
      (txn) => txn.sendOffsets(group, [...offset(1), ...offset(2)]),
      (txn) => txn.sendOffsets(group, offset(-1)),
      (txn) => txn.sendOffsets(undefined as never),
      (txn) => txn.sendOffsets(group, [null as never]),
      (txn) => txn.sendOffsets(group, [{ ...offset(1)[0]!, metadata: 5 as never }]),
      (txn) => txn.sendOffsets({ ...group, memberId: 5 as never }, offset(1)),
      (txn) => txn.sendOffsets({ ...group, generation: '3' as never }, offset(1)),
    ];
    for (const call of wrong)
      await expect(producer.transaction((txn) => void call(txn))).rejects.toThrow(
        /^send.*expected.*; the transaction can only be aborted$|two offsets/,
      );
    await producer.transaction((txn) => txn.send({ topic: 't', value: 'right' }));
  });
  expect(world.logs[0]!.values).toEqual(['right']);
});

test('says what to call when records and transactions do not fit together', async () => {
  const world = new TransactionWorld(10, 2);
  const reported: string[] = [];
  const producer = world.transactional({ onError: (error) => reported.push(error.message) });
  const plain = world.producer();
  await world.run(async () => {
    await expect(producer.send({ topic: 't', value: 'x' })).rejects.toThrow(
      'records need a transaction: producer.transaction((txn) => txn.send(…))',
    );
    await expect(plain.beginTransaction()).rejects.toThrow('the option transactionalId is required');
    await expect(producer.transaction(undefined as never)).rejects.toThrow('expected a function such as');
    const txn = await producer.beginTransaction();
    await expect(producer.beginTransaction()).rejects.toThrow('the previous transaction is still open');
    await txn.commit();
    await expect(txn.commit()).rejects.toThrow('the transaction has ended');
    void txn.send({ topic: 't', value: 'late' });
    await producer.flush();
    await new Promise<void>((resolve) => world.simulation.after(1, resolve));
  });
  expect(reported).toEqual(['the transaction has ended']);
  expect(() => plain.close(5000 as never)).toThrow('close: expected an object of options such as { timeoutMs: 5000 }, got 5000');
  expect(() => world.transactional({ acks: 1 })).toThrow("transactionalId='tx': expected acks 'all'");
  expect(() => world.transactional({ transactionalId: '' })).toThrow("transactionalId='': expected a name");
});

test('close and the end of an `await using` abort an open transaction', async () => {
  const world = new TransactionWorld(11, 2);
  const producer = world.transactional();
  await world.run(async () => {
    const forgotten = await producer.beginTransaction();
    await forgotten.send({ topic: 't', value: 'a' });
    await forgotten[Symbol.asyncDispose]();
    await forgotten[Symbol.asyncDispose]();
    const txn = await producer.beginTransaction();
    await txn.send({ topic: 't', value: 'b' });
    await producer.close();
    expect(txn.isOpen).toBe(false);
    await expect(producer.beginTransaction()).rejects.toThrow('the producer is closed');
  });
  expect(world.calls.filter((call) => call.startsWith('EndTxn'))).toEqual(['EndTxn v5 abort', 'EndTxn v5 abort']);
});
