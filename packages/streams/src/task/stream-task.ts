/**
 * Runs the nodes of a subtopology for one partition of its topics: processors, their state stores and the stream time. It is
 * synchronous, and knows neither brokers nor clocks: records come in with `add`, and go out through the collector.
 */
import type { RecordHeader } from '@millrace/protocol';
import type { Processor, ProcessorContext, Punctuation, PunctuationType, RecordContext, StreamRecord } from '../processor.js';
import { MemoryEntries, type Entries } from '../state/entries.js';
import type { RecordCache, StoreCache } from '../state/record-cache.js';
import type { StateStore, StoreBuilder, StoreContext } from '../state/state-store.js';
import { StreamsError } from '../streams-error.js';
import type { SinkNode, Topology, TopologyNode } from '../topology/topology.js';
import { milliseconds, type Duration, type Window } from '../windows.js';
import type { FailedRecord } from './failed-record.js';
import { Punctuations } from './punctuations.js';
import { RecordQueues, type InputRecord } from './record-queues.js';

type Bytes = Uint8Array | null;

/** A record that a task writes. Serdes that use a schema registry may still be waiting for it. */
export interface OutputRecord {
  readonly topic: string;
  /** Undefined: by the key. */
  readonly partition: number | undefined;
  readonly key: Bytes | Promise<Bytes>;
  readonly value: Bytes | Promise<Bytes>;
  readonly timestamp: number;
  readonly headers: readonly RecordHeader[];
}

export interface RecordCollector {
  /** The result has the offset of the record; null if nobody writes it. */
  send(record: OutputRecord): PromiseLike<{ readonly offset: number }> | null;
  /** For partitioners. */
  partitionCount(topic: string): number;
}

/** Measures a node. It is called for every record. */
export interface NodeObserver {
  received(timestamp: number): void;
  /** A source has read the record, or a sink has written it. */
  transferred(record: Pick<OutputRecord, 'topic' | 'key' | 'value' | 'headers'>): void;
}

/** Measures what costs time for each record. */
export interface TaskDetails {
  /** How far the timestamp of a record is behind the stream time. */
  onLateness(ms: number): void;
  buildStore(builder: StoreBuilder, context: StoreContext): StateStore;
  onCache(store: string, cache: StoreCache): void;
}

export interface TaskOptions {
  readonly applicationId: string;
  readonly taskId: string;
  readonly partition: number;
  readonly topology: Topology;
  readonly nodes: readonly TopologyNode[];
  readonly globalStores: ReadonlyMap<string, StateStore>;
  readonly collector: RecordCollector;
  readonly cache: RecordCache;
  /** Called for each node in `start`. Default: nothing is measured. */
  readonly observe?: (node: TopologyNode, hasChildren: boolean) => NodeObserver;
  /** Calls a punctuator, and can measure it. */
  readonly punctuate?: (punctuator: () => void) => void;
  readonly details?: TaskDetails | undefined;
  /** Opens the entries of a store on disk. Null: all stores are in memory. */
  readonly openEntries: ((store: string) => Entries) | null;
  /** Milliseconds since the epoch. */
  readonly systemTimeMs: () => number;
  /** How often joins look for records that stay without a partner, and windows for final results. */
  readonly emitIntervalMs: number;
  /** Returns true to skip a record that cannot be processed. Null: the first failure ends the task. */
  readonly onFailed: ((failed: FailedRecord) => boolean) | null;
  readonly warn: (message: string, fields: Readonly<Record<string, unknown>>) => void;
}

/** A failure after which nobody wants to go on. */
class FinalFailure extends Error {
  override readonly cause: Error;

  constructor(cause: Error) {
    super(cause.message);
    this.cause = cause;
  }
}

/** What the processors of the DSL use in addition. */
export interface TaskContext<K = unknown, V = unknown> extends ProcessorContext<K, V> {
  recordContext: RecordContext;
  /** The time before which all windows have passed on their final results, by store. */
  readonly closedMs: Map<string, number>;
  readonly emitIntervalMs: number;
  /** Reports a record that cannot be processed, such as one without a key. */
  drop(reason: string): void;
  /** Reports a record whose window is closed. */
  late(record: StreamRecord, window: Window, reason: string): void;
  /** Calls `work` once after `emitIntervalMs`, also if no more records come. Until then, further calls with it do nothing. */
  defer(work: () => void): void;
  /** The same object for all processors of a task. */
  readonly task: object;
}

interface RunningNode {
  readonly name: string;
  readonly children: RunningNode[];
  processor: Processor;
  observer: NodeObserver | undefined;
}

function deliver(node: RunningNode, record: StreamRecord): void {
  node.observer?.received(record.timestamp);
  node.processor.process(record);
}

/** A failure of the handler itself is final too. */
function isSkipped(onFailed: (failed: FailedRecord) => boolean, failed: FailedRecord): boolean {
  try {
    return onFailed(failed);
  } catch (error) {
    throw new FinalFailure(error as Error);
  }
}

const nothing: RecordContext = { timestamp: -1, headers: [], metadata: null };

export class StreamTask {
  readonly stores: Map<string, StateStore> = new Map();
  readonly queues: RecordQueues;
  /** See `TaskContext`. It belongs to the committed offsets. */
  readonly closedMs: Map<string, number> = new Map();
  readonly #options: TaskOptions;
  readonly #nodes = new Map<string, RunningNode>();
  readonly #sources = new Map<string, RunningNode>();
  readonly #streamTime = new Punctuations();
  readonly #systemTime = new Punctuations();
  readonly #current: { record: RecordContext } = { record: nothing };
  /** The last change of each store that went to its changelog. */
  readonly #logged = new Map<string, PromiseLike<{ readonly offset: number }>>();
  readonly #caches: StoreCache[] = [];
  /** The record that is being processed. */
  #input: InputRecord | null = null;
  isCommitRequested = false;

  constructor(options: TaskOptions) {
    this.#options = options;
    const { applicationId, topology, nodes, warn, taskId } = options;
    const stores = new Set(nodes.flatMap((node) => (node.kind === 'processor' ? [...node.stores] : [])));
    for (const name of stores) {
      const [builder, context] = [topology.stores.get(name)!, this.#storeContext(name)];
      this.stores.set(name, options.details?.buildStore(builder, context) ?? builder.build(context));
    }
    const sources = nodes.filter((node) => node.kind === 'source');
    const topics = sources.flatMap((source) =>
      source.topics.map((topic) => [topicName(topology, applicationId, topic), source.timestampExtractor] as const),
    );
    this.queues = new RecordQueues(new Map(topics), ({ topic, partition, offset }, timestamp) =>
      warn('skipped a record with a negative timestamp', { taskId, topic, partition, offset, timestamp }),
    );
    for (const node of nodes) this.#link(node);
  }

  /** Makes the processors. Call it when the stores are restored. */
  start(): void {
    for (const node of this.#options.nodes) {
      const running = this.#nodes.get(node.name)!;
      running.observer = this.#options.observe?.(node, running.children.length > 0);
      if (node.kind === 'processor') running.processor = node.supplier(this.#contextOf(running, node.stores));
      if (node.kind === 'sink') running.processor = { process: (record) => this.#send(node, record, running.observer) };
      if (this.#options.onFailed === null || node.kind === 'source') continue;
      const { processor } = running;
      const phase = node.kind === 'sink' ? 'production' : 'processing';
      running.processor = {
        process: (record) => this.#attempt(node.name, phase, () => processor.process(record)),
        close: () => processor.close?.(),
      };
    }
  }

  /** Processes the next record. Returns null if none is waiting. @throws StreamsError */
  process(): InputRecord | null {
    const next = this.queues.take();
    if (next === null) return null;
    const { record, timestamp } = next;
    const { topic, partition, offset, key, value, headers } = record;
    this.#current.record = { timestamp, headers, metadata: { topic, partition, offset } };
    this.#input = record;
    this.#options.details?.onLateness(this.queues.streamTimeMs - timestamp);
    try {
      deliver(this.#sources.get(topic)!, { key, value, timestamp, headers });
    } catch (error) {
      throw this.#failure(`topic ${topic}, partition ${partition}, offset ${offset}`, error);
    } finally {
      this.#current.record = nothing;
      this.#input = null;
    }
    return record;
  }

  /** Returns true if a punctuator was called. */
  punctuateStreamTime(): boolean {
    return this.queues.streamTimeMs >= 0 && this.#streamTime.run(this.queues.streamTimeMs);
  }

  punctuateSystemTime(): boolean {
    return this.#systemTime.run(this.#options.systemTimeMs());
  }

  /** When `punctuateSystemTime` has something to do. */
  get nextSystemPunctuation(): number | null {
    return this.#systemTime.next;
  }

  /** Call it before each commit. Processors get what the caches hold back. @throws StreamsError */
  flush(): void {
    for (const store of this.stores.values()) {
      try {
        store.flush?.();
      } catch (error) {
        throw this.#failure(`changes of store ${store.name}`, error);
      }
    }
  }

  /** The ends of the changelogs after all changes since the last call. Call it when they are written. */
  async changelogOffsets(): Promise<[store: string, offset: number][]> {
    const logged = [...this.#logged];
    this.#logged.clear();
    const ends = await Promise.all(logged.map(async ([store, sent]): Promise<[string, number]> => [store, (await sent).offset + 1]));
    // After a retry, the broker may not have returned the offset.
    return ends.filter(([, offset]) => offset > 0);
  }

  close(): void {
    for (const cache of this.#caches) cache.close();
    for (const { processor } of this.#nodes.values()) processor.close?.();
  }

  #failure(place: string, error: unknown): StreamsError {
    const cause = error instanceof FinalFailure ? error.cause : (error as Error);
    return new StreamsError(`task ${this.#options.taskId}, ${place}: ${cause.message}`, { cause });
  }

  #link(node: TopologyNode): void {
    const { topology, applicationId } = this.#options;
    const running: RunningNode = { name: node.name, children: [], processor: { process: () => {} }, observer: undefined };
    this.#nodes.set(node.name, running);
    if (node.kind === 'source') {
      running.processor = { process: (record) => this.#forward(running, record) };
      for (const topic of node.topics) this.#sources.set(topicName(topology, applicationId, topic), running);
    } else for (const parent of node.parents) this.#nodes.get(parent)!.children.push(running);
  }

  /** Calls a node or a punctuator. After a failure, the record can be skipped for this node and those after it, but not for others. */
  #attempt(processor: string, phase: FailedRecord['phase'], work: () => void): void {
    const { onFailed, taskId } = this.#options;
    const before = this.#current.record;
    try {
      work();
    } catch (error) {
      if (onFailed === null || error instanceof FinalFailure) throw error;
      // Of the record that failed, which may have been held back until now.
      const { metadata, timestamp, headers } = this.#current.record;
      const { topic = null, partition = -1, offset = -1 } = metadata ?? {};
      const isInput = topic === this.#input?.topic && offset === this.#input.offset;
      const { key = null, value = null } = (isInput ? this.#input?.raw : null) ?? {};
      const failed = { phase, error: error as Error, taskId, processor, topic, partition, offset, timestamp, headers, key, value };
      if (!isSkipped(onFailed, failed)) throw new FinalFailure(error as Error);
      this.#current.record = before;
    }
  }

  #storeContext(name: string): StoreContext {
    const { applicationId, topology, collector, partition, cache, openEntries, details } = this.#options;
    const changelogTopic = changelogName(topology, applicationId, name);
    const isLogged = topology.stores.get(name)!.logging;
    const current = this.#current;
    const logged = this.#logged;
    return {
      changelogTopic,
      cache,
      onCache: (own) => {
        this.#caches.push(own);
        details?.onCache(name, own);
      },
      get record() {
        return current.record;
      },
      set record(record) {
        current.record = record;
      },
      entries: () => openEntries?.(name) ?? new MemoryEntries(),
      log(key, value, timestamp, headers = []) {
        if (!isLogged) return;
        const sent = collector.send({ topic: changelogTopic, partition, key, value, timestamp, headers });
        if (openEntries !== null && sent !== null) logged.set(name, sent);
      },
    };
  }

  #contextOf(node: RunningNode, stores: ReadonlySet<string>): TaskContext {
    const { applicationId, taskId, systemTimeMs, emitIntervalMs, globalStores, warn } = this.#options;
    const current = this.#current;
    const { queues, closedMs, stores: own } = this;
    const deferred = new Set<() => void>();
    return {
      applicationId,
      taskId,
      closedMs,
      emitIntervalMs,
      get recordContext() {
        return current.record;
      },
      set recordContext(context) {
        current.record = context;
      },
      get recordMetadata() {
        return current.record.metadata;
      },
      get streamTimeMs() {
        return queues.streamTimeMs;
      },
      get systemTimeMs() {
        return systemTimeMs();
      },
      forward: (record, child) => this.#forward(node, record, child),
      getStateStore<Store>(name: string): Store {
        const store = stores.has(name) ? own.get(name) : globalStores.get(name);
        if (store === undefined)
          throw new StreamsError(
            `Processor ${node.name} has no access to StateStore ${name}, because they are not connected: pass the name of the store to process(), or call connectProcessorAndStateStores()`,
          );
        // The caller names the type, as the store's builder has it.
        return store as Store;
      },
      schedule: (interval, type, punctuator) => this.#schedule(node.name, interval, type, punctuator),
      commit: () => {
        this.isCommitRequested = true;
      },
      task: this,
      late: (_record, _window, reason) => warn(`skipped a record: ${reason}`, { taskId, processor: node.name, ...current.record.metadata }),
      defer: (work) => {
        if (deferred.has(work)) return;
        deferred.add(work);
        const once = this.#schedule(node.name, emitIntervalMs, 'wall-clock-time', () => {
          once.cancel();
          deferred.delete(work);
          work();
        });
      },
      drop: (reason) => warn(`skipped a record: ${reason}`, { taskId, processor: node.name, ...current.record.metadata }),
    };
  }

  #forward(node: RunningNode, record: StreamRecord, childName?: string): void {
    const before = this.#current.record;
    const { timestamp, headers } = record;
    if (timestamp !== before.timestamp || headers !== before.headers)
      this.#current.record = { timestamp, headers, metadata: before.metadata };
    // No try: after an error the task is closed.
    if (childName === undefined) for (const child of node.children) deliver(child, record);
    else {
      const child = node.children.find(({ name }) => name === childName);
      if (child === undefined) throw new StreamsError(`Unknown downstream node: ${childName}`);
      deliver(child, record);
    }
    this.#current.record = before;
  }

  #schedule(processor: string, interval: Duration, type: PunctuationType, punctuator: (timestamp: number) => void): Punctuation {
    const intervalMs = milliseconds('interval', interval);
    if (intervalMs < 1) throw new RangeError(`interval=${interval}: expected at least 1 ms`);
    const { punctuate = (work) => work() } = this.#options;
    const call = (timestamp: number): void => {
      this.#current.record = { timestamp, headers: [], metadata: null };
      try {
        punctuate(() => this.#attempt(processor, 'processing', () => punctuator(timestamp)));
      } catch (error) {
        throw this.#failure(`punctuator of ${processor}`, error);
      }
      this.#current.record = nothing;
    };
    if (type === 'stream-time') return this.#streamTime.schedule(0, intervalMs, call);
    return this.#systemTime.schedule(this.#options.systemTimeMs() + intervalMs, intervalMs, call);
  }

  #send(sink: SinkNode, record: StreamRecord, observer: NodeObserver | undefined): void {
    const { topology, applicationId, collector } = this.#options;
    const { key, value, timestamp, headers } = record;
    const topic = topicName(topology, applicationId, typeof sink.topic === 'string' ? sink.topic : sink.topic(record));
    const chosen = sink.partitioner?.(topic, key, value, collector.partitionCount(topic));
    const written = {
      topic,
      partition: typeof chosen === 'object' ? undefined : chosen,
      key: sink.key.serializer.serialize(topic, key),
      value: sink.value.serializer.serialize(topic, value),
      timestamp,
      headers,
    };
    for (let copies = typeof chosen === 'object' ? chosen.length : 1; copies > 0; copies--) observer?.transferred(written);
    if (typeof chosen !== 'object') collector.send(written);
    else for (const partition of chosen) collector.send({ ...written, partition });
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
