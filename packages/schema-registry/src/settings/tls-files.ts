/** The keys and certificates of the registry, for its https listeners and for requests to other instances. */
import { readFileSync } from 'node:fs';
import { type SecureContextOptions } from 'node:tls';
import type { SchemaRegistrySettings } from '@millrace/config';
import { type HttpTls } from '@millrace/platform';

/** For a server. */
export interface TlsFiles extends SecureContextOptions {
  /** Whether clients are asked for a certificate. */
  readonly requestCert: boolean;
  /** Whether clients without a trusted certificate are refused. */
  readonly rejectUnauthorized: boolean;
}

export interface RegistryTls {
  /** Null without a key store. */
  readonly server: TlsFiles | null;
  /** For requests to the leader: this instance's certificate, and how to check the leader's. */
  readonly outgoing: HttpTls;
}

export type ClientAuthentication = 'NONE' | 'REQUESTED' | 'REQUIRED';

/** `ssl.client.auth` is the older setting. */
export function clientAuthentication(settings: SchemaRegistrySettings): ClientAuthentication {
  if (!settings.isGiven('ssl.client.authentication') && settings.boolean('ssl.client.auth')) return 'REQUIRED';
  return settings.string('ssl.client.authentication') as ClientAuthentication;
}

/** @throws KeyStoreError naming the setting and what is wrong with its file */
export async function registryTls(settings: SchemaRegistrySettings, nowMs: number): Promise<RegistryTls> {
  const stores = await readStores(settings, nowMs);
  const clients = clientAuthentication(settings);
  const checksNames = settings.string('ssl.endpoint.identification.algorithm') !== '';
  return {
    server: stores.key === undefined ? null : { ...stores, requestCert: clients !== 'NONE', rejectUnauthorized: clients === 'REQUIRED' },
    outgoing: { ...stores, verifiesHostName: checksNames },
  };
}

async function readStores(settings: SchemaRegistrySettings, nowMs: number): Promise<SecureContextOptions & HttpTls> {
  const isNeeded = ['ssl.keystore.location', 'ssl.truststore.location', 'ssl.enabled.protocols', 'ssl.cipher.suites'].some(
    settings.isGiven,
  );
  if (!isNeeded) return {};
  const { readTls } = await import('@millrace/key-stores');
  // The registry has settings of its own for the certificates of clients.
  const textOf = (name: string): string | null =>
    name !== 'ssl.client.auth' && settings.table.has(name) && settings.isGiven(name) ? settings.text(name) : null;
  const { clientCertificates: _clients, verifiesHostName: _names, ca, ...own } = readTls(textOf, readFileSync, nowMs);
  return { ...own, ...(ca !== undefined && { ca: [...ca], allowPartialTrustChain: true }) };
}
