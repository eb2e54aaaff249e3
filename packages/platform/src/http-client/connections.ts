/**
 * Opens the connection of an HTTP request, directly or through a tunnel. The connectors of undici cannot do that for us: a request cannot
 * abort them, and the libraries for S3 and Elasticsearch need a plain socket.
 */
import { once } from 'node:events';
import net, { type Socket } from 'node:net';
import tls, { type ConnectionOptions } from 'node:tls';
import { NetworkError } from '../network.js';
import { addressOptions } from '../node/name-lookups.js';
import type { HttpTls } from './http-client.js';
import { httpFailure } from './http-failures.js';
import { loadUndici } from './load-undici.js';
import { hostOf, portOf } from './proxies.js';
import type { RequestWaits } from './request-timeouts.js';

export interface Route {
  readonly url: URL;
  readonly secure: ConnectionOptions;
  readonly proxy: URL | null;
}

/** @throws NetworkError */
export async function openConnection({ url, secure, proxy }: Route, waits: RequestWaits): Promise<Socket> {
  const socket = proxy === null ? await connect(url, waits) : await tunnel(proxy, url, waits);
  if (url.protocol === 'http:') return socket;
  const host = hostOf(url);
  // TLS does not allow an address as the server name.
  const servername = net.isIP(host) === 0 ? host : '';
  try {
    return await whenReady(tls.connect({ ...secure, socket, host, servername }), 'secureConnect', waits);
  } catch (error) {
    socket.destroy();
    throw httpFailure(error as Error);
  }
}

/** The CA and the certificate of a client are for its server, and not for the proxy. @throws NetworkError */
export async function connectToProxy(proxy: URL, waits: RequestWaits): Promise<Socket> {
  try {
    return await openConnection({ url: proxy, secure: {}, proxy: null }, waits);
  } catch (error) {
    throw proxyFailure(proxy, error as Error);
  }
}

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

export function credentialsOf({ username, password }: URL): Record<string, string> {
  if (username === '' && password === '') return {};
  const pair = `${decodeURIComponent(username)}:${decodeURIComponent(password)}`;
  return { 'proxy-authorization': `Basic ${Buffer.from(pair).toString('base64')}` };
}

export function proxyRefusal(proxy: URL, url: URL, status: number): NetworkError {
  return new NetworkError('ECONNREFUSED', `proxy ${proxy.host} refused the connection to ${url.host} with status ${status}`);
}

function connect(url: URL, waits: RequestWaits): Promise<Socket> {
  waits.signal.throwIfAborted();
  waits.awaitConnection();
  const socket = net.connect({ host: hostOf(url), port: portOf(url), noDelay: true, keepAlive: true, ...addressOptions() });
  return whenReady(socket, 'connect', waits);
}

async function whenReady(socket: Socket, event: string, waits: RequestWaits): Promise<Socket> {
  const { signal } = waits;
  // An error can come before the next owner of the socket listens. That owner then sees it close.
  // A TLS alert leaves the socket open, and undici would report the end that follows it instead.
  socket.on('error', () => socket.destroy());
  try {
    await once(socket, event, { signal });
  } catch (error) {
    socket.destroy();
    throw httpFailure((signal.aborted ? signal.reason : error) as Error);
  }
  waits.awaitResponse();
  return socket;
}

async function tunnel(proxy: URL, url: URL, waits: RequestWaits): Promise<Socket> {
  const { Client } = await loadUndici();
  const path = `${url.hostname}:${portOf(url)}`;
  const headers = { host: path, ...credentialsOf(proxy) };
  const socket = await connectToProxy(proxy, waits);
  const client = new Client(proxy.origin, { headersTimeout: 0, connect: (_options, done) => queueMicrotask(() => done(null, socket)) });
  let status: number;
  try {
    status = (await client.connect({ path, headers, signal: waits.signal })).statusCode;
  } catch (error) {
    socket.destroy();
    throw proxyFailure(proxy, error as Error);
  } finally {
    void client.destroy();
  }
  if (status === 200) return socket;
  socket.destroy();
  throw proxyRefusal(proxy, url, status);
}

function proxyFailure(proxy: URL, error: Error): NetworkError {
  const { code, message } = httpFailure(error);
  return new NetworkError(code, `proxy ${proxy.host}: ${message}`, error);
}
