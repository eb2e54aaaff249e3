/** A Kafka consumer, alone or in a consumer group. Only one `poll` may run at a time; all else may be called at any time. */
import { checkedNumber } from '@millrace/config/options';
import {
  checkOffsets,
  checkPartition,
  checkPartitions,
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
import { abortable, checkHealth, checkSignal, onAbort, signalOf, waitForFarewell } from '@millrace/network-client';
import { ErrorCode, KafkaError } from '@millrace/protocol/internal';
import { closeSettings, pollSettings, type ConsumerCloseOptions, type GroupMembershipOperation, type PollOptions } from './call-options.js';
import { ConsumerCore } from './consumer-core.js';
import { ConsumerHealth } from './consumer-health.js';
import { consumerSettings, type ConsumerOptions, type ConsumerSettings } from './consumer-options.js';
import { ConsumerRecords, type ConsumerRecord } from './consumer-record.js';
import { checkListener } from './group/assigned-partitions.js';
import { ClassicMembership } from './group/classic-membership.js';
import type { WorkPermit } from './group/work-permit.js';
import { Lookups } from './lookups.js';
import { ReadGuard, refuse, warnOfRepeat } from './loop-errors.js';
import { checkedRecords } from './open-poll.js';
import { PartitionState } from './partition-state.js';
import { LONGEST_SLEEP_MS } from './poller.js';
import type { MissedOffsets } from './position-validator.js';
import { feeds, recordLoop, type RecordFeed } from './record-feed.js';
import { prepareDeadLetterTopic } from './run/dead-letter.js';
import { outsideHandler } from './run/handler-calls.js';
import { recordStrategy } from './run/record-strategy.js';
import { runSettings, type RunOptions } from './run/run-options.js';
import type { RunTransaction } from './run/run-transactions.js';
import { SubscribeCalls, type TopicPattern } from './subscription.js';
import { currentOffsets } from './topic-ids.js';

/** How long `close` waits for the body of a `for await` loop. It cannot wait until the end, because the body may await `close`. */
const LOOP_BODY_WAIT_MS = 1_000;
/** The broker logs the reason of a rebalance. */
const MAX_REASON_LENGTH = 255;

export class Consumer implements AsyncIterable<ConsumerRecord> {
  readonly #client: NetworkClient;
  readonly #settings: ConsumerSettings;
  readonly #core: ConsumerCore;
  readonly #lookups: Lookups;
  readonly #guard: ReadGuard;
  readonly #subscribeCalls = new SubscribeCalls();
  readonly #health: ConsumerHealth;
  /** Aborted when `close` must stop waiting. */
  readonly #hurry = new AbortController();
  #closing: Promise<void> | null = null;
  #stops = 0;

  /** Connects on first use. @throws TypeError or RangeError naming the wrong option */
  constructor(options: ConsumerOptions) {
    this.#settings = consumerSettings(options);
    checkListener(this.#settings.rebalanceListener);
    this.#client = new NetworkClient(clientSettings(options, 'millrace-consumer'));
    this.#client.metadata.allowAutoTopicCreation = this.#settings.allowAutoCreateTopics;
    this.#core = new ConsumerCore(this.#client, this.#settings, { isClosing: () => this.#closing !== null, announcesPositions: true });
    // Without a group there is nothing to commit.
    this.#guard = new ReadGuard(
      () => (this.#settings.groupId === null ? undefined : this.#core.handed.unsettled()),
      '. To collect several polls before you commit them, set enableAutoCommit: false',
    );
    this.#health = new ConsumerHealth(this.#core, this.#client, this.#settings, this.#guard);
    this.#lookups = new Lookups(this.#client, this.#settings, (caller) => this.#ensureOpen(caller));
    feeds.set(this, this.#newFeed());
  }

  /** Calls `listener` at each event of this name; returns a function that removes it. */
  on<Name extends keyof ClientEvents>(name: Name, listener: (event: ClientEvent<ClientEvents, Name>) => void): () => void {
    return this.#client.events.on(name, listener);
  }

  /**
   * Joins the group for these topics, or for all that match a pattern. Replaces the previous subscription. `poll` assigns the partitions.
   * @throws TypeError if that drops a topic before the first read
   */
  subscribe(topics: string | readonly string[] | TopicPattern): void;
  subscribe(topics: string | readonly string[] | TopicPattern, second?: unknown): void {
    this.#subscribeCalls.apply(topics, second, () => this.#core.subscription.subscribe(topics, this.#core.runs.runner !== null));
  }

  /** Reads exactly these partitions, without rebalances. Partitions that were assigned before keep their positions. */
  assign(partitions: readonly TopicPartition[]): void {
    if (this.#core.subscription.kind !== 'none' && this.#core.subscription.kind !== 'partitions')
      throw new TypeError('assign: topics are chosen with subscribe; call unsubscribe first');
    checkPartitions('assign', partitions);
    const wanted = new Map(partitions.map((partition) => [partitionKey(partition.topic, partition.partition), partition]));
    const going = [...this.#core.assigned.values()].filter(({ key }) => !wanted.has(key));
    // The next automatic commit would lack these partitions.
    if (going.length > 0) void this.#core.commits.autoCommit();
    const seeking = this.#commitsByItself ? going.filter(({ isSeeking }) => isSeeking) : [];
    if (seeking.length > 0)
      this.#core
        .commitSeeks(seeking)
        .catch((error: Error) => this.#client.platform.logger.warn('offsets could not be committed', { error: error.message }));
    for (const state of going) {
      this.#core.handed.forget(state);
      this.#core.assigned.delete(state.key);
    }
    for (const [key, { topic, partition }] of wanted) {
      this.#client.metadata.watch(topic);
      if (!this.#core.assigned.has(key)) this.#core.assigned.set(key, new PartitionState(topic, partition));
    }
    this.#core.subscription.replaceBy('partitions');
    this.#core.changed.raise();
  }

  /** Gives up all partitions and leaves the group. */
  async unsubscribe(options?: SignalOptions): Promise<void> {
    await abortable(
      signalOf('unsubscribe', options),
      outsideHandler(() => this.#unsubscribe()).finally(() => this.#core.handed.dropUnassigned()),
    );
  }

  async #unsubscribe(): Promise<void> {
    const { kind } = this.#core.subscription;
    this.#core.subscription.replaceBy('none');
    this.#subscribeCalls.onUnsubscribe();
    this.#core.departure.wasAssigned = false;
    this.#core.poller.lastMember = null;
    const departing = this.#core.departure.cancel();
    if (departing !== null) await departing;
    this.#core.departure.forget();
    if (this.#core.membership === null || kind === 'partitions') return this.#core.assigned.clear();
    try {
      await this.#core.membership.release();
    } finally {
      const left = this.#core.membership.leave('the consumer unsubscribed');
      this.#core.assigned.clear();
      this.#core.rebalanceTrace.leave();
      await left;
    }
  }

  /** Lets a classic group rebalance at the next poll (KIP-568), such as after the data of your own assignor has changed. */
  enforceRebalance(reason: string = 'the application enforced a rebalance'): void {
    this.#ensureOpen('enforceRebalance');
    if (typeof reason !== 'string') throw new TypeError('enforceRebalance: expected the reason as a string');
    if (this.#core.groupTopics() === null) throw new TypeError('enforceRebalance: subscribe to topics first');
    if (!(this.#core.membership instanceof ClassicMembership))
      throw new TypeError("enforceRebalance: requires groupProtocol 'classic'; in other groups the broker decides");
    this.#core.membership.onSubscriptionChange(reason.slice(0, MAX_REASON_LENGTH));
    this.#core.changed.raise();
  }

  /** The partitions assigned now. After a run, they are those that it had, until the consumer has joined its group again. */
  assignment(): TopicPartition[] {
    return [...this.#partitions.values()].map(({ topic, partition }) => ({ topic, partition }));
  }

  /**
   * The ID and generation of this member in its group. After the group went on without this member, they stay the same until it has joined
   * again: the coordinator then refuses its offsets, but would accept offsets of a transaction without a member. A handler that has lost
   * its partition gets the member that had it.
   */
  groupMetadata(): Committer & { readonly groupId: string | null } {
    const { handlerOffsets } = this.#core;
    const call = handlerOffsets.calls.current;
    if (call !== undefined && handlerOffsets.isLost(call)) return { groupId: this.#settings.groupId, ...call.member };
    const { committer } = this.#core.commits;
    const member = committer.generation < 0 ? (this.#core.poller.lastMember ?? committer) : committer;
    return { groupId: this.#settings.groupId, ...member };
  }

  /** For `sendOffsets` of a transaction: binds offsets from a handler of `run` to the assignment of its records. Null for other callers. */
  asHandlerMember(offsets: readonly OffsetToCommit[]): ((send: (member: Committer) => Promise<void>) => Promise<void>) | null {
    this.#core.handed.acceptUpTo(offsets);
    return this.#core.handlerOffsets.asMember(offsets);
  }

  /** @internal For `sendOffsets` outside a handler. The broker refuses an offset whose topic ID is gone, as it does for `commit`. */
  withTopicIds(offsets: readonly OffsetToCommit[]): readonly OffsetToCommit[] {
    return currentOffsets(this.#client.metadata.view, this.#core.commits.identify(offsets));
  }

  /**
   * The positions after all received records, for a producer that commits them in a transaction.
   * @throws TypeError with `enableAutoCommit`, which would also commit records of aborted transactions, and during `run`
   */
  consumedOffsets(): OffsetToCommit[] {
    if (this.#core.runs.runner !== null)
      throw new TypeError('consumedOffsets: run has not finished with these records; pass the offsets that you have processed');
    if (this.#settings.enableAutoCommit)
      throw new TypeError('consumedOffsets: the consumer commits by itself; set enableAutoCommit: false');
    // With an empty list, the transaction would commit its records without their offsets.
    if (this.#core.departure.hasLeft) return this.#core.departure.positions();
    return this.#acceptedOffsets();
  }

  /**
   * The next read returns these records again, and those after them in their partitions. It never moves a partition forward, so the order
   * of the records and of the calls does not matter. Partitions given up since then are left out.
   */
  rewind(records: Iterable<ConsumerRecord>): void {
    const lowest = new Map<PartitionState, ConsumerRecord>();
    for (const record of records) {
      const state = this.#partitions.get(partitionKey(record.topic, record.partition));
      if (state !== undefined && record.offset < (lowest.get(state)?.offset ?? Infinity)) lowest.set(state, record);
    }
    for (const [state, record] of lowest) {
      this.#core.handed.rewind(state, record.offset);
      state.rewind(record);
      // The lane does not count as moved, so it still puts back the earlier records that it has not processed.
      this.#core.runs.runner?.lanes.get(state)?.onSeek();
      this.#core.departure.onSeek(state);
    }
    this.#core.changed.raise();
  }

  /**
   * Returns the next records as soon as there are any, and none after `timeoutMs` or `wakeup`. Rebalances happen inside.
   * @throws KafkaError if a retry would not help: no authorization, damaged records, no offset to begin at
   * @throws TypeError until `processed`, `commit` or `rewind` has settled the last poll. With manual commits, only after a loop has ended early
   */
  async poll(options: PollOptions = {}): Promise<ConsumerRecords> {
    this.#ensureFree('poll');
    const settings = pollSettings(options, this.#settings.maxPollRecords);
    try {
      if (this.#core.poller.isFree) this.#readOn('poll');
    } catch (error) {
      await refuse(this.#client.platform.timers, error);
    }
    const { handed, poller, spans } = this.#core;
    let result: ConsumerRecords | undefined;
    await poller.poll(settings, (polled) => {
      // Each iteration would make other objects, and tracers find a span by its records.
      result = handed.polled(spans.isOn ? polled.toArray() : polled, this.#commitsByItself);
    });
    result ??= new ConsumerRecords([]);
    if (spans.isOn) spans.polled(result.records);
    return result;
  }

  /**
   * Marks records of the last poll as processed, so that the next automatic commit includes them. It sends no request. Pass the result of
   * `poll`, which stands for the records that your loop has reached, or a list. Rewound records, and those after them, are left out.
   */
  processed(records: Iterable<ConsumerRecord>): void {
    if (this.#core.runs.runner !== null) throw new TypeError('processed: run marks each record itself when its handler returns');
    if (this.#core.handed.isStreaming) throw new TypeError('processed: this consumer feeds a stream; call processed of that stream');
    this.#core.handed.finish(checkedRecords(records));
  }

  /**
   * Yields records until the consumer is closed. A record counts as processed when the loop asks for the next one. After `break` or an
   * error, `close` does not commit the last record. Call `commit` or `rewind` before you read on.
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
   * At the end the consumer leaves its group, once the processed records are committed.
   * @returns a promise that resolves after the stop. It rejects if a record fails for good and there is no dead-letter topic
   */
  async run<Transaction extends RunTransaction = never>(options: RunOptions<Transaction>): Promise<void> {
    this.#ensureOpen('run');
    const settings = runSettings(options as unknown as RunOptions); // only the lanes add `transaction` to the argument of a handler
    if (this.#core.runs.isStopping) {
      const stops = this.#stops;
      await this.#core.runs.stop();
      // A stop or a close during this wait is meant for this run too.
      if (this.#stops > stops || this.#closing !== null) return this.#closing ?? undefined;
    }
    if (this.#core.runs.runner !== null) throw new TypeError('run: this consumer is running already');
    if (this.#core.subscription.kind === 'none') throw new TypeError('run: subscribe to topics or assign partitions first');
    if (settings.transaction !== undefined) this.#ensureExactlyOnce();
    if (settings.stopAtEnd) this.#ensureKnownEnd();
    this.#ensureFree('run');
    settings.signal?.throwIfAborted();
    this.#guard.ensureSettled('run');
    this.#core.subscription.setRetryTopics(settings);
    this.#readOn('run');
    const parts = { settings, consumerSettings: this.#settings, consumer: this, platform: this.#client.platform };
    const polls = { timeoutMs: LONGEST_SLEEP_MS, maxRecords: this.#settings.maxPollRecords, signal: settings.signal };
    const endCheck = prepareDeadLetterTopic(this, settings.deadLetter, parts.platform.logger);
    try {
      await this.#core.runs.run(recordStrategy(this.#core, this.#client, parts), polls);
    } finally {
      endCheck();
      // Programs stop their broker, or exit, after this: the offsets must be committed by then.
      await this.#closing;
    }
  }

  /** Ends `run`: resolves when the records in progress are processed, or abandoned after `stopTimeoutMs`. */
  async stop(options?: SignalOptions): Promise<void> {
    const signal = signalOf('stop', options);
    this.#stops++;
    await abortable(signal, this.#awaitEnd(this.#core.runs.stop()));
  }

  /** Ends the poll under way, or the next one, at once. */
  wakeup(): void {
    this.#core.poller.wakeup();
  }

  /**
   * Commits these offsets, or all records that you have received: in a loop, up to its current one. After a seek, it commits the new position.
   * @throws KafkaError; after REBALANCE_IN_PROGRESS, ILLEGAL_GENERATION and UNKNOWN_MEMBER_ID the partitions may belong to another member.
   * In a handler of `run`, it waits for a rebalance, and without offsets it leaves out the handler's own records, which may only be
   * in a buffer.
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
    const { commits, departure, handlerOffsets, positions, runs } = this.#core;
    if (commits.isTransactional && runs.runner !== null) throw new TypeError('commit: the transactions of this run commit the offsets');
    if (offsets !== undefined) this.#core.handed.acceptUpTo(offsets);
    const call = handlerOffsets.calls.current;
    const takesPositions = offsets === undefined && this.#settings.groupId !== null;
    const seeking = takesPositions ? [...this.#partitions.values()].filter(({ isSeeking }) => isSeeking) : [];
    // These commits have their own checks before they enter the queue, so they cannot keep a place in it.
    const looksUpFirst = call !== undefined || departure.hasLeft;
    if (seeking.length > 0 && looksUpFirst) await abortable(signal, positions.finishSeeks(seeking));
    const committed = departure.acceptsCommitOf(call)
      ? departure.commit(offsets, signal)
      : handlerOffsets.commit(call, offsets ?? this.#acceptedOffsets(), signal);
    if (seeking.length === 0 || looksUpFirst) return abortable(signal, committed);
    await abortable(signal, Promise.all([committed, this.#core.commitSeeks(seeking, signal)]));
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
      if (state.hasPosition) return this.#core.handed.nextOffset(state);
      this.#core.positions.find(state);
      const leftMs = deadlineMs - this.#client.platform.clock.monotonic();
      if (leftMs <= 0)
        throw new KafkaError(
          ErrorCode.REQUEST_TIMED_OUT,
          `position of ${partitionText(partition)}: not within ${this.#settings.defaultApiTimeoutMs} ms`,
        );
      await this.#core.changed.wait(Math.min(leftMs, LONGEST_SLEEP_MS), signal);
    }
  }

  /** The next `poll` begins at this offset. */
  seek(partition: TopicPartition, offset: number): void {
    checkedNumber('seek: offset', offset, 0);
    this.#sought(partition, 'seek').seek(offset);
    this.#core.changed.raise();
  }

  /** Moves these partitions, or all assigned ones, to their first offset. @throws TypeError before the first assignment */
  seekToBeginning(partitions: readonly TopicPartition[] = this.#allForSeek('seekToBeginning', 'earliest')): void {
    checkPartitions('seekToBeginning', partitions);
    for (const partition of partitions) this.#sought(partition, 'seekToBeginning').seekTo('earliest');
    this.#core.changed.raise();
  }

  /** @internal For Connect and Streams, which begin work on records long after their poll. */
  get permit(): Pick<WorkPermit, 'isHeld' | 'isLost'> {
    return this.#core.permit;
  }

  /** @internal The number of offsets that were deleted before this consumer could read them. */
  get missedOffsets(): number {
    return this.#core.fetcher.missedOffsets;
  }

  /** @internal Sets the function that gets such offsets, before the position moves behind them. */
  onMissedOffsets(listener: (missed: MissedOffsets) => void): void {
    this.#core.fetcher.onMissed = listener;
  }

  /** Moves these partitions, or all assigned ones, behind their last record. @throws TypeError before the first assignment */
  seekToEnd(partitions: readonly TopicPartition[] = this.#allForSeek('seekToEnd', 'latest')): void {
    checkPartitions('seekToEnd', partitions);
    for (const partition of partitions) this.#sought(partition, 'seekToEnd').seekTo('latest');
    this.#core.changed.raise();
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
      this.#core.handed.putBackAhead(state);
    }
  }

  resume(partitions: readonly TopicPartition[]): void {
    checkPartitions('resume', partitions);
    for (const partition of partitions) {
      const state = this.#state(partition, 'resume', this.#core.departure.kept);
      state.isPaused = false;
      this.#core.runs.runner?.offer(state);
    }
    this.#core.changed.raise();
  }

  paused(): TopicPartition[] {
    return [...this.#core.departure.kept.values()].filter(({ isPaused }) => isPaused).map(({ topic, partition }) => ({ topic, partition }));
  }

  /** Commits if `enableAutoCommit` is on, leaves the group unless the member is static, and disconnects. */
  close(options: ConsumerCloseOptions = {}): Promise<void> {
    this.#closing ??= outsideHandler(() => this.#close(...closeSettings(options)));
    void this.#closing.finally(onAbort(checkSignal('close', options?.signal), () => this.#hurry.abort()));
    return this.#awaitEnd(this.#closing);
  }

  /** Whether a broker responds, the consumer is in its group and knows where it starts, and no run or partition is stuck. Resolves also if not. */
  health(options: HealthOptions = {}): Promise<Health> {
    return checkHealth(this.#client, options, (late) => this.#health.problems(late));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  get #commitsByItself(): boolean {
    return this.#settings.enableAutoCommit && this.#settings.groupId !== null;
  }

  get #partitions(): ReadonlyMap<string, PartitionState> {
    const { assigned, departure } = this.#core;
    return assigned.size > 0 ? assigned : departure.former;
  }

  /** A handler that goes on before the end may exit the process, so the processed records are committed first. */
  #awaitEnd(ended: Promise<void>): Promise<void> {
    const { commits, handlerOffsets } = this.#core;
    // A commit in a transaction would wait for the handler, which has the producer.
    return handlerOffsets.calls.awaitEnd(ended, () => (commits.isTransactional ? Promise.resolve() : commits.autoCommit()));
  }

  #ensureExactlyOnce(): void {
    if (this.#core.subscription.kind === 'partitions')
      throw new TypeError('run: transaction needs subscribe, because only a group fences a consumer that has lost its partitions');
    if (!this.#settings.readCommitted)
      throw new TypeError("run: transaction needs a consumer with isolationLevel: 'read_committed', or it would process aborted records");
  }

  /** In these groups, nothing shows that the coordinator has yet to find the topics. */
  #ensureKnownEnd(): void {
    if (this.#core.subscription.kind === 'remote pattern')
      throw new TypeError('run: stopAtEnd needs topics by name or a RegExp, because the broker matches a string pattern only later');
    if (this.#settings.streamsGroup !== null) throw new TypeError('run: stopAtEnd cannot be used with streamsGroup');
  }

  #newFeed(): RecordFeed {
    const handed = this.#core.handed;
    return {
      handed,
      spans: this.#core.spans,
      platform: this.#client.platform,
      commitsByItself: this.#settings.enableAutoCommit,
      begin: (caller) => {
        this.#ensureFree(caller);
        this.#readOn(caller);
        handed.beginLoop();
      },
      closing: () => this.#closing,
      take: () => (handed.hasAhead && this.#core.permit.mayGoOn ? handed.next() : undefined),
      advance: (wantsRecords, signal) => {
        if (this.#core.runs.runner !== null) throw new TypeError('for await: this consumer processes records with run; stop it first');
        return this.#core.poller.advance(wantsRecords, signal);
      },
      wake: () => (this.#core.poller.isPolling ? this.wakeup() : this.#core.changed.raise()),
    };
  }

  #readOn(caller: string): void {
    this.#guard.ensureSettled(caller);
    if (this.#core.subscription.kind !== 'none') this.#subscribeCalls.onRead();
    this.#core.departure.onRead();
    this.#core.commits.transactions = null;
    this.#core.spans.endAll();
    this.#core.handed.readOn(caller === 'poll');
  }

  #warnOfRepeat(): void {
    if (!this.#commitsByItself) return;
    const { handed } = this.#core;
    warnOfRepeat(this.#client.platform.logger, handed.current === null ? handed.unsettled() : { record: handed.current, of: 'loop' });
  }

  async #close(timeoutMs: number, operation: GroupMembershipOperation): Promise<void> {
    this.#core.changed.raise();
    await waitForFarewell(this.#client.platform.timers, this.#farewell(timeoutMs, operation), timeoutMs, this.#hurry.signal);
    this.#core.membership?.stop();
    this.#core.rebalanceTrace.leave();
    this.#core.spans.endAll();
    if (!this.#hurry.signal.aborted) await this.#core.metrics.finish();
    this.#client.close();
    this.#core.metrics.close();
    this.#core.changed.raise();
  }

  async #farewell(timeoutMs: number, operation: GroupMembershipOperation): Promise<void> {
    const { clock } = this.#client.platform;
    const untilMs = clock.monotonic() + Math.min(LOOP_BODY_WAIT_MS, timeoutMs / 2);
    const isAtWork = (): boolean => this.#core.handed.isInLoopBody && this.#core.handed.current !== null;
    while (isAtWork() && untilMs - clock.monotonic() >= 1) await this.#core.changed.wait(untilMs - clock.monotonic());
    this.#warnOfRepeat();
    await this.#core.leave(operation);
  }

  /** An application that commits has finished the records that it has received. A listener in `close` or `unsubscribe` cannot know that. */
  #acceptedOffsets(): OffsetToCommit[] {
    const { handed, subscription } = this.#core;
    const isLeaving = this.#closing !== null || (subscription.kind === 'none' && this.#commitsByItself);
    if (isLeaving) handed.acceptPassed();
    else handed.accept();
    return this.#core.consumed();
  }

  #state(partition: TopicPartition, what: string, among: ReadonlyMap<string, PartitionState> = this.#partitions): PartitionState {
    checkPartition(what, partition);
    const state = among.get(partitionKey(partition.topic, partition.partition));
    if (state === undefined) throw new TypeError(`${what}: ${partitionText(partition)} is not assigned to this consumer`);
    return state;
  }

  /** A member may have no partitions, but before its first assignment the call would silently do nothing. */
  #allForSeek(what: string, reset: string): TopicPartition[] {
    const partitions = this.assignment();
    if (partitions.length > 0 || this.#core.subscription.kind === 'partitions' || this.#core.departure.wasAssigned) return partitions;
    throw new TypeError(
      `${what}: no partitions are assigned yet. For a group without committed offsets, set autoOffsetReset: '${reset}'. To seek after every rebalance, call it in onAssigned of the option rebalanceListener, and await position() of each partition there`,
    );
  }

  /** For a seek: drops the polled records of the partition that `for await` or `run` has not reached. */
  #sought(partition: TopicPartition, what: string): PartitionState {
    const state = this.#state(partition, what);
    this.#core.handed.forget(state);
    this.#core.runs.runner?.onSeek(state);
    this.#core.departure.onSeek(state);
    state.finished = state.rewound = null;
    return state;
  }

  #ensureFree(what: string): void {
    this.#ensureOpen(what);
    if (this.#core.runs.runner !== null) throw new TypeError(`${what}: this consumer processes records with run; stop it first`);
    if (this.#core.handed.isStreaming) throw new TypeError(`${what}: this consumer feeds a stream; stop or destroy that first`);
  }

  #ensureOpen(what: string): void {
    if (this.#closing !== null) throw new TypeError(`${what}: the consumer is closed`);
  }
}
