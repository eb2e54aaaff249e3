/** The subscription of a consumer, with the retry topics of `run`. It tells the metadata and the group about each change. */
import type { NetworkClient } from '@millrace/network-client';
import type { ChangeSignal } from '@millrace/network-client';
import type { Assignment } from './assignment.js';
import type { ConsumerSettings } from './consumer-options.js';
import type { GroupMembership } from './group/group-membership.js';
import type { PartitionState } from './partition-state.js';
import type { RunSettings } from './run/run-options.js';
import { matchingTopics, partialMatchError, subscribedTopics, type Subscription, type TopicPattern } from './subscription.js';
import { isMissing, isRecreated, topicIdIn } from './topic-ids.js';
import { TopicRefresher } from './topic-refresher.js';

/** A pattern can match ever new topics, so only this many deleted ones are remembered. */
const MAX_DELETED_TOPICS = 1_000;

export class SubscriptionState {
  /** The part of the subscription that `run` has added. */
  readonly retryTopics: Set<string> = new Set();
  readonly refresher: TopicRefresher;
  readonly #client: NetworkClient;
  readonly #settings: ConsumerSettings;
  readonly #assigned: Assignment;
  readonly #changed: ChangeSignal;
  readonly #membership: () => GroupMembership | null;
  /** Each topic as this consumer first saw it. One that did not exist has no partitions. */
  readonly #firstSeen = new Map<string, { readonly topicId: string | null; readonly partitions: number }>();
  #current: Subscription = { kind: 'none' };
  /** The next metadata are the first for the pattern. Topics that others create later must not end a running consumer. */
  #isPatternNew = false;
  #patternError: TypeError | null = null;

  constructor(
    client: NetworkClient,
    settings: ConsumerSettings,
    assigned: Assignment,
    changed: ChangeSignal,
    membership: () => GroupMembership | null,
  ) {
    this.#client = client;
    this.#settings = settings;
    this.#assigned = assigned;
    this.#changed = changed;
    this.#membership = membership;
    const chosen = (): Iterable<PartitionState> => (this.kind === 'partitions' ? assigned.values() : []);
    this.refresher = new TopicRefresher(client, changed, {
      topics: () => this.topics,
      partitions: chosen,
      refusal: () => (this.kind === 'pattern' ? this.#patternError : null),
      onCreated: (topic) => this.#onCreated(topic),
    });
    client.metadata.onUpdate(() => this.#onMetadata());
    client.metadata.isUnused = (topic, idleMs) => idleMs >= client.settings.metadataMaxAgeMs && !this.#uses(topic);
  }

  get kind(): Subscription['kind'] {
    return this.#current.kind;
  }

  get topics(): readonly string[] {
    return subscribedTopics(this.#current);
  }

  /** The pattern whose topics the coordinator looks for. */
  get remotePattern(): string | null {
    return this.#current.kind === 'remote pattern' ? this.#current.pattern : null;
  }

  subscribe(topics: string | readonly string[] | TopicPattern, keepsRetryTopics: boolean): void {
    const membership = this.#membership();
    if (membership === null) throw new TypeError('subscribe: the option groupId is required; without a group, call assign');
    if (this.#current.kind === 'partitions') throw new TypeError('subscribe: partitions are chosen with assign; call unsubscribe first');
    if (!keepsRetryTopics) this.retryTopics.clear();
    if (typeof topics === 'object' && 'pattern' in topics) {
      if (this.retryTopics.size > 0) throw new TypeError('subscribe: run with retryTopics needs topics by name, not a pattern');
      this.#subscribeToPattern(topics.pattern);
    } else this.setTopics([...new Set([...(typeof topics === 'string' ? [topics] : topics), ...this.retryTopics])]);
    membership.onSubscriptionChange('the subscription changed');
  }

  setTopics(topics: readonly string[]): void {
    this.#client.metadata.watchOnly(topics);
    this.#current = { kind: 'topics', topics };
  }

  /** Whether the topic got this partition, or was created again, while the consumer was subscribed to it. */
  isAdded({ topic, partition }: PartitionState): boolean {
    const first = this.#firstSeen.get(topic);
    return first !== undefined && (partition >= first.partitions || isRecreated(this.#client.metadata.view, topic, first.topicId));
  }

  /** Whether the consumer had to wait for the creation of this topic. */
  wasMissing(topic: string): boolean {
    return this.#firstSeen.get(topic)?.partitions === 0;
  }

  /** From here on, the partitions that this topic has count as old ones. */
  forgetMissing(topic: string): void {
    if (!this.wasMissing(topic)) return;
    this.#firstSeen.delete(topic);
    this.countPartitions();
  }

  countPartitions(): void {
    const { view } = this.#client.metadata;
    const chosen = this.kind === 'partitions' ? Array.from(this.#assigned.values(), ({ topic }) => topic) : this.topics;
    const names = new Set(this.kind === 'remote pattern' ? view.topics.keys() : chosen);
    for (const name of this.#firstSeen.keys()) {
      const mayReturn = this.kind !== 'topics' && !view.topics.has(name) && this.#firstSeen.size <= names.size + MAX_DELETED_TOPICS;
      if (!names.has(name) && !mayReturn) this.#firstSeen.delete(name);
    }
    for (const name of names) {
      const partitions = view.topics.get(name)?.partitions.length ?? 0;
      if ((partitions > 0 || isMissing(view, name)) && !this.#firstSeen.has(name))
        this.#firstSeen.set(name, { topicId: topicIdIn(view, name), partitions });
    }
  }

  /** Replaces the retry topics of the previous run. They stay after a stop, so that the next run needs no rebalance. */
  setRetryTopics({ retryTopics, deadLetter }: RunSettings): void {
    const names = retryTopics.map(({ topic }) => topic);
    if (names.length === 0 && this.retryTopics.size === 0) return;
    if (this.#current.kind !== 'topics') throw new TypeError('run: retryTopics needs subscribe with topics by name');
    const own = this.#current.topics.filter((topic) => !this.retryTopics.has(topic));
    const taken = names.length === 0 ? undefined : own.find((topic) => topic === deadLetter?.topic || names.includes(topic));
    if (taken !== undefined)
      throw new TypeError(
        `run: topic '${taken}' is subscribed to, so it cannot be a retry or dead-letter topic; leave it out of subscribe`,
      );
    const isSame = names.length === this.retryTopics.size && names.every((topic) => this.retryTopics.has(topic));
    if (isSame) return;
    this.subscribe([...own, ...names], false);
    for (const topic of names) this.retryTopics.add(topic);
  }

  /** Ends the subscription, in favour of chosen partitions or of nothing. */
  replaceBy(kind: 'none' | 'partitions'): void {
    this.#current = { kind };
    this.#firstSeen.clear();
    this.retryTopics.clear();
  }

  #subscribeToPattern(pattern: RegExp | string): void {
    if (typeof pattern === 'string') {
      if (this.#settings.groupProtocol !== 'consumer')
        throw new TypeError(`subscribe: pattern '${pattern}': a string requires groupProtocol 'consumer'; pass a RegExp instead`);
      this.#client.metadata.watchOnly(new Set([...this.#assigned.values()].map(({ topic }) => topic)));
      this.#current = { kind: 'remote pattern', pattern };
      return;
    }
    this.#client.metadata.watchOnly(null);
    this.#current = { kind: 'pattern', pattern, topics: [] };
    // While the consumer reads other topics, the next metadata can still be limited to those.
    this.#isPatternNew = this.#assigned.size === 0;
    this.#patternError = null;
    this.refresher.refresh();
  }

  #onMetadata(): void {
    const { view } = this.#client.metadata;
    if (this.#current.kind === 'pattern') {
      const topics = matchingTopics(this.#current.pattern, view.topics.values(), this.#settings.excludeInternalTopics);
      if (topics.length > 0) this.#patternError = null;
      else if (this.#isPatternNew)
        this.#patternError = partialMatchError(this.#current.pattern, view.topics.values(), this.#settings.excludeInternalTopics);
      this.#isPatternNew = false;
      const isChanged = topics.join('\n') !== this.#current.topics.join('\n');
      this.#current = { ...this.#current, topics };
      if (isChanged) this.#membership()?.onSubscriptionChange('the topics that match have changed');
    }
    this.countPartitions();
    this.#changed.raise();
  }

  /** The leader of a classic group may not read this topic, and would notice it only when its metadata expire. */
  #onCreated(topic: string): void {
    if (![...this.#assigned.values()].some((state) => state.topic === topic))
      this.#membership()?.onSubscriptionChange(`topic '${topic}' was created`);
  }

  #uses(topic: string): boolean {
    return (
      this.topics.includes(topic) ||
      this.#membership()?.needsTopic(topic) === true ||
      [...this.#assigned.values()].some((state) => state.topic === topic)
    );
  }
}
