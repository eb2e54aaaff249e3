/** Prints a table of settings as Markdown. */
import { allowedByCheck } from './check.js';
import type { Setting } from './setting.js';

/** @param effectOf adds a column that shows whether a setting works, and the settings that Kafka hides */
export function settingsMarkdown(settings: readonly Setting[], effectOf?: (name: string) => string): string {
  const shown = settings.filter((setting) => effectOf !== undefined || setting.internal !== true);
  const columns = [
    'setting',
    'type',
    'default',
    'allowed',
    ...(shown.some((setting) => setting.update) ? ['update'] : []),
    ...(effectOf ? ['effect'] : []),
    'meaning',
  ];
  const lines = shown.map((setting) => cells(setting, columns, effectOf).map(escapeCell).join(' | '));
  return [columns.join(' | '), columns.map(() => '---').join(' | '), ...lines].map((line) => `| ${line} |`).join('\n');
}

function cells(setting: Setting, columns: readonly string[], effectOf: ((name: string) => string) | undefined): string[] {
  return columns.map((column) => {
    switch (column) {
      case 'setting':
        return `\`${setting.name}\``;
      case 'type':
        return setting.type.toLowerCase();
      case 'default':
        return defaultInWords(setting);
      case 'allowed':
        return (setting.check === undefined ? null : allowedByCheck(setting.check)) ?? '';
      case 'update':
        return setting.update ?? '';
      case 'effect':
        return effectOf?.(setting.name) ?? '';
      default:
        return setting.internal === true ? `Internal. ${setting.doc}` : setting.doc;
    }
  });
}

function defaultInWords(setting: Setting): string {
  if (setting.required === true) return 'required';
  if (setting.default === null) return '';
  return setting.default === '' ? 'empty' : `\`${setting.default.replaceAll(',', ', ')}\``;
}

function escapeCell(text: string): string {
  return text.replaceAll('|', '\\|');
}
