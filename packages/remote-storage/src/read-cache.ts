/**
 * Serves reads of remote records from chunks in memory. A read never waits: if its chunk is missing, it returns no records and the chunk is
 * loaded. So a slow store does not delay the other partitions of a fetch, and the code of fetches is the same as for local records.
 */
import type { Clock } from '@millrace/platform';
import { logFailure } from '@millrace/platform/log-failure';
import { batchMagic, batchSizeInBytes, ErrorCode, isTransactional, ProtocolError } from '@millrace/protocol/internal';
import type { Log, RecordsSlice, RemoteRead, RemoteReads } from '@millrace/storage';
import { decodeProducerSnapshot, lastOffsetOf, type ProducerEntry, type ReplicaRead } from '@millrace/storage/tiering';
import type { RemoteSegments } from './remote-segments.js';
import { type Aborted, CHUNK_BYTES, type SegmentReader, skipBatches } from './segment-reader.js';

export interface ReadCacheOptions {
  readonly clock: Clock;
  readonly reader: SegmentReader;
  /** Resolves with segments that include everything that was recorded before the call. */
  currentSegments(log: Log): Promise<RemoteSegments>;
  /** The segments as far as they are known. */
  knownSegments(log: Log): RemoteSegments;
  /** Whether the limits for remote reads allow another one. */
  mayLoad(): boolean;
  /** Runs a load, which resolves with its number of bytes. Must not reject. Afterwards the waiting fetches of the log must read again. */
  run(log: Log, load: () => Promise<number>): void;
}

interface Chunk {
  readonly log: Log;
  /** After a truncation the offsets may have other records. */
  readonly truncations: number;
  /** `aborted` is complete only before this offset. */
  readonly stableOffset: number;
  /** The chunk serves the offsets in [startOffset, endOffset). */
  readonly startOffset: number;
  endOffset: number;
  /** Null while it is loaded. */
  bytes: Uint8Array | null;
  aborted: readonly Aborted[];
  errorCode: number;
  /** A fetch waits for it. If other loads could evict it, many readers together might never get a record. */
  isAwaited: boolean;
  usedMs: number;
}

const MAX_BYTES = 64 * CHUNK_BYTES;
/** Limits the search for a chunk if segments are tiny. */
const MAX_CHUNKS = 1024;
const UNUSED_MS = 30_000;
/** Clients retry at once. Until this time has passed they get the same error, so that a store that fails is not flooded. */
const FAILED_MS = 500;
const noBytes = new Uint8Array(0);

export class ReadCache implements RemoteReads {
  readonly #options: ReadCacheOptions;
  /** The least recently used one first. */
  readonly #chunks = new Set<Chunk>();

  constructor(options: ReadCacheOptions) {
    this.#options = options;
  }

  read(log: Log, offset: number, bound: number, maxBytes: number, minOneBatch: boolean): RemoteRead {
    const nothing = { errorCode: ErrorCode.NONE, records: null, upperBoundOffset: offset };
    if (offset >= bound) return nothing;
    const chunk = this.#find(log, offset) ?? this.#load(log, offset, true);
    if (chunk === undefined) return nothing;
    if (chunk.bytes === null) {
      chunk.isAwaited = true;
      return nothing;
    }
    if (chunk.errorCode !== ErrorCode.NONE) return { ...nothing, errorCode: chunk.errorCode };
    const { bytes } = chunk;
    const limit = Math.min(bound, chunk.stableOffset > offset ? chunk.stableOffset : Infinity);
    const start = skipBatches(bytes, 0, offset);
    let end = start;
    let upperBoundOffset = offset;
    for (; end < bytes.length && lastOffsetOf(bytes, end) < limit; end += batchSizeInBytes(bytes, end)) {
      if (end + batchSizeInBytes(bytes, end) - start > maxBytes && (end > start || !minOneBatch)) break;
      upperBoundOffset = lastOffsetOf(bytes, end) + 1;
    }
    this.#touch(chunk);
    if (chunk.endOffset < log.localLogStartOffset && this.#find(log, chunk.endOffset) === undefined)
      this.#load(log, chunk.endOffset, false);
    return end === start ? nothing : { errorCode: ErrorCode.NONE, records: sliceOf(bytes.subarray(start, end)), upperBoundOffset };
  }

  collectAborted(log: Log, fromOffset: number, toOffset: number): { producerId: number; firstOffset: number }[] | null {
    for (const chunk of this.#chunks) {
      if (!serves(chunk, log, fromOffset) || toOffset > Math.min(chunk.endOffset, chunk.stableOffset) || !chunk.bytes?.length) continue;
      return chunk.aborted
        .filter(({ firstOffset, lastOffset }) => lastOffset >= fromOffset && firstOffset < toOffset)
        .map(({ producerId, firstOffset }) => ({ producerId, firstOffset }));
    }
    return null;
  }

  /** It passes the cache and the limits of consumers, because repairs and dead letters are rare and must not wait for them. */
  copiesOf(log: Log): (offset: number) => Promise<ReplicaRead> {
    const { reader } = this.#options;
    let current: Promise<RemoteSegments> | undefined;
    return async (offset) => {
      try {
        current ??= this.#options.currentSegments(log);
        const segments = await current;
        // A topic that was compacted before it was tiered has offsets without records.
        for (const usable of segments.from(offset, log)) {
          const records = await reader.batches(usable, Math.max(offset, usable.segment.startOffset));
          if (records.length > 0) return { records, committedOffset: usable.usableEnd };
        }
        return 'absent';
      } catch (error) {
        logFailure(log.environment.logger, 'silent', `cannot read ${log.topic}-${log.partition} from remote storage`, error);
        return error instanceof ProtocolError ? 'damaged' : 'unreachable';
      }
    };
  }

  async producersBefore(log: Log, offset: number): Promise<{ offset: number; producers: ProducerEntry[]; snapshot?: Uint8Array } | null> {
    const segments = await this.#options.currentSegments(log);
    for (const { segment, usableEnd } of [...segments.from(log.logStartOffset, log)].toReversed()) {
      if (usableEnd > offset || usableEnd <= segment.endOffset) continue;
      const snapshot = await this.#options.reader.snapshotAfter(segment);
      if (snapshot === null) continue;
      return {
        offset: usableEnd,
        snapshot,
        get producers() {
          return decodeProducerSnapshot(snapshot, log.directory);
        },
      };
    }
    return null;
  }

  /** Frees the chunks that nobody reads any more. Call it regularly. */
  dropUnused(): void {
    const now = this.#options.clock.monotonic();
    for (const chunk of this.#chunks) if (chunk.bytes !== null && now - chunk.usedMs > UNUSED_MS) this.#chunks.delete(chunk);
  }

  #find(log: Log, offset: number): Chunk | undefined {
    for (const chunk of this.#chunks) {
      if (!serves(chunk, log, offset)) continue;
      if (chunk.bytes === null) return chunk;
      const hasFailedLongAgo = chunk.errorCode !== ErrorCode.NONE && !chunk.isAwaited && this.#ageMs(chunk) > FAILED_MS;
      const lacksAborted = offset >= chunk.stableOffset && offset < log.lastStableOffset;
      // The failure of a load is reported at least once, however late the client fetches again.
      if (chunk.errorCode !== ErrorCode.NONE) chunk.isAwaited = false;
      if (!hasFailedLongAgo && !lacksAborted) return chunk;
      this.#chunks.delete(chunk);
    }
    return undefined;
  }

  #ageMs(chunk: Chunk): number {
    return this.#options.clock.monotonic() - chunk.usedMs;
  }

  #touch(chunk: Chunk): void {
    chunk.isAwaited = false;
    chunk.usedMs = this.#options.clock.monotonic();
    this.#chunks.delete(chunk);
    this.#chunks.add(chunk);
  }

  /** Returns undefined if there is no room now. The client will fetch again. */
  #load(log: Log, startOffset: number, isAwaited: boolean): Chunk | undefined {
    if (!this.#options.mayLoad() || !this.#makeRoom()) return undefined;
    const chunk: Chunk = {
      log,
      truncations: log.truncations,
      stableOffset: log.lastStableOffset,
      startOffset,
      endOffset: startOffset + 1,
      bytes: null,
      aborted: [],
      errorCode: ErrorCode.NONE,
      isAwaited,
      usedMs: 0,
    };
    this.#chunks.add(chunk);
    this.#options.run(log, async () => {
      try {
        return await this.#fill(chunk);
      } catch (error) {
        chunk.errorCode = error instanceof ProtocolError ? ErrorCode.CORRUPT_MESSAGE : ErrorCode.KAFKA_STORAGE_ERROR;
        throw error;
      } finally {
        chunk.bytes ??= noBytes;
        chunk.usedMs = this.#options.clock.monotonic();
      }
    });
    return chunk;
  }

  #makeRoom(): boolean {
    let bytes = CHUNK_BYTES;
    for (const chunk of this.#chunks) bytes += chunk.bytes?.buffer.byteLength ?? CHUNK_BYTES;
    const hasRoom = (): boolean => bytes <= MAX_BYTES && this.#chunks.size < MAX_CHUNKS;
    for (const chunk of this.#chunks) {
      if (hasRoom()) break;
      if (chunk.bytes === null || (chunk.isAwaited && this.#ageMs(chunk) < UNUSED_MS)) continue;
      this.#chunks.delete(chunk);
      bytes -= chunk.bytes.buffer.byteLength;
    }
    return hasRoom();
  }

  async #fill(chunk: Chunk): Promise<number> {
    const { log, startOffset } = chunk;
    const { reader } = this.#options;
    let segments = this.#options.knownSegments(log);
    let bytes: Uint8Array = noBytes;
    // A topic that was compacted before it was tiered has offsets without records, also at the end of a segment.
    for (let offset = startOffset; bytes.length === 0;) {
      if (offset >= log.localLogStartOffset) {
        bytes = await readLocal(log, offset);
        break;
      }
      if (segments.find(offset, log) === null) segments = await this.#options.currentSegments(log);
      const usable = segments.find(offset, log);
      if (usable === null) break;
      bytes = await reader.batches(usable, offset);
      offset = usable.usableEnd;
    }
    if (bytes.length === 0) {
      chunk.errorCode = ErrorCode.OFFSET_OUT_OF_RANGE;
      return 0;
    }
    let endOffset = startOffset;
    let hasTransactions = false;
    for (let at = 0; at < bytes.length; at += batchSizeInBytes(bytes, at)) {
      endOffset = lastOffsetOf(bytes, at) + 1;
      hasTransactions ||= batchMagic(bytes, at) === 2 && isTransactional(bytes, at);
    }
    if (hasTransactions) chunk.aborted = await reader.aborted(log, segments, startOffset, endOffset);
    chunk.endOffset = endOffset;
    chunk.bytes = bytes;
    return bytes.length;
  }
}

function serves(chunk: Chunk, log: Log, offset: number): boolean {
  return chunk.log === log && chunk.truncations === log.truncations && offset >= chunk.startOffset && offset < chunk.endOffset;
}

/** The first local batch from this offset on. */
async function readLocal(log: Log, offset: number): Promise<Uint8Array> {
  const { records } = log.read(offset, 0, { upTo: 'highWatermark', minOneBatch: true });
  if (records === null) return noBytes;
  try {
    const bytes = new Uint8Array(records.byteLength);
    await records.readInto(bytes, 0, 0, bytes.length);
    return bytes;
  } finally {
    records.release();
  }
}

function sliceOf(bytes: Uint8Array): RecordsSlice {
  return {
    kind: 'external',
    byteLength: bytes.length,
    readInto(target, targetOffset, from, length) {
      target.set(bytes.subarray(from, from + length), targetOffset);
      return length;
    },
    release() {},
  };
}
