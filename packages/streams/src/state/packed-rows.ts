/**
 * Rows in large buffers, where the garbage collector has nothing to visit. A row has a small number as its ID, and this layout:
 *
 *     ID (4) | bytes of the key, negative for UTF-16 (4) | bytes of the value, -1 for a deletion (4) | timestamp (8) | key | value
 *
 * Rows are appended to the last chunk. Another chunk that is more than half unused is emptied into it, which bounds both waste and pauses.
 */
import { copyBytes, textAt, writeText } from './state-store.js';
import type { Entry } from './table.js';

const KEY_BYTES_AT = 4;
const VALUE_BYTES_AT = 8;
const TIMESTAMP_AT = 12;
const HEADER_BYTES = 20;
/** The ID of a row that was removed or replaced. */
const UNUSED = -1;
const MIN_CHUNK_BYTES = 1024;
const MAX_CHUNK_BYTES = 256 * 1024;

interface Chunk {
  readonly number: number;
  readonly bytes: Buffer;
  readonly view: DataView;
  end: number;
  usedBytes: number;
}

export class PackedRows {
  readonly #chunks: (Chunk | null)[] = [];
  readonly #freeChunks: number[] = [];
  /** Chunks that may have become too empty during the current call. */
  readonly #shrunk: Chunk[] = [];
  #last: Chunk | null = null;
  /** The buffer of an emptied chunk, for the next one. Otherwise, deleting rows would take more memory until the next full collection. */
  #spare: Buffer | null = null;
  /** For each ID, the number of its chunk and its position there. A free ID has the next free ID instead. */
  #places: Int32Array = new Int32Array(16);
  #idCount = 0;
  #freeId = UNUSED;
  #usedBytes = 0;
  /** The size of all chunks, without the spare one. */
  bytes = 0;

  /** Returns the ID. `isWide`: the key has characters that are not bytes, which a custom store in memory may use. */
  add(key: string, isWide: boolean, entry: Entry | null): number {
    let id = this.#freeId;
    if (id === UNUSED) id = this.#idCount++;
    else this.#freeId = this.#places[2 * id]!;
    this.#places = withIndex(this.#places, 2 * id + 1);
    const keyBytes = isWide ? 2 * key.length : key.length;
    const at = this.#allocate(id, HEADER_BYTES + keyBytes + (entry?.bytes.length ?? 0));
    const chunk = this.#last!;
    chunk.view.setInt32(at, id, true);
    chunk.view.setInt32(at + KEY_BYTES_AT, isWide ? -keyBytes : keyBytes, true);
    if (isWide) chunk.bytes.write(key, at + HEADER_BYTES, 'utf16le');
    else writeText(key, chunk.bytes, at + HEADER_BYTES);
    writeEntry(chunk, at, entry);
    this.#compact();
    return id;
  }

  replace(id: number, entry: Entry | null): void {
    const chunk = this.#chunkOf(id);
    const at = this.#places[2 * id + 1]!;
    const bytes = valueAt(chunk, at) - at + (entry?.bytes.length ?? 0);
    if (bytes === rowBytes(chunk, at)) return writeEntry(chunk, at, entry);
    const to = this.#allocate(id, bytes);
    copyBytes(chunk.bytes, at, valueAt(chunk, at), this.#last!.bytes, to);
    writeEntry(this.#last!, to, entry);
    this.#release(chunk, at);
  }

  remove(id: number): void {
    this.#release(this.#chunkOf(id), this.#places[2 * id + 1]!);
    this.#places[2 * id] = this.#freeId;
    this.#freeId = id;
  }

  key(id: number): string {
    const chunk = this.#chunkOf(id);
    const at = this.#places[2 * id + 1]!;
    if (chunk.view.getInt32(at + KEY_BYTES_AT, true) < 0) return chunk.bytes.toString('utf16le', at + HEADER_BYTES, valueAt(chunk, at));
    return textAt(chunk.bytes, at + HEADER_BYTES, valueAt(chunk, at));
  }

  /** Returns a copy, because rows are overwritten. */
  entry(id: number): Entry | null {
    const chunk = this.#chunkOf(id);
    const at = this.#places[2 * id + 1]!;
    const length = chunk.view.getInt32(at + VALUE_BYTES_AT, true);
    if (length < 0) return null;
    const bytes = Buffer.allocUnsafe(length);
    const start = valueAt(chunk, at);
    copyBytes(chunk.bytes, start, start + length, bytes, 0);
    return { bytes, timestamp: chunk.view.getFloat64(at + TIMESTAMP_AT, true) };
  }

  /** Negative if the row's key is before `key`, and 0 if it is equal. The first `sameLength` characters are known to be equal. */
  compare(id: number, key: string, sameLength: number): number {
    const { bytes, view } = this.#chunkOf(id);
    const at = this.#places[2 * id + 1]!;
    const length = view.getInt32(at + KEY_BYTES_AT, true);
    if (length < 0) return Number(this.key(id) > key) - Number(this.key(id) < key);
    for (let index = sameLength, end = Math.min(length, key.length); index < end; index++) {
      const difference = bytes[at + HEADER_BYTES + index]! - key.charCodeAt(index);
      if (difference !== 0) return difference;
    }
    return length - key.length;
  }

  #chunkOf(id: number): Chunk {
    return this.#chunks[this.#places[2 * id]!]!;
  }

  /** Returns the row's new position, which is in the last chunk. */
  #allocate(id: number, bytes: number): number {
    const chunk = this.#last !== null && this.#last.end + bytes <= this.#last.bytes.length ? this.#last : this.#addChunk(bytes);
    const at = chunk.end;
    chunk.end += bytes;
    chunk.usedBytes += bytes;
    this.#usedBytes += bytes;
    this.#places[2 * id] = chunk.number;
    this.#places[2 * id + 1] = at;
    return at;
  }

  #addChunk(minBytes: number): Chunk {
    if (this.#last !== null) this.#shrunk.push(this.#last);
    const size = Math.max(minBytes, MIN_CHUNK_BYTES, Math.min(this.#usedBytes, MAX_CHUNK_BYTES));
    const bytes = this.#spare?.length === size ? this.#spare : Buffer.allocUnsafeSlow(size);
    this.#spare = null;
    const number = this.#freeChunks.pop() ?? this.#chunks.length;
    this.bytes += bytes.length;
    this.#last = { number, bytes, view: new DataView(bytes.buffer, bytes.byteOffset, bytes.length), end: 0, usedBytes: 0 };
    this.#chunks[number] = this.#last;
    return this.#last;
  }

  #release(chunk: Chunk, at: number): void {
    const bytes = rowBytes(chunk, at);
    chunk.view.setInt32(at, UNUSED, true);
    chunk.usedBytes -= bytes;
    this.#usedBytes -= bytes;
    if (isWasteful(chunk)) this.#shrunk.push(chunk);
    this.#compact();
  }

  #compact(): void {
    while (this.#shrunk.length > 0) {
      const chunk = this.#shrunk.pop()!;
      if (chunk === this.#last || this.#chunks[chunk.number] !== chunk || !isWasteful(chunk)) continue;
      for (let at = 0; at < chunk.end; at += rowBytes(chunk, at)) {
        const id = chunk.view.getInt32(at, true);
        if (id === UNUSED) continue;
        const to = this.#allocate(id, rowBytes(chunk, at));
        copyBytes(chunk.bytes, at, at + rowBytes(chunk, at), this.#last!.bytes, to);
      }
      this.#usedBytes -= chunk.usedBytes;
      this.bytes -= chunk.bytes.length;
      this.#spare = chunk.bytes.length === MAX_CHUNK_BYTES && this.#usedBytes >= MAX_CHUNK_BYTES ? chunk.bytes : null;
      this.#chunks[chunk.number] = null;
      this.#freeChunks.push(chunk.number);
    }
  }
}

/** Returns the array, or a longer copy that has this index. */
export function withIndex(array: Int32Array, index: number): Int32Array {
  if (index < array.length) return array;
  const longer = new Int32Array(2 * index);
  longer.set(array);
  return longer;
}

/** A chunk can also end early, because a large row did not fit. */
function isWasteful({ usedBytes, end, bytes }: Chunk): boolean {
  return 2 * usedBytes < end || 4 * usedBytes < bytes.length;
}

function valueAt({ view }: Chunk, at: number): number {
  return at + HEADER_BYTES + Math.abs(view.getInt32(at + KEY_BYTES_AT, true));
}

function rowBytes(chunk: Chunk, at: number): number {
  return valueAt(chunk, at) - at + Math.max(0, chunk.view.getInt32(at + VALUE_BYTES_AT, true));
}

function writeEntry(chunk: Chunk, at: number, entry: Entry | null): void {
  chunk.view.setInt32(at + VALUE_BYTES_AT, entry === null ? -1 : entry.bytes.length, true);
  if (entry === null) return;
  chunk.view.setFloat64(at + TIMESTAMP_AT, entry.timestamp, true);
  copyBytes(entry.bytes, 0, entry.bytes.length, chunk.bytes, valueAt(chunk, at));
}
