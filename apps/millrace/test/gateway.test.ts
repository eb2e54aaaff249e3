import { once } from 'node:events';
import { type RunningBroker, startBroker } from '@millrace/broker';
import type { ClientOptions } from '@millrace/network-client';
import {
  type Connection,
  type ConnectionHandler,
  type ConnectOptions,
  GATEWAY_MESSAGE_BYTES,
  GATEWAY_PROTOCOL,
  nodePlatform,
} from '@millrace/platform';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { WebSocket } from 'ws';
import { createCertificate } from '@millrace/key-stores';
import { type GatewayOptions, startGateway } from '../src/tools/gateway/gateway-server.js';
import { runTool } from '../src/run-tool.js';
import { fakeIo } from './fake-io.js';

const ORIGIN = 'https://shop.example';
let broker: RunningBroker;
beforeAll(async () => {
  broker = await startBroker({ logLevel: 'silent' });
});
afterAll(() => broker.stop());

/** The gateway's connection to a broker, under the control of the test. */
class FakeConnection implements Connection {
  readonly remoteHost = '';
  readonly remotePort = 0;
  readonly localHost = '';
  readonly localPort = 0;
  readonly bufferedBytes = 0;
  handler!: ConnectionHandler;
  written = 0;
  hasRoom = true;
  isPaused = false;
  isClosed = false;
  start = (handler: ConnectionHandler): void => void (this.handler = handler);
  write = (bytes: Uint8Array): boolean => this.writeAll([bytes]);
  writeAll(buffers: readonly Uint8Array[]): boolean {
    for (const bytes of buffers) this.written += bytes.length;
    return this.hasRoom;
  }
  pause = (): void => void (this.isPaused = true);
  resume = (): void => void (this.isPaused = false);
  end = (): void => this.destroy();
  destroy = (): void => void (this.isClosed = true);
}

/** The gateway lists the brokers over a real connection. Those that it opens afterwards are fakes. */
async function gateway(options: Partial<GatewayOptions> = {}, security: ClientOptions = {}) {
  const real = nodePlatform();
  const attempts: ConnectOptions[] = [];
  const fakes: FakeConnection[] = [];
  const warnings: string[] = [];
  const connect = (where: ConnectOptions): Promise<Connection> => {
    attempts.push(where);
    if (!isStarted) return real.network.connect({ host: where.host, port: where.port });
    fakes.push(new FakeConnection());
    return Promise.resolve(fakes.at(-1)!);
  };
  let isStarted = false;
  const platform = { ...real, network: { ...real.network, connect } };
  const running = await startGateway({
    client: { bootstrapServers: broker.bootstrapServers, platform, connectTimeoutMs: 600_000, requestTimeoutMs: 600_000, ...security },
    origins: [ORIGIN],
    host: '127.0.0.1',
    port: 0,
    certificate: null,
    maxConnections: 10,
    maxConnectionsPerIp: 10,
    warn: (line) => warnings.push(line),
    ...options,
  });
  isStarted = true;
  onTestFinished(() => running.stop());
  const open = (query = '', origin = ORIGIN, protocol = GATEWAY_PROTOCOL): WebSocket =>
    new WebSocket(running.url + query, protocol, { origin });
  const connected = async (query = ''): Promise<WebSocket> => {
    const socket = open(query);
    expect(String((await once(socket, 'message'))[0])).toBe('connected');
    return socket;
  };
  return { attempts, fakes, warnings, open, connected, isStarted: (value: boolean) => (isStarted = value) };
}

async function closeOf(socket: WebSocket): Promise<string> {
  return (await once(socket, 'close')).join(' ');
}

test('refuses pages of other origins, and other subprotocols', async () => {
  const { open, fakes, warnings } = await gateway();
  for (const socket of [() => open('', 'https://shop.example.evil.example'), () => open('', 'null'), () => open('', ORIGIN, 'chat')])
    await expect(once(socket(), 'open')).rejects.toThrow('403');
  expect(warnings[0]).toBe('Refused a connection from 127.0.0.1: its origin https://shop.example.evil.example is not an --allowed-origin');
  expect(fakes).toEqual([]);
});

test('connects only to the brokers of the cluster', async () => {
  const { open, connected, attempts, isStarted } = await gateway();
  isStarted(false);
  expect(await closeOf(open('?host=127.0.0.1&port=22'))).toBe('4000 127.0.0.1:22 is not a broker of the cluster');
  expect(await closeOf(open(`?host=intranet&port=${broker.port}`))).toContain('is not a broker of the cluster');
  expect(await closeOf(open(`?host=${'ü'.repeat(500)}&port=x`))).toMatch(/^4000 \?{120}$/);
  await connected(`?host=127.0.0.1&port=${broker.port}`);
  expect(new Set(attempts.map(({ host, port }) => `${host}:${port}`))).toEqual(new Set([broker.bootstrapServers]));
});

test('does not lend its certificate to pages', async () => {
  const { key, cert: certificate } = createCertificate({
    commonName: 'gateway',
    issuer: null,
    validFromMs: Date.now() - 60_000,
    validForDays: 1,
  });
  const ssl = { keystoreKey: key, keystoreCertificateChain: certificate, truststoreCertificates: certificate };
  const { connected, attempts } = await gateway({}, { securityProtocol: 'SSL', ssl });
  await connected();
  expect(attempts.map(({ tls }) => [tls?.key !== undefined, tls?.ca?.length])).toEqual([
    [true, 1],
    [false, 1],
  ]);
});

test.each(['maxConnections', 'maxConnectionsPerIp'])('keeps to %s', async (name) => {
  const { open, connected, fakes, warnings } = await gateway({ [name]: 1 });
  const first = await connected();
  await expect(once(open(), 'open')).rejects.toThrow(/hang up|ECONNRESET|EPIPE/);
  expect(warnings).toEqual([expect.stringMatching(/the limit of --max-connections(-per-ip)? 1 is reached/)]);
  first.close();
  await expect.poll(() => fakes[0]!.isClosed).toBe(true);
  await connected();
});

test('closes a connection after text, a message that is too large, or the end of the broker', async () => {
  const { connected, fakes } = await gateway();
  const ends: [(socket: WebSocket) => void, string][] = [
    [(socket) => socket.send('hello'), '1003 expected binary messages'],
    [(socket) => socket.send(new Uint8Array(GATEWAY_MESSAGE_BYTES + 1)), '1009 '],
    [() => fakes.at(-1)!.handler.onClose(new Error('connection reset')), '4000 connection reset'],
  ];
  for (const [end, expected] of ends) {
    const socket = await connected();
    end(socket);
    expect(await closeOf(socket)).toBe(expected);
  }
  await expect.poll(() => fakes.map(({ isClosed, written }) => isClosed && written === 0)).toEqual([true, true, true]);
});

test('does not read a client while the broker is full, nor a broker while the client is full', async () => {
  const { connected, fakes } = await gateway();
  const socket = await connected();
  const fake = fakes[0]!;
  const block = new Uint8Array(GATEWAY_MESSAGE_BYTES);
  fake.hasRoom = false;
  for (let count = 0; count < 20; count++) socket.send(block);
  await expect.poll(() => fake.written).toBeGreaterThan(0);
  // The gateway has time to read more meanwhile.
  for (let count = 0; count < 5; count++) await connected();
  expect(fake.written).toBeLessThanOrEqual(2 * block.length);
  fake.hasRoom = true;
  fake.handler.onDrain();
  await expect.poll(() => fake.written).toBe(20 * block.length);

  let received = 0;
  let sent = 0;
  socket.on('message', (bytes: Buffer) => (received += bytes.length));
  for (; !fake.isPaused && sent < 100_000_000; sent += block.length) fake.handler.onBytes(block);
  expect(fake.isPaused).toBe(true);
  await expect.poll(() => [received, fake.isPaused]).toEqual([sent, false]);
});

test.each([
  [[], 'Name the pages that may connect'],
  [['--allowed-origin', '*'], '--allowed-origin *: expected scheme, host and port'],
  [['--allowed-origin', `${ORIGIN}/cart`], 'without a path or wildcard'],
  [['--allowed-origin', ORIGIN, '--host', '0.0.0.0'], 'could use the cluster without authentication'],
  [['--allowed-origin', ORIGIN, '--max-connections', '0'], 'Expected at least 1'],
  [['--allowed-origin', ORIGIN, '--tls-certificate', 'key.pem'], '--tls-certificate: expected a private key and its certificates in PEM'],
  [['--allowed-origin', ORIGIN, '--bootstrap-server', '127.0.0.1:1'], 'The gateway did not start: no broker responds at 127.0.0.1:1'],
])('does not start with %j', async (args, message) => {
  const io = fakeIo({ files: { 'key.pem': 'nonsense' } });
  expect(await runTool(['gateway', ...args], io)).toBe(1);
  expect(io.complaints).toEqual([expect.stringContaining(message)]);
});
