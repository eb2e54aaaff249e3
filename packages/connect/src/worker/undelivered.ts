/** The tables and topics that a running task does not deliver, and its long waits. They are the `trace` of its status. */
import type { Logger } from '@millrace/platform';

/** One bad record says nothing about its topic. */
const MIN_SKIPS_IN_A_ROW = 3;
const MAX_ENTRIES = 1_000;
/** These two limit the size of a status record. */
const MAX_SHOWN = 20;
const MAX_REASON_LENGTH = 1_000;

export class Undelivered {
  readonly #logger: Logger;
  readonly #onChange: (trace: string | null) => void;
  readonly #reasons = new Map<string, string>();
  readonly #waits = new Map<string, string>();
  /** By topic: the sequence numbers of the last skips that no delivered record follows. */
  readonly #skips = new Map<string, readonly number[]>();
  readonly #logged = new Set<string>();
  #skipCount = 0;

  constructor(logger: Logger, onChange: (trace: string | null) => void) {
    this.#logger = logger;
    this.#onChange = onChange;
  }

  /** A reason of null means that the table is delivered again. */
  report(table: string, reason: string | null): void {
    const shown = reason?.replace(/\s*\n\s*/g, ' ').slice(0, MAX_REASON_LENGTH);
    if (this.#reasons.get(table) === shown) return;
    if (shown === undefined) this.#reasons.delete(table);
    else if (this.#reasons.size < MAX_ENTRIES || this.#reasons.has(table)) this.#reasons.set(table, shown);
    else return;
    if (shown !== undefined) this.#log(table, reason!);
    this.#onChange(this.#trace());
  }

  /** The caller logs the wait. Null ends it. */
  showWait(subject: string, text: string | null): void {
    if (text === null) this.#waits.delete(subject);
    else this.#waits.set(subject, text);
    this.#onChange(this.#trace());
  }

  /** The number of tables and topics that the status names. */
  get count(): number {
    return this.#reasons.size;
  }

  get skipCount(): number {
    return this.#skipCount;
  }

  onSkipped(topic: string, error: Error): void {
    if (this.#skips.size >= MAX_ENTRIES && !this.#skips.has(topic)) return;
    this.#skipCount++;
    const skips = [...(this.#skips.get(topic) ?? []), this.#skipCount];
    this.#skips.set(topic, skips.slice(-MIN_SKIPS_IN_A_ROW));
    if (skips.length === MIN_SKIPS_IN_A_ROW) this.report(`topic ${topic}`, `its latest records were all skipped: ${error.message}`);
  }

  /** @param skipCount its value when the record was sent, because an acknowledgement says nothing about the records after it */
  onDelivered(topic: string, skipCount: number = this.#skipCount): void {
    const skips = this.#skips.get(topic);
    if (skips === undefined) return;
    const later = skips.filter((skip) => skip > skipCount);
    if (later.length === 0) this.#skips.delete(topic);
    else this.#skips.set(topic, later);
    if (later.length < MIN_SKIPS_IN_A_ROW) this.report(`topic ${topic}`, null);
  }

  /** Bad records can come in bursts for ever, so a table is logged once. */
  #log(table: string, reason: string): void {
    if (this.#logged.has(table)) return;
    if (this.#logged.size === MAX_ENTRIES) this.#logged.clear();
    this.#logged.add(table);
    this.#logger.warn('a table or topic is not delivered', { table, reason });
  }

  #trace(): string | null {
    const lines = Array.from(this.#reasons, ([table, reason]) => `Not delivered: ${table}: ${reason}`);
    if (lines.length > MAX_SHOWN) lines.splice(MAX_SHOWN, Infinity, `The log names ${lines.length - MAX_SHOWN} more.`);
    lines.unshift(...Array.from(this.#waits.values(), (text) => `Waiting: ${text}`));
    return lines.length === 0 ? null : lines.join('\n');
  }
}
