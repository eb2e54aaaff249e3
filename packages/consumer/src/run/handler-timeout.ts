/** The option `handlerTimeoutMs` of consumers and share consumers. Nothing can stop a handler, so a run only stops waiting for it. */
import { partitionText } from '@millrace/network-client';
import { onAbort } from '@millrace/network-client';
import type { Timers } from '@millrace/platform';
import type { ConsumerRecord } from '../consumer-record.js';

export interface TimedAttempt {
  /** The first record of the call. */
  readonly record: ConsumerRecord;
  /** Aborted when the run abandons the call. The time limit ends there, because no retry can follow. */
  readonly abandoned: AbortSignal;
  invoke(signal: AbortSignal): unknown;
  /** Must call `abort`. `returned` resolves when the handler has ended after all. */
  onTimeout?(abort: () => void, returned: Promise<unknown>): void;
}

/** The outcome of the handler, or an error with the name `TimeoutError`, which is also the reason of the attempt's signal. */
export function withHandlerTimeout(timers: Timers, timeoutMs: number, attempt: TimedAttempt): Promise<unknown> {
  const { record, abandoned } = attempt;
  const controller = new AbortController();
  return new Promise((resolve, reject) => {
    const expire = (): void => {
      const place = `offset ${record.offset} of ${partitionText(record)}`;
      const error = new Error(`the handler for ${place} has not finished within handlerTimeoutMs=${timeoutMs}`);
      error.name = 'TimeoutError';
      forget();
      reject(error);
      const abort = (): void => controller.abort(error);
      if (attempt.onTimeout === undefined) abort();
      else attempt.onTimeout(abort, returned);
    };
    const timer = timers.schedule(timeoutMs, expire, { keepAlive: false });
    const forget = onAbort(abandoned, () => {
      timer.cancel();
      controller.abort(abandoned.reason);
    });
    const invoke = async (): Promise<unknown> => attempt.invoke(controller.signal);
    const returned = invoke()
      .then(resolve, reject)
      .finally(() => {
        timer.cancel();
        forget();
      });
  });
}
