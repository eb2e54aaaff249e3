/** Combines the risks of a stop, and asks the tool, the pages and the hook of the Helm chart with every flag. */
import { nodeChecks } from '@millrace/broker/internal';
import { startMetricsServer } from '@millrace/metrics';
import { apiVersionsApi } from '@millrace/protocol/messages/api-versions';
import { describeConfigsApi } from '@millrace/protocol/messages/describe-configs';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { clusterShapes, hostOf } from '@millrace/tests/simulation/cluster-shape.js';
import { fileURLToPath } from 'node:url';
import { beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { prepareTools } from './doctor-advice/prepare-tools.js';
import { MECHANISM, SimulatedCluster } from './doctor-advice/simulated-cluster.js';

const terminal = vi.hoisted(() => ({ cluster: null, ports: { metrics: 0 } }));

vi.mock('@millrace/platform', async (importOriginal) => ({
  ...(await importOriginal()),
  nodePlatform: () => terminal.cluster.platform,
  nodeTimers: () => terminal.cluster.platform.timers,
}));

vi.mock('../../../deploy/helm/millrace/files/pod.mjs', () => ({
  cluster: { controllers: { replicas: 3 } },
  nodesService: '',
  ports: terminal.ports,
  run: () => {},
}));

beforeAll(prepareTools);

/** The chart is no package, so its script has no name to import. */
const hookPath = fileURLToPath(new URL('../../../deploy/helm/millrace/files/wait-to-stop.mjs', import.meta.url));
const flagSets = [[], ['skip-unavoidable'], ['allow-lockout'], ['skip-unavoidable', 'allow-lockout']];
const pathOf = (flags: readonly string[]): string => ['/can-stop', ...flags].join('/');
const withoutStranger = {
  'listener.name.controller.plain.sasl.jaas.config':
    'org.apache.kafka.common.security.plain.PlainLoginModule required username="node" password="secret" user_node="secret";',
};

/** Gives the hook these pages over HTTP, and returns whether it lets the pod stop. */
async function hookPasses(pages: ReadonlyMap<string, object>): Promise<boolean> {
  const checks = new Map(Array.from(pages, ([path, page]) => [path, async () => page]));
  const server = await startMetricsServer({ host: '127.0.0.1', port: 0, checks, metrics: () => '' });
  onTestFinished(() => server.close());
  terminal.ports.metrics = server.port;
  const { whyNodeMustStay } = await import(hookPath);
  return (await whyNodeMustStay()) === null;
}

/** Makes a node ignore the entries of DescribeConfigs that Apache Kafka lacks. */
function actAsOld({ node }): void {
  const isNew = (key: string): boolean => /^millrace\.(stop|responding|login)/.test(key);
  const intercept = (_, __, request, context, execute) => {
    for (const resource of request.resources ?? []) if (resource.configurationKeys?.some(isNew)) resource.configurationKeys = ['unknown'];
    return execute(context);
  };
  node.interceptor = { isActive: true, fetchRuleCount: 0, intercept };
}

async function startedCluster(seed: number, shape, prepare = (_: SimulatedCluster) => {}): Promise<SimulatedCluster> {
  const cluster = new SimulatedCluster(seed, shape);
  terminal.cluster = cluster;
  cluster.hasAcls = true;
  prepare(cluster);
  for (const id of cluster.ids) await cluster.start(id);
  await cluster.wait(8_000);
  await cluster.createWithRecords('orders', 3);
  return cluster;
}

const ask = (cluster: SimulatedCluster, id: number, serverId: number, flags: readonly string[] = [], user = 'admin') =>
  cluster.run(
    `millrace health --can-stop ${id} ${flags.map((flag) => `--${flag}`).join(' ')} --bootstrap-server ${hostOf(serverId)}:9092 --command-config ${user}.properties`,
  );

test.each(seeds({ short: 16, full: 320 }))('all entrances agree, and a flag skips only its own risk: seed %i', async (seed) => {
  const [hasSingle, isLockedOut, hasFailure, isSeparate] = [1, 2, 4, 8].map((bit) => (seed & bit) !== 0);
  const cluster = await startedCluster(
    seed,
    isSeparate ? clusterShapes.separate : clusterShapes.three,
    ({ random, ids, strangers, overrides }) => {
      if (!isSeparate) return;
      for (const id of ids) overrides.set(id, { 'super.users': 'User:admin;User:broker;User:node;User:stranger' });
      if (random.below(3) > 0) strangers.add(11);
    },
  );
  const pick = <T>(items: readonly T[]): T => items[cluster.random.below(items.length)];
  const isController = cluster.strangers.has(11);
  const askedId = isController ? 11 : pick([1, 2, 3]);
  const failedId = hasFailure ? pick((isController ? [4, 12] : [1, 2, 3]).filter((id) => id !== askedId)) : null;
  const serverId = pick([1, 2, 3].filter((id) => id !== failedId));
  // This user sees no topic, and may not read the settings of a broker.
  const user = pick(['admin', 'watcher']);
  await cluster.run(`millrace configs --alter --user watcher --add-config '${MECHANISM}=[password=watcher-secret]' ${cluster.flags}`);
  await cluster.run(`millrace acls --add --cluster --operation Describe --allow-principal User:watcher ${cluster.flags}`);
  if (hasSingle) await cluster.run(`millrace topics --create --topic single --replica-assignment 1,2,3 ${cluster.flags}`);
  if (isLockedOut && isController) {
    // Nothing tells the node of this, so only a fresh login finds it.
    cluster.overrides.set(13, { ...cluster.overrides.get(13), ...withoutStranger });
    await cluster.restart(13);
    await cluster.wait(15_000);
  }
  if (isLockedOut && !isController)
    await cluster.administer((admin) => admin.alterUserScramCredentials([{ user: 'broker', mechanism: MECHANISM }]));
  await cluster.wait(2_000);
  const { node } = cluster.running.get(askedId);
  const sharesPartition = node.image
    .topicByName('orders')
    .partitions.some(({ replicas }) => replicas.includes(askedId) && replicas.includes(failedId));
  const sharesQuorum = [askedId, failedId].every((id) => node.quorum.voters.some((voter) => voter.id === id));
  if (hasFailure) {
    pick([(machine) => machine.crash({ powerLost: false }), (machine) => machine.pause(3_600_000)])(cluster.machine(failedId));
    await cluster.wait(pick([100, 20_000]));
  }

  const mayStop = (flags: readonly string[]): boolean =>
    !sharesPartition &&
    !sharesQuorum &&
    (!isLockedOut || flags.includes('allow-lockout')) &&
    (!hasSingle || isController || flags.includes('skip-unavoidable'));
  const story = JSON.stringify({ askedId, failedId, serverId, user, hasSingle, isLockedOut });
  for (const flags of flagSets) {
    const { code, err } = await ask(cluster, askedId, serverId, flags, user);
    expect(code, `${story} ${flags.join()} ${err}`).toBe(Number(!mayStop(flags)));
    if (code === 0) expect(err, story).toBe('');
    // A flag is advised only if it is the last one that is needed, or the lockout is real.
    if (err.includes('--skip-unavoidable')) expect(mayStop([...flags, 'skip-unavoidable']), `${story} ${err}`).toBe(true);
    if (!hasFailure) expect(err.includes('--allow-lockout'), `${story} ${err}`).toBe(isLockedOut && !flags.includes('allow-lockout'));
  }
  // A node that the leader refuses cannot read the cluster, although the tool can.
  const isBlind = isController && isLockedOut && node.quorum.leaderId === 13;
  const pages = new Map();
  for (const flags of flagSets) {
    const page = await cluster.simulation.complete(nodeChecks(node, () => true).get(pathOf(flags))(), { maxTimeMs: 60_000 });
    expect(page.passes, `${story} ${flags.join()} ${page.text}`).toBe(!isBlind && mayStop(flags));
    pages.set(pathOf(flags), page);
  }
  expect(await hookPasses(pages), story).toBe(!isBlind && mayStop(flagSets.at(-1)));
});

test.each(seeds({ short: 4, full: 80 }))('the restart of a controller that may stop cuts off no broker: seed %i', async (seed) => {
  const cluster = await startedCluster(seed, clusterShapes.separate);
  const controllerIds = [11, 12, 13];
  const brokerIds = [1, 2, 3, 4];
  const refusing = controllerIds.filter(() => cluster.random.below(4) > 0);
  const refused = brokerIds.filter((id) => id > 1 && cluster.random.below(3) > 0);
  for (const id of refused) cluster.refusals.set(id, refusing.map(hostOf));
  const story = JSON.stringify({ refusing, refused });
  const pageOf = (id: number) =>
    cluster.simulation.complete(nodeChecks(cluster.running.get(id).node, () => true).get('/can-stop')(), { maxTimeMs: 60_000 });
  const leaderId = cluster.running.get(11).node.quorum.leaderId;
  for (const id of [...controllerIds.filter((one) => one !== leaderId), leaderId]) {
    const { passes, text } = await pageOf(id);
    expect((await ask(cluster, id, 1)).code, `${story} ${text}`).toBe(Number(!passes));
    if (!passes) {
      expect([id, text], story).toEqual([leaderId, expect.stringContaining(`could refuse broker ${refused.join(', ')}`)]);
      cluster.refusals.clear();
      await cluster.wait(10_000);
      expect(await pageOf(id), story).toMatchObject({ passes: true });
    }
    cluster.machine(id).crash({ powerLost: false });
    await cluster.wait(6_000);
    await cluster.start(id);
    await cluster.wait(8_000);
    const { brokers } = cluster.running.get(id).node.image;
    expect(
      brokerIds.filter((one) => brokers.get(one).fenced),
      story,
    ).toEqual([]);
  }
});

test('a node that runs and cannot be asked must not stop, and one that is down may', async () => {
  const cluster = await startedCluster(1, clusterShapes.three);
  const { logins } = cluster.running.get(2).node;
  const hanging = vi.spyOn(logins, 'check').mockReturnValue(new Promise(() => {}));
  expect(await ask(cluster, 2, 1)).toMatchObject({ code: 1, err: expect.stringContaining('it runs, but') });
  expect(await ask(cluster, 2, 1, ['allow-lockout'])).toMatchObject({ code: 0, err: '' });
  hanging.mockRestore();
  cluster.machine(2).pause(3_600_000);
  await cluster.wait(20_000);
  const { code, err } = await ask(cluster, 2, 1);
  expect({ code, err }).toEqual({ code: 0, err: expect.stringContaining('it is down or cut off already') });
});

/** Each makes something of node 2 take `delay`, while the node keeps its vote and its replicas. */
const slowParts = {
  check: ({ logins }, delay) => {
    const check = logins.check.bind(logins);
    logins.check = () => delay().then(check);
  },
  report: (node, delay) => delayRequests(node, delay, 'broker-', describeConfigsApi.key),
  logins: (node, delay) => delayRequests(node, delay, 'login-check', apiVersionsApi.key),
};

function delayRequests(node, delay, clientPrefix: string, apiKey: number): void {
  const intercept = (_, __, ___, context, execute) =>
    context.apiKey === apiKey && context.clientId.startsWith(clientPrefix) ? delay().then(() => execute(context)) : execute(context);
  node.interceptor = { isActive: true, fetchRuleCount: 0, intercept };
}

test.each(Object.keys(slowParts))('a live node with a slow %s blocks the stop of another, unless the caller waits for it', async (part) => {
  const cluster = await startedCluster(1, clusterShapes.three);
  const { node } = cluster.running.get(2);
  slowParts[part](node, () => new Promise((resolve) => node.platform.timers.schedule(7_000, resolve)));
  const unknown = expect.stringContaining('the authentication of node 2 could not be checked in time');
  const page = nodeChecks(cluster.running.get(1).node, () => true).get('/can-stop');
  expect(await cluster.simulation.complete(page(), { maxTimeMs: 60_000 })).toMatchObject({ passes: false, text: unknown });
  await cluster.wait(8_000);
  expect(await ask(cluster, 1, 3)).toMatchObject({ code: 1, err: unknown });
  expect(await ask(cluster, 1, 3, ['allow-lockout'])).toMatchObject({ code: 0, err: '' });
  expect(await ask(cluster, 1, 3, ['timeout 15000'])).toMatchObject({ code: 0, err: '' });
  expect((await cluster.run(`millrace doctor --timeout 15000 ${cluster.flags}`)).out).toContain('no problems');
});

test('doctor names the directory of a topic that was deleted while its broker was down, until it is removed', async () => {
  const cluster = await startedCluster(1, clusterShapes.three);
  await cluster.run(`millrace topics --create --topic old --replica-assignment 1:2:3 ${cluster.flags}`);
  await cluster.wait(1_000);
  await cluster.simulation.complete(cluster.running.get(3).stop(), { maxTimeMs: 60_000 });
  await cluster.run(`millrace topics --delete --topic old ${cluster.flags}`);
  await cluster.restart(3);
  await cluster.wait(20_000);
  const findings = async () => JSON.parse((await cluster.run(`millrace doctor --json ${cluster.flags}`)).out).findings;
  const found = await findings();
  expect(found).toMatchObject([{ check: 'disks', severity: 'warning', nodeIds: [3], detail: expect.stringMatching(/old-0.\w+-stray$/) }]);
  await cluster.simulation.complete(cluster.machine(3).platform.files.removeDirectory(found[0].detail.split(' ').at(-1)));
  expect(await findings()).toEqual([]);
});

test('doctor says that the survivors of a crash of all nodes were in sync', async () => {
  const cluster = await startedCluster(1, clusterShapes.three);
  for (const id of cluster.ids) cluster.machine(id).crash({ powerLost: false });
  for (const id of [1, 2]) await cluster.start(id);
  await cluster.wait(30_000);
  expect((await cluster.run(`millrace doctor ${cluster.flags}`)).out).toContain('Each partition has one that was in sync');
});

test('doctor warns if a node has only the result of an older check', async () => {
  const cluster = await startedCluster(1, clusterShapes.three);
  vi.spyOn(cluster.running.get(2).node.logins, 'check').mockReturnValue(new Promise(() => {}));
  const { code, out } = await cluster.run(`millrace doctor --json ${cluster.flags}`);
  expect(code).toBe(0);
  expect(JSON.parse(out).findings).toMatchObject([
    { title: 'Not checked: authentication between nodes', error: 'a node has not finished its check in time' },
  ]);
});

test('an old bootstrap server hides no lockout, and an old node stops with a warning', async () => {
  const cluster = await startedCluster(1, clusterShapes.three);
  actAsOld(cluster.running.get(1));
  expect(await ask(cluster, 2, 1)).toMatchObject({ code: 0, err: '' });
  expect(await ask(cluster, 1, 1)).toMatchObject({ code: 0, err: expect.stringContaining('could not check that node 1') });
  await cluster.administer((admin) => admin.alterUserScramCredentials([{ user: 'broker', mechanism: MECHANISM }]));
  await cluster.wait(1_000);
  expect(await ask(cluster, 2, 1)).toMatchObject({ code: 1, err: expect.stringContaining('authentication as broker') });
});

test('the hook waits for a reason that it does not know', async () => {
  const refusal = (reasons?: string[]) => ({ passes: false, text: 'do not stop', reasons });
  const passes = (page: object) => hookPasses(new Map([[pathOf([]), page]]));
  expect(await passes(await nodeChecks(null, () => false).get('/can-stop')())).toBe(true);
  for (const reason of ['unknown', 'no-spare-voter', 'of-a-later-version']) expect(await passes(refusal(['lockout', reason]))).toBe(false);
  expect(await passes(refusal())).toBe(false);
});

test('every entrance can skip an offline partition whose other replica never returns', async () => {
  const cluster = await startedCluster(1, clusterShapes.separate);
  await cluster.run(`millrace configs --alter --user watcher --add-config '${MECHANISM}=[password=watcher-secret]' ${cluster.flags}`);
  await cluster.run(`millrace acls --add --cluster --operation Describe --allow-principal User:watcher ${cluster.flags}`);
  await cluster.run(`millrace topics --delete --topic orders ${cluster.flags}`);
  await cluster.run(`millrace topics --create --topic pair --replica-assignment 4:3 --config min.insync.replicas=2 ${cluster.flags}`);
  for (const id of [3, 4]) {
    cluster.machine(id).crash({ powerLost: false });
    await cluster.wait(15_000);
  }
  await cluster.start(3);
  await cluster.wait(15_000);

  for (const user of ['admin', 'watcher']) {
    expect(await ask(cluster, 3, 1, ['skip-unavoidable'], user)).toMatchObject({ code: 0 });
    const refusal = expect.stringMatching('offline partitions .* Start those replicas first, or .* --skip-unavoidable');
    expect(await ask(cluster, 3, 1, [], user)).toMatchObject({ code: 1, err: refusal });
  }
  const checks = nodeChecks(cluster.running.get(3).node, () => true);
  const pages = new Map();
  for (const path of flagSets.map(pathOf)) pages.set(path, await cluster.simulation.complete(checks.get(path)(), { maxTimeMs: 60_000 }));
  expect(Array.from(pages.values(), ({ passes }) => passes)).toEqual([false, true, false, true]);
  expect(pages.get('/can-stop').reasons).toEqual(['no-spare-replica']);
  expect(await hookPasses(pages)).toBe(true);
});
