import { readFileSync } from 'node:fs';
import { Admin } from '@millrace/admin';
import { startBroker } from '@millrace/broker';
import { startRegistry } from '@millrace/schema-registry';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { runTool } from '../src/run-tool.js';
import { readClusterFile } from '../src/tools/apply/cluster-file.js';
import { adminProperties, checkRandomFiles, securedSettings, tool } from './apply-suite.js';
import { fakeIo } from './fake-io.js';
import { startPatientCluster } from './test-cluster.js';

const applyTo =
  ({ bootstrapServers }, files = {}) =>
  (text: string, ...flags: string[]) =>
    tool(['apply', '--bootstrap-server', bootstrapServers, ...(text ? ['--file', 'c.yaml'] : []), ...flags], {
      files: { ...files, 'c.yaml': text },
      environment: { OLD: 'old', NEW: 'new' },
    });

describe('with authentication and ACLs', () => {
  let broker;
  beforeAll(async () => void (broker = await startBroker({ logLevel: 'silent', properties: securedSettings })));
  afterAll(() => broker.stop());

  test.each(seeds({ short: 2, full: 200 }))('reaches the state of random files: seed %i', (seed) =>
    checkRandomFiles(broker.bootstrapServers, seed),
  );

  test('ignores a line break at the end of a variable, unless the password in the cluster has it', async () => {
    const apply = (user, SECRET) =>
      tool(['apply', '--bootstrap-server', broker.bootstrapServers, '--file=c.yaml', '--command-config=admin'], {
        files: { admin: adminProperties, 'c.yaml': `users: [{ name: ${user}, password: { env: SECRET } }]` },
        environment: { SECRET },
      });
    await apply('echoed', 'secret\n');
    expect((await apply('echoed', 'secret')).out).toContain('No changes.');
    await apply('kept', 'secret\n\n');
    expect((await apply('kept', 'secret\n')).out).toMatch(/^The password of kept ends with a line break[^]*\nNo changes/);
  });

  test('tells drift from errors, by the exit code and in JSON', async () => {
    const check = (text, ...flags) => applyTo(broker, { admin: adminProperties })(text, '--check', '--json', ...flags);
    expect((await check('topics: [{ name: drift }]', '--command-config=admin')).code).toBe(1);
    expect((await check('topics: [{ name: drift }]', '--command-config=admin', '--detailed-exit-code')).code).toBe(2);
    for (const [text, message] of [
      ['topics: 1', /line 1: topics: expected a list/],
      ['topics: []', /sasl/i],
    ]) {
      const { code, out } = await check(text, '--detailed-exit-code');
      expect([code, JSON.parse(out)]).toEqual([1, { errors: [expect.stringMatching(message)] }]);
    }
  });

  test('changes its own password last, and does not prune its own access', async () => {
    const login = (password) =>
      `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-512\nsasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="ci" password="${password}";`;
    const app = login('new').replace('"ci"', '"app"');
    const apply = applyTo(broker, { admin: adminProperties, old: login('old'), new: login('new'), app });
    const acls = 'acls: [{ principal: "User:ci", cluster: true, operations: All }]';
    await apply(`users: [{ name: ci, password: { env: OLD } }]\n${acls}`, '--command-config=admin', '--prune');
    const users = 'users: [{ name: ci, password: { env: NEW } }, { name: app, password: { env: NEW } }]';
    expect((await apply(users, '--command-config=old')).out).toBe(
      '+ user app (SCRAM-SHA-512)\n~ user ci (SCRAM-SHA-512): password\nApplied 2 changes.\n',
    );
    await expect
      .poll(async () => (await apply('users: []\nacls: []', '--command-config=new', '--prune')).err)
      .toMatch(/line 1: --prune would delete user ci .*\n.*line 2: --prune would delete ACLs of ci/);
    expect((await apply('acls: []\nquotas: []', '--command-config=app')).err).toMatch(
      /1: acls: permission denied.*\n.*2: quotas: .* AlterConfigs/,
    );
    const doctor = ['doctor', '--bootstrap-server', broker.bootstrapServers];
    expect(await tool([...doctor, '--command-config=app'], { files: { app } })).toMatchObject({ code: 2 });
    expect(await tool(doctor)).toMatchObject({ code: 1, err: expect.stringMatching(/sasl/i) });
  });
});

test.each([
  ['', 'line 1: the file: expected a section topics, schemas, quotas, users or acls'],
  ['topic: []\nacls: 1', /line 1: unknown key topic.*line 2: acls: expected a list/],
  ['topics:\n- name:\u00A0a\n  partitions: 1', 'line 2: replace the no-break space'],
  ['```yaml\ntopics: []\n```', 'line 1: remove the Markdown fence'],
  ['topics:', 'line 1: topics: expected a list, or [] for an empty one'],
  ['topics: []\n---\nacls: []', 'line 2: expected one YAML document'],
  ['topics: []\ntopics: []', 'line 2: Map keys must be unique'],
  [
    'topics:\n- name: a\n  partitons: 1\n- name: b\n  partitions: 1.5',
    /line 3: unknown key partitons.*line 5: partitions: expected a whole/,
  ],
  ['topics:\r- name: a\r- name: a', 'line 3: topic a is in line 2 already'],
  ['topics:\n- name: a\n  config:\n    retention.ms:', 'line 4: retention.ms: expected a value'],
  ['acls:\n- { principal: "User:a", topic: a, operations: read, host: app.example }', /line 2: .*a host matches only as an IP address/],
  ['acls:\n- topic: *\n', /line 2: .*Quote a value that starts with \*/],
  ['acls:\n- { principal: "User:a", topic: a, group: a, operations: read }', 'line 2: an entry of acls: expected exactly one of topic,'],
  ['quotas:\n- user:\n  config: {}', 'line 2: user: expected a value'],
  ['users:\n- { name: a, password:hunter2 }', 'line 2: unknown key password:…: expected'],
  ['users:\n- name: a\n  password: !hunter2', /line 3: YAML tags are not supported[^2]*$/],
  ['users:\n- name: a\n  password: |hunter2', /line 3: [^2]*$/],
  ['users:\n- name: jürgen\n  password: { env: NEW }', 'line 2: name: expected a name in ASCII'],
  ['schemas:\n- { subject: a, file: a.avsc }', 'line 2: a.avsc: no such file'],
])('names the line of the mistake in %j', async (text, message) => {
  await expect(readClusterFile('c.yaml', fakeIo({ files: { 'c.yaml': text } }))).rejects.toThrow(message);
});

test('limits the size of a file and the expansion of its aliases', async () => {
  const read = (text) => readClusterFile('c.yaml', fakeIo({ files: { 'c.yaml': text } }));
  await expect(read('#'.repeat(2 ** 24 + 1))).rejects.toThrow('expected at most 16777216 bytes');
  const levels = Array.from({ length: 40 }, (_, at) => `x-${at + 1}: &a${at + 1} { <<: [*a${at}, *a${at}] }`);
  await expect(read(['x-0: &a0 { a: b }', ...levels].join('\n'))).rejects.toThrow('expected at most 1000000 keys and values');
});

test('prints a plan, changes replication factors, and spares the topics of programs', async () => {
  await using cluster = await startPatientCluster(2);
  await using admin = new Admin({ bootstrapServers: cluster.bootstrapServers, logLevel: 'silent' });
  const apply = applyTo(cluster);
  const spared = ['_schemas', 'app-counts-changelog', 'connect-offsets'];
  const others = ['old', ...spared].map((name) => `- { <<: *one, name: ${name} }`).join('\n');
  await apply(
    `x-one: &one { replicationFactor: 1 }\ntopics:\n- { name: 007, replicationFactor: 2, config: { min.insync.replicas: 2 } }\n${others}`,
  );
  for (const { running } of cluster.nodes) await expect.poll(() => running.node.image.topics.byId.size).toBe(5);
  const wrong = 'topics:\n- { name: 007, replicationFactor: 1 }\n- name: a.b\n- name: a_b\n- name: old\n  config:\n    retention.ms: 1d';
  expect((await apply(wrong)).err).toMatch(
    /line 2: .* is below min.insync.replicas=2.*\n.*line 4: .* collides .*\n.*line 7: topic old: .*1d/,
  );
  const file = 'topics: [{ name: 007, partitions: 2, replicationFactor: 1, config: { min.insync.replicas: 1 } }]';
  expect((await apply(file, '--dry-run')).out).toContain('kept without --prune: topic old.\nThe plan has 3 changes. Nothing was changed.');
  // The planner first reaches a broker that does not have the new min.insync.replicas yet.
  const outdated = await admin.describeConfigs([{ type: 'topic', name: '007' }]);
  const { alterConfigs, describeConfigs } = Object.getOwnPropertyDescriptors(Admin.prototype);
  let outdatedReads;
  onTestFinished(() => void vi.restoreAllMocks());
  vi.spyOn(Admin.prototype, 'alterConfigs').mockImplementation(function (resources, options) {
    if (!options?.validateOnly) outdatedReads ??= 1;
    return alterConfigs.value.call(this, resources, options);
  });
  vi.spyOn(Admin.prototype, 'describeConfigs').mockImplementation(async function (...args) {
    const results = await describeConfigs.value.apply(this, args);
    return results.map((result) => (result.name === '007' && outdatedReads > 0 && outdatedReads-- ? outdated[0] : result));
  });
  expect((await apply(file, '--prune')).out.split('\n')).toEqual([
    '~ topic 007: min.insync.replicas 2 -> 1  [CAN LOSE DATA: writes are acknowledged with fewer copies]',
    // The disk of the machine that runs the test can add a warning.
    expect.stringMatching(
      /^~ topic 007: replicationFactor 2 -> 1  \[CAN LOSE DATA: fewer copies survive the loss of a disk\]  \[warning: (a disk of broker [\d, ]+ is more than 80 % full afterwards; )?if the topic should keep its replicas, raise the factor in the file; with one replica, a partition goes offline if its broker fails\]$/,
    ),
    '~ topic 007: partitions 1 -> 2  [warning: keys map to other partitions, so their new records can overtake the old ones]',
    '- topic old  [CAN LOSE DATA: all its records are deleted]',
    'Applied 4 changes.',
    '',
  ]);
  await expect.poll(async () => (await admin.listTopics()).map(({ topic }) => topic)).toEqual(['007', ...spared]);
  expect(await apply('topics: [{ name: 007, replicationFactor: 2 }]')).toMatchObject({ code: 0 });
  await expect
    .poll(async () => (await admin.describeTopics(['007']))[0].partitions.map((one) => one.inSyncReplicas.length))
    .toEqual([2, 2]);
  expect((await apply('topics: [{ name: 007, partitions: 1 }]')).err).toContain('has 2 partitions, and Kafka cannot reduce them to 1');
  expect((await apply('acls: [{ principal: "User:a", topic: a, operations: read }]')).err).toContain('the cluster has no authorizer');
  expect((await apply('topics: []', 'other.yaml', '--prune')).err).toContain('too many arguments');
});

test('registers schemas after their references, checks them first, and exports and prunes them', async () => {
  const broker = await startBroker({ logLevel: 'silent', properties: { 'offsets.topic.num.partitions': 1 } });
  const registry = await startRegistry({
    properties: {
      'kafkastore.bootstrap.servers': broker.bootstrapServers,
      'millrace.log.level': 'silent',
      listeners: 'http://127.0.0.1:0',
    },
  });
  onTestFinished(() => registry.stop().then(() => broker.stop()));
  const record = (name, ...fields) => JSON.stringify({ type: 'record', name, fields });
  const files = {
    'order.avsc': record('Order', { name: 'price', type: 'Money' }),
    'note.proto': 'syntax="proto3"; message Note { string a=1; }',
  };
  const apply = (text, ...flags) => applyTo(broker, files)(text, '--schema-registry', registry.url, ...flags);
  const order = (more = '') =>
    `schemas:\n- { subject: orders-value, file: order.avsc, references: [{ name: Money, subject: money }]${more} }\n`;
  const money = (type, more = '') => `- { subject: money, schema: '${record('Money', { name: 'cents', type })}'${more} }\n`;
  const others = `- { subject: ':.shop:note', file: note.proto }\n- { subject: json, schema: '{ "type": "object" }' }`;
  expect((await apply(order() + money('int') + others)).out).toBe(
    '+ subject money: AVRO\n+ subject orders-value: AVRO\n+ subject :.shop:note: PROTOBUF\n+ subject json: JSON\nApplied 4 changes.\n',
  );
  expect((await apply(order() + money('long'))).out).toContain('~ subject money: new version\n~ subject orders-value: new version\n');
  expect((await apply(order() + money('int'))).out).toContain('The file has version 1 of subject money. Version 2 stays the latest.');
  const none = ', compatibility: none';
  expect((await apply(order(none) + money('string'))).err).toMatch(/^c.yaml, line 3: subject money: the schema is incompatible/);
  expect((await apply(order() + money('string', none))).err).toMatch(/^c.yaml, line 2: subject orders-value: the schema is incompatible/);
  expect((await apply(order() + money('nothing'))).err).toMatch(/^c.yaml, line 3: .*nothing/);
  expect((await apply(order(none) + money('string', none))).out).toContain('Applied 4 changes.');

  const exported = (await apply('', '--export')).out;
  expect((await apply(exported, '--check', '--prune')).out).toBe('No changes.\n');
  expect((await apply(order(), '--prune')).out).toContain(
    'The subject money is kept, because another one references it.\nApplied 2 changes.',
  );
  expect(await apply('schemas: []', '--prune')).toMatchObject({ code: 0 });
  expect(await (await fetch(`${registry.url}/subjects`)).json()).toEqual([]);
  expect(await apply(exported)).toMatchObject({ code: 0 });
  expect((await apply('', '--export')).out).toBe(exported);
});

test('millrace start applies the file of the manual to a single node', async () => {
  const [, text] = /```yaml\n([^]*?)```/.exec(readFileSync(new URL('../../../docs/cluster-file.md', import.meta.url), 'utf8'));
  const io = fakeIo({ files: { 'c.yaml': text, 'schemas/order.avsc': '"string"' }, environment: { BILLING_PASSWORD: 'secret' } });
  const exit = runTool(['start', '--memory', '--port=0', '--schema-registry-port=0', '--log-level=silent', '--apply=c.yaml'], io);
  try {
    await expect.poll(() => io.printed() + io.complaints.join()).toMatch(/Applied \d+ changes/);
    expect(io.printed()).toContain('+ topic orders: partitions=6, replicationFactor=1, retention.ms=86400000');
    expect(io.printed()).toContain('+ subject orders-value: AVRO');
    expect(io.printed()).toContain('The ACLs are skipped, because the cluster has no authorizer.');
    const apply = applyTo({ bootstrapServers: /broker on (\S+),/.exec(io.printed())[1] });
    expect((await apply('users: [{ name: billing, password: { env: NEW } }]')).out).toContain('passwords cannot be compared');
  } finally {
    io.interrupt();
  }
  expect(await exit).toBe(0);
});
