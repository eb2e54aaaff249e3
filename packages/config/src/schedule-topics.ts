/** The topic in which the requests for one target topic wait for its scheduler. */
import { valueText } from './options.js';

const SUFFIX = '-millrace-schedule';
/** The store in which a scheduler keeps its pending records. */
export const PENDING_STORE = 'pending';
const PENDING_SUFFIX = `-${PENDING_STORE}-changelog`;
/** The name of the scheduler's changelog is the longest, and must fit into Kafka's 249 characters. */
const targetNames = /^[\w.-]{1,213}$/;

/** @throws TypeError */
export function scheduleTopicOf(target: string): string {
  if (typeof target === 'string' && targetNames.test(target) && !isScheduleTopic(target)) return target + SUFFIX;
  throw new TypeError(
    `topic=${valueText(target)}: expected the name of the topic that gets the scheduled records, with at most 213 letters, digits, '.', '_' and '-'`,
  );
}

export function targetOf(scheduleTopic: string): string {
  return scheduleTopic.slice(0, -SUFFIX.length);
}

export function isScheduleTopic(topic: string): boolean {
  return topic.endsWith(SUFFIX);
}

/** The changelog of the scheduler's store. */
export function pendingTopicOf(scheduleTopic: string): string {
  return scheduleTopic + PENDING_SUFFIX;
}

/** The schedule topic whose pending records are in this topic. Null for any other topic. */
export function scheduleTopicOfPending(topic: string): string | null {
  return topic.endsWith(SUFFIX + PENDING_SUFFIX) ? topic.slice(0, -PENDING_SUFFIX.length) : null;
}
