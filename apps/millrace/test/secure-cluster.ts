/** Three real nodes in this process with TLS, SCRAM and ACLs, as in docs/security.md. A test can replace their files and restart them. */
import { mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Admin } from '@millrace/admin';
import { type RunningNode, startNode } from '@millrace/broker';
import { nodeChecks } from '@millrace/broker/internal';
import { loadBrokerConfig } from '@millrace/config';
import { nodePlatform } from '@millrace/platform';
import { expect, onTestFinished } from 'vitest';
import { succeeded } from '../src/cli/admin-results.js';
import type { Tool } from '../src/cli/tool.js';
import { certificatesTool } from '../src/tools/certificates.js';
import { storageTool } from '../src/tools/storage/storage.js';
import { fakeIo } from './fake-io.js';

export const nodeIds = [1, 2, 3];
export const patience = { timeout: 40_000, interval: 100 };

/** A CA of `millrace certificates`, and two key stores that it has signed. */
export async function authority(names = 'node,127.0.0.1') {
  const files: Record<string, string> = {};
  const keyStores: string[] = [];
  while (keyStores.length < 2) {
    const io = fakeIo({ files, nowMs: Date.now });
    await certificatesTool.run(['--directory', tmpdir(), '--node', names], io);
    Object.assign(files, io.written);
    keyStores.push(files[join(tmpdir(), 'node.pem')]);
  }
  return { ca: files[join(tmpdir(), 'ca.pem')], keyStores };
}
export const authorities = [await authority(), await authority()];

const jaas = (user: string): string =>
  `org.apache.kafka.common.security.scram.ScramLoginModule required username="${user}" password="${user}-secret";`;

const ioWith = (environment: Record<string, string>) => ({
  ...fakeIo({ environment }),
  readText: (path: string) => readFileSync(path, 'utf8'),
});

export async function freePorts(count: number): Promise<number[]> {
  const servers = Array.from({ length: count }, () => createServer());
  await Promise.all(servers.map((server) => new Promise((resolve) => server.listen(0, '127.0.0.1', resolve))));
  const ports = servers.map((server) => server.address().port);
  await Promise.all(servers.map((server) => new Promise((resolve) => server.close(resolve))));
  return ports;
}

/** The user `broker` is no super user: an ACL gives it ClusterAction. `changed` returns the settings of a node that differ. */
export async function secureCluster({
  hasClientCertificate = false,
  changed = (_id: number, _usual: Record<string, string>) => ({}),
} = {}) {
  const home = mkdtempSync(join(tmpdir(), 'millrace-secure-'));
  const ports = await freePorts(6);
  const running = new Map<number, RunningNode>();
  const stopping = new AbortController();
  const write = (name: string, text: string): string => {
    writeFileSync(join(home, 'next'), text);
    renameSync(join(home, 'next'), join(home, name));
    return join(home, name);
  };
  const writeProperties = (name: string, properties: object): string =>
    write(
      name,
      Object.entries(properties)
        .map(([key, value]) => `${key}=${value}\n`)
        .join(''),
    );
  const usualProperties = (id: number) => ({
    'process.roles': 'broker,controller',
    'node.id': String(id),
    'log.dirs': join(home, `data-${id}`),
    listeners: `SASL_SSL://127.0.0.1:${ports[id - 1]},CONTROLLER://127.0.0.1:${ports[id + 2]}`,
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.voters': nodeIds.map((voter) => `${voter}@127.0.0.1:${ports[voter + 2]}`).join(),
    'listener.security.protocol.map': 'SASL_SSL:SASL_SSL,CONTROLLER:SSL',
    'security.inter.broker.protocol': 'SASL_SSL',
    'sasl.mechanism.inter.broker.protocol': 'SCRAM-SHA-512',
    'sasl.enabled.mechanisms': 'SCRAM-SHA-512',
    'listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config': jaas('broker'),
    'ssl.client.auth': 'required',
    'ssl.keystore.location': join(home, `key-${id}.pem`),
    'ssl.truststore.location': join(home, `trust-${id}.pem`),
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:admin;User:CN=node',
    'min.insync.replicas': '2',
    'broker.heartbeat.interval.ms': '200',
    'broker.session.timeout.ms': '60000',
  });
  const propertiesOf = (id: number) => ({ ...usualProperties(id), ...changed(id, usualProperties(id)) });
  const start = async (id: number): Promise<void> => {
    const { config, errors } = loadBrokerConfig({ properties: propertiesOf(id) });
    expect(errors).toEqual([]);
    running.set(id, await startNode(nodePlatform({ log: { level: 'silent' } }), config, { signal: stopping.signal }));
  };
  const run = async (tool: Tool, args: string[], environment = {}) => {
    const io = ioWith(environment);
    const exitCode = await tool.run([...args, '--command-config', join(home, 'admin.properties')], io).catch((error: Error) => {
      io.err(error.message);
      return 1;
    });
    return { exitCode, output: io.printed() + io.complaints.join('\n') };
  };
  const page = (id: number, path: string) => nodeChecks(running.get(id).node, () => true).get(path)();
  const caughtUp = async (): Promise<void> => {
    for (const id of nodeIds) await expect.poll(async () => (await page(id, '/caught-up')).text, patience).toBe('caught up');
  };

  const truststoreLocation = write('clients.pem', authorities.map(({ ca }) => ca).join(''));
  const bootstrapServers = nodeIds.map((id) => `127.0.0.1:${ports[id - 1]}`).join();
  const sasl = { mechanism: 'SCRAM-SHA-512', username: 'admin', password: 'admin-secret' } as const;
  const client = { bootstrapServers, securityProtocol: 'SASL_SSL', ssl: { truststoreLocation }, sasl, logLevel: 'silent' } as const;
  const admin = new Admin(client);
  onTestFinished(async () => {
    stopping.abort();
    await admin.close();
    await Promise.all(Array.from(running.values(), (node) => node.abandon()));
    rmSync(home, { recursive: true, force: true, maxRetries: 3 });
  });
  writeProperties('admin.properties', {
    'bootstrap.servers': bootstrapServers,
    'security.protocol': 'SASL_SSL',
    'ssl.truststore.location': truststoreLocation,
    ...(hasClientCertificate && { 'ssl.keystore.location': write('client.pem', authorities[0].keyStores[0]) }),
    'sasl.mechanism': 'SCRAM-SHA-512',
    'sasl.jaas.config': jaas('admin'),
  });
  const users = ['broker', 'admin'].flatMap((user) => ['--add-scram', `SCRAM-SHA-512=[name=${user},password=${user}-secret]`]);
  for (const id of nodeIds) {
    write(`key-${id}.pem`, authorities[0].keyStores[0]);
    write(`trust-${id}.pem`, authorities[0].ca);
    const file = writeProperties(`server-${id}.properties`, propertiesOf(id));
    await storageTool.run(['format', '-t', 'q1Sh-9_ISia_zwGINzRvyQ', '-c', file, ...users], ioWith({}));
  }
  await Promise.all(nodeIds.map(start));
  succeeded(await admin.createAcls([brokerAcl]));
  succeeded(await admin.createTopics([{ topic: 'orders', partitions: 3, replicationFactor: 3 }]));
  await expect.poll(() => nodeIds.every((id) => running.get(id).node.image.topicByName('orders') !== undefined), patience).toBe(true);
  await caughtUp();

  return {
    admin,
    client,
    running,
    write,
    run,
    page,
    portOf: (id: number) => ports[id - 1],
    /** A stopped node leaves the in-sync replicas, and returns to them only by new connections to the leaders. */
    async restart(id: number): Promise<void> {
      await running.get(id).stop();
      running.delete(id);
      let outcome = 'starting';
      start(id).then(
        () => (outcome = 'started'),
        (error: Error) => (outcome = error.message),
      );
      await expect.poll(() => outcome, patience).not.toBe('starting');
      expect(outcome).toBe('started');
      await caughtUp();
    },
    /** Resolves when all nodes have replayed what any of them has. */
    async settled(): Promise<void> {
      const offsets = (): number[] => nodeIds.map((id) => running.get(id).node.image.offset);
      const { highWatermark } = await admin.describeMetadataQuorum();
      await expect.poll(() => Math.min(...offsets()), patience).toBeGreaterThanOrEqual(highWatermark - 1);
    },
  };
}

export const brokerAcl = {
  resourceType: 'cluster',
  resourceName: 'kafka-cluster',
  patternType: 'literal',
  principal: 'User:broker',
  host: '*',
  operation: 'cluster-action',
  permission: 'allow',
} as const;

export type SecureCluster = Awaited<ReturnType<typeof secureCluster>>;
