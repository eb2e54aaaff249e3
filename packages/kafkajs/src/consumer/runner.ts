/** One membership of a consumer in its group, from `run` until `stop` or a crash. It drives the membership, fetcher and commits of our consumer. */
import {
  Assignment,
  ChangeSignal,
  ClassicMembership,
  Commits,
  ConsumerGroupMembership,
  type ConsumerSettings,
  Fetcher,
  type ForeignAssignors,
  type GroupMembership,
  type MembershipOwner,
  type PartitionState,
  Positions,
  RebalanceMetrics,
  TopicRefresher,
} from '@millrace/consumer/internal';
import { byTopic, ClientMetrics, type NetworkClient, partitionKey, type TopicPartition } from '@millrace/network-client';
import { TimeSlice } from '@millrace/network-client/internal';
import type { ClusterLink, Shared } from '../cluster-link.js';
import { asBuffer } from '../codecs.js';
import { KafkaJSNonRetriableError } from '../errors.js';
import type { Events } from '../events.js';
import { notRetried, translateError } from '../translate-error.js';
import type { Logger } from '../types/client.js';
import type { Assigner } from '../types/consumer.js';
import { GroupEvents } from './group-events.js';
import { type NumberedOffset, OffsetTracker, type Progress } from './offsets.js';
import type { Pauses } from './pauses.js';
import type { RunSettings } from './settings.js';
import { isWorthRetry, Workers } from './workers.js';

/** What a program can set as soon as it has called `run`, before the consumer is connected. */
export interface Controls {
  readonly pauses: Pauses;
  /** The seeks that wait for their partition to be assigned, by its key. */
  readonly seeks: Map<string, number>;
  isStopping: boolean;
}

export interface RunnerParts {
  readonly shared: Shared;
  readonly link: ClusterLink;
  readonly client: NetworkClient;
  readonly settings: ConsumerSettings;
  readonly run: RunSettings;
  readonly controls: Controls;
  /** The subscribed topics, each with its `fromBeginning`. */
  readonly topics: ReadonlyMap<string, boolean>;
  readonly assigners: readonly Assigner[];
  readonly events: Events;
  readonly logger: Logger;
  onBegun(): void;
}

const LONGEST_SLEEP_MS = 1_000;
/** The longest wait of a fetch while a handler runs. If the handler seeks or fails, its partition cannot be fetched before that fetch has ended. */
const BUSY_WAIT_MS = 100;
/** A partition without a leader must not hold up the others. */
const POSITIONS_WAIT_MS = 1_000;
const EARLIEST = -2;
const noRetryTopics: ReadonlySet<string> = new Set();

export class Runner {
  readonly offsets: OffsetTracker;
  readonly #parts: RunnerParts;
  readonly #topics: string[];
  readonly #assigned = new Assignment();
  readonly #changed: ChangeSignal;
  readonly #slice: TimeSlice;
  readonly #metrics: ClientMetrics;
  readonly #fetcher: Fetcher;
  readonly #positions: Positions;
  readonly #refresher: TopicRefresher;
  readonly #membership: GroupMembership;
  readonly #workers: Workers;
  readonly #group: GroupEvents;
  /** The seeks that a rebalance has interrupted, by key. They hold only for the next assignment: later, another member has moved on. */
  readonly #interruptedSeeks = new Map<string, number>();
  #crash: Error | null = null;
  #firstJoinMs: number | null = null;
  #hasBegun = false;

  constructor(parts: RunnerParts) {
    const { client, events, logger, run, link } = parts;
    const { platform } = client;
    const groupId = parts.settings.groupId!;
    const { fetchMaxWaitMs } = parts.settings;
    const waitMs = (): number => (this.#workers.count > 0 ? Math.min(fetchMaxWaitMs, BUSY_WAIT_MS) : fetchMaxWaitMs);
    const settings: ConsumerSettings = {
      ...parts.settings,
      get fetchMaxWaitMs() {
        return waitMs();
      },
      rebalanceListener: {
        onAssigned: (added) => this.#onAssigned(added),
        onRevoked: (gone) => this.#forget(gone),
        onLost: (gone) => this.#forget(gone),
      },
    };
    this.#parts = parts;
    this.#topics = [...parts.topics.keys()];
    const changed = (this.#changed = new ChangeSignal(platform.timers));
    const assigned = this.#assigned;
    const membership = (): GroupMembership => this.#membership;
    this.#slice = new TimeSlice(platform);
    this.#group = new GroupEvents(groupId, events, logger, platform.clock);
    this.#metrics = new ClientMetrics(client, 'consumer');
    this.#fetcher = new Fetcher(client, settings, assigned, changed, this.#metrics, noRetryTopics);
    this.#positions = new Positions(client, settings, assigned, changed, membership, noRetryTopics);
    this.#refresher = new TopicRefresher(client, changed, () => this.#topics);
    this.offsets = new OffsetTracker(
      groupId,
      run.rules,
      new Commits(client, settings, { membership, consumed: () => [] }),
      events,
      platform.clock,
    );
    const member = { client, settings, groupId, assigned, changed, owner: this.#owner() };
    this.#membership =
      settings.groupProtocol === 'consumer' ? new ConsumerGroupMembership(member) : new ClassicMembership(member, this.#assignors());
    this.#workers = new Workers({
      run,
      assigned,
      changed,
      events,
      platform,
      logger,
      retry: link.retry,
      offsets: this.offsets,
      slice: this.#slice,
      isRunning: () => this.#isRunning,
      isLost: (progress) => this.#membership.generation < 0 || assigned.get(progress.state.key) !== progress.state,
      setPaused: (topic, partition, isPaused) => {
        parts.controls.pauses.set([{ topic, partitions: [partition] }], isPaused);
        this.applyControls();
      },
      crash: (error) => void (this.#crash ??= error),
    });
  }

  /** Resolves after the member has left its group: with null after `stop`, or with the reason of a crash. */
  async run(): Promise<Error | null> {
    const { client, link, shared, settings } = this.#parts;
    const onCommit = (groupId: string, offsets: readonly NumberedOffset[]): void => {
      if (groupId === settings.groupId) this.offsets.noteCommitted(offsets);
    };
    shared.commitListeners.add(onCommit);
    link.requests.watcher = this.#group;
    for (const topic of this.#topics) client.metadata.watch(topic);
    client.metadata.onUpdate((view) => {
      this.#membership.onMetadata(view);
      this.#changed.raise();
    });
    // The rounds go on until the last handler has ended, or the member would leave its group before the last commit.
    while (this.#isRunning || this.#workers.count > 0)
      await this.#round().catch((error: unknown) => this.#onFailure(translateError(error)));
    await this.#membership.release();
    await this.#membership.leave('the consumer stops');
    link.requests.watcher = null;
    await this.#fetcher.close(client.settings.retryBackoffMaxMs);
    this.#metrics.close();
    shared.commitListeners.delete(onCommit);
    return this.#crash;
  }

  /** Applies the pauses and seeks to the assigned partitions, at once: a handler that called `seek` must not resolve its old batch. */
  applyControls(): void {
    const { pauses, seeks } = this.#parts.controls;
    let hasSought = false;
    for (const progress of this.offsets.partitions.values()) {
      const { state } = progress;
      if (state.isPaused !== pauses.has(state.topic, state.partition)) state.isPaused = !state.isPaused;
      const offset = seeks.get(state.key);
      if (offset === undefined) continue;
      seeks.delete(state.key);
      hasSought = true;
      progress.seeks++;
      progress.sought = offset;
      progress.resolved = Math.max(-1, offset);
      if (offset >= 0) state.seek(offset);
      else state.resetTo(offset === EARLIEST ? 'earliest' : 'latest');
    }
    if (hasSought) void this.#commitOrWarn();
    this.#changed.raise();
  }

  /** The assigned partitions that pass the filter, by topic. */
  partitions(filter: (state: PartitionState) => boolean): [topic: string, partitions: number[]][] {
    const topics = byTopic([...this.#assigned.values()].filter(filter));
    return Array.from(topics, ([topic, states]) => [topic, states.map(({ partition }) => partition).toSorted((one, other) => one - other)]);
  }

  get #isRunning(): boolean {
    return !this.#parts.controls.isStopping && this.#crash === null;
  }

  async #round(): Promise<void> {
    const { client, settings, link } = this.#parts;
    while (this.#slice.isOver) await this.#slice.next();
    await this.#membership.step();
    if (this.#isRunning) {
      const { outage, retry } = link;
      if (outage !== null && client.platform.clock.monotonic() - outage.sinceMs > retry.totalMs)
        return void (this.#crash = retry.exceeded(outage.error));
      this.#refresher.refreshIfNeeded();
      this.#positions.find();
      if (this.offsets.followResets()) void this.#commitOrWarn();
      if (this.#hasBegun || this.#begin()) this.#consume();
    } else if (this.#workers.count === 0) return;
    await this.#changed.wait(Math.min(LONGEST_SLEEP_MS, settings.maxPollIntervalMs / 4, Math.max(settings.fetchMaxWaitMs, BUSY_WAIT_MS)));
  }

  /**
   * Lets `run` resolve once the first positions are known, so that a consumer that begins at the end gets what is sent after that. Nothing
   * is fetched before, so a `seek` after `await run()` comes before the first message.
   */
  #begin(): boolean {
    if (this.#firstJoinMs === null) return false;
    const waitedMs = this.#parts.client.platform.clock.monotonic() - this.#firstJoinMs;
    this.#hasBegun = this.#assigned.withoutPosition.size === 0 || waitedMs >= POSITIONS_WAIT_MS;
    if (this.#hasBegun) this.#parts.onBegun();
    return this.#hasBegun;
  }

  #consume(): void {
    const { client, settings, run } = this.#parts;
    // This takes no records, but throws what a fetch has met.
    this.#fetcher.collect(0);
    this.#workers.dispatch();
    // Without a backlog or a free worker, a fetch ahead would only make the batches smaller.
    const { count, hasBacklog } = this.#workers;
    if (count === 0 || (settings.fetchMinBytes <= 1 && (count < run.concurrency || hasBacklog))) this.#fetcher.fetch();
    if (count === 0) this.#group.onIdle(client.metadata.view.brokers.keys(), settings.fetchMaxWaitMs + BUSY_WAIT_MS);
  }

  /** Our consumer retries what can be cured, so this is a refusal or a failure of the program's own code, such as an assigner. */
  async #onFailure(error: Error): Promise<void> {
    const hasJoined = this.#membership.generation >= 0 && this.offsets.partitions.size > 0;
    this.#crash ??= !hasJoined ? error : isWorthRetry(error) ? this.#parts.link.retry.exceeded(error) : notRetried(error);
    if (this.#workers.count > 0) await this.#changed.wait(BUSY_WAIT_MS);
  }

  #owner(): MembershipOwner {
    const { client } = this.#parts;
    return {
      topics: () => (this.#isRunning ? this.#topics : null),
      pattern: () => null,
      partitionCounts: async (topics) => {
        const view = await client.metadata.refresh();
        return new Map(topics.map((topic) => [topic, view.topics.get(topic)?.partitions.length ?? 0]));
      },
      beforeRevoke: async (states) => {
        const going = this.#progressOf(states);
        for (const progress of going) progress.isRevoked = true;
        await this.#workers.finish(going);
        // After `stop`, a group without offsets begins at the end again, as in kafkajs.
        if (!this.#parts.controls.isStopping) this.offsets.resolveStarts(going);
        await this.#commitOrWarn();
        if (this.#isRunning) this.#group.onRebalance(this.#membership.memberId);
      },
      metrics: new RebalanceMetrics(client.platform.clock),
    };
  }

  #assignors(): ForeignAssignors {
    const { assigners } = this.#parts;
    return {
      protocols: (topics) => assigners.map((assigner) => assigner.protocol({ topics: [...topics] })),
      assign: async ({ protocolName, members }) => {
        const assigner = assigners.find(({ name }) => name === protocolName);
        if (assigner === undefined)
          throw new KafkaJSNonRetriableError(
            `the group chose the assigner '${protocolName}', but none in partitionAssigners has this name`,
          );
        const group = {
          members: members.map(({ memberId, metadata }) => ({ memberId, memberMetadata: asBuffer(metadata) })),
          topics: [...this.#topics],
        };
        return (await assigner.assign(group)).map(({ memberId, memberAssignment }) => ({ memberId, assignment: memberAssignment }));
      },
      accepted: (partitions) => {
        this.#group.onAssignedTopics(this.#membership, [...byTopic(partitions).keys()], [...this.#topics]);
        return partitions.filter(({ topic }) => this.#parts.topics.has(topic));
      },
    };
  }

  #onAssigned(added: readonly TopicPartition[]): void {
    const { seeks } = this.#parts.controls;
    for (const { topic, partition } of added) {
      const state = this.#assigned.get(partitionKey(topic, partition))!;
      state.ownReset = this.#parts.topics.get(topic) === true ? 'earliest' : 'latest';
      this.offsets.add(state);
      const interrupted = this.#interruptedSeeks.get(state.key);
      if (interrupted !== undefined && !seeks.has(state.key)) seeks.set(state.key, interrupted);
    }
    this.#interruptedSeeks.clear();
    this.applyControls();
    this.#group.onJoined(this.#membership.memberId, Object.fromEntries(this.partitions(() => true)));
    this.#firstJoinMs ??= this.#parts.client.platform.clock.monotonic();
  }

  /** The member joins again only after the handlers of lost partitions have ended, so no partition has two handlers here. */
  async #forget(partitions: readonly TopicPartition[]): Promise<void> {
    const gone = this.#progressOf(partitions);
    for (const progress of gone) {
      const { state, sought } = progress;
      this.offsets.partitions.delete(state.key);
      if (sought !== null) this.#interruptedSeeks.set(state.key, sought);
    }
    await this.#workers.finish(gone);
  }

  #progressOf(partitions: readonly TopicPartition[]): Progress[] {
    return partitions.flatMap(({ topic, partition }) => this.offsets.partitions.get(partitionKey(topic, partition)) ?? []);
  }

  #commitOrWarn(): Promise<void> {
    const { logger, settings } = this.#parts;
    return this.offsets
      .autoCommit()
      .catch((error: Error) => logger.warn(`offsets could not be committed: ${error.message}`, { groupId: settings.groupId }));
  }
}
