import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, describe, expect, test } from 'vitest';
import manifest from '../package.json' with { type: 'json' };
import { parseArguments } from '../src/arguments.js';
import { runBroker } from '../src/run-broker.js';

const directories: string[] = [];
afterEach(() => {
  for (const path of directories.splice(0)) rmSync(path, { recursive: true, force: true });
});

function directory(): string {
  const path = mkdtempSync(join(tmpdir(), 'millrace-broker-'));
  directories.push(path);
  return path;
}

/** The properties of a node on free ports. Additional lines come last and win. */
function propertiesFile(...more: string[]): { path: string; data: string; lines: number } {
  const home = directory();
  const path = join(home, 'server.properties');
  const data = join(home, 'data');
  const lines = [
    'process.roles=broker,controller',
    'node.id=1',
    'listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0',
    'controller.listener.names=CONTROLLER',
    'controller.quorum.bootstrap.servers=localhost:9093',
    `log.dirs=${data.replaceAll('\\', '\\\\')}`,
    'millrace.log.level=silent',
    ...more,
  ];
  writeFileSync(path, lines.join('\n'));
  return { path, data, lines: lines.length };
}

interface Run {
  code: Promise<number>;
  out: string[];
  err: string[];
  stop(): void;
}

function run(args: readonly string[], environment: Record<string, string> = {}): Run {
  const out: string[] = [];
  const err: string[] = [];
  let stop = (): void => {};
  const stopRequested = new Promise<void>((resolve) => {
    stop = resolve;
  });
  const code = runBroker(args, { environment, out: (line) => out.push(line), err: (line) => err.push(line), stopRequested });
  return { code, out, err, stop: () => stop() };
}

/** Starts a node and stops it as soon as it runs. */
async function runAndStop(
  args: readonly string[],
  environment: Record<string, string> = {},
): Promise<{ code: number; out: string[]; err: string[] }> {
  const started = run(args, environment);
  started.stop();
  return { code: await started.code, out: started.out, err: started.err };
}

describe('millrace-broker', () => {
  test.each([
    [[], ' --no-initial-controllers', ', and its first controller needs --standalone instead'],
    [['controller.quorum.voters=1@127.0.0.1:9093'], '', ''],
    [['process.roles=broker', 'listeners=PLAINTEXT://127.0.0.1:0'], '', ''],
  ])('explains how to format a directory with %j', async (more, flag, standalone) => {
    const { path, data } = propertiesFile(...more);
    const { code, err } = await runAndStop([path]);
    expect(code).toBe(1);
    expect(err).toEqual([
      `No readable meta.properties in ${data}: the directory is not formatted. Format it with 'millrace storage format -t CLUSTER_ID -c server.properties${flag}', where CLUSTER_ID is the ID of the cluster that this node joins. For a new cluster, 'millrace storage random-uuid' gives the ID${standalone}.`,
    ]);
    expect(existsSync(data)).toBe(false);
  });

  test.each([
    ['its controllers', ['process.roles=broker', 'listeners=PLAINTEXT://127.0.0.1:0', 'controller.quorum.bootstrap.servers=127.0.0.1:1']],
    ['most voters', ['controller.quorum.voters=1@127.0.0.1:9093,2@127.0.0.1:1,3@127.0.0.1:1']],
  ])('stops on a signal while it waits for %s', async (_missing, more) => {
    const { path, data } = propertiesFile(...more);
    const waiting = run([path, '--format-if-new']);
    await expect.poll(() => existsSync(join(data, '.lock'))).toBe(true);
    waiting.stop();
    expect(await waiting.code).toBe(0);
    expect(waiting.err).toEqual([]);
    expect(existsSync(join(data, '.kafka_cleanshutdown'))).toBe(true);
  });

  test('formats with --format-if-new for the cluster in CLUSTER_ID, and shuts down cleanly', async () => {
    const { path, data } = propertiesFile();
    expect(await runAndStop([path, '--format-if-new'], { CLUSTER_ID: 'MkU3OEVBNTcwNTJENDM2Qk' })).toEqual({ code: 0, out: [], err: [] });
    expect(readFileSync(join(data, 'meta.properties'), 'utf8')).toContain('cluster.id=MkU3OEVBNTcwNTJENDM2Qk');
    expect(existsSync(join(data, '.kafka_cleanshutdown'))).toBe(true);
    expect(await runAndStop([path])).toEqual({ code: 0, out: [], err: [] });
  });

  test('runs with environment variables only, like a container', async () => {
    const data = join(directory(), 'data');
    const environment = {
      KAFKA_PROCESS_ROLES: 'broker,controller',
      KAFKA_NODE_ID: '3',
      KAFKA_LISTENERS: 'INTERNAL://127.0.0.1:0,HOST://127.0.0.1:0,CONTROLLER://127.0.0.1:0',
      KAFKA_ADVERTISED_LISTENERS: 'INTERNAL://kafka:29092,HOST://localhost:9092',
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'INTERNAL:PLAINTEXT,HOST:PLAINTEXT,CONTROLLER:PLAINTEXT',
      KAFKA_INTER_BROKER_LISTENER_NAME: 'INTERNAL',
      KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
      KAFKA_CONTROLLER_QUORUM_VOTERS: '3@localhost:9093',
      KAFKA_LOG_DIRS: data,
      KAFKA_HEAP_OPTS: '-Xmx1G',
      KAFKA_MILLRACE_LOG_LEVEL: 'silent',
    };
    expect(await runAndStop(['--format-if-new'], environment)).toEqual({ code: 0, out: [], err: [] });
    expect(readFileSync(join(data, 'meta.properties'), 'utf8')).toContain('node.id=3');
  });

  test('serves metrics by the file in KAFKA_OPTS, and does not start with a wrong one', async () => {
    const { path, data } = propertiesFile();
    const rules = join(dirname(path), 'rules.yaml');
    const environment = { KAFKA_OPTS: `-javaagent:/path/to/jmx_exporter.jar=127.0.0.1:0:${rules}` };
    writeFileSync(rules, 'rules: 5');
    expect(await runAndStop([path, '--format-if-new'], environment)).toEqual({
      code: 1,
      out: [],
      err: [`${rules}: rules: expected a list`],
    });
    expect(existsSync(data)).toBe(false);
    writeFileSync(rules, 'rules: []');
    expect(await runAndStop([path, '--format-if-new'], environment)).toEqual({ code: 0, out: [], err: [] });
  });

  test('reports every bad value with its line, and does not start', async () => {
    const { path, lines } = propertiesFile('num.partitions=none', 'log.retention.hours=x');
    const { code, err } = await runAndStop([path]);
    expect(code).toBe(1);
    expect(err).toEqual([
      `${path}:${lines - 1}: num.partitions=none: expected a whole number ≥ 1`,
      `${path}:${lines}: log.retention.hours=x: expected a whole number`,
    ]);
  });

  test.each([
    'ssl.provider=BCFIPS',
    'sasl.login.class=com.example.Login',
    'authorizer.class.name=com.example.Authorizer',
    'listener.security.protocol.map=PLAINTEXT:SASL_SSL,CONTROLLER:PLAINTEXT',
  ])('does not start without the protection of %s', async (line) => {
    const { path, data } = propertiesFile(line);
    const { code, err } = await runAndStop([path, '--format-if-new']);
    expect(code).toBe(1);
    expect(err.join('\n')).toContain('not supported yet');
    expect(existsSync(data)).toBe(false);
  });

  test('prefers overrides to the file', async () => {
    const { path } = propertiesFile('num.partitions=none');
    const other = join(directory(), 'other');
    expect((await runAndStop([path, '--format-if-new', '--override', 'num.partitions=2', '--override', `log.dirs=${other}`])).code).toBe(0);
    expect(existsSync(join(other, 'meta.properties'))).toBe(true);
  });

  test('refuses a directory of another node, and one that is in use', async () => {
    const { path, data } = propertiesFile();
    await runAndStop([path, '--format-if-new']);
    expect((await runAndStop([path, '--override', 'node.id=2'])).err).toEqual([
      `${data}/meta.properties: belongs to node 1, not to node 2`,
    ]);
    const first = run([path]);
    // The first node deletes this file after it has locked the directory.
    await expect.poll(() => existsSync(join(data, '.kafka_cleanshutdown'))).toBe(false);
    expect(await runAndStop([path])).toMatchObject({
      code: 1,
      err: [`${data}: another broker is using this directory (it holds the lock)`],
    });
    first.stop();
    expect(await first.code).toBe(0);
  });

  test.each([
    [[], 'Missing properties file. Run `millrace-broker --help`'],
    [['none.properties'], 'none.properties: no such file or directory'],
    [['--bogus'], "Unknown option '--bogus'. Set settings with --override key=value."],
    [['a', 'b'], 'Expected one properties file, got a and b'],
    [['a', '--override', 'x'], '--override x: expected key=value'],
    [['a', '--override'], "'--override <value>' argument missing"],
    [['a', '--format-if-new=false'], "'--format-if-new' does not take an argument"],
  ])('prints one line for %j and returns 1', async (args, message) => {
    const { code, err } = await runAndStop(args);
    expect(code).toBe(1);
    expect(err).toHaveLength(1);
    expect(err[0]).toContain(message);
  });

  test('prints help and version', async () => {
    const help = await runAndStop(['--help']);
    expect(help).toMatchObject({ code: 0, err: [] });
    expect(help.out.join('\n')).toContain('Usage: millrace-broker [server.properties] [--override key=value …]');
    expect((await runAndStop(['--version'])).out).toEqual([`4.4.0 (Millrace ${manifest.version})`]);
  });

  test('accepts --override=key=value', () => {
    expect(parseArguments(['a', '--override=x=y=z'])).toEqual({
      kind: 'run',
      arguments: { file: 'a', overrides: ['x=y=z'], formatIfNew: false },
    });
  });
});
