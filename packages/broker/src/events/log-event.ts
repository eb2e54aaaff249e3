/** What the cores return for the log, and how it is written. */
import type { LogFields, Logger } from '@millrace/platform';

/** The message is the same for all events of a kind, so that operators can search for it. */
export interface LogEvent {
  readonly message: string;
  readonly fields: LogFields;
  /** Default: info. */
  readonly level?: 'info' | 'warn';
}

const MAX_TEXT_LENGTH = 1000;
const MAX_ITEMS = 200;

export function logEvents(logger: Logger, events: Iterable<LogEvent> = []): void {
  for (const { message, fields, level = 'info' } of events) logger[level](message, shortened(fields));
}

/** Clients choose names and lists, so a line could otherwise be as long as a request. Fields without a value are left out. */
export function shortened(fields: LogFields): LogFields {
  const given = Object.entries(fields).filter(([, value]) => value !== undefined && value !== null);
  return Object.fromEntries(given.map(([name, value]) => [name, short(value)]));
}

function short(value: unknown): unknown {
  if (typeof value === 'string') return value.length > MAX_TEXT_LENGTH ? `${value.slice(0, MAX_TEXT_LENGTH)}…` : value;
  if (typeof value !== 'object' || value === null) return value;
  const rest = (count: number): string => `${count - MAX_ITEMS} more`;
  if (Array.isArray(value)) return [...value.slice(0, MAX_ITEMS).map(short), ...(value.length > MAX_ITEMS ? [rest(value.length)] : [])];
  const entries = Object.entries(value);
  const kept = entries.slice(0, MAX_ITEMS).map(([name, inner]) => [short(name), short(inner)]);
  return Object.fromEntries(entries.length > MAX_ITEMS ? [...kept, ['…', rest(entries.length)]] : kept);
}
