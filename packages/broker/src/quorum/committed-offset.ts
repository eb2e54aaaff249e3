/**
 * `committed-offset` keeps recovery from taking damage in the metadata log for a torn write. Each number is there twice, so that damage to
 * this file cannot raise it:
 *
 *     <committed> <committed>                     Nothing may cut the log before this offset. It is synced in the background.
 *     <acknowledged> <acknowledged> <committed>   A voter syncs this before it acknowledges records, because they may be committed without
 *                                                 its knowledge. The last number shows that no release without this line has run since.
 */
import { type File, FileError, type Platform, type Timer } from '@millrace/platform';

const DIGITS = 16;
/** The commits within this time share one sync, so that it does not compete with those of the log. */
const SYNC_DELAY_MS = 100;
const encoder = new TextEncoder();

export class CommittedOffset {
  readonly path: string;
  readonly #platform: Pick<Platform, 'files' | 'logger' | 'timers'>;
  readonly #directory: string;
  #offset = 0;
  #acknowledgedOffset = 0;
  #file: File | null = null;
  #isFailing = false;
  #isNameSynced = false;
  #isClosed = false;
  /** Set until the sync has ended, so that a slow disk has only one in flight. */
  #syncTimer: Timer | null = null;

  constructor(platform: Pick<Platform, 'files' | 'logger' | 'timers'>, directory: string) {
    this.#platform = platform;
    this.#directory = directory;
    this.path = `${directory}/committed-offset`;
    if (!platform.files.exists(this.path)) return;
    const found = /^(\d+) \1\n(?:(\d+) \2 \1\n)?/.exec(new TextDecoder().decode(platform.files.readAll(this.path)));
    this.#offset = Number(found?.[1] ?? 0);
    this.#acknowledgedOffset = Number(found?.[2] ?? 0);
  }

  get offset(): number {
    return this.#offset;
  }

  /** The quorum may count on this node for all records before this offset. */
  get acknowledgedOffset(): number {
    return Math.max(this.#offset, this.#acknowledgedOffset);
  }

  advance(offset: number): void {
    if (offset <= this.#offset) return;
    this.#offset = offset;
    const file = this.#write();
    if (file !== null) this.#syncSoon(file);
  }

  /** Call it with the flushed end of the log before that is acknowledged, and with its new end before a truncation. */
  setAcknowledged(offset: number): Promise<void> {
    this.#acknowledgedOffset = offset;
    return this.store();
  }

  /** Writes and syncs the file. */
  async store(): Promise<void> {
    const file = this.#write();
    if (file !== null) await this.#sync(file);
  }

  close(): void {
    this.#isClosed = true;
    this.#syncTimer?.cancel();
    this.#file?.close();
  }

  /** Returns null after a failure. */
  #write(): File | null {
    const committed = String(this.#offset).padStart(DIGITS, '0');
    const acknowledged = String(this.#acknowledgedOffset).padStart(DIGITS, '0');
    const bytes = encoder.encode(`${committed} ${committed}\n${acknowledged} ${acknowledged} ${committed}\n`);
    try {
      this.#file ??= this.#platform.files.open(this.path, 'create');
      for (let at = 0; at < bytes.length;) at += this.#file.writeSync(bytes, at, bytes.length - at, at);
      return this.#file;
    } catch (error) {
      this.#warn(error);
      return null;
    }
  }

  #syncSoon(file: File): void {
    if (!this.#isClosed) this.#syncTimer ??= this.#platform.timers.schedule(SYNC_DELAY_MS, () => void this.#syncInBackground(file));
  }

  async #syncInBackground(file: File): Promise<void> {
    const offset = this.#offset;
    await this.#sync(file);
    this.#syncTimer = null;
    if (this.#offset > offset) this.#syncSoon(file);
  }

  async #sync(file: File): Promise<void> {
    try {
      await file.sync();
      if (!this.#isNameSynced && !this.#isClosed) await this.#platform.files.syncDirectoryAsync(this.#directory);
      this.#isNameSynced = true;
      this.#isFailing = false;
    } catch (error) {
      this.#warn(error);
    }
  }

  /** The quorum must go on when the disk is full. */
  #warn(error: unknown): void {
    if (!(error instanceof FileError)) throw error;
    if (!this.#isFailing) this.#platform.logger.warn(`cannot write ${this.path}`, { error: error.message });
    this.#isFailing = true;
  }
}
