/** The errors with which both consumers refuse a way of reading that would lose records. */
import { partitionText } from '@millrace/network-client';
import type { Logger, Timers } from '@millrace/platform';
import { sleep } from '@millrace/platform/waiting';
import { warn } from '@millrace/platform/warnings';
import type { ConsumerRecord } from './consumer-record.js';

const REFUSAL_DELAY_MS = 100;
/** More frames than lie between a stream and the consumer. */
const STACK_FRAMES = 10;
/** A frame of an iterator's `next`, and below it a frame of a built-in module for streams. */
const nextCalledByStream = /\.next \(.*\n.*[ (]node:\S*stream/;

/** Skipping the record could lose it, and a repeat could go on for ever, so the application must choose. */
export function doubtError(caller: string, record: ConsumerRecord): TypeError {
  return new TypeError(
    `${caller}: a loop has not finished offset ${record.offset} of ${partitionText(record)}. Before you read on, call commit() if that record is processed or may be skipped, or rewind([record]) to receive it again`,
  );
}

/** Call this at `close`, with the record at which a loop has ended, and the first record of an array that is not committed. */
export function warnOfRepeat(logger: Logger, doubt: ConsumerRecord | undefined, listed: ConsumerRecord | undefined): void {
  const record = doubt ?? listed;
  if (record === undefined) return;
  const problem =
    doubt === undefined
      ? `the array of the last poll is not committed, and will be redelivered from offset ${record.offset}`
      : `a loop ended at offset ${record.offset}, so that record is not committed and will be redelivered`;
  warn(logger, 'MLR_LOOP_UNCOMMITTED', `${partitionText(record)}: ${problem}. If it was processed, call commit() before break or close`);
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
