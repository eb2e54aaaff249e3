/** Items that a request names twice, and the order of Apache Kafka's checks. */
import { ErrorCode } from '@millrace/protocol';
import { expect, test } from 'vitest';
import { createTopics, deleteRecords, deleteTopics, fetch, incrementalAlterConfigs, listOffsets, metadata, syncGroup } from '../apis.js';
import { batch, withBroker, valuesIn } from '../story.js';

const { INVALID_REQUEST, INVALID_TOPIC_EXCEPTION, NONE, REQUEST_TIMED_OUT, UNKNOWN_TOPIC_OR_PARTITION, UNSUPPORTED_VERSION } = ErrorCode;

test('a partition that is fetched twice is returned once, from the last offset given', () =>
  withBroker({}, async (story) => {
    await story.createTopic('t', {}, 2);
    for (const value of ['a', 'b', 'c']) await story.produceTo('t', 0, batch([value]));
    const partition = (index: number, fetchOffset: number) => ({ partition: index, fetchOffset, partitionMaxBytes: 1000 });
    const topics = [
      { topic: 't', partitions: [partition(0, 0), partition(1, 0), partition(0, 1)] },
      { topic: 't', partitions: [partition(0, 2)] },
    ];
    const { responses } = await story.request(fetch, { maxWaitMs: 0, minBytes: 0, maxBytes: 1000, isolationLevel: 0, topics }, 12);
    expect(responses[0]!.partitions.map(({ partitionIndex, records }) => [partitionIndex, valuesIn(records)])).toEqual([
      [0, ['2:c']],
      [1, []],
    ]);
  }));

test('ListOffsets refuses a partition that is named twice, once', () =>
  withBroker({}, async (story) => {
    await story.createTopic('t', {}, 2);
    const ask = (...indexes: number[]) => ({ name: 't', partitions: indexes.map((partitionIndex) => ({ partitionIndex, timestamp: -1 })) });
    const { topics } = await story.request(listOffsets, { replicaId: -1, topics: [ask(0, 1), ask(), ask(0)] });
    expect(
      topics.map(({ name, partitions }) => [name, partitions.map(({ partitionIndex, errorCode }) => [partitionIndex, errorCode])]),
    ).toEqual([
      [
        't',
        [
          [0, INVALID_REQUEST],
          [1, NONE],
        ],
      ],
    ]);
  }));

test('a special timestamp that is too new for the version is reported first', () =>
  withBroker({}, async (story) => {
    const { topics } = await story.request(
      listOffsets,
      { replicaId: -1, topics: [{ name: 'nowhere', partitions: [{ partitionIndex: 0, timestamp: -3 }] }] },
      6,
    );
    expect(topics[0]!.partitions[0]!.errorCode).toBe(UNSUPPORTED_VERSION);
  }));

test('DeleteRecords uses the last offset given for a partition', () =>
  withBroker({}, async (story) => {
    await story.createTopic('t');
    await story.produceTo('t', 0, batch(['a', 'b', 'c']));
    const upTo = (name: string, ...offsets: number[]) => ({ name, partitions: offsets.map((offset) => ({ partitionIndex: 0, offset })) });
    const { topics } = await story.request(deleteRecords, {
      topics: [upTo('t', 2, 1), upTo('empty'), upTo('__consumer_offsets', 0)],
      timeoutMs: 1000,
    });
    expect(
      topics.map(({ name, partitions }) => [name, partitions.map(({ lowWatermark, errorCode }) => [lowWatermark, errorCode])]),
    ).toEqual([
      ['t', [[1, NONE]]],
      ['__consumer_offsets', [[-1, UNKNOWN_TOPIC_OR_PARTITION]]],
    ]);
  }));

test('SyncGroup requires the protocol from version 5 on', () =>
  withBroker({}, async (story) => {
    const request = {
      groupId: 'g',
      generationId: 1,
      memberId: 'm',
      groupInstanceId: null,
      protocolType: 'consumer',
      protocolName: null,
      assignments: [],
    };
    expect((await story.request(syncGroup, request, 5)).errorCode).toBe(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
  }));

test('invalid settings are reported before an unknown topic', () =>
  withBroker({}, async (story) => {
    const change = (resourceName: string, ...configs: [name: string, value: string | null][]) => ({
      resourceType: 2,
      resourceName,
      configs: configs.map(([name, value]) => ({ name, value, configOperation: 0 })),
    });
    const codeOf = async (resource: ReturnType<typeof change>) =>
      (await story.request(incrementalAlterConfigs, { resources: [resource], validateOnly: false })).responses[0]!.errorCode;
    expect(await codeOf(change('nowhere', ['retention.ms', '1'], ['retention.ms', null]))).toBe(INVALID_REQUEST);
    expect(await codeOf(change('nowhere', ['retention.ms', null]))).toBe(INVALID_REQUEST);
    expect(await codeOf(change('nowhere', ['retention.ms', 'soon']))).toBe(ErrorCode.INVALID_CONFIG);
    expect(await codeOf(change('?', ['retention.ms', '1']))).toBe(INVALID_TOPIC_EXCEPTION);
    expect(await codeOf(change('nowhere', ['retention.ms', '1']))).toBe(UNKNOWN_TOPIC_OR_PARTITION);
  }));

test('a request without time is refused for its own errors if nothing else is left to do', () =>
  withBroker({}, async (story) => {
    const create = async (...names: string[]) => {
      const { topics } = await story.request(createTopics, {
        topics: names.map((name) => ({ name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] })),
        timeoutMs: 0,
      });
      return topics.map(({ name, errorCode }) => [name, errorCode]);
    };
    expect(await create('a', 'b', 'a')).toEqual([
      ['a', REQUEST_TIMED_OUT],
      ['b', REQUEST_TIMED_OUT],
      ['a', REQUEST_TIMED_OUT],
    ]);
    expect(await create('a', 'a')).toEqual([['a', INVALID_REQUEST]]);
    const remove = async (...names: (string | null)[]) => {
      const { responses } = await story.request(deleteTopics, { topics: names.map((name) => ({ name })), timeoutMs: -1 });
      return responses.map(({ name, errorCode }) => [name, errorCode]);
    };
    expect(await remove('a', 'b', 'a', null)).toEqual([
      ['a', REQUEST_TIMED_OUT],
      ['b', REQUEST_TIMED_OUT],
      ['a', REQUEST_TIMED_OUT],
      [null, REQUEST_TIMED_OUT],
    ]);
    expect(await remove('a', 'a', null)).toEqual([
      ['a', INVALID_REQUEST],
      [null, INVALID_REQUEST],
    ]);
  }));

test('authorized operations are returned for an invalid topic name, but not for an unknown topic', () =>
  withBroker({}, async (story) => {
    const { topics } = await story.request(metadata, {
      topics: [{ name: '?' }, { name: 'nowhere' }],
      allowAutoTopicCreation: false,
      includeTopicAuthorizedOperations: true,
    });
    expect(topics.map(({ name, topicAuthorizedOperations }) => [name, topicAuthorizedOperations])).toEqual([
      ['?', 3576],
      ['nowhere', -2147483648],
    ]);
  }));
