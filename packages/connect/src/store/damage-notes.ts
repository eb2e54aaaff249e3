/**
 * The notes about data that a connector has left missing or stale. They are in the worker's store of offsets, the only one that a standalone
 * worker keeps. They stand under a name of their own, so that no worker, of any release or of Kafka, lists or resets them as offsets.
 */
import { createHash } from 'node:crypto';
import type { SourceOffsets } from './source-offsets.js';

export interface Damage {
  readonly reason: string;
  readonly timestamp: number;
  /** The option with whose value `false` the user accepts this damage. */
  readonly option: string | null;
}

export interface DamageNote extends Damage {
  /** A later note about the same subject has another ID, so a repeated request cannot dismiss it unseen. */
  readonly id: string;
  readonly subject: string;
}

const VERSION = 1;
const ID_LENGTH = 12;

export class DamageNotes {
  readonly #offsets: SourceOffsets;
  readonly #name: string;

  constructor(offsets: SourceOffsets, connector: string) {
    this.#offsets = offsets;
    this.#name = `millrace.notes/${connector}`;
  }

  get count(): number {
    return this.#offsets.countOf(this.#name);
  }

  has(subject: string): boolean {
    return this.#offsets.of(this.#name, { subject }) !== null;
  }

  /** Oldest first. */
  all(): DamageNote[] {
    const notes = this.#offsets.allOf(this.#name).map(({ partition, offset }): DamageNote => {
      const subject = String(partition['subject']);
      const { reason, timestamp, option } = offset!;
      return {
        id: createHash('sha256').update(`${timestamp} ${subject}`).digest('hex').slice(0, ID_LENGTH),
        subject,
        reason: String(reason),
        timestamp: Number(timestamp),
        option: typeof option === 'string' ? option : null,
      };
    });
    return notes.toSorted((left, right) => left.timestamp - right.timestamp);
  }

  /** Reads what other workers have stored. */
  refresh(): Promise<void> {
    return this.#offsets.readToEnd();
  }

  /** Null removes a note. */
  store(changes: readonly (readonly [subject: string, damage: Damage | null])[]): Promise<void> {
    const entries = changes.map(([subject, damage]) => ({ partition: { subject }, offset: damage && { version: VERSION, ...damage } }));
    return this.#offsets.store(this.#name, entries);
  }
}
