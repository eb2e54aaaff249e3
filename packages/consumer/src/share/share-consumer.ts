/**
 * A consumer in a share group (KIP-932): the records of a topic are shared like the messages of a queue. Each record goes to one consumer,
 * which acknowledges it, and comes again if that does not happen in time. There can be more consumers than partitions.
 */
import { valueText } from '@millrace/config/options';
import {
  checkPartition,
  ClientMetrics,
  clientSettings,
  NetworkClient,
  type ClientEvent,
  type ClientEvents,
  type Health,
  type HealthOptions,
  type SignalOptions,
  type TopicPartition,
} from '@millrace/network-client';
import { abortable, ChangeSignal, checkHealth, checkSignal, onAbort, signalOf, TimeSlice, waitForFarewell } from '@millrace/network-client';
import type { Timer } from '@millrace/platform';
import { ErrorCode, KafkaError, shareRulesRequest, type Decoded } from '@millrace/protocol/internal';
import { shareGroupHeartbeatApi, type ShareGroupHeartbeatResponse } from '@millrace/protocol/messages/share-group-heartbeat';
import { closeTimeoutMs, pollSettings, type CloseOptions, type PollOptions } from '../call-options.js';
import { PollMetrics, ShareMetrics } from '../consumer-metrics.js';
import { ConsumerRecords, type ConsumerRecord } from '../consumer-record.js';
import { HeartbeatMember, type PartitionAssignment, type TopicIdPartitions } from '../group/heartbeat-member.js';
import { TopicNames } from '../group/topic-names.js';
import { ensureNoReadAhead, ReadGuard, refuse, warnOfRepeat } from '../loop-errors.js';
import { checkedRecords } from '../open-poll.js';
import { ProcessSpans } from '../process-spans.js';
import { prepareDeadLetterTopic } from '../run/dead-letter.js';
import { IDLE_AFTER_RUN_MS, LEAVE_DELAY_MS, RUN_HAS_ENDED } from '../run/departure.js';
import { HandlerCalls } from '../run/handler-calls.js';
import { SubscribeCalls } from '../subscription.js';
import { TopicRefresher } from '../topic-refresher.js';
import type { AcknowledgementResult } from './acknowledgement-results.js';
import { acknowledgeTypes, type AcknowledgeType } from './acquired-records.js';
import { AssignmentWait } from './assignment-wait.js';
import { GroupRules } from './group-rules.js';
import { DEFAULT_LIMIT } from './group-settings.js';
import type { JobIntake } from './job-intake.js';
import { LastPoll } from './last-poll.js';
import { shareConsumerSettings, type ShareConsumerOptions, type ShareConsumerSettings } from './share-consumer-options.js';
import { ShareFetcher, type Job } from './share-fetcher.js';
import { fullPartitions, stuckJobs } from './share-health.js';
import { shareRunSettings, type ShareRunOptions } from './share-run-options.js';
import { ShareRunner, type ShareCall } from './share-runner.js';
import { LONGEST_SLEEP_MS, Upkeep } from './upkeep.js';

/** A consumer gives a record back that it has fetched and could not begin for this long. */
const LONGEST_WAIT_FOR_SLOT_MS = 5_000;

export class ShareConsumer implements AsyncIterable<ConsumerRecord> {
  readonly #client: NetworkClient;
  readonly #metrics: ClientMetrics;
  readonly #polls: PollMetrics;
  readonly #shared: ShareMetrics;
  readonly #settings: ShareConsumerSettings;
  readonly #changed: ChangeSignal;
  readonly #refresher: TopicRefresher;
  readonly #names: TopicNames;
  readonly #member: HeartbeatMember<PartitionAssignment>;
  readonly #spans: ProcessSpans;
  readonly #fetcher: ShareFetcher;
  readonly #last: LastPoll;
  readonly #guard = new ReadGuard(() => this.#last.poll.unsettled());
  readonly #rules: GroupRules;
  readonly #subscribeCalls = new SubscribeCalls();
  readonly #upkeep: Upkeep;
  readonly #assignmentWait: AssignmentWait;
  #topics: readonly string[] = [];
  /** The topics that the coordinator has. */
  #sentTopics: readonly string[] | null = null;
  #followed: readonly TopicIdPartitions[] | null = null;
  readonly #slice: TimeSlice;
  /** Aborted when `close` must stop waiting. */
  readonly #hurry = new AbortController();
  #isPolling = false;
  #isWoken = false;
  #runner: ShareRunner | null = null;
  readonly #calls: HandlerCalls<ShareCall>;
  #running: Promise<void> = Promise.resolve();
  /** Set from the end of a run until the consumer reads again. It leaves the group when it fires. */
  #departure: Timer | null = null;
  #isStopping = false;
  #hasRenewals = false;
  #isPaused = false;
  #closing: Promise<void> | null = null;

  /** Connects on first use. @throws TypeError or RangeError naming the wrong option */
  constructor(options: ShareConsumerOptions) {
    const settings = shareConsumerSettings(options);
    this.#settings = {
      ...settings,
      acknowledgementCommitCallback: (results) => {
        for (const { offsets, error } of results)
          for (const { firstOffset, lastOffset } of offsets) this.#shared.acknowledged(lastOffset - firstOffset + 1, error !== null);
        try {
          settings.acknowledgementCommitCallback(results);
        } catch (error) {
          this.#client.platform.logger.error('acknowledgementCommitCallback failed', { error });
        }
      },
    };
    const { groupId, maxPollIntervalMs, allowAutoCreateTopics } = this.#settings;
    this.#client = new NetworkClient(clientSettings(options, 'millrace-share-consumer'));
    this.#metrics = new ClientMetrics(this.#client, 'consumer');
    this.#polls = new PollMetrics(this.#client.platform.clock);
    this.#shared = new ShareMetrics(this.#client, this.#metrics, this.#polls);
    this.#client.metadata.allowAutoTopicCreation = allowAutoCreateTopics;
    this.#client.metadata.isUnused = (topic) => !this.#topics.includes(topic) && !this.assignment().some((each) => each.topic === topic);
    this.#changed = new ChangeSignal(this.#client.platform.timers);
    this.#spans = new ProcessSpans(this.#client, groupId);
    this.#calls = new HandlerCalls(this.#client.platform.timers);
    this.#slice = new TimeSlice(this.#client.platform);
    this.#refresher = new TopicRefresher(this.#client, this.#changed, {
      topics: () => this.#topics,
      onCreated: () => void this.#member.beat(),
    });
    this.#names = new TopicNames(this.#client, this.#changed);
    this.#member = new HeartbeatMember<PartitionAssignment>(this.#client, {
      groupId,
      groupInstanceId: null,
      maxPollIntervalMs,
      send: (memberId, epoch) => this.#sendHeartbeat(memberId, epoch),
      onChange: () => this.#changed.raise(),
    });
    this.#fetcher = new ShareFetcher(this.#client, this.#settings, this.#member.memberId, this.#changed, {
      refreshMetadata: () => this.#refresher.refresh(),
      onFetched: (records, bytes) => this.#shared.fetched(records, bytes),
    });
    this.#last = new LastPoll(this.#client.platform, this.#changed, this.#fetcher);
    this.#upkeep = new Upkeep(this.#client.platform.clock, this.#fetcher);
    this.#rules = new GroupRules(this.#client, this.#settings, this.#changed);
    this.#assignmentWait = new AssignmentWait(this.#client.platform, groupId, () => this.#lacksAssignment);
  }

  /** @internal Kafka's tools follow the broker's defaults, also if those skip records. */
  followBrokerStart(): void {
    this.#rules.checksLoops = false;
  }

  /** Calls `listener` at each event of this name; returns a function that removes it. */
  on<Name extends keyof ClientEvents>(name: Name, listener: (event: ClientEvent<ClientEvents, Name>) => void): () => void {
    return this.#client.events.on(name, listener);
  }

  /** Joins the group for these topics. Replaces the previous subscription. @throws TypeError if that drops a topic before the first read */
  subscribe(topics: string | readonly string[]): void;
  subscribe(topics: string | readonly string[], second?: unknown): void {
    this.#ensureOpen('subscribe');
    if (typeof topics === 'object' && topics !== null && 'pattern' in topics)
      throw new TypeError('subscribe: share groups have no patterns; pass the names of topics');
    this.#subscribeCalls.apply(topics, second, () => {
      this.#topics = [...new Set(typeof topics === 'string' ? [topics] : topics)].toSorted();
    });
    this.#client.metadata.watchOnly(this.#topics);
    void this.#member.beat();
  }

  /** The topics of the last `subscribe`. */
  subscription(): string[] {
    return [...this.#topics];
  }

  /** The partitions that this consumer reads now. Others may read them too. */
  assignment(): TopicPartition[] {
    return [...this.#fetcher.assigned];
  }

  /** Acknowledges the processed records, gives back the others, and leaves the group. */
  async unsubscribe(options?: SignalOptions): Promise<void> {
    const signal = signalOf('unsubscribe', options);
    this.#topics = [];
    this.#subscribeCalls.onUnsubscribe();
    // The handlers of `run` can still fail, so it acknowledges their records itself.
    if (this.#runner === null) {
      if (this.#settings.isExplicit) this.#endPolled('unsubscribe');
      this.#spans.endAll();
      this.#last.end(this.#settings.isExplicit);
    }
    // Other brokers may discard a record that is released at a later delivery, so a run takes it instead.
    this.#fetcher.releaseUnread(this.#runner === null ? Infinity : 1);
    this.#fetcher.assigned = [];
    this.#followed = null;
    await abortable(signal, Promise.all([this.#fetcher.send(), this.#member.leave()]));
  }

  /**
   * Returns the next records as soon as there are any, and none after `timeoutMs` or `wakeup`. Renews the locks of fetched records that it has
   * not returned yet.
   * @throws TypeError until `processed`, `commit` or `rewind` has settled the records of the last poll, or in the explicit mode `acknowledge`
   * @throws KafkaError if a retry would not help
   */
  async poll(options: PollOptions = {}): Promise<ConsumerRecords> {
    this.#ensureReady('poll');
    const { timeoutMs, maxRecords, signal } = pollSettings(options, this.#settings.maxPollRecords);
    try {
      this.#endPolled('poll');
    } catch (error) {
      await refuse(this.#client.platform.timers, error);
    }
    return this.#exclusively(async () => {
      const renewed = await this.#takeRenewed(signal);
      const jobs = renewed.length > 0 ? renewed : await this.#next(maxRecords, timeoutMs, signal, true);
      if (jobs.length === 0) return new ConsumerRecords([]);
      if (this.#spans.isOn) this.#spans.polled(jobs.map(({ record }) => record));
      return this.#last.poll.result;
    });
  }

  /**
   * Marks records of the last poll as processed. The next read, `commit` or `close` accepts them. Pass the result of `poll`, which stands
   * for the records that your loop has reached, or a list. Rewound records are left out.
   */
  processed(records: Iterable<ConsumerRecord>): void {
    if (this.#settings.isExplicit) throw new TypeError("processed: with shareAcknowledgementMode 'explicit', call acknowledge instead");
    if (this.#runner !== null) throw new TypeError('processed: run acknowledges the records itself');
    this.#last.poll.finish(checkedRecords(records));
  }

  /**
   * Says what has become of a polled record: 'accept' (processed), 'release' (deliver it again), 'reject' (make it a dead letter), or 'renew'
   * (hold it for longer: the next poll returns it again). Needs `shareAcknowledgementMode: 'explicit'`. The next `poll` or `commit` sends it.
   * @throws TypeError if this consumer does not hold the record
   */
  acknowledge(record: TopicPartition & { readonly offset: number }, type: AcknowledgeType = 'accept'): void {
    if (!this.#settings.isExplicit) throw new TypeError("acknowledge: requires shareAcknowledgementMode 'explicit'");
    if (this.#runner !== null) throw new TypeError('acknowledge: run acknowledges the records itself');
    if (!Object.hasOwn(acknowledgeTypes, type))
      throw new TypeError(`acknowledge: type ${valueText(type)}: expected ${Object.keys(acknowledgeTypes).join(', ')}`);
    checkPartition('acknowledge', record);
    const { topic, partition, offset } = record;
    if (!this.#fetcher.acknowledge(topic, partition, offset, type))
      throw new TypeError(`acknowledge: ${topic}-${partition}, offset ${offset}: not a record of the last poll, or acknowledged already`);
    this.#hasRenewals ||= type === 'renew';
  }

  /**
   * Has these records of the last poll or loop returned again after a backoff, as `run` retries a record. They keep their locks, and other
   * records go on meanwhile. After 18 retries a record is released to the group. Those that this consumer does not hold are left out.
   */
  rewind(records: Iterable<ConsumerRecord>): void {
    if (this.#runner !== null) throw new TypeError('rewind: run acknowledges the records itself');
    for (const record of records) {
      checkPartition('rewind', record);
      this.#last.rewind(record);
    }
  }

  /** Begins no further record or retry until `resume`. Calls in progress go on, and the consumer stays in its group. */
  pause(): void;
  pause(partitions?: unknown): void {
    if (partitions !== undefined) throw new TypeError('pause: a share consumer pauses all its partitions; pass no argument');
    this.#isPaused = true;
  }

  resume(): void;
  resume(partitions?: unknown): void {
    if (partitions !== undefined) throw new TypeError('resume: a share consumer resumes all its partitions; pass no argument');
    this.#isPaused = false;
    this.#changed.raise();
  }

  /** True between `pause` and `resume`. */
  get isPaused(): boolean {
    return this.#isPaused;
  }

  /**
   * Sends the acknowledgements now. Without explicit ones, accepts all records that you have received: in a loop, up to its current one.
   * Returns the outcome by partition.
   */
  commit(options?: SignalOptions): Promise<AcknowledgementResult[]> {
    this.#ensureOpen('commit');
    return this.#commit(options);
  }

  /** How long the broker locks a record for this consumer. Null before the first records. */
  get acquisitionLockTimeoutMs(): number | null {
    return this.#fetcher.lockTimeoutMs;
  }

  /**
   * Yields records until the consumer is closed. A record is accepted when the loop asks for the next one, unless the acknowledgement mode is
   * explicit. After `break` or an error, `close` releases the last record. Call `commit` or `rewind` before you read on.
   */
  [Symbol.asyncIterator](): AsyncGenerator<ConsumerRecord, void, void> {
    return this.records();
  }

  /** The records for `for await`, as the consumer itself yields them. The loop throws when the signal is aborted. */
  records(options?: SignalOptions): AsyncGenerator<ConsumerRecord, void, void> {
    const loop = this.#records(options);
    const fail = loop.throw.bind(loop);
    // `for await` never calls this, but another library's stream does when it fails. Nobody knows at which of the recent records.
    loop.throw = (error) => {
      if (!this.#settings.isExplicit) this.#fetcher.releaseUnsent();
      return fail(error);
    };
    return loop;
  }

  async *#records(options: SignalOptions | undefined): AsyncGenerator<ConsumerRecord, void, void> {
    const signal = signalOf('records', options);
    const { isExplicit } = this.#settings;
    if (!isExplicit) ensureNoReadAhead('use run');
    while (this.#closing === null) {
      this.#ensureReady('for await');
      try {
        this.#endPolled('for await');
      } catch (error) {
        await refuse(this.#client.platform.timers, error);
      }
      const [job] = await this.#exclusively(() => this.#next(1, LONGEST_SLEEP_MS, signal, false));
      if (job === undefined) continue;
      const { record, acquired } = job;
      const beganMs = this.#client.platform.clock.monotonic();
      const { poll } = this.#last;
      this.#spans.yielded(record);
      try {
        // If the body ends the loop, that ends this iterator too, and the record is in doubt.
        for (const only of poll.result) yield only;
      } finally {
        this.#spans.endAll();
      }
      poll.finishReached();
      this.#last.intake.onEnded(job, beganMs);
      if (!isExplicit && this.#closing === null && acquired.isOpen(record.offset)) acquired.acknowledge(record.offset, 'accept');
      this.#upkeep.sendSometimes();
    }
    await this.#closing;
  }

  /**
   * Calls `eachMessage` for the records until `stop` or `close`, and acknowledges them. Locks are renewed while records are processed.
   * @returns a promise that resolves after the stop. Five seconds later the consumer leaves its group, unless it reads again
   * @throws KafkaError before the first fetch, if the brokers could skip or lose records, or deliver aborted ones
   */
  async run(options: ShareRunOptions): Promise<void> {
    this.#ensureReady('run');
    this.#endPolled('run');
    this.#last.end(this.#settings.isExplicit);
    const signal = checkSignal('run', options?.signal);
    signal?.throwIfAborted();
    const runner = new ShareRunner(shareRunSettings(options), {
      platform: this.#client.platform,
      spans: this.#spans,
      failureMetrics: this.#shared.failures,
      changed: this.#changed,
      calls: this.#calls,
      fetcher: this.#fetcher,
      groupId: this.#settings.groupId,
      maxPollIntervalMs: this.#settings.maxPollIntervalMs,
      rules: this.#rules,
      isStopping: () => this.#isStopping || this.#closing !== null,
    });
    this.#runner = runner;
    this.#isStopping = false;
    this.#fetcher.isOfRun = true;
    const forgetSignal = onAbort(signal, () => void this.stop());
    const endCheck = prepareDeadLetterTopic(this, runner.settings.deadLetter, this.#client.platform.logger);
    const running = this.#run(runner).finally(() => {
      this.#runner = null;
      endCheck();
      forgetSignal();
      // Other brokers count each release as a delivery, so the fetched records are kept for a run or poll that follows at once.
      if (this.#closing === null) this.#departure = this.#client.platform.timers.schedule(LEAVE_DELAY_MS, () => void this.#leaveAfterRun());
    });
    this.#running = running.catch(() => {}); // the caller of run gets the error
    try {
      await running;
    } finally {
      await this.#closing;
    }
  }

  /** Ends `run`: resolves when the records in progress are processed, or released after `stopTimeoutMs`. */
  async stop(options?: SignalOptions): Promise<void> {
    const signal = signalOf('stop', options);
    if (this.#runner === null) return;
    this.#isStopping = true;
    this.wakeup();
    await abortable(signal, this.#awaitEnd(this.#running));
  }

  /** Ends the poll under way, or the next one, at once. */
  wakeup(): void {
    this.#isWoken = true;
    this.#changed.raise();
  }

  /** Sends the acknowledgements, gives back all other records, leaves the group and disconnects. */
  close(options: CloseOptions = {}): Promise<void> {
    this.#closing ??= this.#close(closeTimeoutMs(options));
    void this.#closing.finally(onAbort(checkSignal('close', options?.signal), () => this.#hurry.abort()));
    return this.#awaitEnd(this.#closing);
  }

  /** Whether a broker responds, no run has ended or is stuck in retries, and a consumer with a subscription is a member of its group. Resolves also if not. */
  health(options: HealthOptions = {}): Promise<Health> {
    return checkHealth(this.#client, options, async (late) => {
      if (this.#departure !== null) return [{ code: 'RUN_ENDED', text: RUN_HAS_ENDED }];
      const isOutside = this.#topics.length > 0 && this.#member.epoch < 0;
      if (isOutside) return [{ code: 'NOT_IN_GROUP', text: `the consumer is not a member of group '${this.#settings.groupId}'` }];
      const unassigned = this.#assignmentWait.problem;
      if (unassigned !== null) return [unassigned];
      const stuck = this.#runner?.problems ?? [...this.#guard.problems, ...stuckJobs(this.#last.intake.waiting, [])];
      return [...stuck, ...(await fullPartitions(this.#client, this.#fetcher, this.#rules.recordLocks, late))];
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  /** A handler that goes on before the end may exit the process, so the acknowledgements are sent first. */
  #awaitEnd(ended: Promise<void>): Promise<void> {
    return this.#calls.awaitEnd(ended, () => this.#fetcher.send());
  }

  async #leaveAfterRun(): Promise<void> {
    this.#fetcher.releaseUnread();
    this.#fetcher.assigned = [];
    this.#followed = null;
    this.#client.pool.limitIdleTime(IDLE_AFTER_RUN_MS);
    await Promise.all([this.#fetcher.close(), this.#member.leave()]);
  }

  #cancelDeparture(): void {
    if (this.#departure === null) return;
    this.#departure.cancel();
    this.#departure = null;
    this.#client.pool.limitIdleTime(null);
  }

  async #commit(options: SignalOptions | undefined): Promise<AcknowledgementResult[]> {
    const signal = signalOf('commit', options);
    // `run` acknowledges each record when its call has ended.
    if (!this.#settings.isExplicit && this.#runner === null) this.#last.accept();
    return abortable(signal, this.#fetcher.send());
  }

  /** Before the next records: those of the last poll must be acknowledged. */
  #endPolled(caller: string): void {
    this.#spans.endAll();
    if (!this.#settings.isExplicit) {
      this.#guard.ensureSettled(caller);
      return this.#last.readOn();
    }
    const { unacknowledged } = this.#last;
    if (unacknowledged > 0)
      throw new TypeError(`${unacknowledged} records of the last poll are not acknowledged; call acknowledge for each of them first`);
  }

  async #exclusively<T>(work: () => Promise<T>): Promise<T> {
    if (this.#isPolling) throw new TypeError('poll: the previous poll has not ended; await it first');
    this.#isPolling = true;
    this.#polls.begin();
    try {
      return await work();
    } finally {
      this.#isPolling = false;
      this.#polls.end();
      this.#isWoken = false;
    }
  }

  /** Fetches until it has jobs to hand out. Returns none after `timeoutMs` or `wakeup`. */
  async #next(maxRecords: number, timeoutMs: number, signal: AbortSignal | undefined, isPoll: boolean): Promise<Job[]> {
    const { clock } = this.#client.platform;
    const last = this.#last;
    const deadlineMs = clock.monotonic() + timeoutMs;
    this.#fetcher.isOfRun = false;
    if (this.#slice.isOver) await this.#slice.next();
    if (!last.keepsJobs && this.#closing === null && this.#upkeep.renewUnread()) {
      const mayGoOn = (): boolean => !this.#fetcher.isRenewing || this.#isWoken || this.#closing !== null;
      await abortable(signal, this.#changed.until(mayGoOn, Math.min(timeoutMs, LONGEST_SLEEP_MS)));
    }
    for (;;) {
      if (this.#closing !== null) return [];
      signal?.throwIfAborted();
      this.#step();
      const mayRead = this.#rules.allows('loop');
      const jobs = this.#isPaused ? [] : last.take(maxRecords);
      if (mayRead && jobs.length === 0) this.#fetchFor(last.intake, this.#isPaused ? 0 : maxRecords);
      this.#upkeep.sendSometimes();
      if (last.keepsJobs || this.#isPaused || jobs.some(({ failures }) => failures > 0))
        this.#upkeep.renewSometimes('loop', last.intake.waiting);
      if (jobs.length > 0) {
        last.handOut(jobs, isPoll);
        return jobs;
      }
      const leftMs = deadlineMs - clock.monotonic();
      if (leftMs <= 0 || this.#isWoken) return [];
      await this.#changed.wait(Math.min(leftMs, this.#upkeep.sleepMs), signal);
    }
  }

  /** Keeps the membership, and follows the assignment. @throws KafkaError if the coordinator refuses the member */
  #step(): void {
    this.#cancelDeparture();
    this.#client.checkBootstrap();
    if (this.#member.takeLost()) this.#followed = null;
    if (this.#topics.length > 0) this.#member.join();
    this.#refresher.refreshIfNeeded();
    this.#assignmentWait.check();
    const assignment = this.#member.assignment?.topicPartitions ?? null;
    if (assignment === this.#followed) return;
    const { partitions, known } = this.#names.partitionsOf(assignment ?? []);
    this.#fetcher.assigned = partitions;
    this.#fetcher.assignedTopicIds = new Set(known.map(({ topicId }) => topicId));
    if (known !== assignment) return;
    this.#followed = assignment;
    this.#shared.rebalanced();
  }

  /** `TopicRefresher` reports a topic that does not exist. */
  get #lacksAssignment(): boolean {
    if (this.#member.epoch < 0 || (this.#member.assignment?.topicPartitions.length ?? 0) > 0) return false;
    return this.#topics.some((topic) => this.#client.metadata.view.partition(topic, 0) !== undefined);
  }

  /** The records of the last poll that were renewed. They come before others, because their locks run again. */
  async #takeRenewed(signal: AbortSignal | undefined): Promise<Job[]> {
    if (!this.#hasRenewals) return [];
    // This counts as a poll, or a member that only renews would leave after `maxPollIntervalMs`.
    this.#step();
    await abortable(signal, this.#fetcher.send());
    this.#hasRenewals = false;
    const renewed = this.#last.takeRenewed();
    if (renewed.length === 0 || this.#closing !== null) return [];
    this.#last.handOut(renewed, true);
    if (this.#last.keepsJobs) this.#upkeep.renewSometimes('loop', this.#last.intake.waiting);
    else this.#upkeep.renewUnread();
    return renewed;
  }

  async #run(runner: ShareRunner): Promise<void> {
    const { intake } = runner;
    const mustYield = (): boolean => this.#isPaused || this.#slice.isOver;
    try {
      while (!runner.isEnding) {
        this.#step();
        if (this.#rules.allows(runner.route.writer)) {
          if (!this.#isPaused) runner.startDue(mustYield);
          if (runner.isEnding) break;
          this.#fetchFor(intake, runner.mayFetch && !this.#isPaused ? runner.freeSlots : 0);
        }
        this.#upkeep.sendSometimes();
        this.#upkeep.renewSometimes('run', intake.waiting);
        if (!this.#slice.isOver) await this.#changed.wait(this.#upkeep.sleepMs);
        // A wait uses up the slice too. A round without one could start no job, and its acknowledgements would delay the next fetch.
        if (this.#slice.isOver) await this.#slice.next();
      }
    } finally {
      const stopped = runner.stop();
      // The last handlers can take longer than their locks last.
      while (!runner.isIdle) {
        this.#upkeep.sendSometimes();
        this.#upkeep.renewSometimes('run', intake.waiting);
        await this.#changed.wait(this.#upkeep.sleepMs);
      }
      await stopped;
      await this.#fetcher.send();
    }
    if (runner.failure !== null) throw runner.failure.error;
  }

  /** Fetches for the free slots, or else passes on the fetched records that cannot begin. */
  #fetchFor(intake: JobIntake, freeSlots: number): void {
    if (freeSlots > 0 && !intake.waiting.isFull) return intake.fetch(freeSlots);
    if (this.#settings.shareAcquireMode !== null || this.#fetcher.waitedMs < LONGEST_WAIT_FOR_SLOT_MS) return;
    // Where a release uses up a delivery, a record is only passed on at its first one, and only if its group has deliveries to spare.
    this.#fetcher.releaseUnread(this.#rules.deliveryLimit >= DEFAULT_LIMIT ? 1 : 0);
  }

  async #sendHeartbeat(memberId: string, memberEpoch: number): Promise<Decoded<ShareGroupHeartbeatResponse>> {
    const { groupId, clientRack } = this.#settings;
    const topics = this.#topics;
    const known = memberEpoch === 0 ? null : this.#sentTopics;
    this.#sentTopics = null;
    const response = await this.#member.requests
      .send(shareGroupHeartbeatApi, {
        groupId,
        memberId,
        memberEpoch,
        ...(memberEpoch === 0 && clientRack !== '' && { rackId: clientRack }),
        ...(memberEpoch >= 0 && known !== topics && { subscribedTopicNames: [...topics] }),
        unknownTags: [shareRulesRequest],
      })
      .catch(withAdvice);
    if (response.errorCode === ErrorCode.NONE) this.#sentTopics = topics;
    if (response.errorCode === ErrorCode.NONE && memberEpoch >= 0) this.#rules.onHeartbeat(response);
    return response;
  }

  async #close(timeoutMs: number): Promise<void> {
    this.#cancelDeparture();
    this.#changed.raise();
    await waitForFarewell(this.#client.platform.timers, this.#farewell(), timeoutMs, this.#hurry.signal);
    this.#member.stop();
    this.#spans.endAll();
    if (!this.#hurry.signal.aborted) await this.#metrics.finish();
    this.#client.close();
    this.#metrics.close();
    this.#changed.raise();
  }

  async #farewell(): Promise<void> {
    await this.#running;
    const { poll } = this.#last;
    if (!this.#settings.isExplicit && poll.isStrict) warnOfRepeat(this.#client.platform.logger, poll.unsettled());
    this.#last.end(this.#settings.isExplicit);
    await Promise.all([this.#fetcher.close(), this.#member.leave()]);
  }

  #ensureReady(what: string): void {
    this.#ensureOpen(what);
    if (this.#runner !== null) throw new TypeError(`${what}: this consumer processes records with run; stop it first`);
    if (this.#topics.length === 0) throw new TypeError(`${what}: subscribe to topics first`);
    this.#subscribeCalls.onRead();
  }

  #ensureOpen(what: string): void {
    if (this.#closing !== null) throw new TypeError(`${what}: the consumer is closed`);
  }
}

function withAdvice(error: unknown): never {
  if (error instanceof KafkaError && error.code === ErrorCode.UNSUPPORTED_VERSION)
    throw new KafkaError(error.code, `${error.message}. Share groups require Apache Kafka 4.1 or later with the feature share.version`, {
      cause: error,
    });
  throw error;
}
