/** The options of a client in the form that the sockets of Node.js and the connectors of undici take. */
import type { ConnectionOptions } from 'node:tls';
import type { HttpTls } from './http-client.js';

export function tlsOptions(options: HttpTls): ConnectionOptions {
  const { verifiesHostName = true, ca, cert, key, pfx, passphrase, minVersion, maxVersion, ciphers } = options;
  const given = Object.entries({ ca, cert, key, pfx, passphrase, minVersion, maxVersion, ciphers });
  return {
    ...Object.fromEntries(given.filter(([, value]) => value !== undefined)),
    // As for brokers, a trusted certificate needs no trusted issuer.
    ...(ca !== undefined && { allowPartialTrustChain: true }),
    ...(!verifiesHostName && { checkServerIdentity: () => undefined }),
  };
}

/** undici takes whole numbers, and 0 for no limit. */
export function timeoutOption(timeoutMs: number = Infinity): number {
  return timeoutMs === Infinity ? 0 : Math.ceil(timeoutMs);
}
