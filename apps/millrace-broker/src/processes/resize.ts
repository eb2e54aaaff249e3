/** Moves replicas to new processes, and away from those that leave. Every step can be repeated, so the next start continues after any crash. */
import { describePlan, type Goal, moveReplicas } from '@millrace/balancer';
import type { BrokerConfig } from '@millrace/config';
import type { Platform } from '@millrace/platform';
import { logFailure } from '@millrace/platform/log-failure';
import { backoffMs, sleep } from '@millrace/platform/waiting';
import { ErrorCode, KafkaError } from '@millrace/protocol/internal';
import { BrokerAdmin } from './broker-admin.js';
import type { ClusterView } from './messages.js';
import type { ProcessDirectories } from './process-directories.js';
import type { SupervisedProcess } from './supervised-process.js';

export interface ResizeParts {
  readonly platform: Platform;
  readonly configs: readonly BrokerConfig[];
  /** Those that have left are removed from it. */
  readonly processes: SupervisedProcess[];
  readonly wanted: number;
  readonly directories: ProcessDirectories;
  readonly signal: AbortSignal;
}

const POLL_MS = 100;
const FIRST_BACKOFF_MS = 1000;
const MAX_BACKOFF_MS = 60_000;
const WAIT_LIMIT_MS = 60_000;
const PROGRESS_INTERVAL_MS = 10_000;

/** Tries until it succeeds or the signal is aborted. A process that still has replicas keeps serving meanwhile. */
export async function resize(parts: ResizeParts): Promise<void> {
  const { platform, processes, wanted, signal } = parts;
  for (let failures = 1; !signal.aborted; failures++) {
    try {
      await attempt(parts);
      return platform.logger.info('the data has moved', { nodeIds: idsOf(processes) });
    } catch (error) {
      if (signal.aborted) return;
      const retryInMs = backoffMs(failures, FIRST_BACKOFF_MS, MAX_BACKOFF_MS);
      const fields = { wanted, nodeIds: idsOf(processes), retryInMs };
      logFailure(platform.logger, 'warn', 'the data has not moved yet, and all processes keep serving', error, fields);
      await sleep(platform.timers, retryInMs, { signal });
    }
  }
}

async function attempt(parts: ResizeParts): Promise<void> {
  const { platform, configs, wanted, signal } = parts;
  const admin = new BrokerAdmin(platform, configs.slice(0, wanted));
  // Closing ends the calls that wait.
  const close = (): void => void admin.close();
  signal.addEventListener('abort', close);
  try {
    await new Resize(parts, admin).run();
  } finally {
    signal.removeEventListener('abort', close);
    await admin.close();
  }
}

class Resize {
  readonly #parts: ResizeParts;
  readonly #admin: BrokerAdmin;
  readonly #staying: readonly number[];

  constructor(parts: ResizeParts, admin: BrokerAdmin) {
    this.#parts = parts;
    this.#admin = admin;
    this.#staying = idsOf(parts.processes.slice(0, parts.wanted));
  }

  async run(): Promise<void> {
    const { processes, wanted, directories } = this.#parts;
    const view = await this.#until('all processes are unfenced', ({ brokers }) =>
      processes.every(({ nodeId, serves }) => serves && brokers.some(({ id, isFenced }) => id === nodeId && !isFenced)),
    );
    requireSameRetention(view, idsOf(processes));
    if (directories.state.filled < wanted) await this.#fill(view);
    if (processes.length > wanted) await this.#drain(idsOf(processes.slice(wanted)));
    while (processes.length > wanted) await this.#removeLast();
    await directories.tidy();
  }

  async #fill(view: ClusterView): Promise<void> {
    const { directories, wanted } = this.#parts;
    // A drain leaves its cordon in the settings of the broker ID, and the balance lifts it. That of the machine stays.
    const isCordoned = (nodeId: number): boolean => view.brokers.some((broker) => broker.id === nodeId && broker.isCordoned);
    const brokerIds = isCordoned(this.#staying[0]!) ? [] : this.#staying.slice(directories.state.filled).filter(isCordoned);
    if (brokerIds.length > 0 || this.#staying.some((id) => id in view.replicas)) {
      await this.#move({ type: 'balance', brokerIds, within: this.#staying });
      // A balance leaves the partitions in place that have a replica on a broker that is down, as in a rolling restart.
      const down = [...view.brokers, ...(await this.#view()).brokers].filter(({ id, isFenced }) => isFenced && id in view.replicas);
      const missed = new Set([...this.#admin.missed, ...down.map(({ id }) => id)]);
      if (missed.size > 0) throw new Error(`Broker ${[...missed].join(', ')} was down during the balance.`);
    }
    directories.save({ filled: wanted });
  }

  /** The replicas stay on this machine if they can. They cannot if a partition has more of them here than there will be processes. */
  async #drain(brokerIds: readonly number[]): Promise<void> {
    const local: Goal = { type: 'drain', brokerIds, within: this.#staying };
    const { problems } = await describePlan(this.#admin, local, { platform: this.#parts.platform });
    if (this.#admin.missed.size > 0) throw new Error(`Broker ${[...this.#admin.missed].join(', ')} is down.`);
    await this.#move(problems.length === 0 ? local : { type: 'drain', brokerIds });
  }

  async #move(goal: Goal): Promise<void> {
    const { platform, processes, signal } = this.#parts;
    const { clock, logger } = platform;
    // All moves of a cluster share one throttle, and the first run that ends removes it. So machines take turns.
    const own = idsOf(processes);
    const foreign = (await this.#admin.listPartitionReassignments()).find(({ addingReplicas, removingReplicas }) =>
      [...addingReplicas, ...removingReplicas].every((id) => !own.includes(id)),
    );
    if (foreign !== undefined) throw new Error(`Other brokers are moving ${foreign.topic}-${foreign.partition}.`);
    let loggedMs = clock.monotonic();
    await moveReplicas(this.#admin, goal, {
      platform,
      signal,
      onPlan({ moves, bytes, warnings }) {
        logger.info('moving replicas', { goal, partitions: moves.length, bytes });
        for (const warning of warnings) logger.warn(warning);
      },
      onProgress(progress) {
        if (clock.monotonic() - loggedMs < PROGRESS_INTERVAL_MS) return;
        loggedMs = clock.monotonic();
        logger.info('still moving replicas', { ...progress });
      },
    });
  }

  async #removeLast(): Promise<void> {
    const { processes, directories, platform } = this.#parts;
    const last = processes.at(-1)!;
    const { nodeId } = last;
    await this.#until(`broker ${nodeId} has no replicas`, ({ replicas }) => !(nodeId in replicas), last);
    await last.stop();
    try {
      await this.#admin.unregisterBroker(nodeId).catch((error: unknown) => {
        if (!(error instanceof KafkaError && error.code === ErrorCode.BROKER_ID_NOT_REGISTERED)) throw error;
      });
      // Only an image without the registration proves that no partition was assigned at the last moment.
      const { replicas } = await this.#until(`broker ${nodeId} is unregistered`, ({ brokers }) => brokers.every(({ id }) => id !== nodeId));
      if (nodeId in replicas) throw new Error(`Broker ${nodeId} has got new replicas.`);
    } catch (error) {
      last.resume();
      throw error;
    }
    processes.pop();
    await directories.remove(processes.length, nodeId);
    platform.logger.info('process removed', { process: nodeId });
  }

  #view(witness: SupervisedProcess = this.#parts.processes[0]!): Promise<ClusterView> {
    return witness.call('view');
  }

  async #until(what: string, holds: (view: ClusterView) => boolean, witness?: SupervisedProcess): Promise<ClusterView> {
    const { platform, signal } = this.#parts;
    const endMs = platform.clock.monotonic() + WAIT_LIMIT_MS;
    do {
      const view = await this.#view(witness).catch(() => null);
      signal.throwIfAborted();
      if (view !== null && holds(view)) return view;
      await sleep(platform.timers, POLL_MS, { signal });
    } while (platform.clock.monotonic() < endMs);
    throw new Error(`Waited ${WAIT_LIMIT_MS} ms until ${what}.`);
  }
}

/** @throws Error if a replica could lose records by moving from one of these processes to another */
function requireSameRetention({ brokers }: ClusterView, [machineId, ...further]: readonly number[]): void {
  const retentionOf = (nodeId: number): readonly string[] => brokers.find(({ id }) => id === nodeId)?.retention ?? [];
  for (const id of further) {
    const own = retentionOf(id).find((setting) => !retentionOf(machineId!).includes(setting));
    if (own !== undefined)
      throw new Error(`Only broker ${id} has ${own}, so a move could delete records. Set it for broker ${machineId}, or delete it.`);
  }
}

function idsOf(processes: readonly SupervisedProcess[]): number[] {
  return processes.map(({ nodeId }) => nodeId);
}
