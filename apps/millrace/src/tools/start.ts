/** `millrace start`: runs a broker, a controller and a schema registry on this machine until Ctrl-C. */
import type { RecordValidator, RunningBroker } from '@millrace/broker';
import type { MetricsServer } from '@millrace/metrics';
import type { LogLevel } from '@millrace/platform';
import type { RunningRegistry } from '@millrace/schema-registry';
import { addressText } from '@millrace/text/address';
import { Command, Option } from 'commander';
import { keyValues, parseFlags, repeated, toolCommand, wholeNumber } from '../cli/command.js';
import { LOCAL_NODE, NODE_SERVES, type ToolIo } from '../cli/io.js';
import { refuseShadowedPort } from './shadowed-port.js';
import { commandFor, registerCommands, startWith } from './start-commands.js';
import { overridesOfEnvironment } from './start-variables.js';
import { type Tool, ToolError } from '../cli/tool.js';
import { startConsoleOf, streamsOption } from './web-console.js';

interface StartFlags {
  nodes?: number;
  directory: string;
  memory?: true;
  host: string;
  port: number;
  logLevel: LogLevel;
  override?: string[];
  /** False with `--no-schema-registry`. */
  schemaRegistry: boolean;
  schemaRegistryPort: number;
  consolePort?: number;
  connect?: string;
  streams?: string[];
  metricsPort?: number;
  apply?: string;
}

const levels: readonly LogLevel[] = ['debug', 'info', 'warn', 'error', 'silent'];

export const startTool: Tool = {
  async run(args, io) {
    const flags = parseFlags<StartFlags>(startCommand(io), args);
    flags.override = [...(await overridesOfEnvironment(io)), ...(flags.override ?? [])];
    // A mistake in the file should not cost a start.
    if (flags.apply !== undefined) await (await import('./apply/cluster-file.js')).readClusterFile(flags.apply, io);
    if (flags.nodes !== undefined) return runCluster({ ...flags, nodes: flags.nodes }, io);
    if (keyValues(flags.override)['listeners'] === undefined)
      await refuseShadowedPort({ host: flags.host, port: flags.port }).catch((error: unknown) => {
        throw withFlagAdvice(error, flags.port);
      });
    const externalRegistry = keyValues(flags.override)['confluent.schema.registry.url'];
    const validation = flags.schemaRegistry || externalRegistry !== undefined ? new LateValidation() : undefined;
    if (externalRegistry !== undefined) await validation?.use(externalRegistry, keyValues(flags.override));
    // Before the start, so that a signal during the start stops the broker cleanly too.
    const interrupted = new Promise<void>((resolve) => {
      io.onInterrupt(() => resolve());
    });
    const { startBroker, StartCancelledError } = await import('@millrace/broker');
    const stopping = new AbortController();
    void interrupted.then(() => stopping.abort());
    const broker = await startBroker({
      ...(flags.memory ? {} : { directory: flags.directory }),
      host: flags.host,
      port: flags.port,
      logLevel: flags.logLevel,
      overrides: flags.override ?? [],
      ...(validation !== undefined && { recordValidator: validation }),
      signal: stopping.signal,
    }).catch((error: unknown) => {
      if (error instanceof StartCancelledError) return null;
      throw withFlagAdvice(error, flags.port);
    });
    if (broker === null) return 0;
    try {
      return await serveUntilStopped(broker, interrupted, flags, io, externalRegistry === undefined ? validation : undefined);
    } finally {
      // A running broker would keep the process alive after an error.
      await broker.stop();
    }
  },
  commands: (io) => ({ '': startCommand(io) }),
};

/** The broker's own error cannot name the flag, because other programs start brokers too. */
function withFlagAdvice(error: unknown, port: number): unknown {
  if (!(error instanceof Error)) return error;
  if (error.message.endsWith('(it holds the lock)'))
    return new ToolError(
      `${error.message}. Stop it, or choose another directory and port, such as: ${startWith('--directory data-2 --port 9192')}`,
    );
  if (!error.message.endsWith(`:${port}: address already in use (EADDRINUSE)`)) return error;
  return new ToolError(`${error.message}. Choose another port with --port, such as: ${startWith('--port 9192')}`);
}

/** Runs a process for each node, and the schema registry in this one. */
async function runCluster(flags: StartFlags & { nodes: number }, io: ToolIo): Promise<number> {
  if (flags.memory === true) throw new ToolError('--memory: a cluster keeps its data in directories. Use `startCluster` in a test.');
  const interrupted = new Promise<void>((resolve) => {
    io.onInterrupt(() => resolve());
  });
  const { startLocalCluster } = await import('./local-cluster/run-cluster.js');
  const registryUrl = flags.schemaRegistry && flags.schemaRegistryPort > 0 ? registryAddress(flags) : null;
  const hasOwnUrl = keyValues(flags.override)['confluent.schema.registry.url'] !== undefined;
  const validation = registryUrl === null || hasOwnUrl ? [] : [`confluent.schema.registry.url=${registryUrl}`];
  const cluster = await startLocalCluster({ ...flags, override: [...validation, ...(flags.override ?? [])] }, io, interrupted);
  if (cluster === null) return 0;
  try {
    for (const line of clusterGreeting(cluster.bootstrapServers, cluster.directories)) io.out(line);
    const registry = flags.schemaRegistry ? await startSchemaRegistry(cluster.bootstrapServers, flags, io) : null;
    await applyFile(cluster.bootstrapServers, registry, flags, io);
    const console = await startConsole(cluster.bootstrapServers, registry, flags, io);
    await interrupted;
    io.out('Stopping.');
    await console?.stop();
    await registry?.stop();
  } finally {
    await cluster.stop();
  }
  return 0;
}

async function serveUntilStopped(
  broker: RunningBroker,
  interrupted: Promise<void>,
  flags: StartFlags,
  io: ToolIo,
  validation: LateValidation | undefined,
): Promise<number> {
  const isLocalNode = io.environment[LOCAL_NODE] !== undefined;
  for (const line of isLocalNode ? [NODE_SERVES] : greeting(broker.bootstrapServers, broker.directories)) io.out(line);
  const registry = flags.schemaRegistry ? await startSchemaRegistry(broker.bootstrapServers, flags, io) : null;
  await validation?.use(registry?.url ?? null);
  await applyFile(broker.bootstrapServers, registry, flags, io);
  const console = await startConsole(broker.bootstrapServers, registry, flags, io);
  const metrics = flags.metricsPort === undefined ? null : await startMetrics(broker, flags.host, flags.metricsPort, io);
  const failure = await Promise.race([interrupted, broker.running.failed]);
  if (failure === undefined && !isLocalNode) io.out('Stopping.');
  await console?.stop();
  await registry?.stop();
  await metrics?.close();
  if (failure !== undefined) throw failure;
  return 0;
}

/** npm keeps the flags before `--` for itself, as variables, and passes on only their values. Returns null if it has kept none of ours. */
function npmAdvice({ options }: Command, { environment }: ToolIo): string | null {
  if (environment['npm_lifecycle_event'] !== 'start' || environment[LOCAL_NODE] !== undefined) return null;
  const variableOf = (option: Option): string => `npm_config_${option.name().replace(/^no-/, '').replaceAll('-', '_')}`;
  const kept = options.filter((option) => environment[variableOf(option)] !== undefined);
  if (kept.length === 0) return null;
  const names = kept.map(({ long }) => long).join(', ');
  return `npm did not pass on ${names}. Put -- before the flags: ${startWith(kept.map(({ flags }) => flags).join(' '))}`;
}

function startCommand(io: ToolIo): Command {
  const command = toolCommand('Start a broker and controller on this machine.', io);
  return command
    .allowExcessArguments()
    .action(() => {
      const [argument] = command.args;
      const advice = npmAdvice(command, io);
      if (advice !== null && argument !== undefined) throw new ToolError(advice);
      if (advice !== null) io.err(advice);
      if (argument === undefined) return;
      throw new ToolError(
        `${io.command} takes only flags, such as --override key=value, not ${argument}. To start a broker with a properties file: millrace-broker ${argument}`,
      );
    })
    .option('--directory <path>', 'the data directory; created and formatted if it is new', './data')
    .option('--nodes <count>', 'start a cluster of this many nodes, one process each, on consecutive ports', wholeNumber)
    .option('--memory', 'keep the data in memory; it is lost on exit')
    .option('--host <address>', 'the address to listen on', '127.0.0.1')
    .option('--port <port>', 'the port to listen on; 0 for a free one', wholeNumber, 9092)
    .addOption(new Option('--log-level <level>', 'the lowest level to log').choices(levels).default('warn'))
    .addOption(repeated('--override <key=value>', 'any setting of the broker; may be given several times'))
    .option('--apply <file>', 'apply this cluster file after the start, as `millrace apply --dev` does')
    .option('--no-schema-registry', 'do not start a schema registry')
    .option('--schema-registry-port <port>', 'the port of the schema registry; 0 for a free one', wholeNumber, 8081)
    .option('--console-port <port>', 'serve the web console on this port of 127.0.0.1; 0 for a free one', wholeNumber)
    .option('--connect <url>', 'a worker of Kafka Connect for the console, such as http://localhost:8083')
    .addOption(streamsOption())
    .option('--metrics-port <port>', 'serve metrics for Prometheus on this port; with --nodes also on the next ones', wholeNumber);
}

/** Returns null, with a message, if the registry cannot start. The broker keeps running without it. */
async function startSchemaRegistry(bootstrapServers: string, flags: StartFlags, io: ToolIo): Promise<RunningRegistry | null> {
  const { startRegistry } = await import('@millrace/schema-registry');
  try {
    await refuseShadowedPort({ host: flags.host, port: flags.schemaRegistryPort });
    if (flags.memory !== true) await (await import('./start-election.js')).removeEarlierRegistries(bootstrapServers);
    const registry = await startRegistry({
      properties: {
        'kafkastore.bootstrap.servers': bootstrapServers,
        'millrace.log.level': flags.logLevel,
        listeners: registryAddress(flags),
      },
    });
    io.out(`A schema registry listens on ${registry.url}. Register a schema:`);
    for (const command of registerCommands(registry.url)) io.out(`  ${command}`);
    return registry;
  } catch (error) {
    io.err(
      `The schema registry did not start: ${(error as Error).message}. Choose another port with --schema-registry-port, or use --no-schema-registry.`,
    );
    return null;
  }
}

async function applyFile(bootstrapServer: string, registry: RunningRegistry | null, { apply }: StartFlags, io: ToolIo): Promise<void> {
  if (apply === undefined) return;
  const { runApply } = await import('./apply/run-apply.js');
  // SCHEMA_REGISTRY_URL in the shell may name a production registry, so the flag is always given.
  const flags = { file: apply, bootstrapServer, dev: true, schemaRegistry: registry?.url ?? '' } as const;
  await runApply(flags, io).catch(async (error: unknown) => {
    await registry?.stop();
    throw error;
  });
}

async function startConsole(
  bootstrapServers: string,
  registry: RunningRegistry | null,
  { consolePort, connect, streams, metricsPort, host, nodes = 1 }: StartFlags,
  io: ToolIo,
): Promise<{ stop(): Promise<void> } | null> {
  if (consolePort === undefined) {
    if (connect !== undefined || streams !== undefined) io.err('--connect and --streams have no effect without --console-port.');
    return null;
  }
  const ports = metricsPort === undefined ? [] : Array.from({ length: nodes }, (_, index) => metricsPort + index);
  const metricsUrls = ports.map((port) => `http://${addressText({ host, port })}/metrics`);
  return startConsoleOf(
    { bootstrapServers, schemaRegistryUrl: registry?.url, connectUrl: connect, streamsUrls: streams, metricsUrls, port: consolePort },
    io,
  );
}

/** Returns null, with a message, if the port is in use. The broker keeps running without it. */
async function startMetrics(broker: RunningBroker, host: string, port: number, io: ToolIo): Promise<MetricsServer | null> {
  const { serveMetrics } = await import('@millrace/metrics');
  try {
    await refuseShadowedPort({ host, port });
    const server = await serveMetrics(broker.running.node.platform, { setting: '--metrics-port', host, port });
    if (io.environment[LOCAL_NODE] === undefined)
      io.out(`Prometheus finds metrics on http://${addressText({ host, port: server.port })}/metrics.`);
    return server;
  } catch (error) {
    io.err((error as Error).message);
    return null;
  }
}

function registryAddress({ host, schemaRegistryPort }: StartFlags): string {
  return `http://${addressText({ host, port: schemaRegistryPort })}`;
}

export function clusterGreeting(bootstrapServers: string, directories: readonly string[]): string[] {
  const [first = ''] = bootstrapServers.split(',');
  return [
    `Millrace is a Kafka cluster of ${directories.length} nodes, with its data in ${directories.join(', ')}. Ctrl-C stops it.`,
    `bootstrap.servers=${bootstrapServers}`,
    'Try next:',
    `  ${commandFor(first, 'topics create greetings --partitions 3')}`,
    `  ${commandFor(first, 'topics describe greetings')}`,
  ];
}

/** Where the broker listens, and what to try next. */
export function greeting(bootstrapServers: string, directories: readonly string[]): string[] {
  const data = directories.length === 0 ? 'memory' : directories.join(', ');
  return [
    `Millrace is a Kafka broker on ${bootstrapServers}, with its data in ${data}. Ctrl-C stops it. Try next:`,
    `  ${commandFor(bootstrapServers, 'topics create greetings')}`,
    // cmd.exe would send a space before the bar as part of the record.
    `  echo hello${process.platform === 'win32' ? '' : ' '}| ${commandFor(bootstrapServers, 'produce greetings')}`,
    `  ${commandFor(bootstrapServers, 'consume greetings --from-beginning')}`,
  ];
}

/** Schema validation for a broker whose registry starts after it. Until then producers are asked to retry. */
class LateValidation implements RecordValidator {
  #validator: RecordValidator | null = null;
  #isOver = false;

  check(...record: Parameters<RecordValidator['check']>): ReturnType<RecordValidator['check']> {
    if (this.#validator !== null) return this.#validator.check(...record);
    return this.#isOver ? { problem: 'no schema registry is running that could validate the record' } : 'later';
  }

  /** Null: no registry will start. */
  async use(urls: string | null, settings: Readonly<Record<string, string>> = {}): Promise<void> {
    this.#isOver = urls === null;
    if (urls === null) return;
    const { brokerValidator } = await import('@millrace/serde/internal/broker-validator');
    const { readPrefixedHttpSettings } = await import('@millrace/key-stores/http-settings');
    const { nodeClock, nodeFiles, nodeRandom, nodeTimers } = await import('@millrace/platform');
    const platform = { clock: nodeClock(), files: nodeFiles(), random: nodeRandom(), timers: nodeTimers() };
    const http = readPrefixedHttpSettings('confluent.', (name) => settings[name], platform);
    this.#validator = brokerValidator({ urls, userInfo: settings['confluent.basic.auth.user.info'] ?? null, http }, platform);
  }
}
