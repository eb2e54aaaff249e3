/** Intended differences between the responses of Apache Kafka and Millrace. The test fails if one no longer exists. */
import type { Difference } from './compare.js';

export interface Accepted {
  /** Default: all. */
  readonly api?: string;
  /** Default: all requests of the API. */
  readonly about?: RegExp;
  readonly path: RegExp;
  readonly reason: string;
}

const MORE = 'says more than Kafka, which says nothing or less';
const MANY_MISTAKES = 'which of several mistakes is named, and whether a part of a list is shown with its spaces';
const OTHER_WORDS = 'the same error in other words, or with more of them';
const THROWN = 'Kafka fails with an exception that it does not expect there';

export const accepted: readonly Accepted[] = [
  // What we do not serve.
  { api: 'ApiVersions', path: /^apiKeys(\.length|\[\d+\])$/, reason: 'APIs that are not served are not announced' },
  {
    api: 'IncrementalAlterConfigs',
    about: /too much at once/,
    path: /error/,
    reason: 'there are no such threads, so their number is only noted',
  },
  {
    api: 'DescribeConfigs',
    path: /configs(\.length|\["((millrace|confluent)\.|metrics\.(host|port)"))/,
    reason: 'settings that Kafka does not have',
  },
  // Defaults that docs/differences.md lists.
  {
    api: 'DescribeConfigs',
    path: /synonyms\["offsets\.retention\.minutes" #2\]\.value$/,
    reason: 'committed offsets are kept for a year by default',
  },
  {
    api: 'DescribeConfigs',
    path: /\["(share\.(auto\.offset\.reset|isolation\.level)|errors\.deadletterqueue\.(auto\.create\.topics|copy\.record)\.enable)"\]\.value$/,
    reason: 'share groups skip and discard no record by default',
  },
  {
    api: 'DescribeConfigs',
    path: /\["(group\.)?share\.(max\.)?partition\.max\.record\.locks"[^\]]*\]\.value$/,
    reason: 'share groups may have more unfinished records by default',
  },
  // What docs/reference/cluster.md limits.
  {
    api: 'ApiVersions',
    about: /^a name "x+" \(300\)$/,
    path: /^(errorCode|supportedFeatures|finalizedFeatures)/,
    reason: 'the name of the software becomes the label of a metric, so it has at most 256 characters',
  },
  // What is different for every broker.
  { api: 'DescribeQuorum', path: /(highWatermark|logEndOffset)$/, reason: 'Kafka writes a record each half second to keep the log alive' },
  {
    api: 'DescribeProducers',
    about: /^odd /,
    path: /^topics\["__consumer_offsets"\]/,
    reason: 'which partition a group is in depends on its name, which is made for each run',
  },
  // Where Kafka's response is not useful.
  { api: 'AlterConfigs', about: /^the same twice$/, path: /./, reason: 'Kafka never answers' },
  { api: 'Produce', about: /^null$/, path: /./, reason: 'Kafka never answers' },
  { api: 'Produce', about: /^codec 7$/, path: /(errorCode|logStartOffset)$/, reason: THROWN },
  { api: 'DescribeShareGroupOffsets', about: /^a partition that is not there$/, path: /./, reason: 'Kafka never answers' },
  { api: 'Fetch', about: /unknown isolation level/, path: /./, reason: THROWN },
  { api: 'ListOffsets', about: /^isolation level 2$/, path: /./, reason: THROWN },
  { api: 'Metadata', about: /^neither name nor id$/, path: /./, reason: THROWN },
  { api: 'DescribeTopicPartitions', about: /^bad names$/, path: /./, reason: THROWN },
  { api: 'IncrementalAlterConfigs', about: /^an unknown operation$/, path: /error/, reason: THROWN },
  { api: 'UpdateFeatures', about: /^twice$/, path: /./, reason: 'which of the two counts is not defined, so both are refused' },
  // Where our response is better for clients.
  {
    api: 'Metadata',
    about: /made by asking|a topic that is not there/,
    path: /"…-(auto|nowhere)"/,
    reason: 'the topic is made before the answer, so the client need not ask again',
  },
  { api: 'Produce', path: /(errorMessage|batchIndexErrorMessage)$/, reason: MORE },
  { api: 'DeleteGroups', path: /errorMessage$/, reason: MORE },
  { api: 'ConsumerGroupHeartbeat', path: /errorMessage$/, reason: MORE },
  ...[
    'FindCoordinator',
    'ShareGroupHeartbeat',
    'ShareGroupDescribe',
    'ShareFetch',
    'ShareAcknowledge',
    'InitializeShareGroupState',
    'ReadShareGroupState',
    'WriteShareGroupState',
    'DeleteShareGroupState',
    'ReadShareGroupStateSummary',
    'AlterShareGroupOffsets',
    'DeleteShareGroupOffsets',
    'StreamsGroupHeartbeat',
    'StreamsGroupDescribe',
    'AlterClientQuotas',
    'AddRaftVoter',
    'RemoveRaftVoter',
  ].map((api) => ({ api, path: /[eE]rrorMessage$/, reason: OTHER_WORDS })),
  {
    api: 'AlterClientQuotas',
    about: /^the same type twice$/,
    path: /./,
    reason: 'which of the two counts is not defined, so both are refused',
  },
  { api: 'WriteTxnMarkers', about: /^an old producer epoch$/, path: /errorCode$/, reason: THROWN },
  { api: 'ElectLeaders', path: /errorMessage$/, reason: MORE },
  { api: 'AlterPartitionReassignments', path: /errorMessage$/, reason: MORE },
  { api: 'Fetch', about: /^a replica$/, path: /^nodeEndpoints/, reason: 'a broker too is told where the leader is' },
  { api: 'DescribeConfigs', about: /not there|resource type|^odd /, path: /errorMessage$/, reason: MORE },
  {
    api: 'IncrementalAlterConfigs',
    about: /^client metrics, /,
    path: /errorCode$/,
    reason: 'a wrong setting is INVALID_CONFIG whosever it is',
  },
  { api: 'CreateTopics', about: /^odd /, path: /errorMessage$/, reason: MANY_MISTAKES },
  { api: 'AlterConfigs', about: /^odd /, path: /errorMessage$/, reason: MANY_MISTAKES },
  { api: 'IncrementalAlterConfigs', about: /^odd /, path: /errorMessage$/, reason: MANY_MISTAKES },
  { api: 'CreateTopics', about: /^settings$/, path: /"retention\.bytes"/, reason: 'a number is given back as it was understood' },
];

/** Returns the row that allows a difference. */
export function acceptedAs({ api, about, path }: Difference, rows: readonly Accepted[]): Accepted | undefined {
  return rows.find((row) => (row.api ?? api) === api && row.path.test(path) && row.about?.test(about) !== false);
}

/** The users of `scenarios/access.ts` that may not describe the cluster. */
const withoutDescribe = /^(client|CREATE|CLUSTER_ACTION|DESCRIBE_CONFIGS|ALTER_CONFIGS|IDEMPOTENT_WRITE),/;

/** The same for brokers with an authorizer. */
export const acceptedWithAcls: readonly Accepted[] = [
  { path: /errorMessage$/i, reason: OTHER_WORDS },
  {
    api: 'Metadata',
    about: /new topics$/,
    path: /^topics\["(ALL|DESCRIBE)\./,
    reason: 'Millrace creates the topic before it responds, so that the client need not repeat the request',
  },
  { api: 'Fetch', about: /cluster$/, path: /^nodeEndpoints/, reason: 'brokers also get the address of the leader' },
  { api: 'AlterShareGroupOffsets', path: /topicId$/, reason: 'Kafka returns the IDs of topics that the client may not describe' },
  {
    api: 'ListPartitionReassignments',
    about: withoutDescribe,
    path: /^topics/,
    reason: 'Kafka returns the names in the request with an error, as if replicas were moving',
  },
  {
    api: 'DescribeUserScramCredentials',
    about: withoutDescribe,
    path: /^results/,
    reason: 'Kafka also returns the error for each user, without the name',
  },
  { api: 'DescribeQuorum', path: /(highWatermark|logEndOffset)$/, reason: 'Kafka writes a record each half second to keep the log alive' },
  { api: 'CreateDelegationToken', path: /^(hmac|.*TimestampMs)$/, reason: 'every token is different' },
  { api: 'DescribeDelegationToken', path: /(hmac|Timestamp)$/, reason: 'every token is different' },
];
