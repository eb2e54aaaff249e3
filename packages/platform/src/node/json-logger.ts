/** A logger that writes each message as one line of JSON, with the fields and levels that tools for pino's logs expect. */
import type { Clock } from '../clock.js';
import { isError } from '../value-kinds.js';
import { logLevelWeight, type LogFields, type Logger, type LogLevel } from '../logger.js';

export function jsonLogger(clock: Clock, level: LogLevel, write: (text: string) => void, inherited: LogFields = {}): Logger {
  const at = (lineLevel: LogLevel): ((message: string, fields?: LogFields) => void) => {
    const weight = logLevelWeight[lineLevel];
    if (weight < logLevelWeight[level]) return () => {};
    return (message, fields) => {
      const head = { level: weight, time: clock.now() };
      // The head is spread twice, so that it comes first and no field replaces it.
      write(`${valueJson({ ...head, ...inherited, ...fields, ...head, msg: message }, [])}\n`);
    };
  };
  return {
    level,
    debug: at('debug'),
    info: at('info'),
    warn: at('warn'),
    error: at('error'),
    child: (fields) => jsonLogger(clock, level, write, { ...inherited, ...fields }),
    withLevel: (other) => jsonLogger(clock, other, write, inherited),
  };
}

/** `JSON.stringify` would throw for a bigint or a cycle, and would write an error as `{}`. Returns undefined where it does. */
function valueJson(value: unknown, parents: readonly object[]): string | undefined {
  if (typeof value === 'bigint') return value.toString();
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  if (parents.includes(value)) return '"[Circular]"';
  const inner = (member: unknown): string | undefined => valueJson(member, [...parents, value]);
  if (Array.isArray(value)) return `[${value.map((item) => inner(item) ?? 'null').join(',')}]`;
  if (!isError(value) && 'toJSON' in value && typeof value.toJSON === 'function') return inner(value.toJSON());
  const members = Object.entries(isError(value) ? errorFields(value) : value).flatMap(([name, member]) => {
    const text = inner(member);
    return text === undefined ? [] : [`${JSON.stringify(name)}:${text}`];
  });
  return `{${members.join(',')}}`;
}

function errorFields(error: Error): LogFields {
  const chain = [error];
  for (let { cause } = error; isError(cause) && !chain.includes(cause); { cause } = cause) chain.push(cause);
  const { cause: _cause, ...own } = error;
  return {
    ...own,
    type: error.constructor.name,
    message: chain.map(({ message }) => message).join(': '),
    stack: chain.map(({ stack }) => stack).join('\ncaused by: '),
    ...(error instanceof AggregateError && { aggregateErrors: error.errors }),
  };
}
