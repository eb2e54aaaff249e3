/** Logging with structured fields. */
export type LogLevel = 'debug' | 'info' | 'warn' | 'error' | 'silent';
export type LogFields = Record<string, unknown>;

export interface Logger {
  /** The lowest level that is logged. */
  readonly level: LogLevel;
  debug(message: string, fields?: LogFields): void;
  info(message: string, fields?: LogFields): void;
  warn(message: string, fields?: LogFields): void;
  error(message: string, fields?: LogFields): void;
  /** Returns a logger that adds these fields to every message. */
  child(fields: LogFields): Logger;
  /** Returns a logger with the same output and another level. Without this method, messages below `level` can never be shown. */
  withLevel?(level: LogLevel): Logger;
}

/** Higher is more severe. */
export const logLevelWeight: Record<LogLevel, number> = { debug: 20, info: 30, warn: 40, error: 50, silent: 100 };
