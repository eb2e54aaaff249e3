/** Asks whether a node can stop just after another one has failed, and compares the answer with the real state of a simulated cluster. */
import { nodeChecks } from '@millrace/broker/internal';
import { allowLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { clusterShapes, hostOf } from '@millrace/tests/simulation/cluster-shape.js';
import { beforeAll, expect, test, vi } from 'vitest';
import { prepareTools } from './doctor-advice/prepare-tools.js';
import { SimulatedCluster } from './doctor-advice/simulated-cluster.js';

const terminal = vi.hoisted(() => ({ cluster: null }));

vi.mock('@millrace/platform', async (importOriginal) => ({
  ...(await importOriginal()),
  nodePlatform: () => terminal.cluster.platform,
  nodeTimers: () => terminal.cluster.platform.timers,
}));

beforeAll(prepareTools);

const shapes = Object.values(clusterShapes);
const failures = {
  crash: (cluster, id) => cluster.machine(id).crash({ powerLost: false }),
  'crash and restart': (cluster, id) => cluster.restart(id),
  'power failure': (cluster, id) => cluster.machine(id).crash({ powerLost: true }),
  freeze: (cluster, id) => cluster.machine(id).pause(3_600_000),
  isolation: (cluster, id) => cluster.isolate(id),
};

test.each(seeds({ short: 20, full: 400 }))('a node can stop only if the nodes that remain are alive now: seed %i', async (seed) => {
  const shape = shapes[seed % shapes.length];
  const cluster = new SimulatedCluster(seed, shape);
  terminal.cluster = cluster;
  const { random, ids, simulation } = cluster;
  const pick = <T>(items: readonly T[]): T => items[random.below(items.length)];
  cluster.hasAcls = random.below(2) === 0;
  for (const id of ids) await cluster.start(id);
  await cluster.wait(8_000);
  await cluster.createWithRecords('orders', 3);
  const failedId = pick(ids);
  const askedId = pick(ids.filter((id) => id !== failedId));
  const brokerIds = shape.nodes.filter(({ isBroker }) => isBroker).map(({ id }) => id);
  const server = hostOf(pick(brokerIds.filter((id) => id !== failedId)));
  if (cluster.hasAcls) {
    // This node has ClusterAction, and nothing else.
    await cluster.run(`millrace acls --add --cluster --operation ClusterAction --allow-principal User:stranger ${cluster.flags}`);
    allowLoggedErrors('deny the requests of this node');
    cluster.strangers.add(askedId);
    await cluster.restart(askedId);
    await cluster.wait(20_000);
  }
  const page = async (path: string) => {
    const check = nodeChecks(cluster.running.get(askedId).node, () => true).get(path);
    return (await simulation.complete(check(), { maxTimeMs: 60_000 })).text;
  };
  const tool = async () => {
    const flags = `--bootstrap-server ${server}:9092 --command-config admin.properties`;
    const { code, err } = await cluster.run(`millrace health --can-stop ${askedId} ${flags}`);
    return code === 0 ? 'can stop' : err;
  };
  const askers = [tool, () => page('/can-stop'), () => page('/can-stop/skip-unavoidable')];
  expect(await page('/caught-up')).toBe('caught up');
  for (const ask of askers) expect(await ask()).toBe('can stop');

  const { image, quorum } = cluster.running.get(askedId).node;
  const hasBoth = (group: readonly number[]): boolean => group.includes(failedId) && group.includes(askedId);
  const needsBroker = image.topicByName('orders').partitions.some(({ replicas }) => hasBoth(replicas));
  const needsVoter = quorum.voters.length === 3 && hasBoth(quorum.voters.map(({ id }) => id));
  const failure = Object.keys(failures)[Math.floor(seed / shapes.length) % Object.keys(failures).length];
  const isRestart = failure === 'crash and restart';
  const story = `${shape.name}: node ${askedId} after the ${failure} of node ${failedId}`;
  await failures[failure](cluster, failedId);
  await cluster.wait(1 + random.below(pick([10, 1_000, 3_000])));
  const answer = await pick(askers)();
  // A restarted node votes at once, but replicates only when it has started.
  const isUnsafe = isRestart ? needsBroker && !cluster.running.has(failedId) : needsBroker || needsVoter;
  if (isUnsafe) expect(answer, story).toMatch(/^do not stop/);

  await cluster.wait(20_000);
  const later = isRestart || !(needsBroker || needsVoter) ? /^can stop$/ : /^do not stop/;
  for (const ask of askers) expect(await ask(), story).toMatch(later);
});

test('a broker that offline partitions wait for must not stop, although its restart loses nothing', async () => {
  const cluster = new SimulatedCluster(1, clusterShapes.separate);
  terminal.cluster = cluster;
  for (const id of cluster.ids) await cluster.start(id);
  await cluster.wait(8_000);
  await cluster.createWithRecords('orders', 3);
  const partition = () => cluster.running.get(11).node.image.topicByName('orders').partitions[0];
  const brokerIds = [1, 2, 3, 4];
  for (const id of brokerIds) cluster.machine(id).crash({ powerLost: false });
  await cluster.wait(10_000);
  const [awaitedId] = partition().eligibleLeaderReplicas;
  await cluster.start(awaitedId);
  await cluster.wait(10_000);
  const ask = (id: number) => cluster.run(`millrace health --can-stop ${id} ${cluster.flags}`);
  const answer = await ask(awaitedId);
  const page = nodeChecks(cluster.running.get(awaitedId).node, () => true).get('/can-stop');
  expect(await cluster.simulation.complete(page(), { maxTimeMs: 60_000 })).toMatchObject({
    passes: false,
    text: expect.stringContaining('offline partitions'),
  });
  expect(await ask(11)).toMatchObject({ code: 0, err: expect.not.stringContaining('orders-0') });

  await cluster.simulation.complete(cluster.running.get(awaitedId).stop(), { maxTimeMs: 60_000 });
  for (const id of brokerIds) if (id !== awaitedId) await cluster.start(id);
  await cluster.wait(20_000);
  expect(partition().leader).toBe(-1);
  await cluster.restart(awaitedId);
  await cluster.wait(20_000);
  const { read, acknowledged } = await cluster.records();
  expect(read).toEqual(acknowledged);
  expect(answer).toMatchObject({ code: 1, err: expect.stringMatching('offline partitions could not elect a leader .*: orders-0') });
  expect(await ask(awaitedId)).toMatchObject({ code: 0, err: '' });
});
