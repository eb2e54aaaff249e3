/** The records of a consumer one by one, for `for await` and for Node streams. */
import type { Platform } from '@millrace/platform';
import type { ConsumerRecord } from './consumer-record.js';
import type { HandedOut } from './handed-out.js';
import { ensureNoReadAhead, refuse } from './loop-errors.js';
import type { ProcessSpans } from './process-spans.js';

export interface RecordFeed {
  readonly handed: HandedOut;
  readonly spans: ProcessSpans;
  readonly platform: Platform;
  /** Call before the first record. @throws TypeError if the consumer is closed or is read in another way, or if a record is in doubt */
  begin(caller: string): void;
  /** Whether the consumer commits a record when the loop asks for the next one. */
  readonly commitsByItself: boolean;
  /** The end of `close`; null while the consumer is open. */
  closing(): Promise<void> | null;
  /** The next record. Undefined if `advance` must be awaited first. */
  take(): ConsumerRecord | undefined;
  /** Lets the event loop turn, takes part in the group, and waits a while for records, or for `wake` if none are wanted. */
  advance(wantsRecords: boolean, signal?: AbortSignal): Promise<void>;
  /** Ends the wait in `advance`. */
  wake(): void;
}

/** The feeds of all consumers. They are no members, because they are not for applications. */
export const feeds: WeakMap<object, RecordFeed> = new WeakMap();

/** The iterator of `for await`. */
export function recordLoop(feed: RecordFeed, signal: AbortSignal | undefined): AsyncGenerator<ConsumerRecord, void, void> {
  const state = { isOver: false, isActive: false };
  const loop = generate(feed, state, signal);
  const { next, return: finish, throw: fail } = loop;
  let waiting = 0;
  // Resuming a generator takes three promises for each record, so records that are here pass it by.
  loop.next = () => {
    const isBetweenRecords = waiting === 0 && state.isActive && !state.isOver && signal?.aborted !== true && feed.closing() === null;
    const record = isBetweenRecords ? feed.take() : undefined;
    if (record === undefined) {
      waiting++;
      return next.call(loop).finally(() => waiting--);
    }
    feed.handed.current = record;
    feed.spans.endAll();
    feed.spans.yielded(record);
    return Promise.resolve({ done: false, value: record });
  };
  const end = (): void => {
    state.isOver = true;
    if (state.isActive) feed.wake();
  };
  // A generator handles these calls only after a `next` that waits for records. By then `close` would have committed.
  loop.return = (value) => {
    end();
    return finish.call(loop, value);
  };
  loop.throw = (error) => {
    if (state.isActive) feed.handed.takeBackRecent();
    end();
    return fail.call(loop, error);
  };
  return loop;
}

async function* generate(
  feed: RecordFeed,
  state: { readonly isOver: boolean; isActive: boolean },
  signal: AbortSignal | undefined,
): AsyncGenerator<ConsumerRecord, void, void> {
  const { handed, spans } = feed;
  if (feed.commitsByItself) ensureNoReadAhead('use consumerStream(consumer)');
  try {
    if (feed.closing() === null) feed.begin('for await');
  } catch (error) {
    await refuse(feed.platform.timers, error);
  }
  state.isActive = true;
  try {
    while (feed.closing() === null && !state.isOver) {
      signal?.throwIfAborted();
      const record = feed.take();
      if (record === undefined) {
        await feed.advance(true, signal);
        continue;
      }
      handed.current = record;
      handed.isInLoopBody = true;
      spans.yielded(record);
      yield record;
      spans.endAll();
      handed.current = null;
      handed.isInLoopBody = false;
    }
  } finally {
    state.isActive = handed.isInLoopBody = false;
    spans.endAll();
    handed.putBackAhead();
    // `close` waits for the end of the body.
    if (feed.closing() !== null) feed.wake();
  }
  // Programs exit after the loop: the offsets must be committed by then.
  await feed.closing();
}
