import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { nodeFiles, nodeNetwork, nodeTimers, type Connection } from '../src/index.js';
import { memoryFiles } from '../src/memory/index.js';
import { loadSendfile } from '../src/node/sendfile.js';
import { listenOn, type Ear } from './network-contract.js';

const base = fs.mkdtempSync(path.join(os.tmpdir(), 'millrace-sendfile-'));
afterAll(() => fs.rmSync(base, { recursive: true }));
/** More than the buffers of two sockets hold. */
const content = Buffer.alloc(64 * 1_048_576, 'abcdefg');
fs.writeFileSync(path.join(base, 'content'), content);
const openContent = () => nodeFiles().open(path.join(base, 'content'), 'read');

async function connected(): Promise<{ server: Connection; serverEar: Ear; client: Connection; clientEar: Ear }> {
  const network = nodeNetwork(nodeTimers());
  let accept!: (connection: Connection) => void;
  const accepted = new Promise<Connection>((resolve) => (accept = resolve));
  const listener = await network.listen({ host: '127.0.0.1', port: 0 }, accept);
  const client = await network.connect({ host: '127.0.0.1', port: listener.port });
  const server = await accepted;
  await listener.close();
  onTestFinished(() => [client, server].forEach((connection) => connection.destroy()));
  return { server, serverEar: listenOn(server), client, clientEar: listenOn(client) };
}

describe.skipIf(process.platform !== 'linux' || !/^(x|arm)64$/.test(process.arch))('sendFile, on Linux with x64 or arm64', () => {
  const file = openContent();
  afterAll(() => file.close());

  test('sends parts of a file in order with the bytes before and after them', async () => {
    const { server, clientEar } = await connected();
    expect(server.sendFile!([Buffer.from('<'), Buffer.from('<')], file, 2, 3)).toBe(3);
    expect(server.sendFile!([], file, content.length - 2, 10)).toBe(2);
    server.writeAll([Buffer.from('>')]);
    expect(String(await clientEar.has(8))).toBe(`<<cde${String(content.subarray(-2))}>`);
  });

  test('holds back packets from the first range to the next write', async () => {
    const { server } = await connected();
    const cork = vi.spyOn(loadSendfile()!, 'cork');
    onTestFinished(() => cork.mockRestore());
    for (const position of [0, 1]) server.sendFile!([Buffer.from('<')], file, position, 1);
    expect(cork.mock.calls.map(([, isCorked]) => isCorked)).toEqual([true]);
    for (let writes = 0; writes < 2; writes++) server.writeAll([]);
    expect(cork.mock.calls.map(([, isCorked]) => isCorked)).toEqual([true, false]);
  });

  test('reads from a position above 4 GiB', async () => {
    const { server, clientEar } = await connected();
    const sparse = nodeFiles().open(path.join(base, 'sparse'), 'create');
    onTestFinished(() => sparse.close());
    sparse.writeSync(Buffer.from('far'), 0, 3, 2 ** 32 + 1);
    expect(server.sendFile!([], sparse, 2 ** 32 + 1, 3)).toBe(3);
    server.writeAll([]);
    expect(String(await clientEar.has(3))).toBe('far');
  });

  test('takes only what fits, and never passes bytes that wait', async () => {
    const { server, clientEar } = await connected();
    const taken = server.sendFile!([], file, 0, content.length)!;
    expect(taken).toBeGreaterThan(0);
    expect(taken).toBeLessThan(content.length);
    expect(server.sendFile!([content.subarray(taken)], file, 0, 10)).toBe(0);
    expect(server.sendFile!([Buffer.from('refused')], file, 0, 10)).toBeNull();
    server.writeAll([]);
    server.end();
    await clientEar.closed;
    expect(Buffer.concat(clientEar.received).equals(content)).toBe(true);
  });

  test('refuses a file in memory, a closed file and a closed connection', async () => {
    const { server } = await connected();
    expect(server.sendFile!([], memoryFiles().open('/content', 'create'), 0, 1)).toBeNull();
    const closed = openContent();
    closed.close();
    expect(() => server.sendFile!([], closed, 0, 1)).toThrow(expect.objectContaining({ code: 'EBADF' }));
    server.destroy();
    expect(server.sendFile!([], file, 0, 1)).toBeNull();
  });

  test('leaves it to the next write to report that the peer is gone', async () => {
    const { server, serverEar, client } = await connected();
    // Without a turn of the event loop, in which a read would notice it first.
    client.destroy();
    while (server.sendFile!([], file, 0, 100_000)! > 0);
    server.writeAll([Buffer.from('!')]);
    expect(await serverEar.closed).toMatchObject({ code: expect.stringMatching(/^(EPIPE|ECONNRESET)$/) as string });
  });
});
