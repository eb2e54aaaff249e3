/** What the run of a share consumer does with a record whose handler fails. The delivery limit is Kafka's default of five. */
import { ErrorCode, KafkaError } from '@millrace/protocol';
import { shareAcknowledgeApi } from '@millrace/protocol/messages/share-acknowledge';
import { expect, test } from 'vitest';
import type { DeadLetterRecord, ShareRunOptions } from '../src/index.js';
import { ScriptedShareGroup } from './scripted-share-group.js';

const down = new Error('down');
const corrupt = Object.assign(new Error('corrupt'), { retriable: false });
const fatal = Object.assign(new KafkaError(ErrorCode.PRODUCER_FENCED), { isFatal: true });
const outcome = (result: unknown): unknown => (result instanceof Error ? Promise.reject(result) : result);
const failFirst: ShareRunOptions = { eachMessage: ({ message }) => outcome(message.offset === 0 ? down : null) };

function deadLetters() {
  const letters: string[] = [];
  const producer = async ({ headers }: DeadLetterRecord): Promise<void> => {
    const text = (name: string): string => new TextDecoder().decode(headers.find(({ key }) => key.endsWith(name))!.value!);
    letters.push(`offset ${text('.offset')}, attempts ${text('.attempts')}: ${text('.message')}`);
  };
  return { letters, deadLetter: { topic: 'dead', producer } };
}

/** Returns what the broker had received before the consumer was closed. */
function acknowledgedAfter(group: ScriptedShareGroup, timeMs: number, options: ShareRunOptions): Promise<unknown> {
  return group.tell(async (worker) => {
    await Promise.race([worker.run(options), group.wait(timeMs)]);
    return [...group.acknowledged];
  });
}

test.each<[unknown[], string]>([
  [['done'], 'accept'],
  [['reject'], 'reject'],
  [[corrupt], 'reject'],
  [['release', down, 'done'], 'accept'],
  [['release', down, down], 'reject'],
])('with two retries and no deadLetter, the outcomes %s are acknowledged with %s', async (results, type) => {
  const group = new ScriptedShareGroup().offer([1]);
  let calls = 0;
  const options = { eachMessage: () => outcome(results[calls++]), retries: 2, retryBackoffMs: 10 };
  expect([await acknowledgedAfter(group, 2_000, options), calls]).toEqual([[`${type} 0`], results.length]);
  expect(group.logged.filter((line) => line.includes('rejecting it'))).toHaveLength(type === 'reject' ? 1 : 0);
});

test.each([
  [300_000, []],
  [500_000, ['reject 0']],
])('by default, a record that has failed for %i ms is acknowledged with %j', async (timeMs, expected) => {
  expect(await acknowledgedAfter(new ScriptedShareGroup().offer([1]), timeMs, failFirst)).toEqual(expected);
});

test.each([true, false])('the last delivery only gives the record up, with deadLetter: %s', async (hasDeadLetter) => {
  const group = new ScriptedShareGroup().offer([5]);
  const { letters, deadLetter } = deadLetters();
  let calls = 0;
  const acknowledged = await acknowledgedAfter(group, 2_000, { eachMessage: () => calls++, ...(hasDeadLetter && { deadLetter }) });
  expect([acknowledged, calls, letters.length]).toEqual(hasDeadLetter ? [['accept 0'], 0, 1] : [['release 0'], 0, 0]);
});

test.each([
  [[2, 2, 1], '+0 +1 +2 -0 -1 -2'],
  [[3, 3, 3], '+0 -0 +1 -1 +2 -2'],
  [[4, 4, 4], '+2 -2 +1 -1 +0 -0'],
  [[1, 3, 4, 1], '+2 -2 +1 -1 +0 +3 -0 -3'],
])('the calls for the deliveries %j begin and end as %s', async (deliveries, expected) => {
  const group = new ScriptedShareGroup().offer(deliveries);
  const events: string[] = [];
  const eachMessage: ShareRunOptions['eachMessage'] = async ({ message: { offset, deliveryCount } }) => {
    if (deliveryCount! >= 3) expect(group.acknowledged).toHaveLength(events.length / 2);
    events.push(`+${offset}`);
    await group.wait(1_000 + offset);
    events.push(`-${offset}`);
  };
  await acknowledgedAfter(group, 10_000, { eachMessage, recordsConcurrentlyProcessed: 10 });
  expect([events.join(' '), group.logged]).toEqual([expected, []]);
});

test.each([
  [3, '+0 -0 +1 -1 +2 +1 -2 -1'],
  [4, '+0 -0 +1 -1 +2 -2 +1 -1'],
])('a record at delivery %i waits for the running calls, and lets others go on during its backoff: %s', async (delivery, expected) => {
  const group = new ScriptedShareGroup().offer([1]).offer([delivery], 1).offer([1], 2);
  const events: string[] = [];
  const eachMessage: ShareRunOptions['eachMessage'] = async ({ message: { offset } }) => {
    events.push(`+${offset}`);
    await group.wait(2_000);
    events.push(`-${offset}`);
    return events.length === 4 ? 'release' : 'accept';
  };
  await acknowledgedAfter(group, 15_000, { eachMessage, recordsConcurrentlyProcessed: 10 });
  expect(events.join(' ')).toBe(expected);
});

test.each([
  [1, 3],
  [3, 1],
])('a call at delivery %i that hangs holds up one at delivery %i only for maxPollIntervalMs', async (hanging, other) => {
  const group = new ScriptedShareGroup({ maxPollIntervalMs: 10_000 }).offer([hanging]).offer([other], 1);
  const eachMessage: ShareRunOptions['eachMessage'] = ({ message }) => message.offset === 0 && new Promise(() => {});
  expect(await acknowledgedAfter(group, 15_000, { eachMessage, recordsConcurrentlyProcessed: 2, stopTimeoutMs: 0 })).toEqual(['accept 1']);
});

test.each<[unknown[], string[], number]>([
  [['done'], [], 0],
  [[down, down, 'done'], [], 2],
  [['release', 'done'], [], 0],
  [[down, down, down], ['offset 0, attempts 3: down'], 2],
  [[corrupt], ['offset 0, attempts 1: corrupt'], 0],
  [['reject'], ["offset 0, attempts 1: the handler returned 'reject'"], 0],
  [[new Promise(() => {}), 'done'], [], 1],
])('with two retries, the outcomes %s write the dead letters %j and accept the record', async (results, expected, warnings) => {
  const group = new ScriptedShareGroup().offer([1]);
  const { letters, deadLetter } = deadLetters();
  let calls = 0;
  const options = { eachMessage: () => outcome(results[calls++]), deadLetter, retries: 2, retryBackoffMs: 10, handlerTimeoutMs: 100 };
  expect(await acknowledgedAfter(group, 1_000, options)).toEqual(['accept 0']);
  expect({ calls, letters }).toEqual({ calls: results.length, letters: expected });
  expect(group.logged.filter((line) => line.endsWith('trying again'))).toHaveLength(warnings);
});

test.each<[string, Error, Partial<ShareRunOptions>, Error]>([
  ['a fatal error', fatal, {}, fatal],
  ['a fatal error despite deadLetter', fatal, { deadLetter: deadLetters().deadLetter }, fatal],
  ['a dead letter that cannot be written', corrupt, { deadLetter: { topic: 'dead', producer: () => Promise.reject(down) } }, down],
])('%s ends the run and releases the record', async (_, thrown, options, expected) => {
  const group = new ScriptedShareGroup().offer([1]);
  await expect(acknowledgedAfter(group, 2_000, { eachMessage: () => outcome(thrown), ...options })).rejects.toBe(expected);
  expect(group.acknowledged).toEqual(['release 0']);
});

test.each<[number[], string[], string[]]>([
  [[4], ['release 0'], []],
  [[5], ['accept 0'], ['offset 0, attempts 0: no worker finished the record in 4 deliveries']],
  [[1, 5], ['accept 1', 'release 0'], ['offset 1, attempts 0: no worker finished the record in 4 deliveries']],
])('a stop writes dead letters only for the last of the deliveries %j', async (deliveries, acknowledged, expected) => {
  const group = new ScriptedShareGroup().offer(deliveries);
  const { letters, deadLetter } = deadLetters();
  await acknowledgedAfter(group, 1_000, { ...failFirst, deadLetter, retryBackoffMs: 10_000 });
  expect(group.acknowledged.toSorted()).toEqual(acknowledged);
  expect(letters).toEqual(expected);
});

test('processes its redelivered records after unsubscribe if a release would use up a delivery', async () => {
  const group = new ScriptedShareGroup().offer([2, 2]);
  const eachMessage = (): Promise<void> => group.worker.unsubscribe();
  expect(await acknowledgedAfter(group, 5_000, { eachMessage })).toEqual(['accept 0', 'accept 1']);
});

test.each<[string, (group: ScriptedShareGroup) => unknown]>([
  ['refuses', (group) => (group.renewalError = ErrorCode.INVALID_RECORD_STATE)],
  ['is too old', (group) => group.broker.maxVersions.set(shareAcknowledgeApi.key, 1)],
])('releases a held record in its session if the broker %s to renew the lock', async (_, prepare) => {
  const group = new ScriptedShareGroup().offer([2]);
  group.lockTimeoutMs = 4_000;
  prepare(group);
  expect(await acknowledgedAfter(group, 4_000, failFirst)).toEqual(['release 0']);
});

test.each([
  [1, 4_000, []],
  [1, 8_000, ['release 1']],
  [2, 8_000, []],
])('passes on only a first delivery that has waited five seconds for a slot: delivery %i, %i ms', async (delivery, timeMs, expected) => {
  const group = new ScriptedShareGroup().offer([1, delivery]);
  expect(await acknowledgedAfter(group, timeMs, { eachMessage: () => group.wait(9_000) })).toEqual(expected);
});
