/**
 * The free space of a disk. A full disk is not a failed one: its logs refuse appends until there is room, and writes that found no room are
 * tried again. The last part of the disk is a reserve, because deleting a topic and joining a group need writes as well:
 *
 *     ├── records of clients ──────────────────┼── internal topics, markers ──┼── metadata log, indexes, checkpoints ──┤
 *                                           reserve                      reserve / 2                                   0 bytes free
 */
import type { Timer } from '@millrace/platform';
import type { LogEnvironment } from '../log/log-config.js';
import { asStorageError } from '../storage-error.js';

const MAX_RESERVE_BYTES = 67_108_864;
/** Of a small disk. */
const RESERVE_SHARE = 1 / 16;
/** The free space is read again after this many appended bytes, because other programs use the disk too. */
const MAX_BUDGET_BYTES = 16_777_216;
/** Each log directory of each process on a disk has a budget of its own. Together they must stay below the room that is left. */
const BUDGET_SHARE = 1 / 128;
/** With more free space, the bytes that wait to be written do not matter. Counting them takes long with many logs. */
const PLENTY_BYTES = 1_073_741_824;
const CHECK_INTERVAL_MS = 500;

/** Kafka's internal topics. Tiered storage must write to its topic before it can delete local segments. */
export const topicsWithReserve: ReadonlySet<string> = new Set([
  '__consumer_offsets',
  '__transaction_state',
  '__share_group_state',
  '__remote_log_metadata',
]);

export class DiskSpace {
  readonly path: string;
  /** Whether the records of clients are refused. */
  isFull = false;
  /** Whether an append that may use the reserve has found no room in it either. */
  isReserveFull = false;
  /** Whether the node stops. Nothing may wait for room then. */
  isClosed = false;
  /** The memory that the logs on this disk hold for batches that are not written yet. */
  backlogBytes = 0;
  /** Called twice a second while the disk is full, and once more when it has room again. */
  onChecked: (() => void) | null = null;
  readonly #environment: LogEnvironment;
  readonly #unwrittenBytes: () => number;
  /** The bytes that may be appended before the next look at the disk. While it is full, they are only for those who may use the reserve. */
  #budgetBytes = 0;
  /** An idle directory must not keep a budget from the time when the disk had room. */
  #budgetEndsMs = 0;
  /** The size of the last append that found no room in the reserve. */
  #refusedBytes = 0;
  #retries: (() => void)[] = [];
  #timer: Timer | null = null;

  /** @param unwrittenBytes returns how much the logs on this disk have appended and not written yet */
  constructor(environment: LogEnvironment, path: string, unwrittenBytes: () => number = () => 0) {
    this.#environment = environment;
    this.path = path;
    this.#unwrittenBytes = unwrittenBytes;
  }

  /** Returns false if there is no room for an append of this size. */
  take(bytes: number, mayUseReserve: boolean): boolean {
    if (this.isFull && !mayUseReserve) return false;
    if (bytes > this.#budgetBytes || this.#environment.clock.monotonic() >= this.#budgetEndsMs) this.#renewBudget(bytes);
    if (mayUseReserve && bytes > this.#budgetBytes) {
      this.isReserveFull = true;
      this.#refusedBytes = bytes;
    }
    if (bytes > this.#budgetBytes || (this.isFull && !mayUseReserve)) return false;
    this.#budgetBytes -= bytes;
    return true;
  }

  /** For a job that writes a copy of segments. Unlike `take`, a refusal does not make the disk count as full. */
  hasRoomFor(bytes: number, mayUseReserve: boolean): boolean {
    const { freeBytes, reserveBytes } = this.#measure();
    return bytes <= freeBytes - (mayUseReserve ? reserveBytes / 2 : reserveBytes);
  }

  /** Refuses the records of clients until a check finds room. */
  noteFull(reason: string): void {
    if (this.isFull || this.isClosed) return;
    this.isFull = true;
    const { reserveBytes } = this.#measure();
    this.#budgetBytes = 0;
    this.#environment.logger.error(
      `the disk of ${this.path} is full; producers get KAFKA_STORAGE_ERROR until ${2 * reserveBytes} bytes are free. ` +
        'Delete topics or records, lower the retention, or enlarge the disk',
      { reason },
    );
    this.#checkLater();
  }

  /** Calls `retry` at the next check. The disk counts as full until no write has to be tried again. Call `noteFull` first. */
  retryLater(retry: () => void): void {
    if (!this.isClosed) this.#retries.push(retry);
  }

  [Symbol.dispose](): void {
    this.close();
  }

  /** Tries the waiting writes for the last time. If they find no room, their logs fail. */
  close(): void {
    this.isClosed = true;
    this.#timer?.cancel();
    for (const retry of this.#retries.splice(0)) retry();
  }

  #renewBudget(bytes: number): void {
    const { freeBytes, reserveBytes } = this.#measure();
    if (bytes > freeBytes - reserveBytes) this.noteFull(`${Math.max(0, freeBytes)} bytes are free, and ${reserveBytes} are reserved`);
    const roomBytes = freeBytes - (this.isFull ? reserveBytes / 2 : reserveBytes);
    this.#budgetBytes = bytes > roomBytes ? 0 : Math.max(bytes, Math.min(roomBytes * BUDGET_SHARE, MAX_BUDGET_BYTES));
    this.#budgetEndsMs = this.#environment.clock.monotonic() + CHECK_INTERVAL_MS;
  }

  #checkLater(): void {
    this.#timer = this.#environment.timers.schedule(CHECK_INTERVAL_MS, () => this.#check(), { keepAlive: false });
  }

  #check(): void {
    const retries = this.#retries.splice(0);
    for (const retry of retries) retry();
    const { freeBytes, reserveBytes } = this.#measure();
    // Twice the reserve, so that the disk does not change between full and not full with every batch.
    this.isFull = this.#retries.length > 0 || freeBytes < 2 * reserveBytes;
    this.isReserveFull &&= this.isFull && freeBytes - reserveBytes / 2 < this.#refusedBytes;
    this.#budgetBytes = 0;
    if (this.isFull) this.#checkLater();
    else this.#environment.logger.info(`the disk of ${this.path} has room again`);
    this.onChecked?.();
  }

  /** If the file system does not report its size, only a write can find out that it is full. */
  #measure(): { freeBytes: number; reserveBytes: number } {
    try {
      const { total, usable } = this.#environment.files.freeBytes(this.path);
      const freeBytes = usable > PLENTY_BYTES ? usable : usable - this.#unwrittenBytes();
      if (total > 0) return { freeBytes, reserveBytes: Math.min(MAX_RESERVE_BYTES, Math.floor(total * RESERVE_SHARE)) };
    } catch (error) {
      // Errors that are not file errors are thrown on.
      asStorageError(error, this.path);
    }
    return { freeBytes: Infinity, reserveBytes: 0 };
  }
}
