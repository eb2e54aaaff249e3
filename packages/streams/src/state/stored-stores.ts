/** Lists and drops the stores in the file of a task that is not open. They can be from any topology that has run here. */
import type { Database, RootDatabase } from 'lmdb';
import { StreamsError } from '../streams-error.js';
import type { Checkpoint } from './disk-store.js';
import { openCheckpoints, type OpenDatabase } from './task-state.js';

export interface StoredStore {
  readonly name: string;
  /** The ID of the changelog that has all of its changes; null if the file has the only copy. */
  readonly topicId: string | null;
  readonly isEmpty: boolean;
}

const binary = { encoding: 'binary', keyEncoding: 'binary' } as const;

/** LMDB's codes for a missing page, a page of the wrong type, and a file that is not its own. */
const damageCodes: ReadonlySet<unknown> = new Set([-30797, -30796, -30793]);

/** What is wrong with a file of this size, or null. Reading a page beyond its end would kill the process with SIGBUS. */
export async function damageOf(open: OpenDatabase, path: string, size: number): Promise<string | null> {
  try {
    const root = open<Buffer, Buffer>({ path, ...binary });
    const { lastPageNumber, pageSize } = root.getStats() as { lastPageNumber: number; pageSize: number };
    await root.close();
    const expected = (lastPageNumber + 1) * pageSize;
    if (size < expected) return `data.mdb has ${size} of ${expected} bytes`;
    await listStores(open, path);
    return null;
  } catch (error) {
    if (damageCodes.has((error as { code?: unknown }).code)) return (error as Error).message;
    throw new StreamsError(`stateDir: cannot open '${path}': ${(error as Error).message}`, { cause: error });
  }
}

export function listStores(open: OpenDatabase, path: string): Promise<StoredStore[]> {
  return withFile(open, path, (root, checkpoints, tables) =>
    [...tables].map(([name, names]): StoredStore => {
      const isEmpty = names.every((table) => root.openDB({ name: table, ...binary }).getKeysCount({ limit: 1 }) === 0);
      return { name, topicId: checkpoints.get(name)?.topicId ?? null, isEmpty };
    }),
  );
}

/** LMDB reuses the pages of these stores. A store and its checkpoint go in one transaction, or it would count as restored. */
export function dropStores(open: OpenDatabase, path: string, stores: readonly string[]): Promise<void> {
  return withFile(open, path, (root, checkpoints, tables) => {
    for (const store of stores) {
      const databases = tables.get(store)!.map((name) => root.openDB({ name, ...binary }));
      root.transactionSync(() => {
        checkpoints.removeSync(store);
        for (const database of databases) database.dropSync();
      });
    }
  });
}

type Work<Result> = (
  root: RootDatabase<Buffer, Buffer>,
  checkpoints: Database<Checkpoint, string>,
  tables: Map<string, string[]>,
) => Result;

async function withFile<Result>(open: OpenDatabase, path: string, work: Work<Result>): Promise<Result> {
  const tables = await tablesByStore(open, path);
  const root = open<Buffer, Buffer>({ path, maxDbs: [...tables.values()].flat().length + 1, ...binary });
  try {
    return work(root, openCheckpoints(root), tables);
  } finally {
    await root.close();
  }
}

/** The keys of the root are the names of all databases. That of a store's table is `<table> <store>`. */
async function tablesByStore(open: OpenDatabase, path: string): Promise<Map<string, string[]>> {
  const root = open<Buffer, Buffer>({ path, ...binary });
  const tables = new Map<string, string[]>();
  try {
    for (const key of root.getKeys()) {
      const name = key.toString().replace(/\0$/, '');
      if (!name.includes(' ')) continue;
      const store = name.slice(name.indexOf(' ') + 1);
      tables.set(store, [...(tables.get(store) ?? []), name]);
    }
  } finally {
    await root.close();
  }
  return tables;
}
