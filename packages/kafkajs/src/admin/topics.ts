/** The admin calls that create, grow and delete topics, and delete their records. */
import { sleep } from '@millrace/platform/internal/waiting';
import { ErrorCode } from '@millrace/protocol';
import { createPartitionsApi } from '@millrace/protocol/messages/create-partitions';
import { createTopicsApi } from '@millrace/protocol/messages/create-topics';
import { deleteRecordsApi } from '@millrace/protocol/messages/delete-records';
import { deleteTopicsApi } from '@millrace/protocol/messages/delete-topics';
import { amount, checkFilledList, checkList, checkName, checkText, checkTopicList, offsetNumber, wholeNumber } from '../arguments.js';
import type { ClusterLink } from '../cluster-link.js';
import {
  KafkaJSAggregateError,
  KafkaJSBrokerNotFound,
  KafkaJSCreateTopicError,
  KafkaJSDeleteTopicRecordsError,
  type KafkaJSDeleteTopicRecordsErrorPartition,
  KafkaJSTimeout,
} from '../errors.js';
import { notRetried, protocolError, throwIfRefused } from '../translate-error.js';
import type { Admin } from '../types/admin.js';
import { checkedEntries } from './configs.js';
import { DEFAULT_TIMEOUT_MS, isRetriedByAdmin, toController } from './requests.js';

type Options<Name extends 'createTopics' | 'createPartitions' | 'deleteTopics' | 'deleteTopicRecords'> = Parameters<Admin[Name]>[0];

const LEADER_POLL_MS = 50;
const LEADER_WAIT_MS = 10_000;

export async function createTopics(
  link: ClusterLink,
  { topics, validateOnly, timeout, waitForLeaders = true }: Options<'createTopics'>,
): Promise<boolean> {
  checkTopicList('createTopics: topics', topics);
  const request = {
    topics: topics.map(({ topic, numPartitions, replicationFactor, replicaAssignment, configEntries }) => ({
      name: topic,
      numPartitions: wholeNumber(`createTopics: numPartitions of '${topic}'`, numPartitions ?? -1, -1),
      replicationFactor: wholeNumber(`createTopics: replicationFactor of '${topic}'`, replicationFactor ?? -1, -1, 0x7fff),
      assignments: (replicaAssignment ?? []).map(({ partition, replicas }) => ({ partitionIndex: partition, brokerIds: replicas })),
      configs: checkedEntries(`createTopics: configEntries of '${topic}'`, configEntries ?? []),
    })),
    timeoutMs: amount('createTopics: timeout', timeout ?? DEFAULT_TIMEOUT_MS),
    validateOnly: Boolean(validateOnly),
  };
  const response = await toController(link, createTopicsApi, request, (one) => one.topics);
  const errors = response.topics
    .filter(({ errorCode }) => errorCode !== ErrorCode.NONE)
    .toSorted((one, other) => one.name.localeCompare(other.name))
    .map(
      ({ name, errorCode, errorMessage }) => new KafkaJSCreateTopicError(protocolError(errorCode, `topic '${name}'`, errorMessage), name),
    );
  if (errors.some(({ code }) => code !== ErrorCode.TOPIC_ALREADY_EXISTS))
    throw new KafkaJSAggregateError(`createTopics: ${errors.map(({ message }) => message).join('; ')}`, errors);
  const created = response.topics.filter(({ errorCode }) => errorCode === ErrorCode.NONE).map(({ name }) => name);
  if (waitForLeaders && !validateOnly && created.length > 0) await awaitLeaders(link, created, Number(timeout ?? LEADER_WAIT_MS));
  return errors.length === 0;
}

async function awaitLeaders(link: ClusterLink, names: readonly string[], timeoutMs: number): Promise<void> {
  const { clock, timers } = link.platform;
  const deadlineMs = clock.monotonic() + timeoutMs;
  for (;;) {
    const { topics } = await link.call(({ client }) => client.metadata.ask({ topics: names, allowAutoTopicCreation: false }));
    const waiting = topics.find(({ partitions }) => partitions.length === 0 || partitions.some(({ leaderId }) => leaderId < 0));
    if (waiting === undefined) return;
    if (waiting.errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED) throwIfRefused(waiting.errorCode, `topic '${waiting.name}'`);
    if (clock.monotonic() >= deadlineMs)
      throw new KafkaJSTimeout(`createTopics: topic '${waiting.name}' was created, but has no leaders after ${timeoutMs} ms`);
    await sleep(timers, LEADER_POLL_MS);
  }
}

export async function createPartitions(
  link: ClusterLink,
  { topicPartitions, validateOnly, timeout }: Options<'createPartitions'>,
): Promise<void> {
  checkFilledList('createPartitions: topicPartitions', topicPartitions);
  checkTopicList('createPartitions: topicPartitions', topicPartitions);
  const topics = topicPartitions.map(({ topic, count, assignments }) => ({
    name: topic,
    count: wholeNumber(`createPartitions: count of '${topic}'`, count),
    assignments: assignments?.length ? assignments.map((brokerIds) => ({ brokerIds })) : null,
  }));
  const request = {
    topics,
    timeoutMs: amount('createPartitions: timeout', timeout ?? DEFAULT_TIMEOUT_MS),
    validateOnly: Boolean(validateOnly),
  };
  const { results } = await toController(link, createPartitionsApi, request, (one) => one.results);
  for (const { name, errorCode, errorMessage } of results) throwIfRefused(errorCode, `createPartitions for topic '${name}'`, errorMessage);
}

export async function deleteTopics(link: ClusterLink, { topics, timeout }: Options<'deleteTopics'>): Promise<void> {
  checkList('deleteTopics: topics', topics);
  for (const topic of topics) checkText('deleteTopics: topic', topic);
  const request = { topicNames: topics, timeoutMs: amount('deleteTopics: timeout', timeout ?? DEFAULT_TIMEOUT_MS) };
  const message = (version: number) => (version < 6 ? request : { topics: topics.map((name) => ({ name })), timeoutMs: request.timeoutMs });
  const { responses } = await toController(link, deleteTopicsApi, message, (one) => one.responses);
  for (const { name, errorCode, errorMessage } of responses) {
    // kafkajs retries for an unknown topic until it gives up, and programs expect that error.
    if (errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
      throw link.retry.exceeded(protocolError(errorCode, `deleteTopics of '${name}'`, errorMessage));
    throwIfRefused(errorCode, `deleteTopics of '${name}'`, errorMessage);
  }
}

export async function deleteTopicRecords(link: ClusterLink, { topic, partitions }: Options<'deleteTopicRecords'>): Promise<void> {
  checkName('deleteTopicRecords: topic', topic);
  checkFilledList('deleteTopicRecords: partitions', partitions);
  const wanted = partitions.map(({ partition, offset }) => ({
    partitionIndex: wholeNumber('deleteTopicRecords: partition', partition),
    offset: offsetNumber('deleteTopicRecords: offset', offset, Number.MIN_SAFE_INTEGER),
  }));
  const failure = (index: number, error: KafkaJSDeleteTopicRecordsErrorPartition['error']): KafkaJSDeleteTopicRecordsErrorPartition => ({
    partition: index,
    offset: partitions.find(({ partition }) => Number(partition) === index)!.offset,
    error,
  });
  const unknown = await link.call(async ({ client, topics }) => {
    await topics.load([topic], true);
    return wanted.filter(({ partitionIndex }) => client.metadata.view.partition(topic, partitionIndex) === undefined);
  }, isRetriedByAdmin);
  if (unknown.length > 0) {
    const error = new KafkaJSBrokerNotFound('the topic has no such partition', { retriable: false });
    throw new KafkaJSDeleteTopicRecordsError({ topic, partitions: unknown.map(({ partitionIndex }) => failure(partitionIndex, error)) });
  }
  await link.call(async ({ client, topics }, retryCount) => {
    if (retryCount > 0) await topics.load([topic], true);
    const leaderOf = (index: number): number => client.metadata.view.partition(topic, index)?.leaderId ?? -1;
    const failures = await Promise.all(
      [...new Set(wanted.map(({ partitionIndex }) => leaderOf(partitionIndex)))].map(async (leader) => {
        if (leader < 0) throw protocolError(ErrorCode.LEADER_NOT_AVAILABLE, `deleteTopicRecords of '${topic}'`);
        const own = wanted.filter(({ partitionIndex }) => leaderOf(partitionIndex) === leader);
        const response = await client.send(leader, deleteRecordsApi, {
          topics: [{ name: topic, partitions: own }],
          timeoutMs: DEFAULT_TIMEOUT_MS,
        });
        return response.topics.flatMap((one) => one.partitions).filter(({ errorCode }) => errorCode !== ErrorCode.NONE);
      }),
    );
    const refused = failures
      .flat()
      .map(({ partitionIndex, errorCode }) => failure(partitionIndex, protocolError(errorCode, 'DeleteRecords')));
    if (refused.length === 0) return;
    const error = new KafkaJSDeleteTopicRecordsError({ topic, partitions: refused });
    throw error.retriable ? error : notRetried(error);
  });
}
