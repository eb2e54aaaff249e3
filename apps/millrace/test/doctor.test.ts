import { Admin } from '@millrace/admin';
import { startBroker } from '@millrace/broker';
import { startConsole } from '@millrace/console';
import { Doctor } from '@millrace/doctor';
import { createCertificate } from '@millrace/key-stores';
import { nodePlatform } from '@millrace/platform';
import { memoryFiles } from '@millrace/platform/memory';
import { Producer } from '@millrace/producer';
import { titled } from '@millrace/tests/compatibility/foreign-programs.js';
import { Certificates, hasOpenssl } from '@millrace/tests/end-to-end/certificates.js';
import { freePort } from '@millrace/tests/processes/free-port.js';
import { knownBug } from '@millrace/tests/settings/known-bug.js';
import { X509Certificate } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { expect, onTestFinished, test, vi } from 'vitest';
import { tool } from './apply-suite.js';
import { brokerWith, startPatientCluster, watched } from './test-cluster.js';

const DAY_MS = 86_400_000;
const run = (command: string) => tool(command.split(' ').slice(1));
const linesOf = (findings) => findings.map(({ severity, title, detail }) => `${severity}: ${title}: ${detail}`);

const loggingTo = (lines: string[]) => ({
  ...nodePlatform({ log: { level: 'warn', write: (line) => lines.push(line) } }),
  files: memoryFiles(),
});

async function follow(findings) {
  for (const command of findings.flatMap(({ commands }) => commands)) expect(await run(command), command).toMatchObject({ code: 0 });
}

test('finds settings, throttles and a dead node as the console does, and its commands fix them', async () => {
  await using cluster = await startPatientCluster(3, { 'min.insync.replicas': 1 });
  const bootstrapServers = `127.0.0.1:${cluster.nodes[0].port}`;
  await using admin = new Admin({ bootstrapServers, logLevel: 'silent' });
  const doctor = `millrace doctor --bootstrap-server ${bootstrapServers}`;
  const all = async () => JSON.parse((await run(`${doctor} --json`)).out).findings;
  const isRisk = ({ check }) => check === 'fault-tolerance';
  const findings = async () => (await all()).filter((finding) => !isRisk(finding));
  const lines = async () => linesOf(await findings());
  await admin.createTopics([
    { topic: 'single', assignments: [[3]] },
    { topic: 'strict', assignments: [[1, 3]], configs: { 'min.insync.replicas': '2' } },
    { topic: 'orders', assignments: [[2, 3]], configs: { 'leader.replication.throttled.replicas': '0:2' } },
  ]);
  await admin.alterConfigs([
    { type: 'broker', name: '2', changes: [{ name: 'message.max.bytes', value: '5000' }] },
    { type: 'broker', name: '', changes: [{ name: 'leader.replication.throttled.rate', value: '1000000' }] },
  ]);
  await expect
    .poll(lines)
    .toEqual([
      'warning: Replication throttles without a reassignment: on all brokers, topic orders',
      'warning: message.max.bytes differs between brokers: 1048588 on broker 1, 3; 5000 on broker 2',
    ]);
  expect(await run(doctor)).toMatchObject({ code: 0 });
  await follow(await findings());
  await expect.poll(async () => (await run(doctor)).out).toMatch(/^Cluster \S+, 3 brokers, 3 partitions: 0 errors, 3 warnings.\n$/m);
  expect(linesOf(await all())).toEqual([
    'warning: 1 topic cannot lose a broker: single: with one replica, a partition goes offline if its broker fails',
    'warning: 1 topic cannot lose a broker: strict: the replication factor is not above min.insync.replicas, so writes with acks=all stop if one broker fails',
    'warning: The quorum cannot lose a controller: if node 4 fails, no partition gets a new leader',
  ]);

  await cluster.nodes[2].stop();
  await expect
    .poll(lines)
    .toEqual([
      'error: Broker 3: fenced: it is down, or cannot follow the metadata. It has 3 replicas',
      'error: 1 partition without a leader: in single',
      'error: 1 partition below min.insync.replicas: in strict',
      'warning: 1 partition under-replicated: in orders',
    ]);
  // A drain could not copy the partition that has no leader.
  expect(await run(doctor)).toMatchObject({ code: 1, out: expect.not.stringContaining('millrace cluster') });
  const found = await all();
  await using running = await startConsole({ bootstrapServers, port: 0 });
  await expect
    .poll(async () => (await (await fetch(`${running.url}/api/overview`)).json()).problems)
    .toMatchObject(found.map(({ severity, title, detail, advice, commands }) => ({ severity, title, detail, advice, commands })));
  await admin.deleteTopics(['single']);
  await expect.poll(lines).toHaveLength(3);
  for (const action of ['drain', 'unregister']) {
    await expect
      .poll(async () => (await findings())[0].commands)
      .toEqual([`millrace cluster ${action} --id 3 --bootstrap-server ${bootstrapServers}`]);
    await follow(await findings());
  }
  await expect.poll(lines).toEqual([expect.stringContaining('cannot be created: the replication factor is above the 2 brokers')]);
});

test('names the internal topics that a single broker cannot create, and so does its log', async () => {
  const properties = { 'offsets.topic.replication.factor': 3, 'transaction.state.log.replication.factor': 2 };
  const logged: string[] = [];
  const platform = loggingTo(logged);
  await using broker = await startBroker({ platform, properties });
  const { code, out } = await tool(['doctor', '--bootstrap-server', broker.bootstrapServers]);
  expect(code).toBe(0);
  expect(out.split('\n').slice(0, 2)).toEqual([
    'warning: __consumer_offsets, __transaction_state cannot be created: the replication factor is above the 1 broker of the cluster, so consumer groups, transactions cannot start',
    '  If a broker is missing, read its log. Otherwise add brokers, or set offsets.topic.replication.factor=1, transaction.state.log.replication.factor=1 in the properties of each broker, and restart it.',
  ]);
  await using admin = new Admin({ bootstrapServers: broker.bootstrapServers, logLevel: 'silent' });
  admin.listConsumerGroupOffsets('billing').catch(() => {});
  await expect
    .poll(() => logged.join())
    .toContain('cannot create __consumer_offsets, so its clients wait: start more brokers, or lower offsets.topic.replication.factor');
});

test('the plan of apply has the risks of the planned state, and the bytes to copy', async () => {
  await using cluster = await startPatientCluster(3, { 'min.insync.replicas': 2 });
  const bootstrapServers = `127.0.0.1:${cluster.nodes[0].port}`;
  await using admin = new Admin({ bootstrapServers, logLevel: 'silent' });
  await using producer = new Producer({ bootstrapServers, logLevel: 'silent' });
  await admin.createTopics([
    { topic: 'raised', assignments: [[1]] },
    { topic: 'stricter', assignments: [[1, 2, 3]] },
    { topic: 'lowered', assignments: [[1, 2, 3]] },
    { topic: 'price-changelog', assignments: [[1]] },
  ]);
  await producer.send({ topic: 'raised', value: 'x'.repeat(10_170) });
  const topics = [
    { name: 'single', replicationFactor: 1 },
    { name: 'pair', replicationFactor: 2 },
    { name: 'safe', replicationFactor: 3 },
    { name: 'raised', replicationFactor: 3 },
    { name: 'stricter', config: { 'min.insync.replicas': 3 } },
    { name: 'lowered', replicationFactor: 2, config: { 'min.insync.replicas': 1 } },
  ];
  const apply = (...flags) =>
    tool(['apply', '--bootstrap-server', bootstrapServers, ...flags], { files: { 'f.yaml': JSON.stringify({ topics }) } });
  const plan = async () =>
    JSON.parse((await apply('--file', 'f.yaml', '--dry-run', '--json')).out).changes.map(
      ({ resource, detail, warning = '' }) => `${resource}: ${detail}: ${warning}`,
    );
  const unwritable = 'the replication factor is not above min.insync.replicas, so writes with acks=all stop if one broker fails';
  await expect
    .poll(plan)
    .toEqual([
      'topic single: replicationFactor=1: with one replica, a partition goes offline if its broker fails',
      `topic pair: replicationFactor=2: ${unwritable}`,
      'topic safe: replicationFactor=3: ',
      expect.stringMatching(/^topic raised: replicationFactor 1 -> 3, copies 20.0 KiB: (?!.*refuses writes)/),
      `topic stricter: min.insync.replicas 2 (default) -> 3: ${unwritable}`,
      'topic lowered: min.insync.replicas 2 (default) -> 1: ',
      expect.stringMatching(/^topic lowered: replicationFactor 3 -> 2: (?!.*one broker fails)/),
    ]);
  expect((await apply('--export')).err).toContain('such names: price-changelog.');
});

test('treats the processes of a machine as one broker', async () => {
  const properties = { 'millrace.machine.node.id': 1, 'min.insync.replicas': 1 };
  await using cluster = await startPatientCluster(2, properties);
  await using admin = new Admin({ bootstrapServers: `127.0.0.1:${cluster.nodes[0].port}`, logLevel: 'silent' });
  const lines = async () => linesOf((await new Doctor(admin, []).examine(0)).findings);
  await admin.createTopics([{ topic: 'orders', assignments: [[1, 2]] }]);
  await expect.poll(lines).toEqual(['warning: 1 partition with several replicas on one machine: in orders']);
  await cluster.nodes[1].stop();
  await expect.poll(lines).toContain('error: Broker 1, process 2: fenced: it is down, or cannot follow the metadata. It has 1 replica');
});

test('reports an old transaction only if no coordinator knows it, and its command aborts it', async () => {
  await using broker = await startBroker({ logLevel: 'silent', properties: { 'transaction.state.log.num.partitions': 1 } });
  const client = { bootstrapServers: broker.bootstrapServers, logLevel: 'silent' } as const;
  await using admin = new Admin(client);
  await using producer = new Producer({ ...client, transactionalId: 'payments' });
  await (await producer.beginTransaction()).send({ topic: 'orders', value: 'open' });
  const examine = async (responses, laterMs) =>
    (await new Doctor(watched(admin, responses), ['--bootstrap-server', broker.bootstrapServers]).examine(Date.now() + laterMs)).findings;
  const forgotten = { listTransactions: [] };
  expect([await examine({}, DAY_MS), await examine(forgotten, 0)]).toEqual([[], []]);
  const found = await examine(forgotten, DAY_MS);
  expect(linesOf(found)).toEqual(['error: 1 hanging transaction: consumers with read_committed cannot advance in orders-0']);
  await follow(found);
  expect(await examine(forgotten, DAY_MS)).toEqual([]);
});

test('describes the producers of a partition only if it can have an open transaction', async () => {
  await using broker = await startBroker({ logLevel: 'silent', properties: { 'transaction.state.log.num.partitions': 1 } });
  const client = { bootstrapServers: broker.bootstrapServers, logLevel: 'silent' } as const;
  await using admin = new Admin(client);
  await using plain = new Producer(client);
  await using producer = new Producer({ ...client, transactionalId: 'payments' });
  await plain.send({ topic: 'clicks', value: 'idempotent' });
  const transaction = await producer.beginTransaction();
  for (const topic of ['deleted', 'orders']) await transaction.send({ topic, value: 'open' });
  await admin.deleteRecords([{ topic: 'deleted', partition: 0, beforeOffset: 1 }]);
  vi.spyOn(admin, 'listTransactions').mockResolvedValue([]);
  const describeProducers = vi.spyOn(admin, 'describeProducers');
  const examine = async () => {
    describeProducers.mockClear();
    const { findings } = await new Doctor(admin, []).examine(Date.now() + DAY_MS);
    const described = describeProducers.mock.calls.flatMap(([partitions]) => partitions.map(({ topic }) => topic));
    return [findings.map(({ title }) => title), described.includes('clicks')];
  };
  expect(await examine()).toEqual([['2 hanging transactions'], false]);
  vi.spyOn(admin, 'listOffsets').mockRejectedValue(new Error('no offsets'));
  expect(await examine()).toEqual([['2 hanging transactions'], true]);
});

knownBug('doctor does not list all producers because of a new transaction', "to not include 'orders'", async () => {
  await using broker = await startBroker({ logLevel: 'silent', properties: { 'transaction.state.log.num.partitions': 1 } });
  const client = { bootstrapServers: broker.bootstrapServers, logLevel: 'silent' } as const;
  await using admin = new Admin(client);
  await using producer = new Producer({ ...client, transactionalId: 'payments' });
  await (await producer.beginTransaction()).send({ topic: 'orders', value: 'open' });
  const describeProducers = vi.spyOn(admin, 'describeProducers');
  await new Doctor(admin, []).examine(Date.now());
  expect(describeProducers.mock.calls.flatMap(([partitions]) => partitions.map(({ topic }) => topic))).not.toContain('orders');
});

const expiryTitle = titled(
  'reports the certificate of another listener before and after it expires',
  hasOpenssl ? null : 'missing: openssl',
);

test.skipIf(!hasOpenssl)(expiryTitle, async () => {
  const certificates = new Certificates();
  onTestFinished(() => certificates.remove());
  const own = certificates.make('kafka', { names: ['IP:127.0.0.1'] });
  const [plain, secure] = [await freePort(), await freePort()];
  const properties = {
    listeners: `PLAINTEXT://127.0.0.1:${plain},SSL://127.0.0.1:${secure},CONTROLLER://127.0.0.1:0`,
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,SSL:SSL,CONTROLLER:PLAINTEXT',
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.key': readFileSync(own.key, 'utf8'),
    'ssl.keystore.certificate.chain': readFileSync(own.certificate, 'utf8'),
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.certificates': readFileSync(own.certificate, 'utf8'),
    'ssl.client.auth': 'required',
  };
  await using broker = await startBroker({ logLevel: 'silent', properties });
  const { validFrom, validTo } = new X509Certificate(readFileSync(own.certificate));
  const at = (nowMs) => tool(['doctor', '--bootstrap-server', broker.bootstrapServers], { nowMs: () => nowMs });
  const end = `on ${new Date(validTo).toISOString().slice(0, 10)}; listener SSL of node 1`;
  expect((await at(Date.parse(validFrom))).out).toContain('no problems');
  expect(await at(Date.parse(validTo) - 1000)).toMatchObject({
    code: 0,
    out: expect.stringContaining(`Certificate kafka: expires ${end}`),
  });
  expect(await at(Date.parse(validTo) + 1000)).toMatchObject({
    code: 1,
    out: expect.stringContaining(`Certificate kafka: expired ${end}`),
  });
});

// An RSA key takes long to create, so the cases share their CAs.
const validFromMs = Date.now() - 360 * DAY_MS;
const root = createCertificate({ commonName: 'root', issuer: null, validFromMs, validForDays: 365 });
const middle = createCertificate({ commonName: 'middle', issuer: null, validFromMs, validForDays: 1000 });

test.skipIf(!hasOpenssl).each([
  ['the root', 'SSL'],
  ['an intermediate CA', 'SSL'],
  ['an intermediate CA', 'PLAINTEXT'],
])('reports an expiring root CA once if %s has issued the certificate, over %s', async (signer, securityProtocol) => {
  const files = new Certificates();
  onTestFinished(() => files.remove());
  writeFileSync(files.path('root.pem'), root.key + root.cert);
  writeFileSync(files.path('middle.crt'), middle.cert);
  const signing = ['-CA', files.path('root.pem'), '-set_serial', '1', '-days', '500'];
  files.openssl('x509', '-in', files.path('middle.crt'), ...signing, '-out', files.path('signed.crt'));
  const issuer = signer === 'the root' ? root : middle;
  const { key, cert } = createCertificate({ commonName: 'node', issuer, hosts: ['127.0.0.1'], validFromMs, validForDays: 1000 });
  const ports = { PLAINTEXT: await freePort(), SSL: await freePort() };
  const properties = {
    listeners: `PLAINTEXT://127.0.0.1:${ports.PLAINTEXT},SSL://127.0.0.1:${ports.SSL},CONTROLLER://127.0.0.1:0`,
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,SSL:SSL,CONTROLLER:PLAINTEXT',
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.key': key,
    'ssl.keystore.certificate.chain': issuer === root ? cert : cert + readFileSync(files.path('signed.crt'), 'utf8'),
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.certificates': root.cert,
  };
  const logged: string[] = [];
  const broker = await startBroker({ platform: loggingTo(logged), properties });
  onTestFinished(() => broker.stop());
  expect(logged.join()).toContain('the certificate of CN=root expires');
  const security = securityProtocol === 'SSL' ? { securityProtocol, ssl: { truststoreCertificates: root.cert } } : {};
  await using admin = new Admin({ bootstrapServers: `127.0.0.1:${ports[securityProtocol]}`, ...security });
  const { findings } = await new Doctor(admin, []).examine(Date.now());
  expect(linesOf(findings)).toEqual([expect.stringMatching(/^warning: Certificate \S*root: expires on \S+; listener SSL of node 1$/)]);
  expect(findings[0].advice).toContain('truststores of all nodes and clients');
});

test('the console reads certificates with its own, so that a listener that requires one logs no refusal', async () => {
  const validity = { validFromMs: Date.now() - DAY_MS, validForDays: 365 };
  const issuer = createCertificate({ commonName: 'CA', issuer: null, ...validity });
  const { key, cert } = createCertificate({ commonName: 'node', issuer, hosts: ['127.0.0.1'], ...validity });
  const [plain, secure] = [await freePort(), await freePort()];
  const properties = {
    listeners: `PLAINTEXT://127.0.0.1:${plain},SSL://127.0.0.1:${secure},CONTROLLER://127.0.0.1:0`,
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,SSL:SSL,CONTROLLER:PLAINTEXT',
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.key': key,
    'ssl.keystore.certificate.chain': cert,
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.certificates': issuer.cert,
    'ssl.client.auth': 'required',
  };
  const logged: string[] = [];
  const broker = await startBroker({ platform: loggingTo(logged), properties });
  onTestFinished(() => broker.stop());
  const ssl = { keystoreKey: key, keystoreCertificateChain: cert, truststoreCertificates: issuer.cert };
  await using web = await startConsole({ bootstrapServers: `127.0.0.1:${secure}`, client: { securityProtocol: 'SSL', ssl }, port: 0 });
  await expect.poll(async () => (await fetch(`${web.url}/api/overview`)).json()).toMatchObject({ isExamined: true, problems: [] });
  expect(logged.filter((line) => line.includes('sent no certificate'))).toEqual([]);
});

test('reports a cleanup policy without effect, and its command fixes it', async () => {
  await using broker = await startBroker({ port: 0, properties: { 'log.cleanup.policy': 'COMPACT,DELETE' } });
  await using admin = new Admin({ bootstrapServers: broker.bootstrapServers, logLevel: 'silent' });
  await admin.createTopics([{ topic: 'inherits' }, { topic: 'own', configs: { 'cleanup.policy': 'DELETE' } }]);
  const examine = async () => (await new Doctor(admin, ['--bootstrap-server', broker.bootstrapServers]).examine(0)).findings;
  const settings = async () => (await examine()).filter(({ check }) => check === 'settings');
  expect(linesOf(await settings())).toEqual(['warning: cleanup.policy in upper case has no effect: in inherits']);
  const [{ commands }] = await settings();
  expect(await run(commands[0].replaceAll(/['"]/g, ''))).toMatchObject({ code: 0 });
  await expect.poll(settings).toEqual([]);
});

test('reports the replicas that a broker cannot append to', async () => {
  const configs = [{ name: 'millrace.log.unwritable.partitions', value: 'a-0,b-1', synonyms: [] }];
  const admin = watched(await brokerWith(), { describeConfigs: [{ name: '1', error: null, configs }] });
  expect(linesOf((await new Doctor(admin, []).examine(0)).findings)).toContain(
    'error: Broker 1: its replicas of a-0, b-1 cannot append, because their disk is full',
  );
});

test('asks a broker why it is fenced if all are', async () => {
  const admin = await brokerWith();
  const resource = { type: 'broker', name: '', names: ['node.id', 'millrace.login.problems'] };
  const [own] = await admin.describeConfigs([resource]);
  expect(own.configs).toMatchObject([{ name: 'node.id', value: '1' }]);
  const cluster = await admin.describeCluster();
  const problems = [{ kind: 'tls', listener: 'CONTROLLER', reason: 'closed', peer: { nodeId: 11, address: 'controller:9093' } }];
  const responses = {
    describeCluster: { ...cluster, brokers: cluster.brokers.map((one) => ({ ...one, isFenced: true })) },
    describeConfigs: [{ ...own, configs: [...own.configs, { name: 'millrace.login.problems', value: JSON.stringify(problems) }] }],
    describeMetadataQuorum: new Error('timed out'),
  };
  expect(linesOf((await new Doctor(watched(admin, responses), []).examine(0)).findings)[0]).toBe(
    'error: Broker 1 cannot open new connections to the cluster: the TLS handshake on listener CONTROLLER fails',
  );
});

test('reports disks, voters, and the checks that it could not run', async () => {
  const admin = await brokerWith();
  const examine = async (responses) => linesOf((await new Doctor(watched(admin, responses), []).examine(0)).findings);
  const disk = (path, usableBytes, error = null) => ({ nodeId: 1, path, totalBytes: 1e10, usableBytes, error, replicas: [] });
  expect(
    await examine({ describeLogDirs: [disk('/a', 2e9), disk('/b', 1e9), disk('/c', 1e8), disk('/d', -1, new Error('offline'))] }),
  ).toEqual([
    'error: Broker 1: its disk is 99 % full (/c), which leaves no room for producers',
    'error: Broker 1: its log directory /d has failed',
    'warning: Broker 1: its disk is 90 % full (/b)',
  ]);
  const partitions = [{ partition: 0, leader: null, replicas: [1], inSyncReplicas: [1], offlineReplicas: [] }];
  const failed = {
    describeTopics: [{ topic: 'single', partitions }],
    describeLogDirs: [disk('/a', 2e9), disk('/d', -1, new Error('offline'))],
  };
  expect((await new Doctor(watched(admin, failed), []).examine(0)).findings).toMatchObject([
    { advice: expect.stringContaining('the only complete copy of single-0') },
    { commands: ['millrace topics --describe --unavailable-partitions'] },
  ]);
  const voter = (replicaId, lastFetchTimestamp, lastCaughtUpTimestamp = lastFetchTimestamp) => ({
    replicaId,
    lastFetchTimestamp,
    lastCaughtUpTimestamp,
  });
  const voters = [voter(1, 60_000), voter(2, 59_000), voter(3, -1), voter(4, 59_000, 1000), voter(5, 1000)];
  const state = 'The quorum has 2 of 5 voters, and needs 3';
  expect(await examine({ describeMetadataQuorum: { leaderId: 1, voters, observers: [voter(5, 59_000)], nodes: [] } })).toEqual([
    `error: Controller 3: node 3 does not fetch the metadata log. ${state}`,
    `error: Controller 5: node 5 has a new disk and no vote. ${state}`,
    `warning: Controller 4: node 4 lags behind the metadata log. ${state}`,
  ]);
  expect(await examine({ describeMetadataQuorum: new Error('timed out') })).toEqual([
    'error: No active controller: no partition gets a new leader, and topics and settings cannot change',
  ]);
  const denied = Object.assign(new Error('denied'), { name: 'CLUSTER_AUTHORIZATION_FAILED' });
  expect((await examine({ describeMetadataQuorum: denied, describeLogDirs: denied })).toSorted()).toEqual([
    'warning: Not checked: disks: this user lacks the permission',
    'warning: Not checked: the quorum: this user lacks the permission',
  ]);
});
