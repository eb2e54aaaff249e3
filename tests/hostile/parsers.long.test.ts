/**
 * Each parser gets valid input with random damage. It must return, or throw an error that it has written itself. `MILLRACE_SEED` and
 * `MILLRACE_SEEDS` try other and more inputs. Frames, batches, codecs, schemas and their data have such tests in their packages.
 */
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { startBroker } from '@millrace/broker';
import * as config from '@millrace/config';
import { configProviders } from '@millrace/config/config-providers';
import { parseInitialVoters, parseJaasFile } from '@millrace/config';
import { JavaReplacement, patternSize, translateJavaPattern } from '@millrace/config/patterns';
import { parseJson as parseConnectJson, simpleDateFormat } from '@millrace/connect/internal';
import { distinguishedName, KeyStoreError, principalMapper, readTls } from '@millrace/key-stores';
import { JmxExporter, parseJavaAgent, readExporterConfig } from '@millrace/metrics';
import { decodeMetrics, encodeMetrics } from '@millrace/network-client';
import { seededRandom } from '@millrace/platform/simulated';
import { ProtocolError } from '@millrace/protocol';
import { OAuthBearerClient, SaslError, ScramClient } from '@millrace/protocol/internal/sasl';
import { startRegistry } from '@millrace/schema-registry';
import { Users } from '@millrace/schema-registry/internal/users';
import { expect, test } from 'vitest';
import { caseCount, firstSeed } from '../settings/seeds.js';

const mutations = caseCount({ short: 200, full: 5_000 });
const seed = firstSeed();
const pieces = [
  '\0',
  '\n',
  '\\',
  '"',
  ',',
  '=',
  ':',
  ';',
  '{',
  '}',
  '[',
  '(',
  '$',
  '-',
  '/',
  '%',
  '99999999999999999999',
  '__proto__',
  '𝒳',
];
/** The errors of JavaScript and Node.js that a missing check causes. */
const accident =
  /Cannot (read|convert|destructure|mix)|is not (a function|iterable)|call stack|Invalid (\w+ )*length|out of range|outside (the|of buffer) bounds|must be of type/;

/** Changes, removes, inserts and repeats bytes. A part that is repeated thousands of times finds deep recursion and backtracking. */
function* damaged(valid: string | Uint8Array, count: number): Generator<Buffer> {
  const random = seededRandom(seed);
  for (let index = 0; index < count; index++) {
    let bytes = Buffer.from(valid);
    for (let left = 1 + random.below(3); left > 0; left--) {
      const at = random.below(bytes.length + 1);
      const part = bytes.subarray(at, at + 1 + random.below(8));
      const [insert, removed] = [
        () => [random.bytes(1), 1] as const,
        () => [Uint8Array.of([0, 0x7f, 0x80, 0xff][random.below(4)]!), 1] as const,
        () => [Buffer.from(pieces[random.below(pieces.length)]!), random.below(2)] as const,
        () => [new Uint8Array(0), random.below(10) === 0 ? Infinity : part.length] as const,
        () => [Buffer.concat(Array.from({ length: random.below(10) === 0 ? 10_000 : 2 }, () => part)), 0] as const,
      ][random.below(5)]!();
      bytes = Buffer.concat([bytes.subarray(0, at), insert, bytes.subarray(at + removed)]);
    }
    yield bytes;
  }
}

async function fuzz(valid: string | Uint8Array, parse: (bytes: Buffer) => unknown, refusal: Function, count = mutations): Promise<void> {
  await parse(Buffer.from(valid));
  for (const bytes of damaged(valid, count)) {
    try {
      await parse(bytes);
    } catch (error) {
      const place = `${String(error).slice(0, 200)}, for ${JSON.stringify(bytes.toString('latin1').slice(0, 300))}`;
      expect(error instanceof refusal && !accident.test((error as Error).message), place).toBe(true);
    }
  }
}

const JAAS = 'a.PlainLoginModule required /* why */ username="a\\"b" password=c // note\n user_x="y";';
const providers = {
  'config.providers': 'env',
  'config.providers.env.class': 'org.apache.kafka.common.config.provider.EnvVarConfigProvider',
};
const exporter = new JmxExporter(readExporterConfig(''));

const textParsers: [string, string, (text: string) => unknown, Function][] = [
  ['JAAS settings', JAAS, config.parseJaasConfig, config.JaasError],
  ['JAAS files', `KafkaServer { ${JAAS} };\nClient { ${JAAS} };`, parseJaasFile, config.JaasError],
  ['properties', '# c\na.b = 1\\\n  2\nc\\ d:\\u00e9\\t\r\n! e', config.parseProperties, config.PropertiesError],
  [
    'listeners',
    'A://localhost:9092,B://[::1]:9093,C://:0',
    (text) => config.parseListeners(config.parseList(text), config.parseProtocolMap('A:SSL,B:SSL,C:SSL'), { distinctPorts: true }),
    config.ListenerError,
  ],
  ['protocol maps', 'A:SSL,B:SASL_PLAINTEXT', config.parseProtocolMap, config.ListenerError],
  ['voters', '1@host-1:9093', config.parseVoter, config.ListenerError],
  ['initial voters', '1@a:9093:MkU3OEVBNTcwNTJENDM2Qg,2@[::1]:1:NkU3OEVBNTcwNTJENDM2Qg', (text) => parseInitialVoters(text, 'x'), Error],
  ['limits by address', 'a:1,127.0.0.1:200', config.parseConnectionOverrides, config.ListenerError],
  ['variables', 'a${env:A}b${env:path:B}', configProviders(providers, { readText: () => '', environment: { A: 'x' } }), Error],
  [
    'the settings of a broker',
    'process.roles=broker,controller\nnode.id=1\nlisteners=A://:1,C://:2\ncontroller.listener.names=C\ncontroller.quorum.voters=1@a:2\nlog.retention.ms=5',
    (text) => config.loadBrokerConfig({ text }),
    config.PropertiesError,
  ],
  ['rules for principals', 'RULE:^CN=(?<n>[\\w.]+),O=(.*)$/${n}@$2/L, DEFAULT', (text) => principalMapper(text)('CN=a,O=b'), TypeError],
  ['Java patterns', '(?i)^(a|[b-d&&[^c]]{1,3})\\Q.\\E\\p{L}+\\x41$', (text) => translateJavaPattern(text, 're2'), TypeError],
  ['the sizes of patterns', '(?i:a|[[:alpha:]\\x{41}-z]){1,3}\\Q.\\E\\pL', patternSize, RangeError],
  ['replacements', '$1-${n}\\$', (text) => new JavaReplacement(text, { groupCount: 1, groupNames: { n: 1 } }), TypeError],
  ['the users of the registry', 'ada: secret, admins\nbob: MD5:5ebe2294, a, b\n', (text) => Users.parse(text), Error],
  ['the options of Java', '-Xmx1G -javaagent:/a/jmx_exporter.jar=[::1]:8080:/a.yml', parseJavaAgent, Error],
  [
    'the rules of the JMX exporter',
    "includeObjectNames: ['a:b=*,*']\nrules:\n- pattern: 'a<b=(.+)><>(\\w+)'\n  name: a_$2\n  labels: { b: $1 }\n",
    readExporterConfig,
    Error,
  ],
  [
    'the names of MBeans',
    'a.b:type=c,d="e\\"f",g=',
    (name) => [...exporter.export([{ name, attributes: [{ name: 'x', value: 1 }] }])],
    RangeError,
  ],
  ['the JSON of Connect', '{"a":[1,-2.5e3,9007199254740993,"\\u00e9",null,{"b":true}]}', parseConnectJson, Error],
  ['date formats', "yyyy-MM-dd'T'HH:mm:ss.SSS Z", (text) => simpleDateFormat(text).format(new Date(0)), Error],
];

test.each(textParsers)('%s', (_name, valid, parse, refusal) => fuzz(valid, (bytes) => parse(bytes.toString()), refusal));

const store = (name: string): Buffer => readFileSync(join(import.meta.dirname, '../../packages/key-stores/test/stores', name));

test.each([
  ['server.jks', 'keystore', { 'ssl.keystore.password': 'storepass', 'ssl.key.password': 'keypass' }],
  ['server.p12', 'keystore', { 'ssl.keystore.password': 'storepass' }],
  ['server.pem', 'keystore', { 'ssl.keystore.type': 'PEM' }],
  // Without a password, no checksum refuses the damage first.
  ['trust.jks', 'truststore', {}],
  ['trust.p12', 'truststore', { 'ssl.truststore.password': 'storepass' }],
])('the key store %s', (name, kind, given) => {
  const settings: Record<string, string | undefined> = { ...given, [`ssl.${kind}.location`]: name };
  const read = (bytes: Buffer): unknown =>
    readTls(
      (setting) => settings[setting] ?? null,
      () => bytes,
      Date.parse('2030-01-01'),
    );
  return fuzz(store(name), read, KeyStoreError, name.endsWith('.p12') ? mutations / 20 : mutations / 4);
});

test('the names in certificates that OpenSSL accepts', async () => {
  for (const bytes of damaged(new X509Certificate(store('server.crt')).raw, mutations)) {
    let certificate: X509Certificate;
    try {
      certificate = new X509Certificate(bytes);
    } catch {
      continue;
    }
    expect(() => distinguishedName(certificate.raw), bytes.toString('base64')).not.toThrow(accident);
  }
});

test('the metrics of OpenTelemetry', () => {
  const point = { name: 'a.b', attributes: { topic: 't' }, value: 1.5 };
  const valid = encodeMetrics(
    [
      { ...point, kind: 'gauge' },
      { ...point, kind: 'delta' },
    ],
    0,
    1,
  );
  return fuzz(valid, decodeMetrics, ProtocolError);
});

test('what a server sends to a client of SCRAM or OAUTHBEARER', async () => {
  const scram = () => new ScramClient({ mechanism: 'SCRAM-SHA-256', username: 'a', password: 'b', nonce: 'client' });
  await fuzz('r=clientserver,s=c2FsdA==,i=4096', (bytes) => scram().respond(bytes), SaslError, mutations / 4);
  const bearer = (bytes: Buffer) => new OAuthBearerClient({ token: 'a.b.c' }).respond(bytes);
  await fuzz('{"status":"invalid_token","scope":"a"}', bearer, SaslError);
});

test('the paths and bodies of requests to the registry', async () => {
  const broker = await startBroker({ logLevel: 'error' });
  const registry = await startRegistry({ bootstrapServers: broker.bootstrapServers });
  const schema = JSON.stringify({ type: 'record', name: 'A', fields: [{ name: 'a', type: 'int' }] });
  const rules = {
    domainRules: [{ name: 'r', kind: 'CONDITION', mode: 'WRITE', type: 'CEL', expr: 'true', tags: ['t'], params: { a: 'b' } }],
  };
  const tags = [{ schemaEntity: { entityPath: 'A.a', entityType: 'sr_field' }, tags: ['PII'] }];
  const resource = { resourceName: 't', resourceNamespace: 'n', resourceId: 'i', resourceType: 'topic' };
  const requests: [string, string, object][] = [
    ['POST', '/subjects/a/versions?normalize=true', { schema, metadata: { tags: { a: ['b'] } }, ruleSet: rules, schemaTagsToAdd: tags }],
    ['POST', '/contexts/.c/compatibility/subjects/b/versions', { schema: '"A"', references: [{ name: 'A', subject: 'a', version: 1 }] }],
    ['PUT', '/config/:.c:b', { compatibility: 'FULL', alias: 'a', defaultRuleSet: rules }],
    ['POST', '/associations', { ...resource, associations: [{ associationType: 'value', subject: 'a', lifecycle: 'WEAK' }] }],
    ['POST', '/dek-registry/v1/keks', { name: 'k', kmsType: 'aws-kms', kmsKeyId: 'x', kmsProps: { a: 'b' }, shared: false }],
  ];
  try {
    for (const [method, path, body] of requests) {
      for (const bytes of damaged(`${path} ${JSON.stringify(body)}`, mutations / 5)) {
        const [, target, json] = /^\/?(\S*) ?(.*)$/s.exec(bytes.toString())!;
        const response = await fetch(`${registry.url}/${target!.slice(0, 5000)}`, { method, body: new Blob([json!]) });
        expect(response.status, `${await response.text()} for ${bytes.toString().slice(0, 500)}`).not.toBe(500);
      }
    }
  } finally {
    await registry.stop();
    await broker.stop();
  }
});
