/** Counts lines that repeat instead of printing them, so that a client in a loop can neither fill the disk nor bury other lines. */
import type { LogFields, Logger, Timer, Timers } from '@millrace/platform';
import { crc32c } from '@millrace/protocol/internal';

const PERIOD_MS = 60_000;
const PRINTED_PER_PERIOD = 3;
/** The oldest line beyond this number is forgotten. */
const MAX_LINES = 1000;
/** A longer line is known by its length and checksum. */
const MAX_KEY_LENGTH = 4000;
/** The last repetition is kept until it is printed, so longer lines are not counted. The longest names of a request fit. */
const MAX_LINE_LENGTH = 24_000;

interface Repeated {
  count: number;
  /** Prints the last one with the number of those that were left out. */
  report: ((repeated: number) => void) | null;
}

export class RepeatedLines {
  readonly #timers: Timers;
  readonly #lines = new Map<string, Repeated>();
  #timer: Timer | null = null;
  #isClosed = false;

  constructor(timers: Timers) {
    this.#timers = timers;
  }

  /** Debug lines are never counted. */
  logger(output: Logger, context: string = ''): Logger {
    const at =
      (level: 'info' | 'warn' | 'error') =>
      (message: string, fields?: LogFields): void => {
        if (!shows(output, level)) return;
        const print = (repeated?: number): void => output[level](message, repeated === undefined ? fields : { ...fields, repeated });
        if (this.#isNews(`${level} ${context} ${message} ${textOf(fields)}`, print)) print();
      };
    return {
      get level() {
        return output.level;
      },
      debug: (message, fields) => output.debug(message, fields),
      info: at('info'),
      warn: at('warn'),
      error: at('error'),
      child: (fields) => this.logger(output.child(fields), context + textOf(fields)),
    };
  }

  /** Prints the counts. Later lines are all printed. */
  close(): void {
    this.#isClosed = true;
    this.#endPeriod();
  }

  #isNews(text: string, report: Repeated['report']): boolean {
    if (this.#isClosed || text.length > MAX_LINE_LENGTH) return true;
    // A client that connects again has another port.
    const whole = text.replaceAll(/(?<=[\da-f\]]):\d{4,5}\b/g, '');
    const key = whole.length > MAX_KEY_LENGTH ? `${whole.length} ${crc32c(Buffer.from(whole))}` : whole;
    let line = this.#lines.get(key);
    if (line === undefined) {
      const [oldest] = this.#lines.keys();
      if (this.#lines.size >= MAX_LINES) this.#forget(oldest!);
      this.#lines.set(key, (line = { count: 0, report: null }));
      this.#timer ??= this.#timers.schedule(PERIOD_MS, () => this.#endPeriod(), { keepAlive: false });
    }
    if (++line.count <= PRINTED_PER_PERIOD) return true;
    line.report = report;
    return false;
  }

  #endPeriod(): void {
    this.#timer?.cancel();
    this.#timer = null;
    for (const key of this.#lines.keys()) this.#forget(key);
  }

  #forget(key: string): void {
    const { count, report } = this.#lines.get(key)!;
    this.#lines.delete(key);
    report?.(count - PRINTED_PER_PERIOD);
  }
}

const levels: readonly Logger['level'][] = ['debug', 'info', 'warn', 'error', 'silent'];

export function shows(logger: Logger, level: Logger['level']): boolean {
  return levels.indexOf(level) >= levels.indexOf(logger.level);
}

function textOf(fields: LogFields = {}): string {
  return JSON.stringify(fields, (_name, value: unknown) => (value instanceof Error || typeof value === 'bigint' ? String(value) : value));
}
