/**
 * Runs one seed of a program that reads two captured tables, while their source truncates them and instances come, go and crash. At the
 * end, the rows, the totals, a join by foreign key and a global table must be those of a model. The seed chooses how the program makes its
 * table, the numbers of partitions, the guarantee, the cache and standby tasks. The source acts as Connect does, also when it crashes.
 */
import { isDeepStrictEqual } from 'node:util';
import { Admin } from '@millrace/admin';
import type { Platform, Random } from '@millrace/platform';
import { seededRandom, Simulation, type SimulatedNode } from '@millrace/platform/simulated';
import { Producer } from '@millrace/producer';
import { KafkaStreams, StreamsBuilder, type ProcessingGuarantee } from '@millrace/streams';
import { BrokerHost } from './broker-host.js';
import { bootstrapServersOf, hostOf } from './cluster-shape.js';
import { transactionsOfLog } from './disk-image.js';
import { oneNode, propertiesOf } from './streams.js';
import { warmUp } from './warm-up.js';
import { pause } from './world.js';

const APPLICATION = 'app';
const [ORDERS, CUSTOMERS, RATES] = ['shop.public.orders', 'shop.public.customers', 'shop.public.rates'];
const outputs = ['rows', 'totals', 'joined', 'events'];
const MAX_TIME_MS = 200_000;

const afterOf = (event) => event?.after ?? null;
/** The results are read from the broker's disk, without their keys. This one is the key that the source has written. */
const withKey = (value, key: string) => [key.toLowerCase(), value];

/** Each returns the table of orders. The keys of those with a repartition are in other partitions than their records. */
const shapes = {
  table: (builder) => builder.table(ORDERS).mapValues(afterOf),
  repartition: (builder) => watched(builder).repartition({ partitions: 2 }).toTable().mapValues(afterOf),
  'restored from its topic': (builder) => builder.table(ORDERS, { store: 'orders' }).mapValues(afterOf),
  'changed key': (builder) =>
    watched(builder)
      .selectKey((key) => String(key?.toUpperCase()))
      .mapValues(afterOf)
      .toTable({ name: 'rekeyed' }),
  'two repartitions': (builder) => watched(builder).repartition({ partitions: 2 }).mapValues(afterOf).repartition().toTable(),
  'store after mapValues': (builder) => builder.table(ORDERS).mapValues(afterOf, { store: 'rows' }),
  'async function': (builder) =>
    watched(builder)
      .mapValues(async (event) => afterOf(event), { concurrency: 4 })
      .repartition()
      .toTable(),
  'versioned, restored from its topic': (builder) => builder.table(ORDERS, { store: 'orders', historyRetention: '1h' }).mapValues(afterOf),
};

/** With exactly-once, another branch must get each event once. */
function watched(builder: StreamsBuilder) {
  const stream = builder.stream(ORDERS);
  stream.filter((key) => key === null).to('events');
  return stream;
}

interface Row {
  readonly customer: string;
  readonly cents: number;
}

export interface Plan {
  readonly shape: keyof typeof shapes;
  readonly processingGuarantee: ProcessingGuarantee;
  readonly partitions: number;
  readonly standbys: number;
  readonly cacheMaxBytes: number;
  readonly crashes: boolean;
  /** Whether the application begins when the source has ended. */
  readonly hasBacklog: boolean;
  readonly hasDeadLetters: boolean;
}

export interface Outcome {
  /** The truncate events in the topic of the orders. */
  readonly events: number;
  /** The commits that were seen in the middle of a truncation. */
  readonly partialCommits: number;
}

export async function runTruncations(seed: number, changes: Partial<Plan> = {}): Promise<Outcome> {
  const story = await TruncationStory.create(seed, changes);
  return story.run(() => story.truncateAtRandom());
}

export class TruncationStory {
  readonly plan: Plan;
  #admin: Admin;
  /** The error with which an instance has stopped. */
  error: Error | null = null;
  readonly #seed: number;
  readonly #simulation: Simulation;
  readonly #random: Random;
  readonly #host: BrokerHost;
  readonly #operator: Platform;
  readonly #instances: { node: SimulatedNode; app: KafkaStreams }[] = [];
  /** The rows of each table, by its topic. */
  readonly #model = new Map([ORDERS, CUSTOMERS, RATES].map((topic) => [topic, new Map<string, Row>()]));
  readonly #partitions = new Map<string, number>();
  readonly #partialCommits = new Set<string>();
  readonly #acceptedGaps: Record<string, Record<number, number>> = {};
  #producer: Producer;
  #nodes = 0;
  #events = 0;
  #phase = 'the source is writing';
  #expectsError = false;

  static async create(seed: number, changes: Partial<Plan>): Promise<TruncationStory> {
    await warmUp();
    return new TruncationStory(seed, changes);
  }

  constructor(seed: number, changes: Partial<Plan>) {
    this.#seed = seed;
    this.#simulation = new Simulation(seed);
    const random = seededRandom(this.#simulation.random.uint32());
    this.#random = random;
    const names = Object.keys(shapes) as Plan['shape'][];
    this.plan = {
      shape: names[seed % names.length]!,
      processingGuarantee: random.below(3) > 0 ? 'exactly_once_v2' : 'at_least_once',
      partitions: 1 + random.below(4),
      standbys: random.below(2),
      cacheMaxBytes: [0, 2_000, 1_000_000][random.below(3)]!,
      crashes: random.below(4) > 0,
      hasBacklog: random.below(3) === 0,
      hasDeadLetters: random.below(4) === 0,
      ...changes,
    };
    this.#host = new BrokerHost(this.#simulation, {
      name: hostOf(1),
      properties: propertiesOf(oneNode, 1, 0),
      observer: { onStarted: () => {} },
      planRestart: () => {},
      wrap: (platform) => platform,
      initialVoters: 'standalone',
    });
    this.#operator = this.#simulation.node('operator').platform;
  }

  async run(story: () => Promise<void>): Promise<Outcome> {
    const ends: (Error | null)[] = [];
    this.#host.start();
    this.#operate(story).then(
      () => ends.push(null),
      (error: Error) => ends.push(error),
    );
    while (ends.length === 0) {
      await this.#simulation.run({ maxTimeMs: 250 });
      if (this.error !== null && !this.#expectsError) ends.push(this.error);
      if (this.#simulation.timeMs > MAX_TIME_MS) ends.push(new Error(`no end: ${this.#phase}`));
    }
    const [error] = ends;
    if (error) throw new Error(`MILLRACE_SEED=${this.#seed}: ${error.message}\n  ${JSON.stringify(this.plan)}`, { cause: error });
    return { events: this.#events, partialCommits: this.#partialCommits.size };
  }

  async truncateAtRandom(): Promise<void> {
    const random = this.#random;
    const writing = this.#writeAtRandom();
    if (this.plan.hasBacklog) await writing;
    for (let count = 1 + random.below(2); count > 0; count--) await this.start();
    await Promise.all([writing, this.#replaceInstances()]);
    await this.untilEqual();
  }

  async write(topic: string, count: number): Promise<void> {
    const random = this.#random;
    const rows = this.#model.get(topic)!;
    const sent = Array.from({ length: count }, () => {
      const id = random.below(topic === CUSTOMERS ? 5 : 60);
      const after = random.below(8) === 0 ? null : { id, customer: `k${random.below(5)}`, cents: 1 + random.below(1_000) };
      if (after === null) rows.delete(`k${id}`);
      else rows.set(`k${id}`, after);
      const value = JSON.stringify({ op: after === null ? 'd' : 'u', after, source: sourceOf(topic) });
      // A join by foreign key needs Kafka's partitioner for the tables that it reads directly.
      const isDirect = topic === CUSTOMERS || (topic === ORDERS && !this.#repartitions);
      return this.#producer.send({ topic, key: `k${id}`, value, partition: isDirect ? undefined : id % this.#partitions.get(topic)! });
    });
    await Promise.all(sent);
  }

  /** Only the partitions that `reaches` accepts get the event. */
  async truncate(
    topic: string,
    { reaches = (_partition: number): boolean => true, hasHeader = true, topicId = '' } = {},
  ): Promise<number[]> {
    const offsets = await this.#endsOf(topic);
    const [described] = await this.#admin.describeTopics([topic]);
    const headers = hasHeader ? { '__millrace.cutoff': `topic=${topicId || described!.topicId} offsets=${offsets.join()}` } : {};
    const value = JSON.stringify({ op: 't', before: null, after: null, source: sourceOf(topic) });
    const partitions = [...offsets.keys()].filter((partition) => reaches(partition));
    await Promise.all(partitions.map((partition) => this.#producer.send({ topic, partition, value, headers })));
    this.#model.get(topic)!.clear();
    if (topic === ORDERS) this.#events += partitions.length;
    return offsets;
  }

  /** Deletes records as retention does, and lets the application accept that. */
  async expire(topic: string, partition: number, beforeOffset: number): Promise<void> {
    const deleted = this.#read(topic).filter((record) => record.partition === partition && record.offset < beforeOffset);
    if (topic === ORDERS) this.#events -= deleted.filter(({ value }) => JSON.parse(value).op === 't').length;
    await this.#admin.deleteRecords([{ topic, partition, beforeOffset }]);
    this.#acceptedGaps[topic] = Object.fromEntries((await this.#endsOf(topic)).entries());
  }

  async addPartition(topic: string): Promise<void> {
    const count = this.#partitions.get(topic)! + 1;
    await this.#admin.createPartitions([{ topic, totalCount: count }]);
    this.#partitions.set(topic, count);
    await pause(this.#operator, 500);
    await this.#producer.close();
    this.#producer = new Producer(this.#client);
  }

  /** Returns the error with which the application stops. */
  async untilError(): Promise<Error> {
    this.#expectsError = true;
    this.#phase = 'the application does not stop';
    await this.start().catch((error: Error) => (this.error = error));
    while (this.error === null) await pause(this.#operator, 200);
    await this.closeAll();
    const { error } = this;
    this.error = null;
    this.#expectsError = false;
    return error;
  }

  async closeAll(): Promise<void> {
    await Promise.all(this.#instances.splice(0).map(({ app }) => app.close()));
  }

  /** Does what the tool for a reset does. */
  async reset(): Promise<void> {
    const topics = (await this.#admin.listTopics()).map(({ topic }) => topic);
    await this.#admin.deleteTopics(topics.filter((topic) => topic.startsWith(`${APPLICATION}-`)));
    await this.#admin.deleteConsumerGroups([APPLICATION]);
    await pause(this.#operator, 1_000);
  }

  async start(): Promise<void> {
    const { processingGuarantee, standbys, cacheMaxBytes, hasDeadLetters } = this.plan;
    const node = this.#simulation.node(`app${this.#nodes++}`);
    const app = new KafkaStreams(this.#topology(), {
      ...this.#client,
      applicationId: APPLICATION,
      platform: node.platform,
      processingGuarantee,
      numStandbyReplicas: standbys,
      commitIntervalMs: 100 + this.#random.below(600),
      cacheMaxBytes,
      acceptGapsBefore: this.#acceptedGaps,
      ...(hasDeadLetters && { deadLetterTopic: 'dead' }),
      consumer: { sessionTimeoutMs: 3_000, heartbeatIntervalMs: 500, maxPollRecords: 5 + this.#random.below(100) },
      producer: { transactionTimeoutMs: 3_000 },
      onError: (error) => {
        if (!node.crashed) this.error ??= error;
      },
    });
    this.#instances.push({ node, app });
    await app.start();
  }

  async untilEqual(): Promise<void> {
    for (let found = await this.#difference(); found !== null; found = await this.#difference()) {
      this.#phase = found;
      await pause(this.#operator, 1_000);
    }
  }

  /** The last value of each key of an output. */
  rowsIn(topic: string): Record<string, unknown> {
    const last = new Map(this.#read(topic).map(({ value }) => JSON.parse(value)));
    return Object.fromEntries([...last].filter(([, value]) => value !== null && value !== 0));
  }

  get #client() {
    return { bootstrapServers: bootstrapServersOf(oneNode), platform: this.#operator };
  }

  get #repartitions(): boolean {
    return ['repartition', 'changed key', 'two repartitions', 'async function'].includes(this.plan.shape);
  }

  async #operate(story: () => Promise<void>): Promise<void> {
    const { partitions } = this.plan;
    this.#admin = new Admin(this.#client);
    this.#producer = new Producer(this.#client);
    const topics = [...this.#model.keys(), ...outputs, 'dead'];
    await this.#admin.createTopics(topics.map((topic) => ({ topic, partitions })));
    for (const topic of topics) this.#partitions.set(topic, partitions);
    await story();
    await Promise.all([this.closeAll(), this.#producer.close(), this.#admin.close()]);
  }

  #topology() {
    const builder = new StreamsBuilder();
    const orders = shapes[this.plan.shape](builder);
    orders.toStream().mapValues(withKey).to('rows');
    orders
      .groupBy((_key, { customer, cents }) => [customer, cents], { name: 'by-customer' })
      .sum((cents) => cents, { store: 'totals' })
      .toStream()
      .mapValues(withKey)
      .to('totals');
    orders
      .join(
        builder.table(CUSTOMERS).mapValues(afterOf),
        ({ customer }) => customer,
        (order, customer) => [order.cents, customer.cents],
        { name: 'joined' },
      )
      .toStream()
      .mapValues(withKey)
      .to('joined');
    // The virtual clock stands still while a task works, so only this makes it commit between the deletions of a truncation.
    orders.toStream().processValues((context) => ({
      process: ({ value }) => {
        if (value === null && this.#random.below(4) === 0) context.commit();
        if (value === null) return pause(this.#operator, this.#random.below(40));
      },
    }));
    builder.globalTable(RATES, { store: 'rates' });
    return builder.build({ topologyOptimization: this.plan.shape.includes('restored') ? 'all' : 'none' });
  }

  async #writeAtRandom(): Promise<void> {
    const random = this.#random;
    for (let round = 0; round < 3; round++) {
      for (const topic of this.#model.keys()) await this.write(topic, topic === CUSTOMERS ? 8 : 80);
      await pause(this.#operator, random.below(2) * random.below(3_000));
      for (const topic of this.#model.keys()) {
        if (topic === CUSTOMERS && random.below(2) === 0) continue;
        // A source that crashes between the copies of an event sends all of them again.
        if (random.below(4) === 0) await this.truncate(topic, { reaches: () => random.below(2) === 0 });
        await this.truncate(topic, { hasHeader: this.plan.partitions > 1 || random.below(2) === 0 });
        await this.write(topic, topic === CUSTOMERS ? 4 : 20);
      }
    }
  }

  /** Prefers the moments at which a truncation is committed in part. */
  async #replaceInstances(): Promise<void> {
    for (let count = 0; count < 3; count++) {
      for (let waits = 0; waits < 60 && !(await this.#hasNewPartialCommit()); waits++) await pause(this.#operator, 50);
      const [{ node, app }] = this.#instances.splice(this.#random.below(this.#instances.length), 1);
      if (this.plan.crashes && this.#random.below(3) > 0) node.crash({ powerLost: false });
      else await app.close();
      await this.start();
    }
  }

  async #hasNewPartialCommit(): Promise<boolean> {
    const { size } = this.#partialCommits;
    for (const { topic, partition, metadata } of await this.#admin.listConsumerGroupOffsets(APPLICATION)) {
      const progress = /"current":.*"rowsLeft":\{"[^"]+":[1-9]\d*/.exec(Buffer.from(metadata, 'base64').toString());
      if (progress !== null) this.#partialCommits.add(`${topic} ${partition} ${progress[0]}`);
    }
    return this.#partialCommits.size > size;
  }

  /** Null if the application has processed everything, and has the results of the model. */
  async #difference(): Promise<string | null> {
    const committed = await this.#admin.listConsumerGroupOffsets(APPLICATION);
    const topics = (await this.#admin.listTopics()).map(({ topic }) => topic);
    for (const topic of [ORDERS, CUSTOMERS, ...topics.filter((name) => /-(?:repartition|topic)$/.test(name))])
      for (const { partition, offset } of this.#read(topic))
        if ((committed.find((one) => one.topic === topic && one.partition === partition)?.offset ?? 0) <= offset) return `${topic} has lag`;
    const [orders, customers, rates] = [...this.#model.values()];
    const totals: Record<string, number> = {};
    for (const { customer, cents } of orders.values()) totals[customer] = (totals[customer] ?? 0) + cents;
    const joined = [...orders].flatMap(([key, { customer, cents }]) =>
      customers.has(customer) ? [[key, [cents, customers.get(customer).cents]]] : [],
    );
    const comparisons: [string, unknown, unknown][] = [
      ['rows', this.rowsIn('rows'), Object.fromEntries(orders)],
      ['joined', this.rowsIn('joined'), Object.fromEntries(joined)],
      ['dead letters', this.#read('dead').length, 0],
    ];
    // With at-least-once, a crash makes any change count twice.
    const isExact = this.plan.processingGuarantee === 'exactly_once_v2' || !this.plan.crashes;
    if (isExact) comparisons.push(['totals', this.rowsIn('totals'), totals]);
    if (isExact && this.#repartitions) comparisons.push(['events', this.#read('events').length, this.#events]);
    for (const { app } of this.#instances) {
      const rows = [...app.keyValueStore<string, { after: Row | null }>('rates').all()].filter(([, { after }]) => after !== null);
      comparisons.push(['rates', Object.fromEntries(rows.map(([key, { after }]) => [key, after])), Object.fromEntries(rates)]);
    }
    const wrong = comparisons.find(([, found, expected]) => !isDeepStrictEqual(found, expected));
    return wrong === undefined ? null : `${wrong[0]}: ${JSON.stringify(wrong[1])} instead of ${JSON.stringify(wrong[2])}`;
  }

  async #endsOf(topic: string): Promise<number[]> {
    const places = Array.from({ length: this.#partitions.get(topic)! }, (_, partition) => ({ topic, partition, at: 'latest' as const }));
    return (await this.#admin.listOffsets(places)).map(({ offset }) => offset);
  }

  /** What a consumer with `read_committed` would get. */
  #read(topic: string) {
    const { running, node } = this.#host;
    const partitions = [...running!.node.partitions.all()].filter((partition) => partition.topic === topic);
    const records = partitions.flatMap(({ log, index }) => transactionsOfLog(node.disk, log).map((one) => ({ ...one, partition: index })));
    return records.filter(({ outcome }) => outcome === 'committed');
  }
}

function sourceOf(topic: string): object {
  const [db, schema, table] = topic.split('.');
  return { db, schema, table };
}
