/**
 * The damage that is known in a log, whoever has found it. Damaged bytes stay in their segment until a repair replaces them, and reads go around
 * them. A `.damaged` file marks the segment until the repair is complete, so that the next start verifies it again.
 * Missing and unreadable bytes are damage like wrong ones. A wrong index only marks its segment, and the repair rebuilds it.
 */
import { METADATA_TOPIC } from '../directory/directory-names.js';
import { IndexCheck, type IndexFault } from '../index/index-check.js';
import { transactionsOnly } from '../producer-state/producer-state.js';
import { BatchScan } from '../segment/batch-scan.js';
import { lastOffsetOf } from '../segment/batch-fields.js';
import { boundaryBefore, CHECKED_CHUNK_BYTES, checkedBatches, type CheckOptions } from '../segment/checked-batches.js';
import { DAMAGED_SUFFIX, LOG_SUFFIX, offsetFileName, offsetOfFileName } from '../segment/file-names.js';
import { writeFully } from '../segment/held-file.js';
import type { DamagedBytes, LogSegment } from '../segment/log-segment.js';
import { isUnreadable } from '../segment/unreadable.js';
import { isDiskFull } from '../storage-error.js';
import { flushAndSummarize } from './log-summaries.js';
import type { Log } from './log.js';

export interface DamagedRange extends DamagedBytes {
  readonly path: string;
}

export const DAMAGE_FOUND_METRIC = 'kafka.log:type=LogRepair,name=DamagedRangesPerSec';
export const READ_ERRORS_METRIC = 'kafka.log:type=LogScrubber,name=ReadErrorsPerSec';
const READ_AHEAD_BYTES = 1_048_576;
/** Nobody looks at its content, so all reads can share it. */
let readAheadBuffer: Uint8Array | undefined;

export class LogDamage {
  /** Called when new damage is known. */
  onFound: (() => void) | null = null;
  /** Called by a reader that could not make sense of the batch at this offset. */
  onSuspect: ((offset: number) => void) | null = null;
  /** Writes the recovery point to its checkpoint. Null for a log without a log directory. */
  checkpointRecoveryPoint: (() => Promise<boolean>) | null = null;
  readonly #log: Log;
  /** The base offsets of the marked segments. */
  readonly #marks = new Set<number>();
  /** Every append asks for it, and a look at the set would cost two cache misses. */
  #hasMarks = false;
  #unstableOffset = Infinity;
  #findings = 0;

  /** @param names of the files in the directory of the log */
  constructor(log: Log, names: readonly string[]) {
    this.#log = log;
    for (const name of names) {
      const offset = offsetOfFileName(name, DAMAGED_SUFFIX);
      if (offset < 0) continue;
      this.#marks.add(offset);
      this.#hasMarks = true;
      const text = new TextDecoder().decode(this.#readMark(offset));
      if (/^\d+\n$/.test(text)) this.#unstableOffset = Math.min(this.#unstableOffset, Number(text));
    }
  }

  /** Whether the log has damage, or a repair is not complete. */
  get needsRepair(): boolean {
    return this.#hasMarks;
  }

  /** How often damage or a wrong index was found. What was read before this number changed may be wrong. */
  get findings(): number {
    return this.#findings;
  }

  get markedOffsets(): number[] {
    return [...this.#marks];
  }

  /** Records from this offset on may be aborted although no index says so. Infinity unless indexes were built without damaged bytes. */
  get unstableOffset(): number {
    return this.#unstableOffset;
  }

  get ranges(): DamagedRange[] {
    if (!this.needsRepair) return [];
    return this.#log.segments.all.flatMap((segment) => segment.damage.map((bytes) => ({ ...bytes, path: segment.pathOf(LOG_SUFFIX) })));
  }

  /** The log start offset, or the end of the missing segments with which the log begins. Corrupt and unreadable ones do not count. */
  get firstPresentOffset(): number {
    const { segments, logStartOffset, localLogStartOffset } = this.#log;
    let offset = logStartOffset;
    if (!this.needsRepair || localLogStartOffset > logStartOffset) return offset;
    for (const { size, wasMissing, truncations, damage } of segments.all.slice(Math.max(0, segments.floorIndex(offset)))) {
      if (size === 0) continue;
      const [first] = damage;
      if (!wasMissing || truncations > 0 || first?.position !== 0) break;
      offset = Math.max(offset, first.endOffset);
      if (first.endPosition < size) break;
    }
    return offset;
  }

  /** Verifies the batch with this offset and about `bytes` after it, at once. Returns whether it has found new damage. */
  checkAt(offset: number, bytes: number = 0): boolean {
    const { segments } = this.#log;
    let left = bytes;
    let isFound = false;
    for (let index = Math.max(0, segments.floorIndex(offset)); left >= 0 && index < segments.all.length; index++) {
      const segment = segments.at(index)!;
      for (const item of this.#checked(segment, { from: boundaryBefore(segment, offset), chunkBytes: Math.max(8192, bytes) })) {
        if (!(item instanceof BatchScan)) isFound = this.note(segment, item) || isFound;
        else if (lastOffsetOf(item.buffer, item.at) >= offset && (left -= item.size) < 0) break;
      }
    }
    return isFound;
  }

  /** Like `checkAt`, for a reader that has got too few bytes. If the damage cannot be noted, the whole disk has failed. */
  checkFailedRead(offset: number, bytes: number): void {
    const log = this.#log;
    try {
      if (!log.isClosed && log.failure === null) this.checkAt(offset, bytes);
    } catch (error) {
      log.fail(error);
    }
  }

  /** Forgets the damage of a segment that the disk can read again, and verifies those bytes. */
  async retryUnreadable(segment: LogSegment): Promise<void> {
    const { held, unreadable } = segment;
    const readable: DamagedBytes[] = [];
    held.hold();
    try {
      for (const bytes of segment.damage)
        if (bytes.isUnreadable === true && (await unreadable.retry(held.file, bytes))) readable.push(bytes);
    } finally {
      held.release();
    }
    if (readable.length === 0) return;
    // No reader may get the bytes before they are verified, so nothing waits from here on.
    segment.damage = segment.damage.filter((bytes) => !readable.includes(bytes));
    if (segment.isClosed) return;
    for (const { firstOffset, position, endPosition } of readable) this.checkAt(firstOffset, endPosition - position);
  }

  /** Verifies these segments, by default all, without blocking the event loop. Rejects with a `FileError`. */
  async verify(segments: readonly LogSegment[] = this.#log.segments.all.slice()): Promise<void> {
    for (const segment of segments) for await (const _ of this.read(segment)) void _;
  }

  /** Verifies the marked segments of a log that is being loaded, and those that have lost bytes. */
  *verifyMarked(): Generator<void, void, void> {
    for (const segment of this.#log.segments.all.filter(({ baseOffset, hasLostBytes }) => hasLostBytes || this.#marks.has(baseOffset))) {
      for (const item of this.#checked(segment)) {
        if (!(item instanceof BatchScan)) this.note(segment, item);
        yield;
      }
    }
  }

  /**
   * Yields the intact batches and the damage of a segment, and notes new damage. In the end it notes an index that does not fit the batches.
   * Ends early if the segment is removed or truncated.
   */
  async *read(segment: LogSegment): AsyncGenerator<BatchScan | DamagedBytes, void, void> {
    const { truncations, size } = segment;
    const isGone = (): boolean => segment.isClosed || segment.truncations !== truncations || this.#log.removals.isRetired;
    const findings = this.#findings;
    // A repair rebuilds the indexes anyway.
    const indexes = this.needsRepair || isGone() ? null : await IndexCheck.of(this.#log, segment);
    let items: ReturnType<typeof checkedBatches> | undefined;
    for (let position = 0, cached = 0; !isGone() && position < size;) {
      if (cached < Math.min(position + READ_AHEAD_BYTES, size)) {
        await readAhead(segment, cached);
        cached += CHECKED_CHUNK_BYTES;
        continue;
      }
      const { done, value: item } = (items ??= this.#checked(segment)).next();
      if (done === true) break;
      if (item instanceof BatchScan) indexes?.add(item);
      else this.note(segment, item);
      position = item instanceof BatchScan ? item.position + item.size : item.endPosition;
      yield item;
    }
    const fault = isGone() || findings !== this.#findings ? null : (indexes?.finish() ?? null);
    if (fault !== null) this.noteWrongIndex(segment, fault);
  }

  #checked(segment: LogSegment, options?: Partial<CheckOptions>): ReturnType<typeof checkedBatches> {
    const { segments, logEndOffset, leaderEpochs } = this.#log;
    const endOffset = segments.endOffsetAfter(segment, logEndOffset);
    return checkedBatches(segment, { ...options, endOffset, epochAt: (offset) => leaderEpochs.epochAt(offset) });
  }

  /** Returns false if the damage is known already. */
  note(segment: LogSegment, damage: DamagedBytes): boolean {
    if (!segment.addDamage(damage)) return false;
    this.report();
    return true;
  }

  noteWrongIndex(segment: LogSegment, { path, reason, isOfTransactions = false }: IndexFault): void {
    const { environment, topic, partition, logStartOffset } = this.#log;
    if (this.#marks.has(segment.baseOffset) || topic === METADATA_TOPIC) return;
    // Nobody knows which transactions the index should have.
    if (isOfTransactions) this.#unstableOffset = Math.min(this.#unstableOffset, logStartOffset);
    this.mark(segment.baseOffset);
    environment.logger.warn('found a damaged index; rebuilding it', { topic, partition, index: path, reason });
    this.#announce();
  }

  /** Without the snapshot of its first local segment, a tiered log does not know the transactions that began in remote storage. */
  checkFirstSnapshot(): void {
    const { config, logStartOffset, localLogStartOffset: offset, producerState, environment, topic, partition } = this.#log;
    const { snapshots } = producerState;
    if (offset === logStartOffset || config.tiering?.isAssumed === true) return;
    if (transactionsOnly(snapshots).tryToLoad(offset)) return;
    this.#unstableOffset = Math.min(this.#unstableOffset, logStartOffset);
    this.mark(offset);
    const fields = { topic, partition, snapshot: snapshots.pathOf(offset) };
    environment.logger.warn('a producer snapshot is missing or damaged; restoring it from remote storage', fields);
    this.#announce();
  }

  /** Call it before a partial repair brings back transactional records from this offset on. Only the complete repair indexes their outcome. */
  holdBack(offset: number, { baseOffset }: LogSegment): void {
    if (this.#unstableOffset === Infinity) return;
    this.#unstableOffset = Math.min(this.#unstableOffset, offset);
    this.mark(baseOffset);
  }

  /** Takes up the damage that recovery or a replay has added to the segments. */
  report(): void {
    const { segments, environment, topic, partition } = this.#log;
    for (const segment of segments.all) {
      for (const damage of segment.damage) {
        const { firstOffset, endOffset, position, endPosition, reason, unstableOffset = Infinity, isReported = false } = damage;
        // Nothing repairs the metadata log, so its node must stop.
        if (damage.isUnreadable === true && topic === METADATA_TOPIC) throw segment.unreadable.error!;
        if (isReported && unstableOffset >= this.#unstableOffset) continue;
        this.#unstableOffset = Math.min(this.#unstableOffset, unstableOffset);
        this.mark(segment.baseOffset);
        if (isReported) continue;
        damage.isReported = true;
        const place = { segment: segment.pathOf(LOG_SUFFIX), position, bytes: endPosition - position };
        environment.logger.error('found damaged records', { topic, partition, firstOffset, lastOffset: endOffset - 1, ...place, reason });
        environment.metrics?.meter(DAMAGE_FOUND_METRIC, 'ranges').mark();
        if (damage.isUnreadable === true) environment.metrics?.meter(READ_ERRORS_METRIC, 'errors').mark();
        this.#moveRecoveryPoint();
        this.#announce();
      }
    }
  }

  #announce(): void {
    this.#findings++;
    this.#log.removals.revoke('the log is damaged');
    this.onFound?.();
  }

  /** After a crash, recovery would take damage behind the recovery point for a torn write, and remove all records after it. */
  #moveRecoveryPoint(): void {
    const log = this.#log;
    if (this.checkpointRecoveryPoint === null) return;
    const move = async (): Promise<void> => {
      if (!log.removals.isRetired) await flushAndSummarize(log);
      if (!log.removals.isRetired) await this.checkpointRecoveryPoint?.();
    };
    // The caller may be in the middle of a truncation. After an error the log has failed, and has reported that.
    log.environment.timers.soon(() => void move().catch(() => {}));
  }

  /** Blocks for a sync if there is an unstable offset: once the rebuilt indexes have a summary, only the mark says that they are incomplete. */
  mark(baseOffset: number): void {
    this.#marks.add(baseOffset);
    this.#hasMarks = true;
    // Readers must stop before the damage, and then get what the repair has made of it.
    this.#log.tail.clear();
    this.#log.durability.noteNewNames();
    // With a fixed length the offset is replaced in place, so no crash leaves the mark empty.
    const content = new TextEncoder().encode(this.#unstableOffset === Infinity ? '' : offsetFileName(this.#unstableOffset, '\n'));
    try {
      const file = this.#log.files.open(this.#markPath(baseOffset), 'create');
      try {
        writeFully(file, content, content.length, 0);
        if (content.length > 0) file.syncSync();
      } finally {
        file.close();
      }
    } catch (error) {
      // Without the file, the scrubber finds the damage again after a restart.
      // Any other error shows that more than some bytes are broken, whichever reader has met them.
      if (!isDiskFull(error)) throw this.#log.fail(error);
    }
  }

  /** Call it when no damage is left, and the rebuilt state of the producers is durable. */
  unmark(): void {
    for (const offset of this.#marks) this.#log.files.removeSync(this.#markPath(offset));
    this.#marks.clear();
    this.#hasMarks = false;
    this.#unstableOffset = Infinity;
  }

  /** An unreadable mark counts as one that holds back all transactions. */
  #readMark(baseOffset: number): Uint8Array {
    try {
      return this.#log.files.readAll(this.#markPath(baseOffset));
    } catch (error) {
      if (isUnreadable(error)) return new TextEncoder().encode('0\n');
      throw error;
    }
  }

  #markPath(baseOffset: number): string {
    return `${this.#log.directory}/${offsetFileName(baseOffset, DAMAGED_SUFFIX)}`;
  }
}

/** Waits for the disk in the thread pool. The synchronous scan then finds the bytes in the page cache. */
async function readAhead({ held, writtenSize, unreadable }: LogSegment, position: number): Promise<void> {
  if (position >= writtenSize || unreadable.overlap({ position, endPosition: position + CHECKED_CHUNK_BYTES })) return;
  readAheadBuffer ??= new Uint8Array(CHECKED_CHUNK_BYTES);
  held.hold();
  try {
    await held.file.read(readAheadBuffer, 0, Math.min(CHECKED_CHUNK_BYTES, writtenSize - position), position);
  } catch (error) {
    // The scan finds out which bytes are unreadable.
    if (!isUnreadable(error)) throw error;
  } finally {
    held.release();
  }
}
