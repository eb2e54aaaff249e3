/** The names of marks in the metadata of offsets, which has little room. */
import { createHash } from 'node:crypto';

/** Separates marks from the names of stores and processors, which cannot contain it. */
export const MARK_PREFIX = '<';

export function shortName(text: string): string {
  return MARK_PREFIX + createHash('sha256').update(text).digest('base64').slice(0, 8);
}
