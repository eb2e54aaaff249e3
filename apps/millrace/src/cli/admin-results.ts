/** The admin client returns an error for each item. Most tools end at the first one, and these functions throw it. */
import type { Admin, ConfigEntry, ConfigResource, GroupDescription, GroupListing, ItemResult, TopicDescription } from '@millrace/admin';
import { oneLine } from './one-line.js';

/** Kafka's tools say that a quota is used up, instead of waiting. */
export const withoutQuotaRetry = { retryOnQuotaViolation: false } as const;

export function succeeded<Result extends ItemResult>(results: Result[]): Result[] {
  for (const { error } of results) if (error !== null) throw error;
  return results;
}

/** Includes the internal topics. */
export async function topicNames(admin: Admin): Promise<string[]> {
  return (await admin.listTopics({ includeInternal: true })).map(({ topic }) => topic);
}

export async function describedTopics(admin: Admin, names: readonly string[]): Promise<TopicDescription[]> {
  const topics = await admin.describeTopics(names);
  for (const { topic, error } of topics)
    if (error !== null) throw Object.assign(new Error(`topic '${topic}': ${oneLine(error)}`), { name: error.name });
  return topics;
}

export async function describedConfigs(admin: Admin, resource: ConfigResource): Promise<ConfigEntry[]> {
  return succeeded(await admin.describeConfigs([resource], { includeSynonyms: true })).flatMap(({ configs }) => configs);
}

/** A group that does not exist has the state `Dead`. */
export async function describedConsumerGroups(admin: Admin, groupIds: readonly string[]): Promise<GroupDescription[]> {
  const groups = await admin.describeConsumerGroups(groupIds);
  return succeeded(groups.map((group) => (group.error?.name === 'GROUP_ID_NOT_FOUND' ? { ...group, state: 'Dead', error: null } : group)));
}

/** The protocol has `classic`, and Kafka's tools print `Classic`. */
export function withPrintedType(group: GroupListing): GroupListing {
  return { ...group, type: (group.type || 'classic').replace(/^./, (first) => first.toUpperCase()) };
}
