/** Changes through a dedicated controller, which learns from heartbeats as whom the brokers authenticate. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type RunningNode, startNode } from '@millrace/broker';
import { loadBrokerConfig } from '@millrace/config';
import { nodePlatform } from '@millrace/platform';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { aclsTool } from '../src/tools/acls.js';
import { configsTool } from '../src/tools/configs/configs.js';
import { storageTool } from '../src/tools/storage/storage.js';
import { fakeIo } from './fake-io.js';
import { freePorts } from './secure-cluster.js';

const home = mkdtempSync(join(tmpdir(), 'millrace-controller-lockouts-'));
const [controllerPort, brokerPort] = await freePorts(2);
const controller = `127.0.0.1:${controllerPort}`;
const running: RunningNode[] = [];

async function start(id: number, own: Record<string, string>): Promise<void> {
  const properties = {
    'node.id': String(id),
    'log.dirs': join(home, `data-${id}`),
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.voters': `1@${controller}`,
    'listener.security.protocol.map': 'SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS;User:broker',
    ...own,
  };
  const file = join(home, `${id}.properties`);
  const lines = Object.entries(properties).map(([key, value]) => `${key}=${value}\n`);
  writeFileSync(file, lines.join(''));
  const io = { ...fakeIo(), readText: (path: string) => readFileSync(path, 'utf8') };
  const user = 'SCRAM-SHA-512=[name=broker,password=secret]';
  await storageTool.run(['format', '-t', 'q1Sh-9_ISia_zwGINzRvyQ', '-c', file, '--add-scram', user], io);
  running.push(await startNode(nodePlatform({ log: { level: 'silent' } }), loadBrokerConfig({ properties }).config));
}

beforeAll(async () => {
  await start(1, { 'process.roles': 'controller', listeners: `CONTROLLER://${controller}` });
  await start(2, {
    'process.roles': 'broker',
    listeners: `SASL_PLAINTEXT://127.0.0.1:${brokerPort}`,
    'security.inter.broker.protocol': 'SASL_PLAINTEXT',
    'sasl.mechanism.inter.broker.protocol': 'SCRAM-SHA-512',
    'sasl.enabled.mechanisms': 'SCRAM-SHA-512',
    'listener.name.sasl_plaintext.scram-sha-512.sasl.jaas.config':
      'org.apache.kafka.common.security.scram.ScramLoginModule required username="broker" password="secret";',
  });
}, 120_000);

afterAll(async () => {
  await Promise.all(running.map((node) => node.abandon()));
  rmSync(home, { recursive: true, force: true, maxRetries: 3 });
});

async function lockoutWarnings(tool, ...args: string[]): Promise<string[]> {
  const io = fakeIo();
  expect(await tool.run([...args, '--bootstrap-controller', controller], io)).toBe(0);
  return io.complaints.filter((line) => /lock.?out/.test(line));
}

const newPassword = (user: string): string[] => ['--alter', '--user', user, '--add-config', 'SCRAM-SHA-512=[password=other]'];
const denial = ['--add', '--cluster', '--deny-principal', 'User:alice'];

test('changes other users without a warning', async () => {
  expect(await lockoutWarnings(configsTool, ...newPassword('alice'))).toEqual([]);
  expect(await lockoutWarnings(aclsTool, ...denial)).toEqual([]);
});

test('configs refuses to delete the user of the brokers through a controller', async () => {
  await expect(lockoutWarnings(configsTool, '--alter', '--user', 'broker', '--delete-config', 'SCRAM-SHA-512')).rejects.toThrow(
    'broker 2 could not connect again without the current SCRAM-SHA-512 password of broker. If you mean that, add --allow-lockout',
  );
});

test('keeps the password of running brokers', async () => {
  expect(await lockoutWarnings(configsTool, ...newPassword('broker'))).toEqual([expect.stringContaining('stays as it is')]);
  expect(await running[1].node.logins.check()).toEqual([]);
});

test('only warns while no broker runs, unless a lockout is allowed', async () => {
  await running.pop().stop();
  const warning = expect.stringContaining('no running broker has reported its user');
  expect(await lockoutWarnings(configsTool, ...newPassword('broker'))).toEqual([warning]);
  expect(await lockoutWarnings(aclsTool, ...denial)).toEqual([warning]);
  expect(await lockoutWarnings(aclsTool, ...denial, '--allow-lockout')).toEqual([]);
});
