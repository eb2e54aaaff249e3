/** Runs one seed in which the features of storage meet each other and faults. Then the faults end, and every copy must match the model. */
import type { Files, Platform } from '@millrace/platform';
import { memoryFiles } from '@millrace/platform/memory';
import { type OperatingSystem, seededRandom, Simulation } from '@millrace/platform/simulated';
import type { Log } from '@millrace/storage';
import { BrokerHost } from '../broker-host.js';
import { bootstrapServersOf, hostOf } from '../cluster-shape.js';
import { newestImage, notWhole } from '../cluster.js';
import { GroupLedger } from '../group-ledger.js';
import { over } from '../lying-files.js';
import type { Outcome, StoryOptions } from '../one-broker.js';
import { warmUp } from '../warm-up.js';
import { clientNode, pause } from '../world.js';
import { churnTopics, systemOf } from './disk-rules.js';
import { runDrill } from './drills.js';
import type { MixedWorld } from './mixed-world.js';
import { Operator } from './operator.js';
import { Overlaps } from './overlaps.js';
import { type Feature, Plan, REMOTE_DIRECTORY } from './plan.js';
import { backUp, readTopic } from './readers.js';
import { StorageFaults } from './storage-faults.js';
import { TopicModel } from './topic-model.js';
import { writePlain, writeTransactions } from './writers.js';

export interface MixedOutcome extends Outcome {
  readonly overlaps: ReadonlySet<string>;
}

export interface MixedOptions extends StoryOptions {
  /** The features that the seed must have, or must not have. It chooses the others. */
  readonly features?: Partial<Record<Feature, boolean>>;
  /** Whose rules the disks follow. By default the seed chooses. */
  readonly system?: OperatingSystem;
}

const CHAOS_MS = 10_000;
const MAX_WAIT_MS = 60_000;
const MAX_RUN_MS = 150_000;
const MAX_EVENTS = 200_000;

export async function runMixed(seed: number, options: MixedOptions = {}): Promise<MixedOutcome> {
  await warmUp();
  const { system = systemOf(seed) } = options;
  const story = new MixedStory(new Simulation(seed), system, options);
  const { simulation, plan, hosts, counts, overlaps } = story.world;
  try {
    await simulation.complete(story.run(), { maxTimeMs: MAX_RUN_MS, maxEvents: MAX_EVENTS });
  } catch (error) {
    const context = `${plan.shape.name} on ${system}: ${plan.chosen.join(', ')}; ${notWhole(hosts) ?? 'all replicas are in sync'}`;
    throw new Error(`${(error as Error).message}\n  ${context}\n  npm run simulate -- 1 ${seed} mixed`, { cause: error });
  } finally {
    options.onEnd?.(hosts.flatMap(({ node }) => node.logger.lines.map((line) => `${node.name} ${line}`)));
  }
  const { traceHash, events, timeMs: virtualMs, faults } = simulation;
  return {
    ...counts,
    seed,
    traceHash,
    events,
    virtualMs,
    starts: hosts.reduce((sum, { starts }) => sum + starts, 0),
    topicsMade: plan.topics.size,
    faults: faults.crashes + faults.fileErrors + faults.resets + faults.partitions + counts.damages,
    faultsByKind: { ...faults },
    overlaps: overlaps.pairs(),
  };
}

class MixedStory {
  readonly world: MixedWorld & { chaosEndsMs: number };
  readonly #system: OperatingSystem;
  readonly #faults: StorageFaults;
  readonly #progress = new WeakMap<Log, { cleanedOffset: number; copiedOffset: number }>();
  #maxClockOffsetMs = 0;

  constructor(
    simulation: Simulation,
    system: OperatingSystem,
    { wrap = (platform) => platform, onStarted = () => {}, features }: MixedOptions,
  ) {
    this.#system = system;
    const random = seededRandom(simulation.random.uint32());
    const plan = new Plan(random, features);
    const remote = memoryFiles();
    remote.makeDirectory(REMOTE_DIRECTORY);
    const hosts = plan.shape.nodes.map(({ id }) => {
      simulation.node(hostOf(id), { system });
      const host: BrokerHost = new BrokerHost(simulation, {
        name: hostOf(id),
        properties: plan.propertiesOf(id),
        observer: {
          onStarted: (running) => {
            this.#faults.onStarted(host, running);
            onStarted(running);
          },
        },
        planRestart: () => this.#faults.planRestart(host),
        beforeStart: () => this.#faults.beforeStart(host),
        remoteFiles: (platform) => slowFiles(remote, platform),
        wrap,
        initialVoters: 'none',
        features: new Map([['eligible.leader.replicas.version', 1]]),
      });
      return host;
    });
    const internal = ['__consumer_offsets', '__transaction_state'].map((topic) => [topic, { 'cleanup.policy': 'compact' }] as const);
    this.world = {
      simulation,
      random,
      hosts,
      plan,
      bootstrapServers: bootstrapServersOf(plan.shape),
      replicationFactor: plan.replicationFactor,
      models: new Map([...plan.topics, ...internal].map(([topic, settings]) => [topic, new TopicModel(topic, settings)])),
      overlaps: new Overlaps(simulation),
      transactions: [],
      finalChecks: [],
      counts: { acknowledged: 0, reads: 0, commits: 0, damages: 0 },
      partitions: new Map(),
      group: new GroupLedger('group'),
      chaosEndsMs: Infinity,
      isCalmedDown: false,
      clients: [],
      failure: null,
      isWhole: () => notWhole(hosts) === null,
    };
    this.#faults = new StorageFaults(this.world);
  }

  async run(): Promise<void> {
    const { world } = this;
    const { simulation, hosts, plan } = world;
    simulation.afterEvent((name) => {
      for (const host of hosts) if (name === null || name === host.node.name) this.#watch(host);
    });
    for (const host of hosts) host.start();
    await this.#until(() => notWhole(hosts));
    const operator = new Operator(world);
    await operator.createTopics();
    world.chaosEndsMs = simulation.timeMs + CHAOS_MS;
    for (const limit of ['quotas', 'memory limits'] as const) if (plan.has(limit)) world.overlaps.note(limit, CHAOS_MS);
    this.#faults.begin();
    const clients = [operator.run(), writePlain(world)];
    if (plan.has('transactions')) clients.push(writeTransactions(world));
    if (plan.has('backups')) clients.push(backUp(world));
    if (this.#system !== 'linux') clients.push(churnTopics(world));
    await Promise.all(clients);
    await this.#until(() => this.#unsettled() ?? this.#unrepaired());
    if (await runDrill(world, this.#faults.files)) await this.#until(() => this.#unsettled() ?? this.#unrepaired());
    for (const check of world.finalChecks) check();
    for (const topic of plan.topics.keys()) await readTopic(world, topic);
    await operator.close();
  }

  async #until(problemOf: () => string | null): Promise<void> {
    const { simulation } = this.world;
    const endMs = simulation.timeMs + MAX_WAIT_MS;
    for (let problem = problemOf(); problem !== null; problem = problemOf()) {
      if (simulation.timeMs > endMs) throw new Error(`after a minute without faults: ${problem}`);
      await pause(clientNode(this.world, 'auditor').platform, 250);
    }
  }

  /** Runs after every event of the node. */
  #watch(host: BrokerHost): void {
    host.endIfFailed();
    this.#maxClockOffsetMs = Math.max(this.#maxClockOffsetMs, host.node.clockOffsetMs);
    if (host.running === null || host.node.crashed) return;
    const { models, hosts, overlaps, counts } = this.world;
    const { partitions, logs, image } = host.running.node;
    for (const { topic, topicId, log, isLeader, leaderEpoch } of partitions.all()) {
      const model = models.get(topic);
      if (model === undefined || log.failure !== null || log.isClosed) continue;
      if (counts.damages === 0 && log.damage.needsRepair) throw new Error(`${topic}: ${host.node.name} finds damage on an intact disk`);
      model.follow(host.node.disk, log);
      if (hosts.length === 1 && log.logEndOffset < model.history.endOffset)
        throw new Error(`${topic}: the only replica ends at offset ${log.logEndOffset}, but ${model.history.endOffset} was synced`);
      if (!isLeader) continue;
      model.checkLeader(host.node.name, leaderEpoch, log);
      this.#checkStart(host, model, log);
      this.#noteProgress(log);
      if (image.partition(topicId, 0)?.addingReplicas.length) overlaps.note('reassignments');
    }
    if (logs.directories.some(({ futureLogs }) => futureLogs.size > 0)) overlaps.note('directory moves');
  }

  #checkStart({ node }: BrokerHost, model: TopicModel, { logStartOffset }: Log): void {
    if (logStartOffset <= model.startOffset) return;
    const nowMs = node.platform.clock.now() - node.clockOffsetMs + this.#maxClockOffsetMs;
    this.world.overlaps.note(model.moveStart(node.name, logStartOffset, nowMs));
  }

  #noteProgress(log: Log): void {
    const { cleanedOffset, copiedOffset } = log;
    const last = this.#progress.get(log);
    if (last?.cleanedOffset === cleanedOffset && last.copiedOffset === copiedOffset) return;
    if (last !== undefined) this.world.overlaps.note(last.cleanedOffset === cleanedOffset ? 'tiering' : 'compaction');
    this.#progress.set(log, { cleanedOffset, copiedOffset });
  }

  *#replicas(): Generator<{ host: BrokerHost; model: TopicModel; log: Log }> {
    for (const host of this.world.hosts)
      for (const { topic, log } of host.running!.node.partitions.all()) {
        const model = this.world.models.get(topic);
        if (model !== undefined) yield { host, model, log };
      }
  }

  #unsettled(): string | null {
    const { hosts, isCalmedDown, plan } = this.world;
    const problem = isCalmedDown ? notWhole(hosts) : 'the faults go on';
    if (problem !== null) return problem;
    for (const topic of plan.topics.keys()) if (newestImage(hosts).topicByName(topic) === undefined) throw new Error(`${topic} is gone`);
    for (const { host, model, log } of this.#replicas()) {
      const { endOffset, hasOpenTransaction } = model.history;
      if (hasOpenTransaction) return `${model.topic} has an open transaction`;
      if (log.writtenOffset !== endOffset || log.logEndOffset !== endOffset)
        return `${model.topic} ends at ${endOffset}, but on ${host.node.name} at ${log.writtenOffset}`;
      if (host.running!.node.logs.futureLogs().some(({ topic }) => topic === model.topic))
        return `${host.node.name} is still moving ${model.topic}`;
    }
    return null;
  }

  /** Replicas get time to find and repair damage. Without any, the first difference is a failure. */
  #unrepaired(): string | null {
    for (const { host, model, log } of this.#replicas()) {
      this.#checkStart(host, model, log);
      try {
        model.checkReplica(host.node.name, host.node.disk, log);
      } catch (error) {
        if (this.world.counts.damages === 0) throw error;
        return (error as Error).message;
      }
    }
    return null;
  }
}

/** The remote store as one process sees it. Its calls take time, and end with the process. */
function slowFiles(files: Files, platform: Platform): Files {
  const slowly =
    <Args extends unknown[], T>(call: (...args: Args) => Promise<T>) =>
    (...args: Args): Promise<T> =>
      pause(platform, platform.random.below(40)).then(() => call(...args));
  const open: Files['open'] = (path, mode) => {
    const file = files.open(path, mode);
    return over(file, { read: slowly(file.read.bind(file)), write: slowly(file.write.bind(file)) });
  };
  return over(files, { open, remove: slowly((path: string) => files.remove(path)) });
}
