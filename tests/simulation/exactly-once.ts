/**
 * Runs one seed of exactly-once processing on one node or three: workers copy records in transactions, first with faults of brokers, network
 * and clients, and then without, until each committed input has its outputs.
 */
import { Admin } from '@millrace/admin';
import { resultsOf } from '@millrace/admin/internal';
import type { RunningNode } from '@millrace/broker';
import type { ConsumerOptions } from '@millrace/consumer';
import type { Platform, Random } from '@millrace/platform';
import { seededRandom, Simulation } from '@millrace/platform/simulated';
import { Producer } from '@millrace/producer';
import { ErrorCode } from '@millrace/protocol';
import { responseOrNull } from './administering.js';
import { BrokerHost } from './broker-host.js';
import { ClusterChaos } from './cluster-chaos.js';
import { bootstrapServersOf, clusterProperties, type ClusterShape, clusterShapes, hostOf } from './cluster-shape.js';
import { type ClusterWorld, notWhole } from './cluster.js';
import { type TransactionalRecord, transactionsOfLog } from './disk-image.js';
import { checkOutputs, ExactlyOnceLedger } from './exactly-once-ledger.js';
import { GroupLedger } from './group-ledger.js';
import { type Outcome, outcomeOf, type StoryOptions } from './one-broker.js';
import { AUDIT_TOPIC, feedFrom, GROUP_ID, INPUT_TOPIC, OUTPUT_TOPIC, type Processing, readFrom, Worker } from './processing.js';
import { TopicsLedger } from './topics-ledger.js';
import { warmUp } from './warm-up.js';
import { clientNode, go, isCalm, pause, pick } from './world.js';

/** Errors of moves that are not possible now. */
const refusals: ReadonlySet<number> = new Set([
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.INVALID_REPLICA_ASSIGNMENT,
  ErrorCode.ELECTION_NOT_NEEDED,
]);

type Partition = NonNullable<ReturnType<RunningNode['node']['partitions']['get']>>;

const oneNode: ClusterShape = { name: '1 node', nodes: [{ id: 1, isController: true, isBroker: true }], firstVoters: [1] };
const CHAOS_MS = 8_000;
/** The faults must outlast the first rebalance by far to meet open transactions of several calls. */
const RUN_CHAOS_MS = 20_000;
const MAX_CALM_MS = 120_000;
const MAX_EVENTS = 1_000_000;
const STEP_MS = 250;
const workerIds = ['worker-1', 'worker-2'];

/** The command that repeats a failure. */
const commandFor = (seed: number): string => `npm run simulate -- 1 ${seed} exactly-once`;

export async function runExactlyOnce(seed: number, options: StoryOptions = {}): Promise<Outcome> {
  await warmUp();
  const story = new ExactlyOnceStory(seed, options);
  try {
    await story.run();
  } catch (error) {
    throw new Error(`${(error as Error).message}\n  ${commandFor(seed)}`, { cause: error });
  } finally {
    options.onEnd?.(story.logLines());
  }
  return story.outcome();
}

/** Most seeds have one node, because they are three times as fast. */
const nodesOf = (seed: number): 1 | 3 => (seed % 5 < 3 ? 1 : 3);

/** In the other seeds, the workers poll and make their own transactions. */
const usesRun = (seed: number): boolean => [2, 3, 4].includes(seed % 7);

class ExactlyOnceStory {
  readonly #seed: number;
  readonly #simulation: Simulation;
  readonly #world: ClusterWorld;
  readonly #processing: Processing;
  /** With the number of their partitions. */
  readonly #topics: ReadonlyMap<string, number>;
  readonly #chaos: ClusterChaos;
  readonly #upgradesTo: number | null;
  readonly #stable = new WeakMap<Partition, { epoch: number; offset: number }>();
  #workers: Worker[] = [];
  #hasTopics = false;

  constructor(seed: number, { wrap = (platform) => platform, onStarted = () => {} }: StoryOptions) {
    this.#seed = seed;
    this.#simulation = new Simulation(seed);
    const simulation = this.#simulation;
    const random = seededRandom(simulation.random.uint32());
    const shape = nodesOf(seed) === 1 ? oneNode : clusterShapes.three;
    const variant = random.below(3);
    const version = [0, 1, 2, 2][random.below(4)]!;
    this.#upgradesTo = version < 2 && random.below(2) === 0 ? 2 : null;
    const hosts = shape.nodes.map(
      ({ id }) =>
        new BrokerHost(simulation, {
          name: hostOf(id),
          properties: propertiesOf(shape, id, variant),
          features: new Map([['transaction.version', version]]),
          observer: { onStarted },
          planRestart: () => this.#chaos.planRestart(hostOf(id)),
          wrap,
          initialVoters: shape === oneNode ? 'standalone' : 'none',
        }),
    );
    this.#world = {
      simulation,
      random,
      hosts,
      bootstrapServers: bootstrapServersOf(shape),
      replicationFactor: shape.nodes.length,
      partitions: new Map(),
      group: new GroupLedger('workers'),
      chaosEndsMs: usesRun(seed) ? RUN_CHAOS_MS : CHAOS_MS,
      isCalmedDown: false,
      clients: [],
      failure: null,
      isWhole: () => notWhole(hosts) === null,
    };
    // Calls can share a transaction across partitions only if a worker has several.
    const partitions = usesRun(seed) ? 6 : 2;
    this.#topics = new Map([
      [INPUT_TOPIC, partitions],
      [OUTPUT_TOPIC, partitions],
      [AUDIT_TOPIC, 1],
    ]);
    this.#processing = {
      ledger: new ExactlyOnceLedger(),
      partitions,
      usesRun: usesRun(seed),
      consumer: groupOptions(random),
      mayBegin: () => this.#hasTopics,
      fed: 0,
      hasFed: false,
      isOver: false,
    };
    this.#chaos = new ClusterChaos(this.#world, ['feeder']);
  }

  async run(): Promise<void> {
    const world = this.#world;
    const processing = this.#processing;
    this.#simulation.afterEvent((node) => this.#check(node));
    for (const host of world.hosts) host.start();
    this.#administer();
    feedFrom(world, 'feeder', processing);
    readFrom(world, 'reader', [OUTPUT_TOPIC, AUDIT_TOPIC], processing);
    this.#workers = workerIds.map((id) => new Worker(world, id, processing));
    this.#chaos.begin();
    this.#disturbProcesses();
    await this.#until(() => this.#unprocessed());
    processing.isOver = true;
    await this.#until(() => this.#unfinished());
    await this.#simulation.complete(this.#probe(), { maxTimeMs: MAX_CALM_MS, maxEvents: MAX_EVENTS });
    readFrom(world, 'auditor', [...this.#topics.keys()], processing);
    await this.#until(() => this.#unread());
    this.#compare();
  }

  /** The log lines of all machines. */
  logLines(): string[] {
    const names = [...this.#world.hosts.map(({ node }) => node.name), ...this.#world.clients];
    return names.flatMap((name) => this.#simulation.node(name).logger.lines.map((line) => `${name} ${line}`));
  }

  outcome(): Outcome {
    const { group, hosts } = this.#world;
    const { ledger, fed } = this.#processing;
    group.commits = ledger.committed;
    const producing = { sent: fed, acknowledged: fed, finished: 1 };
    const consuming = { reads: ledger.readCount('reader'), returns: 0, isOver: true };
    const administering = { topics: new TopicsLedger(), calls: 0, hasBegun: true, isOver: true };
    const starts = hosts.reduce((sum, host) => sum + host.starts, 0);
    return outcomeOf(this.#seed, this.#world, { producing, consuming, administering }, starts);
  }

  /** Creates the topics. During the faults, fences producers and upgrades `transaction.version`. */
  #administer(): void {
    const world = this.#world;
    const node = clientNode(world, 'admin');
    const { platform } = node;
    go(world, node, async () => {
      const { bootstrapServers, replicationFactor } = world;
      const admin = new Admin({ bootstrapServers, platform, requestTimeoutMs: 2_000, defaultApiTimeoutMs: 10_000 });
      const configs = { 'internal.segment.bytes': String(2_000 + platform.random.below(20_000)) };
      for (const [topic, count] of this.#topics) {
        for (let exists = false; !exists;) {
          const made = await responseOrNull(() =>
            resultsOf(admin.createTopics([{ topic, partitions: count, replicationFactor, configs }])),
          );
          const error = made?.[0]?.error ?? null;
          exists = made !== null && (error === null || error.code === ErrorCode.TOPIC_ALREADY_EXISTS);
        }
      }
      this.#hasTopics = true;
      while (!isCalm(world)) {
        await pause(platform, platform.random.below(3_000));
        await pick<() => Promise<unknown>>(platform.random, [
          [1, () => this.#fence(platform, workerIds[platform.random.below(workerIds.length)]!)],
          [this.#upgradesTo === null ? 0 : 2, () => this.#upgrade(admin)],
          [replicationFactor > 1 ? 4 : 0, () => this.#moveLeader(admin, platform.random)],
        ])();
      }
      await admin.close();
    });
  }

  async #upgrade(admin: Admin): Promise<void> {
    await responseOrNull(() => resultsOf(admin.updateFeatures([{ feature: 'transaction.version', level: this.#upgradesTo! }])));
  }

  /** Gives a partition, such as that of a coordinator, another leader while the old one is still there. */
  async #moveLeader(admin: Admin, random: Random): Promise<void> {
    const names = [...this.#topics.keys(), '__transaction_state', '__consumer_offsets'];
    const place = { topic: names[random.below(names.length)]!, partition: random.below(2) };
    const first = random.below(3);
    const replicas = [0, 1, 2].map((index) => ((first + index) % 3) + 1);
    await responseOrNull(() => resultsOf(admin.alterPartitionReassignments([{ ...place, replicas }])), refusals);
    await responseOrNull(() => resultsOf(admin.electLeaders('preferred', [place])), refusals);
  }

  /** Aborts the open transaction of this ID, and fences its producer. */
  async #fence(platform: Platform, transactionalId: string): Promise<boolean> {
    const { bootstrapServers } = this.#world;
    const producer = new Producer({ bootstrapServers, platform, transactionalId, requestTimeoutMs: 2_000, maxBlockMs: 10_000 });
    const txn = await responseOrNull(() => producer.beginTransaction());
    await producer.close();
    return txn !== null;
  }

  /** Besides the faults of {@link ClusterChaos}. */
  #disturbProcesses(): void {
    const { simulation, random, hosts } = this.#world;
    const next = (): void => {
      if (isCalm(this.#world)) return;
      if (random.below(4) === 0) hosts[random.below(hosts.length)]!.node.pause(random.below(8_000));
      else this.#workers[random.below(this.#workers.length)]!.disturb();
      simulation.after(200 + random.below(3_000), next);
    };
    simulation.after(3_000 + random.below(2_000), next);
  }

  /** Cheap, because it runs after every event. Looks only at the node that may have changed. */
  #check(node: string | null): void {
    const { failure, hosts } = this.#world;
    if (failure !== null) throw failure;
    for (const host of hosts) {
      if (node !== null && node !== host.node.name) continue;
      host.endIfFailed();
      if (host.running === null || host.node.crashed) continue;
      for (const partition of host.running.node.partitions.all()) if (partition.isLeader) this.#checkStable(partition);
    }
  }

  #checkStable(partition: Partition): void {
    const { leaderEpoch, log, name } = partition;
    const { lastStableOffset } = log;
    const last = this.#stable.get(partition);
    if (last === undefined || last.epoch !== leaderEpoch) {
      this.#stable.set(partition, { epoch: leaderEpoch, offset: lastStableOffset });
      return;
    }
    if (lastStableOffset < last.offset)
      throw new Error(`${name}: the last stable offset of its leader went back from ${last.offset} to ${lastStableOffset}`);
    last.offset = lastStableOffset;
  }

  /** Runs until nothing is missing. */
  async #until(missing: () => string | null): Promise<void> {
    const { timeMs: startedMs, events: eventsBefore } = this.#simulation;
    for (let left = missing(); left !== null; left = missing()) {
      if (
        this.#simulation.timeMs > startedMs + this.#world.chaosEndsMs + MAX_CALM_MS ||
        this.#simulation.events > eventsBefore + MAX_EVENTS
      )
        throw new Error(`seed ${this.#seed}: after ${(this.#simulation.timeMs / 1000).toFixed(0)} s: ${left}`);
      await this.#simulation.run({ maxTimeMs: STEP_MS });
    }
  }

  #unprocessed(): string | null {
    const { hosts, isCalmedDown } = this.#world;
    const { ledger, hasFed } = this.#processing;
    if (!isCalmedDown) return 'the faults have not ended';
    if (!hasFed) return 'the feeder is not done';
    const notServing = notWhole(hosts) ?? this.#leaderless();
    if (notServing !== null) return notServing;
    const inputLogs = this.#logs([INPUT_TOPIC]);
    // A commit is acknowledged before its markers are written. Until then its records would not count as input.
    for (const [name, log] of inputLogs) {
      const open = log.find(({ outcome }) => outcome === 'open');
      if (open !== undefined) return `${name}: a transaction is open from offset ${open.offset}`;
    }
    const inputs = committedCount(inputLogs);
    const outputs = ledger.readCount('reader');
    return outputs < inputs * 2
      ? `of ${inputs} inputs, ${outputs / 2} were read in the output; ${this.#openTransaction() ?? 'no transaction is open'}`
      : null;
  }

  /** A broker may not have read yet that it leads. Without its partitions, nothing would seem to be missing. */
  #leaderless(): string | null {
    const led = new Set<string>();
    for (const { running } of this.#world.hosts)
      for (const { isLeader, name } of running?.node.partitions.all() ?? []) if (isLeader) led.add(name);
    for (const [topic, count] of this.#topics)
      for (let index = 0; index < count; index++) if (!led.has(`${topic}-${index}`)) return `${topic}-${index} has no leader`;
    return null;
  }

  #unfinished(): string | null {
    return this.#workers.every(({ isIdle }) => isIdle) ? this.#openTransaction() : 'the workers have not ended';
  }

  #openTransaction(): string | null {
    for (const { running } of this.#world.hosts) {
      for (const { name, isLeader, log } of running!.node.partitions.all())
        if (isLeader && log.firstUnstableOffset !== null) return `${name}: a transaction is open from offset ${log.firstUnstableOffset}`;
    }
    return null;
  }

  #unread(): string | null {
    const records = committedCount(this.#logs([...this.#topics.keys()]));
    const read = this.#processing.ledger.readCount('auditor');
    return read < records ? `the auditor has read ${read} of ${records} records` : null;
  }

  /** Every transactional ID can still be used, and the committed offsets are after all inputs. */
  async #probe(): Promise<void> {
    const { platform } = clientNode(this.#world, 'admin');
    for (const id of workerIds) if (!(await this.#fence(platform, id))) throw new Error(`transactionalId ${id} cannot be used any more`);
    const { bootstrapServers } = this.#world;
    const admin = new Admin({ bootstrapServers, platform, requestTimeoutMs: 2_000 });
    const offsets = new Map(
      (await admin.listConsumerGroupOffsets(GROUP_ID)).map((found) => [`${found.topic}-${found.partition}`, found.offset]),
    );
    for (const [name, log] of this.#logs([INPUT_TOPIC])) {
      const last = log.findLast(({ outcome }) => outcome === 'committed')?.offset ?? -1;
      const committed = offsets.get(name) ?? 0;
      if (committed <= last) throw new Error(`${name}: offset ${committed} is committed, and the output has the record at ${last}`);
    }
    await admin.close();
  }

  #compare(): void {
    const { ledger } = this.#processing;
    const committed = new Map([...this.#logs([...this.#topics.keys()])].map(([name, log]) => [name, ledger.checkLog(name, log)]));
    ledger.checkCounts(committed.values());
    for (const [name, records] of committed) {
      ledger.checkReader('auditor', name, records);
      if (!name.startsWith(INPUT_TOPIC)) ledger.checkReader('reader', name, records);
    }
    for (let index = 0; index < this.#processing.partitions; index++) {
      const input = `${INPUT_TOPIC}-${index}`;
      for (const output of [`${OUTPUT_TOPIC}-${index}`, `${AUDIT_TOPIC}-0`])
        checkOutputs(input, committed.get(input)!, output, committed.get(output)!);
    }
  }

  /** What the leaders have on their disks. */
  #logs(names: readonly string[]): Map<string, TransactionalRecord[]> {
    const logs = new Map<string, TransactionalRecord[]>();
    for (const { running, node } of this.#world.hosts) {
      for (const partition of running?.node.partitions.all() ?? [])
        if (partition.isLeader && names.includes(partition.topic)) logs.set(partition.name, transactionsOfLog(node.disk, partition.log));
    }
    return logs;
  }
}

function committedCount(logs: ReadonlyMap<string, readonly TransactionalRecord[]>): number {
  return [...logs.values()].reduce((sum, log) => sum + log.filter(({ outcome }) => outcome === 'committed').length, 0);
}

function groupOptions(random: Random): Partial<ConsumerOptions> {
  return random.below(2) === 0
    ? { groupProtocol: 'consumer' }
    : { sessionTimeoutMs: 3_000, heartbeatIntervalMs: 1_000, partitionAssignors: [random.below(2) === 0 ? 'range' : 'cooperative-sticky'] };
}

function propertiesOf(shape: ClusterShape, id: number, variant: number): Record<string, string> {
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
    'group.consumer.min.session.timeout.ms': '3000',
    'group.consumer.session.timeout.ms': '3000',
    'group.consumer.min.heartbeat.interval.ms': '500',
    'group.consumer.heartbeat.interval.ms': '1000',
  };
}
