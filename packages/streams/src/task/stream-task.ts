/**
 * Runs the nodes of a subtopology for one partition of its topics: processors, their state stores and the stream time. It knows neither brokers
 * nor clocks: records come in through `queues`, and go out through the collector. All its methods are synchronous. A node that returns a
 * promise, or that has much work for one record, leaves a pending call, which `step` continues. The task may only be committed while it has none.
 */
import { setMaxListeners } from 'node:events';
import { checkChoice, checkFunction } from '../arguments.js';
import { isPassing, type Retry } from '../failures/failed-record.js';
import type { Punctuation, PunctuationType, StreamRecord } from '../processor.js';
import { immediate, isDeclaredAsync } from '../promises.js';
import { writeNow } from '../serdes.js';
import { MemoryEntries } from '../state/entries.js';
import type { RowStore } from '../state/keyed-store.js';
import type { StoreCache } from '../state/record-cache.js';
import type { StateStore, StoreContext } from '../state/state-store.js';
import { ProgramError, StreamsError } from '../streams-error.js';
import { storesOf, type SinkNode, type TopologyNode } from '../topology/topology.js';
import { TaskTruncations, withoutOwnHeaders, type TaskHost } from '../truncation/task-truncations.js';
import { milliseconds, type Duration } from '../windows.js';
import { CallTrace } from './call-trace.js';
import { DroppedRecords } from './dropped-records.js';
import { noRecord, placeOf } from './frame.js';
import { HeldChange } from './held-change.js';
import { warnOfMistake } from './mistakes.js';
import { NodeRunner } from './node-runner.js';
import { OperatorTimes, revertible, type OperatorTime } from './operator-times.js';
import type { PendingCalls } from './pending-calls.js';
import { ProcessorLifeCycle } from './processor-life-cycle.js';
import { Punctuations } from './punctuations.js';
import { RecordQueues, type InputRecord, type RawRecord } from './record-queues.js';
import { limitsConcurrency, relateNodes, RunningNode } from './running-node.js';
import { repartitionSink, sinkProcessor } from './sink-processor.js';
import { SinkWriter } from './sink-writer.js';
import { Snapshot } from './snapshot.js';
import { StoreAccess } from './store-access.js';
import { StreamTime } from './stream-time.js';
import type { OutputRecord, TaskContext, TaskOptions, TaskProcessor } from './task-options.js';
import { TimeLimit } from './time-limit.js';
import { changelogName, topicName } from './topic-names.js';

export type * from './task-options.js';
export { changelogName, topicName };

/** Smaller values of stores are not measured, because that takes time. The producer still checks them. */
const MEASURED_BYTES = 1_000;
const SHOWN_KEY_BYTES = 100;

const SERIAL =
  'a processor with a store takes one record at a time, because a later async function can still fail: give it `concurrency` too if its keys are independent';

const STRAY_FORWARD =
  'it was called after its record was done, so a crash could lose the result. Return the promise from process(), and use context.schedule() instead of a timer';

/** Sends a change to its changelog, or returns a function that forwards a record. */
type OutOfTurn = () => (() => void) | undefined;

export class StreamTask {
  readonly stores: Map<string, StateStore> = new Map();
  readonly queues: RecordQueues;
  readonly times: OperatorTimes = new OperatorTimes();
  readonly timeLimit: TimeLimit;
  readonly truncations: TaskTruncations;
  readonly #options: TaskOptions;
  readonly #nodes = new Map<string, RunningNode>();
  readonly #sources = new Map<string, RunningNode>();
  readonly #dropped: DroppedRecords;
  readonly #streamTime = new Punctuations();
  readonly #systemTime = new Punctuations();
  readonly #deferred = new Map<() => void, () => void>();
  readonly #time: StreamTime;
  readonly #runner: NodeRunner;
  /** The last change of each store that went to its changelog. */
  readonly #logged = new Map<string, PromiseLike<{ readonly offset: number }>>();
  readonly #caches: { readonly store: string; readonly cache: StoreCache }[] = [];
  readonly #calls: PendingCalls;
  readonly #aborting = new AbortController();
  #waiters: (() => void)[] = [];
  /** What suppliers have written or forwarded, and what timers have written. It waits for the next turn, which has a transaction. */
  readonly #outOfTurn: OutOfTurn[] = [];
  readonly #processors: ProcessorLifeCycle;
  readonly #failedReads = new WeakMap<RawRecord, number>();
  /** The cache that has passed on a change since the last record or punctuator. */
  #flushing: StoreCache | null = null;
  #phase: 'starting' | 'running' | 'closing' = 'starting';
  #hasLostChanges = false;
  #isPunctuating = false;
  isCommitRequested = false;

  constructor(options: TaskOptions) {
    this.#options = options;
    const { applicationId, topology, nodes } = options;
    // Each call in progress can listen to it.
    setMaxListeners(0, this.#aborting.signal);
    for (const node of nodes) this.#link(node);
    const sources = nodes.filter((node) => node.kind === 'source');
    const topics = sources.flatMap((source) => source.topics.map((topic) => [topicName(topology, applicationId, topic), source] as const));
    const onProgress = (): void => this.#onProgress();
    const clock = options.timeLimit === undefined ? null : options.systemTimeMs;
    this.timeLimit = new TimeLimit(clock, options.timeLimit === 'watermark', options.passesWatermark);
    this.queues = new RecordQueues(new Map(topics), {
      onDropped: options.requireCompleteRecords === true ? null : () => options.onDropped?.(),
      retry: this.#retry,
      timeLimit: this.timeLimit,
      onProgress,
    });
    this.#time = new StreamTime(this.queues);
    this.#runner = new NodeRunner(options, this.#time, this.#aborting.signal, onProgress);
    this.#dropped = new DroppedRecords(options, this.#runner);
    this.#calls = this.#runner.calls;
    this.truncations = new TaskTruncations(topology, new Map(topics), this.#runner.cursor, this.#truncationHost());
    this.#processors = new ProcessorLifeCycle(options, this.#runner, this.#aborting.signal);
    for (const name of storesOf(nodes)) {
      const builder = topology.stores.get(name)!;
      const context = this.#storeContext(name);
      this.stores.set(name, options.details?.buildStore(builder, context) ?? builder.build(context));
    }
  }

  /** The times that are committed with the offsets: those of `TaskContext.closedMs` and `committedTime`. Fill it before `start`. */
  get closedMs(): Map<string, number> {
    return this.times.entries;
  }

  /** Makes the processors. Call it when the stores are restored. */
  start(): void {
    const { observe, topology } = this.#options;
    const nodes = [...this.#nodes.values()];
    for (const running of nodes) {
      const node = running.definition!;
      running.observer = observe?.(node, running.children.length > 0);
      if (node.kind === 'sink') running.processor = this.#sinkProcessor(node, running);
      if (node.kind === 'processor') running.processor = immediate(`the supplier of ${node.name}`, node.supplier(this.#contextOf(running)));
      const process = (running.processor as { process?: unknown } | undefined)?.process;
      checkFunction(`process() of what the supplier of ${node.name} returned`, process);
      const { processor } = running;
      this.#processors.onStarted(running);
      running.isAsync ||= processor.callsAsyncFunction ?? isDeclaredAsync(process);
      running.reusesValues ||= processor.reusesValues === true;
      const tracesWrites = this.#runner.rollback !== null && running.isAsync && running.stores.size > 0;
      if ((running.isConcurrent || tracesWrites) && processor.usesContinuations !== true) running.trace = new CallTrace(running);
    }
    relateNodes(nodes, topology);
    // Such a processor can rely on the work being done when its `forward` returns.
    if (nodes.some((node) => node.sharesStoresWithFollowers)) this.#runner.stepsAtOnce = Infinity;
    if (this.#runner.rollback !== null)
      for (const { name } of nodes.filter(limitsConcurrency)) warnOfMistake(this.#options, name, 'MLR_SERIAL_PROCESSOR', SERIAL);
    this.#phase = 'running';
  }

  /** Whether all records that were taken are processed to their end. */
  get isIdle(): boolean {
    return this.#runner.isIdle && this.#outOfTurn.length === 0;
  }

  /** Whether the collector has got all results and all changes of the stores. Only then may offsets be committed or stores be saved. */
  get isSettled(): boolean {
    return this.isIdle && !this.hasCachedChanges && !this.#hasLostChanges && !this.timeLimit.isAdvancing;
  }

  /** The names of the nodes whose promises have not settled. */
  get awaitedNodes(): string[] {
    return [...this.#calls.busy].flatMap(({ name, running }) => (running > 0 ? [name] : []));
  }

  /** Whether a node is declared as async, or waits for a promise. */
  get hasAsyncCalls(): boolean {
    return [...this.#nodes.values()].some(({ isAsync }) => isAsync) || this.awaitedNodes.length > 0;
  }

  /** Whether `process` may be called. A punctuator runs after all earlier records, and before all later ones. */
  get canTake(): boolean {
    if (this.queues.isReading || this.truncations.isWaiting) return false;
    if (this.isIdle) return true;
    return !this.#isPunctuating && !this.#runner.isFull && !this.#isPunctuationDueAt(this.#time.highestMs);
  }

  get isAborted(): boolean {
    return this.#aborting.signal.aborted;
  }

  get canStep(): boolean {
    return this.#outOfTurn.length > 0 || this.#runner.canStep;
  }

  /** Continues one pending call. Returns false if all wait. @throws StreamsError */
  step(): boolean {
    return !this.isIdle && !this.isAborted && (this.#catchUp() || this.#runner.step());
  }

  /** Resolves when a promise of the task has settled, or after `abort`. */
  progress(): Promise<void> {
    return new Promise((resolve) => this.#waiters.push(resolve));
  }

  /** Processes the next record, as far as that needs no waiting. Returns null if there is none, or a cache came first. @throws StreamsError */
  process(): InputRecord | null {
    this.#catchUp();
    const input = this.queues.peek();
    if (input === null || this.#flushBefore(input.raw.topic)) return null;
    const source = this.#sources.get(input.raw.topic)!;
    this.#isPunctuating = false;
    this.#flushing = null;
    if (this.truncations.concerns(input) && this.#stepTruncation(input)) return input;
    if (input.failure !== null) this.#onUnreadable(source, input);
    else this.#runner.process(source, withoutOwnHeaders(this.queues.take()!));
    return input;
  }

  get isPunctuationDue(): boolean {
    return this.#isPunctuationDueAt(this.queues.streamTimeMs);
  }

  #isPunctuationDueAt(streamTimeMs: number): boolean {
    const stream = this.#streamTime.next;
    const system = this.#systemTime.next;
    return (
      (stream !== null && stream <= this.timeLimit.limited(streamTimeMs)) || (system !== null && system <= this.#options.systemTimeMs())
    );
  }

  /** Returns true if a punctuator was called. With pending calls, none is. */
  punctuateStreamTime(): boolean {
    const timeMs = this.timeLimit.limited(this.queues.streamTimeMs);
    return this.isIdle && this.#phase === 'running' && timeMs >= 0 && this.#streamTime.run(timeMs);
  }

  punctuateSystemTime(): boolean {
    return this.isIdle && this.#systemTime.run(this.#options.systemTimeMs());
  }

  /** When `punctuateSystemTime` has something to do. */
  get nextSystemPunctuation(): number | null {
    return this.#systemTime.next;
  }

  get hasDeferred(): boolean {
    return this.#deferred.size > 0;
  }

  /** Does at once what processors have put off, before the task stops. */
  runDeferred(): void {
    for (const run of [...this.#deferred.values()]) run();
  }

  get hasCachedChanges(): boolean {
    return this.#caches.some(({ cache }) => cache.hasChanges);
  }

  /** Whether `flushOne` may be called. A cache waits for the calls that can still change it, or it would pass on more changes. */
  get canFlush(): boolean {
    const next = this.#caches.find(({ cache }) => cache.hasChanges);
    if (next === undefined) return this.isIdle && this.timeLimit.isAdvancing;
    return this.isIdle || (next.cache === this.#flushing && !this.#runner.isFull);
  }

  /** Passes on the oldest change in a cache. When all are empty, a new watermark takes its next step. @throws StreamsError */
  flushOne(): void {
    const next = this.#caches.find((one) => one.cache.hasChanges);
    if (next === undefined) return this.timeLimit.step();
    const { store, cache } = next;
    this.#flushing = cache;
    this.#runner.run(`changes of store ${store}`, () => cache.flush(1));
  }

  /** Call it before each commit. Processors get what the caches hold back. If that leaves pending calls, finish them and call it again. @throws StreamsError */
  flush(): void {
    this.#flushing = null;
    for (const store of this.stores.values()) if (this.isIdle) this.#runner.run(`changes of store ${store.name}`, () => store.flush?.());
  }

  /** The ends of the changelogs after all changes since the last call. Call it when they are written. */
  async changelogOffsets(): Promise<[store: string, offset: number][]> {
    const logged = [...this.#logged];
    this.#logged.clear();
    const ends = await Promise.all(logged.map(async ([store, sent]): Promise<[string, number]> => [store, (await sent).offset + 1]));
    // After a retry, the broker may not have returned the offset.
    return ends.filter(([, offset]) => offset > 0);
  }

  /** Gives up the pending calls. Whatever they still do is written nowhere, because it would be part of a later transaction. */
  abort(): void {
    this.#aborting.abort(new StreamsError(`task ${this.#options.taskId} has stopped`));
    this.#onProgress();
  }

  get hasUnclosedProcessors(): boolean {
    return this.#processors.hasUnclosed;
  }

  /** Closes one processor, in a turn before the last commit. Its error waits for `close`. */
  closeProcessor(): void {
    this.#closeNext(true);
  }

  get isAwaitingClose(): boolean {
    return this.#processors.stopAwaiting !== null;
  }

  /** Lets the last commit go ahead without the promise of a processor's `close`. */
  stopAwaitingClose(): void {
    this.#processors.stopAwaiting?.();
  }

  /** @throws the first error of a processor's `close` */
  close(): void {
    // No commit follows, so what the remaining processors write must not become part of another task's transaction.
    if (this.#options.hasTurns === true) this.abort();
    while (this.hasUnclosedProcessors) this.#closeNext(false);
    this.#runner.applyJournal(Infinity);
    this.abort();
    this.#hasLostChanges ||= this.hasCachedChanges;
    for (const { cache } of this.#caches) cache.close();
    for (const { trace } of this.#nodes.values()) trace?.close();
    if (this.#processors.failure !== null) throw this.#processors.failure;
  }

  readonly #retry: Retry = (error, attempts) =>
    isPassing(error) && !this.isAborted ? (this.#options.backOff?.(error, attempts, this.#aborting.signal) ?? null) : null;

  /** Passes on one change that must come before the records of this topic. Returns false if there is none. */
  #flushBefore(topic: string): boolean {
    const stores = this.#options.flushedStores?.get(topic);
    if (stores === undefined) return false;
    const next = this.#caches.find(({ store, cache }) => cache.hasChanges && stores.includes(store));
    if (next !== undefined) this.#runner.run(`changes of store ${next.store}`, () => next.cache.flush(1));
    return next !== undefined;
  }

  #onUnreadable(source: RunningNode, input: InputRecord): void {
    const attempts = (this.#failedReads.get(input.raw) ?? 0) + 1;
    this.#failedReads.set(input.raw, attempts);
    let wait: Promise<void> | null = null;
    try {
      wait = this.#runner.onUnreadable(source, input, attempts);
    } finally {
      if (wait === null) this.queues.take();
      else this.queues.readAgain(wait);
    }
    this.#runner.applyJournal();
  }

  /** Returns false if the record can be processed. A truncate event stays in its queue until its last step, or until one fails. */
  #stepTruncation(input: InputRecord): boolean {
    let outcome: ReturnType<TaskTruncations['step']> = 'done';
    try {
      outcome = this.truncations.step(input);
    } finally {
      if (outcome === 'done') this.queues.take();
    }
    return outcome !== 'no event';
  }

  #truncationHost(): TaskHost {
    const { layoutOf, readAgain, partition } = this.#options;
    return {
      layoutOf,
      readAgain,
      isIdle: () => this.isIdle,
      // Only the stores of tables are asked for.
      storeOf: (name) => this.stores.get(name) as RowStore,
      process: (input) => this.#runner.process(this.#sources.get(input.raw.topic)!, withoutOwnHeaders(input)),
      deleteRow: (name, { topic, offset, timestamp }, work) => {
        const node = this.#nodes.get(name)!;
        const remove = (key: unknown): void => void node.processor.process({ key, value: null, timestamp, headers: [] });
        // A join by foreign key sends its response to the partition in the metadata.
        this.#runner.punctuate(node, timestamp, () => work(remove), { topic, partition, offset });
      },
      requestCommit: () => {
        this.isCommitRequested = true;
      },
      onProgress: () => this.#onProgress(),
    };
  }

  #closeNext(awaits: boolean): void {
    this.#phase = 'closing';
    this.#catchUp();
    this.#processors.closeNext(awaits);
  }

  #onProgress(): void {
    this.#options.onProgress?.();
    if (this.#waiters.length === 0) return;
    const waiters = this.#waiters;
    this.#waiters = [];
    for (const resume of waiters) resume();
  }

  /** Does what has waited for a turn. Returns false if nothing has. */
  #catchUp(): boolean {
    if (this.#outOfTurn.length === 0 || this.isAborted) return false;
    // Changes come first, and in their order, so that those which the records cause cannot overtake them.
    const records = this.#outOfTurn.splice(0).flatMap((work) => work() ?? []);
    for (const forward of records) forward();
    return true;
  }

  /** While a call is pending, the transaction is open and no commit begins. */
  get #isOutOfTurn(): boolean {
    return this.#options.hasTurns === true && (this.#outOfTurn.length > 0 || (!this.#runner.cursor.isInside && this.#calls.isIdle));
  }

  #inNextTurn(work: OutOfTurn): void {
    if (!this.isAborted && this.#outOfTurn.push(work) === 1) this.#onProgress();
  }

  #link(node: TopologyNode): void {
    const { topology, applicationId } = this.#options;
    const running = new RunningNode(node.name, node);
    this.#nodes.set(node.name, running);
    if (node.kind === 'source') for (const topic of node.topics) this.#sources.set(topicName(topology, applicationId, topic), running);
    else for (const parent of node.parents) running.parents.push(this.#nodes.get(parent)!);
    for (const parent of running.parents) parent.children.push(running);
  }

  #storeContext(name: string): StoreContext {
    const { applicationId, topology, partition, cache, openEntries, details } = this.#options;
    const changelogTopic = changelogName(topology, applicationId, name);
    const isLogged = topology.stores.get(name)!.logging;
    const users = [...this.#nodes.values()].filter(({ stores }) => stores.has(name));
    const access = new StoreAccess(name, users, this.#runner);
    const send = (record: OutputRecord): undefined => {
      if (record.value !== null && record.value.length > MEASURED_BYTES) this.#checkSize(name, record);
      const held = this.#runner.heldChanges.get(name);
      if (held === undefined) this.#sendChange(name, record);
      else held.hold(record);
      // Only work inside the task is followed by a release.
      if (!this.#runner.cursor.isInside) held?.release();
    };
    return {
      changelogTopic,
      cache,
      isUncached: this.#options.uncachedStores?.has(name),
      timeLimit: this.#options.timeLimit === undefined ? undefined : this.timeLimit,
      get journal() {
        return access.journal;
      },
      get record() {
        return access.record;
      },
      set record(record) {
        access.record = record;
      },
      onCache: (own) => {
        this.#caches.push({ store: name, cache: own });
        details?.onCache(name, own);
      },
      beforeWrite: (timestamp) => {
        if (this.#options.failures === null) return;
        this.#checkTime(name, timestamp ?? access.record.timestamp);
        access.onWrite();
      },
      entries: () => openEntries?.(name) ?? new MemoryEntries(),
      log: (key, value, timestamp, headers = []) => {
        // The stores of an application only show their writes here.
        if (this.#options.failures !== null) access.onWrite();
        if (!isLogged) return;
        const record = { topic: changelogTopic, partition, key, value, timestamp, headers };
        if (this.isAborted) this.#hasLostChanges = true;
        else if (this.#isOutOfTurn) this.#inNextTurn(() => send(record));
        else send(record);
      },
    };
  }

  #sendChange(store: string, record: OutputRecord): void {
    const { collector, openEntries } = this.#options;
    this.#hasLostChanges ||= this.isAborted;
    const sent = this.isAborted ? null : collector.send(record);
    if (openEntries !== null && sent !== null) this.#logged.set(store, sent);
  }

  /** The store has the entry already, so the task stops even if a processor catches the error. */
  #checkSize(store: string, record: OutputRecord): void {
    const cause = this.#options.collector.sizeError?.(record) ?? null;
    if (cause === null) return;
    const { cursor } = this.#runner;
    const key = JSON.stringify(Buffer.from(record.key!.subarray(0, SHOWN_KEY_BYTES)).toString());
    const remedy = "Keep less for one key, or raise that option and the topic's max.message.bytes";
    const error = new ProgramError(`the value of key ${key} in store ${store} is too large: ${cause.message}. ${remedy}`, { cause });
    const { metadata } = cursor.frame.record;
    this.#hasLostChanges = true;
    throw cursor.stop(metadata === null ? `changes of store ${store}` : placeOf(metadata), error);
  }

  /** @throws KafkaError if the changelog of the store would reject this time */
  #checkTime(store: string, timestamp: number): void {
    const { topology, applicationId, collector } = this.#options;
    if (topology.stores.get(store)!.logging) collector.checkTime?.(changelogName(topology, applicationId, store), timestamp);
  }

  #contextOf(node: RunningNode): TaskContext {
    const { applicationId, taskId, topology, systemTimeMs, emitIntervalMs, globalStores, failures } = this.#options;
    const runner = this.#runner;
    const { cursor, rollback } = runner;
    const streamTimeMs = (): number => this.#time.of(runner.frameOf(node).taken);
    const { closedMs, stores: own } = this;
    const { stores } = node;
    const change: TaskContext['change'] = (store, preview) => {
      cursor.effects++;
      if (rollback === null) preview();
      else rollback.write({ preview }, store);
    };
    const timeOf = (store: string, time: OperatorTime): OperatorTime =>
      rollback === null ? time : revertible(time, (preview) => (cursor.isInside ? change(store, preview) : void preview()));
    return {
      applicationId,
      taskId,
      closedMs,
      emitIntervalMs,
      task: this,
      signal: this.#aborting.signal,
      get recordContext() {
        return cursor.frame.record;
      },
      set recordContext(context) {
        cursor.frame.record = context;
      },
      get recordMetadata() {
        return runner.frameOf(node).record.metadata;
      },
      get streamTimeMs() {
        return streamTimeMs();
      },
      get systemTimeMs() {
        return systemTimeMs();
      },
      forward: (record, child) => {
        if (cursor.isInside || runner.awaitedCall(node) !== null) runner.forward(node, record, child);
        else this.#forwardOutside(node, record, child);
      },
      getStateStore<Store>(name: string): Store {
        const store = stores.has(name) ? own.get(name) : globalStores.get(name);
        if (store === undefined)
          throw new ProgramError(
            `Processor ${node.name} has no access to StateStore ${name}, because they are not connected: pass the name of the store to process(), or call connectProcessorAndStateStores()`,
          );
        // The caller names the type, as the store's builder has it.
        return store as Store;
      },
      schedule: (interval, type, punctuator) => this.#schedule(node, interval, type, punctuator),
      commit: () => {
        this.isCommitRequested = true;
      },
      incomplete: (missing, isOnPurpose = missing === 'value' || cursor.frame.isNullKeyChosen) =>
        this.#dropped.incomplete(node.name, missing, isOnPurpose),
      truncations: this.truncations.of(node.name),
      warn: (code, message, oncePer) => warnOfMistake(this.#options, node.name, code, message, oncePer),
      late: (record, window, graceMs) => this.#dropped.late(node, { ...record, window, streamTimeMs: streamTimeMs() }, graceMs),
      logAfterForward: (store) => {
        if (this.#options.isExactlyOnce !== true)
          runner.heldChanges.set(store, new HeldChange((record) => this.#sendChange(store, record)));
      },
      defer: (work) => {
        if (cursor.frame.unit === null) this.#defer(node, work);
        else if (!this.#deferred.has(work)) rollback!.write({ apply: () => this.#defer(node, work) });
      },
      committedTime: (store, kind) => timeOf(store, this.times.open(store, kind)),
      limitTime: (follower) =>
        follower === undefined
          ? this.timeLimit
          : this.timeLimit.follow(
              { ...follower, emit: () => this.#punctuate(node, systemTimeMs(), () => follower.emit()) },
              this.#options.mixedNodes?.has(node.name) === true,
            ),
      localTime: (store, ms) => timeOf(store, { ms }),
      change,
      get isDetached() {
        return cursor.frame.isDetached || cursor.frame.unit?.state !== 'tentative';
      },
      borrowStore<Store>(name: string): Store {
        stores.add(name);
        return this.getStateStore<Store>(name);
      },
      canSkip: failures !== null,
      checkTime: (store) => this.#checkTime(store, cursor.frame.record.timestamp),
      bytesOf: (store, key, value) => {
        const serdes = topology.stores.get(store)!;
        const topic = changelogName(topology, applicationId, store);
        return { key: writeNow(serdes.key!, topic, key), value: value === null ? null : writeNow(serdes.value!, topic, value) };
      },
      detach: (recordContext, work) => runner.detach(node, recordContext, work),
      keep: (value) => runner.keep(value),
      cache: this.#options.cache,
      get passing() {
        return cursor.frame.passing;
      },
      forwardChange: (passing, record) => cursor.within({ ...cursor.frame, passing }, () => runner.forward(node, record)),
      inTurn: (work) => (cursor.isInside ? work() : this.#runOutside(node, work)),
    };
  }

  /** The record comes from a supplier, from `close`, or from a cache that a query or an async processor has filled. */
  #forwardOutside(node: RunningNode, record: StreamRecord, child: string | undefined): void {
    // The task fails in its next turn, because nothing would catch an error in a timer.
    if (this.#runner.cursor.frame.record === noRecord && this.#phase === 'running' && !this.isAborted)
      return this.#runOutside(node, () => {
        throw new ProgramError(STRAY_FORWARD);
      });
    const kept = this.#runsAtOnce ? record : new Snapshot(record).keep(record);
    this.#runOutside(node, () => this.#runner.forward(node, kept, child));
  }

  #runOutside(node: RunningNode, work: () => void): void {
    const { record } = this.#runner.cursor.frame;
    const run = (): void => this.#runner.run(`forward() of ${node.name}`, work, record);
    if (this.#runsAtOnce) run();
    else this.#inNextTurn(() => run);
  }

  get #runsAtOnce(): boolean {
    return this.#phase !== 'starting' && this.#options.hasTurns !== true;
  }

  #schedule(node: RunningNode, interval: Duration, type: PunctuationType, punctuator: (timestamp: number) => unknown): Punctuation {
    const intervalMs = milliseconds('interval', interval);
    if (intervalMs < 1) throw new RangeError(`interval=${interval}: expected at least 1 ms`);
    checkChoice('schedule(): type', type, ['stream-time', 'wall-clock-time']);
    checkFunction('schedule(): the punctuator', punctuator);
    const { punctuate = (work) => work() } = this.#options;
    const call = (timestamp: number): void => punctuate(() => this.#punctuate(node, timestamp, () => punctuator(timestamp)));
    if (type === 'wall-clock-time') return this.#systemTime.schedule(this.#options.systemTimeMs() + intervalMs, intervalMs, call);
    // The previous owner of the task has made the calls up to the committed time.
    const timeMs = this.timeLimit.limited(this.queues.streamTimeMs);
    const firstMs = this.#phase === 'starting' ? (Math.floor(timeMs / intervalMs) + 1) * intervalMs : 0;
    return this.#streamTime.schedule(firstMs, intervalMs, call);
  }

  #defer(node: RunningNode, work: () => unknown): void {
    if (this.#deferred.has(work)) return;
    const { systemTimeMs, emitIntervalMs } = this.#options;
    const run = (): void => {
      once.cancel();
      this.#deferred.delete(work);
      this.#punctuate(node, systemTimeMs(), work);
    };
    const once = this.#systemTime.schedule(systemTimeMs() + emitIntervalMs, emitIntervalMs, run);
    this.#deferred.set(work, run);
  }

  #punctuate(node: RunningNode, timestamp: number, work: () => unknown): void {
    this.#isPunctuating = true;
    this.#flushing = null;
    this.#runner.punctuate(node, timestamp, work);
  }

  #sinkProcessor(sink: SinkNode, node: RunningNode): TaskProcessor {
    const { topology, applicationId, collector, failures } = this.#options;
    const writer = new SinkWriter(sink, {
      nameOnBrokers: (topic) => topicName(topology, applicationId, topic),
      isInternal: typeof sink.topic === 'string' && topology.internalTopics.has(sink.topic),
      collector,
      retry: this.#retry,
      keep: (record) => this.#runner.keep(record),
    });
    const processor = sinkProcessor(node, writer, this.#runner, this.#options, this.#aborting.signal);
    if (failures === null || typeof sink.topic !== 'string' || !topology.internalTopics.has(sink.topic)) return processor;
    const topic = topicName(topology, applicationId, sink.topic);
    return repartitionSink(this.#contextOf(node), processor, (change) => writeNow(sink.value, topic, change));
  }
}
