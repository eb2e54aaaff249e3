/** What most users do, each once and with the README's commands. `fresh-clone.long.test.ts` starts without an installation, and tries far more. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { watchLog } from '../settings/logged-errors.js';
// @boundaries-ignore The scripts are not a package.
import { npmCommand, root } from '../../scripts/prepare.mjs';
import { tarballOf } from './tarballs/project.js';

const home = mkdtempSync(join(tmpdir(), 'millrace-jobs-'));
const env = { ...process.env, NO_COLOR: '1' };
let server: ReturnType<typeof spawn>;
let bootstrapServers: string;
let registryUrl: string;

async function run(cwd: string, [command, args]: [string, string[]]): Promise<string> {
  return (await promisify(execFile)(command, args, { cwd, env })).stdout;
}

beforeAll(async () => {
  const ports = ['--port', '--schema-registry-port', '--console-port', '--metrics-port'].flatMap((flag) => [flag, '0']);
  server = spawn(...npmCommand(['start', '--', '--directory', join(home, 'data'), ...ports]), { cwd: root, env });
  watchLog(server);
  let output = '';
  await new Promise<void>((resolve, reject) => {
    server.stderr!.setEncoding('utf8').on('data', (text) => (output += text));
    server.stdout!.setEncoding('utf8').on('data', (text) => {
      output += text;
      if (output.includes('Register a schema') && output.includes('consume greetings')) resolve();
    });
    server.on('close', () => reject(new Error(`npm start ended:\n${output}`)));
  });
  bootstrapServers = /Kafka broker on ([\d.]+:\d+)/.exec(output)![1]!;
  registryUrl = /registry listens on (\S+)\. /.exec(output)![1]!;
});

afterAll(async () => {
  // On Windows, a signal would end only npm.
  if (process.platform === 'win32')
    await Promise.all([once(server, 'close'), run(root, ['taskkill', ['/pid', String(server.pid), '/t', '/f']])]);
  else if (server.kill('SIGTERM')) await once(server, 'close');
  rmSync(home, { recursive: true, force: true });
});

test('npm start runs a broker that serves the tools', async () => {
  const topics = ['exec', '--no', '--', 'millrace', 'topics', '--bootstrap-server', bootstrapServers, '--create', '--topic', 'greetings'];
  expect(await run(root, npmCommand(topics))).toBe('Created topic greetings.\n');
});

test('its registry takes a schema over REST', async () => {
  const versions = `${registryUrl}/subjects/names-value/versions`;
  const request = {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ schema: '{"type":"string"}' }),
  };
  expect(await (await fetch(versions, request)).json()).toMatchObject({ id: 1 });
  expect(await (await fetch(`${versions}/latest`)).json()).toMatchObject({ id: 1, version: 1, schema: '"string"' });
});

test('a packed client installs alone, and produces and consumes', async () => {
  const shop = join(home, 'shop');
  mkdirSync(shop);
  writeFileSync(join(shop, 'package.json'), '{ "private": true, "type": "module" }');
  await run(root, npmCommand(['run', 'pack', '--', join(shop, 'vendor'), 'client']));
  // The client's one library comes from this clone, so that the test needs no registry.
  const packages = [tarballOf(join(shop, 'vendor'), 'millrace-client'), join(root, 'node_modules/jose')];
  await run(shop, npmCommand(['install', '--offline', '--ignore-scripts', '--no-audit', ...packages]));
  writeFileSync(
    join(shop, 'orders.js'),
    `import { Kafka } from '@millrace/client';
    const kafka = new Kafka({ bootstrapServers: process.argv[2], logLevel: 'silent' });
    const producer = kafka.producer();
    await producer.send({ topic: 'orders', value: 'lamp' });
    await producer.close();
    const consumer = kafka.consumer({ groupId: 'billing', autoOffsetReset: 'earliest' });
    consumer.subscribe('orders');
    for await (const record of consumer) {
      console.log(record.valueText);
      break;
    }
    await consumer.close();`,
  );
  expect(await run(shop, [process.execPath, ['orders.js', bootstrapServers]])).toBe('lamp\n');
});

test('a benchmark measures a broker', async () => {
  const output = await run(root, npmCommand(['run', '-s', 'bench', '--', '--quick', '--only', 'latency']));
  expect(output).toMatch(/^summary .*\n.*\nlatency p50.*\nlatency p99.* ms\n$/m);
});
