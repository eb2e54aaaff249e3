/** Runs the broker processes of one machine. The first is the node of the file, and may be a controller: it starts first and stops last. */
import type { BrokerConfig } from '@millrace/config';
import type { AgentArgument, MetricsServer } from '@millrace/metrics';
import type { Command, CommandProcess } from '../run-command.js';
import { autoCount, capacityOf } from './auto-count.js';
import { checkAgainstCluster, checkDistinctPorts, checkFreePorts, forgottenBrokers, lingeringBrokers } from './collisions.js';
import { ProcessDirectories } from './process-directories.js';
import type { ProcessFlags } from './process-flags.js';
import { processConfigs } from './process-settings.js';
import { SupervisedProcess } from './supervised-process.js';

export class Supervisor {
  /** Those beyond `wanted` run until their replicas have moved. */
  readonly processes: SupervisedProcess[] = [];
  readonly wanted: number;
  readonly #command: Command;
  readonly #own: CommandProcess;
  readonly #program: string;
  readonly #directories: ProcessDirectories;
  readonly #configs: readonly BrokerConfig[];
  readonly #ending = new AbortController();

  /** @throws Error if the settings or directories do not allow these processes */
  constructor(command: Command, flags: ProcessFlags, own: CommandProcess, program: string) {
    const { platform, config, machine } = command;
    this.#command = command;
    this.#own = own;
    this.#program = program;
    this.#directories = new ProcessDirectories(platform, config, flags);
    const { state } = this.#directories;
    const existing = this.#directories.existing();
    // A smaller machine is no reason to move data unasked.
    const kept = existing > state.count ? existing : Math.min(existing, state.wanted);
    this.wanted = flags.count === 'auto' ? Math.max(autoCount(capacityOf(machine)), kept) : flags.count;
    this.#configs = processConfigs(config, Math.max(this.wanted, existing), state);
  }

  get isResizing(): boolean {
    return this.processes.length > this.wanted || this.#directories.state.filled < this.wanted;
  }

  /** Returns the exit code. @throws Error if a process cannot start */
  async run(): Promise<number> {
    const { logger } = this.#command.platform;
    const ended = this.#own.stopRequested.then(() => this.#ending.abort());
    const servers = await this.#prepare();
    const working = this.#start().then(() => this.#resize());
    let isClean = false;
    try {
      await Promise.race([working.then(() => ended), ended]);
    } finally {
      this.#ending.abort();
      const [first, ...further] = this.processes;
      const results = [...(await Promise.all(further.map((one) => one.stop()))), await first!.stop()];
      isClean = results.every(Boolean);
      // A start that the stop has interrupted fails, and that is no news.
      await working.catch(() => {});
      await Promise.all(servers.map((server) => server.close()));
    }
    logger.info('all processes stopped');
    return isClean ? 0 : 1;
  }

  async #prepare(): Promise<MetricsServer[]> {
    const { platform, config } = this.#command;
    const agent = await agentOf(this.#own.environment);
    const metricsPort = config.intOrNull('metrics.port');
    checkDistinctPorts(this.#configs, [
      ...(agent === null ? [] : [{ ...agent, user: 'the exporter in KAFKA_OPTS' }]),
      ...(metricsPort === null ? [] : [{ host: '', port: metricsPort, user: 'metrics.port' }]),
    ]);
    const servesMetrics = agent !== null || metricsPort !== null;
    const environment = { ...platform, program: this.#program, own: this.#own };
    for (const [index, { nodeId, layers }] of this.#configs.entries()) {
      const stopsAfter = index === 0 ? this.#configs.slice(1).map((further) => further.nodeId) : [];
      const launch = { settings: [...layers.static], servesMetrics, rulesFile: agent?.file ?? null, stopsAfter };
      const one = new SupervisedProcess(environment, nodeId, launch, this.#ending.signal);
      one.onCrashed = (brokerEpoch) => this.#reportCrash(nodeId, brokerEpoch);
      this.processes.push(one);
    }
    if (!servesMetrics) return [];
    const { openMetricsPorts } = await import('./metrics-ports.js');
    const servers = await openMetricsPorts(this, config, agent);
    for (const { port } of servers) platform.logger.info('serving metrics', { port });
    return servers;
  }

  /** Nothing is written before the first process has locked the directories, so a second supervisor does no harm. */
  async #start(): Promise<void> {
    const { platform, config, formatIfNew } = this.#command;
    const [directories, configs, { signal }] = [this.#directories, this.#configs, this.#ending];
    const [first, ...further] = this.processes;
    signal.throwIfAborted();
    await first!.start(formatIfNew ? 'if-new' : null);
    const view = await first!.call('view');
    const needsFormat = further.map(({ nodeId }, at) => directories.needsFormat(at + 1, nodeId));
    const directoryIdsOf = (nodeId: number): string[] => directories.directoryIdsOf(nodeId);
    checkAgainstCluster(view, configs, directoryIdsOf);
    for (const one of configs.slice(1)) await checkFreePorts(platform.network, one);
    for (const { id, epoch } of lingeringBrokers(view, configs, directoryIdsOf)) this.#reportCrash(id, epoch);
    for (const id of forgottenBrokers(view, config, configs.length, directories.state))
      platform.logger.error(
        `broker ${id} was a process of this machine and has replicas, but no directory. Raise --processes, or drain it`,
      );
    signal.throwIfAborted();
    if (further.length > 0) {
      directories.save({ wanted: this.wanted, filled: Math.min(directories.state.filled, this.wanted) });
      await Promise.all(further.map((one, at) => one.start(needsFormat[at]! ? { clusterId: view.clusterId } : null)));
      directories.noteStarted(configs.length);
    }
    await directories.tidy();
    platform.logger.info('all processes serve', { nodeIds: configs.map(({ nodeId }) => nodeId) });
  }

  async #resize(): Promise<void> {
    if (!this.isResizing) return;
    const { resize } = await import('./resize.js');
    const { platform } = this.#command;
    const { processes, wanted } = this;
    await resize({ platform, configs: this.#configs, processes, wanted, directories: this.#directories, signal: this.#ending.signal });
  }

  #reportCrash(nodeId: number, brokerEpoch: number): void {
    const witness = this.processes.find(({ serves }) => serves);
    // Without it the controller notices the same when the session ends.
    witness?.call('shutDownFor', nodeId, brokerEpoch).catch(() => {});
  }
}

async function agentOf(environment: CommandProcess['environment']): Promise<AgentArgument | null> {
  const options = environment['KAFKA_OPTS'] ?? '';
  return options.includes('-javaagent:') ? (await import('@millrace/metrics')).parseJavaAgent(options) : null;
}
