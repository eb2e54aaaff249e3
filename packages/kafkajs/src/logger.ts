/** The logger of `kafka.logger()`, and the way from the log of our clients into it. */
import { inspect } from 'node:util';
import type { Clock, LogFields, Logger as PlatformLogger } from '@millrace/platform';
import { logLevel } from './constants.js';
import type { logCreator, LogEntry, Logger } from './types/client.js';

export function createLogger(clock: Clock, level: logLevel, creator: logCreator = () => writeLine): Logger {
  let commonLevel = forcedLevel() ?? level;
  const write = creator(commonLevel);
  const loggerOf = (namespace: string | undefined, ownLevel?: logLevel): Logger => {
    const at =
      (label: keyof typeof logLevel): Logger['info'] =>
      (message, extra) => {
        if (logLevel[label] > (ownLevel ?? commonLevel)) return;
        const log = { timestamp: new Date(clock.now()).toISOString(), logger: 'kafkajs', message, ...extra };
        // The root logger has no namespace, whatever the type says.
        write({ namespace: namespace!, level: logLevel[label], label, log });
      };
    return {
      info: at('INFO'),
      error: at('ERROR'),
      warn: at('WARN'),
      debug: at('DEBUG'),
      namespace: (name, levelOfName) => loggerOf(name, forcedLevel() ?? levelOfName),
      setLogLevel: (next) => void (commonLevel = next),
    };
  };
  return loggerOf(undefined);
}

export function platformLogger(logger: Logger, inherited: LogFields = {}): PlatformLogger {
  const at =
    (method: 'debug' | 'info' | 'warn' | 'error') =>
    (message: string, fields?: LogFields): void =>
      logger[method](message, { ...inherited, ...fields });
  const child = (fields: LogFields): PlatformLogger => platformLogger(logger, { ...inherited, ...fields });
  return { level: 'debug', debug: at('debug'), info: at('info'), warn: at('warn'), error: at('error'), child };
}

function forcedLevel(): logLevel | undefined {
  return logLevel[process.env['KAFKAJS_LOG_LEVEL']?.toUpperCase() as keyof typeof logLevel];
}

function writeLine({ namespace, label, log }: LogEntry): void {
  const fields = { level: label, ...log, message: namespace ? `[${namespace}] ${log.message}` : log.message };
  const line = JSON.stringify(Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, writable(value)])));
  console[label === 'ERROR' ? 'error' : label === 'WARN' ? 'warn' : label === 'INFO' ? 'info' : 'log'](line);
}

/** Errors of HTTP clients have cycles. The TypeError of JSON would take the place of a handler's error, and stop the consumer for good. */
function writable(value: unknown): unknown {
  try {
    JSON.stringify(value);
    return value;
  } catch {
    // Nested objects are left out, because a request has credentials in its headers.
    return inspect(value, { depth: 0 });
  }
}
