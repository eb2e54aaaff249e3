/**
 * The ring of sectors on the disk. It owns two rules:
 * - A block never overwrites one whose entries may be missing from their segments.
 * - The block that first states a new size begins in the old part of the file. So damage to the new part cannot pass for an unfinished growth.
 */
import type { File } from '@millrace/platform';
import type { DiskSpace } from '../directory/disk-space.js';
import type { LogEnvironment } from '../log/log-config.js';
import { writeFully } from '../segment/held-file.js';
import { emptySectors, sealBlock, SECTOR_BYTES, sectorsFor } from './journal-format.js';

const FIRST_SECTORS = 128;
/** A block waits for the growth of the file, so this limits its delay. */
const MAX_GROWTH_SECTORS = 2048;
/** A larger block is written in the thread pool. So are all blocks after a slow write, until one is fast again. */
const LARGE_BLOCK_BYTES = 262_144;
const SLOW_WRITE_MS = 20;

/** The blocks up to some moment. */
export interface JournalPrefix {
  readonly endSequence: number;
  readonly sectors: number;
}

export class JournalFile {
  readonly #environment: LogEnvironment;
  readonly #space: DiskSpace;
  readonly #file: File;
  readonly #maxSectors: number;
  /** These are written and synced. A sync of blocks within them changes no metadata of the file system, which makes it faster. */
  #fileSectors = 0;
  /** Where the next block goes. The blocks in use are right before it. */
  #head = 0;
  #usedSectors = 0;
  /** The most sectors that were in use since the head last passed the end of the file. */
  #peakSectors = 0;
  #lastBlockSectors = 0;
  #oldestSequence = 1;
  #nextSequence = 1;
  #isSlow = false;

  constructor(environment: LogEnvironment, space: DiskSpace, path: string, maxBytes: number) {
    this.#environment = environment;
    this.#space = space;
    this.#maxSectors = Math.floor(maxBytes / SECTOR_BYTES);
    this.#file = environment.files.open(path, 'truncate');
  }

  get isHalfFull(): boolean {
    return this.#usedSectors * 2 >= (this.#isWrapped ? this.#fileSectors : this.#maxSectors);
  }

  get #isWrapped(): boolean {
    return this.#usedSectors > this.#head;
  }

  /** Call it between two blocks. */
  prefix(): JournalPrefix {
    return { endSequence: this.#nextSequence, sectors: this.#usedSectors };
  }

  /** Frees these blocks. Their entries must be synced in their segments. */
  release({ endSequence, sectors }: JournalPrefix): void {
    this.#oldestSequence = endSequence;
    this.#usedSectors -= sectors;
  }

  /** Writes and syncs a block, one at a time. Returns false if the ring has no room for it. See `sealBlock` for the arguments. */
  async commit(buffer: Buffer, length: number): Promise<boolean> {
    const sectors = sectorsFor(length);
    const size = this.#sizeFor(sectors);
    // The last block stays in any case, because a journal without a complete block counts as damaged.
    if (Math.max(this.#usedSectors, this.#lastBlockSectors) + sectors > size) return false;
    if (size > this.#fileSectors) await this.#growTo(size);
    // A failed write uses up its number, so that its sectors never complete another block.
    const header = { sequence: this.#nextSequence++, oldestSequence: this.#oldestSequence, fileSectors: this.#fileSectors };
    const block = sealBlock(buffer, length, header);
    const beforeEnd = (size - this.#head) * SECTOR_BYTES;
    const { clock } = this.#environment;
    const begunMs = clock.monotonic();
    if (this.#isSlow || block.length > Math.min(beforeEnd, LARGE_BLOCK_BYTES)) {
      await this.#writePooled(block.subarray(0, beforeEnd), this.#head);
      await this.#writePooled(block.subarray(beforeEnd), 0);
    } else writeFully(this.#file, block, block.length, this.#head * SECTOR_BYTES);
    this.#isSlow = clock.monotonic() - begunMs > SLOW_WRITE_MS;
    await this.#file.sync();
    const wraps = this.#head + sectors >= size;
    this.#head += wraps ? sectors - size : sectors;
    this.#usedSectors += sectors;
    this.#peakSectors = Math.max(wraps ? 0 : this.#peakSectors, this.#usedSectors);
    this.#lastBlockSectors = sectors;
    return true;
  }

  /**
   * The file grows when a block reaches its end, if a quarter of it was in use during that round. So a quiet broker keeps a small one.
   * The use at that moment would not do: a busy ring is released so often that it can be almost empty each time.
   */
  #sizeFor(sectors: number): number {
    const size = this.#fileSectors;
    const peak = Math.max(this.#peakSectors, this.#usedSectors + sectors);
    if (this.#head + sectors < size || this.#isWrapped || peak * 4 <= size) return size;
    const step = Math.min(Math.max(size, FIRST_SECTORS), MAX_GROWTH_SECTORS);
    const wanted = Math.min(Math.max(size + step, this.#head + sectors + 1), this.#maxSectors);
    return wanted > size && this.#space.hasRoomFor((wanted - size) * SECTOR_BYTES, false) ? wanted : size;
  }

  async #growTo(size: number): Promise<void> {
    await this.#writePooled(emptySectors(size - this.#fileSectors), this.#fileSectors);
    await this.#file.sync();
    this.#fileSectors = size;
  }

  async #writePooled(bytes: Uint8Array, sector: number): Promise<void> {
    for (let done = 0; done < bytes.length;) done += await this.#file.write(bytes, done, bytes.length - done, sector * SECTOR_BYTES + done);
  }

  close(): void {
    this.#file.close();
  }
}
