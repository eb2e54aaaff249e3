import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { startBroker } from '@millrace/broker';
import { propertiesRecord } from '@millrace/config/properties';
import { Producer } from '@millrace/producer';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { nodeIo } from '../src/cli/node-io.js';
import { profileDirectory } from '../src/cli/profiles.js';
import { runTool } from '../src/run-tool.js';
import { allCompletions } from '../src/tools/completion.js';
import { fakeIo, withSlashes } from './fake-io.js';

const home = mkdtempSync(join(tmpdir(), 'millrace-profiles-'));
const directory = join(home, 'millrace', 'profiles');
const broker = await startBroker({ logLevel: 'silent' });
const servers = broker.bootstrapServers;
afterAll(() => broker.stop().then(() => rmSync(home, { recursive: true })));

const { readText, writeSecret, remove, exists, list } = nodeIo();

async function millrace(line: string, environment: Record<string, string> = {}, file = '') {
  writeFileSync(join(home, 'file'), file);
  const io = fakeIo({ environment: { XDG_CONFIG_HOME: home, ...environment }, input: ['hello\n'] });
  const args = line.split(' ').map((word) => (word === 'FILE' ? join(home, 'file') : word));
  const code = await runTool(args, { ...io, readText, writeSecret, remove, exists, list });
  return { code, out: io.printed(), err: io.complaints.join('\n') };
}

await millrace(`profile create test --bootstrap-server ${servers}`);

test('the flag or the variable chooses a profile, and the flag wins', async () => {
  expect((await millrace('topics --profile test create orders')).code).toBe(0);
  expect((await millrace('produce orders', { MILLRACE_PROFILE: 'test' })).code).toBe(0);
  expect((await millrace('consume orders --exit-at-end --profile test', { MILLRACE_PROFILE: 'other' })).out).toBe('hello\n');
  expect((await millrace('configs --describe --topic orders --profile test')).code).toBe(0);
});

test('a profile that nobody chose has no effect, and the scripts ignore the variable', async () => {
  expect((await millrace(`topics list --bootstrap-server ${servers}`, { MILLRACE_PROFILE: '' })).code).toBe(0);
  expect((await millrace(`kafka-topics.sh --list --bootstrap-server ${servers}`, { MILLRACE_PROFILE: 'missing' })).code).toBe(0);
  expect((await millrace(`kafka-cluster.sh cluster-id -b ${servers}`, { MILLRACE_PROFILE: 'test' })).code).toBe(0);
});

test('each tool that takes brokers takes a profile and a map', async () => {
  const all = (await allCompletions(fakeIo())).filter(({ tool }) => tool !== 'profile');
  const names = all.map(({ tool, action, flags }) => [`${tool} ${action}`, ...flags.map(({ name }) => name)]);
  const connecting = names.filter((flags) => flags.includes('--bootstrap-server'));
  expect(connecting.length).toBeGreaterThan(40);
  expect(connecting.filter((flags) => !flags.includes('--profile') || !flags.includes('--map-address'))).toEqual([]);
});

test.each([
  ['topics list --bootstrap-server 127.0.0.1:1', {}, '--bootstrap-server'],
  ['topics list', { MILLRACE_BOOTSTRAP_SERVERS: '127.0.0.1:1' }, 'MILLRACE_BOOTSTRAP_SERVERS'],
  ['topics list --command-config FILE', {}, '--command-config'],
  ['topics list --map-address 127.0.0.1:1=127.0.0.1:2', {}, '--map-address'],
  ['features describe --bootstrap-controller 127.0.0.1:1', {}, '--bootstrap-controller'],
  ['get-offsets --broker-list 127.0.0.1:1', {}, '--broker-list'],
  ['consume orders --consumer.config FILE', {}, '--consumer.config'],
  ['consume orders --command-property bootstrap.servers=127.0.0.1:1', {}, 'bootstrap.servers'],
  ['produce orders --producer-property sasl.oauthbearer.token.endpoint.url=http://127.0.0.1:1', {}, 'sasl.oauthbearer.token.endpoint.url'],
  ['consume orders --formatter-property schema.registry.url=http://127.0.0.1:1', {}, 'the schema registry'],
  ['produce orders --schema-registry http://127.0.0.1:1', {}, 'the schema registry'],
  ['console --schema-registry http://127.0.0.1:1', {}, 'the schema registry'],
  ['apply --export', { SCHEMA_REGISTRY_URL: 'http://127.0.0.1:1' }, 'the schema registry'],
  ['schema list --url http://127.0.0.1:1', {}, 'the schema registry'],
])('refuses a profile with %s %j', async (line, environment, other) => {
  const err = expect.stringContaining(`The profile test cannot be used together with ${other}`);
  expect(await millrace(line, { MILLRACE_PROFILE: 'test', ...environment })).toMatchObject({ code: 1, err });
});

test.each([
  ['--profile test topics list', 'Put flags after the name of the tool'],
  ['topics list --profile tset', 'There is no profile tset'],
  ['topics list --profile ', "'' is not a valid profile name"],
  ['profile delete tset', 'There is no profile tset'],
  ['profile delete test other', 'too many arguments'],
  ['profile create ../up --bootstrap-server a:1', 'not a valid profile name'],
  ['profile create test --bootstrap-server a:1', 'exists already'],
  ['profile create new', 'A profile needs --bootstrap-server'],
  ['profile create new --bootstrap-server a', 'expected host:port'],
  ['profile create new --bootstrap-server a:1 --map-address a', 'expected FROM=TO'],
  ['profile create new --bootstrap-server a:1 --schema-registry ann:secret@a', 'must be a URL'],
  ['schema list --profile test', 'has no schema registry'],
  ['produce orders --value-format avro --profile test', 'has no schema registry'],
  ['consume orders --value-format avro --profile test', 'has no schema registry'],
])('refuses %s', async (line, message) => {
  const result = await millrace(line);
  expect(result).toMatchObject({ code: 1, err: expect.stringContaining(message) });
  expect(result.err).not.toContain('secret');
  expect(list(directory)).toEqual(['test.properties']);
});

test('keeps the settings exactly and privately, and prints no secret', async () => {
  const file = String.raw`bootstrap.servers=a:1
ssl.truststore.location=ca.pem
ssl.key.password=\ secret\\n=#\né
odd\ \=key=1
config.providers=env
config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider
ssl.keystore.password=${'${env:PASSWORD}'}`;
  const flags = '--command-config FILE --schema-registry https://ann:secret@r:1,https://ann:se,cret@s:1?secret --map-address a:1=b:2';
  expect((await millrace(`profile create prod ${flags}`, { PASSWORD: 'secret' }, file)).err).toContain('must be a URL');
  const created = await millrace(`profile create prod ${flags.replace('se,cret', 'secret')}`, { PASSWORD: 'secret' }, file);
  const path = join(directory, 'prod.properties');
  expect(created).toEqual({ code: 0, out: `Created profile prod in ${path}. Use it with --profile prod.\n`, err: '' });
  expect(propertiesRecord(readFileSync(path, 'utf8'))).toMatchObject({
    ...propertiesRecord(file),
    'ssl.truststore.location': resolve('ca.pem'),
  });
  if (process.platform !== 'win32') expect([path, directory].map((one) => statSync(one).mode & 0o777)).toEqual([0o600, 0o700]);
  expect(JSON.parse((await millrace('profile list --json')).out)).toEqual([
    { name: 'prod', bootstrapServers: 'a:1', schemaRegistry: 'https://r:1,https://s:1', addressMap: 'a:1=b:2' },
    { name: 'test', bootstrapServers: servers, schemaRegistry: null, addressMap: null },
  ]);
  expect((await millrace('profile list')).out).toMatch(/^(?!.*secret)NAME.*prod.*test/s);
  expect((await millrace('profile delete prod')).code).toBe(0);
  expect(list(directory)).toEqual(['test.properties']);
});

test("sends the registry its credentials, and handles plain bytes without the registry's help", async () => {
  const seen: string[] = [];
  const registry = createServer(({ headers }, response) => {
    seen.push(atob(headers.authorization?.slice('Basic '.length) ?? ''));
    response.end('["orders-value"]');
  });
  await new Promise((listening) => registry.listen(0, '127.0.0.1', listening));
  onTestFinished(() => millrace('profile delete schemas').then(() => void registry.close()));
  const file = `schema.registry.url=http://127.0.0.1:${registry.address().port}\nbasic.auth.user.info=ann:a/b:%,@`;
  await millrace(`profile create schemas --bootstrap-server ${servers} --command-config FILE`, {}, file);
  expect((await millrace('schema list --profile schemas')).out).toBe('orders-value\n');
  await millrace('topics create plain --profile schemas');
  expect((await millrace('produce plain --value-format string --profile schemas')).code).toBe(0);
  await using producer = new Producer({ bootstrapServers: servers });
  await producer.send({ topic: 'framed', value: Uint8Array.of(0, 0, 0, 0, 1, 255) });
  const copied = await millrace('consume framed --exit-at-end --json --key-format string --value-format string --profile schemas');
  expect(JSON.parse(copied.out).value).toEqual({ base64: 'AAAAAAH/' });
  expect(seen).toEqual(['ann:a/b:%,@']);
});

test.each([
  ['produce typed', 200, ['typed-value'], '--value-format protobuf'],
  ['produce typed --key ann --value-format string', 200, ['typed-key'], '--key-format protobuf'],
  ['produce typed', 404, ['typed-value'], null],
  ['produce typed', 401, ['typed-value'], null],
  ['produce typed', 'no response', ['typed-value'], null],
])('%s writes its records while the registry gives %s', async (line, status, subjects, advice) => {
  const asked: string[] = [];
  const registry = createServer(({ url }, response) => {
    asked.push(url.split('/')[2]);
    if (status !== 'no response') response.writeHead(status).end('{"subject":"s","id":1,"version":1,"schemaType":"PROTOBUF","schema":""}');
  });
  await new Promise((listening) => registry.listen(0, '127.0.0.1', listening));
  onTestFinished(() => millrace('profile delete typed').then(() => void registry.close()));
  await millrace(`profile create typed --bootstrap-server ${servers} --schema-registry http://127.0.0.1:${registry.address().port}`);
  await millrace('topics create typed --if-not-exists --profile typed');
  const io = fakeIo({ environment: { XDG_CONFIG_HOME: home, MILLRACE_PROFILE: 'typed' } });
  // The input stays open for the registry, so that the result does not depend on its speed.
  async function* input() {
    yield Buffer.from('hello\n');
    await expect.poll(() => [asked, io.complaints.length]).toEqual([subjects, advice === null ? 0 : 1]);
  }
  expect(await runTool(line.split(' '), { ...io, input: input(), isOutputTerminal: true, readText, exists })).toBe(0);
  expect([io.printed(), io.complaints]).toEqual([
    expect.stringMatching(/^Sent to/),
    advice === null ? [] : [expect.stringContaining(advice)],
  ]);
});

test.each([
  ['linux', { XDG_CONFIG_HOME: '/x' }, '/x'],
  ['linux', { XDG_CONFIG_HOME: 'relative' }, '/home/.config'],
  ['darwin', {}, '/home/Library/Application Support'],
  ['win32', { APPDATA: '/roaming' }, '/roaming'],
])('on %s with %j, profiles are below %s', (platform, environment, parent) => {
  expect(withSlashes(profileDirectory(fakeIo({ environment: { HOME: '/home', ...environment } }), platform))).toBe(
    `${parent}/millrace/profiles`,
  );
});
