/** Checks the `properties` blocks of docs/before-production.md against the tables from which brokers and workers read them. */
import { brokerTable, parseValue, propertiesRecord, type SettingsTable } from '@millrace/config';
import { distributedTable } from '@millrace/connect/internal';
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

const readers: Readonly<Record<string, Reader>> = {
  broker: readerOf(brokerTable),
  worker: readerOf(distributedTable),
};

/** For each setting of the page, the programs whose default it changes. */
export function changedDefaults(page: string): Record<string, string[]> {
  const settings = blocksOf(page).flatMap(({ language, code }) =>
    language === 'properties' ? Object.entries(propertiesRecord(code)) : [],
  );
  return Object.fromEntries(settings.map(([name, text]) => [name, Object.keys(readers).filter((key) => readers[key]!(name, text))]));
}
