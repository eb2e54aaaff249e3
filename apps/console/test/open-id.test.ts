/** The login by OpenID Connect, at a certified provider on this machine. No cluster is needed for it. */
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { type ConsoleOptions, type RunningConsole, startConsole } from '../src/index.js';
import { type RunningProvider, startProvider } from './open-id-provider.js';

let provider: RunningProvider;
const started: RunningConsole[] = [];

beforeAll(async () => void (provider = await startProvider()));
afterAll(() => provider.stop());
afterEach(async () => void (await Promise.all(started.splice(0).map((one) => one.stop()))));

async function start(more: string = '', options: Partial<ConsoleOptions> = {}): Promise<string> {
  const console = await startConsole({ bootstrapServers: '127.0.0.1:1', port: 0, openId: `${provider.settings}\n${more}`, ...options });
  started.push(console);
  return console.url;
}

/** Keeps cookies and follows redirects, as a browser does. */
class Visitor {
  readonly #cookies = new Map<string, string>();

  /** Stops at a page, or in front of an address that contains `before`. */
  async open(address: string, { form, before }: { form?: Record<string, string>; before?: string } = {}): Promise<string> {
    if (before !== undefined && new URL(address).pathname.includes(before)) return address;
    const response = await this.fetch(address, form && { method: 'POST', body: new URLSearchParams(form) });
    const location = response.headers.get('location');
    return location === null ? address : this.open(new URL(location, address).href, { ...(before !== undefined && { before }) });
  }

  async fetch(address: string, init: RequestInit = {}): Promise<Response> {
    const response = await fetch(address, { ...init, redirect: 'manual', headers: { cookie: [...this.#cookies.values()].join('; ') } });
    for (const [cookie = ''] of response.headers.getSetCookie().map((line) => line.split(';')))
      this.#cookies.set(cookie.split('=')[0]!, cookie);
    return response;
  }

  async json(address: string): Promise<unknown> {
    return (await this.fetch(address)).json();
  }

  async logIn(url: string, name: string, { page = '/', ...options }: { page?: string; before?: string } = {}): Promise<string> {
    return this.open(await this.open(`${url}/api/login/openid?${new URLSearchParams({ page })}`), { form: { name }, ...options });
  }
}

test.each([
  ['ada', '', { isAdmin: true, isReadOnly: false }],
  ['edith', '', { isAdmin: false, isReadOnly: false }],
  ['nobody', 'role.viewer=*', { isAdmin: false, isReadOnly: true }],
  ['nobody', 'roles.claim=realm_access.roles\nrole.editor=nested', { isAdmin: false, isReadOnly: false }],
])('gives %s the role of the claim (%j)', async (name, more, expected) => {
  const [url, visitor] = [await start(more), new Visitor()];
  expect(await visitor.json(`${url}/api/settings`)).toMatchObject({ code: 'LOGIN_REQUIRED' });
  expect(await visitor.json(`${url}/api/login`)).toEqual({ hasPasswords: false, hasOpenId: true, problem: null });
  expect(await visitor.logIn(url, name, { page: '/topics/orders?text=a%20b' })).toBe(`${url}/topics/orders?text=a%20b`);
  expect(await visitor.json(`${url}/api/settings`)).toMatchObject({ user: name, ...expected });
  await visitor.fetch(`${url}/api/login`, { method: 'DELETE' });
  expect(await visitor.json(`${url}/api/settings`)).toMatchObject({ code: 'LOGIN_REQUIRED' });
});

test.each([
  ['', `Basic ${btoa('console:s-e_c.r~e%2Bt')}`],
  ['client.auth.method=client_secret_post', undefined],
])('sends the secret as %j says, and escapes only what must be', async (more, authorization) => {
  const [url, visitor] = [await start(more), new Visitor()];
  await visitor.logIn(url, 'ada');
  expect(await visitor.json(`${url}/api/settings`)).toMatchObject({ user: 'ada' });
  expect(provider.authorizations.at(-1)).toBe(authorization);
});

test('makes everybody a viewer in read-only mode', async () => {
  const [url, visitor] = [await start('', { isReadOnly: true }), new Visitor()];
  await visitor.logIn(url, 'ada');
  expect(await visitor.json(`${url}/api/settings`)).toMatchObject({ user: 'ada', isAdmin: false, isReadOnly: true });
});

test.each([
  ['nobody', '', 'User nobody has no role in the console'],
  ['in-many-groups', '', 'sent no claim groups. Microsoft Entra ID omits it above 200 groups'],
  ['ada', 'client.secret=wrong', 'Check client.id and client.secret'],
  ['ada', 'roles.claim=email\nrole.admin=ada@shop.example', 'User ada has no role'],
])('does not let %s in (%j), and says why once', async (name, more, problem) => {
  const [url, visitor] = [await start(more), new Visitor()];
  await visitor.logIn(url, name);
  expect(await visitor.json(`${url}/api/settings`)).toMatchObject({ code: 'LOGIN_REQUIRED' });
  expect(await visitor.json(`${url}/api/login`)).toMatchObject({ problem: expect.stringContaining(problem) });
  expect(await visitor.json(`${url}/api/login`)).toMatchObject({ problem: null });
});

test('accepts the response of the provider only in the browser that began the login', async () => {
  const [url, other] = [await start(), new Visitor()];
  const callback = await new Visitor().logIn(url, 'ada', { before: '/callback' });
  await other.open(callback);
  expect(await other.json(`${url}/api/login`)).toMatchObject({ problem: expect.stringContaining('did not begin at this address') });
  await other.open(`${url}/api/login/openid`);
  await other.open(callback);
  expect(await other.json(`${url}/api/login`)).toMatchObject({ problem: expect.stringContaining('"state"') });
  expect(await other.json(`${url}/api/settings`)).toMatchObject({ code: 'LOGIN_REQUIRED' });
});

test.each(['//127.0.0.1:2/', '/\\127.0.0.1:2/', 'http://127.0.0.1:2/'])(
  'stays in the console after a login for the page %s',
  async (page) => {
    const url = await start();
    expect(await new Visitor().logIn(url, 'ada', { page })).toBe(`${url}/`);
  },
);

test('starts while the provider is away, and lets the users of the file in', async () => {
  const [url, visitor] = [await start('issuer=http://127.0.0.1:2', { users: 'robot: r, viewer' }), new Visitor()];
  await visitor.open(`${url}/api/login/openid`);
  expect(await visitor.json(`${url}/api/login`)).toMatchObject({ problem: expect.stringContaining('http://127.0.0.1:2/ cannot be used') });
  expect((await fetch(`${url}/api/settings`, { headers: { authorization: `Basic ${btoa('robot:r')}` } })).status).toBe(200);
});

test.each([
  ['clientid=x', 'line 6 has an unknown setting'],
  ['issuer=http://login.example', 'expected https'],
  ['client.auth.method=post', 'expected client_secret_basic or client_secret_post'],
  ['scope=email', 'expected openid'],
  ['console.url=https://console.example/kafka', 'expected only a scheme'],
])('does not start with %s', (more, message) => expect(start(more)).rejects.toThrow(message));
