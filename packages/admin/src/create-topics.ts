import { createTopicsApi, type CreateTopicsRequest } from '@millrace/protocol/messages/create-topics';
import { sendToController, sendWithinQuota, itemError, type AdminContext, type ItemResult, type QuotaOptions } from './admin-context.js';

export interface NewTopic {
  readonly topic: string;
  /** Default: the broker's `num.partitions`. */
  readonly partitions?: number | undefined;
  /** Default: the cluster's `default.replication.factor`, which in Millrace is one replica on each machine, up to three. */
  readonly replicationFactor?: number | undefined;
  /** For each partition the ids of its brokers, the preferred leader first. Replaces `partitions` and `replicationFactor`. */
  readonly assignments?: readonly (readonly number[])[] | undefined;
  readonly configs?: Readonly<Record<string, string | null>> | undefined;
}

export interface CreatedTopic extends ItemResult {
  readonly topic: string;
  readonly topicId: string;
  /** -1 if the broker does not return it. */
  readonly partitions: number;
  readonly replicationFactor: number;
}

export function createTopics(
  context: AdminContext,
  topics: readonly NewTopic[],
  options: QuotaOptions & { validateOnly?: boolean } = {},
): Promise<CreatedTopic[]> {
  const isOf = ({ topic }: NewTopic, result: CreatedTopic): boolean => result.topic === topic;
  return sendWithinQuota(context, topics, isOf, options, (some) => sendTopics(context, some, options.validateOnly === true));
}

async function sendTopics(
  context: AdminContext,
  topics: readonly NewTopic[],
  validateOnly: boolean,
): Promise<{ throttleTimeMs: number; results: CreatedTopic[] }> {
  const request: CreateTopicsRequest = {
    topics: topics.map(({ topic, partitions, replicationFactor, assignments, configs }) => ({
      name: topic,
      numPartitions: assignments === undefined ? (partitions ?? -1) : -1,
      replicationFactor: assignments === undefined ? (replicationFactor ?? -1) : -1,
      assignments: (assignments ?? []).map((brokerIds, partitionIndex) => ({ partitionIndex, brokerIds: [...brokerIds] })),
      configs: Object.entries(configs ?? {}).map(([name, value]) => ({ name, value })),
    })),
    timeoutMs: context.brokerTimeoutMs ?? context.client.settings.requestTimeoutMs,
    validateOnly,
  };
  const response = await sendToController(context, createTopicsApi, request, ({ topics: results }) =>
    results.map((result) => result.errorCode),
  );
  const results = response.topics.map(
    ({ name: topic, topicId, numPartitions: partitions, replicationFactor, errorCode, errorMessage }) => ({
      topic,
      topicId,
      partitions,
      replicationFactor,
      error: itemError(errorCode, `creating topic '${topic}'`, errorMessage),
    }),
  );
  return { throttleTimeMs: response.throttleTimeMs, results };
}
