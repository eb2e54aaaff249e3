/** All logs of a node, in all its log directories: loads, creates and deletes them, and runs their periodic work. */
import type { Timer } from '@millrace/platform';
import { WarningLimit } from '@millrace/platform/warnings';
import { replayJournal } from '../journal/replay-journal.js';
import { ownOffsets } from '../log/log-offsets.js';
import { SEGMENTS_PER_STEP } from '../log/log-removals.js';
import type { Log } from '../log/log.js';
import { defaultLogConfig, type LogConfig, type LogEnvironment } from '../log/log-config.js';
import { AppendClock } from '../producer-state/append-times.js';
import { ProducerLimit } from '../producer-state/producer-limit.js';
import { asStorageError, StorageError } from '../storage-error.js';
import { defaultLogCleanerSettings, LogCleaner, type LogCleanerSettings } from '../cleaner/log-cleaner.js';
import { logDirectoryName } from './directory-names.js';
import { LogDirectory } from './log-directory.js';
import { lossOf, type RecordLoss } from './shortened-logs.js';

export interface LogManagerSettings {
  /** log.initial.task.delay.ms. With null, each periodic task first runs after its interval. */
  initialTaskDelayMs: number | null;
  /** log.retention.check.interval.ms */
  retentionCheckIntervalMs: number;
  /** log.flush.scheduler.interval.ms */
  flushCheckIntervalMs: number;
  /** log.flush.offset.checkpoint.interval.ms */
  recoveryPointCheckpointIntervalMs: number;
  /** log.flush.start.offset.checkpoint.interval.ms */
  logStartOffsetCheckpointIntervalMs: number;
  /** replica.high.watermark.checkpoint.interval.ms */
  highWatermarkCheckpointIntervalMs: number;
  /** producer.id.expiration.check.interval.ms */
  producerExpirationCheckIntervalMs: number;
  /** millrace.producer.state.max.bytes. By default there is no limit. */
  producerStateMaxBytes?: number;
  /** log.segment.delete.delay.ms, applied to whole partitions. */
  fileDeleteDelayMs: number;
  cleaner: LogCleanerSettings;
}

export const defaultLogManagerSettings: Readonly<LogManagerSettings> = {
  initialTaskDelayMs: null,
  retentionCheckIntervalMs: 300_000,
  flushCheckIntervalMs: 2 ** 63,
  recoveryPointCheckpointIntervalMs: 60_000,
  logStartOffsetCheckpointIntervalMs: 60_000,
  highWatermarkCheckpointIntervalMs: 5_000,
  producerExpirationCheckIntervalMs: 600_000,
  fileDeleteDelayMs: 60_000,
  cleaner: defaultLogCleanerSettings,
};

export interface LogManagerOptions {
  platform: LogEnvironment;
  /** log.dirs. They must be formatted. */
  directories: readonly string[];
  clusterId: string;
  nodeId: number;
  settings?: Partial<LogManagerSettings>;
  /** The configuration of logs that the start finds, until `updateConfig` replaces it. */
  configOf?: (topic: string) => LogConfig;
}

export interface NewLog {
  topic: string;
  partition: number;
  /** 22 characters. */
  topicId: string;
  config: LogConfig;
  /** The directory to use if it is online; by default the one with the fewest logs. */
  directory?: LogDirectory;
  /** The paths of directories to use only if there is no other one (cordoned.log.dirs). */
  avoid?: ReadonlySet<string>;
}

/** What `LogManager.find` knows about the log of a partition. */
export type FoundLog =
  | { readonly state: 'online'; readonly log: Log }
  /** The log is in a log directory that failed, or may be: the directory failed before it was completely loaded. */
  | { readonly state: 'offline'; readonly error: StorageError }
  /** No log directory has the partition. It can be created. */
  | { readonly state: 'absent' };

export interface DirectoryDescription {
  path: string;
  directoryId: string | null;
  error: StorageError | null;
  totalBytes: number;
  usableBytes: number;
  logs: DescribedLog[];
}

export interface DescribedLog {
  readonly topic: string;
  readonly partition: number;
  readonly topicId: string;
  readonly sizeInBytes: number;
  readonly logEndOffset: number;
  /** Whether this is the copy of a log that is moving here from another directory. */
  readonly isFuture: boolean;
}

/** A longer interval means never. */
const MAX_INTERVAL_MS = 2 ** 53;
const PROGRESS_INTERVAL_MS = 2000;
const EVICTION_WARNING_PERIOD_MS = 600_000;
const MAX_NAMED_TOPICS = 5;

export class LogManager {
  readonly directories: readonly LogDirectory[];
  readonly cleaner: LogCleaner;
  /** The number of producers that the logs remember together. */
  readonly maxProducers: number;
  /** Called once for each log directory that goes offline. */
  onDirectoryFailed: ((directory: LogDirectory, error: StorageError) => void) | null = null;
  /** Called when a log directory that was full has room again. */
  onRoom: (() => void) | null = null;
  /** log.segment.delete.delay.ms, which can change at run time. */
  fileDeleteDelayMs: number;
  readonly #environment: LogEnvironment;
  readonly #settings: LogManagerSettings;
  readonly #logs: Map<string, Log> = new Map();
  /**
   * Logs whose name another log of `#logs` has: the directory of one of them was offline when its topic was deleted, or a crash has ended
   * a move between directories.
   */
  #duplicates: Log[] = [];
  readonly #timers: Set<Timer> = new Set();
  /** The full directories in which retention is running. */
  readonly #makingRoom: Set<LogDirectory> = new Set();
  #isStopped = false;

  private constructor(environment: LogEnvironment, directories: LogDirectory[], settings: LogManagerSettings) {
    this.#environment = environment;
    this.directories = directories;
    this.#settings = settings;
    const producerLimit = limitThatWarns(environment, settings.producerStateMaxBytes ?? Infinity);
    this.maxProducers = producerLimit.maxProducers;
    this.fileDeleteDelayMs = settings.fileDeleteDelayMs;
    this.cleaner = new LogCleaner(environment, directories, settings.cleaner);
    for (const directory of directories) {
      directory.producerLimit = producerLimit;
      directory.onFailed = (failed, error) => this.onDirectoryFailed?.(failed, error);
      directory.space.onChecked = () => (directory.space.isFull ? this.#makeRoom(directory) : this.onRoom?.());
    }
  }

  /**
   * Locks, checks and loads all directories. A directory that cannot be read is offline afterwards. Rejects with a `StorageError` if
   * all of them are, or if one is not formatted, is locked, or belongs to another cluster or node.
   */
  static async open(options: LogManagerOptions): Promise<LogManager> {
    const { platform, clusterId, nodeId, configOf = () => ({ ...defaultLogConfig }) } = options;
    const opened: LogDirectory[] = [];
    try {
      for (const path of options.directories) opened.push(LogDirectory.open(platform, path, clusterId, nodeId));
      const manager = new LogManager(platform, opened, { ...defaultLogManagerSettings, ...options.settings });
      for (const directory of opened) await manager.#load(directory, configOf);
      const online = opened.find((directory) => directory.error === null);
      if (online === undefined) throw opened[0]?.error ?? new StorageError('not-formatted', '', 'no log directory is given');
      manager.#startTimers();
      manager.cleaner.start();
      return manager;
    } catch (error) {
      for (const directory of opened) directory.abandon();
      throw error;
    }
  }

  async #load(directory: LogDirectory, configOf: (topic: string) => LogConfig): Promise<void> {
    if (directory.error !== null) return;
    const { timers, logger } = this.#environment;
    const report = (): void => {
      const fields = { directory: directory.path, loaded: directory.logs.size, left: directory.unloadedCount };
      logger.info(directory.wasClosed ? 'loading logs' : 'recovering logs after an unclean shutdown', fields);
      progress = timers.schedule(PROGRESS_INTERVAL_MS, report, { keepAlive: false });
    };
    let progress = timers.schedule(PROGRESS_INTERVAL_MS, report, { keepAlive: false });
    try {
      await replayJournal(this.#environment, directory.path, directory.wasClosed);
      await timers.runStepped(directory.load(configOf));
    } catch (error) {
      directory.fail(asStorageError(error, directory.path));
    } finally {
      progress.cancel();
    }
    for (const [name, log] of directory.logs) this.#register(name, log);
    for (const outgoing of directory.outgoing.slice()) this.#removeLater(directory, outgoing);
  }

  #register(name: string, log: Log): void {
    if (this.#logs.has(name)) this.#duplicates.push(log);
    else this.#logs.set(name, log);
  }

  /**
   * The broker epoch of the last shutdown; null if any log directory was not shut down cleanly then. With another epoch it may be an older
   * copy, such as a backup, and lack records. A broker that lacks records must count as crashed, or it could lead and make the others truncate.
   */
  get cleanShutdownBrokerEpoch(): number | null {
    const [epoch = null, ...others] = new Set(
      this.directories.map(({ wasClosed, shortened, previousBrokerEpoch }) =>
        wasClosed && !shortened.hasGrown ? previousBrokerEpoch : null,
      ),
    );
    return others.length === 0 ? epoch : null;
  }

  /** Which records this partition lacks that it had before this or an earlier start. It may have moved to another log directory whole. */
  lossOf(topic: string, partition: number): RecordLoss | null {
    const end = this.get(topic, partition)?.logEndOffset ?? 0;
    const losses = this.directories.map(({ shortened }) => lossOf(shortened.formerEnds(logDirectoryName(topic, partition)), end));
    return losses.includes('synced') ? 'synced' : (losses.find((loss) => loss !== null) ?? null);
  }

  /** Counts the records of a partition as lost if a log of another topic has taken its place. */
  noteDisplaced(isDisplacing: (log: Log) => boolean): void {
    this.#inOnlineDirectories((directory) => {
      const displacing = [...directory.logs].filter(([, log]) => log.logEndOffset > 0 && isDisplacing(log));
      directory.shortened.add(new Map(displacing.map(([name, log]) => [name, { synced: log.logEndOffset }])));
    });
  }

  /** Forgets the losses of all other partitions. */
  keepShortened(isNeeded: (topic: string, partition: number) => boolean): void {
    this.#inOnlineDirectories(({ shortened }) => shortened.keepOnly(isNeeded));
  }

  #inOnlineDirectories(change: (directory: LogDirectory) => void): void {
    for (const directory of this.directories) {
      try {
        if (directory.error === null) change(directory);
      } catch (error) {
        directory.fail(asStorageError(error, directory.path));
      }
    }
  }

  /** The log of this name, which may belong to a deleted topic: see `find`. */
  get(topic: string, partition: number): Log | undefined {
    return this.#logs.get(logDirectoryName(topic, partition));
  }

  /**
   * Finds the log of a partition by the ID of its topic. A name is not enough, because a deleted topic and a new one can share it.
   * After 'offline', creating the log would hide the records that are on the failed disk. The exception is a partition that was
   * created while this node runs: no directory that failed earlier can have it, so call `create` without `find`.
   */
  find(topic: string, partition: number, topicId: string): FoundLog {
    const name = logDirectoryName(topic, partition);
    const first = this.#logs.get(name);
    const copies = [...(first === undefined ? [] : [first]), ...this.#duplicatesOf(name)].filter((log) => log.topicId === topicId);
    const log = copies.find(({ failure }) => failure === null);
    if (log !== undefined) return { state: 'online', log };
    const error = copies[0]?.failure ?? this.directories.find((directory) => directory.mayHaveUnloaded(name))?.error ?? null;
    return error === null ? { state: 'absent' } : { state: 'offline', error };
  }

  /** All logs, also those of deleted topics; compare their `topicId` with the metadata. */
  logs(): Log[] {
    return [...this.#logs.values(), ...this.#duplicates];
  }

  /** The copies that will replace logs in other directories. */
  futureLogs(): Log[] {
    return this.directories.flatMap((directory) => [...directory.futureLogs.values()]);
  }

  /**
   * If a crash ended a move, a partition can have its complete log in two directories. Keeps the one with more records, and sets the other
   * one aside. If both have the same, keeps the one in the directory that `assigned` returns.
   */
  resolveCopies(assigned: (log: Log) => string | undefined): void {
    for (const log of this.#duplicates.filter(({ failure }) => failure === null)) {
      const other = this.logs().find((one) => one !== log && one.topicId === log.topicId && isSamePartition(one, log));
      if (other === undefined || other.failure !== null) continue;
      const order = compareEnds(log, other) || (this.directoryOf(log)?.directoryId === assigned(log) ? 1 : -1);
      const [kept, surplus] = order > 0 ? [log, other] : [other, log];
      const path = this.setAsideAsStray(surplus);
      this.#environment.logger.warn(
        `${log.topic}-${log.partition} is also in ${kept.directory}, which is complete; moved this copy to ${path}`,
      );
    }
  }

  /**
   * Creates the log of a new partition. Logs of an earlier topic with this name are set aside as strays.
   * Throws a `StorageError` if the partition exists, if no log directory is online, or if the disk is full (`isDiskFull`).
   */
  create({ topic, partition, topicId, config, directory, avoid = new Set() }: NewLog): Log {
    const name = logDirectoryName(topic, partition);
    for (let other = this.#logs.get(name); other !== undefined; other = this.#logs.get(name)) {
      if (other.topicId === topicId) throw new StorageError('inconsistent', other.directory, 'the partition already exists');
      this.#putStaleAside(other);
    }
    // The disk that a move was copying from has been replaced. The unfinished copy may have the only records that are left.
    for (const one of this.directories) {
      const future = one.futureLogs.get(name);
      if (future?.failure === null)
        this.#environment.logger.warn(
          `${name} has lost its log during a move; the unfinished copy is in ${one.putAside(future, '-stray')}`,
        );
    }
    const log = this.#directoryFor(directory, avoid).create(topic, partition, topicId, config);
    this.#logs.set(name, log);
    return log;
  }

  /**
   * Makes the stray of a partition its log again, the longest one if there are several. Returns null if there is none, or if the partition has
   * a log with records. An empty log, or one of another topic with this name, is set aside. Throws a `StorageError`.
   */
  *takeBackStray({ topic, partition, topicId, config }: NewLog): Generator<void, Log | null, void> {
    const strays = this.directories.flatMap((directory) =>
      directory.straysOf(partition, topicId).map((stray) => ({ directory, ...stray })),
    );
    const [stray] = strays.sort((left, right) => right.end - left.end);
    if (stray === undefined) return null;
    const isNamesake = (log: Log): boolean => log.topic === topic && log.partition === partition;
    const others = this.logs().filter(isNamesake);
    if (others.some((log) => log.topicId === topicId && (log.logEndOffset > 0 || log.failure !== null))) return null;
    for (const other of others) {
      if (other.topicId === topicId) this.setAsideAsStray(other);
      else this.#putStaleAside(other);
    }
    for (const future of this.futureLogs()) if (isNamesake(future) && future.failure === null) this.deleteFuture(future);
    const log = yield* stray.directory.takeBack(stray.path, { topic, partition, topicId, config });
    this.#logs.set(logDirectoryName(topic, partition), log);
    this.#environment.logger.info('took back a stray partition', { topic, partition, from: stray.path, logEndOffset: log.logEndOffset });
    return log;
  }

  /** The directory of the stale log may be offline. That does not stop the new log, which another directory can take. */
  #putStaleAside(log: Log): void {
    try {
      const path = this.setAsideAsStray(log);
      this.#environment.logger.warn(`${log.topic}-${log.partition} belongs to a deleted topic (ID ${log.topicId}); moved to ${path}`);
    } catch (error) {
      asStorageError(error, log.directory);
    }
  }

  /** The log directory that has the log; undefined if it was deleted. */
  directoryOf(log: Log): LogDirectory | undefined {
    return this.directories.find((directory) => directory.has(log));
  }

  /**
   * Puts a future log with the same records in the place of the current log, at once, or throws a `StorageError`. Resolves when the new log
   * is durable and the old one is set aside. After a crash in between, `resolveCopies` chooses one of them.
   */
  replace(current: Log, future: Log): Promise<void> {
    const from = this.#mustHave(current);
    this.#mustHave(future).promote(future);
    current.removals.retire();
    // Until the new name is durable, a loss of power brings back the current log.
    future[ownOffsets].lowerFlushed(current.flushedOffset);
    this.#logs.set(logDirectoryName(future.topic, future.partition), future);
    return this.#removeReplaced(from, current, future);
  }

  async #removeReplaced(from: LogDirectory, current: Log, future: Log): Promise<void> {
    const isDurable = await future.flush().then(
      () => true,
      () => future.failure === null,
    );
    if (isDurable) this.#removeLater(from, from.putReplacedAside(current));
    // Without the new log, the old one would look complete at the next start. If it is complete, it stays: the new one may lack its end.
    else if (future.logEndOffset > current.logEndOffset) from.putAside(current, '-stray');
    for (const directory of this.directories) await directory.checkpointAll();
  }

  /** Removes the copy of a log that shall not move any more. */
  deleteFuture(future: Log): void {
    const directory = this.#mustHave(future);
    this.#removeLater(directory, directory.putAside(future, '-delete'));
  }

  #mustHave(log: Log): LogDirectory {
    const directory = this.directoryOf(log);
    if (directory === undefined) throw new StorageError('inconsistent', log.directory, 'the log is not open on this node');
    return directory;
  }

  #directoryFor(given: LogDirectory | undefined, avoid: ReadonlySet<string>): LogDirectory {
    if (given?.error === null) return given;
    const online = this.directories.filter((directory) => directory.error === null);
    const rank = ({ path, logs, space }: LogDirectory): number =>
      (avoid.has(path) ? 2 ** 33 : 0) + (space.isFull ? 2 ** 32 : 0) + logs.size;
    const first = online.toSorted((left, right) => rank(left) - rank(right))[0];
    if (first === undefined)
      throw new StorageError('io', this.directories[0]?.path ?? '', 'no log directory is online for a new partition');
    return first;
  }

  /** The name is free at once; the files are removed after `fileDeleteDelayMs`. */
  async delete(log: Log): Promise<void> {
    const directory = this.#take(log);
    const aside = await directory.putDeletedAside(log);
    // The directory may belong to another process by now.
    if (this.#isStopped) return;
    this.#removeLater(directory, aside);
    await directory.checkpointAll();
  }

  /** Renames the directory of a partition that is not assigned to this node, and keeps its records. Returns the new path. */
  setAsideAsStray(log: Log): string {
    return this.#take(log).putAside(log, '-stray');
  }

  #take(log: Log): LogDirectory {
    const name = logDirectoryName(log.topic, log.partition);
    const directory = this.#mustHave(log);
    this.#duplicates = this.#duplicates.filter((duplicate) => duplicate !== log);
    if (this.#logs.get(name) !== log) return directory;
    this.#logs.delete(name);
    const [next] = this.#duplicatesOf(name);
    if (next !== undefined) {
      this.#duplicates = this.#duplicates.filter((duplicate) => duplicate !== next);
      this.#logs.set(name, next);
    }
    return directory;
  }

  #duplicatesOf(name: string): Log[] {
    return this.#duplicates.filter((log) => logDirectoryName(log.topic, log.partition) === name);
  }

  #removeLater(directory: LogDirectory, path: string): void {
    this.#after(this.fileDeleteDelayMs, () => this.#removeNow(directory, path));
  }

  #removeNow(directory: LogDirectory, path: string): void {
    directory
      .removeOutgoing(path)
      .catch((error: unknown) => this.#environment.logger.warn('cannot remove a deleted partition', { path, error }));
  }

  /** A full disk waits neither for log.retention.check.interval.ms nor for the delays before files are removed. */
  #makeRoom(directory: LogDirectory): void {
    if (!this.#makingRoom.has(directory) && directory.error === null) this.#stepped(this.#makeRoomSteps(directory));
  }

  *#makeRoomSteps(directory: LogDirectory): Generator<void, void, void> {
    this.#makingRoom.add(directory);
    try {
      const logs = [...directory.logs.values()];
      yield* this.#startRetentionSteps(logs);
      if (this.#isStopped) return;
      for (const log of logs) log.removals.removeNow();
      for (const path of directory.outgoing.slice()) this.#removeNow(directory, path);
    } finally {
      this.#makingRoom.delete(directory);
    }
  }

  /** The content of a DescribeLogDirs response. */
  describe(): DirectoryDescription[] {
    return this.directories.map((directory) => {
      const free = this.freeBytes(directory);
      return {
        path: directory.path,
        directoryId: directory.directoryId,
        error: directory.error,
        totalBytes: free.total,
        usableBytes: free.usable,
        logs: [
          ...Array.from(directory.logs.values(), (log) => described(log, false)),
          ...Array.from(directory.futureLogs.values(), (log) => described(log, true)),
        ],
      };
    });
  }

  /** -1 for a directory that failed. */
  freeBytes(directory: LogDirectory): { total: number; usable: number } {
    if (directory.error !== null) return { total: -1, usable: -1 };
    try {
      return this.#environment.files.freeBytes(directory.path);
    } catch (error) {
      this.#environment.logger.warn('cannot read the free space of a log directory', { error: asStorageError(error, directory.path) });
      return { total: -1, usable: -1 };
    }
  }

  /** Deletes the segments that retention allows, a few per step. Returns their number. */
  *retentionSteps(now: number, logs: readonly Log[] = [...this.#logs.values()]): Generator<void, number, void> {
    return yield* this.#deletionSteps(logs, (log) => log.applyRetention(now, SEGMENTS_PER_STEP));
  }

  /** The same without a sync on the event loop. */
  #startRetentionSteps(logs: readonly Log[]): Generator<void, number, void> {
    const now = this.#environment.clock.now();
    return this.#deletionSteps(logs, (log) => log.startRetention(now, SEGMENTS_PER_STEP));
  }

  *#deletionSteps(logs: readonly Log[], deleteSome: (log: Log) => number): Generator<void, number, void> {
    let deleted = 0;
    for (const log of logs) {
      for (;;) {
        // The log may have been deleted since the last step.
        if (this.#isStopped || this.#logs.get(logDirectoryName(log.topic, log.partition)) !== log) break;
        const count = this.#guarded(log, () => deleteSome(log), 0);
        deleted += count;
        yield;
        if (count < SEGMENTS_PER_STEP) break;
      }
    }
    return deleted;
  }

  *#renewSummariesSteps(): Generator<void, void, void> {
    for (const { journal } of this.directories) journal.renew();
    for (const log of [...this.#logs.values()]) {
      if (!this.#isStopped && !log.isClosed && log.failure === null) {
        log.durability.renewTag();
        this.#guarded(log, () => log.summary.renew(), undefined);
      }
      yield;
    }
  }

  *producerExpirySteps(now: number): Generator<void, void, void> {
    for (const log of [...this.#logs.values()]) {
      yield* log.producerState.expirySteps(now);
      yield;
    }
  }

  /** Flushes the logs whose last flush was `flushMs` ago. */
  flushDue(now: number): void {
    for (const log of this.#logs.values()) log.durability.flushIfDue(now);
  }

  async checkpointRecoveryPoints(): Promise<void> {
    for (const directory of this.directories) await directory.checkpointRecoveryPoints();
  }

  async checkpointHighWatermarks(): Promise<void> {
    for (const directory of this.directories) await directory.checkpointHighWatermarks();
  }

  async checkpointLogStartOffsets(): Promise<void> {
    for (const directory of this.directories) await directory.checkpointLogStartOffsets();
  }

  /**
   * Closes the logs, writes the checkpoints and the clean-shutdown markers, and unlocks the directories. Pass `isOrderly` false if
   * another log in them, such as the metadata log, was not closed: without the marker the next start runs recovery.
   */
  async shutdown(brokerEpoch: number, isOrderly: boolean = true): Promise<void> {
    if (this.#isStopped) return;
    this.#isStopped = true;
    for (const timer of this.#timers) timer.cancel();
    this.#timers.clear();
    for (const { space } of this.directories) space.close();
    await this.cleaner.stop();
    for (const directory of this.directories) await directory.shutdown(brokerEpoch, isOrderly);
  }

  #guarded<T>(log: Log, run: () => T, otherwise: T): T {
    try {
      return run();
    } catch (error) {
      log.fail(error);
      return otherwise;
    }
  }

  #startTimers(): void {
    const settings = this.#settings;
    const { clock } = this.#environment;
    this.#every(settings.retentionCheckIntervalMs, () => this.#stepped(this.#startRetentionSteps([...this.#logs.values()])));
    this.#every(settings.retentionCheckIntervalMs, () => this.#stepped(this.#renewSummariesSteps()));
    this.#every(settings.flushCheckIntervalMs, () => this.flushDue(clock.now()));
    this.#every(settings.recoveryPointCheckpointIntervalMs, () => void this.checkpointRecoveryPoints());
    this.#every(settings.logStartOffsetCheckpointIntervalMs, () => void this.checkpointLogStartOffsets());
    this.#every(settings.highWatermarkCheckpointIntervalMs, () => void this.checkpointHighWatermarks());
    this.#every(settings.producerExpirationCheckIntervalMs, () => this.#stepped(this.producerExpirySteps(clock.now())));
  }

  #stepped(steps: Generator<void, unknown, void>): void {
    this.#environment.timers
      .runStepped(steps)
      .catch((error: unknown) => this.#environment.logger.error('periodic work on the logs failed', { error }));
  }

  #every(intervalMs: number, run: () => void, delayMs: number = this.#settings.initialTaskDelayMs ?? intervalMs): void {
    if (intervalMs > MAX_INTERVAL_MS) return;
    this.#after(delayMs, () => {
      this.#every(intervalMs, run, intervalMs);
      run();
    });
  }

  #after(delayMs: number, run: () => void): void {
    const timer = this.#environment.timers.schedule(
      delayMs,
      () => {
        this.#timers.delete(timer);
        if (!this.#isStopped) run();
      },
      { keepAlive: false },
    );
    this.#timers.add(timer);
  }
}

function limitThatWarns({ clock, logger }: LogEnvironment, maxBytes: number): ProducerLimit {
  const warnings = new WarningLimit(clock, EVICTION_WARNING_PERIOD_MS);
  const limit: ProducerLimit = new ProducerLimit(maxBytes, new AppendClock(clock), () => {
    if (!warnings.allows()) return;
    const topics = limit.largestTopics(MAX_NAMED_TOPICS).map(([topic, producers]) => `${topic}: ${producers}`);
    logger.warn(
      'producer state has reached its limit, so the broker forgets the producers that have been idle longest. A retry of a forgotten ' +
        'producer can write a duplicate. Reuse producers instead of creating one for each request, ' +
        'lower producer.id.expiration.ms, or raise millrace.producer.state.max.bytes',
      { maxBytes, maxProducers: limit.maxProducers, topics: topics.join(', ') },
    );
  });
  return limit;
}

function described({ topic, partition, topicId, sizeInBytes, logEndOffset }: Log, isFuture: boolean): DescribedLog {
  return { topic, partition, topicId, sizeInBytes, logEndOffset, isFuture };
}

function isSamePartition(left: Log, right: Log): boolean {
  return left.topic === right.topic && left.partition === right.partition;
}

/** Which of two logs of a partition has more records: positive for the left one, 0 if they end at the same place. */
function compareEnds(left: Log, right: Log): number {
  return (left.latestEpoch ?? -1) - (right.latestEpoch ?? -1) || left.logEndOffset - right.logEndOffset;
}
