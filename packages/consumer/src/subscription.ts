/** What a consumer reads: topics by name, topics by pattern, or chosen partitions. */
import { valueText } from '@millrace/config/options';
import { isRegExp } from '@millrace/platform/value-kinds';

export interface TopicPattern {
  /**
   * Must match the whole topic name. The consumer looks for the topics of a RegExp itself, by default without internal ones. A string has the
   * syntax of RE2: the coordinator looks for the topics, which requires `groupProtocol: 'consumer'`.
   */
  readonly pattern: RegExp | string;
}

export type Subscription =
  | { readonly kind: 'none' }
  | { readonly kind: 'topics'; readonly topics: readonly string[] }
  | { readonly kind: 'pattern'; readonly pattern: RegExp; readonly topics: readonly string[] }
  | { readonly kind: 'remote pattern'; readonly pattern: string }
  | { readonly kind: 'partitions' };

/** The topics whose whole name matches the pattern. */
export function matchingTopics(
  pattern: RegExp,
  topics: Iterable<{ readonly name: string; readonly isInternal: boolean }>,
  excludesInternal: boolean = true,
): string[] {
  const whole = new RegExp(`^(?:${pattern.source})$`, pattern.flags.replace(/[gy]/g, ''));
  return [...topics]
    .filter((topic) => !(topic.isInternal && excludesInternal) && whole.test(topic.name))
    .map((topic) => topic.name)
    .toSorted();
}

/** @throws TypeError unless `topics` is a topic, a list of topics, or a pattern */
export function ensureTopics(what: string, topics: unknown): void {
  if (typeof topics === 'string') return ensureTopic(what, topics);
  if (Array.isArray(topics)) {
    if (topics.length === 0) throw new TypeError(`${what}: expected at least one topic; call unsubscribe to read none`);
    for (const topic of topics) ensureTopic(what, topic);
    return;
  }
  if (typeof topics !== 'object' || topics === null || !('pattern' in topics))
    throw new TypeError(`${what}: ${valueText(topics)} is not a topic, a list of topics or { pattern }${hintFor(topics)}`);
  const { pattern } = topics;
  if (!isRegExp(pattern) && (typeof pattern !== 'string' || pattern === ''))
    throw new TypeError(`${what}: pattern: ${pattern === '' ? "''" : String(pattern)} is not a RegExp, nor a pattern for the broker`);
}

function hintFor(topics: unknown): string {
  if (isRegExp(topics)) return `; use { pattern: ${String(topics)} }, which must match the whole name`;
  if (typeof topics !== 'object' || topics === null || !('topic' in topics || 'topics' in topics)) return '';
  return ". Coming from kafkajs, pass all names in one list, and leave out fromBeginning: a new group starts at the beginning, unless the consumer has autoOffsetReset: 'latest'";
}

/** @throws TypeError */
export function ensureTopic(what: string, topic: unknown): void {
  if (typeof topic !== 'string' || topic === '') throw new TypeError(`${what}: ${valueText(topic)} is not a topic name`);
}

/** The topics of a subscription, as far as this consumer chooses them. */
export function subscribedTopics(subscription: Subscription): readonly string[] {
  return subscription.kind === 'topics' || subscription.kind === 'pattern' ? subscription.topics : [];
}
