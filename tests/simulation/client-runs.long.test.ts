/** The life of `run` on a broker in virtual time: its end, what works after it, and the commits of its handlers. */
import { ErrorCode, KafkaError } from '@millrace/protocol';
import { describe, expect, test } from 'vitest';
import { knownBug } from '../settings/known-bug.js';
import { protocols } from './recipes/deployment.js';
import { expectLoggedErrors } from '../settings/logged-errors.js';
import { first, inScene, numbers, twenty, type Scene } from './run-scene.js';

expectLoggedErrors(/^a record could not be processed.* \(topic=t /);

describe.each(Object.entries(protocols))('with the %s protocol', (_name, protocol) => {
  test.each([true, false])('an ended run leaves its group, closes its connections and says so: enableAutoCommit=%s', (enableAutoCommit) =>
    inScene(protocol, async (scene) => {
      const consumer = scene.consumer({ enableAutoCommit });
      let connections = 0;
      consumer.on('connect', () => connections++);
      consumer.on('disconnect', () => connections--);
      expect(await scene.runUntil(consumer, 9)).toEqual(numbers(0, 10));
      await consumer.commit();
      expect((await consumer.health()).problems).toEqual(['the run has ended']);
      const endedMs = scene.simulation.timeMs;
      const next = scene.consumer();
      expect(await scene.runUntil(next, 14)).toEqual(numbers(10, 15));
      expect(scene.simulation.timeMs - endedMs).toBeLessThan(enableAutoCommit ? 3_000 : 9_000);
      await scene.wait(2_000);
      expect(connections).toBe(0);
      await consumer.commit();
      expect(await scene.committed()).toBe(15);
      expect(await scene.runUntil(consumer, 19)).toEqual(numbers(15, 20));
    }),
  );

  test.each([300_000, 4_000])('commit, seek, pause, position and poll work long after a run: maxPollIntervalMs=%i', (maxPollIntervalMs) =>
    inScene(protocol, async (scene) => {
      const consumer = scene.consumer({ enableAutoCommit: false, maxPollIntervalMs });
      const runAndWait = async (last: number): Promise<number[]> => {
        const offsets = await scene.runUntil(consumer, last);
        await scene.wait(7_000);
        return offsets;
      };
      await runAndWait(4);
      expect(await runAndWait(9)).toEqual(numbers(5, 10));
      await consumer.commit();
      expect([await scene.committed(), await consumer.position(first), consumer.assignment()]).toEqual([10, 10, [first]]);
      consumer.seekToBeginning();
      expect(await consumer.position(first)).toBe(0);
      expect(await runAndWait(2)).toEqual([0, 1, 2]);
      consumer.seek(first, 17);
      consumer.pause([first]);
      expect((await consumer.poll({ timeoutMs: 8_000 })).count).toBe(0);
      consumer.resume([first]);
      expect((await consumer.poll()).records.map(({ offset }) => offset)).toEqual([17, 18, 19]);
      expect((await consumer.health()).isHealthy).toBe(true);
    }),
  );

  test('a late commit of new offsets says why a group with other members refuses it', () =>
    inScene({ ...protocol, maxPollIntervalMs: 6_000 }, async (scene) => {
      const consumer = scene.consumer({ enableAutoCommit: false });
      await scene.runUntil(consumer, 9);
      void scene.consumer({ enableAutoCommit: false }).run({ eachMessage: () => {} });
      await scene.wait(12_000);
      await expect(consumer.commit()).rejects.toThrow("this consumer left group 'g' when its run ended");
    }));

  test('a late transaction does not commit its records without the offsets of the run', () =>
    inScene(protocol, async (scene) => {
      const consumer = scene.consumer({ enableAutoCommit: false });
      await scene.runUntil(consumer, 9);
      await scene.wait(305_000);
      const late = scene.kafka.producer({ transactionalId: 'p' }).transaction((txn) => txn.sendOffsets(consumer));
      await expect(late).rejects.toThrow('the transaction can only be aborted');
    }));

  test('a rebalance waits for uncommitted records only for stopTimeoutMs', () =>
    inScene(protocol, async (scene) => {
      const [consumer, next] = [scene.consumer({ enableAutoCommit: false }), scene.consumer()];
      for (const member of [consumer, next]) member.subscribe(['t', 'out']);
      await scene.runUntil(consumer, 9);
      const endedMs = scene.simulation.timeMs;
      expect(await scene.runUntil(next, 1)).toEqual([0, 1]);
      expect(scene.simulation.timeMs - endedMs).toBeLessThan(25_000);
    }));

  test.each([
    { options: {}, seeks: false, hasOffsets: false, stays: true },
    { options: { commitWaitMs: 5_000 }, seeks: false, hasOffsets: false, stays: false },
    { options: { commitWaitMs: 0 }, seeks: false, hasOffsets: true, stays: false },
    { options: {}, seeks: true, hasOffsets: false, stays: false },
    { options: {}, seeks: true, hasOffsets: true, stays: true },
    { options: { commitWaitMs: 60_000 }, seeks: true, hasOffsets: false, stays: true },
  ])('a stop with uncommitted records in a stable group of two: %j', ({ options, seeks, hasOffsets, stays }) =>
    inScene({ ...protocol, enableAutoCommit: false }, async (scene) => {
      if (hasOffsets) await scene.kafka.admin().alterConsumerGroupOffsets('g', [{ ...first, offset: 0 }]);
      let records = 0;
      const members = [0, 1].map(() => {
        const onAssigned = (): void => member.assignment().forEach((one) => member.seek(one, 0));
        const member = scene.consumer(seeks ? { rebalanceListener: { onAssigned } } : {});
        void member.run({ ...options, eachMessage: () => void records++ });
        return member;
      });
      await scene.wait(15_000);
      const owner = members.find((member) => member.assignment().length > 0)!;
      await owner.stop();
      records = 0;
      await scene.wait(stays ? 40_000 : 11_000);
      expect(records).toBe(stays ? 0 : 20);
      expect(scene.log.filter((line) => line.includes('commitWaitMs'))).toHaveLength(stays ? 1 : 0);
      if (!stays) return expect(owner.commit()).rejects.toThrow('raise commitWaitMs');
      await owner.commit();
      expect(await scene.committed()).toBe(20);
    }),
  );

  test('hands its partition on as soon as a late flush has committed', () =>
    inScene(protocol, async (scene) => {
      const consumer = scene.consumer({ enableAutoCommit: false });
      await scene.runUntil(consumer, 9);
      await scene.wait(60_000);
      const next = scene.runUntil(scene.consumer(), 19);
      await scene.wait(5_000);
      await consumer.commit();
      const committedMs = scene.simulation.timeMs;
      expect(await next).toEqual(numbers(10, 20));
      expect(scene.simulation.timeMs - committedMs).toBeLessThan(6_000);
    }));

  test.each([true, false])('the next run follows a reset of the offsets: enableAutoCommit=%s', (enableAutoCommit) =>
    inScene(protocol, async (scene) => {
      const consumer = scene.consumer({ enableAutoCommit });
      await scene.runUntil(consumer, 9);
      await consumer.commit();
      await scene.wait(6_000);
      await scene.kafka.admin().alterConsumerGroupOffsets('g', [{ ...first, offset: 2 }]);
      expect(await scene.runUntil(consumer, 12)).toEqual(numbers(2, 13));
    }),
  );

  test.each(['close', 'stop'] as const)('%s commits after a handler that outlasts maxPollIntervalMs', (method) =>
    inScene({ ...protocol, maxPollIntervalMs: 3_000 }, async (scene) => {
      const other = scene.consumer({}, 'out');
      void other.run({ eachMessage: () => {} });
      const consumer = scene.consumer();
      await consumer.run({
        eachMessage: async ({ message }) => {
          if (message.offset === 1) void consumer[method]();
          await scene.wait(10_000);
        },
      });
      expect(await scene.committed()).toBe(2);
    }),
  );

  test('a member leaves its group although the coordinator has moved', () =>
    inScene(protocol, async (scene) => {
      const consumer = scene.consumer({ enableAutoCommit: false });
      await scene.runUntil(consumer, 9);
      const api = 'groupProtocol' in protocol && protocol.groupProtocol === 'consumer' ? 'ConsumerGroupHeartbeat' : 'LeaveGroup';
      scene.broker.faults.inject({ api, error: 'NOT_COORDINATOR', times: 2 });
      await consumer.close();
      const closedMs = scene.simulation.timeMs;
      await scene.runUntil(scene.consumer(), 0);
      expect(scene.simulation.timeMs - closedMs).toBeLessThan(9_000);
    }));

  test('a handler that has lost its partition is fenced, although its member has got it back', () =>
    inScene(protocol, async (scene) => {
      const consumer = scene.consumer({ enableAutoCommit: false });
      const producer = scene.kafka.producer({ transactionalId: 'p' });
      const offsets = [{ ...first, offset: 1 }];
      const outcomes: string[] = [];
      let calls = 0;
      void consumer.run({
        eachBatch: async () => {
          if (++calls > 1) return consumer.commit([{ ...first, offset: 20 }]);
          await scene.broker.faults.evictMember({ groupId: 'g' });
          await scene.until(() => calls > 1);
          for (const commit of [
            () => consumer.commit(offsets),
            () => producer.transaction((txn) => txn.sendOffsets(consumer, offsets)),
            () => producer.transaction((txn) => txn.sendOffsets({ ...consumer.groupMetadata(), groupId: 'g' }, offsets)),
          ])
            outcomes.push(
              await commit().then(
                () => 'committed',
                (error: Error) => error.name,
              ),
            );
        },
      });
      await scene.until(() => outcomes.length === 3);
      expect(outcomes).toEqual([
        'ILLEGAL_GENERATION',
        'ILLEGAL_GENERATION',
        expect.stringMatching(/^(UNKNOWN_MEMBER_ID|ILLEGAL_GENERATION)$/),
      ]);
      expect(await scene.committed()).toBe(20);
    }));

  test.each(['commit', 'transaction'])('a %s of a handler that keeps its partition succeeds during rebalances', (kind) =>
    inScene(protocol, async (scene) => {
      const consumer = scene.consumer({ enableAutoCommit: false });
      const producer = scene.kafka.producer({ transactionalId: 'p' });
      scene.broker.faults.inject({ api: 'JoinGroup', delayMs: 1_500 });
      scene.broker.faults.inject({ api: 'AddOffsetsToTxn', delayMs: 300 });
      const done: number[] = [];
      const running = consumer.run({
        retries: 0,
        eachMessage: async ({ message: { offset } }) => {
          // A member for another topic changes the generation, and takes no partition.
          if (offset % 5 === 1) {
            const other = scene.consumer({}, 'out');
            void other.run({ eachMessage: () => {} });
          }
          await scene.wait(700);
          const offsets = [{ ...first, offset: offset + 1 }];
          await (kind === 'commit' ? consumer.commit(offsets) : producer.transaction((txn) => txn.sendOffsets(consumer, offsets)));
          done.push(offset);
          if (offset === 19) void consumer.stop();
        },
      });
      await running;
      expect(done).toEqual(numbers(0, 20));
      expect(scene.log.filter((line) => line.includes('WARN'))).toEqual([]);
    }),
  );
});

test('close commits a seek that came after the run', () =>
  inScene({}, async (scene) => {
    const consumer = scene.consumer();
    await scene.runUntil(consumer, 9);
    consumer.seek(first, 3);
    await consumer.close();
    expect(await scene.committed()).toBe(3);
  }));

test.each([1, 10])('commit() in a handler leaves out its record, which it may only have buffered: %i at once', (atOnce) =>
  inScene({}, async (scene) => {
    await scene.kafka.producer().sendBatch(
      'out',
      twenty.map((value) => ({ key: 'one', value })),
    );
    const consumer = scene.consumer({ enableAutoCommit: false }, 'out');
    const saved: number[] = [];
    const buffer: number[] = [];
    void consumer.run({
      recordsConcurrentlyProcessed: atOnce,
      eachMessage: async ({ message }) => {
        if (buffer.length === 6) {
          saved.push(...buffer.splice(0));
          await consumer.commit();
        }
        buffer.push(message.offset);
      },
    });
    await scene.until(() => buffer.includes(19));
    await scene.wait(2_000);
    await consumer.close();
    expect(saved).toEqual(numbers(0, 18));
    expect(await scene.committed('out')).toBe(18);
  }),
);

test('a handler that bypasses the transaction of its run is told to use it', () =>
  inScene({}, async (scene) => {
    const consumer = scene.consumer({ isolationLevel: 'read_committed' });
    const producer = scene.kafka.producer({ transactionalId: 'p' });
    const record = { topic: 'out', value: 'x' };
    const sending = consumer.run({ transaction: producer, retries: 0, eachMessage: () => producer.send(record) });
    await expect(sending).rejects.toThrow('a transaction is open, so use its send');
    void consumer.run({ transaction: producer, eachMessage: () => producer.transaction((nested) => nested.send(record)) });
    const startMs = scene.simulation.timeMs;
    await scene.until(() => scene.log.some((line) => line.includes('transactions cannot be nested')));
    expect(scene.simulation.timeMs - startMs).toBeLessThan(15_000);
  }));

test.each(['close', 'stop'] as const)('a handler can await %s, and its record is committed', (method) =>
  inScene({}, async (scene) => {
    const consumer = scene.consumer();
    let calledMs = 0;
    await consumer.run({
      eachMessage: async ({ message }) => {
        await scene.wait(10);
        calledMs = scene.simulation.timeMs;
        if (message.offset === 5) await consumer[method]();
      },
    });
    expect(scene.simulation.timeMs - calledMs).toBeLessThan(2_000);
    expect(await scene.committed()).toBe(6);
  }),
);

/** The handler of offset 0 starts work that it does not await. Returns whether the slow handler was still running after the end. */
async function endFromTimer(scene: Scene, method: 'close' | 'stop', slowOffset: number): Promise<boolean> {
  const consumer = scene.consumer();
  let isRunning = false;
  let ended!: Promise<boolean>;
  await consumer.run({
    eachMessage: async ({ message }) => {
      ended ??= scene.wait(1_000).then(() => consumer[method]().then(() => isRunning));
      isRunning = true;
      if (message.offset === slowOffset) await scene.wait(6_000);
      isRunning = false;
    },
  });
  return ended;
}

test.each(['close', 'stop'] as const)('%s from the timer of an earlier record waits for the handler', (method) =>
  inScene({}, async (scene) => expect(await endFromTimer(scene, method, 1)).toBe(false)),
);

knownBug('close from a timer of the running handler waits for that handler', 'the handler still runs', () =>
  inScene({}, async (scene) => expect(await endFromTimer(scene, 'close', 0), 'the handler still runs').toBe(false)),
);

test('a run waits for the one that is stopping', () =>
  inScene({}, async (scene) => {
    const consumer = scene.consumer();
    void consumer.run({ eachMessage: () => scene.wait(6_000) });
    await scene.wait(3_000);
    void consumer.stop();
    expect(await scene.runUntil(consumer, 3)).toEqual([1, 2, 3]);
  }));

test.each([false, true])('runs that are shorter than a join get their records: with transactions %s', (isTransactional) =>
  inScene({ isolationLevel: 'read_committed' }, async (scene) => {
    scene.broker.faults.inject({ api: 'SyncGroup', delayMs: 3_000 });
    const consumer = scene.consumer();
    const options = isTransactional ? { transaction: scene.kafka.producer({ transactionalId: 'p' }) } : {};
    const counts = [0, 0, 0, 0];
    for (const round of counts.keys()) {
      void scene.wait(2_000).then(() => consumer.stop());
      await consumer.run({ ...options, eachBatch: ({ messages }) => void (counts[round]! += messages.length) });
      await scene.kafka.producer().send({ topic: 't', value: 'more' });
      await scene.wait(8_000);
    }
    expect(counts).toEqual([0, 0, 22, 1]);
  }),
);

test.each([
  [3_000, false, 'committed'],
  [9_000, false, 'committed'],
  [3_000, true, 'ILLEGAL_GENERATION'],
])('a handler commits %i ms after the stop has abandoned it; with a run in between %s: %s', (lateMs, runsAgain, expected) =>
  inScene({ enableAutoCommit: false }, async (scene) => {
    const consumer = scene.consumer();
    let outcome = '';
    await consumer.run({
      eachMessage: async () => {
        void consumer.stop();
        await scene.wait(15_000 + lateMs);
        outcome = await consumer.commit([{ ...first, offset: 1 }]).then(
          () => 'committed',
          (error: Error) => error.name,
        );
      },
    });
    if (runsAgain) await scene.runUntil(consumer, 5);
    await scene.until(() => outcome !== '');
    expect([outcome, await scene.committed()]).toEqual([expected, runsAgain ? undefined : 1]);
  }),
);

test('health reports a partition while it is stuck in retries', () =>
  inScene({}, async (scene) => {
    const consumer = scene.consumer();
    let attempts = 0;
    void consumer.run({
      retries: 1_000,
      eachMessage: async ({ message }) => {
        if (message.offset === 3 && ++attempts < 7) throw new Error('no');
        await scene.wait(500);
      },
    });
    for (const [count, problems] of [
      [5, []],
      [6, ['t-0 is stuck at offset 3, which has failed 6 times']],
      [7, []],
    ] as const) {
      await scene.until(() => attempts === count);
      await scene.wait(1_000);
      expect((await consumer.health()).problems).toEqual(problems);
    }
  }));

test('warns once while an open transaction has offsets of the group', () =>
  inScene({}, async (scene) => {
    const open = await scene.kafka.producer({ transactionalId: 'p' }).beginTransaction();
    await open.sendOffsets({ groupId: 'g' }, [{ ...first, offset: 18 }]);
    const running = scene.runUntil(scene.consumer(), 19);
    await scene.wait(30_000);
    expect(scene.log.filter((line) => line.includes('WARN'))).toEqual([expect.stringMatching(/waits for an open transaction.*t-0/)]);
    await open.commit();
    expect(await running).toEqual([18, 19]);
  }));

test('a retry that is too large for all its headers keeps its attempts, and is logged', () =>
  inScene({}, async (scene) => {
    await scene.kafka.producer().send({ topic: 't', value: 'x'.repeat(1_000) });
    const consumer = scene.consumer();
    const attempts: number[] = [];
    await consumer.run({
      retryTopics: [{ topic: 'out', delayMs: 0 }],
      deadLetter: { topic: 'dead', producer: scene.kafka.producer({ maxRequestSize: 1_130 }) },
      eachMessage: ({ message, attempt }) => {
        if (message.value!.length < 1_000) return;
        if (attempts.push(attempt) === 1) throw new Error('no');
        void consumer.stop();
      },
    });
    expect(attempts).toEqual([1, 2]);
    expect(scene.log.join()).toContain('too large for its retry topic');
  }));

describe('the option transaction', () => {
  const committedOnly = { isolationLevel: 'read_committed' } as const;

  test('discards the results of a failed call, and commits past a dead letter of another producer', () =>
    inScene(committedOnly, async (scene) => {
      void scene.consumer().run({
        transaction: scene.kafka.producer({ transactionalId: 'p' }),
        retries: 1,
        deadLetter: { topic: 'dead', producer: scene.kafka.producer() },
        eachMessage: async ({ message, attempt, transaction }) => {
          await transaction.send({ topic: 'out', value: message.value });
          if (message.offset === 19 || (message.offset === 3 && attempt === 1)) throw new Error('no');
        },
      });
      await scene.broker.waitForConsumed({ groupId: 'g', topic: 't' });
      expect([await scene.values('out'), await scene.values('dead')]).toEqual([twenty.slice(0, 19), ['19']]);
    }));

  test('writes the original bytes of a record whose result is refused, although the producer has a serializer', () =>
    inScene(committedOnly, async (scene) => {
      await scene.kafka.admin().createTopics([{ topic: 'table', partitions: 1, configs: { 'cleanup.policy': 'compact' } }]);
      const valueSerializer = { serialize: (_topic: string, value: unknown) => Buffer.from(JSON.stringify(value)) };
      const producer = scene.kafka.producer({ transactionalId: 'p', valueSerializer });
      void scene.consumer().run({
        transaction: producer,
        retries: 1_000,
        deadLetter: { topic: 'dead', producer },
        eachMessage: ({ message: { offset }, transaction }) =>
          void transaction.send({ topic: 'table', key: offset === 0 ? null : `k${offset}`, value: [offset] }),
      });
      await scene.wait(10_000);
      expect([await scene.values('table'), await scene.values('dead')]).toEqual([twenty.slice(1).map((text) => `[${text}]`), ['0']]);
    }));

  test('retries a batch that has timed out with fewer records, and lets quick batches grow again', () =>
    inScene(committedOnly, async (scene) => {
      const sizes: number[] = [];
      void scene.consumer().run({
        transaction: scene.kafka.producer({ transactionalId: 'p', transactionTimeoutMs: 5_000 }),
        eachBatch: async ({ messages, transaction }) => {
          sizes.push(messages.length);
          for (const { value } of messages) {
            void transaction.send({ topic: 'out', value });
            if (sizes.length === 1) await scene.wait(1_000);
          }
        },
      });
      await scene.wait(30_000);
      expect([sizes, await scene.values('out')]).toEqual([[20, 2, 4, 8, 6], twenty]);
    }));

  test('names the remedy if even the transactions of one record expire', () =>
    inScene(committedOnly, async (scene) => {
      const running = scene.consumer().run({
        transaction: scene.kafka.producer({ transactionalId: 'p', transactionTimeoutMs: 5_000 }),
        eachBatch: ({ transaction }) => transaction.send({ topic: 'out', value: 'x' }).then(() => scene.wait(20_000)),
      });
      await expect(running).rejects.toThrow(/longer than transactionTimeoutMs=5000: raise it$/);
    }));

  test.each([
    ['a timeout of the handler itself', 1, () => Promise.reject(new KafkaError(ErrorCode.REQUEST_TIMED_OUT))],
    ['a missing partition', 1, (transaction) => transaction.send({ topic: 'out', partition: 7, value: 'x' })],
    ['the second timeout of a send', 2, (transaction) => transaction.send({ topic: 'refusing', value: 'x' })],
  ])('counts %s against its record', (_, expectedCalls, fail) =>
    inScene(committedOnly, async (scene) => {
      await scene.kafka.admin().createTopics([{ topic: 'refusing', partitions: 1 }]);
      scene.broker.faults.inject({ api: 'Produce', topic: 'refusing', error: 'NOT_ENOUGH_REPLICAS' });
      const producer = scene.kafka.producer({ transactionalId: 'p' });
      let calls = 0;
      void scene.consumer().run({
        transaction: producer,
        retries: 0,
        deadLetter: { topic: 'dead', producer },
        eachMessage: ({ message, transaction }) => message.offset === 3 && ++calls && fail(transaction),
      });
      await scene.wait(260_000);
      expect([calls, await scene.values('dead'), await scene.committed()]).toEqual([expectedCalls, ['3'], 20]);
    }),
  );

  test('reports a record that has waited for the coordinator for minutes as stuck', () =>
    inScene(committedOnly, async (scene) => {
      const fault = scene.broker.faults.inject({ api: 'InitProducerId', error: 'COORDINATOR_NOT_AVAILABLE' });
      const consumer = scene.consumer();
      void consumer.run({ transaction: scene.kafka.producer({ transactionalId: 'p', maxBlockMs: 5_000 }), eachBatch() {} });
      await scene.wait(120_000);
      expect((await consumer.health()).problemCodes).toEqual(['RECORD_STUCK']);
      fault.clear();
      await scene.wait(3_000);
      expect([(await consumer.health()).problemCodes, await scene.committed()]).toEqual([[], 20]);
    }));

  test.each([
    ['the same producer', 'dead'],
    ['another producer', 'dead'],
    ['a function', 'dead'],
    ['the same producer', 'out'],
  ])('repeats only the write of a failed record while it times out: with %s, to the topic %s', (writer, topic) =>
    inScene(committedOnly, async (scene) => {
      const fault = scene.broker.faults.inject({ api: 'Produce', topic, error: 'NOT_ENOUGH_REPLICAS' });
      const transaction = scene.kafka.producer({ transactionalId: 'p' });
      const other = scene.kafka.producer();
      const producer = { 'the same producer': transaction, 'another producer': other, 'a function': (record) => other.send(record) }[
        writer
      ];
      const consumer = scene.consumer();
      let calls = 0;
      void consumer.run({
        transaction,
        retries: 0,
        deadLetter: { topic: 'dead', producer },
        ...(topic === 'out' && { retryTopics: [{ topic, delayMs: 3_600_000 }] }),
        eachMessage: ({ message }) => message.offset === 3 && ++calls && Promise.reject(new Error('no')),
      });
      await scene.wait(70_000);
      expect((await consumer.health()).problemCodes).toEqual(['RECORD_STUCK']);
      await scene.wait(400_000);
      fault.clear();
      await scene.wait(5_000);
      expect([calls, await scene.values(topic), await scene.committed()]).toEqual([1, ['3'], 20]);
      expect((await consumer.health()).problems).toEqual([]);
    }),
  );

  test.each([1_000, 119_000, 120_500, 245_000])('a stop after %i ms of dead letters that time out leaves the record unprocessed', (ms) =>
    inScene(committedOnly, async (scene) => {
      scene.broker.faults.inject({ api: 'Produce', topic: 'dead', error: 'NOT_ENOUGH_REPLICAS' });
      const producer = scene.kafka.producer({ transactionalId: 'p' });
      const consumer = scene.consumer();
      void scene.wait(ms).then(() => consumer.stop());
      const eachMessage = ({ message }) => message.offset === 3 && Promise.reject(new Error('no'));
      await consumer.run({ transaction: producer, retries: 0, deadLetter: { topic: 'dead', producer }, eachMessage });
      expect([await scene.values('dead'), await scene.committed()]).toEqual([[], 3]);
    }),
  );

  test.each([true, false])('ends the run if it may not create the dead-letter topic: with the same producer %s', (isSame) =>
    inScene(
      committedOnly,
      async (scene) => {
        scene.broker.faults.inject({ api: 'CreateTopics', error: 'TOPIC_AUTHORIZATION_FAILED' });
        const transaction = scene.kafka.producer({ transactionalId: 'p' });
        const producer = isSame ? transaction : scene.kafka.producer();
        const eachMessage = () => Promise.reject(new Error('no'));
        const running = scene.consumer().run({ transaction, retries: 0, deadLetter: { topic: 'missing', producer }, eachMessage });
        await expect(running).rejects.toMatchObject({ name: 'UNKNOWN_TOPIC_OR_PARTITION' });
      },
      { 'auto.create.topics.enable': false },
    ),
  );

  test.each([1, 100].flatMap((calls) => ['EndTxn', 'TxnOffsetCommit', 'InitProducerId'].map((api) => [api, calls])))(
    'reports a minute without a commit while %s fails, with callsPerTransaction=%i',
    (api, callsPerTransaction) =>
      inScene(committedOnly, async (scene) => {
        const fault = scene.broker.faults.inject({ api, error: 'COORDINATOR_LOAD_IN_PROGRESS' });
        const consumer = scene.consumer();
        void consumer.run({ transaction: scene.kafka.producer({ transactionalId: 'p' }), callsPerTransaction, eachMessage() {} });
        const codes = [];
        for (const ms of [58_000, 7_000, 280_000])
          codes.push(await scene.wait(ms).then(async () => (await consumer.health()).problemCodes));
        expect(codes).toEqual([[], ['RECORD_STUCK'], ['RECORD_STUCK']]);
        fault.clear();
        await scene.wait(10_000);
        expect([(await consumer.health()).problems, await scene.committed()]).toEqual([[], 20]);
      }),
  );

  test('ends the run without a dead letter when the producer is fenced', () =>
    inScene(committedOnly, async (scene) => {
      const running = scene.consumer().run({
        transaction: scene.kafka.producer({ transactionalId: 'p' }),
        deadLetter: { topic: 'dead', producer: scene.kafka.producer() },
        eachMessage: async ({ message, transaction }) => {
          if (message.offset === 3) await scene.kafka.producer({ transactionalId: 'p' }).transaction(() => {});
          void transaction.send({ topic: 'out', value: message.value });
        },
      });
      await expect(running).rejects.toMatchObject({ isFatal: true });
      expect([await scene.values('out'), await scene.values('dead'), await scene.committed()]).toEqual([['0', '1', '2'], [], 3]);
    }));

  test('names the partition whose loss has aborted a shared transaction', () =>
    inScene(committedOnly, async (scene) => {
      const transaction = scene.kafka.producer({ transactionalId: 'p' });
      let calls = 0;
      const eachMessage = () => calls++ === 0 && scene.wait(50_000);
      void scene.consumer({ groupProtocol: 'classic' }).run({ transaction, callsPerTransaction: 10, eachMessage });
      await scene.until(() => calls > 0);
      await scene.kafka.admin().removeMembersFromConsumerGroup('g', 'all');
      await scene.wait(60_000);
      expect(scene.log.filter((line) => line.includes('WARN a transaction'))).toEqual([
        expect.stringMatching(/was aborted, because the consumer gave up one of its partitions \(.*topic=t partition=0/),
      ]);
      expect(await scene.committed()).toBe(20);
    }));

  test('rejects what it cannot process exactly once', () =>
    inScene(committedOnly, async (scene) => {
      const transaction = scene.kafka.producer({ transactionalId: 'p' });
      const plain = scene.kafka.producer();
      const eachMessage = (): void => {};
      const run = (options: object, consumer = scene.consumer()) => consumer.run({ transaction, eachMessage, ...options });
      await expect(run({ transaction: 'p' })).rejects.toThrow('run: transaction: expected a Producer');
      await expect(run({ transaction: plain })).rejects.toThrow('transactionalId is required');
      await expect(run({ recordsConcurrentlyProcessed: 2 })).rejects.toThrow('a producer has one at a time');
      await expect(run({}, scene.consumer({ isolationLevel: 'read_uncommitted' }))).rejects.toThrow("isolationLevel: 'read_committed'");
      const retryTopics = [{ topic: 'out', delayMs: 1 }];
      await expect(run({ retryTopics, deadLetter: { topic: 'dead', producer: plain } })).rejects.toThrow('needs the same producer');
      const resolving = scene.consumer().run({ transaction, retries: 0, eachBatch: (batch) => batch.resolveOffset(0) });
      await expect(resolving).rejects.toThrow('resolveOffset: cannot be used with transaction');
      const consumer = scene.consumer();
      await expect(run({ retries: 0, eachMessage: () => consumer.commit() }, consumer)).rejects.toThrow('the transactions of this run');
    }));
});

test('concurrent transactions of one producer all commit', () =>
  inScene({}, async (scene) => {
    const producer = scene.kafka.producer({ transactionalId: 'p' });
    await Promise.all(twenty.map((value) => producer.transaction((txn) => txn.send({ topic: 'out', value }))));
    expect(await scene.values('out')).toEqual(twenty);
  }));

describe('a share worker', () => {
  test('waits longer after each failure, and logs an error after the last one', () =>
    inScene({}, async (scene) => {
      expectLoggedErrors(/^a record could not be processed, rejecting it.* \(topic=t .*error=no\)/);
      const worker = await scene.worker();
      const timesMs: number[] = [];
      void worker.run({
        retries: 2,
        retryBackoffMs: 2_000,
        eachMessage: ({ message }) => {
          if (message.offset !== 7) return;
          timesMs.push(scene.simulation.timeMs);
          throw new Error('no');
        },
      });
      await scene.broker.waitForConsumed({ groupId: 'g', topic: 't' });
      expect(timesMs).toHaveLength(3);
      expect(timesMs[1]! - timesMs[0]!).toBeGreaterThan(1_600);
      expect(timesMs[2]! - timesMs[1]!).toBeGreaterThan(3_200);
      expect(scene.log.filter((line) => line.includes('ERROR'))).toEqual([expect.stringMatching(/rejecting it.*offset=7 failures=3/)]);
    }));

  test('hands its records on after an awaited stop, and can run again', () =>
    inScene({}, async (scene) => {
      const worker = await scene.worker();
      const done: number[] = [];
      const runUntil = (count: number): Promise<void> =>
        worker.run({ eachMessage: ({ message }) => (done.push(message.offset) === count ? worker.stop() : undefined) });
      let connections = 0;
      worker.on('connect', () => connections++);
      worker.on('disconnect', () => connections--);
      await runUntil(5);
      expect((await worker.health()).problems).toEqual(['the run has ended']);
      await scene.wait(7_000);
      expect([connections, worker.assignment()]).toEqual([0, []]);
      await runUntil(20);
      expect(done).toEqual(numbers(0, 20));
    }));
});
