/**
 * Changes users and ACLs through brokers and controllers. A tool must refuse exactly those changes after which a node fails to authenticate
 * again, which the test finds out by forcing them.
 */
import { allowLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { clusterShapes, hostOf } from '@millrace/tests/simulation/cluster-shape.js';
import { beforeAll, expect, test, vi } from 'vitest';
import { prepareTools } from './doctor-advice/prepare-tools.js';
import { MECHANISM, SimulatedCluster } from './doctor-advice/simulated-cluster.js';

const terminal = vi.hoisted(() => ({ cluster: null }));

vi.mock('@millrace/platform', async (importOriginal) => ({
  ...(await importOriginal()),
  nodePlatform: () => terminal.cluster.platform,
  nodeTimers: () => terminal.cluster.platform.timers,
}));

beforeAll(prepareTools);

/** On the controller listener, controllers are the super user `voter`, and other nodes `member`. Nobody is `spare`. */
const users = ['broker', 'member', 'voter', 'spare'];
const changes = [
  ...['broker', 'spare'].map((user) => `configs --alter --user ${user} --delete-config ${MECHANISM}`),
  ...users.map((user) => `acls --remove --force --cluster --operation ClusterAction --allow-principal User:${user}`),
  ...users.map((user) => `acls --add --cluster --deny-principal User:${user}`),
];

/** The operator reaches the controllers on a listener without authentication. */
function propertiesOf({ id, isBroker, isController }) {
  const listeners = [...(isBroker ? ['PLAINTEXT://:9092'] : []), ...(isController ? ['CONTROLLER://:9093', 'OPERATOR://:9094'] : [])];
  const login = `username="${isController ? 'voter' : 'member'}" password="secret" user_member="secret" user_voter="secret"`;
  const addresses = listeners.join().replaceAll('//', `//${hostOf(id)}`);
  return {
    listeners: addresses,
    'advertised.listeners': addresses,
    'controller.listener.names': 'CONTROLLER,OPERATOR',
    'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT,OPERATOR:PLAINTEXT',
    'listener.name.controller.plain.sasl.jaas.config': `org.apache.kafka.common.security.plain.PlainLoginModule required ${login};`,
    'super.users': 'User:admin;User:voter;User:ANONYMOUS',
    'allow.everyone.if.no.acl.found': 'true',
  };
}

test.each(seeds({ short: 12, full: 200 }))('a change is refused if and only if it locks out a node: seed %i', async (seed) => {
  allowLoggedErrors('deny the requests of this node');
  const shape = seed % 4 === 0 ? clusterShapes.three : clusterShapes.separate;
  const cluster = new SimulatedCluster(seed, shape);
  const pick = (choices) => choices[cluster.random.below(choices.length)];
  const succeed = async (command) => expect(await cluster.run(`millrace ${command}`)).toMatchObject({ code: 0 });
  const nodes = () => Array.from(cluster.running.values(), ({ node }) => node);
  const problems = async () => (await cluster.simulation.complete(Promise.all(nodes().map(({ logins }) => logins.check())))).flat();
  terminal.cluster = cluster;
  cluster.hasAcls = true;
  for (const node of shape.nodes) cluster.overrides.set(node.id, propertiesOf(node));
  for (const id of cluster.ids) await cluster.start(id);
  await cluster.wait(8_000);
  const principals = users.map((user) => `--allow-principal User:${user}`).join(' ');
  await succeed(`acls --add --cluster --operation ClusterAction ${principals} ${cluster.flags}`);
  await succeed(`configs --alter --user spare --add-config ${MECHANISM}=[password=other] ${cluster.flags}`);
  expect(await problems()).toEqual([]);

  // A controller that has just been elected has had no heartbeat yet.
  if (pick([true, false])) {
    const { leaderId } = nodes()[0].quorum;
    cluster.machine(leaderId).crash({ powerLost: false });
    cluster.running.delete(leaderId);
    await cluster.wait(pick([0, 1_000, 2_500, 4_000]));
  }
  const controllers = shape.nodes.filter(({ isController }) => isController).map(({ id }) => `${hostOf(id)}:9094`);
  const command = `${pick(changes)} ${pick([cluster.flags, `--bootstrap-controller ${controllers.join()}`])}`;
  const { code, err } = await cluster.run(`millrace ${command}`);
  if (code !== 0) {
    expect(err, command).toContain('add --allow-lockout');
    expect(err).not.toMatch(/ (\d+), \1\b/);
    expect(await problems()).toEqual([]);
    await cluster.run(`millrace ${command} --allow-lockout`);
  }
  await cluster.wait(1_000);
  const isDenied = nodes().some(({ authorizer }) => authorizer.deniedNodes.length > 0);
  expect(code !== 0, `${shape.name}: ${command}: ${err}`).toBe(isDenied || (await problems()).length > 0);
});

test.each(seeds({ short: 2, full: 20 }))('a wrong password can be corrected at once through a controller: seed %i', async (seed) => {
  const cluster = new SimulatedCluster(seed, clusterShapes.separate);
  terminal.cluster = cluster;
  for (const id of cluster.ids) cluster.overrides.set(id, { 'broker.heartbeat.interval.ms': '2000', 'broker.session.timeout.ms': '9000' });
  for (const id of cluster.ids) await cluster.start(id);
  await cluster.wait(10_000 + cluster.random.below(2_000));
  const set = (password: string, flag = '') =>
    cluster.run(
      `millrace configs --alter --user broker --add-config ${MECHANISM}=[password=${password}] --bootstrap-controller ${hostOf(11)}:9093 ${flag}`,
    );
  expect(await set('wrong')).toMatchObject({ code: 0, out: '', err: expect.stringContaining('stays as it is') });
  await set('wrong', '--allow-lockout');
  expect(await set('broker-secret')).toMatchObject({ code: 0, out: expect.stringContaining('Completed'), err: '' });
  await cluster.wait(1_000);
  expect(await cluster.simulation.complete(cluster.running.get(1).node.logins.check())).toEqual([]);
});
