/**
 * Files and directories. Operations that take longer for larger files also have an asynchronous form, which runs in the
 * thread pool. Written bytes survive a crash only after the file was synced, and new names only after the directory was
 * synced. Every failure is a `FileError`.
 */

/**
 * `read` and `readWrite` need an existing file. `create` and `truncate` create a missing file and allow reading and
 * writing; `truncate` also empties it. `createNew` fails if the file exists.
 */
export type OpenMode = 'read' | 'readWrite' | 'create' | 'createNew' | 'truncate';

export interface FileStat {
  size: number;
  modifiedMs: number;
  isDirectory: boolean;
}

export interface Files {
  /** True if the files end with the process, so that a sync protects nothing. */
  readonly isInMemory?: boolean;
  open(path: string, mode: OpenMode): File;
  /** How many files can keep a descriptor at once. More can be open, but they are slower. Infinity if the system does not tell. */
  maxOpenFiles?(): number;
  /**
   * Gives the syncs and removals in this directory a queue of their own, until the returned function is called. The queues take turns, and an
   * urgent one does not wait for the others.
   */
  separateQueue?(directory: string, options: { readonly isUrgent: boolean }): () => void;
  exists(path: string): boolean;
  /** null if the path does not exist. */
  stat(path: string): FileStat | null;
  /** The names in a directory, sorted. */
  list(path: string): string[];
  /** Creates a directory and its parents. Does nothing if it exists. */
  makeDirectory(path: string): void;
  /** Renames a file or directory atomically. Replaces an existing file with the new name. */
  rename(from: string, to: string): void;
  /** The same in the thread pool. Replacing a file can wait for a busy disk. */
  renameAsync(from: string, to: string): Promise<void>;
  /** Removes a file in the thread pool. Does nothing if it is missing. */
  remove(path: string): Promise<void>;
  /** Removes a small file synchronously. Does nothing if it is missing. */
  removeSync(path: string): void;
  /** Removes a directory and its contents in the thread pool. Does nothing if it is missing. */
  removeDirectory(path: string): Promise<void>;
  readAll(path: string): Uint8Array;
  /** Replaces a file's content so that a crash leaves either the old or the new content, complete. */
  replace(path: string, content: Uint8Array): void;
  /** The asynchronous form of `replace`. */
  replaceAsync(path: string, content: Uint8Array): Promise<void>;
  /** Makes the names in a directory durable. */
  syncDirectory(path: string): void;
  /** The same in the thread pool, where it may wait for other syncs of the disk. The directory may be renamed or removed meanwhile. */
  syncDirectoryAsync(path: string): Promise<void>;
  /** Size in bytes of the volume that holds `path`, and how much of it this process may still use. */
  freeBytes(path: string): { total: number; usable: number };
  setModified(path: string, ms: number): void;
  /**
   * Removes all access of users outside the owner and the group. Does nothing if the directory is missing, belongs to another user, or is
   * shared like /tmp.
   */
  denyOthers?(directory: string): void;
  /** Takes the exclusive lock on a file and creates the file if needed. Compatible with Java's FileLock. Returns null if another holder has the lock. */
  lock(path: string): FileLock | null;
}

export interface FileLock {
  release(): void;
}

/** An open file. It stays usable after its name was changed or removed. */
export interface File {
  /** The path that the file was opened with. */
  readonly path: string;
  size(): number;
  /** Returns the number of bytes read, which is less than `length` only at the end of the file. */
  readSync(target: Uint8Array, targetOffset: number, length: number, position: number): number;
  /** Returns the number of bytes written, which can be less than `length`. */
  writeSync(source: Uint8Array, offset: number, length: number, position: number): number;
  read(target: Uint8Array, targetOffset: number, length: number, position: number): Promise<number>;
  /** May write fewer than `length` bytes. `source` must not change until the promise resolves. */
  write(source: Uint8Array, offset: number, length: number, position: number): Promise<number>;
  /** Writes several buffers one after another. May write fewer bytes than they hold. */
  writev(sources: readonly Uint8Array[], position: number): Promise<number>;
  writevSync(sources: readonly Uint8Array[], position: number): number;
  /** Runs fdatasync in the thread pool. */
  sync(): Promise<void>;
  syncSync(): void;
  truncate(length: number): void;
  /** Closes the file after the operations in flight have finished. Later operations fail with EBADF; closing again does nothing. */
  close(): void;
}
