import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { type BrokerConfig, brokerConfig, loadBrokerConfig } from '@millrace/config';
import { createCertificate, tlsSettings } from '@millrace/key-stores';
import { type Connection, nodeCompute, type Platform } from '@millrace/platform';
import { Simulation } from '@millrace/platform/simulated';
import { expect, test, vi } from 'vitest';
import { NodeSecurity } from '../../src/node/node-security.js';
import { readTlsFrom, readTlsTask, type TlsSources } from '../../src/node/read-tls-task.js';

const store = (name: string): Buffer => readFileSync(new URL(`../../../key-stores/test/stores/${name}`, import.meta.url));

const properties = {
  'process.roles': 'broker,controller',
  'node.id': '1',
  listeners: 'SSL://localhost:9093,CONTROLLER://localhost:9094',
  'controller.listener.names': 'CONTROLLER',
  'listener.security.protocol.map': 'SSL:SSL,CONTROLLER:PLAINTEXT',
  'controller.quorum.voters': '1@localhost:9094',
  'security.inter.broker.protocol': 'SSL',
  'ssl.keystore.location': '/server.pem',
  'ssl.truststore.location': '/ca.pem',
  'ssl.client.auth': 'required',
};

function world(more: Readonly<Record<string, string>> = {}): { simulation: Simulation; platform: Platform; config: BrokerConfig } {
  const { config, errors } = loadBrokerConfig({ properties: { ...properties, ...more } });
  expect(errors).toEqual([]);
  const simulation = new Simulation(1);
  const { platform } = simulation.node('broker');
  for (const name of ['server.pem', 'ca.pem', 'stranger.pem']) platform.files.replace(`/${name}`, store(name));
  return { simulation, platform, config };
}

test('a listener can have settings of its own', () => {
  const { platform, config } = world({
    'listener.security.protocol.map': 'SSL:SSL,CONTROLLER:SSL',
    'listener.name.controller.ssl.keystore.location': '/stranger.pem',
    'listener.name.controller.ssl.client.auth': 'none',
  });
  const security = new NodeSecurity(platform, () => config);
  const [clients, controllers] = ['SSL', 'CONTROLLER'].map((name) => security.listener(name)!.current());
  expect(clients).toMatchObject({ clientCertificates: 'required', ca: controllers!.ca });
  expect(controllers!.clientCertificates).toBe('none');
  expect(controllers!.key).not.toBe(clients!.key);
  expect(security.listener('PLAINTEXT')).toBeUndefined();
  security.close();
});

test('connects with the stores of a TLS listener, and without TLS to a plaintext one', async () => {
  const { platform, config } = world();
  const connect = vi.spyOn(platform.network, 'connect').mockResolvedValue({} as Connection);
  const security = new NodeSecurity(platform, () => config);
  const address = { host: 'peer', port: 9093 };
  for (const name of ['SSL', 'CONTROLLER']) await security.connectingTo(name).network.connect(address);
  expect(connect.mock.calls).toEqual([[{ ...address, tls: security.listener('SSL')!.current() }], [address]]);
  security.close();
});

test.each([true, false])('applies a changed file; with another name only if ssl.allow.dn.changes=%s', async (allowed) => {
  const changes = { 'ssl.allow.dn.changes': String(allowed), 'listener.name.ssl.ssl.allow.san.changes': String(allowed) };
  const { simulation, platform, config } = world(changes);
  const security = new NodeSecurity(platform, () => config);
  const certificateAfter = async (content: Buffer): Promise<string | undefined> => {
    platform.files.replace('/server.pem', content);
    const untilMs = simulation.timeMs + 15_000;
    await simulation.run({ until: () => simulation.timeMs >= untilMs });
    return security.listener('SSL')!.current().cert;
  };
  const [own, other] = [store('server.pem'), store('stranger.pem')];
  const first = security.listener('SSL')!.current().cert;
  // A file that is still being written does no harm.
  expect(await certificateAfter(own.subarray(0, 500))).toBe(first);
  const changed = await certificateAfter(other);
  expect(changed === first).toBe(!allowed);
  expect(await certificateAfter(own)).toBe(first);
  security.close();
});

test('a broker keeps its stores for the controllers until these accept the new ones', async () => {
  const { simulation, platform, config } = world({
    'process.roles': 'broker',
    listeners: 'SSL://localhost:9093',
    'controller.quorum.voters': '2@localhost:9094',
    'listener.security.protocol.map': 'SSL:SSL,CONTROLLER:SSL',
    'ssl.allow.dn.changes': 'true',
    'ssl.allow.san.changes': 'true',
  });
  const security = new NodeSecurity(platform, () => config);
  const first = security.listener('CONTROLLER').current();
  const changedAfter = async (refusal: string | null) => {
    security.peerTrial = async () => refusal;
    await simulation.complete(security.refresh());
    return ['SSL', 'CONTROLLER'].filter((name) => security.listener(name).current().cert !== first.cert);
  };
  platform.files.replace('/server.pem', store('stranger.pem'));
  expect(await changedAfter('refused')).toEqual(['SSL']);
  expect(await changedAfter(null)).toEqual(['SSL', 'CONTROLLER']);
  security.close();
});

test('reports a new certificate without the advertised host, which only a restart would load', async () => {
  const { simulation, platform, config } = world({
    listeners: 'SSL://kafka-1:9093,CONTROLLER://0.0.0.0:9094',
    'controller.quorum.voters': '1@10.0.0.1:9094',
    'listener.security.protocol.map': 'SSL:SSL,CONTROLLER:SSL',
  });
  const validity = { validFromMs: platform.clock.now() - 1000, validForDays: 365 };
  const issuer = createCertificate({ commonName: 'CA', issuer: null, ...validity });
  const install = (...hosts: string[]): void => {
    const { key, cert } = createCertificate({ commonName: 'node', issuer, hosts, ...validity });
    platform.files.replace('/server.pem', Buffer.from(key + cert));
  };
  platform.files.replace('/ca.pem', Buffer.from(issuer.cert));
  install('kafka-1', '10.0.0.1', 'unused');
  const security = new NodeSecurity(platform, () => config);
  const problemsWith = async (...hosts: string[]) => {
    install(...hosts);
    await simulation.complete(security.refresh());
    return security.problems.map(({ listener, reason }) => `${listener}: ${reason}`);
  };
  expect(await problemsWith('kafka-1')).toEqual([expect.stringMatching(/^CONTROLLER: .* not for the advertised host 10\.0\.0\.1,/)]);
  expect(await problemsWith('10.0.0.1')).toEqual([expect.stringMatching(/^SSL: .* not for the advertised host kafka-1,/)]);
  expect(await problemsWith('kafka-1', '10.0.0.1')).toEqual([]);
  security.close();
});

test('announces the end of a certificate by metrics and one line a day, and then reports that a start would fail', async () => {
  const { simulation, platform, config } = world();
  const endMs = Date.parse(new X509Certificate(store('server.crt')).validTo);
  const caEndMs = Date.parse(new X509Certificate(store('ca.pem')).validTo);
  const firstEndMs = Math.min(endMs, caEndMs);
  let nowMs = firstEndMs - 31 * 86_400_000;
  const lines: string[] = [];
  const log = (text: string): void => void lines.push(text);
  const clock = { now: () => nowMs, monotonic: () => nowMs };
  const security = new NodeSecurity({ ...platform, clock, logger: { ...platform.logger, warn: log, error: log } }, () => config);
  const metricsAt = async (atMs: number) => {
    nowMs = atMs;
    const untilMs = simulation.timeMs + 25_000;
    await simulation.run({ until: () => simulation.timeMs >= untilMs });
    return Object.fromEntries(platform.metrics.snapshot().map(({ name, value }) => [/name=(\w+),listener=SSL/.exec(name)?.[1], value]));
  };
  expect(await metricsAt(nowMs)).toEqual({ CertificateExpiring: 0, CertificateSecondsLeft: 31 * 86_400 });
  expect(lines).toEqual([]);
  expect(await metricsAt(firstEndMs - 29 * 86_400_000)).toEqual({ CertificateExpiring: 1, CertificateSecondsLeft: 29 * 86_400 });
  expect(lines).toEqual([expect.stringContaining(`expires on ${new Date(firstEndMs).toISOString()}`)]);
  await metricsAt(firstEndMs - 28 * 86_400_000);
  expect(lines).toHaveLength(2);
  expect(security.problems).toEqual([]);
  await metricsAt(endMs + 1000);
  expect(security.problems).toEqual([{ kind: 'stores', listener: 'SSL', reason: expect.stringContaining('expired on') }]);
  security.close();
});

test('reports a file that a start needs, although a dynamic setting hides it', async () => {
  const { simulation, platform, config } = world();
  let current = config;
  const security = new NodeSecurity(platform, () => current);
  platform.files.replace('/renewed.pem', store('server.pem'));
  platform.files.replace('/server.pem', new Uint8Array(0));
  const dynamicBroker = new Map([['listener.name.ssl.ssl.keystore.location', '/renewed.pem']]);
  current = brokerConfig({ ...config.layers, dynamicBroker }).config;
  const untilMs = simulation.timeMs + 25_000;
  await simulation.run({ until: () => simulation.timeMs >= untilMs });
  expect(security.problems).toMatchObject([{ reason: expect.stringContaining('server.properties: ssl.keystore.location=/server.pem') }]);
  security.close();
});

test('an open listener still requires certificates if a stored map gives it another protocol', async () => {
  const { simulation, platform, config } = world();
  let current = config;
  const security = new NodeSecurity(platform, () => current);
  const dynamicBroker = new Map([['listener.security.protocol.map', 'SSL:SASL_SSL,CONTROLLER:PLAINTEXT']]);
  current = brokerConfig({ ...config.layers, dynamicBroker }).config;
  const untilMs = simulation.timeMs + 15_000;
  await simulation.run({ until: () => simulation.timeMs >= untilMs });
  expect(security.listener('SSL')!.current().clientCertificates).toBe('required');
  security.close();
});

test('reads a changed PKCS12 store in another thread', async () => {
  const { platform, config } = world({ 'ssl.keystore.location': '/server.p12', 'ssl.keystore.password': 'storepass' });
  const values = tlsSettings.map((name) => [name, config.isGiven(name) ? config.text(name) : null]);
  const settings = Object.fromEntries(values) as TlsSources['settings'];
  const sources: TlsSources = { settings, files: { '/server.p12': store('server.p12'), '/ca.pem': store('ca.pem') } };
  const nowMs = platform.clock.now();
  const warnings: string[] = [];
  const logger = { ...platform.logger, warn: (message: string) => void warnings.push(message) };
  expect(await nodeCompute(logger).run(readTlsTask, { ...sources, nowMs })).toEqual(readTlsFrom(sources, nowMs));
  // Without a thread there would be one.
  expect(warnings).toEqual([]);
});

test.each(['', 'listener.name.ssl.'])('names clients by %sssl.principal.mapping.rules', (prefix) => {
  const { platform, config } = world({ [`${prefix}ssl.principal.mapping.rules`]: 'RULE:^CN=([^,]+),OU=Kafka.*$/$1/' });
  const security = new NodeSecurity(platform, () => config);
  const userOf = (name?: string): string | null =>
    security.userOf('SSL', { ...(name !== undefined && { peerCertificate: derOf(store(name).toString()) }) } as Connection);
  expect(userOf('server.crt')).toBe('localhost');
  expect(userOf('ca.pem')).toBeNull();
  expect(userOf()).toBe('ANONYMOUS');
  security.close();
});

test.each([
  [{ 'ssl.keystore.location': '/none.jks' }, 'ssl.keystore.location=/none.jks: '],
  [{ 'ssl.keystore.location': '' }, 'Listener SSL needs a private key and its certificate: set ssl.keystore.location'],
  [{ 'ssl.truststore.location': '' }, 'Listener SSL has ssl.client.auth=required and no trust store'],
  [{ 'ssl.principal.mapping.rules': 'RULE:' }, 'ssl.principal.mapping.rules: '],
])('does not start with %j', (more, message) => {
  const { platform, config } = world(more);
  expect(() => new NodeSecurity(platform, () => config)).toThrow(
    expect.objectContaining({ name: 'StartError', message: expect.stringContaining(message) as string }),
  );
});

test('keeps the trust store of a listener that requires certificates if a dynamic setting removes it', async () => {
  const { simulation, platform, config } = world();
  let current = config;
  const security = new NodeSecurity(platform, () => current);
  current = { ...config, layers: { ...config.layers, dynamicBroker: new Map([['listener.name.ssl.ssl.truststore.location', '']]) } };
  await simulation.complete(security.refresh());
  expect(security.listener('SSL')!.current().ca).toHaveLength(1);
  expect(security.problems).toMatchObject([{ reason: expect.stringContaining('and no trust store') }]);
  security.close();
});

test('warns if optional client certificates need not be of an authority in a trust store', () => {
  const { platform, config } = world({ 'ssl.truststore.location': '', 'ssl.client.auth': 'requested' });
  const warnings: string[] = [];
  new NodeSecurity({ ...platform, logger: { ...platform.logger, warn: (text) => void warnings.push(text) } }, () => config).close();
  expect(warnings).toEqual(['listener SSL accepts client certificates of all public CAs. Set ssl.truststore.location']);
});

function derOf(pem: string): Uint8Array {
  return Buffer.from(pem.replaceAll(/-----.*?-----|\s/g, ''), 'base64');
}
