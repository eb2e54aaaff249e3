/** Tries the limits in docs/reference against the programs other than the broker, each in its own process with a small heap. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createConnection } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text as textOf } from 'node:stream/consumers';
import { Admin } from '@millrace/admin';
import { startBroker } from '@millrace/broker';
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { workerProperties } from '../connect/worker-properties.js';
import { freePort } from '../processes/free-port.js';
import { bundleProgram, type Program } from '../processes/program.js';
import { RegistryProcess } from '../processes/registry-program.js';
import { MEBIBYTE } from './process-memory.js';
import { RawClient } from './raw-client.js';
import { SMALL_HEAP, times } from './small-heap.js';

const directory = mkdtempSync(join(tmpdir(), 'millrace-limits-'));
const programs = new Map<string, Program>();
const children: ChildProcess[] = [];
let broker;

function bundled(name: Parameters<typeof bundleProgram>[0]): Program {
  if (!programs.has(name)) programs.set(name, bundleProgram(name));
  return programs.get(name)!;
}

beforeAll(async () => void (broker = await startBroker({ logLevel: 'silent' })));

afterEach(() => expect(children.filter(({ exitCode, signalCode }) => (exitCode ?? signalCode) !== null)).toEqual([]));

afterAll(async () => {
  for (const child of children) if (child.kill('SIGKILL')) await once(child, 'exit');
  await broker?.stop();
  for (const program of programs.values()) program.remove();
  rmSync(directory, { recursive: true, force: true });
});

async function status(url: string, body: unknown, headers: Record<string, string> = {}): Promise<number> {
  const text = typeof body === 'string' ? body : JSON.stringify(body);
  const response = await fetch(url, { method: 'POST', body: text, headers: { 'content-type': 'application/json', ...headers } });
  await response.arrayBuffer();
  return response.status;
}

/** Only claims the size: a server that closes the connection during an upload can cut off its own response. */
async function statusOfSize(url: string, bytes: number, sentBytes = 0): Promise<string> {
  const { hostname, port, host, pathname } = new URL(url);
  const socket = createConnection({ host: hostname, port: Number(port) }).on('error', () => {});
  onTestFinished(() => void socket.destroy());
  socket.write(
    `POST ${pathname} HTTP/1.1\r\nhost: ${host}\r\norigin: http://${host}\r\ncontent-type: application/json\r\ncontent-length: ${bytes}\r\n\r\n`,
  );
  socket.write(Buffer.alloc(sentBytes, ' '));
  return new Promise((resolve) =>
    socket.once('data', (data) => resolve(String(data).split(' ')[1]!)).once('close', () => resolve('closed')),
  );
}

describe('the registry', () => {
  let registry: RegistryProcess;
  let url: string;
  const check = (schema: unknown, more = {}) =>
    status(`${url}/compatibility/subjects/a/versions`, { schema: JSON.stringify(schema), ...more });

  beforeAll(async () => {
    const environment = {
      NODE_OPTIONS: SMALL_HEAP,
      SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS: broker.bootstrapServers,
      SCHEMA_REGISTRY_LISTENERS: 'http://127.0.0.1:0',
      SCHEMA_REGISTRY_HOST_NAME: '127.0.0.1',
    };
    registry = new RegistryProcess(bundled('millrace-schema-registry'), [], environment);
    url = await registry.url;
  });

  afterAll(async () => {
    registry.signal('SIGTERM');
    expect(await registry.ended).toBe(0);
  });

  test('limits the parsed schemas that it keeps', async () => {
    for (let index = 0; index < 50; index++)
      expect(await check({ type: 'record', name: `A${index}`, doc: 'x'.repeat(index < 20 ? 4e6 : 1e6), fields: [] })).toBe(200);
    for (let index = 0; index < 12; index++)
      expect(await check({ title: `A${index}`, anyOf: times(40_000, () => ({})) }, { schemaType: 'JSON' })).toBe(200);
  });

  test('limits schemas', async () => {
    expect(await check({ anyOf: times(2_000_000, () => ({})) }, { schemaType: 'JSON' })).toBe(422);
    expect(await check({ anyOf: times(199_000, () => ({})) }, { schemaType: 'JSON' })).toBe(200);
    const ofLength = (length: number) => check({ type: 'int', doc: 'x'.repeat(length - '{"type":"int","doc":""}'.length) });
    expect([await ofLength(8 * MEBIBYTE), await ofLength(8 * MEBIBYTE + 1)]).toEqual([200, 422]);
    const arrays = (depth: number) => check(times(depth, Number).reduce<unknown>((items) => ({ type: 'array', items }), 'int'));
    expect([await arrays(500), await arrays(501)]).toEqual([200, 422]);
    const messages = (depth: number) => check('', { schemaType: 'PROTOBUF', schema: 'message A {'.repeat(depth) + '}'.repeat(depth) });
    expect([await messages(200), await messages(202)]).toEqual([200, 422]);
    const patternProperties = Object.fromEntries(times(3, (index) => [`${'.{0,999}'.repeat(9)}${index}`, {}]));
    expect(
      await status(`${url}/subjects/p/versions`, { schemaType: 'JSON', schema: JSON.stringify({ type: 'object', patternProperties }) }),
    ).toBe(200);
    const schema = JSON.stringify({ type: 'object', properties: { a: {} } });
    expect(await status(`${url}/compatibility/subjects/p/versions`, { schemaType: 'JSON', schema })).toBe(422);
  });

  test('limits a batch of associations and its results', async () => {
    const schema = { schema: JSON.stringify({ type: 'record', name: 'R', doc: 'x'.repeat(500_000), fields: [] }) };
    const associations = [{ associationType: 'value', schema }];
    expect(await status(`${url}/associations`, { resourceName: 'a', resourceNamespace: 'b', resourceId: 'c', associations })).toBe(200);
    const get = (count: number, query = '') =>
      status(`${url}/associations:batchGet${query}`, { requests: times(count, () => ({ resourceId: 'c' })) });
    expect([await get(10_000), await get(10_001)]).toEqual([207, 422]);
    expect([await get(66, '?includeSchemas=true'), await get(68, '?includeSchemas=true')]).toEqual([207, 422]);
  });

  test('limits requests', async () => {
    expect(await statusOfSize(`${url}/subjects/a`, 16 * MEBIBYTE + 1)).toBe('413');
    expect(await status(`${url}/subjects/a`, `[${'{},'.repeat(5e6)}{}]`)).toBe(400);
    const padded = (length: number) => check('int', { padding: times(length, Number) });
    expect([await padded(99_990), await padded(100_000)]).toEqual([200, 400]);
    const lookUp = (length: number) => status(`${url}/subjects/${'s'.repeat(length)}`, { schema: '"int"' });
    expect([await lookUp(10_000), await lookUp(10_001)]).toEqual([404, 414]);
    const unfinished = times(5, () => statusOfSize(`${url}/subjects/a`, 16 * MEBIBYTE, 15 * MEBIBYTE));
    expect(['503', 'closed']).toContain(await Promise.race(unfinished));
    expect(await check('int')).toBe(200);
  });

  test('takes large requests again when the clients of earlier ones have left', async () => {
    await expect.poll(() => check('int', { padding: 'x'.repeat(15 * MEBIBYTE) }).catch(() => 0)).toBe(200);
  });
});

/** Starts a program, and resolves when it responds on the port. */
async function serve(args: readonly string[], port: number): Promise<string> {
  children.push(spawn(process.execPath, [SMALL_HEAP, ...args], { stdio: ['ignore', 'ignore', 'inherit'] }));
  const url = `http://127.0.0.1:${port}`;
  await vi.waitFor(() => fetch(url, { headers: { connection: 'close' } }), { timeout: 300_000 });
  return url;
}

test('Connect limits the body of a request', async () => {
  const port = await freePort();
  const properties = { ...workerProperties(broker.bootstrapServers), listeners: `http://127.0.0.1:${port}` };
  const file = join(directory, 'worker.properties');
  writeFileSync(
    file,
    Object.entries(properties)
      .map((pair) => pair.join('='))
      .join('\n'),
  );
  const url = await serve([bundled('millrace-connect').path, file], port);
  expect(await statusOfSize(`${url}/connectors`, 16 * MEBIBYTE + 1)).toBe('413');
  const create = () => status(`${url}/connectors`, `{"name":"a","config":{"a":"${'1'.repeat(15 * MEBIBYTE)}"}}`.padEnd(16 * MEBIBYTE));
  await expect.poll(create).toBe(400);
  const dense = (values: number) => status(`${url}/connectors`, `{"name":"a","config":{"a":[${'{},'.repeat(values / 2)}{}]}}`);
  expect([await dense(990_000), await dense(11_000_000)]).toEqual([expect.toBeOneOf([400, 500]), 413]);
});

test.each([
  ['of an address', 100, []],
  ['of all addresses', 1000, ['--max-connections-per-ip', '2000']],
])('the gateway limits the connections %s', async (_name, limit, more) => {
  const port = await freePort();
  const flags = ['--bootstrap-server', broker.bootstrapServers, '--allowed-origin', 'http://localhost', '--port', String(port), ...more];
  await serve([bundled('millrace').path, 'gateway', ...flags], port);
  const clients: RawClient[] = [];
  onTestFinished(() => clients.forEach((client) => client.destroy()));
  for (let count = 0; count <= limit; count++) clients.push(await RawClient.connect(port));
  await clients.at(-1)!.closed;
  // The connection that has waited for the start can still count.
  expect(clients.slice(0, limit - 1).filter(({ isClosed }) => isClosed)).toEqual([]);
});

test.each([
  [256 * MEBIBYTE, 'Error when sending message to topic lines'],
  [256 * MEBIBYTE + 1, 'the line is longer than 268435456 bytes'],
])('a tool ends with its own error for a line of %i bytes', async (bytes, message) => {
  const flags = ['--bootstrap-server', broker.bootstrapServers, '--topic', 'lines'];
  const tool = spawn(process.execPath, [SMALL_HEAP, bundled('millrace').path, 'console-producer', ...flags]);
  tool.stdin.on('error', () => {}).end(Buffer.alloc(bytes, 'x'));
  const [errors, [code]] = await Promise.all([textOf(tool.stderr), once(tool, 'exit')]);
  expect([code, errors]).toEqual([1, expect.stringContaining(message)]);
});

describe('the console', () => {
  const authorization = `Basic ${btoa('ada:secret')}`;
  let url: string;

  beforeAll(async () => {
    const port = await freePort();
    const options = { bootstrapServers: broker.bootstrapServers, port, users: 'ada: secret, admin\nbob: secret, admin' };
    const script = `import { startConsole } from '@millrace/console'; await startConsole(${JSON.stringify(options)});`;
    url = await serve(['--conditions=@millrace/source', '--import=tsx', '--input-type=module', '--eval', script], port);
    await using admin = new Admin({ bootstrapServers: broker.bootstrapServers });
    await admin.createTopics([{ topic: 'typed', configs: { 'max.message.bytes': String(33 * MEBIBYTE) } }]);
  });

  test('limits logins and wrong passwords', async () => {
    expect(await statusOfSize(`${url}/api/login`, 4097)).toBe('400');
    const wrong = JSON.stringify({ name: 'bob', password: 'wrong' }).padEnd(4096);
    const statuses: number[] = [];
    for (let count = 0; count < 11; count++) statuses.push(await status(`${url}/api/login`, wrong));
    expect(statuses).toEqual([...times(10, () => 401), 429]);
  });

  test('takes a body of 32 MiB, but not with more than a million values', async () => {
    const write = (body: unknown) => status(`${url}/api/topics/typed/records`, body, { authorization });
    expect(await write({ value: 'x'.repeat(32 * MEBIBYTE - 1000) })).toBe(200);
    const withHeaders = (count: number) => write({ value: 'a', headers: times(count, () => ['a', null]) });
    expect([await withHeaders(333_000), await withHeaders(334_000)]).toEqual([200, 400]);
    expect(await write(`[${'{},'.repeat(11e6)}{}]`)).toBe(400);
  });

  test('imports a file of 32 MiB, whatever its lines are', async () => {
    const send = (text: string) => status(`${url}/api/topics/typed/import`, text, { authorization, 'content-type': 'application/jsonl' });
    expect(await send(`{"value":"${'x'.repeat(1011)}"}\n`.repeat(32 * 1024))).toBe(200);
    expect(await send(`{"value":"${'1'.repeat(31 * MEBIBYTE)}"}`)).toBe(200);
    expect(await send('\n'.repeat(32 * MEBIBYTE))).toBe(200);
    expect(await send(`{"value":"","headers":[${'{},'.repeat(11e6)}{}]}`)).toBe(400);
    // All lines are read before the first record is written, and the last line is wrong.
    expect(await send(`${'{"value":""}\n'.repeat(2_500_000)}{}`)).toBe(400);
  });
});
