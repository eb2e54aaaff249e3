/**
 * Shares the file descriptors of the process between accepted connections and open files. Running out of them would fail a log directory.
 * So connections beyond their share are refused, and files that were not used lately give up their descriptor until their next use.
 */
import path from 'node:path';
import { fs } from './fs.js';

/** A file that can do without its descriptor. */
export interface Parkable {
  /** Whether it was used since the last call. */
  takeUse(): boolean;
  /** Closes the descriptor, and returns the real path of the file. Returns null if the file is in use, or `mayPark` refuses. */
  park(mayPark: (realPath: string) => boolean): string | null;
  /** Opens the file again. */
  unpark(): void;
}

/** The rest is for Node.js, for connections to other nodes, and for files that are open for a moment. */
const reserveOf = (limit: number): number => Math.min(limit / 2, Math.max(128, limit / 10));
const CONNECTION_SHARE = 3 / 4;
/** Clients must not keep the nodes of a cluster apart. */
const PREFERRED_SHARE = 7 / 8;
const BUSY_SHARE = 1 / 16;

export class Descriptors {
  readonly #readLimit: () => number;
  #limit: number | null = null;
  #connections = 0;
  /** The files with a descriptor, the next to give it up first. */
  readonly #open = new Set<Parkable>();
  readonly #parked = new Map<Parkable, string>();
  readonly #byPath = new Map<string, Set<Parkable>>();
  /** The paths that the thread pool is renaming or removing. */
  readonly #changing = new Set<{ readonly path: string }>();
  #busy = 0;
  readonly #waiting: (() => void)[] = [];

  constructor(readLimit: () => number) {
    this.#readLimit = readLimit;
  }

  /** Infinity if the system does not tell. */
  get limit(): number {
    return (this.#limit ??= this.#readLimit());
  }

  /** For files and accepted connections together. */
  get budget(): number {
    return this.limit === Infinity ? Infinity : Math.floor(this.limit - reserveOf(this.limit));
  }

  /** Returns false if the connection must be closed. Otherwise call `connectionClosed` later. */
  admitConnection(isPreferred: boolean): boolean {
    if (this.#connections >= Math.floor(this.budget * (isPreferred ? PREFERRED_SHARE : CONNECTION_SHARE))) return false;
    this.#makeRoom(1);
    this.#connections++;
    return true;
  }

  connectionClosed(): void {
    this.#connections--;
  }

  /** Runs `open`, which returns a new descriptor, after making room for it. */
  take(open: () => number): number {
    this.#makeRoom(1);
    try {
      return open();
    } catch (error) {
      // The application around an embedded broker has descriptors too.
      if ((error as NodeJS.ErrnoException).code !== 'EMFILE' || this.#parkSome(Math.ceil(this.#open.size / 2)) === 0) throw error;
      return open();
    }
  }

  opened(file: Parkable): void {
    this.#forgetParked(file);
    this.#open.add(file);
  }

  closed(file: Parkable): void {
    this.#forgetParked(file);
    this.#open.delete(file);
  }

  /** Where a parked file is now. */
  pathOf(file: Parkable): string {
    return this.#parked.get(file)!;
  }

  /** Starts a call in the thread pool, which keeps its descriptor until `callEnded`. While descriptors are short, few run at a time. */
  startCall(start: () => void): void {
    const isShort = this.#parked.size > 0 || this.#open.size + this.#connections >= this.budget;
    if (isShort && this.#busy >= this.budget * BUSY_SHARE) this.#waiting.push(start);
    else {
      this.#busy++;
      start();
    }
  }

  callEnded(): void {
    const next = this.#waiting.shift();
    if (next === undefined) this.#busy--;
    else queueMicrotask(next);
  }

  /** Call this after a file or directory was renamed. */
  renamed(from: string, to: string): void {
    if (this.#parked.size === 0) return;
    const [source, target] = [realPathOf(from), realPathOf(to)];
    for (const file of this.#parkedIn(source, target)) this.#noteParked(file, target + this.pathOf(file).slice(source.length));
  }

  /**
   * Call this before names are removed or replaced, or renamed in the thread pool, and call the result afterwards. An open file must stay
   * usable without its name, so it gets its descriptor back.
   */
  changing(name: string): () => void {
    const change = { path: name };
    this.#changing.add(change);
    const done = (): void => void this.#changing.delete(change);
    if (this.#parked.size === 0) return done;
    const real = realPathOf(name);
    try {
      for (const file of this.#parkedIn(real, real)) file.unpark();
    } catch (error) {
      done();
      throw error;
    }
    return done;
  }

  /** @param present where the file or directory is now */
  #parkedIn(real: string, present: string): Parkable[] {
    if (fs.lstatSync(present, { throwIfNoEntry: false })?.isDirectory() !== true) return [...(this.#byPath.get(real) ?? [])];
    return [...this.#parked].flatMap(([file, at]) => (isWithin(at, real) ? [file] : []));
  }

  #makeRoom(count: number): void {
    const excess = this.#open.size + this.#connections + count - this.budget;
    if (excess > 0) this.#parkSome(excess);
  }

  /** A file that was used since the last round gets a second chance. Returns the number of files that were parked. */
  #parkSome(count: number): number {
    const changing = Array.from(this.#changing, (change) => realPathOf(change.path));
    let parked = 0;
    for (let left = 2 * this.#open.size; left > 0 && parked < count && this.#open.size > 0; left--) {
      const file = this.#open.values().next().value!;
      this.#open.delete(file);
      const at = file.takeUse() ? null : file.park((real) => !changing.some((name) => isWithin(real, name)));
      if (at === null) this.#open.add(file);
      else {
        this.#noteParked(file, at);
        parked++;
      }
    }
    return parked;
  }

  #noteParked(file: Parkable, at: string): void {
    this.#forgetParked(file);
    this.#parked.set(file, at);
    this.#byPath.set(at, (this.#byPath.get(at) ?? new Set()).add(file));
  }

  #forgetParked(file: Parkable): void {
    const at = this.#parked.get(file);
    if (at === undefined) return;
    this.#parked.delete(file);
    const files = this.#byPath.get(at)!;
    files.delete(file);
    if (files.size === 0) this.#byPath.delete(at);
  }
}

function isWithin(file: string, name: string): boolean {
  return file === name || file.startsWith(`${name}/`);
}

/** The name itself need not exist. */
function realPathOf(name: string): string {
  try {
    return path.join(fs.realpathSync.native(path.dirname(name)), path.basename(name));
  } catch {
    return path.resolve(name);
  }
}

/** Only Linux tells the limit, and the path of a descriptor. Node.js has raised the soft limit to the hard one. */
function limitOfProcess(): number {
  try {
    return Number(/^Max open files\s+(\d+)/m.exec(fs.readFileSync('/proc/self/limits', 'latin1'))?.[1] ?? Infinity);
  } catch {
    return Infinity;
  }
}

export const descriptors: Descriptors = new Descriptors(limitOfProcess);
