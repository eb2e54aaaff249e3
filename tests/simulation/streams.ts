/**
 * Runs one seed of Kafka Streams on one node or three: two instances add up the orders of each customer exactly once, while brokers, network
 * and instances fail. In the end each committed order is in exactly one result, and in the order of the repartition topic. Every other seed
 * has a cache, which leaves out results: there the last ones must be the sums of all orders. Two of three seeds have a streams group
 * (KIP-1071), the others a classic one, and two of five have standby tasks. Four of seven have async functions before and after the
 * sum, of which some outlast a rebalance.
 */
import { Admin } from '@millrace/admin';
import { resultsOf } from '@millrace/admin/internal';
import { NetworkError, type Random } from '@millrace/platform';
import { seededRandom, Simulation, type SimulatedNode } from '@millrace/platform/simulated';
import { Producer, TransactionError } from '@millrace/producer';
import { ErrorCode, KafkaError } from '@millrace/protocol';
import { KafkaStreams, StreamsBuilder, type ProcessingGuarantee, type Topology } from '@millrace/streams';
import { responseOrNull } from './administering.js';
import { BrokerHost } from './broker-host.js';
import { ClusterChaos } from './cluster-chaos.js';
import { bootstrapServersOf, clusterProperties, clusterShapes, hostOf, type ClusterShape } from './cluster-shape.js';
import { type ClusterWorld, notWhole } from './cluster.js';
import { type TransactionalRecord, transactionsOfLog } from './disk-image.js';
import { GroupLedger } from './group-ledger.js';
import { outcomeOf, type Outcome } from './one-broker.js';
import { TopicsLedger } from './topics-ledger.js';
import { warmUp } from './warm-up.js';
import { clientNode, go, isCalm, pause, pick } from './world.js';
import { allowLoggedErrors } from '../settings/logged-errors.js';

export const oneNode: ClusterShape = { name: '1 node', nodes: [{ id: 1, isController: true, isBroker: true }], firstVoters: [1] };
const PARTITIONS = 2;
const [input, output] = ['orders', 'revenue'];
const CUSTOMERS = 5;
const instances = ['app-a', 'app-b'];
const CHAOS_MS = 8_000;
const MAX_CALM_MS = 180_000;
const MAX_EVENTS = 2_000_000;
const MIN_ORDERS = 40;

interface Order {
  readonly customer: string;
  readonly total: number;
}

interface Result {
  readonly customer: string;
  readonly sum: number;
}

export interface StreamsStoryOptions {
  /** False plants a bug: the state is lost with its instance. */
  readonly logging?: boolean;
  /** 'at_least_once' plants a bug: after a crash, records count twice. */
  readonly processingGuarantee?: ProcessingGuarantee;
  /** Replaces the faults of the cluster: at some moment, no broker is available for this long. Instances are not replaced. */
  readonly outageMs?: number;
  /** Receives the log lines of all machines, to analyse a failure. */
  readonly onEnd?: (lines: string[]) => void;
}

export async function runStreams(seed: number, options: StreamsStoryOptions = {}): Promise<Outcome> {
  await warmUp();
  const story = new StreamsStory(seed, options);
  try {
    return await story.run();
  } catch (error) {
    if (options.outageMs !== undefined) throw error;
    const command = `npm run simulate -- 1 ${seed} streams`;
    throw new Error(`${(error as Error).message}\n  ${command}`, { cause: error });
  } finally {
    options.onEnd?.(story.logLines());
  }
}

/** Returns its argument, at once or later. */
type LookUp = <T>(value: T) => T | Promise<T>;

function topology(logging: boolean, lookUp: LookUp): Topology {
  const builder = new StreamsBuilder();
  builder
    .stream<string, Order>(input)
    .mapValues((order) => lookUp(order), { concurrency: 4 })
    .groupBy((_key, { customer }) => customer)
    .aggregate(
      () => 0,
      (_customer, { total }, sum) => sum + total,
      { store: 'sums', logging },
    )
    .toStream()
    .mapValues((sum, customer) => lookUp<Result>({ customer, sum }))
    .to(output);
  return builder.build();
}

const standbysOf = (seed: number): number => (seed % 5 < 2 ? 1 : 0);

/** Errors that an application must expect while brokers are away. */
const isExpected = (error: unknown): boolean => error instanceof KafkaError || error instanceof NetworkError;

class StreamsStory {
  readonly #seed: number;
  readonly #options: StreamsStoryOptions;
  readonly #simulation: Simulation;
  readonly #random: Random;
  readonly #world: ClusterWorld;
  readonly #chaos: ClusterChaos;
  readonly #hosts: readonly BrokerHost[];
  readonly #running = new Set<SimulatedNode>();
  readonly #hasCache: boolean;
  #hasTopics = false;
  #hasFed = false;
  #isOver = false;
  #starts = 0;

  constructor(seed: number, options: StreamsStoryOptions) {
    this.#seed = seed;
    this.#options = options;
    // Without a cache, a planted bug shows in the first wrong result.
    this.#hasCache = seed % 2 === 0 && options.logging === undefined && options.processingGuarantee === undefined;
    this.#simulation = new Simulation(seed);
    this.#random = seededRandom(this.#simulation.random.uint32());
    const shape = seed % 4 < 3 ? oneNode : clusterShapes.three;
    const variant = this.#random.below(3);
    this.#hosts = shape.nodes.map(
      ({ id }) =>
        new BrokerHost(this.#simulation, {
          name: hostOf(id),
          properties: { ...propertiesOf(shape, id, variant), 'group.streams.num.standby.replicas': String(standbysOf(seed)) },
          observer: { onStarted: () => {} },
          planRestart: () => this.#chaos.planRestart(hostOf(id)),
          wrap: (platform) => platform,
          initialVoters: shape === oneNode ? 'standalone' : 'none',
        }),
    );
    this.#world = {
      simulation: this.#simulation,
      random: this.#random,
      hosts: this.#hosts,
      bootstrapServers: bootstrapServersOf(shape),
      replicationFactor: shape.nodes.length,
      partitions: new Map(),
      group: new GroupLedger('sums'),
      chaosEndsMs: CHAOS_MS + (options.outageMs ?? 0),
      isCalmedDown: false,
      clients: [],
      failure: null,
      isWhole: () => notWhole(this.#hosts) === null,
    };
    this.#chaos = new ClusterChaos(this.#world, ['feeder']);
  }

  async run(): Promise<Outcome> {
    this.#simulation.afterEvent((node) => this.#check(node));
    for (const host of this.#hosts) host.start();
    this.#createTopics();
    this.#feed();
    for (const name of instances) this.#runInstance(clientNode(this.#world, name));
    if (this.#options.outageMs === undefined) this.#chaos.begin();
    else this.#planOutage(this.#options.outageMs);
    this.#disturbInstances();
    await this.#until(() => this.#unprocessed());
    this.#isOver = true;
    await this.#until(() => (this.#running.size > 0 ? 'the instances have not ended' : null));
    const orders = this.#compare();
    const producing = { sent: orders, acknowledged: orders, finished: 1 };
    const consuming = { reads: this.#committed(output).length, returns: 0, isOver: true };
    const administering = { topics: new TopicsLedger(), calls: 0, hasBegun: true, isOver: true };
    return outcomeOf(this.#seed, this.#world, { producing, consuming, administering }, this.#starts);
  }

  logLines(): string[] {
    const names = [...this.#hosts.map(({ node }) => node.name), ...this.#world.clients];
    return names.flatMap((name) => this.#simulation.node(name).logger.lines.map((line) => `${name} ${line}`));
  }

  #createTopics(): void {
    const node = clientNode(this.#world, 'admin');
    go(this.#world, node, async () => {
      const { bootstrapServers, replicationFactor } = this.#world;
      const admin = new Admin({ bootstrapServers, platform: node.platform, requestTimeoutMs: 2_000, defaultApiTimeoutMs: 10_000 });
      for (const topic of [input, output]) {
        for (let exists = false; !exists;) {
          const made = await responseOrNull(() => resultsOf(admin.createTopics([{ topic, partitions: PARTITIONS, replicationFactor }])));
          const error = made?.[0]?.error ?? null;
          exists = made !== null && (error === null || error.code === ErrorCode.TOPIC_ALREADY_EXISTS);
        }
      }
      await admin.close();
      this.#hasTopics = true;
    });
  }

  /** Writes orders in transactions, so that the log says which ones count. */
  #feed(): void {
    const node = clientNode(this.#world, 'feeder');
    const begin = (): void =>
      go(this.#world, node, async () => {
        const { platform } = node;
        const { random } = platform;
        while (!this.#hasTopics) await pause(platform, 50);
        let producer = this.#feeder(node);
        while (!isCalm(this.#world) || this.#orders().length < MIN_ORDERS) {
          try {
            await producer.transaction((txn) => {
              for (let count = 1 + random.below(5); count > 0; count--) {
                const value: Order = { customer: `c${random.below(CUSTOMERS)}`, total: 1 + random.below(1_000_000) };
                void txn.send({ topic: input, partition: random.below(PARTITIONS), value: JSON.stringify(value) });
              }
            });
          } catch (error) {
            if (!isExpected(error)) throw error;
            if (error instanceof TransactionError && error.isFatal) {
              await producer.close({ timeoutMs: 500 });
              producer = this.#feeder(node);
            }
          }
          await pause(platform, random.below(200));
        }
        await producer.close();
        this.#hasFed = true;
      });
    node.onCrash = () =>
      this.#simulation.after(200 + this.#random.below(3_000), () => {
        node.restart();
        begin();
      });
    begin();
  }

  #feeder({ platform }: SimulatedNode): Producer {
    const { bootstrapServers } = this.#world;
    const timeouts = { requestTimeoutMs: 2_000, deliveryTimeoutMs: 8_000, maxBlockMs: 10_000, transactionTimeoutMs: 5_000 };
    return new Producer({ bootstrapServers, platform, transactionalId: 'feeder', ...timeouts });
  }

  #runInstance(node: SimulatedNode): void {
    const begin = (): void => {
      this.#running.add(node);
      go(this.#world, node, async () => {
        while (!this.#hasTopics) await pause(node.platform, 50);
        while (!this.#isOver) await this.#runOnce(node);
        this.#running.delete(node);
      });
    };
    node.onCrash = () => {
      this.#running.delete(node);
      this.#simulation.after(200 + this.#random.below(4_000), () => {
        node.restart();
        begin();
      });
    };
    begin();
  }

  /** Runs an instance until it is replaced, as in a deployment. */
  async #runOnce(node: SimulatedNode): Promise<void> {
    const { platform } = node;
    const { random } = platform;
    const { logging = true, processingGuarantee = 'exactly_once_v2' } = this.#options;
    this.#starts++;
    const isClassic = this.#seed % 3 === 0;
    const delayMs = (): number => (random.below(30) === 0 ? random.below(1_500) : random.below(20));
    const lookUp: LookUp = (value) => (this.#seed % 7 < 3 || random.below(4) === 0 ? value : pause(platform, delayMs()).then(() => value));
    const app = new KafkaStreams(topology(logging, lookUp), {
      applicationId: 'sums',
      bootstrapServers: this.#world.bootstrapServers,
      platform,
      processingGuarantee,
      ...(isClassic ? { numStandbyReplicas: standbysOf(this.#seed) } : { groupProtocol: 'streams' }),
      commitIntervalMs: 20 + random.below(400),
      cacheMaxBytes: this.#hasCache ? 1_000 : 0,
      stopTimeoutMs: random.below(3) * 100,
      requestTimeoutMs: 2_000,
      consumer: {
        ...(isClassic && { sessionTimeoutMs: 3_000, heartbeatIntervalMs: 1_000 }),
        maxPollIntervalMs: 6_000,
        fetchMaxWaitMs: 300,
        defaultApiTimeoutMs: 5_000,
      },
      producer: { deliveryTimeoutMs: 8_000, maxBlockMs: 10_000 },
      // An instance survives everything that happens to the cluster.
      onError: (error) => {
        this.#world.failure ??= error;
      },
    });
    try {
      await app.start();
    } catch (error) {
      if (!isExpected(error)) throw error;
      await pause(platform, 500);
    }
    const endMs =
      this.#simulation.timeMs + (isCalm(this.#world) || this.#options.outageMs !== undefined ? Infinity : 500 + random.below(8_000));
    while (!this.#isOver && app.state !== 'ERROR' && this.#simulation.timeMs < endMs) await pause(platform, 100);
    // The close is a fault too: it waits at most 200 ms for promises, and the instance may have lost its membership or its transaction.
    allowLoggedErrors('closed without a last commit');
    await app.close();
  }

  #planOutage(outageMs: number): void {
    const { network } = this.#simulation;
    const links = this.#hosts.flatMap(({ node }) => this.#world.clients.map((client) => [node.name, client] as const));
    const refuse = (): void => {
      for (const { node } of this.#hosts) network.refuse(node.name, true);
      for (const [broker, client] of links) network.reset(broker, client);
    };
    const begin = pick<() => void>(this.#random, [
      [1, () => links.forEach(([broker, client]) => network.partition(broker, client))],
      [1, () => this.#hosts.forEach(({ node }) => node.pause(outageMs))],
      [1, refuse],
    ]);
    const startMs = this.#random.below(CHAOS_MS);
    this.#simulation.after(startMs, begin);
    this.#simulation.after(startMs + outageMs, () => {
      network.heal();
      for (const { node } of this.#hosts) network.refuse(node.name, false);
      this.#world.isCalmedDown = true;
    });
  }

  #disturbInstances(): void {
    const next = (): void => {
      if (this.#simulation.timeMs >= CHAOS_MS) return;
      const node = this.#simulation.node(instances[this.#random.below(instances.length)]!);
      if (!node.crashed)
        pick<() => void>(this.#random, [
          [2, () => node.crash({ powerLost: false })],
          [3, () => node.pause(500 + this.#random.below(8_000))],
        ])();
      this.#simulation.after(500 + this.#random.below(3_000), next);
    };
    this.#simulation.after(3_000 + this.#random.below(2_000), next);
  }

  #check(node: string | null): void {
    if (this.#world.failure !== null) throw this.#world.failure;
    for (const host of this.#hosts) if (node === null || node === host.node.name) host.endIfFailed();
  }

  async #until(missing: () => string | null): Promise<void> {
    const { timeMs: startedMs } = this.#simulation;
    for (let left = missing(); left !== null; left = missing()) {
      if (this.#simulation.timeMs > startedMs + this.#world.chaosEndsMs + MAX_CALM_MS || this.#simulation.events > MAX_EVENTS)
        throw new Error(`seed ${this.#seed}: after ${(this.#simulation.timeMs / 1000).toFixed(0)} s: ${left}`);
      await this.#simulation.run({ maxTimeMs: 250 });
    }
  }

  #unprocessed(): string | null {
    if (!this.#world.isCalmedDown) return 'the faults have not ended';
    if (!this.#hasFed) return 'the feeder is not done';
    const notServing = notWhole(this.#hosts);
    if (notServing !== null) return notServing;
    if (this.#hasCache) {
      const sum = (totals: Iterable<number>): number => [...totals].reduce((left, right) => left + right, 0);
      const [total, results] = [sum(this.#orders().map((order) => order.total)), sum(this.#lastSums().values())];
      // Too large a sum stays, and is found at the end.
      return results < total ? `the results add up to ${results} of ${total}` : null;
    }
    const [orders, results] = [this.#orders().length, this.#committed(output).length];
    return results < orders ? `of ${orders} orders, ${results} have a result` : null;
  }

  #lastSums(): Map<string, number> {
    return new Map(
      this.#committed(output)
        .map(({ value }) => JSON.parse(value) as Result)
        .map(({ customer, sum }) => [customer, sum]),
    );
  }

  #orders(): Order[] {
    return this.#committed(input).map(({ value }) => JSON.parse(value) as Order);
  }

  /** Without a cache, each result is the sum of the one before and of one more order. */
  #compare(): number {
    const orders = this.#orders();
    if (this.#hasCache) {
      const sums = new Map<string, number>();
      for (const { customer, total } of orders) sums.set(customer, (sums.get(customer) ?? 0) + total);
      for (const [customer, last] of this.#lastSums())
        if (last !== sums.get(customer))
          throw new Error(`seed ${this.#seed}: the orders of ${customer} are ${sums.get(customer)}, and its results add up to ${last}`);
      return orders.length;
    }
    const results = this.#committed(output).map(({ value }) => JSON.parse(value) as Result);
    for (let index = 0; index < CUSTOMERS; index++) {
      const customer = `c${index}`;
      const sums = results.filter((result) => result.customer === customer).map(({ sum }) => sum);
      const added = sums.map((sum, place) => sum - (sums[place - 1] ?? 0)).toSorted((left, right) => left - right);
      const totals = orders
        .filter((order) => order.customer === customer)
        .map(({ total }) => total)
        .toSorted((left, right) => left - right);
      if (added.join() !== totals.join())
        throw new Error(`seed ${this.#seed}: the orders of ${customer} are ${totals.join()}, and its results add ${added.join()}`);
    }
    return orders.length;
  }

  /** What the leaders have on their disks. */
  #committed(topic: string): TransactionalRecord[] {
    const records: TransactionalRecord[] = [];
    for (const { running, node } of this.#hosts)
      for (const partition of running?.node.partitions.all() ?? [])
        if (partition.isLeader && partition.topic === topic) records.push(...transactionsOfLog(node.disk, partition.log));
    return records.filter(({ outcome }) => outcome === 'committed');
  }
}

export function propertiesOf(shape: ClusterShape, id: number, variant: number): Record<string, string> {
  const replicas = String(shape.nodes.length);
  const inSync = String(Math.min(2, shape.nodes.length));
  return {
    ...clusterProperties(shape, id, variant),
    'default.replication.factor': replicas,
    'min.insync.replicas': inSync,
    'offsets.topic.replication.factor': replicas,
    'transaction.state.log.replication.factor': replicas,
    'transaction.state.log.min.isr': inSync,
    'transaction.state.log.num.partitions': '2',
    'transaction.abort.timed.out.transaction.cleanup.interval.ms': '1000',
    'group.streams.session.timeout.ms': '3000',
    'group.streams.min.session.timeout.ms': '3000',
    'group.streams.heartbeat.interval.ms': '300',
    'group.streams.min.heartbeat.interval.ms': '300',
    'group.streams.initial.rebalance.delay.ms': '0',
  };
}
