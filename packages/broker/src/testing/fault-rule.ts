/** What a test can inject, and the checks that reject a rule that could never fire. */
import { checkedNumber, checkOptionNames, similarOption, valueText } from '@millrace/config/options';
import { ErrorCode } from '@millrace/protocol/internal';

/**
 * The APIs that applications use, and what their requests can be selected by. Those marked `whole` have no permission check that always
 * refuses them, so their error goes into the top-level error code.
 */
export const faultApis = {
  Produce: ['topic'],
  Fetch: ['topic'],
  ListOffsets: ['topic'],
  Metadata: ['topic'],
  OffsetForLeaderEpoch: ['topic'],
  ApiVersions: ['whole'],
  FindCoordinator: ['groupId'],
  JoinGroup: ['groupId'],
  SyncGroup: ['groupId'],
  Heartbeat: ['groupId'],
  LeaveGroup: ['groupId'],
  ConsumerGroupHeartbeat: ['groupId'],
  StreamsGroupHeartbeat: ['groupId'],
  ShareGroupHeartbeat: ['groupId'],
  ShareFetch: ['groupId', 'topic'],
  ShareAcknowledge: ['groupId', 'topic'],
  OffsetCommit: ['groupId', 'topic'],
  OffsetFetch: ['groupId'],
  InitProducerId: ['whole'],
  AddPartitionsToTxn: ['topic'],
  AddOffsetsToTxn: ['groupId'],
  TxnOffsetCommit: ['groupId', 'topic'],
  EndTxn: [],
  CreateTopics: ['topic'],
  DeleteTopics: ['topic'],
  CreatePartitions: ['topic'],
  DeleteRecords: ['topic'],
  DescribeTopicPartitions: ['topic'],
  DescribeConfigs: ['topic'],
  AlterConfigs: ['topic'],
  IncrementalAlterConfigs: ['topic'],
  DescribeCluster: ['whole'],
  ListGroups: ['whole'],
  DescribeGroups: ['groupId'],
  ConsumerGroupDescribe: ['groupId'],
  DeleteGroups: ['groupId'],
  OffsetDelete: ['groupId'],
} as const;

export type FaultApi = keyof typeof faultApis;
export type FaultError = Exclude<keyof typeof ErrorCode, 'NONE'>;

export interface FaultRule {
  api: FaultApi;
  /** Only requests for this topic. An `error` does not affect the other topics of the request. */
  topic?: string;
  /** Only requests for this group. */
  groupId?: string;
  /** Only requests of clients with this client ID. */
  clientId?: string;
  /** The number of requests after which the rule ends. Default: no limit. */
  times?: number;
  /** The broker returns this error instead of executing the request. */
  error?: FaultError;
  /** The broker closes the connection instead of executing the request. */
  dropRequest?: boolean;
  /** The broker executes the request, and closes the connection instead of responding. */
  dropResponse?: boolean;
  /** The response, or the end of the connection, comes this much later. */
  delayMs?: number;
}

const CALLER = 'faults.inject';
const names = { api: {}, topic: {}, groupId: {}, clientId: {}, times: {}, error: {}, dropRequest: {}, dropResponse: {}, delayMs: {} };
const fetchSessionErrors: readonly unknown[] = [
  'FETCH_SESSION_ID_NOT_FOUND',
  'INVALID_FETCH_SESSION_EPOCH',
  'FETCH_SESSION_TOPIC_ID_ERROR',
];

/** @throws TypeError or RangeError that names the option */
export function checkRule(rule: FaultRule): void {
  checkOptionNames(CALLER, rule, names, "{ api: 'Produce', times: 1, dropResponse: true }");
  checkName('api', rule.api, Object.keys(faultApis));
  const errorNames = Object.keys(ErrorCode).filter((name) => name !== 'NONE');
  if (rule.error !== undefined) checkName('error', rule.error, errorNames);
  for (const name of ['topic', 'groupId', 'clientId'] as const) if (rule[name] !== undefined) checkString(CALLER, name, rule[name]);
  for (const name of ['topic', 'groupId'] as const)
    if (rule[name] !== undefined && !has(rule.api, name))
      throw new TypeError(`${CALLER}: ${rule.api} requests cannot be selected by ${name}. Use clientId`);
  if (rule.topic !== undefined && refusesWhole(rule))
    throw new TypeError(`${CALLER}: ${rule.error} is an error of the whole request, and cannot be limited to a topic`);
  if (rule.times !== undefined) checkedNumber(`${CALLER}: times`, rule.times, 1);
  if (rule.delayMs !== undefined) checkedNumber(`${CALLER}: delayMs`, rule.delayMs, 0);
  for (const name of ['dropRequest', 'dropResponse'] as const)
    if (rule[name] !== undefined && typeof rule[name] !== 'boolean')
      throw new TypeError(`${CALLER}: ${name}=${valueText(rule[name])}: expected true or false`);
  const failures = (['error', 'dropRequest', 'dropResponse'] as const).filter((name) => rule[name]);
  if (failures.length > 1) throw new TypeError(`${CALLER}: ${failures.join(' and ')} exclude each other`);
  if (failures.length === 0 && rule.delayMs === undefined)
    throw new TypeError(`${CALLER}: the rule has no effect. Add error, dropRequest, dropResponse or delayMs`);
}

/** Whether the error of a rule belongs into the top-level error code of the response. */
export function refusesWhole({ api, error }: FaultRule): boolean {
  return has(api, 'whole') || (api === 'Fetch' && fetchSessionErrors.includes(error));
}

export function checkString(caller: string, name: string, value: unknown): void {
  if (typeof value !== 'string') throw new TypeError(`${caller}: ${name}=${valueText(value)}: expected a string`);
}

function has(api: FaultApi, trait: string): boolean {
  return (faultApis[api] as readonly string[]).includes(trait);
}

function checkName(option: string, value: string, known: readonly string[]): void {
  if (known.includes(value)) return;
  const similar = typeof value === 'string' ? similarOption(value, Object.fromEntries(known.map((name) => [name, {}]))) : undefined;
  const advice = similar === undefined ? `Expected one of ${known.join(', ')}` : `Did you mean '${similar}'?`;
  throw new TypeError(`${CALLER}: ${option}=${valueText(value)} is not supported. ${advice}`);
}
