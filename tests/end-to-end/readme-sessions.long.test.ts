/** Runs the examples of the packages' READMEs as they are, each with its own broker. They must end on their own. */
import { spawn } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { startBroker } from '@millrace/broker';
import { Producer } from '@millrace/producer';
import { startRegistry } from '@millrace/schema-registry';
import { bundleTestScript } from '../processes/program.js';

const root = join(import.meta.dirname, '../..');
// Inside the repository, so that the packages can be imported.
mkdirSync(join(root, 'tests/.cache'), { recursive: true });
const scratch = mkdtempSync(join(root, 'tests/.cache/readme-'));
afterAll(() => rmSync(scratch, { recursive: true, force: true }));

/** The TypeScript examples that start with an import. The first ones are complete programs; docs-samples.long.test.ts runs the others. */
function sessions(readme: string): string[] {
  const text = readFileSync(join(root, readme), 'utf8');
  return [...text.matchAll(/```ts\n([^]*?)```/g)].map((match) => match[1] ?? '').filter((code) => code.startsWith('import'));
}

interface Ended {
  code: number | null;
  output: string;
}

function node(args: readonly string[], cwd: string): Promise<Ended> {
  const child = spawn(process.execPath, args, { cwd, stdio: ['ignore', 'pipe', 'pipe'], env: { ...process.env, NO_COLOR: '1' } });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.setEncoding('utf8').on('data', (text: string) => (output += text));
  return new Promise((resolve, reject) => {
    child.on('error', reject);
    child.on('close', (code) => resolve({ code, output }));
  });
}

async function runSession(name: string, code: string, port: number): Promise<Ended> {
  const file = join(scratch, `${name.replaceAll('/', '-')}.ts`);
  writeFileSync(
    file,
    code
      .replaceAll('localhost:9092', `127.0.0.1:${port}`)
      .replaceAll("9092, 'localhost'", `${port}, '127.0.0.1'`)
      .replaceAll("'./data', port: 9092", `'${scratch}/data', port: 0`),
  );
  return node([bundleTestScript(file)], root);
}

describe('READMEs', () => {
  test('every package and program has one', () => {
    const has = (directory: string, file: string): boolean => existsSync(join(root, directory, file));
    const directories = ['packages', 'connectors', 'apps'].flatMap((group) =>
      readdirSync(join(root, group)).map((name) => `${group}/${name}`),
    );
    // Git leaves what was built in the directory of a package that another branch has.
    expect(directories.filter((directory) => has(directory, 'package.json') && !has(directory, 'README.md'))).toEqual([]);
  });

  test.each([
    ['packages/client/README.md', /^customer-7 two books$/m],
    ['packages/producer/README.md', /^written to partition 0 at offset 0$/m],
    ['packages/admin/README.md', /\[ 'orders' \]/],
    ['packages/consumer/README.md', /^0 0 null first\n0 1 null last$/m],
    ['packages/schema/README.md', /^false\n\{errorType:'READER_FIELD_MISSING_DEFAULT_VALUE'/m],
    ['packages/protocol/README.md', /^1 127\.0\.0\.1 \d+$/m],
    ['packages/network-client/README.md', /\[ '127\.0\.0\.1:\d+' \]/],
  ])('%s', async (readme, expected) => {
    const broker = await startBroker({ logLevel: 'silent' });
    if (readme.includes('consumer')) {
      const producer = new Producer({ bootstrapServers: broker.bootstrapServers });
      for (const value of ['first', 'last']) await producer.send({ topic: 'orders', value });
      await producer.close();
    }
    try {
      expect(await runSession(readme, sessions(readme)[0] ?? '', broker.port)).toMatchObject({
        code: 0,
        output: expect.stringMatching(expected) as string,
      });
    } finally {
      await broker.stop();
    }
  });

  test('packages/serde/README.md, with a schema registry', async () => {
    const broker = await startBroker({ logLevel: 'silent' });
    const registry = await startRegistry({
      properties: {
        'kafkastore.bootstrap.servers': broker.bootstrapServers,
        'kafkastore.timeout.ms': '30000',
        listeners: 'http://127.0.0.1:0',
        'millrace.log.level': 'silent',
      },
    });
    try {
      const [sample = ''] = sessions('packages/serde/README.md');
      const { output } = await runSession('serde', sample.replaceAll('http://localhost:8081', registry.url), broker.port);
      expect(output).toBe('customer-1 a7 42.00 1970-01-01T00:00:00.000Z\n');
    } finally {
      await registry.stop();
      await broker.stop();
    }
  });

  test('packages/broker/README.md, in a directory', async () => {
    expect(await runSession('broker', sessions('packages/broker/README.md')[0] ?? '', 0)).toMatchObject({
      code: 0,
      output: expect.stringMatching(/^cluster [\w-]{22} on 127\.0\.0\.1:\d+, data in .*\/data$/m) as string,
    });
  });
});
