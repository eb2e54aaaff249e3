/** A Kafka consumer, alone or in a consumer group. Only one `poll` may run at a time; all else may be called at any time. */
import { checkedNumber } from '@millrace/config/internal/options';
import {
  checkOffsets,
  checkPartition,
  checkPartitions,
  ClientMetrics,
  clientSettings,
  NetworkClient,
  offsetTimestamps,
  partitionKey,
  partitionText,
  type ClientEvent,
  type ClientEvents,
  type CommittedOffset,
  type Committer,
  type Health,
  type HealthOptions,
  type OffsetResponse,
  type OffsetToCommit,
  type SignalOptions,
  type TopicPartition,
} from '@millrace/network-client';
import { abortable, checkHealth, checkSignal, onAbort, signalOf, TimeSlice } from '@millrace/network-client/internal';
import type { Measurement } from '@millrace/platform';
import { ErrorCode, KafkaError } from '@millrace/protocol';
import { Assignment } from './assignment.js';
import {
  closeSettings,
  pollSettings,
  waitForFarewell,
  type ConsumerCloseOptions,
  type GroupMembershipOperation,
  type PollOptions,
} from './call-options.js';
import { ChangeSignal } from './change-signal.js';
import { Commits } from './commits.js';
import { memberReadings, PollMetrics, RebalanceMetrics } from './consumer-metrics.js';
import { consumerSettings, type ConsumerOptions, type ConsumerSettings } from './consumer-options.js';
import { ConsumerRecords, type ConsumerRecord, type PollProgress } from './consumer-record.js';
import { Fetcher } from './fetcher.js';
import { listenerProblems } from './group/assigned-partitions.js';
import { ClassicMembership } from './group/classic-membership.js';
import { ConsumerGroupMembership } from './group/consumer-group-membership.js';
import type { GroupMembership, MembershipOwner } from './group/group-membership.js';
import { RebalanceTrace } from './group/rebalance-trace.js';
import { StreamsGroupMembership } from './group/streams-group-membership.js';
import { HandedOut } from './handed-out.js';
import { Lookups } from './lookups.js';
import { PartitionState } from './partition-state.js';
import { LONGEST_SLEEP_MS, Poller, type PollParts } from './poller.js';
import { Positions } from './positions.js';
import { ProcessSpans } from './process-spans.js';
import { feeds, recordLoop, type RecordFeed } from './record-feed.js';
import { RunLoop } from './run/run-loop.js';
import { runSettings, type RunOptions } from './run/run-options.js';
import { SubscriptionState } from './subscription-state.js';
import type { TopicPattern } from './subscription.js';

/** How long `close` waits for the body of a `for await` loop. It cannot wait until the end, because the body may await `close`. */
const LOOP_BODY_WAIT_MS = 1_000;
/** The broker logs the reason of a rebalance. */
const MAX_REASON_LENGTH = 255;

export class Consumer implements AsyncIterable<ConsumerRecord> {
  readonly #client: NetworkClient;
  readonly #settings: ConsumerSettings;
  readonly #assigned = new Assignment();
  readonly #changed: ChangeSignal;
  readonly #commits: Commits;
  readonly #fetcher: Fetcher;
  readonly #metrics: ClientMetrics;
  readonly #rebalances: RebalanceMetrics;
  readonly #rebalanceTrace: RebalanceTrace;
  readonly #spans: ProcessSpans;
  readonly #positions: Positions;
  readonly #membership: GroupMembership | null;
  readonly #subscription: SubscriptionState;
  readonly #lookups: Lookups;
  readonly #poller: Poller;
  readonly #runs: RunLoop;
  readonly #handed = new HandedOut(this.#assigned);
  readonly #slice: TimeSlice;
  /** Aborted when `close` must stop waiting. */
  readonly #hurry = new AbortController();
  #closing: Promise<void> | null = null;
  #hasWarnedOfDoubt = false;

  /** Connects on first use. @throws TypeError or RangeError naming the wrong option */
  constructor(options: ConsumerOptions) {
    this.#settings = consumerSettings(options);
    this.#client = new NetworkClient(clientSettings(options, 'millrace-consumer'));
    this.#client.metadata.allowAutoTopicCreation = this.#settings.allowAutoCreateTopics;
    this.#changed = new ChangeSignal(this.#client.platform.timers);
    for (const problem of listenerProblems(this.#settings.rebalanceListener)) this.#client.platform.logger.warn(problem);
    this.#slice = new TimeSlice(this.#client.platform);
    this.#spans = new ProcessSpans(this.#client, this.#settings.groupId);
    feeds.set(this, this.#newFeed());
    this.#subscription = new SubscriptionState(this.#client, this.#settings, this.#assigned, this.#changed, () => this.#membership);
    const { retryTopics } = this.#subscription;
    const membership = (): GroupMembership | null => (this.#subscription.kind === 'partitions' ? null : this.#membership);
    this.#commits = new Commits(this.#client, this.#settings, { membership, consumed: () => this.#consumed() });
    this.#metrics = new ClientMetrics(this.#client, 'consumer');
    this.#fetcher = new Fetcher(this.#client, this.#settings, this.#assigned, this.#changed, this.#metrics, retryTopics);
    const { clock } = this.#client.platform;
    const polls = new PollMetrics(clock);
    this.#rebalanceTrace = new RebalanceTrace(this.#client.settings.clientId, this.#settings.groupId, () => this.assignment());
    this.#rebalances = new RebalanceMetrics(clock, this.#rebalanceTrace);
    const nanoseconds = (of: Measurement) => (): number => Math.round(of.total * 1e6);
    this.#metrics.add('consumer-metrics', {
      ...this.#client.traffic.readings,
      ...polls.readings,
      'commit-sync-time-ns-total': nanoseconds(this.#client.traffic.watch('OffsetCommit').latencyMs),
      'committed-time-ns-total': nanoseconds(this.#client.traffic.watch('OffsetFetch').latencyMs),
    });
    this.#metrics.add('consumer-coordinator-metrics', {
      'assigned-partitions': () => this.#assigned.size,
      ...memberReadings(this.#client),
      ...this.#rebalances.readings,
    });
    this.#positions = new Positions(this.#client, this.#settings, this.#assigned, this.#changed, membership, retryTopics);
    this.#membership = this.#newMembership();
    this.#lookups = new Lookups(this.#client, this.#settings, (caller) => this.#ensureOpen(caller));
    const parts: PollParts = {
      client: this.#client,
      settings: this.#settings,
      subscription: this.#subscription,
      changed: this.#changed,
      commits: this.#commits,
      fetcher: this.#fetcher,
      positions: this.#positions,
      handed: this.#handed,
      slice: this.#slice,
      rebalanceTrace: this.#rebalanceTrace,
      polls,
      membership,
      isClosing: () => this.#closing !== null,
    };
    this.#poller = new Poller(parts);
    this.#runs = new RunLoop({
      ...parts,
      poller: this.#poller,
      spans: this.#spans,
      assigned: this.#assigned,
      pause: (partition) => this.pause([partition]),
      resume: (partition) => this.resume([partition]),
    });
  }

  /** Calls `listener` at each event of this name; returns a function that removes it. */
  on<Name extends keyof ClientEvents>(name: Name, listener: (event: ClientEvent<ClientEvents, Name>) => void): () => void {
    return this.#client.events.on(name, listener);
  }

  /** Joins the group for these topics, or for all that match a pattern. Replaces the previous subscription. `poll` assigns the partitions. */
  subscribe(topics: string | readonly string[] | TopicPattern): void {
    this.#subscription.subscribe(topics, this.#runs.runner !== null);
  }

  /** Reads exactly these partitions, without rebalances. Partitions that were assigned before keep their positions. */
  assign(partitions: readonly TopicPartition[]): void {
    if (this.#subscription.kind !== 'none' && this.#subscription.kind !== 'partitions')
      throw new TypeError('assign: topics are chosen with subscribe; call unsubscribe first');
    checkPartitions('assign', partitions);
    const wanted = new Map(partitions.map((partition) => [partitionKey(partition.topic, partition.partition), partition]));
    const going = [...this.#assigned.values()].filter(({ key }) => !wanted.has(key));
    // The next automatic commit would lack these partitions.
    if (going.length > 0) void this.#commits.autoCommit();
    for (const state of going) {
      this.#handed.forget(state);
      this.#assigned.delete(state.key);
    }
    for (const [key, { topic, partition }] of wanted) {
      this.#client.metadata.watch(topic);
      if (!this.#assigned.has(key)) this.#assigned.set(key, new PartitionState(topic, partition));
    }
    this.#subscription.replaceBy('partitions');
    this.#changed.raise();
  }

  /** Gives up all partitions and leaves the group. */
  async unsubscribe(options?: SignalOptions): Promise<void> {
    await abortable(
      signalOf('unsubscribe', options),
      this.#unsubscribe().finally(() => this.#handed.dropUnassigned()),
    );
  }

  async #unsubscribe(): Promise<void> {
    const { kind } = this.#subscription;
    this.#subscription.replaceBy('none');
    this.#poller.lastMember = null;
    if (this.#membership === null || kind === 'partitions') return this.#assigned.clear();
    try {
      await this.#membership.release();
    } finally {
      const left = this.#membership.leave('the consumer unsubscribed');
      this.#assigned.clear();
      this.#rebalanceTrace.leave();
      await left;
    }
  }

  /** Lets a classic group rebalance at the next poll (KIP-568), such as after the data of your own assignor has changed. */
  enforceRebalance(reason: string = 'the application enforced a rebalance'): void {
    this.#ensureOpen('enforceRebalance');
    if (typeof reason !== 'string') throw new TypeError('enforceRebalance: expected the reason as a string');
    if (this.#groupTopics() === null) throw new TypeError('enforceRebalance: subscribe to topics first');
    if (!(this.#membership instanceof ClassicMembership))
      throw new TypeError("enforceRebalance: requires groupProtocol 'classic'; in other groups the broker decides");
    this.#membership.onSubscriptionChange(reason.slice(0, MAX_REASON_LENGTH));
    this.#changed.raise();
  }

  /** The partitions assigned now. */
  assignment(): TopicPartition[] {
    return [...this.#assigned.values()].map(({ topic, partition }) => ({ topic, partition }));
  }

  /**
   * The ID and generation of this member in its group. After the group went on without this member, they stay the same until it has joined
   * again: the coordinator then refuses its offsets, but would accept offsets of a transaction without a member.
   */
  groupMetadata(): Committer & { readonly groupId: string | null } {
    const { committer } = this.#commits;
    const member = committer.generation < 0 ? (this.#poller.lastMember ?? committer) : committer;
    return { groupId: this.#settings.groupId, ...member };
  }

  /**
   * The positions after all polled records, for a producer that commits them in a transaction.
   * @throws TypeError with `enableAutoCommit`, which would also commit records of aborted transactions, and during `run`
   */
  consumedOffsets(): OffsetToCommit[] {
    if (this.#runs.runner !== null)
      throw new TypeError('consumedOffsets: run has not finished with these records; pass the offsets that you have processed');
    if (this.#settings.enableAutoCommit)
      throw new TypeError('consumedOffsets: the consumer commits by itself; set enableAutoCommit: false');
    return this.#acceptedOffsets();
  }

  /** The next `poll` returns these records again, such as after an aborted transaction. Partitions given up since then are left out. */
  rewind(records: Iterable<ConsumerRecord>): void {
    const first = new Map<string, ConsumerRecord>();
    for (const record of records) {
      const key = partitionKey(record.topic, record.partition);
      if (!first.has(key)) first.set(key, record);
    }
    for (const [key, record] of first) if (this.#assigned.has(key)) this.#sought(record, 'rewind').seek(record.offset, record.leaderEpoch);
    this.#changed.raise();
  }

  /**
   * Returns the next records as soon as there are any, and none after `timeoutMs` or `wakeup`. Rebalances happen inside.
   * @throws KafkaError if a retry would not help: no authorization, damaged records, no offset to begin at
   */
  async poll(options: PollOptions = {}): Promise<ConsumerRecords> {
    this.#ensureFree('poll');
    const settings = pollSettings(options, this.#settings.maxPollRecords);
    if (this.#poller.isFree) this.#readOn();
    let progress: PollProgress | undefined;
    const records = await this.#poller.poll(settings, (polled) => {
      progress = this.#handed.polled(polled);
    });
    if (!this.#spans.isOn) return new ConsumerRecords(records, progress);
    // Each iteration would make other objects, and tracers find a span by its records.
    const list = [...records];
    this.#spans.polled(list);
    return new ConsumerRecords(list, progress);
  }

  /**
   * Yields records until the consumer is closed. A record counts as processed when the loop asks for the next one. After `break` or an
   * error, `close` does not commit the last record; `commit` does, and another loop or `poll` goes on after it.
   */
  [Symbol.asyncIterator](): AsyncGenerator<ConsumerRecord, void, void> {
    return this.records();
  }

  /** The records for `for await`, as the consumer itself yields them. The loop throws when the signal is aborted. */
  records(options?: SignalOptions): AsyncGenerator<ConsumerRecord, void, void> {
    return recordLoop(feeds.get(this)!, signalOf('records', options));
  }

  /**
   * Calls `eachMessage` or `eachBatch` for the records, until `stop`, `close` or its signal. The records of a partition are processed in
   * order, or with `recordsConcurrentlyProcessed` those of a key. Only processed records are committed. Heartbeats and rebalances go on.
   * @returns a promise that resolves after the stop. It rejects if a record fails for good and there is no dead-letter topic
   */
  async run(options: RunOptions): Promise<void> {
    this.#ensureOpen('run');
    const settings = runSettings(options);
    if (this.#runs.runner !== null) throw new TypeError('run: this consumer is running already');
    if (this.#subscription.kind === 'none') throw new TypeError('run: subscribe to topics or assign partitions first');
    this.#ensureFree('run');
    settings.signal?.throwIfAborted();
    this.#readOn();
    this.#subscription.setRetryTopics(settings);
    try {
      await this.#runs.run(settings);
    } finally {
      // Programs stop their broker, or exit, after this: the offsets must be committed by then.
      await this.#closing;
    }
  }

  /** Ends `run`: resolves when the records in progress are processed, or abandoned after `stopTimeoutMs`. Do not await it in `eachMessage`. */
  async stop(options?: SignalOptions): Promise<void> {
    const signal = signalOf('stop', options);
    await abortable(signal, this.#runs.stop());
  }

  /** Ends the poll under way, or the next one, at once. */
  wakeup(): void {
    this.#poller.wakeup();
  }

  /**
   * Commits these offsets, or the positions after all polled records. @throws KafkaError; after REBALANCE_IN_PROGRESS,
   * ILLEGAL_GENERATION and UNKNOWN_MEMBER_ID the partitions may belong to another member
   */
  commit(options?: SignalOptions): Promise<void>;
  commit(offsets?: readonly OffsetToCommit[], options?: SignalOptions): Promise<void>;
  async commit(first?: readonly OffsetToCommit[] | SignalOptions, second?: SignalOptions): Promise<void> {
    // A rebalance listener may commit while the consumer closes.
    if (this.#client.isClosed) this.#ensureOpen('commit');
    const hasOnlyOptions = typeof first === 'object' && first !== null && 'signal' in first;
    const offsets = hasOnlyOptions ? undefined : (first as readonly OffsetToCommit[] | undefined);
    if (offsets !== undefined) checkOffsets('commit', offsets);
    const signal = signalOf('commit', hasOnlyOptions ? first : second);
    await abortable(signal, this.#commits.commit(offsets ?? this.#acceptedOffsets(), signal));
  }

  /** The committed offsets of these partitions. Those without one are left out. */
  committed(partitions: readonly TopicPartition[], options?: SignalOptions): Promise<CommittedOffset[]> {
    return this.#lookups.committed(partitions, options);
  }

  /** The offset of the next record that `poll` returns. Waits until it is known. */
  async position(partition: TopicPartition, options?: SignalOptions): Promise<number> {
    const signal = signalOf('position', options);
    const deadlineMs = this.#client.platform.clock.monotonic() + this.#settings.defaultApiTimeoutMs;
    for (;;) {
      this.#ensureOpen('position');
      signal?.throwIfAborted();
      const state = this.#state(partition, 'position');
      if (state.hasPosition) return state.position;
      this.#positions.find();
      const leftMs = deadlineMs - this.#client.platform.clock.monotonic();
      if (leftMs <= 0)
        throw new KafkaError(
          ErrorCode.REQUEST_TIMED_OUT,
          `position of ${partitionText(partition)}: not within ${this.#settings.defaultApiTimeoutMs} ms`,
        );
      await this.#changed.wait(Math.min(leftMs, LONGEST_SLEEP_MS), signal);
    }
  }

  /** The next `poll` begins at this offset. */
  seek(partition: TopicPartition, offset: number): void {
    checkedNumber('seek: offset', offset, 0);
    this.#sought(partition, 'seek').seek(offset);
    this.#changed.raise();
  }

  /** Moves these partitions, or all assigned ones, to their first offset. */
  seekToBeginning(partitions: readonly TopicPartition[] = this.assignment()): void {
    checkPartitions('seekToBeginning', partitions);
    for (const partition of partitions) this.#sought(partition, 'seekToBeginning').resetTo('earliest');
    this.#changed.raise();
  }

  /** Moves these partitions, or all assigned ones, behind their last record. */
  seekToEnd(partitions: readonly TopicPartition[] = this.assignment()): void {
    checkPartitions('seekToEnd', partitions);
    for (const partition of partitions) this.#sought(partition, 'seekToEnd').resetTo('latest');
    this.#changed.raise();
  }

  /** The first offset at or after each timestamp; -1 if no record is that late. */
  offsetsForTimes(
    questions: readonly (TopicPartition & { readonly timestamp: number })[],
    options?: SignalOptions,
  ): Promise<OffsetResponse[]> {
    return this.#lookups.offsets('offsetsForTimes', questions, options, ({ timestamp }) =>
      checkedNumber('offsetsForTimes: timestamp', timestamp, 0),
    );
  }

  beginningOffsets(partitions: readonly TopicPartition[], options?: SignalOptions): Promise<OffsetResponse[]> {
    return this.#lookups.offsets('beginningOffsets', partitions, options, () => offsetTimestamps.earliest);
  }

  /** With read_committed these are the last stable offsets. */
  endOffsets(partitions: readonly TopicPartition[], options?: SignalOptions): Promise<OffsetResponse[]> {
    return this.#lookups.offsets('endOffsets', partitions, options, () => offsetTimestamps.latest);
  }

  /**
   * The partitions of a topic. Waits up to five seconds for an unknown one, because a new topic reaches some brokers late.
   * @throws KafkaError UNKNOWN_TOPIC_OR_PARTITION, TOPIC_AUTHORIZATION_FAILED or INVALID_TOPIC_EXCEPTION
   */
  partitionsFor(topic: string, options?: SignalOptions): Promise<TopicPartition[]> {
    return this.#lookups.partitionsFor(topic, options);
  }

  /** The number of offsets between the position and the end of the partition in the last fetch; null if unknown. */
  lag(partition: TopicPartition): number | null {
    const state = this.#state(partition, 'lag');
    const end = this.#settings.readCommitted ? state.lastStableOffset : state.highWatermark;
    return end < 0 || !state.hasPosition ? null : Math.max(0, end - state.position);
  }

  /** Returns no records of these partitions until `resume`. */
  pause(partitions: readonly TopicPartition[]): void {
    checkPartitions('pause', partitions);
    for (const partition of partitions) {
      const state = this.#state(partition, 'pause');
      state.isPaused = true;
      this.#handed.putBackAhead(state);
    }
  }

  resume(partitions: readonly TopicPartition[]): void {
    checkPartitions('resume', partitions);
    for (const partition of partitions) {
      const state = this.#state(partition, 'resume');
      state.isPaused = false;
      this.#runs.runner?.onResume?.(state);
    }
    this.#changed.raise();
  }

  paused(): TopicPartition[] {
    return this.assignment().filter((partition) => this.#state(partition, 'paused').isPaused);
  }

  /** Commits if `enableAutoCommit` is on, leaves the group unless the member is static, and disconnects. */
  close(options: ConsumerCloseOptions = {}): Promise<void> {
    this.#closing ??= this.#close(...closeSettings(options));
    void this.#closing.finally(onAbort(checkSignal('close', options?.signal), () => this.#hurry.abort()));
    return this.#closing;
  }

  /** Whether a broker responds, and a consumer with a subscription is a member of its group. Resolves also if not. */
  health(options: HealthOptions = {}): Promise<Health> {
    return checkHealth(this.#client, options, () =>
      this.#groupTopics() !== null && this.#membership!.generation < 0
        ? [`the consumer is not a member of group '${this.#settings.groupId}'`]
        : [],
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  #newMembership(): GroupMembership | null {
    const { groupId, groupProtocol, streamsGroup } = this.#settings;
    if (groupId === null) return null;
    const owner: MembershipOwner = {
      topics: () => this.#groupTopics(),
      pattern: () => this.#subscription.remotePattern,
      partitionCounts: (topics) => this.#lookups.partitionCounts(topics),
      beforeRevoke: async (states) => {
        await this.#runs.runner?.release(states);
        await this.#commits.autoCommit();
      },
      metrics: this.#rebalances,
    };
    const parts = { client: this.#client, settings: this.#settings, groupId, assigned: this.#assigned, changed: this.#changed, owner };
    if (streamsGroup !== null) return new StreamsGroupMembership(parts, streamsGroup);
    return groupProtocol === 'consumer' ? new ConsumerGroupMembership(parts) : new ClassicMembership(parts);
  }

  #newFeed(): RecordFeed {
    const handed = this.#handed;
    return {
      handed,
      spans: this.#spans,
      platform: this.#client.platform,
      begin: (caller) => {
        this.#ensureFree(caller);
        this.#readOn();
        handed.beginLoop();
      },
      closing: () => this.#closing,
      take: () => (handed.hasAhead && !this.#slice.isOver ? handed.next() : undefined),
      advance: (wantsRecords, signal) => {
        if (this.#runs.runner !== null) throw new TypeError('for await: this consumer processes records with run; stop it first');
        return this.#poller.advance(wantsRecords, signal);
      },
      wake: () => (this.#poller.isPolling ? this.wakeup() : this.#changed.raise()),
    };
  }

  #readOn(): void {
    this.#spans.endAll();
    const doubt = this.#handed.readOn();
    if (doubt === undefined || this.#hasWarnedOfDoubt || !this.#settings.enableAutoCommit) return;
    this.#hasWarnedOfDoubt = true;
    const advice = 'If the loop failed, call rewind first; if it was done, call commit';
    this.#client.platform.logger.warn(
      `${partitionText(doubt)}: a loop ended early at offset ${doubt.offset}. Reading on commits the records that it was given. ${advice}`,
    );
  }

  async #close(timeoutMs: number, operation: GroupMembershipOperation): Promise<void> {
    this.#changed.raise();
    await waitForFarewell(this.#client.platform.timers, this.#farewell(timeoutMs, operation), timeoutMs, this.#hurry.signal);
    this.#membership?.stop();
    this.#rebalanceTrace.leave();
    this.#spans.endAll();
    if (!this.#hurry.signal.aborted) await this.#metrics.finish();
    this.#client.close();
    this.#metrics.close();
    this.#changed.raise();
  }

  async #farewell(timeoutMs: number, operation: GroupMembershipOperation): Promise<void> {
    const { clock } = this.#client.platform;
    const untilMs = clock.monotonic() + Math.min(LOOP_BODY_WAIT_MS, timeoutMs / 2);
    const isAtWork = (): boolean => this.#handed.isInLoopBody && this.#handed.current !== null;
    while (isAtWork() && untilMs - clock.monotonic() >= 1) await this.#changed.wait(untilMs - clock.monotonic());
    try {
      await this.#runs.runner?.release();
      if (this.#subscription.kind === 'partitions') await this.#commits.autoCommit();
      else await this.#membership?.release();
    } catch (error) {
      this.#client.platform.logger.warn('the rebalance listener failed while closing', { error: (error as Error).message });
    }
    // With KIP-848, a static member that stays must say so, or the coordinator refuses its successor.
    const isSilent = operation === 'remain_in_group' && this.#settings.groupInstanceId === null;
    await Promise.all([
      isSilent ? undefined : this.#membership?.leave('the consumer is being closed', operation === 'leave_group'),
      this.#fetcher.close(this.#client.settings.retryBackoffMaxMs),
    ]);
  }

  /** The positions after the records that are known to be processed. */
  #consumed(): OffsetToCommit[] {
    const unprocessed = this.#handed.unprocessed();
    return [...this.#assigned.values()]
      .filter((state) => state.hasPosition)
      .map((state) => {
        const { topic, partition, position, positionEpoch } = state;
        const next = this.#runs.runner?.unprocessed(state) ?? unprocessed.get(state);
        if (next === undefined || next.offset >= position) return { topic, partition, offset: position, leaderEpoch: positionEpoch };
        return { topic, partition, offset: next.offset, leaderEpoch: next.leaderEpoch };
      });
  }

  /** An application that commits has finished the records of its last poll, and the one in its loop. A listener in `close` cannot know that. */
  #acceptedOffsets(): OffsetToCommit[] {
    if (this.#closing === null) this.#handed.accept();
    return this.#consumed();
  }

  /** The topics for the group; null outside of it. */
  #groupTopics(): readonly string[] | null {
    const { kind } = this.#subscription;
    return this.#closing !== null || kind === 'none' || kind === 'partitions' ? null : this.#subscription.topics;
  }

  #state(partition: TopicPartition, what: string): PartitionState {
    checkPartition(what, partition);
    const state = this.#assigned.get(partitionKey(partition.topic, partition.partition));
    if (state === undefined) throw new TypeError(`${what}: ${partitionText(partition)} is not assigned to this consumer`);
    return state;
  }

  /** For a seek: drops the polled records of the partition that `for await` or `run` has not reached. */
  #sought(partition: TopicPartition, what: string): PartitionState {
    const state = this.#state(partition, what);
    this.#handed.forget(state);
    this.#runs.runner?.onSeek(state);
    return state;
  }

  #ensureFree(what: string): void {
    this.#ensureOpen(what);
    if (this.#runs.runner !== null) throw new TypeError(`${what}: this consumer processes records with run; stop it first`);
    if (this.#handed.isStreaming) throw new TypeError(`${what}: this consumer feeds a stream; stop or destroy that first`);
  }

  #ensureOpen(what: string): void {
    if (this.#closing !== null) throw new TypeError(`${what}: the consumer is closed`);
  }
}
