/** Makes a mistake of the matrix, and at once asks a gate or doctor. The oracle is what a restart really does. */
import { nodeChecks } from '@millrace/broker/internal';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { fileURLToPath } from 'node:url';
import { beforeAll, expect, test, vi } from 'vitest';
import { drawCell, type Fixed, trustNewCa, useNewCa } from './doctor-advice/mistakes.js';
import { prepareTools } from './doctor-advice/prepare-tools.js';
import type { SimulatedCluster } from './doctor-advice/simulated-cluster.js';

const terminal = vi.hoisted(() => ({ cluster: null }));

vi.mock('@millrace/platform', async (importOriginal) => ({
  ...(await importOriginal()),
  nodePlatform: () => terminal.cluster.platform,
  nodeTimers: () => terminal.cluster.platform.timers,
}));

beforeAll(async () => {
  await prepareTools();
  // A node loads this only if it has TLS.
  await import(fileURLToPath(new URL('../../../packages/broker/src/node/node-security.ts', import.meta.url)));
});

const draw = (seed: number, fixed?: Fixed) => drawCell(seed, (cluster) => (terminal.cluster = cluster), fixed);

async function page(cluster: SimulatedCluster, id: number, path: string) {
  const node = cluster.running.get(id)?.node;
  if (node === undefined) return { passes: false, text: 'it has not started' };
  return cluster.simulation.complete(nodeChecks(node, () => true).get(path)(), { maxTimeMs: 60_000 });
}

async function doctor(cluster: SimulatedCluster) {
  const { out, tookMs } = await cluster.run(`millrace doctor --json ${cluster.flags}`);
  expect(tookMs).toBeLessThan(10_000);
  return JSON.parse(out).findings;
}

async function problemsOf(cluster: SimulatedCluster, ids: readonly number[]): Promise<string[]> {
  const problems = [];
  for (const id of ids) {
    const { passes, text } = await page(cluster, id, '/caught-up');
    if (!passes) problems.push(`node ${id}: ${text}`);
  }
  return problems;
}

async function restart(cluster: SimulatedCluster, id: number): Promise<void> {
  cluster.machine(id).crash({ powerLost: false });
  await cluster.wait(4_000);
  await cluster.start(id);
  await cluster.wait(8_000);
}

test.each(seeds({ ci: 1, short: 3, full: 320 }))('a node that may stop right after a mistake comes back: seed %i', async (seed) => {
  const { cluster, story, wrongIds, leaderId, inject, undoOutage } = await draw(seed);
  const pick = <T>(items: readonly T[]): T => items[cluster.random.below(items.length)];
  const askedId = pick([leaderId, pick(wrongIds), pick(cluster.ids)]);
  const usesPage = pick([true, false]);
  const mayStop = async (): Promise<boolean> =>
    usesPage
      ? (await page(cluster, askedId, '/can-stop')).passes
      : (await cluster.run(`millrace health --can-stop ${askedId} ${cluster.flags}`)).code === 0;
  expect(await mayStop(), `before: ${story}`).toBe(true);
  await inject();
  if (!(await mayStop())) return;
  // A dedicated controller has no part in the connections between brokers.
  if (askedId > 10) await undoOutage();
  // A node that its own restart has broken stays broken. The stop of another one must add nothing to that.
  const healthyIds = [];
  for (const id of cluster.ids) if ((await page(cluster, id, '/caught-up')).passes) healthyIds.push(id);
  await restart(cluster, askedId);
  expect(await problemsOf(cluster, healthyIds), `${story}; stopped ${askedId}`).toEqual([]);
  const { read, acknowledged } = await cluster.records();
  expect(read, story).toEqual(acknowledged);
});

test.each(seeds({ ci: 1, short: 3, full: 320, failedOnce: [277] }))(
  'doctor names a node at fault at once, or the mistake is harmless: seed %i',
  async (seed) => {
    const { cluster, story, wrongIds, inject } = await draw(seed);
    expect(await doctor(cluster), `before: ${story}`).toEqual([]);
    await inject();
    const findings = await doctor(cluster);
    if (findings.length === 0) {
      for (const id of wrongIds) await restart(cluster, id);
      expect(await problemsOf(cluster, cluster.ids), `silent: ${story}`).toEqual([]);
      return;
    }
    const text = `${story}: ${findings.map(({ title, detail }) => `${title}: ${detail}`).join('; ')}`;
    const named = findings.flatMap(({ nodeIds = [] }) => nodeIds);
    expect(named, text).toEqual(expect.arrayContaining(wrongIds));
  },
);

// With seed 36, the broker that doctor asks cannot open a connection to the active controller.
test.each(seeds({ ci: 1, short: 3, full: 60, failedOnce: [36] }))(
  'doctor names the truststore that a change of the CA has left out: seed %i',
  async (seed) => {
    const { cluster } = await draw(seed);
    const { ids, random } = cluster;
    const forgottenId = ids[random.below(ids.length)];
    for (const id of ids) if (id !== forgottenId) await trustNewCa(cluster, id);
    await cluster.wait(11_000);
    const waitingIds = [...ids];
    while (waitingIds.length > 0) {
      const [id] = waitingIds.splice(random.below(waitingIds.length), 1);
      await useNewCa(cluster, id);
      await cluster.wait(random.below(12_000));
      const findings = await doctor(cluster);
      const story = `forgot ${forgottenId}, old keystores on ${waitingIds.join()}: ${JSON.stringify(findings)}`;
      const advice = expect.stringMatching(`^If you are changing the CA, add the new one to the truststore of node ${forgottenId}\\.`);
      expect(findings, story).toMatchObject([{ title: expect.stringMatching(`^\\w+ ${forgottenId} `), advice }]);
      expect(findings[0].nodeIds[0], story).toBe(forgottenId);
    }
    await trustNewCa(cluster, forgottenId);
    await cluster.wait(20_000);
    expect(await doctor(cluster)).toEqual([]);
  },
);

test('doctor names both nodes whose new CA the third one does not trust', async () => {
  const { cluster, wrongIds, leaderId, inject } = await draw(277, {
    mistake: 'CA that only its owners trust',
    who: 'all standbys',
    way: 'file',
  });
  await inject();
  const findings = await doctor(cluster);
  expect(findings).toMatchObject([
    { title: `Node ${leaderId} does not trust nodes ${wrongIds.join(', ')}`, nodeIds: [leaderId, ...wrongIds] },
  ]);
  expect(findings[0].advice).not.toContain('give the node a keystore');
});

/** This seed has dedicated controllers. */
const SEPARATE = 1;

test("the active controller must stay at once if its successors lose the brokers' CA, and doctor blames one of them", async () => {
  const settings = { 'broker.heartbeat.interval.ms': '2000', 'broker.session.timeout.ms': '9000' };
  const fixed = { mistake: "truststore without the brokers' CA", who: 'one standby', way: 'file', settings } as const;
  const { cluster, wrongIds, leaderId, inject } = await draw(SEPARATE, fixed);
  const ask = () => cluster.run(`millrace health --can-stop ${leaderId} ${cluster.flags}`);
  expect(await ask()).toMatchObject({ code: 0, err: '' });
  await inject();
  expect(await ask()).toMatchObject({ code: 1, err: expect.stringContaining('could refuse broker 1, 2, 3, 4') });
  const title = `Node ${wrongIds[0]} does not trust nodes 1, 2, 3, 4`;
  expect(await doctor(cluster)).toMatchObject([{ title, nodeIds: [...wrongIds, 1, 2, 3, 4] }]);
});

test("doctor names a controller's half-written keystore, and a controller that has just died", async () => {
  const { cluster, wrongIds, inject } = await draw(SEPARATE, { mistake: 'half-written keystore', who: 'one standby', way: 'file' });
  const common = { severity: 'warning', nodeIds: wrongIds };
  await inject();
  expect(await doctor(cluster)).toMatchObject([{ ...common, check: 'logins', error: expect.stringContaining('/keystore.pem') }]);
  cluster.machine(wrongIds[0]).crash({ powerLost: false });
  expect(await doctor(cluster)).toMatchObject([{ ...common, check: 'quorum', detail: `node ${wrongIds[0]} refuses connections` }]);
});

test('doctor names all brokers that the controllers refuse, also when they are fenced', async () => {
  const fixed = { mistake: "truststore without the brokers' CA", who: 'all standbys', way: 'file' } as const;
  const { cluster, leaderId, inject } = await draw(SEPARATE, fixed);
  await inject();
  await cluster.wait(11_000);
  cluster.machine(leaderId).crash({ powerLost: false });
  await cluster.wait(15_000);
  const [first] = await doctor(cluster);
  expect(first.title).toMatch(/^Brokers 1, 2, 3, 4 cannot open new connections to controllers 1\d, 1\d$/);
});
