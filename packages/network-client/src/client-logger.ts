/** The `logger` and `logLevel` options: any logger with four methods becomes the platform's. */
import { valueText } from '@millrace/config/options';
import { isError, type LogFields, type Logger, type LogLevel } from '@millrace/platform';

/** Where a client writes its log. `console` is one, and so is a logger of pino or Fastify. */
export interface ClientLogger {
  debug(message: string, fields?: LogFields): void;
  info(message: string, fields?: LogFields): void;
  warn(message: string, fields?: LogFields): void;
  error(message: string, fields?: LogFields): void;
}

/** The one symbol that pino makes public. Each of its loggers has it. */
const PINO_SERIALIZERS = Symbol.for('pino.serializers');
const methods = ['debug', 'info', 'warn', 'error'] as const;
const levels: readonly LogLevel[] = [...methods, 'silent'];

/** Passes on what is at least as severe as `level`. */
export function leveledLogger(target: ClientLogger, level: LogLevel, inherited: LogFields = {}): Logger {
  const at = (method: (typeof methods)[number]): ClientLogger['info'] => {
    if (levels.indexOf(method) < levels.indexOf(level)) return () => {};
    return (message, fields) => {
      const all = { ...inherited, ...fields };
      // Without fields there is no second argument: `console` would print it.
      if (Object.keys(all).length === 0) target[method](message);
      else if (isPino(target)) target.child(pinoFields(all))[method](message);
      else target[method](message, all);
    };
  };
  return {
    level,
    debug: at('debug'),
    info: at('info'),
    warn: at('warn'),
    error: at('error'),
    child: (fields) => leveledLogger(target, level, { ...inherited, ...fields }),
  };
}

/** pino drops fields that follow the message. Those of a child arrive in any case, also if a hook of the application swaps the arguments. */
function isPino(logger: ClientLogger): logger is ClientLogger & { child(fields: LogFields): ClientLogger } {
  return PINO_SERIALIZERS in logger && 'child' in logger;
}

/** pino writes the message and the stack of an error only under the name `err`. */
function pinoFields(fields: LogFields): LogFields {
  const { error, ...others } = fields;
  return isError(error) ? { ...others, err: error } : fields;
}

/** @throws TypeError naming the method that is missing */
export function checkLogger(logger: ClientLogger): void {
  for (const method of methods)
    if (typeof (logger as Partial<ClientLogger> | null)?.[method] !== 'function')
      throw new TypeError(`logger: expected an object with the methods debug, info, warn and error, such as console; ${method} is missing`);
}

/** @throws TypeError */
export function checkLogLevel(level: LogLevel): void {
  if (!levels.includes(level)) throw new TypeError(`logLevel=${valueText(level)}: expected one of ${levels.join(', ')}`);
}
