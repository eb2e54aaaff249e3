/**
 * Runs a topology in a test: without brokers, timers and waiting. As with Java's driver, all topics have one partition, and each record is
 * processed to its end before the next one. That happens before `pipeInput` returns, unless a function or a serde returns a promise: then await it.
 */
import { checkOptionNames, valueText } from '@millrace/config/options';
import { nodePlatform } from '@millrace/platform';
import { SerdeError, type Deserializer, type Serde, type Serializer } from '@millrace/serialization';
import { prepareSerdes } from './runtime/prepare-serdes.js';
import { deadLetterOf, decisionOf, wouldLoop } from './runtime/record-failures.js';
import { streamsOptionTable } from './runtime/streams-options.js';
import type { KeyValueStore, ValueAndTimestamp } from './state/key-value-store.js';
import { DEFAULT_CACHE_MAX_BYTES, RecordCache } from './state/record-cache.js';
import type { SessionStore } from './state/session-store.js';
import type { StateStore } from './state/state-store.js';
import type { VersionedKeyValueStore } from './state/versioned-store.js';
import type { WindowStore } from './state/window-store.js';
import { plainKeyValueStore, plainWindowStore } from './state/without-timestamps.js';
import { StreamsError } from './streams-error.js';
import type { FailedAttemptHandler, FailurePolicy, LateRecordHandler } from './failures/failed-record.js';
import { StreamTask, topicName, type OutputRecord, type TaskOptions } from './task/stream-task.js';
import { TestInputTopic, TestOutputTopic, type Completion, type WrittenRecord } from './test-topics.js';
import { checkTopology } from './topology/check-topology.js';
import type { SourceNode, Topology } from './topology/topology.js';
import { milliseconds, type Duration } from './windows.js';

export interface TestDriverOptions {
  /** The beginning of the names of internal topics. Default 'test'. */
  applicationId?: string;
  /** The wall-clock time at the start in milliseconds. Default 0. */
  initialWallClockTimeMs?: number;
  /** As in `StreamsOptions`. Default 10 MiB. */
  cacheMaxBytes?: number;
  /** Whether each record is committed, which empties the cache. Default true. Otherwise call `commit`. */
  commitsEachRecord?: boolean;
  /** As in `StreamsOptions`. */
  onLateRecord?: LateRecordHandler;
  /** As in `StreamsOptions`. */
  onFailedRecord?: FailedAttemptHandler | undefined;
  /** As in `StreamsOptions`. */
  deadLetterTopic?: string | undefined;
  /** As in `StreamsOptions`. */
  requireCompleteRecords?: boolean | undefined;
}

/** A test may pass the options of its application. */
const optionNames = { ...streamsOptionTable, initialWallClockTimeMs: {}, commitsEachRecord: {} };

/** Work that yields a promise whenever it must wait. */
type Steps = Generator<PromiseLike<unknown>, void, void>;

const done = Promise.resolve() as PromiseLike<void> as Completion;

export class TopologyTestDriver {
  readonly #topology: Topology;
  readonly #task: StreamTask;
  readonly #globalTask: StreamTask;
  readonly #sources = new Map<string, { readonly source: SourceNode; readonly task: StreamTask }>();
  readonly #offsets = new Map<string, number>();
  readonly #output = new Map<string, WrittenRecord[]>();
  #sent: { readonly topic: string; readonly record: WrittenRecord }[] = [];
  readonly #commitsEachRecord: boolean;
  readonly #applicationId: string;
  #wallClockTimeMs: number;
  /** The last call that has to wait. Later ones follow it. */
  #pending: Promise<void> | null = null;
  #isPrepared = false;

  constructor(topology: Topology, options: TestDriverOptions = {}) {
    checkOptionNames<object>('TopologyTestDriver', options, optionNames, '{ cacheMaxBytes: 0 }');
    const {
      applicationId = 'test',
      initialWallClockTimeMs = 0,
      cacheMaxBytes = DEFAULT_CACHE_MAX_BYTES,
      commitsEachRecord = true,
    } = options;
    if (!(cacheMaxBytes >= 0)) throw new RangeError(`cacheMaxBytes=${valueText(cacheMaxBytes)}: expected a number ≥ 0`);
    checkTopology(topology, options.deadLetterTopic !== undefined);
    this.#topology = topology;
    this.#applicationId = applicationId;
    this.#wallClockTimeMs = initialWallClockTimeMs;
    this.#commitsEachRecord = commitsEachRecord;
    const nodesOf = (isGlobal: boolean): TaskOptions['nodes'] => {
      const members = new Set(
        topology.subtopologies().flatMap((subtopology) => (subtopology.isGlobal === isGlobal ? subtopology.nodes : [])),
      );
      return [...topology.nodes.values()].filter((node) => members.has(node));
    };
    const common: Omit<TaskOptions, 'nodes' | 'globalStores' | 'failures'> = {
      applicationId,
      taskId: '0_0',
      partition: 0,
      topology,
      collector: { send: (record) => this.#send(record), partitionCount: () => 1 },
      cache: new RecordCache(cacheMaxBytes),
      openEntries: null,
      systemTimeMs: () => this.#wallClockTimeMs,
      emitIntervalMs: 0,
      requireCompleteRecords: options.requireCompleteRecords,
      onLate: options.onLateRecord,
      warn: () => {},
    };
    this.#globalTask = new StreamTask({
      ...common,
      nodes: nodesOf(true),
      globalStores: new Map(),
      failures: this.#failurePolicy(options, true),
    });
    this.#task = new StreamTask({
      ...common,
      nodes: nodesOf(false),
      globalStores: this.#globalTask.stores,
      failures: this.#failurePolicy(options, false),
    });
    for (const [task, isGlobal] of [[this.#globalTask, true] as const, [this.#task, false] as const]) {
      task.start();
      for (const source of nodesOf(isGlobal))
        if (source.kind === 'source')
          for (const topic of source.topics) this.#sources.set(topicName(topology, applicationId, topic), { source, task });
    }
  }

  /** A topic that the topology reads. Without serdes, keys are text and values JSON. */
  createInputTopic<K = string, V = unknown>(topic: string, serdes: { key?: Serde<K>; value?: Serde<V> } = {}): TestInputTopic<K, V> {
    const { key = this.#topology.defaultSerdes.key, value = this.#topology.defaultSerdes.value } = serdes;
    if (!this.#sources.has(topic))
      throw new StreamsError(`the topology does not read topic '${topic}'. It reads: ${[...this.#sources.keys()].join(', ')}`);
    return new TestInputTopic<K, V>(
      topic,
      key.serializer as Serializer<K>,
      value.serializer as Serializer<V>,
      (record: WrittenRecord | Promise<WrittenRecord>) => this.#pipe(topic, record),
    );
  }

  /** A topic that the topology writes. */
  createOutputTopic<K = string, V = unknown>(topic: string, serdes: { key?: Serde<K>; value?: Serde<V> } = {}): TestOutputTopic<K, V> {
    const { key = this.#topology.defaultSerdes.key, value = this.#topology.defaultSerdes.value } = serdes;
    return new TestOutputTopic<K, V>(topic, key.deserializer as Deserializer<K>, value.deserializer as Deserializer<V>, () => {
      this.#ensureDone();
      return this.#output.get(topic) ?? [];
    });
  }

  /** The topics that were written so far, internal ones included. */
  producedTopicNames(): Set<string> {
    return new Set(this.#output.keys());
  }

  /** Registers and loads the schemas of state stores, as `KafkaStreams.start` does. Await it first if serdes use a registry. */
  async prepare(): Promise<void> {
    await prepareSerdes(this.#topology, this.#applicationId);
    this.#isPrepared = true;
  }

  /** Lets time pass, and calls the punctuators that are due. */
  advanceWallClockTime(duration: Duration): Completion {
    return this.#run(this.#advance(milliseconds('duration', duration)));
  }

  /** Passes on what the cache holds back. */
  commit(): Completion {
    return this.#run(this.#commit());
  }

  /** The store of a table gives values without their timestamps; see `getTimestampedKeyValueStore`. */
  getKeyValueStore<K, V>(name: string): KeyValueStore<K, V> {
    return this.#hasTimestamps(name) ? plainKeyValueStore(this.getTimestampedKeyValueStore<K, V>(name)) : this.#store(name);
  }

  getTimestampedKeyValueStore<K, V>(name: string): KeyValueStore<K, ValueAndTimestamp<V>> {
    return this.#store(name);
  }

  getVersionedKeyValueStore<K, V>(name: string): VersionedKeyValueStore<K, V> {
    return this.#store(name);
  }

  getWindowStore<K, V>(name: string): WindowStore<K, V> {
    return this.#hasTimestamps(name) ? plainWindowStore(this.getTimestampedWindowStore<K, V>(name)) : this.#store(name);
  }

  getTimestampedWindowStore<K, V>(name: string): WindowStore<K, ValueAndTimestamp<V>> {
    return this.#store(name);
  }

  getSessionStore<K, V>(name: string): SessionStore<K, V> {
    return this.#store(name);
  }

  /** Closes the processors. */
  close(): void {
    this.#task.close();
    this.#globalTask.close();
  }

  [Symbol.dispose](): void {
    this.close();
  }

  /** Waits for the calls that nobody has awaited, and closes the processors. */
  async [Symbol.asyncDispose](): Promise<void> {
    try {
      await this.#pending;
    } finally {
      this.close();
    }
  }

  /** As in an application, the records of global tables make no dead letters. */
  #failurePolicy({ onFailedRecord, deadLetterTopic }: TestDriverOptions, isGlobal: boolean): FailurePolicy | null {
    if (onFailedRecord === undefined && deadLetterTopic === undefined) return null;
    const topic = isGlobal ? undefined : deadLetterTopic;
    return {
      rollsBack: topic !== undefined,
      decide: decisionOf(onFailedRecord),
      onSkipped: (skipped) => {
        if (topic !== undefined && !wouldLoop(skipped, topic))
          this.#send({ topic, partition: undefined, timestamp: this.#wallClockTimeMs, ...deadLetterOf(skipped) });
      },
      // A test does not wait, but its timers must still get their turn.
      backOff: () => new Promise((resolve) => nodePlatform().timers.soon(resolve)),
    };
  }

  #hasTimestamps(store: string): boolean {
    return this.#topology.stores.get(store)?.hasTimestamps === true;
  }

  #store<Store extends StateStore>(name: string): Store {
    this.#ensureDone();
    const store = this.#task.stores.get(name) ?? this.#globalTask.stores.get(name);
    if (store === undefined) {
      const names = [...this.#task.stores.keys(), ...this.#globalTask.stores.keys()];
      throw new StreamsError(`the topology has no store '${name}'. It has: ${names.join(', ') || 'none'}`);
    }
    // The caller names the type, as the store's builder has it.
    return store as Store;
  }

  #ensureDone(): void {
    if (this.#pending !== null)
      throw new StreamsError('a function or serde of the topology has returned a promise: await pipeInput() before you read the results');
  }

  /** Runs as far as it can at once, so that a synchronous topology needs no `await`. */
  #run(steps: Steps): Completion {
    const first = this.#pending ?? steps.next().value;
    if (first === undefined) return done;
    const rest = async (): Promise<void> => {
      await first;
      for (const promise of steps) await promise;
    };
    const pending = rest().finally(() => {
      if (this.#pending === pending) this.#pending = null;
    });
    this.#pending = pending;
    return pending as PromiseLike<void> as Completion;
  }

  #pipe(topic: string, record: WrittenRecord | Promise<WrittenRecord>): Completion {
    // Its turn may come later, and the failure with it.
    if (record instanceof Promise) record.catch(() => {});
    return this.#run(this.#receive(topic, record));
  }

  *#receive(topic: string, given: WrittenRecord | Promise<WrittenRecord>): Steps {
    let record = given as WrittenRecord;
    if (given instanceof Promise) {
      yield given.then((written) => (record = written));
      if (!this.#isPrepared) yield this.prepare();
    }
    this.#add(topic, record);
    yield* this.#completeWork();
  }

  *#advance(durationMs: number): Steps {
    yield* settle(this.#task);
    this.#wallClockTimeMs += durationMs;
    this.#task.punctuateSystemTime();
    yield* settle(this.#task);
    yield* this.#commit();
  }

  *#commit(): Steps {
    yield* this.#flush();
    yield* this.#completeWork();
  }

  *#flush(): Steps {
    const task = this.#task;
    for (task.flush(); !task.isIdle; task.flush()) yield* settle(task);
  }

  #add(topic: string, { key, value, timestamp, headers }: WrittenRecord): void {
    const offset = this.#offsets.get(topic) ?? 0;
    this.#offsets.set(topic, offset + 1);
    this.#sources.get(topic)!.task.queues.add({ topic, partition: 0, offset, key, value, timestamp, headers });
  }

  *#completeWork(): Steps {
    for (this.#takeOutput(); ; this.#takeOutput()) {
      // Global stores are up to date before anything else is processed.
      const task = this.#globalTask.queues.size > 0 ? this.#globalTask : this.#task;
      while (task.queues.isReading) yield task.progress();
      if (!processNext(task) && task === this.#task) return;
      if (!task.isIdle) yield* settle(task);
      if (task === this.#globalTask) continue;
      if (task.punctuateStreamTime()) yield* settle(task);
      if (this.#commitsEachRecord) yield* this.#flush();
    }
  }

  /** What the topology has written to its own topics goes back into it. */
  #takeOutput(): void {
    const sent = this.#sent;
    this.#sent = [];
    for (const { topic, record } of sent) {
      const records = this.#output.get(topic);
      if (records === undefined) this.#output.set(topic, [record]);
      else records.push(record);
      if (this.#sources.has(topic)) this.#add(topic, record);
    }
  }

  #send({ topic, key, value, timestamp, headers }: OutputRecord): null {
    this.#sent.push({ topic, record: { key, value, timestamp, headers } });
    return null;
  }
}

function* settle(task: StreamTask): Steps {
  while (!task.isIdle) {
    if (task.isAborted) throw new StreamsError('the driver was closed before the record was processed');
    if (!task.step()) yield task.progress();
  }
}

/** Returns false if no record waits. A test gets the error of a deserializer as it is. */
function processNext(task: StreamTask): boolean {
  try {
    return task.process() !== null;
  } catch (error) {
    const { cause } = error as Error;
    throw cause instanceof SerdeError && cause.reason === 'DATA' ? cause : error;
  }
}
