import { ErrorCode } from '@millrace/protocol';
import { expect, test } from 'vitest';
import { ProducerWorld } from './producer-world.js';

const retriable = ErrorCode.NOT_ENOUGH_REPLICAS;

test.each([
  [[], 0, 0],
  [[retriable, retriable], 4, 0],
  [[ErrorCode.INVALID_RECORD], 0, 2],
])('two records whose batch gets the errors %j count as %i retries and %i errors', async (errors, retries, failures) => {
  const world = new ProducerWorld(1);
  world.fault = () => errors[world.requests - 1];
  const producer = world.producer({ lingerMs: 1_000, bufferMemory: 1_000, batchSize: 300 });
  const read = (type: string): Record<string, unknown> => {
    const samples = world.simulation.node('client').platform.metrics.snapshot();
    return Object.fromEntries(
      samples.filter(({ name }) => name.includes(`type=${type},`)).map(({ attribute, value }) => [attribute, value]),
    );
  };
  let inFlight: unknown;
  world.beforeResponse = async () => void (inFlight = read('producer-metrics'));
  await world.run(() => Promise.allSettled([producer.sendBatch('t', [{ value: 'a' }, { value: 'b' }])]));
  const counts = { 'record-send-total': 2, 'record-retry-total': retries, 'record-error-total': failures };
  expect(inFlight).toMatchObject({ 'buffer-available-bytes': 700, 'requests-in-flight': 1 });
  expect(read('producer-metrics')).toMatchObject({
    ...counts,
    'buffer-available-bytes': 1_000,
    'record-queue-time-max': expect.closeTo(1_000, -2),
  });
  expect(read('producer-topic-metrics')).toMatchObject(counts);
});
