/** Logins, roles and HTTPS. No cluster is needed for them. */
import { request } from 'node:https';
import { createCertificate } from '@millrace/key-stores';
import { hashPassword } from '@millrace/schema-registry/internal/users';
import { afterEach, expect, test } from 'vitest';
import type { ConsoleSettings } from '../src/api.js';
import { type ConsoleOptions, type RunningConsole, startConsole } from '../src/index.js';

const USERS = 'vera: v, viewer\nedith: e, editor\nada: a, admin, developer\nrobot: r, developer\n';
const started: RunningConsole[] = [];

async function start(options: Partial<ConsoleOptions> = {}): Promise<RunningConsole> {
  const console = await startConsole({ bootstrapServers: '127.0.0.1:1', port: 0, users: USERS, ...options });
  started.push(console);
  return console;
}
afterEach(async () => void (await Promise.all(started.splice(0).map((one) => one.stop()))));

interface Answer {
  readonly status: number;
  readonly code: string | undefined;
  readonly cookie: string;
  readonly body: object;
}

async function send(
  { url }: RunningConsole,
  method: string,
  path: string,
  headers: Record<string, string> = {},
  body?: object,
): Promise<Answer> {
  const response = await fetch(`${url}${path}`, {
    method,
    headers: { ...headers, ...(body !== undefined && { 'content-type': 'application/json' }) },
    ...(body !== undefined && { body: JSON.stringify(body) }),
  });
  const content = (await response.json()) as { code?: string };
  return {
    status: response.status,
    code: content.code,
    body: content,
    cookie: (response.headers.get('set-cookie') ?? '').split(';')[0] ?? '',
  };
}

const login = (console: RunningConsole, name: string, password: string): Promise<Answer> =>
  send(console, 'POST', '/api/login', {}, { name, password });
const basic = (name: string, password: string): Record<string, string> => ({
  authorization: `Basic ${Buffer.from(`${name}:${password}`).toString('base64')}`,
});

test('needs a login to be reached from other machines', async () => {
  await expect(startConsole({ bootstrapServers: '127.0.0.1:1', port: 0, host: '0.0.0.0' })).rejects.toThrow('needs users who log in');
  await start({ host: '0.0.0.0' });
});

test('shows nothing before the login, and nothing after the logout', async () => {
  const console = await start();
  expect(await send(console, 'GET', '/api/settings')).toMatchObject({ status: 401, code: 'LOGIN_REQUIRED' });
  expect(await login(console, 'edith', 'wrong')).toMatchObject({ status: 401, code: 'WRONG_PASSWORD', cookie: '' });
  expect(await login(console, 'robot', 'r')).toMatchObject({ status: 403, code: 'NO_ROLE', cookie: '' });
  const { cookie } = await login(console, 'edith', 'e');
  expect(await send(console, 'GET', '/api/settings', { cookie })).toMatchObject({
    status: 200,
    body: { user: 'edith', isAdmin: false, isReadOnly: false },
  });
  await send(console, 'DELETE', '/api/login', { cookie });
  expect(await send(console, 'GET', '/api/settings', { cookie })).toMatchObject({ status: 401 });
});

test.each([
  ['vera', 'v', 403, 403],
  ['edith', 'e', 400, 403],
  ['ada', 'a', 400, 400],
])('%s may do what the role says', async (name, password, editing, administration) => {
  const console = await start();
  const headers = basic(name, password);
  // Both requests are wrong, which only those learn who may make them.
  expect((await send(console, 'POST', '/api/topics/orders/partitions', headers, { count: 'x' })).status).toBe(editing);
  expect((await send(console, 'POST', '/api/elections', headers, { type: 'x', partitions: [] })).status).toBe(administration);
});

test('guards the API however its address is written', async () => {
  const console = await start();
  expect(await send(console, 'GET', '/%61pi/metrics')).toMatchObject({ status: 401, code: 'LOGIN_REQUIRED' });
  expect(await send(console, 'DELETE', '/ap%69/subjects/orders', basic('vera', 'v'))).toMatchObject({ code: 'NOT_ALLOWED' });
  const foreign = { ...basic('ada', 'a'), origin: 'https://evil.example' };
  expect(await send(console, 'GET', '/%61pi/metrics', foreign)).toMatchObject({ code: 'OTHER_SITE' });
});

test('lets a viewer check a schema, but not change the compatibility of its subject', async () => {
  const console = await start();
  const path = '/api/subjects/orders/compatibility';
  expect(await send(console, 'POST', path, basic('vera', 'v'), {})).toMatchObject({ code: 'NO_REGISTRY' });
  expect(await send(console, 'PUT', path, basic('vera', 'v'), { compatibility: 'NONE' })).toMatchObject({ code: 'NOT_ALLOWED' });
});

test('nobody changes anything in read-only mode', async () => {
  const console = await start({ isReadOnly: true });
  expect((await send(console, 'GET', '/api/settings', basic('ada', 'a'))).body).toMatchObject({
    isReadOnly: true,
    isAdmin: false,
  } satisfies Partial<ConsoleSettings>);
  expect(await send(console, 'DELETE', '/api/topics/orders', basic('ada', 'a'))).toMatchObject({ status: 403, code: 'READ_ONLY' });
});

test('refuses further logins of a user after ten wrong passwords, and not those of others', async () => {
  const console = await start();
  const attempts = await Promise.all(Array.from({ length: 11 }, () => login(console, 'ada', 'guess')));
  expect(attempts.filter(({ status }) => status === 401)).toHaveLength(10);
  expect(await login(console, 'ada', 'a')).toMatchObject({ status: 429, code: 'TOO_MANY_ATTEMPTS' });
  expect(await login(console, 'vera', 'v')).toMatchObject({ status: 200 });
});

test('refuses a huge name, and a name that has a part of the password', async () => {
  const console = await start({ users: 'ada: two:parts, admin' });
  expect((await login(console, 'x'.repeat(5_000), '')).status).toBe(400);
  expect((await login(console, 'ada:two', 'parts')).status).toBe(401);
  expect((await login(console, 'ada', 'two:parts')).status).toBe(200);
});

test('lets a script send many requests at once', async () => {
  const console = await start();
  const all = await Promise.all(Array.from({ length: 30 }, () => send(console, 'GET', '/api/settings', basic('vera', 'v'))));
  expect(new Set(all.map(({ status }) => status))).toEqual(new Set([200]));
});

test('accepts a password that is stored as a hash', async () => {
  const hash = await hashPassword('long and secret', new Uint8Array([1, 2, 3]));
  const console = await start({ users: `ada: ${hash}, admin` });
  expect((await login(console, 'ada', 'long and secret')).status).toBe(200);
  expect((await login(console, 'ada', hash)).status).toBe(401);
});

test('serves HTTPS, and sends its cookie over nothing else', async () => {
  const validity = { validFromMs: Date.now() - 60_000, validForDays: 1 };
  const authority = createCertificate({ commonName: 'authority', issuer: null, ...validity });
  const { key, cert } = createCertificate({ commonName: 'console', issuer: authority, hosts: ['127.0.0.1'], ...validity });
  const console = await start({ certificate: key + cert });
  expect(console.url).toMatch(/^https:/);
  const cookie = await new Promise<string>((resolve, reject) => {
    request(
      `${console.url}/api/login`,
      { method: 'POST', ca: authority.cert, headers: { 'content-type': 'application/json' } },
      (response) => {
        response.resume();
        resolve(response.headers['set-cookie']?.[0] ?? '');
      },
    )
      .on('error', reject)
      .end(JSON.stringify({ name: 'ada', password: 'a' }));
  });
  expect(cookie).toContain('; Secure');
  await expect(start({ certificate: cert })).rejects.toThrow('expected PEM text with a private key and its certificate');
});

test('does not start unprotected if an option has the name of its flag', async () => {
  await expect(start({ readOnly: true })).rejects.toThrow("unknown option 'readOnly'. Did you mean 'isReadOnly'?");
});
