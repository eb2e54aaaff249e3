/** Makes written records durable. Many callers share one round of syncs (group commit). */
import type { File } from '@millrace/platform';
import type { LogJournal } from '../journal/log-journal.js';
import type { LogSegment } from '../segment/log-segment.js';
import { isDiskFull } from '../storage-error.js';
import { summarize, summarizeEpochsAtStart } from './log-summaries.js';
import type { Log } from './log.js';

export const FLUSH_METRIC = 'kafka.log:type=LogFlushStats,name=LogFlushRateAndTimeMs';
/** A smaller segment is synced so quickly that the next one can wait for it. */
const MIN_MARKED_BYTES = 4_194_304;
/** Up to this size a segment gets its mark when it is half full. So the mark is durable before the roll, and quiet partitions need none. */
const MAX_MARKED_BYTES = 33_554_432;

export class LogFlusher {
  progressMs: number = -Infinity;
  readonly #log: Log;
  readonly #journal: LogJournal;
  /** Files other than segments were created, renamed or removed, and the directory was not synced since. */
  #hasNewNames = false;
  /** Null after the first flush. */
  #syncCreation: (() => Promise<void>) | null = null;
  #running: Promise<void> | null = null;
  #next: Promise<void> | null = null;
  /** Whether the next round must include the active segment. */
  #wantsActive = false;
  #isMarking = false;

  constructor(log: Log, journal: LogJournal) {
    this.#log = log;
    this.#journal = journal;
  }

  get isRunning(): boolean {
    return this.#running !== null;
  }

  noteNewNames(): void {
    this.#hasNewNames = true;
  }

  noteCreation(sync: () => Promise<void>): void {
    this.#hasNewNames = true;
    this.#syncCreation = sync;
  }

  /** Resolves when everything that was appended before the call is durable. */
  flush(): Promise<void> {
    this.#wantsActive = true;
    return this.flushAfterRoll();
  }

  /** Leaves out the new segment once it has records, as Kafka does: a sync stops the writes to its file for up to several 100 ms. */
  flushAfterRoll(): Promise<void> {
    if (this.#running === null) return this.#start();
    // The current round began too early for this call. One more round serves all callers that come before it starts.
    this.#next ??= this.#running.then(
      () => this.#start(),
      () => this.#start(),
    );
    return this.#next;
  }

  /**
   * Gives a large segment its mark. Returns false if that needs a round of syncs, because a truncation by this or an earlier process may not be
   * durable. As in Kafka, nothing else syncs a segment before it is full.
   */
  tryToMark(segment: LogSegment): boolean {
    if (this.#isMarking || !this.#needsMark(segment)) return true;
    if (!segment.isNew || segment.truncations > 0) return this.isRunning;
    // It does not wait for a round, which can take as long as it takes to fill this segment.
    void this.#mark(segment);
    return true;
  }

  async #mark(segment: LogSegment): Promise<void> {
    const log = this.#log;
    this.#isMarking = true;
    try {
      segment.mark();
      await log.files.syncDirectoryAsync(log.directory);
      if (segment.hasMark && segment.truncations === 0) segment.markedTruncations = 0;
    } catch (error) {
      // The segment is safe without a mark. The next write tries again.
      if (!isDiskFull(error)) return void log.fail(error);
    } finally {
      this.#isMarking = false;
    }
    log.writer.drain();
  }

  #needsMark(segment: LogSegment): boolean {
    const { markedSegmentBytes, segmentBytes } = this.#log.config;
    const leastBytes = markedSegmentBytes ?? Math.min(Math.max(segmentBytes / 2, MIN_MARKED_BYTES), MAX_MARKED_BYTES);
    return segment.writtenSize >= leastBytes && !segment.isCoveredByMark && !segment.isSealed && !segment.isClosed;
  }

  /** `#running` stays set until the next round begins, so that no caller can start a round between the two. */
  #start(): Promise<void> {
    this.#next = null;
    this.#running = this.#round().finally(() => {
      if (this.#next === null) this.#running = null;
    });
    return this.#running;
  }

  async #round(): Promise<void> {
    const log = this.#log;
    const wantsActive = this.#wantsActive;
    this.#wantsActive = false;
    for (;;) {
      const target = log.logEndOffset;
      const truncations = log.truncations;
      if (log.failure !== null) throw log.failure;
      await this.#flushSealed();
      // The log was truncated meanwhile: `target` may now lie in a segment that only another round can write.
      if (log.truncations !== truncations) continue;
      if (!wantsActive && log.segments.active.writtenSize > 0) return this.#finishRoll();
      await this.#written(target);
      await this.#sync(log.segments.all);
      const isDone = log.truncations === truncations;
      if (isDone) log.durability.onFlushed(target);
      log.writer.drain();
      // After a truncation these offsets may have other batches.
      if (isDone) return;
    }
  }

  /** Syncs the name of the new segment. If another round has synced the full one, its producer snapshot and recovery point are left too. */
  async #finishRoll(): Promise<void> {
    const log = this.#log;
    const { truncations } = log;
    const { active, all } = log.segments;
    const firstUnsynced = all.find((segment) => !segment.isDurable) ?? active;
    if (active.hasNewName) this.#hasNewNames = true;
    await this.#sync([]);
    active.hasNewName = false;
    if (log.truncations === truncations) log.durability.onFlushed(Math.min(log.writtenOffset, firstUnsynced.baseOffset));
  }

  /** A truncation also ends the wait. */
  async #written(offset: number): Promise<void> {
    const log = this.#log;
    const truncations = log.truncations;
    for (;;) {
      try {
        return await log.whenWritten(Math.min(offset, log.logEndOffset));
      } catch (error) {
        if (log.failure === null && log.truncations !== truncations) return;
        // If the disk is full, the log tries the write again.
        if (log.failure !== null || log.isClosed || !isDiskFull(error)) throw error;
      }
    }
  }

  /** One after the other, because the file of a segment may have to wait until the previous segment is durable. */
  async #flushSealed(): Promise<void> {
    const log = this.#log;
    for (const segment of log.segments.all.slice()) {
      if (!segment.isSealed || segment.isDurable) continue;
      const truncations = log.truncations;
      await this.#written(segment.pending.at(-1)?.endOffset ?? 0);
      if (segment.isClosed) continue;
      await this.#sync([segment]);
      // A repair may have rebuilt its indexes meanwhile. No later round can sync them, because this one waits for the next segment.
      while (log.truncations === truncations && this.#holdsUpNext(segment)) await this.#sync([segment]);
      if (log.truncations === truncations)
        log.durability.onFlushed(Math.min(log.writtenOffset, log.segments.endOffsetAfter(segment, log.logEndOffset)));
      log.writer.drain();
    }
  }

  #holdsUpNext(segment: LogSegment): boolean {
    if (!segment.isDirty || segment.isClosed || !segment.mayBeWritten) return false;
    return this.#log.segments.all.some((next) => next.predecessor === segment && !next.mayBeWritten);
  }

  async #sync(segments: readonly LogSegment[]): Promise<void> {
    const log = this.#log;
    for (;;) {
      try {
        await this.#syncOnce(segments);
        if (log.barrier.isUp) await this.#passBarrier();
        return;
      } catch (error) {
        // Nobody knows which bytes a failed sync has lost, and the next sync may succeed without them. So the log must stop here.
        if (!log.waitForRoom(error)) throw log.fail(error);
      }
      this.#hasNewNames = true;
      await new Promise<void>((resolve) => log.space!.retryLater(resolve));
      if (log.endError !== null) throw log.endError;
    }
  }

  async #passBarrier(): Promise<void> {
    const log = this.#log;
    await log.barrier.passed();
    if (log.endError !== null) throw log.endError;
  }

  async #syncOnce(segments: readonly LogSegment[]): Promise<void> {
    const log = this.#log;
    while (log.barrier.isUp) await this.#passBarrier();
    log.producerState.snapshots.finishWrites();
    const hasNewEpochs = log.leaderEpochs.isDirty;
    if (hasNewEpochs) this.#hasNewNames = true;
    const syncs = new Syncs();
    syncs.add(log.leaderEpochs.flush());
    if (this.#syncCreation !== null) syncs.add(this.#syncCreation());
    for (const file of log.producerState.snapshots.takeUnsynced()) {
      this.#hasNewNames = true;
      syncs.add(syncAndClose(file));
    }
    await log.writer.withoutTruncatedWrite();
    while (log.barrier.isUp) {
      await syncs.all();
      await this.#passBarrier();
      await log.writer.withoutTruncatedWrite();
    }
    const ready = segments.filter((segment) => !segment.isClosed && (segment.isDirty || segment.hasNewName) && segment.mayBeWritten);
    const truncations = ready.map((segment) => segment.truncations);
    const { clock, metrics } = log.environment;
    const begunMs = clock.monotonic();
    for (const segment of ready) syncs.add(syncSegment(segment));
    await syncs.all();
    if (ready.length > 0) metrics?.timer(FLUSH_METRIC, 'calls').record(clock.monotonic() - begunMs);
    if (log.failure !== null) throw log.failure;
    this.#syncCreation = null;
    if (!log.isClosed) log.summary.update();
    if (hasNewEpochs && !log.isClosed) summarizeEpochsAtStart(log);
    for (const segment of ready) if (segment.isSealed && segment.isSynced && !segment.isClosed) summarize(log, segment);
    // Without its mark, recovery may not scan the segment. So the names of its indexes must be durable first.
    if (segments.some(hasSpentMark)) await log.files.syncDirectoryAsync(log.directory);
    const marked = ready.filter((segment, index) => this.#needsMark(segment) && segment.truncations === truncations[index]);
    for (const segment of marked) segment.mark();
    const finished = segments.filter(hasSpentMark);
    for (const segment of finished) segment.unmark();
    if (marked.length + finished.length > 0) this.#hasNewNames = true;
    this.#journal.untagSynced(segments);
    if (!this.#hasNewNames && !ready.some((segment) => segment.hasNewName || segment.isSealed)) return;
    this.progressMs = clock.monotonic();
    // Names that change from now on need another sync.
    this.#hasNewNames = false;
    await log.files.syncDirectoryAsync(log.directory);
    if (log.failure !== null) throw log.failure;
    this.progressMs = clock.monotonic();
    for (const segment of ready) segment.hasNewName = false;
    for (const segment of marked) segment.markedTruncations = truncations[ready.indexOf(segment)]!;
  }
}

/** Calls that run at the same time. A full disk is reported only after all have ended, because it must not hide a failed sync. */
class Syncs {
  readonly #running: Promise<void>[] = [];
  #diskFull: Error | null = null;

  add(sync: Promise<void>): void {
    this.#running.push(
      sync.catch((error: Error) => {
        if (!isDiskFull(error)) throw error;
        this.#diskFull = error;
      }),
    );
  }

  async all(): Promise<void> {
    await Promise.all(this.#running);
    if (this.#diskFull !== null) throw this.#diskFull;
  }
}

function hasSpentMark(segment: LogSegment): boolean {
  return segment.hasMark && segment.isSealed && segment.isSynced && !segment.isClosed;
}

/** The indexes of the active segment are not written: after a crash they are built again. */
export async function syncSegment(segment: LogSegment): Promise<void> {
  segment.isDirty = false;
  const syncs = new Syncs();
  syncs.add(syncLogFile(segment));
  if (segment.isSealed) for (const index of [segment.offsetIndex, segment.timeIndex, segment.transactionIndex]) syncs.add(syncIndex(index));
  try {
    await syncs.all();
  } catch (error) {
    segment.isDirty = true;
    throw error;
  }
}

// `async`, so that a synchronous failure becomes a rejection that `Promise.all` handles with the others.
async function syncIndex(index: LogSegment['offsetIndex' | 'timeIndex' | 'transactionIndex']): Promise<void> {
  const file = index.write();
  index.releaseMemory();
  if (file !== null) await syncAndClose(file);
}

export async function syncLogFile(segment: LogSegment): Promise<void> {
  segment.syncsInFlight++;
  segment.held.hold();
  try {
    await segment.held.file.sync();
  } finally {
    segment.syncsInFlight--;
    segment.held.release();
  }
}

async function syncAndClose(file: File): Promise<void> {
  try {
    await file.sync();
  } finally {
    file.close();
  }
}
