/** The sinks with the options of Confluent's JDBC connector. */
import { ConfigError, defineSink, type OptionProblem, type SinkConnector } from '@millrace/connect';
import { isAuto, MILLRACE_VERSION } from '@millrace/connect/internal';
import { Calendar } from './calendar.js';
import { checkedBy, connectionOptions, dialectOf, withDefaults } from './connection.js';
import type { Dialect } from './dialect.js';
import { otherSinkOptions } from './other-options.js';
import { settingsOf, sinkOptions, type SinkSettings } from './sink-options.js';
import { Writer } from './writer.js';

const confluentDefaults = {
  'insert.mode': 'insert',
  'pk.mode': 'none',
  'delete.enabled': false,
  'auto.create': false,
  'auto.evolve': false,
  'string.output.value.column.name': 'record_value',
  'date.timezone': 'DB_TIMEZONE',
  'date.calendar.system': 'LEGACY',
};

/** Makes the sink of a database. @param name the value of `connector.class` */
export function defineSqlSink(name: string, dialect: Dialect): SinkConnector {
  return sinkOf(name, [dialect], 'millrace');
}

/** Makes a sink with the class name and the defaults of Confluent's. The URL selects the dialect. */
export function defineJdbcSink(dialects: readonly Dialect[]): SinkConnector {
  return sinkOf('io.confluent.connect.jdbc.JdbcSinkConnector', dialects, 'confluent');
}

function sinkOf(name: string, dialects: readonly Dialect[], flavor: 'millrace' | 'confluent'): SinkConnector {
  return defineSink({
    name,
    version: MILLRACE_VERSION,
    options: withDefaults(
      {
        ...connectionOptions(dialects),
        ...sinkOptions,
        'db.timezone': checkedBy(sinkOptions['db.timezone'], (zone) => new Calendar(zone)),
      },
      flavor === 'confluent' ? confluentDefaults : {},
    ),
    unsupported: otherSinkOptions,
    check: (options) => keyProblems(settingsOf(options, flavor)),
    open(context) {
      const deletesByValue = context.options['delete.enabled'] && !isAuto(context.config['delete.enabled']);
      const settings = { ...settingsOf(context.options, flavor), deletesByValue };
      const [problem] = keyProblems(settings);
      if (problem !== undefined) throw new ConfigError(problem.message);
      return new Writer(dialectOf(dialects, settings['connection.url']), settings, context);
    },
  });
}

export function keyProblems(settings: SinkSettings): OptionProblem[] {
  const { 'pk.mode': mode, 'pk.fields': fields, 'insert.mode': insert, flavor } = settings;
  const { keyMode, keyFields } = settings.terms;
  const canDelete = flavor === 'millrace' || mode === 'record_key' || (flavor === 'debezium' && mode.startsWith('record_'));
  const malformed = settings['keyless.pk.fields'].find((entry) => !/^[^:]+:[^+]+(?:\+[^+]+)*$/.test(entry));
  if (malformed !== undefined)
    return [{ name: 'keyless.pk.fields', message: `keyless.pk.fields: expected topic:field+field, but found ${malformed}` }];
  return [
    mode === 'none' &&
      insert !== 'insert' &&
      `insert.mode=${insert} needs a key, but ${keyMode}=none. Set insert.mode=insert, or another ${keyMode}`,
    mode === 'kafka' &&
      fields.length !== 0 &&
      fields.length !== 3 &&
      `${keyFields}=${fields.join()} with ${keyMode}=kafka: expected three names, for topic, partition and offset`,
    settings['delete.enabled'] && !canDelete && `delete.enabled=true needs ${keyMode}=record_key`,
  ].flatMap((message) => (message === false ? [] : [{ name: keyMode, message }]));
}
