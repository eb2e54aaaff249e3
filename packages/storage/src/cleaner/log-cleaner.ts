/**
 * Cleans compacted logs, those with the largest share of uncleaned bytes first. A log that cannot be cleaned is left out from then on,
 * and the others go on.
 */
import { FileError, type Timer } from '@millrace/platform';
import { sleep } from '@millrace/platform/waiting';
import type { LogDirectory } from '../directory/log-directory.js';
import type { LogEnvironment } from '../log/log-config.js';
import { type Claim, JobAborted } from '../log/log-removals.js';
import type { Log } from '../log/log.js';
import { type CleanableRange, cleanableRange, hasMaxLag, needsRoll } from './cleanable-range.js';
import { type CleaningResult, cleanLog, lacksRoom } from './clean-log.js';

export interface LogCleanerSettings {
  /** log.cleaner.enable */
  isEnabled: boolean;
  /** log.cleaner.threads: how many logs are cleaned at the same time. */
  threads: number;
  /** log.cleaner.backoff.ms */
  backoffMs: number;
  /** log.cleaner.dedupe.buffer.size, for all threads together. */
  dedupeBufferBytes: number;
  /** log.cleaner.io.buffer.load.factor */
  loadFactor: number;
  /** log.cleaner.io.buffer.size, for all threads together. */
  ioBufferBytes: number;
  /** log.cleaner.io.max.bytes.per.second */
  maxBytesPerSecond: number;
}

export const defaultLogCleanerSettings: Readonly<LogCleanerSettings> = {
  isEnabled: true,
  threads: 1,
  backoffMs: 15_000,
  dedupeBufferBytes: 134_217_728,
  loadFactor: 0.9,
  ioBufferBytes: 524_288,
  maxBytesPerSecond: Number.MAX_VALUE,
};

/** Looking for work all the time would slow down the broker. */
const SMALLEST_BACKOFF_MS = 100;
const CLEANER_IO_METRIC = 'kafka.utils:type=Throttler,name=cleaner-io';

interface Candidate {
  directory: LogDirectory;
  log: Log;
  range: CleanableRange;
}

/** What Kafka's metrics of the cleaner show. */
export interface LogCleanerStatistics {
  /** The largest share of uncleaned bytes in a log, 0 to 1, at the last check. */
  maxDirtyRatio: number;
  maxCompactionDelayMs: number;
  lastCheckMs: number;
  /** Of the last cleaning. */
  durationMs: number;
  recopyRatio: number;
  keyBufferUtilization: number;
}

export class LogCleaner {
  readonly statistics: LogCleanerStatistics;
  readonly #environment: LogEnvironment;
  readonly #directories: readonly LogDirectory[];
  #settings: LogCleanerSettings;
  readonly #inProgress: Set<Log> = new Set();
  readonly #uncleanable: WeakSet<Log> = new WeakSet();
  /** When the tombstones of a log are due. */
  readonly #nextPurgeMs: WeakMap<Log, number> = new WeakMap();
  readonly #workers: Set<Promise<void>> = new Set();
  #timer: Timer | null = null;
  #isStopped = false;
  /** When the throughput so far is within its limit again. */
  #throttledUntilMs = 0;

  constructor(environment: LogEnvironment, directories: readonly LogDirectory[], settings: LogCleanerSettings) {
    this.#environment = environment;
    this.#directories = directories;
    this.#settings = settings;
    this.statistics = {
      maxDirtyRatio: 0,
      maxCompactionDelayMs: 0,
      lastCheckMs: environment.clock.now(),
      durationMs: 0,
      recopyRatio: 0,
      keyBufferUtilization: 0,
    };
  }

  /** The new settings apply from the next check on. */
  updateSettings(settings: LogCleanerSettings): void {
    this.#settings = settings;
  }

  start(): void {
    if (!this.#settings.isEnabled || this.#isStopped) return;
    this.#timer = this.#environment.timers.schedule(
      Math.max(SMALLEST_BACKOFF_MS, this.#settings.backoffMs),
      () => {
        this.start();
        void this.cleanNow();
      },
      { keepAlive: false },
    );
  }

  /** Resolves when no cleaning is under way. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#timer?.cancel();
    await Promise.all(this.#workers);
  }

  /** Cleans everything that is worth it. The timer does the same. */
  async cleanNow(): Promise<void> {
    const rolled = this.#rollOverdue();
    this.#startWorkers();
    if (rolled.length > 0) {
      // Only a synced segment is cleaned. A log whose flush fails reports that itself.
      await Promise.allSettled([...rolled.map((log) => log.flush()), ...this.#workers]);
      this.#startWorkers();
    }
    await Promise.all(this.#workers);
  }

  get msSinceLastCheck(): number {
    return this.#environment.clock.now() - this.statistics.lastCheckMs;
  }

  uncleanableLogs(directory: LogDirectory): Log[] {
    return Array.from(directory.logs.values()).filter(
      (log) => this.#uncleanable.has(log) || (log.config.cleanupCompact && log.damage.needsRepair),
    );
  }

  /** Once per round, and not before each cleaning: a producer of old timestamps would otherwise keep the cleaner busy. */
  #rollOverdue(): Log[] {
    const nowMs = this.#environment.clock.now();
    const rolled: Log[] = [];
    for (const directory of this.#directories) {
      for (const log of [...directory.logs.values()]) {
        try {
          if (this.#isStopped || log.isClosed || !this.#mayClean(log) || !needsRoll(log, nowMs)) continue;
          log.roll();
          rolled.push(log);
        } catch (error) {
          if (!lacksRoom(error)) log.fail(error);
        }
      }
    }
    return rolled;
  }

  /** A tombstone still has its key, so a log with `max.compaction.lag.ms` does not wait for new records to remove it. */
  #hasDueTombstones(log: Log, nowMs: number): boolean {
    if (!hasMaxLag(log, nowMs)) return false;
    // The delete horizons of cleanings before the start are unknown, but none is later than this.
    if (!this.#nextPurgeMs.has(log)) this.#nextPurgeMs.set(log, nowMs + log.config.deleteRetentionMs);
    return this.#nextPurgeMs.get(log)! < nowMs;
  }

  #startWorkers(): void {
    while (this.#workers.size < this.#settings.threads && !this.#isStopped) {
      const worker: Promise<void> = this.#work()
        .catch((error: unknown) => this.#environment.logger.error('the log cleaner failed; it will try again', { error }))
        .finally(() => this.#workers.delete(worker));
      this.#workers.add(worker);
    }
  }

  async #work(): Promise<void> {
    /** Logs for the next round. They must not keep the others waiting: cleaning those may be what makes room on the disk. */
    const postponed = new Set<Log>();
    while (!this.#isStopped) {
      const next = await this.#environment.timers.runStepped(this.#chooseSteps(postponed));
      if (next === null) return;
      try {
        if (!(await this.#clean(next))) postponed.add(next.log);
      } finally {
        this.#inProgress.delete(next.log);
      }
    }
  }

  /** Returns the log to clean next, which is then in progress, or null. */
  *#chooseSteps(postponed: ReadonlySet<Log>): Generator<void, Candidate | null, void> {
    const nowMs = this.#environment.clock.now();
    let best: Candidate | null = null;
    let maxDirtyRatio = 0;
    let maxCompactionDelayMs = 0;
    for (const directory of this.#directories) {
      for (const log of [...directory.logs.values()]) {
        if (!this.#mayClean(log)) continue;
        const range = cleanableRange(log, nowMs);
        maxDirtyRatio = Math.max(maxDirtyRatio, range.dirtyRatio);
        maxCompactionDelayMs = Math.max(maxCompactionDelayMs, range.overdueMs);
        const isOverdue = range.overdueMs > 0 && range.dirtyBytes > 0;
        const isWorthIt = range.dirtyRatio > log.config.minCleanableDirtyRatio || isOverdue || this.#hasDueTombstones(log, nowMs);
        if (isWorthIt && !postponed.has(log) && (best === null || range.dirtyRatio > best.range.dirtyRatio))
          best = { directory, log, range };
        yield;
      }
    }
    Object.assign(this.statistics, { maxDirtyRatio, maxCompactionDelayMs, lastCheckMs: nowMs });
    // Another worker may have taken it since.
    if (best === null || !this.#mayClean(best.log)) return null;
    this.#inProgress.add(best.log);
    return best;
  }

  #mayClean(log: Log): boolean {
    if (log.failure !== null || log.removals.isRetired || log.damage.needsRepair) return false;
    return log.config.cleanupCompact && !this.#inProgress.has(log) && !this.#uncleanable.has(log);
  }

  /** Returns false if the log should be tried again, but not at once. */
  async #clean({ directory, log }: Candidate): Promise<boolean> {
    const { clock, logger } = this.#environment;
    const { topic, partition } = log;
    const startMs = clock.monotonic();
    let claim: Claim | undefined;
    try {
      claim = log.removals.claim();
      // The log may have been truncated since it was chosen.
      const range = cleanableRange(log, clock.now(), this.#hasDueTombstones(log, clock.now()));
      if (range.dirtyBytes === 0 || log.damage.needsRepair) return false;
      // Recovery must not scan a cleaned segment: where its leader epochs began can no longer be seen in it.
      await log.flush();
      if (!(await directory.checkpointRecoveryPoints())) return false;
      const result = await this.#run(log, claim, range);
      // A log whose tombstones are due at once waits for the next round.
      this.#nextPurgeMs.set(log, Math.max(result.nextPurgeMs, clock.now() + this.#settings.backoffMs));
      await directory.checkpointCleanedOffsets();
      this.#note(result, clock.monotonic() - startMs);
      const { bytesRead, bytesWritten, cleanedOffset } = result;
      logger.info('cleaned a log', { topic, partition, cleanedOffset, bytesRead, bytesWritten });
      return true;
    } catch (error) {
      if (error instanceof JobAborted) logger.debug('stopped cleaning a log', { topic, partition, reason: error.message });
      else if (lacksRoom(error)) logger.warn('cannot clean a log because the disk is full; will try again', { topic, partition, error });
      else if (error instanceof FileError) log.fail(error);
      else if (log.failure === null && !log.isClosed) {
        this.#uncleanable.add(log);
        logger.error('cannot clean a log; it keeps growing until the broker restarts', { topic, partition, error });
        return true;
      }
      return false;
    } finally {
      claim?.release();
    }
  }

  #run(log: Log, claim: Claim, range: CleanableRange): Promise<CleaningResult> {
    const { threads, dedupeBufferBytes, ioBufferBytes, loadFactor } = this.#settings;
    return cleanLog(log, claim, range, {
      environment: this.#environment,
      keyBufferBytes: Math.floor(dedupeBufferBytes / threads),
      keyLoadFactor: loadFactor,
      ioBufferBytes: Math.floor(ioBufferBytes / threads),
      isStopped: () => this.#isStopped,
      throttle: (bytes) => this.#throttle(bytes),
    });
  }

  #note({ bytesRead, bytesWritten, keyBufferUtilization }: CleaningResult, durationMs: number): void {
    const recopyRatio = bytesRead === 0 ? 0 : bytesWritten / bytesRead;
    Object.assign(this.statistics, { durationMs, recopyRatio, keyBufferUtilization });
  }

  async #throttle(bytes: number): Promise<void> {
    const { clock, metrics, timers } = this.#environment;
    metrics?.meter(CLEANER_IO_METRIC, 'bytes').mark(bytes);
    const nowMs = clock.monotonic();
    this.#throttledUntilMs = Math.max(nowMs, this.#throttledUntilMs) + (bytes / this.#settings.maxBytesPerSecond) * 1000;
    const waitMs = this.#throttledUntilMs - nowMs;
    if (waitMs >= 1) await sleep(timers, waitMs, { keepAlive: false });
  }
}
