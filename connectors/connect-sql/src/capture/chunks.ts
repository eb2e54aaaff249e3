/** The order and the size of the chunks of incremental snapshots. */
import { sizeOf, type Row } from './columns.js';
import { maxBytesOf } from './inbox.js';
import type { SnapshotJob } from './incremental-snapshot.js';
import type { CaptureOptions } from './options.js';

interface ChunkOrder {
  readonly identity: readonly string[];
  readonly order: readonly string[];
  readonly keyOf: (row: Row) => string[];
}

/** @param indexes the columns that identify a row, best first @param key the columns in the keys of records */
export function chunkOrder(job: SnapshotJob, indexes: readonly (readonly string[])[], key: readonly string[]): ChunkOrder {
  const surrogate = job.surrogateKey === null ? [] : [job.surrogateKey];
  const identity = [...indexes, surrogate, key].find((columns) => columns.length > 0);
  if (identity === undefined) throw new Error('the table has no key: name a unique column as surrogate-key, or take a blocking snapshot');
  // The identity breaks ties, or a chunk could end between rows with the same surrogate key.
  const order = [...new Set([...surrogate, ...identity])];
  const keyOf = (row: Row): string[] => {
    if (order.some((name) => row[name] === null)) throw new Error(`the key ${order.join(', ')} has NULL values: take a blocking snapshot`);
    return order.map((name) => row[name]!);
  };
  return { identity, order, keyOf };
}

/** Requests fewer rows after a chunk that has reached the limit in bytes. */
export class ChunkReader {
  readonly #options: CaptureOptions;
  #limit: number;

  constructor(options: CaptureOptions) {
    this.#options = options;
    this.#limit = options['incremental.snapshot.chunk.size'];
  }

  async read(query: (limit: number) => AsyncIterable<readonly Row[]>): Promise<{ readonly rows: Row[]; readonly isLast: boolean }> {
    const [rows, limit]: [Row[], number] = [[], this.#limit];
    let room = maxBytesOf(this.#options);
    for await (const batch of query(limit))
      for (const row of batch) {
        if (room <= 0) break;
        rows.push(row);
        room -= sizeOf(row);
      }
    this.#limit = room <= 0 ? rows.length : Math.min(limit * 2, this.#options['incremental.snapshot.chunk.size']);
    return { rows, isLast: room > 0 && rows.length < limit };
  }
}
