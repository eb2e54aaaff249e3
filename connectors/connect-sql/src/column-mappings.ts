/** `incrementing.column.mapping` and `timestamp.columns.mapping`: other columns for each table. */
import { namePattern } from './table-filter.js';

/** Parses `pattern:column` or `pattern:[column|column]`. @throws Error */
export function parseMapping(entry: string): { matches(name: string): boolean; readonly columns: readonly string[] } {
  const colon = entry.lastIndexOf(':');
  const columns = entry
    .slice(colon + 1)
    .trim()
    .replace(/^\[|\]$/g, '')
    .split('|')
    .map((name) => name.trim());
  if (colon < 1 || columns.includes('')) throw new Error('expected pattern:column or pattern:[column|column]');
  return { matches: namePattern(entry.slice(0, colon).trim(), false), columns };
}

/** Null if there are no entries. @param names the full names of one table. @throws Error unless exactly one entry matches */
export function mappedColumns(option: string, entries: readonly string[], names: readonly string[]): readonly string[] | null {
  if (entries.length === 0) return null;
  const found = entries.map(parseMapping).filter(({ matches }) => names.some(matches));
  if (found.length !== 1) throw new Error(`${option}: expected one entry that matches ${names.join(' or ')}, but found ${found.length}`);
  return found[0]!.columns;
}
