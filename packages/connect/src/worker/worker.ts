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
  process: Task | null;
}

export interface WorkerListener {
  onState(id: TaskId, state: RunState, trace: string | null): void;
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

  /** Makes the task do what is wanted. A failed task stays as it is until it is stopped or has a new version. */
  async run(wanted: WantedTask): Promise<void> {
    const { version, isPaused } = wanted;
    let running = this.#tasks.get(keyOf(wanted));
    if (running !== undefined && (running.version !== version || running.isExpired)) {
      await this.stop(running);
      running = undefined;
    }
    running ??= this.#add(wanted);
    if (running.isPaused === isPaused || running.hasFailed) return;
    running.isPaused = isPaused;
    if (running.process !== null) running.process.setPaused(isPaused);
    else if (!isPaused) this.#start(running, wanted.config);
    if (!running.hasFailed) this.#report(running, isPaused ? 'PAUSED' : 'RUNNING');
  }

  /** Lets the next `run` start the task again. A stop from outside could overlap with that call, and the task would run twice. */
  expire(id: TaskId): void {
    const running = this.#tasks.get(keyOf(id));
    if (running !== undefined) running.isExpired = true;
  }

  /** Resolves when the task has stored its progress. */
  async stop(id: TaskId): Promise<void> {
    const running = this.#tasks.get(keyOf(id));
    if (running === undefined) return;
    this.#tasks.delete(keyOf(id));
    running.traceTimer?.cancel();
    this.metrics.removeTask(id.connector, running.metrics);
    await running.process?.stop();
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
    };
    this.#tasks.set(keyOf(running), running);
    this.metrics.addTask(connector, metrics);
    return running;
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
      if (!running.hasFailed) this.#report(running, running.isPaused === true ? 'PAUSED' : 'RUNNING');
    });
  }

  #start(running: RunningTask, given: Config): void {
    // Tasks put their ID into log lines, so it must have nothing else.
    const id: TaskId = { connector: running.connector, task: running.task };
    const fail = (error: Error): void => {
      if (this.#tasks.get(keyOf(running)) !== running) return;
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
      const Source = services.exactlyOnce === null ? SourceTask : RestartingSource;
      const process: Task =
        connector.kind === 'source' ? new Source(connector, config, id, services) : new SinkTask(connector, config, id, services);
      running.process = process;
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
