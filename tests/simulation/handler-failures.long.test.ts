/** Handlers that hang or fail, in consumer groups and share groups, on a broker in virtual time. */
import { describe, expect, test } from 'vitest';
import { expectLoggedErrors } from '../settings/logged-errors.js';
import { protocols } from './recipes/deployment.js';
import { first, inScene, numbers, twenty } from './run-scene.js';

expectLoggedErrors(/^a record could not be processed.* \(topic=t /);
expectLoggedErrors(/^the stop has ended before a dead letter was written.* \(topic=t /);

const never = () => new Promise(() => {});
const linesWith = (scene, text) => scene.log.filter((line) => line.includes(text));
const deadLetterOf = (scene) => ({ topic: 'dead', producer: scene.kafka.producer() });
const sorted = (values) => values.map(Number).toSorted((left, right) => left - right);

async function letters(scene) {
  const records = await scene.broker.readRecords({ topic: 'dead' });
  const texts = (headers) => headers.map(({ key, value }) => [key.replace('__consumer.errors.', ''), Buffer.from(value).toString()]);
  return records.map(({ valueText, headers }) => ({ value: valueText, ...Object.fromEntries(texts(headers)) }));
}

function newWorker(scene, options = {}) {
  const worker = scene.kafka.shareConsumer({ groupId: 'g', ...options });
  worker.subscribe('t');
  return worker;
}

/** Limits the group to two deliveries, and uses up the first one of all 20 records. */
async function spendFirstDeliveries(scene, configs = {}) {
  const worker = await scene.worker({ 'share.delivery.count.limit': '2', ...configs });
  while ((await worker.poll()).count === 0);
  await worker.close();
}

describe.each(Object.entries(protocols))('with the %s protocol', (_name, protocol) => {
  test('an attempt that times out writes nothing in the transaction of its run', () =>
    inScene({ ...protocol, isolationLevel: 'read_committed' }, async (scene) => {
      const producer = scene.kafka.producer({ transactionalId: 'p' });
      const late = [];
      // The commits take longer than the limit, and must not count towards it.
      scene.broker.faults.inject({ api: 'EndTxn', delayMs: 1_500 });
      void scene.consumer().run({
        transaction: producer,
        handlerTimeoutMs: 1_000,
        eachMessage: async ({ message, attempt, transaction }) => {
          await transaction.send({ topic: 'out', value: message.value });
          if (message.offset !== 3 || attempt > 1) return;
          await scene.wait(3_000);
          await transaction.send({ topic: 'out', value: 'late' }).catch((error) => late.push(error));
        },
      });
      await scene.wait(60_000);
      const reader = scene.consumer({ groupId: 'reader' });
      await reader.unsubscribe();
      reader.subscribe('out');
      const values = [];
      void reader.run({ eachMessage: ({ message }) => values.push(message.valueText) });
      await scene.wait(10_000);
      expect([values, late.length, await scene.committed()]).toEqual([twenty, 1, 20]);
    }));

  test('an attempt that has timed out cannot send offsets, but its retry can', () =>
    inScene({ ...protocol, enableAutoCommit: false }, async (scene) => {
      const consumer = scene.consumer();
      const producer = scene.kafka.producer({ transactionalId: 'p' });
      const send = (source, offset) => producer.transaction((txn) => txn.sendOffsets(source, [{ ...first, offset }]));
      const refusals = [];
      let calls = 0;
      void consumer.run({
        handlerTimeoutMs: 3_000,
        eachBatch: async () => {
          if (++calls > 1) return send(consumer, 20);
          await scene.wait(10_000);
          for (const source of [consumer, consumer.groupMetadata()]) await send(source, 1).catch(({ name }) => refusals.push(name));
        },
      });
      await scene.wait(20_000);
      expect([refusals, calls, await scene.committed()]).toEqual([['ILLEGAL_GENERATION', 'UNKNOWN_MEMBER_ID'], 2, 20]);
    }));
});

test.each(['send', 'sendBatch'])('good records do not follow the bad ones of their batch to the dead letters: %s', (method) =>
  inScene({}, async (scene) => {
    await scene.kafka.admin().createTopics([{ topic: 'table', partitions: 1, configs: { 'cleanup.policy': 'compact' } }]);
    const producer = scene.kafka.producer({ lingerMs: 100 });
    const eachMessage = ({ message: { offset, value } }) => {
      const record = { key: offset % 7 === 3 ? null : 'k', value };
      return method === 'send' ? producer.send({ topic: 'table', ...record }) : producer.sendBatch('table', [{ key: 'k', value }, record]);
    };
    const retries = { retries: 1_000, retryBackoffMs: 0, deadLetter: deadLetterOf(scene) };
    void scene.consumer().run({ ...retries, recordsConcurrentlyProcessed: 20, eachMessage });
    await scene.wait(15_000);
    expect([sorted(await scene.values('dead')), await scene.committed()]).toEqual([[3, 10, 17], 20]);
  }),
);

describe('a share worker with deadLetter', () => {
  test('writes the dead letters of a consumer, and retries without a redelivery', () =>
    inScene({}, async (scene) => {
      const deliveries = new Set();
      const eachMessage = ({ message }) => {
        deliveries.add(message.deliveryCount ?? 1);
        if (message.offset === 1) throw new RangeError('no');
        if (message.offset === 2) throw Object.assign(new Error('never'), { retriable: false });
        return message.offset === 3 ? never() : undefined;
      };
      const options = { retries: 7, handlerTimeoutMs: 5_000, deadLetter: deadLetterOf(scene), eachMessage };
      const worker = await scene.worker();
      void worker.run({ ...options, recordsConcurrentlyProcessed: 20 });
      await scene.wait(200_000);
      void scene.consumer({ groupId: 'other' }).run({ ...options, recordsConcurrentlyProcessed: 20 });
      await scene.wait(200_000);
      const all = (await letters(scene)).map((letter) => ({ ...letter, stacktrace: typeof letter.stacktrace }));
      expect(all.slice(0, 3).map(({ offset, attempts, exception }) => `${offset} ${attempts} ${exception}`)).toEqual([
        '2 1 Error',
        '1 8 RangeError',
        '3 8 TimeoutError',
      ]);
      expect(all.slice(0, 3)).toEqual(all.slice(3).map((letter) => ({ ...letter, group: 'g' })));
      expect([...deliveries]).toEqual([1]);
    }));

  test("takes 'release' for a failure and 'reject' for a dead letter, which the broker does not repeat", () =>
    inScene({}, async (scene) => {
      await scene.kafka
        .admin()
        .createTopics([{ topic: 'dlq.g', partitions: 1, configs: { 'errors.deadletterqueue.group.enable': 'true' } }]);
      const worker = await scene.worker({ 'errors.deadletterqueue.topic.name': 'dlq.g' });
      void worker.run({ retries: 2, deadLetter: deadLetterOf(scene), eachMessage: ({ message }) => ['release', 'reject'][message.offset] });
      await scene.wait(60_000);
      expect(await letters(scene)).toMatchObject([
        { value: '1', attempts: '1', message: "the handler returned 'reject'" },
        { value: '0', attempts: '3', message: "the handler returned 'release'" },
      ]);
      expect([await scene.values('dlq.g'), linesWith(scene, 'WARN')]).toEqual([[], []]);
    }));

  test('reports an outage in health, and goes on soon after it', () =>
    inScene({}, async (scene) => {
      const worker = await scene.worker();
      const done = [];
      let isDown = true;
      const eachMessage = ({ message }) => (isDown ? Promise.reject(new Error('down')) : done.push(message.offset));
      void worker.run({ retries: 1_000, retryBackoffMaxMs: 2_000, deadLetter: deadLetterOf(scene), eachMessage });
      await scene.wait(700_000);
      expect(await worker.health()).toMatchObject({
        problems: [expect.stringContaining('t-0 is stuck at offset')],
        problemCodes: ['RECORD_STUCK'],
      });
      isDown = false;
      await scene.wait(3_000);
      expect([sorted(done), (await worker.health()).isHealthy]).toEqual([numbers(0, 20), true]);
    }));

  test('writes dead letters for the last deliveries that arrive during the stop', () =>
    inScene({}, async (scene) => {
      await spendFirstDeliveries(scene);
      scene.broker.faults.inject({ api: 'ShareFetch', delayMs: 8_000, times: 1 });
      const worker = newWorker(scene, { shareAcquireMode: 'batch_optimized' });
      void worker.run({ deadLetter: deadLetterOf(scene), eachMessage() {} });
      await scene.until(() => worker.assignment().length > 0);
      await scene.wait(500);
      await worker.close();
      expect(sorted(await scene.values('dead'))).toEqual(numbers(0, 20));
    }));

  test('keeps the records with deliveries left for its next run', () =>
    inScene({}, async (scene) => {
      await scene.worker();
      const worker = newWorker(scene, { shareAcquireMode: 'batch_optimized' });
      const deliveries = [];
      const eachMessage = ({ message }) => deliveries.push(message.deliveryCount) && void worker.stop();
      while (deliveries.length < 20) await worker.run({ deadLetter: deadLetterOf(scene), eachMessage });
      expect([deliveries, await scene.values('dead')]).toEqual([Array(20).fill(1), []]);
    }));

  test('gives its redelivered records back at unsubscribe, without using up a delivery', () =>
    inScene({}, async (scene) => {
      await spendFirstDeliveries(scene, { 'share.delivery.count.limit': '5' });
      const worker = newWorker(scene, { shareAcquireMode: 'batch_optimized' });
      const done = [];
      void worker.run({ deadLetter: deadLetterOf(scene), eachMessage: ({ message }) => done.push(message.offset) && scene.wait(1_000) });
      await scene.until(() => done.length > 0);
      await worker.unsubscribe();
      const polled = await newWorker(scene).poll({ timeoutMs: 25_000 });
      expect([done, polled.records.map(({ deliveryCount }) => deliveryCount)]).toEqual([[0], Array(19).fill(2)]);
    }));

  test('loses no record if the group allows no renewals', () =>
    inScene({}, async (scene) => {
      const worker = await scene.worker({ 'share.renew.acknowledge.enable': 'false' });
      void worker.run({ recordsConcurrentlyProcessed: 20, retries: 1_000, deadLetter: deadLetterOf(scene), eachMessage: () => 'release' });
      await scene.wait(400_000);
      expect(sorted(await scene.values('dead'))).toEqual(numbers(0, 20));
    }));

  test.each([
    ['cannot be written', { topic: 'dead', producer: () => Promise.reject(new Error('denied')) }, 'denied'],
    ['would go to its own topic', { topic: 't', producer: never }, "the handler returned 'reject'"],
  ])('ends its run and releases the record if the dead letter %s', (_what, deadLetter, message) =>
    inScene({}, async (scene) => {
      const worker = await scene.worker();
      await expect(worker.run({ deadLetter, eachMessage: () => 'reject' })).rejects.toThrow(message);
      const done = [];
      void worker.run({ eachMessage: ({ message: { offset } }) => done.push(offset) });
      await scene.wait(10_000);
      expect(sorted(done)).toEqual(numbers(0, 20));
    }),
  );

  test('ends its stop with an error in the log if a dead letter hangs', () =>
    inScene({}, async (scene) => {
      const worker = await scene.worker();
      void worker.run({ deadLetter: { topic: 'dead', producer: never }, eachMessage: () => 'reject' });
      await scene.wait(10_000);
      await worker.stop();
      expect(linesWith(scene, 'the stop has ended before a dead letter was written')).toHaveLength(1);
    }));
});

describe('a share worker without deadLetter', () => {
  test('keeps its jobs while the name of its output topic is invalid', () =>
    inScene({}, async (scene) => {
      const producer = scene.kafka.producer();
      let topic = 'out\n';
      const worker = await scene.worker();
      void worker.run({ recordsConcurrentlyProcessed: 10, eachMessage: ({ message }) => producer.send({ topic, value: message.value }) });
      await scene.wait(30_000);
      topic = 'out';
      await scene.wait(320_000);
      expect(sorted(await scene.values('out'))).toEqual(numbers(0, 20));
    }));

  test('retries a record whose attempt has timed out', () =>
    inScene({}, async (scene) => {
      const signals = [];
      const eachMessage = ({ message, signal }) => message.offset === 0 && signals.push(signal) === 1 && never();
      void (await scene.worker()).run({ handlerTimeoutMs: 1_000, eachMessage });
      await scene.wait(20_000);
      expect(signals.map(({ reason }) => reason?.name)).toEqual(['TimeoutError', undefined]);
    }));
});

test.each([false, true])('a share worker reports a call that hangs, but not a long backoff: with dead letters %s', (hasDeadLetters) =>
  inScene({}, async (scene) => {
    await scene.worker();
    const worker = newWorker(scene, { maxPollIntervalMs: 10_000 });
    const eachMessage = ({ message }) => [never(), 'release'][message.offset];
    void worker.run({
      recordsConcurrentlyProcessed: 5,
      retryBackoffMs: 20_000,
      ...(hasDeadLetters && { deadLetter: deadLetterOf(scene) }),
      eachMessage,
    });
    await scene.wait(60_000);
    expect(linesWith(scene, 'MLR_SLOW_HANDLER')).toEqual([
      expect.stringContaining('offset 0 of t-0 is still running after maxPollIntervalMs=10000'),
    ]);
    expect(await worker.health()).toMatchObject({
      problemCodes: ['RECORD_STUCK'],
      problems: [expect.stringContaining('offset 0 of t-0 is still running')],
    });
  }),
);
