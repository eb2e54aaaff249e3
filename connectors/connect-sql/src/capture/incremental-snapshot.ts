/**
 * Reads tables in chunks while changes flow. A chunk waits until the log has been read up to the moment of its query. Rows that change
 * meanwhile leave the chunk, so a row of the snapshot never overwrites a newer change. The connector runs the queries and watches its log.
 */
import type { CapturedTable, Change } from './captured-table.js';
import { completed, type Row } from './columns.js';
import type { Finding } from './findings.js';

export interface SnapshotJob {
  /** `schema.table` */
  readonly table: string;
  readonly filter: string | null;
  readonly surrogateKey: string | null;
  /** The key of the last row that was read. */
  readonly after: readonly string[] | null;
  /** The highest key at the start. Without it, a growing table would never end. */
  readonly upTo: readonly string[] | null;
  /** The columns of these keys, and their types. */
  readonly order?: readonly string[];
  readonly types?: string;
  /** Whether records hide one of these columns. Then offsets must not have the keys, and a restart reads the table from its start. */
  readonly isSecret?: boolean;
  /** Whether a blocking snapshot replaces the job if the table has no key for chunks. */
  readonly mayBlock?: boolean;
  /** Whether a truncate event is still to be sent. It takes the place of a first chunk, so it follows all changes that are older than the job. */
  readonly truncates?: boolean;
}

export interface Chunk {
  readonly rows: readonly Row[];
  readonly order: readonly string[];
  /** The columns by which changes identify their rows. Without a unique index, these are all logged columns. */
  readonly identity: readonly string[];
  /** Whether several rows can have the same identity. */
  readonly hasTies: boolean;
  /** The job after this chunk. Null if it is done. */
  readonly rest: SnapshotJob | null;
}

interface State {
  readonly jobs: readonly SnapshotJob[];
  readonly isPaused: boolean;
  /** The findings whose snapshots wait for the user. */
  readonly held?: readonly Finding[];
}

/** The state is a part of each offset, which must fit into a record. */
const MAX_STATE_BYTES = 256 << 10;

export class IncrementalSnapshot {
  /** The progress, for offsets. Null if there is nothing to do. */
  stored: string | null;
  #state: State;
  #window: { readonly chunk: Chunk; readonly rows: Map<string, Row[]> } | null = null;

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

  /** Whether a truncate event and all rows of the table will follow. */
  readonly awaitsTruncate = (table: string): boolean => this.#state.jobs.some((job) => job.truncates === true && job.table === table);

  get heldTables(): string[] {
    return [...new Set(this.#state.held?.map(({ table }) => table))];
  }

  /** Keeps the first finding of each fact for a table. Returns false if too many wait. */
  hold(finding: Finding): boolean {
    const { held: earlier = [], jobs } = this.#state;
    if (earlier.some(({ table, fact }) => table === finding.table && fact === finding.fact)) return true;
    const held = [...earlier, finding];
    if (Buffer.byteLength(JSON.stringify([jobs, held])) > MAX_STATE_BYTES) return false;
    this.#set({ held });
    return true;
  }

  /** Removes and returns the held findings of a table. */
  takeHeld(table: string): Finding[] {
    const { held = [] } = this.#state;
    const taken = held.filter((finding) => finding.table === table);
    if (taken.length > 0) this.#set({ held: held.filter((finding) => finding.table !== table) });
    return taken;
  }

  has(table: string): boolean {
    return this.#state.jobs.some((job) => job.table === table);
  }

  /** @throws Error if too many wait */
  add(added: readonly Omit<SnapshotJob, 'after' | 'upTo'>[]): void {
    const jobs = [...this.#state.jobs, ...added.map((job) => ({ ...job, after: null, upTo: null }))];
    if (Buffer.byteLength(JSON.stringify([jobs, this.#state.held])) > MAX_STATE_BYTES)
      throw new Error('too many snapshots wait: name fewer tables, or send the signal later');
    this.#set({ jobs });
  }

  /** Reads all rows of a table from its start, in place of an earlier job that does so. Returns false if too many wait. */
  restart(table: string, truncates: boolean = false): boolean {
    const others = this.#state.jobs.filter((job) => job.table !== table || job.filter !== null || job.surrogateKey !== null);
    const job: SnapshotJob = { table, filter: null, surrogateKey: null, after: null, upTo: null, mayBlock: true };
    const jobs = [...others, truncates || this.awaitsTruncate(table) ? { ...job, truncates: true } : job];
    if (Buffer.byteLength(JSON.stringify([jobs, this.#state.held])) > MAX_STATE_BYTES) return false;
    this.discard(table);
    this.#set({ jobs });
    return true;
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
    this.#window = { chunk, rows: new Map() };
    for (const row of chunk.rows) this.#hold(row);
  }

  /** The open chunk is read again: always, or if it belongs to this table. */
  discard(table?: string): void {
    if (table === undefined || table === this.#state.jobs[0]?.table) this.#window = null;
  }

  /** Whether an update may move a row that is not read yet out of the range of later chunks. Its record must then have all values. */
  mayMove(table: string, before: Row | null, after: Row): boolean {
    const job = this.#state.jobs[0];
    if (job?.table !== table || (job.upTo === null && this.#window === null)) return false;
    // If the database logs no old row, the identity is unchanged, but a surrogate key may have changed.
    if (before === null) return job.surrogateKey !== null;
    return (this.#window?.chunk.order ?? job.order)?.some((name) => before[name] !== after[name]) ?? true;
  }

  /**
   * @param isWritten whether the change has become a record
   * @returns whether the caller must write `after` as a row of the snapshot, because neither a record nor a chunk may have it
   */
  onChange(table: string, before: Row | null, after: Row | null, isWritten: boolean, isUpdate: boolean = before !== null): boolean {
    if (table !== this.#state.jobs[0]?.table) return false;
    // A row that equals the new one may be another row, unless an index rules that out.
    const atNewKey = this.#window?.chunk.hasTies === true ? undefined : this.#release(after);
    const held = this.#release(before) ?? atNewKey;
    if (after === null) return false;
    if (isUpdate && !isWritten && this.mayMove(table, before, after)) return true;
    // A change without its large values cannot replace the row, because consumers have never seen them.
    if (held !== undefined && (!isWritten || Object.values(after).includes(undefined))) this.#hold(completed(after, held));
    return false;
  }

  /** The rows of the open chunk that no change has replaced. */
  get rows(): Row[] {
    return [...this.#window!.rows.values()].flat();
  }

  /** The records of the open chunk. */
  changes<Moment>(table: CapturedTable<Moment>, moment: Moment): Change[] {
    if (this.#state.jobs[0]!.truncates === true) return table.changes('t', null, null, moment);
    return this.rows.flatMap((row) => table.changes('r', null, row, moment));
  }

  close(): void {
    const { chunk } = this.#window!;
    this.#window = null;
    this.#set({ jobs: [...(chunk.rest === null ? [] : [chunk.rest]), ...this.#state.jobs.slice(1)] });
  }

  #hold(row: Row): void {
    const { chunk, rows } = this.#window!;
    const identity = identityOf(row, chunk);
    if (chunk.hasTies && rows.has(identity)) rows.get(identity)!.push(row);
    else rows.set(identity, [row]);
  }

  #release(row: Row | null): Row | undefined {
    return row === null ? undefined : this.#window?.rows.get(identityOf(row, this.#window.chunk))?.pop();
  }

  #set(change: Partial<State>): void {
    const { jobs, isPaused, held = [] } = { ...this.#state, ...change };
    this.#state = { jobs, isPaused: isPaused && jobs.length > 0, ...(held.length > 0 && { held }) };
    const shown = jobs.map((job) => (job.isSecret === true ? { ...job, after: null, upTo: null } : job));
    this.stored = jobs.length + held.length === 0 ? null : JSON.stringify({ ...this.#state, jobs: shown });
  }
}

function identityOf(row: Row, { identity }: Chunk): string {
  return JSON.stringify(identity.map((name) => row[name]));
}
