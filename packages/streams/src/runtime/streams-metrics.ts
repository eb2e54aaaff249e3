/** Kafka's metrics of an application, which `@millrace/metrics/agent` serves. */
import { mbeanValue, versionAttributes } from '@millrace/network-client';
import { countOf, Measurement, sizeOf, sumOf, type Clock, type Platform } from '@millrace/platform';
import type { StateStore } from '../state/state-store.js';
import type { TaskDetails } from '../task/stream-task.js';
import type { TopologyNode } from '../topology/topology.js';
import type { StreamsState } from './kafka-streams.js';
import { NodeMetrics, type AddBean, type Attributes } from './node-metrics.js';
import { cacheHitCounter, measuredStore } from './store-metrics.js';
import { recordingLevels, type RecordingLevel } from './streams-options.js';

/** What the metrics of the application are read from. */
export interface StreamsInfo {
  readonly applicationId: string;
  readonly processId: string;
  readonly topology: string;
  readonly recordingLevel: RecordingLevel;
  state(): StreamsState;
}

/** The numbers of Java's `KafkaStreams.State` and `StreamThread.State` (KIP-1091). */
const javaStates: Readonly<Record<StreamsState, { client: number; thread: number; threadName: string }>> = {
  CREATED: { client: 0, thread: 0, threadName: 'CREATED' },
  REBALANCING: { client: 1, thread: 3, threadName: 'PARTITIONS_ASSIGNED' },
  RUNNING: { client: 2, thread: 4, threadName: 'RUNNING' },
  PENDING_SHUTDOWN: { client: 3, thread: 5, threadName: 'PENDING_SHUTDOWN' },
  NOT_RUNNING: { client: 4, thread: 6, threadName: 'DEAD' },
  ERROR: { client: 6, thread: 6, threadName: 'DEAD' },
};

/** Like `AddBean`, and returns a function that removes the MBean. */
type AddRemovable = (...bean: Parameters<AddBean>) => () => void;

export class StreamsMetrics {
  /** The records that each node has received, also in tasks that have left this instance. */
  readonly nodeRecords: Map<string, number> = new Map();
  readonly #platform: Platform;
  readonly #clientId: string;
  readonly #info: StreamsInfo;
  readonly #names = new Set<string>();

  constructor(platform: Platform, clientId: string, info: StreamsInfo) {
    this.#platform = platform;
    this.#clientId = clientId;
    this.#info = info;
    const { applicationId, processId, topology, state } = info;
    const client = `client-id=${mbeanValue(clientId)}`;
    this.#add(`type=stream-metrics,${client}`, {
      ...versionAttributes,
      'application-id': () => applicationId,
      'topology-description': () => topology,
      state,
      'alive-stream-threads': () => (state() === 'RUNNING' || state() === 'REBALANCING' ? 1 : 0),
      'failed-stream-threads': () => (state() === 'ERROR' ? 1 : 0),
    });
    const process = `type=stream-metrics,process-id=${processId}`;
    this.#add(`${process},application-id=${mbeanValue(applicationId)},${client}`, { 'client-state': () => javaStates[state()].client });
    this.#add(`${process},${client}`, { 'recording-level': () => recordingLevels.indexOf(info.recordingLevel) });
  }

  /** Adds the metric of the task that reads the global tables. Returns the function that counts a record that it gives up. */
  globalTask(): () => void {
    const dropped = new Measurement(this.#platform.clock);
    const thread = mbeanValue(`${this.#clientId}-GlobalStreamThread`);
    this.#add(`type=stream-task-metrics,thread-id=${thread},task-id=global`, sumOf('dropped-records', dropped));
    return () => dropped.record(1);
  }

  worker(): WorkerMetrics {
    const { processId, state } = this.#info;
    const [thread, updater] = ['StreamThread', 'StateUpdater'].map((name) => `thread-id=${mbeanValue(`${this.#clientId}-${name}-1`)}`);
    const add: AddRemovable = (type, keys, attributes) => this.#add(`type=${type},${thread}${keys}`, attributes);
    const worker = new WorkerMetrics(this.#platform.clock, add, this.nodeRecords);
    add('stream-thread-metrics', '', { ...worker.threadAttributes(), state: () => javaStates[state()].threadName });
    this.#add(`type=stream-thread-metrics,process-id=${processId},${thread}`, { 'thread-state': () => javaStates[state()].thread });
    this.#add(`type=stream-state-updater-metrics,${updater}`, worker.updaterAttributes());
    return worker;
  }

  close(): void {
    for (const name of this.#names) this.#platform.metrics.remove(name);
    this.#names.clear();
  }

  /** Returns a function that removes the metrics. */
  #add(keys: string, attributes: Attributes): () => void {
    const name = `kafka.streams:${keys}`;
    this.#platform.metrics.attributes(name, attributes);
    this.#names.add(name);
    return () => {
      this.#platform.metrics.remove(name);
      this.#names.delete(name);
    };
  }
}

export class WorkerMetrics {
  readonly clock: Clock;
  readonly add: AddRemovable;
  readonly nodeRecords: Map<string, number>;
  readonly tasks: Set<TaskMetrics> = new Set();
  readonly work: Work;
  /** The records that each poll returned. */
  readonly polled: Measurement;
  readonly pollMs: Measurement;
  readonly commitMs: Measurement;
  readonly created: Measurement;
  readonly closed: Measurement;

  constructor(clock: Clock, add: AddRemovable, nodeRecords: Map<string, number>) {
    this.clock = clock;
    this.add = add;
    this.nodeRecords = nodeRecords;
    this.work = new Work(clock);
    this.polled = new Measurement(clock);
    this.pollMs = new Measurement(clock);
    this.commitMs = new Measurement(clock);
    this.created = new Measurement(clock);
    this.closed = new Measurement(clock);
  }

  task(taskId: string, info: TaskInfo): TaskMetrics {
    return new TaskMetrics(this, taskId, info);
  }

  threadAttributes(): Attributes {
    const { work, pollMs, commitMs } = this;
    const startMs = this.clock.now();
    const times = Object.entries({ poll: pollMs, process: work.processMs, punctuate: work.punctuateMs, commit: commitMs });
    const wholeRate = (): number => times.reduce((sum, [, { rate }]) => sum + rate, 0);
    return {
      ...work.attributes(),
      ...Object.fromEntries(times.map(([name, time]) => [`${name}-ratio`, () => share(time.rate, wholeRate())])),
      ...countOf('poll', pollMs),
      ...sizeOf('poll-latency', pollMs),
      ...sizeOf('poll-records', this.polled),
      ...sizeOf('process-records', work.records),
      ...countOf('commit', commitMs),
      ...sizeOf('commit-latency', commitMs),
      ...sumOf('task-created', this.created),
      ...sumOf('task-closed', this.closed),
      'blocked-time-ns-total': () => 1e6 * (pollMs.total + commitMs.total),
      'thread-start-time': () => startMs,
    };
  }

  updaterAttributes(): Attributes {
    const total = (of: (task: TaskMetrics) => number | boolean) => () => [...this.tasks].reduce((sum, task) => sum + Number(of(task)), 0);
    return {
      'active-restoring-tasks': total(({ info }) => info.phase() === 'restoring'),
      'standby-updating-tasks': total(({ info }) => info.phase() === 'standby'),
      'restore-records-rate': total(({ restored }) => restored.rate),
      'restore-call-rate': total(({ restored }) => restored.countRate),
    };
  }
}

/** What the metrics of a task are read from. */
export interface TaskInfo {
  bufferedRecords(): number;
  phase(): 'standby' | 'restoring' | 'running';
}

export class TaskMetrics {
  readonly info: TaskInfo;
  readonly dropped: Measurement;
  readonly restored: Measurement;
  /** The records that were processed while another partition had none. Null with the level INFO. */
  enforced: Measurement | null = null;
  /** By name. Only a running task has them. */
  readonly nodes: Map<string, NodeMetrics> = new Map();
  /** Offsets that must still be restored. */
  remaining = 0;
  readonly #worker: WorkerMetrics;
  readonly #work: Work;
  readonly #add: AddBean;
  readonly #removals: (() => void)[] = [];

  constructor(worker: WorkerMetrics, taskId: string, info: TaskInfo) {
    this.info = info;
    this.dropped = new Measurement(worker.clock);
    this.restored = new Measurement(worker.clock);
    this.#worker = worker;
    this.#work = new Work(worker.clock);
    const beans = new Map<string, Attributes>();
    // An MBean that is added again keeps its earlier attributes.
    this.#add = (type, keys, attributes) => {
      const all = { ...beans.get(type + keys), ...attributes };
      beans.set(type + keys, all);
      this.#removals.push(worker.add(type, `,task-id=${taskId}${keys}`, all));
    };
    worker.tasks.add(this);
    worker.created.record(1);
    this.#add('stream-task-metrics', '', {
      ...this.#work.attributes(),
      ...sumOf('dropped-records', this.dropped),
      ...sumOf('restore', this.restored),
      'restore-remaining-records-total': () => this.remaining,
      'active-buffer-count': () => info.bufferedRecords(),
      'active-process-ratio': () => share(this.#work.processMs.rate, worker.work.processMs.rate),
    });
  }

  /** Adds the metrics of the levels DEBUG and TRACE. Call it once. */
  addDetails(isOnDisk: boolean, isTraced: boolean): TaskDetails {
    const [{ clock }, add] = [this.#worker, this.#add];
    const latenessMs = new Measurement(clock);
    const caches: { readonly bytes: number }[] = [];
    this.enforced = new Measurement(clock);
    add('stream-task-metrics', '', {
      ...countOf('enforced-processing', this.enforced),
      ...sizeOf('record-lateness', latenessMs),
      'cache-size-bytes-total': () => caches.reduce((sum, { bytes }) => sum + bytes, 0),
    });
    return {
      onLateness: (ms) => latenessMs.record(ms),
      buildStore: (builder, context) => measuredStore(builder, context, { clock, add, isOnDisk, isTraced }),
      onCache(store, cache) {
        caches.push(cache);
        cache.onRead = cacheHitCounter(store, clock, add);
      },
    };
  }

  addNode({ name, kind }: TopologyNode, hasChildren: boolean): NodeMetrics {
    const add: AddBean = (type, keys, attributes) => this.#add(type, `,processor-node-id=${mbeanValue(name)}${keys}`, attributes);
    const node = new NodeMetrics(this.#worker.clock, add, kind === 'source' ? 'source' : hasChildren ? 'inner' : 'last');
    this.nodes.set(name, node);
    return node;
  }

  /** Only key-value stores know their size. */
  addMemoryStore(store: StateStore & { readonly size?: number }): void {
    if (store.size === undefined) return;
    this.#add('stream-state-metrics', `,in-memory-state-id=${mbeanValue(store.name)}`, {
      'num-keys': () => store.size ?? 0,
    });
  }

  /** Measures a turn of the task. `process` returns its number of records, and so does this. */
  process(process: () => number): number {
    const { clock, work } = this.#worker;
    // Punctuators run between the records, and have metrics of their own.
    const timeMs = (): number => clock.monotonic() - work.punctuateMs.total;
    const startMs = timeMs();
    const records = process();
    if (records === 0) return 0;
    const durationMs = timeMs() - startMs;
    for (const one of [work, this.#work]) one.processed(records, durationMs);
    this.countNodes();
    return records;
  }

  punctuate(punctuator: () => void): void {
    const { clock, work } = this.#worker;
    const startMs = clock.monotonic();
    punctuator();
    for (const one of [work, this.#work]) one.punctuateMs.record(clock.monotonic() - startMs);
    this.countNodes();
  }

  /** Call it after records have passed the nodes. */
  countNodes(): void {
    const { clock, nodeRecords } = this.#worker;
    const nowMs = clock.now();
    for (const [name, node] of this.nodes) nodeRecords.set(name, (nodeRecords.get(name) ?? 0) + node.endTurn(nowMs));
  }

  close(): void {
    this.#worker.tasks.delete(this);
    this.#worker.closed.record(1);
    for (const remove of this.#removals) remove();
  }
}

/** What a worker and each of its tasks measure in the same way. */
class Work {
  /** Of each turn. */
  readonly records: Measurement;
  readonly processMs: Measurement;
  readonly punctuateMs: Measurement;
  readonly #perRecordMs: Measurement;

  constructor(clock: Clock) {
    this.records = new Measurement(clock);
    this.processMs = new Measurement(clock);
    this.punctuateMs = new Measurement(clock);
    this.#perRecordMs = new Measurement(clock);
  }

  processed(records: number, durationMs: number): void {
    this.records.record(records);
    this.processMs.record(durationMs);
    this.#perRecordMs.record(durationMs / records);
  }

  attributes(): Attributes {
    return {
      ...sumOf('process', this.records),
      ...sizeOf('process-latency', this.#perRecordMs),
      ...countOf('punctuate', this.punctuateMs),
      ...sizeOf('punctuate-latency', this.punctuateMs),
    };
  }
}

/** The windows of two measurements begin at different times, so a part can seem larger than the whole. */
function share(part: number, whole: number): number {
  return whole === 0 ? 0 : Math.min(1, part / whole);
}
