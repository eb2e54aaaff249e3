/**
 * The sparse index from offsets to positions. An entry has 8 bytes: the last offset of a batch relative to the segment's base offset
 * (int32), and the position of the batch (int32). There is one entry per `index.interval.bytes` of the log.
 */
import { readInt32 } from '@millrace/protocol/internal';
import { writeInt32 } from '../raw-int64.js';
import type { File, Files } from '@millrace/platform';
import { IndexFile } from './index-file.js';

export const OFFSET_ENTRY_BYTES = 8;

export class OffsetIndex {
  readonly entries: IndexFile;
  readonly #baseOffset: number;

  constructor(files: Files, path: string, baseOffset: number, isNew: boolean) {
    this.entries = isNew ? IndexFile.empty(files, path, OFFSET_ENTRY_BYTES) : IndexFile.existing(files, path, OFFSET_ENTRY_BYTES);
    this.#baseOffset = baseOffset;
  }

  get path(): string {
    return this.entries.path;
  }

  set path(path: string) {
    this.entries.path = path;
  }

  get count(): number {
    return this.entries.count;
  }

  /** Ignores offsets that are not after the last entry. */
  append(offset: number, position: number): void {
    const last = this.last();
    if (last !== undefined && offset <= last.offset) return;
    const { bytes, at } = this.entries.append();
    writeInt32(bytes, at, offset - this.#baseOffset);
    writeInt32(bytes, at + 4, position);
  }

  last(): { offset: number; position: number } | undefined {
    return this.#entryAt(this.entries.count - 1);
  }

  /** Where to start reading to find an offset: the position of the last entry up to it, or 0. */
  positionFor(offset: number): number {
    const relative = offset - this.#baseOffset;
    const found = this.entries.floor((bytes, at) => readInt32(bytes, at) > relative);
    return this.#entryAt(found)?.position ?? 0;
  }

  /** The offset of the first entry at or after this position; null if there is none. */
  offsetFromPosition(position: number): number | null {
    const before = this.entries.floor((bytes, at) => readInt32(bytes, at + 4) >= position);
    return this.#entryAt(before + 1)?.offset ?? null;
  }

  /** Removes the entries from this offset on. */
  truncateTo(offset: number): void {
    const relative = offset - this.#baseOffset;
    this.entries.keep(this.entries.floor((bytes, at) => readInt32(bytes, at) >= relative) + 1);
  }

  reset(): void {
    this.entries.reset();
  }

  write(): File | null {
    return this.entries.write();
  }

  get isDirty(): boolean {
    return this.entries.isDirty;
  }

  releaseMemory(): void {
    this.entries.releaseMemory();
  }

  #entryAt(index: number): { offset: number; position: number } | undefined {
    return this.entries.at(index, (bytes, at) => ({
      offset: this.#baseOffset + readInt32(bytes, at),
      position: readInt32(bytes, at + 4),
    }));
  }
}
