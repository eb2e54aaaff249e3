/** Selects schemas, tables, columns and keys by patterns. A pattern matches a whole name, in any case, in linear time. */
import { ConfigError, type Config } from '@millrace/connect';
import { compilePattern, type TableName } from '../table-filter.js';

export type Matcher = (name: string) => boolean;

export function fullName({ schema, table }: TableName): string {
  return `${schema}.${table}`;
}

/** Null if the list is empty. Commas inside brackets belong to their pattern. @throws ConfigError */
export function matcherOf(option: string, list: string | undefined): Matcher | null {
  const patterns = patternsOf(list ?? '').map((pattern) => {
    try {
      return compilePattern(pattern, true);
    } catch (error) {
      throw new ConfigError(`${option}: cannot use the pattern ${pattern}: ${(error as Error).message}`);
    }
  });
  return patterns.length === 0 ? null : (name) => patterns.some((pattern) => pattern.matches(name));
}

export function patternsOf(list: string): string[] {
  const patterns = [''];
  let depth = 0;
  for (const [token] of list.matchAll(/\\.|\[[^[\]]*\]|./gs)) {
    if (token === '(' || token === '{') depth++;
    if (token === ')' || token === '}') depth--;
    if (token === ',' && depth <= 0) patterns.push('');
    else patterns[patterns.length - 1] += token;
  }
  return patterns.map((pattern) => pattern.trim()).filter((pattern) => pattern !== '');
}

/** The options `<prefix>.include.list` and `<prefix>.exclude.list`, also under their names in Debezium 1. */
export class NameFilter {
  readonly #includes: Matcher;
  readonly excludes: Matcher;

  constructor(config: Config, prefix: string) {
    const list = (ending: string): Matcher | null => matcherOf(`${prefix}.${ending}`, config[`${prefix}.${ending}`]);
    const excluded = [list('exclude.list'), list('blacklist')];
    this.#includes = list('include.list') ?? list('whitelist') ?? (() => true);
    this.excludes = (name) => excluded.some((matches) => matches?.(name));
  }

  /** @param names all names of one thing: a column of a partition also goes by the name of the partitioned table */
  has(...names: readonly string[]): boolean {
    return names.some(this.#includes) && !names.some(this.excludes);
  }
}

export class Filters {
  readonly columns: NameFilter;
  readonly #schemas: NameFilter;
  readonly #tables: NameFilter;
  readonly #keys: readonly { readonly text: string; readonly table: Matcher; readonly column: Matcher }[];

  /** @param level what the database calls the first part of the name of a table @throws ConfigError */
  constructor(config: Config, level: 'schema' | 'database') {
    this.#schemas = new NameFilter(config, level);
    this.#tables = new NameFilter(config, 'table');
    this.columns = new NameFilter(config, 'column');
    const option = 'message.key.columns';
    this.#keys = (config[option] ?? '').split(';').flatMap((entry) => {
      if (entry.trim() === '') return [];
      const [tables, columns = '', more] = entry.split(/(?<!\(\?):/);
      const table = matcherOf(option, tables);
      if (table === null || columns.trim() === '' || more !== undefined)
        throw new ConfigError(`${option}: expected schema.table:column,column but found ${entry}`);
      return patternsOf(columns).map((column) => ({ text: `${tables!.trim()}:${column}`, table, column: matcherOf(option, column)! }));
    });
  }

  hasSchema(name: string): boolean {
    return this.#schemas.has(name);
  }

  hasTable(name: TableName): boolean {
    return this.#schemas.has(name.schema) && this.#tables.has(fullName(name));
  }

  excludesTable(name: TableName): boolean {
    return this.#schemas.excludes(name.schema) || this.#tables.excludes(fullName(name));
  }

  /** The entries of `message.key.columns` that match no column. */
  unusedKeys(names: readonly TableName[], columnsOf: (name: TableName) => readonly string[]): string[] {
    return this.#keys.flatMap(({ text, table, column }) =>
      names.some((name) => table(fullName(name)) && columnsOf(name).some(column)) ? [] : text,
    );
  }

  /** Whether `message.key.columns` has an entry for a table. */
  choosesKey(name: TableName): boolean {
    return this.#keys.some(({ table }) => table(fullName(name)));
  }

  /** The columns that `message.key.columns` names, in its order. Null if it names none. */
  keyOf(name: TableName, columns: readonly string[]): string[] | null {
    const key = new Set(this.#keys.flatMap(({ table, column }) => (table(fullName(name)) ? columns.filter(column) : [])));
    return key.size === 0 ? null : [...key];
  }
}
