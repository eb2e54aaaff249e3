/**
 * Runs the nodes of a subtopology for one partition of its topics: processors, their state stores and the stream time. It knows neither brokers
 * nor clocks: records come in through `queues`, and go out through the collector. All its methods are synchronous. A node that returns a
 * promise leaves a pending call, which `step` continues. The task may only be committed while it has none.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import { setMaxListeners } from 'node:events';
import { isPromise } from '@millrace/config/internal/options';
import { checkChoice, checkFunction } from '../arguments.js';
import type { Punctuation, PunctuationType, RecordContext, StreamRecord } from '../processor.js';
import { Continuation, immediate, UnexpectedPromise } from '../promises.js';
import { MemoryEntries } from '../state/entries.js';
import type { StoreCache } from '../state/record-cache.js';
import type { StateStore, StoreContext } from '../state/state-store.js';
import { StreamsError, TasksLost } from '../streams-error.js';
import type { SinkNode, Topology, TopologyNode } from '../topology/topology.js';
import { milliseconds, type Duration } from '../windows.js';
import { errorOf, isDenied, isPassing, type FailedRecord, type LateRecord, type Retry } from './failed-record.js';
import { completed, isComplete } from './forwarded-record.js';
import { nodesBefore } from './node-order.js';
import { NodeCalls, PendingCalls, type Call, type Origin } from './pending-calls.js';
import { Punctuations } from './punctuations.js';
import { RecordQueues, type InputRecord } from './record-queues.js';
import { SinkWriter, type Written } from './sink-writer.js';
import type { NodeObserver, OutputRecord, TaskContext, TaskOptions, TaskProcessor } from './task-options.js';

export type * from './task-options.js';

/** A failure after which nobody wants to go on. */
class FinalFailure extends Error {
  override readonly cause: Error;

  constructor(cause: Error) {
    super(cause.message);
    this.cause = cause;
  }
}

class RunningNode extends NodeCalls {
  readonly phase: FailedRecord['phase'];
  /** Whether it has the option `concurrency`. Then even a call that returns at once must wait for its turn. */
  readonly isConcurrent: boolean;
  readonly children: RunningNode[] = [];
  processor: TaskProcessor = { process: () => {} };
  observer: NodeObserver | undefined = undefined;
  /** Finds the call of a concurrent processor after an `await`. */
  trace: AsyncLocalStorage<Call> | null = null;
  before: ReadonlySet<string> | null = null;
  hasStrayRecords = false;

  constructor(name: string, kind: TopologyNode['kind'], concurrency = 1) {
    super(name, kind === 'sink' ? SINK_CONCURRENCY : concurrency);
    this.phase = kind === 'sink' ? 'production' : 'processing';
    this.isConcurrent = concurrency > 1;
  }
}

/** Serializers with rules return a promise for each record. */
const SINK_CONCURRENCY = 128;

/** The key of all punctuators of a node, which run one after the other. */
const punctuators = Symbol('punctuators');

const nothing: RecordContext = { timestamp: -1, headers: [], metadata: null };

export class StreamTask {
  readonly stores: Map<string, StateStore> = new Map();
  readonly queues: RecordQueues;
  /** See `TaskContext`. It belongs to the committed offsets. */
  readonly closedMs: Map<string, number> = new Map();
  readonly #options: TaskOptions;
  readonly #nodes = new Map<string, RunningNode>();
  readonly #sources = new Map<string, RunningNode>();
  readonly #late = new RunningNode('onLateRecord', 'processor');
  readonly #streamTime = new Punctuations();
  readonly #systemTime = new Punctuations();
  readonly #deferred = new Map<() => void, () => void>();
  readonly #current: { record: RecordContext } = { record: nothing };
  /** The last change of each store that went to its changelog. */
  readonly #logged = new Map<string, PromiseLike<{ readonly offset: number }>>();
  readonly #caches: { readonly store: string; readonly cache: StoreCache }[] = [];
  readonly #calls: PendingCalls;
  readonly #aborting = new AbortController();
  #waiters: (() => void)[] = [];
  /** The record that is being processed. */
  #input: InputRecord | null = null;
  /** The pending call that is being continued, and its node. */
  #call: Call | null = null;
  #callNode: NodeCalls | null = null;
  /** False while a processor runs after an `await`. */
  #isInside = false;
  #isPunctuating = false;
  #isAborted = false;
  isCommitRequested = false;

  constructor(options: TaskOptions) {
    this.#options = options;
    const { applicationId, topology, nodes, warn, taskId } = options;
    // Each call in progress can listen to it.
    setMaxListeners(0, this.#aborting.signal);
    for (const node of nodes) this.#link(node);
    const stores = new Set(nodes.flatMap((node) => (node.kind === 'processor' ? [...node.stores] : [])));
    for (const name of stores) {
      const [builder, context] = [topology.stores.get(name)!, this.#storeContext(name)];
      this.stores.set(name, options.details?.buildStore(builder, context) ?? builder.build(context));
    }
    const sources = nodes.filter((node) => node.kind === 'source');
    const topics = sources.flatMap((source) => source.topics.map((topic) => [topicName(topology, applicationId, topic), source] as const));
    const onProgress = (): void => this.#onProgress();
    this.queues = new RecordQueues(new Map(topics), {
      drop: ({ topic, partition, offset }, timestamp) =>
        warn('skipped a record with a negative timestamp', { taskId, topic, partition, offset, timestamp }),
      retry: this.#retry,
      onProgress,
    });
    // Only this class adds nodes to the calls.
    this.#calls = new PendingCalls({
      enter: (node, call, work) => this.#enter(node as RunningNode, call, work),
      precedes: (earlier, later) => ((later as RunningNode).before ??= nodesBefore(nodes, later.name)).has(earlier.name),
      onProgress,
    });
  }

  /** Makes the processors. Call it when the stores are restored. */
  start(): void {
    for (const node of this.#options.nodes) {
      const running = this.#nodes.get(node.name)!;
      running.observer = this.#options.observe?.(node, running.children.length > 0);
      if (node.kind === 'sink') running.processor = this.#sinkProcessor(node, running);
      if (node.kind !== 'processor') continue;
      running.processor = immediate(`the supplier of ${node.name}`, node.supplier(this.#contextOf(running, node.stores)));
      checkFunction(
        `process() of what the supplier of ${node.name} returned`,
        (running.processor as { process?: unknown } | undefined)?.process,
      );
      if (running.isConcurrent && running.processor.usesContinuations !== true) running.trace = new AsyncLocalStorage();
    }
    this.#late.processor = { process: (record) => this.#options.onLate?.(record as LateRecord) };
  }

  /** Whether all records that were taken are processed to their end. */
  get isIdle(): boolean {
    return this.#calls.busy.size === 0;
  }

  /** The names of the nodes whose promises have not settled. */
  get awaitedNodes(): string[] {
    return [...this.#calls.busy].flatMap(({ name, running }) => (running > 0 ? [name] : []));
  }

  /** Whether `process` may be called. A punctuator runs after all earlier records, and before all later ones. */
  get canTake(): boolean {
    if (this.queues.isReading) return false;
    if (this.isIdle) return true;
    return !this.#isPunctuating && !this.#calls.isFull && !this.isPunctuationDue;
  }

  get isAborted(): boolean {
    return this.#isAborted;
  }

  get canStep(): boolean {
    return this.#calls.canStep;
  }

  /** Continues one pending call. Returns false if all wait. @throws StreamsError */
  step(): boolean {
    return !this.isIdle && !this.#isAborted && this.#calls.step();
  }

  /** Resolves when a promise of the task has settled, or after `abort`. */
  progress(): Promise<void> {
    return new Promise((resolve) => this.#waiters.push(resolve));
  }

  /** Processes the next record, as far as that needs no waiting. Returns null if there is none. @throws StreamsError */
  process(): InputRecord | null {
    const input = this.queues.take();
    if (input === null) return null;
    const { raw, key, value, timestamp, headers, failure } = input;
    const { topic, partition, offset } = raw;
    const source = this.#sources.get(topic)!;
    this.#current.record = { timestamp: failure === null ? timestamp : raw.timestamp, headers, metadata: { topic, partition, offset } };
    this.#input = input;
    this.#isInside = true;
    this.#isPunctuating = false;
    try {
      if (failure !== null) this.#skip(failure.phase === 'deserialization' ? null : source.name, failure.phase, failure.error);
      else {
        this.#options.details?.onLateness(this.queues.streamTimeMs - timestamp);
        source.observer?.received(timestamp);
        this.#forward(source, { key, value, timestamp, headers });
      }
    } catch (error) {
      throw this.#failure(`topic ${topic}, partition ${partition}, offset ${offset}`, error);
    } finally {
      this.#leave();
    }
    return input;
  }

  get isPunctuationDue(): boolean {
    const [stream, system] = [this.#streamTime.next, this.#systemTime.next];
    return (stream !== null && stream <= this.queues.streamTimeMs) || (system !== null && system <= this.#options.systemTimeMs());
  }

  /** Returns true if a punctuator was called. With pending calls, none is. */
  punctuateStreamTime(): boolean {
    return this.isIdle && this.queues.streamTimeMs >= 0 && this.#streamTime.run(this.queues.streamTimeMs);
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

  /** Whether `flushOne` may be called. */
  get canFlush(): boolean {
    return this.hasCachedChanges && !this.#calls.isFull;
  }

  /** Passes on the oldest change in a cache. @throws StreamsError */
  flushOne(): void {
    const { store, cache } = this.#caches.find((one) => one.cache.hasChanges)!;
    this.#flushing(store, () => cache.flush(1));
  }

  /** Call it before each commit. Processors get what the caches hold back, which can leave pending calls. @throws StreamsError */
  flush(): void {
    for (const store of this.stores.values()) this.#flushing(store.name, () => store.flush?.());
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
    this.#isAborted = true;
    this.#aborting.abort(new StreamsError(`task ${this.#options.taskId} has stopped`));
    this.#onProgress();
  }

  close(): void {
    try {
      for (const { name, processor } of this.#nodes.values()) {
        const closed: unknown = processor.close?.();
        const { onMistake } = this.#options;
        // An unhandled rejection would end the process in the middle of a rebalance.
        if (isPromise(closed) && onMistake !== undefined)
          closed.then(undefined, (error: unknown) =>
            onMistake('close() of a processor has failed', { processor: name, error: errorOf(error).message }),
          );
      }
    } finally {
      this.abort();
      for (const { cache } of this.#caches) cache.close();
      for (const { trace } of this.#nodes.values()) trace?.disable();
    }
  }

  readonly #retry: Retry = (error, attempts) =>
    isPassing(error) && !this.#isAborted ? (this.#options.backOff?.(error, attempts, this.#aborting.signal) ?? null) : null;

  #onProgress(): void {
    this.#options.onProgress?.();
    if (this.#waiters.length === 0) return;
    const waiters = this.#waiters;
    this.#waiters = [];
    for (const resume of waiters) resume();
  }

  #flushing(store: string, flush: () => void): void {
    this.#isInside = true;
    try {
      flush();
    } catch (error) {
      throw this.#failure(`changes of store ${store}`, error);
    } finally {
      this.#leave();
    }
  }

  #leave(): void {
    this.#current.record = nothing;
    this.#input = null;
    this.#call = null;
    this.#callNode = null;
    this.#isInside = false;
  }

  /** After a passing failure, the tasks begin again from their last commit. */
  #failure(place: string, error: unknown): StreamsError {
    const cause = error instanceof FinalFailure ? error.cause : errorOf(error);
    return new (isPassing(cause) ? TasksLost : StreamsError)(`task ${this.#options.taskId}, ${place}: ${cause.message}`, { cause });
  }

  #link(node: TopologyNode): void {
    const { topology, applicationId } = this.#options;
    const running = new RunningNode(node.name, node.kind, node.kind === 'processor' ? node.concurrency : 1);
    this.#nodes.set(node.name, running);
    if (node.kind === 'source') for (const topic of node.topics) this.#sources.set(topicName(topology, applicationId, topic), running);
    else for (const parent of node.parents) this.#nodes.get(parent)!.children.push(running);
  }

  #deliver(node: RunningNode, record: StreamRecord): void {
    node.observer?.received(record.timestamp);
    if (node.isConcurrent || (!this.isIdle && this.#calls.holds(node, this.#call?.order ?? Infinity)))
      return this.#calls.hold(node, this.#origin(), node.phase === 'production' ? null : record.key, () => node.processor.process(record));
    const result =
      this.#options.onFailed === null ? node.processor.process(record) : this.#attempt(node, () => node.processor.process(record));
    if (result !== undefined && isPromise(result)) this.#calls.adopt(node, this.#origin(), result);
  }

  #origin(): Origin {
    return { context: this.#current.record, input: this.#input, order: this.#call?.order ?? this.#calls.newOrder() };
  }

  #enter(node: RunningNode, call: Call, work: () => unknown): unknown {
    this.#current.record = call.context;
    this.#input = call.input;
    this.#call = call;
    this.#callNode = node;
    this.#isInside = true;
    try {
      return this.#attempt(node, node.trace === null ? work : () => node.trace!.run(call, work));
    } catch (error) {
      const { metadata } = call.context;
      const place =
        metadata === null ? 'punctuator' : `topic ${metadata.topic}, partition ${metadata.partition}, offset ${metadata.offset}`;
      throw this.#failure(place, error);
    } finally {
      this.#leave();
    }
  }

  /** The call of this node that runs now, after an `await`. */
  #awaitedCall(node: RunningNode): Call | null {
    if (this.#isInside) return null;
    const call = node.trace === null ? node.started[0] : node.trace.getStore();
    return call === undefined || call.isSettled ? null : call;
  }

  /** The call whose output must wait for its turn; null if the node can pass it on at once. */
  #waitingCall(node: RunningNode): Call | null {
    if (!this.#isInside) return this.#awaitedCall(node);
    return this.#callNode === node && this.#call !== node.started[0] ? this.#call : null;
  }

  /** Calls a node or a punctuator. After a failure, the record can be skipped for this node and those after it, but not for others. */
  #attempt(node: RunningNode, work: () => unknown): unknown {
    const before = this.#current.record;
    try {
      return work();
    } catch (error) {
      this.#skip(node.name, node.phase, error);
      this.#current.record = before;
      return undefined;
    }
  }

  /** @throws the error, unless the current record is skipped */
  #skip(processor: string | null, phase: FailedRecord['phase'], thrown: unknown): void {
    const { onFailed } = this.#options;
    if (onFailed === null || thrown instanceof FinalFailure) throw thrown;
    const error = errorOf(thrown);
    // These would happen to any record.
    if (error instanceof UnexpectedPromise || isPassing(error) || isDenied(error)) throw new FinalFailure(error);
    let isSkipped: boolean;
    try {
      isSkipped = onFailed({ phase, error, processor, ...this.#failedRecord() });
    } catch (ofHandler) {
      throw new FinalFailure(errorOf(ofHandler));
    }
    if (!isSkipped) throw new FinalFailure(error);
  }

  /** The current record, which may have been held back until now. */
  #failedRecord(): Omit<FailedRecord, 'phase' | 'error' | 'processor'> {
    const { metadata, timestamp, headers } = this.#current.record;
    const { topic = null, partition = -1, offset = -1 } = metadata ?? {};
    const raw = this.#rawInput();
    const place = { taskId: this.#options.taskId, topic, partition, offset, timestamp };
    return { ...place, headers: raw?.headers ?? headers, key: raw?.key ?? null, value: raw?.value ?? null };
  }

  /** Null if the current record was held back, and does not come from the input that is being processed. */
  #rawInput(): InputRecord['raw'] | null {
    const raw = this.#input?.raw;
    const { metadata } = this.#current.record;
    return raw !== undefined && metadata?.offset === raw.offset && metadata.topic === raw.topic ? raw : null;
  }

  #storeContext(name: string): StoreContext {
    const { applicationId, topology, nodes, collector, partition, cache, openEntries, details } = this.#options;
    const changelogTopic = changelogName(topology, applicationId, name);
    const isLogged = topology.stores.get(name)!.logging;
    const users = nodes.flatMap((node) => (node.kind === 'processor' && node.stores.has(name) ? [this.#nodes.get(node.name)!] : []));
    const current = this.#current;
    const awaited = (): RecordContext | undefined => users.map((user) => this.#awaitedCall(user)).find((call) => call !== null)?.context;
    const setRecord = (record: RecordContext): void => {
      current.record = !this.#isInside && record === awaited() ? nothing : record;
    };
    return {
      changelogTopic,
      cache,
      onCache: (own) => {
        this.#caches.push({ store: name, cache: own });
        details?.onCache(name, own);
      },
      get record() {
        return current.record === nothing ? (awaited() ?? nothing) : current.record;
      },
      set record(record) {
        setRecord(record);
      },
      entries: () => openEntries?.(name) ?? new MemoryEntries(),
      log: (key, value, timestamp, headers = []) => {
        if (!isLogged || this.#isAborted) return;
        const sent = collector.send({ topic: changelogTopic, partition, key, value, timestamp, headers });
        if (openEntries !== null && sent !== null) this.#logged.set(name, sent);
      },
    };
  }

  #contextOf(node: RunningNode, stores: ReadonlySet<string>): TaskContext {
    const { applicationId, taskId, systemTimeMs, emitIntervalMs, globalStores, warn, onLate } = this.#options;
    const current = this.#current;
    const { queues, closedMs, stores: own } = this;
    const metadata = (): RecordContext['metadata'] => (this.#awaitedCall(node)?.context ?? current.record).metadata;
    const drop = (reason: string): void => warn(`skipped a record: ${reason}`, { taskId, processor: node.name, ...metadata() });
    return {
      applicationId,
      taskId,
      closedMs,
      emitIntervalMs,
      task: this,
      signal: this.#aborting.signal,
      get recordContext() {
        return current.record;
      },
      set recordContext(context) {
        current.record = context;
      },
      get recordMetadata() {
        return metadata();
      },
      get streamTimeMs() {
        return queues.streamTimeMs;
      },
      get systemTimeMs() {
        return systemTimeMs();
      },
      forward: (record, child) => {
        const call = node.size === 0 ? null : this.#waitingCall(node);
        if (call === null && !this.#isInside && current.record === nothing) this.#onStrayRecord(node);
        if (call === null) return this.#forward(node, record, child);
        call.outputs.push(() => this.#forward(node, record, child));
        this.#onProgress();
      },
      getStateStore<Store>(name: string): Store {
        const store = stores.has(name) ? own.get(name) : globalStores.get(name);
        if (store === undefined)
          throw new StreamsError(
            `Processor ${node.name} has no access to StateStore ${name}, because they are not connected: pass the name of the store to process(), or call connectProcessorAndStateStores()`,
          );
        // The caller names the type, as the store's builder has it.
        return store as Store;
      },
      schedule: (interval, type, punctuator) => this.#schedule(node, interval, type, punctuator),
      commit: () => {
        this.isCommitRequested = true;
      },
      drop,
      late: (record, window, reason) => {
        if (onLate === undefined) return drop(reason);
        this.#options.onDropped?.();
        const late: LateRecord = {
          ...record,
          window,
          taskId,
          processor: node.name,
          metadata: metadata(),
          streamTimeMs: queues.streamTimeMs,
        };
        this.#deliver(this.#late, late);
      },
      defer: (work) => this.#defer(node, work),
    };
  }

  #onStrayRecord(node: RunningNode): void {
    if (node.hasStrayRecords || this.#isAborted) return;
    node.hasStrayRecords = true;
    this.#options.onMistake?.(
      'forward() was called after its record was done, so a crash can lose the result: return the promise from process()',
      { processor: node.name },
    );
  }

  #forward(node: RunningNode, given: StreamRecord, childName?: string): void {
    const before = this.#current.record;
    const record = isComplete(given) ? given : completed(node.name, given, before);
    const { timestamp, headers } = record;
    if (timestamp !== before.timestamp || headers !== before.headers)
      this.#current.record = { timestamp, headers, metadata: before.metadata };
    // No try: after an error the task is closed.
    if (childName === undefined) for (const child of node.children) this.#deliver(child, record);
    else {
      const child = node.children.find(({ name }) => name === childName);
      if (child === undefined) throw new StreamsError(`Unknown downstream node: ${childName}`);
      this.#deliver(child, record);
    }
    this.#current.record = before;
  }

  #schedule(node: RunningNode, interval: Duration, type: PunctuationType, punctuator: (timestamp: number) => unknown): Punctuation {
    const intervalMs = milliseconds('interval', interval);
    if (intervalMs < 1) throw new RangeError(`interval=${interval}: expected at least 1 ms`);
    checkChoice('schedule(): type', type, ['stream-time', 'wall-clock-time']);
    checkFunction('schedule(): the punctuator', punctuator);
    const { punctuate = (work) => work() } = this.#options;
    const call = (timestamp: number): void => punctuate(() => this.#punctuate(node, timestamp, () => punctuator(timestamp)));
    if (type === 'stream-time') return this.#streamTime.schedule(0, intervalMs, call);
    return this.#systemTime.schedule(this.#options.systemTimeMs() + intervalMs, intervalMs, call);
  }

  #defer(node: RunningNode, work: () => void): void {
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
    this.#current.record = { timestamp, headers: [], metadata: null };
    this.#isInside = true;
    this.#isPunctuating = true;
    try {
      if (node.isConcurrent || this.#calls.holds(node, Infinity)) return this.#calls.hold(node, this.#origin(), punctuators, work);
      const result = this.#attempt(node, work);
      if (isPromise(result)) this.#calls.adopt(node, this.#origin(), result);
    } catch (error) {
      throw this.#failure(`punctuator of ${node.name}`, error);
    } finally {
      this.#leave();
    }
  }

  #sinkProcessor(sink: SinkNode, node: RunningNode): TaskProcessor {
    const { topology, applicationId, collector, onFailed } = this.#options;
    const writer = new SinkWriter(sink, {
      nameOnBrokers: (topic) => topicName(topology, applicationId, topic),
      collector,
      retry: this.#retry,
    });
    const sendOne = (record: OutputRecord): void => {
      if (this.#isAborted) return;
      if (onFailed === null) collector.send(record);
      else {
        const failed = this.#failedRecord();
        collector.send(record, (error) => onFailed({ phase: 'production', error, processor: sink.name, ...failed }));
      }
      node.observer?.transferred(record);
    };
    const send = (written: Written): void => (Array.isArray(written) ? written.forEach(sendOne) : sendOne(written));
    return {
      process: (record) => {
        const written = writer.write(record, record.headers.length === 0 ? null : this.#rawInput());
        if (written instanceof Promise) return written.then((ready) => new Continuation(() => send(ready)));
        const call = node.size === 0 ? null : this.#waitingCall(node);
        return call === null ? send(written) : void call.outputs.push(() => send(written));
      },
    };
  }
}

/** The name of a topic on the brokers: internal ones begin with the ID of the application. */
export function topicName(topology: Topology, applicationId: string, topic: string): string {
  return topology.internalTopics.has(topic) ? `${applicationId}-${topic}` : topic;
}

export function changelogName(topology: Topology, applicationId: string, store: string): string {
  const source = topology.sourceChangelogs.get(store);
  return source === undefined ? `${applicationId}-${store}-changelog` : topicName(topology, applicationId, source);
}
