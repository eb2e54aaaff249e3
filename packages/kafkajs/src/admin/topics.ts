/** The admin calls that create, grow and delete topics, and delete their records. */
import * as core from '@millrace/admin/internal';
import { ErrorCode } from '@millrace/protocol/internal';
import { checkFilledList, checkList, checkName, checkText, checkTopicList, offsetNumber, refuse, wholeNumber } from '../arguments.js';
import type { ClusterLink } from '../cluster-link.js';
import {
  KafkaJSAggregateError,
  KafkaJSBrokerNotFound,
  KafkaJSCreateTopicError,
  KafkaJSDeleteTopicRecordsError,
  type KafkaJSError,
  KafkaJSTimeout,
} from '../errors.js';
import { allDone, notRetried, throwIfRefused, translateError } from '../translate-error.js';
import type { Admin } from '../types/admin.js';
import { checkedEntries } from './configs.js';
import { partitionIds } from './offsets.js';

type Options<Name extends 'createTopics' | 'createPartitions' | 'deleteTopics' | 'deleteTopicRecords'> = Parameters<Admin[Name]>[0];

const LEADER_POLL_MS = 50;
const LEADER_WAIT_MS = 10_000;
/** Our admin client would wait for the quota without the limit of `retries`. */
const once = { retryOnQuotaViolation: false };

export async function createTopics(
  link: ClusterLink,
  { topics, validateOnly, timeout, waitForLeaders = true }: Options<'createTopics'>,
): Promise<boolean> {
  checkTopicList('createTopics: topics', topics);
  const wanted = topics.map(({ topic, numPartitions, replicationFactor, replicaAssignment, configEntries }) => {
    const place = (name: string): string => `createTopics: ${name} of '${topic}'`;
    const assignments = replicaAssignment?.map(
      (_, index, all) =>
        all.find(({ partition }) => Number(partition) === index)?.replicas ?? refuse(place('replicaAssignment'), all, `partition ${index}`),
    );
    return {
      topic,
      partitions: wholeNumber(place('numPartitions'), numPartitions ?? -1, -1),
      replicationFactor: wholeNumber(place('replicationFactor'), replicationFactor ?? -1, -1, 0x7fff),
      assignments: assignments?.length ? assignments : undefined,
      configs: Object.fromEntries(checkedEntries(place('configEntries'), configEntries ?? []).map(({ name, value }) => [name, value])),
    };
  });
  const options = { ...once, validateOnly: Boolean(validateOnly) };
  const results = await link.admin((context) => core.createTopics(context, wanted, options), timeout);
  const errors = results
    .toSorted((one, other) => one.topic.localeCompare(other.topic))
    .flatMap(({ topic, error }) => (error === null ? [] : new KafkaJSCreateTopicError(translateError(error), topic)));
  if (errors.some(({ code }) => code !== ErrorCode.TOPIC_ALREADY_EXISTS))
    throw new KafkaJSAggregateError(`createTopics: ${errors.map(({ message }) => message).join('; ')}`, errors);
  const created = results.filter(({ error }) => error === null).map(({ topic }) => topic);
  if (waitForLeaders && !validateOnly && created.length > 0) await awaitLeaders(link, created, Number(timeout ?? LEADER_WAIT_MS));
  return errors.length === 0;
}

/** `disconnect` ends the wait without an error, because the topics are created. */
async function awaitLeaders(link: ClusterLink, names: readonly string[], timeoutMs: number): Promise<void> {
  const policy = link.client?.retryPolicy;
  if (policy === undefined || policy.isEnding) return;
  const { clock } = link.platform;
  const deadlineMs = clock.monotonic() + timeoutMs;
  const check = async (): Promise<void> => {
    const { topics } = await link.call((client) => client.metadata.ask({ topics: names, allowAutoTopicCreation: false }));
    const waiting = topics.find(({ partitions }) => partitions.length === 0 || partitions.some(({ leaderId }) => leaderId < 0));
    if (waiting === undefined) return;
    if (waiting.errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED) throwIfRefused(waiting.errorCode, `topic '${waiting.name}'`);
    throw new KafkaJSTimeout(`createTopics: topic '${waiting.name}' was created, but has no leaders after ${timeoutMs} ms`);
  };
  const beforeWait = (error: Error): void => {
    if (!(error instanceof KafkaJSTimeout) || clock.monotonic() >= deadlineMs) throw error;
  };
  await policy.run(check, beforeWait, undefined, { afterFailures: () => LEADER_POLL_MS }).catch((error: unknown) => {
    if (!policy.isEnding) throw error;
  });
}

export async function createPartitions(
  link: ClusterLink,
  { topicPartitions, validateOnly, timeout }: Options<'createPartitions'>,
): Promise<void> {
  checkFilledList('createPartitions: topicPartitions', topicPartitions);
  checkTopicList('createPartitions: topicPartitions', topicPartitions);
  const topics = topicPartitions.map(({ topic, count, assignments }) => ({
    topic,
    totalCount: wholeNumber(`createPartitions: count of '${topic}'`, count),
    assignments: assignments?.length ? assignments : undefined,
  }));
  allDone(await link.admin((context) => core.createPartitions(context, topics, { ...once, validateOnly: Boolean(validateOnly) }), timeout));
}

export async function deleteTopics(link: ClusterLink, { topics, timeout }: Options<'deleteTopics'>): Promise<void> {
  checkList('deleteTopics: topics', topics);
  for (const topic of topics) checkText('deleteTopics: topic', topic);
  const results = await link.admin((context) => core.deleteTopics(context, topics, once), timeout);
  // kafkajs retries for an unknown topic until it gives up, and programs expect that error.
  for (const { error } of results) if (error !== null) link.fail(error, () => error.code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
}

export async function deleteTopicRecords(link: ClusterLink, { topic, partitions }: Options<'deleteTopicRecords'>): Promise<void> {
  checkName('deleteTopicRecords: topic', topic);
  checkFilledList('deleteTopicRecords: partitions', partitions);
  const wanted = partitions.map(({ partition, offset }) => ({
    topic,
    partition: wholeNumber('deleteTopicRecords: partition', partition),
    beforeOffset: offsetNumber('deleteTopicRecords: offset', offset, Number.MIN_SAFE_INTEGER),
  }));
  const failureOf = (errors: readonly (Error | null)[]): KafkaJSError => {
    const all = errors.map((error, index) => ({
      partition: wanted[index]!.partition,
      offset: partitions[index]!.offset,
      error: translateError(error) as KafkaJSError,
    }));
    return new KafkaJSDeleteTopicRecordsError({ topic, partitions: all.filter(({ error }) => error !== null) });
  };
  const { length } = await partitionIds(link, topic);
  const unknown = new KafkaJSBrokerNotFound('the topic has no such partition', { retriable: false });
  const missing = wanted.map(({ partition }) => (partition < length ? null : unknown));
  if (missing.some(Boolean)) throw failureOf(missing);
  const errors = (await link.admin((context) => core.deleteRecords(context, wanted))).map(({ error }) => error);
  const failure = failureOf(errors);
  if (errors.some(Boolean)) link.fail(failure.retriable ? failure : notRetried(failure));
}
