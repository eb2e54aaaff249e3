/** Logs to standard output, as text or as JSON. */
import type { Clock } from '../clock.js';
import { lineLogger } from '../line-logger.js';
import type { Logger, LogLevel } from '../logger.js';
import { jsonLogger } from './json-logger.js';

export interface NodeLoggerOptions {
  /** The lowest level that is logged. Default: info. */
  level?: LogLevel;
  /** Default: line. */
  format?: 'line' | 'json';
  /** Receives the output. Default: standard output. */
  write?: (text: string) => void;
}

const toStandardOutput = (text: string): void => void process.stdout.write(text);

export function nodeLogger(clock: Clock, options: NodeLoggerOptions = {}): Logger {
  const { level = 'info', format = 'line', write = toStandardOutput } = options;
  if (format === 'line') return lineLogger(clock, level, (line) => write(`${line}\n`));
  return jsonLogger(clock, level, write);
}
