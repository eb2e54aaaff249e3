/** The flag `--http-config`: a properties file of HTTP settings. */
import type { HttpOptions } from '@millrace/platform';
import { Option } from 'commander';
import { propertiesFile } from './command.js';
import type { ToolIo } from './io.js';
import { ToolError } from './tool.js';

export function httpConfigOption(services: string): Option {
  return new Option(
    '--http-config <file>',
    `ssl.*, proxy.host, proxy.port, http.connect.timeout.ms and http.read.timeout.ms for ${services}`,
  );
}

/** @throws ToolError that names the file */
export async function readHttpConfig(io: ToolIo, file: string): Promise<HttpOptions> {
  const { httpSettings, readPrefixedHttpSettings } = await import('@millrace/key-stores/http-settings');
  const { nodeClock, nodeFiles } = await import('@millrace/platform');
  const properties = propertiesFile(io, file);
  const unknown = Object.keys(properties).find((name) => !httpSettings.includes(name));
  if (unknown !== undefined) throw new ToolError(`${file}: unknown setting ${unknown}. Known settings: ${httpSettings.join(', ')}`);
  try {
    return readPrefixedHttpSettings('', (name) => properties[name], { files: nodeFiles(), clock: nodeClock() });
  } catch (error) {
    throw new ToolError(`${file}: ${(error as Error).message}`);
  }
}
