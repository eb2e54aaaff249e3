/** Finds the dead-letter topic that a caller means: the one that it names, or that of a share group. */
import { type ConfigEntry, type ConfigQuestion, ErrorCode, KafkaError, type TopicDescription } from '@millrace/admin';
import { DEAD_LETTER_PREFIX_SETTING, DEAD_LETTER_TOPIC_SETTING, defaultDeadLetterTopic, existingTopic } from '@millrace/admin/internal';
import type { Session } from './read-to-end.js';

/** Without a topic, it is the share group's. */
export type LetterSource = { readonly topic: string } | { readonly groupId: string };

/** Returns null for a share group that has had no dead letter yet. @throws KafkaError if the topic or the group does not exist */
export async function letterTopic(session: Session, source: LetterSource): Promise<TopicDescription | null> {
  const { admin, options } = session;
  if ('topic' in source) {
    const found = await existingTopic(admin, source.topic);
    if (found !== null) return found;
    const remedy = 'For the dead letters of a share group, pass only its name as `groupId` (--group).';
    throw new KafkaError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `The topic ${source.topic} does not exist. ${remedy}`);
  }
  const { groupId } = source;
  const found = await existingTopic(admin, await topicNameOf(session, groupId));
  if (found !== null) return found;
  // A misspelled group must not look like one without failures.
  const { error } = (await admin.describeShareGroups([groupId], options))[0]!;
  if (error === null) return null;
  if (error.code !== ErrorCode.GROUP_ID_NOT_FOUND) throw error;
  throw new KafkaError(error.code, `The share group ${groupId} does not exist. For a consumer group, name its dead-letter topic.`);
}

async function topicNameOf(session: Session, groupId: string): Promise<string> {
  const own = await settingOf(session, { type: 'group', name: groupId }, DEAD_LETTER_TOPIC_SETTING);
  if (own?.source === 'DYNAMIC_GROUP_CONFIG') {
    if (own.value) return own.value;
    const reason = `The share group ${groupId} has an empty ${DEAD_LETTER_TOPIC_SETTING}, so the brokers write no dead letters for it.`;
    throw new KafkaError(ErrorCode.INVALID_CONFIG, `${reason} If its workers write their own, name that topic.`);
  }
  const { brokers } = await session.admin.describeCluster(session.options);
  const prefix = await settingOf(session, { type: 'broker', name: String(brokers[0]!.nodeId) }, DEAD_LETTER_PREFIX_SETTING);
  return defaultDeadLetterTopic(prefix?.value ?? '', groupId);
}

async function settingOf({ admin, options }: Session, resource: ConfigQuestion, name: string): Promise<ConfigEntry | undefined> {
  const { error, configs } = (await admin.describeConfigs([{ ...resource, names: [name] }], options))[0]!;
  if (error === null) return configs[0];
  const remedy = 'That needs DescribeConfigs on the group and on the cluster. Without it, name the topic.';
  throw new KafkaError(error.code, `Cannot read ${name} to find the group's dead-letter topic (${error.message}). ${remedy}`);
}
