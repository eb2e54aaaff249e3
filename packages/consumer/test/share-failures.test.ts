/** What the run of a share consumer does with a record whose handler fails. The delivery limit is Kafka's default of five. */
import { ErrorCode, KafkaError } from '@millrace/protocol';
import { describeShareGroupOffsetsApi } from '@millrace/protocol/messages/describe-share-group-offsets';
import { shareAcknowledgeApi } from '@millrace/protocol/messages/share-acknowledge';
import { expect, test } from 'vitest';
import type { DeadLetterRecord, ShareRunOptions } from '../src/index.js';
import { TOPIC_ID } from './group-world.js';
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

test.each<[unknown, number, string, string[]]>([
  ['done', 1, 'accept', []],
  ['reject', 1, 'reject', []],
  ['release', 1, 'release', []],
  [down, 1, 'release', ['processing a record failed, releasing it']],
  [corrupt, 1, 'reject', ['a record could not be processed, rejecting it']],
  [down, 5, 'release', ['a record failed at its last delivery, so the broker discards it or writes it to the dead-letter queue']],
])('the outcome %s at delivery %i is acknowledged with %s', async (result, delivery, type, logged) => {
  const group = new ScriptedShareGroup().offer([delivery]);
  expect(await acknowledgedAfter(group, 2_000, { eachMessage: () => outcome(result) })).toEqual([`${type} 0`]);
  expect(group.logged).toEqual(logged);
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
  [[5], ['accept 0'], ['offset 0, attempts 1: down']],
  [[1, 5], ['accept 1', 'release 0'], ['offset 1, attempts 0: the worker stopped before it had begun the last delivery']],
])('a stop writes dead letters only for the last of the deliveries %j', async (deliveries, acknowledged, expected) => {
  const group = new ScriptedShareGroup().offer(deliveries);
  const { letters, deadLetter } = deadLetters();
  await acknowledgedAfter(group, 1_000, { ...failFirst, deadLetter, retryBackoffMs: 10_000 });
  expect(group.acknowledged.toSorted()).toEqual(acknowledged);
  expect(letters).toEqual(expected);
});

test.each<[string, number, number | null, number, boolean]>([
  ['is held for less than ten seconds', 2, null, 9_000, false],
  ['is released after ten seconds', 2, null, 12_000, true],
  ['is held longer at its third delivery', 3, null, 12_000, false],
  ['is released when a later record succeeds', 3, 1, 5_000, true],
  ['does not risk its last delivery on one success', 4, 999, 8_000, false],
  ['is released when the partition is 1,000 records ahead', 4, 1_000, 8_000, true],
])('in an outage, a record %s', async (_, delivery, succeeding, timeMs, isReleased) => {
  const group = new ScriptedShareGroup().offer([delivery]);
  if (succeeding !== null) group.offer([1], succeeding);
  const acknowledged = (await acknowledgedAfter(group, timeMs, failFirst)) as string[];
  expect(acknowledged.includes('release 0')).toBe(isReleased);
  expect(group.acknowledged.filter((line) => line.endsWith(' 0'))).toEqual(['release 0']);
});

test.each([
  [2_001, 11, 0, ['release 0']],
  [2_001, 12, 0, []],
  [2_000, 1, 0, []],
  [2_001, -1, 0, []],
  [2_001, 0, ErrorCode.TOPIC_AUTHORIZATION_FAILED, []],
])('releases a held record only if it blocks its partition: end %i, lag %i, error %i', async (end, lag, errorCode, expected) => {
  const group = new ScriptedShareGroup().offer([2]);
  group.end = end;
  const partitions = [{ partitionIndex: 0, startOffset: 0, leaderEpoch: 0, lag, errorCode }];
  const groups = [{ groupId: 'g', errorCode: 0, topics: [{ topicName: 't', topicId: TOPIC_ID, partitions }] }];
  group.broker.handle(describeShareGroupOffsetsApi, () => ({ throttleTimeMs: 0, groups }));
  expect(await acknowledgedAfter(group, 4_000, failFirst)).toEqual(expected);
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
