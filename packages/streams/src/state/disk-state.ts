/** State on disk. An application has a directory, and each task a directory in it (see task-state.ts). */
import type { Files, Platform } from '@millrace/platform';
import { StreamsError } from '../streams-error.js';
import { damageOf, dropStores, listStores, type StoredStore } from './stored-stores.js';
import { runsPath, TaskState, type OpenDatabase, type RestoreMemory } from './task-state.js';

export type { TaskState };

const MAX_RESTORED_BYTES = 128 * 1024 * 1024;

/** The directory of an application, which belongs to one instance. */
export class StateDirectory {
  readonly path: string;
  readonly restoreMemory: RestoreMemory = { maxBytes: MAX_RESTORED_BYTES, tasks: new Set() };
  readonly #platform: Platform;
  readonly #open: OpenDatabase;
  readonly #release: () => void;

  private constructor(path: string, platform: Platform, open: OpenDatabase, release: () => void) {
    this.path = path;
    this.#platform = platform;
    this.#open = open;
    this.#release = release;
  }

  /** @throws StreamsError if another instance uses the directory */
  static async open(path: string, platform: Platform): Promise<StateDirectory> {
    const { files } = platform;
    files.makeDirectory(path);
    const lock = files.lock(`${path}/.lock`);
    if (lock === null)
      throw new StreamsError(`stateDir: another instance uses '${path}'. Each instance on a machine needs its own stateDir`);
    try {
      // A crash during a restoration leaves these.
      for (const task of taskIdsIn(path, files)) await files.removeDirectory(runsPath(`${path}/${task}`));
      return new StateDirectory(path, platform, (await import('lmdb')).open, () => lock.release());
    } catch (error) {
      lock.release();
      throw error;
    }
  }

  /** The time since the state of a task was written. */
  ageMs(taskId: string): number {
    const { files, clock } = this.#platform;
    const content = files.stat(`${this.path}/${taskId}/data.mdb`);
    return content === null ? 0 : clock.now() - content.modifiedMs;
  }

  /** The task must not be open, here and in the next four methods. */
  async damage(taskId: string): Promise<string | null> {
    const size = this.#platform.files.stat(`${this.path}/${taskId}/data.mdb`)?.size ?? 0;
    return size === 0 ? null : damageOf(this.#open, `${this.path}/${taskId}`, size);
  }

  /** Returns the new path. Only the latest copy of a task is kept. */
  async setAside(taskId: string): Promise<string> {
    const { files } = this.#platform;
    const aside = `${this.path}/${taskId}.damaged`;
    await files.removeDirectory(aside);
    files.rename(`${this.path}/${taskId}`, aside);
    return aside;
  }

  stores(taskId: string): Promise<StoredStore[]> {
    return listStores(this.#open, `${this.path}/${taskId}`);
  }

  dropStores(taskId: string, stores: readonly string[]): Promise<void> {
    return dropStores(this.#open, `${this.path}/${taskId}`, stores);
  }

  delete(taskId: string): Promise<void> {
    return this.#platform.files.removeDirectory(`${this.path}/${taskId}`);
  }

  /** The tasks whose state is here. */
  taskIds(): string[] {
    return taskIdsIn(this.path, this.#platform.files);
  }

  task(taskId: string, storeCount: number): TaskState {
    return new TaskState(this.#open, `${this.path}/${taskId}`, storeCount, this.#platform, this.restoreMemory);
  }

  close(): void {
    this.#release();
  }
}

function taskIdsIn(path: string, files: Files): string[] {
  return files.list(path).filter((name) => /^\d+_\d+$/.test(name));
}

/** Deletes the state of an application on this machine. @throws StreamsError if an instance uses it */
export async function deleteState(path: string, files: Files): Promise<void> {
  if (!files.exists(path)) return;
  const lock = files.lock(`${path}/.lock`);
  if (lock === null) throw new StreamsError(`cleanUp: another instance uses '${path}'`);
  lock.release();
  await files.removeDirectory(path);
}
