/** Prints records as they arrive, for both console consumers. */
import type { ToolIo } from '../../cli/io.js';
import { recordCounter } from '../../cli/progress.js';
import type { MessageFormatter } from './message-formatter.js';
import type { ConsumedRecord } from './ports.js';

/** How long one poll waits. */
const POLL_MS = 1000;

export interface PrintOptions {
  maxMessages: number;
  /** Ends after this time without a record. Infinity: never. */
  timeoutMs: number;
  /** Prints `shutdown_complete` at the end. */
  printsShutdown: boolean;
  formatter: MessageFormatter;
}

export interface RecordSource {
  /** Subscribes to the topics. */
  begin(): void | Promise<void>;
  /** Waits for records; returns none if none arrive in time. */
  poll(timeoutMs: number): Promise<readonly ConsumedRecord[]>;
  /** Ends a waiting poll. */
  wakeup(): void;
  isAtEnd?(): boolean;
  onPrinted?(record: ConsumedRecord): void;
  /** @throws the error if it must end the tool */
  onError(record: ConsumedRecord, error: unknown): void;
  /** These were polled and not printed. */
  onRest?(records: readonly ConsumedRecord[]): void;
}

export async function printRecords(options: PrintOptions, source: RecordSource, io: ToolIo): Promise<number> {
  const state = { isStopped: false, processed: 0 };
  const stop = (): void => {
    state.isStopped = true;
    source.wakeup();
  };
  const releases = [io.onInterrupt(stop), io.onOutputClosed(stop)];
  try {
    await source.begin();
    const count = recordCounter(io, 'Processed');
    let lastRecordMs = io.nowMs();
    while (!state.isStopped && state.processed < options.maxMessages && source.isAtEnd?.() !== true) {
      const records = await source.poll(Math.min(POLL_MS, options.timeoutMs));
      if (records.length > 0) lastRecordMs = io.nowMs();
      else if (io.nowMs() - lastRecordMs >= options.timeoutMs) break;
      const before = state.processed;
      try {
        await printAll(records, options, source, state, io);
      } finally {
        // Also after a failure, or the group would commit records that were never printed.
        source.onRest?.(records.slice(state.processed - before));
      }
      // Otherwise the records themselves show the progress.
      if (io.isOutputFile === true) count(state.processed - before);
    }
    return 0;
  } finally {
    for (const release of releases) release();
    io.err(`Processed a total of ${state.processed} messages`);
    if (options.printsShutdown) io.out('shutdown_complete');
  }
}

async function printAll(
  records: readonly ConsumedRecord[],
  options: PrintOptions,
  source: RecordSource,
  state: { isStopped: boolean; processed: number },
  io: ToolIo,
): Promise<void> {
  for (const record of records) {
    if (state.isStopped || state.processed >= options.maxMessages) return;
    await print(record, options, source, io);
    state.processed++;
  }
}

async function print(record: ConsumedRecord, { formatter }: PrintOptions, source: RecordSource, io: ToolIo): Promise<void> {
  let bytes: Uint8Array;
  try {
    const formatted = formatter(record);
    // Without await for the usual case: this runs for each record.
    bytes = formatted instanceof Uint8Array ? formatted : await formatted;
  } catch (error) {
    source.onError(record, error);
    return;
  }
  await io.writeBytes(bytes);
  source.onPrinted?.(record);
}
