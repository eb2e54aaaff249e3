/** Starts a broker with the file of the container image and the overrides that docs/containers.md gives for a compose file. */
import { spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { watchLog } from '../settings/logged-errors.js';
import { Admin } from '@millrace/admin';
import { freePort } from '../processes/free-port.js';
import { bundleProgram } from '../processes/program.js';

const root = join(import.meta.dirname, '../..');

test('the compose file of docs/containers.md has one address for services and one for the host', async () => {
  const page = readFileSync(join(root, 'docs/containers.md'), 'utf8');
  const ports = new Map<string, number>();
  for (const port of ['29092', '9093', '9092']) ports.set(port, await freePort());
  const here = (text: string): string =>
    // There is no service `kafka` outside of a compose file.
    text.replaceAll('kafka:', '127.0.0.1:').replaceAll(/:(29092|9093|9092)\b/g, (_, port: string) => `:${ports.get(port)}`);
  const overrides = [...page.matchAll(/^ +- (--override=.+)$/gm)].map(([, override = '']) => here(override));
  expect(overrides).toHaveLength(3);

  mkdirSync(join(root, 'tests/.cache'), { recursive: true });
  const directory = mkdtempSync(join(root, 'tests/.cache/container-'));
  const program = bundleProgram('millrace-broker');
  const quorum = here('--override=controller.quorum.bootstrap.servers=localhost:9093');
  const settings = [join(root, 'deploy/container/server.properties'), ...overrides, quorum, `--override=log.dirs=${directory}/data`];
  const broker = spawn(process.execPath, [program.path, '--format-if-new', ...settings]);
  watchLog(broker);
  for (const stream of [broker.stdout, broker.stderr]) stream.on('data', (bytes) => process.stderr.write(bytes));
  const ended = new Promise((resolve) => broker.once('close', resolve));
  try {
    const addresses = async (servers: string): Promise<string[]> => {
      const admin = new Admin({ bootstrapServers: servers, logLevel: 'silent' });
      const { brokers } = await admin.describeCluster();
      await admin.close();
      return brokers.map(({ host, port }) => `${host}:${port}`);
    };
    expect(await addresses(here('localhost:9092'))).toEqual([here('kafka:9092')]);
    expect(await addresses(here('localhost:29092'))).toEqual([here('localhost:29092')]);
  } finally {
    broker.kill('SIGTERM');
    await ended;
    program.remove();
    rmSync(directory, { recursive: true, force: true });
  }
});
