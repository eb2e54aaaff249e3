/** Named loggers whose levels change while the worker runs (KIP-495). A level applies to its name and to all names below it. */
import type { Clock, LogFields, Logger, LogLevel } from '@millrace/platform';
import { publishingErrors } from '@millrace/platform/node';

/** As the REST API shows it. `last_modified` is in milliseconds since the epoch, and null until somebody sets the level. */
export interface LoggerLevel {
  readonly level: string;
  readonly last_modified: number | null;
}

const ROOT = 'root';
/** Users can set the level of any name. */
const MAX_LOGGERS = 10_000;
const order: readonly LogLevel[] = ['debug', 'info', 'warn', 'error', 'silent'];
const ofLog4j: Readonly<Record<string, LogLevel>> = {
  ALL: 'debug',
  TRACE: 'debug',
  DEBUG: 'debug',
  INFO: 'info',
  WARN: 'warn',
  ERROR: 'error',
  FATAL: 'silent',
  OFF: 'silent',
};

export function isLevel(text: string): boolean {
  return Object.hasOwn(ofLog4j, text);
}

export class LogLevels {
  readonly #output: Logger;
  readonly #clock: Clock;
  readonly #levels = new Map<string, LoggerLevel>();

  /** Messages below the level of `output` stay hidden, whatever is set here. */
  constructor(output: Logger, clock: Clock, level: LogLevel = output.level) {
    this.#output = output;
    this.#clock = clock;
    this.#levels.set(ROOT, { level: level === 'silent' ? 'OFF' : level.toUpperCase(), last_modified: null });
  }

  get all(): ReadonlyMap<string, LoggerLevel> {
    return this.#levels;
  }

  logger(name: string): Logger {
    this.#add(name);
    return publishingErrors(filtered(this.#output, () => ofLog4j[this.#levels.get(name)!.level]!));
  }

  /** Returns the names whose level has changed, sorted. `level` must be one of Log4j. */
  set(namespace: string, level: string): string[] {
    const isRoot = namespace.toLowerCase() === ROOT;
    if (!isRoot && this.#levels.size < MAX_LOGGERS) this.#add(namespace);
    const names = [...this.#levels.keys()].filter((name) => isRoot || `${name}.`.startsWith(`${namespace}.`));
    const changed = names.filter((name) => this.#levels.get(name)!.level !== level);
    for (const name of changed) this.#levels.set(name, { level, last_modified: this.#clock.now() });
    return changed.toSorted();
  }

  #add(name: string): void {
    let parent = name;
    while (!this.#levels.has(parent)) parent = parent.includes('.') ? parent.slice(0, parent.lastIndexOf('.')) : ROOT;
    if (parent !== name) this.#levels.set(name, { level: this.#levels.get(parent)!.level, last_modified: null });
  }
}

function filtered(output: Logger, current: () => LogLevel): Logger {
  const at = (level: Exclude<LogLevel, 'silent'>) => (message: string, fields?: LogFields) => {
    if (order.indexOf(level) >= order.indexOf(current())) output[level](message, fields);
  };
  return {
    get level() {
      return current();
    },
    debug: at('debug'),
    info: at('info'),
    warn: at('warn'),
    error: at('error'),
    child: (fields) => filtered(output.child(fields), current),
  };
}
