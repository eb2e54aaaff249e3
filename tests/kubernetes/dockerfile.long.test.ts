/** The full form builds the image from the Dockerfile, and runs it with a network of its own. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chownSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFailed, onTestFinished, test } from 'vitest';
import { titled } from '../compatibility/foreign-programs.js';
import { missingNamespaces } from '../processes/isolated-hosts.js';
import { byForm } from '../settings/seeds.js';
import { buildImage, inside, instructions, output, type Stage, withEnvironment } from './dockerfile.js';

const missing = missingNamespaces();

test('the image has a numeric user, which runAsNonRoot requires', () => {
  expect(instructions().filter(([name]) => name === 'USER')).toEqual([['USER', '1000:1000']]);
});

test('each node of the compose file listens where the tools and the health check connect by default', () => {
  const file = readFileSync(join(import.meta.dirname, '../../deploy/compose.yaml'), 'utf8');
  expect(file.match(/(?<=KAFKA_LISTENERS: )[^,]+/g)).toEqual(Array(3).fill('PLAINTEXT://0.0.0.0:9092'));
});

const skipReason = byForm({ short: 'needs --full', full: missing });

test.skipIf(skipReason)(titled('the image applies a file, and keeps its records through a restart, as user 1000', skipReason), async () => {
  const directory = mkdtempSync(join(tmpdir(), 'millrace-dockerfile-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const image = await buildImage(directory);
  const file = join(image.root, 'mnt/cluster.yaml');
  const healthCheck = image.config.HEALTHCHECK.split(' CMD ')[1];

  expect(await output(['find', join(image.root, 'opt/millrace'), '-name', '*.map'])).toBe('');

  const volume = join(image.root, image.config.VOLUME);
  chownSync(volume, 0, 0);
  await expect(output(['unshare', '--net', ...commandOf(image, {})])).rejects.toThrow(
    'The broker runs as user 1000, but /var/lib/millrace belongs to user 0. Run `chown -R 1000:1000`',
  );
  chownSync(volume, 1000, 1000);

  writeFileSync(file, 'topics: [{ name: orders, partitons: 2 }]');
  const first = await start(image, { MILLRACE_APPLY: '/mnt/cluster.yaml', MILLRACE_APPLY_OPTIONS: '--dev' });
  await expect.poll(first.log).toContain('line 1: unknown key partitons');
  await expect(first.exec(healthCheck)).rejects.toThrow('Command failed');
  writeFileSync(file, 'topics: [{ name: orders, partitions: 2, replicationFactor: 3 }]');
  await expect.poll(() => first.exec(healthCheck), { interval: 1000 }).toContain('healthy');
  expect(first.log()).toContain('+ topic orders: partitions=2, replicationFactor=1');
  await first.exec('echo hello | millrace console-producer --topic orders --compression-codec zstd');
  expect(await first.stop()).toBe(0);
  expect(statSync(join(volume, 'data/meta.properties'))).toMatchObject({ uid: 1000, gid: 1000 });

  const second = await start(image, {});
  expect(await second.exec('id -u && millrace console-consumer --topic orders --from-beginning --max-messages 1')).toBe('1000\nhello\n');
  expect(JSON.parse(await second.exec('millrace doctor --json'))).toMatchObject({ isHealthy: true, brokers: 1 });
  for (const program of ['millrace-schema-registry', 'millrace-connect']) expect(await second.exec(`${program} --help`)).toContain(program);
  expect(await second.stop()).toBe(0);
});

function commandOf(image: Stage, env: object): string[] {
  return [...inside(image, {}), ...withEnvironment(image, env), ...JSON.parse(image.config.ENTRYPOINT)];
}

async function start(image: Stage, env: object) {
  const child = spawn('unshare', ['--net', 'sh', '-c', 'ip link set lo up && exec "$@"', 'sh', ...commandOf(image, env)]);
  const closed = once(child, 'close');
  let log = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (log += text));
  onTestFailed(() => console.log(log));
  onTestFinished(async () => void (child.kill('SIGKILL'), await closed));
  await expect.poll(() => log.includes('INFO started') || child.exitCode !== null).toBe(true);
  expect(child.exitCode).toBeNull();
  const pid = (await output(['ps', '-o', 'pid=', '--ppid', String(child.pid)])).trim();
  expect(readFileSync(`/proc/${pid}/status`, 'utf8')).toMatch(/^Uid:\s+1000\s/m);
  const enter = ['nsenter', `--target=${pid}`, '--mount', '--net', '--pid', 'chroot', `--userspec=${image.config.USER}`, image.root];
  return {
    log: () => log,
    exec: (line: string) => output([...enter, ...withEnvironment(image, env), 'sh', '-c', line]),
    stop: async () => (process.kill(Number(pid), image.config.STOPSIGNAL), (await closed)[0]),
  };
}
