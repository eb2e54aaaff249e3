/** The tasks that run in this process. */
import type { Timer } from '@millrace/platform';
import type { RunState } from '../herder/status-state.js';
import { TaskMetrics } from '../metrics/task-metrics.js';
import { WorkerMetrics } from '../metrics/worker-metrics.js';
import type { Config } from '../options/option.js';
import type { ConfigProviders } from '../options/config-providers.js';
import { findConnector } from '../options/validate-connector.js';
import { DamageNotes } from '../store/damage-notes.js';
import { DamageReports } from './damage-reports.js';
import { RestartingSource } from './restarting-source.js';
import { SinkTask } from './sink-task.js';
import { SourceTask } from './source-task.js';
import { TaskStop } from './task-stop.js';
import type { ExactlyOnce, SharedServices, Task, TaskId, TaskServices } from './task.js';
import { Undelivered } from './undelivered.js';

/** A topic with many bad records changes the trace often, and each report is a record in the status topic. */
const TRACE_DELAY_MS = 500;

/** What a task should do. A new version of its config starts it again. */
export interface WantedTask extends TaskId {
  readonly config: Config;
  readonly version: number;
  readonly isPaused: boolean;
}

interface RunningTask extends TaskId {
  readonly version: number;
  readonly metrics: TaskMetrics;
  /** Null before the first start. */
  isPaused: boolean | null;
  hasFailed: boolean;
  isExpired: boolean;
  /** What the task does not deliver although it runs. */
  trace: string | null;
  /** Set while a change of `trace` waits to be reported. */
  traceTimer: Timer | null;
  /** Null if it has not started because it is paused, and after a failure. */
  process: Process | null;
  /** Set once the process has to stop. The task stays in the worker until that has ended, so that it never runs twice here. */
  stop: TaskStop | null;
  /** Whether the herder wants a successor for the process that stops. */
  isAwaited: boolean;
}

interface Process {
  readonly task: Task;
  readonly isSource: boolean;
  readonly undelivered: Undelivered;
}

export interface WorkerListener {
  onState(id: TaskId, state: RunState, trace: string | null): void;
  /** A task that had to stop has ended, or has used up its time. A `run` or `remove` that had to wait for it may succeed now. */
  onStopChange(): void;
  /** A task reads or writes this topic for the first time. */
  onTopic(id: TaskId, topic: string): void;
  /** The names of the connectors that subscribe to a topic. */
  sinksOf(topic: string): readonly string[];
  /** Null if sources write at least once. */
  exactlyOnceOf(id: TaskId, version: number): ExactlyOnce | null;
}

export class Worker {
  readonly metrics: WorkerMetrics;
  readonly #services: SharedServices;
  readonly #providers: ConfigProviders;
  readonly #listener: WorkerListener;
  readonly #tasks = new Map<string, RunningTask>();

  constructor(services: SharedServices, providers: ConfigProviders, listener: WorkerListener) {
    this.metrics = new WorkerMetrics(services.platform, (connector) => new DamageNotes(services.offsets, connector).count);
    this.#services = services;
    this.#providers = providers;
    this.#listener = listener;
  }

  get tasks(): readonly (TaskId & { readonly hasFailed: boolean })[] {
    return [...this.#tasks.values()];
  }

  /**
   * Makes the task do what is wanted, unless an earlier one has to end first. A failed task stays as it is until it is stopped or has a
   * new version.
   */
  run(wanted: WantedTask): void {
    const { version, isPaused } = wanted;
    const earlier = this.#tasks.get(keyOf(wanted));
    if (earlier !== undefined && this.isOutdated(wanted, version) && !this.#remove(earlier)) return this.#await(earlier);
    if (!this.#tasks.has(keyOf(wanted)) && this.#hasOlderSource(wanted)) return;
    const running = this.#tasks.get(keyOf(wanted)) ?? this.#add(wanted);
    if (running.isPaused === isPaused || running.hasFailed) return;
    running.isPaused = isPaused;
    if (running.process !== null) running.process.task.setPaused(isPaused);
    else if (!isPaused) this.#start(running, wanted.config);
    this.#reportState(running);
  }

  /** Whether the task that is here has to make way for a new one. */
  isOutdated(id: TaskId, version: number): boolean {
    const running = this.#tasks.get(keyOf(id));
    return running !== undefined && (running.version !== version || running.isExpired);
  }

  /** Lets the next `run` start the task again. */
  expire(id: TaskId): void {
    const running = this.#tasks.get(keyOf(id));
    if (running !== undefined) running.isExpired = true;
  }

  /** Tells the task to stop. Returns null if it was told before, or has no process. */
  beginStop(id: TaskId): TaskStop | null {
    const running = this.#tasks.get(keyOf(id));
    if (running === undefined || running.process === null || running.stop !== null) return null;
    const { task, isSource, undelivered } = running.process;
    const { platform, stopTimeoutMs } = this.#services;
    running.isExpired = true;
    this.metrics.removeTask(id.connector, running.metrics);
    const onOverdue = (): void => {
      const text = `has not stopped within task.shutdown.graceful.timeout.ms=${stopTimeoutMs}. This worker does not start it again until it has ended.`;
      platform.logger.warn(`a task ${text}`, { connector: id.connector, task: id.task });
      undelivered.showWait('end', `the task ${text}`);
    };
    const onChange = (): void => this.#listener.onStopChange();
    return (running.stop = new TaskStop(task, { timers: platform.timers, stopTimeoutMs, isSource, onOverdue, onChange }));
  }

  /** Null unless the task has been told to stop. */
  stopOf(id: TaskId): TaskStop | null {
    return this.#tasks.get(keyOf(id))?.stop ?? null;
  }

  /** Stops the task, and forgets it if it has ended. Returns whether it has. */
  remove(id: TaskId): boolean {
    const running = this.#tasks.get(keyOf(id));
    if (running === undefined) return true;
    running.isAwaited = false;
    return this.#remove(running);
  }

  #remove(running: RunningTask): boolean {
    this.beginStop(running);
    if (running.stop === null) this.metrics.removeTask(running.connector, running.metrics);
    else if (running.stop.state !== 'ended') return false;
    this.#tasks.delete(keyOf(running));
    running.traceTimer?.cancel();
    return true;
  }

  /** Another worker may have written the status in the meantime, and it must show why the task does not start here. */
  #await(earlier: RunningTask): void {
    if (!earlier.isAwaited && earlier.trace !== null) this.#reportState(earlier);
    earlier.isAwaited = true;
  }

  /** A new config can move a table to another task, which must not read its offset before the old task has stored it. */
  #hasOlderSource({ connector, version }: WantedTask): boolean {
    return [...this.#tasks.values()].some(
      (other) =>
        other.connector === connector && other.version !== version && other.process?.isSource === true && other.stop?.state === 'stopping',
    );
  }

  #add({ connector, task, version }: WantedTask): RunningTask {
    const metrics = new TaskMetrics(this.#services.platform, { connector, task });
    const running = {
      connector,
      task,
      version,
      metrics,
      isPaused: null,
      hasFailed: false,
      isExpired: false,
      trace: null,
      traceTimer: null,
      process: null,
      stop: null,
      isAwaited: false,
    };
    this.#tasks.set(keyOf(running), running);
    this.metrics.addTask(connector, metrics);
    return running;
  }

  #reportState(running: RunningTask): void {
    if (!running.hasFailed) this.#report(running, running.isPaused === true ? 'PAUSED' : 'RUNNING');
  }

  #report(running: RunningTask, state: RunState, error?: Error): void {
    running.metrics.state = state;
    this.#listener.onState(
      { connector: running.connector, task: running.task },
      state,
      error === undefined ? running.trace : (error.stack ?? null),
    );
  }

  #setTrace(running: RunningTask, trace: string | null): void {
    if (this.#tasks.get(keyOf(running)) !== running) return;
    running.trace = trace;
    running.traceTimer ??= this.#services.platform.timers.schedule(TRACE_DELAY_MS, () => {
      running.traceTimer = null;
      this.#reportState(running);
    });
  }

  #start(running: RunningTask, given: Config): void {
    // Tasks put their ID into log lines, so it must have nothing else.
    const id: TaskId = { connector: running.connector, task: running.task };
    const fail = (error: Error): void => {
      if (running.stop !== null) return;
      running.hasFailed = true;
      running.process = null;
      this.#providers.hideIn(given, error);
      this.#services.platform.logger.error('a task has failed', { ...id, error: error.message });
      this.#report(running, 'FAILED', error);
    };
    try {
      const config = this.#providers.resolve(given);
      const connector = findConnector(this.#services.plugins, config['connector.class'] ?? '');
      const services: TaskServices = {
        ...this.#services,
        metrics: running.metrics,
        undelivered: new Undelivered(this.#services.platform.logger.child({ ...id }), (trace) =>
          this.#setTrace(running, trace === null ? null : this.#providers.hide(given, trace)),
        ),
        damage: new DamageReports(new DamageNotes(this.#services.offsets, id.connector), {
          clock: this.#services.platform.clock,
          logger: this.#services.platform.logger.child({ ...id }),
          config,
          hideSecrets: (text) => this.#providers.hide(given, text),
        }),
        onTopic: (topic) => this.#listener.onTopic(id, topic),
        sinksOf: (topic) => this.#listener.sinksOf(topic),
        exactlyOnce: connector.kind === 'source' ? this.#listener.exactlyOnceOf(id, running.version) : null,
      };
      running.metrics.beans.add('connect-undelivered-metrics', { count: () => services.undelivered.count });
      const Source = services.exactlyOnce === null ? SourceTask : RestartingSource;
      const process: Task =
        connector.kind === 'source' ? new Source(connector, config, id, services) : new SinkTask(connector, config, id, services);
      running.process = { task: process, isSource: connector.kind === 'source', undelivered: services.undelivered };
      process.ended.catch(fail);
    } catch (error) {
      fail(error as Error);
    }
    this.metrics.taskStarts.record(Number(!running.hasFailed));
  }
}

function keyOf({ connector, task }: TaskId): string {
  return `${task}:${connector}`;
}
