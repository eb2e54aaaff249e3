import net from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import { nodePlatform } from '../src/index.js';

// No address on loopback connects slowly, so this checks what Node.js is told.
test.each([
  ['TCP', {}],
  ['TLS', { tls: { clientCertificates: 'none', verifiesHostName: true } }],
])('gives each address of a name a quarter of the timeout with %s', async (_, options) => {
  const { network } = nodePlatform();
  const listener = await network.listen({ host: '127.0.0.1', port: 0 }, () => {});
  await listener.close();
  const connect = vi.spyOn(net.Socket.prototype, 'connect');
  onTestFinished(() => connect.mockRestore());
  await expect(network.connect({ host: '127.0.0.1', port: listener.port, timeoutMs: 10_000, ...options })).rejects.toThrow('ECONNREFUSED');
  expect(connect.mock.calls[0][0]).toMatchObject({ autoSelectFamilyAttemptTimeout: 2500 });
});
