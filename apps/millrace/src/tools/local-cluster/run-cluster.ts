/** `millrace start --nodes 3`: a cluster on this machine with a process for each node, until Ctrl-C. */
import type { ClusterMember } from '@millrace/broker/internal';
import { NetworkError, nodePlatform, type Platform } from '@millrace/platform';
import { addressText } from '@millrace/text/address';
import { keyValues } from '../../cli/command.js';
import type { ToolIo } from '../../cli/io.js';
import { ToolError } from '../../cli/tool.js';
import { refuseShadowedPort } from '../shadowed-port.js';
import { clusterDirectory } from './cluster-directory.js';
import { NodeProcess } from './node-process.js';

export interface ClusterFlags {
  readonly nodes: number;
  readonly directory: string;
  readonly host: string;
  readonly port: number;
  readonly logLevel: string;
  readonly override?: readonly string[];
  readonly metricsPort?: number;
}

export interface LocalCluster {
  readonly bootstrapServers: string;
  readonly directories: readonly string[];
  stop(): Promise<void>;
}

/** From the port of a broker to that of its controller. */
const CONTROLLER_PORT_OFFSET = 10_000;
const MAX_NODES = 9;
const MAX_PORT = 65_535;
/** Settings that differ between the nodes. */
const ownSettings: ReadonlySet<string> = new Set([
  'node.id',
  'broker.id',
  'process.roles',
  'listeners',
  'advertised.listeners',
  'controller.listener.names',
  'controller.quorum.voters',
  'controller.quorum.bootstrap.servers',
  'log.dir',
  'log.dirs',
  'metadata.log.dir',
  'metrics.port',
]);

/**
 * Resolves when all nodes serve clients, or with null if `interrupted` resolves first. All nodes have stopped then.
 * @throws ToolError that names the flag, port, directory or node at fault
 */
export async function startLocalCluster(flags: ClusterFlags, io: ToolIo, interrupted: Promise<void>): Promise<LocalCluster | null> {
  const { nodes, host } = flags;
  if (nodes < 1 || nodes > MAX_NODES) throw new ToolError(`--nodes ${nodes}: expected a whole number from 1 to ${MAX_NODES}`);
  const own = Object.keys(keyValues(flags.override ? [...flags.override] : [])).find((name) => ownSettings.has(name));
  if (own !== undefined) throw new ToolError(`--override ${own}=…: each node of a cluster has its own ${own}. Leave it out with --nodes.`);
  const lastPort = flags.port + nodes - 1;
  if (flags.port !== 0 && lastPort > MAX_PORT)
    throw new ToolError(`--port ${flags.port}: ${nodes} nodes need the ports up to ${lastPort}. Expected at most ${MAX_PORT - nodes + 1}`);
  const platform = nodePlatform({ log: { level: 'silent' } });
  const { paths, clusterId } = clusterDirectory(platform.files, flags.directory, nodes);
  const members: ClusterMember[] = [];
  for (let index = 0; index < nodes; index++) {
    const brokerPort = flags.port === 0 ? 0 : flags.port + index;
    const controllerPort =
      brokerPort === 0 ? 0 : brokerPort + (brokerPort + CONTROLLER_PORT_OFFSET <= MAX_PORT ? 1 : -1) * CONTROLLER_PORT_OFFSET;
    const id = index + 1;
    members.push({ id, host, brokerPort, controllerPort });
  }
  const withPorts = await freePorts(platform, members);
  const settings = await settingsOf(platform, withPorts, paths, clusterId, flags.override ?? [], io);
  const processes = withPorts.map(
    ({ id }, index) =>
      new NodeProcess({
        id,
        args: [...nodeArguments(flags, paths[index]!, settings[index]!.properties), ...metricsArguments(flags, index)],
        timers: platform.timers,
        now: () => platform.clock.monotonic(),
        report: (line) => io.err(line),
        restoreDirectory: settings[index]!.format,
      }),
  );
  const stop = async (): Promise<void> => {
    await Promise.all(processes.map((one) => one.stop()));
  };
  try {
    const started = Promise.all(processes.map((one) => one.start())).then(() => true);
    if (!(await Promise.race([started, interrupted.then(() => false)]))) {
      await stop();
      return null;
    }
  } catch (error) {
    await stop();
    throw new ToolError((error as Error).message);
  }
  return {
    bootstrapServers: withPorts.map(({ brokerPort }) => addressText({ host, port: brokerPort! })).join(','),
    directories: paths,
    stop,
  };
}

function nodeArguments({ logLevel, override = [] }: ClusterFlags, path: string, settings: Readonly<Record<string, string>>): string[] {
  const own = Object.entries(settings).map(([name, value]) => `--override=${name}=${value}`);
  return [
    'start',
    '--no-schema-registry',
    `--log-level=${logLevel}`,
    `--directory=${path}`,
    ...own,
    ...override.map((setting) => `--override=${setting}`),
  ];
}

function metricsArguments({ host, metricsPort }: ClusterFlags, index: number): string[] {
  return metricsPort === undefined ? [] : [`--host=${host}`, `--metrics-port=${metricsPort === 0 ? 0 : metricsPort + index}`];
}

/** The settings of each node, and what formats its directory. Formats those of a new cluster. @throws ToolError for a wrong override, before anything is formatted */
async function settingsOf(
  platform: Platform,
  members: readonly ClusterMember[],
  paths: readonly string[],
  clusterId: string | null,
  overrides: readonly string[],
  io: ToolIo,
) {
  const { format } = await import('@millrace/broker');
  const { memberProperties } = await import('@millrace/broker/internal');
  const { loadBrokerConfig, problemText } = await import('@millrace/config');
  const nodes = members.map((member, index) => {
    const properties = { ...memberProperties(member, members), 'controller.quorum.bootstrap.servers': '' };
    const { config, errors } = loadBrokerConfig({ properties: { ...properties, 'log.dirs': paths[index]! }, overrides, providers: io });
    if (errors.length > 0) throw new ToolError(errors.map((problem) => problemText(problem)).join('\n'));
    return { properties, config };
  });
  const id = clusterId ?? platform.random.uuid();
  const formatted = nodes.map(({ properties, config }) => ({
    properties,
    format: () => format(platform, config, { clusterId: id, initialVoters: 'none' }).length > 0,
  }));
  // The first node comes last, so that the next start notices if this one is killed here.
  if (clusterId === null) for (const node of formatted.toReversed()) node.format();
  return formatted;
}

/** Checks that all ports are free, and replaces ports of 0. All are taken at once, so that none is given out twice. */
async function freePorts({ network }: Platform, members: readonly ClusterMember[]): Promise<ClusterMember[]> {
  const taken: { port: number; close(): Promise<void> }[] = [];
  const take = async (id: number, host: string, port: number): Promise<number> => {
    const listener = await refuseShadowedPort({ host, port }, network)
      .then(() => network.listen({ host, port }, (connection) => connection.destroy()))
      .catch((error: unknown) => {
        if (!(error instanceof NetworkError)) throw error;
        const reason = error.code === 'EADDRINUSE' ? 'the port is in use' : error.message;
        const remedy = ['EADDRINUSE', 'EACCES'].includes(error.code) ? 'other ports with --port' : 'another address with --host';
        throw new ToolError(`Node ${id} cannot listen on ${addressText({ host, port })}: ${reason}. Choose ${remedy}.`);
      });
    taken.push(listener);
    return listener.port;
  };
  try {
    const found: ClusterMember[] = [];
    for (const member of members) {
      const brokerPort = await take(member.id, member.host, member.brokerPort!);
      found.push({ ...member, brokerPort, controllerPort: await take(member.id, member.host, member.controllerPort!) });
    }
    return found;
  } finally {
    await Promise.all(taken.map((listener) => listener.close()));
  }
}
