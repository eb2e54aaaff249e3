/** Writes the source of the types that `TypedSettings` takes, for `npm run generate`. */
import type { SettingsTable, SettingType } from './setting.js';

const typesByValue: Record<string, readonly SettingType[]> = {
  boolean: ['BOOLEAN'],
  number: ['INT', 'SHORT', 'LONG', 'DOUBLE'],
  string: ['STRING', 'CLASS', 'PASSWORD'],
  list: ['LIST'],
};

/** The compiler cannot take the names from the tables itself: exported rows need a written type, and some rows are computed. */
export function settingNames(tables: Readonly<Record<string, SettingsTable>>): string {
  const interfaces = Object.entries(tables).map(([title, table]) => {
    const members = Object.entries(typesByValue).map(([value, types]) => {
      const names = [...table.values()].flatMap(({ name, type }) => (types.includes(type) ? [`\n    | '${name}'`] : []));
      return `  ${value}:${names.toSorted().join('') || ' never'};\n`;
    });
    return `export interface ${title}Names {\n${members.join('')}}\n`;
  });
  return ['// Generated from the tables of settings by `npm run generate`. Do not edit.\n', ...interfaces].join('\n');
}
