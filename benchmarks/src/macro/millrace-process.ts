/** Runs a broker as a process. For Millrace it is the built program if there is one, otherwise the sources. */
import { spawn, type ChildProcess } from 'node:child_process';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import net from 'node:net';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Address } from '../arguments.js';
import { beforeExitBySignal, interruption } from '../interruption.js';
import { respondsToApiVersions } from './broker-calls.js';
import { WITH_SYNCS, WITHOUT_SYNCS } from './syncs.js';

const START_LIMIT_MS = 300_000;
const STOP_LIMIT_MS = 30_000;
const POLL_MS = 3;
const KEPT_OUTPUT = 2000;
export const HOST = '127.0.0.1';

const built = fileURLToPath(new URL('../../../apps/millrace-broker/dist/millrace-broker.js', import.meta.url));
const certificate = fileURLToPath(new URL('../../../packages/key-stores/test/stores/server.pem', import.meta.url));
const sources = fileURLToPath(new URL('../../../apps/millrace-broker/src/main.ts', import.meta.url));

/** How to start the broker. */
export interface BrokerCommand {
  /** `built` or `sources`. */
  from: string;
  nodeArguments: readonly string[];
}

export function brokerCommand(preferSources: boolean): BrokerCommand {
  if (existsSync(built) && !preferSources) return { from: 'built', nodeArguments: [built] };
  return { from: 'sources', nodeArguments: ['--conditions=@millrace/source', '--import', 'tsx', sources] };
}

export interface RunningBroker {
  address: Address;
  /** The port of the listener with TLS, if it has one. */
  tlsPort?: number;
  pid: number;
  /** Time from the start of the process to its first response. */
  startMs: number;
  stop(): Promise<void>;
  /** Sends SIGKILL. */
  kill(): Promise<void>;
}

/** Starts the broker on this directory, which is formatted if it is new, and waits until it responds to ApiVersions. */
export function startMillrace(
  command: BrokerCommand,
  directory: string,
  settings: readonly string[] = [],
  { hasTls = false }: { hasTls?: boolean } = {},
): Promise<RunningBroker> {
  const start = (file: string, port: number): Promise<RunningBroker> =>
    startBroker(process.execPath, [...command.nodeArguments, '--format-if-new', file], { host: HOST, port });
  return startSingleNode(start, directory, settings, hasTls);
}

/**
 * Writes the server.properties of a node on free ports, and passes its path and the port for clients to `start`. Unless the settings have
 * `WITH_SYNCS`, Millrace runs without syncs as Apache Kafka does, so that the disk does not hide the differences between clients.
 */
export async function startSingleNode(
  start: (file: string, port: number) => Promise<RunningBroker>,
  directory: string,
  settings: readonly string[],
  hasTls: boolean,
): Promise<RunningBroker> {
  const [port, controllerPort, tlsPort] = await freePorts(3);
  mkdirSync(directory, { recursive: true });
  const file = join(directory, 'server.properties');
  const syncs = settings.includes(WITH_SYNCS) ? [] : [WITHOUT_SYNCS];
  writeFileSync(
    file,
    [...properties(port!, controllerPort!, hasTls ? tlsPort! : null, join(directory, 'data')), ...settings, ...syncs, ''].join('\n'),
  );
  const broker = await start(file, port!);
  return { ...broker, ...(hasTls && { tlsPort: tlsPort! }) };
}

/** Starts a program that is a broker at this address, and waits until it responds to ApiVersions. */
export async function startBroker(
  program: string,
  programArguments: readonly string[],
  address: Address,
  environment: Readonly<Record<string, string>> = {},
): Promise<RunningBroker> {
  const startedAt = performance.now();
  const child = spawn(program, programArguments, { stdio: ['ignore', 'pipe', 'pipe'], env: { ...process.env, ...environment } });
  // Synchronous work delays the handler of a signal, and a process that starts meanwhile does not get that signal.
  beforeExitBySignal(() => child.kill('SIGKILL'));
  let output = '';
  const keep = (text: Buffer): void => {
    output = (output + text.toString()).slice(-KEPT_OUTPUT);
  };
  child.stdout.on('data', keep);
  child.stderr.on('data', keep);
  try {
    await untilAnswering(child, address, () => output);
  } catch (error) {
    child.kill('SIGKILL');
    throw error;
  }
  const startMs = performance.now() - startedAt;
  const whenEnded = (code: number | null, signal: string | null): void => {
    if (!interruption.aborted) process.stderr.write(`the broker exited unexpectedly (${signal ?? code}): ${output.trim()}\n`);
  };
  child.once('exit', whenEnded);
  const end = (signal: 'SIGTERM' | 'SIGKILL'): Promise<void> => {
    child.off('exit', whenEnded);
    return stopProcess(child, signal);
  };
  return { address, pid: child.pid ?? 0, startMs, stop: () => end('SIGTERM'), kill: () => end('SIGKILL') };
}

function properties(port: number, controllerPort: number, tlsPort: number | null, logDirectory: string): string[] {
  const tls = tlsPort === null ? '' : `,SSL://${HOST}:${tlsPort}`;
  return [
    'process.roles=broker,controller',
    'node.id=1',
    `listeners=PLAINTEXT://${HOST}:${port}${tls},CONTROLLER://${HOST}:${controllerPort}`,
    `advertised.listeners=PLAINTEXT://${HOST}:${port}${tls}`,
    ...(tlsPort === null
      ? []
      : [
          'listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SSL:SSL,CONTROLLER:PLAINTEXT',
          'ssl.keystore.type=PEM',
          `ssl.keystore.location=${propertyPath(certificate)}`,
        ]),
    'controller.listener.names=CONTROLLER',
    `controller.quorum.bootstrap.servers=${HOST}:${controllerPort}`,
    `log.dirs=${propertyPath(logDirectory)}`,
    'offsets.topic.replication.factor=1',
  ];
}

/** A backslash begins an escape in a properties file. */
export function propertyPath(path: string): string {
  return path.replaceAll('\\', '\\\\');
}

async function untilAnswering(child: ChildProcess, address: Address, output: () => string): Promise<void> {
  const deadline = performance.now() + START_LIMIT_MS;
  while (performance.now() < deadline) {
    interruption.throwIfAborted();
    if (child.exitCode !== null || child.signalCode !== null) throw new Error(`the broker did not start: ${output().trim()}`);
    if (await respondsToApiVersions(address)) return;
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
  throw new Error(`the broker did not respond within ${START_LIMIT_MS} ms: ${output().trim()}`);
}

/** Returns free ports. All stay open until all are known, so that they differ. */
export async function freePorts(count: number): Promise<number[]> {
  const servers = Array.from({ length: count }, () => net.createServer());
  const ports = await Promise.all(servers.map(listenAnywhere));
  await Promise.all(servers.map((server) => new Promise((resolve) => server.close(resolve))));
  return ports;
}

function listenAnywhere(server: net.Server): Promise<number> {
  return new Promise((resolve, reject) => {
    server.once('error', reject);
    server.listen(0, HOST, () => resolve((server.address() as net.AddressInfo).port));
  });
}

/** Sends the signal, and SIGKILL if that does not help. */
export function stopProcess(child: ChildProcess, signal: 'SIGTERM' | 'SIGKILL' = 'SIGTERM'): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return Promise.resolve();
  return new Promise((resolve) => {
    const late = setTimeout(() => child.kill('SIGKILL'), STOP_LIMIT_MS);
    child.once('exit', () => {
      clearTimeout(late);
      resolve();
    });
    child.kill(signal);
  });
}
