/** Servers stop at the end of the block that declares them with `await using`. */
/// <reference lib="esnext.disposable" />
import { connect } from 'node:net';
import { startBroker, startCluster } from '@millrace/broker';
import { startRegistry } from '@millrace/schema-registry';
import { expect, test } from 'vitest';

function isListening(address: string): Promise<boolean> {
  const { hostname, port } = new URL(address.includes('//') ? address : `tcp://${address}`);
  return new Promise((resolve) => {
    const socket = connect(Number(port), hostname, () => resolve(socket.destroy().destroyed));
    socket.on('error', () => resolve(false));
  });
}

test('a broker, its registry and a cluster stop, also after an error', async () => {
  const addresses: string[] = [];
  const block = async (): Promise<void> => {
    await using broker = await startBroker();
    await using registry = await startRegistry({
      bootstrapServers: broker.bootstrapServers,
      properties: { 'millrace.log.level': 'silent' },
    });
    await using cluster = await startCluster({ nodes: 1 });
    addresses.push(broker.bootstrapServers, registry.url, cluster.bootstrapServers);
    expect(await Promise.all(addresses.map(isListening))).toEqual([true, true, true]);
    throw new Error('the test failed');
  };
  await expect(block()).rejects.toThrow('the test failed');
  expect(await Promise.all(addresses.map(isListening))).toEqual([false, false, false]);
});
