/**
 * TLS, the proxy and the connect timeout as agents of node:http, for libraries that send their own requests. They ignore the environment's
 * proxy, as the libraries' own agents do.
 */
import http from 'node:http';
import https from 'node:https';
import type { Socket } from 'node:net';
import { addressText } from '@millrace/text/address';
import { NetworkError } from '../network.js';
import { nodeTimers } from '../node/node-timers.js';
import { openConnection, tlsOptions, type Route } from './connections.js';
import type { HttpOptions } from './http-client.js';
import { proxyUrl } from './proxies.js';
import { RequestWaits } from './request-timeouts.js';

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
  const secure = tlsOptions(tls ?? {});
  const httpAgent = new http.Agent({ keepAlive: true, maxSockets: MAX_SOCKETS });
  const httpsAgent = new https.Agent({ keepAlive: true, maxSockets: MAX_SOCKETS, ...secure });
  if (proxy !== false) {
    const via = proxyUrl('proxy', proxy);
    connectThrough(httpAgent, 'http', { secure, proxy: via }, options);
    connectThrough(httpsAgent, 'https', { secure, proxy: via }, options);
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

function connectThrough(agent: http.Agent, scheme: string, route: Omit<Route, 'url'>, options: HttpOptions): void {
  const { connectTimeoutMs = TUNNEL_TIMEOUT_MS, readTimeoutMs = TUNNEL_TIMEOUT_MS } = options;
  agent.createConnection = ({ host, port }, done) => {
    const url = new URL(`${scheme}://${addressText({ host: host!, port: Number(port) })}`);
    const waits = new RequestWaits({ timers: nodeTimers(), connectTimeoutMs, readTimeoutMs });
    openConnection({ ...route, url }, waits)
      .finally(() => waits.end())
      .then(
        (socket) => done!(null, socket),
        (error: Error) => done!(error, undefined as never),
      );
    return undefined;
  };
}
