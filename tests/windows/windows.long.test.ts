/** Millrace in the Windows build of Node.js, under Wine. The rules of Windows for files are also in the mixed simulation. */
import { randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { startBroker } from '@millrace/broker';
import { Kafka } from '@millrace/client';
import { shellWord } from '@millrace/text';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { bundleProgram, bundleTestScript, type Program } from '../processes/program.js';
import { expectedUse } from '../runtimes/use-clients.js';
import { byForm } from '../settings/seeds.js';
import { valuesOf } from './values-of.js';
import { missingForWine, type WindowsProcess, windowsPathOf, Wine } from './wine.js';

const missing = missingForWine();
const title = missing === null ? 'on Windows' : `on Windows (missing: ${missing})`;
const HOME = 'C:\\Zoé Smith';
const CLEAN_SHUTDOWN = '.kafka_cleanshutdown';

// The tests mostly wait for Wine, so all of them run at once.
vi.setConfig({ maxConcurrency: Infinity });

describe.skipIf(missing !== null).concurrent(title, () => {
  let wine: Wine;
  let millrace: Program;
  let libraries: string;
  let embedded: WindowsProcess | undefined;

  beforeAll(async () => {
    wine = new Wine();
    const booting = wine.boot();
    try {
      millrace = bundleProgram('millrace');
      libraries = bundleTestScript(join(import.meta.dirname, 'in-windows.ts'));
    } finally {
      await booting;
    }
    mkdirSync(wine.hostPathOf(HOME));
  });

  afterAll(async () => {
    await wine.remove();
    millrace?.remove();
  });

  async function outputOf(started: WindowsProcess): Promise<string> {
    const code = await started.ended;
    expect(code, started.output()).toBe(0);
    return started.output();
  }

  const use = (uses: Record<string, string>): WindowsProcess => wine.node(libraries, JSON.stringify(uses));

  async function resultOf(started: WindowsProcess, name: string): Promise<unknown> {
    return JSON.parse(new RegExp(`^result of ${name}: (.*)`, 'm').exec(await outputOf(started))![1]!);
  }

  /** All uses of an embedded broker share one process. */
  function embeddedResultOf(name: string): Promise<unknown> {
    const stores = windowsPathOf(join(import.meta.dirname, '../../packages/key-stores/test/stores'));
    embedded ??= use({ clients: stores, directories: `${HOME}\\disks`, streams: `${HOME}\\state`, connect: HOME });
    return resultOf(embedded, name);
  }

  const start = (directory: string, ...flags: string[]): WindowsProcess =>
    wine.node(millrace.path, 'start', '--directory', directory, '--port', '0', ...flags);
  const addressOf = (server: WindowsProcess): Promise<string> => server.printed(/--bootstrap-server (\S+)\s/);

  /** Returns the arguments that a program gets from this line of cmd.exe. */
  async function argumentsInCmd(line: string): Promise<string[]> {
    const base = `C:\\${randomUUID()}`;
    writeFileSync(wine.hostPathOf(`${base}.cjs`), 'console.log(JSON.stringify(process.argv.slice(2)))');
    writeFileSync(wine.hostPathOf(`${base}.cmd`), `@"${wine.nodePath}" ${base}.cjs ${line}\r\n`);
    return JSON.parse(await outputOf(wine.start('cmd', '/c', `${base}.cmd`)));
  }

  test('all clients work with TLS on an embedded broker', async () => {
    expect(await embeddedResultOf('clients')).toEqual(expectedUse);
  });

  test('a broker deletes topics that are being written, moves a replica, and loads a remote store by its path', async () => {
    expect(await embeddedResultOf('directories')).toEqual({ moved: ['before', 'after'], failures: [], hasStore: true });
  });

  test('Streams keeps its state on disk, and deletes it', async () => {
    expect(await embeddedResultOf('streams')).toEqual({ counts: ['1', '2'], hadState: true, hasState: false });
  });

  test('Connect loads a plugin by its path', async () => {
    expect(await embeddedResultOf('connect')).toEqual(['hello']);
  });

  test('records and schemas survive kills, also in topics whose names are hard for Windows', async (context) => {
    const directory = `${HOME}\\data`;
    const topics = ['orders', 'Orders', 'con.x'];
    const acknowledged = new Map(topics.map((topic) => [topic, [] as string[]]));
    // Each call for a file is slow under Wine, so the group of the registry does not get the usual 50 partitions.
    const overrides = ['log.segment.bytes=1048576', 'offsets.topic.num.partitions=1'];
    const flags = ['--schema-registry-port', '0', ...overrides.flatMap((setting) => ['--override', setting])];
    let server = start(directory, ...flags);
    const registryOf = (): Promise<string> => server.printed(/registry listens on (\S+)\. /);
    // The first server has the lock once it prints its address.
    await addressOf(server);
    const second = start(directory, '--no-schema-registry');
    expect(await resultOf(use({ serializer: await registryOf() }), 'serializer')).toEqual([0, 0, 0, 0, 1, 2]);
    expect([await second.ended, second.output()]).toEqual([1, expect.stringContaining('another broker is using this directory')]);

    for (let round = 0; round < byForm({ short: 1, full: 10 }); round++) {
      const producer = new Kafka({ bootstrapServers: await addressOf(server), logLevel: 'silent' }).producer();
      const write = async (topic: string, number: number): Promise<void> => {
        const value = `${topic} ${round} ${number}`.padEnd(150_000);
        await producer.send({ topic, partition: 0, value });
        acknowledged.get(topic)!.push(value.trim());
      };
      // That fills a segment.
      for (let number = 0; number < 10; number++) await Promise.all(topics.map((topic) => write(topic, number)));
      // Writes go on until the kill.
      const writing = (async () => {
        for (let number = 10; ; number++) await write('orders', number);
      })().catch(() => {});
      await server.signal('SIGKILL');
      await producer.close({ timeoutMs: 0 });
      await writing;
      expect(existsSync(wine.hostPathOf(`${directory}\\${CLEAN_SHUTDOWN}`))).toBe(false);
      server = start(directory, ...flags);
    }

    for (const [topic, values] of acknowledged) {
      const stored = (await valuesOf(await addressOf(server), topic)).map((value) => value!.trim());
      expect(stored.filter((value) => !value.startsWith(`${topic} `))).toEqual([]);
      expect(stored.filter((value) => values.includes(value))).toEqual(values);
    }
    const registry = await registryOf();
    expect(await (await fetch(`${registry}/subjects/numbers-value/versions/1`)).json()).toMatchObject({ schema: '"int"' });

    const [, contentType, , body, url] = await argumentsInCmd(await server.printed(/in cmd\.exe: curl (.*)\n/));
    const headers = [contentType!.split(': ') as [string, string]];
    // On a busy machine, a write of the registry can time out.
    await context.expect.poll(async () => (await fetch(url!, { method: 'POST', headers, body: body! })).json()).toMatchObject({ id: 2 });
    expect(await server.signal('SIGINT')).toBe(0);
    expect(existsSync(wine.hostPathOf(`${directory}\\${CLEAN_SHUTDOWN}`))).toBe(true);
  });

  test('a backup keeps apart topics that differ only by case', async () => {
    await using source = await startBroker({ logLevel: 'silent' });
    await using target = await startBroker({ logLevel: 'silent' });
    await using producer = new Kafka({ bootstrapServers: source.bootstrapServers }).producer();
    const run = (tool: string, bootstrapServers: string): Promise<string> =>
      outputOf(wine.node(millrace.path, tool, '--bootstrap-server', bootstrapServers, '--directory', `${HOME}\\backup`));
    // The second run finds a new topic that sorts before the one that has the directory.
    for (const topic of ['orders', 'Orders']) {
      await producer.send({ topic, value: topic });
      await run('backup', source.bootstrapServers);
    }
    await run('restore', target.bootstrapServers);
    for (const topic of ['orders', 'Orders']) expect(await valuesOf(target.bootstrapServers, topic)).toEqual([topic]);
  });

  test('a local cluster serves, and stops cleanly', async () => {
    const directory = `${HOME}\\cluster`;
    const nodes = byForm({ short: 2, full: 3 });
    const cluster = start(directory, '--nodes', String(nodes), '--no-schema-registry');
    const bootstrapServers = await addressOf(cluster);
    const producer = new Kafka({ bootstrapServers, logLevel: 'silent' }).producer();
    await producer.send({ topic: 'orders', partition: 0, value: 'lamp' });
    await producer.close();
    expect(await cluster.signal('SIGINT'), cluster.output()).toBe(0);
    const names = readdirSync(wine.hostPathOf(directory), { recursive: true, encoding: 'utf8' });
    expect(
      names.filter((name) => name.endsWith(CLEAN_SHUTDOWN)),
      cluster.output(),
    ).toHaveLength(nodes);
  });

  test('cmd.exe reads the words of suggested commands as they are meant', async () => {
    const words = ['orders', 'a,b', '', 'C:\\my data', "it's & more", 'a|b>c', 'SCRAM-SHA-256=[password=a b]', '(.*)'];
    expect(await argumentsInCmd(words.map((word) => shellWord(word, 'win32')).join(' '))).toEqual(words);
  });
});
