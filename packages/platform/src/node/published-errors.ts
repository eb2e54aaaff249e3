/** Lets our tests see each error that a server logs, whatever its log level and its output. */
import { channel } from 'node:diagnostics_channel';
import { logLine } from '../line-logger.js';
import type { Logger } from '../logger.js';

const loggedErrors = channel('millrace:internal:logged-error');
/** A server's logger can write to that of a simulated node, which publishes too. */
let depth = 0;

export function publishingErrors(logger: Logger): Logger {
  if (!loggedErrors.hasSubscribers) return logger;
  return {
    get level() {
      return logger.level;
    },
    debug: (...line) => logger.debug(...line),
    info: (...line) => logger.info(...line),
    warn: (...line) => logger.warn(...line),
    error: (message, fields) => {
      if (depth === 0) loggedErrors.publish(logLine(0, 'error', message, fields ?? {}));
      depth++;
      try {
        logger.error(message, fields);
      } finally {
        depth--;
      }
    },
    child: (fields) => publishingErrors(logger.child(fields)),
  };
}
