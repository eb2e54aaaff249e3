import { expectLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { expect, test } from 'vitest';
import { GroupWorld } from './group-world.js';

expectLoggedErrors(/^a record could not be processed.* \(topic=t /);

const never = () => new Promise(() => {});
const at = (offset) => [{ topic: 't', partition: 0, offset }];

/** Runs a consumer of three records for this long. */
async function runFor(durationMs, optionsOf, consumerOptions = {}) {
  const world = new GroupWorld(1, 1);
  world.end = 3;
  const consumer = world.consumer(consumerOptions);
  consumer.subscribe('t');
  let error = null;
  const health = await world.run(async () => {
    consumer.run({ retryBackoffMs: 10, ...optionsOf(world, consumer) }).catch((thrown) => (error = thrown));
    await world.wait(durationMs);
    const last = await consumer.health();
    await consumer.close();
    return last;
  });
  const slow = world.simulation.node('client').logger.lines.filter((line) => line.includes('MLR_SLOW_HANDLER'));
  return { error, health, slow, commits: world.commits.map(({ offset }) => offset) };
}

test.each([1, 5])('aborts only the attempt that times out, retries it, and goes on: %i at once', async (recordsConcurrentlyProcessed) => {
  const calls = [];
  const letters = [];
  const { commits } = await runFor(3_000, () => ({
    recordsConcurrentlyProcessed,
    handlerTimeoutMs: 500,
    retries: 1,
    deadLetter: { topic: 'dead', producer: async (letter) => letters.push(letter) },
    eachMessage: ({ message, attempt, signal }) => {
      calls.push({ name: `${message.offset}/${attempt}`, signal, wasAborted: signal.aborted });
      return message.offset === 1 ? never() : undefined;
    },
  }));
  expect(calls.map(({ name, signal, wasAborted }) => `${name} ${wasAborted} ${signal.reason?.name}`).toSorted()).toEqual([
    '0/1 false undefined',
    '1/1 false TimeoutError',
    '1/2 false TimeoutError',
    '2/1 false undefined',
  ]);
  expect(letters).toHaveLength(1);
  expect(Object.fromEntries(letters[0].headers.map(({ key, value }) => [key, Buffer.from(value).toString()]))).toMatchObject({
    '__consumer.errors.attempts': '2',
    '__consumer.errors.exception': 'TimeoutError',
    '__consumer.errors.message': 'the handler for offset 1 of t-0 has not finished within handlerTimeoutMs=500',
  });
  expect(commits.at(-1)).toBe(3);
});

test('counts an attempt as failed although its handler returns at the abort', async () => {
  const { error, commits } = await runFor(3_000, () => ({
    handlerTimeoutMs: 500,
    retries: 0,
    eachMessage: ({ signal }) => new Promise((resolve) => signal.addEventListener('abort', resolve)),
  }));
  expect([error.name, commits.at(-1)]).toEqual(['TimeoutError', 0]);
});

test.each([
  ['in the backoff', 550],
  ['during the retry', 800],
  ['while no handler runs', 2_000],
  ['after the run', 4_000],
])('fences commit and resolveOffset of an attempt that has timed out: %s', async (_when, lateMs) => {
  const outcomes = [];
  const firstOffsets = [];
  const optionsOf = (world, consumer) => ({
    handlerTimeoutMs: 500,
    retryBackoffMs: 200,
    eachBatch: async ({ messages, resolveOffset, signal }) => {
      const commit = () => consumer.commit(at(2)).catch((error) => outcomes.push(error.message));
      if (firstOffsets.push(messages[0].offset) > 1) {
        world.simulation.after(2_500, () => void consumer.stop());
        await world.wait(400);
        return consumer.commit(at(3));
      }
      resolveOffset(0);
      signal.addEventListener('abort', commit);
      await world.wait(lateMs);
      resolveOffset(2);
      await commit();
      throw new Error('too late');
    },
  });
  const { error, commits } = await runFor(6_000, optionsOf, { enableAutoCommit: false });
  expect(outcomes).toEqual(Array(2).fill('the offsets are not committed: this call of the handler for t-0 has outlasted handlerTimeoutMs'));
  expect({ error, commits, firstOffsets }).toEqual({ error: null, commits: [3], firstOffsets: [0, 1] });
});

test('a stop aborts the signal of an attempt before its time limit', async () => {
  const signals = [];
  const eachMessage = ({ signal }) => signals.push(signal) && never();
  await runFor(1_000, () => ({ handlerTimeoutMs: 60_000, stopTimeoutMs: 100, eachMessage }));
  expect(signals.map(({ reason }) => reason.name)).toEqual(['AbortError']);
});

test('a handler with a time limit can await close', async () => {
  const { commits } = await runFor(3_000, (_world, consumer) => ({ handlerTimeoutMs: 2_000, eachMessage: () => consumer.close() }));
  expect(commits.at(-1)).toBe(1);
});

test.each([0, 1.5, '500'])('refuses handlerTimeoutMs=%j', async (handlerTimeoutMs) => {
  const { error } = await runFor(0, () => ({ handlerTimeoutMs, eachMessage() {} }));
  expect(error.message).toMatch(/^handlerTimeoutMs=.*: expected a whole number of at least 1$/);
});

test.each([
  ['eachMessage', { eachMessage: ({ message }) => message.offset === 1 && never() }, 1],
  ['eachMessage by key', { recordsConcurrentlyProcessed: 5, eachMessage: ({ message }) => message.offset === 2 && never() }, 2],
  ['eachBatch', { eachBatch: never }, 0],
])('warns once of a call that outlasts maxPollIntervalMs, and reports it as stuck: %s', async (_name, options, offset) => {
  const { slow, health } = await runFor(20_000, () => options, { maxPollIntervalMs: 5_000 });
  expect(slow).toEqual([expect.stringContaining(`the handler for offset ${offset} of t-0 is still running after maxPollIntervalMs=5000`)]);
  expect(health.problemCodes).toEqual(['RECORD_STUCK']);
});

test.each([
  [4_990, 0],
  [5_510, 6],
])('counts neither earlier calls nor backoffs towards maxPollIntervalMs: calls of %i ms', async (callMs, warnings) => {
  const optionsOf = (world) => ({
    retryBackoffMs: 8_000,
    eachMessage: async ({ attempt }) => {
      await world.wait(callMs);
      if (attempt === 1) throw new Error('no');
    },
  });
  const { slow, commits } = await runFor(70_000, optionsOf, { maxPollIntervalMs: 5_000 });
  expect([slow.length, commits.at(-1)]).toEqual([warnings, 3]);
});

test.each([
  ['has returned late', 15_000, {}],
  ['is within its own limit', Infinity, { handlerTimeoutMs: 60_000 }],
])('a consumer is healthy if its slow handler %s', async (_state, callMs, options) => {
  const optionsOf = (world) => ({
    ...options,
    eachMessage: ({ message }) => (message.offset !== 1 ? undefined : callMs === Infinity ? never() : world.wait(callMs)),
  });
  const { health, slow } = await runFor(30_000, optionsOf, { maxPollIntervalMs: 10_000 });
  expect([health.problemCodes, slow.length]).toEqual([[], 1]);
});
