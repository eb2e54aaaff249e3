/** Random cluster files against a model of what each must do. The cluster is read with the admin client, not with the code of the tool. */
import { Admin } from '@millrace/admin';
import { seededRandom } from '@millrace/platform/simulated';
import { expect } from 'vitest';
import { parse, stringify } from 'yaml';
import { runTool } from '../src/run-tool.js';
import { fakeIo, type FakeIoOptions } from './fake-io.js';

const PLAIN = 'org.apache.kafka.common.security.plain.PlainLoginModule required username="admin" password="admin-secret"';
const SCRAM = 'org.apache.kafka.common.security.scram.ScramLoginModule required;';
export const adminProperties = `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config=${PLAIN};\n`;

/** The listener keeps the name PLAINTEXT, which both brokers give it. */
export const securedSettings = {
  'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
  'inter.broker.listener.name': 'PLAINTEXT',
  'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512',
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
  'listener.name.plaintext.plain.sasl.jaas.config': `${PLAIN} user_admin="admin-secret";`,
  'listener.name.plaintext.scram-sha-256.sasl.jaas.config': SCRAM,
  'listener.name.plaintext.scram-sha-512.sasl.jaas.config': SCRAM,
  'connection.failed.authentication.delay.ms': '0',
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:admin;User:ANONYMOUS',
};

export async function tool(args: string[], options: FakeIoOptions = {}) {
  const io = fakeIo(options);
  const code = await runTool(args, io);
  return { code, out: io.printed(), err: io.complaints.join('\n') };
}

export function adminOf(bootstrapServers: string, sasl = { mechanism: 'PLAIN', username: 'admin', password: 'admin-secret' }) {
  return new Admin({ bootstrapServers, securityProtocol: 'SASL_PLAINTEXT', sasl, logLevel: 'silent' });
}

const topicNames = ['orders', '007', '1e3', 'null', 'on', 'a.b', '-x'];
const names = ['alice', 'null', '0x10', 'CN=b, O=c', 'a: #b', '*'];
const environment = { FIRST: 'hunter2', SECOND: ' hunter "3",\\=' };
/** Each value as a file has it, and as a broker returns it. */
const settings = {
  'retention.ms': [
    [86_400_000, '86400000'],
    [-1, '-1'],
    ['9223372036854775807', '9223372036854775807'],
    ['+604800000', '604800000'],
  ],
  'cleanup.policy': [
    ['compact', 'compact'],
    [['compact', 'delete'], 'compact,delete'],
    ['delete, compact', 'delete,compact'],
    [[], ''],
  ],
  'min.cleanable.dirty.ratio': [
    ['.50', '0.5'],
    [1, '1.0'],
    [0.0001, '1.0E-4'],
  ],
  'unclean.leader.election.enable': [
    [true, 'true'],
    ['FALSE', 'false'],
  ],
  'compression.type': [
    ['zstd', 'zstd'],
    [' lz4', 'lz4'],
  ],
};

/** A state is a flat map, whose keys begin with the name of their section. */
function randomFile(random, before) {
  const pick = (list) => list[random.below(list.length)];
  const some = (list) => list.filter(() => random.below(5) < 2);
  const state = {};
  const passwords = {};
  const sections = {
    topics: () =>
      some(topicNames).map((name) => {
        const more = random.below(3) === 0 ? 1 : 0;
        const partitions = (state[`topics|${name}`] = (before[`topics|${name}`] ?? 1) + more);
        const config = some(Object.keys(settings)).map((setting) => {
          const [written, returned] = pick(settings[setting]);
          state[`topics|${name}|${setting}`] = returned;
          return [setting, written];
        });
        return { name, partitions: more ? partitions : pick([partitions, undefined]), config: Object.fromEntries(config) };
      }),
    users: () =>
      some(['alice', '007']).flatMap((name) =>
        some(['SCRAM-SHA-256', 'SCRAM-SHA-512']).map((mechanism) => {
          const [key, iterations, env] = [`users|${name}|${mechanism}`, pick([undefined, undefined, 4097]), pick(['FIRST', 'SECOND'])];
          state[key] = iterations ?? before[key] ?? 4096;
          passwords[key] = environment[env];
          return { name, mechanism, iterations, password: pick([{ env }, { file: env }]) };
        }),
      ),
    acls: () =>
      some(names).map((name) => {
        const [key, type] = pick([
          ['topic', 'topic'],
          ['group', 'group'],
          ['transactionalId', 'transactional-id'],
          ['cluster', 'cluster'],
        ]);
        const resource = key === 'cluster' ? 'kafka-cluster' : pick(['*', 'orders', '007']);
        const [patternType, permission, host] = ['prefixed', 'deny', '127.0.0.9'].map((value) => pick([undefined, undefined, value]));
        const operations = ['describe', ...some(['all', 'read', 'describe', 'alter-configs'])];
        for (const operation of operations)
          state[
            ['acls', `User:${name}`, type, resource, patternType ?? 'literal', permission ?? 'allow', host ?? '*', operation].join('|')
          ] = true;
        return { principal: `User:${name}`, [key]: key === 'cluster' || resource, patternType, permission, host, operations };
      }),
    quotas: () =>
      some([{ user: pick(names) }, { user: null }, { clientId: pick(names) }, { user: 'alice', clientId: null }, { ip: '127.0.0.9' }]).map(
        (entity) => {
          const rates = some(entity.ip ? ['connection_creation_rate'] : ['producer_byte_rate', 'request_percentage']);
          const config = Object.fromEntries(rates.map((name) => [name, pick([1e6, name === 'request_percentage' ? 5000.5 : 2e9])]));
          for (const name of rates) state[quotaKey({ ...entity, 'client-id': entity.clientId }, name)] = config[name];
          return { ...Object.fromEntries(Object.entries(entity).map(([key, name]) => [key, name ?? { default: true }])), config };
        },
      ),
  };
  const file = Object.fromEntries(Object.entries(sections).flatMap(([name, draw]) => (random.below(5) === 0 ? [] : [[name, draw()]])));
  return { file, state, passwords };
}

function quotaKey(entity, name) {
  return `quotas|${JSON.stringify(entity, ['user', 'client-id', 'ip'])}|${name}`;
}

async function stateOf(admin: Admin) {
  const state = {};
  for (const { topic, partitions } of await admin.describeTopics(null)) {
    state[`topics|${topic}`] = partitions.length;
    for (const { name, value, source } of (await admin.describeConfigs([{ type: 'topic', name: topic }]))[0].configs)
      if (source === 'DYNAMIC_TOPIC_CONFIG') state[`topics|${topic}|${name}`] = value;
  }
  for (const { user, credentials } of await admin.describeUserScramCredentials(null))
    for (const { mechanism, iterations } of credentials) state[`users|${user}|${mechanism}`] = iterations;
  for (const { principal, resourceType, resourceName, patternType, permission, host, operation } of await admin.describeAcls())
    state[['acls', principal, resourceType, resourceName, patternType, permission, host, operation].join('|')] = true;
  for (const { entity, quotas } of await admin.describeClientQuotas([]))
    for (const [name, value] of quotas) state[quotaKey(entity, name)] = value;
  return state;
}

const mistakes = [
  ['topics', { name: 'bad name' }],
  ['topics', { name: 'new', config: { 'retention.ms': 'week' } }],
  ['topics', { name: 'new', replicationFactor: 9 }],
  ['quotas', { user: 'new', config: { producer_rate: 1 } }],
  ['users', { name: 'new', password: { env: 'UNSET' } }],
  ['users', { name: 'new', password: 'hunter2' }],
  ['acls', { principal: 'new', topic: 'a', operations: 'read' }],
] as const;

export async function checkRandomFiles(bootstrapServers: string, seed: number) {
  const random = seededRandom(seed);
  await using admin = adminOf(bootstrapServers);
  const run = async (text, ...flags) => {
    const files = {
      'admin.properties': adminProperties,
      'in/c.yaml': text,
      'in/FIRST': `${environment.FIRST}\r\n`,
      'in/SECOND': environment.SECOND,
    };
    const result = await tool(['apply', '--bootstrap-server', bootstrapServers, '--command-config', 'admin.properties', ...flags], {
      files,
      environment,
    });
    expect(result.out + result.err).not.toContain('hunter');
    return result;
  };
  const apply = (file, ...flags) => run(typeof file === 'string' ? file : stringify(file), '--file', 'in/c.yaml', ...flags);
  const succeeds = { code: 0, err: '' };
  const nothing = { topics: [], users: [], acls: [], quotas: [] };
  expect(await apply(nothing, '--prune')).toMatchObject(succeeds);
  let before = {};
  const knownPasswords = {};
  for (let round = 0; round < 4; round++) {
    const { file, state, passwords } = randomFile(random, before);
    const flags = random.below(2) === 0 ? ['--prune'] : [];
    const kept = Object.entries(before).filter(([key]) => flags.length === 0 || !(key.split('|')[0] in file));
    const after = { ...Object.fromEntries(kept), ...state };
    const differs =
      Object.keys({ ...before, ...after }).some((key) => before[key] !== after[key]) ||
      Object.keys(passwords).some((key) => passwords[key] !== knownPasswords[key]);

    const [section, mistake] = mistakes[random.below(mistakes.length)];
    const refused = await apply({ ...file, [section]: [...(file[section] ?? []), mistake] }, ...flags);
    expect(refused).toEqual({ code: 1, out: '', err: expect.stringMatching(/^in\/c.yaml, line \d+: .*\nNothing was changed.$/) });
    expect(await apply(file, '--check', ...flags)).toMatchObject({ code: Number(differs), err: '' });
    expect(await stateOf(admin)).toEqual(before);

    expect(await apply(file, ...flags)).toMatchObject(succeeds);
    expect(await stateOf(admin)).toEqual(after);
    for (const [key, password] of Object.entries(passwords)) {
      const [, username, mechanism] = key.split('|');
      await using user = adminOf(bootstrapServers, { username, mechanism, password });
      await user.listTopics();
    }
    expect(JSON.parse((await apply(file, '--json', ...flags)).out)).toMatchObject({ changes: [], notes: [] });
    Object.assign(knownPasswords, passwords);
    before = after;
  }

  const exported = (await run('', '--export')).out;
  expect(await apply(exported, '--check', '--prune')).toEqual({ ...succeeds, out: 'No changes.\n' });
  expect(await apply(nothing, '--prune')).toMatchObject(succeeds);
  expect(await stateOf(admin)).toEqual({});
  expect(await apply({ users: parse(exported).users.map((user) => ({ ...user, password: { env: 'FIRST' } })) })).toMatchObject(succeeds);
  expect(await apply(exported)).toMatchObject(succeeds);
  expect(await stateOf(admin)).toEqual(before);
  expect((await run('', '--export')).out).toBe(exported);
}
