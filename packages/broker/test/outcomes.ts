import { errorName } from '@millrace/protocol/internal';

/** The names of all errors in a response, at any depth. */
export function errorsIn(value: unknown): string[] {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return [];
  return Object.entries(value).flatMap(([name, inner]) => (name === 'errorCode' && inner !== 0 ? errorName(inner) : errorsIn(inner)));
}
