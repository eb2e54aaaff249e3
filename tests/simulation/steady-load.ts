/**
 * Runs one seed of a cluster whose links have 1 to 150 ms of delay and whose clients never pause. An operator moves partitions, restarts all
 * nodes one after the other, and has one crash or cut off. Each step must complete while the load goes on: the other simulations end their
 * load before they demand progress, and so cannot see work that only ends in a quiet cluster.
 */
import { Admin } from '@millrace/admin';
import { resultsOf } from '@millrace/admin/internal';
import type { Platform } from '@millrace/platform';
import { seededRandom, Simulation } from '@millrace/platform/simulated';
import { ErrorCode } from '@millrace/protocol';
import { responseOrNull } from './administering.js';
import { BrokerHost } from './broker-host.js';
import { bootstrapServersOf, clusterProperties, type ClusterShape, hostOf } from './cluster-shape.js';
import { ClusterWatch } from './cluster-watch.js';
import { type ClusterWorld, newestImage, notWhole, onDisk } from './cluster.js';
import { transactionsOfLog } from './disk-image.js';
import { GroupLedger } from './group-ledger.js';
import { type Outcome, outcomeOf, type StoryOptions } from './one-broker.js';
import { PartitionLedger, sentBy } from './partition-ledger.js';
import { SteadyLoad, TRANSACTIONS_PARTITIONS, TRANSACTIONS_TOPIC } from './steady-clients.js';
import { TopicsLedger } from './topics-ledger.js';
import { warmUp } from './warm-up.js';
import { clientNode, pause } from './world.js';

const brokers = [1, 2, 3, 4];
const shape: ClusterShape = {
  name: '3 combined nodes and a broker',
  nodes: brokers.map((id) => ({ id, isController: id < 4, isBroker: true })),
  firstVoters: null,
};
/** The leader of `pairs` commits alone while its follower is away, so it never has to wait for that one. */
const topics = [
  { topic: 'orders', partitions: 1, replicationFactor: 3, configs: {} },
  { topic: 'pairs', partitions: 1, replicationFactor: 2, configs: { 'min.insync.replicas': '1' } },
  { topic: TRANSACTIONS_TOPIC, partitions: TRANSACTIONS_PARTITIONS, replicationFactor: 3, configs: {} },
];
const plainTopics = new Map(topics.slice(0, 2).map(({ topic, partitions }) => [topic, partitions]));
const clients = ['operator', 'producer', 'transactor', 'pipelining'];
const settings = {
  'transaction.state.log.replication.factor': '3',
  'transaction.state.log.min.isr': '2',
  'transaction.state.log.num.partitions': '2',
  'replica.lag.time.max.ms': '10000',
};
const MOST_DELAY_MS = 150;
const MAX_EVENTS = 5_000_000;

export async function runSteadyLoad(seed: number, options: StoryOptions = {}): Promise<Outcome> {
  await warmUp();
  const story = new SteadyStory(seed, options);
  try {
    return await story.run();
  } catch (error) {
    const command = `npm run simulate -- 1 ${seed} steady-load`;
    throw new Error(`${(error as Error).message}\n  ${command}`, { cause: error });
  } finally {
    options.onEnd?.(story.logLines());
  }
}

class SteadyStory {
  readonly #seed: number;
  readonly #world: ClusterWorld;
  readonly #load: SteadyLoad;
  readonly #topics = new TopicsLedger();
  readonly #watch: ClusterWatch;
  readonly #platform: Platform;

  constructor(seed: number, { wrap = (platform) => platform, onStarted = () => {} }: StoryOptions) {
    const simulation = new Simulation(seed);
    const random = seededRandom(simulation.random.uint32());
    const variant = random.below(3);
    const hosts = brokers.map(
      (id) =>
        new BrokerHost(simulation, {
          name: hostOf(id),
          properties: { ...clusterProperties(shape, id, variant), ...settings },
          observer: { onStarted },
          planRestart: () => ({ delayMs: 100 + random.below(1_500), crashAtCall: 0, powerLost: false }),
          wrap,
          initialVoters: 'none',
        }),
    );
    const names = [...plainTopics.keys()].map((topic) => `${topic}-0`);
    this.#seed = seed;
    this.#world = {
      simulation,
      random,
      hosts,
      bootstrapServers: bootstrapServersOf(shape),
      replicationFactor: 3,
      partitions: new Map(
        names.map((name) => [name, new PartitionLedger(name, { isDurable: false, mayLoseStart: false, isReplicated: true })]),
      ),
      group: new GroupLedger('none'),
      chaosEndsMs: Infinity,
      isCalmedDown: false,
      clients: [],
      failure: null,
      isWhole: () => notWhole(hosts) === null,
    };
    this.#load = new SteadyLoad(this.#world);
    this.#watch = new ClusterWatch(this.#world.partitions, this.#topics);
    this.#platform = clientNode(this.#world, 'operator').platform;
    this.#placeMachines();
  }

  async run(): Promise<Outcome> {
    const world = this.#world;
    const { simulation, hosts, group } = world;
    simulation.afterEvent((node) => {
      if (world.failure !== null) throw world.failure;
      for (const host of hosts) if (node === null || node === host.node.name) this.#watch.check(host);
    });
    for (const host of hosts) host.start();
    await simulation.complete(this.#operate(), { maxEvents: MAX_EVENTS });
    this.#compare();
    const { acknowledged, commits } = this.#load;
    group.commits = commits;
    const parts = {
      producing: { sent: acknowledged, acknowledged, finished: 1 },
      consuming: { reads: 0, returns: 0, isOver: true },
      administering: { topics: this.#topics, calls: 0, hasBegun: true, isOver: true },
    };
    const starts = hosts.reduce((sum, host) => sum + host.starts, 0);
    return outcomeOf(this.#seed, world, parts, starts);
  }

  logLines(): string[] {
    return this.#world.hosts.flatMap(({ node }) => node.logger.lines.map((line) => `${node.name} ${line}`));
  }

  /** Short links are as likely as long ones. Clients are near the cluster in most seeds, because only then they load it evenly. */
  #placeMachines(): void {
    const { simulation, random } = this.#world;
    const place = (one: string, other: string, mostMs: number): void =>
      simulation.network.setDistance(one, other, mostMs ** random.float());
    const mostOfClients = this.#seed % 4 === 0 ? MOST_DELAY_MS : 10;
    for (const id of brokers) {
      for (const other of brokers) if (other < id) place(hostOf(id), hostOf(other), MOST_DELAY_MS);
      for (const client of clients) place(hostOf(id), client, mostOfClients);
    }
  }

  async #operate(): Promise<void> {
    const { bootstrapServers, random } = this.#world;
    const load = this.#load;
    const admin = new Admin({ bootstrapServers, platform: this.#platform, requestTimeoutMs: 3_000, defaultApiTimeoutMs: 10_000 });
    await this.#untilWhole('the start');
    await load.inTime(() => 'the topics are not created', this.#createTopics(admin));
    load.produce('producer', plainTopics, 15 + random.below(25));
    load.transact('transactor');
    load.pipeline('pipelining', brokers, this.#seed % 3 !== 0);
    const steps = [
      () => this.#move(admin, 'orders'),
      () => this.#move(admin, 'pairs'),
      () => this.#move(admin, TRANSACTIONS_TOPIC),
      () => this.#restartAll(),
      () => this.#loseOne(),
    ];
    while (steps.length > 0) {
      await pause(this.#platform, 200 + random.below(1_000));
      await steps.splice(random.below(steps.length), 1)[0]!();
    }
    load.isOver = true;
    await this.#until(() => (load.running > 0 ? `${load.running} clients do not end` : this.#openTransaction()));
    await admin.close();
  }

  async #createTopics(admin: Admin): Promise<void> {
    const exists = ({ error }: { error: { code: number } | null }): boolean =>
      error === null || error.code === ErrorCode.TOPIC_ALREADY_EXISTS;
    while ((await responseOrNull(() => resultsOf(admin.createTopics(topics))))?.every(exists) !== true);
  }

  /** Replaces one replica, which can be the leader. */
  async #move(admin: Admin, topic: string): Promise<void> {
    const { hosts, random } = this.#world;
    const current = (): readonly number[] => newestImage(hosts).topicByName(topic)!.partitions[0]!.replicas;
    const spare = brokers.filter((id) => !current().includes(id));
    const replicas = current().with(random.below(current().length), spare[random.below(spare.length)]!);
    const request = async (): Promise<void> => {
      while (
        (await responseOrNull(() => resultsOf(admin.alterPartitionReassignments([{ topic, partition: 0, replicas }]))))?.[0]?.error !== null
      );
    };
    await this.#load.inTime(() => `the reassignment of ${topic}-0 is refused`, request());
    await this.#until(() => (current().join() === replicas.join() ? null : `the reassignment of ${topic}-0 does not end`));
  }

  /** As an operator does it: the next node stops only when all replicas are in sync again. */
  async #restartAll(): Promise<void> {
    for (const host of this.#world.hosts) {
      await this.#load.inTime(() => `${host.node.name} does not stop`, host.stop());
      await this.#untilWhole(`the restart of ${host.node.name}`);
    }
  }

  /** Without a loss of power, because `pairs` has acknowledged records on one node. */
  async #loseOne(): Promise<void> {
    const { hosts, random, simulation } = this.#world;
    const host = hosts[random.below(hosts.length)]!;
    if (random.below(2) === 0) host.crash(false);
    else {
      for (const { node } of hosts) if (node !== host.node) simulation.network.partition(node.name, host.node.name);
      await pause(this.#platform, 1_000 + random.below(5_000));
      simulation.network.heal();
    }
    await this.#untilWhole(`the loss of ${host.node.name}`);
  }

  #untilWhole(after: string): Promise<void> {
    return this.#until(() => {
      const missing = notWhole(this.#world.hosts);
      return missing === null ? null : `after ${after}, ${missing}`;
    });
  }

  async #until(missing: () => string | null): Promise<void> {
    const poll = async (): Promise<void> => {
      while (missing() !== null) await pause(this.#platform, 100);
    };
    await this.#load.inTime(() => missing() ?? '', poll());
  }

  #openTransaction(): string | null {
    for (const { running } of this.#world.hosts) {
      for (const { name, isLeader, log } of running?.node.partitions.all() ?? [])
        if (isLeader && log.firstUnstableOffset !== null) return `${name}: a transaction is open from offset ${log.firstUnstableOffset}`;
    }
    return notWhole(this.#world.hosts);
  }

  /** The disks must have each acknowledged record and each committed transaction once, in the order of its producer. */
  #compare(): void {
    const { hosts } = this.#world;
    for (const host of hosts) this.#watch.compareReplicas(host);
    const stored = [...plainTopics.keys()].reduce((sum, topic) => sum + onDisk(hosts, topic, 0).length, 0);
    if (stored !== this.#load.acknowledged)
      throw new Error(`${this.#load.acknowledged} records were acknowledged, and ${stored} are stored`);
    const { id, partitions } = newestImage(hosts).topicByName(TRANSACTIONS_TOPIC)!;
    for (const [index, { leader }] of partitions.entries()) {
      const { node, running } = hosts[leader - 1]!;
      const records = transactionsOfLog(node.disk, running!.node.partitions.get(id, index)!.log);
      const found = records.flatMap(({ outcome, value }) => (outcome === 'committed' ? [value] : []));
      if (byProducer(found) !== byProducer(this.#load.committed[index]!))
        throw new Error(
          `${TRANSACTIONS_TOPIC}-${index} has ${byProducer(found)}, and ${byProducer(this.#load.committed[index]!)} was committed`,
        );
    }
  }
}

/** The sort is stable, so it keeps the order within each producer. */
function byProducer(values: readonly string[]): string {
  return values.toSorted((left, right) => sentBy(left).producer.localeCompare(sentBy(right).producer)).join(' ');
}
