/** The errors with which both consumers refuse a way of reading that would lose records. */
import { partitionText, type HealthProblem } from '@millrace/network-client';
import type { Logger, Timers } from '@millrace/platform';
import { sleep } from '@millrace/platform/waiting';
import { warn } from '@millrace/platform/warnings';
import type { Unsettled } from './open-poll.js';

const REFUSAL_DELAY_MS = 100;
/** More frames than lie between a stream and the consumer. */
const STACK_FRAMES = 10;
/** A frame of an iterator's `next`, and below it a frame of a built-in module for streams. */
const nextCalledByStream = /\.next \(.*\n.*[ (]node:\S*stream/;

const CORRECT_LOOP = `
  const records = await consumer.poll();
  for (const record of records) await handle(record);
  consumer.processed(records);
`;

/** Skipping an unsettled record could lose it, and a repeat could go on for ever, so the application must choose before it reads on. */
export class ReadGuard {
  readonly #unsettled: () => Unsettled | undefined;
  readonly #advice: string;
  #hasRefused = false;

  /** `advice` ends the error for a poll. */
  constructor(unsettled: () => Unsettled | undefined, advice: string = '') {
    this.#unsettled = unsettled;
    this.#advice = advice;
  }

  /** A loop that catches all errors would otherwise look healthy, although it never gets another record. */
  get problems(): HealthProblem[] {
    const record = this.#hasRefused ? this.#unsettled()?.record : undefined;
    if (record === undefined) return [];
    const text = `${partitionText(record)} is stuck at offset ${record.offset}: reads fail until that record is processed, committed or rewound`;
    return [{ code: 'RECORD_STUCK', text }];
  }

  /** @throws TypeError if a record is not settled */
  ensureSettled(caller: string): void {
    const unsettled = this.#unsettled();
    this.#hasRefused = unsettled !== undefined;
    if (unsettled === undefined) return;
    const place = `offset ${unsettled.record.offset} of ${partitionText(unsettled.record)}`;
    throw new TypeError(
      unsettled.of === 'loop'
        ? `${caller}: a loop has not finished ${place}. Before you read on, call commit() if that record is processed or may be skipped, or rewind([record]) to receive it again`
        : `${caller}: the last poll is not settled, beginning at ${place}. Call processed or commit when its records are processed:${CORRECT_LOOP}After a failure, call rewind(records) to receive them again${this.#advice}`,
    );
  }
}

/** Call this at `close`. */
export function warnOfRepeat(logger: Logger, unsettled: Unsettled | undefined): void {
  if (unsettled === undefined) return;
  const { record } = unsettled;
  const problem =
    unsettled.of === 'loop'
      ? `a loop ended at offset ${record.offset}, so that record is not committed and will be redelivered. If it was processed, call commit() before break or close`
      : `the last poll is not settled, and will be redelivered from offset ${record.offset}. If its records were processed, call processed(records) before close`;
  warn(logger, 'MLR_LOOP_UNCOMMITTED', `${partitionText(record)}: ${problem}`);
}

/** A loop that catches all errors reads again at once. Without a delay, it would block the event loop and flood the log. */
export async function refuse(timers: Timers, error: unknown): Promise<never> {
  await sleep(timers, REFUSAL_DELAY_MS);
  throw error;
}

/**
 * Call when a loop asks for its first record. The streams of Node.js call an iterator exactly as `for await` does, but ask for the next
 * record before the last one is processed. Only the call stack shows the difference.
 * @throws TypeError if such a stream is the caller
 */
export function ensureNoReadAhead(remedy: string): void {
  const limit = Error.stackTraceLimit;
  // Programs lower the limit to make errors cheaper. An assignment would throw if `Error` is frozen.
  Reflect.set(Error, 'stackTraceLimit', STACK_FRAMES);
  const { stack = '' } = new Error();
  Reflect.set(Error, 'stackTraceLimit', limit);
  if (nextCalledByStream.test(stack))
    throw new TypeError(`pipeline and Readable.from read ahead, so this consumer would count unprocessed records as processed; ${remedy}`);
}
