/** TLS through node:tls, for both sides of a connection. */
import net from 'node:net';
import { setImmediate } from 'node:timers';
import {
  checkServerIdentity,
  connect,
  createSecureContext,
  createServer,
  type ConnectionOptions,
  type SecureContext,
  type SecureContextOptions,
  type Server,
  type TLSSocket,
} from 'node:tls';
import { addressText } from '@millrace/text/address';
import { NetworkError, TLS_FAILED, WRITE_HIGH_WATER_BYTES, type ConnectOptions, type ListenerTls, type Tls } from '../network.js';
import type { Timer, Timers } from '../timers.js';
import { addressOptions } from './name-lookups.js';
import { plainAddress, type Wire } from './node-connection.js';
import { tlsReason } from './tls-reasons.js';

/** Anybody can begin a handshake, so unfinished ones have limits. The oldest one gives way: an honest client needs some milliseconds. */
const MAX_HANDSHAKES = 1000;
const HANDSHAKE_TIMEOUT_MS = 30_000;

/** Has room for the largest TLS record. All connections share it: each view is consumed before the next record is decrypted. */
const readBuffer = new Uint8Array(16_384);

/** Parsing a long list of authorities takes longer than a handshake. */
const contexts = new WeakMap<Tls, SecureContext>();

function contextOf(tls: Tls): SecureContext {
  let context = contexts.get(tls);
  if (context === undefined) {
    context = usable(() => createSecureContext(contextOptions(tls)));
    contexts.set(tls, context);
  }
  return context;
}

/** @throws NetworkError if OpenSSL refuses the key, a certificate or the cipher suites */
function usable<T>(create: () => T): T {
  try {
    return create();
  } catch (error) {
    const reason = tlsReason(error as Error) ?? (error as Error).message;
    throw new NetworkError(TLS_FAILED, `OpenSSL refuses our key or certificates: ${reason}`, error);
  }
}

function contextOptions({ clientCertificates: _clients, verifiesHostName: _names, ca, ...own }: Tls): SecureContextOptions {
  // As in Java, a certificate in the trust store is trusted even if its issuer is not.
  return { ...own, ...(ca !== undefined && { ca: [...ca], allowPartialTrustChain: true }) };
}

/** Emits 'secureConnect' when the handshake has succeeded and the certificate of the server is accepted. */
export function secureClient({ host, port, timeoutMs, serverName = host }: ConnectOptions, tls: Tls): TLSSocket {
  // The types of Node.js lack the last one.
  const options: ConnectionOptions & { highWaterMark: number } = {
    host,
    port,
    ...addressOptions(timeoutMs),
    // The name selects a certificate of the server. TLS does not allow addresses there.
    ...(net.isIP(serverName) === 0 && { servername: serverName }),
    secureContext: contextOf(tls),
    rejectUnauthorized: true,
    checkServerIdentity: (_host, certificate) => (tls.verifiesHostName ? checkServerIdentity(serverName, certificate) : undefined),
    highWaterMark: WRITE_HIGH_WATER_BYTES,
  };
  return connect(options);
}

/** 'data' events deliver the bytes. */
export function wireOf(socket: TLSSocket, reuseBuffer: boolean): Wire {
  if (reuseBuffer) readIntoSharedBuffer(socket);
  const certificate = socket.getPeerX509Certificate();
  return { socket, reusesBuffer: false, deliver: () => {}, ...(certificate !== undefined && { peerCertificate: certificate.raw }) };
}

/**
 * Does what the option `onread` does, which Node.js ignores for accepted TLS sockets. With new memory for each TLS record, full collections
 * take a third of the processor time. If Node.js lacks these private parts, the socket stays as it is.
 */
function readIntoSharedBuffer(socket: TLSSocket): void {
  const fields = Object.getOwnPropertySymbols(socket);
  const [buffer, callback] = ['kBuffer', 'kBufferCb'].map((name) => fields.find(({ description }) => description === name));
  const { _handle: handle } = socket as { _handle?: { useUserBuffer?(buffer: Uint8Array): void } | null };
  if (buffer === undefined || callback === undefined || handle?.useUserBuffer === undefined) return;
  const received = (count: number): boolean => {
    const view = readBuffer.subarray(0, count);
    // TLS decrypts all records that it has read, even after a pause. Those wait in the stream, and later ones must not pass them.
    if (socket.readableFlowing !== true || socket.readableLength > 0) return socket.push(view.slice());
    socket.emit('data', view);
    return true;
  };
  Object.assign(socket, { [buffer]: readBuffer, [callback]: received });
  handle.useUserBuffer(readBuffer);
}

/** Performs the handshakes of a listener, and passes on the connections whose clients are accepted. */
export class SecureAcceptor {
  readonly #options: ListenerTls;
  readonly #timers: Timers;
  readonly #accept: (socket: TLSSocket) => void;
  /** Handshakes in progress by the address of the client, the oldest first. */
  readonly #pending = new Map<string, { readonly socket: net.Socket; readonly deadline: Timer }>();
  #tls: Tls;
  #server: Server;

  /** @throws NetworkError if OpenSSL refuses the first key or certificate */
  constructor(options: ListenerTls, timers: Timers, accept: (socket: TLSSocket) => void) {
    this.#options = options;
    this.#timers = timers;
    this.#accept = accept;
    this.#tls = options.current();
    this.#server = usable(() => this.#createServer(this.#tls));
  }

  handshake(socket: net.Socket): void {
    const client = addressOf(socket);
    socket.on('error', () => {});
    if (this.#options.isRefusing?.() === true) {
      socket.destroy();
      return;
    }
    const [oldest] = this.#pending.keys();
    if (this.#pending.size >= MAX_HANDSHAKES) this.#refuse(oldest!, `${MAX_HANDSHAKES} clients have not finished their TLS handshake`);
    // The time limit of Node.js only reports an error, and leaves the connection open.
    const late = (): void => this.#refuse(client, 'the client did not finish the TLS handshake in time');
    this.#take(client)?.destroy();
    this.#pending.set(client, { socket, deadline: this.#timers.schedule(HANDSHAKE_TIMEOUT_MS, late, { keepAlive: false }) });
    // The server reports failures a little later, with their reason.
    socket.once('close', () => setImmediate(() => this.#failed(client, 'the connection was closed during the TLS handshake')));
    this.#currentServer().emit('connection', socket);
  }

  close(): void {
    for (const { socket } of this.#pending.values()) socket.destroy();
  }

  #currentServer(): Server {
    const tls = this.#options.current();
    if (this.#tls === tls) return this.#server;
    // If OpenSSL refuses the new stores, only this connection fails, and the next ones get the old server.
    this.#tls = tls;
    this.#server = usable(() => this.#createServer(tls));
    return this.#server;
  }

  /** Returns a server that never listens: it gets sockets that were accepted already. */
  #createServer(tls: Tls): Server {
    const server = createServer({
      ...contextOptions(tls),
      requestCert: tls.clientCertificates !== 'none',
      // Ends the handshake if there is no certificate, so that the client learns the reason.
      rejectUnauthorized: tls.clientCertificates === 'required',
    });
    server.on('secureConnection', (socket) => {
      const hasUntrusted = !socket.authorized && socket.getPeerX509Certificate() !== undefined;
      if (tls.clientCertificates !== 'none' && hasUntrusted) {
        this.#refuse(addressOf(socket), refusal(socket.authorizationError));
        socket.destroy();
      } else if (this.#take(addressOf(socket)) !== undefined) this.#accept(socket);
      else socket.destroy();
    });
    server.on('tlsClientError', (error, socket) => {
      // A closed TLS socket does not know its address, but the socket below does.
      const { _parent: accepted = socket } = socket as TLSSocket & { _parent?: net.Socket };
      this.#failed(addressOf(accepted), socket.authorizationError ? refusal(socket.authorizationError) : failure(error));
    });
    return server;
  }

  /** A client that leaves without sending a byte has only checked the port, as controllers and load balancers do. That is not reported. */
  #failed(client: string, reason: string): void {
    this.#refuse(client, this.#pending.get(client)?.socket.bytesRead === 0 ? null : reason);
  }

  #refuse(client: string, reason: string | null): void {
    const socket = this.#take(client);
    if (socket === undefined) return;
    // Node.js crashes if a socket is destroyed while TLS reads from it, which is when TLS reports errors.
    setImmediate(() => socket.destroy());
    if (reason !== null) this.#options.onRefused(client, reason);
  }

  /** Removes a handshake from those in progress. Returns undefined if it has ended before. */
  #take(client: string): net.Socket | undefined {
    const handshake = this.#pending.get(client);
    this.#pending.delete(client);
    handshake?.deadline.cancel();
    return handshake?.socket;
  }
}

function addressOf(socket: net.Socket): string {
  return addressText({ host: plainAddress(socket.remoteAddress), port: socket.remotePort ?? 0 });
}

function failure(error: NodeJS.ErrnoException): string {
  if (error.code === 'ECONNRESET')
    return 'the client closed the connection during the TLS handshake: it has stopped or timed out, or may not trust our certificate';
  return tlsReason(error) ?? error.message;
}

/** Node.js gives the code of the error, although its type says otherwise. */
function refusal(authorizationError: unknown): string {
  const code = String(authorizationError);
  return tlsReason(Object.assign(new Error(code), { code })) ?? code;
}
