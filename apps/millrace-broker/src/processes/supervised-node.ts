/** A node in a process that a supervisor has started. It stops when the supervisor says so, or is gone. */
import type { RunningNode } from '@millrace/broker';
import { PROCESSES_FOLDER } from '@millrace/config/processes-folder';
import type { LogFields, Logger, Platform } from '@millrace/platform';
import { sleep } from '@millrace/platform/waiting';
import type * as Broker from '../run-broker.js';
import type { Calls, Launch, ToProcess, ToSupervisor } from './messages.js';

type Handlers = { [Name in keyof Calls]: (...args: Parameters<Calls[Name]>) => ReturnType<Calls[Name]> | Promise<ReturnType<Calls[Name]>> };

const POLL_MS = 20;
const HAND_OVER_MS = 5000;
/** Nobody is left to kill a process whose stop hangs. */
const ORPHAN_STOP_MS = 120_000;

/** Returns the exit code. */
export async function runSupervised(broker: typeof Broker, own: Broker.BrokerProcess): Promise<number> {
  // A terminal and systemd signal all processes at once. The supervisor decides, so that the controller stops last.
  void own.stopRequested.then(() => send({ type: 'signalled' }));
  const node = new SupervisedNode(broker, { ...own, err: (reason) => send({ type: 'failed', reason }) });
  const code = await node.run();
  // The channel would keep the process alive. Messages that are on their way are still sent.
  process.channel?.unref();
  return code;
}

function send(message: ToSupervisor): void {
  // The callback takes the error of a closed channel.
  process.send?.(message, () => {});
}

class SupervisedNode {
  readonly #broker: typeof Broker;
  readonly #own: Broker.BrokerProcess;
  readonly #stopping = new AbortController();
  readonly #readers = new Map<string | null, Promise<() => Promise<string>>>();
  #launched: { readonly launch: Launch; readonly platform: Platform } | null = null;
  #running: RunningNode | null = null;

  constructor(broker: typeof Broker, own: Broker.BrokerProcess) {
    this.#broker = broker;
    this.#own = own;
  }

  run(): Promise<number> {
    const { signal } = this.#stopping;
    return new Promise((resolve) => {
      signal.addEventListener('abort', () => this.#launched === null && resolve(0));
      process.on('message', (message: ToProcess) => {
        if (message.type === 'call') void this.#respond(message);
        else if (message.type === 'stop') this.#stopping.abort();
        else if (!signal.aborted) resolve(this.#broker.exitCodeOf(this.#own, () => this.#serve(message.launch)));
      });
      if (process.connected) process.once('disconnect', () => void this.#stopAsOrphan());
      else this.#stopping.abort();
    });
  }

  async #serve(launch: Launch): Promise<number> {
    const broker = this.#broker;
    const { signal } = this.#stopping;
    const config = broker.configSoFar(new Map(launch.settings));
    const base = broker.nodePlatform({ log: broker.logOptions(config) });
    const platform = { ...base, logger: quietAboutFolder(base.logger.child({ process: config.nodeId })) };
    this.#launched = { launch, platform };
    const stopRequested = new Promise<void>((resolve) => signal.addEventListener('abort', () => resolve()));
    // A wrong file stops the start, as it does for a single node.
    if (launch.rulesFile !== null) await this.#reader(launch.rulesFile);
    if (launch.format === 'if-new') await broker.formatNew(platform, config, broker.thisMachine(this.#own.environment), signal);
    else if (launch.format !== null) broker.format(platform, config, { ...launch.format, initialVoters: 'none' });
    const onStarted = (running: RunningNode): void => {
      this.#running = running;
      send({ type: 'started', brokerEpoch: running.node.image.brokers.get(config.nodeId)?.epoch ?? -1 });
      this.#own.onStarted?.(running);
    };
    return broker.runNode(platform, config, { servesMetrics: launch.servesMetrics, signal }, { ...this.#own, stopRequested, onStarted });
  }

  async #stopAsOrphan(): Promise<void> {
    if (this.#launched !== null) {
      const { clock, timers } = this.#launched.platform;
      timers.schedule(ORPHAN_STOP_MS, () => process.exit(1), { keepAlive: false });
      const serves = (id: number): boolean => this.#running?.node.image.brokers.get(id)?.fenced === false;
      const endMs = clock.monotonic() + HAND_OVER_MS;
      while (this.#launched.launch.stopsAfter.some(serves) && clock.monotonic() < endMs) await sleep(timers, POLL_MS);
    }
    this.#stopping.abort();
  }

  async #respond({ id, name, args }: Extract<ToProcess, { type: 'call' }>): Promise<void> {
    try {
      send({ type: 'result', id, value: await Reflect.apply(this.#handlers[name], undefined, args) });
    } catch (error) {
      send({ type: 'result', id, error: (error as Error).message });
    }
  }

  readonly #handlers: Handlers = {
    ping: () => null,
    view: () => this.#broker.clusterView(this.#node),
    metrics: async (usesRulesFile) => (await this.#reader(usesRulesFile ? this.#launched!.launch.rulesFile : null))(),
    check: async (path, companions) => {
      const nodeChecks = await this.#broker.loadNodeChecks();
      return nodeChecks(this.#node, () => !this.#stopping.signal.aborted, companions).get(path)!();
    },
    shutDownFor: (brokerId, brokerEpoch) => this.#shutDownFor(brokerId, brokerEpoch),
  };

  get #node(): RunningNode['node'] {
    if (this.#running === null) throw new Error('the node is starting');
    return this.#running.node;
  }

  #reader(rulesFile: string | null): Promise<() => Promise<string>> {
    if (!this.#readers.has(rulesFile)) this.#readers.set(rulesFile, this.#broker.loadMetricsReader(this.#launched!.platform, rulesFile));
    return this.#readers.get(rulesFile)!;
  }

  /**
   * Sends the last heartbeats of a dead process. Otherwise its partitions would have no leader, and its successor could not register, until its
   * session ends. The successor still counts as restarted after a crash, and its new epoch makes late heartbeats harmless.
   */
  async #shutDownFor(brokerId: number, brokerEpoch: number): Promise<null> {
    const { controller, platform } = this.#node;
    const endMs = platform.clock.monotonic() + HAND_OVER_MS;
    const request = { brokerId, brokerEpoch, currentMetadataOffset: brokerEpoch, wantFence: true, wantShutDown: true };
    while (platform.clock.monotonic() < endMs && !this.#stopping.signal.aborted) {
      const { errorCode, shouldShutDown } = await controller.send(this.#broker.brokerHeartbeatApi, request, HAND_OVER_MS);
      if (errorCode !== 0 || shouldShutDown) break;
      await sleep(platform.timers, POLL_MS);
    }
    return null;
  }
}

/** A broker warns of each directory that is not a partition. With a supervisor, the folder of the other processes is in order. */
function quietAboutFolder(logger: Logger): Logger {
  const isAboutFolder = ({ directory }: LogFields = {}): boolean =>
    typeof directory === 'string' && directory.endsWith(`/${PROCESSES_FOLDER}`);
  return {
    ...logger,
    warn: (message, fields) => void (isAboutFolder(fields) || logger.warn(message, fields)),
    child: (fields) => quietAboutFolder(logger.child(fields)),
    withLevel: (level) => quietAboutFolder(logger.withLevel?.(level) ?? logger),
  };
}
