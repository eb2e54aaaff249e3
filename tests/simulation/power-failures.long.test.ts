/**
 * One machine loses its power again and again, while it has the only in-sync replicas. Clients write records, transactions, offsets and
 * schemas. Everything that was acknowledged to them must be there in the end, and the settings for syncs are the defaults.
 */
import { format, type RunningNode, startNode } from '@millrace/broker';
import { Kafka } from '@millrace/client';
import { loadBrokerConfig } from '@millrace/config';
import { type SimulatedNode, Simulation } from '@millrace/platform/simulated';
import { describe, expect, test } from 'vitest';
// @boundaries-ignore The registry runs without its HTTP server, which cannot be simulated.
import { registerSchema } from '../../packages/schema-registry/src/core/register-schema.js';
// @boundaries-ignore The registry runs without its HTTP server, which cannot be simulated.
import { RegistryNode } from '../../packages/schema-registry/src/registry-node.js';
// @boundaries-ignore The registry runs without its HTTP server, which cannot be simulated.
import { KafkaSchemaLog } from '../../packages/schema-registry/src/store/kafka-schema-log.js';
// @boundaries-ignore The registry runs without its HTTP server, which cannot be simulated.
import { operations } from '../../packages/schema-registry/src/store/operation.js';
// @boundaries-ignore The registry runs without its HTTP server, which cannot be simulated.
import { RegistryStore } from '../../packages/schema-registry/src/store/registry-store.js';
// @boundaries-ignore The registry runs without its HTTP server, which cannot be simulated.
import { someRules } from '../../packages/schema-registry/test/registry-story.js';
import { allowLoggedErrors } from '../settings/logged-errors.js';
import { seeds } from '../settings/seeds.js';
import { ofCrashesInFileCalls } from '../settings/storage-errors.js';
import { warmUp } from './warm-up.js';

interface Shape {
  /** The node IDs on each machine. Node 1 is the controller, and its machine loses the power. */
  readonly machines: readonly (readonly number[])[];
  readonly replicas: number;
  /** Whether the second machine is cut off before each power failure, until it has left the in-sync sets. */
  readonly shrinks?: boolean;
}

const shapes: Record<string, Shape> = {
  'a single node': { machines: [[1]], replicas: 1 },
  'one replica in a cluster': { machines: [[1], [2]], replicas: 1 },
  'two processes of one machine': { machines: [[1, 2]], replicas: 2 },
  'an in-sync set that has shrunk': { machines: [[1], [2]], replicas: 2, shrinks: true },
};
const POWER_FAILURES = 3;
const PARTITIONS = 3;

class Story {
  readonly #simulation: Simulation;
  readonly #shape: Shape;
  readonly #settings: Record<string, string>;
  readonly #running = new Map<number, RunningNode>();
  readonly #client: { bootstrapServers: string; platform: SimulatedNode['platform'] };
  readonly #kafka: Kafka;
  readonly #values: string[] = [];
  readonly #aborted: string[] = [];
  readonly #schemas = new Map<string, number>();
  /** The last acknowledged offset of each group. Each commit has a higher one. */
  readonly #offsets = new Map<string, number>();
  readonly #lost: string[] = [];
  #isOver = false;

  constructor(seed: number, shape: Shape, settings: Record<string, string>) {
    this.#simulation = new Simulation(seed);
    this.#shape = shape;
    this.#settings = settings;
    this.#client = { bootstrapServers: 'machine-0:9001', platform: this.#simulation.node('client').platform };
    this.#kafka = new Kafka(this.#client);
  }

  /** Returns what was acknowledged and is missing. */
  run(): Promise<string[]> {
    return this.#simulation.complete(this.#tell(), { maxTimeMs: 900_000 });
  }

  async #tell(): Promise<string[]> {
    const { random } = this.#simulation;
    await Promise.all(this.#shape.machines.map((_, machine) => this.#start(machine)));
    const replicationFactor = this.#shape.replicas;
    await this.#kafka.admin().createTopics([
      { topic: 'orders', partitions: PARTITIONS, replicationFactor },
      { topic: '_schemas', partitions: 1, replicationFactor, configs: { 'cleanup.policy': 'compact' } },
    ]);
    const clients = [this.#produce(), this.#transact(), this.#commit(), this.#register()];
    // Without syncs, a partial loss or a second failure can leave a client stuck, which would hide the result.
    const isUnsynced = this.#settings['millrace.sync.unreplicated.enable'] === 'false';
    if (isUnsynced) this.#simulation.node('machine-0').disk.faults.lossRate = 1;
    for (let failure = 0; failure < (isUnsynced ? 1 : POWER_FAILURES); failure++) {
      await this.#untilEachHasWritten();
      await this.#pause(random.below(300));
      await this.#losePower();
    }
    this.#isOver = true;
    await Promise.all(clients);
    await this.#checkRecords();
    await this.#checkSchemas();
    return this.#lost;
  }

  async #untilEachHasWritten(): Promise<void> {
    const progress = () => [this.#values.length, this.#schemas.size, this.#offsets.get('plain'), this.#offsets.get('transactional')];
    const before = progress();
    while (progress().some((now, index) => now === before[index])) await this.#pause(50);
  }

  async #losePower(): Promise<void> {
    const { network, random } = this.#simulation;
    const host = this.#simulation.node('machine-0');
    const inSyncSets = () => {
      const { image, partitions } = this.#running.get(1)!.node;
      return [...partitions.all()].map(({ topicId, index }) => image.partition(topicId, index)!.isr);
    };
    if (this.#shape.shrinks === true) {
      while (inSyncSets().some((isr) => isr.length < 2)) await this.#pause(50);
      await this.#untilEachHasWritten();
      network.partition('machine-0', 'machine-1');
      while (inSyncSets().some((isr) => isr.length > 1)) await this.#pause(10);
      // The guarantee begins when the sync after the shrink has ended.
      await this.#pause(100 + random.below(2_000));
    }
    allowLoggedErrors(...ofCrashesInFileCalls);
    if (random.below(2) === 0) host.crashAtFileCall(1 + random.below(30), { powerLost: true });
    for (let waits = 0; waits < 20 && !host.crashed; waits++) await this.#pause(5);
    if (!host.crashed) host.crash({ powerLost: true });
    await this.#pause(50 + random.below(500));
    host.restart();
    network.heal();
    await this.#start(0);
  }

  async #start(machine: number): Promise<void> {
    const host = `machine-${machine}`;
    const { platform } = this.#simulation.node(host);
    const ids = this.#shape.machines[machine]!;
    const starts = ids.map(async (id) => {
      const properties = {
        'node.id': String(id),
        'process.roles': id === 1 ? 'broker,controller' : 'broker',
        listeners: `PLAINTEXT://${host}:900${id}${id === 1 ? `,CONTROLLER://${host}:9093` : ''}`,
        'controller.listener.names': 'CONTROLLER',
        'controller.quorum.voters': '1@machine-0:9093',
        'log.dirs': `/data-${id}`,
        ...(id !== ids[0] && { 'millrace.machine.node.id': String(ids[0]) }),
        'offsets.topic.replication.factor': String(this.#shape.replicas),
        'offsets.topic.num.partitions': '2',
        'transaction.state.log.replication.factor': String(this.#shape.replicas),
        'transaction.state.log.min.isr': '1',
        'transaction.state.log.num.partitions': '1',
        'broker.heartbeat.interval.ms': '500',
        'broker.session.timeout.ms': '3000',
        // Below the session, so that both the leader and the controller shrink in-sync sets.
        'replica.lag.time.max.ms': '1500',
        'log.roll.ms': '4000',
        ...this.#settings,
      };
      const { config, errors } = loadBrokerConfig({ properties });
      expect(errors).toEqual([]);
      format(platform, config, { clusterId: 'AAAAAAAAAAAAAAAAAAAAAA', initialVoters: 'none', isAutomatic: true });
      this.#running.set(id, await startNode(platform, config, { preloadHandlers: true }));
    });
    await Promise.all(starts);
  }

  #pause(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.#simulation.after(delayMs, resolve));
  }

  /** A step that fails was not acknowledged, so it promises nothing. */
  async #repeat(step: (number: number) => Promise<void>): Promise<void> {
    for (let number = 1; !this.#isOver; number++) {
      await step(number).catch(() => {});
      await this.#pause(this.#simulation.random.below(80));
    }
  }

  #produce(): Promise<void> {
    const producer = this.#kafka.producer();
    return this.#repeat(async (number) => {
      const value = `plain-${number}-`.padEnd(this.#simulation.random.below(2_000), '.');
      await producer.send({ topic: 'orders', partition: number % PARTITIONS, value });
      this.#values.push(value);
    });
  }

  #transact(): Promise<void> {
    const checkOffset = this.#offsetCheck('transactional');
    let producer = this.#kafka.producer({ transactionalId: 'billing' });
    return this.#repeat(async (number) => {
      const values = Array.from({ length: PARTITIONS }, (_, partition) => `transaction-${number}-${partition}`);
      await checkOffset();
      const isAborted = number % 4 === 0;
      if (isAborted) this.#aborted.push(...values);
      try {
        await producer.transaction(async (transaction) => {
          await Promise.all(values.map((value, partition) => transaction.send({ topic: 'orders', partition, value })));
          await transaction.sendOffsets({ groupId: 'transactional' }, [{ topic: 'orders', partition: 0, offset: number }]);
          if (isAborted) throw new RangeError('aborted on purpose');
        });
      } catch (error) {
        if (!(error instanceof RangeError)) producer = this.#kafka.producer({ transactionalId: 'billing' });
        return;
      }
      this.#values.push(...values);
      this.#offsets.set('transactional', number);
    });
  }

  #commit(): Promise<void> {
    const admin = this.#kafka.admin();
    const checkOffset = this.#offsetCheck('plain');
    return this.#repeat(async (number) => {
      await checkOffset();
      await admin.alterConsumerGroupOffsets('plain', [{ topic: 'orders', partition: 0, offset: number }]);
      this.#offsets.set('plain', number);
    });
  }

  /** The next commit would hide a loss, so each is checked before it. */
  #offsetCheck(groupId: string): () => Promise<void> {
    const consumer = this.#kafka.consumer({ groupId, isolationLevel: 'read_committed' });
    return async () => {
      const expected = this.#offsets.get(groupId);
      if (expected === undefined || this.#hasDeposedLeader()) return;
      const [committed] = await consumer.committed([{ topic: 'orders', partition: 0 }]);
      if ((committed?.offset ?? -1) < expected) this.#lost.push(`offset ${expected} of the group ${groupId}`);
    };
  }

  /** A coordinator that is cut off from the controller returns its last offsets until it learns of its successor, as in Kafka. */
  #hasDeposedLeader(): boolean {
    const { image } = this.#running.get(1)!.node;
    const partitions = this.#shape.shrinks === true ? [...this.#running.get(2)!.node.partitions.all()] : [];
    return partitions.some(({ isLeader, topicId, index }) => isLeader && image.partition(topicId, index)?.leader !== 2);
  }

  async #openRegistry(): Promise<RegistryNode> {
    const { platform } = this.#client;
    const log = new KafkaSchemaLog({ client: this.#client, topic: '_schemas', maxRequestSize: 1_048_576 });
    const store = new RegistryStore({ log, platform, rules: someRules, parsedSchemas: 50, timeoutMs: 5_000 });
    const registry = new RegistryNode(store, { start: (listener) => listener.onElected(), stop: async () => {} }, platform);
    await registry.load(60_000);
    return registry;
  }

  async #register(): Promise<void> {
    const registry = await this.#openRegistry();
    await registry.elect();
    await this.#repeat(async (number) => {
      const subject = `subject-${number}`;
      const schema = JSON.stringify({ type: 'record', name: `R${number}`, fields: [] });
      const { id } = await registry.write(operations.register, (current) => registerSchema(current, subject, { schema }));
      this.#schemas.set(subject, id);
    });
  }

  async #checkSchemas(): Promise<void> {
    const { state } = (await this.#openRegistry()).registry;
    for (const [subject, id] of this.#schemas) if (state.versions(subject)[0]?.id !== id) this.#lost.push(`schema ${id}`);
  }

  async #checkRecords(): Promise<void> {
    // A last record in each partition shows that the reader has passed all transactions.
    const closing = this.#kafka.producer({ transactionalId: 'billing' });
    await closing.transaction(async (transaction) => {
      for (let partition = 0; partition < PARTITIONS; partition++) await transaction.send({ topic: 'orders', partition, value: 'end' });
    });
    const consumer = this.#kafka.consumer({ isolationLevel: 'read_committed', autoOffsetReset: 'earliest' });
    consumer.assign(Array.from({ length: PARTITIONS }, (_, partition) => ({ topic: 'orders', partition })));
    const counts = new Map<string, number>();
    for await (const { valueText } of consumer) {
      counts.set(valueText!, (counts.get(valueText!) ?? 0) + 1);
      if (counts.get('end') === PARTITIONS) break;
    }
    for (const value of this.#values) if (counts.get(value) !== 1) this.#lost.push(`record ${value.slice(0, 20)}`);
    for (const value of this.#aborted) if (counts.has(value)) this.#lost.push(`the abort of ${value}`);
  }
}

async function lostBy(seed: number, shape: Shape, settings: Record<string, string> = {}): Promise<string[]> {
  await warmUp();
  return new Story(seed, shape, settings).run();
}

describe.each(Object.entries(shapes))('with %s', { timeout: 120_000 }, (_, shape) => {
  test.each(seeds({ ci: 1, short: 3, full: 200, failedOnce: [128] }))(
    'everything that was acknowledged survives power failures: seed %i',
    async (seed) => {
      expect(await lostBy(seed, shape)).toEqual([]);
    },
  );
});

test('without millrace.sync.unreplicated.enable, the same checks find lost records and schemas', { timeout: 120_000 }, async () => {
  allowLoggedErrors(/./);
  const lost = await lostBy(1, shapes['a single node']!, { 'millrace.sync.unreplicated.enable': 'false' });
  expect(lost.map((what) => what.split(' ')[0])).toEqual(expect.arrayContaining(['record', 'schema']));
});
