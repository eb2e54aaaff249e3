/**
 * CRC-32C with WebAssembly SIMD; scripts/crc32c-wasm.ts has the code and the mathematics. The input must be copied into the module's memory.
 * While a batch is there, the module can also walk over its records, in half the time that JavaScript needs.
 */
import type { RecordWalk } from '../records/walk-records.js';
import { instantiate } from '../web-assembly.js';
import { crcTables } from './crc32c-table.js';
import { crc32cModule } from './crc32c-wasm-bytes.js';
import { CHUNK, CHUNK_BYTES, FAR_BYTES, LOOK_AHEAD_BYTES, TABLES, WALK, Walk } from './crc32c-wasm-memory.js';

interface Exports {
  memory: { buffer: ArrayBuffer };
  advance: () => void;
  finish: (length: number) => number;
  walk: (at: number, stop: number, limit: number) => number;
}

const NO_WALK = -1;

export class Crc32cWasm {
  readonly #exports: Exports;
  readonly #bytes: Uint8Array;
  readonly #view: DataView;
  /** The position after the records of the last input; NO_WALK if it had none, or unusual ones. */
  #walkedTo = NO_WALK;

  private constructor(exports: Exports) {
    this.#exports = exports;
    this.#bytes = new Uint8Array(exports.memory.buffer);
    this.#view = new DataView(exports.memory.buffer);
    for (let index = 0; index < crcTables.length; index++) this.#view.setInt32(TABLES + 4 * index, crcTables[index]!, true);
  }

  /** Returns undefined if the runtime has no WebAssembly SIMD, or forbids compiling. */
  static load(): Crc32cWasm | undefined {
    const exports = instantiate<Exports>(crc32cModule);
    return exports && new Crc32cWasm(exports);
  }

  /**
   * Updates a raw CRC register, like `advanceCrc32cByTable`, with at least four bytes.
   * @param firstRecord the position of the first record, if `takeWalk` will follow
   */
  advance(register: number, bytes: Uint8Array, start: number, end: number, firstRecord: number = NO_WALK): number {
    const { advance, finish, walk } = this.#exports;
    let record = firstRecord;
    if (record !== NO_WALK) this.#beginWalk();
    for (let at = start; ; at += CHUNK_BYTES) {
      const length = Math.min(end - at, CHUNK_BYTES + LOOK_AHEAD_BYTES);
      const isLast = at + length === end;
      this.#copyIn(bytes, at, at + length, at === start);
      if (record !== NO_WALK) {
        const next = walk(CHUNK + record - at, CHUNK + (isLast ? length : CHUNK_BYTES), CHUNK + length);
        record = next < 0 ? NO_WALK : at + next - CHUNK;
      }
      // Starting with a register is the same as adding its four bytes to the first four of the message.
      if (at === start) this.#view.setInt32(CHUNK, this.#view.getInt32(CHUNK, true) ^ register, true);
      if (isLast) {
        const result = finish(length);
        if (at > start) this.#bytes.fill(0, CHUNK - FAR_BYTES, CHUNK);
        this.#walkedTo = record;
        return result;
      }
      advance();
    }
  }

  /** As `walkRecords`, for the records of the last `advance`. Returns false unless exactly `count` records fill that input. */
  takeWalk(count: number, result: RecordWalk): boolean {
    if (this.#walkedTo === NO_WALK || this.#word(Walk.count) !== count) return false;
    result.end = this.#walkedTo;
    result.least = this.#word(Walk.least);
    result.greatest = this.#word(Walk.greatest);
    result.greatestAt = this.#word(Walk.greatestAt);
    result.lastOffsetDelta = count - 1;
    result.isContiguous = true;
    result.hasAllKeys = this.#word(Walk.lacksKeys) === 0;
    return true;
  }

  #copyIn(bytes: Uint8Array, start: number, end: number, isFirst: boolean): void {
    if (!isFirst || start > 24 || end < bytes.length) return this.#bytes.set(bytes.subarray(start, end), CHUNK);
    // The range is a whole batch without its first fields. A view of it would cost more than copying them too, and restoring the zeros.
    this.#bytes.set(bytes, CHUNK - start);
    for (let at = CHUNK - 24; at < CHUNK; at += 8) this.#view.setFloat64(at, 0);
  }

  #beginWalk(): void {
    this.#setWord(Walk.count, 0);
    this.#setWord(Walk.least, 0x7fff_ffff);
    this.#setWord(Walk.greatest, -0x7fff_ffff);
    this.#setWord(Walk.lacksKeys, 0);
  }

  #word(index: number): number {
    return this.#view.getInt32(WALK + 4 * index, true);
  }

  #setWord(index: number, value: number): void {
    this.#view.setInt32(WALK + 4 * index, value, true);
  }
}
