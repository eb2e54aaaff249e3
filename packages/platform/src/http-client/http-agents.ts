/**
 * TLS, the proxy and the connect timeout as agents of node:http, for libraries that send their own requests. They ignore the environment's
 * proxy, as the libraries' own agents do.
 */
import http from 'node:http';
import https from 'node:https';
import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { addressText } from '@millrace/text/address';
import { NetworkError } from '../network.js';
import { addressOptions } from '../node/name-lookups.js';
import { nodeTimers } from '../node/node-timers.js';
import type { HttpOptions } from './http-client.js';
import { proxyRefusal, requestFailure } from './http-failures.js';
import { loadUndici } from './load-undici.js';
import { credentialsOf, proxyUrl } from './proxies.js';
import { timeoutOption, tlsOptions } from './socket-options.js';

export interface HttpAgents {
  readonly httpAgent: http.Agent;
  readonly httpsAgent: https.Agent;
}

/** The default of the AWS SDK. */
const MAX_SOCKETS = 50;
/** A library cannot abort a tunnel that it has not got yet. */
const TUNNEL_TIMEOUT_MS = 30_000;

/** Returns null if the library's own agents will do. */
export function httpAgents(options: HttpOptions): HttpAgents | null {
  const { tls, proxy = false, connectTimeoutMs } = options;
  if (tls === undefined && proxy === false && connectTimeoutMs === undefined) return null;
  const httpAgent = new http.Agent({ keepAlive: true, maxSockets: MAX_SOCKETS });
  const httpsAgent = new https.Agent({ keepAlive: true, maxSockets: MAX_SOCKETS, ...tlsOptions(tls ?? {}) });
  if (proxy !== false) {
    const via = proxyUrl('proxy', proxy);
    connectThrough(httpAgent, via, options);
    connectThrough(httpsAgent, via, options);
  } else if (connectTimeoutMs !== undefined) {
    limitConnecting(httpAgent, connectTimeoutMs);
    limitConnecting(httpsAgent, connectTimeoutMs);
  }
  return { httpAgent, httpsAgent };
}

function limitConnecting(agent: http.Agent, timeoutMs: number): void {
  const open = agent.createConnection.bind(agent);
  agent.createConnection = (options) => {
    const socket = open(options) as Socket;
    const giveUp = (): void => {
      socket.destroy(new NetworkError('ETIMEDOUT', `no connection within ${timeoutMs} ms`));
    };
    const timer = nodeTimers().schedule(timeoutMs, giveUp, { keepAlive: false });
    socket.once('connect', () => timer.cancel());
    socket.once('close', () => timer.cancel());
    return socket;
  };
}

function connectThrough(agent: http.Agent, proxy: URL, options: HttpOptions): void {
  const open = agent.createConnection.bind(agent);
  agent.createConnection = (target, done) => {
    tunnel(proxy, addressText({ host: target.host!, port: Number(target.port) }), options)
      // The agent's own function starts TLS on the socket that it is given.
      .then((socket) => (agent instanceof https.Agent ? open({ ...target, socket } as https.RequestOptions)! : socket))
      .then(
        (socket) => done!(null, socket),
        (error: Error) => done!(error, undefined as never),
      );
    return undefined;
  };
}

async function tunnel(proxy: URL, address: string, options: HttpOptions): Promise<Duplex> {
  const { connectTimeoutMs = TUNNEL_TIMEOUT_MS, readTimeoutMs = TUNNEL_TIMEOUT_MS } = options;
  const { Client } = await loadUndici();
  const url = new URL(`tcp://${address}`);
  const connect = { ...addressOptions(), timeout: timeoutOption(connectTimeoutMs) };
  const client = new Client(proxy.origin, { connect, headersTimeout: timeoutOption(readTimeoutMs) });
  const { statusCode, socket } = await client
    .connect({ path: address, headers: { host: address, ...credentialsOf(proxy) } })
    .catch((error: Error) => Promise.reject(requestFailure(error, { connectTimeoutMs, readTimeoutMs }, { url, proxy })))
    .finally(() => void client.destroy());
  // An error can come before the next owner of the socket listens. That owner then sees it close.
  socket.on('error', () => {});
  if (statusCode === 200) return socket;
  socket.destroy();
  throw proxyRefusal(proxy, url, statusCode);
}
