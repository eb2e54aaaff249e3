/** Commands about 100 topics, groups or partitions, in a simulation where the cluster is far from the terminal. */
import { Producer } from '@millrace/producer';
import { clusterShapes, hostOf } from '@millrace/tests/simulation/cluster-shape.js';
import { beforeAll, expect, test, vi } from 'vitest';
import { succeeded } from '../src/cli/admin-results.js';
import { runTool } from '../src/run-tool.js';
import { prepareTools } from './doctor-advice/prepare-tools.js';
import { MECHANISM, SimulatedCluster } from './doctor-advice/simulated-cluster.js';
import { fakeIo } from './fake-io.js';

const terminal = vi.hoisted(() => ({ cluster: null }));

vi.mock('@millrace/platform', async (importOriginal) => ({
  ...(await importOriginal()),
  nodePlatform: () => terminal.cluster.platform,
  nodeTimers: () => terminal.cluster.platform.timers,
  nodeFiles: () => terminal.cluster.platform.files,
}));

/** Everything else is so much faster that the simulated time of a command gives its round trips. */
const ROUND_TRIP_MS = 400;
const numbers = Array.from({ length: 100 }, (_, index) => String(index).padStart(2, '0'));
const each = (text: (number: string) => string, separator = '\n'): string => numbers.map(text).join(separator);
const login = (user: string): string =>
  `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=${MECHANISM}\n` +
  `sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="${user}" password="${user}-secret";`;
const files = {
  admin: login('admin'),
  watcher: login('watcher'),
  'new.yaml': `topics:\n${each((number) => `  - { name: new${number} }`)}`,
  'changed.yaml': `topics:\n${each((number) => `  - { name: t${number}, config: { retention.ms: 1${number} } }`)}`,
  'quotas.yaml': `quotas:\n${each((number) => `  - { user: u${number}, config: { producer_byte_rate: 1000 } }`)}`,
  'wrong.yaml': `topics:\n${each((number) => `  - { name: new${number}, replicationFactor: ${['40', '70'].includes(number) ? 9 : 1} }`)}`,
};
const cluster = new SimulatedCluster(1, clusterShapes.three);

async function run(command: string, user = 'admin') {
  const { simulation } = cluster;
  const io = fakeIo({ files });
  const setDistance = (ms: number) => cluster.ids.forEach((id) => simulation.network.setDistance('operator', hostOf(id), ms));
  const startMs = simulation.timeMs;
  setDistance(ROUND_TRIP_MS / 2);
  const words = [...command.split(' '), '--bootstrap-server', 'node-1:9092', '--command-config', user];
  const code = await simulation.complete(runTool(words, io), { maxTimeMs: 1_000_000 });
  setDistance(0);
  return { code, out: io.printed(), err: io.complaints.join('\n'), trips: Math.round((simulation.timeMs - startMs) / ROUND_TRIP_MS) };
}

/** The numbers of the items that the text names, in its order. */
function named(text: string, prefix: string): string[] {
  return [...new Set(Array.from(text.matchAll(new RegExp(`\\b${prefix}(\\d\\d)\\b`, 'g')), ([, number]) => number))];
}

beforeAll(async () => {
  await import('../src/tools/apply/apply.js');
  await import('../src/tools/apply/run-apply.js');
  await import('../src/tools/backup/backup.js');
  await import('../src/tools/backup/restore.js');
  await import('../src/tools/topics/fork-topic.js');
  await import('../src/tools/consumer-groups/consumer-groups.js');
  await import('../src/tools/consumer-groups/reset-plan.js');
  await import('../src/tools/share-groups/share-groups.js');
  await prepareTools();
  terminal.cluster = cluster;
  cluster.hasAcls = true;
  for (const id of cluster.ids) await cluster.start(id);
  await cluster.wait(8_000);
  const sasl = { mechanism: MECHANISM, username: 'admin', password: 'admin-secret' };
  await cluster.administer(async (admin) => {
    const topics = numbers.map((number) => ({ topic: `t${number}`, partitions: 1, replicationFactor: 1 }));
    succeeded(await admin.createTopics([...topics, { topic: 'wide', partitions: 100, replicationFactor: 1 }]));
    await using producer = new Producer({
      bootstrapServers: 'node-1:9092',
      securityProtocol: 'SASL_PLAINTEXT',
      sasl,
      platform: cluster.platform,
    });
    for (const number of numbers) {
      await producer.send({ topic: `t${number}`, value: number });
      await producer.send({ topic: 'wide', partition: Number(number), value: number });
      for (const prefix of ['g', 'old'])
        await admin.alterConsumerGroupOffsets(prefix + number, [{ topic: `t${number}`, partition: 0, offset: 0 }]);
      succeeded(await admin.alterShareGroupOffsets(`s${number}`, [{ topic: `t${number}`, partition: 0, offset: 0 }]));
    }
    const acl = (permission, operation, resourceType, resourceName) => ({
      permission,
      operation,
      resourceType,
      resourceName,
      patternType: 'literal',
      principal: 'User:watcher',
      host: '*',
    });
    const denied = ['40', '70'].flatMap((number) => [
      acl('deny', 'describe-configs', 'topic', `t${number}`),
      acl('deny', 'read', 'group', `g${number}`),
      acl('deny', 'delete', 'group', `old${number}`),
    ]);
    succeeded(await admin.createAcls([acl('allow', 'all', 'topic', '*'), acl('allow', 'all', 'group', '*'), ...denied]));
    succeeded(await admin.alterUserScramCredentials([{ user: 'watcher', mechanism: MECHANISM, password: 'watcher-secret' }]));
  });
  await cluster.wait(2_000);
});

const groups = each((number) => `--group g${number}`, ' ');

// Each connection takes five round trips here, because it has to authenticate.
test.each([
  ['topics --describe', 't', 25],
  ['configs --describe --entity-type topics', 't', 15],
  ['configs --describe --entity-type groups', 'g', 25],
  ['consumer-groups --describe GROUPS', 'g', 45],
  ['consumer-groups --reset-offsets --to-latest --all-topics --dry-run GROUPS', 'g', 45],
  ['share-groups --describe --all-groups', 's', 35],
  ['apply --dry-run --file new.yaml', 'new', 40],
  ['apply --dry-run --file changed.yaml', 't', 40],
  ['apply --dry-run --file quotas.yaml', 'u', 25],
])('%s names all items in order, without a round trip for each', async (command, prefix, most) => {
  const { code, out, err, trips } = await run(command.replace('GROUPS', groups));
  expect(code, err).toBe(0);
  expect(named(out, prefix)).toEqual(numbers);
  expect(trips).toBeLessThanOrEqual(most);
});

test.each([
  ['backup --directory /saved --include t.. --groups g..', 'Topics: 100, records: 100, groups: 100', 95],
  // Of these, 100 create the topics, which happens in turn.
  ['restore --directory /saved --prefix copy.', 'Topics: 100, records: 100, groups: 100', 250],
  ['backup --directory /wide --include wide --groups none', 'Topics: 1, records: 100', 75],
  ['restore --directory /wide --prefix copy.', 'Topics: 1, records: 100', 80],
  ['topics --fork --topic wide --to fork', 'Partitions: 100, records: 100', 85],
])('%s works on several partitions at once', async (command, summary, most) => {
  const { code, out, err, trips } = await run(command);
  expect(code, err).toBe(0);
  expect(out).toContain(summary);
  expect(trips).toBeLessThanOrEqual(most);
});

test('a description ends at the first topic that is denied', async () => {
  const configs = await run('configs --describe --entity-type topics', 'watcher');
  expect([configs.code, named(configs.out, '(?<= )t')]).toEqual([1, numbers.slice(0, 40)]);
  expect(configs.err).toMatch(/authoriz/i);
  const topics = await run('topics --describe', 'watcher');
  expect([topics.code, topics.out, topics.err]).toEqual([1, '', expect.stringMatching(/authoriz/i)]);
});

test('a reset changes no group after the first one that is denied', async () => {
  const { err } = await run(`consumer-groups --reset-offsets --to-offset 5 --topic wide:0 --execute ${groups}`, 'watcher');
  expect(named(err, 'g')).toEqual(['40']);
  expect(err.match(/Value will be set to 1/g)).toHaveLength(41);
  const { out } = await run(`consumer-groups --describe ${groups}`);
  expect(named(out, '(?=g\\d\\d +wide )g')).toEqual(numbers.slice(0, 40));
});

test('a deletion goes on after groups that are denied, and names them', async () => {
  const { out, err, trips } = await run(`consumer-groups --delete ${each((number) => `--group old${number}`, ' ')}`, 'watcher');
  expect([named(out, 'old'), named(err, 'old')]).toEqual([numbers.filter((number) => !['40', '70'].includes(number)), ['40', '70']]);
  expect(trips).toBeLessThanOrEqual(40);
});

test('a plan reports each topic that the cluster refuses, with its line', async () => {
  const { code, err } = await run('apply --file wrong.yaml');
  expect([code, err.match(/line \d+/g), named(err, 'new')]).toEqual([1, ['line 42', 'line 72'], ['40', '70']]);
});

test('an ACL that a command names twice is added once', async () => {
  const { out } = await run('acls --add --allow-principal User:a --operation read --topic t00 --topic t01 --topic t00');
  expect(out.match(/^Adding|already exists/gm)).toEqual(['Adding', 'Adding', 'already exists']);
});
