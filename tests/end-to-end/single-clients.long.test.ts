/** Installs the clients from their tarballs, as users do. fresh-clone.long.test.ts tries all other packaging. */
import { execFile } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { promisify } from 'node:util';
import { build, transformSync } from 'esbuild';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { type RunningBroker, startBroker } from '@millrace/broker';
import { serveHttp } from '@millrace/platform';
import { apis } from '@millrace/protocol';
import { titled } from '../compatibility/foreign-programs.js';
import { blockWith } from './samples/page-samples.js';
import { INSTALLATION_MS } from './tarballs/installation.js';
import { Project, tarballOf } from './tarballs/project.js';

vi.setConfig({ hookTimeout: INSTALLATION_MS, testTimeout: INSTALLATION_MS });

const root = join(import.meta.dirname, '../..');
const home = mkdtempSync(join(tmpdir(), 'millrace-single-'));
const packed = join(home, 'packed');
const codecs = ['none', 'gzip', 'snappy', 'lz4', 'zstd'];

const programs = {
  producer: `
    import { Producer } from '@millrace/producer';
    for (const compression of ${JSON.stringify(codecs)}) {
      const producer = new Producer({ bootstrapServers: process.argv[2], compression, logLevel: 'silent' });
      const { offset } = await producer.send({ topic: process.argv[3], partition: 0, value: compression.repeat(500) });
      console.log(String(offset));
      await producer.close();
    }`,
  consumer: `
    import { Consumer } from '@millrace/consumer';
    const consumer = new Consumer({ bootstrapServers: process.argv[2], groupId: process.argv[3], autoOffsetReset: 'earliest', logLevel: 'silent' });
    consumer.subscribe(process.argv[3]);
    for await (const { offset, valueText } of consumer) {
      console.log(valueText.slice(0, valueText.length / 500));
      if (offset === ${codecs.length - 1}) break;
    }
    await consumer.close();`,
};

const outputs = ['0\n1\n2\n3\n4\n', `${codecs.join('\n')}\n`];

const alone = {
  producer: new Project(home, 'producer'),
  consumer: new Project(home, 'consumer'),
  client: new Project(home, 'client'),
  kafkajs: new Project(home, 'kafkajs'),
};
const together = new Project(home, 'together');
let broker: RunningBroker;

async function pack(directory: string, names: string[], isThin: boolean): Promise<void> {
  // Another build would rewrite the files that the tests beside this one are loading.
  const options = { repository: null, isBuilt: true, isThin, names: names.map((name) => `@millrace/${name}`) };
  const script = `import('./scripts/packaging/tarballs.mjs').then(({ pack }) => pack(...${JSON.stringify([directory, options])}))`;
  await promisify(execFile)(process.execPath, ['-e', script], { cwd: root });
}

function install(project: Project, names: string[]): Promise<void> {
  const entries = names.map((name) => [`@millrace/${name}`, project.vendor(tarballOf(packed, `millrace-${name}`))]);
  return project.install({ dependencies: Object.fromEntries(entries) });
}

beforeAll(async () => {
  await pack(packed, ['producer', 'consumer', 'client', 'kafkajs', 'protocol'], false);
  for (const [name, project] of Object.entries(alone)) await install(project, [name]);
  await install(together, ['producer', 'consumer', 'protocol']);
  for (const [name, program] of Object.entries(programs)) alone[name].write('main.mjs', program);
  broker = await startBroker({ logLevel: 'silent' });
});

afterAll(async () => {
  await broker?.stop();
  await rm(home, { recursive: true, force: true });
});

async function exchange(topic: string, command: string, ...flags: string[]): Promise<string[]> {
  const args = [...flags, 'main.mjs', broker.bootstrapServers, topic];
  return [await alone.producer.run(command, ...args), await alone.consumer.run(command, ...args)];
}

test('the producer and the consumer each install alone, and exchange records with every codec', async () => {
  for (const [name, { directory }] of Object.entries(alone)) expect(readdirSync(join(directory, 'node_modules/@millrace'))).toEqual([name]);
  expect(await exchange('codecs', process.execPath)).toEqual(outputs);
});

for (const [name, path, ...flags] of [
  ['Bun', 'bun/bin/bun', 'run', '--no-install'],
  ['Deno', 'deno/deno', 'run', '--no-lock', '--allow-all'],
]) {
  const program = join(root, 'tests/.cache', path);
  const missing = existsSync(program) ? null : `missing: ${name}, which .ci/install fetches`;
  test.skipIf(missing !== null)(titled(`they exchange records in ${name}`, missing), async () => {
    const settings = [`DENO_DIR=${join(home, 'deno')}`, 'DENO_NO_UPDATE_CHECK=1', 'DO_NOT_TRACK=1'];
    expect(await exchange(name, 'env', ...settings, program, ...flags)).toEqual(outputs);
  });
}

/** Runs a program, ends its process, and returns the files of packages that it has loaded, their code, and the modules of Node.js. */
async function loadedBy(project: Project, program: string): Promise<{ files: string[]; code: string; builtIns: string[] }> {
  project.write(
    'first.mjs',
    `${program}
    const builtIns = process.moduleLoadList.map((entry) => entry.replace('NativeModule ', ''));
    const urls = [];
    const session = new (process.getBuiltinModule('node:inspector').Session)();
    session.connect();
    session.on('Debugger.scriptParsed', ({ params }) => params.url.includes('/node_modules/') && urls.push(params.url));
    session.post('Debugger.enable');
    console.log(JSON.stringify({ urls, builtIns }));
    process.exit();`,
  );
  const { urls, builtIns } = JSON.parse(await project.node('first.mjs', broker.bootstrapServers));
  const code = urls.map((url) => readFileSync(new URL(url, 'file:'), 'utf8')).join('\n');
  return { files: urls.map((url) => url.split('/node_modules/').at(-1)), code, builtIns };
}

const firstRecord = (options: string, send: string): string => `
  import { Producer } from '@millrace/producer';
  const producer = new Producer({ bootstrapServers: process.argv[2], ${options} });
  const record = { topic: 'first', key: 'order', value: 'lamp' };
  await ${send};`;

test('a producer loads only what its first record needs', async () => {
  // This run creates the topic. Its retries need random numbers, and so node:crypto.
  await loadedBy(alone.producer, firstRecord('', 'producer.send(record)'));
  const { files, code, builtIns } = await loadedBy(alone.producer, firstRecord('', 'producer.send(record)'));
  expect(files.filter((file) => /for-consumer|for-admin|for-codecs|gzip|key-stores|vendor|jose|tls/.test(file))).toEqual([]);
  expect(files.length).toBeLessThanOrEqual(16);
  expect(code.length).toBeLessThan(650_000);
  const requests = Array.from(code.matchAll(/^function write(\w+)Request\(/gm), ([, name]) => name);
  expect(requests.toSorted()).toEqual(['ApiVersions', 'DescribeCluster', 'FindCoordinator', 'InitProducerId', 'Metadata', 'Produce']);
  expect(code.match(/\b(ScramClient|TokenSource|Telemetry) = class|class (ScramClient|TokenSource|Telemetry)\b/g)).toBeNull();
  expect(code).not.toContain('kernelsModule');
  expect(builtIns).toContain('net');
  expect(builtIns.filter((name) => ['crypto', 'zlib', 'tls', 'http', 'worker_threads', 'v8'].includes(name))).toEqual([]);
});

test.each([
  ['a transaction', "transactionalId: 'first'", 'producer.transaction((transaction) => transaction.send(record))', 'EndTxn'],
  ['a scheduled record', '', 'producer.schedule(record, { delayMs: 1000 })', 'CreateTopics'],
])('%s loads its messages, and no chunk of another client', async (_, options, send, request) => {
  const { files, code } = await loadedBy(alone.producer, firstRecord(options, send));
  expect(code).toContain(`function write${request}Request(`);
  expect(files.filter((file) => /for-consumer|for-admin/.test(file))).toEqual([]);
});

test('the kafkajs package loads no library for its first record', async () => {
  const { files, code, builtIns } = await loadedBy(
    alone.kafkajs,
    `import { Kafka } from '@millrace/kafkajs';
    const producer = new Kafka({ brokers: [process.argv[2]], logLevel: 0, connectionTimeout: 100_000 }).producer();
    await producer.connect();
    await producer.send({ topic: 'first', messages: [{ value: 'lamp' }] });
    await producer.disconnect();`,
  );
  expect(files.filter((file) => file.includes('/dist/'))).toEqual(['@millrace/kafkajs/dist/bundle.js']);
  expect(code.length).toBeLessThan(1_800_000);
  expect(builtIns.filter((name) => ['zlib', 'tls', 'http', 'worker_threads', 'v8'].includes(name))).toEqual([]);
});

test('the client installs from a release with the command of the docs, and again from the lock file', async () => {
  const { version } = JSON.parse(readFileSync(join(root, 'packages/client/package.json'), 'utf8'));
  // Like GitHub, it redirects to an address that is valid only for a while.
  let downloads = 0;
  await using server = await serveHttp({ host: '127.0.0.1', port: 0 }, ({ url }, response) => {
    const name = basename(url);
    if (url === `/owner/millrace/releases/download/v${version}/${name}`)
      response.writeHead(302, { location: `/assets/${++downloads}/${name}` }).end();
    else if (url === `/assets/${downloads}/${name}`) response.end(readFileSync(join(packed, name)));
    else response.writeHead(404).end();
  });
  const project = new Project(home, 'from-release');
  await project.install({});
  await project.run('sh', '-ec', 'echo allow-remote=root >> .npmrc; echo audit=false >> .npmrc');
  const { code } = blockWith('docs/installation.md', '/releases/download/');
  await project.run('sh', '-ec', code.replace('<repository-url>', `http://127.0.0.1:${server.port}/owner/millrace`));
  const downloadsAtFirst = downloads;
  await project.installElsewhere();
  expect(downloads).toBeGreaterThan(downloadsAtFirst);
  project.write('main.mjs', programs.producer.replace('@millrace/producer', '@millrace/client'));
  expect(await project.node('main.mjs', broker.bootstrapServers, 'from-release')).toBe(outputs[0]);
});

test('the client installs at most 200 scripts', () => {
  const files = readdirSync(join(alone.client.directory, 'node_modules'), { recursive: true, encoding: 'utf8' });
  expect(files.filter((file) => /\.c?js$/.test(file)).length).toBeLessThanOrEqual(200);
});

test('a stack trace names the class, the method and the package', async () => {
  const program = `
    const producer = new (require('@millrace/producer').Producer)({ bootstrapServers: '127.0.0.1:1' });
    producer.send({ topic: 7 }).catch((error) => console.log(error.stack));`;
  expect(await alone.producer.node('-e', program)).toMatch(/at Producer\.send \(.*@millrace\/producer\/dist\/chunks\/for-producer\.js:\d+/);
});

test.each(['producer consumer protocol', 'consumer producer protocol', 'protocol consumer producer'])(
  'tarballs with different messages share classes and state, and lose no message, if imported in the order %s',
  async (order) => {
    together.write(
      'main.mjs',
      `const loaded = {};
      for (const name of process.argv[3].split(' ')) loaded[name] = await import('@millrace/' + name);
      const { producer: { Producer, KafkaError, silenceWarnings }, consumer, protocol } = loaded;
      const options = { bootstrapServers: process.argv[2], logLevel: 'silent' };
      const topic = process.argv[3].replaceAll(' ', '-');
      const writer = new Producer({ ...options, transactionalId: topic });
      const reader = new consumer.Consumer({ ...options, groupId: topic, autoOffsetReset: 'earliest', enableAutoCommit: false });
      await writer.transaction((transaction) => transaction.send({ topic, value: 'lamp' }));
      reader.subscribe(topic);
      const [record] = await reader.poll({ timeoutMs: 300_000 });
      await writer.transaction((transaction) => transaction.sendOffsets(reader));
      await Promise.all([writer.close(), reader.close()]);
      console.log(record.valueText, KafkaError === consumer.KafkaError, KafkaError === protocol.KafkaError, silenceWarnings === consumer.silenceWarnings);
      for (const api of protocol.apis) console.log((await api.load()).name);`,
    );
    const lines = (await together.node('main.mjs', broker.bootstrapServers, order)).trim().split('\n');
    expect(lines).toEqual(['lamp true true true', ...apis.map(({ name }) => name)]);
  },
);

test("a user's minified bundle of one send stays small and works", async () => {
  const options = { absWorkingDir: alone.producer.directory, entryPoints: ['main.mjs'], bundle: true, minify: true } as const;
  await build({ ...options, platform: 'node', format: 'esm', outfile: 'bundle.mjs' });
  expect(readFileSync(join(alone.producer.directory, 'bundle.mjs')).length).toBeLessThan(1_500_000);
  expect(await alone.producer.node('bundle.mjs', broker.bootstrapServers, 'bundled')).toBe(outputs[0]);
});

// The kafkajs package is one bundle, and loads no module of its own later.
test.each(['producer', 'consumer', 'client'])('the tarball of %s has every module that it loads on demand', (name) => {
  const directory = join(alone[name].directory, 'node_modules/@millrace', name);
  const modules = readdirSync(directory, { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.js'));
  const loaded = modules.flatMap((file) => {
    // The comments of bundled libraries name types in the same way.
    const { code } = transformSync(readFileSync(join(directory, file), 'utf8'), { minifyWhitespace: true, legalComments: 'none' });
    const calls = code.matchAll(/\bimport\(['"](\.[^'"]+)['"]\)/g);
    return Array.from(calls, ([, specifier]) => join(directory, file, '..', specifier));
  });
  expect(loaded.length).toBeGreaterThan(0);
  expect(loaded.filter((file) => !existsSync(file))).toEqual([]);
});

/** Returns the modules of Node.js that a bundle for browsers would import. */
async function builtInsOf(specifier: string, resolveDir: string, conditions: string[] = []): Promise<string[]> {
  const stdin = { contents: `export * from '${specifier}';`, resolveDir };
  const { metafile } = await build({ stdin, conditions, bundle: true, format: 'esm', external: ['node:*'], metafile: true, write: false });
  return Object.values(metafile.inputs).flatMap(({ imports }) =>
    imports.map(({ path }) => path).filter((path) => path.startsWith('node:')),
  );
}

test('the client needs nothing of Node.js in a bundle for browsers', async () => {
  expect(await builtInsOf('@millrace/client', alone.client.directory)).toEqual([]);
});

test('thin tarballs have every export of the built packages under its name, also for browsers', async () => {
  const thin = join(home, 'thin');
  await pack(thin, ['client'], true);
  const names = readdirSync(thin).map((file) => file.replace(/^millrace-|-[\d.]+\.tgz$/g, ''));
  const project = new Project(home, 'thin');
  // npm would ask the registry for their names, and wait minutes for it.
  for (const name of names) {
    project.write(`node_modules/@millrace/${name}/package.json`, '');
    await project.run('tar', '-xzf', tarballOf(thin, `millrace-${name}`), '--strip-components=1', '-C', `node_modules/@millrace/${name}`);
  }
  symlinkSync(join(root, 'node_modules/jose'), join(project.directory, 'node_modules/jose'));
  const messages = readdirSync(join(root, 'packages/protocol/src/generated')).map((file) => `protocol/messages/${file.slice(0, -3)}`);
  const entries = names.flatMap((name) => {
    const { exports } = JSON.parse(readFileSync(join(root, 'packages', name, 'package.json'), 'utf8'));
    // The other one needs a peer dependency.
    return Object.keys(exports).flatMap((subpath) => (/\*|opentelemetry/.test(subpath) ? [] : name + subpath.slice(1)));
  });
  const program = `
    for (const entry of ${JSON.stringify([...entries, ...messages])})
      for (const [name, value] of Object.entries(await import('@millrace/' + entry))) console.log(entry, name, typeof value, value?.name);`;
  const args = ['--input-type=module', '-e', program];
  expect(await project.node(...args)).toBe((await promisify(execFile)(process.execPath, args, { cwd: root })).stdout);
  for (const specifier of entries.filter((entry) => !entry.endsWith('node-streams')).map((entry) => `@millrace/${entry}`)) {
    const isPortable = (await builtInsOf(specifier, root, ['@millrace/source'])).length === 0;
    if (isPortable) expect(await builtInsOf(specifier, project.directory), specifier).toEqual([]);
  }
});
