/** Three brokers with TLS and SASL announce ports on which nothing listens. Their certificate lacks the address of the forwarders. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { Admin } from '@millrace/admin';
import { Consumer } from '@millrace/consumer';
import { Producer } from '@millrace/producer';
import { expect, onTestFinished, test } from 'vitest';
import { succeeded } from '../src/cli/admin-results.js';
import { nodeIo } from '../src/cli/node-io.js';
import { runTool } from '../src/run-tool.js';
import { fakeIo } from './fake-io.js';
import { authority, freePorts, patience, secureCluster } from './secure-cluster.js';

async function forwarder(port: number): Promise<string> {
  const server = createServer((near) => {
    const far = connect(port, '127.0.0.1');
    near.on('error', () => far.destroy()).pipe(far);
    far.on('error', () => near.destroy()).pipe(near);
  });
  await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  return `127.0.0.1:${server.address().port}`;
}

async function clusterBehindTunnels() {
  const { ca, keyStores } = await authority('node,localhost');
  const keyFile = join(mkdtempSync(join(tmpdir(), 'millrace-tunnel-')), 'outside.pem');
  writeFileSync(keyFile, keyStores[0]);
  onTestFinished(() => rmSync(dirname(keyFile), { recursive: true }));
  const free = await freePorts(6);
  const ports = free.slice(0, 3);
  const closed = free.slice(3);
  const announced = closed.map((port) => `localhost:${port}`);
  const cluster = await secureCluster({
    changed: (id, usual) => ({
      listeners: `${usual.listeners},OUTSIDE://127.0.0.1:${ports[id - 1]}`,
      'advertised.listeners': `${usual.listeners},OUTSIDE://${announced[id - 1]}`,
      'listener.security.protocol.map': `${usual['listener.security.protocol.map']},OUTSIDE:SASL_SSL`,
      'listener.name.outside.scram-sha-512.sasl.jaas.config': usual['listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config'],
      'listener.name.outside.ssl.keystore.type': 'PEM',
      'listener.name.outside.ssl.keystore.location': keyFile,
    }),
  });
  succeeded(
    await cluster.admin.createTopics([
      {
        topic: 'spread',
        assignments: [
          [1, 2],
          [2, 3],
          [3, 1],
        ],
      },
    ]),
  );
  await cluster.settled();
  const tunnels = await Promise.all(ports.map(forwarder));
  const addressMap = Object.fromEntries(announced.map((address, index) => [address, tunnels[index]]));
  const ssl = { truststoreLocation: cluster.write('outside.pem', ca) };
  return { cluster, announced, tunnels, client: { ...cluster.client, ssl, bootstrapServers: tunnels[0], addressMap } };
}

test('clients reach each broker, check its announced name, and name an address that the map lacks', async () => {
  const { cluster, client, announced, tunnels } = await clusterBehindTunnels();
  await using producer = new Producer(client);
  for (const partition of [0, 1, 2]) await producer.send({ topic: 'spread', partition, value: `p${partition}` });
  await using consumer = new Consumer({ ...client, bootstrapServers: announced[1], groupId: 'readers', autoOffsetReset: 'earliest' });
  consumer.subscribe('spread');
  const values: string[] = [];
  for await (const { valueText } of consumer) if (values.push(valueText) === 3) break;
  expect(values.toSorted()).toEqual(['p0', 'p1', 'p2']);

  await using unmapped = new Admin({ ...client, addressMap: undefined });
  await expect(unmapped.listTopics()).rejects.toThrow('not for the host name 127.0.0.1');
  // This certificate is valid for the address of the tunnel, which must not count.
  await using misnamed = new Admin({
    ...cluster.client,
    bootstrapServers: announced[0],
    addressMap: { [announced[0]]: `127.0.0.1:${cluster.portOf(1)}` },
  });
  await expect(misnamed.listTopics()).rejects.toThrow('not for the host name localhost');

  const partial = { ...client, addressMap: { [announced[0]]: tunnels[0] } };
  const advice = /bootstrap server has responded, but localhost:\d+, which node 2 announces, does not.*addressMap/;
  await using admin = new Admin({ ...partial, defaultApiTimeoutMs: 3_000, requestTimeoutMs: 3_000 });
  await expect(admin.describeLogDirs([2]).then(([{ error }]) => Promise.reject(error))).rejects.toThrow(advice);
  await using lost = new Producer({ ...partial, enableIdempotence: false, deliveryTimeoutMs: 4_000, requestTimeoutMs: 3_000 });
  await expect(lost.send({ topic: 'spread', partition: 1, value: 'lost' })).rejects.toThrow(advice);
});

test('the tools and the console reach each broker with --map-address, and with a profile', async () => {
  const { cluster, client, tunnels } = await clusterBehindTunnels();
  const settings = [
    'security.protocol=SASL_SSL',
    `ssl.truststore.location=${client.ssl.truststoreLocation.replaceAll('\\', '/')}`,
    'sasl.mechanism=SCRAM-SHA-512',
    'sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="admin" password="admin-secret";',
  ];
  const file = cluster.write('outside.properties', settings.join('\n'));
  const map = Object.entries(client.addressMap).flatMap((pair) => ['--map-address', pair.join('=')]);
  const flags = ['--bootstrap-server', tunnels[1], '--command-config', file, ...map];
  const { readText, writeSecret, exists, list } = nodeIo();
  const start = (line: string, where: string[]) => {
    const io = fakeIo({ environment: { XDG_CONFIG_HOME: dirname(file) }, input: ['a\nb\nc\n'], nowMs: Date.now });
    return { io, code: runTool([...line.split(' '), ...where], { ...io, readText, writeSecret, exists, list }) };
  };
  const output = async (line: string, where: string[]) => {
    const { io, code } = start(line, where);
    expect(await code, `${line}: ${io.complaints.join()}${io.printed()}`).toBe(0);
    expect(io.complaints.join(), line).not.toContain('no connection');
    return io.printed();
  };
  const unmapped = start('topics list', ['--bootstrap-server', tunnels[1], '--command-config', file]);
  expect(await unmapped.code).toBe(1);
  expect(unmapped.io.complaints[0]).toContain(`add --map-address HOST:PORT=${tunnels[1]}`);
  await output('profile create tunnel', flags);
  await output('produce spread --command-property partitioner.class=RoundRobinPartitioner', flags);
  for (const where of [flags, ['--profile', 'tunnel']]) {
    expect((await output('consume spread --exit-at-end', where)).trim().split('\n').toSorted()).toEqual(['a', 'b', 'c']);
    expect(await output('get-offsets --topic spread', where)).toMatch(/^spread:0:\d\nspread:1:\d\nspread:2:\d\n$/);
    expect(await output('configs --describe --broker 3 --all', where)).toContain('node.id=3');
    expect(await output('consumer-perf-test --topic spread --num-records 3', where)).toContain('MB.sec');
    expect(await output('health', where)).toContain('healthy');
    expect(await output('doctor', where)).toContain('3 brokers');
    const served = start('console --port 0', where);
    await expect.poll(served.io.printed, patience).toContain('is on');
    const url = /http:\S+\d/.exec(served.io.printed())[0];
    const page = async (path: string) => (await fetch(`${url}/api/${path}`)).text();
    expect(await page('topics/spread')).toContain('"partition":2');
    expect(await page('status')).toContain('"down":[]');
    served.io.interrupt();
    expect(await served.code).toBe(0);
  }
});
