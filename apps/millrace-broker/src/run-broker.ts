/** Runs a node. The exit code is 0 after a clean shutdown, and 1 if the node could not start or failed. */
import { type RunningNode, StartError, startNode, type StartNodeOptions } from '@millrace/broker';
import { directoriesOf } from '@millrace/broker/internal';
import type { BrokerConfig } from '@millrace/config';
import { furtherProcessesProblem } from '@millrace/config/processes-folder';
import type { Platform } from '@millrace/platform';
import { formatNew } from './format-new.js';
import { type Command, type CommandProcess, runCommand } from './run-command.js';

// The program must call the copy that is bundled with the broker.
export { shareNameLookups } from '@millrace/platform/node';
export * from './processes/node-parts.js';

/** What the node needs of its process. */
export interface BrokerProcess extends CommandProcess {
  /** Called when the node serves. */
  onStarted?(node: RunningNode): void;
}

export function runBroker(args: readonly string[], process: BrokerProcess): Promise<number> {
  return runCommand(args, process, (command) => serve(command, process));
}

async function serve({ platform, config, machine, formatIfNew }: Command, process: BrokerProcess): Promise<number> {
  const problem = furtherProcessesProblem(platform.files, directoriesOf(config));
  if (problem !== null) throw new StartError(problem);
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

export async function runNode(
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
  process.onStarted?.(node);
  const failure = await Promise.race([process.stopRequested, node.failed]);
  if (failure !== undefined) {
    process.err(failure.message);
    return 1;
  }
  await node.stop();
  return 0;
}

/** Validates records if `confluent.schema.registry.url` is set. @throws TypeError for an invalid setting */
export async function recordValidation(platform: Platform, config: BrokerConfig): Promise<Pick<StartNodeOptions, 'recordValidator'>> {
  const urls = config.text('confluent.schema.registry.url');
  if (urls === null || urls === '') return {};
  const { brokerValidator } = await import('@millrace/serde/internal/broker-validator');
  const { readPrefixedHttpSettings } = await import('@millrace/key-stores/http-settings');
  try {
    const http = readPrefixedHttpSettings('confluent.', (name) => config.text(name as Parameters<typeof config.text>[0]), platform);
    const userInfo = config.text('confluent.basic.auth.user.info');
    return { recordValidator: brokerValidator({ urls, userInfo, http }, platform) };
  } catch (error) {
    throw new TypeError(`confluent.schema.registry.url: ${(error as Error).message}`, { cause: error });
  }
}
