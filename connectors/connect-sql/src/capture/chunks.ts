/** The order and the size of the chunks of incremental snapshots. */
import type { CapturedTable } from './captured-table.js';
import { sizeOf, type Row } from './columns.js';
import { maxBytesOf } from './inbox.js';
import type { Chunk, SnapshotJob } from './incremental-snapshot.js';
import type { CaptureOptions } from './options.js';

/** The rows with keys in (`after`, `upTo`], as the database compares them. */
export interface ChunkRange {
  readonly order: readonly string[];
  readonly after?: readonly string[] | null;
  readonly upTo?: readonly string[] | null;
  readonly isDescending?: boolean;
  readonly limit?: number;
}

/** A table whose definition is locked. */
export interface ChunkSource {
  readonly table: Pick<CapturedTable<never>, 'columns' | 'shows' | 'typesOf'>;
  /** Unique indexes without NULL, best first. An empty one does not exist. */
  readonly indexes: readonly (readonly string[])[];
  /** The columns in the keys of records. */
  readonly key: readonly string[];
  /** The columns that changes do not have. */
  readonly unlogged?: readonly string[];
  /** The rows must have `table.columns` and the columns of the order. */
  readonly query: (range: ChunkRange) => AsyncIterable<readonly Row[]>;
}

interface ChunkOrder {
  readonly identity: readonly string[];
  readonly order: readonly string[];
  readonly keyOf: (row: Row) => string[];
}

/** @param indexes the columns that identify a row, best first @param key the columns in the keys of records */
function chunkOrder(job: SnapshotJob, indexes: readonly (readonly string[])[], key: readonly string[]): ChunkOrder {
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

export function emptyChunk(rest: SnapshotJob | null): Chunk {
  return { rows: [], order: rest?.order ?? [], identity: [], hasTies: false, rest };
}

/** Requests fewer rows after a chunk that has reached the limit in bytes. */
export class ChunkReader {
  readonly #options: CaptureOptions;
  #limit: number;

  constructor(options: CaptureOptions) {
    this.#options = options;
    this.#limit = options['incremental.snapshot.chunk.size'];
  }

  /** @throws Error if the table cannot be read completely in this order */
  async next(job: SnapshotJob, { table, indexes, key, unlogged = [], query }: ChunkSource): Promise<Chunk> {
    if (job.truncates === true) return emptyChunk({ ...job, truncates: false });
    const { identity, order, keyOf } = chunkOrder(job, indexes, key);
    const [isUnique, types] = [indexes.includes(identity), table.typesOf(order)];
    // After a change of the key's columns or types, the stored bounds would skip rows.
    const isSameOrder = job.order === undefined || (job.order.join() === order.join() && job.types === types);
    let { after, upTo } = isSameOrder ? job : { after: null, upTo: null };
    if (upTo === null) {
      // NULL fits no range. Depending on the database, it is sorted first or last.
      for (const name of order.filter((one) => !isUnique || !identity.includes(one)))
        for (const isDescending of [false, true])
          (await collect(query({ order: [...new Set([name, ...order])], isDescending, limit: 1 }), Infinity)).rows.forEach(keyOf);
      upTo = (await collect(query({ order, isDescending: true, limit: 1 }), Infinity)).rows.map(keyOf)[0] ?? null;
    }
    let { rows, isLast } = await this.#read((limit) => query({ order, after, upTo, limit }));
    const edge = isLast ? null : keyOf(rows.at(-1)!);
    if (!isUnique && edge !== null) {
      // The limit may have cut between equal keys. Only the database knows which are equal, for example in a collation.
      const whole = await collect(query({ order, after, upTo: edge }), 2 * maxBytesOf(this.#options));
      if (whole.isCut)
        throw new Error(
          `too many rows have the same ${order.join(', ')}: name a unique column as surrogate-key, or take a blocking snapshot`,
        );
      rows = whole.rows;
    }
    // MySQL prints JSON differently in queries and in its log.
    const isComparable = (name: string): boolean => !unlogged.includes(name) && table.typesOf([name]) !== 'JSON';
    const isSecret = !order.every((name) => table.shows(name));
    return {
      rows,
      order,
      identity: isUnique ? identity : [...new Set([...order, ...table.columns])].filter(isComparable),
      hasTies: !isUnique,
      rest: edge && { ...job, order, types, isSecret, upTo, after: edge },
    };
  }

  async #read(query: (limit: number) => AsyncIterable<readonly Row[]>): Promise<{ readonly rows: Row[]; readonly isLast: boolean }> {
    const limit = this.#limit;
    const { rows, isCut } = await collect(query(limit), maxBytesOf(this.#options));
    this.#limit = isCut ? rows.length : Math.min(limit * 2, this.#options['incremental.snapshot.chunk.size']);
    return { rows, isLast: !isCut && rows.length < limit };
  }
}

/** Reads the query to its end, because its connection is used again. */
async function collect(
  batches: AsyncIterable<readonly Row[]>,
  maxBytes: number,
): Promise<{ readonly rows: Row[]; readonly isCut: boolean }> {
  const rows: Row[] = [];
  let [room, isCut] = [maxBytes, false];
  for await (const batch of batches)
    for (const row of batch) {
      isCut = room <= 0;
      if (isCut) break;
      rows.push(row);
      room -= sizeOf(row);
    }
  return { rows, isCut };
}
