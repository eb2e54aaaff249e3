/** Reads the properties files that flags name. */
// Only the parser: loading the tables of settings would delay --help.
import { configProviders } from '@millrace/config/config-providers';
import { backslashWarnings, propertiesRecord } from '@millrace/config/properties';
import type { ToolIo } from './io.js';
import { ToolError } from './tool.js';

/** The text of a properties file. It warns of values that are not what they look like. */
export function readPropertiesText(io: ToolIo, path: string): string {
  const text = io.readText(path, 'properties');
  for (const warning of backslashWarnings(text, path)) io.err(`Warning: ${warning}`);
  return text;
}

/** The settings of a properties file as they are written. */
export function readProperties(io: ToolIo, path: string): Record<string, string> {
  const text = readPropertiesText(io, path);
  try {
    return propertiesRecord(text);
  } catch (error) {
    throw new ToolError(`${path}, ${(error as Error).message}`);
  }
}

/** The settings of a properties file, with the values of its `config.providers`; none without a path. */
export function propertiesFile(io: ToolIo, path: string | undefined): Record<string, string> {
  const properties = path === undefined ? {} : readProperties(io, path);
  try {
    const replace = configProviders(properties, io, 'throw');
    return Object.fromEntries(Object.entries(properties).map(([name, text]) => [name, replace(text)]));
  } catch (error) {
    throw new ToolError(`${path}: ${(error as Error).message}`);
  }
}
