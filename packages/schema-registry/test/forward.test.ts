/** What a follower sends to the leader. A mock takes the place of the HTTP client. */
import { nodeTimers } from '@millrace/platform';
import { expect, onTestFinished, test, vi } from 'vitest';
import { CALLER_HEADER, InstanceKeys } from '../src/auth/instance-keys.js';
import { parseGrant } from '../src/auth/permissions.js';
import { TestServer, type TestServerOptions } from './test-server.js';

const leader = { scheme: 'http', host: '127.0.0.1', port: 1, isEligible: true, isLeader: true } as const;
const int = { schema: '"int"' };

async function following(authenticator: TestServerOptions['authenticator'] = {}, instanceKeys?: InstanceKeys) {
  const fetch = vi.fn(async (_url: string, _request: { headers: object }) => ({ status: 200, text: async () => '"from the leader"' }));
  const follower = await TestServer.start({
    authenticator,
    election: { start: (listener) => listener.onFollowing(leader), async stop() {} },
    service: { forwarding: { timers: nodeTimers(), headers: ['x-listed'], http: { fetch } as never, instanceKeys } },
  });
  onTestFinished(() => follower.stop());
  return { follower, fetch };
}

test('forwards the standard headers, the listed ones and the caller, and no others', async () => {
  const authenticator = { tokens: async () => new Set(['team']), grants: [parseGrant('team:write:s')] };
  const { follower, fetch } = await following(authenticator, new InstanceKeys());
  const headers = { authorization: 'Bearer token', 'x-request-id': 'r1', 'x-listed': 'yes' };
  expect((await follower.request('POST', '/subjects/s/versions', int, { ...headers, 'x-other': 'no' })).json).toBe('from the leader');
  expect(fetch.mock.calls[0]![1].headers).toEqual({
    ...headers,
    'content-type': 'application/vnd.schemaregistry.v1+json',
    'x-forward': 'true',
    'millrace-caller-roles': 'none',
    [CALLER_HEADER]: expect.any(String),
  });
});

test('forwards a batch of associations as a whole', async () => {
  const { follower } = await following();
  const requests = [
    { resourceName: 'orders', resourceNamespace: 'n', resourceId: 'id', associations: [{ opType: 'CREATE', schema: int }] },
  ];
  expect((await follower.request('POST', '/associations:batchMutate', { requests })).json).toBe('from the leader');
});

test('holds concurrent requests that together exceed the size limit of one', async () => {
  const { follower, fetch } = await following();
  const send = () => follower.request('POST', '/subjects/s/versions', JSON.stringify(int).padEnd(600_000));
  // The second request arrives while the first one waits for the leader.
  fetch.mockImplementationOnce(async () => ({ status: (await send()).status, text: async () => '{}' }));
  expect((await send()).status).toBe(200);
  expect(fetch).toHaveBeenCalledTimes(2);
});

test('waits during an election until a leader is known', async () => {
  const start = vi.fn();
  const follower = await TestServer.start({ election: { start, async stop() {} } });
  onTestFinished(() => follower.stop());
  const [listener] = start.mock.calls[0]!;
  const known = follower.node.leaderKnown(600_000).then(() => 'known');
  const state = () => Promise.race([known, new Promise((resolve) => setImmediate(resolve, 'waiting'))]);
  listener.onFollowing(null);
  expect(await state()).toBe('waiting');
  listener.onFollowing(leader);
  expect(await state()).toBe('known');
});

/** A follower whose timers run only when the test says so, and whose leader responds only then too. */
async function withSilentLeader() {
  const start = vi.fn();
  const due = new Set<() => void>();
  const timers = { ...nodeTimers(), schedule: (_ms, run) => (due.add(run), { cancel: () => due.delete(run) }) };
  const lines: unknown[] = [];
  const log = (message, fields) => lines.push(fields === undefined ? message : `${message} ${fields.leader}`);
  const logger = { debug() {}, info: log, warn: log, error: log, child: () => logger } as never;
  let respond;
  const fetch = vi.fn(
    (_url, { signal }) =>
      new Promise((resolve, reject) => {
        respond = () => resolve({ status: 200, text: async () => '{"id":1}' });
        signal.addEventListener('abort', () => reject(signal.reason));
      }),
  );
  const follower = await TestServer.start({
    election: { start, async stop() {} },
    platform: { timers: timers as never, logger },
    service: { forwarding: { timers: nodeTimers(), headers: [], http: { fetch } as never } },
  });
  onTestFinished(() => follower.stop());
  lines.length = 0;
  const [listener] = start.mock.calls[0]!;
  listener.onFollowing(leader);
  return { follower, listener, fetch, lines, respond: () => respond(), passTime: () => [...due].forEach((run) => run()) };
}

test.each([
  ['this instance is elected', (listener) => listener.onElected(), true, 50003],
  ['a third one is elected', (listener) => listener.onFollowing({ ...leader, port: 2 }), true, 50003],
  ['a third one is elected after a gap', (listener) => [null, { ...leader, port: 2 }].forEach(listener.onFollowing), true, 50003],
  ['the former leader responds at once', (listener) => listener.onElected(), false, undefined],
  ['the same leader is elected again', (listener) => [null, { ...leader }].forEach(listener.onFollowing), true, undefined],
  ['no leader is known', (listener) => listener.onFollowing(null), true, undefined],
])('ends a forwarded write only if its leader is replaced and silent: %s', async (_, elect, isLate, errorCode) => {
  const { follower, listener, fetch, respond, passTime } = await withSilentLeader();
  const response = follower.request('POST', '/subjects/s/versions', int);
  await vi.waitUntil(() => fetch.mock.calls.length > 0, { interval: 1, timeout: 30_000 });
  elect(listener);
  if (isLate) passTime();
  respond();
  expect((await response).json).toMatchObject(errorCode === undefined ? { id: 1 } : { error_code: errorCode });
});

test('logs only changes of the leader', async () => {
  const { listener, lines } = await withSilentLeader();
  for (const one of [leader, null, null, null, leader, leader, { ...leader, port: 2 }]) listener.onFollowing(one);
  expect(lines).toEqual([
    'following the leader http://127.0.0.1:1',
    'no leader is known, so writes wait for an election',
    'following the leader http://127.0.0.1:1',
    'following the leader http://127.0.0.1:2',
  ]);
});
