/**
 * Random changes of keys, trust stores, credentials and ACLs. A node that does not report a problem must connect again after a restart, a
 * safe change is neither refused nor reported, and a tool makes an unsafe one only with --allow-lockout.
 */
import { connect } from 'node:tls';
import { reportedLoginProblems } from '@millrace/config';
import { startConsole } from '@millrace/console';
import { Consumer } from '@millrace/consumer';
import type { Random } from '@millrace/platform';
import { Simulation } from '@millrace/platform/simulated';
import { Producer } from '@millrace/producer';
import { expect, onTestFinished, test, vi } from 'vitest';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { succeeded } from '../src/cli/admin-results.js';
import { aclsTool } from '../src/tools/acls.js';
import { applyTool } from '../src/tools/apply/apply.js';
import { configsTool } from '../src/tools/configs/configs.js';
import { doctorTool } from '../src/tools/doctor.js';
import { healthTool } from '../src/tools/health.js';
import { authorities, brokerAcl, nodeIds, patience, type SecureCluster, secureCluster } from './secure-cluster.js';

const STEPS = 6;

/** The files of one node, by the indexes of CAs. */
interface Stores {
  readonly issuer: number;
  readonly serial: number;
  readonly trusted: readonly number[];
  readonly isTorn?: boolean;
}

const pick = <T>(random: Random, items: readonly T[]): T => items[random.below(items.length)];

function install(cluster: SecureCluster, id: number, { issuer, serial, trusted, isTorn }: Stores): void {
  cluster.write(`trust-${id}.pem`, trusted.map((index) => authorities[index].ca).join(''));
  cluster.write(`key-${id}.pem`, authorities[issuer].keyStores[serial].slice(0, isTorn ? 900 : undefined));
}

/** Whether a client that trusts only this CA accepts the node. */
function isIssuedBy(cluster: SecureCluster, id: number, issuer: number): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host: '127.0.0.1', port: cluster.portOf(id), ca: authorities[issuer].ca, rejectUnauthorized: false }, () => {
      resolve(socket.authorized);
      socket.end();
    });
    socket.on('error', reject);
  });
}

/** The nodes whose /can-stop names a problem with a login of their own. */
async function reporters(cluster: SecureCluster): Promise<number[]> {
  const pages = await Promise.all(nodeIds.map((id) => cluster.page(id, '/can-stop')));
  return nodeIds.filter((_, index) => pages[index].text.includes('the node could not connect again'));
}

/** The tool must agree with /can-stop, whichever broker it asks first. */
async function expectRefusal(cluster: SecureCluster, random: Random, id: number, story: string): Promise<void> {
  const bootstrap = `127.0.0.1:${cluster.portOf(pick(random, nodeIds))}`;
  const { exitCode, output } = await cluster.run(healthTool, [
    '--can-stop',
    String(id),
    '--bootstrap-server',
    bootstrap,
    '--timeout',
    '30000',
  ]);
  expect(output, story).toContain(`a restart of node ${id} may cause a lockout`);
  expect(exitCode, story).toBe(1);
}

async function changeStores(cluster: SecureCluster, random: Random, before: readonly Stores[]): Promise<readonly Stores[]> {
  const change = pick<(old: Stores) => Stores>(random, [
    (old) => ({ ...old, serial: 1 - old.serial }),
    (old) => ({ ...old, issuer: 1 - old.issuer }),
    (old) => ({ ...old, trusted: [0, 1] }),
    (old) => ({ ...old, trusted: [old.issuer] }),
    (old) => ({ ...old, trusted: [1 - old.issuer] }),
    (old) => ({ ...old, issuer: 1 - old.issuer, trusted: [1 - old.issuer] }),
    (old) => ({ ...old, isTorn: true }),
  ]);
  const changed = pick(random, [nodeIds, nodeIds, [1], [2], [3]]);
  const after = before.map((old, index) => (changed.includes(index + 1) ? change(old) : old));
  const story = `${JSON.stringify(before)} -> ${JSON.stringify(after)}`;
  for (const id of changed) install(cluster, id, after[id - 1]);
  const isSafe = after.every(({ issuer, isTorn }) => !isTorn && after.every(({ trusted }) => trusted.includes(issuer)));
  // Each node loads its files for the first request, so only the second one sees all of them.
  await reporters(cluster);
  const reporting = await reporters(cluster);
  if (isSafe) expect(reporting, story).toEqual([]);
  const silent = nodeIds.filter((id) => !reporting.includes(id));
  if (silent.length > 0) await expect(cluster.restart(pick(random, silent)), story).resolves.toBeUndefined();
  for (const id of changed) {
    const { issuer, trusted, isTorn } = after[id - 1];
    const served = trusted.includes(issuer) && !isTorn ? issuer : before[id - 1].issuer;
    expect(await isIssuedBy(cluster, id, served), story).toBe(true);
  }
  if (isSafe) return after;
  await expect.poll(() => reporters(cluster), { ...patience, message: story }).not.toEqual([]);
  await expectRefusal(cluster, random, pick(random, await reporters(cluster)), story);
  for (const id of changed) install(cluster, id, before[id - 1]);
  await expect.poll(() => reporters(cluster), patience).toEqual([]);
  return before;
}

async function changeAccess(cluster: SecureCluster, random: Random): Promise<void> {
  const user = pick(random, ['broker', 'broker', 'broker', 'alice']);
  const others = ['admin', 'broker', 'alice'].filter((name) => name !== user).map((name) => `{ name: ${name} }`);
  const configs = (...args: string[]) => ({ tool: configsTool, args: ['--alter', '--user', user, ...args] });
  const acls = (...args: string[]) => ({ tool: aclsTool, args: ['--cluster', '--force', ...args] });
  const apply = (text: string, ...args: string[]) => ({
    tool: applyTool,
    args: ['--file', cluster.write(`${text.replaceAll(/\W/g, '')}.yaml`, text), ...args],
  });
  const isOwn = user === 'broker';
  const { tool, args, locksOut } = pick(random, [
    { ...configs('--delete-config', 'SCRAM-SHA-512'), locksOut: isOwn },
    { ...configs('--add-config', 'SCRAM-SHA-512=[password=other]'), locksOut: isOwn },
    { ...configs('--add-config', `SCRAM-SHA-512=[iterations=5000,password=${user}-secret]`), locksOut: false },
    { ...apply(`users: [${others.join()}]`, '--prune'), locksOut: isOwn },
    { ...apply(`users: [{ name: ${user}, password: { env: OTHER } }]`), locksOut: isOwn },
    { ...apply(`users: [{ name: ${user}, iterations: 6000, password: { env: SAME } }]`), locksOut: false },
    { ...apply('acls: []', '--prune'), locksOut: true },
    { ...acls('--remove'), locksOut: true },
    { ...acls('--add', '--deny-principal', `User:${user}`), locksOut: isOwn },
    { ...acls('--add', '--deny-principal', 'User:*', '--deny-host', '10.0.0.0/8'), locksOut: false },
  ]);
  const isForced = locksOut && random.float() < 0.5;
  const environment = { OTHER: 'other', SAME: `${user}-secret` };
  const { exitCode, output } = await cluster.run(tool, [...args, ...(isForced ? ['--allow-lockout'] : [])], environment);
  const story = `${args.join(' ')}: ${output}`;
  await cluster.settled();
  if (isForced) {
    await expect.poll(() => reporters(cluster), { ...patience, message: story }).toEqual(nodeIds);
    const [{ configs: entries }] = await cluster.admin.describeConfigs([{ type: 'broker', name: '1' }]);
    expect(reportedLoginProblems(entries)[0], story).toMatchObject({ listener: 'SASL_SSL', user: 'broker' });
    await expectRefusal(cluster, random, pick(random, nodeIds), story);
    await restoreAccess(cluster);
  } else {
    expect(await reporters(cluster), story).toEqual([]);
    await expect(cluster.restart(pick(random, nodeIds)), story).resolves.toBeUndefined();
  }
  expect(exitCode, story).toBe(locksOut && !isForced ? 1 : 0);
  expect(output.includes('--allow-lockout'), story).toBe(locksOut && !isForced);
  if (!isOwn) await restoreAccess(cluster);
}

/** The repair of the brokers' password needs no flag. */
async function restoreAccess(cluster: SecureCluster): Promise<void> {
  for (const user of ['broker', 'alice']) {
    const args = ['--alter', '--user', user, '--add-config', `SCRAM-SHA-512=[password=${user}-secret]`];
    expect(await cluster.run(configsTool, args)).toMatchObject({ exitCode: 0 });
  }
  succeeded(await cluster.admin.createAcls([brokerAcl]));
  succeeded(await cluster.admin.deleteAcls([{ permission: 'deny' }]));
  await cluster.settled();
  await expect.poll(() => reporters(cluster), patience).toEqual([]);
}

test.each(seeds({ short: 2, full: 40 }))(
  'a node connects again after a restart, unless it has reported that it cannot: seed %i',
  { timeout: 300_000 },
  async (seed) => {
    const { random } = new Simulation(seed).node('changes').platform;
    const cluster = await secureCluster();
    await restoreAccess(cluster);
    let stores: readonly Stores[] = nodeIds.map(() => ({ issuer: 0, serial: 0, trusted: [0] }));
    for (let step = 0; step < STEPS; step++) {
      if (random.float() < 0.5) stores = await changeStores(cluster, random, stores);
      else await changeAccess(cluster, random);
    }
  },
);

test(
  'a key store of a foreign CA is one finding, and health refuses to stop its node through every broker',
  { timeout: 120_000 },
  async () => {
    const cluster = await secureCluster();
    install(cluster, 2, { issuer: 1, serial: 0, trusted: [0] });
    await expect.poll(() => reporters(cluster), patience).toEqual([2]);
    expect((await cluster.page(1, '/can-stop')).text).toContain('node 2 could not connect again');
    const { output } = await cluster.run(doctorTool, ['--json', '--timeout', '30000']);
    expect(JSON.parse(output).findings.filter(({ check }) => check === 'logins')).toMatchObject([{ nodeIds: [2] }]);
    for (const id of nodeIds) {
      const args = ['--can-stop', '2', '--bootstrap-server', `127.0.0.1:${cluster.portOf(id)}`, '--timeout', '30000'];
      expect(await cluster.run(healthTool, args)).toEqual({
        exitCode: 1,
        output: expect.stringContaining('a restart of node 2 may cause a lockout'),
      });
    }
  },
);

test('doctor shows its client certificate to the listeners that require one', { timeout: 120_000 }, async () => {
  const cluster = await secureCluster({ hasClientCertificate: true });
  const warnings = nodeIds.map((id) => vi.spyOn(cluster.running.get(id).node.platform.logger, 'warn'));
  const findings = async () => JSON.parse((await cluster.run(doctorTool, ['--timeout', '30000', '--json'])).output).findings;
  // The nodes use the disk of this machine, however full it is. If it is busy, doctor asks for another run.
  await expect.poll(async () => (await findings()).filter(({ check }) => check !== 'disks')).toEqual([]);
  await reporters(cluster);
  expect(warnings.flatMap(({ mock }) => mock.calls).filter(([line]) => line.startsWith('refusing'))).toEqual([]);
});

test('the console refuses to lock out the brokers', { timeout: 120_000 }, async () => {
  const cluster = await secureCluster();
  const { bootstrapServers, ...client } = cluster.client;
  const running = await startConsole({ bootstrapServers, client, port: 0 });
  onTestFinished(() => running.stop());
  const statusOf = async (method: string, path: string, body?: object): Promise<number> => {
    const content = body && { body: JSON.stringify(body), headers: { 'content-type': 'application/json' } };
    const response = await fetch(`${running.url}/api/${path}`, { method, ...content });
    await response.text();
    return response.status;
  };
  const credential = 'users/broker/SCRAM-SHA-512';
  expect(await statusOf('DELETE', credential)).toBe(409);
  expect(await statusOf('PUT', credential, { password: 'other' })).toBe(409);
  expect(await statusOf('DELETE', 'acls', brokerAcl)).toBe(409);
  expect(await statusOf('POST', 'acls', [{ ...brokerAcl, permission: 'deny' }])).toBe(409);
  expect(await statusOf('POST', 'acls', [{ ...brokerAcl, permission: 'deny', principal: 'User:alice' }])).toBe(200);
  expect(await statusOf('PUT', credential, { password: 'broker-secret' })).toBe(200);
  expect(await statusOf('DELETE', `${credential}?allowLockout=true`)).toBe(200);
  // Nobody asks for this check: the change itself starts it.
  await expect.poll(() => cluster.running.get(1).node.logins.problems[0]?.kind, patience).toBe('credentials');
});

test('a slow login that has passed does not hide a later deletion of its credential', { timeout: 120_000 }, async () => {
  const cluster = await secureCluster();
  const { logins, platform } = cluster.running.get(1).node;
  // The fourth response of a connection ends a login with SCRAM.
  const held = [];
  let isHolding = true;
  const open = platform.network.connect.bind(platform.network);
  vi.spyOn(platform.network, 'connect').mockImplementation(async (options) => {
    const socket = await open(options);
    const [start, writeAll] = [socket.start.bind(socket), socket.writeAll.bind(socket)];
    let requests = 0;
    socket.writeAll = (buffers) => {
      if (Buffer.concat(buffers).includes('login-check')) requests++;
      return writeAll(buffers);
    };
    socket.start = (handler) =>
      start({
        onBytes(view) {
          const copy = Buffer.from(view);
          if (isHolding && requests === 4) held.push(() => handler.onBytes(copy));
          else handler.onBytes(copy);
        },
        onDrain: () => handler.onDrain(),
        onClose: (error) => handler.onClose(error),
      });
    return socket;
  });
  await expect.poll(async () => (await logins.check(), held.length), patience).toBeGreaterThanOrEqual(nodeIds.length);
  const deletion = ['--alter', '--user', 'broker', '--delete-config', 'SCRAM-SHA-512', '--allow-lockout'];
  expect(await cluster.run(configsTool, deletion)).toMatchObject({ exitCode: 0 });
  await cluster.settled();
  // The deletion starts checks of its own, which must end while the logins are held.
  for (let count = 0; count < 2; count++) await logins.check();
  isHolding = false;
  for (const release of held) release();
  await expect.poll(() => logins.problems[0]?.kind, patience).toBe('credentials');
});

test('the documented change of the CA loses no record under load, with a restart in each phase', { timeout: 300_000 }, async () => {
  const cluster = await secureCluster();
  await using producer = new Producer(cluster.client);
  let sent = 0;
  const ending = new AbortController();
  const load = (async () => {
    while (!ending.signal.aborted) {
      await producer.send({ topic: 'orders', partition: sent % 3, value: String(sent) });
      sent++;
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
  })();
  const phases = [
    { issuer: 0, serial: 0, trusted: [0, 1] },
    { issuer: 1, serial: 0, trusted: [0, 1] },
    { issuer: 1, serial: 0, trusted: [1] },
  ];
  try {
    for (const [index, stores] of phases.entries()) {
      const sentBefore = sent;
      for (const id of nodeIds) {
        install(cluster, id, stores);
        await expect.poll(async () => (await cluster.page(id, '/can-stop')).text, patience).toBe('can stop');
        expect(await isIssuedBy(cluster, id, stores.issuer)).toBe(true);
        if (id === 2) await cluster.restart(nodeIds[(index + 1) % 2]);
      }
      await expect.poll(() => sent, patience).toBeGreaterThan(sentBefore);
    }
  } finally {
    ending.abort();
    await load;
  }

  await using consumer = new Consumer({ ...cluster.client, autoOffsetReset: 'earliest' });
  consumer.assign([0, 1, 2].map((partition) => ({ topic: 'orders', partition })));
  const read: number[] = [];
  while (read.length < sent) for (const { value } of await consumer.poll({ timeoutMs: 500 })) read.push(Number(String(value)));
  expect(read.toSorted((left, right) => left - right)).toEqual(Array.from({ length: sent }, (_, index) => index));
});
