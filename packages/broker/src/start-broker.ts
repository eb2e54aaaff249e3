/** Starts a broker inside this process, for tests and tools. */
import {
  type BrokerConfig,
  brokerTable,
  type ConfigProblem,
  loadBrokerConfig,
  problemText,
  settingTexts,
  type SettingsInput,
} from '@millrace/config';
import type { ProviderSources } from '@millrace/config/config-providers';
import { checkOptionNames, dotted, type OptionNames } from '@millrace/config/options';
import { furtherProcessesProblem } from '@millrace/config/processes-folder';
import { type Files, type LogLevel, nodeFiles, nodePlatform, type Platform } from '@millrace/platform';
import { memoryFiles, type MemoryFiles } from '@millrace/platform/memory';
import { decodeText } from '@millrace/text/decode-text';
import { addressText } from '@millrace/text/address';
import { directoriesOf, format, unformattedDirectories } from './node/format.js';
import type { RecordValidator } from './record-validation/record-validator.js';
import { StartError } from './start-error.js';
import { type RunningNode, startNode } from './node/start-node.js';
import { logOptions } from './dynamic-config/node-settings.js';
import { testControls, type TestControls } from './testing/test-controls.js';

export interface StartBrokerOptions {
  /**
   * The data directory, which is created and formatted if it is new. Default: `log.dirs`, or else memory, where the data is lost at the
   * stop.
   */
  directory?: string;
  /** The address to listen on. Default: `'127.0.0.1'`. */
  host?: string;
  /** The port to listen on. Default: 0 (a free port). */
  port?: number;
  /** Broker settings, such as `{ 'num.partitions': 3 }`. They override the other options. Default: none. */
  properties?: SettingsInput;
  /** Settings as `key=value` strings, which override `properties`. Default: none. */
  overrides?: readonly string[];
  /** The lowest level that is logged. Default: `'warn'`. */
  logLevel?: LogLevel;
  /** Replaces the clock, timers, files and network. Default: the real ones. */
  platform?: Platform;
  /** Checks records against their schemas, for topics that require it. Default: none. */
  recordValidator?: RecordValidator;
  /** Cancels a start that waits for other nodes, with a `StartCancelledError`. Default: none. */
  signal?: AbortSignal;
}

const optionNames: OptionNames<StartBrokerOptions> = {
  directory: { typeOf: 'string' },
  host: { typeOf: 'string' },
  port: { typeOf: 'number' },
  properties: { typeOf: 'object' },
  overrides: { typeOf: 'object' },
  logLevel: { typeOf: 'string' },
  platform: { typeOf: 'object' },
  recordValidator: { typeOf: 'object' },
  signal: { typeOf: 'object' },
};

export interface RunningBroker extends TestControls, AsyncDisposable {
  readonly host: string;
  readonly port: number;
  /** `host:port`, for the clients' `bootstrap.servers`. */
  readonly bootstrapServers: string;
  readonly clusterId: string;
  readonly nodeId: number;
  /** The data directories; empty if the data is in memory. */
  readonly directories: readonly string[];
  readonly running: RunningNode;
  /** Stops the broker and leaves no open handle. A second call waits for the first. */
  stop(): Promise<void>;
}

const MEMORY_DIRECTORY = '/memory/data';

/**
 * Starts a combined broker and controller. Resolves when it is ready for clients.
 * @throws StartError that names the option, setting, port or directory at fault
 */
export async function startBroker(options: StartBrokerOptions = {}): Promise<RunningBroker> {
  checkOptions('startBroker', optionNames, options);
  const loaded = loadBrokerConfig({
    defaults: embeddedDefaults(options),
    properties: textsOf(options.properties ?? {}),
    overrides: options.overrides ?? [],
    providers: providerSources(options.platform?.files),
  });
  if (loaded.errors.length > 0) throw new StartError(problemsText(loaded.errors));
  const { config } = loaded;
  const isInMemory = config.logDirs.every((path) => path === MEMORY_DIRECTORY);
  const platform = options.platform ?? embeddedPlatform(config, isInMemory);
  for (const warning of loaded.warnings) platform.logger.warn(warning);
  const problem = furtherProcessesProblem(platform.files, directoriesOf(config));
  if (problem !== null) throw new StartError(problem);
  formatIfNew(platform, config);
  const running = await startNode(platform, config, {
    preloadHandlers: isInMemory ? false : 'soon',
    remoteFiles: options.platform?.files ?? nodeFiles(),
    ...(options.recordValidator !== undefined && { recordValidator: options.recordValidator }),
    ...(options.signal !== undefined && { signal: options.signal }),
  });
  const [listener] = running.listeners;
  if (listener === undefined) throw new StartError('advertised.listeners is empty');
  let isStopped = false;
  const controls = testControls(platform, () => (isStopped ? [] : [running]));
  running.node.interceptor = controls.faults;
  const stop = (): Promise<void> => {
    isStopped = true;
    return running.stop();
  };
  return {
    ...controls,
    host: listener.host,
    port: listener.port,
    bootstrapServers: addressText(listener),
    clusterId: running.clusterId,
    nodeId: running.nodeId,
    directories: isInMemory ? [] : config.logDirs,
    running,
    stop,
    [Symbol.asyncDispose]: stop,
  };
}

/** JavaScript callers have no types that would refuse a misspelt option, and it would be ignored. */
export function checkOptions<Options>(caller: string, known: OptionNames<Options>, options: unknown): void {
  const misplaced = Object.entries(options ?? {}).find(
    ([name, value]) => value !== undefined && !Object.hasOwn(known, name) && brokerTable.has(dotted(name)),
  )?.[0];
  if (misplaced !== undefined)
    throw new StartError(
      `${caller}: unknown option '${misplaced}'. It is a setting of Kafka: use properties: { '${dotted(misplaced)}': … }`,
    );
  try {
    checkOptionNames(caller, options, known, "{ properties: { 'num.partitions': 3 } }");
  } catch (error) {
    throw new StartError((error as Error).message);
  }
}

/** Only the data is in memory. The files that settings name, such as key stores and the keys that verify tokens, are on the disk. */
export function readSettingsFromDisk(files: MemoryFiles, dataDirectories: readonly string[]): MemoryFiles {
  const disk = nodeFiles();
  const readMemory = files.readAll.bind(files);
  const isInMemory = (path: string): boolean => files.exists(path) || dataDirectories.some((data) => path.startsWith(`${data}/`));
  files.readAll = (path) => (isInMemory(path) ? readMemory(path) : disk.readAll(path));
  return files;
}

/** `config.providers` read real files, also if the data is in memory. */
export function providerSources(files: Files = nodeFiles()): ProviderSources {
  return { readText: (path, kind) => decodeText(files.readAll(path), path, kind), environment: process.env };
}

/** The settings as text. @throws StartError */
export function textsOf(properties: SettingsInput): Record<string, string> {
  try {
    return settingTexts(properties);
  } catch (error) {
    throw new StartError((error as Error).message, { cause: error });
  }
}

/** Settings for a single node: replication factor 1 everywhere, and no delay before the first rebalance of a group. */
export function embeddedDefaults({
  directory,
  host = '127.0.0.1',
  port = 0,
  logLevel = 'warn',
}: StartBrokerOptions): Record<string, string> {
  return {
    'process.roles': 'broker,controller',
    'node.id': '1',
    listeners: `PLAINTEXT://${addressText({ host, port })},CONTROLLER://127.0.0.1:0`,
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.bootstrap.servers': '127.0.0.1:9093',
    'log.dirs': directory ?? MEMORY_DIRECTORY,
    'offsets.topic.replication.factor': '1',
    'transaction.state.log.replication.factor': '1',
    'transaction.state.log.min.isr': '1',
    'share.coordinator.state.topic.replication.factor': '1',
    'share.coordinator.state.topic.min.isr': '1',
    'group.initial.rebalance.delay.ms': '0',
    'millrace.log.level': logLevel,
  };
}

/** Formats the directories that are not formatted yet, for a cluster of this one node. */
export function formatIfNew(platform: Platform, config: BrokerConfig): void {
  const fresh = unformattedDirectories(platform, config);
  if (fresh.length === 0) return;
  const voters = config.voters.length > 0 || !config.isController ? 'none' : 'standalone';
  if (voters === 'standalone' && fresh.includes(config.metadataLogDir) && config.bootstrapServers.length > 1)
    throw new StartError(
      `controller.quorum.bootstrap.servers names several controllers, but formatting ${config.metadataLogDir} would make this node a cluster ` +
        "of its own. Set controller.quorum.voters, or format the directory with 'millrace storage format'.",
    );
  format(platform, config, { clusterId: platform.random.uuid(), initialVoters: voters, isAutomatic: true });
}

export function problemsText(problems: readonly ConfigProblem[]): string {
  return problems.map((problem) => problemText(problem)).join('\n');
}

function embeddedPlatform(config: BrokerConfig, isInMemory: boolean): Platform {
  const platform = nodePlatform({ log: logOptions(config) });
  return isInMemory ? { ...platform, files: readSettingsFromDisk(memoryFiles(), directoriesOf(config)) } : platform;
}
