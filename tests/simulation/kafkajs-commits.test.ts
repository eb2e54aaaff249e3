/** The kafkajs package commits once for all batches of a fetch response. */
import { Kafka as OwnKafka } from '@millrace/client';
import { Kafka } from '@millrace/kafkajs';
import { expect, test } from 'vitest';
import { seeds } from '../settings/seeds.js';
import { bootstrapServers, withBroker } from './recipes/deployment.js';
import { numbers } from './run-scene.js';

const PARTITIONS = 6;
const partitions = numbers(0, PARTITIONS);
const retry = { retries: 20, initialRetryTime: 50, multiplier: 1.5, maxRetryTime: 1_000, factor: 0.2 };

function inWorld(seed, story) {
  const tell = async (simulation) => {
    const own = new OwnKafka({ bootstrapServers, platform: simulation.node('test').platform });
    const [admin, producer] = [own.admin(), own.producer()];
    await admin.createTopics([{ topic: 't', partitions: PARTITIONS }]);
    const wait = (ms) => new Promise((resolve) => simulation.after(ms, resolve));
    const write = (into) =>
      producer.sendBatch(
        't',
        into.map((partition) => ({ partition, value: '' })),
      );
    const committed = async () => {
      const offsets = await admin.listConsumerGroupOffsets('g');
      return partitions.map((index) => offsets.find(({ partition }) => partition === index)?.offset ?? 0);
    };
    const member = async (host, options = {}) => {
      const kafka = new Kafka({ brokers: [bootstrapServers], logLevel: 0, retry });
      const shared = Object.getOwnPropertySymbols(kafka).find(({ description }) => description === 'shared');
      Reflect.get(kafka, shared).platform = simulation.node(host).platform;
      const consumer = kafka.consumer({ groupId: 'g', retry, ...options });
      const commits = [];
      consumer.on(consumer.events.COMMIT_OFFSETS, ({ payload }) => commits.push(payload.topics[0].partitions));
      await consumer.subscribe({ topic: 't', fromBeginning: true });
      return { consumer, commits };
    };
    await story({ simulation, wait, write, committed, member });
  };
  return withBroker(seed, tell, { 'group.initial.rebalance.delay.ms': 0 });
}

/** The first response has two messages of each partition. */
function withOneResponse(story) {
  return inWorld(1, async (world) => {
    await world.write([...partitions, ...partitions]);
    await story({ ...world, ...(await world.member('app')) });
  });
}

test.each([
  ['eachMessage', {}, [6]],
  ['eachBatch', {}, [6]],
  ['eachMessage', { autoCommitThreshold: 2 }, [1, 1, 1, 1, 1, 1]],
  ['eachMessage', { autoCommitThreshold: 4 }, [2, 2, 2]],
  ['eachBatch', { autoCommitThreshold: 4 }, [2, 2, 2]],
  ['eachBatch', { autoCommitInterval: 0 }, [1, 1, 1, 1, 1, 1]],
  ['eachMessage', { autoCommit: false }, []],
])('%s with %j commits a response in requests for %j partitions', (handler, options, sizes) =>
  withOneResponse(async ({ consumer, commits, wait }) => {
    await consumer.run({ ...options, [handler]: async () => {} });
    await wait(2_000);
    expect(commits.map(({ length }) => length)).toEqual(sizes);
  }),
);

test.each(['hangs', 'is paused'])('commits a finished batch if the next one %s, without the offsets that this has resolved', (next) =>
  withOneResponse(async ({ consumer, wait, committed }) => {
    const begun = [];
    const eachBatch = async ({ batch, resolveOffset }) => {
      resolveOffset(batch.lastOffset());
      if (begun.push(batch.partition) > 1) await wait(60_000);
    };
    if (next === 'is paused') consumer.on(consumer.events.END_BATCH_PROCESS, () => consumer.pause([{ topic: 't' }]));
    await consumer.run({ eachBatch });
    await wait(2_000);
    expect(await committed()).toEqual(partitions.map((partition) => (partition === begun[0] ? 2 : 0)));
  }),
);

test('sends no automatic commit after a handler that commits each batch itself', () =>
  withOneResponse(async ({ consumer, commits, wait }) => {
    const eachBatch = ({ batch: { topic, partition } }) => consumer.commitOffsets([{ topic, partition, offset: '2', metadata: 'own' }]);
    await consumer.run({ eachBatch });
    await wait(2_000);
    expect(commits.map(({ length }) => length)).toEqual([1, 1, 1, 1, 1, 1]);
  }));

test.each(seeds({ short: 6, full: 300 }))('skips nothing, and repeats nothing unless a member crashes: seed %i', (seed) =>
  inWorld(seed, async ({ simulation, wait, write, committed, member }) => {
    const { random } = simulation;
    const oneOf = (choices) => choices[random.below(choices.length)];
    const hasCrashes = seed % 3 === 0;
    const options = seed % 2 === 0 ? { groupProtocol: 'consumer' } : { sessionTimeout: 10_000, heartbeatInterval: 200 };
    const processed = partitions.map(() => []);
    const ends = partitions.map(() => 0);
    const members = [];
    const stopping = [];
    const early = [];
    const stop = (one) => void (members.includes(one) && stopping.push(members.splice(members.indexOf(one), 1)[0].consumer.disconnect()));
    const start = async (host) => {
      const one = { host, isDead: false, stopsAfter: oneOf([Infinity, 1 + random.below(60)]), ...(await member(host, options)) };
      const work = async (partition, offset) => {
        if (random.below(10) === 0) await wait(oneOf([1, 20, 300]));
        if (one.isDead) await new Promise(() => {});
        if (random.below(100) === 0) throw new Error('the database is unavailable');
        processed[partition].push(Number(offset));
        // Such a stop comes between the batches of a response.
        if (--one.stopsAfter === 0) stop(one);
      };
      const eachMessage = ({ partition, message }) => work(partition, message.offset);
      const eachBatch = async ({ batch, resolveOffset }) => {
        for (const { offset } of batch.messages) await work(batch.partition, offset).then(() => resolveOffset(offset));
      };
      one.consumer.on(one.consumer.events.COMMIT_OFFSETS, ({ payload }) => {
        for (const { partition, offset } of payload.topics[0].partitions)
          if (Number(offset) > new Set(processed[partition]).size) early.push(`${partition}:${offset}`);
      });
      await one.consumer.run({ partitionsConsumedConcurrently: oneOf([1, 1, 2]), ...oneOf([{ eachMessage }, { eachBatch }]) });
      members.push(one);
    };
    const feed = async () => {
      for (let round = 0; round < 25; round++) {
        const into = numbers(0, 12).map(() => random.below(PARTITIONS));
        for (const partition of into) ends[partition]++;
        await write(into);
        await wait(random.below(400));
      }
    };
    const feeding = feed();
    for (let step = 0; step < 6; step++) {
      await start(`app${step}`);
      await wait(random.below(1_000));
      if (members.length < 2) continue;
      const one = oneOf(members);
      if (!hasCrashes || random.below(2) === 0) stop(one);
      else {
        one.isDead = true;
        members.splice(members.indexOf(one), 1);
        simulation.node(one.host).crash();
      }
    }
    await feeding;
    for (let left = 100; left > 0 && String(await committed()) !== String(ends); left--) {
      if (members.length === 0) await start(`last${left}`);
      await wait(1_000);
    }
    await Promise.all(stopping);
    expect([early, await committed()]).toEqual([[], ends]);
    const once = hasCrashes ? processed.map((offsets) => [...new Set(offsets)]) : processed;
    expect(once).toEqual(ends.map((end) => numbers(0, end)));
  }),
);
