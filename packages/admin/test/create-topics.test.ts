import { ZERO_TOPIC_ID } from '@millrace/network-client';
import { FakeBroker } from '@millrace/network-client/fake-broker';
import { Simulation } from '@millrace/platform/simulated';
import { ErrorCode } from '@millrace/protocol';
import { createTopicsApi } from '@millrace/protocol/messages/create-topics';
import { expect, test } from 'vitest';
import { Admin } from '../src/index.js';

test('createTopics logs the topics that it could not create, and ensureTopics rejects for them', async () => {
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
  const { platform, logger } = simulation.node('client');
  const admin = new Admin({ bootstrapServers: 'b:9092', platform });
  const topics = Object.keys(codes).map((topic) => ({ topic }));
  const warnings = () => logger.lines.filter((line) => line.includes(' WARN ')).map((line) => line.split(' WARN ')[1]);
  await simulation.complete(broker.listen());

  await simulation.complete(admin.ensureTopics(topics.slice(0, 2)));
  await expect(simulation.complete(admin.ensureTopics(topics))).rejects.toMatchObject({
    name: 'INVALID_REPLICATION_FACTOR',
    message: "creating topic 'wide': the reason; creating topic 'odd': the reason",
  });
  await simulation.complete(admin.createTopics(topics, { validateOnly: true }));
  expect(warnings()).toEqual([]);
  expect(await simulation.complete(admin.createTopics(topics))).toHaveLength(4);
  expect(warnings()).toEqual(
    ['wide', 'odd'].map((topic) => `a topic was not created: creating topic '${topic}': the reason (code=MLR_TOPIC_NOT_CREATED)`),
  );
});
