/** The TLS, proxy and timeouts with which the tools connect to a schema registry. */
import { nodeFiles, type HttpOptions } from '@millrace/platform';
import { readHttpConfig } from '../../cli/http-config.js';
import type { ToolIo } from '../../cli/io.js';
import { ToolError } from '../../cli/tool.js';

/** Paths of files. All but `httpConfig` are PEM. */
export interface HttpFlags {
  httpConfig?: string;
  ca?: string;
  cert?: string;
  key?: string;
}

type Properties = Readonly<Record<string, string>>;

/** Confluent's console tools take the HTTP settings with this prefix. */
const PREFIX = 'schema.registry.';

export function isHttpProperty(name: string): boolean {
  return ['ssl.', 'proxy.', 'http.'].some((start) => name.startsWith(PREFIX + start));
}

/** Flags and properties win over the environment. @throws ToolError that names the file */
export async function registryHttp(io: ToolIo, urls: string, flags: HttpFlags, properties: Properties = {}): Promise<HttpOptions> {
  const isSecure = /https:/i.test(urls);
  const hasPemFlags = (flags.ca ?? flags.cert ?? flags.key) !== undefined;
  if (hasPemFlags && !isSecure) throw new ToolError('Options --ca, --cert and --key need a registry URL with https.');
  const given = flags.httpConfig === undefined ? await ofProperties(io, properties, isSecure) : await readHttpConfig(io, flags.httpConfig);
  const { tls, ...others } = given;
  // The environment and a file of properties may be meant for another registry.
  if (!isSecure) return others;
  if (tls === undefined) return { ...others, ...(await ofPemFiles(io, flags)) };
  if (hasPemFlags) throw new ToolError(`${flags.httpConfig} has ssl.* settings, so --ca, --cert and --key cannot be used.`);
  return given;
}

async function ofProperties(io: ToolIo, properties: Properties, isSecure: boolean): Promise<HttpOptions> {
  if (!Object.keys(properties).some(isHttpProperty)) return {};
  const { readPrefixedHttpSettings } = await import('@millrace/key-stores/http-settings');
  const setting = (name: string): string | undefined => (isSecure || !name.startsWith(`${PREFIX}ssl.`) ? properties[name] : undefined);
  try {
    return readPrefixedHttpSettings(PREFIX, setting, { files: nodeFiles(), clock: { now: () => io.nowMs() } });
  } catch (error) {
    throw new ToolError((error as Error).message);
  }
}

async function ofPemFiles(io: ToolIo, flags: HttpFlags): Promise<Pick<HttpOptions, 'tls'>> {
  const paths = {
    'ssl.truststore.certificates': flags.ca ?? io.environment['SCHEMA_REGISTRY_CA'],
    'ssl.keystore.certificate.chain': flags.cert ?? io.environment['SCHEMA_REGISTRY_CERT'],
    'ssl.keystore.key': flags.key ?? io.environment['SCHEMA_REGISTRY_KEY'] ?? flags.cert ?? io.environment['SCHEMA_REGISTRY_CERT'],
  };
  if (!Object.values(paths).some(Boolean)) return {};
  if (paths['ssl.keystore.key'] && !paths['ssl.keystore.certificate.chain'])
    throw new ToolError('The key for the schema registry needs its certificate: give --cert, or set SCHEMA_REGISTRY_CERT.');
  const setting = (name: string): string | null => {
    if (name.endsWith('store.type')) return 'PEM';
    if (name === 'ssl.key.password') return io.environment['SCHEMA_REGISTRY_KEY_PASSWORD'] ?? null;
    const path = (paths as Readonly<Record<string, string | undefined>>)[name];
    return path ? io.readText(path) : null;
  };
  const { KeyStoreError } = await import('@millrace/key-stores');
  const { readHttpSettings } = await import('@millrace/key-stores/http-settings');
  try {
    return readHttpSettings(setting, (path) => nodeFiles().readAll(path), io.nowMs());
  } catch (error) {
    if (!(error instanceof KeyStoreError)) throw error;
    const named = Object.entries(paths).reduce((text, [name, path]) => (path ? text.replace(name, path) : text), error.message);
    throw new ToolError(`TLS for the schema registry: ${named}`);
  }
}
