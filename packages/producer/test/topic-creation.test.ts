/** Seeded programs write to some topics while others are deleted. The broker creates what a Metadata request allows it to. */
import { ErrorCode } from '@millrace/protocol';
import { metadataApi } from '@millrace/protocol/messages/metadata';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { expect, test } from 'vitest';
import { ProducerWorld } from './producer-world.js';

const topics = ['a', 'b', 'c', 'd'];

test('creates a topic only while it has records for it', async () => {
  for (const seed of seeds({ short: 40, full: 2_000 })) expect(await unwantedTopics(seed), `seed ${seed}`).toEqual([]);
});

async function unwantedTopics(seed) {
  const world = new ProducerWorld(seed, 1);
  const { broker, simulation } = world;
  const { random } = simulation;
  const pick = (choices) => choices[random.below(choices.length)];
  const unwanted = [];
  let writtenNow = [];
  broker.handle(metadataApi, (request) => {
    const names = request.topics.map(({ name }) => name);
    const response = broker.metadata(names);
    for (const name of names.filter((one) => request.allowAutoTopicCreation && !broker.topics.has(one))) {
      if (!writtenNow.includes(name)) unwanted.push(name);
      broker.topics.set(name, { topicId: `${name.repeat(21)}A`, leaderEpochs: [0] });
    }
    return response;
  });
  world.fault = (_bytes, _partition, topicId) => {
    if (!broker.topics.has(topicId[0])) return ErrorCode.UNKNOWN_TOPIC_ID;
    return random.below(5) === 0 ? ErrorCode.NOT_LEADER_OR_FOLLOWER : undefined;
  };
  const producer = world.producer({ enableIdempotence: false, metadataMaxAgeMs: pick([50, 300_000]) });
  await world.run(async () => {
    for (let step = 0; step < 12; step++) {
      writtenNow = [pick(topics), pick(topics)];
      await Promise.all(writtenNow.map((topic) => producer.send({ topic, value: 'v' })));
      await new Promise((resolve) => simulation.after(500, resolve));
      broker.topics.delete(pick(topics));
    }
    await producer.close();
  });
  return unwanted;
}

test('does not create the topic of a record that was aborted', async () => {
  const world = new ProducerWorld(1);
  const allowed = [];
  world.broker.handle(metadataApi, (request) => {
    allowed.push(request.allowAutoTopicCreation);
    return world.broker.metadata(request.topics.map(({ name }) => name));
  });
  const sleep = (ms) => new Promise((resolve) => world.simulation.after(ms, resolve));
  await world.run(async () => {
    const stop = new AbortController();
    const sent = world.producer().send({ topic: 'late', value: 'v' }, { signal: stop.signal });
    void sleep(1_000).then(() => stop.abort());
    await expect(sent).rejects.toMatchObject({ name: 'AbortError' });
    await sleep(100);
    expect(new Set(allowed.splice(0))).toEqual(new Set([true]));
    await sleep(10_000);
    expect(allowed).not.toContain(true);
  });
});
