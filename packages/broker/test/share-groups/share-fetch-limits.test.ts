/** How much one ShareFetch returns, and from which partitions of its session. */
import { errorName } from '@millrace/protocol/internal';
import { alterShareGroupOffsetsApi } from '@millrace/protocol/messages/alter-share-group-offsets';
import { shareFetchApi } from '@millrace/protocol/messages/share-fetch';
import { expect, test } from 'vitest';
import { findCoordinator } from '../apis.js';
import { errorsIn } from '../outcomes.js';
import { sharedBroker } from '../shared-broker.js';
import { batch, type Story, withBroker } from '../story.js';

const oneRecord = () => batch(['.'.repeat(400)]);
const SIZE = oneRecord().length;
const settings = { 'share.coordinator.state.topic.num.partitions': '1', 'fetch.max.bytes': String(3 * SIZE) };

let topicId: string;
let groups = 0;
const onBroker = sharedBroker(settings, async (story) => {
  topicId = await story.createTopic('t', {}, 2);
  for (const partition of [0, 0, 1, 1]) await story.produceTo('t', partition, oneRecord());
  for (const keyType of [0, 2]) await story.request(findCoordinator, { keyType, coordinatorKeys: [`g:${topicId}:0`] });
  await story.wait(500);
});

/** Opens a session on both partitions in a new group. The result fetches, and returns `partition:first-last` of the acquired records. */
async function newMember(story: Story, topicName = 't') {
  const id = await story.topicId(topicName);
  const groupId = `g${groups++}`;
  const partitions = [0, 1].map((partitionIndex) => ({ partitionIndex, startOffset: 0, acknowledgementBatches: [] }));
  expect(errorsIn(await story.request(alterShareGroupOffsetsApi, { groupId, topics: [{ topicName, partitions }] }))).toEqual([]);
  let shareSessionEpoch = 0;
  const fetch = async (changes: object = {}): Promise<string[]> => {
    const limits = { maxWaitMs: 1_000, minBytes: 1, maxBytes: 2 ** 20, maxRecords: 10, batchSize: 10 };
    const session = { groupId, memberId: 'm', shareSessionEpoch: shareSessionEpoch++, topics: [], forgottenTopicsData: [] };
    const { errorCode, responses } = await story.request(shareFetchApi, { ...session, ...limits, ...changes });
    expect(errorName(errorCode)).toBe('NONE');
    return responses
      .flatMap((topic) => topic.partitions)
      .flatMap(({ partitionIndex, acquiredRecords }) =>
        acquiredRecords.map((one) => `${partitionIndex}:${one.firstOffset}-${one.lastOffset}`),
      );
  };
  await fetch({ topics: [{ topicId: id, partitions }], maxRecords: 0 });
  // The broker loads the state of both partitions meanwhile.
  await story.wait(100);
  return fetch;
}

test.each<[string, object, string[], number]>([
  ['stops at fetch.max.bytes of the broker', {}, ['0:0-1', '1:0-0'], 0],
  ['stops at its own byte limit', { maxBytes: 2 * SIZE }, ['0:0-1'], 0],
  ['returns one batch that is larger than its byte limit', { maxBytes: 1 }, ['0:0-0'], 0],
  ['counts the records of all partitions against its limit', { maxRecords: 2 }, ['0:0-1'], 0],
  ['does not wait for more bytes than it may return', { minBytes: 2 ** 20, maxBytes: SIZE }, ['0:0-0'], 0],
  ['leaves out a forgotten partition', { forgotten: [0] }, ['1:0-1'], 0],
  ['waits for its minimum of bytes until its time is over', { forgotten: [0], minBytes: 2 * SIZE + 1 }, ['1:0-1'], 1],
])('ShareFetch %s', (_, { forgotten = [], ...limits }: { forgotten?: number[] }, acquired, seconds) =>
  onBroker(async (story) => {
    const fetch = await newMember(story);
    const begunMs = story.nowMs;
    expect(await fetch({ ...limits, forgottenTopicsData: [{ topicId, partitions: forgotten }] })).toEqual(acquired);
    expect(Math.round((story.nowMs - begunMs) / 1000)).toBe(seconds);
  }),
);

test.each([
  ['in an old segment', { 'internal.segment.bytes': '100' }, 1, '0:0-0'],
  ['with more than the broker reads of a partition', {}, 400_000, '0:0-1'],
])('ShareFetch does not wait for its minimum of bytes %s', (_, configs, valueBytes, acquired) =>
  withBroker({ 'share.coordinator.state.topic.num.partitions': '1' }, async (story) => {
    const id = await story.createTopic('backlog', configs, 2);
    for (let count = 0; count < 3; count++) await story.produceTo('backlog', 0, batch(['.'.repeat(valueBytes)]));
    for (const keyType of [0, 2]) await story.request(findCoordinator, { keyType, coordinatorKeys: [`g:${id}:0`] });
    await story.wait(500);
    const fetch = await newMember(story, 'backlog');
    const begunMs = story.nowMs;
    expect(await fetch({ minBytes: 1_100_000, maxBytes: 2 ** 22 })).toEqual([acquired]);
    expect(Math.round((story.nowMs - begunMs) / 1000)).toBe(0);
  }),
);

test('the partitions of a session take turns if the limit is too small for all', () =>
  onBroker(async (story) => {
    const fetch = await newMember(story);
    const acquired: string[] = [];
    for (let round = 0; round < 4; round++) acquired.push(...(await fetch({ maxRecords: 1 })));
    expect(acquired).toEqual(['0:0-0', '1:0-0', '0:1-1', '1:1-1']);
  }));
