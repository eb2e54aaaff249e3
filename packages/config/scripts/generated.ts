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
} from '../src/index.ts';
import { settingNames } from '../src/setting-names-source.ts';

const pathOf = (relative: string): string => fileURLToPath(new URL(relative, import.meta.url));

export const generatedFiles = (): Map<string, string> =>
  new Map([
    [pathOf('../../../docs/configuration.md'), configurationPage()],
    [pathOf('../src/generated/setting-names.ts'), settingNames(tables)],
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
