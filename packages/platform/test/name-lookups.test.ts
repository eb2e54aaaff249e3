import dns from 'node:dns';
import { afterEach, expect, test, vi } from 'vitest';
import { nodeNetwork, nodeTimers } from '../src/index.js';
import { NameLookups } from '../src/node/name-lookups.js';

afterEach(() => {
  vi.restoreAllMocks();
});

const loopback = [{ address: '127.0.0.1', family: 4 }];
const turn = () => new Promise(setImmediate);

function world() {
  const running = new Map<string, { resolve: (addresses: typeof loopback) => void; reject: (error: Error) => void }>();
  const state = { nowMs: 0, started: [] as string[] };
  const lookups = new NameLookups(
    (host) => {
      state.started.push(host);
      return new Promise((resolve, reject) => running.set(host, { resolve, reject }));
    },
    () => state.nowMs,
  );
  const outcome = (host: string) => lookups.addresses(host).catch((error: Error) => error.message);
  const fail = async (afterMs: number, ...hosts: string[]) => {
    const outcomes = hosts.map(outcome);
    state.nowMs += afterMs;
    for (const host of hosts) running.get(host)!.reject(new Error('no response'));
    await Promise.all(outcomes);
  };
  return { state, running, outcome, fail };
}

test('shares a running lookup, and looks the name up again afterwards', async () => {
  const { state, running, outcome } = world();
  const both = Promise.all([outcome('a'), outcome('a')]);
  running.get('a')!.resolve(loopback);
  expect(await both).toEqual([loopback, loopback]);
  void outcome('a');
  expect(state.started).toEqual(['a', 'a']);
});

test('remembers a slow failure for ten seconds at most, and a quick one not at all', async () => {
  const { state, outcome, fail } = world();
  await fail(5, 'quick');
  await fail(30_000, 'slow');
  state.nowMs += 9999;
  expect(await outcome('slow')).toBe('no response');
  void outcome('quick');
  expect(state.started).toEqual(['quick', 'slow', 'quick']);
  state.nowMs += 1;
  void outcome('slow');
  await turn();
  expect(state.started).toEqual(['quick', 'slow', 'quick', 'slow']);
});

test('tries silent names one at a time, and others at once', async () => {
  const { state, running, outcome, fail } = world();
  await fail(10_000, 'a', 'b');
  state.nowMs += 10_000;
  state.started.length = 0;
  const [, second] = [outcome('a'), outcome('b'), outcome('living')];
  await turn();
  expect(state.started).toEqual(['living', 'a']);
  running.get('a')!.reject(new Error('no response'));
  await turn();
  running.get('b')!.resolve(loopback);
  expect(await second).toEqual(loopback);
});

test('attempts to connect that give up share one lookup, with TLS too', async () => {
  const ends: ((error: Error) => void)[] = [];
  vi.spyOn(dns, 'lookup').mockImplementation(((_host: string, _options: unknown, done: (error: Error) => void) =>
    ends.push(done)) as never);
  const network = nodeNetwork(nodeTimers());
  for (const more of [{}, {}, { tls: { clientCertificates: 'none', verifiesHostName: true } } as const])
    await expect(network.connect({ host: 'silent.test', port: 1, timeoutMs: 1, ...more })).rejects.toMatchObject({ code: 'ETIMEDOUT' });
  expect(ends).toHaveLength(1);
  ends[0]!(new Error('no response'));
  await turn();
});
