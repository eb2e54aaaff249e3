/**
 * The shutdown of all our HTTP servers. Node.js and Fastify close only the connections that are idle at that moment, and wait for the
 * others without a limit.
 */
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Server, Socket } from 'node:net';
import { withTimeout } from '../waiting.js';
import { nodeTimers } from './node-timers.js';

/** A worker of Connect needs 5 more seconds for its tasks, and `docker stop` waits for 10. */
const GRACE_MS = 3_000;

export class HttpShutdown {
  /** `closeAllConnections` of Node.js misses those in a TLS handshake, and WebSockets. */
  readonly #accepted = new Set<Socket>();
  /** The last request of each connection, while it is in progress. Responses leave in order, so it ends last. */
  readonly #responses = new Map<Socket, ServerResponse | null>();
  #hasBegun = false;
  #hasEnded = false;
  #closing: Promise<void> | null = null;
  #onIdle: () => void = () => {};

  /** The server must not have accepted a connection yet. */
  constructor(server: Server) {
    server.on('connection', (socket) => {
      if (this.#hasEnded) {
        socket.destroy();
        return;
      }
      this.#accepted.add(socket);
      socket.once('close', () => this.#accepted.delete(socket));
    });
  }

  /** From then on, the server must refuse new requests. */
  get hasBegun(): boolean {
    return this.#hasBegun;
  }

  /** Lets the shutdown wait for this request. */
  track({ socket }: IncomingMessage, response: ServerResponse): void {
    if (this.#hasBegun) return;
    if (!this.#responses.has(socket))
      socket.once('close', () => {
        this.#responses.delete(socket);
        this.#checkIdle();
      });
    this.#responses.set(socket, response);
    response.on('close', () => {
      if (this.#responses.get(socket) === response) this.#responses.set(socket, null);
      this.#checkIdle();
    });
  }

  /** Waits a limited time for the requests in progress, and then closes all connections. The caller closes the server afterwards. */
  closeConnections(): Promise<void> {
    this.#hasBegun = true;
    return (this.#closing ??= this.#close());
  }

  async #close(): Promise<void> {
    // Otherwise the client would send its next request on a connection that is about to be closed.
    for (const response of this.#responses.values()) if (response?.headersSent === false) response.setHeader('connection', 'close');
    const idle = new Promise<void>((resolve) => {
      this.#onIdle = resolve;
    });
    this.#checkIdle();
    await withTimeout(nodeTimers(), GRACE_MS, idle, () => {});
    this.#hasEnded = true;
    for (const socket of this.#accepted) socket.destroy();
  }

  #checkIdle(): void {
    if (!this.#hasBegun) return;
    for (const response of this.#responses.values()) if (response !== null) return;
    this.#onIdle();
  }
}

/** What `addShutdown` needs of a Fastify instance. */
interface HookedServer {
  readonly server: Server;
  addHook(name: 'onRequest', hook: (request: { raw: IncomingMessage }, reply: { raw: ServerResponse }, done: () => void) => void): unknown;
  addHook(name: 'preClose', hook: () => Promise<void>): unknown;
}

/**
 * Gives `close` of a Fastify instance this shutdown. The instance needs `forceCloseConnections: true`, because Fastify has a hidden
 * server for the second address of `localhost`.
 */
export function addShutdown(fastify: HookedServer): HttpShutdown {
  const shutdown = new HttpShutdown(fastify.server);
  fastify.addHook('onRequest', (request, reply, done) => {
    // An event stream has no end to wait for.
    if (request.raw.headers.accept !== 'text/event-stream') shutdown.track(request.raw, reply.raw);
    done();
  });
  fastify.addHook('preClose', () => shutdown.closeConnections());
  return shutdown;
}
