/** Tries stores before a listener uses them, with a handshake in which they are on both sides. */
import { type Connection, type Listener, NetworkError, type Platform, type Tls, TLS_FAILED } from '@millrace/platform';

const LOOPBACK = '127.0.0.1';
const TIMEOUT_MS = 5000;

/**
 * Returns why a node with these stores would refuse another node with the same ones. Returns null if it would not, and also if the trial
 * cannot be made. The open listener must keep its stores meanwhile, so the trial has a port of its own, which serves no request.
 */
export async function handshakeProblem({ network, timers }: Platform, tls: Tls): Promise<string | null> {
  let decide: (problem: string | null) => void;
  const verdictOfServer = new Promise<string | null>((resolve) => (decide = resolve));
  const timer = timers.schedule(TIMEOUT_MS, () => decide(null));
  const connections: Connection[] = [];
  const hold = (connection: Connection): void => {
    connection.start({ onBytes: () => {}, onDrain: () => {}, onClose: () => {} });
    connections.push(connection);
  };
  const accept = (connection: Connection): void => {
    hold(connection);
    decide(null);
  };
  let listener: Listener | undefined;
  try {
    const serverTls = { current: () => tls, onRefused: (_client: string, reason: string) => decide(reason) };
    listener = await network.listen({ host: LOOPBACK, port: 0, tls: serverTls }, accept);
    // `checkSuccessor` compares the host names.
    hold(await network.connect({ host: LOOPBACK, port: listener.port, timeoutMs: TIMEOUT_MS, tls: { ...tls, verifiesHostName: false } }));
    return await verdictOfServer;
  } catch (error) {
    return error instanceof NetworkError && error.code === TLS_FAILED ? error.message : null;
  } finally {
    timer.cancel();
    for (const connection of connections) connection.destroy();
    await listener?.close();
  }
}
