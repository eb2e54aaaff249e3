/**
 * What a share worker with `deadLetter` does with a record. It keeps the lock and the slot during the retries, so these use up no
 * deliveries. The broker discards a record that is released at its last delivery, so such a record becomes a dead letter instead.
 */
import { abortable, type ChangeSignal } from '@millrace/network-client';
import type { Platform } from '@millrace/platform';
import type { ConsumerRecord } from '../consumer-record.js';
import type { ProcessSpans } from '../process-spans.js';
import { failureFields, moveFailedRecord, sendLetter, type DeadLetterOptions, type DeadLetterRecord } from '../run/dead-letter.js';
import { verdictOn } from '../run/failure-policy.js';
import { handlerRetries, type HandlerRetries, type RetrySettings } from '../run/lane.js';
import type { AcknowledgeType } from './acquired-records.js';
import type { Delivery } from './share-fetcher.js';

export interface RetriedCall extends Delivery {
  readonly abort: AbortController;
  failures: number;
}

export interface InPlaceParts<Call> {
  readonly platform: Platform;
  readonly spans: ProcessSpans;
  readonly changed: ChangeSignal;
  readonly groupId: string;
  readonly settings: RetrySettings;
  readonly deadLetter: DeadLetterOptions;
  /** Calls the handler once. */
  attempt(call: Call): Promise<unknown>;
  /** Never rejects. */
  deliveryLimit(): Promise<number>;
  isEnding(): boolean;
  /** Ends the run with this error. */
  fail(error: unknown): void;
}

export class RetriesInPlace<Call extends RetriedCall> {
  readonly #parts: InPlaceParts<Call>;

  constructor(parts: InPlaceParts<Call>) {
    this.#parts = parts;
  }

  /** During a stop it does not call the handler. Never rejects. */
  async process(call: Call): Promise<AcknowledgeType> {
    const parts = this.#parts;
    const { record } = call;
    let retries: HandlerRetries | undefined;
    let error: unknown;
    while (!parts.isEnding()) {
      let result: unknown;
      try {
        result = await abortable(call.abort.signal, parts.attempt(call));
        if (result !== 'release' && result !== 'reject') return 'accept';
        error = new Error(`the handler returned '${result}'`);
      } catch (thrown) {
        error = call.abort.signal.aborted ? new Error('the worker stopped, and the handler outlasted stopTimeoutMs') : thrown;
      }
      call.failures++;
      if (result === 'reject') return this.#giveUp(call, error);
      if (parts.isEnding()) break;
      const verdict = verdictOn(error, call.failures, 'share');
      if (verdict === 'fatal') {
        parts.fail(error);
        break;
      }
      retries ??= handlerRetries(parts.platform.random, parts.settings);
      const waitMs = retries.fail(record.offset);
      if (waitMs === null || verdict === 'bad record') return this.#giveUp(call, error);
      // A handler that returns 'release' knows of the failure.
      if (result !== 'release')
        parts.platform.logger.warn('processing a record failed, trying again', failureFields(record, error, call.failures));
      if (!(await this.#holdFor(call, waitMs))) return 'release';
    }
    if (!(await this.#isLastDelivery(record))) return 'release';
    return this.#giveUp(call, call.failures > 0 ? error : new Error('the worker stopped before it had begun the last delivery'));
  }

  /** Returns false if the lock cannot be kept, and another delivery follows. After the last one, only this worker has the record. */
  async #holdFor({ record, acquired }: Call, waitMs: number): Promise<boolean> {
    const isLast = await this.#isLastDelivery(record);
    const keepsRecord = (): boolean => isLast || (!acquired.isLost && acquired.isRenewable);
    await this.#parts.changed.until(() => this.#parts.isEnding() || !keepsRecord(), waitMs);
    return keepsRecord();
  }

  async #isLastDelivery({ deliveryCount }: ConsumerRecord): Promise<boolean> {
    // Kafka allows no limit below two.
    return deliveryCount! > 1 && deliveryCount! >= (await this.#parts.deliveryLimit());
  }

  async #giveUp({ record, failures }: Call, error: unknown): Promise<AcknowledgeType> {
    const { platform, spans, groupId, deadLetter } = this.#parts;
    const write = (copy: DeadLetterRecord): Promise<unknown> => sendLetter(deadLetter, copy);
    try {
      await moveFailedRecord({ platform, spans, groupId, deadLetter, write }, { record, error, failures });
      // After a rejection, the broker would write another dead letter to the queue of the group.
      return 'accept';
    } catch (failure) {
      this.#parts.fail(failure);
      if (await this.#isLastDelivery(record))
        platform.logger.error(
          'a dead letter could not be written at the last delivery, so the broker discards the record',
          failureFields(record, failure, failures),
        );
      return 'release';
    }
  }
}
