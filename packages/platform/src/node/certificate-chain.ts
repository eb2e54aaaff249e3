/** Reads the certificates of a listener without trusting them. */
import { isIP } from 'node:net';
import { connect, type TLSSocket } from 'node:tls';
import { addressText } from '@millrace/text/address';
import { type ConnectOptions, NetworkError, type PresentedCertificate } from '../network.js';
import type { Timers } from '../timers.js';
import { networkFailure } from './failures.js';
import { addressOptions } from './name-lookups.js';

export function certificateChain(timers: Timers, options: ConnectOptions & { timeoutMs: number }): Promise<PresentedCertificate[]> {
  const { host, port, tls, timeoutMs, serverName = host } = options;
  return new Promise((resolve, reject) => {
    const socket = connect({
      host,
      port,
      ...addressOptions(timeoutMs),
      ...(isIP(serverName) === 0 && { servername: serverName }),
      key: tls?.key,
      cert: tls?.cert,
      rejectUnauthorized: false,
    });
    // It runs until the socket closes, because a peer that never closes its side would keep the process alive.
    const late = timers.schedule(timeoutMs, () => {
      socket.destroy(new NetworkError('ETIMEDOUT', `no TLS handshake with ${addressText(options)} after ${timeoutMs} ms`));
    });
    socket.once('secureConnect', () => {
      resolve(chainOf(socket));
      socket.end().resume();
    });
    socket.on('error', (error: Error) => reject(networkFailure(error)));
    socket.once('close', () => {
      late.cancel();
      reject(new NetworkError('ECONNRESET', `${addressText(options)} closed the connection during the TLS handshake`));
    });
  });
}

function chainOf(socket: TLSSocket): PresentedCertificate[] {
  const chain = new Map<string, PresentedCertificate>();
  // A root is its own issuer.
  for (let one = socket.getPeerCertificate(true); one?.fingerprint256 && !chain.has(one.fingerprint256); one = one.issuerCertificate)
    chain.set(one.fingerprint256, {
      name: String(one.subject?.CN ?? one.serialNumber),
      fingerprint: one.fingerprint256,
      validFromMs: Date.parse(one.valid_from),
      validToMs: Date.parse(one.valid_to),
    });
  return [...chain.values()];
}
