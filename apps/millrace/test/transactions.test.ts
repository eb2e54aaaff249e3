import { ErrorCode, KafkaError } from '@millrace/protocol';
import { describe, expect, test } from 'vitest';
import {
  abortTransaction,
  describeTransaction,
  findHanging,
  listTransactions,
  type AbortOptions,
  type HangingOptions,
} from '../src/tools/transactions.js';
import { fakeIo } from './fake-io.js';
import { brokerWith } from './test-cluster.js';

const at = { topic: 't', partition: 0, error: null };
const producer = {
  producerId: 7,
  producerEpoch: 1,
  coordinatorEpoch: -1,
  lastSequence: 4,
  lastTimestamp: 1_000,
  currentTransactionStartOffset: 30,
};
const transaction = {
  transactionalId: 'pay',
  coordinatorId: 1,
  error: null,
  producerId: 7,
  producerEpoch: 1,
  state: 'Ongoing',
  timeoutMs: 60_000,
  startTimeMs: 900,
  partitions: [{ topic: 't', partition: 0 }],
};

describe('kafka-transactions', () => {
  test("lists and describes in Kafka's columns", async () => {
    const admin = await brokerWith({ responses: { listTransactions: [transaction], describeTransactions: [transaction] } });
    const io = fakeIo({ nowMs: () => 1_000 });
    await listTransactions({ durationFilter: -1 }, admin, io);
    await describeTransaction({ transactionalId: 'pay' }, admin, io);
    expect(admin.calls[0]).toEqual(['listTransactions', {}]);
    const rows = io
      .printed()
      .split('\n')
      .map((line) => line.split('\t').map((cell) => cell.trim()));
    expect(rows[1]).toEqual(['pay', '1', '7', 'Ongoing', '']);
    expect(rows[3]).toEqual(['1', 'pay', '7', '1', 'Ongoing', '60000', '900', '100', 't-0', '']);
  });

  test('finds only transactions that their coordinator does not list', async () => {
    const find = async (partitions: { topic: string; partition: number }[], options: Partial<HangingOptions> = {}) => {
      const responses = {
        describeProducers: [{ ...at, activeProducers: [producer, { ...producer, producerId: 8, currentTransactionStartOffset: -1 }] }],
        listTransactions: [transaction],
        describeTransactions: [{ ...transaction, partitions }],
      };
      const io = fakeIo({ nowMs: () => 16 * 60_000 });
      await findHanging(
        { topic: 't', partition: 0, maxTransactionTimeout: 15, json: true, ...options },
        await brokerWith({ responses }),
        io,
      );
      return JSON.parse(io.printed()) as unknown[];
    };
    expect(await find([{ topic: 't', partition: 0 }])).toEqual([]);
    expect(await find([{ topic: 't', partition: 1 }])).toEqual([{ topic: 't', partition: 0, ...producer }]);
    expect(await find([], { maxTransactionTimeout: 16 })).toEqual([]);
    const none = { maxTransactionTimeout: 15 };
    await expect(findHanging(none, await brokerWith(), fakeIo())).rejects.toThrow('requires either --topic or --broker-id');
  });

  test.each<[AbortOptions, unknown]>([
    [
      { topic: 't', partition: 0, startOffset: 30 },
      { producerId: 7, producerEpoch: 1, coordinatorEpoch: 0 },
    ],
    [
      { topic: 't', partition: 0, producerId: 9, producerEpoch: 2, coordinatorEpoch: -1 },
      { producerId: 9, producerEpoch: 2, coordinatorEpoch: 0 },
    ],
    [{ topic: 't', partition: 0, startOffset: -1 }, 'Could not find any open transactions starting at offset -1 on partition t-0'],
    [{ topic: 't', partition: 0, producerId: 9 }, 'Missing required argument --producer-epoch'],
    [{ topic: 't', partition: 0 }, 'must be identified either with --start-offset'],
  ])('aborts with %j', async (options, expected) => {
    const admin = await brokerWith({
      responses: { describeProducers: [{ ...at, activeProducers: [producer] }], abortTransaction: undefined },
    });
    const aborted = abortTransaction(options, admin);
    if (typeof expected === 'string') await expect(aborted).rejects.toThrow(expected);
    else {
      await aborted;
      expect(admin.calls.at(-1)).toMatchObject(['abortTransaction', { topic: 't', partition: 0, ...(expected as object) }]);
    }
  });

  test('lists a transaction that the broker has', async () => {
    const admin = await brokerWith({ prepare: (setup) => setup.fenceProducer('pay') });
    const io = fakeIo();
    await listTransactions({ durationFilter: -1 }, admin, io);
    expect(io.printed().split('\n')[1].split(/\s+/)).toEqual(['pay', '1', '0', 'Empty', '']);
  });

  test('says why a transaction could not be described', async () => {
    const error = new KafkaError(ErrorCode.TRANSACTIONAL_ID_NOT_FOUND, 'unknown');
    const admin = await brokerWith({ responses: { describeTransactions: [{ ...transaction, error }] } });
    await expect(describeTransaction({ transactionalId: 'pay' }, admin, fakeIo())).rejects.toThrow(
      'Failed to describe transaction state of transactional-id `pay`: unknown',
    );
  });
});
