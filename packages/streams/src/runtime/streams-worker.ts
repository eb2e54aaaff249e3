/**
 * One member of the application's group: its consumer, its producer and its tasks. One loop polls, processes and commits, so that nothing
 * is processed while a commit is under way. Before a commit, the tasks take no records until all pending calls are done. After an error the worker is over, and another one begins from what was committed.
 */
import { Admin } from '@millrace/admin';
import { Consumer, ErrorCode, KafkaError, type ConsumerOptions, type TopicPartition } from '@millrace/consumer';
import { partitionKey, type Health, type HealthOptions, type OffsetToCommit } from '@millrace/network-client';
import { sleep } from '@millrace/platform/waiting';
import { RecordCache } from '../state/record-cache.js';
import type { StateStore } from '../state/state-store.js';
import { StreamsError, TasksLost } from '../streams-error.js';
import { deletionFailure } from './accepted-gaps.js';
import { AssignedTasks } from './assigned-tasks.js';
import { isMadeFor, reasonToWait } from './assignment-check.js';
import { Barriers } from './barriers.js';
import { warningOfExpiredChanges } from './expired-changes.js';
import { PartitionCounts } from './partition-counts.js';
import { RecordFailures } from './record-failures.js';
import { resetOffsets } from './reset-offsets.js';
import type { InstanceData } from './running-layout.js';
import { StreamsGroup } from './streams-group.js';
import { STUCK_MS } from './streams-health.js';
import { taskAssignor, type TaskPlan } from './task-assignor.js';
import type { TaskInstance, TaskSurroundings } from './task-instance.js';
import { taskLayout, type TaskLayout } from './task-layout.js';
import { TaskOffsets } from './task-offsets.js';
import { TaskOutput } from './task-output.js';
import { TaskTurns, type TurnMode } from './task-turns.js';
import { watchTopics } from './topic-watch.js';
import { Watermarks } from './watermarks.js';
import { requireTransactionApis, transactionFailure } from './transaction-support.js';
import type { WorkerOptions } from './worker-options.js';

const LONGEST_POLL_MS = 100;
/** How long calls can clean up after their signal is aborted. */
const ABORT_WAIT_MS = 1_000;
const SLOW_COMMIT_MS = 30_000;
const CLOSE_TIMEOUT_MS = 30_000;
/** An eviction passes on this many other changes, so that it takes about the same time with any size of the cache. */
const EVICTED_CHANGES = 16;
const PURGE_INTERVAL_MS = 30_000;
/** Changes of stores on disk wait in memory for a commit. With more than this, it comes early. */
const MAX_UNCOMMITTED_BYTES = 64 * 1024 * 1024;

const rebalanceCodes: ReadonlySet<number> = new Set([ErrorCode.REBALANCE_IN_PROGRESS, ErrorCode.ILLEGAL_GENERATION]);

export class StreamsWorker {
  readonly #options: WorkerOptions;
  readonly #consumer: Consumer;
  readonly #admin: Admin;
  readonly #output: TaskOutput;
  readonly #failures: RecordFailures;
  readonly #layout: TaskLayout;
  readonly #tasks: AssignedTasks;
  readonly #offsets: TaskOffsets;
  readonly #partitionCounts: PartitionCounts;
  readonly #turns: TaskTurns;
  readonly #watermarks: Watermarks;
  readonly #barriers: Barriers;
  readonly #surroundings: TaskSurroundings;
  readonly #stopping = new AbortController();
  #plan: TaskPlan = { standby: [], instances: [], taskCounts: {} };
  readonly #createdAtMs: number;
  #committedAtMs: number;
  #purgedAtMs: number;
  #hasProcessed = false;
  /** Since when a commit waits for calls and caches; null if none is due. */
  #commitDueMs: number | null = null;
  /** The records of the commit that is under way or has failed. */
  #committing = 0;
  #hasWarned = false;
  #hasAssignment = false;
  /** Why the instance has not begun the tasks of its last assignment. Their partitions are paused. */
  #waitReason: string | null = null;
  #hasTakenOver = false;
  #isStopping = false;
  /** The worker gives up all of its partitions, and polls no more. */
  #isLeaving = false;
  #stopDeadlineMs: number = Infinity;
  #hasAbandoned = false;
  #wake: (() => void) | null = null;
  #failure: Error | null = null;

  constructor(options: WorkerOptions) {
    this.#options = options;
    this.#partitionCounts = new PartitionCounts(options.client, options.partitionCounts);
    const { topology, settings, client, platform } = options;
    const { applicationId, isExactlyOnce } = settings;
    this.#layout = taskLayout(topology, settings);
    const listener = settings.consumer.rebalanceListener;
    this.#consumer = new Consumer({
      ...client,
      ...settings.consumer,
      groupId: applicationId,
      ...this.#groupOptions(),
      rebalanceListener: {
        onAssigned: async (partitions) => {
          await this.#onAssigned(partitions);
          await listener?.onAssigned?.(partitions);
        },
        onRevoked: async (partitions) => {
          try {
            await this.#onRevoked(partitions);
          } finally {
            if (this.#isLeaving) await this.#endOutput();
          }
          await listener?.onRevoked?.(partitions);
        },
        onLost: async (partitions) => {
          await (listener?.onLost === undefined ? listener?.onRevoked?.(partitions) : listener.onLost(partitions));
          throw new TasksLost('the group has gone on without this instance');
        },
      },
    });
    this.#consumer.onMissedOffsets((gap) => {
      const failure = deletionFailure(topology, settings, gap);
      if (failure !== null) this.#fail(failure);
    });
    this.#admin = new Admin(client);
    const transactionalId = isExactlyOnce ? `${applicationId}-${options.processId}-1` : null;
    const onProgress = (): void => this.#onProgress();
    this.#output = new TaskOutput({ client, settings, topology, admin: this.#admin, transactionalId, platform, onChange: onProgress });
    const send = this.#output.send.bind(this.#output);
    this.#failures = new RecordFailures(settings, platform, send);
    this.#turns = new TaskTurns(platform.clock, this.#output, this.#consumer, options.commitLimit);
    this.#surroundings = {
      ...options,
      cache: new RecordCache(settings.cacheMaxBytes, EVICTED_CHANGES),
      collector: {
        send: warningOfExpiredChanges(options, send),
        checkRecord: (record) => this.#output.rules.checkRecord(record),
        sizeError: (record) => this.#output.rules.sizeError(record),
        checkTime: (topic, timestamp) => this.#output.rules.checkTime(topic, timestamp),
        partitionCount: (topic) => this.#partitionCounts.of(topic),
      },
      failures: this.#failures,
      onProgress,
      admin: this.#admin,
      committed: (partitions) => this.#offsets.read(partitions),
    };
    this.#offsets = new TaskOffsets(options, this.#consumer);
    this.#tasks = new AssignedTasks(options, {
      layout: this.#layout,
      consumer: this.#consumer,
      offsets: this.#offsets,
      surroundings: this.#surroundings,
      listener: { onRunning: () => this.#reportState(), onFailure: (error) => this.#fail(error) },
    });
    const running = (): TaskInstance[] => this.#tasks.running();
    const progress = { admin: this.#admin, consumer: this.#consumer, offsets: this.#offsets, running };
    this.#watermarks = new Watermarks(options, progress);
    this.#barriers = new Barriers(options, progress);
    this.#committedAtMs = platform.clock.monotonic();
    this.#purgedAtMs = this.#committedAtMs;
    this.#createdAtMs = this.#committedAtMs;
  }

  health(options: HealthOptions): Promise<Health> {
    return this.#consumer.health(options);
  }

  stores(name: string, includesStandbys: boolean): Map<number, StateStore> {
    return this.#tasks.stores(name, includesStandbys);
  }

  restoring(name: string): number[] {
    return this.#tasks.restoring(name);
  }

  /** Which instance has which tasks since the last rebalance. */
  get plan(): TaskPlan {
    return this.#plan;
  }

  /** Whether the group has given this worker its tasks, and they have not ended. */
  get hasAssignment(): boolean {
    return this.#hasAssignment && !this.#isStopping && this.#failure === null;
  }

  /** After `run`: whether all records that were taken are committed. */
  get isCommitted(): boolean {
    return !this.#hasProcessed && !this.#hasAbandoned;
  }

  /** Ends `run` after a last commit. `deadlineMs` is the monotonic time at which `giveUp` follows. */
  stop(deadlineMs: number = Infinity): void {
    this.#isStopping = true;
    this.#stopping.abort();
    this.#stopDeadlineMs = Math.min(this.#stopDeadlineMs, deadlineMs);
    this.#onProgress();
  }

  /** Ends `run` without waiting for brokers or calls. */
  giveUp(reason: Error): void {
    this.#fail(reason);
    for (const { task } of this.#tasks.active()) task.abort();
    void this.#output.close(0);
    void this.#consumer.close({ timeoutMs: 0 });
    void this.#admin.close();
    void this.#partitionCounts.close();
  }

  /** Runs until `stop`. @throws what ends the worker */
  async run(): Promise<void> {
    const endWatch = watchTopics(this.#surroundings, { onOtherTopics: () => this.stop(), onFailure: (error) => this.#fail(error) });
    this.#watermarks.start();
    this.#barriers.start();
    try {
      const topics = [...this.#tasks.sources.keys()].filter((topic) => this.#tasks.reads(topic));
      if (topics.length > 0) {
        await this.#ensureTransactions();
        if (!this.#isStopping) this.#consumer.subscribe(topics);
      } else {
        // An application with only global tables needs no group.
        this.#consumer.assign([]);
        this.#reportState();
      }
      while (!this.#isStopping) await this.#turn();
      this.#isLeaving = true;
      // This revokes all partitions. While the consumer is joining, it can only commit in that revocation.
      await this.#consumer.unsubscribe();
    } catch (error) {
      this.#failure ??= error as Error;
      const hasExpired = error instanceof KafkaError && this.#output.transactionAgeMs > this.#options.settings.transactionTimeoutMs;
      if (hasExpired && !this.#isStopping) this.#shrinkTransactions(this.#committing + this.#turns.taken);
    }
    endWatch();
    this.#watermarks.stop();
    this.#barriers.stop();
    try {
      await this.#endOutput();
      await this.#consumer.close({ timeoutMs: this.#leftMs(CLOSE_TIMEOUT_MS) });
      await this.#admin.close();
      await this.#partitionCounts.close();
    } finally {
      await this.#tasks.close();
    }
    if (this.#failure !== null) throw this.#failure;
  }

  /** An instance that cannot commit must neither take tasks from others, nor count as started. */
  async #ensureTransactions(): Promise<void> {
    const { settings } = this.#options;
    if (!settings.isExactlyOnce) return;
    try {
      await this.#output.begin(this.#stopping.signal);
      await requireTransactionApis(this.#admin, this.#stopping.signal);
    } catch (error) {
      if (!this.#isStopping) throw await transactionFailure(error as Error, this.#admin, settings);
    }
  }

  /** Others wait for an open transaction, so it ends before the partitions go to them. */
  async #endOutput(): Promise<void> {
    await this.#abortCalls(this.#tasks.running());
    await this.#output.close(this.#leftMs(CLOSE_TIMEOUT_MS));
  }

  async #turn(): Promise<void> {
    const { metrics, platform } = this.#options;
    const startMs = platform.clock.monotonic();
    const records = await this.#consumer.poll({ timeoutMs: this.#waitMs() });
    this.#throwFailure();
    metrics.pollMs.record(platform.clock.monotonic() - startMs);
    metrics.polled.record(records.count);
    this.#tasks.enqueue(records);
    if (this.#offsets.hasFreshPartitions) await this.#offsets.commitStarts(this.#tasks.running());
    if (!this.#isStopping) await this.#work(this.#tasks.running(), this.#mode);
    this.#tasks.pauseFull();
    const running = this.#tasks.running();
    this.#watermarks.afterTurn(running);
    if (this.#commitDueMs === null && this.#isCommitDue(running)) {
      this.#commitDueMs = platform.clock.monotonic();
      if (this.#watermarks.beforeCommit(running)) this.#hasProcessed = true;
    }
    if (this.#commitDueMs === null) return;
    if (running.every(isSettled)) await this.#commit(running);
    else await this.#watchSlowCommit(running, platform.clock.monotonic() - this.#commitDueMs);
  }

  get #mode(): TurnMode {
    return this.#commitDueMs !== null ? 'flush' : this.#options.isPaused() ? 'finish' : 'process';
  }

  /** Gives the tasks one turn. Returns false if they have nothing to do now. */
  async #work(tasks: readonly TaskInstance[], mode: TurnMode): Promise<boolean> {
    if (!this.#turns.hasWork(tasks, mode)) return false;
    await this.#output.begin();
    this.#throwFailure();
    this.#hasProcessed = true;
    this.#options.uncommitted.sinceMs ??= this.#options.platform.clock.monotonic();
    this.#turns.run(tasks, mode);
    this.#output.endTurn(() => tasks.some(({ task }) => task.hasAsyncCalls));
    // Timers and the network have their turn, also while there is always something to process.
    await new Promise<void>((resolve) => this.#options.platform.timers.soon(resolve));
    return true;
  }

  #waitMs(): number {
    const running = this.#tasks.running();
    const mode = this.#mode;
    if (this.#turns.hasWork(running, mode)) return 0;
    // Whatever the tasks wait for ends the poll.
    if (mode === 'flush') return LONGEST_POLL_MS;
    const { clock } = this.#options.platform;
    const toCommitMs = this.#hasProcessed ? this.#toCommitMs() : LONGEST_POLL_MS;
    const punctuating = mode === 'process' && !this.#turns.isBlocked ? running.filter(({ task }) => task.isIdle) : [];
    const punctuations = punctuating.map(({ task }) => (task.nextSystemPunctuation ?? Infinity) - clock.now());
    return Math.max(0, Math.min(LONGEST_POLL_MS, toCommitMs, ...punctuations));
  }

  #toCommitMs(): number {
    return this.#committedAtMs + this.#barriers.commitIntervalMs - this.#options.platform.clock.monotonic();
  }

  #isCommitDue(running: readonly TaskInstance[]): boolean {
    if (this.#toCommitMs() <= 0 || this.#turns.isAtLimit || this.#output.isCommitDue) return true;
    return running.some(({ task, state }) => task.isCommitRequested || (state !== null && state.unwrittenBytes > MAX_UNCOMMITTED_BYTES));
  }

  async #watchSlowCommit(running: readonly TaskInstance[], waitedMs: number): Promise<void> {
    const { settings, platform } = this.#options;
    const { transactionTimeoutMs, commitIntervalMs } = settings;
    const operators = [...new Set(running.flatMap(({ task }) => task.awaitedNodes))].join();
    if (operators === '' && !this.#output.isFull) return;
    if (settings.isExactlyOnce && this.#output.transactionAgeMs > transactionTimeoutMs - (transactionTimeoutMs - commitIntervalMs) / 5) {
      // A full output waits for the brokers, which may come back. Otherwise each attempt would repeat the calls, and end here.
      if (this.#output.hasOverflowed && !this.#output.isFull && this.#options.commitLimit.records === 1)
        throw new StreamsError(
          `one record has more output than can wait in memory, and the calls of ${operators} do not end within producer.transactionTimeoutMs=${transactionTimeoutMs}. Raise that option, which keeps the state`,
        );
      this.#shrinkTransactions(this.#turns.taken, { operators });
      await this.#abandon(running, []);
    } else if (waitedMs >= SLOW_COMMIT_MS && !this.#hasWarned) {
      this.#hasWarned = true;
      platform.logger.warn('the commit waits for promises or for output', { operators, waitedMs: Math.round(waitedMs) });
    }
  }

  /** A transaction that cannot end in time would fail again with the same records. So the next one gets fewer. */
  #shrinkTransactions(taken: number, cause: { readonly operators?: string } = {}): void {
    const { settings, platform, commitLimit } = this.#options;
    commitLimit.records = Math.max(1, Math.floor(taken / 8));
    const fields = { ...cause, transactionTimeoutMs: settings.transactionTimeoutMs, records: commitLimit.records };
    platform.logger.warn('a transaction cannot end within producer.transactionTimeoutMs, and is retried with fewer records', fields);
  }

  /** After a commit: the output of the next transaction must take at most half of its time, or it could expire on a narrow link. */
  #fitTransactions(mayGrow: boolean): void {
    const { settings, commitLimit } = this.#options;
    const fitting = settings.transactionTimeoutMs / 2 / this.#output.flushMs;
    if (mayGrow || fitting < 1) commitLimit.records = Math.max(1, Math.ceil(this.#committing * Math.min(2, fitting)));
    this.#committing = 0;
  }

  #onProgress(): void {
    this.#consumer.wakeup();
    this.#wake?.();
  }

  /** Resolves when a task or the output may go on, or after this time. */
  #progress(timeoutMs: number): Promise<void> {
    return new Promise((resolve) => {
      const wake = (): void => {
        timer.cancel();
        resolve();
      };
      const timer = this.#options.platform.timers.schedule(Math.min(timeoutMs, LONGEST_POLL_MS), wake);
      this.#wake = wake;
    });
  }

  /** This time, or this share of what is left for a stop. */
  #leftMs(timeoutMs: number, share = 1): number {
    return Math.max(0, Math.floor(Math.min(timeoutMs, share * (this.#stopDeadlineMs - this.#options.platform.clock.monotonic()))));
  }

  #throwFailure(): void {
    const failure = this.#failure ?? this.#output.failure;
    if (failure !== null) throw failure;
  }

  /** The tasks must have no pending calls and no changes in caches. With exactly-once they must be all. */
  async #commit(tasks: readonly TaskInstance[]): Promise<void> {
    const { settings, platform } = this.#options;
    const { clock } = platform;
    const startMs = clock.monotonic();
    const isQuick = startMs - this.#committedAtMs < settings.transactionTimeoutMs / 4;
    const mayGrow = isQuick && this.#turns.isAtLimit;
    this.#committing = this.#turns.taken;
    this.#beginInterval();
    // If the records that an earlier worker has left do not come back, another instance has got them.
    if (!this.#hasProcessed && startMs - this.#createdAtMs >= STUCK_MS) this.#options.uncommitted.sinceMs = null;
    this.#hasProcessed ||= this.#offsets.haveMoved(tasks);
    if (!this.#hasProcessed) return;
    for (const { task, metrics } of tasks) {
      task.flush();
      metrics.countNodes();
      task.isCommitRequested = false;
    }
    let offsets = this.#offsets.uncommitted(tasks);
    // A task that began during the last commit has opened no transaction, and a commit without one fails in a rebalance.
    if (settings.isExactlyOnce) await this.#output.begin();
    if (offsets.length === 0 && tasks.length > 0 && this.#output.hasRecordsInTransaction)
      offsets = await this.#offsets.forFencing(tasks[0]!);
    // After a gap in the input, the offsets can be behind it.
    this.#throwFailure();
    if (!(await this.#commitOffsets(offsets))) return;
    this.#options.uncommitted.sinceMs = null;
    this.#fitTransactions(mayGrow);
    this.#hasProcessed = tasks.length < this.#tasks.running().length;
    this.#committedAtMs = clock.monotonic();
    await this.#offsets.onCommitted(tasks, offsets);
    this.#options.metrics.commitMs.record(clock.monotonic() - startMs);
    if (this.#committedAtMs - this.#purgedAtMs < PURGE_INTERVAL_MS) return;
    this.#purgedAtMs = this.#committedAtMs;
    await this.#offsets.purge(this.#tasks.running(), this.#admin);
  }

  /** Returns false if a rebalance leaves the offsets to the next commit. */
  async #commitOffsets(offsets: readonly OffsetToCommit[]): Promise<boolean> {
    const { settings, platform } = this.#options;
    const deadlineMs = platform.clock.monotonic() + this.#leftMs(CLOSE_TIMEOUT_MS);
    for (;;) {
      try {
        await this.#output.commit(this.#consumer, offsets);
        return true;
      } catch (error) {
        if (settings.isExactlyOnce || !(error instanceof KafkaError) || !rebalanceCodes.has(error.code)) throw error;
        if (!this.#isLeaving && error.code === ErrorCode.REBALANCE_IN_PROGRESS) return false;
        if (!this.#isLeaving || platform.clock.monotonic() >= deadlineMs) throw error;
      }
      // The last commit waits for the generation that is forming. The member has claimed its partitions in it, so no other one has them.
      await sleep(platform.timers, LONGEST_POLL_MS);
    }
  }

  #beginInterval(): void {
    this.#committedAtMs = this.#options.platform.clock.monotonic();
    this.#commitDueMs = null;
    this.#hasWarned = false;
    this.#turns.taken = 0;
  }

  async #onAssigned(partitions: readonly TopicPartition[]): Promise<void> {
    const { settings, partitionCounts } = this.#options;
    this.#consumer.pause(partitions);
    // Another instance has found a topic that matches a pattern. The next worker finds it too.
    if (partitions.some(({ topic }) => this.#tasks.isNewMatch(topic))) this.#isStopping = true;
    if (this.#isStopping) return;
    const known = partitions.filter(({ topic }) => this.#tasks.reads(topic));
    await resetOffsets(this.#surroundings, this.#consumer, this.#tasks.sources, known);
    this.#waitReason = reasonToWait(this.#layout, this.#plan, this.#consumer.assignment(), partitionCounts);
    const hasTakenOver = this.#waitReason === null;
    if (hasTakenOver && !this.#hasTakenOver) await this.#options.onTakeover();
    if (this.#isStopping) return;
    this.#hasTakenOver = hasTakenOver;
    if (this.#waitReason === null) this.#tasks.begin();
    await this.#tasks.changeStandbys(this.#waitReason === null ? this.#plan.standby : []);
    // A static member joins without a rebalance, so the leader has not seen what it announces.
    const mayBeInherited =
      !this.#hasAssignment && settings.groupProtocol === 'classic' && typeof settings.consumer.groupInstanceId === 'string';
    const member = { layout: this.#layout, server: settings.applicationServer, active: this.#tasks.active().map(({ id }) => id) };
    if (mayBeInherited && !isMadeFor(member, this.#plan))
      this.#consumer.enforceRebalance('a static member has another topology or address');
    this.#options.onWait(this.#waitReason);
    this.#reportState();
  }

  #fail(error: Error): void {
    this.#failure ??= error;
    this.#onProgress();
  }

  #groupOptions(): Partial<ConsumerOptions> {
    const layout = this.#layout;
    const { settings, platform } = this.#options;
    const onPlan = (plan: TaskPlan): void => {
      this.#plan = plan;
    };
    if (settings.groupProtocol === 'classic') {
      const instance = (): InstanceData => ({
        server: settings.applicationServer,
        states: [...this.#tasks.positions().keys()],
        isRunning: this.#hasAssignment && this.#waitReason === null,
      });
      return { partitionAssignors: [taskAssignor({ layout, standbyReplicas: settings.numStandbyReplicas, instance, onPlan })] };
    }
    const callbacks = { onPlan, positions: () => this.#tasks.positions(), onFailure: (error: Error) => this.#fail(error) };
    return { streamsGroup: new StreamsGroup({ ...this.#options, layout, logger: platform.logger, ...callbacks }) };
  }

  async #onRevoked(partitions: readonly TopicPartition[]): Promise<void> {
    const revoked = new Set(partitions.map(({ topic, partition }) => partitionKey(topic, partition)));
    const tasks = [...new Set(partitions.flatMap((place) => this.#tasks.taskOf(place) ?? []))];
    // A leader that has not found all topics of a pattern leaves a part of the task here: the next worker begins with that.
    if (tasks.some((task) => task.partitions.some(({ topic, partition }) => !revoked.has(partitionKey(topic, partition)))))
      this.#isStopping = true;
    if (tasks.length > 0 && this.#failure === null) await this.#release(tasks);
    else for (const task of tasks) await this.#tasks.remove(task, false);
  }

  /** Commits what these tasks can finish in time, and closes them. */
  async #release(leaving: readonly TaskInstance[]): Promise<void> {
    const { isExactlyOnce } = this.#options.settings;
    try {
      // One transaction has the output of all tasks.
      const involved = (): TaskInstance[] => this.#tasks.running().filter((task) => isExactlyOnce || leaving.includes(task));
      await this.#settle(involved, leaving);
      const unfinished = involved().filter((task) => !isSettled(task));
      if (unfinished.length > 0) {
        const operators = [...new Set(unfinished.flatMap(({ task }) => task.awaitedNodes))].join();
        this.#options.platform.logger.warn('promises have not settled in time, so their records will be processed again', { operators });
        this.#hasAbandoned = this.#isStopping;
        await this.#abandon(isExactlyOnce ? involved() : unfinished, leaving);
      }
      await this.#commit(this.#tasks.running().filter(isSettled));
    } catch (error) {
      this.#failure ??= error as Error;
      throw error;
    }
    for (const task of leaving) await this.#tasks.remove(task, true);
  }

  /** Lets the tasks finish their calls, for at most `stopTimeoutMs`, and empty their caches. Those that leave close their processors. */
  async #settle(involved: () => TaskInstance[], leaving: readonly TaskInstance[]): Promise<void> {
    const { settings, platform } = this.#options;
    const startMs = platform.clock.monotonic();
    for (;;) {
      this.#throwFailure();
      const tasks = involved();
      const deferring = tasks.find((one) => leaving.includes(one) && one.task.isIdle && one.task.hasDeferred);
      // The other half of the time for a stop is for the commit.
      const leftMs = startMs + Math.min(settings.stopTimeoutMs, (this.#stopDeadlineMs - startMs) / 2) - platform.clock.monotonic();
      const { permit } = this.#consumer;
      if (!permit.isHeld && (deferring !== undefined || !tasks.every(isSettled))) {
        if (permit.isLost || leftMs <= 0) throw new TasksLost('the group may have gone on without this instance');
        await this.#progress(leftMs);
        continue;
      }
      if (deferring !== undefined) {
        await this.#output.begin();
        this.#hasProcessed = true;
        deferring.task.runDeferred();
        continue;
      }
      const closing = tasks.find((one) => leaving.includes(one) && one.task.isSettled && one.task.hasUnclosedProcessors);
      if (closing !== undefined) {
        await this.#output.begin();
        this.#hasProcessed = true;
        closing.task.closeProcessor();
        continue;
      }
      if (tasks.every(isSettled)) return;
      // A slow close() must not cost the last commit.
      const slow = leftMs <= 0 ? tasks.find(({ task }) => task.isAwaitingClose) : undefined;
      if (slow !== undefined) {
        slow.task.stopAwaitingClose();
        await this.#progress(LONGEST_POLL_MS);
        continue;
      }
      if (leftMs <= 0 && tasks.some(({ task }) => task.awaitedNodes.length > 0)) return;
      if (!(await this.#work(tasks, 'flush'))) await this.#progress(leftMs > 0 ? leftMs : LONGEST_POLL_MS);
    }
  }

  /**
   * Drops what these tasks have done since their last commit. Those that stay begin again from there. Leaving the group for that would start
   * another rebalance, in which other instances would give up their calls too.
   */
  async #abandon(tasks: readonly TaskInstance[], leaving: readonly TaskInstance[]): Promise<void> {
    await this.#abortCalls(tasks);
    await this.#output.abort();
    if (this.#options.settings.isExactlyOnce) this.#hasProcessed = false;
    this.#beginInterval();
    for (const task of tasks) {
      await task.close(false);
      if (leaving.includes(task)) continue;
      this.#consumer.pause(task.partitions);
      this.#offsets.rewind(task);
      this.#tasks.activate(task.partitions);
      this.#reportState();
    }
  }

  async #abortCalls(tasks: readonly TaskInstance[]): Promise<void> {
    const { clock } = this.#options.platform;
    for (const { task } of tasks) task.abort();
    const endMs = clock.monotonic() + this.#leftMs(ABORT_WAIT_MS, 0.5);
    while (tasks.some(({ task }) => task.awaitedNodes.length > 0) && clock.monotonic() < endMs)
      await this.#progress(endMs - clock.monotonic());
  }

  #reportState(): void {
    this.#hasAssignment = true;
    this.#options.onState(this.#tasks.active().every(({ isRunning }) => isRunning) ? 'RUNNING' : 'REBALANCING');
  }
}

function isSettled({ task }: TaskInstance): boolean {
  return task.isSettled;
}
