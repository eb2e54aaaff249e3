import { ZERO_UUID } from '@millrace/protocol/internal';
import { deleteTopicsApi, type DeleteTopicsRequest } from '@millrace/protocol/messages/delete-topics';
import { sendToController, sendWithinQuota, itemError, type AdminContext, type ItemResult, type QuotaOptions } from './admin-context.js';

export interface DeletedTopic extends ItemResult {
  readonly topic: string | null;
  readonly topicId: string;
}

export type TopicToDelete = string | { readonly topicId: string };

/** Brokers before 2.8 do not accept topic ids. */
export function deleteTopics(context: AdminContext, topics: readonly TopicToDelete[], options: QuotaOptions = {}): Promise<DeletedTopic[]> {
  const isOf = (topic: TopicToDelete, result: DeletedTopic): boolean =>
    typeof topic === 'string' ? result.topic === topic : result.topicId === topic.topicId;
  return sendWithinQuota(context, topics, isOf, options, (some) => sendDeletion(context, some));
}

async function sendDeletion(
  context: AdminContext,
  topics: readonly TopicToDelete[],
): Promise<{ throttleTimeMs: number; results: DeletedTopic[] }> {
  const timeoutMs = context.brokerTimeoutMs ?? context.client.settings.requestTimeoutMs;
  const message = (version: number): DeleteTopicsRequest => {
    if (version < 6) return { topicNames: topics.map((topic) => (typeof topic === 'string' ? topic : refuseId(topic.topicId))), timeoutMs };
    return {
      topics: topics.map((topic) =>
        typeof topic === 'string' ? { name: topic, topicId: ZERO_UUID } : { name: null, topicId: topic.topicId },
      ),
      timeoutMs,
    };
  };
  const response = await sendToController(context, deleteTopicsApi, message, ({ responses }) =>
    responses.map((result) => result.errorCode),
  );
  const results = response.responses.map(({ name: topic, topicId, errorCode, errorMessage }) => ({
    topic,
    topicId,
    error: itemError(errorCode, `deleting topic '${topic ?? topicId}'`, errorMessage),
  }));
  return { throttleTimeMs: response.throttleTimeMs, results };
}

function refuseId(topicId: string): never {
  throw new TypeError(`deleting topic ${topicId}: this broker is older than 2.8 and deletes topics by name only`);
}
