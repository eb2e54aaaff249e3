/** Each client of a schema registry connects to one that has a private CA and requires a client certificate. */
import { readFileSync } from 'node:fs';
import { startBroker } from '@millrace/broker';
import { avroConverter } from '@millrace/connect-schema-registry';
import { startRegistry } from '@millrace/schema-registry';
import { SchemaRegistryClient } from '@millrace/serde';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
// @boundaries-ignore The tools are a program, and export nothing.
import { runTool } from '../../apps/millrace/src/run-tool.js';
// @boundaries-ignore The tools are a program, and export nothing.
import { fakeIo } from '../../apps/millrace/test/fake-io.js';
import { Certificates, hasOpenssl } from './certificates.js';

describe.skipIf(!hasOpenssl)('a registry that requires a client certificate', () => {
  let certificates, authority, client, broker, registry, stores;
  const text = (path) => readFileSync(path, 'utf8');

  beforeAll(async () => {
    certificates = new Certificates();
    authority = certificates.make('authority');
    client = certificates.make('client', { issuer: authority, names: ['DNS:client'] });
    broker = await startBroker({ logLevel: 'silent' });
    registry = await startRegistry({
      properties: {
        'kafkastore.bootstrap.servers': broker.bootstrapServers,
        'kafkastore.topic.replication.factor': '1',
        'kafkastore.timeout.ms': '60000',
        'millrace.log.level': 'silent',
        listeners: 'https://127.0.0.1:0',
        'host.name': '127.0.0.1',
        'inter.instance.protocol': 'https',
        'ssl.keystore.location': certificates.make('server', { issuer: authority, names: ['IP:127.0.0.1'] }).pem,
        'ssl.truststore.location': authority.certificate,
        'ssl.client.authentication': 'REQUIRED',
      },
    });
    stores = {
      'schema.registry.ssl.truststore.type': 'PEM',
      'schema.registry.ssl.truststore.location': authority.certificate,
      'schema.registry.ssl.keystore.type': 'PKCS12',
      'schema.registry.ssl.keystore.location': certificates.pkcs12('client.p12', client, 'secret'),
      'schema.registry.ssl.keystore.password': 'secret',
    };
  });

  afterAll(async () => {
    await registry?.stop();
    await broker?.stop();
    certificates?.remove();
  });

  async function run(command, environment = {}, ...input) {
    const files = {
      'ca.pem': text(authority.certificate),
      'c.crt': text(client.certificate),
      'c.key': text(client.key),
      'c.pem': text(client.pem),
      's.avsc': '"int"',
    };
    const io = fakeIo({
      files,
      input,
      environment: { MILLRACE_BOOTSTRAP_SERVERS: broker.bootstrapServers, SCHEMA_REGISTRY_URL: registry.url, ...environment },
    });
    return { code: await runTool(command.split(' '), { ...io, nowMs: Date.now }), out: io.printed(), err: io.complaints.join('\n') };
  }

  test('SchemaRegistryClient takes them as tls', async () => {
    const subjects = async (options) => new SchemaRegistryClient({ urls: registry.url, maxRetries: 0, ...options }).subjects();
    const tls = { ca: text(authority.certificate), cert: text(client.certificate), key: text(client.key) };
    expect(await subjects({ tls })).toEqual([]);
    await expect(subjects({ tls: { ca: tls.ca } })).rejects.toThrow(/cannot reach the schema registry.*requires a client certificate/);
    await expect(subjects({ tls: { ...tls, ca: undefined } })).rejects.toThrow('certificate');
    await expect(subjects({ tls: { cert: tls.cert } })).rejects.toThrow('needs both cert and key');
    for (const name of ['ca', 'cert', 'key'])
      await expect(subjects({ tls: { ...tls, [name]: 'client.pem' } })).rejects.toThrow(`tls.${name}: expected PEM text`);
    await expect(subjects({ tls: { authority: tls.ca } })).rejects.toThrow('authority');
    await expect(subjects({ tls, fetch })).rejects.toThrow('cannot be used with your own fetch');
    await expect(subjects({ tls, urls: 'http://127.0.0.1:1' })).rejects.toThrow('needs a URL with https');
  });

  test('millrace schema takes them as flags or from the environment', async () => {
    expect(await run('schema register a s.avsc --ca ca.pem --cert c.crt --key c.key')).toMatchObject({ code: 0, err: '' });
    expect((await run('schema list', { SCHEMA_REGISTRY_CA: 'ca.pem', SCHEMA_REGISTRY_CERT: 'c.pem' })).out).toBe('a\n');
    expect((await run('schema list --ca s.avsc')).err).toContain('TLS for the schema registry: s.avsc');
    expect((await run('schema list --key c.key')).err).toContain('needs its certificate');
    expect((await run('schema list --ca ca.pem --url http://127.0.0.1:1')).err).toContain('need a registry URL with https');
  });

  test("the console tools and apply take Confluent's properties or the environment", async () => {
    const environment = { SCHEMA_REGISTRY_CA: 'ca.pem', SCHEMA_REGISTRY_CERT: 'c.pem' };
    const properties = (flag) =>
      Object.entries(stores)
        .map(([name, value]) => `${flag} ${name}=${String(value)}`)
        .join(' ');
    const produce = 'console-producer --request-timeout-ms 30000 --topic t --value-schema s.avsc';
    expect(await run(`${produce} ${properties('--reader-property')}`, {}, '1')).toMatchObject({
      code: 0,
      err: expect.not.stringContaining('Ignored'),
    });
    expect((await run(produce, environment, '2')).code).toBe(0);
    const consume = `console-consumer --topic t --exit-at-end --schema-registry ${registry.url}`;
    expect((await run(`${consume} ${properties('--formatter-property')}`)).out).toBe('1\n2\n');
    expect((await run('apply --export', environment)).out).toContain('t-value');
  });

  test("a converter takes Confluent's options", async () => {
    const config = { 'schema.registry.url': registry.url, ...stores };
    const converter = avroConverter.create(config);
    const convert = () => converter.toBytes({ type: 'string', optional: false }, 'a', 'c');
    await Promise.resolve()
      .then(convert)
      .catch((error) => error.loading ?? Promise.reject(error));
    expect((await run('schema get c-value --ca ca.pem --cert c.pem')).out).toContain('string');
    expect(() => avroConverter.create({ ...config, 'schema.registry.ssl.keystore.password': 'wrong' })).toThrow('client.p12');
  });
});
