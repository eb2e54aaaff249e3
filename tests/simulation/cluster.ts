/**
 * Runs one seed of a whole cluster: its nodes, idempotent producers, a group and an administrator, first with faults for some virtual
 * seconds and then without, until everything is acknowledged and read and all replicas are in sync.
 */
import type { RunningNode } from '@millrace/broker';
import { seededRandom, Simulation } from '@millrace/platform/simulated';
import { administerFrom, TRIMMED_TOPIC, type Administering } from './administering.js';
import { BrokerHost } from './broker-host.js';
import { ClusterChaos } from './cluster-chaos.js';
import {
  bootstrapServersOf,
  clusterProperties,
  type ClusterShape,
  clusterShapes,
  controllersOf,
  hostOf,
  initialVotersOf,
} from './cluster-shape.js';
import { ClusterWatch } from './cluster-watch.js';
import { consumeOn, type Consuming } from './consuming.js';
import { type DiskRecord, recordsOfLog } from './disk-image.js';
import { GroupLedger } from './group-ledger.js';
import { operateFrom, type Operating } from './operating.js';
import { outcomeOf, type Outcome, type StoryOptions } from './one-broker.js';
import { PartitionLedger } from './partition-ledger.js';
import { produceFrom, type Producing } from './producing.js';
import { readBack } from './reading-back.js';
import { TopicsLedger } from './topics-ledger.js';
import { warmUp } from './warm-up.js';
import type { World } from './world.js';

export interface ClusterWorld extends World {
  readonly hosts: readonly BrokerHost[];
  /** Whether all nodes serve, and all replicas are in sync. */
  isWhole(): boolean;
}

const topics = new Map([
  ['orders', 3],
  ['payments', 2],
  [TRIMMED_TOPIC, 1],
]);
const REPLICATION_FACTOR = 3;
const CHAOS_MS = 15_000;
const MAX_CALM_MS = 240_000;
const MAX_EVENTS = 1_500_000;

/** The command that repeats a failure. */
export function clusterCommand(seed: number): string {
  return `npm run simulate -- 1 ${seed} clusters`;
}

/** The shape depends on the seed. Most have three nodes, because they are the fastest. */
export function shapeOf(seed: number): ClusterShape {
  if (seed % 10 === 9) return clusterShapes.separate;
  if (seed % 10 === 4) return clusterShapes.five;
  return seed % 5 === 2 ? clusterShapes.changing : clusterShapes.three;
}

export async function runCluster(seed: number, options: StoryOptions = {}): Promise<Outcome> {
  await warmUp();
  const simulation = new Simulation(seed);
  const story = new ClusterStory(simulation, seed, options);
  try {
    await story.run();
  } catch (error) {
    throw new Error(`${(error as Error).message}\n  ${clusterCommand(seed)}`, { cause: error });
  } finally {
    options.onEnd?.(story.logLines());
  }
  return story.outcome();
}

class ClusterStory {
  readonly #simulation: Simulation;
  readonly #seed: number;
  readonly #world: ClusterWorld;
  readonly #chaos: ClusterChaos;
  readonly #watch: ClusterWatch;
  readonly #producing: Producing = { sent: 0, acknowledged: 0, finished: 0 };
  readonly #consuming: Consuming = { reads: 0, returns: 0, isOver: false };
  readonly #administering: Administering = { topics: new TopicsLedger(), calls: 0, hasBegun: false, isOver: false };
  readonly #operating: Operating;
  readonly #members = ['member-0', 'member-1'];
  readonly #producers = ['producer-0', 'producer-1'];

  constructor(simulation: Simulation, seed: number, { wrap = (platform) => platform, onStarted = () => {} }: StoryOptions) {
    this.#simulation = simulation;
    this.#seed = seed;
    const random = seededRandom(simulation.random.uint32());
    const shape = shapeOf(seed);
    const variant = random.below(3);
    const started = (host: BrokerHost, running: RunningNode): void => {
      onStarted(running);
      this.#started(host, running);
    };
    const hosts = shape.nodes.map(({ id }): BrokerHost => {
      const host: BrokerHost = new BrokerHost(simulation, {
        name: hostOf(id),
        properties: withDefaults(clusterProperties(shape, id, variant), variant),
        observer: { onStarted: (running) => started(host, running) },
        planRestart: () => this.#chaos.planRestart(hostOf(id)),
        wrap,
        initialVoters: initialVotersOf(shape, id),
      });
      return host;
    });
    const names = [...topics].flatMap(([topic, count]) => Array.from({ length: count }, (_, partition) => `${topic}-${partition}`));
    const partitions = new Map(
      names.map((name) => [
        name,
        new PartitionLedger(name, { isDurable: false, mayLoseStart: name.startsWith(TRIMMED_TOPIC), isReplicated: true }),
      ]),
    );
    this.#world = {
      simulation,
      random,
      hosts,
      bootstrapServers: bootstrapServersOf(shape),
      replicationFactor: REPLICATION_FACTOR,
      partitions,
      group: new GroupLedger('group', { mayRepeatGenerations: true }),
      chaosEndsMs: CHAOS_MS,
      isCalmedDown: false,
      clients: [],
      failure: null,
      isWhole: () => notWhole(hosts) === null,
    };
    this.#operating = {
      brokers: shape.nodes.filter(({ isBroker }) => isBroker).map(({ id }) => id),
      candidates: shape.firstVoters === null ? [] : controllersOf(shape),
      topics,
      mayBegin: () => this.#administering.hasBegun,
      isOver: false,
    };
    this.#chaos = new ClusterChaos(this.#world, this.#members);
    this.#watch = new ClusterWatch(partitions, this.#administering.topics);
  }

  async run(): Promise<void> {
    const world = this.#world;
    this.#simulation.afterEvent((node) => this.#check(node));
    for (const host of world.hosts) host.start();
    this.#startClients();
    this.#chaos.begin();
    await this.#simulation.run({ maxTimeMs: CHAOS_MS + MAX_CALM_MS, maxEvents: MAX_EVENTS, until: () => this.#missing() === null });
    const missing = this.#missing();
    if (missing !== null) throw new Error(`seed ${this.#seed}: after ${(this.#simulation.timeMs / 1000).toFixed(0)} s: ${missing}`);
    await this.#simulation.complete(this.#finish(), { maxTimeMs: MAX_CALM_MS, maxEvents: MAX_EVENTS });
  }

  /** The log lines of all nodes, by node. */
  logLines(): string[] {
    return this.#world.hosts.flatMap(({ node }) => node.logger.lines.map((line) => `${node.name} ${line}`));
  }

  outcome(): Outcome {
    const parts = { producing: this.#producing, consuming: this.#consuming, administering: this.#administering };
    return outcomeOf(
      this.#seed,
      this.#world,
      parts,
      this.#world.hosts.reduce((sum, { starts }) => sum + starts, 0),
    );
  }

  #startClients(): void {
    const world = this.#world;
    const { random } = world;
    administerFrom(world, 'admin', this.#administering, topics);
    operateFrom(world, 'operator', this.#operating);
    for (const name of this.#producers)
      produceFrom(world, name, topics, this.#producing, {
        compression: random.below(3) === 0 ? 'lz4' : 'none',
        // Below the smallest segment that the administrator sets.
        batchSize: Math.min(3_900, 200 + random.below(4_000)),
      });
    const assignors = random.below(2) === 0 ? (['range'] as const) : (['cooperative-sticky'] as const);
    for (const name of this.#members)
      consumeOn(
        world,
        { name, topics: [...topics.keys()], assignors, isStatic: false, mayBegin: () => this.#administering.hasBegun },
        this.#consuming,
      );
  }

  /** Cheap, because it runs after every event. Looks only at the node that may have changed. */
  #check(node: string | null): void {
    const { failure, hosts } = this.#world;
    if (failure !== null) throw failure;
    for (const host of hosts) {
      if (node !== null && node !== host.node.name) continue;
      host.endIfFailed();
      this.#watch.check(host);
    }
  }

  #started(host: BrokerHost, running: RunningNode): void {
    // The node gives up when its metadata log fails; a supervisor then restarts it.
    running.failed.then(
      () => {
        if (host.running === running) host.crash(false);
      },
      () => {},
    );
    try {
      this.#watch.compareReplicas(host);
    } catch (error) {
      this.#world.failure ??= error as Error;
    }
  }

  /** What is still missing; null when the run may end. */
  #missing(): string | null {
    const { partitions, group, isCalmedDown, hosts } = this.#world;
    if (!isCalmedDown) return 'the faults have not ended';
    if (this.#producing.finished < this.#producers.length)
      return `${this.#producing.finished} of ${this.#producers.length} producers are done`;
    if (!this.#administering.isOver) return 'the administrator is not done';
    if (!this.#operating.isOver) return 'the operator is not done';
    for (const ledger of partitions.values()) {
      const offset = group.missing(ledger);
      if (offset !== null) return `${ledger.name}: no member has read offset ${offset}`;
    }
    return notWhole(hosts);
  }

  /** After the faults: the records that are read, the records on all disks and the responses must agree. */
  async #finish(): Promise<void> {
    const world = this.#world;
    for (const host of world.hosts) this.#watch.compareReplicas(host);
    await readBack(world, topics, (topic, partition) => onDisk(world.hosts, topic, partition));
    this.#consuming.isOver = true;
    for (const host of world.hosts) await host.stop();
  }
}

/** What keeps a cluster from being whole: see `ClusterWorld.isWhole`. */
export function notWhole(hosts: readonly BrokerHost[]): string | null {
  for (const { isServing, node } of hosts) if (!isServing) return `${node.name} does not serve`;
  const voters = new Set(hosts.map(({ running }) => running!.node.quorum.voters.map(({ id }) => id).join()));
  if (voters.size > 1) return `nodes know different voters: ${[...voters].join(' and ')}`;
  for (const topic of newestImage(hosts).topics.byId.values()) {
    for (const [index, { isr, replicas, leader }] of topic.partitions.entries()) {
      if (isr.length < replicas.length || leader < 0) return `${topic.name}-${index}: leader ${leader}, in sync are ${isr.join(', ')}`;
    }
  }
  return null;
}

/** The image of a node that is not cut off from the controllers. */
export function newestImage(hosts: readonly BrokerHost[]): RunningNode['node']['image'] {
  return hosts.map(({ running }) => running!.node.image).reduce((one, other) => (other.offset > one.offset ? other : one));
}

/** The records of the leader. Just after an election it may not know yet that it leads. */
export function onDisk(hosts: readonly BrokerHost[], topic: string, partition: number): DiskRecord[] {
  const { id, partitions } = newestImage(hosts).topicByName(topic)!;
  const { leader } = partitions[partition]!;
  const { node, running } = hosts.find((host) => host.running!.nodeId === leader)!;
  return recordsOfLog(node.disk, running!.node.partitions.get(id, partition)!.log);
}

/** A third of the seeds leave out the replication settings, whose defaults must give the same guarantees. */
function withDefaults(properties: Record<string, string>, variant: number): Record<string, string> {
  const { 'default.replication.factor': _factor, 'min.insync.replicas': _minimum, ...rest } = properties;
  return variant === 0 ? rest : properties;
}
