/** Installs the archive of @millrace/kafkajs as `kafkajs` into examples/nestjs, and runs libraries that were written for kafkajs on it. */
import { execFile } from 'node:child_process';
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { startBroker } from '@millrace/broker';
import { startRegistry } from '@millrace/schema-registry';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { blockWith } from '../samples/page-samples.js';
import { install } from '../tarballs/installation.js';

const root = join(import.meta.dirname, '../../..');
const libraries = [
  '@kafkajs/confluent-schema-registry@4.1.0',
  '@moleculer/channels@0.1.8',
  'moleculer@0.14.35',
  'kafkajs-snappy@1.1.0',
  '@opentelemetry/api@1.9.0',
  '@opentelemetry/exporter-trace-otlp-http@0.202.0',
  '@opentelemetry/instrumentation-kafkajs@0.28.0',
  '@opentelemetry/sdk-trace-node@2.0.1',
];

/** `packed` gets the archives before these tests run. */
export function testAlias(packed: string, home: string, env: NodeJS.ProcessEnv): void {
  const project = join(home, 'orders');
  const run = async (command: string, ...args: string[]): Promise<string> =>
    (await promisify(execFile)(command, args, { cwd: project, env, timeout: 500_000 })).stdout;
  const archive = (name: string): string =>
    join(
      packed,
      readdirSync(packed).find((file) => new RegExp(`^millrace-${name}-\\d`).test(file))!,
    );
  let broker;
  const printed = async (program: string, ...args: string[]) =>
    JSON.parse(await run(process.execPath, program, broker.bootstrapServers, ...args));

  beforeAll(async () => {
    cpSync(join(root, 'examples/nestjs'), project, { recursive: true });
    cpSync(join(import.meta.dirname, 'programs'), project, { recursive: true });
    // The override is that of the docs. Without it, a library that depends on kafkajs itself could get the original.
    const { overrides } = JSON.parse(blockWith('docs/migrating-from-kafkajs.md', '"overrides"').code);
    const manifest = JSON.parse(readFileSync(join(project, 'package.json'), 'utf8'));
    manifest.dependencies.kafkajs = `file:${archive('kafkajs')}`;
    writeFileSync(join(project, 'package.json'), JSON.stringify({ ...manifest, overrides }));
    await install('npm', ['install', '--no-audit', '--no-fund', '--ignore-scripts', archive('broker'), ...libraries], {
      cwd: project,
      env,
    });
    broker = await startBroker({ logLevel: 'silent' });
  });
  afterAll(() => broker?.stop());

  test('are the only kafkajs of the project, for require and for import', async () => {
    const { packages } = JSON.parse(readFileSync(join(project, 'package-lock.json'), 'utf8'));
    expect(
      Object.keys(packages)
        .filter((path) => path.endsWith('/kafkajs'))
        .map((path) => [path, packages[path].name]),
    ).toEqual([['node_modules/kafkajs', '@millrace/kafkajs']]);
    const program = `import all, { Kafka } from 'kafkajs'; import { createRequire } from 'node:module';
      console.log(all.Kafka === Kafka, createRequire(import.meta.url)('kafkajs').Kafka === Kafka, typeof Kafka);`;
    expect(await run(process.execPath, '--input-type=module', '-e', program)).toBe('true true function\n');
  });

  test('serve the events, requests and replies of NestJS', async () => {
    expect(await run('npm', 'test')).toMatch(/^\S+ pass 1$/m);
  });

  test('serve them in NestJS 12, which is made of ES modules', async () => {
    const newer = join(home, 'orders-12');
    cpSync(join(root, 'examples/nestjs'), newer, { recursive: true });
    const inNewer = (...args: string[]) => promisify(execFile)('npm', args, { cwd: newer, env, timeout: 500_000 });
    const nest = ['common', 'core', 'microservices'].map((name) => `@nestjs/${name}@12.6.3`);
    await inNewer(
      'install',
      '--no-audit',
      '--no-fund',
      '--ignore-scripts',
      `kafkajs@file:${archive('kafkajs')}`,
      archive('broker'),
      ...nest,
    );
    expect((await inNewer('test')).stdout).toMatch(/^\S+ pass 1$/m);
  });

  test.each(['commonjs', 'nodenext'])('compile a program with TypeScript 5 and the module setting %s', async (module) => {
    const flags = ['--strict', '--noEmit', '--target', 'es2022', '--module', module, '--types', 'node'];
    cpSync(join(root, 'packages/kafkajs/test/types/program.ts.txt'), join(project, 'program.ts'));
    expect(await run('npx', 'tsc', ...flags, 'program.ts').catch(({ stdout }) => stdout)).toBe('');
  });

  test('carry the values of @kafkajs/confluent-schema-registry, compressed by kafkajs-snappy', async () => {
    await using registry = await startRegistry({
      bootstrapServers: broker.bootstrapServers,
      properties: { 'kafkastore.timeout.ms': '100000', 'millrace.log.level': 'silent' },
    });
    expect(await printed('schema-registry.cjs', registry.url)).toEqual({ item: 'lamp' });
  });

  test("are traced by OpenTelemetry's instrumentation for kafkajs", async () => {
    expect(await printed('open-telemetry.cjs')).toEqual([
      { name: 'process traced', parent: 'send traced' },
      { name: 'process traced', parent: 'send traced' },
      { name: 'send traced' },
      { name: 'send traced', parent: 'transaction' },
      { name: 'transaction' },
    ]);
  });

  test("export spans with the guide's OpenTelemetry recipe", async () => {
    writeFileSync(join(project, 'tracing.cjs'), blockWith('docs/migrating-from-kafkajs.md', 'OTLPTraceExporter').code);
    expect(await printed('tracing-recipe.cjs', 'tracing.cjs')).toEqual(['send exported']);
  });

  test('deliver, retry and dead-letter the messages of @moleculer/channels', async () => {
    expect(await printed('moleculer.cjs')).toEqual({ handled: ['lamp'], attempts: 2, dead: { item: 'broken' } });
  });
}
