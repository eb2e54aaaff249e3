/**
 * macOS and Windows let a program listen on 127.0.0.1 while another one, such as a container of Kafka, has that port on all addresses.
 * The newer program then silently takes the other's new connections.
 */
import { type Network, NetworkError, nodeNetwork, nodeTimers } from '@millrace/platform';
import { addressText } from '@millrace/text/address';

const CONNECT_TIMEOUT_MS = 500;

/** Call it before listening. It leaves all other reasons why a port cannot be used to that call. @throws NetworkError EADDRINUSE */
export async function refuseShadowedPort(
  address: { readonly host: string; readonly port: number },
  network: Network = nodeNetwork(nodeTimers()),
  system: string = process.platform,
): Promise<void> {
  if (address.port === 0 || system === 'linux') return;
  const listener = await network.listen(address, (connection) => connection.destroy()).catch(() => null);
  if (listener === null) return;
  await listener.close();
  const connection = await network.connect({ ...address, timeoutMs: CONNECT_TIMEOUT_MS }).catch(() => null);
  if (connection === null) return;
  connection.destroy();
  throw new NetworkError('EADDRINUSE', `Cannot listen on ${addressText(address)}: address already in use (EADDRINUSE)`);
}
