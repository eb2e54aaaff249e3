/** Where the REST API listens, and its certificates (KIP-208). */
import type { SecureContextOptions, TlsOptions } from 'node:tls';
import type { Platform, Tls } from '@millrace/platform';
import { addressText, httpListenerOf } from '@millrace/text/address';
import { ConfigError } from '../errors.js';
import { configWithPrefix, type Config } from '../options/option.js';

export interface Listener {
  readonly scheme: string;
  readonly host: string;
  readonly port: number;
}

export const ALL_ADDRESSES = '0.0.0.0';

/** @throws ConfigError */
export function parseListener(setting: string, text: string): Listener {
  const listener = httpListenerOf(text);
  if (listener === null) throw new ConfigError(`${setting}=${text}: expected http://host:port or https://host:port`);
  return listener;
}

/** The listener that other workers use. As in Kafka, the default is HTTP if there is one. @throws ConfigError */
export function advertisedListener(listeners: readonly Listener[], scheme: string | null): Listener {
  if (listeners.length === 0) throw new ConfigError('listeners=: expected at least one http://host:port or https://host:port');
  const found = listeners.find((one) => one.scheme === (scheme?.toLowerCase() ?? 'http')) ?? (scheme === null ? listeners[0] : undefined);
  if (found === undefined) throw new ConfigError(`rest.advertised.listener=${scheme}: expected the protocol of one of the listeners`);
  return found;
}

export function urlOf({ scheme, host, port }: Listener): string {
  return `${scheme}://${addressText({ host, port })}`;
}

/** Reads `<setting>.https.ssl.*`, or `ssl.*` if there is none of these. @throws ConfigError */
export async function readRestTls(setting: string, config: Config, { files, clock }: Platform): Promise<Tls> {
  const own = configWithPrefix(config, `${setting}.https.`);
  const given = Object.keys(own).length > 0 ? own : config;
  const { readTls } = await import('@millrace/key-stores');
  try {
    return readTls(
      (name) => given[name] ?? null,
      (path) => files.readAll(path),
      clock.now(),
    );
  } catch (error) {
    throw new ConfigError(`HTTPS of ${setting}: ${(error as Error).message}`, { cause: error });
  }
}

/** @throws ConfigError without a key, or if any public certificate would admit a client */
export function serverOptionsOf(setting: string, tls: Tls): TlsOptions {
  const { key, ca, clientCertificates } = tls;
  const isRequired = clientCertificates === 'required';
  if (key === undefined) throw new ConfigError(`HTTPS needs a key: set ${setting}.https.ssl.keystore.location`);
  if (isRequired && ca === undefined) throw new ConfigError(`ssl.client.auth=required needs ${setting}.https.ssl.truststore.location`);
  return { ...contextOptionsOf(tls), requestCert: clientCertificates !== 'none', rejectUnauthorized: isRequired };
}

function contextOptionsOf({ ca, ...tls }: Tls): SecureContextOptions {
  return ca === undefined ? tls : { ...tls, ca: [...ca], allowPartialTrustChain: true };
}
