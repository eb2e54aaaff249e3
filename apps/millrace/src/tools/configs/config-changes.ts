/** The changes of `--add-config`, `--add-config-file` and `--delete-config`. */
import { readProperties } from '../../cli/command.js';
import type { ToolIo } from '../../cli/io.js';
import { ToolError } from '../../cli/tool.js';

export interface ConfigChange {
  name: string;
  /** Null deletes the setting. */
  value: string | null;
}

export interface ChangeFlags {
  addConfig?: string;
  addConfigFile?: string;
  deleteConfig?: string;
}

export function changesOf(flags: ChangeFlags, io: ToolIo): ConfigChange[] {
  const added = flags.addConfigFile === undefined ? parseAddConfig(flags.addConfig ?? '') : readProperties(io, flags.addConfigFile);
  const deleted = (flags.deleteConfig ?? '')
    .split(',')
    .map((name) => name.trim())
    .filter((name) => name !== '');
  if (flags.deleteConfig !== undefined && deleted.length === 0)
    throw new ToolError('--delete-config: expected the names of settings, separated by commas');
  const both = deleted.filter((name) => name in added);
  if (both.length > 0) throw new ToolError(`Invalid config(s): ${both.join(',')} are both added and deleted`);
  return [...Object.entries(added).map(([name, value]) => ({ name, value })), ...deleted.map((name) => ({ name, value: null }))];
}

/** Parses `k=v,k2=[a,b]`. Commas inside brackets belong to the value. */
export function parseAddConfig(text: string): Record<string, string> {
  const record: Record<string, string> = {};
  for (const pair of splitOutsideBrackets(text)) {
    const split = pair.indexOf('=');
    if (split <= 0)
      throw new ToolError('requirement failed: Invalid entity config: all configs to be added must be in the format "key=val".');
    record[pair.slice(0, split).trim()] = pair
      .slice(split + 1)
      .trim()
      .replaceAll(/[[\]]/g, '');
  }
  return record;
}

function splitOutsideBrackets(text: string): string[] {
  const parts: string[] = [];
  let depth = 0;
  let begin = 0;
  for (let at = 0; at <= text.length; at++) {
    const character = text.charAt(at);
    if (character === '[') depth++;
    if (character === ']') depth--;
    if (at < text.length && (character !== ',' || depth > 0)) continue;
    parts.push(text.slice(begin, at));
    begin = at + 1;
  }
  return parts.filter((part) => part.trim() !== '');
}
