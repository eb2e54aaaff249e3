/**
 * Identifies the records of a file. Offsets cannot do that, because a topic that is restored or created again reuses them. The text is
 * `<number of records>-<checksum of the first>-<checksum of all>`.
 */
import { crc32 } from 'node:zlib';
import { textOf, type SinkRecord } from '@millrace/connect';
import type { Row } from './format.js';

export class Fingerprint {
  /** The checksum up to each record. */
  readonly #checksums: number[] = [];

  add({ timestamp, value }: SinkRecord, row: Row): void {
    this.#checksums.push(crc32(row instanceof Uint8Array ? row : textOf(value), crc32(String(timestamp), this.#checksums.at(-1))));
  }

  get text(): string {
    return [this.#checksums.length, this.#checksums[0], this.#checksums.at(-1)].join('-');
  }

  /** Whether these records repeat those of a stored file. The clock can end the file at another record the second time. */
  repeats(stored: string): boolean {
    const [count = 0, first, all] = stored.split('-').map(Number);
    return first === this.#checksums[0] && (count > this.#checksums.length || all === this.#checksums[count - 1]);
  }
}
