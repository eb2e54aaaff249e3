import { ErrorCode, KafkaError } from '@millrace/network-client';
import { expect, test } from 'vitest';
import { StreamsBuilder } from '../src/index.js';
import { findTopics, prepareTopics } from '../src/runtime/internal-topics.js';

/** Prepares a repartition topic and the changelog of a versioned store on a cluster that refuses one setting. */
function prepare(refused: string, code: number) {
  const builder = new StreamsBuilder();
  builder.stream('in').repartition({ name: 'moved' }).toTable({ store: 'history', historyRetention: '1h' });
  const requests = [];
  const admin = {
    describeTopics: async (topics) =>
      topics.map((topic) => ({ topic, partitions: [{}], error: topic === 'in' ? null : { code: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION } })),
    async createTopics(topics) {
      requests.push(Object.fromEntries(topics.map(({ topic, configs }) => [topic, configs])));
      return topics.map(({ topic, configs }) => ({
        topic,
        error: refused in configs ? new KafkaError(code, `${refused} is protected`) : null,
      }));
    },
  };
  return { requests, prepared: prepareTopics(admin, builder.build(), 'app', undefined, { info() {} }, '', async () => {}) };
}

test.each([ErrorCode.INVALID_CONFIG, ErrorCode.POLICY_VIOLATION, ErrorCode.INVALID_REQUEST])(
  'creates a repartition topic without segment.bytes after the error %i',
  async (code) => {
    const { requests, prepared } = prepare('segment.bytes', code);
    await prepared;
    expect(Object.keys(requests[0])).toEqual(['app-moved-repartition', 'app-history-changelog']);
    expect(requests.slice(1)).toEqual([
      { 'app-moved-repartition': { 'cleanup.policy': 'delete', 'retention.ms': '-1', 'message.timestamp.type': 'CreateTime' } },
    ]);
  },
);

test.each([
  ['min.compaction.lag.ms', 1],
  ['retention.ms', 2],
])('fails rather than leave out %s', async (setting, requestCount) => {
  const { requests, prepared } = prepare(setting, ErrorCode.POLICY_VIOLATION);
  await expect(prepared).rejects.toThrow(`${setting} is protected`);
  expect(requests).toHaveLength(requestCount);
});

test.each([
  [1_000, null],
  [Infinity, "input topic 'in' does not exist"],
])('gives the brokers a second to learn of an input topic, which takes %d ms', async (knownAtMs, problem) => {
  const builder = new StreamsBuilder();
  builder.stream('in').to('out');
  let nowMs = 0;
  const unknown = { code: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION };
  const admin = { describeTopics: async ([topic]) => [{ topic, partitions: [{}], error: nowMs < knownAtMs ? unknown : null }] };
  const wait = async (delayMs) => void (nowMs += delayMs);
  const prepared = prepareTopics(admin, builder.build(), 'app', undefined, { info() {} }, '', async () => {}, wait);
  if (problem === null) expect(await prepared).toEqual(new Map([['in', 1]]));
  else await expect(prepared).rejects.toThrow(problem);
});

test.each([
  [1_000, null],
  [Infinity, 'no topic matches the pattern'],
])('gives the brokers a second to learn of the only topic of a pattern, which takes %d ms', async (knownAtMs, problem) => {
  const builder = new StreamsBuilder();
  builder.stream({ pattern: /^in-.*$/ }).to('out');
  let nowMs = 0;
  const admin = { listTopics: async () => (nowMs < knownAtMs ? [] : [{ topic: 'in-a' }]) };
  const found = findTopics(admin, builder.build(), 'app', async (delayMs) => void (nowMs += delayMs));
  if (problem === null) expect((await found).sources().flatMap(({ topics }) => topics)).toEqual(['in-a']);
  else await expect(found).rejects.toThrow(problem);
});
