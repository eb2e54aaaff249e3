import { ErrorCode, KafkaError } from '@millrace/protocol/internal';
import { describeTopicPartitionsApi, type DescribeTopicPartitionsRequest } from '@millrace/protocol/messages/describe-topic-partitions';
import { sendToAnyEvenFenced, type AdminContext } from './admin-context.js';

export interface EligibleLeaders {
  /** Replicas that may lead although they are not in sync (KIP-966). */
  readonly eligibleLeaderReplicas: readonly number[];
  readonly lastKnownEligibleLeaderReplicas: readonly number[];
}

/** Returns the eligible leaders by topic and partition, or null if the broker does not support the request. The response comes in pages. */
export async function describeEligibleLeaders(
  context: AdminContext,
  topics: readonly string[],
): Promise<Map<string, Map<number, EligibleLeaders>> | null> {
  const found = new Map<string, Map<number, EligibleLeaders>>();
  let cursor: DescribeTopicPartitionsRequest['cursor'] = null;
  // A page without partitions ends the loop below even if it has a cursor, or a faulty broker could keep it going forever.
  for (let pages = 0; pages === 0 || cursor !== null; pages++) {
    const page = await fetchPage(context, { topics: topics.toSorted().map((name) => ({ name })), cursor });
    if (page === null) return null;
    for (const { name, partitions } of page.topics) {
      const leaders = found.get(name ?? '') ?? new Map<number, EligibleLeaders>();
      found.set(name ?? '', leaders);
      for (const { partitionIndex, eligibleLeaderReplicas, lastKnownElr } of partitions) {
        leaders.set(partitionIndex, {
          eligibleLeaderReplicas: eligibleLeaderReplicas ?? [],
          lastKnownEligibleLeaderReplicas: lastKnownElr ?? [],
        });
      }
    }
    cursor = page.topics.some((topic) => topic.partitions.length > 0) ? page.nextCursor : null;
  }
  return found;
}

async function fetchPage(context: AdminContext, request: DescribeTopicPartitionsRequest) {
  try {
    return await sendToAnyEvenFenced(context, describeTopicPartitionsApi, request);
  } catch (error) {
    if (error instanceof KafkaError && error.code === ErrorCode.UNSUPPORTED_VERSION) return null;
    throw error;
  }
}
