/** One of the directories in `log.dirs`: its lock, its owner, the logs in it and their checkpoints. */
import type { FileLock } from '@millrace/platform';
import { Journal } from '../journal/journal.js';
import { ownOffsets } from '../log/log-offsets.js';
import type { Log } from '../log/log.js';
import type { LogConfig, LogEnvironment } from '../log/log-config.js';
import type { ProducerLimit } from '../producer-state/producer-limit.js';
import { loadSteps, reportUnverified } from '../recovery/load-log.js';
import type { LoadOptions } from '../recovery/load-options.js';
import { asStorageError, isDiskFull, StorageError } from '../storage-error.js';
import { takeCleanShutdown, writeCleanShutdown } from './clean-shutdown.js';
import { futureName, logDirectoryName, METADATA_TOPIC, outgoingName, parseDirectoryName, withVariant } from './directory-names.js';
import { DiskSpace } from './disk-space.js';
import { checkOwner, readMetaProperties } from './meta-properties.js';
import { OffsetCheckpoint } from './offset-checkpoint.js';
import { loadTopicId, syncTopicId, writeTopicId } from './partition-metadata.js';
import { findShortened, SHORTENED_LOGS_FILE, ShortenedLogs } from './shortened-logs.js';
import { readStrayOffsets, type StoredOffsets, STRAY_OFFSETS_FILE, strayEnd, writeStrayOffsets } from './stray-logs.js';

const LOCK_FILE = '.lock';
const LOGS_CLOSED_AT_ONCE = 16;

export class LogDirectory {
  readonly path: string;
  /** 22 characters. Null in directories of the old format, and if the directory could not be read. */
  readonly directoryId: string | null;
  readonly logs: Map<string, Log> = new Map();
  /** Copies of logs in other directories, which they will replace. A partition has a log or a future log here, never both. */
  readonly futureLogs: Map<string, Log> = new Map();
  /** The broker epoch at the last clean shutdown; -1 after a crash. */
  readonly previousBrokerEpoch: number;
  readonly wasClosed: boolean;
  readonly space: DiskSpace;
  /** @internal */
  readonly journal: Journal;
  /** @internal */
  readonly shortened: ShortenedLogs;
  /** Why the directory is offline; null while it is online. */
  error: StorageError | null = null;
  onFailed: ((directory: LogDirectory, error: StorageError) => void) | null = null;
  /** @internal Shared by all directories of a node. */
  producerLimit: ProducerLimit | undefined = undefined;
  readonly #environment: LogEnvironment;
  /** Null if the directory was offline from the start. */
  readonly #lock: FileLock | null;
  readonly #recoveryPoints: OffsetCheckpoint;
  readonly #highWatermarks: OffsetCheckpoint;
  readonly #logStartOffsets: OffsetCheckpoint;
  readonly #cleanedOffsets: OffsetCheckpoint;
  readonly #outgoing: string[] = [];
  readonly #strays: Set<string> = new Set();
  readonly #formerStrays: Log[] = [];
  /** Logs that were replaced, by the path of their outgoing directory. They stay open for readers until their files are removed. */
  readonly #replaced: Map<string, Log> = new Map();
  /** The paths of new logs that found no room. What they left has no topic ID, and the next attempt may use it. */
  readonly #unfinished: Set<string> = new Set();
  /** The sync that covers all logs created or deleted so far; null if none was started since the last change. */
  #namesSynced: Promise<void> | null = Promise.resolve();
  /** Whether that sync has yet to begin, and so covers further changes. */
  #isSyncPlanned = false;
  /** Names of partitions that are in the directory but not loaded; null while not even the names are known. */
  #unloaded: Set<string> | null = null;

  private constructor(environment: LogEnvironment, path: string, lock: FileLock | null, directoryId: string | null) {
    const { files } = environment;
    this.#environment = environment;
    this.path = path;
    this.#lock = lock;
    this.directoryId = directoryId;
    this.space = new DiskSpace(environment, path, () => this.#allLogs().reduce((sum, log) => sum + log.segments.active.pendingBytes, 0));
    this.journal = new Journal(environment, this.space, (error) => void this.fail(asStorageError(error, path)));
    this.shortened = new ShortenedLogs(environment, path);
    this.#recoveryPoints = this.#checkpoint('recovery-point-offset-checkpoint', (log) => log.recoveryPoint);
    // Behind a barrier, the file may still have removed records at the offsets of the unwritten ones.
    this.#highWatermarks = this.#checkpoint('replication-offset-checkpoint', (log) =>
      log.barrier.isUp ? Math.min(log.highWatermark, log.writtenOffset) : log.highWatermark,
    );
    this.#logStartOffsets = this.#checkpoint('log-start-offset-checkpoint', startToSave);
    this.#cleanedOffsets = this.#checkpoint('cleaner-offset-checkpoint', (log) => (log.cleanedOffset > 0 ? log.cleanedOffset : null));
    const shutdown = lock === null ? null : takeCleanShutdown(files, path);
    this.wasClosed = shutdown !== null;
    this.previousBrokerEpoch = shutdown?.brokerEpoch ?? -1;
    // A process that was killed may have created files without syncing their names, and this process builds on them.
    if (lock !== null && shutdown === null) files.syncDirectory(path);
  }

  #checkpoint(name: string, offsetOf: (log: Log) => number | null): OffsetCheckpoint {
    return new OffsetCheckpoint(this.#environment.files, `${this.path}/${name}`, () =>
      this.#allLogs().flatMap((log) => {
        const offset = offsetOf(log);
        return offset === null ? [] : [{ topic: log.topic, partition: log.partition, offset }];
      }),
    );
  }

  /**
   * Locks the directory and checks its owner; loads no logs yet. If a file call fails, the directory is offline from the start.
   * Throws a `StorageError` of kind 'not-formatted', 'locked', 'corrupt' or 'inconsistent'.
   */
  static open(environment: LogEnvironment, path: string, clusterId: string, nodeId: number): LogDirectory {
    try {
      return LogDirectory.#lockAndCheck(environment, path, clusterId, nodeId);
    } catch (error) {
      const failure = asStorageError(error, path);
      if (failure.kind !== 'io') throw failure;
      const directory = new LogDirectory(environment, path, null, null);
      directory.fail(failure);
      return directory;
    }
  }

  static #lockAndCheck(environment: LogEnvironment, path: string, clusterId: string, nodeId: number): LogDirectory {
    const { files } = environment;
    const properties = readMetaProperties(files, path);
    if (properties === null) throw new StorageError('not-formatted', path, 'has no meta.properties: the directory is not formatted');
    checkOwner(path, properties, clusterId, nodeId);
    const lock = files.lock(`${path}/${LOCK_FILE}`);
    if (lock === null) throw new StorageError('locked', path, 'another broker is using this directory (it holds the lock)');
    try {
      return new LogDirectory(environment, path, lock, properties.directoryId);
    } catch (error) {
      lock.release();
      throw error;
    }
  }

  #allLogs(): Log[] {
    return [...this.logs.values(), ...this.futureLogs.values()];
  }

  /** The number of partitions that `load` has found and not yet loaded. */
  get unloadedCount(): number {
    return this.#unloaded?.size ?? 0;
  }

  /** Directories of deleted partitions that still have to be removed. */
  get outgoing(): readonly string[] {
    return this.#outgoing;
  }

  /** Loads every log of the directory, in steps. */
  *load(configOf: (topic: string) => LogConfig): Generator<void, void, void> {
    const { files, logger } = this.#environment;
    const entries = files.list(this.path);
    const names = this.#listPartitions(entries);
    if (entries.includes(SHORTENED_LOGS_FILE)) this.shortened.read();
    const recoveryPoints = this.#recoveryPoints.read(logger);
    const logStartOffsets = this.#logStartOffsets.read(logger);
    const highWatermarks = this.#highWatermarks.read(logger);
    const cleanedOffsets = this.#cleanedOffsets.read(logger);
    const unverified: string[] = [];
    const onUnverified = (directory: string): void => void unverified.push(directory);
    for (const { path: directory, topic, partition, isFuture } of names) {
      const name = logDirectoryName(topic, partition);
      const offsets = {
        recoveryPoint: recoveryPoints.get(name) ?? 0,
        isRecoveryPointLost: !this.#recoveryPoints.wasIntact,
        logStartOffset: logStartOffsets.get(name) ?? 0,
        highWatermark: highWatermarks.get(name) ?? 0,
        cleanedOffset: cleanedOffsets.get(name) ?? 0,
      };
      const topicId = loadTopicId(this.#environment, directory);
      const options = { directory, topic, partition, topicId, config: configOf(topic), wasClosed: this.wasClosed, ...offsets };
      yield* this.#loadOne(isFuture ? this.futureLogs : this.logs, { ...options, onUnverified });
      if (!isFuture) this.#unloaded!.delete(name);
    }
    if (unverified.length > 0) reportUnverified(this.#environment, unverified);
    this.#noteLosses(recoveryPoints, highWatermarks);
    this.#checkpointFormerStrays();
    // A crash may have come before a checkpoint was renewed. An offset beyond the end of a log must not apply to its next records.
    for (const [name, log] of [...this.logs, ...this.futureLogs]) {
      if ((recoveryPoints.get(name) ?? 0) > log.logEndOffset) renewBeforeWrites(this.#recoveryPoints, log);
      if ((highWatermarks.get(name) ?? 0) > log.logEndOffset) renewBeforeWrites(this.#highWatermarks, log);
      if ((cleanedOffsets.get(name) ?? 0) > log.logEndOffset) renewBeforeWrites(this.#cleanedOffsets, log);
    }
  }

  #noteLosses(recoveryPoints: ReadonlyMap<string, number>, highWatermarks: ReadonlyMap<string, number>): void {
    const logs = new Map([...this.futureLogs, ...this.logs]);
    const shortened = findShortened(logs, recoveryPoints, highWatermarks);
    // A log that exists has logged its own warning. After a crash, the checkpoints may still name a partition that was deleted.
    for (const name of shortened.keys())
      if (!logs.has(name) && this.wasClosed)
        this.#environment.logger.warn('a partition has left its log directory since the shutdown', { path: `${this.path}/${name}` });
    // A log without a topic ID is set aside, and its partition begins empty. A power failure can take the ID before the first flush.
    for (const [name, { topicId, logEndOffset }] of this.logs)
      if (topicId === '' && logEndOffset > 0) shortened.set(name, { synced: recoveryPoints.get(name) ?? 0, unsynced: logEndOffset });
    this.shortened.add(shortened);
  }

  *#loadOne(logs: Map<string, Log>, given: LoadOptions & StoredOffsets): Generator<void, Log, void> {
    const { files } = this.#environment;
    // The checkpoints know nothing of a former stray. They may have the offsets of a log that had its name meanwhile.
    const ofStray = readStrayOffsets(files, given.directory);
    const options = ofStray === null ? given : { ...given, ...ofStray, wasClosed: false };
    const log = yield* loadSteps(this.#environment, { ...options, producerLimit: this.producerLimit });
    if (options.cleanedOffset <= log.logEndOffset) log[ownOffsets].noteCleaned(options.cleanedOffset);
    log.removals.copies.noteLoaded(log.cleanedOffset);
    // An empty log may never have been flushed: its files exist, but a power failure would take them and the records that follow.
    if (!options.wasClosed || log.logEndOffset === 0) this.#syncCreationLater(log);
    if (ofStray !== null) this.#formerStrays.push(log);
    return this.#add(logs, logDirectoryName(log.topic, log.partition), log);
  }

  /** Moves the offsets of former strays to the checkpoints. All logs must be loaded, because a checkpoint has only those that are. */
  #checkpointFormerStrays(): void {
    for (const log of this.#formerStrays.splice(0)) {
      log.barrier.add(async () => {
        for (const checkpoint of [this.#recoveryPoints, this.#highWatermarks, this.#logStartOffsets, this.#cleanedOffsets])
          await checkpoint.write();
        await this.#syncNames();
        if (log.isClosed) return;
        log.files.removeSync(`${log.directory}/${STRAY_OFFSETS_FILE}`);
        await log.files.syncDirectoryAsync(log.directory);
      });
    }
  }

  /** The strays of a partition that have records, and about where each ends. */
  straysOf(partition: number, topicId: string): { path: string; end: number }[] {
    if (this.error !== null) return [];
    try {
      const strays = Array.from(this.#strays, (path) => ({ path, end: strayEnd(this.#environment.files, path, partition, topicId) }));
      return strays.filter(({ end }) => end >= 0);
    } catch (error) {
      throw this.fail(asStorageError(error, this.path));
    }
  }

  /** Makes a stray the log of its partition again. Throws a `StorageError`. */
  *takeBack(path: string, log: Pick<Log, 'topic' | 'partition' | 'topicId' | 'config'>): Generator<void, Log, void> {
    const name = logDirectoryName(log.topic, log.partition);
    const directory = this.#pathForRename(log);
    try {
      for (const checkpoint of [this.#recoveryPoints, this.#highWatermarks, this.#logStartOffsets, this.#cleanedOffsets])
        checkpoint.forget(name);
      this.#environment.files.rename(path, directory);
      this.#strays.delete(path);
      this.#noteNewName();
      const offsets = { recoveryPoint: 0, logStartOffset: 0, highWatermark: 0, cleanedOffset: 0 };
      const loaded = yield* this.#loadOne(this.logs, { ...log, directory, wasClosed: false, ...offsets });
      this.#checkpointFormerStrays();
      return loaded;
    } catch (error) {
      this.#unloaded?.add(name);
      throw this.fail(asStorageError(error, directory));
    }
  }

  /** The partitions in the directory, except the metadata log, which the quorum opens itself. */
  #listPartitions(entries: readonly string[]): { path: string; topic: string; partition: number; isFuture: boolean }[] {
    const { files, logger } = this.#environment;
    const partitions: { path: string; topic: string; partition: number; isFuture: boolean }[] = [];
    for (const name of entries) {
      const parsed = parseDirectoryName(name);
      const directory = `${this.path}/${name}`;
      if (files.stat(directory)?.isDirectory !== true) continue;
      if (parsed.kind === 'stray') this.#strays.add(directory);
      if (parsed.kind === 'deleted') this.#outgoing.push(directory);
      else if (parsed.kind !== 'log' && parsed.kind !== 'future')
        logger.warn('ignoring a directory that does not belong to a partition of this node', { directory });
      else if (parsed.topic !== METADATA_TOPIC)
        partitions.push({ path: directory, topic: parsed.topic, partition: parsed.partition, isFuture: parsed.kind === 'future' });
    }
    this.#unloaded = new Set(
      partitions.flatMap(({ topic, partition, isFuture }) => (isFuture ? [] : [logDirectoryName(topic, partition)])),
    );
    return partitions;
  }

  /** Whether the directory failed before this partition was loaded, so that its log may be here. */
  mayHaveUnloaded(name: string): boolean {
    return this.error !== null && (this.#unloaded === null || this.#unloaded.has(name));
  }

  /**
   * Creates the log of a new partition. Its first flush makes it durable: a sync for each of 10,000 new partitions would take minutes.
   * After a power failure before that, the partition is created again. Throws a `StorageError` if the partition exists or a file call
   * fails. If the disk is full (`isDiskFull`), the directory stays online.
   */
  create(topic: string, partition: number, topicId: string, config: LogConfig): Log {
    return this.#create(this.logs, logDirectoryName(topic, partition), topic, partition, topicId, config);
  }

  /** Creates an empty log that will replace `current`, which is in another directory. */
  createFuture({ topic, partition, topicId, config }: Log): Log {
    const directory = futureName(topic, partition, this.#environment.random.bytes(16));
    return this.#create(this.futureLogs, directory, topic, partition, topicId, config);
  }

  #create(logs: Map<string, Log>, directoryName: string, topic: string, partition: number, topicId: string, config: LogConfig): Log {
    if (this.error !== null) throw this.error;
    const name = logDirectoryName(topic, partition);
    const wanted = `${this.path}/${directoryName}`;
    const { files } = this.#environment;
    if (parseDirectoryName(name).kind !== 'log')
      throw new StorageError('inconsistent', wanted, `${JSON.stringify(name)} cannot be the name of a partition directory`);
    const directory = this.logs.has(name) || this.futureLogs.has(name) ? null : this.#freePath(directoryName);
    if (directory === null) throw new StorageError('inconsistent', wanted, 'the partition already exists');
    let hasDirectory = this.#unfinished.delete(directory);
    let hasTopicId = false;
    try {
      // An earlier topic of this name may have left offsets in the checkpoints. A crash must not apply them to this log.
      // The start would even apply to an empty log, so it must be gone before the directory exists.
      this.#logStartOffsets.forget(name);
      files.makeDirectory(directory);
      hasDirectory = true;
      writeTopicId(files, directory, topicId);
      hasTopicId = true;
      this.#noteNewName();
      const log = loadAtOnce(this.#environment, {
        directory,
        topic,
        partition,
        topicId,
        config,
        wasClosed: true,
        recoveryPoint: 0,
        logStartOffset: 0,
        highWatermark: 0,
        producerLimit: this.producerLimit,
      });
      this.#syncCreationLater(log);
      for (const checkpoint of [this.#recoveryPoints, this.#highWatermarks, this.#cleanedOffsets]) renewBeforeWrites(checkpoint, log);
      return this.#add(logs, name, log);
    } catch (error) {
      if (!hasTopicId && this.#noteIfFull(error)) {
        if (hasDirectory) this.#unfinished.add(directory);
        throw asStorageError(error, directory);
      }
      // The next start may find what was created so far. Until then the partition must not be created in another directory.
      if (logs === this.logs) this.#unloaded?.add(name);
      throw this.fail(asStorageError(error, directory));
    }
  }

  /** Returns true if the error only says that the disk is full, and the call can be repeated later. */
  #noteIfFull(error: unknown): boolean {
    if (!isDiskFull(error) || this.space.isClosed) return false;
    this.space.noteFull(asStorageError(error, this.path).message);
    return true;
  }

  /** Passes over the paths that topics of another case have taken. Null if the partition has a directory already. */
  #freePath(name: string): string | null {
    const { files } = this.#environment;
    try {
      for (let variant = 0; ; variant++) {
        const candidate = withVariant(name, variant);
        const path = `${this.path}/${candidate}`;
        if (this.#unfinished.has(path) || !files.exists(path)) return path;
        if (files.list(this.path).includes(candidate)) return null;
      }
    } catch (error) {
      throw this.fail(asStorageError(error, `${this.path}/${name}`));
    }
  }

  /** Asks the disk only if a directory of ours may be in the way. */
  #pathForRename(log: Pick<Log, 'topic' | 'partition'>): string {
    const name = logDirectoryName(log.topic, log.partition);
    const plain = `${this.path}/${name}`;
    const taken = [...this.#allLogs().map(({ directory }) => directory), ...this.#unfinished];
    const hasTwin = taken.some((path) => path.length === plain.length && path.toLowerCase() === plain.toLowerCase());
    const path = (hasTwin ? this.#freePath(name) : null) ?? plain;
    if (this.#unfinished.delete(path)) this.#discardUnfinished(path, this.#asideOf(log, '-delete'));
    return path;
  }

  /** A rename cannot replace a directory. This one has no records, and the next start removes it if this process does not. */
  #discardUnfinished(path: string, aside: string): void {
    const { files, logger } = this.#environment;
    try {
      files.rename(path, aside);
    } catch (error) {
      throw this.fail(asStorageError(error, path));
    }
    files.removeDirectory(aside).catch((error: unknown) => logger.warn('cannot remove an unfinished partition directory', { error }));
  }

  #syncCreationLater(log: Log): void {
    log.durability.noteCreation(() => this.#syncCreation(log));
  }

  async #syncCreation(log: Log): Promise<void> {
    const { files } = this.#environment;
    // A crash can leave a directory without the file. The node sets it aside.
    if (log.topicId !== '') await syncTopicId(files, log.directory);
    await this.#syncNames();
  }

  #noteNewName(): void {
    if (!this.#isSyncPlanned) this.#namesSynced = null;
  }

  /** One sync serves all changes of a turn, such as the deletion of a topic with many partitions. */
  #syncNames(): Promise<void> {
    if (this.#namesSynced !== null) return this.#namesSynced;
    this.#isSyncPlanned = true;
    const synced = Promise.resolve().then(() => {
      this.#isSyncPlanned = false;
      return this.#environment.files.syncDirectoryAsync(this.path);
    });
    // On a full disk, the caller tries again.
    synced.catch(() => this.#noteNewName());
    return (this.#namesSynced = synced);
  }

  #add(logs: Map<string, Log>, name: string, log: Log): Log {
    logs.set(name, log);
    log.space = this.space;
    if (logs === this.logs) this.#useJournal(log);
    log.removals.checkpointStart = () => this.checkpointLogStartOffsets();
    log.damage.checkpointRecoveryPoint = () => this.checkpointRecoveryPoints();
    log.onFailed = (_log, error) => void this.fail(error);
    // After a crash the old offset would make new records count as cleaned.
    log.onCleanedOffsetLowered = () => renewBeforeWrites(this.#cleanedOffsets, log);
    // Recovery would take a torn write before the old offset for damage.
    log.onRecoveryPointLowered = () => renewBeforeWrites(this.#recoveryPoints, log);
    // The old start would hide new records, and the old high watermark would make them committed.
    log.onHighWatermarkLowered = () => {
      if (log.highWatermark < log.logStartOffset) this.#logStartOffsets.forget(name);
      renewBeforeWrites(this.#highWatermarks, log);
    };
    return log;
  }

  #useJournal(log: Log): void {
    if (this.#environment.files.isInMemory !== true) log.durability.useJournal(this.journal);
  }

  /** Whether the log, current or future, is in this directory. */
  has(log: Log): boolean {
    const name = logDirectoryName(log.topic, log.partition);
    return this.logs.get(name) === log || this.futureLogs.get(name) === log;
  }

  /** Gives the directory of a future log the name of the partition. Its writes and flushes wait until that is durable. */
  promote(future: Log): void {
    const name = logDirectoryName(future.topic, future.partition);
    this.#rename(future, this.#pathForRename(future));
    future.barrier.add(() => this.#syncNames());
    this.futureLogs.delete(name);
    this.logs.set(name, future);
    this.#useJournal(future);
  }

  /** Closes a log and renames its directory, so that the name is free. Returns the new path. */
  putAside(log: Log, suffix: '-delete' | '-stray'): string {
    this.#take(log);
    log.abandon();
    const aside = this.#asideOf(log, suffix);
    this.#rename(log, aside);
    if (suffix === '-delete') this.#outgoing.push(aside);
    else this.#syncStray(log);
    return aside;
  }

  /** Like `putAside` for a deleted log. The name is free at once. Resolves when the files may be removed. */
  async putDeletedAside(log: Log): Promise<string> {
    this.#take(log);
    log.abandon();
    const aside = this.#asideOf(log, '-delete');
    try {
      this.#move(log, aside);
      this.#noteNewName();
      await this.#syncNames();
    } catch (error) {
      throw this.fail(asStorageError(error, log.directory));
    }
    this.#outgoing.push(aside);
    return aside;
  }

  /** Like `putAside`, but the readers of the log can finish: it is closed when its files are removed. */
  putReplacedAside(log: Log): string {
    this.#take(log);
    const aside = this.#asideOf(log, '-delete');
    this.#rename(log, aside);
    // If reading it fails from now on, the directory does not have to go offline.
    log.onFailed = null;
    this.#outgoing.push(aside);
    this.#replaced.set(aside, log);
    return aside;
  }

  #take(log: Log): void {
    if (!this.has(log)) throw new StorageError('inconsistent', log.directory, `the log is not in ${this.path}`);
    const name = logDirectoryName(log.topic, log.partition);
    (this.logs.get(name) === log ? this.logs : this.futureLogs).delete(name);
  }

  #asideOf({ topic, partition }: Pick<Log, 'topic' | 'partition'>, suffix: '-delete' | '-stray'): string {
    return `${this.path}/${outgoingName(topic, partition, this.#environment.random.bytes(16), suffix)}`;
  }

  #rename(log: Log, path: string): void {
    try {
      this.#move(log, path);
    } catch (error) {
      throw this.fail(asStorageError(error, log.directory));
    }
    this.#noteNewName();
    this.#syncNames().catch((error: unknown) => this.fail(asStorageError(error, path)));
  }

  /** A stray that came back after a loss of power could be taken for the log of its partition. They are found at the start, or after a failure. */
  #syncStray(log: Log): void {
    this.#strays.add(log.directory);
    try {
      writeStrayOffsets(log);
      this.#environment.files.syncDirectory(this.path);
    } catch (error) {
      throw this.fail(asStorageError(error, log.directory));
    }
  }

  #move(log: Log, path: string): void {
    this.#environment.files.rename(log.directory, path);
    // A flush that is under way must continue there, not in the directory of the next log with this name.
    log.movedTo(path);
  }

  /** Removes one of the `outgoing` directories. */
  async removeOutgoing(directory: string): Promise<void> {
    const index = this.#outgoing.indexOf(directory);
    if (index < 0) return;
    this.#outgoing.splice(index, 1);
    this.#replaced.get(directory)?.abandon();
    this.#replaced.delete(directory);
    // Otherwise a loss of power could bring back the old name with a part of the files.
    await this.#syncNames();
    await this.#environment.files.removeDirectory(directory);
  }

  /** Takes the whole directory offline, as Kafka does after a failed file call. Returns the first error. */
  fail(error: StorageError): StorageError {
    if (this.error !== null) return this.error;
    this.error = error;
    this.#environment.logger.error('log directory is offline', { directory: this.path, error });
    for (const log of this.#allLogs()) log.fail(error);
    this.journal.close();
    this.onFailed?.(this, error);
    return error;
  }

  async checkpointAll(): Promise<void> {
    await this.checkpointRecoveryPoints();
    await this.checkpointHighWatermarks();
    await this.checkpointLogStartOffsets();
    await this.checkpointCleanedOffsets();
  }

  /** Resolves with false if the file was not written, because the disk is full or the directory is offline. So do the other checkpoints. */
  checkpointRecoveryPoints(): Promise<boolean> {
    return this.#writeCheckpoint(this.#recoveryPoints);
  }

  checkpointHighWatermarks(): Promise<boolean> {
    return this.#writeCheckpoint(this.#highWatermarks);
  }

  checkpointLogStartOffsets(): Promise<boolean> {
    return this.#writeCheckpoint(this.#logStartOffsets);
  }

  checkpointCleanedOffsets(): Promise<boolean> {
    return this.#writeCheckpoint(this.#cleanedOffsets);
  }

  async #writeCheckpoint(checkpoint: OffsetCheckpoint): Promise<boolean> {
    if (this.error !== null) return false;
    try {
      await checkpoint.write();
      return true;
    } catch (error) {
      if (!this.#noteIfFull(error)) this.fail(asStorageError(error, checkpoint.path));
      return false;
    }
  }

  /** Unlocks the directory after a start that failed for another reason. Restores the clean-shutdown marker if no log was loaded. */
  abandon(): void {
    this.space.close();
    try {
      if (this.wasClosed && this.#allLogs().length === 0) writeCleanShutdown(this.#environment.files, this.path, this.previousBrokerEpoch);
    } catch (error) {
      // Without the marker the next start runs recovery, which is safe. Errors that are not file errors are thrown on.
      asStorageError(error, this.path);
    } finally {
      for (const log of this.#allLogs()) log.abandon();
      this.journal.close();
      this.#lock?.release();
    }
  }

  /** Syncs everything, then writes the clean-shutdown marker, then unlocks. A failed directory is only unlocked. */
  async shutdown(brokerEpoch: number, isOrderly: boolean): Promise<void> {
    const logs = this.#allLogs();
    try {
      for (let index = 0; index < logs.length && this.error === null; index += LOGS_CLOSED_AT_ONCE) {
        await Promise.all(logs.slice(index, index + LOGS_CLOSED_AT_ONCE).map((log) => log.close()));
      }
      await this.journal.remove();
      await this.checkpointRecoveryPoints();
      await this.checkpointHighWatermarks();
      await this.checkpointLogStartOffsets();
      if (this.error === null && isOrderly) writeCleanShutdown(this.#environment.files, this.path, brokerEpoch);
    } catch (error) {
      this.fail(asStorageError(error, this.path));
    } finally {
      for (const log of [...logs, ...this.#replaced.values()]) log.abandon();
      this.journal.close();
      this.#lock?.release();
    }
  }
}

/** The log writes nothing until the file has lost the offset that it had for this name. */
function renewBeforeWrites(checkpoint: OffsetCheckpoint, log: Log): void {
  if (checkpoint.mayHave(logDirectoryName(log.topic, log.partition))) log.barrier.add(() => checkpoint.write());
}

function loadAtOnce(environment: LogEnvironment, options: LoadOptions): Log {
  const steps = loadSteps(environment, options);
  for (;;) {
    const step = steps.next();
    if (step.done === true) return step.value;
  }
}

/**
 * The name of the first segment can give the start, but the removal of earlier segments is not synced. That is enough for retention, which
 * would delete them again, and it keeps a restored copy of a partition readable. A requested deletion must survive a loss of power.
 */
function startToSave(log: Log): number | null {
  // Behind a barrier, the name of the first segment may not be durable.
  const named = log.config.tiering === null && !log.barrier.isUp ? log.segments.at(0)!.baseOffset : 0;
  const start = log.logStartOffset > named ? log.logStartOffset : log[ownOffsets].requestedStart;
  return start > 0 ? start : null;
}
