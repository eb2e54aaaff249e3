/** The topics that Kafka Streams creates for itself. */
import type { Admin, StreamsGroupDescription } from '@millrace/admin';
import { topicNames, withoutQuotaRetry } from '../../cli/admin-results.js';

const internalEnds =
  /-(changelog|repartition|subscription-(registration|response)-topic|KTABLE-FK-JOIN-SUBSCRIPTION-(REGISTRATION|RESPONSE)-\d+-topic)$/;

/** Whether the name is that of an internal topic of this application. */
export function isInternalTopic(topic: string, applicationId: string): boolean {
  return topic.startsWith(`${applicationId}-`) && internalEnds.test(topic);
}

/** The internal topics in the topology of a group. */
export function internalTopicsOf({ groupId, subtopologies }: StreamsGroupDescription): readonly string[] {
  const input = subtopologies.flatMap(({ sourceTopics }) => sourceTopics);
  const own = subtopologies.flatMap(({ repartitionSourceTopics, stateChangelogTopics }) => [
    ...repartitionSourceTopics,
    ...stateChangelogTopics,
  ]);
  return [...new Set(own)].filter((topic) => !input.includes(topic) && isInternalTopic(topic, groupId)).toSorted();
}

/** Leaves out topics that do not exist. */
export async function deleteInternalTopics(topics: readonly string[], admin: Admin): Promise<void> {
  const existing = new Set(await topicNames(admin));
  const deleted = topics.filter((topic) => existing.has(topic));
  if (deleted.length > 0) await admin.deleteTopics(deleted, withoutQuotaRetry);
}
