/** The tarball of @millrace/kafkajs in bundlers, Jest, TypeScript and tracers. kafkajs itself gives the expected exports and spans. */
import { spawnSync } from 'node:child_process';
import { cpSync, readdirSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { startBroker } from '@millrace/broker';
import { titled } from '../../compatibility/foreign-programs.js';
import { Project, tarballOf } from './project.js';

const root = join(import.meta.dirname, '../../..');
const programs = join(import.meta.dirname, 'programs');
const CODECS = 'None GZIP Snappy LZ4 ZSTD\n';
const isolated = ['--map-root-user', '--net', 'sh', '-c', 'ip link set lo up && exec "$@"', 'sh'];
const missingNamespace =
  spawnSync('unshare', [...isolated, 'true']).status === 0 ? null : 'missing: unshare and ip, for a network namespace';

/** `packed` gets the tarballs before these tests run, and `renamed` that of `--as-kafkajs`. */
export function testKafkajsTools(packed: string, renamed: string, home: string): void {
  let broker;
  beforeAll(async () => void (broker = await startBroker({ logLevel: 'silent', properties: { 'log.retention.ms': -1 } })));
  afterAll(() => broker?.stop());

  async function projectWith(name: string, dependencies: object): Promise<Project> {
    const project = new Project(home, name);
    cpSync(programs, project.directory, { recursive: true });
    await project.install({ dependencies: { ...dependencies, kafkajs: project.vendor(tarballOf(packed, 'millrace-kafkajs')) } });
    return project;
  }

  describe('in build tools', () => {
    let project: Project;
    beforeAll(async () => {
      const client = `file:${tarballOf(packed, 'millrace-client')}`;
      project = await projectWith('tools', {
        webpack: '5.114.4',
        typescript: '5.9.3',
        '@types/node': '20.19.43',
        '@millrace/client': client,
      });
    });

    test('has the exports of kafkajs, and only paths that kafkajs has', () => {
      const [ours, original] = [project.directory, root].map((directory) => createRequire(join(directory, 'package.json')));
      const described = (exported) =>
        Object.entries(exported).map(([name, value]) => `${name} ${name.startsWith('KafkaJS') ? value.name : typeof value}`);
      expect(described(ours('kafkajs')).toSorted()).toEqual(described(original('kafkajs')).toSorted());
      const files = readdirSync(join(project.directory, 'node_modules/kafkajs/src'), { recursive: true, encoding: 'utf8' });
      for (const path of files.filter((file) => file.endsWith('.js')).map((file) => `kafkajs/src/${file}`)) {
        expect(typeof ours(path), path).toBe(typeof original(path));
        expect(described(original(path)), path).toEqual(expect.arrayContaining(described(ours(path))));
      }
    });

    test('webpack bundles it and our own client without a warning', async () => {
      project.write(
        'client.mjs',
        "import { Kafka } from '@millrace/client'; await new Kafka({ bootstrapServers: process.argv[2] }).admin().close();",
      );
      const config = {
        entry: { codecs: './codecs.cjs', client: './client.mjs' },
        target: 'node',
        mode: 'production',
        optimization: { minimize: false },
      };
      const build = `require('webpack')(${JSON.stringify(config)}, (error, stats) => console.log(error ?? stats.toString('errors-warnings')))`;
      expect(await project.node('-e', build)).toBe('webpack compiled successfully\n');
      expect(await project.node('dist/codecs.js', broker.bootstrapServers, 'webpack')).toBe(CODECS);
      expect(await project.node('dist/client.js', broker.bootstrapServers)).toBe('');
    });

    test.each([
      ['cjs', 'bundle.cjs'],
      ['esm', 'bundle.mjs'],
    ])('esbuild bundles it as %s', async (format, file) => {
      const flags = ['--bundle', '--minify', '--platform=node', `--format=${format}`, `--outfile=${file}`];
      await project.run(join(root, 'node_modules/.bin/esbuild'), 'codecs.cjs', ...flags);
      expect(await project.node(file, broker.bootstrapServers, file)).toBe(CODECS);
    });

    test("TypeScript's node16 compiles both kinds of modules without skipLibCheck", async () => {
      cpSync(join(root, 'packages/kafkajs/test/types/program.ts.txt'), join(project.directory, 'program.cts'));
      const usage = 'export const producer: Producer = new Kafka({ brokers: [], logLevel: all.logLevel.ERROR }).producer();';
      project.write('paths.cts', `import all, { Kafka } from 'kafkajs'; import type { Producer } from 'kafkajs/types'; ${usage}`);
      project.write('paths.mts', `import all, { Kafka, type Producer } from 'kafkajs'; ${usage}`);
      const flags = ['--strict', '--module', 'node16', '--target', 'es2022', '--skipDefaultLibCheck'];
      expect(await project.node('node_modules/typescript/bin/tsc', ...flags, 'program.cts', 'paths.cts', 'paths.mts')).toBe('');
      for (const file of ['paths.cjs', 'paths.mjs']) expect(await project.node(file)).toBe('');
    });
  });

  test.each(['29.7.0', '30.5.2'])('runs inside the sandbox of Jest %s', async (jest) => {
    const project = await projectWith(`jest-${jest}`, { jest });
    cpSync(join(programs, 'sandbox.jest.cjs'), join(project.directory, 'second.jest.cjs'));
    const config = { testRegex: 'jest.cjs$', testTimeout: 100_000, cacheDirectory: '.cache', globals: { broker: broker.bootstrapServers } };
    const report = await project.node('node_modules/jest/bin/jest.js', '--runInBand', '--json', `--config=${JSON.stringify(config)}`);
    expect(JSON.parse(report)).toMatchObject({ numPassedTests: 10, numFailedTests: 0 });
  });

  describe.skipIf(missingNamespace !== null)(titled('in tracers', missingNamespace), () => {
    let project: Project;
    beforeAll(async () => {
      project = await projectWith('tracers', {
        'dd-trace': '5.134.0',
        '@sentry/node': '11.27.0',
        'sentry-10': 'npm:@sentry/node@10.78.1',
        '@msgpack/msgpack': '3.1.3',
        '@millrace/broker': `file:${tarballOf(packed, 'millrace-broker')}`,
      });
      // These projects lie inside the first one, and so find its agents.
      cpSync(join(root, 'node_modules/kafkajs'), join(project.directory, 'original/node_modules/kafkajs'), { recursive: true });
      const pnpm = Object.assign(new Project(home, 'tracers', 'pnpm'), { directory: join(project.directory, 'pnpm') });
      await pnpm.install({ dependencies: { kafkajs: pnpm.vendor(tarballOf(renamed, 'kafkajs')) } });
      for (const name of ['original', 'pnpm']) cpSync(join(programs, 'traced.cjs'), join(project.directory, name, 'traced.cjs'));
    });

    test.each([
      ['dd-trace', /^kafka.consume orders in kafka.produce orders: .*kafka.cluster_id=CLUSTER/m],
      ['@sentry/node', /^process orders in send orders: /m],
      // Sentry 10 puts the span around the call into the headers, not that of the send.
      ['sentry-10', /^process orders in request: /m],
    ])('%s reports the same spans as for kafkajs', async (agent, span) => {
      const spansOf = (program: string) => project.run('unshare', ...isolated, process.execPath, 'collect-spans.mjs', program, agent);
      const expected = await spansOf('original/traced.cjs');
      expect(expected).toMatch(span);
      for (const program of ['traced.cjs', 'pnpm/traced.cjs']) expect(await spansOf(program), program).toBe(expected);
    });
  });
}
