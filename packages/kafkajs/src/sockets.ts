/** Connections for the options `ssl` and `socketFactory`, which take the options and sockets of Node.js as they are. */
import { isIP } from 'node:net';
import type { ConnectionOptions } from 'node:tls';
import { onAbort } from '@millrace/network-client';
import { type Connection, type ConnectOptions, type Network, NetworkError, type Platform } from '@millrace/platform';
import { NodeConnection } from '@millrace/platform/node';
import { KafkaJSConnectionError } from './errors.js';
import { translateAs } from './translate-error.js';
import type { ISocketFactory, KafkaConfig } from './types/client.js';

const KEEP_ALIVE_MS = 60_000;

export function networkOf(platform: Platform, { ssl, socketFactory }: KafkaConfig): Network {
  const factory = socketFactory ?? (ssl ? tlsSocket : null);
  // kafkajs passes `true` and null on to a factory, whatever its types say.
  const given = (ssl ?? null) as ConnectionOptions;
  return {
    listen: (options, accept) => platform.network.listen(options, accept),
    connect: (options) =>
      (factory === null ? platform.network.connect(options) : connectWith(factory, given, options, platform)).catch(
        (error: NodeJS.ErrnoException) => {
          const { code = 'ECONNREFUSED' } = error;
          const broker = `${options.host}:${options.port}`;
          throw translateAs(
            new NetworkError(code, error.message, error),
            new KafkaJSConnectionError(`no connection to ${broker}: ${error.message}`, { broker, code }),
          );
        },
      ),
  };
}

// An import of node:tls would slow down the start of clients without TLS.
const tlsSocket: ISocketFactory = ({ host, port, ssl, onConnect }) =>
  process
    .getBuiltinModule('node:tls')
    .connect({ host, port, ...(isIP(host) === 0 && { servername: host }), ...ssl }, onConnect)
    .setKeepAlive(true, KEEP_ALIVE_MS)
    .setNoDelay(true);

async function connectWith(
  factory: ISocketFactory,
  ssl: ConnectionOptions,
  { host, port, timeoutMs = Infinity, signal }: ConnectOptions,
  { timers }: Platform,
): Promise<Connection> {
  let onConnect = (): void => {};
  let onFailure = (_error: Error): void => {};
  const connected = new Promise<void>((resolve, reject) => {
    onConnect = resolve;
    onFailure = reject;
  });
  const socket = factory({ host, port, ssl, onConnect });
  const connection = new NodeConnection({ socket, reusesBuffer: false, deliver: () => {}, isForeign: true });
  socket.on('timeout', () => socket.destroy(new NetworkError('ETIMEDOUT', 'the socket has timed out')));
  socket.on('end', () => socket.destroy());
  socket.once('error', onFailure).once('close', () => onFailure(new NetworkError('ECONNRESET', 'the connection was closed at once')));
  const timer = timers.schedule(timeoutMs, () =>
    socket.destroy(new NetworkError('ETIMEDOUT', `not connected within connectionTimeout=${timeoutMs}`)),
  );
  const stopWatching = onAbort(signal, () => socket.destroy(new NetworkError('ECONNABORTED', 'the attempt to connect was aborted')));
  await connected.finally(() => {
    timer.cancel();
    stopWatching();
  });
  return connection;
}
