/**
 * Decides when a log is synced, and tells those who wait for that. `LogFlusher` and `LogJournal` carry the syncs out. The invariants:
 *
 * - `flushedOffset` and `durableOffset` rise only here, and only after the sync of all earlier records has ended.
 * - While a write must be durable, because of `syncsWrites` or of a waiter, it goes to the journal or starts a flush.
 * - Each waiter is called once: when its offset is synced, or when the log fails, closes, loses that offset or finds its disk full.
 */
import type { Clock } from '@millrace/platform';
import type { Journal } from '../journal/journal.js';
import type { LogJournal } from '../journal/log-journal.js';
import type { LogSegment } from '../segment/log-segment.js';
import type { LogConfig } from './log-config.js';
import type { LogFlusher } from './log-flusher.js';
import { type LogOffsets, ownOffsets } from './log-offsets.js';
import { OffsetWaiters, whenReached } from './offset-waiters.js';

/** What the decision to sync needs of a log. */
export interface DurableLog {
  readonly logEndOffset: number;
  readonly writtenOffset: number;
  readonly durableOffset: number;
  readonly flushedOffset: number;
  readonly failure: Error | null;
  readonly isClosed: boolean;
  readonly endError: Error | null;
  readonly config: Pick<LogConfig, 'flushMessages' | 'flushMs'>;
  readonly segments: { readonly active: LogSegment };
  readonly environment: { readonly clock: Clock };
  readonly [ownOffsets]: Pick<LogOffsets, 'noteFlushed' | 'noteDurable'>;
  /** Called after `durableOffset` or `flushedOffset` may have risen. */
  noteSynced(): void;
}

export class LogDurability {
  readonly #log: DurableLog;
  readonly #flusher: LogFlusher;
  readonly #journal: LogJournal;
  readonly #flushedWaiters = new OffsetWaiters<Error | null>(null);
  readonly #durableWaiters = new OffsetWaiters<Error | null>(null);
  #syncsEveryWrite = false;
  #lastFlushMs: number;

  constructor(log: DurableLog, flusher: LogFlusher, journal: LogJournal) {
    this.#log = log;
    this.#flusher = flusher;
    this.#journal = journal;
    this.#lastFlushMs = log.environment.clock.now();
  }

  /** Whether each write starts a sync. */
  get syncsWrites(): boolean {
    return this.#syncsEveryWrite || this.#log.config.flushMessages === 1;
  }

  get isFlushing(): boolean {
    return this.#flusher.isRunning;
  }

  /** The monotonic time at which a flush with several steps, as after a roll, last finished one: the sync of its files, or of the directory. */
  get flushProgressMs(): number {
    return this.#flusher.progressMs;
  }

  /** While this is on, each write starts a sync, as with flush.messages=1. Turning it on also syncs the records that the log has. */
  syncEveryWrite(isOn: boolean): void {
    this.#syncsEveryWrite = isOn;
    if (isOn && this.#log.failure === null) this.#syncWritten();
  }

  /** Syncs everything that was appended so far. Waits while the disk is full. */
  async flush(): Promise<void> {
    if (this.#log.failure !== null) throw this.#log.failure;
    await this.#flusher.flush();
  }

  /** Resolves when everything before `offset` is synced. Starts a flush if necessary. */
  whenFlushed(offset: number): Promise<void> {
    const { flushedOffset, endError } = this.#log;
    if (flushedOffset >= offset) return Promise.resolve();
    if (endError !== null) return Promise.reject(endError);
    const flushed = whenReached(this.#flushedWaiters, offset);
    this.#flushInBackground();
    return flushed;
  }

  /** Resolves when everything before `offset` survives a power failure. Starts a sync if necessary. */
  whenDurable(offset: number): Promise<void> {
    const { durableOffset, endError } = this.#log;
    if (durableOffset >= offset) return Promise.resolve();
    if (endError !== null) return Promise.reject(endError);
    const durable = whenReached(this.#durableWaiters, offset);
    this.#syncWritten();
    return durable;
  }

  /** Starts a flush if there are unflushed records, and the last flush was `flush.ms` ago. */
  flushIfDue(now: number): void {
    const { failure, flushedOffset, logEndOffset, config } = this.#log;
    if (failure === null && flushedOffset < logEndOffset && now - this.#lastFlushMs >= config.flushMs) this.#flushInBackground();
  }

  // The rest is public only for the other files of this package.

  /** Lets small writes share a sync with the other logs of the directory. */
  useJournal(journal: Journal): void {
    this.#journal.journal = journal;
  }

  /** Call it after a file other than a segment was created, renamed or removed. The next flush then syncs the directory. */
  noteNewNames(): void {
    this.#flusher.noteNewNames();
  }

  /** @param sync makes durable what identifies a new log. The first flush calls it, because the records would be lost with that. */
  noteCreation(sync: () => Promise<void>): void {
    this.#flusher.noteCreation(sync);
  }

  /** Call it when the first `count` pending batches are in the file, before their bytes may change. Returns whether they need a flush. */
  takeBatches(segment: LogSegment, count: number): boolean {
    return (this.syncsWrites || !this.#durableWaiters.isEmpty) && !this.#journal.add(segment, count);
  }

  /** Call it when `writtenOffset` has moved. @param needsFlush the result of `takeBatches` */
  onWritten(needsFlush: boolean): void {
    const { writtenOffset, flushedOffset, config, segments } = this.#log;
    const isDue = needsFlush || writtenOffset - Math.max(flushedOffset, this.#journal.requestedOffset) >= config.flushMessages;
    if (isDue || !this.#flusher.tryToMark(segments.active)) this.#flushInBackground();
  }

  onRolled(): void {
    // After an error the log has failed, and has told those who wait.
    this.#flusher.flushAfterRoll().catch(() => {});
  }

  /** Called by the flusher: everything before this offset is synced. */
  onFlushed(offset: number): void {
    const log = this.#log;
    log[ownOffsets].noteFlushed(offset);
    this.#lastFlushMs = log.environment.clock.now();
    this.#flushedWaiters.reached(offset);
    this.onDurable();
  }

  /** Called after a sync of the log or of the journal. */
  onDurable(): void {
    const log = this.#log;
    if (log.failure === null && !log.isClosed) log[ownOffsets].noteDurable(this.#journal.takeDurable());
    this.#durableWaiters.reached(log.durableOffset);
    log.noteSynced();
  }

  /** See `LogJournal.beforeCut`. */
  beforeCut(segment: LogSegment): void {
    this.#journal.beforeCut(segment);
  }

  /** Fails those who wait for an offset after `keptOffset`: it may have other records later. */
  onTruncated(keptOffset: number, error: Error): void {
    this.#flushedWaiters.fail(keptOffset, error);
    this.#durableWaiters.fail(keptOffset, error);
    if (this.#journal.onTruncated() && this.#log.failure === null) this.#flushInBackground();
  }

  /** Fails those who wait for records that are not synced. */
  failWaiters(error: Error): void {
    this.#flushedWaiters.fail(this.#log.flushedOffset, error);
    this.#durableWaiters.fail(this.#log.durableOffset, error);
  }

  /** See `LogJournal.renew`. */
  renewTag(): void {
    this.#journal.renew();
  }

  #syncWritten(): void {
    const { durableOffset, writtenOffset } = this.#log;
    if (Math.max(durableOffset, this.#journal.requestedOffset) < writtenOffset) this.#flushInBackground();
  }

  #flushInBackground(): void {
    // Nothing is lost here: after an error, `Log.fail` rejects the promises of all waiters.
    this.#flusher.flush().catch(() => {});
  }
}
