/** Runs a topology on a cluster. Several instances with the same `applicationId` share the work. */
import { Admin } from '@millrace/admin';
import type { ConsumerOptions } from '@millrace/consumer';
import { clientSettings, ErrorCode, isRetriableFailure, KafkaError, pause, type ClientOptions } from '@millrace/network-client';
import type { Platform } from '@millrace/platform';
import { TransactionError } from '@millrace/producer';
import { partitionForKey } from '@millrace/protocol';
import { SerdeError } from '@millrace/serialization';
import { defaultSerdes, writeNow } from '../serdes.js';
import { deleteState, StateDirectory } from '../state/disk-state.js';
import type { ReadOnlyKeyValueStore } from '../state/key-value-store.js';
import type { ReadOnlySessionStore } from '../state/session-store.js';
import type { ReadOnlyVersionedKeyValueStore } from '../state/versioned-store.js';
import type { ReadOnlyWindowStore } from '../state/window-store.js';
import { StreamsError, TasksLost } from '../streams-error.js';
import { changelogName } from '../task/stream-task.js';
import type { Subtopology, Topology } from '../topology/topology.js';
import { GlobalStores } from './global-stores.js';
import { findTopics, prepareTopics } from './internal-topics.js';
import { prepareSerdes } from './prepare-serdes.js';
import { recordCodes } from './record-failures.js';
import { keyValueView, sessionView, storeKind, versionedView, windowView, type StoreKind, type ViewedStore } from './store-views.js';
import { StreamsMetrics, type WorkerMetrics } from './streams-metrics.js';
import { clientOptionsOf, streamsSettings, type StreamsOptions, type StreamsSettings } from './streams-options.js';
import { StreamsWorker, type WorkerOptions } from './streams-worker.js';
import type { InstanceMetadata } from './task-assignor.js';
import { nodeStatuses, type TopologyStatus } from './topology-status.js';

export type StreamsState = 'CREATED' | 'REBALANCING' | 'RUNNING' | 'PENDING_SHUTDOWN' | 'NOT_RUNNING' | 'ERROR';

/** Where the state of a key is. */
export interface KeyQueryMetadata {
  readonly partition: number;
  /** The option `applicationServer` of the instance that has the key; null if it has none, or while the task moves. */
  readonly active: string | null;
  /** Those that have a copy. */
  readonly standby: readonly string[];
  readonly isLocal: boolean;
}

export interface QueryOptions {
  /** Also reads standby tasks, which are some changes behind. Default false. */
  includesStandbys?: boolean;
}

type PreparedTopology = Pick<WorkerOptions, 'topology' | 'partitionCounts'>;

/** The group has gone on without this instance, or has members of another program, such as a Java one that has ended a moment ago. */
const groupCodes: ReadonlySet<number> = new Set([
  ErrorCode.ILLEGAL_GENERATION,
  ErrorCode.UNKNOWN_MEMBER_ID,
  ErrorCode.STALE_MEMBER_EPOCH,
  ErrorCode.INCONSISTENT_GROUP_PROTOCOL,
  ErrorCode.GROUP_ID_NOT_FOUND,
]);

/** Whether a new worker can succeed. */
function isTransient(error: unknown): boolean {
  if (error instanceof TransactionError) return !isPermanent(error.cause);
  if (error instanceof TasksLost || isRetriableFailure(error)) return true;
  return error instanceof KafkaError && groupCodes.has(error.code);
}

/** Whether each new transaction would fail for the same reason. */
function isPermanent(cause: unknown): boolean {
  if (cause instanceof KafkaError) return recordCodes.has(cause.code) || cause.name.endsWith('_AUTHORIZATION_FAILED');
  if (!(cause instanceof SerdeError)) return false;
  // The registry refuses an incompatible schema with 409, and an invalid one with 422.
  const status = (cause.cause as { readonly status?: unknown } | undefined)?.status;
  return !cause.retriable || status === 409 || status === 422;
}

export class KafkaStreams {
  readonly topology: Topology;
  readonly #options: StreamsOptions;
  readonly #settings: StreamsSettings;
  readonly #client: ClientOptions;
  readonly #platform: Platform;
  readonly #processId: string;
  readonly #stopping = new AbortController();
  #isPaused = false;
  #state: StreamsState = 'CREATED';
  #worker: StreamsWorker | null = null;
  #global: GlobalStores | null = null;
  #stateDirectory: StateDirectory | null = null;
  #metrics: StreamsMetrics | null = null;
  #running: Promise<void> = Promise.resolve();
  #closing: Promise<void> | null = null;

  /** Connects on `start`. @throws TypeError or RangeError naming the option that is wrong */
  constructor(topology: Topology, options: StreamsOptions) {
    this.topology = topology;
    this.#options = options;
    this.#settings = streamsSettings(options);
    if (this.#settings.groupProtocol === 'streams' && topology.hasPatterns)
      throw new TypeError("groupProtocol='streams': streams groups do not support patterns. Name the input topics, or use 'classic'");
    const { platform } = clientSettings(clientOptionsOf(options), 'millrace-streams');
    this.#platform = platform;
    this.#client = { ...clientOptionsOf(options), clientId: options.clientId ?? options.applicationId, platform };
    this.#processId = platform.random.uuid();
  }

  get state(): StreamsState {
    return this.#state;
  }

  /**
   * Creates the internal topics and joins the group. Resolves when the first tasks run, with their state restored.
   * @throws StreamsError if an input topic is missing or the topology does not fit the topics
   */
  async start(): Promise<void> {
    if (this.#state !== 'CREATED') throw new StreamsError(`start: the application is ${this.#state}; create another one to start again`);
    this.#state = 'REBALANCING';
    const { applicationId, isExactlyOnce } = this.#settings;
    let prepared: PreparedTopology;
    try {
      if (this.#statePath !== null) this.#stateDirectory = await StateDirectory.open(this.#statePath, this.#platform);
      const admin = new Admin(this.#client);
      try {
        prepared = await this.#prepareTopics(admin);
        await prepareSerdes(prepared.topology, applicationId);
        const reading: ConsumerOptions = { ...this.#client, isolationLevel: isExactlyOnce ? 'read_committed' : 'read_uncommitted' };
        this.#global = new GlobalStores(this.topology, this.#settings, reading, this.#platform);
        await this.#global.start(admin, (error) => this.#fail(error));
      } finally {
        await admin.close();
      }
    } catch (error) {
      this.#state = 'ERROR';
      await this.#global?.close();
      this.#stateDirectory?.close();
      throw error;
    }
    this.#metrics = new StreamsMetrics(this.#platform, this.#options.clientId ?? `${applicationId}-${this.#processId}`, {
      applicationId,
      processId: this.#processId,
      topology: this.topology.describe().toString(),
      recordingLevel: this.#settings.recordingLevel,
      state: () => this.#state,
    });
    let hasStarted = false;
    await new Promise<void>((resolve, reject) => {
      const onRunning = (): void => {
        hasStarted = true;
        resolve();
      };
      this.#running = this.#run(prepared, onRunning).catch((error: Error) => {
        if (hasStarted) return this.#fail(error);
        this.#state = 'ERROR';
        reject(error);
      });
    });
  }

  /**
   * Stops processing, and calling punctuators, until `resume`. The instance keeps its tasks, and can still be queried. Before `start`, the
   * application starts paused.
   */
  pause(): void {
    this.#isPaused = true;
  }

  resume(): void {
    this.#isPaused = false;
  }

  get isPaused(): boolean {
    return this.#isPaused;
  }

  /** The nodes of the topology, and how many records each has received on this instance. */
  topologyStatus(): TopologyStatus {
    const { applicationId } = this.#settings;
    const nodes = nodeStatuses(this.topology, applicationId, this.#metrics?.nodeRecords);
    return { applicationId, processId: this.#processId, state: this.#state, nodes };
  }

  /** Which instances have which tasks. Those without `applicationServer` cannot be reached by others. */
  metadataForAllStreamsClients(): readonly InstanceMetadata[] {
    return this.#worker?.plan.instances ?? [];
  }

  /**
   * Which instance has the state of a key. The key must be in the partition that Kafka gives it, so not with a partitioner of your own.
   * @throws StreamsError while the tasks are being assigned, or if the topology has no such store
   */
  queryMetadataForKey(store: string, key: unknown): KeyQueryMetadata {
    const { id, isGlobal } = this.#subtopologyOf(store);
    // Every instance has the whole table.
    if (isGlobal) return { partition: 0, active: this.#settings.applicationServer, standby: [], isLocal: true };
    const plan = this.#worker?.plan;
    const taskCount = plan?.taskCounts[id];
    if (plan === undefined || taskCount === undefined) throw new StreamsError(`store ${store}: the application is ${this.#state}`);
    const serde = this.topology.stores.get(store)!.key ?? defaultSerdes.key;
    const bytes = writeNow(serde, changelogName(this.topology, this.#settings.applicationId, store), key);
    const partition = partitionForKey(bytes!, taskCount);
    const task = `${id}_${partition}`;
    return {
      partition,
      active: plan.instances.find(({ active }) => active.includes(task))?.server ?? null,
      standby: plan.instances.flatMap(({ server, standby }) => (server !== null && standby.includes(task) ? [server] : [])),
      isLocal: this.#worker!.stores(store, false).has(partition),
    };
  }

  /** A store with one value for each key, such as that of a table. It has the partitions that are on this instance. */
  keyValueStore<K, V>(name: string, options: QueryOptions = {}): ReadOnlyKeyValueStore<K, V> {
    return keyValueView<K, V>(this.#viewed('keyValueStore', name, options));
  }

  /** The store of a table with `historyRetention`. */
  versionedKeyValueStore<K, V>(name: string, options: QueryOptions = {}): ReadOnlyVersionedKeyValueStore<K, V> {
    return versionedView<K, V>(this.#viewed('versionedKeyValueStore', name, options));
  }

  /** The windows of an aggregation. */
  windowStore<K, V>(name: string, options: QueryOptions = {}): ReadOnlyWindowStore<K, V> {
    return windowView<K, V>(this.#viewed('windowStore', name, options));
  }

  sessionStore<K, V>(name: string, options: QueryOptions = {}): ReadOnlySessionStore<K, V> {
    return sessionView<K, V>(this.#viewed('sessionStore', name, options));
  }

  /** Deletes the state that this application has on this machine. @throws StreamsError if an instance is running */
  async cleanUp(): Promise<void> {
    if (this.#state === 'REBALANCING' || this.#state === 'RUNNING' || this.#state === 'PENDING_SHUTDOWN')
      throw new StreamsError(`cleanUp: the application is ${this.#state}; close it first`);
    if (this.#statePath !== null) await deleteState(this.#statePath, this.#platform.files);
  }

  /** Commits what was processed, leaves the group and disconnects. */
  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  async #close(): Promise<void> {
    if (this.#state !== 'ERROR') this.#state = 'PENDING_SHUTDOWN';
    this.#stopping.abort();
    this.#worker?.stop();
    await this.#running;
    await this.#global?.close();
    this.#stateDirectory?.close();
    this.#metrics?.close();
    if (this.#state === 'PENDING_SHUTDOWN') this.#state = 'NOT_RUNNING';
  }

  #subtopologyOf(store: string): Subtopology {
    const found = this.topology
      .subtopologies()
      .find(({ nodes }) => nodes.some((node) => node.kind === 'processor' && node.stores.has(store)));
    if (found === undefined) throw new StreamsError(`the topology has no store '${store}'`);
    return found;
  }

  #viewed<Store>(kind: StoreKind, name: string, { includesStandbys = false }: QueryOptions): ViewedStore<Store> {
    const { isGlobal } = this.#subtopologyOf(name);
    const builder = this.topology.stores.get(name)!;
    if (storeKind(builder) !== kind) throw new StreamsError(`${kind}('${name}'): this store needs ${storeKind(builder)}('${name}')`);
    // The caller names the type, as the store's builder has it.
    const all = (): Map<number, Store> =>
      (isGlobal ? new Map([[0, this.#global?.stores.get(name)]]) : (this.#worker?.stores(name, includesStandbys) ?? new Map())) as Map<
        number,
        Store
      >;
    const ofKey = (key: unknown): Store => {
      const { partition, active } = this.queryMetadataForKey(name, key);
      const store = all().get(partition);
      if (store !== undefined) return store;
      throw new StreamsError(
        `store ${name}: partition ${partition} is not on this instance, but on ${active ?? 'one without applicationServer'}`,
      );
    };
    return { name, hasTimestamps: builder.hasTimestamps ?? false, ofKey, all: () => [...all().values()] };
  }

  get #statePath(): string | null {
    const { stateDir, applicationId } = this.#settings;
    return stateDir === null ? null : `${stateDir}/${applicationId}`;
  }

  /** Returns the topology with the topics that its patterns match now. */
  async #prepareTopics(admin: Admin): Promise<PreparedTopology> {
    const { applicationId, replicationFactor } = this.#settings;
    const topology = await findTopics(admin, this.topology, applicationId);
    return { topology, partitionCounts: await prepareTopics(admin, topology, applicationId, replicationFactor) };
  }

  /** Returns null if the application is closed meanwhile, which must not wait for a cluster that is away. */
  async #prepareAgain(): Promise<PreparedTopology | null> {
    const admin = new Admin(this.#client);
    const { signal } = this.#stopping;
    const close = (): void => void admin.close();
    signal.addEventListener('abort', close);
    try {
      return await this.#prepareTopics(admin);
    } catch (error) {
      if (signal.aborted) return null;
      throw error;
    } finally {
      signal.removeEventListener('abort', close);
      await admin.close();
    }
  }

  /** Replaces the worker after errors of the cluster, and when other topics match a pattern. Its tasks begin again from what was committed. */
  async #run(first: PreparedTopology, onRunning: () => void): Promise<void> {
    const metrics = this.#metrics!.worker();
    for (let isFirst = true; !this.#stopping.signal.aborted; isFirst = false) {
      try {
        const prepared = isFirst ? first : await this.#prepareAgain();
        if (prepared === null || this.#stopping.signal.aborted) break;
        this.#worker = this.#createWorker(prepared, metrics, onRunning);
        await this.#worker.run();
      } catch (error) {
        if (!isTransient(error)) throw error;
        if (this.#state === 'RUNNING') this.#state = 'REBALANCING';
        const { message } = error as Error;
        this.#platform.logger.warn('the tasks of this instance begin again after an error', { error: message });
        await pause(this.#platform.timers, 1_000);
      }
    }
    // `start` also ends if the application is closed before its tasks run.
    onRunning();
  }

  #createWorker(prepared: PreparedTopology, metrics: WorkerMetrics, onRunning: () => void): StreamsWorker {
    return new StreamsWorker({
      ...prepared,
      settings: this.#settings,
      client: this.#client,
      consumer: this.#options.consumer ?? {},
      producer: this.#options.producer ?? {},
      platform: this.#platform,
      processId: this.#processId,
      globalStores: this.#global!.stores,
      stateDirectory: this.#stateDirectory,
      metrics,
      onRestore: (progress) => this.#options.onRestore?.(progress),
      isPaused: () => this.#isPaused,
      onState: (state) => {
        if (this.#state === 'REBALANCING' || this.#state === 'RUNNING') this.#state = state;
        if (state === 'RUNNING') onRunning();
      },
    });
  }

  #fail(error: Error): void {
    if (this.#closing !== null) return;
    this.#state = 'ERROR';
    if (this.#options.onError !== undefined) this.#options.onError(error);
    else this.#platform.logger.error('the application has stopped because of an error', { error: error.message });
    void this.close();
  }
}
