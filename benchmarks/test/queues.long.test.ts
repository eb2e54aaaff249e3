import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { redisVersion } from '../src/queues/redis-process.js';

async function bench(env: NodeJS.ProcessEnv): Promise<string> {
  const command = ['--import', 'tsx', 'src/queues/main.ts', '--quick', '--jobs', '600', '--seconds', '1'];
  return (await promisify(execFile)(process.execPath, command, { cwd: join(import.meta.dirname, '..'), env })).stdout;
}

test.skipIf(redisVersion() === null)('runs every job once with both libraries, and compares them', async () => {
  const output = await bench(process.env);
  for (const title of ['jobs per second', 'worker', 'median latency, ms'])
    expect(output).toMatch(new RegExp(`${title}( +[\\d.,]+){3} \\(`));
});

test('says that it needs redis-server', async () => {
  expect(await bench({ ...process.env, PATH: '' })).toMatch(/^Skipped: BullMQ needs redis-server/);
});
