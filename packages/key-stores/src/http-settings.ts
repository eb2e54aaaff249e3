/** The settings for TLS, proxy and timeouts that each HTTP client of a server, connector or tool takes, with Confluent's names. */
import { readProxyAndTimeouts, type ProxyAndTimeouts } from '@millrace/config/proxy-and-timeouts';
import { KeyStoreError } from './key-store.js';
import { readTls, tlsSettings, type ReadFile, type Tls } from './read-tls.js';

/** They are `HttpOptions` of `@millrace/platform`. */
export interface HttpSettings extends ProxyAndTimeouts {
  readonly tls?: Omit<Tls, 'clientCertificates'>;
}

const tlsNames: readonly string[] = tlsSettings.filter((name) => name !== 'ssl.client.auth');

export const httpSettings: readonly string[] = [...tlsNames, 'proxy.host', 'proxy.port', 'http.connect.timeout.ms', 'http.read.timeout.ms'];

/**
 * Reads the stores now, so that a wrong path or password fails at once. `setting` returns null for what is not given.
 * @throws KeyStoreError naming the setting
 */
export function readHttpSettings(setting: (name: string) => string | null, readFile: ReadFile, nowMs: number): HttpSettings {
  return {
    ...proxyAndTimeoutsOf(setting),
    ...(tlsNames.some((name) => changesTls(name, setting(name))) && { tls: tlsOf(setting, readFile, nowMs) }),
  };
}

/** For settings that share a file with others, such as `confluent.proxy.host`. `setting` gets the whole name. @throws KeyStoreError */
export function readPrefixedHttpSettings(
  prefix: string,
  setting: (name: string) => string | null | undefined,
  { files, clock }: { readonly files: { readAll: ReadFile }; readonly clock: { now(): number } },
): HttpSettings {
  try {
    return readHttpSettings(
      (name) => setting(prefix + name) ?? null,
      (path) => files.readAll(path),
      clock.now(),
    );
  } catch (error) {
    if (!(error instanceof KeyStoreError)) throw error;
    throw new KeyStoreError(error.message.replaceAll(/(?<=^| )(?=(?:ssl|proxy|http)\.[a-z])/g, prefix));
  }
}

/** Configurations often spell out the defaults, and a client without TLS options uses the runtime's `fetch`. */
export function changesTls(name: string, value: string | null): boolean {
  if (value === null || !tlsNames.includes(name)) return false;
  return name === 'ssl.endpoint.identification.algorithm' ? value.trim().toLowerCase() !== 'https' : value.trim() !== '';
}

function tlsOf(setting: (name: string) => string | null, readFile: ReadFile, nowMs: number): NonNullable<HttpSettings['tls']> {
  const { clientCertificates: _ofServers, ...tls } = readTls(
    (name) => (name === 'ssl.client.auth' ? null : setting(name)),
    readFile,
    nowMs,
  );
  return tls;
}

function proxyAndTimeoutsOf(setting: (name: string) => string | null): ProxyAndTimeouts {
  try {
    return readProxyAndTimeouts(setting);
  } catch (error) {
    throw new KeyStoreError((error as Error).message, { cause: error });
  }
}
