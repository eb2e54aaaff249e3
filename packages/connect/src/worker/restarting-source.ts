/**
 * Starts an exactly-once source again from its stored offsets when the broker has ended its transaction. The broker reports a successor
 * with the same errors, so it is the new `SourceTask` that finds out whether it may write, before its producer fences anyone.
 */
import type { Timer } from '@millrace/platform';
import { sleep } from '@millrace/platform/waiting';
import { TransactionError } from '@millrace/producer';
import { ErrorCode } from '@millrace/protocol/internal';
import type { SourceConnector } from '../connector.js';
import type { Config } from '../options/option.js';
import { SourceTask } from './source-task.js';
import { RETRY_AFTER_MS, type Task, type TaskId, type TaskServices } from './task.js';

/** Which of them a producer gets depends on the request, and on the cluster's version of transactions. */
const expiryCodes: ReadonlySet<number> = new Set([
  ErrorCode.INVALID_PRODUCER_EPOCH,
  ErrorCode.PRODUCER_FENCED,
  ErrorCode.INVALID_TXN_STATE,
  ErrorCode.TRANSACTION_ABORTABLE,
  ErrorCode.INVALID_PRODUCER_ID_MAPPING,
]);

const SUBJECT = 'transactions';
const REMEDY = 'If Kafka was available, raise producer.override.transaction.timeout.ms, or let the source write smaller transactions';

export class RestartingSource implements Task {
  readonly ended: Promise<void>;
  readonly #create: () => SourceTask;
  readonly #id: TaskId;
  readonly #services: TaskServices;
  readonly #stopping = new AbortController();
  #task: SourceTask;
  #isPaused = false;
  /** How many transactions have expired since the source last ran well. */
  #expiries = 0;
  #recovery: Timer | null = null;

  /** @throws ConfigError */
  constructor(connector: SourceConnector, config: Config, id: TaskId, services: TaskServices) {
    this.#id = id;
    this.#services = services;
    this.#create = () => new SourceTask(connector, config, id, services, (timeoutMs) => this.#onCommit(timeoutMs));
    this.#task = this.#create();
    this.ended = this.#run();
  }

  setPaused(isPaused: boolean): void {
    this.#isPaused = isPaused;
    this.#task.setPaused(isPaused);
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#task.stop();
  }

  async #run(): Promise<void> {
    const { signal } = this.#stopping;
    for (;;) {
      try {
        return await this.#task.ended;
      } catch (error) {
        if (signal.aborted || !(error instanceof TransactionError && expiryCodes.has(error.code))) throw error;
        this.#onExpiry(error);
      } finally {
        this.#recovery?.cancel();
        this.#recovery = null;
      }
      await sleep(this.#services.platform.timers, RETRY_AFTER_MS, { signal });
      if (signal.aborted) return;
      this.#task = this.#create();
      this.#task.setPaused(this.#isPaused);
    }
  }

  #onExpiry(error: Error): void {
    const { platform, undelivered } = this.#services;
    platform.logger.warn(`a source starts again from its stored offsets, because its transaction has expired or was fenced. ${REMEDY}`, {
      ...this.#id,
      error: error.message,
    });
    if (++this.#expiries > 1) undelivered.report(SUBJECT, `${this.#expiries} have expired, and the task has started again. ${REMEDY}`);
  }

  /** One commit proves little: a source can commit a heartbeat each time, and then begin the transaction that is too long. */
  #onCommit(transactionTimeoutMs: number): void {
    if (this.#expiries === 0) return;
    const { platform, undelivered } = this.#services;
    const recover = (): void => {
      this.#expiries = 0;
      undelivered.report(SUBJECT, null);
    };
    this.#recovery ??= platform.timers.schedule(2 * transactionTimeoutMs, recover, { keepAlive: false });
  }
}
