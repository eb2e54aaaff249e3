/** Starts a whole cluster inside this process, in memory, for tests. */
import { loadBrokerConfig, type SettingsInput } from '@millrace/config';
import { type OptionNames } from '@millrace/config/options';
import { type LogLevel, nodeFiles, nodePlatform } from '@millrace/platform';
import { memoryFiles, type MemoryFiles } from '@millrace/platform/memory';
import { addressText } from '@millrace/text/address';
import type { RequestInterceptor } from './apis/handler.js';
import { type ClusterMember, memberProperties } from './cluster-layout.js';
import { format } from './node/format.js';
import { HeldPort, NodeProcess } from './node/node-process.js';
import { refuseEndpoint } from './node/node-listeners.js';
import { logOptions } from './dynamic-config/node-settings.js';
import { StartError } from './start-error.js';
import { type RunningNode, startNode } from './node/start-node.js';
import { checkOptions, problemsText, providerSources, readSettingsFromDisk, textsOf } from './start-broker.js';
import { testControls, type TestControls } from './testing/test-controls.js';

export interface StartClusterOptions {
  /** The number of brokers. Their IDs start at 1. Default: 3. */
  nodes?: number;
  /** The number of separate controllers. Their IDs follow those of the brokers. Default: 0 (each broker is also a controller). */
  controllers?: number;
  /** The racks over which the nodes are spread in turn. Default: none. */
  racks?: readonly string[];
  /** Settings of all nodes, such as `{ 'num.partitions': 3 }`. Default: none. */
  properties?: SettingsInput;
  /** Settings of single nodes by node ID, which override `properties`. Default: none. */
  nodeProperties?: Readonly<Record<number, SettingsInput>> | ReadonlyMap<number, SettingsInput>;
  /** The address to listen on. Default: `'127.0.0.1'`. */
  host?: string;
  /** The lowest level that is logged. Nodes warn when a test stops another. Default: `'error'`. */
  logLevel?: LogLevel;
}

const optionNames: OptionNames<StartClusterOptions> = {
  nodes: { typeOf: 'number' },
  controllers: { typeOf: 'number' },
  racks: { typeOf: 'object' },
  properties: { typeOf: 'object' },
  nodeProperties: { typeOf: 'object' },
  host: { typeOf: 'string' },
  logLevel: { typeOf: 'string' },
};

export interface ClusterNode extends AsyncDisposable {
  readonly id: number;
  readonly host: string;
  /** The port for clients, or that of the controller for a node that is only a controller. It stays the same after a restart. */
  readonly port: number;
  /** Null while the node is stopped. */
  readonly running: RunningNode | null;
  /** Starts the node again, with the data that it had. */
  start(): Promise<void>;
  /** Hands over its leaderships and stops. Does nothing if the node is stopped. */
  stop(): Promise<void>;
  /** Ends the node at once, as `kill -9` ends a process. The others notice it after broker.session.timeout.ms. */
  kill(): void;
}

export interface RunningCluster extends TestControls, AsyncDisposable {
  /** The addresses of all brokers, for the clients' `bootstrap.servers`. */
  readonly bootstrapServers: string;
  readonly clusterId: string;
  /** The brokers. */
  readonly nodes: readonly ClusterNode[];
  /** The separate controllers; empty without the option `controllers`. */
  readonly controllers: readonly ClusterNode[];
  /** Stops all nodes and leaves no open handle. */
  stop(): Promise<void>;
}

const DATA = '/memory/data';
const MAX_NODES = 100;

/**
 * Starts a cluster in memory. Resolves when all nodes are ready.
 * @throws StartError that names the option, setting or port at fault
 */
export async function startCluster(options: StartClusterOptions = {}): Promise<RunningCluster> {
  checkOptions('startCluster', optionNames, options);
  const { nodes: brokerCount = 3, controllers: controllerCount = 0, host = '127.0.0.1' } = options;
  checkCount('nodes', brokerCount, 1);
  checkCount('controllers', controllerCount, 0);
  checkDetails(options, brokerCount + controllerCount);
  const platform = nodePlatform({ log: { level: 'silent' } });
  const { network, random } = platform;
  const held: HeldPort[] = [];
  try {
    const members: ClusterMember[] = [];
    const take = async (): Promise<number> => {
      held.push(
        await HeldPort.take(network, host).catch((error: unknown) => refuseEndpoint({ listenerName: 'PLAINTEXT', host, port: 0 }, error)),
      );
      return held.at(-1)!.port;
    };
    for (let id = 1; id <= brokerCount + controllerCount; id++) {
      const isBroker = id <= brokerCount;
      const rack = isBroker ? options.racks?.[(id - 1) % options.racks.length] : undefined;
      const brokerPort = isBroker ? await take() : null;
      members.push({ id, host, rack, brokerPort, controllerPort: isBroker && controllerCount > 0 ? null : await take() });
    }
    const clusterId = random.uuid();
    const controls = testControls(platform, () => nodes.flatMap(({ running }) => running ?? []));
    const nodes: MemoryNode[] = members.map((member) => new MemoryNode(member, members, clusterId, options, held, controls.faults));
    await startAll(nodes);
    const brokers = nodes.slice(0, brokerCount);
    return {
      ...controls,
      bootstrapServers: brokers.map((node) => addressText(node)).join(','),
      clusterId,
      nodes: brokers,
      controllers: nodes.slice(brokerCount),
      stop: () => stopAll(nodes),
      [Symbol.asyncDispose]: () => stopAll(nodes),
    };
  } catch (error) {
    await Promise.all(held.map((port) => port.release()));
    throw error;
  }
}

/** If one node cannot start, the others are stopped, and its error is thrown. */
async function startAll(nodes: readonly MemoryNode[]): Promise<void> {
  try {
    await Promise.all(nodes.map((node) => node.start()));
  } catch (error) {
    for (const node of nodes) node.kill();
    throw error;
  }
}

/** No node hands over its leaderships: the last ones would wait for a controller that has stopped already. */
async function stopAll(nodes: readonly MemoryNode[]): Promise<void> {
  await Promise.all(nodes.map((node) => node.stop({ handsOver: false })));
}

function checkCount(name: string, value: number, min: number): void {
  if (!Number.isInteger(value) || value < min || value > MAX_NODES)
    throw new StartError(`startCluster: option '${name}' is ${value}, expected a whole number from ${min} to ${MAX_NODES}`);
}

function propertiesByNode({ nodeProperties = {} }: StartClusterOptions): Readonly<Record<number, SettingsInput>> {
  return Symbol.iterator in nodeProperties ? Object.fromEntries(nodeProperties) : nodeProperties;
}

function checkDetails(options: StartClusterOptions, nodeCount: number): void {
  const { racks, properties } = options;
  const nodeProperties = propertiesByNode(options);
  if (racks?.length === 0) throw new StartError("startCluster: option 'racks' is empty, expected at least one name");
  for (const id of Object.keys(nodeProperties)) {
    if (!(Number(id) >= 1 && Number(id) <= nodeCount))
      throw new StartError(`startCluster: option 'nodeProperties' has settings for node ${id}, but the nodes are 1 to ${nodeCount}`);
  }
  for (const settings of [properties, ...Object.values(nodeProperties)]) {
    const name = ['log.dirs', 'log.dir', 'metadata.log.dir'].find((candidate) => candidate in textsOf(settings ?? {}));
    if (name !== undefined)
      throw new StartError(
        `${name}: startCluster keeps its data in memory. Use \`millrace start --nodes\` for a cluster with directories.`,
      );
  }
}

class MemoryNode implements ClusterNode {
  readonly id: number;
  readonly host: string;
  readonly port: number;
  readonly #properties: Readonly<Record<string, string>>;
  readonly #clusterId: string;
  readonly #interceptor: RequestInterceptor;
  #held: readonly HeldPort[];
  #files: MemoryFiles = readSettingsFromDisk(memoryFiles(), [DATA]);
  #process: NodeProcess | null = null;
  #running: RunningNode | null = null;
  #starting: Promise<void> | null = null;

  constructor(
    member: ClusterMember,
    members: readonly ClusterMember[],
    clusterId: string,
    options: StartClusterOptions,
    held: readonly HeldPort[],
    interceptor: RequestInterceptor,
  ) {
    this.id = member.id;
    this.host = member.host;
    this.port = member.brokerPort ?? member.controllerPort!;
    this.#clusterId = clusterId;
    this.#held = held;
    this.#interceptor = interceptor;
    this.#properties = {
      ...memberProperties(member, members),
      // All voters start at once and in one process, so the first election needs no patience.
      'controller.quorum.election.timeout.ms': '40',
      'millrace.log.level': options.logLevel ?? 'error',
      ...textsOf(options.properties ?? {}),
      ...textsOf(propertiesByNode(options)[member.id] ?? {}),
      'log.dirs': DATA,
    };
  }

  get running(): RunningNode | null {
    return this.#running;
  }

  start(): Promise<void> {
    return (this.#starting ??= this.#start().catch((error: unknown) => {
      this.#starting = null;
      throw error;
    }));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
  }

  async stop({ handsOver = true } = {}): Promise<void> {
    await this.#starting?.catch(() => {});
    await (handsOver ? this.#running?.stop() : this.#running?.abandon());
    this.#left();
  }

  kill(): void {
    if (this.#process === null) return;
    this.#files = readSettingsFromDisk(this.#process.kill(), [DATA]);
    this.#running?.abandon().catch(() => {});
    this.#left();
  }

  async #start(): Promise<void> {
    const { config, errors } = loadBrokerConfig({ properties: this.#properties, providers: providerSources() });
    if (errors.length > 0) throw new StartError(problemsText(errors));
    const process = new NodeProcess(nodePlatform({ log: logOptions(config) }), this.#files, this.#held);
    this.#held = [];
    this.#process = process;
    format(process.platform, config, { clusterId: this.#clusterId, initialVoters: 'none' });
    const running = await startNode(process.platform, config, { remoteFiles: nodeFiles() });
    running.node.interceptor = this.#interceptor;
    // It was killed while it started.
    if (this.#process !== process) await running.abandon();
    else this.#running = running;
  }

  #left(): void {
    this.#process = null;
    this.#running = null;
    this.#starting = null;
  }
}
