/** Loads the connectors and converters of `plugin.path`. */
import { isAbsolute, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Platform } from '@millrace/platform';
import type { Connector } from './connector.js';
import type { ConverterPlugin } from './converters/converter.js';

/** Modules export connectors and converters under any name, one by one or as lists. */
export async function loadPlugins(
  modules: readonly string[],
  { logger }: Platform,
): Promise<{ connectors: Connector[]; converters: ConverterPlugin[] }> {
  const loaded: unknown[] = [];
  for (const name of modules) {
    try {
      // A path, or the name of a package that is installed beside the program.
      const isPath = name.startsWith('.') || isAbsolute(name);
      const module = (await import(isPath ? pathToFileURL(resolve(name)).href : name)) as Record<string, unknown>;
      loaded.push(...Object.values(module).flat());
    } catch (error) {
      // Files for Apache's workers name directories with Java archives here.
      logger.warn('cannot load connectors', { 'plugin.path': name, error: (error as Error).message });
    }
  }
  return { connectors: loaded.filter(isConnector), converters: loaded.filter(isConverter) };
}

function isConnector(value: unknown): value is Connector {
  return (
    typeof value === 'object' &&
    value !== null &&
    'kind' in value &&
    (value.kind === 'source' || value.kind === 'sink') &&
    'options' in value
  );
}

function isConverter(value: unknown): value is ConverterPlugin {
  return typeof value === 'object' && value !== null && 'isForRecords' in value && 'create' in value;
}
