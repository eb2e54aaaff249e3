/** Slow and silent URLs, in virtual time. */
import { Simulation } from '@millrace/platform/simulated';
import { SchemaRegistryClient, type Fetch } from '@millrace/serde';
import { caseCount, firstSeed } from '@millrace/tests/settings/seeds.js';
import fc from 'fast-check';
import { expect, test } from 'vitest';

const schema = { schema: '"int"' };
const responses = {
  ok: [200, { ...schema, id: 7, subject: 's', version: 1 }],
  busy: [503, {}],
  noLeader: [500, { error_code: 50003 }],
  noSubject: [404, { error_code: 40401 }],
  noId: [404, { error_code: 40403 }],
  noRegistry: [404, '<html>'],
  unauthorized: [401, { error_code: 40101 }],
  incompatible: [409, { error_code: 409 }],
} as const;
type Instance = [seconds: number, response: keyof typeof responses];
const silent: Instance = [Infinity, 'ok'];
const ok: Instance = [0, 'ok'];

/** The instances have the URLs http://host0, http://host1 and so on. A test may change them between calls. */
function registryOf(instances: Instance[], options = {}) {
  const simulation = new Simulation({ seed: 1 });
  const { timers, clock, random } = simulation.node('client').platform;
  const sent: string[] = [];
  const warnings: string[] = [];
  const open = new Set();
  const seconds = () => Math.round(simulation.timeMs / 1000);
  const fetch: Fetch = (url, { signal }) =>
    new Promise((resolve, reject) => {
      const index = Number(/\d/.exec(url)![0]);
      const [delay, name] = instances[index]!;
      const [status, body] = responses[name];
      sent.push(`${index} at ${seconds()}`);
      open.add(signal);
      signal.addEventListener('abort', () => (open.delete(signal), reject(signal.reason)));
      const respond = () => (open.delete(signal), resolve({ status, headers: new Map(), text: async () => JSON.stringify(body) }));
      if (delay < Infinity) timers.schedule(delay * 1000, respond);
    });
  const urls = instances.map((_, index) => `http://host${index}`);
  const onWarning = (message) => warnings.push(`${seconds()}: ${message}`);
  const client = new SchemaRegistryClient({ urls, fetch, timers, clock, random, onWarning, ...options });
  const run = async (call: (client: SchemaRegistryClient) => Promise<unknown>) => {
    const startSeconds = seconds();
    client.forget();
    const outcome = await simulation.complete(
      call(client).then(
        () => 'ok',
        ({ errorCode }) => errorCode,
      ),
    );
    return [outcome, seconds() - startSeconds];
  };
  const wait = (ms) => simulation.complete(new Promise((resolve) => timers.schedule(ms, resolve)));
  return { timers, run, wait, sent, warnings, open };
}

const byId = (client) => client.schemaById(7);
const lookup = (client) => client.lookup('s', schema);
const register = (client) => client.register('s', schema);

test.each([
  ['a read', byId, 3],
  ['a lookup', lookup, 3],
  ['a check', (client) => client.checkCompatibility('s', schema), 3],
  ['a registration', register, 3],
  ['an import', (client) => client.importVersion('s', { ...schema, id: 7, version: 1 }), 60],
  ['a delete', (client) => client.deleteVersion('s', 'latest'), 60],
  ['a change of the config', (client) => client.updateConfig({}), 60],
  ['a new key', (client) => client.deks.createKek({ name: 'k' }), 60],
])('sends %s to the next URL if one is silent, and stays there', async (_, call, seconds) => {
  const { run, sent, open } = registryOf([silent, ok]);
  expect([await run(call), await run(call)]).toEqual([
    ['ok', seconds],
    ['ok', 0],
  ]);
  expect(sent).toEqual(['0 at 0', `1 at ${seconds}`, `1 at ${seconds}`]);
  expect(open.size).toBe(0);
});

test.each<[string, Instance[], unknown, unknown[]]>([
  ['two silent URLs', [silent, silent, ok], byId, ['ok', 6]],
  ['a slow URL before a silent one', [[20, 'ok'], silent], byId, ['ok', 20]],
  [
    'a slow URL before a busy one',
    [
      [20, 'ok'],
      [0, 'busy'],
    ],
    register,
    ['ok', 20],
  ],
  [
    'a slow URL before one that lacks the ID',
    [
      [50, 'ok'],
      [0, 'noId'],
    ],
    byId,
    ['ok', 50],
  ],
  [
    'a slow URL before a wrong one',
    [
      [20, 'ok'],
      [0, 'noRegistry'],
    ],
    lookup,
    ['ok', 20],
  ],
  [
    'a slow URL before one with other users',
    [
      [20, 'ok'],
      [0, 'unauthorized'],
    ],
    lookup,
    ['ok', 20],
  ],
  ['a slow refusal before a silent URL', [[5, 'unauthorized'], silent], lookup, [40101, 5]],
  ['a wrong URL between a silent and a good one', [silent, [0, 'noRegistry'], ok], lookup, ['ok', 3]],
  ['a silent URL and a missing subject', [silent, [0, 'noSubject']], lookup, [40401, 3]],
  ['a silent URL and an incompatible schema', [silent, [0, 'incompatible']], register, [409, 3]],
])('returns the right response with %s', async (_, instances, call, expected) => {
  expect(await registryOf(instances).run(call as never)).toEqual(expected);
});

test('stays with the URL that has refused a request for a silent one', async () => {
  const { run } = registryOf([silent, [0, 'noSubject']]);
  expect([await run(lookup), await run(lookup)]).toEqual([
    [40401, 3],
    [40401, 0],
  ]);
});

test.each([
  [{}, ['ok', 15]],
  [{ maxRetries: 0 }, [50003, 60]],
])('registers at the new leader while the request to the vanished one still runs, with %j', async (options, expected) => {
  const instances: Instance[] = [silent, [0, 'noLeader']];
  const { run, timers } = registryOf(instances, options);
  timers.schedule(13_000, () => (instances[1] = ok));
  expect(await run(register)).toEqual(expected);
});

test('registers at an instance that has recovered, wherever the silent URLs stand', async () => {
  const shape = fc.record({ before: fc.nat(2), after: fc.nat(2), delay: fc.constantFrom(0, 1, 5), backAt: fc.nat(40) });
  const property = fc.asyncProperty(shape, fc.constantFrom('busy', 'noLeader'), async ({ before, after, delay, backAt }, failure) => {
    fc.pre(before + after > 0);
    const instances: Instance[] = [...Array(before).fill(silent), [delay, failure], ...Array(after).fill(silent)];
    const { run, timers, open } = registryOf(instances);
    timers.schedule(backAt * 1000, () => (instances[before] = ok));
    const [outcome, seconds] = await run(register);
    expect([outcome, open.size]).toEqual(['ok', 0]);
    expect(seconds).toBeLessThanOrEqual(Math.max(backAt, 3 * (before + after)) + delay + 3);
  });
  await fc.assert(property, { seed: firstSeed(), numRuns: caseCount({ short: 60, full: 5_000 }) });
});

test('does not use up its retries while a URL is silent', async () => {
  const [outcome, seconds] = await registryOf([silent, [0, 'busy']], { retryWaitMs: 0 }).run(byId);
  expect([outcome, seconds]).toEqual([503, 240]);
});

test('gives up if all URLs fail slowly', async () => {
  const slow: Instance = [7, 'busy'];
  const [outcome, seconds] = await registryOf([slow, slow, slow], { maxRetries: 1, retryWaitMs: 0 }).run(byId);
  expect([outcome, seconds < 120]).toEqual([503, true]);
});

test('tries each URL once in each round, for the whole timeout', async () => {
  const { run, sent } = registryOf([silent, silent], { maxRetries: 1, retryWaitMs: 0 });
  expect(await run(byId)).toEqual([0, 126]);
  expect(sent).toEqual(['0 at 0', '1 at 3', '0 at 63', '1 at 66']);
});

test('reads a schema at least whenever a client that waits for each URL in turn does, and no later', async () => {
  const instance = fc.tuple(
    fc.constantFrom(0, 1, 4, 7, 20, 59, Infinity),
    fc.constantFrom('ok', 'ok', 'busy', 'noId', 'noRegistry', 'unauthorized'),
  );
  const property = fc.asyncProperty(fc.array(instance, { minLength: 1, maxLength: 4 }), fc.nat(1), async (instances, maxRetries) => {
    const { run, open } = registryOf(instances as Instance[], { maxRetries });
    const [outcome, seconds] = await run(byId);
    expect(open.size).toBe(0);
    const decisive = instances.findIndex(([delay, name]) => delay < 60 && name !== 'busy');
    if (instances[decisive]?.[1] !== 'ok') return;
    expect(outcome).toBe('ok');
    expect(seconds).toBeLessThanOrEqual(3 * decisive + instances[decisive]![0]);
  });
  await fc.assert(property, { seed: firstSeed(), numRuns: caseCount({ short: 150, full: 10_000 }) });
});

const WAITED = 'a request has waited for the schema registry at http://host0: it has not responded';

test.each<[string, Instance[], string[]]>([
  ['a URL that it passes over', [silent, ok], [`3: ${WAITED}, so requests now go to http://host1`]],
  ['the only URL', [silent], [`10: ${WAITED}`]],
  ['nothing if the response is only slow', [[9, 'ok']], []],
  ['nothing if a URL fails at once', [[0, 'busy'], ok], []],
])('warns once of %s', async (_, instances, expected) => {
  const { run, warnings } = registryOf(instances);
  await run((client) => Promise.allSettled([byId(client), lookup(client)]));
  await run(register);
  expect(warnings).toEqual(expected);
});

test('warns of the next outage too, but not within a minute', async () => {
  const { run, wait, warnings } = registryOf([[11, 'ok']]);
  await run(byId);
  await run(byId);
  await wait(60_000);
  await run(byId);
  expect(warnings).toEqual([`10: ${WAITED}`, `92: ${WAITED}`]);
});

test('returns the response although onWarning throws', async () => {
  const onWarning = () => {
    throw new Error('no log');
  };
  expect(await registryOf([silent, [9, 'ok']], { onWarning }).run(byId)).toEqual(['ok', 12]);
});
