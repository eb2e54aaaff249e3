/** Decides when to write a snapshot of the metadata log (KIP-630), and writes it in steps. */
import { encodeMetadataRecord, type MetadataImage } from '@millrace/metadata';
import type { Platform } from '@millrace/platform';
import { type SnapshotId, type VoterSet, writeSnapshot } from '@millrace/raft';
import type { Log } from '@millrace/storage';
import type { MetadataStore } from './metadata-store.js';

export interface SnapshotLimits {
  /** metadata.log.max.record.bytes.between.snapshots */
  snapshotBytes: number;
  /** metadata.log.max.snapshot.interval.ms; 0 for no limit */
  snapshotIntervalMs: number;
  /** metadata.max.retention.bytes, for the log and its snapshots together; negative for no limit */
  retentionBytes: number;
  /** metadata.max.retention.ms; negative for no limit */
  retentionMs: number;
}

/** The committed state. */
export interface SnapshotSource {
  image: MetadataImage;
  kraftVersion: number;
  /** Null with kraft.version 0. */
  voters: VoterSet | null;
  lastRecordMs: number;
}

/** @param keepFrom the offset below which the log may be deleted */
export type SnapshotWritten = (id: SnapshotId, keepFrom: number) => void;

/** Records that are encoded in one step. */
const RECORDS_PER_STEP = 100;

export class MetadataSnapshots {
  readonly #platform: Platform;
  readonly #store: MetadataStore;
  readonly #log: Log;
  readonly #limits: SnapshotLimits;
  #bytesSinceLast = 0;
  #lastMs: number;
  /** What this process has written last. Before that, the time is that of its start, as in Kafka. */
  latest: { readonly writtenMs: number; readonly bytes: number };
  #isWriting = false;

  constructor(platform: Platform, store: MetadataStore, log: Log, limits: SnapshotLimits) {
    this.#platform = platform;
    this.#store = store;
    this.#log = log;
    this.#limits = limits;
    this.#lastMs = platform.clock.now();
    this.latest = { writtenMs: this.#lastMs, bytes: 0 };
  }

  /** Counts bytes that were appended to the log, or were found in it after the last snapshot. */
  appended(bytes: number): void {
    this.#bytesSinceLast += bytes;
  }

  /** Writes a snapshot if one is due. Calls `written` when it is complete, and then deletes the older ones beyond the retention. */
  writeIfDue(source: SnapshotSource, written: SnapshotWritten): void {
    if (this.#isWriting || !this.#isDue()) return;
    this.#isWriting = true;
    this.#bytesSinceLast = 0;
    this.#lastMs = this.#platform.clock.now();
    this.#write(source, written)
      .catch((error: unknown) => this.#platform.logger.error('cannot write a snapshot of the metadata log', { error: String(error) }))
      .finally(() => {
        this.#isWriting = false;
      });
  }

  #isDue(): boolean {
    const { snapshotBytes, snapshotIntervalMs } = this.#limits;
    if (this.#bytesSinceLast === 0) return false;
    return (
      this.#bytesSinceLast >= snapshotBytes || (snapshotIntervalMs > 0 && this.#platform.clock.now() - this.#lastMs >= snapshotIntervalMs)
    );
  }

  async #write({ image, kraftVersion, voters, lastRecordMs }: SnapshotSource, written: SnapshotWritten): Promise<void> {
    const id: SnapshotId = { endOffset: image.offset + 1, epoch: image.epoch };
    const older = this.#store.snapshots().filter(({ endOffset }) => endOffset > 0 && endOffset < id.endOffset);
    const records = await this.#platform.timers.runStepped(encodeSteps(image));
    const content = { lastContainedLogTimestamp: lastRecordMs, kraftVersion, voters, records };
    const bytes = writeSnapshot(content, id, this.#platform.clock.now());
    await this.#store.writeSnapshot(id, bytes);
    this.latest = { writtenMs: this.#platform.clock.now(), bytes: bytes.length };
    const keepFrom = this.#retainedFrom(id, older);
    written(id, keepFrom);
    for (const old of older) if (old.endOffset < keepFrom) await this.#store.removeSnapshot(old);
  }

  /** The end of the oldest snapshot that stays, or the start of the log if everything stays. The newest snapshot always stays. */
  #retainedFrom(newest: SnapshotId, older: readonly SnapshotId[]): number {
    const { retentionBytes, retentionMs } = this.#limits;
    const { logStartOffset, sizeInBytes } = this.#log;
    let bytes = sizeInBytes + this.latest.bytes;
    const isTooLarge = (): boolean => retentionBytes >= 0 && bytes > retentionBytes;
    let from = newest.endOffset;
    if (isTooLarge()) return from;
    for (const id of older.toReversed()) {
      const file = this.#store.snapshotFile(id);
      if (file === null || id.endOffset < logStartOffset) return from;
      bytes += file.size;
      if (isTooLarge() || (retentionMs >= 0 && this.latest.writtenMs - file.modifiedMs > retentionMs)) return from;
      from = id.endOffset;
    }
    return logStartOffset;
  }
}

function* encodeSteps(image: MetadataImage): Generator<void, Uint8Array[], void> {
  const encoded: Uint8Array[] = [];
  for (const record of image.toRecords()) {
    encoded.push(encodeMetadataRecord(record));
    if (encoded.length % RECORDS_PER_STEP === 0) yield;
  }
  return encoded;
}
