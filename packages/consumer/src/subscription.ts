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

type TopicChoice = string | readonly string[] | TopicPattern;
type ClusterTopics = Iterable<{ readonly name: string; readonly isInternal: boolean }>;

/** A program that replaces a subscription before it has read from it has meant to add to it, and would silently miss topics. */
export class SubscribeCalls {
  #unread: TopicChoice | null = null;
  #hasRead = false;

  /** Calls `subscribe` if the arguments are valid. @throws TypeError */
  apply(topics: TopicChoice, second: unknown, subscribe: () => void): void {
    ensureTopics('subscribe', topics);
    if (second !== undefined)
      throw new TypeError(
        'subscribe: expected one argument. Pass several topics in a list, and a listener as the option rebalanceListener of a consumer',
      );
    const dropped = this.#unread === null ? undefined : firstDropped(this.#unread, topics);
    if (dropped !== undefined)
      throw new TypeError(
        `subscribe: this call replaces the subscription to ${dropped}, which was never read. Pass all topics in one list, or await unsubscribe() first`,
      );
    subscribe();
    if (!this.#hasRead) this.#unread = Array.isArray(topics) ? [...topics] : topics;
  }

  onRead(): void {
    this.#hasRead = true;
    this.#unread = null;
  }

  onUnsubscribe(): void {
    this.#hasRead = false;
    this.#unread = null;
  }
}

/** The topics whose whole name matches the pattern. */
export function matchingTopics(pattern: RegExp, topics: ClusterTopics, excludesInternal: boolean = true): string[] {
  const whole = new RegExp(`^(?:${pattern.source})$`, pattern.flags.replace(/[gy]/g, ''));
  return [...topics]
    .filter((topic) => !(topic.isInternal && excludesInternal) && whole.test(topic.name))
    .map((topic) => topic.name)
    .toSorted();
}

/** For a pattern that matches no whole name. JavaScript matches any part of a string, so its author may expect those topics. */
export function partialMatchError(pattern: RegExp, topics: ClusterTopics, excludesInternal: boolean): TypeError | null {
  const anywhere = new RegExp(`.*(?:${pattern.source}).*`, pattern.flags);
  const [name] = matchingTopics(anywhere, topics, excludesInternal);
  if (name === undefined) return null;
  return new TypeError(
    `subscribe: pattern ${String(pattern)} must match a whole topic name, but matches only a part of '${name}'. Add .* to read such topics, or put the pattern between ^ and $ to wait for others`,
  );
}

function firstDropped(earlier: TopicChoice, later: TopicChoice): string | undefined {
  if (isPattern(earlier)) {
    const text = String(earlier.pattern);
    return isPattern(later) && String(later.pattern) === text ? undefined : `the pattern ${text}`;
  }
  const names = [earlier].flat();
  const candidates = names.map((name) => ({ name, isInternal: false }));
  // Only the broker can tell what a string pattern matches.
  const kept = !isPattern(later) ? [later].flat() : isRegExp(later.pattern) ? matchingTopics(later.pattern, candidates) : [];
  const dropped = names.find((name) => !kept.includes(name));
  return dropped === undefined ? undefined : `'${dropped}'`;
}

function isPattern(topics: TopicChoice): topics is TopicPattern {
  return typeof topics === 'object' && 'pattern' in topics;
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
