/** What a share group without settings does with early, aborted and failed jobs, on a broker in virtual time. */
import { expect, test } from 'vitest';
import { expectLoggedErrors } from '../settings/logged-errors.js';
import { inScene, type Scene, twenty } from './run-scene.js';

const text = (bytes: Uint8Array | null): string | null => bytes && Buffer.from(bytes).toString();
const brokerLog = (scene: Scene): string => scene.simulation.node('broker').logger.lines.join('\n');

function workerOf(scene: Scene, topic: string, options: object = {}) {
  const worker = scene.kafka.shareConsumer({ groupId: 'g', ...options });
  worker.subscribe(topic);
  return worker;
}

/** Each worker gets the jobs, and leaves without finishing them. */
async function abandon(scene: Scene, topic: string, times: number): Promise<void> {
  for (let delivery = 0; delivery < times; delivery++) {
    const worker = workerOf(scene, topic, { shareAcknowledgementMode: 'explicit', shareAcquireMode: 'batch_optimized' });
    while ((await worker.poll()).count === 0);
    await worker.close();
  }
}

test('delivers the jobs from before the first worker, and none of an aborted transaction', () =>
  inScene({}, async (scene) => {
    const transaction = await scene.kafka.producer({ transactionalId: 'p' }).beginTransaction();
    await transaction.send({ topic: 't', value: 'aborted' });
    await transaction.abort();
    const done: unknown[] = [];
    void workerOf(scene, 't').run({ eachMessage: ({ message }) => done.push(message.valueText) });
    await scene.broker.waitForConsumed({ groupId: 'g', topic: 't' });
    expect(done).toEqual(twenty);
  }));

test('a worker that starts before its topic exists gets the first jobs', () =>
  inScene({}, async (scene) => {
    const done: unknown[] = [];
    void workerOf(scene, 'later').run({ eachMessage: ({ message }) => done.push(message.valueText) });
    await scene.wait(8_000);
    await scene.kafka.producer().send({ topic: 'later', value: 'first' });
    await scene.until(() => done.length > 0);
    expect(done).toEqual(['first']);
  }));

test.each([
  ['t', 0],
  ['later', 4_000],
])('a new queue gets its first job from the topic %s within a second', (topic, delayMs) =>
  inScene({}, async (scene) => {
    let doneMs = Infinity;
    const eachMessage = (): void => void (doneMs = Math.min(doneMs, scene.simulation.timeMs));
    void workerOf(scene, topic).run({ eachMessage });
    await scene.wait(delayMs);
    const sentMs = scene.simulation.timeMs;
    await scene.kafka.producer().send({ topic, value: 'first' });
    await scene.until(() => doneMs < Infinity);
    expect(doneMs - sentMs).toBeLessThan(1_000);
  }),
);

test('keeps a rejected job whole, also if it is as large as its topic allows', () =>
  inScene({}, async (scene) => {
    expectLoggedErrors("rejecting it to the group's dead-letter topic");
    const value = 'v'.repeat(1_048_400);
    const headers = { own: 'h', '__dlq.errors.offset': '7' };
    await scene.kafka.producer({ maxRequestSize: 2_000_000 }).send({ topic: 'out', key: 'k', value, headers });
    void workerOf(scene, 'out').run({ eachMessage: () => 'reject' });
    await scene.broker.waitForConsumed({ groupId: 'g', topic: 'out' });
    const [letter, ...others] = await scene.broker.readRecords({ topic: 'dlq.g' });
    expect([text(letter!.key), letter!.valueText === value, others.length]).toEqual(['k', true, 0]);
    expect(letter!.headers.map((header) => `${header.key}=${text(header.value)}`)).toEqual([
      'own=h',
      ...['topic=out', 'partition=0', 'offset=0', 'group=g', 'delivery.count=1', 'message=Offset rejected by client.', 'copy=whole'].map(
        (header) => `__dlq.errors.${header}`,
      ),
    ]);
    const [described] = await scene.kafka.admin().describeConfigs([{ type: 'topic', name: 'dlq.g' }]);
    expect(described!.configs.find(({ name }) => name === 'retention.ms')?.value).toBe('-1');
  }));

test('writes one dead letter for a job that the last worker leaves behind, and none for its transaction marker', () =>
  inScene({}, async (scene) => {
    await scene.kafka.producer({ transactionalId: 'p' }).transaction((txn) => txn.send({ topic: 'out', value: 'job' }));
    await scene.worker({ 'share.delivery.count.limit': '2' });
    await scene.wait(1_000);
    await abandon(scene, 'out', 2);
    await scene.broker.waitForConsumed({ groupId: 'g', topic: 'out' });
    expect(await scene.values('dlq.g')).toEqual(['job']);
  }));

test('an empty topic name discards jobs with a warning, and run refuses that', () =>
  inScene({}, async (scene) => {
    const worker = await scene.worker({ 'errors.deadletterqueue.topic.name': '', 'share.delivery.count.limit': '2' });
    await expect(worker.run({ eachMessage() {} })).rejects.toThrow('the group has an empty errors.deadletterqueue.topic.name');
    await worker.close();
    await abandon(scene, 't', 2);
    expect(brokerLog(scene)).toContain('discarded records 0 to 19 of t-0');
  }));

test('holds and counts the jobs while the dead-letter topic may not be created', () =>
  inScene(
    {},
    async (scene) => {
      expectLoggedErrors("rejecting it to the group's dead-letter topic");
      expectLoggedErrors(/holding 2 records of t-0 .*millrace topics create dlq\.g /);
      const held = (): unknown =>
        scene.simulation
          .node('broker')
          .platform.metrics.snapshot()
          .find(({ name }) => name.includes('HeldDeadLetterCount,group=g'))?.value;
      void workerOf(scene, 't').run({ eachMessage: ({ message }) => (message.offset < 2 ? 'reject' : 'accept') });
      await scene.wait(30_000);
      expect(held()).toBe(2);
      await scene.kafka.admin().createTopics([{ topic: 'dlq.g', configs: { 'errors.deadletterqueue.group.enable': 'true' } }]);
      await scene.broker.waitForConsumed({ groupId: 'g', topic: 't' });
      expect([await scene.values('dlq.g'), held()]).toEqual([['0', '1'], 0]);
    },
    { 'errors.deadletterqueue.auto.create.topics.enable': 'false' },
  ));

test('copies no job to a topic that everyone could read, unless the group says so', () =>
  inScene(
    {},
    async (scene) => {
      const worker = await scene.worker({ 'share.delivery.count.limit': '2' });
      await expect(worker.run({ eachMessage() {} })).rejects.toThrow('has not set errors.deadletterqueue.copy.record.enable=true');
      await worker.close();
      await abandon(scene, 't', 2);
      expect(await scene.values('dlq.g')).toEqual(Array(20).fill(null));
      await scene.kafka.producer().send({ topic: 't', value: 'next' });
      const next = await scene.worker({ 'errors.deadletterqueue.copy.record.enable': 'true' });
      await next.run({ eachMessage: () => void next.stop() });
    },
    {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'allow.everyone.if.no.acl.found': 'true',
      'super.users': 'User:ANONYMOUS',
    },
  ));

test('metrics count failed calls, retries and dead letters, and show the lag', () =>
  inScene({}, async (scene) => {
    expectLoggedErrors("rejecting it to the group's dead-letter topic");
    expectLoggedErrors('writing it to the dead-letter topic');
    const samplesOf = (node: string) => scene.simulation.node(node).platform.metrics.snapshot();
    const ofClient = () =>
      ['failed-calls', 'retries', 'dead-letters'].map(
        (name) => samplesOf('client').find(({ attribute }) => attribute === `${name}-total`)?.value,
      );
    const ofBroker = (metric: string, wanted: string) =>
      samplesOf('broker').find(({ name, attribute }) => name.includes(`name=${metric}`) && attribute === wanted)?.value;
    const eachMessage = ({ message }) => (message.offset === 3 ? Promise.reject(new Error('bad')) : undefined);
    const worker = workerOf(scene, 't');
    void worker.run({ retries: 2, eachMessage });
    await scene.broker.waitForConsumed({ groupId: 'g', topic: 't' });
    expect(ofClient()).toEqual([3, 2, 1]);
    await worker.close();
    expect([ofBroker('DeadLettersPerSec', 'Count'), ofBroker('CommittedOffset,group=g,topic=t', 'Value')]).toEqual([1, 20]);

    const consumer = scene.kafka.consumer({ groupId: 'c' });
    consumer.subscribe('t');
    const deadLetter = { topic: 'dead', producer: scene.kafka.producer() };
    await consumer.run({ stopAtEnd: true, retries: 1, deadLetter, eachMessage });
    expect(ofClient()).toEqual([2, 1, 1]);
  }));
