/** Reads the lines of a file as it grows, and follows its name through rotations, as `tail -F` does. */
import { join, parse } from 'node:path';
import { crc32 } from 'node:zlib';
import { FileError, type File, type Files } from '@millrace/platform';

const CHUNK_SIZE = 65_536;
/** These first bytes identify a file. An inode would not show a truncation, and changes with a move to another disk. */
const HEAD_SIZE = 1_024;

export type FileOffset = {
  readonly position: number;
  /** Of the first bytes before `position`. Offsets of Kafka's connector and of users have none. */
  readonly checksum: number | null;
  /** Whether the file is known to have a line after `position`. */
  readonly hasMore?: boolean;
};

/** @param offset belongs to a file that is gone */
type OnGone = (offset: FileOffset) => void;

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
  readonly #onGone: OnGone;
  /** The last read found nothing, and another file under the name. */
  #wasReplaced = false;

  /** @param onGone unless it throws, the file that has the name now is read from its start */
  constructor(files: Files, path: string, offset: FileOffset, onGone: OnGone) {
    this.#files = files;
    this.#path = path;
    this.#offset = offset;
    this.#onGone = onGone;
  }

  get offset(): FileOffset {
    return this.#offset;
  }

  /** Returns the next lines. Wait after an empty result, so that writers have time to leave a rotated file. */
  async read(max: number): Promise<{ readonly text: string; readonly offset: FileOffset }[]> {
    this.#file ??= this.#files.exists(this.#path) ? this.#files.open(this.#path, 'read') : null;
    const file = this.#file;
    if (file === null) return [];
    const { position } = this.#offset;
    const isOver = this.#wasReplaced && isReplaced(file, this.#files, this.#path);
    const before = headOf(file);
    const lines = await readLines(file, position === 0 ? await endOfHole(file) : position, max, isOver);
    const last = lines.at(-1)?.end ?? position;
    const hasMore = lines.length > 0 && last < file.size() && (await readLines(file, last, 1, false)).length > 0;
    const head = headOf(file);
    // The file was truncated during the read, so the lines may belong to either content.
    if (!before.equals(head.subarray(0, before.length))) return [];
    const fits = hasOffset(file, head, this.#offset);
    if (!fits || (isOver && lines.length === 0)) {
      const { own, next } = findRotated(this.#files, this.#path, this.#offset);
      if (!fits && own === null) this.#onGone(this.#offset);
      const path = fits ? next : own;
      this[Symbol.dispose]();
      this.#file = path === null ? null : this.#files.open(path, 'read');
      if (fits || own === null) this.#offset = START;
      this.#wasReplaced = false;
      return this.read(max);
    }
    this.#wasReplaced = lines.length === 0 && isReplaced(file, this.#files, this.#path);
    const ofHead = crc32(head);
    const offsetAt = (end: number): FileOffset => ({
      position: end,
      checksum: end < head.length ? crc32(head.subarray(0, end)) : ofHead,
      ...((end < last || hasMore) && { hasMore: true }),
    });
    this.#offset = offsetAt(last);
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

function hasOffset(file: File, head: Buffer, { position, checksum }: FileOffset): boolean {
  if (position > file.size()) return false;
  if (checksum !== null) return checksum === crc32(head.subarray(0, position));
  if (position === 0 || position === file.size()) return true;
  // Without a checksum, only a position inside a line shows that it belongs to another file.
  const before = Buffer.alloc(1);
  file.readSync(before, 0, 1, position - 1);
  return /[\r\n]/.test(before.toString());
}

/**
 * Finds the file that a rotation has moved or copied the offset's lines to, and the file of the next rotation. Their names must be that of
 * `path` with a number or date, as in `app.log.1` and `app-2030-01-31.log`, because any other file can begin with the same bytes.
 */
function findRotated(files: Files, path: string, offset: FileOffset): { readonly own: string | null; readonly next: string | null } {
  const none = { own: null, next: null };
  if (offset.checksum === null || offset.position === 0) return none;
  const { dir, base, name: stem, ext } = parse(path);
  const isStamped = (name: string, start: string, end: string): boolean =>
    name.startsWith(start) && name.endsWith(end) && /^[._-]\d[\d._:TZ-]*$/.test(name.slice(start.length, name.length - end.length));
  try {
    const rotated = files
      .list(dir || '.')
      .filter((name) => isStamped(name, base, '') || isStamped(name, stem, ext))
      .map((name) => ({ path: join(dir, name), shape: name.replace(/\d+/g, '0'), modifiedMs: 0, ...files.stat(join(dir, name)) }))
      .filter(({ size = 0, isDirectory }) => size > 0 && isDirectory === false)
      .toSorted((one, other) => one.modifiedMs - other.modifiedMs);
    const [own, ...others] = rotated.filter((one) => withFile(files, one.path, (file) => hasOffset(file, headOf(file), offset)));
    if (own === undefined || others.length > 0) return none;
    return { own: own.path, next: rotated.find((one) => one.shape === own.shape && one.modifiedMs > own.modifiedMs)?.path ?? null };
  } catch (error) {
    // The worker may have permission for nothing but the file itself.
    if (error instanceof FileError) return none;
    throw error;
  }
}

function withFile(files: Files, path: string, test: (file: File) => boolean): boolean {
  const file = files.open(path, 'read');
  try {
    return test(file);
  } finally {
    file.close();
  }
}

/**
 * Whether another file than this one is at `path`. An empty file does not count, because a program writes to the old one until it reopens
 * its log. A file that only grows has a size between that before and that after the call of `stat`.
 */
function isReplaced(file: File, files: Files, path: string): boolean {
  const [sizeBefore, head] = [file.size(), headOf(file)];
  const size = files.stat(path)?.size ?? 0;
  if (size === 0) return false;
  if (size < sizeBefore || size > file.size()) return true;
  return withFile(files, path, (named) => !head.equals(headOf(named).subarray(0, head.length)));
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
