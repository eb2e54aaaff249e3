/**
 * Keeps what runs in this process equal to what the logs say. Requests only append records. When these are replayed, `#reconcile` starts,
 * stops and pauses connectors and tasks until nothing differs, so it does not matter in which order configs, assignments and failures come.
 * All connectors share that loop, so it waits only briefly for the code of one. It runs again when that code has finished.
 */
import type { Platform } from '@millrace/platform';
import { logFailure } from '@millrace/platform/log-failure';
import { withTimeout } from '@millrace/platform/waiting';
import { watchCall } from '../long-call.js';
import type { ConfigProviders } from '../options/config-providers.js';
import type { Config } from '../options/option.js';
import type { Plugins } from '../plugins.js';
import type { ConnectLog } from '../store/connect-log.js';
import type { LeaderWriter } from '../store/leader-writer.js';
import type { ExactlyOnce, SharedServices, TaskId } from '../worker/task.js';
import { Worker } from '../worker/worker.js';
import {
  ConfigState,
  fencingRecord,
  loggerLevelOf,
  taskRecords,
  type ConnectorEntry,
  type LogRecord,
  type RestartRequest,
  type TargetState,
} from './config-state.js';
import type { Membership } from './membership.js';
import { keyOf, statusRecord, StatusState, topicDeletion, topicRecord, type Runnable, type RunState, type Status } from './status-state.js';
import { sinksOf } from './subscriptions.js';
import { taskConfigsOf } from './task-configs.js';

export interface HerderOptions {
  readonly platform: Platform;
  readonly plugins: Plugins;
  readonly providers: ConfigProviders;
  readonly configs: ConnectLog;
  /** Null without exactly-once support: then nothing stops a former leader from writing configs. */
  readonly leaderWriter: LeaderWriter | null;
  readonly statuses: ConnectLog;
  readonly membership: Membership;
  /** `host:port` */
  workerId(): string;
  /** `topic.tracking.enable` */
  readonly tracksTopics: boolean;
  readonly services: SharedServices;
  /** Sends the configs of tasks to the leader, which writes them. */
  publishTasks(leaderUrl: string, connector: string, configs: readonly Config[]): Promise<void>;
  /** Null for a standalone worker. */
  readonly exactlyOnce: {
    /** Whether the sources of this worker write in transactions. As the leader it also serves workers that are ahead of it in that. */
    readonly isEnabled: boolean;
    readonly groupId: string;
    readonly offsetsTopic: string;
    /** Aborts the open transactions of these producers. Later ones fail. */
    fenceProducers(transactionalIds: readonly string[]): Promise<void>;
    /** Lets the leader call `fenceOlderTasks`. */
    requestFencing(leaderUrl: string, connector: string): Promise<void>;
  } | null;
}

/** A connector that this worker runs: it decides about its tasks once for each version of its config. */
interface RunningConnector {
  readonly name: string;
  readonly version: number;
  targetState: TargetState;
  hasFailed: boolean;
  /** It has not decided about its tasks since its config has changed, or since a stop has erased them. */
  needsTasks: boolean;
  /** Set while `#reconcile` has gone on without its result. */
  division: Division | null;
}

/** A call that divides the work of a connector. */
interface Division {
  readonly configs: Promise<readonly Config[]>;
  isDone: boolean;
}

/**
 * How long `#reconcile` waits for a task to stop, or for a connector to divide its work. Most need far less, and a new task can then use
 * the port or the file that a deleted one had.
 */
const BRIEF_WAIT_MS = 1_000;

/** How long a connector waits before it sends the configs of its tasks to the leader again. */
const PUBLISH_RETRY_MS = 1_000;

const statesOf: Readonly<Record<TargetState, RunState>> = { STARTED: 'RUNNING', PAUSED: 'PAUSED', STOPPED: 'STOPPED' };

export class Herder {
  readonly configs: ConfigState = new ConfigState();
  readonly statuses: StatusState = new StatusState();
  readonly #options: HerderOptions;
  readonly #worker: Worker;
  readonly #connectors = new Map<string, RunningConnector>();
  /** The last call of `fenceOlderTasks` for each connector. */
  readonly #fencing = new Map<string, Promise<void>>();
  /** The last state of everything that runs here. */
  readonly #reported = new Map<string, Pick<Status, 'state' | 'trace'>>();
  #isLoaded = false;
  #isStopping = false;
  #reconciling: Promise<void> | null = null;
  /** Something has changed since `#reconcile` looked. */
  #isOutdated = false;
  /** Limits the wait for the last write of `#reconcile`, which makes one at a time. */
  #onStop: () => void = () => {};

  constructor(options: HerderOptions) {
    this.#options = options;
    this.#worker = new Worker(options.services, options.providers, {
      onState: (id, state, trace) => this.#onTaskState(id, state, trace),
      onStopChange: () => void this.#changed(),
      onTopic: (id, topic) => this.#onTopic(id.connector, id.task, topic),
      sinksOf: (topic) => sinksOf(topic, this.configs.connectors, options.services.plugins),
      exactlyOnceOf: (id, version) => this.#exactlyOnceOf(id, version),
    });
  }

  /** Whether the logs have been read. Until then, the REST API responds with 503. */
  get isStarted(): boolean {
    return this.#isLoaded;
  }

  /** Whether sources write in transactions. */
  get isExactlyOnce(): boolean {
    return this.#options.exactlyOnce?.isEnabled === true;
  }

  get membership(): Membership {
    return this.#options.membership;
  }

  /** Reads the logs, calls `prepare`, and then runs what this worker owns. */
  async start(prepare?: () => Promise<void>): Promise<void> {
    const { configs, statuses, membership } = this.#options;
    await statuses.start((record) => this.#replayStatus(record));
    await configs.start((record, offset) => this.#replay(record, offset));
    await prepare?.();
    this.#isLoaded = true;
    membership.start({ onAssigned: () => void this.#changed(), onRevoked: () => this.#awaitStops('released', (id) => !this.owns(id)) });
  }

  async stop(): Promise<void> {
    this.#isStopping = true;
    this.#onStop();
    await this.#awaitStops('ended', () => true);
    this.#worker.metrics.close();
    const { membership, configs, statuses, leaderWriter, services } = this.#options;
    // A join may be reading the configs. If Kafka is away, only the stop of that log ends it.
    await Promise.all([services.stopDeadline.close(() => membership.stop()), configs.stop(), statuses.stop()]);
    await leaderWriter?.close();
  }

  /** Only for the leader. Resolves when the records are replayed. */
  async append(records: readonly LogRecord[]): Promise<void> {
    const { leaderWriter, services } = this.#options;
    if (leaderWriter === null) return this.appendUnfenced(records);
    await services.stopDeadline.limit(leaderWriter.write(records));
    await this.readConfigs();
  }

  /** For records that any worker may write. */
  appendUnfenced(records: readonly LogRecord[]): Promise<void> {
    return this.#options.configs.append(records);
  }

  /** Reads what other workers have written. */
  readConfigs(): Promise<void> {
    return this.#options.configs.readToEnd();
  }

  owns(runnable: Runnable): boolean {
    return !this.#isStopping && this.#options.membership.owns(runnable);
  }

  /** Starts a connector or a task of this worker again. Resolves when that is done, or when the old task has used up its time. */
  async restart({ connector, task }: Runnable): Promise<void> {
    if (task === null) this.#connectors.delete(connector);
    else this.#worker.expire({ connector, task });
    await this.#awaitStops('released', (id) => id.connector === connector && id.task === task);
  }

  /**
   * Makes sure that no task of an older config can write. Only for the leader. The calls for one connector wait for each other: a second
   * fencing would also hit the new tasks that have started after the first.
   */
  fenceOlderTasks(connector: string): Promise<void> {
    const before = this.#fencing.get(connector) ?? Promise.resolve();
    const fenced = before.catch(() => {}).then(() => this.#fenceOlderTasks(connector));
    this.#fencing.set(connector, fenced);
    return fenced;
  }

  async #fenceOlderTasks(connector: string): Promise<void> {
    const { exactlyOnce } = this.#options;
    await this.readConfigs();
    const tasks = this.configs.find(connector)?.tasks ?? null;
    const unfenced = this.configs.unfencedTasksOf(connector);
    if (exactlyOnce === null || tasks === null || unfenced?.version === tasks.version) return;
    const count = tasks.configs.length;
    const older = Array.from({ length: unfenced?.count ?? 0 }, (_, task) => transactionalIdOf(exactlyOnce.groupId, { connector, task }));
    // The producer of a single task fences the one before it by itself.
    if (older.length > 0 && (older.length > 1 || count !== 1)) await exactlyOnce.fenceProducers(older);
    await this.append([fencingRecord(connector, { count, version: tasks.version })]);
  }

  #exactlyOnceOf(id: TaskId, version: number): ExactlyOnce | null {
    const { exactlyOnce, membership } = this.#options;
    if (exactlyOnce?.isEnabled !== true) return null;
    const { connector } = id;
    return {
      transactionalId: transactionalIdOf(exactlyOnce.groupId, id),
      offsetsTopic: exactlyOnce.offsetsTopic,
      fenceOlderTasks: () =>
        membership.isLeader ? this.fenceOlderTasks(connector) : exactlyOnce.requestFencing(membership.leaderUrl ?? '', connector),
      isCurrent: async () => {
        await this.readConfigs();
        // The heartbeat comes last, because the worker can lose its tasks while it reads.
        return (await membership.confirm()) && this.configs.find(connector)?.tasks?.version === version && this.owns(id);
      },
    };
  }

  /** Forgets the topics that a connector has used. */
  async resetTopics(connector: string): Promise<void> {
    await this.#options.statuses.append(this.statuses.topicsOf(connector).map((topic) => topicDeletion(topic, connector)));
  }

  /** A worker that was frozen or cut off writes its states late. The owner writes its own again, because compaction keeps the last. */
  #replayStatus(record: LogRecord): void {
    const { workerId, membership } = this.#options;
    const found = this.statuses.replay(record);
    if (found === null || found.status.workerId === workerId() || found.status.generation >= membership.generation) return;
    const own = this.#reported.get(keyOf(found.runnable));
    if (own !== undefined && this.owns(found.runnable)) this.#writeStatus(found.runnable, own);
  }

  #replay(record: LogRecord, offset: number): void {
    const before = this.#isLoaded ? runnablesOf(this.configs) : '';
    const restart = this.configs.replay(record, offset);
    if (!this.#isLoaded) return;
    // A connector can resume before `#reconcile` has seen that it was stopped.
    for (const running of this.#connectors.values()) running.needsTasks ||= this.configs.find(running.name)?.targetState === 'STOPPED';
    const logger = loggerLevelOf(record);
    if (logger !== null) this.#options.services.levels.set(logger.namespace, logger.level);
    if (restart !== null) void this.#restartAll(restart);
    if (runnablesOf(this.configs) !== before) this.#options.membership.onConfigChange();
    void this.#changed();
  }

  async #restartAll({ connector, onlyFailed, includesTasks }: RestartRequest): Promise<void> {
    const running = this.#connectors.get(connector);
    const isChosen = ({ hasFailed }: { readonly hasFailed: boolean }): boolean => !onlyFailed || hasFailed;
    if (running !== undefined && isChosen(running)) await this.restart({ connector, task: null });
    const tasks = includesTasks ? this.#worker.tasks.filter((task) => task.connector === connector && isChosen(task)) : [];
    await Promise.all(tasks.map((task) => this.restart(task)));
  }

  /** Like `#changed`, but also waits for those of the stopping tasks that `isChosen` selects. */
  async #awaitStops(event: 'released' | 'ended', isChosen: (id: TaskId) => boolean): Promise<void> {
    await this.#changed();
    await Promise.all(this.#worker.tasks.filter(isChosen).flatMap((id) => this.#worker.stopOf(id)?.[event] ?? []));
    await this.#changed();
  }

  /** Resolves when this worker does what the logs say now, apart from what waits for a slow task or connector. */
  async #changed(): Promise<void> {
    this.#isOutdated = true;
    this.#reconciling ??= this.#reconcileAll();
    await this.#reconciling;
  }

  async #reconcileAll(): Promise<void> {
    try {
      while (this.#isOutdated) await this.#reconcile();
    } finally {
      // In the same turn as the last look, so that no change comes in between.
      this.#reconciling = null;
    }
  }

  async #reconcile(): Promise<void> {
    this.#isOutdated = false;
    await this.#stopUnwanted();
    for (const { name } of this.configs.connectors) {
      // It can have changed while the connectors before it were started.
      const entry = this.configs.find(name);
      if (entry === null) continue;
      if (this.owns({ connector: name, task: null })) await this.#runConnector(entry);
      if (entry.targetState === 'STOPPED' || entry.tasks === null) continue;
      const { configs, version } = entry.tasks;
      const isPaused = entry.targetState === 'PAUSED';
      for (const [task, config] of configs.entries())
        if (this.owns({ connector: entry.name, task })) this.#worker.run({ connector: entry.name, task, config, version, isPaused });
    }
  }

  async #stopUnwanted(): Promise<void> {
    for (const { name } of this.#connectors.values()) {
      const runnable = { connector: name, task: null };
      const exists = this.configs.find(name) !== null;
      if (exists && this.owns(runnable)) continue;
      this.#connectors.delete(name);
      this.#report(runnable, exists ? 'UNASSIGNED' : 'DESTROYED');
      if (exists || !this.#options.membership.isLeader) continue;
      // Nobody awaits most reconciliations, so a rejection would end the worker.
      const forgotten = this.resetTopics(name).catch((failure: Error) => {
        this.#options.platform.logger.warn('cannot forget the topics of a deleted connector', { connector: name, error: failure.message });
      });
      await this.#waitForWrite(forgotten);
    }
    const outdated = this.#worker.tasks.filter((id) => {
      const version = this.#versionOf(id);
      return version === null || !this.owns(id) || this.#worker.isOutdated(id, version);
    });
    const stops = outdated.flatMap((id) => this.#worker.beginStop(id)?.ended ?? []);
    if (stops.length > 0) await this.#waitBriefly(Promise.all(stops));
    for (const { connector, task } of outdated) {
      const id = { connector, task };
      // The config can have changed during the wait.
      const exists = this.#versionOf(id) !== null;
      if (!(exists && this.owns(id)) && this.#worker.remove(id)) this.#report(id, exists ? 'UNASSIGNED' : 'DESTROYED');
    }
  }

  /** The version of the config of a task. Null if no worker should run it. */
  #versionOf({ connector, task }: TaskId): number | null {
    const { targetState, tasks = null } = this.configs.find(connector) ?? {};
    return targetState !== 'STOPPED' && tasks !== null && task < tasks.configs.length ? tasks.version : null;
  }

  #waitBriefly(work: Promise<unknown>): Promise<unknown> {
    return withTimeout(this.#options.platform.timers, BRIEF_WAIT_MS, work, () => {});
  }

  async #runConnector(entry: ConnectorEntry): Promise<void> {
    const { name, version, targetState } = entry;
    const running = this.#connectors.get(name);
    const needsTasks = running?.version !== version || running.needsTasks;
    // A paused connector goes on with the tasks that it has.
    const decides = needsTasks && targetState === 'STARTED';
    if (!decides && running?.version === version && running.targetState === targetState) return;
    const earlier = running?.version === version ? running.division : null;
    const next: RunningConnector = { name, version, targetState, hasFailed: false, needsTasks: needsTasks && !decides, division: null };
    this.#connectors.set(name, next);
    try {
      if (decides) {
        const division = earlier ?? (await this.#beginDivision(entry));
        if (!division.isDone) {
          next.division = division;
          next.needsTasks = true;
          return;
        }
        await this.#publishTasks(entry, await division.configs);
      }
      this.#report({ connector: name, task: null }, statesOf[targetState]);
    } catch (error) {
      next.hasFailed = true;
      this.#options.providers.hideIn(entry.config, error as Error);
      this.#options.platform.logger.error('a connector has failed', { connector: name, error: (error as Error).message });
      this.#report({ connector: name, task: null }, 'FAILED', (error as Error).stack);
    }
    if (running?.version !== version || earlier !== null) this.#worker.metrics.connectorStarts.record(Number(!next.hasFailed));
  }

  async #beginDivision({ name, config }: ConnectorEntry): Promise<Division> {
    const { platform, plugins, providers } = this.#options;
    const isAwaited = (): boolean => this.#connectors.get(name)?.division === division;
    const show = (text: string | null): void => {
      if (text !== null && isAwaited()) this.#report({ connector: name, task: null }, 'RUNNING', `Waiting: ${text}`);
    };
    const observer = { platform, logger: platform.logger.child({ connector: name }), show };
    const configs = watchCall("the connector's tasks()", taskConfigsOf(name, config, plugins, providers), observer);
    const division: Division = { configs, isDone: false };
    const onDone = (): void => {
      division.isDone = true;
      void this.#changed();
    };
    await this.#waitBriefly(configs.then(onDone, onDone));
    return division;
  }

  /** Writes the configs of the tasks if they are not those in the log. */
  async #publishTasks({ name, version, tasks }: ConnectorEntry, configs: readonly Config[]): Promise<void> {
    const { platform, membership, publishTasks } = this.#options;
    if (tasks?.connectorVersion === version && JSON.stringify(tasks.configs) === JSON.stringify(configs)) return;
    const written = membership.isLeader ? this.append(taskRecords(name, configs)) : publishTasks(membership.leaderUrl ?? '', name, configs);
    const settled = written.catch((error: Error) => {
      // The leader may be changing.
      logFailure(platform.logger, 'warn', 'cannot send the configs of tasks to the leader, trying again', error, { connector: name });
      const retry = (): void => {
        if (this.#connectors.get(name)?.version === version) this.#connectors.delete(name);
        void this.#changed();
      };
      platform.timers.schedule(PUBLISH_RETRY_MS, retry, { keepAlive: false });
    });
    await this.#waitForWrite(settled);
  }

  /** If Kafka or the leader is away, a write takes minutes to fail. A worker that stops gives it as long as a task. It must not reject. */
  #waitForWrite(write: Promise<void>): Promise<void> {
    const { platform, services } = this.#options;
    return new Promise((resolve) => {
      this.#onStop = () => resolve(withTimeout(platform.timers, services.stopTimeoutMs, write, () => {}));
      if (this.#isStopping) this.#onStop();
      void write.then(resolve);
    });
  }

  /** A task that has moved away can still be stopping here. Its status belongs to the next owner. */
  #onTaskState(id: TaskId, state: RunState, trace: string | null): void {
    const hasMoved = this.#worker.stopOf(id) !== null && this.#versionOf(id) !== null && !this.#options.membership.owns(id);
    if (!hasMoved) this.#report(id, state, trace);
  }

  #report(runnable: Runnable, state: RunState, trace: string | null = null): void {
    const { workerId, membership, plugins } = this.#options;
    const own = { state, trace };
    if (state === 'UNASSIGNED' || state === 'DESTROYED') this.#reported.delete(keyOf(runnable));
    else this.#reported.set(keyOf(runnable), own);
    if (runnable.task === null) {
      const className = this.configs.find(runnable.connector)?.config['connector.class'] ?? '';
      this.#worker.metrics.setConnector(runnable.connector, plugins.connectors.find(className), state);
    }
    // Another worker may have started it already. Then its producer has made the task of this worker fail.
    const current = this.statuses.of(runnable);
    const isElsewhere = current !== null && current.workerId !== workerId();
    if (isElsewhere && (state === 'UNASSIGNED' || (state === 'FAILED' && current.generation > membership.generation))) return;
    this.#writeStatus(runnable, own);
  }

  #writeStatus(runnable: Runnable, own: Pick<Status, 'state' | 'trace'>): void {
    const { workerId, membership, statuses, platform } = this.#options;
    const status = { ...own, workerId: workerId(), generation: membership.generation };
    statuses.append([statusRecord(runnable, status)]).catch((failure: Error) => {
      logFailure(platform.logger, 'warn', 'cannot write the state of a connector', failure, { connector: runnable.connector });
    });
  }

  #onTopic(connector: string, task: number, topic: string): void {
    const { tracksTopics, statuses, platform } = this.#options;
    if (!tracksTopics || this.statuses.topicsOf(connector).includes(topic)) return;
    statuses.append([topicRecord(topic, connector, task, platform.clock.now())]).catch((failure: Error) => {
      logFailure(platform.logger, 'warn', 'cannot write the topics of a connector', failure, { connector });
    });
  }
}

/** As Apache's workers name the producers of tasks, so that both fence each other. */
function transactionalIdOf(groupId: string, { connector, task }: TaskId): string {
  return `${groupId}-${connector}-${task}`;
}

/** All connectors with their numbers of tasks: the group has to share them again when this changes. */
function runnablesOf(state: ConfigState): string {
  return state.connectors
    .map(({ name, tasks, targetState }) => `${name}:${targetState === 'STOPPED' ? 0 : (tasks?.configs.length ?? 0)}`)
    .join('\n');
}
