/** One membership of a consumer in its group, from `run` until `stop` or a crash. It is a strategy for the run loop of our consumer. */
import {
  ConsumerCore,
  type ConsumerSettings,
  type ForeignAssignors,
  HandlerRetries,
  type PartitionState,
  Runner,
  type RunStrategy,
  SlowCalls,
} from '@millrace/consumer/internal';
import { byTopic, type NetworkClient, partitionKey, type TopicPartition } from '@millrace/network-client';
import { waitForFarewell } from '@millrace/network-client';
import { logFailure } from '@millrace/platform/log-failure';
import type { ClusterLink, Shared } from '../cluster-link.js';
import { asBuffer } from '../codecs.js';
import { KafkaJSNonRetriableError } from '../errors.js';
import type { Events } from '../events.js';
import { notRetried, translateError } from '../translate-error.js';
import type { Logger } from '../types/client.js';
import type { Assigner } from '../types/consumer.js';
import { BatchLane, isWorthRetry, type LaneParts } from './batch-lane.js';
import { GroupEvents } from './group-events.js';
import { CommitPolicy, isRebalanceError, type NumberedOffset } from './offsets.js';
import type { Pauses, TopicSelection } from './pauses.js';
import type { RunSettings } from './settings.js';

/** What a program can set as soon as it has called `run`, before the consumer is connected. */
export interface Controls {
  readonly pauses: Pauses;
  /** The seeks that wait for their partition to be assigned, by its key. */
  readonly seeks: Map<string, number>;
  isStopping: boolean;
}

export interface MemberParts {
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
/** How long a consumer that stops retries a commit, and waits to leave its group. A coordinator that moves needs a moment. */
const FAREWELL_MS = 3_000;

export class Member implements RunStrategy {
  readonly runner: Runner;
  readonly commits: CommitPolicy;
  readonly #parts: MemberParts;
  readonly #topics: string[];
  readonly #core: ConsumerCore;
  readonly #laneParts: LaneParts;
  readonly #group: GroupEvents;
  #firstJoinMs: number | null = null;
  #hasBegun = false;
  /** The number of commits of start positions that have not ended. */
  #startCommits = 0;

  constructor(parts: MemberParts) {
    const { client, events, logger, run, link } = parts;
    const { platform } = client;
    const groupId = parts.settings.groupId!;
    const { fetchMaxWaitMs } = parts.settings;
    const waitMs = (): number => (this.runner.running > 0 ? Math.min(fetchMaxWaitMs, BUSY_WAIT_MS) : fetchMaxWaitMs);
    const settings: ConsumerSettings = {
      ...parts.settings,
      get fetchMaxWaitMs() {
        return waitMs();
      },
      rebalanceListener: {
        onAssigned: (added) => this.#onAssigned(added),
        // The member joins again only after the handlers of lost partitions have ended, so no partition has two handlers here.
        onLost: () => this.runner.release(),
      },
    };
    this.#parts = parts;
    this.runner = new Runner(platform, run.concurrency, Infinity);
    this.#topics = [...parts.topics.keys()];
    this.#core = new ConsumerCore(client, settings, {
      assignors: this.#assignors(),
      isClosing: () => false,
      isLeaving: () => !this.#isRunning,
    });
    const { commits, subscription } = this.#core;
    subscription.setTopics(this.#topics);
    subscription.countPartitions();
    link.keepTopics(client);
    commits.isInUse = run.rules.isAutomatic;
    this.#group = new GroupEvents(groupId, events, logger, platform.clock);
    this.commits = new CommitPolicy(groupId, run.rules, this.#core, events, platform);
    this.commits.onDeferredFailure = (error) => this.#warnOfCommit(error);
    // With KIP-848, a member without topics has nothing to join.
    if (this.#topics.length === 0 && settings.groupProtocol === 'consumer') this.#firstJoinMs = 0;
    this.#laneParts = {
      ...parts,
      core: this.#core,
      runner: this.runner,
      commits: this.commits,
      retries: new WeakMap(),
      slowCalls: new SlowCalls({
        timers: platform.timers,
        logger,
        limitMs: settings.maxPollIntervalMs,
        option: 'rebalanceTimeout',
        advice: 'Give the work in the handler a timeout',
        calls: () => [...this.runner.lanes.values()].filter((lane) => lane instanceof BatchLane),
      }),
      isRunning: () => this.#isRunning,
      pause: (state) => {
        this.#setPaused(state, true);
        return () => this.#setPaused(state, false);
      },
    };
  }

  /** Resolves after the member has left its group: with null after `stop`, or with the reason of a crash. */
  async run(): Promise<Error | null> {
    const { client, link, shared, settings } = this.#parts;
    const onCommit = (groupId: string, offsets: readonly NumberedOffset[]): void => {
      if (groupId === settings.groupId) this.commits.noteCommitted(offsets);
    };
    shared.commitListeners.add(onCommit);
    link.requests.watcher = this.#group;
    const timeoutMs = Math.min(LONGEST_SLEEP_MS, settings.maxPollIntervalMs / 4, Math.max(settings.fetchMaxWaitMs, BUSY_WAIT_MS));
    const crash = await this.#core.runs.run(this, { timeoutMs, maxRecords: 0, signal: undefined }).catch((error: Error) => error);
    link.requests.watcher = null;
    await waitForFarewell(client.platform.timers, this.#core.leave('default'), FAREWELL_MS);
    this.#core.membership!.stop();
    this.#core.rebalanceTrace.leave();
    this.#core.metrics.close();
    shared.commitListeners.delete(onCommit);
    return crash ?? null;
  }

  /** Applies the pauses and seeks to the assigned partitions, at once: a handler that called `seek` must not resolve its old batch. */
  applyControls(): void {
    const { pauses, seeks, isStopping } = this.#parts.controls;
    if (isStopping) this.#parts.client.retryPolicy.end(FAREWELL_MS);
    let hasSought = false;
    for (const state of this.#core.assigned.values()) {
      if (state.isPaused !== pauses.has(state.topic, state.partition)) state.isPaused = !state.isPaused;
      const offset = seeks.get(state.key);
      if (offset === undefined) continue;
      seeks.delete(state.key);
      hasSought = true;
      this.runner.onSeek(state);
      this.commits.begin(state, -1);
      this.commits.noteResolved(state, offset);
      this.commits.sought.add(state);
      if (offset >= 0) state.seek(offset);
      else state.seekTo(offset === EARLIEST ? 'earliest' : 'latest');
    }
    if (hasSought) void this.#commitOrWarn();
    this.#core.changed.raise();
  }

  /** A batch handler may pause a partition that is paused already, which `applyControls` does not notice. */
  notePause(selection: TopicSelection): void {
    for (const state of this.runner.lanes.keys())
      if (selection.some(({ topic, partitions }) => topic === state.topic && (partitions?.includes(state.partition) ?? true)))
        state.onPause?.();
  }

  /** The assigned partitions that pass the filter, by topic. */
  partitions(filter: (state: PartitionState) => boolean): [topic: string, partitions: number[]][] {
    const topics = byTopic([...this.#core.assigned.values()].filter(filter));
    return Array.from(topics, ([topic, states]) => [topic, states.map(({ partition }) => partition).toSorted((one, other) => one - other)]);
  }

  get #isRunning(): boolean {
    return !this.#parts.controls.isStopping && this.runner.failure === null;
  }

  /** The polls go on until the last handler has ended, or the member would leave its group before the last commit. */
  get isDone(): boolean {
    return !this.#isRunning && this.runner.running === 0;
  }

  readonly onRound = (): boolean => {
    const { client, settings, run, link } = this.#parts;
    const { outage, retry } = link;
    if (this.#isRunning && outage !== null && client.platform.clock.monotonic() - outage.sinceMs > retry.totalMs)
      this.runner.failure = { error: retry.exceeded(outage.error) };
    if (this.isDone) this.#core.poller.wakeup();
    if (!this.#isRunning) {
      // Lanes may be waiting for the permit to work.
      this.runner.stopped.raise();
      return false;
    }
    this.#commitStarts();
    if (this.commits.takeMoves()) void this.#commitOrWarn();
    if (!this.#hasBegun && !this.#begin()) return false;
    if ((run.eachMessage ?? run.eachBatch) !== null && this.#core.permit.isHeld)
      this.runner.dispatch(this.#core.assigned.waiting, (state) => new BatchLane(this.#laneParts, state));
    const count = this.runner.running;
    if (count === 0) this.#group.onIdle(client.metadata.view.brokers.keys(), settings.fetchMaxWaitMs + BUSY_WAIT_MS);
    // Without a backlog or a free worker, a fetch ahead would only make the batches smaller.
    return count === 0 || (settings.fetchMinBytes <= 1 && (this.runner.hasCapacity || [...this.runner.lanes.keys()].some(hasBacklog)));
  };

  /**
   * Lets `run` resolve once the first positions are known and committed, so that a consumer that begins at the end gets what is sent after that. Nothing
   * is fetched before, so a `seek` after `await run()` comes before the first message.
   */
  #begin(): boolean {
    if (this.#firstJoinMs === null) return false;
    const waitedMs = this.#parts.client.platform.clock.monotonic() - this.#firstJoinMs;
    this.#hasBegun = (this.#core.assigned.withoutPosition.size === 0 && this.#startCommits === 0) || waitedMs >= POSITIONS_WAIT_MS;
    if (this.#hasBegun) this.#parts.onBegun();
    return this.#hasBegun;
  }

  /** Our consumer retries what can be cured, so this is a refusal or a failure of the program's own code, such as an assigner. */
  readonly onPollFailure = async (thrown: unknown): Promise<void> => {
    const error = translateError(thrown);
    const hasJoined = this.#core.membership!.generation >= 0 && this.#core.assigned.size > 0;
    const crash = !hasJoined ? error : isWorthRetry(error) ? this.#parts.link.retry.exceeded(error) : notRetried(error);
    if (this.#isRunning) this.runner.failure = { error: crash };
    if (this.runner.running > 0) await this.#core.changed.wait(BUSY_WAIT_MS);
  };

  async onReleased(): Promise<void> {
    this.#commitStarts();
    await this.#commitOrWarn();
    await this.#commitSeeks();
    await this.#core.commits.flush();
    if (this.#isRunning) this.#group.onRebalance(this.#core.membership!.memberId);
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
        this.#group.onAssignedTopics(this.#core.membership!, [...byTopic(partitions).keys()], [...this.#topics]);
        return partitions.filter(({ topic }) => this.#parts.topics.has(topic));
      },
    };
  }

  #onAssigned(added: readonly TopicPartition[]): void {
    const { seeks } = this.#parts.controls;
    for (const { topic, partition } of added) {
      const state = this.#core.assigned.get(partitionKey(topic, partition))!;
      state.ownReset = this.#parts.topics.get(topic) === true ? 'earliest' : 'latest';
      this.#laneParts.retries.set(state, new HandlerRetries(this.#parts.link.retry));
    }
    // A seek that a rebalance has interrupted holds only for the next assignment: later, another member has moved on.
    for (const state of this.commits.sought) {
      if (state.isAssigned) continue;
      this.commits.sought.delete(state);
      const { key, reset, position } = state;
      if (this.#core.assigned.has(key) && !seeks.has(key)) seeks.set(key, reset === 'earliest' ? EARLIEST : position);
    }
    this.applyControls();
    this.#group.onJoined(this.#core.membership!.memberId, Object.fromEntries(this.partitions(() => true)));
    this.#firstJoinMs ??= this.#parts.client.platform.clock.monotonic();
  }

  #setPaused({ topic, partition }: PartitionState, isPaused: boolean): void {
    this.#parts.controls.pauses.set([{ topic, partitions: [partition] }], isPaused);
    this.applyControls();
  }

  /** After a failure, the next automatic commit includes the start positions. */
  #commitStarts(): void {
    const committing = this.commits.commitStarts();
    if (committing === null) return;
    this.#startCommits++;
    void committing
      .catch((error: unknown) => (isRebalanceError(translateError(error)) ? undefined : this.#warnOfCommit(translateError(error))))
      .finally(() => {
        this.#startCommits--;
        this.#core.changed.raise();
      });
  }

  /** No further poll may come to find the offset of a seek to the start or the end. */
  async #commitSeeks(): Promise<void> {
    if (!this.#parts.run.rules.isAutomatic) return;
    const seeking = [...this.#core.assigned.values()].filter(({ isSeeking }) => isSeeking);
    if (seeking.length > 0) await this.#core.positions.awaitSeeks(seeking, FAREWELL_MS);
    // The lookup of a poll can also have ended during the last commit.
    if (this.commits.sought.size > 0 && this.commits.takeMoves()) await this.#commitOrWarn();
  }

  #commitOrWarn(): Promise<void> {
    return this.commits.autoCommit().catch((error: Error) => this.#warnOfCommit(error));
  }

  #warnOfCommit(error: Error): void {
    const { logger, settings } = this.#parts;
    logFailure(logger, 'silent', 'offsets could not be committed', error, { groupId: settings.groupId });
    logger.warn(`offsets could not be committed: ${error.message}`, { groupId: settings.groupId });
  }
}

/** The leader has more records, so a fetch returns at once. */
function hasBacklog({ fetched, isPaused, position, lastStableOffset, highWatermark }: PartitionState): boolean {
  return fetched === null && !isPaused && position < (lastStableOffset < 0 ? highWatermark : lastStableOffset);
}
