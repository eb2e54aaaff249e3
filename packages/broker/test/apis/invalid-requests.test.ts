/** Requests that a broker refuses as Kafka does, next to the nearest ones that it accepts. */
import { errorName } from '@millrace/protocol/internal';
import { deleteShareGroupOffsetsApi } from '@millrace/protocol/messages/delete-share-group-offsets';
import { listTransactionsApi } from '@millrace/protocol/messages/list-transactions';
import { shareFetchApi } from '@millrace/protocol/messages/share-fetch';
import { txnOffsetCommitApi } from '@millrace/protocol/messages/txn-offset-commit';
import { expect, test } from 'vitest';
import * as apis from '../apis.js';
import { sharedBroker } from '../shared-broker.js';
import { batch, type Story } from '../story.js';

let topicId: string;
const onBroker = sharedBroker(
  { 'transaction.state.log.num.partitions': '1', 'share.coordinator.state.topic.num.partitions': '1' },
  async (story) => {
    topicId = await story.createTopic('a', {}, 3);
    await story.createTopic('compacted', { 'cleanup.policy': 'compact' });
    await story.createTopic('both', { 'cleanup.policy': 'compact,delete' });
    await story.produceTo('a', 0, batch(['x', 'y']));
    const quota = (...entity: [string, string | null][]) => ({
      entity: entity.map(([entityType, entityName]) => ({ entityType, entityName })),
      ops: [{ key: 'producer_byte_rate', value: 1e9, remove: false }],
    });
    const entries = [quota(['user', 'alice']), quota(['user', null]), quota(['user', 'alice'], ['client-id', 'app'])];
    await story.request(apis.alterClientQuotas, { entries, validateOnly: false });
    for (const keyType of [0, 1, 2]) await story.request(apis.findCoordinator, { keyType, coordinatorKeys: [`g:${topicId}:0`] });
    await story.wait(1_000);
  },
);

const ask: Story['request'] = (...request) => onBroker((story) => story.request(...request));
const outcome = ({ errorCode, errorMessage }: { errorCode: number; errorMessage?: string | null }): string =>
  `${errorName(errorCode)}: ${errorMessage ?? ''}`;

const EXACT = 0;
const DEFAULT = 1;
const ANY = 2;
type Filter = [entityType: string, matchType: number, match: string | null][];
const quotas = (filter: Filter, strict = false) =>
  ask(apis.describeClientQuotas, {
    components: filter.map(([entityType, matchType, match]) => ({ entityType, matchType, match })),
    strict,
  });

test.each<[Filter, boolean, string[]]>([
  [[], false, ['', 'alice', 'alice+app']],
  [[['user', EXACT, 'alice']], false, ['alice', 'alice+app']],
  [[['user', EXACT, 'alice']], true, ['alice']],
  [[['user', DEFAULT, null]], false, ['']],
  [[['user', ANY, null]], true, ['', 'alice']],
  [[['ip', ANY, null]], false, []],
  [
    [
      ['user', ANY, null],
      ['client-id', EXACT, 'app'],
    ],
    true,
    ['alice+app'],
  ],
])('DescribeClientQuotas with %j, strict: %s, finds %j', async (filter, strict, expected) => {
  const { entries } = await quotas(filter, strict);
  const byText = (left: string, right: string) => (left < right ? -1 : 1);
  const names: string[][] = entries!.map(({ entity }) => entity.map(({ entityName }) => entityName ?? ''));
  const joined: string[] = names.map((parts) => parts.toSorted(byText).join('+'));
  expect(joined.toSorted(byText)).toEqual(expected);
});

test.each<[Filter, string]>([
  [[['', ANY, null]], 'INVALID_REQUEST: Invalid empty entity type'],
  [
    [
      ['user', ANY, null],
      ['user', ANY, null],
    ],
    'INVALID_REQUEST: Entity type user cannot appear more than once',
  ],
  [[['group', ANY, null]], 'UNSUPPORTED_VERSION: Unsupported entity type group'],
  [[['user', 3, null]], 'INVALID_REQUEST: Unknown match type 3'],
  [[['user', EXACT, null]], 'set match string to null'],
  [[['user', DEFAULT, 'a']], 'MATCH_TYPE_DEFAULT, but also specified a match string'],
  [
    [
      ['user', ANY, null],
      ['ip', ANY, null],
    ],
    'IP filter component should not be used with user',
  ],
])('DescribeClientQuotas refuses %j', async (filter, expected) => {
  expect(outcome(await quotas(filter))).toContain(expected);
});

const TOPIC = 2;
const BROKER = 4;
const LOGGER = 8;
const CLIENT_METRICS = 16;
const GROUP = 32;

test.each([
  [TOPIC, 'a', 'NONE'],
  [TOPIC, 'a b', 'INVALID_TOPIC_EXCEPTION'],
  [TOPIC, 'missing', 'UNKNOWN_TOPIC_OR_PARTITION'],
  [BROKER, '01', 'NONE'],
  [BROKER, 'one', 'Broker id must be an integer'],
  [BROKER, '2', 'Unexpected broker id, expected 1 or empty string'],
  [LOGGER, '1', 'NONE'],
  [LOGGER, '', 'Broker id must not be empty'],
  [LOGGER, 'one', 'Broker id must be an integer'],
  [LOGGER, '2', 'Unexpected broker id, expected 1 but'],
  [GROUP, 'g', 'NONE'],
  [GROUP, '', 'Group name must not be empty'],
  [CLIENT_METRICS, 's', 'NONE'],
  [CLIENT_METRICS, '', 'subscription name must not be empty'],
  [64, 'a', 'Unsupported resource type 64'],
])('DescribeConfigs for type %i and name %j gives %s', async (resourceType, resourceName, expected) => {
  const { results } = await ask(apis.describeConfigs, { resources: [{ resourceType, resourceName, configurationKeys: null }] });
  expect(outcome(results[0]!)).toContain(expected);
});

const SET = 0;
const DELETE = 1;
const APPEND = 2;
const PROTOCOLS = 'listener.security.protocol.map';

test.each<[number, string, number, string, string | null, string]>([
  [LOGGER, '1', SET, 'root', 'DEBUG', 'NONE'],
  [LOGGER, 'one', SET, 'root', 'DEBUG', 'Node id must be an integer'],
  [LOGGER, '2', SET, 'root', 'DEBUG', 'Unexpected node id'],
  [LOGGER, '1', APPEND, 'root', 'DEBUG', 'APPEND operation is not allowed'],
  [LOGGER, '1', SET, 'missing', 'DEBUG', 'INVALID_CONFIG: Logger missing does not exist'],
  [LOGGER, '1', DELETE, 'root', null, 'Removing the log level of the root logger is not allowed'],
  [LOGGER, '1', SET, 'root', 'LOUD', 'not a supported log level'],
  [BROKER, '1', SET, 'log.retention.ms', '1000', 'NONE'],
  [BROKER, '2', SET, 'log.retention.ms', '1000', 'Unexpected broker id, expected 1'],
  [BROKER, '', SET, 'min.insync.replicas', '1', 'NONE'],
  [BROKER, '1', SET, 'min.insync.replicas', '1', 'can be set for all brokers only'],
  [BROKER, '', SET, 'listeners', 'PLAINTEXT://:1', 'broker id must be specified'],
  [BROKER, '1', SET, 'listener.name.controller.max.connections', '5', 'Set the limits of a controller listener in server.properties'],
  [BROKER, '1', SET, 'listener.name.plaintext.max.connections', '5', 'NONE'],
  [BROKER, '1', SET, PROTOCOLS, 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,MORE:SSL', 'NONE'],
])(
  'IncrementalAlterConfigs for type %i and name %j: operation %i of %s=%s gives %s',
  async (resourceType, resourceName, configOperation, name, value, expected) => {
    const resources = [{ resourceType, resourceName, configs: [{ name, configOperation, value }] }];
    const { responses } = await ask(apis.incrementalAlterConfigs, { resources, validateOnly: true });
    expect(outcome(responses[0]!)).toContain(expected);
  },
);

test.each<[string[], number, [string, number] | null, string[], string | null]>([
  [['both', 'a'], 10, null, ['a: 0,1,2', 'both: 0'], null],
  [['a', 'both'], 2, null, ['a: 0,1'], 'a-2'],
  [['a', 'both'], 0, ['a', 1], ['a: 1'], 'a-2'],
  [['a', 'both'], 1, ['a', 2], ['a: 2'], 'both-0'],
  [['a', 'both'], 10, ['both', 0], ['both: 0'], null],
  [['a', 'missing'], 3, null, ['a: 0,1,2'], 'missing-0'],
  [['a b', 'missing'], 3, null, ['a b: INVALID_TOPIC_EXCEPTION', 'missing: UNKNOWN_TOPIC_OR_PARTITION'], null],
  [['a'], 10, ['both', 0], ['a: INVALID_REQUEST'], null],
  [['a'], 10, ['a', -1], ['a: INVALID_REQUEST'], null],
  [[], 10, ['c', 0], ['compacted: 0'], null],
])('DescribeTopicPartitions of %j with a limit of %i from %j returns %j', async (names, responsePartitionLimit, from, expected, next) => {
  const cursor = from && { topicName: from[0], partitionIndex: from[1] };
  const { topics, nextCursor } = await ask(apis.describeTopicPartitions, {
    topics: names.map((name) => ({ name })),
    responsePartitionLimit,
    cursor,
  });
  const page = topics.map(
    ({ name, errorCode, partitions }) =>
      `${name}: ${errorCode === 0 ? partitions.map((one) => one.partitionIndex).join() : errorName(errorCode)}`,
  );
  expect([page, nextCursor && `${nextCursor.topicName}-${nextCursor.partitionIndex}`]).toEqual([expected, next]);
});

test.each([
  ['a', 0, 0, 'NONE'],
  ['a', 0, 3, 'OFFSET_OUT_OF_RANGE'],
  ['a', 0, -2, 'OFFSET_OUT_OF_RANGE'],
  ['a', 3, 0, 'UNKNOWN_TOPIC_OR_PARTITION'],
  ['compacted', 0, 0, 'POLICY_VIOLATION'],
  ['both', 0, -1, 'NONE'],
  ['__consumer_offsets', 0, 0, 'INVALID_TOPIC_EXCEPTION'],
])('DeleteRecords of %s-%i before %i gives %s', async (name, partitionIndex, offset, expected) => {
  const { topics } = await ask(apis.deleteRecords, { topics: [{ name, partitions: [{ partitionIndex, offset }] }], timeoutMs: 1_000 });
  expect(errorName(topics[0]!.partitions[0]!.errorCode)).toBe(expected);
});

test.each([
  [0, 'g', 6, 'NONE'],
  [1, 'tx', 6, 'NONE'],
  [2, 'g:AAAAAAAAAAAAAAAAAAAAAQ:0', 6, 'NONE'],
  [2, 'g', 6, 'INVALID_REQUEST: Share coordinator key g'],
  [2, 'g:AAAAAAAAAAAAAAAAAAAAAQ:0', 5, 'does not support coordinator type 2'],
  [3, 'g', 6, 'does not support coordinator type 3'],
])('FindCoordinator for type %i and key %s in version %i gives %s', async (keyType, key, version, expected) => {
  const { coordinators } = await ask(apis.findCoordinator, { keyType, coordinatorKeys: [key] }, version);
  expect(outcome(coordinators[0]!)).toContain(expected);
});

test.each([
  ['', -1, -1, 'INVALID_REQUEST'],
  [null, 5, -1, 'INVALID_REQUEST'],
  [null, -1, 0, 'INVALID_REQUEST'],
  [null, 5, 0, 'NONE'],
])('InitProducerId for %j with ID %i and epoch %i gives %s', async (transactionalId, producerId, producerEpoch, expected) => {
  const { errorCode } = await ask(apis.initProducerId, { transactionalId, transactionTimeoutMs: 1_000, producerId, producerEpoch }, 5);
  expect(errorName(errorCode)).toBe(expected);
});

test.each([
  [null, 'NONE', ['orders-1', 'payments-1']],
  ['pay.*', 'NONE', ['payments-1']],
  ['pay', 'NONE', []],
  ['(', 'INVALID_REGULAR_EXPRESSION', []],
  ['(a{1000}){1000}', 'INVALID_REGULAR_EXPRESSION', []],
])('ListTransactions with the pattern %j gives %s and %j', async (transactionalIdPattern, error, ids) => {
  for (const transactionalId of ['orders-1', 'payments-1'])
    await ask(apis.initProducerId, { transactionalId, transactionTimeoutMs: 1_000 }, 5);
  const { errorCode, transactionStates } = await ask(listTransactionsApi, {
    stateFilters: [],
    producerIdFilters: [],
    transactionalIdPattern,
  });
  expect([errorName(errorCode), transactionStates.map(({ transactionalId }) => transactionalId).toSorted()]).toEqual([error, ids]);
});

test('AddPartitionsToTxn refuses an empty transactional ID', async () => {
  const producer = { v3AndBelowTransactionalId: '', v3AndBelowProducerId: 1, v3AndBelowProducerEpoch: 0 };
  const response = await ask(apis.addPartitionsToTxn, { ...producer, v3AndBelowTopics: [{ name: 'a', partitions: [0] }] }, 3);
  expect(errorName(response.resultsByTopicV3AndBelow[0]!.resultsByPartition[0]!.partitionErrorCode)).toBe('INVALID_REQUEST');
});

test('requests for a group refuse an empty group ID', async () => {
  const topics = [{ name: 'a', partitions: [{ partitionIndex: 0, committedOffset: 1, committedMetadata: null }] }];
  const committed = await ask(txnOffsetCommitApi, { transactionalId: 'tx', groupId: '', producerId: 1, producerEpoch: 0, topics }, 4);
  expect(errorName(committed.topics[0]!.partitions[0]!.errorCode)).toBe('INVALID_GROUP_ID');
  expect(errorName((await ask(deleteShareGroupOffsetsApi, { groupId: '', topics: [] })).errorCode)).toBe('INVALID_GROUP_ID');
});

const noRecords = { maxWaitMs: 0, minBytes: 0, maxBytes: 0, maxRecords: 0, batchSize: 0 };
const acknowledging = (...batches: [number, number, number[]][]) => [
  {
    topicId,
    partitions: [
      {
        partitionIndex: 0,
        acknowledgementBatches: batches.map(([firstOffset, lastOffset, acknowledgeTypes]) => ({
          firstOffset,
          lastOffset,
          acknowledgeTypes,
        })),
      },
    ],
  },
];
const shareFetch = (more: object) =>
  ask(shareFetchApi, { groupId: 'share', memberId: 'm', shareSessionEpoch: 0, ...noRecords, topics: [], forgottenTopicsData: [], ...more });

test.each<[string, () => object]>([
  ['no member', () => ({ memberId: '' })],
  ['a member ID of 37 characters', () => ({ memberId: 'm'.repeat(37) })],
  ['a renewal that fetches', () => ({ isRenewAck: true, maxRecords: 1 })],
  ['acknowledgements in a new session', () => ({ topics: acknowledging([0, 0, [1]]) })],
])('ShareFetch refuses %s', async (_, more) => {
  expect(errorName((await shareFetch(more())).errorCode)).toBe('INVALID_REQUEST');
});

test.each<[string, [number, number, number[]][]]>([
  ['a range that ends before it begins', [[1, 0, [1]]]],
  [
    'ranges that are out of order',
    [
      [2, 3, [1]],
      [0, 1, [1]],
    ],
  ],
  ['too few types', [[0, 2, [1, 1]]]],
  ['an unknown type', [[0, 0, [5]]]],
  ['a renewal that the request does not declare', [[0, 0, [4]]]],
])('ShareFetch refuses acknowledgements with %s', async (_, batches) => {
  await shareFetch({});
  const { responses } = await shareFetch({ shareSessionEpoch: 1, topics: acknowledging(...batches) });
  expect(errorName(responses[0]!.partitions[0]!.acknowledgeErrorCode)).toBe('INVALID_REQUEST');
});

test('ShareFetch refuses acknowledgements for a topic that does not exist', async () => {
  await shareFetch({});
  const topics = [{ ...acknowledging([0, 0, [1]])[0], topicId: 'AAAAAAAAAAAAAAAAAAAAAQ' }];
  const { responses } = await shareFetch({ shareSessionEpoch: 1, topics });
  expect(errorName(responses[0]!.partitions[0]!.acknowledgeErrorCode)).toBe('UNKNOWN_TOPIC_ID');
});
