import { warn, type WarningCode } from '@millrace/platform/warnings';
import type { TaskOptions } from './task-options.js';

export function warnOfMistake({ onMistake }: TaskOptions, processor: string, code: WarningCode, message: string, oncePer?: object): void {
  warn({ warn: (text, fields) => onMistake?.(text, fields) }, code, message, { oncePer, fields: { processor } });
}
