/** `--tls`, `--sasl-mechanism` and `--sasl-user`, in the short commands and in profiles. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startBroker } from '@millrace/broker';
import { parseJaasConfig } from '@millrace/config';
import { jaasText } from '@millrace/config';
import { propertiesRecord } from '@millrace/config/properties';
import fc from 'fast-check';
import { afterAll, expect, test } from 'vitest';
import { propertiesFile } from '../src/cli/command.js';
import { loginProperties } from '../src/cli/login-flags.js';
import { nodeIo } from '../src/cli/node-io.js';
import { runTool } from '../src/run-tool.js';
import { fakeIo } from './fake-io.js';

const PASSWORD = 'tuna "\\ ${env:HOME};é';
const home = mkdtempSync(join(tmpdir(), 'millrace-login-'));
const users = jaasText({
  loginModule: 'PlainLoginModule',
  options: new Map(Object.entries({ username: 'ann', password: PASSWORD, user_ann: PASSWORD })),
}).replaceAll('$', '\\44');
const broker = await startBroker({
  logLevel: 'silent',
  properties: {
    'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
    'inter.broker.listener.name': 'PLAINTEXT',
    'sasl.enabled.mechanisms': 'PLAIN',
    'sasl.mechanism.inter.broker.protocol': 'PLAIN',
    'listener.name.plaintext.plain.sasl.jaas.config': users,
  },
});
afterAll(() => broker.stop().then(() => rmSync(home, { recursive: true })));

const LOGIN = `--bootstrap-server ${broker.bootstrapServers} --sasl-mechanism plain --sasl-user ann`;
const PROVIDER = 'config.providers=env\nconfig.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider\n';
const JAAS = 'sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="ann" password="tuna";\n';
const SCRAM = `security.protocol=SASL_SSL\nsasl.mechanism=SCRAM-SHA-512\n${JAAS}`;
const { readText, writeSecret, remove, exists, list } = nodeIo();
const pathOf = (name: string) => join(home, 'millrace', 'profiles', `${name}.properties`);
const stored = (name: string) => propertiesRecord(readFileSync(pathOf(name), 'utf8'));

/** Every call also checks that no password is printed. */
async function millrace(line: string, { environment = {}, typed = null, file = '', input = [] } = {}) {
  writeFileSync(join(home, 'file'), file);
  const io = fakeIo({ environment: { XDG_CONFIG_HOME: home, HOME: '/home', ...environment }, input });
  const prompts: string[] = [];
  const askSecret = (prompt: string) => Promise.resolve((prompts.push(prompt), typed));
  const args = line.split(' ').map((word) => (word === 'FILE' ? join(home, 'file') : word));
  const code = await runTool(args, { ...io, askSecret, readText, writeSecret, remove, exists, list });
  const result = { code, out: io.printed(), err: io.complaints.join('\n'), prompts };
  expect(JSON.stringify(result)).not.toContain('tuna');
  return result;
}

let profiles = 0;
async function profileWith(file: string, environment = {}) {
  const name = `p${profiles++}`;
  expect(await millrace(`profile create ${name} --bootstrap-server a:1 --command-config FILE`, { file, environment })).toMatchObject({
    code: 0,
  });
  return name;
}

test('each short command logs in with the variable, or with the prompt', async () => {
  const environment = { MILLRACE_SASL_PASSWORD: PASSWORD };
  expect(await millrace(`topics ${LOGIN} create orders`, { environment })).toMatchObject({ code: 0, prompts: [] });
  expect(await millrace(`produce orders ${LOGIN}`, { typed: PASSWORD, input: ['one\n'] })).toMatchObject({
    code: 0,
    prompts: [`SASL password for ${broker.bootstrapServers}: `],
  });
  expect((await millrace(`consume orders --exit-at-end ${LOGIN}`, { environment })).out).toBe('one\n');
  expect((await millrace(`groups list ${LOGIN}`, { environment })).code).toBe(0);
  expect((await millrace(`topics list ${LOGIN}`, { typed: 'wrong tuna' })).code).toBe(1);
});

test('a profile gets a new password, which its config providers leave alone', async () => {
  await millrace(`profile create prod ${LOGIN} --command-config FILE`, { typed: 'wrong tuna', file: PROVIDER });
  expect((await millrace('topics list --profile prod', { environment: { MILLRACE_SASL_PASSWORD: PASSWORD } })).code).toBe(1);
  expect((await millrace('profile update prod --sasl-user ann', { typed: PASSWORD })).out).toBe('Updated profile prod.\n');
  expect((await millrace('topics list --profile prod')).code).toBe(0);
  expect(Object.keys(stored('prod'))).toEqual([
    ...Object.keys(propertiesRecord(PROVIDER)),
    'bootstrap.servers',
    'security.protocol',
    'sasl.mechanism',
    'sasl.jaas.config',
  ]);
});

test('a profile keeps any password exactly', async () => {
  const name = await profileWith(PROVIDER + SCRAM);
  const pieces = fc.constantFrom('"', "'", '\\', '\n', '\t', ' ', ';', '#', '${env:HOME}', '$', '7', 'n', 'u', 'é', '😀');
  for (const typed of fc.sample(fc.string({ unit: pieces, minLength: 1 }), { seed: 1, numRuns: 30 })) {
    expect(await millrace(`profile update ${name} --sasl-user bob`, { typed })).toMatchObject({ code: 0, err: '' });
    const { 'sasl.jaas.config': jaas } = propertiesFile({ ...fakeIo({ environment: { HOME: '/home' } }), readText }, pathOf(name));
    expect(Object.fromEntries(parseJaasConfig(jaas).options)).toEqual({ username: 'bob', password: typed });
  }
});

test.each([
  [{ tls: true }, undefined, 'SSL'],
  [{ tls: true }, 'SASL_PLAINTEXT', 'SASL_SSL'],
  [{ saslUser: 'ann' }, undefined, 'SASL_PLAINTEXT'],
  [{ saslUser: 'ann' }, 'ssl ', 'SASL_SSL'],
  [{ saslUser: 'ann' }, 'SASL_SSL', 'SASL_SSL'],
  [{ saslUser: 'ann', tls: true }, 'PLAINTEXT', 'SASL_SSL'],
  [{}, 'SSL', undefined],
])('%j turns the protocol %s into %s', async (flags, protocol, expected) => {
  const io = fakeIo({ environment: { MILLRACE_SASL_PASSWORD: 'tuna' } });
  const given = { 'sasl.mechanism': 'PLAIN', ...(protocol && { 'security.protocol': protocol }) };
  expect((await loginProperties(flags, given, 'a:1', io))['security.protocol']).toBe(expected);
});

test.each([
  [`produce orders ${LOGIN}`, { input: ['tuna\n'] }, '--sasl-user needs a password. Set MILLRACE_SASL_PASSWORD'],
  [`topics list ${LOGIN}`, { typed: '' }, 'The password is empty'],
  [`topics list ${LOGIN} --command-config FILE`, { file: 'security.protocol=SASL_TLS' }, 'security.protocol=SASL_TLS: expected'],
  ['topics list --bootstrap-server 127.0.0.1:1 --sasl-user ann', {}, '--sasl-user needs --sasl-mechanism'],
  ['topics list --bootstrap-server 127.0.0.1:1 --sasl-mechanism PLAIN', {}, '--sasl-mechanism needs --sasl-user'],
  ['topics list --sasl-mechanism OAUTHBEARER', {}, 'Other mechanisms need --command-config'],
  ['topics list --sasl-password tuna', {}, 'The password comes from MILLRACE_SASL_PASSWORD or a prompt'],
  ['topics list --password=tuna', {}, "unknown option '--password': use --sasl-user"],
  ['topics --password tuna list', {}, "unknown option '--password'"],
  ['consume orders -Xsasl.password=tuna', {}, "unknown option '-X': use --tls"],
  ['profile --password tuna create new', {}, 'expected create, list, show, update or delete'],
  ['topics list --profile prod --tls', {}, 'cannot be used together with --tls'],
  ['produce orders --profile prod --sasl-user ann', {}, 'cannot be used together with --sasl-user'],
  ['groups list --sasl-mechanism PLAIN', { environment: { MILLRACE_PROFILE: 'prod' } }, 'cannot be used together with --sasl-mechanism'],
  [`profile update prod`, {}, 'Nothing to change'],
  [`profile update missing --tls`, {}, 'There is no profile missing'],
])('refuses %s', async (line, options, message) => {
  expect(await millrace(line, options)).toMatchObject({ code: 1, err: expect.stringContaining(message) });
});

test("a file with librdkafka's names gets the names of Kafka", async () => {
  const file = 'security.protocol=sasl_plaintext\nsasl.mechanisms=PLAIN\nsasl.username=ann\nsasl.password=tuna';
  for (const command of ['topics list', 'consume orders', 'profile create new']) {
    const { code, err } = await millrace(`${command} --bootstrap-server ${broker.bootstrapServers} --command-config FILE`, { file });
    expect([code, err]).toEqual([
      1,
      expect.stringMatching(/^(?!.*GSSAPI).*sasl\.mechanisms is .* Use sasl\.mechanism\..*sasl\.password is .* Use sasl\.jaas\.config/s),
    ]);
  }
  const both = `${file}\nsasl.mechanism=PLAIN\nsasl.jaas.config=${users.replaceAll('\\', '\\\\')}`;
  const listed = await millrace(`topics list --bootstrap-server ${broker.bootstrapServers} --command-config FILE`, { file: both });
  expect(listed).toMatchObject({ code: 0, err: '' });
});

test('show prints only what is known to be harmless', async () => {
  const name = await profileWith(`${SCRAM}request.timeout.ms=9000
schema.registry.url=https://ann:tuna@r:1/?key=tuna
basic.auth.user.info=ann:tuna
ssl.key.password=tuna
vendor.token=tuna
tuna
client.id=shop\\
  ssl.keystore.password=tuna`);
  expect((await millrace(`profile show ${name}`)).out).toBe(`# ${pathOf(name)}
security.protocol=SASL_SSL
sasl.mechanism=SCRAM-SHA-512
sasl.jaas.config=[hidden]
request.timeout.ms=9000
schema.registry.url=https://r:1/
basic.auth.user.info=[hidden]
ssl.key.password=[hidden]
client.id=[hidden]
bootstrap.servers=a:1
# SASL user: ann
# Other settings, which may be secret: 2
`);
  expect(JSON.parse((await millrace(`profile show ${name} --json`)).out)).toMatchObject({
    saslUser: 'ann',
    settings: { 'bootstrap.servers': 'a:1' },
  });
});

test.each([
  [SCRAM, '--bootstrap-server b:1', ''],
  [SCRAM, '--map-address a:1=b:1', ''],
  [SCRAM, '--bootstrap-server b:1 --sasl-mechanism PLAIN', ''],
  [SCRAM, '--command-config FILE', 'bootstrap.servers=b:1'],
  [SCRAM, '--command-config FILE', 'millrace.address.map=a:1=b:1'],
  [SCRAM, '--command-config FILE', 'sasl.oauthbearer.token.endpoint.url=https://b'],
  [JAAS, '--bootstrap-server b:1', ''],
  [`${SCRAM}ssl.keystore.location=client.pem`, '--bootstrap-server b:1 --sasl-user ann', ''],
  [`${SCRAM}sasl.oauthbearer.client.credentials.client.secret=tuna`, '--bootstrap-server b:1 --command-config FILE', JAAS],
  ['schema.registry.url=https://r\nbasic.auth.user.info=ann:tuna', '--schema-registry https://s', ''],
  ['schema.registry.url=https://ann:tuna@r', '--command-config FILE', 'schema.registry.url=https://s'],
  ['schema.registry.basic.auth.user.info=ann:tuna', '--schema-registry https://s', ''],
])('credentials do not follow to a new address: %#', async (old, flags, file) => {
  const name = await profileWith(old);
  const before = stored(name);
  const result = await millrace(`profile update ${name} ${flags}`, { file, environment: { MILLRACE_SASL_PASSWORD: 'tuna' } });
  expect(result).toMatchObject({ code: 1, err: expect.stringContaining('needs the credentials') });
  expect(stored(name)).toEqual(before);
});

const REGISTRY = 'schema.registry.url=https://r\nschema.registry.basic.auth.user.info=ann:tuna\n';
const replacedUser = { 'schema.registry.basic.auth.user.info': undefined };

test.each([
  ['client.id=shop', '--bootstrap-server b:1', '', { 'bootstrap.servers': 'b:1' }],
  [SCRAM, '--bootstrap-server a:1 --schema-registry https://s', '', { 'schema.registry.url': 'https://s' }],
  [SCRAM + REGISTRY, '--bootstrap-server b:1 --command-config FILE', JAAS, { 'bootstrap.servers': 'b:1' }],
  [
    SCRAM,
    '--map-address a:1=b:1 --sasl-user bob',
    '',
    { 'millrace.address.map': 'a:1=b:1', 'sasl.jaas.config': expect.stringContaining('"new"') },
  ],
  [SCRAM, '--sasl-mechanism PLAIN', '', { 'sasl.mechanism': 'PLAIN', 'sasl.jaas.config': expect.stringMatching(/PlainLoginModule.*tuna/) }],
  [REGISTRY, '--schema-registry https://bob:new@s', '', { 'schema.registry.url': 'https://bob:new@s', ...replacedUser }],
  [REGISTRY, '--command-config FILE', 'basic.auth.user.info=bob:new', { 'basic.auth.user.info': 'bob:new', ...replacedUser }],
])('update changes only what is given: %#', async (old, flags, file, changes) => {
  const name = await profileWith(old);
  const before = stored(name);
  expect(await millrace(`profile update ${name} ${flags}`, { file, typed: 'new' })).toMatchObject({ code: 0, err: '' });
  expect(stored(name)).toEqual({ ...before, ...changes });
});

test('update keeps the variables of providers, whether or not they have a value', async () => {
  const environment = { LOGIN: JAAS.slice('sasl.jaas.config='.length) };
  const name = await profileWith(`${PROVIDER}${SCRAM}sasl.jaas.config=\${env:LOGIN}`, environment);
  for (const options of [{}, { environment }]) {
    expect((await millrace(`profile update ${name} --tls`, options)).code).toBe(0);
    expect((await millrace(`profile show ${name}`, options)).out).not.toContain('ann');
    expect(stored(name)['sasl.jaas.config']).toBe('${env:LOGIN}');
  }
});
