/**
 * Moves replicas between the log directories of this broker (KIP-113). The records are copied to a future log in the new directory. When it
 * has all of them and the controller knows the new directory, it takes the place of the current log. A move continues after a restart.
 */
import type { Platform } from '@millrace/platform';
import { logFailure } from '@millrace/platform/log-failure';
import { sleep } from '@millrace/platform/waiting';
import { ErrorCode } from '@millrace/protocol/internal';
import { type Log, type LogCopy, type LogManager, restartLike } from '@millrace/storage';
import type { Partition } from './partition.js';
import type { ReplicationQuota } from '../quotas/replication-throttles.js';

export interface ReplicaMovesOptions {
  readonly logs: LogManager;
  /** replica.alter.log.dirs.io.max.bytes.per.second */
  readonly quota: ReplicationQuota;
  /** num.replica.alter.log.dirs.threads: how many logs are copied at the same time */
  readonly copiesAtOnce: number;
  /** replica.fetch.backoff.ms */
  readonly backoffMs: number;
}

interface Move {
  readonly partition: Partition;
  readonly future: Log;
  readonly copy: LogCopy;
  readonly directoryId: string | null;
  state: 'copying' | 'caught up' | 'ended';
  /** Whether the controller knows the new directory, or does not need to. */
  isAccepted: boolean;
}

const CHUNK_BYTES = 1_048_576;
/** The last records are copied in one step, while no append can come in between. */
const MAX_CHUNKS_IN_LAST_STEP = 4;
const THROTTLE_CHECK_MS = 100;

export class ReplicaMoves {
  /** Called when `targetOf` has changed. */
  onTargetChanged: ((partition: Partition) => void) | null = null;
  readonly #platform: Platform;
  readonly #options: ReplicaMovesOptions;
  readonly #moves = new Map<Partition, Move>();
  readonly #waiting: Move[] = [];
  /** The directories that were named for replicas before they came to this broker, by topic and partition. */
  readonly #preferred = new Map<string, string>();
  #copying = 0;
  #isClosed = false;

  constructor(platform: Platform, options: ReplicaMovesOptions) {
    this.#platform = platform;
    this.#options = options;
    const gauge = (name: string, read: () => number): void =>
      platform.metrics.gauge(`kafka.server:type=ReplicaAlterLogDirsManager,name=${name},clientId=ReplicaAlterLogDirs`, read);
    const moves = this.#moves.values.bind(this.#moves);
    gauge('MaxLag', () => Math.max(0, ...Array.from(moves(), ({ partition, future }) => partition.log.logEndOffset - future.logEndOffset)));
    gauge('FailedPartitionsCount', () => Array.from(moves()).filter(({ future }) => future.failure !== null).length);
    gauge('DeadThreadCount', () => 0);
  }

  /** Moves a replica to the directory with this path, and ends a move to another one. */
  start(partition: Partition, path: string): void {
    const { logs } = this.#options;
    const directory = logs.directories.find((candidate) => candidate.path === path)!;
    const move = this.#moves.get(partition);
    if (move !== undefined && directory.has(move.future)) return;
    this.cancel(partition);
    if (!directory.has(partition.log)) this.#begin(partition, directory.createFuture(partition.log));
  }

  /** Continues the move of a replica that was under way when the broker stopped. */
  resume(partition: Partition): void {
    const { logs } = this.#options;
    const copies = logs.futureLogs().filter(({ topicId, partition: index }) => topicId === partition.topicId && index === partition.index);
    // A copy beside the replica is left from a failed attempt at a move that has succeeded since.
    const future = copies.find((copy) => logs.directoryOf(copy) !== logs.directoryOf(partition.log));
    for (const copy of copies) if (copy !== future) logs.deleteFuture(copy);
    if (future !== undefined) this.#begin(partition, future);
  }

  /** Deletes the future log. */
  cancel(partition: Partition): void {
    const move = this.#moves.get(partition);
    if (move === undefined) return;
    if (move.future.failure === null) this.#options.logs.deleteFuture(move.future);
    this.#end(move);
  }

  /** The ID of the directory that takes the place of the replica's as soon as the controller knows it; null if no copy is ready. */
  targetOf(partition: Partition): string | null {
    const move = this.#moves.get(partition);
    return move?.state === 'caught up' ? move.directoryId : null;
  }

  /** The controller knows the new directory, or its metadata.version has no directories. */
  accept(partition: Partition): void {
    const move = this.#moves.get(partition);
    if (move?.state !== 'caught up' || move.isAccepted) return;
    move.isAccepted = true;
    this.#enqueue(move);
  }

  /** Names the directory for a replica that may come to this broker later. */
  prefer(topic: string, partition: number, path: string): void {
    this.#preferred.set(`${topic}-${partition}`, path);
  }

  takePreferred(topic: string, partition: number): string | undefined {
    const name = `${topic}-${partition}`;
    const path = this.#preferred.get(name);
    this.#preferred.delete(name);
    return path;
  }

  /** The next start continues the moves. */
  close(): void {
    this.#isClosed = true;
    this.#moves.clear();
  }

  #begin(partition: Partition, future: Log): void {
    const directoryId = this.#options.logs.directoryOf(future)?.directoryId ?? null;
    const move: Move = { partition, future, copy: partition.log.removals.copies.open(), directoryId, state: 'copying', isAccepted: false };
    this.#moves.set(partition, move);
    this.#enqueue(move);
  }

  #end(move: Move): void {
    move.state = 'ended';
    move.copy.close();
    if (this.#moves.get(move.partition) !== move) return;
    this.#moves.delete(move.partition);
    this.onTargetChanged?.(move.partition);
  }

  #enqueue(move: Move): void {
    this.#waiting.push(move);
    this.#copyNext();
  }

  #copyNext(): void {
    while (this.#copying < this.#options.copiesAtOnce) {
      const move = this.#waiting.shift();
      if (move === undefined) return;
      this.#copying++;
      this.#run(move)
        .then((isCaughtUp) => {
          if (!isCaughtUp) return this.#end(move);
          move.state = 'caught up';
          this.onTargetChanged?.(move.partition);
        })
        .catch((error: unknown) => {
          this.#platform.logger.error(`cannot move ${move.partition.name} to another log directory`, { error: String(error) });
        })
        .finally(() => {
          this.#copying--;
          this.#copyNext();
        });
    }
  }

  /** Returns true when the future log has caught up, and false when the move is over. */
  async #run(move: Move): Promise<boolean> {
    const { partition, future } = move;
    for (let failures = 0; !this.#isOver(move);) {
      try {
        if (move.isAccepted && this.#finish(move)) return false;
        const isCaughtUp = await this.#copyChunk(move);
        failures = 0;
        if (!isCaughtUp || move.isAccepted) continue;
        await future.flush();
        // The current log is deleted after the move, and may be the only other copy.
        await future.damage.verify();
        if (future.damage.needsRepair) continue;
        if (!this.#isOver(move)) return true;
      } catch (error) {
        // The current log can be truncated while it is read.
        if (this.#isOver(move)) return false;
        // A full disk and damage are reported once, where they are found.
        const level = failures++ === 0 || future.space?.isFull === true || partition.log.damage.needsRepair ? 'debug' : 'warn';
        logFailure(this.#platform.logger, level, `copying ${partition.name} to another log directory failed; trying again`, error);
        await sleep(this.#platform.timers, this.#options.backoffMs);
      }
    }
    return false;
  }

  /** A log that failed goes offline with its directory. The next start continues, if both directories are back. */
  #isOver({ state, partition, future }: Move): boolean {
    return this.#isClosed || state === 'ended' || partition.isOffline || future.failure !== null;
  }

  /** Copies the next records. Returns whether the future log then had all that were in the current one. */
  async #copyChunk(move: Move): Promise<boolean> {
    const { clock, timers } = this.#platform;
    const { quota } = this.#options;
    while (quota.isExceeded(clock.monotonic())) {
      await sleep(timers, THROTTLE_CHECK_MS);
      if (this.#isOver(move)) return false;
    }
    const { partition, future } = move;
    const current = partition.log;
    const chunk = this.#read(move);
    const endOffset = current.logEndOffset;
    if (chunk !== null) {
      const bytes = await chunk;
      if (this.#isOver(move)) return false;
      append(current, future, bytes);
      quota.record(bytes.length, clock.monotonic());
    }
    await future.whenWritten(future.logEndOffset);
    if (chunk === null && future.logEndOffset < endOffset) throw new Error(`no records from offset ${future.logEndOffset} to ${endOffset}`);
    return future.logEndOffset >= endOffset;
  }

  /** Copies the last records and swaps the logs, without a pause. Returns false if too much is missing or must be read from the disk. */
  #finish(move: Move): boolean {
    const { partition, future } = move;
    const current = partition.log;
    for (let chunks = 0; chunks < MAX_CHUNKS_IN_LAST_STEP; chunks++) {
      const chunk = this.#read(move);
      if (chunk === null) break;
      if (!(chunk instanceof Uint8Array)) {
        // `#copyChunk` reads it again.
        chunk.catch(() => {});
        return false;
      }
      append(current, future, chunk);
    }
    if (future.logEndOffset !== current.logEndOffset) return false;
    follow(current, future);
    const { directory } = current;
    const replaced = this.#options.logs.replace(current, future);
    partition.moveTo(future);
    this.#moves.delete(partition);
    this.#platform.logger.info(`moved ${partition.name} from ${directory} to ${future.directory}`);
    replaced.catch((error: unknown) => {
      this.#platform.logger.error(`cannot remove the old log of ${partition.name} in ${directory}`, { error: String(error) });
    });
    return true;
  }

  /** Returns the next records that the future log lacks, and a promise if they must be read from the disk. Null if it lacks none. */
  #read({ partition: { log: current }, future, copy }: Move): Uint8Array | Promise<Uint8Array> | null {
    truncateToCommonPart(current, future);
    if (!copy.advance(future.logEndOffset, future.sizeInBytes === 0) || future.damage.needsRepair) {
      // The copy is damaged, or the cleaner has purged tombstones that it has not read.
      restartLike(current, future);
      future.damage.unmark();
      copy.advance(future.logEndOffset, true);
    }
    const found = current.read(future.logEndOffset, CHUNK_BYTES, { upTo: 'logEnd', minOneBatch: true });
    if (found.errorCode !== ErrorCode.NONE) throw new Error(`reading ${current.directory} failed with error ${found.errorCode}`);
    const { records } = found;
    if (records === null) return null;
    const bytes = new Uint8Array(records.byteLength);
    let read: number | Promise<number>;
    try {
      read = records.readInto(bytes, 0, 0, bytes.length);
    } catch (error) {
      records.release();
      throw error;
    }
    if (typeof read !== 'number') return read.then(() => bytes).finally(() => records.release());
    records.release();
    return bytes;
  }
}

function append(current: Log, future: Log, records: Uint8Array): void {
  // The append verifies checksums, but only the current log can tell whether an offset or an epoch is damaged.
  if (current.damage.checkAt(future.logEndOffset, records.length)) throw new Error(`${current.directory} is damaged`);
  const { errorCode, errorMessage } = future.appendAsFollower(records, Infinity);
  if (errorCode !== ErrorCode.NONE) throw new Error(`appending to ${future.directory} failed: ${errorMessage}`);
  follow(current, future);
}

/** Takes over the high watermark, the start of the log, and an epoch that has no records yet. */
function follow(current: Log, future: Log): void {
  future.updateHighWatermark(current.highWatermark);
  if (current.logStartOffset > future.logStartOffset) future.deleteRecordsBefore(Math.min(current.logStartOffset, future.highWatermark));
  const { latestEpoch, logEndOffset } = current;
  if (latestEpoch !== null && latestEpoch > (future.latestEpoch ?? -1) && future.logEndOffset === logEndOffset)
    future.assignEpochStart(latestEpoch, logEndOffset);
}

/** The current log can be truncated after its records were copied, and retention can overtake the copy. */
function truncateToCommonPart(current: Log, future: Log): void {
  const common = commonEnd(current, future);
  if (common < current.localLogStartOffset) restartLike(current, future);
  else if (common < future.logEndOffset) future.truncateTo(common);
}

function commonEnd(current: Log, future: Log): number {
  const { latestEpoch, logEndOffset } = future;
  if (latestEpoch === null) return Math.min(logEndOffset, current.logEndOffset);
  const { epoch, endOffset } = current.endOffsetForEpoch(Math.min(latestEpoch, current.latestEpoch ?? -1));
  // The current log no longer knows where the records of the copy ended.
  if (epoch < 0) return -1;
  return Math.min(logEndOffset, endOffset, future.endOffsetForEpoch(epoch).endOffset);
}
