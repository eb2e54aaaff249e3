import { describe, expect, test, vi } from 'vitest';
import { requestFrame } from '@millrace/network-client';
import { decodeResponseHeader, ErrorCode, Reader, RecordBatchBuilder, ZERO_UUID } from '@millrace/protocol/internal';
import { deleteTopics, fetch } from '../apis.js';
import { batch, joined, withBroker, valuesIn, type Story } from '../story.js';

const big = (letter: string) => letter.repeat(1000);

function request(
  topics: {
    topic?: string;
    topicId?: string;
    partitions: { partition: number; fetchOffset: number; partitionMaxBytes?: number; currentLeaderEpoch?: number }[];
  }[],
  more: object = {},
) {
  const filled = topics.map((topic) => ({
    ...topic,
    partitions: topic.partitions.map((partition) => ({ partitionMaxBytes: 2 ** 20, ...partition })),
  }));
  return { maxWaitMs: 0, minBytes: 0, maxBytes: 2 ** 26, topics: filled, ...more };
}

async function three(story: Story): Promise<number> {
  await story.createTopic('t');
  const first = batch([big('a')]);
  await story.produceTo('t', 0, first);
  await story.produceTo('t', 0, batch([big('b')]));
  await story.produceTo('t', 0, batch([big('c')]));
  return first.length;
}

describe('Fetch', () => {
  test('returns whole batches with their offsets, from the one that contains the fetch offset on', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t');
      await story.produceTo('t', 0, batch(['a', 'b', 'c']));
      await story.produceTo('t', 0, batch(['d']));
      const { records, ...rest } = await story.fetchFrom('t', 0, 2);
      expect(valuesIn(records)).toEqual(['0:a', '1:b', '2:c', '3:d']);
      expect(rest).toMatchObject({
        partitionIndex: 0,
        errorCode: 0,
        highWatermark: 4,
        lastStableOffset: 4,
        logStartOffset: 0,
        abortedTransactions: null,
      });
    }));

  test('returns one batch even if it is larger than the limit, and cuts later ones at the limit', () =>
    withBroker({}, async (story) => {
      const size = await three(story);
      expect((await story.fetchFrom('t', 0, 0, { maxBytes: 1 })).records!.length).toBe(size);
      expect((await story.fetchFrom('t', 0, 0, { maxBytes: size + 10 })).records!.length).toBe(size + 10);
      expect((await story.fetchFrom('t', 0, 3)).records).toEqual(new Uint8Array(0));
    }));

  test('only the first partition may exceed the limit, and the others return nothing', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t', {}, 3);
      const one = batch([big('a')]);
      for (const partition of [0, 1, 2]) await story.produceTo('t', partition, one.slice());
      const partitions = [0, 1, 2].map((partition) => ({ partition, fetchOffset: 0 }));
      const bytesOf = async (maxBytes: number, partitionMaxBytes: number) => {
        const topics = [{ topic: 't', partitions: partitions.map((partition) => ({ ...partition, partitionMaxBytes })) }];
        const { responses } = await story.request(fetch, request(topics, { maxBytes }), 12);
        return responses[0]!.partitions.map(({ partitionIndex, records }) => [partitionIndex, records!.length]);
      };
      expect(await bytesOf(100, 2 ** 20)).toEqual([
        [0, one.length],
        [1, 0],
        [2, 0],
      ]);
      expect(await bytesOf(one.length + 100, 2 ** 20)).toEqual([
        [0, one.length],
        [1, 0],
        [2, 0],
      ]);
      expect(await bytesOf(2 ** 20, 10)).toEqual([
        [0, one.length],
        [1, 0],
        [2, 0],
      ]);
      expect(await bytesOf(2 ** 20, one.length)).toEqual([
        [0, one.length],
        [1, one.length],
        [2, one.length],
      ]);
    }));

  test('returns an error per partition, and the records of the others', () =>
    withBroker({}, async (story) => {
      await three(story);
      const requested = (partition: object) => ({ topic: 't', partitions: [{ partition: 0, fetchOffset: 0, ...partition }] });
      const errorOf = async (topic: Parameters<typeof request>[0][0]) => {
        const { responses } = await story.request(fetch, request([topic]), 12);
        const { errorCode, highWatermark, lastStableOffset, logStartOffset, records } = responses[0]!.partitions[0]!;
        return [errorCode, highWatermark, lastStableOffset, logStartOffset, records];
      };
      const nothing = [-1, -1, -1, new Uint8Array(0)];
      expect(await errorOf(requested({ fetchOffset: 4 }))).toEqual([ErrorCode.OFFSET_OUT_OF_RANGE, ...nothing]);
      expect(await errorOf(requested({ fetchOffset: -1 }))).toEqual([ErrorCode.OFFSET_OUT_OF_RANGE, ...nothing]);
      expect(await errorOf(requested({ partition: 1 }))).toEqual([ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, ...nothing]);
      expect(await errorOf({ topic: 'none', partitions: [{ partition: 0, fetchOffset: 0 }] })).toEqual([
        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
        ...nothing,
      ]);
      expect(await errorOf(requested({ currentLeaderEpoch: 7 }))).toEqual([ErrorCode.UNKNOWN_LEADER_EPOCH, ...nothing]);
      const { responses } = await story.request(fetch, request([requested({ partition: 9 }), requested({})]), 12);
      const both = responses.flatMap((topic) => topic.partitions).map(({ partitionIndex, errorCode }) => [partitionIndex, errorCode]);
      expect(both).toEqual([
        [9, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION],
        [0, 0],
      ]);
    }));

  test('identifies topics by ID from version 13 on, and does not find a deleted one', () =>
    withBroker({}, async (story) => {
      const topicId = await story.createTopic('t');
      await story.produceTo('t', 0, batch(['a']));
      const requested = (id: string) => request([{ topicId: id, partitions: [{ partition: 0, fetchOffset: 0 }] }]);
      const { responses } = await story.request(fetch, requested(topicId), 17);
      expect(responses[0]).toMatchObject({ topicId, partitions: [{ errorCode: 0, highWatermark: 1 }] });
      await story.request(deleteTopics, { topics: [{ name: 't', topicId: ZERO_UUID }], timeoutMs: 1000 });
      const created = await story.createTopic('t');
      expect(created).not.toBe(topicId);
      const old = await story.request(fetch, requested(topicId), 17);
      expect(old.responses[0]).toMatchObject({ topicId, partitions: [{ errorCode: ErrorCode.UNKNOWN_TOPIC_ID }] });
      expect((await story.request(fetch, requested(created), 17)).responses[0]!.partitions[0]).toMatchObject({
        errorCode: 0,
        highWatermark: 0,
        records: new Uint8Array(0),
      });
    }));

  test('waits for min.bytes until max.wait is over', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t');
      await story.produceTo('t', 0, batch(['a']));
      const before = story.nowMs;
      const topics = [{ topic: 't', partitions: [{ partition: 0, fetchOffset: 0 }] }];
      const { responses } = await story.request(fetch, request(topics, { maxWaitMs: 500, minBytes: 1000 }), 12);
      expect(valuesIn(responses[0]!.partitions[0]!.records)).toEqual(['0:a']);
      expect(story.nowMs - before).toBeGreaterThanOrEqual(500);
      expect(story.nowMs - before).toBeLessThan(600);
    }));

  test.each([
    ['without a session', -1],
    ['in a session', 0],
  ])('waits for min.bytes only in the last segment, and not beyond a roll: %s', (_, firstEpoch) =>
    withBroker({}, async (story) => {
      await story.createTopic('t', { 'internal.segment.bytes': '100' });
      for (const value of ['a', 'b', 'c']) await story.produceTo('t', 0, batch([value]));
      const reader = await story.connect();
      let session = { sessionId: 0, sessionEpoch: firstEpoch };
      const read = async (fetchOffset: number) => {
        const begunMs = story.nowMs;
        const topics = [{ topic: 't', partitions: [{ partition: 0, fetchOffset }] }];
        const response = await reader.sendVersion(fetch, request(topics, { maxWaitMs: 5_000, minBytes: 1000, ...session }), 12);
        if (firstEpoch === 0) session = { sessionId: response.sessionId, sessionEpoch: session.sessionEpoch + 1 };
        return `${valuesIn(response.responses[0].partitions[0].records).join()} after ${Math.round((story.nowMs - begunMs) / 1000)} s`;
      };
      expect([await read(0), await read(1), await read(2)]).toEqual(['0:a after 0 s', '1:b after 0 s', '2:c after 5 s']);
      const waiting = read(3);
      for (const value of ['d', 'e']) {
        await story.wait(1_000);
        await story.produceTo('t', 0, batch([value]));
      }
      expect(await waiting).toBe('3:d after 2 s');
      reader.close();
    }),
  );

  test.each([
    ['max.wait is 0', 0, [{ topic: 't', partitions: [{ partition: 0, fetchOffset: 0 }] }]],
    ['the request names no partition', 5_000, []],
  ])('does not wait for min.bytes, nor count as expired, if %s', (_, maxWaitMs, topics) =>
    withBroker({}, async (story) => {
      await story.createTopic('t');
      const expired = vi.spyOn(story.node.node.delayed, 'expired');
      const before = story.nowMs;
      expect(await story.request(fetch, request(topics, { maxWaitMs, minBytes: 1000 }), 12)).toMatchObject({ errorCode: 0 });
      expect(story.nowMs - before).toBeLessThan(100);
      expect(expired).not.toHaveBeenCalled();
    }),
  );

  test('waits for min.bytes even if max.wait is only 1 ms', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t');
      const expired = vi.spyOn(story.node.node.delayed, 'expired');
      const topics = [{ topic: 't', partitions: [{ partition: 0, fetchOffset: 0 }] }];
      await story.request(fetch, request(topics, { maxWaitMs: 1, minBytes: 1000 }), 12);
      expect(expired.mock.calls).toEqual([['consumer']]);
    }));

  test('returns as soon as there are enough bytes', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t');
      const before = story.nowMs;
      const reader = await story.connect();
      const topics = [{ topic: 't', partitions: [{ partition: 0, fetchOffset: 0 }] }];
      const waiting = reader.sendVersion(fetch, request(topics, { maxWaitMs: 60_000, minBytes: 1 }), 12);
      await story.wait(100);
      await story.produceTo('t', 0, batch(['a']));
      expect(valuesIn((await waiting).responses[0]!.partitions[0]!.records)).toEqual(['0:a']);
      expect(story.nowMs - before).toBeLessThan(1000);
      reader.close();
    }));

  test('returns when the topic that it waits for is deleted', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t');
      const reader = await story.connect();
      const topics = [{ topic: 't', partitions: [{ partition: 0, fetchOffset: 0 }] }];
      const waiting = reader.sendVersion(fetch, request(topics, { maxWaitMs: 60_000, minBytes: 1 }), 12);
      await story.wait(100);
      await story.request(deleteTopics, { topics: [{ name: 't', topicId: ZERO_UUID }], timeoutMs: 1000 });
      expect((await waiting).responses[0]!.partitions[0]!.errorCode).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
      reader.close();
    }));

  test('sends the records that it has found even if the topic is deleted meanwhile', () =>
    withBroker({ 'log.segment.delete.delay.ms': '100' }, async (story) => {
      await story.createTopic('t');
      for (let count = 0; count < 4; count++) await story.produceTo('t', 0, batch([String(count).repeat(500_000)]));
      const connection = await story.rawConnection();
      const received: Uint8Array[] = [];
      connection.start({ onBytes: (view) => received.push(view.slice()), onDrain: () => {}, onClose: () => {} });
      const topics = [{ topic: 't', partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 2 ** 25 }] }];
      connection.write(joined(...requestFrame(fetch.request, request(topics, { maxBytes: 2 ** 25 }), 12, 1, 'slow')));
      connection.pause();
      await story.wait(50);
      await story.request(deleteTopics, { topics: [{ name: 't', topicId: ZERO_UUID }], timeoutMs: 1000 });
      await story.wait(1000);
      expect(story.host.platform.files.list('/data').filter((name) => name.startsWith('t-0'))).toEqual([]);
      connection.resume();
      await story.wait(1000);
      const bytes = Buffer.concat(received);
      const reader = new Reader(bytes, 4);
      decodeResponseHeader(reader, fetch.response, 12);
      const { records } = fetch.response.decode(reader, 12).responses[0]!.partitions[0]!;
      expect(valuesIn(records).map((value) => value.slice(0, 5))).toEqual(
        Array.from({ length: 4 }, (_, index) => `${index}:${String(index).repeat(3)}`),
      );
      connection.destroy();
    }));

  test('reads committed records up to the last stable offset, and lists aborted transactions', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t');
      // Transactions are not supported yet, so append what a coordinator would have allowed.
      const log = story.partition('t', 0)!;
      const write = (bytes: Uint8Array) => log.append(bytes, 'coordinator', story.nowMs);
      const producer = { producerId: 7, producerEpoch: 0 };
      write(batch(['aborted'], { ...producer, baseSequence: 0, transactional: true }));
      const marker = (type: number) => {
        const key = Uint8Array.of(0, 0, 0, type);
        return { key, value: Uint8Array.of(0, 0, 0, 0, 0, 0) };
      };
      const abort = new RecordBatchBuilder({ ...producer, transactional: true, control: true });
      abort.append(story.nowMs, marker(0).key, marker(0).value);
      write(abort.build());
      write(batch(['kept']));
      write(batch(['open'], { producerId: 8, producerEpoch: 0, baseSequence: 0, transactional: true }));
      await story.wait(10);
      const committed = await story.fetchFrom('t', 0, 0, { isolationLevel: 1 });
      expect(committed).toMatchObject({ highWatermark: 4, lastStableOffset: 3, abortedTransactions: [{ producerId: 7, firstOffset: 0 }] });
      expect(valuesIn(committed.records).length).toBe(3);
      const all = await story.fetchFrom('t', 0, 0);
      expect(all).toMatchObject({ highWatermark: 4, lastStableOffset: 3, abortedTransactions: null });
      expect(valuesIn(all.records).length).toBe(4);
      const end = await story.fetchFrom('t', 0, 3, { isolationLevel: 1 });
      expect(end).toMatchObject({ errorCode: 0, abortedTransactions: [], records: new Uint8Array(0) });
    }));
});

describe('fetch sessions (KIP-227)', () => {
  const partitionsOf = (response: {
    responses: readonly { topic: string; partitions: readonly { partitionIndex: number; records: Uint8Array | null }[] }[];
  }) =>
    response.responses.flatMap(({ topic, partitions }) =>
      partitions.map(({ partitionIndex, records }) => `${topic}-${partitionIndex} ${valuesIn(records).join()}`),
    );

  test('exchange only changes', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t', {}, 2);
      const all = [{ topic: 't', partitions: [0, 1].map((partition) => ({ partition, fetchOffset: 0 })) }];
      const first = await story.request(fetch, request(all, { sessionId: 0, sessionEpoch: 0 }), 12);
      expect(first.sessionId).toBeGreaterThan(0);
      expect(partitionsOf(first)).toEqual(['t-0 ', 't-1 ']);
      const { sessionId } = first;
      expect(await story.request(fetch, request([], { sessionId, sessionEpoch: 1 }), 12)).toMatchObject({
        errorCode: 0,
        sessionId,
        responses: [],
      });
      await story.produceTo('t', 1, batch(['a']));
      expect(partitionsOf(await story.request(fetch, request([], { sessionId, sessionEpoch: 2 }), 12))).toEqual(['t-1 0:a']);
      const moved = [{ topic: 't', partitions: [{ partition: 1, fetchOffset: 1 }] }];
      expect(partitionsOf(await story.request(fetch, request(moved, { sessionId, sessionEpoch: 3 }), 12))).toEqual([]);
      await story.produceTo('t', 0, batch(['b']));
      const forgottenTopicsData = [{ topic: 't', partitions: [0] }];
      expect(partitionsOf(await story.request(fetch, request([], { sessionId, sessionEpoch: 4, forgottenTopicsData }), 12))).toEqual([]);
      expect(await story.request(fetch, request([], { sessionId, sessionEpoch: 4 }), 12)).toMatchObject({
        errorCode: ErrorCode.INVALID_FETCH_SESSION_EPOCH,
        responses: [],
      });
      expect(await story.request(fetch, request([], { sessionId: sessionId + 1, sessionEpoch: 5 }), 12)).toMatchObject({
        errorCode: ErrorCode.FETCH_SESSION_ID_NOT_FOUND,
      });
      expect(await story.request(fetch, request([], { sessionId, sessionEpoch: 5 }), 13)).toMatchObject({
        errorCode: ErrorCode.FETCH_SESSION_TOPIC_ID_ERROR,
      });
      // A final request ends the session.
      await story.request(fetch, request(moved, { sessionId, sessionEpoch: -1 }), 12);
      expect(await story.request(fetch, request([], { sessionId, sessionEpoch: 5 }), 12)).toMatchObject({
        errorCode: ErrorCode.FETCH_SESSION_ID_NOT_FOUND,
      });
    }));

  const waiting = { maxWaitMs: 10_000, minBytes: 1 };

  /** Opens a session in which all three partitions of t are quiet. The next epoch is 2. */
  async function quietSession(story: Story): Promise<number> {
    await story.createTopic('t', {}, 3);
    const all = [{ topic: 't', partitions: [0, 1, 2].map((partition) => ({ partition, fetchOffset: 0 })) }];
    const { sessionId } = await story.request(fetch, request(all, { sessionId: 0, sessionEpoch: 0 }), 12);
    await story.request(fetch, request([], { sessionId, sessionEpoch: 1 }), 12);
    return sessionId;
  }

  test('read quiet partitions only when they have data, and every 250 ms', () =>
    withBroker({}, async (story) => {
      const sessionId = await quietSession(story);
      const reads = [0, 1, 2].map((index) => vi.spyOn(story.partition('t', index)!.log, 'read'));
      for (const partition of [2, 0]) await story.produceTo('t', partition, batch(['a']));
      expect(partitionsOf(await story.request(fetch, request([], { sessionId, sessionEpoch: 2 }), 12))).toEqual(['t-0 0:a', 't-2 0:a']);
      expect(reads.map(({ mock }) => mock.calls.length)).toEqual([1, 0, 1]);
      await story.wait(250);
      await story.request(fetch, request([], { sessionId, sessionEpoch: 3 }), 12);
      expect(reads.map(({ mock }) => mock.calls.length)).toEqual([2, 1, 2]);
    }));

  test('wait for the data of a quiet partition, also if its first batch is not enough', () =>
    withBroker({}, async (story) => {
      const sessionId = await quietSession(story);
      const begunMs = story.nowMs;
      const other = await story.connect();
      const response = other.sendVersion(fetch, request([], { ...waiting, minBytes: 100, sessionId, sessionEpoch: 2 }), 12);
      for (const value of ['a', 'b']) {
        await story.wait(20);
        await story.produceTo('t', 1, batch([value]));
      }
      expect(partitionsOf(await response)).toEqual(['t-1 0:a,1:b']);
      expect(story.nowMs - begunMs).toBeLessThan(1000);
    }));

  test.each([
    ['adds a topic', 3],
    ['ends the session', -1],
  ])('give nothing to a waiting fetch if a request on another connection %s', (_name, sessionEpoch) =>
    withBroker({}, async (story) => {
      await story.createTopic('secret');
      await story.produceTo('secret', 0, batch(['a']));
      const sessionId = await quietSession(story);
      const begunMs = story.nowMs;
      const response = (await story.connect()).sendVersion(fetch, request([], { ...waiting, sessionId, sessionEpoch: 2 }), 12);
      await story.wait(20);
      const secret = [{ topic: 'secret', partitions: [{ partition: 0, fetchOffset: 0 }] }];
      await story.request(fetch, request(secret, { sessionId, sessionEpoch }), 12);
      expect(partitionsOf(await response)).toEqual([]);
      expect(story.nowMs - begunMs).toBeLessThan(1000);
    }),
  );

  test('may start empty, and end when they become empty', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t');
      const { sessionId } = await story.request(fetch, request([], { sessionId: 0, sessionEpoch: 0 }), 12);
      expect(sessionId).toBeGreaterThan(0);
      const all = [{ topic: 't', partitions: [{ partition: 0, fetchOffset: 0 }] }];
      expect(partitionsOf(await story.request(fetch, request(all, { sessionId, sessionEpoch: 1 }), 12))).toEqual(['t-0 ']);
      const forgottenTopicsData = [{ topic: 't', partitions: [0] }];
      expect(await story.request(fetch, request([], { sessionId, sessionEpoch: 2, forgottenTopicsData }), 12)).toMatchObject({
        errorCode: 0,
        sessionId: 0,
        responses: [],
      });
      expect(await story.request(fetch, request([], { sessionId, sessionEpoch: 3 }), 12)).toMatchObject({
        errorCode: ErrorCode.FETCH_SESSION_ID_NOT_FOUND,
      });
    }));

  test('read the partitions in turns if the byte limit is too small for all', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t', {}, 3);
      for (const partition of [0, 1, 2]) await story.produceTo('t', partition, batch([big(String(partition))]));
      const all = [{ topic: 't', partitions: [0, 1, 2].map((partition) => ({ partition, fetchOffset: 0 })) }];
      const first = await story.request(fetch, request(all, { sessionId: 0, sessionEpoch: 0, maxBytes: 100 }), 12);
      const { sessionId } = first;
      const served: number[] = [];
      for (let sessionEpoch = 1; sessionEpoch <= 3; sessionEpoch++) {
        const { responses } = await story.request(fetch, request([], { sessionId, sessionEpoch, maxBytes: 100 }), 12);
        served.push(
          ...responses
            .flatMap((topic) => topic.partitions)
            .filter(({ records }) => records!.length > 0)
            .map(({ partitionIndex }) => partitionIndex),
        );
      }
      expect(new Set(served)).toEqual(new Set([0, 1, 2]));
    }));

  test('are not created while the cache is full of active sessions, and the fetch succeeds', () =>
    withBroker({ 'max.incremental.fetch.session.cache.slots': '1' }, async (story) => {
      await story.createTopic('t');
      const all = [{ topic: 't', partitions: [{ partition: 0, fetchOffset: 0 }] }];
      expect((await story.request(fetch, request(all, { sessionId: 0, sessionEpoch: 0 }), 12)).sessionId).toBeGreaterThan(0);
      expect((await story.request(fetch, request(all, { sessionId: 0, sessionEpoch: 0 }), 12)).sessionId).toBe(0);
      await story.wait(121_000);
      expect((await story.request(fetch, request(all, { sessionId: 0, sessionEpoch: 0 }), 12)).sessionId).toBeGreaterThan(0);
    }));
});
