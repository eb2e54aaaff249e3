import { ZERO_TOPIC_ID } from '@millrace/network-client';
import { FakeBroker } from '@millrace/network-client/fake-broker';
import { Simulation } from '@millrace/platform/simulated';
import { ErrorCode } from '@millrace/protocol';
import { createTopicsApi } from '@millrace/protocol/messages/create-topics';
import { expect, test } from 'vitest';
import { Admin } from '../src/index.js';

test('createTopics and ensureTopics reject for the topics that do not exist afterwards', async () => {
  const simulation = new Simulation(1);
  const broker = new FakeBroker(simulation.node('b').platform, 'b');
  const codes = {
    fresh: 0,
    old: ErrorCode.TOPIC_ALREADY_EXISTS,
    wide: ErrorCode.INVALID_REPLICATION_FACTOR,
    odd: ErrorCode.INVALID_CONFIG,
  };
  broker.handle(createTopicsApi, ({ topics }) => ({
    throttleTimeMs: 0,
    topics: topics.map(({ name }) => ({ name, topicId: ZERO_TOPIC_ID, errorCode: codes[name], errorMessage: 'the reason' })),
  }));
  const { platform } = simulation.node('client');
  const admin = new Admin({ bootstrapServers: 'b:9092', platform });
  const topics = Object.keys(codes).map((topic) => ({ topic }));
  await simulation.complete(broker.listen());

  await simulation.complete(admin.ensureTopics(topics.slice(0, 2)));
  await expect(simulation.complete(admin.ensureTopics(topics))).rejects.toMatchObject({
    name: 'INVALID_REPLICATION_FACTOR',
    message: "creating topic 'wide': the reason; creating topic 'odd': the reason",
  });
  expect(await simulation.complete(admin.createTopics(topics, { validateOnly: true }))).toHaveLength(4);
  expect(await simulation.complete(admin.createTopics(topics.slice(0, 2)))).toMatchObject([
    { error: null },
    { error: { code: codes.old } },
  ]);
  const error = await simulation.complete(admin.createTopics(topics).catch((thrown) => thrown));
  expect(error).toMatchObject({ name: 'INVALID_REPLICATION_FACTOR', cause: { message: 'the reason' } });
  expect(error.results.map((result) => result.error?.code ?? 0)).toEqual(Object.values(codes));
});
