/** Runs clusters of three nodes, each a broker and a controller, of Millrace or of Apache Kafka. Both get the same settings. */
import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { Admin } from '@millrace/admin';
import { addressText } from '@millrace/text/address';
import { interruption } from '../interruption.js';
import { type BrokerCommand, freePorts, HOST, propertyPath, type RunningBroker, startBroker } from '../macro/millrace-process.js';
import { processorMs } from '../macro/resident-memory.js';
import { WITHOUT_SYNCS } from '../macro/syncs.js';
import { until } from './cluster-topic.js';

export const NODES = 3;
const CLUSTER_ID = 'MkU3OEVBNTcwNTJENDM2Qg';
const CALL_LIMIT_MS = 300_000;
const java = promisify(execFile);

/** How to start one node from its server.properties. */
export interface ClusterProgram {
  readonly name: string;
  start(file: string, port: number): Promise<RunningBroker>;
}

export interface RunningCluster {
  readonly name: string;
  /** By node ID, from 1. */
  node(id: number): RunningBroker;
  readonly admin: Admin;
  /** Returns a client that never connects to this node. */
  adminWithout(id: number): Admin;
  /** Adds the processor time of all nodes during the work. It depends less on what else the machine does. */
  measured(work: () => Promise<Record<string, number>>): Promise<Record<string, number>>;
  /** Kills all nodes and deletes their files. */
  stop(): Promise<void>;
}

export function millraceProgram({ nodeArguments }: BrokerCommand): ClusterProgram {
  return {
    name: 'Millrace',
    start: (file, port) => startBroker(process.execPath, [...nodeArguments, '--format-if-new', file], { host: HOST, port }, { CLUSTER_ID }),
  };
}

export function apacheJars(): string {
  return process.env['MILLRACE_KAFKA_JARS'] ?? fileURLToPath(new URL('../../../tests/.cache/kafka', import.meta.url));
}

/** Null without the jars of Apache Kafka in MILLRACE_KAFKA_JARS or `tests/.cache/kafka`. */
export function apacheProgram(heap: string, formatArguments: readonly string[] = []): ClusterProgram | null {
  const jars = apacheJars();
  const names = existsSync(jars) ? readdirSync(jars) : [];
  const version = names.map((name) => /^kafka_2\.13-(.*)\.jar$/.exec(name)?.[1]).find((found) => found !== undefined);
  if (version === undefined) return null;
  const common = [`-Xmx${heap}`, '-cp', join(jars, '*')];
  return {
    name: `Apache Kafka ${version}`,
    async start(file, port) {
      await java('java', [...common, 'kafka.tools.StorageTool', 'format', '-t', CLUSTER_ID, '-c', file, ...formatArguments]);
      return startBroker('java', [...common, 'kafka.Kafka', file], { host: HOST, port });
    },
  };
}

/** Starts a new cluster in this directory. */
export async function startCluster(program: ClusterProgram, directory: string, settings: readonly string[] = []): Promise<RunningCluster> {
  const ports = await freePorts(2 * NODES);
  const voters = Array.from({ length: NODES }, (_, index) => `${index + 1}@${HOST}:${ports[NODES + index]}`).join(',');
  rmSync(directory, { recursive: true, force: true });
  const starting = Array.from({ length: NODES }, (_, index) => {
    const path = join(directory, `node-${index + 1}`);
    mkdirSync(path, { recursive: true });
    const file = join(path, 'server.properties');
    writeFileSync(file, properties(index + 1, ports[index]!, ports[NODES + index]!, voters, join(path, 'data')) + settings.join('\n'));
    return program.start(file, ports[index]!);
  });
  const started = await Promise.allSettled(starting);
  const nodes = started.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
  const admins: Admin[] = [];
  const connect = (without: number): Admin => {
    const bootstrapServers = nodes.filter((_, index) => index + 1 !== without).map(({ address }) => addressText(address));
    const limits = { defaultApiTimeoutMs: CALL_LIMIT_MS, requestTimeoutMs: CALL_LIMIT_MS, logLevel: 'error' } as const;
    const admin = new Admin({ bootstrapServers, ...limits, retryBackoffMs: 20, retryBackoffMaxMs: 50 });
    admins.push(admin);
    return admin;
  };
  const stop = async (): Promise<void> => {
    await Promise.all(admins.map((admin) => admin.close()));
    // The last nodes could not shut down cleanly: the quorum ends with the first ones.
    await Promise.all(nodes.map((node) => node.kill()));
    rmSync(directory, { recursive: true, force: true });
  };
  const failed = started.find((result) => result.status === 'rejected');
  if (failed !== undefined) {
    await stop();
    throw failed.reason;
  }
  const measured = async (work: () => Promise<Record<string, number>>): Promise<Record<string, number>> => {
    const before = nodes.map(({ pid }) => processorMs(pid));
    const values = await work();
    const processor = nodes.reduce((total, { pid }, index) => total + (processorMs(pid) ?? NaN) - (before[index] ?? NaN), 0);
    return Number.isNaN(processor) ? values : { ...values, processor };
  };
  return {
    name: program.name,
    measured,
    node: (id) => nodes[id - 1]!,
    admin: connect(0),
    adminWithout: connect,
    stop,
  };
}

export function untilRegistered({ admin }: RunningCluster, brokers: number): Promise<void> {
  return until(
    `${brokers} brokers have registered`,
    async () => (await admin.describeCluster({ signal: interruption })).brokers.length === brokers,
  );
}

function properties(id: number, port: number, controllerPort: number, voters: string, directory: string): string {
  return [
    'process.roles=broker,controller',
    `node.id=${id}`,
    `listeners=PLAINTEXT://${HOST}:${port},CONTROLLER://${HOST}:${controllerPort}`,
    `advertised.listeners=PLAINTEXT://${HOST}:${port}`,
    'controller.listener.names=CONTROLLER',
    `controller.quorum.voters=${voters}`,
    `log.dirs=${propertyPath(directory)}`,
    // Three replicas need no syncs. This covers the topics with one replica, and a follower that falls behind on a busy machine.
    WITHOUT_SYNCS,
    '',
  ].join('\n');
}
