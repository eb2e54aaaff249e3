/** A loop that catches every error and retries would hide a bug behind a warning, or behind no line at all. */
import { logLine } from './line-logger.js';
import type { LogFields, Logger, LogLevel } from './logger.js';
import { isError } from './value-kinds.js';

const programmingErrors: ReadonlySet<string> = new Set(['TypeError', 'ReferenceError', 'RangeError', 'AssertionError']);

/** Lets our tests see each bug, whatever the logger is. It is no diagnostics channel, because clients run in browsers too. */
const bugListener = Symbol.for('millrace.internal.bugListener');
const listeners = globalThis as { [bugListener]?: (line: string) => void };

/**
 * Logs a failure after which the caller goes on. A programming error is logged as an error with its stack, whatever `level` is.
 * @param level for all other failures; 'silent' logs none of them
 */
export function logFailure(
  logger: Omit<Logger, 'level' | 'child'>,
  level: LogLevel,
  message: string,
  error: unknown,
  fields: LogFields = {},
): void {
  if (isProgrammingError(error)) {
    listeners[bugListener]?.(logLine(0, 'error', message, { ...fields, error }));
    logger.error(message, { ...fields, error });
  } else if (level !== 'silent') {
    logger[level](message, { ...fields, error: isError(error) ? error.message : String(error) });
  }
}

function isProgrammingError(error: unknown): boolean {
  // `fetch` reports a failure of the network as a TypeError with a cause. The errors that the engine throws have none.
  return isError(error) && programmingErrors.has(error.name) && error.cause === undefined;
}
