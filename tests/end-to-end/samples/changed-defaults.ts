/** Checks the `properties` blocks of docs/before-production.md against the tables from which brokers, workers and connectors read them. */
import { brokerTable, parseValue, propertiesRecord, type SettingsTable } from '@millrace/config';
import { distributedTable } from '@millrace/connect/internal';
// @boundaries-ignore The program exports nothing.
import { builtInConnectors } from '../../../apps/millrace-connect/src/built-in.js';
// @boundaries-ignore The check of one option is not a part of Connect's interface.
import { checkOption } from '../../../packages/connect/src/options/option.js';
import { blocksOf } from './page-samples.js';

/** Whether a program knows the setting, accepts the value, and has another default. */
type Reader = (name: string, text: string) => boolean;

function readerOf(table: SettingsTable): Reader {
  return (name, text) => {
    const setting = table.get(name);
    if (setting === undefined) return false;
    const given = parseValue(setting, text);
    const usual = parseValue(setting, setting.default);
    return given.ok && usual.ok && given.parsed.value !== usual.parsed.value;
  };
}

function connector(className: string): Reader {
  const { options } = builtInConnectors.find(({ name }) => name.endsWith(`.${className}`))!;
  return (name, text) => {
    const row = options[name];
    if (row === undefined) return false;
    const given = checkOption(name, row, text);
    return given.errors.length === 0 && given.value !== checkOption(name, row, undefined).value;
  };
}

const readers: Readonly<Record<string, Reader>> = {
  broker: readerOf(brokerTable),
  worker: readerOf(distributedTable),
  'SQL source': connector('SqliteSourceConnector'),
  'SQL sink': connector('SqliteSinkConnector'),
  "Confluent's sink": connector('connect.jdbc.JdbcSinkConnector'),
  "Debezium's sink": connector('connector.jdbc.JdbcSinkConnector'),
  "Debezium's PostgreSQL": connector('PostgresConnector'),
  MySQL: connector('MySqlConnector'),
};

/** For each setting of the page, the programs whose default it changes. */
export function changedDefaults(page: string): Record<string, string[]> {
  const settings = blocksOf(page).flatMap(({ language, code }) =>
    language === 'properties' ? Object.entries(propertiesRecord(code)) : [],
  );
  return Object.fromEntries(settings.map(([name, text]) => [name, Object.keys(readers).filter((key) => readers[key]!(name, text))]));
}
