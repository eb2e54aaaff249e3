/** The HTTP settings that need no file. `readHttpSettings` of `@millrace/key-stores` adds TLS to them. */
import { addressText } from '@millrace/text/address';

/** Every runtime has it, but this package is compiled without the types of any. */
declare const URL: { canParse(text: string): boolean };

export interface ProxyAndTimeouts {
  readonly proxy?: string;
  readonly connectTimeoutMs?: number;
  readonly readTimeoutMs?: number;
}

/** `setting` returns null for what is not given. @throws Error naming the setting */
export function readProxyAndTimeouts(setting: (name: string) => string | null): ProxyAndTimeouts {
  const proxy = proxyOf(setting);
  const connectTimeoutMs = timeoutOf(setting, 'http.connect.timeout.ms');
  const readTimeoutMs = timeoutOf(setting, 'http.read.timeout.ms');
  return {
    ...(proxy !== null && { proxy }),
    ...(connectTimeoutMs !== null && { connectTimeoutMs }),
    ...(readTimeoutMs !== null && { readTimeoutMs }),
  };
}

function proxyOf(setting: (name: string) => string | null): string | null {
  const host = setting('proxy.host')?.trim() ?? '';
  // Confluent's default is -1.
  const port = setting('proxy.port')?.trim() === '-1' ? null : numberOf(setting, 'proxy.port', 65_535);
  if (host === '' && port === null) return null;
  if (host === '' || port === null) throw new Error('a proxy needs both proxy.host and proxy.port');
  const url = `http://${addressText({ host, port })}`;
  if (/[/@?#]/.test(host) || !URL.canParse(url)) throw new Error('proxy.host: expected a host name or an IP address');
  return url;
}

/** As in Java, 0 turns the timeout off. The limit for the whole request remains. */
function timeoutOf(setting: (name: string) => string | null, name: string): number | null {
  return setting(name)?.trim() === '0' ? null : numberOf(setting, name, 2 ** 31 - 1);
}

function numberOf(setting: (name: string) => string | null, name: string, max: number): number | null {
  const text = setting(name)?.trim() ?? '';
  if (text === '') return null;
  if (!/^[1-9]\d*$/.test(text) || Number(text) > max) throw new Error(`${name}=${text}: expected a whole number from 1 to ${max}`);
  return Number(text);
}
