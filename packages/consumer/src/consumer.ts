/** A Kafka consumer, alone or in a consumer group. Only one `poll` may run at a time; all else may be called at any time. */
import {
  checkedNumber,
  checkOffsets,
  checkPartition,
  checkPartitions,
  ClientMetrics,
  clientSettings,
  fetchCommitted,
  listOffsets,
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
  type PollSettings,
} from './call-options.js';
import { ChangeSignal } from './change-signal.js';
import { Commits } from './commits.js';
import { memberReadings, PollMetrics, RebalanceMetrics } from './consumer-metrics.js';
import { consumerSettings, type ConsumerOptions, type ConsumerSettings } from './consumer-options.js';
import { ConsumerRecords, PolledRecords, type ConsumerRecord, type PollProgress } from './consumer-record.js';
import { Fetcher } from './fetcher.js';
import { listenerProblems } from './group/assigned-partitions.js';
import { ClassicMembership } from './group/classic-membership.js';
import { ConsumerGroupMembership } from './group/consumer-group-membership.js';
import type { GroupMembership, MembershipOwner } from './group/group-membership.js';
import { StreamsGroupMembership } from './group/streams-group-membership.js';
import { HandedOut } from './handed-out.js';
import { PartitionState } from './partition-state.js';
import { Positions } from './positions.js';
import { feeds, recordLoop, type RecordFeed } from './record-feed.js';
import { RecordRunner } from './run/record-runner.js';
import { runSettings, type RunOptions, type RunSettings } from './run/run-options.js';
import { ensureTopic, ensureTopics, matchingTopics, subscribedTopics, type Subscription, type TopicPattern } from './subscription.js';
import { partitionsOf, TopicRefresher } from './topic-refresher.js';

/** The longest wait inside `poll`. Each round tells the group that the consumer still polls. */
const LONGEST_SLEEP_MS = 1_000;
/** How long `close` waits for the body of a `for await` loop. It cannot wait until the end, because the body may await `close`. */
const LOOP_BODY_WAIT_MS = 1_000;
/** The broker logs the reason of a rebalance. */
const MAX_REASON_LENGTH = 255;

export class Consumer implements AsyncIterable<ConsumerRecord> {
  readonly #client: NetworkClient;
  readonly #settings: ConsumerSettings;
  readonly #assigned = new Assignment();
  /** The part of the subscription that `run` has added. */
  readonly #retryTopics = new Set<string>();
  readonly #changed: ChangeSignal;
  readonly #topics: TopicRefresher;
  readonly #commits: Commits;
  readonly #fetcher: Fetcher;
  readonly #metrics: ClientMetrics;
  readonly #polls: PollMetrics;
  readonly #rebalances: RebalanceMetrics;
  readonly #positions: Positions;
  readonly #membership: GroupMembership | null;
  #subscription: Subscription = { kind: 'none' };
  /** The member that the positions belong to; null before the consumer has joined its group. */
  #lastMember: Committer | null = null;
  /** The poll under way. */
  #polling: { readonly signal: AbortSignal | undefined; readonly records: Promise<unknown> } | null = null;
  #isWoken = false;
  #closing: Promise<void> | null = null;
  #runner: RecordRunner | null = null;
  #running: Promise<void> = Promise.resolve();
  #isStopping = false;
  readonly #handed = new HandedOut(this.#assigned);
  readonly #slice: TimeSlice;
  /** Aborted when `close` must stop waiting. */
  readonly #hurry = new AbortController();
  #stepping: Promise<void> | null = null;
  #lastPollMs = 0;
  #hasWarnedOfDoubt = false;

  /** Connects on first use. @throws TypeError or RangeError naming the wrong option */
  constructor(options: ConsumerOptions) {
    this.#settings = consumerSettings(options);
    this.#client = new NetworkClient(clientSettings(options, 'millrace-consumer'));
    this.#client.metadata.allowAutoTopicCreation = this.#settings.allowAutoCreateTopics;
    this.#changed = new ChangeSignal(this.#client.platform.timers);
    for (const problem of listenerProblems(this.#settings.rebalanceListener)) this.#client.platform.logger.warn(problem);
    this.#slice = new TimeSlice(this.#client.platform);
    feeds.set(this, this.#newFeed());
    const chosen = (): Iterable<PartitionState> => (this.#subscription.kind === 'partitions' ? this.#assigned.values() : []);
    this.#topics = new TopicRefresher(this.#client, this.#changed, () => subscribedTopics(this.#subscription), chosen);
    const membership = (): GroupMembership | null => (this.#subscription.kind === 'partitions' ? null : this.#membership);
    this.#commits = new Commits(this.#client, this.#settings, { membership, consumed: () => this.#consumed() });
    this.#metrics = new ClientMetrics(this.#client, 'consumer');
    this.#fetcher = new Fetcher(this.#client, this.#settings, this.#assigned, this.#changed, this.#metrics, this.#retryTopics);
    const { clock } = this.#client.platform;
    this.#polls = new PollMetrics(clock);
    this.#rebalances = new RebalanceMetrics(clock);
    const nanoseconds = (of: Measurement) => (): number => Math.round(of.total * 1e6);
    this.#metrics.add('consumer-metrics', {
      ...this.#client.traffic.readings,
      ...this.#polls.readings,
      'commit-sync-time-ns-total': nanoseconds(this.#client.traffic.watch('OffsetCommit').latencyMs),
      'committed-time-ns-total': nanoseconds(this.#client.traffic.watch('OffsetFetch').latencyMs),
    });
    this.#metrics.add('consumer-coordinator-metrics', {
      'assigned-partitions': () => this.#assigned.size,
      ...memberReadings(this.#client),
      ...this.#rebalances.readings,
    });
    this.#positions = new Positions(this.#client, this.#settings, this.#assigned, this.#changed, membership, this.#retryTopics);
    this.#membership = this.#newMembership();
    this.#client.metadata.onUpdate(() => this.#onMetadata());
    const { metadataMaxAgeMs } = this.#client.settings;
    this.#client.metadata.isUnused = (topic, idleMs) => idleMs >= metadataMaxAgeMs && !this.#uses(topic);
  }

  /** Calls `listener` at each event of this name; returns a function that removes it. */
  on<Name extends keyof ClientEvents>(name: Name, listener: (event: ClientEvent<ClientEvents, Name>) => void): () => void {
    return this.#client.events.on(name, listener);
  }

  /** Joins the group for these topics, or for all that match a pattern. Replaces the previous subscription. `poll` assigns the partitions. */
  subscribe(topics: string | readonly string[] | TopicPattern): void {
    if (this.#membership === null) throw new TypeError('subscribe: the option groupId is required; without a group, call assign');
    if (this.#subscription.kind === 'partitions')
      throw new TypeError('subscribe: partitions are chosen with assign; call unsubscribe first');
    ensureTopics('subscribe', topics);
    if (this.#runner === null) this.#retryTopics.clear();
    if (typeof topics === 'object' && 'pattern' in topics) {
      if (this.#retryTopics.size > 0) throw new TypeError('subscribe: run with retryTopics needs topics by name, not a pattern');
      this.#subscribeToPattern(topics.pattern);
    } else {
      const names = [...new Set([...(typeof topics === 'string' ? [topics] : topics), ...this.#retryTopics])];
      this.#client.metadata.watchOnly(names);
      this.#subscription = { kind: 'topics', topics: names };
    }
    this.#membership.onSubscriptionChange('the subscription changed');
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
    this.#subscription = { kind: 'partitions' };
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
    this.#subscription = { kind: 'none' };
    this.#retryTopics.clear();
    this.#lastMember = null;
    if (this.#membership === null || kind === 'partitions') return this.#assigned.clear();
    try {
      await this.#membership.release();
    } finally {
      const left = this.#membership.leave('the consumer unsubscribed');
      this.#assigned.clear();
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
    const member = committer.generation < 0 ? (this.#lastMember ?? committer) : committer;
    return { groupId: this.#settings.groupId, ...member };
  }

  /**
   * The positions after all polled records, for a producer that commits them in a transaction.
   * @throws TypeError with `enableAutoCommit`, which would also commit records of aborted transactions, and during `run`
   */
  consumedOffsets(): OffsetToCommit[] {
    if (this.#runner !== null)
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
    if (this.#polling === null || this.#polling.signal?.aborted === true) this.#readOn();
    let progress: PollProgress | undefined;
    const records = await this.#pollOnce(settings, (polled) => {
      progress = this.#handed.polled(polled);
    });
    return new ConsumerRecords(records, progress);
  }

  /** `onRecords` is called in the same turn in which the positions move: a commit in between must not include the records. */
  async #pollOnce(settings: PollSettings, onRecords: (records: PolledRecords) => void): Promise<PolledRecords> {
    // An aborted poll returns nothing more, but may need a moment to end.
    while (this.#polling?.signal?.aborted === true) await this.#polling.records.catch(() => {});
    if (this.#polling !== null) throw new TypeError('poll: the previous poll has not ended; await it first');
    if (this.#subscription.kind === 'none') throw new TypeError('poll: subscribe to topics or assign partitions first');
    this.#polls.begin();
    // Set first, because a rebalance listener can be called before `#poll` returns.
    const polling = { signal: settings.signal, records: Promise.resolve(new PolledRecords()) };
    this.#polling = polling;
    try {
      return await (polling.records = this.#poll(settings, onRecords));
    } finally {
      this.#polling = null;
      this.#polls.end();
      this.#isWoken = false;
    }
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
   * order, and only processed records are committed. Heartbeats and rebalances go on meanwhile.
   * @returns a promise that resolves after the stop. It rejects if a record fails for good and there is no dead-letter topic
   */
  async run(options: RunOptions): Promise<void> {
    this.#ensureOpen('run');
    const settings = runSettings(options);
    if (this.#runner !== null) throw new TypeError('run: this consumer is running already');
    if (this.#subscription.kind === 'none') throw new TypeError('run: subscribe to topics or assign partitions first');
    this.#ensureFree('run');
    settings.signal?.throwIfAborted();
    this.#readOn();
    this.#subscribeToRetryTopics(settings);
    const runner = new RecordRunner(settings, {
      slice: this.#slice,
      platform: this.#client.platform,
      groupId: this.#settings.groupId,
      clientId: this.#client.settings.clientId,
      instrumentation: this.#client.settings.instrumentation,
      pause: (state) => this.pause([state]),
      resume: (state) => {
        if (this.#isAssigned(state)) this.resume([state]);
      },
      onProgress: () => (runner.hasFailed ? this.wakeup() : this.#changed.raise()),
    });
    this.#runner = this.#fetcher.memory.runner = runner;
    this.#isStopping = false;
    const forgetSignal = onAbort(settings.signal, () => void this.stop());
    const running = this.#run(runner).finally(() => {
      this.#runner = this.#fetcher.memory.runner = null;
      forgetSignal();
    });
    this.#running = running.catch(() => {}); // the caller of run gets the error
    try {
      await running;
    } finally {
      // Programs stop their broker, or exit, after this: the offsets must be committed by then.
      await this.#closing;
    }
  }

  /** Ends `run`: resolves when the records in progress are processed, or abandoned after `stopTimeoutMs`. Do not await it in `eachMessage`. */
  async stop(options?: SignalOptions): Promise<void> {
    const signal = signalOf('stop', options);
    if (this.#runner === null) return;
    this.#isStopping = true;
    this.wakeup();
    await abortable(signal, this.#running);
  }

  /** Ends the poll under way, or the next one, at once. */
  wakeup(): void {
    this.#isWoken = true;
    this.#changed.raise();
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
  async committed(partitions: readonly TopicPartition[], options?: SignalOptions): Promise<CommittedOffset[]> {
    this.#ensureOpen('committed');
    checkPartitions('committed', partitions);
    const groupId = this.#groupId('committed');
    return this.#call('committed', options, (client) => fetchCommitted(client, groupId, partitions, this.#settings.defaultApiTimeoutMs));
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
    return this.#listOffsets('offsetsForTimes', questions, options, ({ timestamp }) =>
      checkedNumber('offsetsForTimes: timestamp', timestamp, 0),
    );
  }

  beginningOffsets(partitions: readonly TopicPartition[], options?: SignalOptions): Promise<OffsetResponse[]> {
    return this.#listOffsets('beginningOffsets', partitions, options, () => offsetTimestamps.earliest);
  }

  /** With read_committed these are the last stable offsets. */
  endOffsets(partitions: readonly TopicPartition[], options?: SignalOptions): Promise<OffsetResponse[]> {
    return this.#listOffsets('endOffsets', partitions, options, () => offsetTimestamps.latest);
  }

  /**
   * The partitions of a topic. Waits up to five seconds for an unknown one, because a new topic reaches some brokers late.
   * @throws KafkaError UNKNOWN_TOPIC_OR_PARTITION, TOPIC_AUTHORIZATION_FAILED or INVALID_TOPIC_EXCEPTION
   */
  async partitionsFor(topic: string, options?: SignalOptions): Promise<TopicPartition[]> {
    this.#ensureOpen('partitionsFor');
    ensureTopic('partitionsFor', topic);
    return this.#call('partitionsFor', options, (client) => partitionsOf(client, topic, this.#settings.defaultApiTimeoutMs));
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
    for (const partition of partitions) this.#state(partition, 'resume').isPaused = false;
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
      pattern: () => (this.#subscription.kind === 'remote pattern' ? this.#subscription.pattern : null),
      partitionCounts: (topics) => this.#partitionCounts(topics),
      beforeRevoke: async (states) => {
        await this.#runner?.release(states);
        await this.#commits.autoCommit();
      },
      metrics: this.#rebalances,
    };
    const parts = { client: this.#client, settings: this.#settings, groupId, assigned: this.#assigned, changed: this.#changed, owner };
    if (streamsGroup !== null) return new StreamsGroupMembership(parts, streamsGroup);
    return groupProtocol === 'consumer' ? new ConsumerGroupMembership(parts) : new ClassicMembership(parts);
  }

  #subscribeToPattern(pattern: RegExp | string): void {
    if (typeof pattern === 'string') {
      if (this.#settings.groupProtocol !== 'consumer')
        throw new TypeError(`subscribe: pattern '${pattern}': a string requires groupProtocol 'consumer'; pass a RegExp instead`);
      this.#client.metadata.watchOnly(new Set([...this.#assigned.values()].map(({ topic }) => topic)));
      this.#subscription = { kind: 'remote pattern', pattern };
      return;
    }
    this.#client.metadata.watchOnly(null);
    this.#subscription = { kind: 'pattern', pattern, topics: [] };
    this.#topics.refresh();
  }

  /** Replaces the retry topics of the previous run. They stay after a stop, so that the next run needs no rebalance. */
  #subscribeToRetryTopics({ retryTopics, deadLetter }: RunSettings): void {
    const names = retryTopics.map(({ topic }) => topic);
    if (names.length === 0 && this.#retryTopics.size === 0) return;
    if (this.#subscription.kind !== 'topics') throw new TypeError('run: retryTopics needs subscribe with topics by name');
    const own = this.#subscription.topics.filter((topic) => !this.#retryTopics.has(topic));
    const taken = names.length === 0 ? undefined : own.find((topic) => topic === deadLetter?.topic || names.includes(topic));
    if (taken !== undefined)
      throw new TypeError(
        `run: topic '${taken}' is subscribed to, so it cannot be a retry or dead-letter topic; leave it out of subscribe`,
      );
    const isSame = names.length === this.#retryTopics.size && names.every((topic) => this.#retryTopics.has(topic));
    if (isSame) return;
    this.subscribe([...own, ...names]);
    for (const topic of names) this.#retryTopics.add(topic);
  }

  async #run(runner: RecordRunner): Promise<void> {
    const isEnding = (): boolean => runner.hasFailed || this.#isStopping || this.#closing !== null;
    const dispatch = (records: PolledRecords): void => {
      for (const list of records.byPartition()) {
        const state = this.#state(list[0]!, 'run');
        if (isEnding()) state.seek(list[0]!.offset, list[0]!.leaderEpoch);
        else runner.add(state, list);
      }
    };
    try {
      while (!isEnding()) {
        await this.#pollOnce({ timeoutMs: LONGEST_SLEEP_MS, maxRecords: this.#settings.maxPollRecords, signal: undefined }, dispatch);
        runner.abandonUnless((state) => this.#isAssigned(state));
      }
    } finally {
      await runner.release();
      if (this.#closing === null) await this.#commits.autoCommit();
    }
    runner.throwFailure();
  }

  async #poll({ timeoutMs, maxRecords, signal }: PollSettings, onRecords: (records: PolledRecords) => void): Promise<PolledRecords> {
    const { clock } = this.#client.platform;
    const deadlineMs = clock.monotonic() + timeoutMs;
    // With a backlog, each poll returns without any I/O.
    if (this.#slice.isOver) await this.#slice.next();
    for (;;) {
      this.#client.checkBootstrap();
      this.#lastPollMs = clock.monotonic();
      if (this.#subscription.kind !== 'partitions' && this.#membership !== null) await abortable(signal, this.#step(this.#membership));
      if (this.#commits.committer.generation >= 0) this.#lastMember = this.#commits.committer;
      // `close` commits the positions: they must not move any more.
      if (this.#closing !== null) return new PolledRecords();
      signal?.throwIfAborted();
      this.#commits.autoCommitIfDue();
      this.#topics.refreshIfNeeded();
      this.#positions.find();
      const records = this.#fetcher.collect(maxRecords);
      if (records.length > 0) onRecords(records);
      this.#fetcher.fetch();
      const leftMs = deadlineMs - clock.monotonic();
      if (records.length > 0 || leftMs <= 0 || this.#isWoken) return records;
      await this.#changed.wait(Math.min(leftMs, LONGEST_SLEEP_MS), signal);
    }
  }

  /** An aborted poll leaves its step of a rebalance running, and the next poll waits for that. */
  #step(membership: GroupMembership): Promise<void> {
    this.#stepping ??= membership.step().finally(() => {
      this.#stepping = null;
      this.#handed.dropUnassigned();
    });
    return this.#stepping;
  }

  #newFeed(): RecordFeed {
    const handed = this.#handed;
    return {
      handed,
      platform: this.#client.platform,
      begin: (caller) => {
        this.#ensureFree(caller);
        this.#readOn();
        handed.beginLoop();
      },
      closing: () => this.#closing,
      take: () => (handed.hasAhead && !this.#slice.isOver ? handed.next() : undefined),
      advance: (wantsRecords, signal) => this.#advance(wantsRecords, signal),
      wake: () => (this.#polling === null ? this.#changed.raise() : this.wakeup()),
    };
  }

  /** Polls for no records while some wait: however slowly they are processed, the member commits and takes part in rebalances. */
  async #advance(wantsRecords: boolean, signal: AbortSignal | undefined): Promise<void> {
    if (this.#runner !== null) throw new TypeError('for await: this consumer processes records with run; stop it first');
    const { maxPollRecords: maxRecords, maxPollIntervalMs } = this.#settings;
    if (wantsRecords && !this.#handed.hasAhead) {
      await this.#pollOnce({ timeoutMs: LONGEST_SLEEP_MS, maxRecords, signal }, (records) => this.#handed.load(records));
      return;
    }
    const intervalMs = Math.min(LONGEST_SLEEP_MS, maxPollIntervalMs / 4);
    const dueInMs = (): number => this.#lastPollMs + intervalMs - this.#client.platform.clock.monotonic();
    await (wantsRecords ? this.#slice.next() : this.#changed.wait(dueInMs(), signal));
    signal?.throwIfAborted();
    if (dueInMs() < 1 && this.#closing === null) await this.#pollOnce({ timeoutMs: 0, maxRecords: 0, signal }, () => {});
  }

  #readOn(): void {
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
      await this.#runner?.release();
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
        const next = this.#runner?.unprocessed(state) ?? unprocessed.get(state);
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
    return this.#closing !== null || kind === 'none' || kind === 'partitions' ? null : subscribedTopics(this.#subscription);
  }

  #onMetadata(): void {
    const { view } = this.#client.metadata;
    if (this.#subscription.kind === 'pattern') {
      const topics = matchingTopics(this.#subscription.pattern, view.topics.values(), this.#settings.excludeInternalTopics);
      const isChanged = topics.join('\n') !== this.#subscription.topics.join('\n');
      this.#subscription = { ...this.#subscription, topics };
      if (isChanged) this.#membership?.onSubscriptionChange('the topics that match have changed');
    }
    this.#membership?.onMetadata(view);
    this.#changed.raise();
  }

  #uses(topic: string): boolean {
    return (
      subscribedTopics(this.#subscription).includes(topic) ||
      this.#membership?.needsTopic(topic) === true ||
      [...this.#assigned.values()].some((state) => state.topic === topic)
    );
  }

  async #partitionCounts(topics: readonly string[]): Promise<Map<string, number>> {
    const { metadata } = this.#client;
    const isNew = topics.filter((topic) => metadata.watch(topic) || !metadata.view.topics.has(topic)).length > 0;
    const view = isNew ? await metadata.refresh() : await metadata.current();
    return new Map(topics.map((topic) => [topic, view.topics.get(topic)?.partitions.length ?? 0]));
  }

  async #listOffsets<T extends TopicPartition>(
    caller: string,
    partitions: readonly T[],
    options: SignalOptions | undefined,
    timestampOf: (partition: T) => number,
  ): Promise<OffsetResponse[]> {
    this.#ensureOpen(caller);
    checkPartitions(caller, partitions);
    const questions = partitions.map((each) => ({ topic: each.topic, partition: each.partition, timestamp: timestampOf(each) }));
    const { defaultApiTimeoutMs: timeoutMs, readCommitted } = this.#settings;
    return this.#call(caller, options, (client) => listOffsets(client, questions, { timeoutMs, readCommitted }));
  }

  #call<T>(caller: string, options: SignalOptions | undefined, work: (client: NetworkClient) => Promise<T>): Promise<T> {
    const signal = signalOf(caller, options);
    return abortable(signal, work(this.#client.withSignal(signal)));
  }

  #state(partition: TopicPartition, what: string): PartitionState {
    checkPartition(what, partition);
    const state = this.#assigned.get(partitionKey(partition.topic, partition.partition));
    if (state === undefined) throw new TypeError(`${what}: ${partitionText(partition)} is not assigned to this consumer`);
    return state;
  }

  #isAssigned(state: PartitionState): boolean {
    return this.#assigned.get(state.key) === state;
  }

  /** For a seek: drops the polled records of the partition that `for await` or `run` has not reached. */
  #sought(partition: TopicPartition, what: string): PartitionState {
    const state = this.#state(partition, what);
    this.#handed.forget(state);
    this.#runner?.onSeek(state);
    return state;
  }

  #groupId(what: string): string {
    if (this.#settings.groupId === null) throw new TypeError(`${what}: the option groupId is required`);
    return this.#settings.groupId;
  }

  #ensureFree(what: string): void {
    this.#ensureOpen(what);
    if (this.#runner !== null) throw new TypeError(`${what}: this consumer processes records with run; stop it first`);
    if (this.#handed.isStreaming) throw new TypeError(`${what}: this consumer feeds a stream; stop or destroy that first`);
  }

  #ensureOpen(what: string): void {
    if (this.#closing !== null) throw new TypeError(`${what}: the consumer is closed`);
  }
}
