/**
 * TCP through node:net. Reading into a reused buffer (`onread`) costs less than half as much as 'data' events, but
 * net.createServer ignores `onread`. So the handle of an accepted socket is moved into a new socket that reads this way.
 * Runtimes without such a handle (Bun, Deno) use 'data' events. TLS has its own way (`node-tls.ts`).
 */
import net from 'node:net';
import { setImmediate } from 'node:timers';
import { addressText } from '@millrace/text/address';
import {
  NetworkError,
  WRITE_HIGH_WATER_BYTES,
  type Connection,
  type ConnectOptions,
  type Listener,
  type ListenOptions,
  type Network,
} from '../network.js';
import type { Timers } from '../timers.js';
import { descriptors } from './descriptors.js';
import { networkFailure } from './failures.js';
import { addressOptions } from './name-lookups.js';
import { NodeConnection, type Wire } from './node-connection.js';
import type { SecureAcceptor } from './node-tls.js';

/** Shared by all connections: each view is consumed before the next read starts. */
const READ_BUFFER_BYTES = 262_144;
let readBuffer: Uint8Array | null = null;

/** A server in Node.js cannot send an alert for such a certificate. It may also just be stopping, so clients try again. */
const CERTIFICATE_REFUSED =
  'the peer closed the connection after the TLS handshake: it probably does not trust our certificate. Its log has the reason';

const isBareNode: boolean = !('bun' in process.versions) && !('deno' in process.versions);

export interface NodeNetworkOptions {
  /** Whether to read into a reused buffer. Default: if the runtime supports it. */
  reuseBuffer?: boolean;
}

function socketOptions(wire: Omit<Wire, 'socket'>): net.SocketConstructorOpts {
  const shared = (readBuffer ??= new Uint8Array(new ArrayBuffer(READ_BUFFER_BYTES)));
  const options = {
    writableHighWaterMark: WRITE_HIGH_WATER_BYTES,
    onread: {
      // Node.js calls this after each read.
      buffer: (): Uint8Array => wire.handler?.nextMemory?.() ?? shared,
      callback: (count: number, buffer: Uint8Array): boolean => {
        wire.deliver(buffer.subarray(0, count));
        return true;
      },
    },
  };
  return (wire.reusesBuffer ? options : { writableHighWaterMark: WRITE_HIGH_WATER_BYTES }) as net.SocketConstructorOpts;
}

const notStarted = (): void => {
  throw new Error('bytes arrived before the connection was started');
};

/** Moves the handle of an accepted, paused socket into a socket that reads into the reused buffer. */
function rewrap(accepted: net.Socket, reuseBuffer: boolean): Wire {
  const owner = accepted as net.Socket & { _handle?: object | null };
  const handle = owner._handle;
  if (!reuseBuffer || handle === undefined || handle === null) {
    return { socket: accepted, reusesBuffer: false, deliver: notStarted };
  }
  // Destroying the old socket without its handle removes it from the server but leaves the connection open.
  owner._handle = null;
  accepted.on('error', () => {});
  accepted.destroy();
  const wire: Omit<Wire, 'socket'> = { reusesBuffer: true, deliver: notStarted };
  const socket = new net.Socket({ ...socketOptions(wire), handle, pauseOnCreate: true } as net.SocketConstructorOpts);
  return Object.assign(wire, { socket });
}

function listen(options: ListenOptions, accept: (socket: net.Socket) => void, secure: SecureAcceptor | null): Promise<Listener> {
  return new Promise((resolve, reject) => {
    const server = net.createServer({ pauseOnConnect: secure === null, highWaterMark: WRITE_HIGH_WATER_BYTES }, accept);
    server.once('error', (error) => reject(networkFailure(error)));
    const { host, port, backlog } = options;
    // Without `exclusive`, the workers of node:cluster share one port, and clients would reach any of their brokers.
    server.listen({ port, exclusive: true, ...(host === '' ? {} : { host }), ...(backlog === undefined ? {} : { backlog }) }, () => {
      const address = server.address() as net.AddressInfo;
      // If one connection cannot be accepted (too many open files), continue with the others.
      server.on('error', () => {});
      const close = (): Promise<void> => {
        secure?.close();
        return closeServer(server);
      };
      resolve({ host: options.host, port: address.port, close });
    });
  });
}

/** Closes the connection if its descriptor is needed for files. */
function admit({ isPreferred = false, logger }: ListenOptions, socket: net.Socket): boolean {
  if (descriptors.admitConnection(isPreferred)) {
    socket.once('close', () => descriptors.connectionClosed());
    return true;
  }
  logger?.warn(
    `refusing a connection: the process may have ${descriptors.limit} open files, and needs the rest. Raise the limit (ulimit -n)`,
  );
  socket.on('error', () => {}).destroy();
  return false;
}

/** An error in a callback of a server would end the process, and with it all other connections. */
function guarded({ logger }: ListenOptions, socket: net.Socket, step: () => void): void {
  try {
    step();
  } catch (error) {
    logger?.error('cannot accept a connection', { address: socket.remoteAddress, error });
    // Node.js crashes if a socket is destroyed while TLS reads from it.
    socket.on('error', () => {});
    setImmediate(() => socket.destroy());
  }
}

function closeServer(server: net.Server): Promise<void> {
  return new Promise((resolve) => {
    // Do not wait for the callback of close: it waits for all connections that were not moved to a new socket.
    server.close(() => {});
    setImmediate(resolve);
  });
}

function connect(timers: Timers, reuseBuffer: boolean, options: ConnectOptions): Promise<Connection> {
  const { host, port } = options;
  const wire: Omit<Wire, 'socket'> = { reusesBuffer: reuseBuffer, deliver: notStarted };
  const socket = new net.Socket(socketOptions(wire));
  socket.pause();
  socket.connect({ host, port, ...addressOptions(options.timeoutMs) });
  return connected(timers, options, socket, 'connect', () => Object.assign(wire, { socket }));
}

/** Resolves when the socket emits `event`. */
function connected(
  timers: Timers,
  { host, port, timeoutMs, signal }: ConnectOptions,
  socket: net.Socket,
  event: 'connect' | 'secureConnect',
  wireOf: () => Wire,
): Promise<Connection> {
  return new Promise((resolve, reject) => {
    const late =
      timeoutMs === undefined
        ? null
        : timers.schedule(timeoutMs, () => {
            socket.destroy(new NetworkError('ETIMEDOUT', `no connection to ${addressText({ host, port })} after ${timeoutMs} ms`));
          });
    const abort = (): void => void socket.destroy(new NetworkError('ECONNABORTED', 'the attempt to connect was aborted'));
    const stopWaiting = (): void => {
      late?.cancel();
      signal?.removeEventListener('abort', abort);
    };
    const fail = (error: Error): void => {
      stopWaiting();
      reject(networkFailure(error));
    };
    socket.once('error', fail);
    if (signal?.aborted === true) return abort();
    signal?.addEventListener('abort', abort);
    socket.once(event, () => {
      stopWaiting();
      socket.off('error', fail);
      resolve(new NodeConnection(wireOf()));
    });
  });
}

export function nodeNetwork(timers: Timers, options: NodeNetworkOptions = {}): Network {
  const reuseBuffer = options.reuseBuffer ?? isBareNode;
  // TLS is loaded on first use, because most processes do without it.
  return {
    async listen(where, accept) {
      const acceptPlain = (accepted: net.Socket): void => {
        const wire = rewrap(accepted, reuseBuffer);
        // Without an address, the client disconnected before it was accepted.
        if (wire.socket.remoteAddress === undefined) wire.socket.on('error', () => {}).destroy();
        else if (admit(where, wire.socket)) guarded(where, wire.socket, () => accept(new NodeConnection(wire)));
      };
      if (where.tls === undefined) return listen(where, (socket) => guarded(where, socket, () => acceptPlain(socket)), null);
      const { SecureAcceptor, wireOf } = await import('./node-tls.js');
      const secure = new SecureAcceptor(where.tls, timers, (socket) =>
        guarded(where, socket, () => accept(new NodeConnection(wireOf(socket, reuseBuffer)))),
      );
      const acceptSecure = (socket: net.Socket): void => {
        if (admit(where, socket)) guarded(where, socket, () => secure.handshake(socket));
      };
      return listen(where, acceptSecure, secure);
    },
    async connect(where) {
      if (where.tls === undefined) return connect(timers, reuseBuffer, where);
      const { secureClient, wireOf } = await import('./node-tls.js');
      const socket = secureClient(where, where.tls);
      const reason = where.tls.cert === undefined ? {} : { silenceReason: CERTIFICATE_REFUSED };
      return connected(timers, where, socket, 'secureConnect', () => ({ ...wireOf(socket, reuseBuffer), ...reason }));
    },
    async certificateChain(where) {
      const { certificateChain } = await import('./certificate-chain.js');
      return certificateChain(timers, where);
    },
  };
}
