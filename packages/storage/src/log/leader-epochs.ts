/**
 * The offset at which each leader epoch began (KIP-101), stored in `leader-epoch-checkpoint`. The file is written in the background.
 * Recovery gets what it lacks from the batches, and a flush waits for it.
 * A write must use the current path for each file call, because the directory can be renamed while a write is under way.
 */
import type { Files } from '@millrace/platform';
import { crc32c } from '@millrace/protocol/internal';
import { EPOCHS_SUFFIX, offsetFileName } from '../segment/file-names.js';
import { writeFully } from '../segment/held-file.js';
import { readDerived } from '../segment/unreadable.js';
import { checkpointNumber, formatCheckpoint, parseCheckpoint } from '../directory/checkpoint-text.js';

export const LEADER_EPOCH_FILE = 'leader-epoch-checkpoint';

export interface EpochEntry {
  epoch: number;
  startOffset: number;
}

export function encodeLeaderEpochs(entries: readonly EpochEntry[]): Uint8Array {
  return formatCheckpoint(entries.map((entry) => `${entry.epoch} ${entry.startOffset}`));
}

/** Throws a `StorageError` of kind 'corrupt' if the bytes are invalid. */
export function decodeLeaderEpochs(bytes: Uint8Array, path: string): EpochEntry[] {
  return parseCheckpoint(bytes, path, 2).map(([epoch, startOffset]) => ({
    epoch: checkpointNumber(epoch!, path),
    startOffset: checkpointNumber(startOffset!, path),
  }));
}

/** The name of the empty file that confirms these entries. */
export function checksumNameOf(entries: readonly EpochEntry[]): string {
  return offsetFileName(crc32c(encodeLeaderEpochs(entries)), EPOCHS_SUFFIX);
}

export class LeaderEpochs {
  /** Whether the log is tiered. No summary covers the epochs of remote offsets, and wrong ones would get the remote segments deleted. */
  needsChecksum = false;
  /** The file whose name has the checksum of the stored entries; null if there is none. */
  checksumName: string | null = null;
  readonly #files: Files;
  #directory: string;
  /** Ascending by epoch and by offset. */
  #entries: EpochEntry[];
  /** The last entry, which every append and every fetch looks at. */
  #latest: EpochEntry | undefined;
  #isDirty = false;
  #writing: Promise<void> | null = null;

  constructor(files: Files, directory: string, entries: EpochEntry[]) {
    this.#files = files;
    this.#directory = directory;
    this.#entries = entries;
    this.#latest = entries.at(-1);
  }

  static load(files: Files, directory: string): LeaderEpochs {
    const path = `${directory}/${LEADER_EPOCH_FILE}`;
    if (!files.exists(path)) return new LeaderEpochs(files, directory, []);
    return new LeaderEpochs(files, directory, decodeLeaderEpochs(readDerived(files, path), path));
  }

  get entries(): readonly EpochEntry[] {
    return this.#entries;
  }

  /** Null before the first epoch. */
  get latestEpoch(): number | null {
    return this.#latest?.epoch ?? null;
  }

  /** Notes that this epoch begins at this offset. Removes entries that contradict it. */
  assign(epoch: number, startOffset: number): void {
    const last = this.#latest;
    if (epoch < 0 || (last !== undefined && last.epoch === epoch && startOffset >= last.startOffset)) return;
    while (this.#entries.length > 0 && (this.#entries.at(-1)!.epoch >= epoch || this.#entries.at(-1)!.startOffset >= startOffset))
      this.#entries.pop();
    this.#latest = { epoch, startOffset };
    this.#entries.push(this.#latest);
    this.#isDirty = true;
  }

  /** The epoch of the record at this offset; -1 if it is unknown. */
  epochAt(offset: number): number {
    return this.#entries.findLast((entry) => entry.startOffset <= offset)?.epoch ?? -1;
  }

  /** Changes if the epoch of any offset in this range does. */
  checksum(firstOffset: number, endOffset: number): number {
    const later = this.#entries.filter(({ startOffset }) => startOffset > firstOffset && startOffset < endOffset);
    return crc32c(encodeLeaderEpochs([{ epoch: this.epochAt(firstOffset), startOffset: firstOffset }, ...later]));
  }

  /** The largest known epoch up to this one, and its end offset; -1 and -1 if there is none. */
  endOffsetFor(epoch: number, logEndOffset: number): { epoch: number; endOffset: number } {
    const latest = this.latestEpoch;
    if (epoch === -1 || latest === null || epoch > latest) return { epoch: -1, endOffset: -1 };
    if (epoch === latest) return { epoch, endOffset: logEndOffset };
    const higher = this.#entries.find((entry) => entry.epoch > epoch)!;
    const floor = this.#entries.findLast((entry) => entry.epoch <= epoch);
    return { epoch: floor?.epoch ?? epoch, endOffset: higher.startOffset };
  }

  truncateFromEnd(endOffset: number): void {
    const kept = this.#entries.filter((entry) => entry.startOffset < endOffset);
    if (kept.length !== this.#entries.length) this.#replace(kept);
  }

  /** The epoch at the new start of the log begins there. */
  truncateFromStart(startOffset: number): void {
    const floor = this.#entries.findLast((entry) => entry.startOffset <= startOffset);
    if (floor === undefined || (floor === this.#entries[0] && floor.startOffset === startOffset)) return;
    const later = this.#entries.filter((entry) => entry.startOffset > startOffset);
    this.#replace([{ epoch: floor.epoch, startOffset }, ...later]);
  }

  clear(): void {
    if (this.#entries.length > 0) this.#replace([]);
  }

  moveTo(directory: string): void {
    this.#directory = directory;
  }

  get #path(): string {
    return `${this.#directory}/${LEADER_EPOCH_FILE}`;
  }

  get isDirty(): boolean {
    return this.#isDirty || this.#writing !== null;
  }

  /** Resolves when the file has the current entries. The caller must sync the directory. */
  async flush(): Promise<void> {
    while (this.isDirty) {
      this.#writing ??= this.#write().finally(() => (this.#writing = null));
      await this.#writing;
    }
  }

  async #write(): Promise<void> {
    this.#isDirty = false;
    const content = encodeLeaderEpochs(this.#entries);
    const checksumName = this.needsChecksum ? checksumNameOf(this.#entries) : null;
    try {
      const file = this.#files.open(`${this.#path}.tmp`, 'truncate');
      try {
        writeFully(file, content, content.length, 0);
        await file.sync();
      } finally {
        file.close();
      }
      if (this.checksumName !== null) this.#files.removeSync(`${this.#directory}/${this.checksumName}`);
      this.checksumName = null;
      this.#files.rename(`${this.#path}.tmp`, this.#path);
      if (checksumName !== null) this.#files.open(`${this.#directory}/${checksumName}`, 'create').close();
      this.checksumName = checksumName;
    } catch (error) {
      this.#isDirty = true;
      throw error;
    }
  }

  #replace(entries: EpochEntry[]): void {
    this.#entries = entries;
    this.#latest = entries.at(-1);
    this.#isDirty = true;
  }
}
