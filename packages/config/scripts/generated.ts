import { fileURLToPath } from 'node:url';
import {
  adminTable,
  brokerTable,
  configurationPage,
  consumerTable,
  groupTable,
  producerTable,
  schemaRegistryTable,
  topicTable,
  type SettingsTable,
  type SettingType,
} from '../src/index.ts';

const pathOf = (relative: string): string => fileURLToPath(new URL(relative, import.meta.url));

export const generatedFiles = (): Map<string, string> =>
  new Map([
    [pathOf('../../../docs/configuration.md'), configurationPage()],
    [pathOf('../src/generated/setting-names.ts'), settingNames()],
  ]);

const tables: Record<string, SettingsTable> = {
  Broker: brokerTable,
  Topic: topicTable,
  Group: groupTable,
  Client: new Map([...adminTable].filter(([name]) => producerTable.has(name) && consumerTable.has(name))),
  Producer: producerTable,
  Consumer: consumerTable,
  Admin: adminTable,
  SchemaRegistry: schemaRegistryTable,
};

const typesByValue: Record<string, readonly SettingType[]> = {
  boolean: ['BOOLEAN'],
  number: ['INT', 'SHORT', 'LONG', 'DOUBLE'],
  string: ['STRING', 'CLASS', 'PASSWORD'],
  list: ['LIST'],
};

/** The compiler cannot take the names from the tables itself: exported rows need a written type, and some rows are computed. */
function settingNames(): string {
  const interfaces = Object.entries(tables).map(([title, table]) => {
    const members = Object.entries(typesByValue).map(([value, types]) => {
      const names = [...table.values()].flatMap(({ name, type }) => (types.includes(type) ? [`\n    | '${name}'`] : []));
      return `  ${value}:${names.toSorted().join('') || ' never'};\n`;
    });
    return `export interface ${title}Names {\n${members.join('')}}\n`;
  });
  return ['// Generated from src/tables by `npm run generate`. Do not edit.\n', ...interfaces].join('\n');
}
