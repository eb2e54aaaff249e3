/**
 * What a share worker does with a record. It keeps the lock and the slot during the retries, so these use up no deliveries. The last
 * delivery only writes the dead letter, because the record may be the reason why the workers of its earlier deliveries have crashed.
 */
import { abortable, type ChangeSignal } from '@millrace/network-client';
import type { Platform } from '@millrace/platform';
import type { FailureMetrics } from '../consumer-metrics.js';
import type { ProcessSpans } from '../process-spans.js';
import { failureFields, moveFailedRecord, sendLetter, type DeadLetterOptions, type DeadLetterRecord } from '../run/dead-letter.js';
import { verdictOn } from '../run/failure-policy.js';
import { handlerRetries, type HandlerRetries, type RetrySettings } from '../run/lane.js';
import type { AcknowledgeType } from './acquired-records.js';
import type { GroupRules } from './group-rules.js';
import type { Delivery } from './share-fetcher.js';
import type { Turns } from './turns.js';

export interface RetriedCall extends Delivery {
  readonly abort: AbortController;
  failures: number;
}

export interface InPlaceParts<Call> {
  readonly platform: Platform;
  readonly spans: ProcessSpans;
  readonly failureMetrics: FailureMetrics;
  readonly changed: ChangeSignal;
  readonly groupId: string;
  readonly settings: RetrySettings;
  readonly deadLetter: DeadLetterOptions | undefined;
  readonly rules: GroupRules;
  readonly turns: Turns;
  /** Calls the handler once. */
  attempt(call: Call): Promise<unknown>;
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
    if (record.deliveryCount! >= parts.rules.deliveryLimit) {
      const error = new Error(`no worker finished the record in ${record.deliveryCount! - 1} deliveries`);
      parts.turns.activate(call);
      return this.#giveUp(call, error);
    }
    let retries: HandlerRetries | undefined;
    let error: unknown;
    while (!parts.isEnding()) {
      if (!parts.turns.begin(call)) {
        await parts.turns.wait(call);
        if (parts.isEnding() || call.acquired.isLost) break;
      }
      let result: unknown;
      try {
        result = await abortable(call.abort.signal, parts.attempt(call));
        if (result !== 'release' && result !== 'reject') return 'accept';
        error = new Error(`the handler returned '${result}'`);
      } catch (thrown) {
        error = thrown;
      }
      call.failures++;
      parts.failureMetrics.failedCalls++;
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
      parts.failureMetrics.retries++;
      // A handler that returns 'release' knows of the failure.
      if (result !== 'release')
        parts.platform.logger.warn('processing a record failed, trying again', failureFields(record, error, call.failures));
      parts.turns.end(call);
      if (!(await this.#holdFor(call, waitMs))) break;
    }
    return 'release';
  }

  /** Returns false if the lock cannot be kept. The next delivery then takes over. */
  async #holdFor({ acquired }: Call, waitMs: number): Promise<boolean> {
    const keepsRecord = (): boolean => !acquired.isLost && acquired.isRenewable;
    await this.#parts.changed.until(() => this.#parts.isEnding() || !keepsRecord(), waitMs);
    return keepsRecord();
  }

  async #giveUp({ record, failures }: Call, error: unknown): Promise<AcknowledgeType> {
    const { platform, spans, failureMetrics, groupId, deadLetter, rules } = this.#parts;
    if (deadLetter === undefined) {
      platform.logger.error(
        "a record could not be processed, rejecting it to the group's dead-letter topic",
        failureFields(record, error, failures),
      );
      failureMetrics.deadLetters++;
      // At the last delivery a release has the same effect, and the dead letter then gives the deliveries as its reason.
      return record.deliveryCount! >= rules.deliveryLimit ? 'release' : 'reject';
    }
    const write = (copy: DeadLetterRecord): Promise<unknown> => sendLetter(deadLetter, copy);
    try {
      await moveFailedRecord({ platform, spans, failureMetrics, groupId, deadLetter, write }, { record, error, failures });
      // After a rejection, the broker would write another dead letter to the queue of the group.
      return 'accept';
    } catch (failure) {
      this.#parts.fail(failure);
      if (record.deliveryCount! >= rules.deliveryLimit && rules.current?.lossReason !== null)
        platform.logger.error(
          'a dead letter could not be written at the last delivery, so the broker may discard the record',
          failureFields(record, failure, failures),
        );
      return 'release';
    }
  }
}
