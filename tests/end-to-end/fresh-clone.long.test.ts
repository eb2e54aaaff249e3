/**
 * Starts from a copy of the sources, like a new clone: `npm start` installs, builds, serves and stops. Then packs the
 * packages, installs them into an empty directory, and tries `npx millrace start`, the tools and an embedded broker.
 */
import { execFileSync, spawn, type ChildProcess } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { checkPackage, createPackageFromTarballData } from '@arethetypeswrong/core';
import { publint } from 'publint';
import { afterAll, afterEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { startBroker } from '@millrace/broker';
import { registryTrust } from '../settings/registry-trust.js';
import { byForm } from '../settings/seeds.js';
import { testAlias } from './kafkajs-alias/suite.js';
import { blockWith } from './samples/page-samples.js';
import { install, INSTALLATION_MS } from './tarballs/installation.js';
import { testKafkajsTools } from './tarballs/kafkajs-tools.js';
import { Project, PUBLISHED_BEFORE, tarballOf } from './tarballs/project.js';
import { testVendored } from './tarballs/vendored.js';
import { withoutProgress } from '../processes/program.js';

vi.setConfig({ hookTimeout: INSTALLATION_MS, testTimeout: INSTALLATION_MS });

const root = join(import.meta.dirname, '../..');
const home = mkdtempSync(join(tmpdir(), 'millrace-fresh-'));
const clone = join(home, 'clone');
const installed = join(home, 'installed');
const renamed = join(home, 'one package');
const running = new Set<ChildProcess>();
// Otherwise a process of a failed test would keep the directory locked for the next one.
afterEach(() => {
  for (const child of running) process.kill(-(child.pid ?? 0), 'SIGKILL');
});
afterAll(async () => {
  await rm(home, { recursive: true, force: true });
});

const REPOSITORY = 'https://git.example.com/owner/millrace';
// Nothing listens on that port, so an installation fails if it asks a registry for our scope.
const noRegistry = { 'npm_config_@millrace:registry': 'http://127.0.0.1:1' };
// Only the full form compiles the same sources again that `npm run test:long` has just built.
const buildCache = { TURBO_CACHE_DIR: byForm({ short: join(root, '.turbo/cache'), full: join(home, 'build-cache') }) };
/** The short form tries our own programs with npm. The full form adds all libraries, other package managers and third-party tools. */
const isFull = byForm({ short: false, full: true });
const triedTarballs = byForm({ short: /^millrace-((broker|client|streams|[a-z-]+-cli)-)?\d/, full: /\.tgz$/ });
const environment = {
  ...process.env,
  NO_COLOR: '1',
  CI: '',
  MILLRACE_REPOSITORY: REPOSITORY,
  npm_config_before: PUBLISHED_BEFORE,
  ...registryTrust(),
  ...noRegistry,
  ...buildCache,
};

/** The names of packages in imports, without those of Node.js. */
const importedPackages = /(?:^(?:import|export)\b[^;'"]* from |^import |\bimport\()['"]((?:@[\w-]+\/)?\w[\w.-]*)[/'"]/gm;

interface Started {
  child: ChildProcess;
  /** The broker's address for clients. Rejects if the process exits first. */
  address: Promise<string>;
  output(): string;
  /** Resolves with the exit code after all output was read. */
  ended: Promise<number | null>;
}

/** Starts a server in its own process group, like a terminal does. `saying` finds its address in the output. */
function start(command: string, args: readonly string[], cwd: string, saying = /consume greetings .*--bootstrap-server (\S+)/): Started {
  const child = spawn(command, args, { cwd, env: environment, stdio: ['ignore', 'pipe', 'pipe'], detached: true });
  running.add(child);
  let output = '';
  const ended = new Promise<number | null>((resolve, reject) => {
    child.on('error', reject);
    child.on('close', (code) => {
      running.delete(child);
      resolve(code);
    });
  });
  const address = new Promise<string>((resolve, reject) => {
    for (const stream of [child.stdout!, child.stderr!]) {
      stream.setEncoding('utf8').on('data', (text: string) => {
        output += text;
        const found = saying.exec(output)?.[1];
        if (found !== undefined) resolve(found);
      });
    }
    child.on('close', () => reject(new Error(`ended before it served:\n${output}`)));
  });
  address.catch(() => {});
  return { child, address, output: () => output, ended };
}

interface Answer {
  code: number | null;
  out: string;
  err: string;
}

function run(command: string, args: readonly string[], cwd: string, input = ''): Promise<Answer> {
  const child = spawn(command, args, { cwd, env: environment, stdio: ['pipe', 'pipe', 'pipe'] });
  const answer = { out: '', err: '' };
  child.stdout.setEncoding('utf8').on('data', (text: string) => (answer.out += text));
  child.stderr.setEncoding('utf8').on('data', (text: string) => (answer.err += text));
  child.stdin.end(input);
  return new Promise((resolve, reject) => {
    child.on('error', reject);
    child.on('close', (code) => resolve({ code, out: answer.out, err: withoutProgress(answer.err) }));
  });
}

/** Runs the three commands of the greeting as a user would type them. */
async function tryTheGreeting(started: Started, address: string, cwd: string): Promise<void> {
  expect(started.output()).toContain(`Millrace is a Kafka broker on ${address}`);
  const commands = started
    .output()
    .split('\n')
    .filter((line) => line.startsWith('  npx millrace') || line.startsWith('  echo'));
  expect(commands).toHaveLength(3);
  const [create = '', produce = '', consume = ''] = commands.map((line) => line.trim());
  expect(await run('sh', ['-c', create], cwd)).toMatchObject({ code: 0, out: 'Created topic greetings.\n' });
  expect(await run('sh', ['-c', produce], cwd)).toMatchObject({ code: 0, err: '' });
  expect(await run('sh', ['-c', `${consume} --max-messages 1`], cwd)).toMatchObject({ code: 0, out: 'hello\n' });
}

const stopped = (directory: string): boolean => existsSync(join(directory, '.kafka_cleanshutdown'));
const startArgs = (directory: string, ...more: string[]): string[] => [
  'start',
  '--',
  '--port',
  '0',
  '--schema-registry-port',
  '0',
  '--directory',
  directory,
  ...more,
];

describe('a fresh clone', { timeout: 1_800_000 }, () => {
  const data = join(home, 'data');

  test('installs, builds, serves, and stops on Ctrl-C', async () => {
    mkdirSync(clone);
    execFileSync(
      'sh',
      [
        '-c',
        `git ls-files -co --exclude-standard -z | xargs -0 sh -c 'for f; do [ -e "$f" ] && printf "%s\\0" "$f"; done' sh | tar cf - --null -T - | tar xf - -C '${clone}'`,
      ],
      { cwd: root },
    );
    const started = start('npm', startArgs(data), clone);
    const address = await started.address;
    expect(started.output()).toMatch(
      /Installing (\d+) packages …\n+added \1 packages in .*\n {2}done in [\d.]+ s\nBuilding the broker …\n {2}done in [\d.]+ s\nMillrace is a Kafka broker/,
    );
    for (const unused of ['typescript', 'lmdb']) expect(readdirSync(join(clone, 'node_modules'))).not.toContain(unused);
    await tryTheGreeting(started, address, clone);
    // A terminal sends Ctrl-C to the whole group.
    process.kill(-(started.child.pid ?? 0), 'SIGINT');
    expect(await started.ended).toBe(0);
    expect(stopped(data)).toBe(true);
  });

  test('starts again without installing or building, takes overrides, and stops when npm alone gets SIGTERM', async () => {
    const started = start('npm', startArgs(data, '--override', 'num.partitions=3', '--metrics-port', '0'), clone);
    const address = await started.address;
    expect(started.output()).not.toMatch(/Installing|Building/);
    const tool = [join(clone, 'apps/millrace/dist/millrace.js')];
    const at = ['--bootstrap-server', address];
    expect((await run(process.execPath, [...tool, 'topics', ...at, '--list', '--exclude-internal'], home)).out).toContain('greetings\n');
    await run(process.execPath, [...tool, 'topics', ...at, '--create', '--topic', 'three'], home);
    expect((await run(process.execPath, [...tool, 'topics', ...at, '--describe', '--topic', 'three'], home)).out).toContain(
      'PartitionCount: 3',
    );

    const second = await run(
      'npm',
      ['start', '--', '--port', address.split(':')[1] ?? '', '--no-schema-registry', '--directory', join(home, 'other')],
      clone,
    );
    expect(second.code).toBe(1);
    expect(second.err).toMatch(
      /^Cannot open listener PLAINTEXT on 127\.0\.0\.1:\d+: address already in use \(EADDRINUSE\)\. .* npm start -- --port 9192$/m,
    );
    const locked = await run('npm', startArgs(data), clone);
    expect(locked).toMatchObject({
      code: 1,
      err: expect.stringContaining(`${data}: another broker is using this directory`) as string,
    });

    process.kill(started.child.pid ?? 0, 'SIGTERM');
    await started.ended;
    expect(stopped(data)).toBe(true);
  });

  test('names the node that a directory belongs to in one line', async () => {
    const { code, err } = await run('npm', startArgs(data, '--override', 'node.id=2'), clone);
    expect(code).toBe(1);
    expect(err).toContain(`${data}/meta.properties: belongs to node 1, not to node 2`);
  });

  test("runs Kafka's script names from another directory and through a symbolic link", async () => {
    const { address, ended, child } = start('npm', startArgs(data), clone);
    const at = ['--bootstrap-server', await address];
    symlinkSync(join(clone, 'bin/kafka-topics.sh'), join(home, 'kafka-topics'));
    expect((await run(join(home, 'kafka-topics'), [...at, '--list'], '/')).out).toContain('greetings\n');
    expect((await run(join(clone, 'bin/kafka-get-offsets.sh'), [...at, '--topic', 'greetings'], '/')).out).toBe('greetings:0:1\n');
    process.kill(child.pid ?? 0, 'SIGTERM');
    await ended;
  });

  test('builds another program at its first use', async () => {
    expect(await run('npx', ['--no', '--', 'millrace-broker', '--version'], clone)).toMatchObject({
      code: 0,
      out: expect.stringMatching(/^.*\d+\.\d+\.\d+.*\n$/),
      err: expect.stringContaining('Building millrace-broker'),
    });
  });

  test('packs a client, for which it installs only a few packages and builds no server', async () => {
    const { code, out } = await run('npm', ['run', '-s', 'pack', '--', join(home, 'client-only'), 'client'], clone);
    expect(code).toBe(0);
    const [, announced, added] = /Installing (\d+) packages …\n+added (\d+) packages/.exec(out) ?? [];
    // npm also adds tslib for a binding of rolldown that it then leaves out, and lists it as extraneous.
    const query = await run('npm', ['query', ':extraneous'], clone);
    const extraneous = JSON.parse(query.out).filter(({ location }) => location.startsWith('node_modules/'));
    expect(Number(announced)).toBe(Number(added) - extraneous.length);
    expect(Number(added)).toBeLessThan(30);
    expect(existsSync(join(clone, 'packages/broker/dist'))).toBe(false);
  });

  test.runIf(isFull)('runs a benchmark, for which it installs what is missing (needs --full)', async () => {
    const { code, out } = await run('npm', ['run', '-s', 'bench', '--', '--quick', '--only', 'latency'], clone);
    expect({ code, out }).toMatchObject({ code: 0, out: expect.stringMatching(/^summary .*\n.*\nlatency p50.*\nlatency p99.* ms\n$/m) });
  });
});

describe('the packages', { timeout: 1_800_000 }, () => {
  test('install into an empty directory and serve', async () => {
    const packed = join(home, 'packed');
    execFileSync('npm', ['run', 'pack', '--', packed], { cwd: clone, env: environment, stdio: 'pipe' });
    const all = ['packages', 'connectors', 'apps'].flatMap((group) =>
      readdirSync(join(clone, group)).map((name) => join(clone, group, name)),
    );
    const published = all.filter((path) => !readFileSync(join(path, 'package.json'), 'utf8').includes('"private": true'));
    expect(readdirSync(packed)).toHaveLength(published.length);
    mkdirSync(installed);
    writeFileSync(join(installed, 'package.json'), '{"name":"empty","private":true,"type":"module"}');
    const archives = readdirSync(packed)
      .filter((name) => triedTarballs.test(name))
      .map((name) => join(packed, name));
    await install('npm', ['install', '--no-audit', '--no-fund', ...archives], { cwd: installed, env: environment });

    const started = start('npx', ['millrace', ...startArgs(join(installed, 'data')).filter((argument) => argument !== '--')], installed);
    await tryTheGreeting(started, await started.address, installed);
    // npx itself is killed by the signal, while the broker shuts down cleanly.
    process.kill(-(started.child.pid ?? 0), 'SIGINT');
    await started.ended;
    expect(started.output()).toMatch(/Stopping\.\n$/);
    expect(stopped(join(installed, 'data'))).toBe(true);
  });

  test('exit with code 0 on Ctrl-C and on SIGTERM', async () => {
    for (const signal of ['SIGINT', 'SIGTERM'] as const) {
      const started = start(
        join(installed, 'node_modules/.bin/millrace'),
        ['start', '--port', '0', '--no-schema-registry', '--memory'],
        installed,
      );
      await started.address;
      process.kill(started.child.pid ?? 0, signal);
      expect(await started.ended).toBe(0);
    }
  });

  test('stop the broker if only npx receives SIGTERM', async () => {
    const started = start('npx', ['millrace', ...startArgs(join(installed, 'data')).filter((argument) => argument !== '--')], installed);
    await started.address;
    process.kill(started.child.pid ?? 0, 'SIGTERM');
    // The output ends when the broker exits, which is later than npx.
    await started.ended;
    expect(stopped(join(installed, 'data'))).toBe(true);
  });

  test('embed a broker in a program that exits on its own', async () => {
    const readme = readFileSync(join(root, 'README.md'), 'utf8');
    writeFileSync(join(installed, 'embedded.mjs'), /```ts\n(import[^]*?)```/.exec(readme)?.[1] ?? '');
    expect(await run(process.execPath, ['embedded.mjs'], installed)).toMatchObject({ code: 0, out: 'a hello\n' });
  });

  test('run the executable of the broker on a properties file', async () => {
    const data = join(installed, 'served');
    writeFileSync(
      join(installed, 'server.properties'),
      [
        'process.roles=broker,controller',
        'node.id=1',
        'listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0',
        'controller.listener.names=CONTROLLER',
        'controller.quorum.bootstrap.servers=localhost:9093',
        `log.dirs=${data}`,
      ].join('\n'),
    );
    const unformatted = await run('npx', ['millrace-broker', 'server.properties'], installed);
    expect(unformatted).toMatchObject({ code: 1, err: expect.stringContaining(`No readable meta.properties in ${data}`) as string });
    const uuid = (await run('npx', ['millrace', 'storage', 'random-uuid'], installed)).out.trim();
    expect(
      (await run('npx', ['millrace', 'storage', 'format', '--standalone', '-t', uuid, '-c', 'server.properties'], installed)).code,
    ).toBe(0);
    expect((await run('npx', ['millrace', 'storage', 'info', '-c', 'server.properties'], installed)).out).toContain(`cluster.id=${uuid}`);
  });

  test('run the executable of the registry on a broker', async () => {
    const bin = (name: string): string => join(installed, 'node_modules/.bin', name);
    const broker = start(bin('millrace'), ['start', '--port', '0', '--no-schema-registry', '--memory'], installed);
    writeFileSync(
      join(installed, 'schema-registry.properties'),
      [
        `kafkastore.bootstrap.servers=PLAINTEXT://${await broker.address}`,
        'kafkastore.topic.replication.factor=1',
        'listeners=http://127.0.0.1:0',
      ].join('\n'),
    );
    const registry = start(bin('millrace-schema-registry'), ['schema-registry.properties'], installed, /listens on (\S+)\n/);
    const url = await registry.address;
    const registered = await fetch(`${url}/subjects/s/versions`, {
      method: 'POST',
      body: '{"schema":"\\"int\\""}',
      headers: { 'content-type': 'application/json' },
    });
    expect(await registered.json()).toMatchObject({ id: 1, version: 1 });
    expect((await fetch(`${url}/docs/static/index.html`)).status).toBe(200);
    for (const { child, ended } of [registry, broker]) {
      process.kill(child.pid ?? 0, 'SIGTERM');
      expect(await ended).toBe(0);
    }
  });

  test('run a worker of Connect that writes to SQLite, without a driver that could compile', async () => {
    expect(existsSync(join(installed, 'node_modules/@photostructure'))).toBe(false);
    const bin = (name: string): string => join(installed, 'node_modules/.bin', name);
    const broker = start(bin('millrace'), ['start', '--port', '0', '--no-schema-registry', '--memory'], installed);
    const address = await broker.address;
    await run(bin('millrace'), ['console-producer', '--bootstrap-server', address, '--topic', 'rows'], installed, '{"name":"weir"}\n');
    const files = {
      'worker.properties': `bootstrap.servers=${address} listeners=http://127.0.0.1:0 offset.storage.file.filename=offsets
        key.converter=StringConverter value.converter=JsonConverter value.converter.schemas.enable=false`,
      'sink.properties': 'name=rows connector.class=SqliteSink connection.url=sqlite:rows.db topics=rows pk.mode=kafka',
    };
    for (const [name, text] of Object.entries(files)) writeFileSync(join(installed, name), text.replaceAll(/\s+/g, '\n'));
    const worker = start(bin('millrace-connect'), Object.keys(files), installed, /listens on (\S+)\n/);
    await worker.address;
    const database = join(installed, 'rows.db');
    await expect.poll(() => existsSync(database) && readFileSync(database).includes('weir')).toBe(true);
    for (const { child, ended } of [worker, broker]) {
      process.kill(child.pid ?? 0, 'SIGTERM');
      expect(await ended).toBe(0);
    }
  });

  test('serve the console with its pages, without a build', async () => {
    const started = start(join(installed, 'node_modules/.bin/millrace'), ['console', '--port', '0'], installed, /is on (\S+)\. /);
    const url = await started.address;
    const [script] = /\/assets\/[^"]+\.js/.exec(await (await fetch(`${url}/topics`)).text()) ?? [];
    expect(await (await fetch(`${url}${script}`)).text()).toContain('Busiest topics');
    process.kill(started.child.pid ?? 0, 'SIGTERM');
    expect(await started.ended).toBe(0);
  });

  test('carry their licence, repository, keywords and types', () => {
    const read = (file: string): string => readFileSync(join(installed, 'node_modules/@millrace/client', file), 'utf8');
    expect(JSON.parse(read('package.json'))).toMatchObject({
      license: 'Apache-2.0',
      repository: { url: `git+${REPOSITORY}.git`, directory: 'packages/client' },
      keywords: expect.arrayContaining(['kafka', 'producer']) as string[],
      types: './dist/index.d.ts',
    });
    expect(read('LICENSE')).toContain('Apache License');
    expect(read('README.md')).toContain(`(${REPOSITORY}/blob/main/docs/guides/producing.md)`);
  });

  test('import only what they depend on, so that each installs alone', () => {
    const undeclared = readdirSync(join(installed, 'node_modules/@millrace')).flatMap((name) => {
      const directory = join(installed, 'node_modules/@millrace', name);
      const manifest = JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8')) as Record<string, object | undefined>;
      // Programs are bundles, in which imports cannot be told from text.
      if (manifest['exports'] === undefined) return [];
      const declared = { ...manifest['dependencies'], ...manifest['peerDependencies'], [`@millrace/${name}`]: '' };
      return readdirSync(join(directory, 'dist'), { recursive: true, encoding: 'utf8' })
        .filter((file) => /\.(js|d\.ts)$/.test(file))
        .flatMap((file) => [...readFileSync(join(directory, 'dist', file), 'utf8').matchAll(importedPackages)])
        .flatMap(([, imported = '']) => (imported in declared ? [] : [`${name} imports ${imported}`]));
    });
    expect([...new Set(undeclared)]).toEqual([]);
  });

  test('have types that pass with the tsconfig.json of the docs, which also checks the types of their dependencies', async () => {
    const scope = join(installed, 'node_modules/@millrace');
    const libraries = readdirSync(scope).filter((name) => existsSync(join(scope, name, 'dist/index.d.ts')));
    expect(libraries).toContain('streams');
    writeFileSync(join(installed, 'all.ts'), libraries.map((name, index) => `import * as p${index} from '@millrace/${name}';\n`).join(''));
    writeFileSync(join(installed, 'tsconfig.json'), blockWith('docs/getting-started.md', '"compilerOptions"').code);
    const tsc = [join(root, 'node_modules/typescript/bin/tsc'), '--typeRoots', join(root, 'node_modules/@types')];
    expect(await run(process.execPath, tsc, installed)).toMatchObject({ code: 0, out: '' });
  });

  test('pass publint and attw', async () => {
    for (const name of readdirSync(join(home, 'packed')).filter((file) => triedTarballs.test(file))) {
      const archive = new Uint8Array(readFileSync(join(home, 'packed', name)));
      const { messages } = await publint({ pack: { tarball: archive.buffer }, level: 'warning' });
      expect(messages, name).toEqual([]);
      // Nobody imports a program. Each tarball has the types of its dependencies, so the short form checks only one.
      if (!byForm({ short: /^millrace-client-\d/, full: /^millrace-(?!.*-cli-)[a-z]/ }).test(name)) continue;
      const analysis = await checkPackage(createPackageFromTarballData(archive));
      if (analysis.types === false) throw new Error(`${name} has no types`);
      // As the profile esm-only of attw: it does not know that Node.js can require ES modules.
      const problems = analysis.problems.filter(
        (problem) => !/node10|node16-cjs/.test(String(Reflect.get(problem, 'resolutionKind') ?? Reflect.get(problem, 'resolutionOption'))),
      );
      expect(problems, name).toEqual([]);
    }
  });
});

describe.runIf(isFull)('the packages with other tools (needs --full)', { timeout: 1_800_000 }, () => {
  test('pack one by one, into a path with a space, where only a shell can start npm', () => {
    const env = { ...environment, NODE_OPTIONS: `--require "${join(import.meta.dirname, 'tarballs/programs/like-windows.cjs')}"` };
    execFileSync('npm', ['run', 'pack', '--', renamed, 'kafkajs', '--as-kafkajs'], { cwd: clone, env, stdio: 'pipe' });
    expect(readdirSync(renamed)).toEqual([expect.stringMatching(/^kafkajs-2\./)]);
  });

  describe('in vendor/', () => testVendored(join(home, 'packed'), home));
  describe('under the name kafkajs', () => testAlias(join(home, 'packed'), home, environment));
  describe('the CommonJS build of kafkajs', () => testKafkajsTools(join(home, 'packed'), renamed, home));

  test('load in Jest, and take its patterns, promises and dates', async () => {
    const prefix = join(home, 'jest');
    mkdirSync(prefix);
    await install('npm', ['install', '--no-audit', '--no-fund', '--ignore-scripts', '--prefix', prefix, 'jest@29.7.0'], {
      cwd: prefix,
      env: environment,
    });
    const [, sample = ''] = /```cjs\n([^]*?)```/.exec(readFileSync(join(root, 'docs/guides/testing.md'), 'utf8')) ?? [];
    const more = `
      test('values of the sandbox', async () => {
        const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers });
        const producer = kafka.producer({ valueSerializer: { serialize: async (_topic, value) => Buffer.from(value) } });
        await producer.send({ topic: 'late', value: 'lamp' });
        await producer.close();
        await expect(producer.send({ topic: 'late', value: 'closed' })).rejects.toBeInstanceOf(Error);
        const consumer = kafka.consumer({ groupId: 'g', autoOffsetReset: 'earliest' });
        consumer.subscribe({ pattern: /la.*/ });
        for await (const record of consumer) if (record.valueText === 'lamp') break;
        await consumer.close();

        const registry = await require('@millrace/schema-registry').startRegistry({
          bootstrapServers: [broker.bootstrapServers],
          properties: { 'kafkastore.timeout.ms': 30000 },
        });
        const { avroSerializer, SchemaRegistryClient } = require('@millrace/serde');
        const client = new SchemaRegistryClient({ urls: registry.url });
        const schema = JSON.stringify({ type: 'long', logicalType: 'timestamp-millis' });
        expect([...(await avroSerializer({ registry: client, schema }).serialize('times', new Date(1)))]).toEqual([0, 0, 0, 0, 1, 2]);
        await registry.stop();
      });`;
    writeFileSync(join(installed, 'orders.test.cjs'), sample + more);
    const jest = join(prefix, 'node_modules/jest/bin/jest.js');
    const ended = await run(process.execPath, [jest, '--no-cache', '--testTimeout=500000', '--testRegex=test.cjs$'], installed);
    expect(ended).toMatchObject({ code: 0, err: expect.stringContaining('2 passed, 2 total') as string });
  });
});

function emptyProject(name: string): string {
  const project = join(home, name);
  mkdirSync(project);
  writeFileSync(join(project, 'package.json'), '{"name":"empty","private":true,"type":"module"}');
  return project;
}

const archive = (name: string): string => tarballOf(join(home, 'packed'), name);

/** Writes a record with each codec and reads them all. */
const everyCodec = (client: string): string => `
  import { Kafka } from '${client}';
  async function main([bootstrapServers, topic]) {
    const kafka = new Kafka({ bootstrapServers, logLevel: 'silent' });
    for (const compression of ['none', 'gzip', 'snappy', 'lz4', 'zstd']) {
      const producer = kafka.producer({ compression });
      await producer.send({ topic, partition: 0, value: compression.repeat(500) });
      await producer.close();
    }
    const consumer = kafka.consumer({ autoOffsetReset: 'earliest' });
    consumer.assign([{ topic, partition: 0 }]);
    for await (const { offset, valueText } of consumer) {
      console.log(valueText.slice(0, valueText.length / 500));
      if (offset === 4) break;
    }
    await consumer.close();
  }
  main(process.argv.slice(2));`;
const CODECS = 'none\ngzip\nsnappy\nlz4\nzstd\n';

describe('one archive', () => {
  test('of the client installs at most 12 packages and 6 MB, no native binary, and has every codec, also in a bundle', async () => {
    const project = emptyProject('client');
    await install('npm', ['install', archive('millrace-client')], { cwd: project, env: environment });
    const { packages } = JSON.parse(readFileSync(join(project, 'node_modules/.package-lock.json'), 'utf8'));
    expect(Object.keys(packages).length).toBeLessThanOrEqual(12);
    const files = readdirSync(join(project, 'node_modules'), { recursive: true, encoding: 'utf8' });
    expect(files.filter((file) => file.endsWith('.node'))).toEqual([]);
    expect(files.reduce((sum, file) => sum + statSync(join(project, 'node_modules', file)).size, 0)).toBeLessThanOrEqual(6_000_000);

    writeFileSync(join(project, 'codecs.js'), everyCodec('@millrace/client'));
    const esbuild = join(root, 'node_modules/.bin/esbuild');
    await run(esbuild, ['codecs.js', '--bundle', '--platform=node', '--outfile=bundle.cjs'], project);
    await run(esbuild, ['codecs.js', '--bundle', '--platform=node', '--format=esm', '--outfile=bundle.mjs'], project);
    const broker = await startBroker({ logLevel: 'silent' });
    onTestFinished(() => broker.stop());
    for (const program of ['codecs.js', 'bundle.cjs', 'bundle.mjs'])
      expect(await run(process.execPath, [program, broker.bootstrapServers, program], project), program).toMatchObject({
        code: 0,
        out: CODECS,
      });
  });

  test.runIf(isFull)('of the tools serves with pnpm (needs --full)', async () => {
    const project = new Project(home, 'tools', 'pnpm');
    await project.install({
      dependencies: { millrace: `file:${archive('millrace')}`, '@millrace/client': `file:${archive('millrace-client')}` },
    });
    const args = startArgs(join(project.directory, 'data')).filter((argument) => argument !== '--');
    const started = start(join(project.directory, 'node_modules/.bin/millrace'), args, project.directory);
    project.write('codecs.mjs', everyCodec('@millrace/client'));
    expect(await project.node('codecs.mjs', await started.address, 'codecs')).toBe(CODECS);
  });
});

// It installs the development tools again, and npm packs the whole installation, which takes longer than any other test.
test.runIf(isFull)(
  'a git URL installs the programs and the libraries with npm 12 and the commands of the docs (needs --full)',
  async () => {
    const git = ['-c', 'user.name=Test', '-c', 'user.email=test@example.com'];
    for (const command of ['init -q', 'add -A', 'commit -qm all']) execFileSync('git', [...git, ...command.split(' ')], { cwd: clone });
    const npm12 = emptyProject('npm-12');
    expect(await run('npm', ['install', 'npm@12.2.2'], npm12)).toMatchObject({ code: 0 });
    const project = emptyProject('from-git');
    const commands = blockWith('docs/installation.md', 'allowScripts').code.replaceAll('/path/to/millrace', clone);
    const script = `PATH="${npm12}/node_modules/.bin:$PATH"; npm --version; ${commands.replace('npx millrace start', '')}`;
    const installation = await run('sh', ['-ec', script], project);
    expect(installation).toMatchObject({ code: 0, out: expect.stringMatching(/^12\./) });
    expect(installation.err).not.toContain('allowScripts');
    const started = start('npx', ['millrace', ...startArgs(join(project, 'data')).filter((argument) => argument !== '--')], project);
    const address = await started.address;
    await tryTheGreeting(started, address, project);
    writeFileSync(join(project, 'codecs.js'), everyCodec('millrace-monorepo/client'));
    expect(await run(process.execPath, ['codecs.js', address, 'codecs'], project)).toMatchObject({ code: 0, out: CODECS });
  },
  1_800_000,
);
