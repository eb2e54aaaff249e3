/** The name of a share group's dead-letter topic (KIP-1191). Brokers write to that topic, and clients must find the same one. */
import { crc32c } from './crc/crc32c.js';

/** The setting of a group that names its topic. */
export const DEAD_LETTER_TOPIC_SETTING = 'errors.deadletterqueue.topic.name';
/** The setting of the brokers with which the name of such a topic begins. */
export const DEAD_LETTER_PREFIX_SETTING = 'errors.deadletterqueue.topic.name.prefix';
const MAX_NAME_LENGTH = 249;

/** A group ID may have any length and any characters. Underscores are replaced too, because the topics `a_b` and `a.b` cannot both exist. */
export function defaultDeadLetterTopic(prefix: string, groupId: string): string {
  const start = prefix === '' ? 'dlq.' : prefix;
  const name = start + groupId.replaceAll(/[^a-zA-Z0-9.-]/g, '-');
  if (name === start + groupId && name.length <= MAX_NAME_LENGTH) return name;
  const suffix = `-${(crc32c(new TextEncoder().encode(groupId)) >>> 0).toString(16).padStart(8, '0')}`;
  return name.slice(0, MAX_NAME_LENGTH - suffix.length) + suffix;
}
