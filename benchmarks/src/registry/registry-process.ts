/** Runs a registry as a process: the built program if there is one, otherwise the sources. */
import { spawn, type ChildProcess } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import http from 'node:http';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { addressText } from '@millrace/text/address';
import type { Address } from '../arguments.js';
import { freePorts, stopProcess, type BrokerCommand } from '../macro/millrace-process.js';

const START_LIMIT_MS = 60_000;
const POLL_MS = 3;
const HOST = '127.0.0.1';
const KEPT_OUTPUT = 2000;

const built = fileURLToPath(new URL('../../../apps/millrace-schema-registry/dist/millrace-schema-registry.js', import.meta.url));
const sources = fileURLToPath(new URL('../../../apps/millrace-schema-registry/src/main.ts', import.meta.url));

export function registryCommand(preferSources: boolean): BrokerCommand {
  if (existsSync(built) && !preferSources) return { from: 'built', nodeArguments: [built] };
  return { from: 'sources', nodeArguments: ['--conditions=@millrace/source', '--import', 'tsx', sources] };
}

export interface RunningRegistry {
  readonly url: string;
  readonly port: number;
  readonly pid: number;
  /** Time from the start of the process until it responds, after it has read its log. */
  readonly responseMs: number;
  /** Time until it also knows a leader, so that it accepts writes. */
  readonly readyMs: number;
  stop(): Promise<void>;
}

/** Starts the registry on a broker and waits until it is ready. */
export async function startRegistry({ nodeArguments }: BrokerCommand, broker: Address, directory: string): Promise<RunningRegistry> {
  const port = (await freePorts(1))[0]!;
  const file = join(directory, 'schema-registry.properties');
  writeFileSync(
    file,
    [
      `listeners=http://${HOST}:${port}`,
      `kafkastore.bootstrap.servers=PLAINTEXT://${addressText(broker)}`,
      'kafkastore.topic.replication.factor=1',
      '',
    ].join('\n'),
  );
  const startedAt = performance.now();
  const child = spawn(process.execPath, [...nodeArguments, file], { stdio: ['ignore', 'pipe', 'pipe'] });
  let output = '';
  const keep = (text: Buffer): void => {
    output = (output + text.toString()).slice(-KEPT_OUTPUT);
  };
  child.stdout.on('data', keep);
  child.stderr.on('data', keep);
  const url = `http://${HOST}:${port}`;
  try {
    await until(
      child,
      async () => (await statusOf(`${url}/ready`)) !== null,
      () => output,
    );
    const responseMs = performance.now() - startedAt;
    await until(
      child,
      async () => (await statusOf(`${url}/ready`)) === 200,
      () => output,
    );
    return { url, port, pid: child.pid ?? 0, responseMs, readyMs: performance.now() - startedAt, stop: () => stopProcess(child) };
  } catch (error) {
    child.kill('SIGKILL');
    throw error;
  }
}

/** Reads a value from the registry's /metrics by name. */
export async function metric({ url }: RunningRegistry, name: string): Promise<number> {
  const text = await (await fetch(`${url}/metrics`)).text();
  const value = new RegExp(`^${name} (.*)$`, 'm').exec(text)?.[1];
  if (value === undefined) throw new Error(`the registry has no metric ${name}`);
  return Number(value);
}

async function until(child: ChildProcess, isTrue: () => Promise<boolean>, output: () => string): Promise<void> {
  const deadline = performance.now() + START_LIMIT_MS;
  while (performance.now() < deadline) {
    if (child.exitCode !== null || child.signalCode !== null) throw new Error(`the registry did not start: ${output().trim()}`);
    if (await isTrue()) return;
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
  throw new Error(`the registry was not ready within ${START_LIMIT_MS} ms: ${output().trim()}`);
}

/** Null if nothing responds. */
function statusOf(url: string): Promise<number | null> {
  return new Promise((resolve) => {
    const request = http.get(url, { agent: false }, (response) => {
      response.resume();
      resolve(response.statusCode ?? 0);
    });
    request.on('error', () => resolve(null));
  });
}
