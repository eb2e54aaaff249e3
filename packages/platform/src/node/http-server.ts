/** An HTTP server for metrics and queries, beside the Kafka protocol. It does not keep the process alive. */
import type { RequestListener } from 'node:http';
import { descriptors } from './descriptors.js';
import { HttpShutdown } from './http-shutdown.js';
import { refusedHost } from './refused-host.js';

/** Health checks must get through also when clients have taken all connections. */
const MAX_UNCOUNTED_CONNECTIONS = 16;
const plainText = { 'content-type': 'text/plain; charset=utf-8' };

export interface HttpServer extends AsyncDisposable {
  readonly port: number;
  /** Gives the requests in progress 3 seconds to finish, and closes all connections. */
  close(): Promise<void>;
}

/** Port 0 picks a free port. @throws Error with the code EADDRINUSE, EACCES, … if it cannot listen */
export async function serveHttp(
  { host, port }: { readonly host: string; readonly port: number },
  listener: RequestListener,
): Promise<HttpServer> {
  // Most programs never need it.
  const { createServer } = await import('node:http');
  const server = createServer((request, response) => {
    if (shutdown.hasBegun) {
      response.writeHead(503, { connection: 'close' }).end();
      return;
    }
    const refused = refusedHost(request, { allowedHosts: [], listenerHost: host });
    if (refused !== null) {
      response.writeHead(403, plainText).end(`This port is not served to browsers under the name '${refused}'. Use localhost\n`);
      return;
    }
    shutdown.track(request, response);
    try {
      listener(request, response);
    } catch (error) {
      // One request must not end the process.
      if (response.headersSent) response.destroy();
      else response.writeHead(500, plainText).end(`${String(error)}\n`);
    }
  });
  const shutdown = new HttpShutdown(server);
  let uncounted = 0;
  server.on('connection', (socket) => {
    socket.unref();
    if (descriptors.admitConnection(false)) socket.once('close', () => descriptors.connectionClosed());
    else {
      socket.once('close', () => uncounted--);
      if (++uncounted > MAX_UNCOUNTED_CONNECTIONS) socket.destroy();
    }
  });
  await new Promise<void>((resolve, reject) => {
    // It stays, because a later error, such as too many open files, must not end the process.
    server.on('error', reject);
    server.listen({ host, port }, resolve);
  });
  server.unref();
  const close = async (): Promise<void> => {
    await shutdown.closeConnections();
    await new Promise((resolve) => server.close(resolve));
  };
  return { port: (server.address() as { port: number }).port, close, [Symbol.asyncDispose]: close };
}
