/** Runs a node. The exit code is 0 after a clean shutdown, and 1 if the node could not start or failed. */
import { logOptions, StartCancelledError, startNode, type StartNodeOptions } from '@millrace/broker';
import { problemText, type BrokerConfig } from '@millrace/config';
import { MILLRACE_VERSION } from '@millrace/config/internal/version';
import { nodePlatform, type Platform } from '@millrace/platform';
import { fetchAfterLookup } from '@millrace/platform/internal';
import { parseArguments, usage, type BrokerArguments } from './arguments.js';
import { formatNew } from './format-new.js';
import { loadSettings } from './load-settings.js';
import { thisMachine } from './machine.js';

// The program must call the copy that is bundled with the broker.
export { shareNameLookups } from '@millrace/platform/internal';

/** What the node needs of its process. */
export interface BrokerProcess {
  environment: Readonly<Record<string, string | undefined>>;
  out(line: string): void;
  err(line: string): void;
  /** Resolves on SIGINT, SIGTERM or SIGHUP. */
  stopRequested: Promise<void>;
  /** Called when the node serves. */
  onStarted?(): void;
}

const VERSION = `4.4.0 (Millrace ${MILLRACE_VERSION})`;

export async function runBroker(args: readonly string[], process: BrokerProcess): Promise<number> {
  const parsed = parseArguments(args);
  if (parsed.kind === 'help') process.out(usage);
  if (parsed.kind === 'version') process.out(VERSION);
  if (parsed.kind === 'wrong') process.err(parsed.message);
  if (parsed.kind !== 'run') return parsed.kind === 'wrong' ? 1 : 0;
  try {
    return await serve(parsed.arguments, process);
  } catch (error) {
    // A node that waits for its cluster stops like a running one.
    if (error instanceof StartCancelledError) return 0;
    process.err((error as Error).message.replaceAll(/\s*\n\s*/g, ' '));
    return 1;
  }
}

async function serve(args: BrokerArguments, process: BrokerProcess): Promise<number> {
  const { file, overrides, formatIfNew, imageFile } = args;
  const hasVariables = Object.keys(process.environment).some((name) => name.startsWith('KAFKA_'));
  if (file === null && imageFile === undefined && !hasVariables && overrides.length === 0) {
    process.err('Missing properties file. Run `millrace-broker --help` for its usage.');
    return 1;
  }
  const machine = thisMachine(process.environment);
  const { config, warnings, errors } = await loadSettings(args, machine);
  if (errors.length > 0) {
    for (const problem of errors) process.err(problemText(problem));
    return 1;
  }
  const platform = nodePlatform({ log: logOptions(config) });
  for (const warning of warnings) platform.logger.warn(warning);
  const metrics = await serveMetrics(platform, process.environment);
  const stopping = new AbortController();
  void process.stopRequested.then(() => stopping.abort());
  try {
    if (formatIfNew) await formatNew(platform, config, machine, stopping.signal);
    return await runNode(platform, config, { servesMetrics: metrics !== null, signal: stopping.signal }, process);
  } finally {
    await metrics?.close();
  }
}

/** Does what the Java agent of the Prometheus JMX exporter does for Kafka, if `KAFKA_OPTS` has it. */
async function serveMetrics(platform: Platform, environment: BrokerProcess['environment']): Promise<{ close(): Promise<void> } | null> {
  if (environment['KAFKA_OPTS']?.includes('-javaagent:') !== true) return null;
  const { startJavaAgent } = await import('@millrace/metrics');
  return startJavaAgent(environment, platform);
}

async function runNode(
  platform: Platform,
  config: BrokerConfig,
  options: Pick<StartNodeOptions, 'servesMetrics' | 'signal'>,
  process: BrokerProcess,
): Promise<number> {
  const node = await startNode(platform, config, {
    preloadHandlers: 'soon',
    ...options,
    ...(await recordValidation(platform, config)),
  });
  platform.logger.info('started', { nodeId: node.nodeId, clusterId: node.clusterId });
  process.onStarted?.();
  const failure = await Promise.race([process.stopRequested, node.failed]);
  if (failure !== undefined) {
    process.err(failure.message);
    return 1;
  }
  await node.stop();
  return 0;
}

/** Validates records if `confluent.schema.registry.url` is set. @throws TypeError for an invalid URL */
export async function recordValidation(
  { clock, timers, random }: Platform,
  config: BrokerConfig,
): Promise<Pick<StartNodeOptions, 'recordValidator'>> {
  const urls = config.text('confluent.schema.registry.url');
  if (urls === null || urls === '') return {};
  const { SchemaRegistryClient } = await import('@millrace/serde/registry');
  const { SchemaValidator } = await import('@millrace/serde/validation');
  try {
    // No retries: the next record tries again.
    const registry = new SchemaRegistryClient({
      urls,
      clock,
      timers,
      random,
      fetch: fetchAfterLookup,
      maxRetries: 0,
      requestTimeoutMs: 10_000,
    });
    return { recordValidator: new SchemaValidator({ registry, clock }) };
  } catch (error) {
    throw new TypeError(`confluent.schema.registry.url: ${(error as Error).message}`, { cause: error });
  }
}
