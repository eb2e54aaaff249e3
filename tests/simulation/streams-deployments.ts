/**
 * Runs one seed of a rolling deployment of Kafka Streams: while orders arrive, the instances of one program are replaced by those of a
 * related one. Some deployments are rolled back, halfway or at the end, and some instances are killed. The seed also chooses the group
 * protocol, the guarantee, standby tasks and static membership. Each instance has a new address, and odd seeds can change a schema
 * or a function. If no instance is killed, the results must be exact with at-least-once too.
 */
import { Admin } from '@millrace/admin';
import type { Platform, Random } from '@millrace/platform';
import { seededRandom, Simulation, type SimulatedNode } from '@millrace/platform/simulated';
import { Producer } from '@millrace/producer';
import {
  KafkaStreams,
  type ProcessingGuarantee,
  type StreamsBuilder,
  type StreamsGroupProtocol,
  type StreamsOptions,
} from '@millrace/streams';
import { BrokerHost } from './broker-host.js';
import { bootstrapServersOf, hostOf } from './cluster-shape.js';
import { transactionsOfLog, type TransactionalRecord } from './disk-image.js';
import {
  buildTopology,
  COLLECTED,
  customersOf,
  inputs,
  relatedPrograms,
  RESULTS,
  storeOf,
  type Collected,
  type Order,
  type Pipeline,
  type Program,
  type Result,
} from './streams-programs.js';
import { addTables, DEPOTS, HOMES, REVISIONS, rowText, tableChanges, VEHICLES, type Subjects, type TableChange } from './streams-tables.js';
import { oneNode, propertiesOf } from './streams.js';
import { warmUp } from './warm-up.js';
import { pause } from './world.js';

const APPLICATION = 'app';
const KEYS = 6;
const MAX_TIME_MS = 240_000;

export interface DeploymentOptions {
  /** Receives the log lines of all machines, to analyse a failure. */
  readonly onEnd?: (lines: string[]) => void;
}

/** Returns the number of orders with a result. */
export async function runDeployment(seed: number, options: DeploymentOptions = {}): Promise<number> {
  await warmUp();
  const story = new DeploymentStory(seed);
  try {
    return await story.run();
  } catch (error) {
    throw new Error(`MILLRACE_SEED=${seed}: ${(error as Error).message}\n  ${JSON.stringify(story.plan)}`, { cause: error });
  } finally {
    options.onEnd?.(story.logLines());
  }
}

interface Plan {
  readonly programs: readonly Program[];
  readonly groupProtocol: StreamsGroupProtocol;
  readonly processingGuarantee: ProcessingGuarantee;
  readonly standbys: number;
  readonly isStatic: boolean;
  readonly partitions: number;
  readonly instances: number;
  readonly rollback: 'none' | 'halfway' | 'at the end';
  /** No instance is killed, and an old one can close while its successor is still joining. */
  readonly stopsCleanly: boolean;
  /** Null if the programs have no tables that change. */
  readonly tableChange: TableChange | null;
}

interface Instance {
  readonly node: SimulatedNode;
  app: KafkaStreams;
  readonly version: number;
  isStopped: boolean;
}

const addressOf = ({ name }: SimulatedNode): string => `${name}:7070`;

function randomPlan(random: Random): Plan {
  const rollback = (['none', 'none', 'halfway', 'at the end'] as const)[random.below(4)]!;
  return {
    programs: relatedPrograms(random),
    tableChange: null,
    stopsCleanly: false,
    groupProtocol: random.below(3) === 0 ? 'streams' : 'classic',
    processingGuarantee: random.below(2) === 0 ? 'exactly_once_v2' : 'at_least_once',
    standbys: random.below(2),
    isStatic: random.below(4) === 0,
    partitions: 2 + random.below(2),
    instances: 1 + random.below(3),
    rollback,
  };
}

/** Adds the changes that keep the layout. Only then do old and new instances work side by side. */
function withSmallChanges(plan: Plan, random: Random): Plan {
  const [first] = plan.programs;
  const stopsCleanly = random.below(3) > 0;
  return {
    ...plan,
    programs: random.below(4) > 0 ? [first!, first!] : plan.programs,
    tableChange: tableChanges[random.below(tableChanges.length + 2)] ?? null,
    stopsCleanly,
    ...(stopsCleanly && { processingGuarantee: 'at_least_once', instances: Math.max(2, plan.instances) }),
  };
}

class DeploymentStory {
  readonly plan: Plan;
  readonly #simulation: Simulation;
  readonly #random: Random;
  readonly #host: BrokerHost;
  readonly #operator: Platform;
  readonly #nodes: SimulatedNode[] = [];
  readonly #instances: Instance[] = [];
  /** The input topic of each order, by its ID. */
  readonly #orders: string[] = [];
  readonly #subjects: Subjects = new Map();
  /** The latest value of each depot. */
  readonly #revisions = new Map<string, number>();
  /** The orders that the operator has dropped from repartition topics. */
  readonly #dropped = new Set<number>();
  #committed: readonly { topic: string; partition: number; offset: number }[] = [];
  #phase = 'the topics are being created';
  #isDeployed = false;
  #isDone = false;
  #failure: Error | null = null;

  constructor(seed: number) {
    this.#simulation = new Simulation(seed);
    this.#random = seededRandom(this.#simulation.random.uint32());
    const plan = randomPlan(this.#random);
    this.plan = seed % 2 === 1 ? withSmallChanges(plan, this.#random) : plan;
    this.#host = new BrokerHost(this.#simulation, {
      name: hostOf(1),
      properties: { ...propertiesOf(oneNode, 1, 0), 'group.streams.num.standby.replicas': String(this.plan.standbys) },
      observer: { onStarted: () => {} },
      planRestart: () => {},
      wrap: (platform) => platform,
      initialVoters: 'standalone',
    });
    this.#operator = this.#simulation.node('operator').platform;
  }

  async run(): Promise<number> {
    this.#host.start();
    this.#operate().catch((error: Error) => this.#fail(error));
    while (!this.#isDone) {
      await this.#simulation.run({ maxTimeMs: 250 });
      if (this.#failure !== null) throw this.#failure;
      if (this.#simulation.timeMs > MAX_TIME_MS) throw new Error(`no end: ${this.#phase}`);
    }
    return this.#resultsById().size;
  }

  logLines(): string[] {
    return [this.#host.node, ...this.#nodes].flatMap(({ name, logger }) => logger.lines.map((line) => `${name} ${line}`));
  }

  #fail(error: Error): void {
    this.#failure ??= error;
  }

  async #operate(): Promise<void> {
    const { instances, rollback, partitions } = this.plan;
    const client = { bootstrapServers: bootstrapServersOf(oneNode), platform: this.#operator };
    const admin = new Admin(client);
    const topics = [...inputs, ...inputs.map(customersOf), RESULTS, COLLECTED];
    if (this.plan.tableChange !== null) topics.push(VEHICLES, DEPOTS, HOMES, REVISIONS);
    for (const { error } of await admin.createTopics(topics.map((topic) => ({ topic, partitions })))) if (error !== null) throw error;
    const producer = new Producer(client);
    const timestamp = this.#operator.clock.now();
    const customers = Array.from({ length: KEYS }, (_, key) => ({ key: `k${key}`, value: '"gold"', timestamp: timestamp - 1_000 }));
    for (const input of inputs) await producer.sendBatch(customersOf(input), customers);
    const vehicles = Array.from({ length: KEYS }, (_, key) => ({ key: `v${key}`, value: rowText(0, { depot: `d${key}` }) }));
    if (this.plan.tableChange !== null) await producer.sendBatch(VEHICLES, vehicles);
    const feeding = this.#feed(producer, timestamp);

    for (let place = 0; place < instances; place++) this.#instances.push(await this.#start(place, 0));
    await this.#rollOut(1, rollback === 'halfway' ? Math.ceil(instances / 2) : instances);
    if (rollback !== 'none') await this.#rollOut(0, instances);
    this.#isDeployed = true;
    await feeding;

    const unfinished = async (): Promise<string | null> => {
      this.#committed = await admin.listConsumerGroupOffsets(APPLICATION);
      return this.#missing() ?? this.#oldAddress();
    };
    for (let missing = await unfinished(); missing !== null; missing = await unfinished()) {
      this.#phase = missing;
      await pause(this.#operator, 1_000);
    }
    this.#phase = 'the instances are closing';
    await Promise.all(this.#instances.map(({ app }) => app.close()));
    await Promise.all([producer.close(), admin.close()]);
    const missing = this.#missing();
    if (missing !== null) throw new Error(missing);
    this.#isDone = true;
  }

  /** All orders have the same time, so that they are in one window. The last ones reach each key of each topic after the deployment. */
  async #feed(producer: Producer, timestamp: number): Promise<void> {
    const send = (topic: string, key: number): Promise<unknown> => {
      const order: Order = { id: this.#orders.length };
      this.#orders.push(topic);
      return producer.send({ topic, key: `k${key}`, value: JSON.stringify(order), timestamp });
    };
    while (!this.#isDeployed) {
      await Promise.all(inputs.map((input) => send(input, this.#random.below(KEYS))));
      await this.#changeDepot(producer);
      await pause(this.#operator, this.#random.below(600));
    }
    await Promise.all(inputs.flatMap((input) => Array.from({ length: KEYS }, (_, key) => send(input, key))));
    await this.#changeDepot(producer);
  }

  async #changeDepot(producer: Producer): Promise<void> {
    if (this.plan.tableChange === null) return;
    const key = `d${this.#random.below(KEYS)}`;
    const revision = this.#orders.length;
    this.#revisions.set(key, revision);
    await producer.send({ topic: DEPOTS, key, value: rowText(0, revision) });
  }

  /** Replaces instances in a random order, until `count` of them run this version. */
  async #rollOut(version: number, count: number): Promise<void> {
    const random = this.#random;
    for (;;) {
      await pause(this.#operator, random.below(2_500));
      const old = this.#instances.filter((instance) => instance.version !== version);
      if (this.#instances.length - old.length >= count) return;
      const replaced = old[random.below(old.length)]!;
      const place = this.#instances.indexOf(replaced);
      const startsFirst = !this.plan.isStatic && random.below(3) > 0;
      if (startsFirst && this.plan.stopsCleanly && random.below(3) > 0) {
        const stopped = pause(this.#operator, random.below(800)).then(() => this.#stop(replaced));
        [this.#instances[place]] = await Promise.all([this.#start(place, version), stopped]);
        continue;
      }
      if (!startsFirst) await this.#stop(replaced);
      this.#instances[place] = await this.#start(place, version);
      if (!startsFirst) continue;
      await pause(this.#operator, random.below(3_000));
      await this.#stop(replaced);
    }
  }

  async #stop(instance: Instance): Promise<void> {
    const { node, app } = instance;
    instance.isStopped = true;
    this.#phase = `${node.name} is closing`;
    if (this.plan.stopsCleanly || this.#random.below(4) > 0) return app.close();
    node.crash({ powerLost: false });
    // A streams group refuses the instance ID of a member whose session has not ended.
    if (this.plan.isStatic && this.plan.groupProtocol === 'streams') await pause(this.#operator, 4_000);
  }

  async #start(place: number, version: number): Promise<Instance> {
    const { programs, groupProtocol, processingGuarantee, standbys, isStatic, tableChange } = this.plan;
    const node = this.#simulation.node(`app${this.#nodes.length}-v${version}`);
    this.#nodes.push(node);
    this.#phase = `${node.name} is starting`;
    const isClassic = groupProtocol === 'classic';
    // A rebalance lasts until the slowest member has noticed it.
    const heartbeatIntervalMs = this.plan.stopsCleanly ? 200 + 1_300 * this.#random.below(2) : 500;
    const options: StreamsOptions = {
      applicationId: APPLICATION,
      bootstrapServers: bootstrapServersOf(oneNode),
      platform: node.platform,
      applicationServer: addressOf(node),
      groupProtocol,
      processingGuarantee,
      ...(isClassic && { numStandbyReplicas: standbys }),
      commitIntervalMs: 100 + this.#random.below(this.plan.stopsCleanly ? 4_000 : 600),
      cacheMaxBytes: this.#random.below(2) * 10_000,
      consumer: {
        ...(isClassic && { sessionTimeoutMs: 3_000, heartbeatIntervalMs }),
        ...(isStatic && { groupInstanceId: `host${place}` }),
      },
      producer: { transactionTimeoutMs: 3_000 },
      onError: (error) => {
        if (!node.crashed) restartAfter(error).catch((failure: Error) => this.#fail(failure));
      },
    };
    const addMore = (builder: StreamsBuilder): void => {
      if (tableChange !== null) addTables(builder, this.#subjects, version === 0 ? null : tableChange);
    };
    const create = (): KafkaStreams => new KafkaStreams(buildTopology(programs[version]!, version, addMore), options);
    const instance: Instance = { node, app: create(), version, isStopped: false };
    const restartAfter = async (error: Error): Promise<void> => {
      const topic = /^the repartition topic (\S+) has unprocessed records/.exec(error.message)?.[1];
      if (topic === undefined) throw error;
      await instance.app.close();
      await this.#dropRecords(topic);
      if (instance.isStopped) return;
      instance.app = create();
      await instance.app.start().catch(restartAfter);
    };
    await instance.app.start().catch(restartAfter);
    return instance;
  }

  /** Gives up the unprocessed orders of a repartition topic. Its other instances can have found them at the same time. */
  async #dropRecords(topic: string): Promise<void> {
    const admin = new Admin({ bootstrapServers: bootstrapServersOf(oneNode), platform: this.#operator });
    const places = Array.from({ length: this.plan.partitions }, (_, partition) => ({ topic, partition, at: 'latest' as const }));
    const ends = await admin.listOffsets(places);
    for (const id of this.#unprocessed(topic, await admin.listConsumerGroupOffsets(APPLICATION))) this.#dropped.add(id);
    await admin.deleteRecords(ends.map(({ partition, offset }) => ({ topic, partition, beforeOffset: offset })));
    await admin.close();
  }

  /** What the last program has yet to write, or null. @throws Error for a wrong result */
  #missing(): string | null {
    const results = this.#resultsById();
    for (const [id, found] of results) {
      if (found.some(({ lacksCustomer }) => lacksCustomer)) throw new Error(`order ${id} was joined without its customer`);
      if (found.length > 1 && this.#isExact) throw new Error(`order ${id} has ${found.length} results`);
    }
    const collected = this.#collected();
    for (const pipeline of this.plan.programs[this.#instances[0]!.version]!) {
      const stranded = this.#stranded(pipeline);
      for (const [id, input] of this.#orders.entries()) {
        if (input !== pipeline.input) continue;
        const found = results.get(id);
        if (found === undefined && stranded.has(id)) continue;
        if (found === undefined) return `order ${id} of ${input} has no result`;
        const stores = found.map(({ version }) => this.plan.programs[version]!.find((one) => one.input === input)!.store);
        if (pipeline.store === 'none' || stores.some((store) => store !== pipeline.store)) continue;
        const times = collected.get(storeOf(pipeline))?.filter((one) => one === id).length ?? 0;
        // An instance that was killed can have written the result of an order, and neither its state nor its offset.
        if (times === 0 && stranded.has(id) && !this.#isExact) continue;
        if (times === 0) return `order ${id} is not in the store ${storeOf(pipeline)}`;
        if (times > 1 && this.#isExact) throw new Error(`order ${id} is ${times} times in the store ${storeOf(pipeline)}`);
      }
    }
    return this.#staleRow();
  }

  #staleRow(): string | null {
    const homes = new Map(this.#read(HOMES).map(({ value }) => JSON.parse(value || '[]') as [string, number]));
    let sum = 0;
    for (const [depot, revision] of this.#revisions) {
      const found = homes.get(depot);
      if (found !== revision) return `the vehicle of depot ${depot} has revision ${found} instead of ${revision}`;
      sum += revision;
    }
    const written = Number(this.#read(REVISIONS).at(-1)?.value ?? 0);
    return this.#isExact && written !== sum ? `the revisions add up to ${written} instead of ${sum}` : null;
  }

  #oldAddress(): string | null {
    const addresses = this.#instances.map(({ node }) => addressOf(node));
    for (const { node, app } of this.#instances) {
      const old = app.metadataForAllStreamsClients().find(({ server }) => !addresses.includes(server!));
      if (old !== undefined) return `${node.name} sends queries to ${old.server}, which has stopped`;
    }
    return null;
  }

  get #isExact(): boolean {
    return this.plan.stopsCleanly || this.plan.processingGuarantee === 'exactly_once_v2';
  }

  /** Only the other program can read its repartition topic. Orders may stay there if the operator has dropped them, or after a warning. */
  #stranded({ input, isRepartitioned }: Pipeline): Set<number> {
    const topic = `${APPLICATION}-${input}-repartition`;
    const hasWarned = this.logLines().some((line) => line.includes('MLR_UNREAD_REPARTITION') && line.includes(topic));
    return new Set([...this.#dropped, ...(isRepartitioned || !hasWarned ? [] : this.#unprocessed(topic, this.#committed))]);
  }

  #unprocessed(topic: string, committed: readonly { topic: string; partition: number; offset: number }[]): number[] {
    const committedIn = (partition: number): number =>
      committed.find((one) => one.topic === topic && one.partition === partition)?.offset ?? 0;
    const left = this.#read(topic).filter(({ partition, offset }) => offset >= committedIn(partition));
    return left.map(({ value }) => (JSON.parse(value) as Order).id);
  }

  #resultsById(): Map<number, Result[]> {
    const results = new Map<number, Result[]>();
    for (const { value } of this.#read(RESULTS)) {
      const result = JSON.parse(value) as Result;
      results.set(result.id, [...(results.get(result.id) ?? []), result]);
    }
    return results;
  }

  /** The IDs in the last values of each store. */
  #collected(): Map<string, number[]> {
    const values = this.#read(COLLECTED).map(({ value }) => JSON.parse(value) as Collected);
    const last = new Map(values.map((value) => [`${value.store} ${value.key}`, value]));
    const collected = new Map<string, number[]>();
    for (const { store, ids } of last.values()) collected.set(store, [...(collected.get(store) ?? []), ...ids]);
    return collected;
  }

  /** What a consumer with `read_committed` would get. */
  #read(topic: string): (TransactionalRecord & { partition: number })[] {
    const { running, node } = this.#host;
    const partitions = [...running!.node.partitions.all()].filter((partition) => partition.topic === topic);
    const records = partitions.flatMap(({ log, index }) => transactionsOfLog(node.disk, log).map((one) => ({ ...one, partition: index })));
    return records.filter(({ outcome }) => outcome === 'committed');
  }
}
