/**
 * Joins WebSockets to connections to brokers; `gateway-network.ts` in @millrace/platform describes the messages. The gateway does not
 * read the bytes. So logins, ACLs and quotas work between client and broker, and new Kafka versions need no change here.
 */
import { once } from 'node:events';
import { createServer as createHttpServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import type { AddressInfo, Socket } from 'node:net';
import { addressText, type BrokerAddress, type ClientOptions } from '@millrace/network-client';
import { type Connection, GATEWAY_MESSAGE_BYTES, GATEWAY_PROTOCOL, type Timers, WRITE_HIGH_WATER_BYTES } from '@millrace/platform';
import { type WebSocket, WebSocketServer } from 'ws';
import { HttpShutdown } from '@millrace/platform/node';
import { WarningLimit } from '@millrace/platform/warnings';
import { ClusterBrokers } from './cluster-brokers.js';

export interface GatewayOptions {
  /** How the gateway reaches the cluster. The connections of pages use its trust store, but not its login or key store. */
  readonly client: ClientOptions;
  readonly origins: readonly string[];
  readonly host: string;
  readonly port: number;
  /** The private key and the certificate chain in PEM; null for no TLS. */
  readonly certificate: string | null;
  readonly maxConnections: number;
  readonly maxConnectionsPerIp: number;
  readonly warn: (line: string) => void;
}

export interface RunningGateway {
  readonly url: string;
  /** Also closes the open connections. */
  stop(): Promise<void>;
}

const HANDSHAKE_MS = 10_000;
/** Keeps proxies from closing idle connections, and finds clients that are gone. */
const PING_MS = 30_000;
/** How long a broker may take to read the last bytes of a client. */
const LINGER_MS = 5_000;
const MIN_WARNING_INTERVAL_MS = 1_000;
const closeCodes = { normal: 1000, notBinary: 1003, noBroker: 4000 } as const;
/** A close frame has room for 123 bytes. */
const MAX_REASON_LENGTH = 120;

/** Resolves when the brokers are known and the port is open. @throws the error of the cluster, the certificate or the port */
export async function startGateway(options: GatewayOptions): Promise<RunningGateway> {
  const server = httpServer(options.certificate);
  const brokers = new ClusterBrokers(options.client);
  const { clock, timers } = brokers.platform;
  const warnings = new WarningLimit(clock, MIN_WARNING_INTERVAL_MS);
  // Clients decide how often this happens, so they must not be able to flood the log.
  const refused = (socket: Socket, reason: string): void => {
    if (warnings.allows()) options.warn(`Refused a connection from ${socket.remoteAddress}: ${printable(reason)}`);
  };
  const shutdown = new HttpShutdown(server);
  limitConnections(server, options, refused);
  const webSockets = new WebSocketServer({
    noServer: true,
    clientTracking: false,
    autoPong: false,
    maxPayload: GATEWAY_MESSAGE_BYTES,
    handleProtocols: () => GATEWAY_PROTOCOL,
  });
  server.on('upgrade', (request: IncomingMessage, socket: Socket, head: Buffer) => {
    const problem = problemOf(request, options.origins);
    if (problem !== null) {
      refused(socket, problem);
      socket.on('error', () => {}).end('HTTP/1.1 403 Forbidden\r\nConnection: close\r\n\r\n', () => socket.destroy());
      return;
    }
    webSockets.handleUpgrade(request, socket, head, (client) => {
      // `ws` closes the connection after an error.
      client.on('error', () => {}).pause();
      brokers.connect(brokerOf(request)).then(
        (broker) => relay(client, broker, timers),
        (error: Error) => {
          refused(socket, error.message);
          close(client, closeCodes.noBroker, error.message);
        },
      );
    });
  });
  try {
    await brokers.load();
    await once(server.listen({ host: options.host, port: options.port }), 'listening');
  } catch (error) {
    brokers.close();
    throw error;
  }
  // If one connection cannot be accepted (too many open files), continue with the others.
  server.on('error', (error) => options.warn(error.message));
  const { port } = server.address() as AddressInfo;
  return {
    url: `${options.certificate === null ? 'ws' : 'wss'}://${addressText({ host: options.host, port })}`,
    async stop() {
      brokers.close();
      await shutdown.closeConnections();
      await once(server.close(), 'close');
    },
  };
}

function httpServer(certificate: string | null): Server {
  const respond = (_request: IncomingMessage, response: ServerResponse): void => {
    response.writeHead(426, { upgrade: 'websocket', connection: 'close' }).end('This is a WebSocket gateway to a Kafka cluster.\n');
  };
  const limits = { headersTimeout: HANDSHAKE_MS, requestTimeout: HANDSHAKE_MS, connectionsCheckingInterval: HANDSHAKE_MS };
  if (certificate === null) return createHttpServer(limits, respond).setTimeout(HANDSHAKE_MS);
  try {
    return createHttpsServer({ ...limits, key: certificate, cert: certificate, handshakeTimeout: HANDSHAKE_MS }, respond).setTimeout(
      HANDSHAKE_MS,
    );
  } catch (error) {
    throw new Error(`--tls-certificate: expected a private key and its certificates in PEM (${(error as Error).message})`, {
      cause: error,
    });
  }
}

/** Counts TCP connections, so that those in a handshake count too. */
function limitConnections(server: Server, options: GatewayOptions, refused: (socket: Socket, reason: string) => void): void {
  const { maxConnections, maxConnectionsPerIp } = options;
  const open = new Set<Socket>();
  const counts = new Map<string, number>();
  server.on('connection', (socket) => {
    const address = socket.remoteAddress ?? '';
    const count = counts.get(address) ?? 0;
    if (open.size >= maxConnections || count >= maxConnectionsPerIp) {
      const flag = open.size >= maxConnections ? `--max-connections ${maxConnections}` : `--max-connections-per-ip ${maxConnectionsPerIp}`;
      refused(socket, `the limit of ${flag} is reached`);
      socket.destroy();
      return;
    }
    open.add(socket);
    counts.set(address, count + 1);
    socket.once('close', () => {
      open.delete(socket);
      const left = counts.get(address)! - 1;
      if (left === 0) counts.delete(address);
      else counts.set(address, left);
    });
  });
}

/** Browsers always send the origin. Other programs could send any, so they need none. */
function problemOf({ headers }: IncomingMessage, origins: readonly string[]): string | null {
  const { origin, 'sec-websocket-protocol': protocols = '' } = headers;
  if (origin !== undefined && !origins.includes(origin)) return `its origin ${origin} is not an --allowed-origin`;
  return protocols.split(/\s*,\s*/).includes(GATEWAY_PROTOCOL) ? null : `it does not use the subprotocol ${GATEWAY_PROTOCOL}`;
}

function brokerOf({ url = '' }: IncomingMessage): BrokerAddress | null {
  const query = new URLSearchParams(url.slice(url.indexOf('?') + 1));
  const host = query.get('host');
  return host === null ? null : { host, port: Number(query.get('port')) };
}

/** Copies bytes in both directions. A side is not read while the buffer of the other is full. */
function relay(client: WebSocket, broker: Connection, timers: Timers): void {
  let isHeard = true;
  const onSent = (): void => {
    if (client.bufferedAmount <= WRITE_HIGH_WATER_BYTES) broker.resume();
  };
  broker.start({
    onBytes: (view) => {
      client.send(Buffer.from(view), onSent);
      if (client.bufferedAmount > WRITE_HIGH_WATER_BYTES) broker.pause();
    },
    onDrain: () => {
      isHeard = true;
      client.resume();
    },
    onClose: (error) => (error === null ? close(client, closeCodes.normal, '') : close(client, closeCodes.noBroker, error.message)),
  });
  if (client.readyState !== client.OPEN) return broker.destroy();
  const ping = (): void => {
    // The pong of a client that is paused cannot be read.
    if (!isHeard && !client.isPaused) return client.terminate();
    isHeard = false;
    client.ping(undefined, undefined, onSent);
    pinger = timers.schedule(PING_MS, ping);
  };
  let pinger = timers.schedule(PING_MS, ping);
  client.on('message', (bytes: Buffer, isBinary) => {
    isHeard = true;
    if (!isBinary) close(client, closeCodes.notBinary, 'expected binary messages');
    else if (!broker.write(bytes)) client.pause();
  });
  client.on('pong', () => (isHeard = true));
  // Pongs for a client that does not read would fill the memory.
  client.on('ping', (data) => {
    if (client.bufferedAmount <= WRITE_HIGH_WATER_BYTES) client.pong(data, undefined, onSent);
  });
  client.on('close', () => {
    pinger.cancel();
    if (broker.bufferedBytes === 0) return broker.destroy();
    // A Produce request with acks=0 may be among the last bytes.
    broker.end();
    timers.schedule(LINGER_MS, () => broker.destroy(), { keepAlive: false });
  });
  client.send('connected');
  client.resume();
}

function close(client: WebSocket, code: number, reason: string): void {
  client.close(code, printable(reason).slice(0, MAX_REASON_LENGTH));
  // The close frame of the client has to be read.
  client.resume();
}

/** Texts contain what clients have sent. */
function printable(text: string): string {
  return text.slice(0, 300).replaceAll(/[^ -~]/g, '?');
}
