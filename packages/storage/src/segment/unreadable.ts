/** Bad sectors. A disk can fail to read some bytes of a file and still work, so they are damage of that file and no failure of its directory. */
import { type File, FileError, type Files } from '@millrace/platform';
import { StorageError } from '../storage-error.js';

/** The unit in which operating systems read. */
const PAGE_BYTES = 4096;

interface ByteRange {
  readonly position: number;
  readonly endPosition: number;
}

export function isUnreadable(error: unknown): error is FileError {
  return error instanceof FileError && error.code === 'EIO';
}

/** Reads a file whose content can be rebuilt. If it is missing or two attempts fail, it throws a `StorageError` of kind 'corrupt', as for invalid content. */
export function readDerived(files: Files, path: string): Uint8Array {
  for (let attempt = 1; ; attempt++) {
    try {
      return files.readAll(path);
    } catch (error) {
      if (error instanceof FileError && error.code === 'ENOENT') throw new StorageError('corrupt', path, 'it is missing', error);
      if (!isUnreadable(error)) throw error;
      if (attempt === 2) throw new StorageError('corrupt', path, 'the disk cannot read it', error);
    }
  }
}

/** The bytes of one file that could not be read. No read touches them again, because a disk can take seconds to give up on a sector. */
export class UnreadableBytes {
  /** The last error of the disk. */
  error: FileError | null = null;
  #ranges: ByteRange[] = [];

  overlap({ position, endPosition }: ByteRange): boolean {
    return this.#ranges.some((range) => range.position < endPosition && position < range.endPosition);
  }

  /** The end of the unreadable bytes at this position; null if there are none. */
  endAt(position: number): number | null {
    return this.#ranges.find((range) => range.position <= position && position < range.endPosition)?.endPosition ?? null;
  }

  /** Like `File.readSync`, but ends before the first unreadable byte. */
  readSync(file: File, target: Uint8Array, targetOffset: number, length: number, position: number, fileSize: number): number {
    let readable = length;
    for (const range of this.#ranges)
      if (range.endPosition > position) readable = Math.min(readable, Math.max(0, range.position - position));
    try {
      return readable === 0 ? 0 : file.readSync(target, targetOffset, readable, position);
    } catch (error) {
      if (!isUnreadable(error)) throw error;
    }
    // This is also the second attempt, so a single error is no damage.
    for (let done = 0; done < readable;) {
      const pageStart = position + done - ((position + done) % PAGE_BYTES);
      const wanted = Math.min(readable - done, pageStart + PAGE_BYTES - position - done);
      try {
        const count = file.readSync(target, targetOffset + done, wanted, position + done);
        done += count;
        if (count < wanted) return done;
      } catch (error) {
        if (!isUnreadable(error)) throw error;
        this.error = error;
        this.#ranges.push({ position: position + done, endPosition: Math.min(pageStart + PAGE_BYTES, fileSize) });
        return done;
      }
    }
    return readable;
  }

  /** Tries the unreadable bytes within a range again, in the thread pool. If all of them can be read, it forgets them and returns true. */
  async retry(file: File, { position, endPosition }: ByteRange): Promise<boolean> {
    const within = this.#ranges.filter((range) => range.position < endPosition && position < range.endPosition);
    const page = new Uint8Array(PAGE_BYTES);
    try {
      for (const range of within) await file.read(page, 0, range.endPosition - range.position, range.position);
    } catch (error) {
      if (isUnreadable(error)) return false;
      throw error;
    }
    this.#ranges = this.#ranges.filter((range) => !within.includes(range));
    return true;
  }

  truncateTo(size: number): void {
    const kept = this.#ranges.filter(({ position }) => position < size);
    this.#ranges = kept.map(({ position, endPosition }) => ({ position, endPosition: Math.min(endPosition, size) }));
  }
}
