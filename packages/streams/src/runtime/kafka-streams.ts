/** Runs a topology on a cluster. Several instances with the same `applicationId` share the work. */
import { Admin } from '@millrace/admin';
import { checkedNumber, checkOptionNames } from '@millrace/config/options';
import {
  clientSettings,
  ErrorCode,
  isRetriableFailure,
  KafkaError,
  type ClientOptions,
  type Health,
  type HealthOptions,
} from '@millrace/network-client';
import type { Platform } from '@millrace/platform';
import { logFailure } from '@millrace/platform/log-failure';
import { sleep } from '@millrace/platform/waiting';
import { TransactionError } from '@millrace/producer';
import { partitionForKey } from '@millrace/protocol/internal';
import { writeNow } from '../serdes.js';
import { deleteState, StateDirectory } from '../state/disk-state.js';
import type { ReadOnlyKeyValueStore } from '../state/key-value-store.js';
import type { ReadOnlySessionStore } from '../state/session-store.js';
import type { ReadOnlyVersionedKeyValueStore } from '../state/versioned-store.js';
import type { ReadOnlyWindowStore } from '../state/window-store.js';
import { StreamsError, TasksLost } from '../streams-error.js';
import { errorOf } from '../failures/failed-record.js';
import { changelogName } from '../task/stream-task.js';
import { checkTopology } from '../topology/check-topology.js';
import type { Subtopology, Topology } from '../topology/topology.js';
import { refuseUnreadRepartitions } from './changed-topology.js';
import { GlobalStores } from './global-stores.js';
import { groupTopology } from './group-topology.js';
import { refuseDeletedInput } from './incomplete-input.js';
import { createDeadLetterTopic, findTopics, prepareTopics } from './internal-topics.js';
import { JoinedKeys } from './joined-keys.js';
import { LocalStore, type StorePartitions } from './local-store.js';
import { deleteOldState } from './old-state.js';
import { prepareSerdes } from './prepare-serdes.js';
import { recordCodes } from './record-failures.js';
import { isTopologyRefused, replaceTopology } from './replace-topology.js';
import { resetAdvice } from './reset-advice.js';
import { checkState } from './state-and-offsets.js';
import { keyValueView, sessionView, storeKind, versionedView, windowView, type StoreKind, type ViewedStore } from './store-views.js';
import { withApplicationProblems } from './streams-health.js';
import { StreamsMetrics, type WorkerMetrics } from './streams-metrics.js';
import { clientOptionsOf, streamsSettings, type StreamsOptions, type StreamsSettings, type StreamsState } from './streams-options.js';
import { StreamsWorker } from './streams-worker.js';
import type { WorkerOptions } from './worker-options.js';
import type { InstanceMetadata } from './task-assignor.js';
import type { StateCheck, TopicCheck } from './topic-records.js';
import { warnOfDeadLetterInput, warnOfUnusedChangelogs } from './topic-warnings.js';
import { nodeStatuses, type TopologyStatus } from './topology-status.js';

export type { StreamsState };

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

const CLOSE_TIMEOUT_MS = 30_000;

type PreparedTopology = Pick<WorkerOptions, 'topology' | 'partitionCounts' | 'joinedKeys' | 'resetAdvice'>;

/** The group has gone on without this instance, or has members of another program, such as a Java one that has ended a moment ago. */
const groupCodes: ReadonlySet<number> = new Set([
  ErrorCode.ILLEGAL_GENERATION,
  ErrorCode.UNKNOWN_MEMBER_ID,
  ErrorCode.STALE_MEMBER_EPOCH,
  ErrorCode.INCONSISTENT_GROUP_PROTOCOL,
  ErrorCode.GROUP_ID_NOT_FOUND,
]);

/** The group has rebalanced between the processing of records and their commit. */
const rebalanceCodes: ReadonlySet<number> = new Set([ErrorCode.ILLEGAL_GENERATION, ErrorCode.STALE_MEMBER_EPOCH]);

const permanentCodes: ReadonlySet<number> = new Set([ErrorCode.INVALID_TOPIC_EXCEPTION, ErrorCode.UNSUPPORTED_VERSION]);

/** Whether a new worker can succeed. */
function isTransient(error: unknown): boolean {
  if (error instanceof TransactionError) return !isPermanent(error.cause);
  if (error instanceof TasksLost || isRetriableFailure(error)) return true;
  return error instanceof KafkaError && groupCodes.has(error.code);
}

/** Whether each new transaction would fail for the same reason. */
function isPermanent(cause: unknown): boolean {
  if (cause instanceof KafkaError)
    return recordCodes.has(cause.code) || permanentCodes.has(cause.code) || cause.name.endsWith('_AUTHORIZATION_FAILED');
  // The producer refuses a wrong timestamp or partition with these.
  return cause instanceof TypeError || cause instanceof RangeError;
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
  readonly #otherwisePartitioned = new Set<number>();
  readonly #commitLimit = { records: Infinity };
  readonly #uncommitted: WorkerOptions['uncommitted'] = { sinceMs: null };
  /** Ends when `start` and the last worker have. It never rejects. */
  #running: Promise<void> = Promise.resolve();
  #closing: Promise<boolean> | null = null;
  /** Why the last commit has failed. */
  #lastFailure: Error | null = null;
  /** Why the instance begins no tasks during a deployment. */
  #waitReason: string | null = null;

  /** Connects on `start`. @throws TypeError or RangeError naming the option that is wrong */
  constructor(topology: Topology, options: StreamsOptions) {
    this.topology = topology;
    this.#options = options;
    this.#settings = streamsSettings(options, topology);
    checkTopology(topology, this.#settings.deadLetterTopic !== null);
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
   * Creates the internal topics and joins the group. Resolves when the first tasks run, with their state restored. It also
   * resolves if the instance must wait for those of another topology, because a rolling deployment stops them only then.
   * @throws StreamsError if an input topic is missing or incomplete, the topology does not fit the topics or the stored state, or transactions are refused
   */
  async start(): Promise<void> {
    if (this.#state !== 'CREATED') throw new StreamsError(`start: the application is ${this.#state}; create another one to start again`);
    let hasStarted = false;
    await new Promise<void>((resolve, reject) => {
      const onRunning = (): void => {
        hasStarted = true;
        resolve();
      };
      this.#running = this.#run(onRunning).then(onRunning, async (error: Error) => {
        this.#lastFailure = error;
        if (hasStarted) return this.#fail(error);
        if (this.#stopping.signal.aborted) return;
        this.#setState('ERROR');
        await this.#releaseResources();
        reject(error);
      });
      // `start` also ends if the application is closed before its tasks run.
      this.#stopping.signal.addEventListener('abort', () => (this.#lastFailure === null ? resolve() : reject(this.#lastFailure)));
      this.#setState('REBALANCING');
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

  /**
   * Whether a broker responds, and the instance has its tasks with their state, and can commit. Resolves also if not. An instance that waits
   * for those of another topology is healthy, because a rolling deployment stops them only then.
   */
  async health(options: HealthOptions = {}): Promise<Health> {
    const isWorking = this.#worker?.hasAssignment === true && this.#waitReason === null;
    // A consumer is closed between two workers, and has no positions while it waits.
    const admin = isWorking ? null : new Admin(this.#client);
    try {
      const health = await (admin ?? this.#worker!).health(options);
      const nowMs = this.#platform.clock.monotonic();
      return withApplicationProblems(health, {
        state: this.#state,
        failure: this.#lastFailure,
        isAssigned: this.#state === 'RUNNING' || this.#worker?.hasAssignment === true,
        overdueMs: nowMs - (this.#uncommitted.sinceMs ?? nowMs) - this.#settings.commitIntervalMs,
      });
    } finally {
      await admin?.close();
    }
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
   * Which instance has the state of a key, if the key is in the partition that Kafka gives it. That is not so with another partitioner.
   * @throws StreamsError while the tasks are being assigned, or if the topology has no such store
   */
  queryMetadataForKey(store: string, key: unknown): KeyQueryMetadata {
    const { id, isGlobal } = this.#subtopologyOf(store);
    // Every instance has the whole table.
    if (isGlobal) return { partition: 0, active: this.#settings.applicationServer, standby: [], isLocal: true };
    const plan = this.#worker?.plan;
    const taskCount = plan?.taskCounts[id];
    if (plan === undefined || taskCount === undefined) throw this.#unavailable(store);
    const partition = partitionForKey(this.#keyBytes(store, key), taskCount);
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

  /** Commits what was processed, leaves the group and disconnects, within 30 seconds. It logs an error if the last commit fails. */
  close(): Promise<void>;
  /** The same within this time. Resolves with false if records were processed but not committed: they will be processed again. */
  close(options: { timeoutMs?: number }): Promise<boolean>;
  close(options?: { timeoutMs?: number }): Promise<boolean | void> {
    checkOptionNames<{ timeoutMs?: number }>('close', options ?? {}, { timeoutMs: {} }, '{ timeoutMs: 5000 }');
    const timeoutMs = checkedNumber('close: timeoutMs', options?.timeoutMs ?? CLOSE_TIMEOUT_MS, 0);
    const closed = this.#closeWithin(timeoutMs);
    return options === undefined ? closed.then(() => {}) : closed;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  /** A later call can have less time than the first. */
  #closeWithin(timeoutMs: number): Promise<boolean> {
    const { clock, timers } = this.#platform;
    this.#worker?.stop(clock.monotonic() + timeoutMs);
    this.#stopping.abort();
    const closing = (this.#closing ??= this.#close());
    if (['CREATED', 'REBALANCING', 'RUNNING'].includes(this.#state)) this.#setState('PENDING_SHUTDOWN');
    return new Promise((resolve, reject) => {
      const timer = timers.schedule(timeoutMs, () => {
        const reason = new StreamsError(`close: not finished within timeoutMs=${timeoutMs}`);
        this.#lastFailure ??= reason;
        this.#worker?.giveUp(reason);
        resolve(this.#onClosed());
      });
      closing.finally(() => timer.cancel()).then(resolve, reject);
    });
  }

  async #close(): Promise<boolean> {
    // `start` may still be reading them. Otherwise the tasks need them until their last commit.
    if (this.#worker === null) await this.#global?.close();
    await this.#running;
    await this.#releaseResources();
    return this.#onClosed();
  }

  async #releaseResources(): Promise<void> {
    await this.#global?.close();
    this.#stateDirectory?.close();
    this.#stateDirectory = null;
    this.#metrics?.close();
  }

  /** Returns whether all work is committed. */
  #onClosed(): boolean {
    const isCommitted = this.#worker?.isCommitted ?? true;
    if (this.#state !== 'PENDING_SHUTDOWN') return isCommitted;
    const fields = this.#lastFailure === null ? {} : { error: this.#lastFailure.message };
    if (!isCommitted) this.#platform.logger.error('closed without a last commit: some records will be processed again', fields);
    this.#setState('NOT_RUNNING');
    return isCommitted;
  }

  #setState(state: StreamsState): void {
    const previous = this.#state;
    if (state === previous) return;
    this.#state = state;
    const report = (error: unknown): void => this.#platform.logger.error('onStateChange has failed', { error: errorOf(error).message });
    try {
      Promise.resolve(this.#options.onStateChange?.(state, previous)).catch(report);
    } catch (error) {
      report(error);
    }
  }

  #keyBytes(store: string, key: unknown): Uint8Array {
    if (key === null || key === undefined) throw new TypeError(`store ${store}: expected a key, got ${key}`);
    const serde = this.topology.stores.get(store)!.key ?? this.topology.defaultSerdes.key;
    return writeNow(serde, changelogName(this.topology, this.#settings.applicationId, store), key);
  }

  #subtopologyOf(store: string): Subtopology {
    const found = this.topology
      .subtopologies()
      .find(({ nodes }) => nodes.some((node) => node.kind === 'processor' && node.stores.has(store)));
    if (found === undefined) throw new StreamsError(`the topology has no store '${store}'`);
    return found;
  }

  #viewed<Store>(kind: StoreKind, name: string, options: QueryOptions): ViewedStore<Store> {
    checkOptionNames<QueryOptions>(kind, options, { includesStandbys: {} }, '{ includesStandbys: true }');
    const { includesStandbys = false } = options;
    const subtopology = this.#subtopologyOf(name);
    const builder = this.topology.stores.get(name)!;
    if (storeKind(builder) !== kind) throw new StreamsError(`${kind}('${name}'): this store needs ${storeKind(builder)}('${name}')`);
    return new LocalStore<Store>({
      builder,
      keyBytes: (key) => this.#keyBytes(name, key),
      partitions: () => this.#partitionsOf(name, subtopology, includesStandbys),
      ownerOf: (key) => this.queryMetadataForKey(name, key).active,
    });
  }

  #partitionsOf(store: string, { id, isGlobal }: Subtopology, includesStandbys: boolean): StorePartitions {
    // The first worker begins when the global tables are complete.
    const worker = this.#state === 'RUNNING' || this.#state === 'REBALANCING' ? this.#worker : null;
    if (worker !== null && isGlobal)
      return { readable: new Map([[0, this.#global!.stores.get(store)!]]), restoring: [], count: 1, isOtherwisePartitioned: false };
    const count = worker?.hasAssignment === true ? worker.plan.taskCounts[id] : undefined;
    if (count === undefined) throw this.#unavailable(store);
    return {
      readable: worker!.stores(store, includesStandbys),
      restoring: worker!.restoring(store),
      count,
      isOtherwisePartitioned: this.#otherwisePartitioned.has(id),
    };
  }

  #unavailable(store: string): StreamsError {
    const isWaiting = this.#state === 'RUNNING' && this.#waitReason !== null;
    return new StreamsError(`store ${store}: the application is ${isWaiting ? `waiting, because ${this.#waitReason}` : this.#state}`);
  }

  get #statePath(): string | null {
    const { stateDir, applicationId } = this.#settings;
    return stateDir === null ? null : `${stateDir}/${applicationId}`;
  }

  /** Runs `work` with an admin client that a stop closes, because a stop must not wait for a cluster that is away. */
  async #withAdmin<Result>(work: (admin: Admin) => Promise<Result>): Promise<Result> {
    const admin = new Admin(this.#client);
    const { signal } = this.#stopping;
    const close = (): void => void admin.close();
    signal.addEventListener('abort', close);
    try {
      signal.throwIfAborted();
      return await work(admin);
    } finally {
      signal.removeEventListener('abort', close);
      await admin.close();
    }
  }

  /** Returns the topology with the topics that its patterns match now. */
  async #prepareTopics(admin: Admin): Promise<PreparedTopology> {
    const { applicationId, replicationFactor } = this.#settings;
    const wait = (delayMs: number): Promise<void> => sleep(this.#platform.timers, delayMs, { signal: this.#stopping.signal });
    const topology = await findTopics(admin, this.topology, applicationId, wait);
    const check = this.#stateCheck(admin, topology);
    const counts = await prepareTopics(
      admin,
      topology,
      applicationId,
      replicationFactor,
      check.logger,
      check.resetAdvice,
      async (missing) => {
        if (this.#worker !== null && missing.length === 0) return;
        await this.#insist(() => checkState(check, missing));
        await this.#insist(() => refuseDeletedInput(check, missing));
      },
      wait,
    );
    const joinedKeys = new JoinedKeys(topology, applicationId, counts, check.resetAdvice);
    await this.#advise(joinedKeys.sample(check));
    return { topology, partitionCounts: counts, joinedKeys, resetAdvice: check.resetAdvice };
  }

  #stateCheck(admin: Admin, topology: Topology): StateCheck {
    const [settings, client, platform] = [this.#settings, this.#client, this.#platform];
    const { applicationId } = settings;
    const own = { settings, client, platform, logger: platform.logger, signal: this.#stopping.signal };
    return { ...own, admin, topology, applicationId, resetAdvice: resetAdvice(topology, applicationId, client) };
  }

  /** Gets ready what all workers share. */
  async #prepare(admin: Admin): Promise<PreparedTopology> {
    const { applicationId, recordingLevel, deadLetterTopic, replicationFactor } = this.#settings;
    if (this.#statePath !== null) this.#stateDirectory = await StateDirectory.open(this.#statePath, this.#platform);
    const prepared = await this.#prepareTopics(admin);
    const check: TopicCheck = { admin, topology: prepared.topology, applicationId, logger: this.#platform.logger };
    await this.#advise(warnOfUnusedChangelogs(check));
    if (deadLetterTopic !== null) warnOfDeadLetterInput(check, deadLetterTopic);
    if (deadLetterTopic !== null) await this.#insist(() => createDeadLetterTopic(admin, deadLetterTopic, replicationFactor));
    if (this.#stateDirectory !== null) await deleteOldState(check, this.#stateDirectory);
    await prepareSerdes(prepared.topology, applicationId);
    this.#stopping.signal.throwIfAborted();
    this.#metrics = new StreamsMetrics(this.#platform, this.#options.clientId ?? `${applicationId}-${this.#processId}`, {
      applicationId,
      processId: this.#processId,
      topology: this.topology.describe().toString(),
      recordingLevel,
      state: () => this.#state,
    });
    const onDropped = this.topology.globalStores.size === 0 ? () => {} : this.#metrics.globalTask();
    this.#global = new GlobalStores(this.topology, this.#settings, this.#client, this.#platform, onDropped);
    await this.#global.start(admin, (error) => this.#fail(error));
    return prepared;
  }

  /** A check that cannot be made does not stop the application. Resolves with whether another attempt can succeed. @throws what the check refuses */
  async #advise(check: Promise<void>): Promise<boolean> {
    try {
      await check;
      return false;
    } catch (error) {
      if (error instanceof StreamsError) throw error;
      if (this.#stopping.signal.aborted) return false;
      logFailure(this.#platform.logger, 'warn', 'cannot check the topics of the application', error);
      return isRetriableFailure(error);
    }
  }

  /** Repeats a check during an outage, because what follows it would hide what it looks for. */
  async #insist(check: () => Promise<void>): Promise<void> {
    const { signal } = this.#stopping;
    while (await this.#advise(check())) await sleep(this.#platform.timers, 1_000, { signal });
    signal.throwIfAborted();
  }

  /** Replaces the worker after errors of the cluster, and when other topics match a pattern. Its tasks begin again from what was committed. */
  async #run(onRunning: () => void): Promise<void> {
    const { signal } = this.#stopping;
    const first = await this.#withAdmin((admin) => this.#prepare(admin));
    const metrics = this.#metrics!.worker();
    for (let isFirst = true; !signal.aborted; isFirst = false) {
      try {
        const prepared = isFirst ? first : await this.#withAdmin((admin) => this.#prepareTopics(admin));
        if (signal.aborted) break;
        this.#worker = this.#createWorker(prepared, metrics, onRunning);
        await this.#runWorker(this.#worker, onRunning);
      } catch (error) {
        if (signal.aborted || !isTransient(error)) throw error;
        if (this.#state === 'RUNNING') this.#setState('REBALANCING');
        const { message } = error as Error;
        const isRebalance = error instanceof KafkaError && rebalanceCodes.has(error.code);
        const advice = isRebalance ? '. A rebalance has interrupted a commit: no record is lost, and no action is needed' : '';
        this.#platform.logger.warn(`the tasks of this instance begin again after an error${advice}`, { error: message });
        await sleep(this.#platform.timers, 1_000);
      }
    }
  }

  async #runWorker(worker: StreamsWorker, onRunning: () => void): Promise<void> {
    try {
      await worker.run();
    } catch (error) {
      if (!isTopologyRefused(error)) throw error;
      const { applicationId: groupId, replicationFactor } = this.#settings;
      const replacement = {
        groupId,
        topology: groupTopology(this.topology, groupId, replicationFactor),
        client: this.#client,
        platform: this.#platform,
        signal: this.#stopping.signal,
        onWait: (reason: string): void => {
          this.#onWait(reason);
          this.#onWorkerState('RUNNING', onRunning);
        },
      };
      if (!replacement.signal.aborted) await this.#withAdmin((admin) => replaceTopology({ ...replacement, admin }));
    }
  }

  #onWorkerState(state: 'REBALANCING' | 'RUNNING', onRunning: () => void): void {
    if (this.#state === 'REBALANCING' || this.#state === 'RUNNING') this.#setState(state);
    if (state === 'RUNNING') onRunning();
  }

  #onWait(reason: string | null): void {
    if (reason === this.#waitReason) return;
    this.#waitReason = reason;
    if (reason === null) this.#platform.logger.info('the group runs the topology of this instance');
    else this.#platform.logger.warn('this instance begins no tasks until the instances with another topology have stopped', { reason });
  }

  #createWorker(prepared: PreparedTopology, metrics: WorkerMetrics, onRunning: () => void): StreamsWorker {
    return new StreamsWorker({
      ...prepared,
      settings: this.#settings,
      client: this.#client,
      otherwisePartitioned: this.#otherwisePartitioned,
      commitLimit: this.#commitLimit,
      uncommitted: this.#uncommitted,
      platform: this.#platform,
      processId: this.#processId,
      globalStores: this.#global!.stores,
      stateDirectory: this.#stateDirectory,
      metrics,
      onRestore: (progress) => this.#options.onRestore?.(progress),
      isPaused: () => this.#isPaused,
      onState: (state) => this.#onWorkerState(state, onRunning),
      onWait: (reason) => this.#onWait(reason),
      onTakeover: async () => {
        try {
          await this.#withAdmin((admin) => this.#insist(() => refuseUnreadRepartitions(this.#stateCheck(admin, prepared.topology))));
        } catch (error) {
          if (!this.#stopping.signal.aborted) throw error;
        }
      },
    });
  }

  #fail(error: Error): void {
    if (this.#closing !== null) return;
    this.#lastFailure = error;
    this.#setState('ERROR');
    void this.close();
    if (this.#options.onError !== undefined) return this.#options.onError(error);
    this.#platform.logger.error('the application has stopped because of an error', { error: error.message });
    // Otherwise the process would end as if all were well, and a supervisor would not start it again.
    if (this.#options.platform === undefined) process.exitCode ??= 1;
  }
}
