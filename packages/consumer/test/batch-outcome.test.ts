/** What counts as processed when `eachBatch` returns. */
import { knownBug } from '@millrace/tests/settings/known-bug.js';
import { expect, test } from 'vitest';
import type { BatchProcessing, Consumer, RunOptions } from '../src/index.js';
import { GroupWorld } from './group-world.js';

const at = { topic: 't', partition: 0 };

type Deed = (batch: BatchProcessing, consumer: Consumer, world: GroupWorld) => unknown;

/** Makes one call for the offsets 0 to 9. Returns the committed offset, and the error of the run. */
async function afterCall(deed: Deed, options: RunOptions = {}): Promise<[number, Error | undefined]> {
  const world = new GroupWorld(1, 1);
  const consumer = world.consumer();
  consumer.subscribe('t');
  let calls = 0;
  const eachBatch = async (batch: BatchProcessing): Promise<void> => {
    calls++;
    await deed(batch, consumer, world);
    void consumer.stop();
  };
  const error = await world.run(async () => {
    const failure = await consumer.run({ ...options, eachBatch }).catch((thrown) => thrown);
    await consumer.close();
    return failure;
  });
  expect(calls).toBe(1);
  return [world.commits.at(-1)?.offset ?? 0, error];
}

const deeds: Record<string, Deed> = {
  'does nothing': () => {},
  'resolves a part': ({ resolveOffset }) => resolveOffset(3),
  pauses: ({ pause }) => pause(),
  'pauses and resumes through the consumer': async (_, consumer, world) => {
    await world.wait(1);
    consumer.pause([at]);
    consumer.resume([at]);
  },
  'resolves a part and pauses': ({ resolveOffset, pause }) => [resolveOffset(3), pause()],
  'resolves the offset before its batch and pauses': ({ resolveOffset, pause }) => [resolveOffset(-1), pause()],
  'resolves all out of order and pauses': ({ resolveOffset, pause }) => [resolveOffset(9), resolveOffset(3), pause()],
  'resolves a part and rewinds the rest': ({ messages, resolveOffset }, consumer) => [resolveOffset(6), consumer.rewind(messages.slice(7))],
  'resolves a part and rewinds less than the rest': ({ messages, resolveOffset }, consumer) => [
    resolveOffset(3),
    consumer.rewind(messages.slice(7)),
  ],
  'commits its batch and pauses': async ({ pause }, consumer) => [await consumer.commit([{ ...at, offset: 10 }]), pause()],
  'commits all but its last record and pauses': async ({ pause }, consumer) => [await consumer.commit([{ ...at, offset: 9 }]), pause()],
  'pauses and seeks': ({ pause }, consumer) => [pause(), consumer.seek(at, 5)],
};

test.each<[string, boolean | undefined, number, 'fails' | 'goes on']>([
  ['does nothing', undefined, 10, 'goes on'],
  ['does nothing', false, 0, 'goes on'],
  ['resolves a part', undefined, 4, 'fails'],
  ['resolves a part', true, 10, 'goes on'],
  ['resolves a part', false, 4, 'goes on'],
  ['pauses', undefined, 0, 'fails'],
  ['pauses', true, 10, 'goes on'],
  ['pauses', false, 0, 'goes on'],
  ['pauses and resumes through the consumer', undefined, 0, 'fails'],
  ['resolves a part and pauses', undefined, 4, 'fails'],
  ['resolves a part and pauses', true, 4, 'fails'],
  ['resolves a part and pauses', false, 4, 'goes on'],
  ['resolves the offset before its batch and pauses', true, 0, 'fails'],
  ['resolves all out of order and pauses', undefined, 10, 'goes on'],
  ['resolves a part and rewinds the rest', undefined, 7, 'goes on'],
  ['resolves a part and rewinds less than the rest', undefined, 4, 'fails'],
  ['pauses and seeks', undefined, 5, 'goes on'],
  ['commits its batch and pauses', undefined, 10, 'goes on'],
])('a call that %s, with eachBatchAutoResolve %s, has offset %i committed, and the run %s', async (deed, autoResolve, offset, end) => {
  const [committed, error] = await afterCall(deeds[deed]!, { eachBatchAutoResolve: autoResolve });
  expect(committed).toBe(offset);
  expect(error).toEqual(end === 'fails' ? expect.any(TypeError) : undefined);
});

test('a call that commits all but its last record, and pauses, fails the run', async () => {
  const [, error] = await afterCall(deeds['commits all but its last record and pauses']!);
  expect(error).toBeInstanceOf(TypeError);
});

knownBug('a batch handler that returns before its first record keeps that batch', 'expected 10 to be +0', async () => {
  const [committed] = await afterCall(({ messages, resolveOffset }) => {
    const isStopping = true;
    for (const { offset } of messages) if (!isStopping) resolveOffset(offset);
  });
  expect(committed).toBe(0);
});

test('the error names the batch and both remedies', async () => {
  const [, error] = await afterCall(deeds['pauses']!);
  expect(error!.message).toMatch(/t-0 paused its partition.* last offset, 9\..*eachBatchAutoResolve: false.*eachBatchAutoResolve: true/);
});

test('a pause from outside of the call leaves no doubt', async () => {
  const world = new GroupWorld(1, 1);
  const consumer = world.consumer();
  consumer.subscribe('t');
  await world.run(async () => {
    let hasBegun = false;
    const running = consumer.run({ eachBatch: () => ((hasBegun = true), world.wait(1_000)) });
    while (!hasBegun) await world.wait(10);
    consumer.pause([at]);
    await world.wait(2_000);
    await Promise.all([consumer.close(), running]);
  });
  expect(world.commits.at(-1)!.offset).toBe(10);
});

test('with eachBatchAutoResolve false, calls that resolve nothing follow after a backoff, and health reports them', async () => {
  const world = new GroupWorld(1, 1);
  const consumer = world.consumer();
  consumer.subscribe('t');
  const times: number[] = [];
  await world.run(async () => {
    const running = consumer.run({ eachBatchAutoResolve: false, eachBatch: () => void times.push(world.simulation.timeMs) });
    while (times.length < 7) await world.wait(10);
    expect((await consumer.health()).problems).toEqual([expect.stringMatching(/^t-0 is stuck at offset 0, which \d+ calls of eachBatch/)]);
    await Promise.all([consumer.close(), running]);
  });
  expect(times[1]! - times[0]!).toBeGreaterThanOrEqual(300);
  expect(world.commits.at(-1)?.offset ?? 0).toBe(0);
});
