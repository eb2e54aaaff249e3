/** What source and sink tasks have in common for the worker that runs them. */
import { isRetriableFailure, type ClientOptions } from '@millrace/network-client';
import type { Platform } from '@millrace/platform';
import { sleep } from '@millrace/platform/waiting';
import type { LogLevels } from '../log-levels.js';
import type { TaskMetrics } from '../metrics/task-metrics.js';
import type { Config } from '../options/option.js';
import type { Plugins } from '../plugins.js';
import type { StopDeadline } from '../stop-deadline.js';
import type { SourceOffsets } from '../store/source-offsets.js';
import type { DamageReports } from './damage-reports.js';
import type { RecordErrorSettings } from './record-errors.js';
import type { Undelivered } from './undelivered.js';

export const RETRY_AFTER_MS = 1_000;

export interface Task {
  /** Stops and resumes the flow of records, without ending the task. */
  setPaused(isPaused: boolean): void;
  /** Ends the task and stores its progress. */
  stop(): Promise<void>;
  /** Resolves when the task has ended, and rejects if it has failed. */
  readonly ended: Promise<void>;
}

/** What a task needs from its worker. */
export interface TaskServices {
  readonly platform: Platform;
  readonly levels: LogLevels;
  readonly plugins: Plugins;
  readonly client: ClientOptions & { readonly platform: Platform };
  /** The settings of the worker. */
  readonly config: Config;
  readonly offsets: SourceOffsets;
  /** `offset.flush.interval.ms`; null if it is not set. */
  readonly flushIntervalMs: number | null;
  /** `task.shutdown.graceful.timeout.ms` */
  readonly stopTimeoutMs: number;
  readonly stopDeadline: StopDeadline;
  readonly metrics: TaskMetrics;
  readonly undelivered: Undelivered;
  readonly damage: DamageReports;
  /** Called once for each topic that a task reads or writes. */
  onTopic(topic: string): void;
  readonly sinksOf: (topic: string) => readonly string[];
  /** Null if records are written at least once. */
  readonly exactlyOnce: ExactlyOnce | null;
}

/** What the task of a source needs to write its records and offsets in transactions (KIP-618). */
export interface ExactlyOnce {
  readonly transactionalId: string;
  readonly offsetsTopic: string;
  /** Resolves when no task of an older config can write any more. */
  fenceOlderTasks(): Promise<void>;
  /** Whether this task is still the one to run, as far as the logs and the group's coordinator say at the time of the call. */
  isCurrent(): Promise<boolean>;
}

/** The services that all tasks of a worker share. */
export type SharedServices = Omit<TaskServices, 'metrics' | 'undelivered' | 'damage' | 'onTopic' | 'sinksOf' | 'exactlyOnce'>;

export interface TaskId {
  readonly connector: string;
  readonly task: number;
}

export function errorSettings(options: {
  readonly 'errors.retry.timeout': number;
  readonly 'errors.retry.delay.max.ms': number;
  readonly 'errors.tolerance': string;
  readonly 'errors.log.enable': boolean;
  readonly 'errors.log.include.messages': boolean;
}): RecordErrorSettings {
  return {
    retryTimeoutMs: options['errors.retry.timeout'],
    retryDelayMaxMs: options['errors.retry.delay.max.ms'],
    isTolerant: options['errors.tolerance'] === 'all',
    logs: options['errors.log.enable'],
    logsPlace: options['errors.log.include.messages'],
  };
}

/** Repeats a call to Kafka until the task has to stop, however long Kafka is unavailable. The task's status shows `subject` meanwhile. */
export async function waitOutOutage<Result>(
  { platform, stopDeadline, undelivered }: TaskServices,
  signal: AbortSignal,
  subject: string,
  call: () => Promise<Result>,
): Promise<Result> {
  try {
    for (;;) {
      try {
        return await stopDeadline.limit(call());
      } catch (error) {
        if (signal.aborted || !isRetriableFailure(error)) throw error;
        undelivered.report(subject, `trying again after: ${(error as Error).message}`);
        await sleep(platform.timers, RETRY_AFTER_MS, { signal });
        if (signal.aborted) throw error;
      }
    }
  } finally {
    undelivered.report(subject, null);
  }
}

/** Resolves when it is opened, so that a loop can wait while its task is paused. */
export class Gate {
  #opened: Promise<void> = Promise.resolve();
  #open: () => void = () => {};

  get isOpen(): Promise<void> {
    return this.#opened;
  }

  close(): void {
    this.open();
    this.#opened = new Promise((resolve) => {
      this.#open = resolve;
    });
  }

  open(): void {
    this.#open();
  }
}
