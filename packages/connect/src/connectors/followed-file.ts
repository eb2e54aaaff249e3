/** Reads the lines of a file as it grows, and follows its name through rotations, as `tail -F` does. */
import { crc32 } from 'node:zlib';
import type { File, Files } from '@millrace/platform';

const CHUNK_SIZE = 65_536;
/** These first bytes identify a file. An inode would not show a truncation, and changes with a move to another disk. */
const HEAD_SIZE = 1_024;

export type FileOffset = {
  readonly position: number;
  /** Of the first bytes before `position`. Offsets of Kafka's connector and of users have none. */
  readonly checksum: number | null;
};

interface Line {
  readonly text: string;
  /** The position in the file after the line. */
  readonly end: number;
}

const START: FileOffset = { position: 0, checksum: null };

export class FollowedFile implements Disposable {
  readonly #files: Files;
  readonly #path: string;
  #offset: FileOffset;
  #file: File | null = null;
  /** Null once the stored offset is checked. */
  #onOtherFile: (() => void) | null;
  /** The last read found nothing, and another file under the name. */
  #wasReplaced = false;

  /** @param onOtherFile is called if `offset` does not belong to the file, which is then read from its start */
  constructor(files: Files, path: string, offset: FileOffset, onOtherFile: () => void) {
    this.#files = files;
    this.#path = path;
    this.#offset = offset;
    this.#onOtherFile = onOtherFile;
  }

  /** Returns the next lines. Wait after an empty result, so that writers have time to leave a rotated file. */
  async read(max: number): Promise<{ readonly text: string; readonly offset: FileOffset }[]> {
    this.#file ??= this.#files.exists(this.#path) ? this.#files.open(this.#path, 'read') : null;
    const file = this.#file;
    if (file === null) return [];
    const { position, checksum } = this.#offset;
    const isOver = this.#wasReplaced && isReplaced(file, this.#files);
    const before = headOf(file);
    const lines = await readLines(file, position === 0 ? await endOfHole(file) : position, max, isOver);
    const head = headOf(file);
    // The file was truncated during the read, so the lines may belong to either content.
    if (!before.equals(head.subarray(0, before.length))) return [];
    const fits = position <= file.size() && (checksum === null || checksum === crc32(head.subarray(0, position)));
    if (!fits) this.#onOtherFile?.();
    this.#onOtherFile = null;
    if (!fits || (isOver && lines.length === 0)) {
      this[Symbol.dispose]();
      this.#offset = START;
      this.#wasReplaced = false;
      return this.read(max);
    }
    this.#wasReplaced = lines.length === 0 && isReplaced(file, this.#files);
    const ofHead = crc32(head);
    const offsetAt = (end: number): FileOffset => ({ position: end, checksum: end < head.length ? crc32(head.subarray(0, end)) : ofHead });
    this.#offset = offsetAt(lines.at(-1)?.end ?? position);
    return lines.map(({ text, end }) => ({ text, offset: offsetAt(end) }));
  }

  [Symbol.dispose](): void {
    this.#file?.close();
    this.#file = null;
  }
}

function headOf(file: File): Buffer {
  const head = Buffer.alloc(HEAD_SIZE);
  return head.subarray(0, file.readSync(head, 0, HEAD_SIZE, 0));
}

/**
 * Whether another file has the name of this one. An empty file does not count, because a program writes to the old one until it reopens
 * its log. A file that only grows has a size between that before and that after the call of `stat`.
 */
function isReplaced(file: File, files: Files): boolean {
  const [sizeBefore, head] = [file.size(), headOf(file)];
  const size = files.stat(file.path)?.size ?? 0;
  if (size === 0) return false;
  if (size < sizeBefore || size > file.size()) return true;
  const named = files.open(file.path, 'read');
  try {
    return !head.equals(headOf(named).subarray(0, head.length));
  } finally {
    named.close();
  }
}

/** After a truncation, a writer that does not append goes on at its old position, and the bytes before that read as zeros. */
async function endOfHole(file: File): Promise<number> {
  const chunk = Buffer.alloc(CHUNK_SIZE);
  for (let position = 0; ; position += CHUNK_SIZE) {
    const length = await file.read(chunk, 0, CHUNK_SIZE, position);
    const first = chunk.subarray(0, length).findIndex((byte) => byte !== 0);
    if (first !== -1 || length < CHUNK_SIZE) return position + (first === -1 ? length : first);
  }
}

/** Reads complete lines from `position`. A line ends with \n, \r\n or \r, or with the end of a file that `isOver`. */
async function readLines(file: File, position: number, max: number, isOver: boolean): Promise<Line[]> {
  for (let size = CHUNK_SIZE; ; size *= 2) {
    const chunk = Buffer.alloc(size);
    const length = await file.read(chunk, 0, size, position);
    const lines: Line[] = [];
    let start = 0;
    for (let at = 0; at < length && lines.length < max; at++) {
      const byte = chunk[at];
      if (byte !== 0x0a && byte !== 0x0d) continue;
      // The \n of a \r\n may not be there yet.
      if (byte === 0x0d && at + 1 === length) break;
      const end = byte === 0x0d && chunk[at + 1] === 0x0a ? at + 2 : at + 1;
      lines.push({ text: chunk.toString('utf8', start, at), end: position + end });
      start = end;
      at = end - 1;
    }
    if (lines.length > 0) return lines;
    if (length === size) continue;
    return isOver && length > 0 ? [{ text: chunk.toString('utf8', 0, length).replace(/\r$/, ''), end: position + length }] : [];
  }
}
