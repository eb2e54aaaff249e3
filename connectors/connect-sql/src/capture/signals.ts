/** Debezium's signals: rows that users insert into a table to start and stop snapshots. */
import type { Data, DataObject } from '@millrace/connect';
import { isDataObject, parseJson } from '@millrace/connect/internal';
import { matcherOf, type Matcher } from './filters.js';

export type Signal =
  | {
      readonly type: 'execute-snapshot';
      readonly isBlocking: boolean;
      readonly tables: Matcher;
      readonly surrogateKey: string | null;
      /** A condition in SQL, or a whole query for a blocking snapshot. */
      filterOf(table: string): string | null;
    }
  | { readonly type: 'stop-snapshot'; readonly tables: Matcher }
  | { readonly type: 'pause-snapshot' | 'resume-snapshot' }
  | { readonly type: 'log'; readonly message: string };

const MAX_SIGNAL_LENGTH = 65_536;

/** Null for the marks that Debezium writes for itself. @throws Error that says what is wrong */
export function parseSignal(type: string, json: string): Signal | null {
  if (type.startsWith('snapshot-window-')) return null;
  if (type === 'pause-snapshot' || type === 'resume-snapshot') return { type };
  if (json.length > MAX_SIGNAL_LENGTH) throw new Error(`expected at most ${MAX_SIGNAL_LENGTH} characters of data`);
  const data = objectOf(parseJson(json || '{}') as Data);
  if (type === 'log') return { type, message: textOf(data['message']) ?? '' };
  const tables = tablesOf(listOf(data['data-collections']));
  if (type === 'stop-snapshot') return { type, tables: tables ?? (() => true) };
  if (type !== 'execute-snapshot') throw new Error(`the type ${type} is unknown`);
  if (tables === null) throw new Error('data-collections names no table');
  const kind = textOf(data['type'])?.toLowerCase() ?? 'incremental';
  if (kind !== 'incremental' && kind !== 'blocking') throw new Error(`type=${kind}: expected incremental or blocking`);
  const common = textOf(data['additional-condition']);
  const conditions = listOf(data['additional-conditions'])
    .map(objectOf)
    .map((condition) => {
      const [matches, filter] = [tablesOf([condition['data-collection'] ?? null]), textOf(condition['filter'])];
      if (matches === null || filter === null) throw new Error('each of the additional-conditions needs data-collection and filter');
      return { matches, filter };
    });
  return {
    type,
    isBlocking: kind === 'blocking',
    tables,
    surrogateKey: textOf(data['surrogate-key']),
    filterOf: (table) => conditions.find(({ matches }) => matches(table))?.filter ?? common,
  };
}

/** Parts in double quotes are names, and the rest is a pattern. */
function tablesOf(names: readonly Data[]): Matcher | null {
  const escaped = (_match: string, name: string): string => name.replaceAll(/[$()*+,.?[\\\]^{|}]/g, '\\$&');
  return matcherOf('data-collections', names.map((name) => textOf(name)?.replaceAll(/"([^"]*)"/g, escaped)).join(','));
}

function objectOf(value: Data): DataObject {
  if (!isDataObject(value)) throw new Error('expected a JSON object');
  return value;
}

function listOf(value: Data = null): readonly Data[] {
  if (value !== null && !Array.isArray(value)) throw new Error(`expected a JSON array, but found a ${typeof value}`);
  return (value ?? []) as readonly Data[];
}

function textOf(value: Data = null): string | null {
  if (value !== null && typeof value !== 'string') throw new Error(`expected text, but found a ${typeof value}`);
  return value || null;
}
