/** node-forge calls `require`, which an ES module from esbuild lacks. */
import { execFileSync } from 'node:child_process';
import { buildSync } from 'esbuild';
import { expect, test } from 'vitest';

const contents = `import { createServer } from 'node:net';
  import { Kafka } from '../src/index.js';
  const server = createServer((socket) => socket.once('data', (bytes) => {
    console.log(bytes[0] === 22 ? 'TLS handshake' : 'clear text');
    process.exit();
  }));
  await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve));
  const consumer = new Kafka({ bootstrapServers: '127.0.0.1:' + server.address().port, securityProtocol: 'SSL' }).consumer({ groupId: 'g' });
  consumer.subscribe('t');
  await consumer.poll({ timeoutMs: 20000 }).catch((error) => console.log(error.code, error.message));
  process.exit();`;

function run(input: string): string {
  return execFileSync(process.execPath, ['--input-type=module'], { input, encoding: 'utf8', stdio: 'pipe' });
}

test('a TLS client in a bundle without require fails, and names a banner that makes it connect', () => {
  const stdin = { contents, resolveDir: import.meta.dirname };
  const { outputFiles } = buildSync({
    stdin,
    bundle: true,
    format: 'esm',
    platform: 'node',
    conditions: ['@millrace/source'],
    write: false,
  });
  const program = outputFiles[0]!.text;
  const failure = run(program);
  expect(failure).toMatch(/^ERR_TLS .*could not be loaded: Dynamic require of "crypto"/);
  const banner = /--banner:js="(.*)"/.exec(failure)![1];
  expect(run(`${banner}\n${program}`)).toBe('TLS handshake\n');
});
