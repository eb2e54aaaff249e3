/** `npm run bench` as users run it: the overview, their own cluster, Ctrl-C, and the reports. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Admin } from '@millrace/admin';
import { type RunningCluster, startBroker, startCluster } from '@millrace/broker';
import { chromium } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
// @boundaries-ignore The scripts are not a package.
import { npmCommand, root } from '../../scripts/prepare.mjs';
import { startApacheKafka } from './apache-kafka.js';
import { javaClients, titled } from './foreign-programs.js';

// Below the range from which the system picks ports for outgoing connections.
const APACHE_PORT = 22_720;
const executablePath = process.env['CHROMIUM'] ?? '/usr/bin/chromium';
const missingBrowser = existsSync(executablePath) ? null : 'missing: chromium';
const missingKafka = javaClients().missing;
const home = mkdtempSync(join(tmpdir(), 'millrace-benchmark-'));
afterAll(() => rmSync(home, { recursive: true }));

/** Runs it in a process group of its own, as a terminal does. */
function bench(flags: string) {
  const child = spawn(...npmCommand(['--prefix', root, 'run', '-s', 'bench', '--', ...flags.split(' ')]), { cwd: home, detached: true });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.setEncoding('utf8').on('data', (text) => (output += text));
  const ended = once(child, 'close').then(([code]) => ({ code, output }));
  onTestFinished(() => void child.kill());
  const closeOutput = () => Promise.all([child.stdout, child.stderr].map((stream) => once(stream.destroy(), 'close')));
  return { ended, output: () => output, closeOutput, pressCtrlC: () => process.kill(-child.pid!, 'SIGINT') };
}

async function succeeding(flags: string): Promise<string> {
  const { code, output } = await bench(flags).ended;
  expect(code, output).toBe(0);
  return output;
}

const reportIn = (directory: string) => JSON.parse(readFileSync(join(home, directory, 'report.json'), 'utf8'));

async function namesIn(admin: Admin): Promise<string[]> {
  return [...(await admin.listTopics()).map(({ topic }) => topic), ...(await admin.listGroups()).map(({ groupId }) => groupId)];
}

describe('on three nodes with TLS, authentication and ACLs', () => {
  const stores = join(root, 'packages/key-stores/test/stores');
  const pem = (name: string) => readFileSync(join(stores, name), 'utf8');
  const login = (user: string, password: string) =>
    `org.apache.kafka.common.security.plain.PlainLoginModule required username="${user}" password="${password}"`;
  const others = ['millrace-bench-of-a-colleague'];
  let cluster: RunningCluster;
  let admin: Admin;

  function as(user: string, password = 'open-sesame'): string {
    const lines = [
      'security.protocol=SASL_SSL',
      'ssl.truststore.type=PEM',
      'ssl.truststore.location=ca.pem',
      'sasl.mechanism=PLAIN',
      'acks=0',
    ];
    writeFileSync(join(home, 'client.properties'), [...lines, `sasl.jaas.config=${login(user, password)};`].join('\n'));
    return `--bootstrap-server ${cluster.bootstrapServers} --command-config client.properties --rate 200 --report secured`;
  }

  beforeAll(async () => {
    copyFileSync(join(stores, 'ca.pem'), join(home, 'ca.pem'));
    const users = `${login('admin', 'a')} user_admin="a" user_bench="open-sesame" user_writer="open-sesame" user_guest="open-sesame";`;
    cluster = await startCluster({
      properties: {
        'broker.session.timeout.ms': 30_000,
        'controller.quorum.fetch.timeout.ms': 15_000,
        'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
        'super.users': 'User:admin',
        'listener.security.protocol.map': 'PLAINTEXT:SASL_SSL,CONTROLLER:SASL_SSL',
        'sasl.enabled.mechanisms': 'PLAIN',
        'sasl.mechanism.controller.protocol': 'PLAIN',
        'sasl.mechanism.inter.broker.protocol': 'PLAIN',
        'listener.name.plaintext.plain.sasl.jaas.config': users,
        'listener.name.controller.plain.sasl.jaas.config': users,
        'ssl.keystore.type': 'PEM',
        'ssl.keystore.key': pem('server.key'),
        'ssl.keystore.certificate.chain': pem('server.crt'),
        'ssl.truststore.type': 'PEM',
        'ssl.truststore.certificates': pem('ca.pem'),
      },
    });
    const sasl = { mechanism: 'PLAIN', username: 'admin', password: 'a' } as const;
    admin = new Admin({
      bootstrapServers: cluster.bootstrapServers,
      securityProtocol: 'SASL_SSL',
      ssl: { truststoreLocation: join(stores, 'ca.pem') },
      sasl,
    });
    const acl = { resourceName: 'millrace-bench-', patternType: 'prefixed', host: '*', permission: 'allow' } as const;
    const allow = (principal, resourceType, operations) => operations.map((operation) => ({ ...acl, principal, resourceType, operation }));
    await admin.createAcls([
      ...allow('User:bench', 'topic', ['create', 'write', 'read', 'delete']),
      ...allow('User:bench', 'group', ['read', 'delete']),
      ...allow('User:writer', 'topic', ['create', 'write', 'delete']),
    ]);
    await admin.createTopics([{ topic: others[0] }]);
  });
  afterAll(async () => {
    await admin?.close();
    await cluster?.stop();
  });

  test('runs each workload from three processes, and removes only its own topics and groups', async () => {
    const output = await succeeding(`${as('bench')} --workload all --client-processes 3 --seconds 1`);
    expect(output).toContain('3 brokers, 3 replicas, SASL_SSL');
    expect(output).toContain('only the connection settings of client.properties apply, and not acks.');
    const report = reportIn('secured');
    expect(report.workloads.map(([{ workload, cores }]) => [workload.name, cores.clients.length])).toEqual([
      ['omb-16', 3],
      ['omb-100', 3],
      ['keys', 3],
    ]);
    expect(output + JSON.stringify(report)).not.toContain('open-sesame');
    await expect.poll(() => namesIn(admin)).toEqual(others);
  });

  test('removes its topic and its group after Ctrl-C', async () => {
    const running = bench(`${as('bench')} --workload keys --seconds 600`);
    const written = async () => {
      const topic = (await namesIn(admin)).find((name) => !others.includes(name));
      return (await admin.listOffsets([{ topic, partition: 0, at: 'latest' }]))[0].offset;
    };
    await expect.poll(written, { interval: 500, timeout: 120_000 }).toBeGreaterThan(0);
    running.pressCtrlC();
    expect(await running.ended).toEqual({ code: 130, output: expect.stringMatching(/Interrupted\. Cleaning up …\n/) });
    await expect.poll(() => namesIn(admin)).toEqual(others);
  });

  test.each([
    ['a wrong password', 'bench', 'wrong', /^bench: --bootstrap-server .*(password|authentication)/im],
    ['a user who may not create topics', 'guest', undefined, /^bench: cannot create the topic .*authoriz/im],
    ['a user who may not consume', 'writer', undefined, /^bench: .* failed with .*authoriz/im],
  ])('explains %s, and leaves nothing behind', async (_, user, password, message) => {
    expect(await bench(as(user, password)).ended).toEqual({ code: 1, output: expect.stringMatching(message) });
    await expect.poll(() => namesIn(admin)).toEqual(others);
  });
});

test('latency includes the wait of records that were due but never sent', async () => {
  await using broker = await startBroker();
  const output = await succeeding(`--bootstrap-server ${broker.bootstrapServers} --rate 900000000 --seconds 0.5 --report behind`);
  expect(output).toContain('WARNING: omb-16: fell behind 900,000,000 records/s');
  // No record that was due in the measured time was sent, so the median one has waited for at least half of it.
  const [[{ latency, elapsedMs }]] = reportIn('behind').workloads;
  expect(latency.endToEnd.p50).toBeGreaterThan(0.45 * elapsedMs);
});

describe('on one broker', () => {
  const waiting = { interval: 200, timeout: 120_000 };

  async function oneBroker() {
    const broker = await startBroker({ logLevel: 'silent' });
    const admin = new Admin({ bootstrapServers: broker.bootstrapServers });
    onTestFinished(async () => {
      await admin.close();
      await broker.stop();
    });
    return { broker, admin, server: `--bootstrap-server ${broker.bootstrapServers}` };
  }

  test('runs the given load on a topic with limited retention, shows progress, and gives figures after Ctrl-C', async () => {
    const { broker, admin, server } = await oneBroker();
    const running = bench(`${server} --record-size 300 --partitions 3 --compression gzip --rate 500 --seconds 200 --report load`);
    await expect.poll(running.output, waiting).toMatch(/^ {2}\d+ of 200 s: [\d,]+ records\/s produced/m);
    const [{ topic }] = await admin.listTopics();
    const [{ configs }] = await admin.describeConfigs([{ type: 'topic', name: topic }]);
    expect(configs.find(({ name }) => name === 'retention.ms').value).toBe('3600000');
    const records = await broker.readRecords({ topic });
    expect(new Set(records.map(({ partition, value }) => `${partition}: ${value.length}`))).toEqual(
      new Set(['0: 300', '1: 300', '2: 300']),
    );
    running.pressCtrlC();
    expect(await running.ended).toEqual({ code: 130, output: expect.stringMatching(/consume .* ms\n.* not checked for arrival/) });
    expect(reportIn('load').workloads[0][0].storedRatio).toBeLessThan(0.9);
    await expect.poll(() => namesIn(admin)).toEqual([]);
  });

  test('removes its topic after Ctrl-C although nothing reads its output', async () => {
    const { admin, server } = await oneBroker();
    const running = bench(`${server} --rate 20 --seconds 600 --report unread`);
    await expect.poll(() => namesIn(admin), waiting).toHaveLength(2);
    await running.closeOutput();
    running.pressCtrlC();
    await running.ended;
    await expect.poll(() => namesIn(admin), waiting).toEqual([]);
  });

  test('names a quota as the limit', async () => {
    const { admin, server } = await oneBroker();
    await admin.alterClientQuotas([{ entity: { 'client-id': null }, quotas: { producer_byte_rate: 200_000 } }]);
    expect(await succeeding(`${server} --rate 1000 --seconds 2 --report quota`)).toContain('a quota: the cluster throttled the producers');
  });

  test('ends a round at --max-gigabytes, and runs where the retention is refused', async () => {
    const { broker, server } = await oneBroker();
    broker.faults.inject({ api: 'CreateTopics', error: 'POLICY_VIOLATION', times: 1 });
    const output = await succeeding(`${server} --rate max --record-size 1000000 --max-gigabytes 0.02 --seconds 600 --report capped`);
    expect(output).toMatch(/refused a retention of one hour[^]*records arrived[^]*reached --max-gigabytes/);
  });
});

test('the tables remove their files after Ctrl-C', async () => {
  const disk = join(home, 'tables');
  const running = bench(`--only limits --directory ${disk}`);
  await expect.poll(running.output, { timeout: 120_000 }).toContain('limits of this machine');
  running.pressCtrlC();
  await running.ended;
  expect(readdirSync(disk)).toEqual([]);
});

test.skipIf(missingKafka !== null)(titled('runs on Apache Kafka', missingKafka), async () => {
  const kafka = await startApacheKafka({ port: APACHE_PORT, directory: join(home, 'kafka') });
  onTestFinished(() => kafka.kill());
  const output = await succeeding(
    `--bootstrap-server ${kafka.bootstrapServers} --workload omb-16,keys --rate 200 --seconds 1 --report apache`,
  );
  expect(output).toMatch(/1 broker, 1 replica,[^]*^keys: consume .* ms\nAll [\d,]+ records arrived/m);
  await using admin = new Admin({ bootstrapServers: kafka.bootstrapServers });
  await expect.poll(() => namesIn(admin)).toEqual([]);
});

test('sizes the hardware for a target that this machine cannot reach, with several readers and client processes', async () => {
  const target = '--throughput 5000 --record-size 300 --partitions 30 --replication-factor 2 --readers 2 --compression lz4 --machines 9';
  const output = await succeeding(`${target} --client-processes 2 --rounds 1 --seconds 0.5 --report sized`);
  expect(output).toMatch(/^check: the target's batches .* %$[^]*^Sizing for 5000 MB\/s on 9 machines[^]*reached .* of the target/m);
  const { fitted } = reportIn('sized').sizing;
  expect(fitted.requests).toMatchObject({ replicas: 2, workload: { groups: 2 } });
  expect(fitted.requests.recordsPer.request).toBeCloseTo(1, 1);
  expect(fitted.batches.recordsPer.batch).toBeCloseTo(1, 1);
});

describe('the overview', () => {
  const disk = join(home, 'disk');

  test('fits on a screen, and gives the hardware for 50 MB/s', async () => {
    const output = await succeeding(`--quick --seconds 1 --directory ${disk} --report whole`);
    expect(output.split('\n').length).toBeLessThan(55);
    expect(output).toMatch(/records\/s +MB\/s +p50[^]*CPU +disk +network +the limit was[^]*for 50 MB\/s/);
    expect(readdirSync(disk)).toEqual([]);
  });

  test('reports its finished rounds and removes its files after Ctrl-C', async () => {
    const running = bench(`--quick --seconds 0.5 --directory ${disk} --report part`);
    await expect.poll(running.output).toContain('[2/4');
    running.pressCtrlC();
    expect(await running.ended).toEqual({ code: 130, output: expect.stringContaining('The run is incomplete: it was interrupted') });
    expect(readdirSync(disk)).toEqual([]);
  });

  test.skipIf(missingBrowser !== null)(titled('is shown beside another run, in a page that loads nothing', missingBrowser), async () => {
    await succeeding('report whole part/report.json --report both');
    const browser = await chromium.launch({ executablePath, args: ['--no-sandbox'] });
    onTestFinished(() => browser.close());
    const page = await browser.newPage();
    const events: string[] = [];
    page.on('pageerror', (error) => events.push(error.message));
    page.on('request', (request) => events.push(request.url()));
    const url = pathToFileURL(join(home, 'both/comparison.html')).href;
    await page.goto(url);
    const peak = page.locator('section', { has: page.getByRole('heading', { name: '1 node, peak' }) });
    expect(await page.locator('h2').first().textContent()).toBe('part divided by whole');
    expect(await peak.locator('h3').allTextContents()).toEqual(['whole', 'part']);
    expect(await peak.locator('canvas').count()).toBe(2);
    expect(events).toEqual([url]);
  });
});
