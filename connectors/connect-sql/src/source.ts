/** The sources that poll tables or a query for new rows. */
import { ConfigError, defineSource, type Config, type SourceConnector } from '@millrace/connect';
import { MILLRACE_VERSION, queryChangeOption } from '@millrace/connect/internal';
import { Calendar } from './calendar.js';
import { parseMapping } from './column-mappings.js';
import { checkedBy, connectionOptions, dialectOf, withDefaults, type ConnectionTable } from './connection.js';
import type { Dialect } from './dialect.js';
import { otherSourceOptions } from './other-options.js';
import { Poller } from './poller.js';
import { checkOffset } from './row-reader.js';
import { sourceOptions, type SourceOptions, type SourceSettings } from './source-options.js';
import { tableFilter } from './table-filter.js';

/** Makes the polling source of a database. @param name the value of `connector.class` */
export function defineSqlSource(name: string, dialect: Dialect): SourceConnector {
  return sourceOf(name, [dialect], false);
}

/** Makes a source with the class name, the records and the offsets of Confluent's. The URL selects the dialect. */
export function defineJdbcSource(dialects: readonly Dialect[]): SourceConnector {
  return sourceOf('io.confluent.connect.jdbc.JdbcSourceConnector', dialects, true);
}

function sourceOf(name: string, dialects: readonly Dialect[], isJdbc: boolean): SourceConnector {
  const compile = (pattern: string): unknown => tableFilter([pattern], []);
  return defineSource<ConnectionTable & typeof sourceOptions & typeof queryChangeOption>({
    name,
    version: MILLRACE_VERSION,
    options: {
      ...connectionOptions(dialects),
      ...withDefaults(sourceOptions, isJdbc ? { 'timestamp.granularity': 'connect_logical', 'date.calendar.system': 'LEGACY' } : {}),
      ...queryChangeOption,
      'table.include.list': checkedBy(sourceOptions['table.include.list'], compile),
      'table.exclude.list': checkedBy(sourceOptions['table.exclude.list'], compile),
      'incrementing.column.mapping': checkedBy(sourceOptions['incrementing.column.mapping'], parseMapping),
      'timestamp.columns.mapping': checkedBy(sourceOptions['timestamp.columns.mapping'], parseMapping),
      'db.timezone': checkedBy(sourceOptions['db.timezone'], (zone) => new Calendar(zone)),
    },
    unsupported: otherSourceOptions,
    check: (options) => void divide(options, 1),
    tasks: divide,
    read(context) {
      const dialect = dialectOf(dialects, context.options['connection.url']);
      return new Poller(dialect, settingsOf(context.options, context.config, dialect, isJdbc), context).read();
    },
    checkOffset(options, partition, offset) {
      if (offset === null) return;
      if (typeof (partition['table'] ?? partition['query']) !== 'string')
        throw new Error('Expected a partition such as {"table":"public.orders"} or {"query":"query"}');
      checkOffset(options.mode, offset);
    },
  });
}

function settingsOf(options: SourceOptions, config: Config, dialect: Dialect, isJdbc: boolean): SourceSettings {
  const usesOlderForm = options['numeric.precision.mapping'] && config['numeric.mapping'] === undefined;
  return {
    ...options,
    query: options.query || options['query.masked'],
    'numeric.mapping': usesOlderForm ? 'precision_only' : options['numeric.mapping'].toLowerCase(),
    isJdbc,
    allowsNullForInvalid: dialect.allowsNullForInvalid?.(options['connection.url']) === true,
  };
}

/** Needs no connection, so that a connector also starts while its database is away. */
function divide(options: SourceOptions, maxTasks: number): Config[] {
  const { mode, 'table.whitelist': tables } = options;
  const query = options.query || options['query.masked'];
  const problems = [
    mode.includes('timestamp') &&
      options['timestamp.column.name'].length + options['timestamp.columns.mapping'].length === 0 &&
      `mode=${mode} needs timestamp.column.name`,
    query !== '' && options['topic.prefix'] === '' && 'query needs topic.prefix, the name of its topic',
    query !== '' && tables.length > 0 && 'query cannot be combined with table.whitelist',
    options.query !== '' && options['query.masked'] !== '' && 'query cannot be combined with query.masked',
  ].filter((problem) => problem !== false);
  if (problems.length > 0) throw new ConfigError(problems.join('\n'));
  const count = Math.max(1, Math.min(maxTasks, tables.length));
  return Array.from({ length: count }, (_, task) => ({
    'table.whitelist': tables.filter((_table, index) => index % count === task).join(),
  }));
}
