/** Exactly-once processing with our clients, in both versions of transactions, on any Kafka broker. */
import { Admin } from '@millrace/admin';
import { Consumer, type ConsumerOptions } from '@millrace/consumer';
import { Producer, TransactionError, type ProducerOptions, type Transaction } from '@millrace/producer';
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from 'vitest';
import { allowLoggedErrors } from '../settings/logged-errors.js';
import type { BrokerOfSuite } from './our-clients-suite.js';

/** Registers the tests inside a `describe`. Calls `start` once before them. */
export function testTransactions(start: () => Promise<BrokerOfSuite>): void {
  let bootstrapServers = '';
  let broker: BrokerOfSuite | null = null;
  let admin: Admin;
  const opened: (Producer | Consumer)[] = [];

  beforeAll(async () => {
    broker = await start();
    ({ bootstrapServers } = broker);
    admin = new Admin({ bootstrapServers });
  });

  afterEach(async () => {
    await Promise.all(opened.splice(0).map((client) => client.close()));
  });

  afterAll(async () => {
    await admin.close();
    await broker?.stop();
  });

  function producer(transactionalId: string, options: Partial<ProducerOptions> = {}): Producer {
    const made = new Producer({ bootstrapServers, transactionalId, lingerMs: 0, ...options });
    opened.push(made);
    return made;
  }

  function consumer(options: Partial<ConsumerOptions> = {}): Consumer {
    const made = new Consumer({
      bootstrapServers,
      autoOffsetReset: 'earliest',
      enableAutoCommit: false,
      isolationLevel: 'read_committed',
      heartbeatIntervalMs: 100,
      ...options,
    });
    opened.push(made);
    return made;
  }

  async function createTopic(topic: string, partitions = 1): Promise<void> {
    const [created] = await admin.createTopics([{ topic, partitions, replicationFactor: 1 }]);
    expect(created?.error).toBeNull();
  }

  /** The values that `read_committed` returns before the end of the topic. Waits until the markers of ended transactions are there. */
  async function committedValues(topic: string): Promise<string[]> {
    const reader = consumer();
    const partitions = await reader.partitionsFor(topic);
    reader.assign(partitions);
    const ends = await admin.listOffsets(partitions.map((partition) => ({ ...partition, at: 'latest' })));
    const values: string[] = [];
    for (const end of ends)
      while ((await reader.position(end)) < end.offset)
        for (const record of await reader.poll({ timeoutMs: 100 })) values.push(record.valueText!);
    return values.toSorted((left, right) => Number(left) - Number(right));
  }

  describe.each([2, 1])('transaction.version=%i', (version) => {
    const named = (name: string): string => `${name}-v${version}`;

    beforeAll(async () => {
      const type = version === 1 ? 'safe-downgrade' : 'upgrade';
      expect(await admin.updateFeatures([{ feature: 'transaction.version', level: version, type }])).toMatchObject([{ error: null }]);
      const isFinalized = async (): Promise<void> => {
        const probe = new Admin({ bootstrapServers });
        const { finalized } = await probe.describeFeatures();
        await probe.close();
        expect(finalized.get('transaction.version')?.max).toBe(version);
      };
      await vi.waitFor(isFinalized, { timeout: 300_000 });
    });

    test('shows the records of committed transactions only', async () => {
      const topic = named('visible');
      await createTopic(topic, 3);
      const writer = producer(topic);
      for (let round = 0; round < 10; round++) {
        const txn = await writer.beginTransaction();
        for (let partition = 0; partition < 3; partition++) void txn.send({ topic, partition, value: String(round * 3 + partition) });
        await (round % 2 === 0 ? txn.commit() : txn.abort());
      }
      await expect(
        writer.transaction(async (txn) => {
          await txn.send({ topic, value: '99' });
          throw new Error('changed my mind');
        }),
      ).rejects.toThrow('changed my mind');
      expect(await writer.transaction((txn) => txn.sendBatch(topic, [{ value: '100' }, { value: '101' }]))).toHaveLength(2);
      const kept = Array.from({ length: 30 }, (_, index) => index).filter((index) => Math.floor(index / 3) % 2 === 0);
      expect(await committedValues(topic)).toEqual([...kept, 100, 101].map(String));
    });

    test('consumes, processes and produces exactly once, with aborts and a rebalance', async () => {
      const source = named('source');
      const target = named('target');
      await createTopic(source, 4);
      await createTopic(target, 2);
      const filler = new Producer({ bootstrapServers });
      opened.push(filler);
      await filler.sendBatch(
        source,
        Array.from({ length: 400 }, (_, index) => ({ partition: index % 4, value: String(index) })),
      );
      let processed = 0;
      const work = async (name: string): Promise<void> => {
        const reader = consumer({ groupId: source, maxPollRecords: 15 });
        const writer = producer(`${source}-${name}`);
        reader.subscribe(source);
        for (let round = 0; processed < 400; round++) {
          const records = await reader.poll({ timeoutMs: 100 });
          if (records.isEmpty) continue;
          try {
            await writer.transaction(async (txn) => {
              for (const record of records) void txn.send({ topic: target, key: record.valueText, value: record.valueText });
              await txn.sendOffsets(reader);
              if (round % 3 === 1) throw new Error('planned');
            });
            processed += records.count;
          } catch (error) {
            // After a rebalance the partitions, and these records, belong to the other consumer.
            if ((error as Error).message !== 'planned') expect(error).toMatchObject({ isFatal: false });
            reader.rewind(records);
          }
        }
        await reader.close();
      };
      await Promise.all([work('a'), work('b')]);
      expect(await committedValues(target)).toEqual(Array.from({ length: 400 }, (_, index) => String(index)));
      const offsets = await admin.listConsumerGroupOffsets(source);
      expect(offsets.map(({ offset }) => offset)).toEqual([100, 100, 100, 100]);
    });

    test('fences an older producer with the same transactionalId', async () => {
      const topic = named('fenced');
      await createTopic(topic);
      const zombie = producer(topic);
      const stale = await zombie.beginTransaction();
      await stale.send({ topic, value: '1' });
      const successor = producer(topic);
      await successor.transaction((txn) => txn.send({ topic, value: '2' }));
      const failure = await stale.commit().catch((error: unknown) => error);
      expect(failure).toBeInstanceOf(TransactionError);
      expect(failure).toMatchObject({ name: 'PRODUCER_FENCED', isFatal: true });
      await expect(zombie.beginTransaction()).rejects.toMatchObject({ name: 'PRODUCER_FENCED' });
      await successor.transaction((txn) => txn.send({ topic, value: '3' }));
      expect(await committedValues(topic)).toEqual(['2', '3']);
    });

    test('lets an administrator see transactions and end them', async () => {
      const topic = named('administered');
      await createTopic(topic);
      const [fenced, hanging] = [producer(topic), producer(`${topic}-2`)];
      const open = await Promise.all([fenced, hanging].map((writer) => writer.beginTransaction()));
      for (const txn of open) await txn.send({ topic, value: '1' });
      const listed = await admin.listTransactions({ states: ['Ongoing'], transactionalIdPattern: `${topic}.*` });
      expect(listed.map(({ transactionalId }) => transactionalId).toSorted()).toEqual([topic, `${topic}-2`]);
      expect(await admin.describeTransactions([topic, 'nobody'])).toMatchObject([
        { error: null, state: 'Ongoing', timeoutMs: 60_000, partitions: [{ topic, partition: 0 }] },
        { error: { name: 'TRANSACTIONAL_ID_NOT_FOUND' } },
      ]);
      await admin.fenceProducer(topic);
      await expect(open[0]!.commit()).rejects.toMatchObject({ isFatal: true });
      const [described] = await admin.describeProducers([{ topic, partition: 0 }]);
      const left = described!.activeProducers.filter(({ currentTransactionStartOffset }) => currentTransactionStartOffset >= 0);
      expect(left).toHaveLength(1);
      await admin.abortTransaction({ topic, partition: 0, ...left[0]!, coordinatorEpoch: 0 });
      expect(await committedValues(topic)).toEqual([]);
    });

    test('refuses offsets of a consumer that has left its generation', async () => {
      const topic = named('generations');
      await createTopic(topic);
      const reader = consumer({ groupId: topic });
      reader.subscribe(topic);
      while (reader.assignment().length === 0) await reader.poll({ timeoutMs: 100 });
      const former = reader.groupMetadata();
      const writer = producer(topic);
      const offsets = [{ topic, partition: 0, offset: 7 }];
      const outdated = { ...former, groupId: topic, generation: former.generation - 1 };
      await expect(writer.transaction((txn) => txn.sendOffsets(outdated, offsets))).rejects.toMatchObject({
        name: 'ILLEGAL_GENERATION',
        isFatal: false,
      });
      await writer.transaction((txn) => txn.sendOffsets(reader, offsets));
      expect(await reader.committed(offsets)).toMatchObject([{ offset: 7 }]);
    });

    test('refuses to commit a transaction that took longer than transactionTimeoutMs', async () => {
      const topic = named('late');
      await createTopic(topic);
      const at = { topic, partition: 0 };
      const isOver = async (): Promise<boolean> => {
        const [state] = await admin.describeProducers([at]);
        return state?.activeProducers.every(({ currentTransactionStartOffset }) => currentTransactionStartOffset === -1) === true;
      };
      const begin = async (writer: Producer): Promise<Transaction> => {
        const txn = await writer.beginTransaction();
        await txn.send({ topic, value: '1' });
        await expect.poll(isOver).toBe(true);
        return txn;
      };
      // Long enough to write the record.
      const transactionTimeoutMs = 2_000;
      const committing = producer(topic, { transactionTimeoutMs });
      const name = version === 1 ? 'PRODUCER_FENCED' : 'INVALID_TXN_STATE';
      await expect((await begin(committing)).commit()).rejects.toMatchObject({ name, isFatal: true });
      const aborting = producer(`${topic}-2`, { transactionTimeoutMs });
      const late = await begin(aborting);
      if (version === 1) await expect(late.abort()).rejects.toMatchObject({ name, isFatal: true });
      else {
        await late.abort();
        await aborting.transaction((txn) => txn.send({ topic, value: '2' }));
      }
      expect(await committedValues(topic)).toEqual(version === 1 ? [] : ['2']);
    });

    test('lets a run continue after its transaction has expired, but only in version 2', async () => {
      const [input, output] = [named('expiring-in'), named('expiring-out')];
      for (const topic of [input, output]) await createTopic(topic);
      await producer(input).transaction((txn) => txn.send({ topic: input, value: '1' }));
      const reader = consumer({ groupId: input });
      reader.subscribe(input);
      let calls = 0;
      const running = reader.run({
        transaction: producer(output, { transactionTimeoutMs: 5_000 }),
        retries: 0,
        stopAtEnd: true,
        eachMessage: async ({ message, transaction }) => {
          await transaction.send({ topic: output, value: message.value });
          if (++calls === 1) await expect.poll(async () => (await admin.describeTransactions([output]))[0]?.state).toBe('CompleteAbort');
        },
      });
      if (version === 1) allowLoggedErrors('a record could not be processed');
      expect(await running.catch(({ name }) => name)).toBe(version === 1 ? 'PRODUCER_FENCED' : undefined);
      expect(await committedValues(output)).toEqual(version === 1 ? [] : ['1']);
    });
  });
}
