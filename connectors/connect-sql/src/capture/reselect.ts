/** The settings of Debezium's ReselectColumnsPostProcessor: which values of a change are read from the table. */
import { ConfigError, type Config } from '@millrace/connect';
import { readOptions } from '@millrace/connect/internal';
import { NameFilter } from './filters.js';

export interface Reselection {
  /** Whether a row that is gone fails the task. */
  readonly needsRow: boolean;
  wants(table: string, column: string, value: null | undefined): boolean;
}

const TYPE = 'io.debezium.processors.reselect.ReselectColumnsPostProcessor';
const table = {
  'reselect.unavailable.values': { type: 'BOOLEAN', default: true, doc: 'Reads large values that the database did not log.' },
  'reselect.null.values': { type: 'BOOLEAN', default: true, doc: 'Reads values that are null.' },
  'reselect.error.handling.mode': { type: 'STRING', default: 'warn', doc: '`fail` if the row must still exist.' },
} as const;

/** @throws ConfigError */
export function reselectionsOf(names: readonly string[], config: Config): Reselection[] {
  return names.map((name) => {
    const prefix = `post.processors.${name}.type` in config ? `post.processors.${name}.` : `${name}.`;
    const own = Object.fromEntries(
      Object.entries(config).flatMap(([key, value]) => (key.startsWith(prefix) ? [[key.slice(prefix.length), value]] : [])),
    );
    if (own['type']?.trim() !== TYPE)
      throw new ConfigError(`post.processors.${name}.type: expected ${TYPE}. Use a transformation for other work.`);
    const [options, columns] = [readOptions(table, own), new NameFilter(own, 'reselect.columns')];
    return {
      needsRow: options['reselect.error.handling.mode'].toLowerCase() === 'fail',
      wants: (tableName, column, value) =>
        options[value === null ? 'reselect.null.values' : 'reselect.unavailable.values'] && columns.has(`${tableName}:${column}`),
    };
  });
}
