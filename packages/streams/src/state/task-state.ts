/**
 * The stores of a task on disk, in one LMDB environment. Changes wait in memory until they are committed in Kafka, and are then written with
 * the offsets of the changelogs. So after a crash only the rest of a changelog must be read.
 *
 * Long work is done in several transactions, so that heartbeats go on. All of them are synchronous: an asynchronous one runs on a thread of
 * lmdb-js, which makes `process.exit()` hang or crash.
 */
import { TimeSlice } from '@millrace/network-client';
import type { Platform } from '@millrace/platform';
import { DAY_MS } from '@millrace/text/time-units';
import type { Database, RootDatabase } from 'lmdb';
import { StreamsError } from '../streams-error.js';
import { DiskStore, FORMAT, noPosition, type Checkpoint, type Position } from './disk-store.js';
import type { DiskTable } from './disk-table.js';
import { noProgress, tableName, type Entries } from './entries.js';
import { TABLE_COUNT } from './segment-tables.js';
import { SortedRun } from './sorted-run.js';

export type OpenDatabase = (typeof import('lmdb'))['open'];

/** Kafka's default for `delete.retention.ms`. */
export const DEFAULT_MAX_AGE_MS: number = DAY_MS;
const MAX_UNWRITTEN_ENTRIES = 10_000;
const MAX_UNWRITTEN_BYTES = 16 * 1024 * 1024;
const MAX_UNWRITTEN_MS = 2_000;
/** Each transaction syncs the file, so it gets more time than a slice. */
const PART_MS = 25;
/** Each run takes a file descriptor and a block of memory while it is merged. */
const MAX_RUNS = 64;
/** Segments and a time index in two layouts, and the table without segments. */
const TABLES_OF_STORE = 4 * TABLE_COUNT + 1;

const binary = { encoding: 'binary', keyEncoding: 'binary' } as const;

/** What the tasks of an instance share. */
export interface RestoreMemory {
  /** For the restored entries of all tasks together. */
  maxBytes: number;
  /** The tasks that hold restored entries. */
  readonly tasks: Set<TaskState>;
}

export interface BeginOptions {
  /** The first offset that the changelog still has. */
  readonly startOffset?: number;
  /** How long the changelog keeps deletions. An older store can contain keys whose deletion it would never read. */
  readonly maxAgeMs?: number;
  /** Whether restoring a record only sets its key, so that reading it again does no harm. */
  readonly isReplayable?: boolean;
  readonly signal?: AbortSignal;
}

export class TaskState {
  readonly #path: string;
  readonly #platform: Platform;
  readonly #memory: RestoreMemory;
  readonly #slice: TimeSlice;
  readonly #root: RootDatabase<Buffer, Buffer>;
  readonly #checkpoints: Database<Checkpoint, string>;
  readonly #databases = new Map<string, Database<Buffer, Buffer>>();
  readonly #stores = new Map<string, DiskStore>();
  readonly #runs: SortedRun[] = [];
  #writtenMs: number;

  constructor(open: OpenDatabase, path: string, storeCount: number, platform: Platform, memory: RestoreMemory) {
    this.#path = path;
    this.#platform = platform;
    this.#memory = memory;
    this.#slice = new TimeSlice(platform);
    this.#root = open<Buffer, Buffer>({ path, maxDbs: TABLES_OF_STORE * storeCount + 1, ...binary });
    this.#checkpoints = openCheckpoints(this.#root);
    this.#writtenMs = platform.clock.monotonic();
  }

  /** They may be used after `begin` or `beginUnlogged`. */
  entries(name: string): Entries {
    const store = new DiskStore(name, this.#openTables);
    const { latestMs, sequence, keptFromMs = 0, leadMs = 0 } = this.#checkpoints.get(name) ?? noProgress;
    Object.assign(store.progress, { latestMs, sequence, keptFromMs, leadMs });
    this.#stores.set(name, store);
    return store;
  }

  /** Opens a store, and returns where to begin in its changelog. A store that the rest of the changelog cannot update is emptied. */
  async begin(name: string, topicId: string, endOffset: number, options: BeginOptions = {}): Promise<number> {
    const store = this.#stores.get(name);
    // Some stores are always in memory.
    if (store === undefined) return 0;
    const { startOffset = 0, maxAgeMs = DEFAULT_MAX_AGE_MS, signal } = options;
    const nowMs = this.#platform.clock.now();
    const found = this.#checkpoints.get(name);
    const keepsLonger = (store.layout?.retentionMs ?? 0) > (found?.layout?.retentionMs ?? Infinity);
    const isUsable =
      found?.topicId === topicId &&
      canRead(store, found) &&
      found.offset <= endOffset &&
      (found.offset === endOffset || found.writtenMs > nowMs - Math.min(maxAgeMs, found.maxAgeMs ?? Infinity)) &&
      // A transaction's marker can follow the offset. The changelogs of windows lose their start as a matter of course.
      (found.offset + 1 >= startOffset || store.layout !== null) &&
      // Versions depend on the order of their records, so these cannot be read a second time.
      !(keepsLonger && store.layout?.kind === 'versioned');
    store.endOffset = endOffset;
    store.isReplayable = options.isReplayable === true && store.layout?.kind !== 'versioned';
    // With a longer retention, the changelog has windows that were dropped here. Reading it over the others does no harm.
    if (isUsable)
      await this.#open(store, found, { topicId, offset: keepsLonger ? 0 : found.offset, writtenMs: found.writtenMs, maxAgeMs }, signal);
    else await this.#empty(store, found, { topicId, offset: 0, writtenMs: nowMs, maxAgeMs });
    return store.position!.offset;
  }

  /** Opens the remaining stores, which have no changelog. @throws StreamsError if the only copy of a store cannot be read */
  async beginUnlogged(signal?: AbortSignal): Promise<void> {
    for (const store of this.#stores.values()) {
      if (store.position !== null) continue;
      const found = this.#checkpoints.get(store.name);
      if (found !== undefined && !canRead(store, found))
        throw new StreamsError(
          `store ${store.name}: '${this.#path}' has a ${found.layout?.kind ?? 'key-value'} store of this name in format ${found.format}, and no changelog can replace it. Rename the store, or delete the local state with cleanUp()`,
        );
      await this.#open(store, found, noPosition, signal);
    }
  }

  get isWriteDue(): boolean {
    const unwritten = this.#tables().reduce((sum, table) => sum + table.unwritten, 0);
    if (unwritten >= MAX_UNWRITTEN_ENTRIES || this.unwrittenBytes >= MAX_UNWRITTEN_BYTES || this.#runs.length > 0) return true;
    return unwritten > 0 && this.#platform.clock.monotonic() - this.#writtenMs >= MAX_UNWRITTEN_MS;
  }

  get unwrittenBytes(): number {
    let bytes = 0;
    for (const { tables } of this.#stores.values()) for (const table of tables) bytes += table.unwrittenBytes;
    return bytes;
  }

  /** Notes that the stores have all changes before these offsets of their changelogs. */
  advance(offsets: Iterable<readonly [store: string, offset: number]>): void {
    for (const [name, offset] of offsets) {
      const store = this.#stores.get(name);
      if (store?.position) store.position = { ...store.position, offset };
    }
  }

  /** Whether restored entries wait for `write`. */
  get isRestoring(): boolean {
    return this.#memory.tasks.has(this);
  }

  /** Keeps a restoration within its share of memory. Call it after `advance`. Until it resolves, nothing else may change the stores. */
  async makeRoom(): Promise<void> {
    const { maxBytes, tasks } = this.#memory;
    if (this.unwrittenBytes < maxBytes / tasks.add(this).size) return;
    const tables = this.#tables().filter(({ unwritten }) => unwritten > 0);
    if (this.#runs.length + tables.length > MAX_RUNS || tables.some(({ wasRead }) => wasRead)) return this.write();
    const { files } = this.#platform;
    files.makeDirectory(runsPath(this.#path));
    for (const table of tables) {
      const run = new SortedRun(files.open(`${runsPath(this.#path)}/${this.#runs.length}`, 'truncate'));
      this.#runs.push(run);
      for (const steps = table.spill(run); steps.next().done !== true;) if (this.#slice.isOver) await this.#slice.next();
    }
  }

  /** Writes the changes up to now. Those that a processor's timer makes meanwhile are not committed, so they wait for the next write. */
  async write(): Promise<void> {
    const tables = this.#tables();
    for (const table of tables) table.hold();
    try {
      await this.#write();
    } finally {
      for (const table of tables) table.release();
    }
  }

  async #write(): Promise<void> {
    // The checkpoint of a store that was never opened must stay as it is.
    const stores = [...this.#stores.values()].filter(({ position, tables }) => position !== null || tables.some(hasChanges));
    const progress = new Map(stores.map((store) => [store, { ...store.progress }]));
    for (const store of stores) {
      const unwritten = store.tables.reduce((sum, table) => sum + (table.hasRuns ? Infinity : table.unwritten), 0);
      if (unwritten <= MAX_UNWRITTEN_ENTRIES || !(store.isReplayable || this.isRestoring)) continue;
      // Between the transactions the store is ahead of its checkpoint. Unless it can read those records again, a crash must empty it.
      if (!store.isReplayable) await this.#replace(store, noPosition, []);
      await this.#writeInParts(store);
    }
    const tables = this.#tables().filter(hasChanges);
    await this.#transact(() => {
      for (const table of tables) Array.from(table.write());
      for (const store of stores) {
        const position = store.position ?? noPosition;
        const writtenMs = position.offset < store.endOffset ? position.writtenMs : this.#platform.clock.now();
        this.#checkpoints.putSync(store.name, { ...store.checkpoint({ ...position, writtenMs }), ...progress.get(store) });
      }
    });
    for (const table of tables) table.onWritten();
    await this.#release();
    this.#writtenMs = this.#platform.clock.monotonic();
  }

  /** Forgets what was not written. */
  async close(): Promise<void> {
    await this.#release();
    await this.#root.close();
  }

  /** Creating a database syncs the file, so those of a store share a transaction. */
  readonly #openTables = (names: readonly string[]): Database<Buffer, Buffer>[] => {
    this.#transactNow(() => {
      for (const name of names)
        if (!this.#databases.has(name)) this.#databases.set(name, this.#root.openDB<Buffer, Buffer>({ name, ...binary }));
    });
    return names.map((name) => this.#databases.get(name)!);
  };

  async #transact<Result>(work: () => Result): Promise<Result> {
    const result = this.#transactNow(work);
    await this.#slice.next();
    return result;
  }

  #transactNow<Result>(work: () => Result): Result {
    try {
      return this.#root.transactionSync(work);
    } catch (error) {
      const remedy = 'Check the free space and the file size limit. If the file is damaged, delete the local state with cleanUp()';
      throw new StreamsError(`stateDir: cannot write '${this.#path}': ${(error as Error).message}. ${remedy}`, { cause: error });
    }
  }

  #tables(): DiskTable[] {
    return [...this.#stores.values()].flatMap(({ tables }) => tables);
  }

  /** The tables that the checkpoint describes, if they are not those of the store. */
  #otherLayout(store: DiskStore, found: Checkpoint | undefined): DiskStore | null {
    if (tableName(found?.layout ?? null) === tableName(store.layout)) return null;
    const other = new DiskStore(store.name, this.#openTables);
    if (found?.layout) other.arrange(found.layout);
    return other;
  }

  /** Copies the entries of another layout. Those stay valid until the last transaction, so a crash or an abort loses nothing. */
  async #open(store: DiskStore, found: Checkpoint | undefined, position: Position, signal: AbortSignal | undefined): Promise<void> {
    const other = this.#otherLayout(store, found);
    if (other !== null) {
      // An earlier attempt may have left entries.
      if (store.size > 0) await this.#transact(() => store.tables.forEach((table) => table.clear()));
      for (const [key, entry] of other.scan(undefined, undefined)) {
        store.convert(key, entry, found);
        if (!this.#slice.isOver) continue;
        await this.#slice.next();
        if (signal?.aborted === true) for (const table of store.tables) table.onWritten();
        signal?.throwIfAborted();
        if (this.unwrittenBytes >= this.#partBytes) await this.#writeInParts(store);
      }
      await this.#writeInParts(store);
      await this.#replace(store, position, other.tables);
    } else if (found?.layout?.retentionMs !== store.layout?.retentionMs) await this.#replace(store, position, []);
    store.position = position;
  }

  async #empty(store: DiskStore, found: Checkpoint | undefined, position: Position): Promise<void> {
    const tables = [...store.tables, ...(this.#otherLayout(store, found)?.tables ?? [])];
    Object.assign(store.progress, noProgress);
    if (found !== undefined || tables.some(({ size }) => size > 0)) await this.#replace(store, position, tables);
    store.position = position;
  }

  async #replace(store: DiskStore, position: Position, obsolete: readonly DiskTable[]): Promise<void> {
    await this.#transact(() => {
      for (const table of obsolete) table.clear();
      this.#checkpoints.putSync(store.name, store.checkpoint(position));
    });
  }

  /** LMDB keeps the pages of a transaction in memory, so its size has a limit too. */
  get #partBytes(): number {
    return this.#memory.maxBytes / 8;
  }

  async #writeInParts({ tables }: DiskStore): Promise<void> {
    for (const table of tables.filter(hasChanges)) {
      const steps = table.write();
      for (let isDone = false; !isDone;) isDone = await this.#transact(() => this.#writePart(steps));
      table.onWritten();
    }
  }

  /** Returns false if steps may be left. */
  #writePart(steps: Iterator<number>): boolean {
    const { clock } = this.#platform;
    for (let bytes = 0, endMs = clock.monotonic() + PART_MS; bytes < this.#partBytes;) {
      const step = steps.next();
      if (step.done === true) return true;
      if (clock.monotonic() >= endMs) break;
      bytes += step.value;
    }
    return false;
  }

  async #release(): Promise<void> {
    this.#memory.tasks.delete(this);
    if (this.#runs.length === 0) return;
    for (const { file } of this.#runs.splice(0)) file.close();
    await this.#platform.files.removeDirectory(runsPath(this.#path));
  }
}

export function openCheckpoints(root: RootDatabase<Buffer, Buffer>): Database<Checkpoint, string> {
  return root.openDB<Checkpoint, string>({ name: 'checkpoints', encoding: 'json', keyEncoding: 'ordered-binary' });
}

export function runsPath(taskPath: string): string {
  return `${taskPath}/runs`;
}

function hasChanges(table: DiskTable): boolean {
  return table.hasChanges;
}

function canRead({ layout }: DiskStore, found: Checkpoint): boolean {
  return found.format === 2 || (found.format === FORMAT && found.layout?.kind === layout?.kind);
}
