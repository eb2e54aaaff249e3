/** Serializers have no logger, so their warnings go to `onWarning` or to the process. */
import { warn, type WarningCode, type WarningOptions } from '@millrace/platform/warnings';
import { shown } from './serde-error.js';

export type Warn = (code: WarningCode, message: string, options?: WarningOptions) => void;

export function warnTo(onWarning?: (message: string) => void): Warn {
  return (code, message, options) =>
    warn({ warn: () => (onWarning === undefined ? emitWarning(message, code) : onWarning(message)) }, code, message, options);
}

export function emitWarning(message: string, code?: WarningCode): void {
  if (typeof globalThis.process?.emitWarning === 'function') process.emitWarning(message, 'MillraceWarning', code);
  // oxlint-disable-next-line no-console -- a browser has no other place for it
  else console.warn(message, { code });
}

export function skippedPatternText(pattern: string): string {
  return `values are not checked against the pattern ${shown(pattern)}, because it is invalid or cannot run in linear time`;
}
