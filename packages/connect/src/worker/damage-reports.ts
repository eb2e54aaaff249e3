/** Stores what a task reports with `reportDamage`. The task must not store an offset while a report is pending. */
import type { Platform } from '@millrace/platform';
import type { DamageOptions } from '../connector.js';
import { RetriableError } from '../errors.js';
import type { Config } from '../options/option.js';
import type { Damage, DamageNotes } from '../store/damage-notes.js';

const MAX_NOTES = 1_000;
const MAX_SUBJECT_LENGTH = 500;
const MAX_REASON_LENGTH = 2_000;
const OVERFLOW_SUBJECT = 'further tables';
const OVERFLOW_REASON = `The connector has reported more than ${MAX_NOTES} notes. Compare all its tables with their copies.`;

interface Surroundings extends Pick<Platform, 'clock' | 'logger'> {
  readonly config: Config;
  hideSecrets(text: string): string;
}

export class DamageReports {
  readonly #notes: DamageNotes;
  readonly #task: Surroundings;
  /** By subject. Null removes a note. */
  readonly #pending = new Map<string, Damage | null>();
  #writing: Promise<void> | null = null;

  constructor(notes: DamageNotes, task: Surroundings) {
    this.#notes = notes;
    this.#task = task;
  }

  get isPending(): boolean {
    return this.#pending.size > 0;
  }

  /** Subjects are keys, so they stay as they are even if a secret happens to be a part of a table's name. */
  readonly report = (subject: string, reason: string | null, { option }: DamageOptions = {}): Promise<void> => {
    const key = oneLine(subject, MAX_SUBJECT_LENGTH);
    if (reason !== null) this.#add(key, reason, option ?? null);
    else if (this.#has(key)) this.#pending.set(key, null);
    return this.flush();
  };

  /** Removes the notes whose damage the config accepts. */
  clearAccepted(): void {
    for (const { subject, option } of this.#notes.all()) if (this.#accepts(option)) this.#pending.set(subject, null);
    void this.flush();
  }

  /** Resolves when no report is pending. @throws RetriableError */
  flush(): Promise<void> {
    if (!this.isPending) return Promise.resolve();
    if (this.#writing === null) {
      this.#writing = this.#writeAll();
      // A connector need not await its report. It stays pending, so the next commit meets the failure.
      this.#writing.catch(() => {});
    }
    return this.#writing;
  }

  #add(subject: string, reason: string, option: string | null): void {
    if (this.#has(subject) || this.#accepts(option)) return;
    const isFull = this.#notes.count + this.#pending.size >= MAX_NOTES;
    if (isFull && subject !== OVERFLOW_SUBJECT) return this.#add(OVERFLOW_SUBJECT, OVERFLOW_REASON, null);
    const { clock, logger, hideSecrets } = this.#task;
    const shown = oneLine(hideSecrets(reason), MAX_REASON_LENGTH);
    logger.warn('a table or topic is not delivered', { table: subject, reason: shown });
    this.#pending.set(subject, { reason: shown, timestamp: Math.floor(clock.now()), option });
  }

  #has(subject: string): boolean {
    return this.#pending.has(subject) ? this.#pending.get(subject) !== null : this.#notes.has(subject);
  }

  #accepts(option: string | null): boolean {
    return option !== null && this.#task.config[option]?.trim().toLowerCase() === 'false';
  }

  async #writeAll(): Promise<void> {
    try {
      while (this.isPending) {
        // A task on another worker may have stored a note that says where the damage begins.
        await this.#notes.refresh();
        const changes = [...this.#pending];
        await this.#notes.store(changes.filter(([subject, damage]) => damage === null || !this.#notes.has(subject)));
        for (const [subject, damage] of changes) if (this.#pending.get(subject) === damage) this.#pending.delete(subject);
      }
    } catch (error) {
      throw new RetriableError(`cannot store a note about missing data: ${(error as Error).message}`, { cause: error });
    } finally {
      this.#writing = null;
    }
  }
}

function oneLine(text: string, maxLength: number): string {
  return text.slice(0, maxLength).replace(/\s*\n\s*/g, ' ');
}
