/**
 * Identifies the records of a file. Offsets cannot do that, because a topic that is restored or created again reuses them. The text is
 * `<number of records>-<checksum of the first>-<checksum of all>-<highest timestamp>-<samples>`. The samples are the checksums up to evenly
 * spaced records, in hexadecimal. A stored text may end after its third part.
 */
import { crc32 } from 'node:zlib';
import { textOf, type SinkRecord } from '@millrace/connect';
import type { Row } from './format.js';

/** S3 allows 2 KB of metadata. */
const MAX_SAMPLES = 128;
const SAMPLE_DIGITS = 8;

/** `likely`: the stored file is longer, and has no checksum that ends at the last of these records. */
export type Repetition = 'yes' | 'likely' | 'no';

export class Fingerprint {
  /** The checksum up to each record. */
  readonly #checksums: number[] = [];
  #maxTimestamp = 0;

  add({ timestamp, value }: SinkRecord, row: Row): void {
    this.#checksums.push(crc32(row instanceof Uint8Array ? row : textOf(value), crc32(String(timestamp), this.#checksums.at(-1))));
    this.#maxTimestamp = Math.max(this.#maxTimestamp, timestamp ?? 0);
  }

  get text(): string {
    const { length } = this.#checksums;
    return [length, this.#checksums[0], this.#checksums.at(-1), this.#maxTimestamp, this.#samples(stepOf(length))].join('-');
  }

  /** Whether these records repeat those of a stored file. The clock can end the file at another record the second time. */
  repeats(stored: string): Repetition {
    const parts = stored.split('-');
    const [count = 0, first, all, maxTimestamp = Infinity] = parts.map(Number);
    const samples = parts[4];
    const { length } = this.#checksums;
    if (count <= length) return first === this.#checksums[0] && all === this.#checksums[count - 1] ? 'yes' : 'no';
    if (first !== this.#checksums[0] || this.#maxTimestamp > maxTimestamp) return 'no';
    if (samples === undefined) return length === 1 ? 'yes' : 'likely';
    if (!samples.startsWith(this.#samples(stepOf(count)))) return 'no';
    return length % stepOf(count) === 0 ? 'yes' : 'likely';
  }

  isShorterThan(stored: string): boolean {
    return this.#checksums.length < Number.parseInt(stored, 10);
  }

  #samples(step: number): string {
    const sampled = this.#checksums.filter((_, index) => (index + 1) % step === 0);
    return sampled.map((checksum) => checksum.toString(16).padStart(SAMPLE_DIGITS, '0')).join('');
  }
}

function stepOf(count: number): number {
  return Math.ceil(count / MAX_SAMPLES);
}
