/**
 * Reads tables in chunks while changes flow. A chunk waits until the log has been read up to the moment of its query. Rows that change
 * meanwhile leave the chunk, so a row of the snapshot never overwrites a newer change. The connector runs the queries and watches its log.
 */
import { completed, type Row } from './columns.js';

export interface SnapshotJob {
  /** `schema.table` */
  readonly table: string;
  readonly filter: string | null;
  readonly surrogateKey: string | null;
  /** The key of the last row that was read. */
  readonly after: readonly string[] | null;
  /** The highest key at the start. Without it, a growing table would never end. */
  readonly upTo: readonly string[] | null;
}

export interface Chunk {
  readonly rows: readonly Row[];
  /** The columns by which changes identify their rows. */
  readonly identity: readonly string[];
  /** The job after this chunk. Null if it is done. */
  readonly rest: SnapshotJob | null;
}

interface State {
  readonly jobs: readonly SnapshotJob[];
  readonly isPaused: boolean;
}

/** The state is a part of each offset, which must fit into a record. */
const MAX_STATE_BYTES = 256 << 10;

export class IncrementalSnapshot {
  /** The progress, for offsets. Null if there is nothing to do. */
  stored: string | null;
  #state: State;
  #window: { readonly chunk: Chunk; readonly rows: Map<string, Row> } | null = null;

  constructor(stored: string | null) {
    this.stored = stored;
    this.#state = stored === null ? { jobs: [], isPaused: false } : (JSON.parse(stored) as State);
  }

  /** The job whose next chunk can be read now. */
  get due(): SnapshotJob | null {
    return this.#state.isPaused || this.#window !== null ? null : (this.#state.jobs[0] ?? null);
  }

  get isOpen(): boolean {
    return this.#window !== null;
  }

  /** @throws Error if too many wait */
  add(added: readonly Omit<SnapshotJob, 'after' | 'upTo'>[]): void {
    const jobs = [...this.#state.jobs, ...added.map((job) => ({ ...job, after: null, upTo: null }))];
    if (Buffer.byteLength(JSON.stringify(jobs)) > MAX_STATE_BYTES)
      throw new Error('too many snapshots wait: name fewer tables, or send the signal later');
    this.#set({ jobs });
  }

  stop(matches: (job: SnapshotJob) => boolean): void {
    this.discard();
    this.#set({ jobs: this.#state.jobs.filter((job) => !matches(job)) });
  }

  setPaused(isPaused: boolean): void {
    this.discard();
    this.#set({ isPaused });
  }

  /** The chunk must show every change that has been passed on so far. */
  open(chunk: Chunk): void {
    this.#window = { chunk, rows: new Map(chunk.rows.map((row) => [identityOf(row, chunk), row])) };
  }

  /** The open chunk is read again: always, or if it belongs to this table. */
  discard(table?: string): void {
    if (table === undefined || table === this.#state.jobs[0]?.table) this.#window = null;
  }

  /** @param isWritten whether the change has become a record */
  onChange(table: string, before: Row | null, after: Row | null, isWritten: boolean): void {
    if (this.#window === null || table !== this.#state.jobs[0]?.table) return;
    const { chunk, rows } = this.#window;
    let held: Row | undefined;
    for (const row of [after, before]) {
      if (row === null) continue;
      held = rows.get(identityOf(row, chunk)) ?? held;
      rows.delete(identityOf(row, chunk));
    }
    // A change without its large values cannot replace the row, because consumers have never seen them.
    if (held !== undefined && after !== null && (!isWritten || Object.values(after).includes(undefined)))
      rows.set(identityOf(after, chunk), completed(after, held));
  }

  /** The rows of the open chunk that no change has replaced. */
  get rows(): Row[] {
    return [...this.#window!.rows.values()];
  }

  close(): void {
    const { chunk } = this.#window!;
    this.#window = null;
    this.#set({ jobs: [...(chunk.rest === null ? [] : [chunk.rest]), ...this.#state.jobs.slice(1)] });
  }

  #set(change: Partial<State>): void {
    const { jobs, isPaused } = { ...this.#state, ...change };
    this.#state = { jobs, isPaused: isPaused && jobs.length > 0 };
    this.stored = jobs.length === 0 ? null : JSON.stringify(this.#state);
  }
}

function identityOf(row: Row, { identity }: Chunk): string {
  return JSON.stringify(identity.map((name) => row[name]));
}
