/** The CA and the client certificate with which the tools connect to a schema registry. */
import { nodeFiles } from '@millrace/platform';
import type { SchemaRegistryOptions } from '@millrace/serde/registry';
import type { ToolIo } from '../../cli/io.js';
import { ToolError } from '../../cli/tool.js';

/** Paths of PEM files. */
export interface TlsFlags {
  ca?: string;
  cert?: string;
  key?: string;
}

/** Confluent's console tools take Kafka's `ssl.*` settings with this prefix. */
export const TLS_PREFIX = 'schema.registry.ssl.';

/** Flags and properties win over the environment. @throws ToolError that names the file */
export async function registryTls(
  io: ToolIo,
  urls: string,
  flags: TlsFlags,
  properties: Readonly<Record<string, string>> = {},
): Promise<Pick<SchemaRegistryOptions, 'tls'>> {
  const hasProperties = Object.keys(properties).some((name) => name.startsWith(TLS_PREFIX));
  const paths = {
    'ssl.truststore.certificates': flags.ca ?? io.environment['SCHEMA_REGISTRY_CA'],
    'ssl.keystore.certificate.chain': flags.cert ?? io.environment['SCHEMA_REGISTRY_CERT'],
    'ssl.keystore.key': flags.key ?? io.environment['SCHEMA_REGISTRY_KEY'] ?? flags.cert ?? io.environment['SCHEMA_REGISTRY_CERT'],
  };
  if (!hasProperties && !Object.values(paths).some(Boolean)) return {};
  if (!/https:/i.test(urls)) {
    // The environment and a file of properties may be meant for another registry, but a flag is meant for this one.
    if ((flags.ca ?? flags.cert ?? flags.key) === undefined) return {};
    throw new ToolError('Options --ca, --cert and --key need a registry URL with https.');
  }
  if (!hasProperties && paths['ssl.keystore.key'] && !paths['ssl.keystore.certificate.chain'])
    throw new ToolError('The key for the schema registry needs its certificate: give --cert, or set SCHEMA_REGISTRY_CERT.');
  const setting = (name: string): string | null => {
    if (hasProperties) return properties[`schema.registry.${name}`] ?? null;
    if (name.endsWith('store.type')) return 'PEM';
    if (name === 'ssl.key.password') return io.environment['SCHEMA_REGISTRY_KEY_PASSWORD'] ?? null;
    const path = (paths as Readonly<Record<string, string | undefined>>)[name];
    return path ? io.readText(path) : null;
  };
  const { KeyStoreError, readTls } = await import('@millrace/key-stores');
  try {
    const { clientCertificates: _, ...tls } = readTls(setting, (path) => nodeFiles().readAll(path), io.nowMs());
    return { tls };
  } catch (error) {
    if (!(error instanceof KeyStoreError)) throw error;
    const named = Object.entries(paths).reduce(
      (text, [name, path]) => (path && !hasProperties ? text.replace(name, path) : text),
      error.message,
    );
    throw new ToolError(`TLS for the schema registry: ${named}`);
  }
}
