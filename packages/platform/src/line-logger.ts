/** A logger that formats each message and passes it to a function as one line. */
import type { Clock } from './clock.js';
import { isError } from './value-kinds.js';
import { logLevelWeight, type LogFields, type Logger, type LogLevel } from './logger.js';

/** A failed or damaged file is not a bug. A stack would only hide its path and the cause. */
const errorsOfFiles: ReadonlySet<string> = new Set(['FileError', 'StorageError']);

function valueText(value: unknown): string {
  if (isError(value)) return errorsOfFiles.has(value.name) ? valueText(value.message) : (value.stack ?? value.message);
  if (typeof value === 'string') return /^[^\s="\p{Cc}]+$/u.test(value) ? value : JSON.stringify(value);
  if (typeof value === 'bigint') return value.toString();
  if (typeof value === 'object' && value !== null) {
    return JSON.stringify(value, (_key, inner: unknown) => (typeof inner === 'bigint' ? inner.toString() : inner));
  }
  return String(value);
}

/** Messages contain names that clients choose. A line break in one could forge a line of the log. */
function escaped(message: string): string {
  return message.replaceAll(/\p{Cc}/gu, (control) =>
    control === '\n' ? '\\n' : `\\x${control.charCodeAt(0).toString(16).padStart(2, '0')}`,
  );
}

/** `[2026-01-31 09:05:00,123] INFO message (key=value other="two words")`. Kafka's layout, with the time in UTC. */
export function logLine(timeMs: number, level: string, message: string, fields: LogFields): string {
  const time = new Date(timeMs).toISOString().replace('T', ' ').replace('.', ',').replace('Z', '');
  const named = Object.entries(fields).map(([key, value]) => `${key}=${valueText(value)}`);
  return `[${time}] ${level.toUpperCase()} ${escaped(message)}${named.length === 0 ? '' : ` (${named.join(' ')})`}`;
}

export function lineLogger(clock: Clock, level: LogLevel, writeLine: (line: string) => void, inherited: LogFields = {}): Logger {
  const at = (lineLevel: LogLevel): ((message: string, fields?: LogFields) => void) => {
    if (logLevelWeight[lineLevel] < logLevelWeight[level]) return () => {};
    return (message, fields) => writeLine(logLine(clock.now(), lineLevel, message, { ...inherited, ...fields }));
  };
  return {
    level,
    debug: at('debug'),
    info: at('info'),
    warn: at('warn'),
    error: at('error'),
    child: (fields) => lineLogger(clock, level, writeLine, { ...inherited, ...fields }),
    withLevel: (other) => lineLogger(clock, other, writeLine, inherited),
  };
}
