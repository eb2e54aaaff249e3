/** A member whose process has ended is replaced within seconds, and one that runs keeps its whole session. Time is virtual. */
import { Admin } from '@millrace/admin';
import { Consumer, ShareConsumer } from '@millrace/consumer';
import { Kafka } from '@millrace/kafkajs';
import type { Platform } from '@millrace/platform';
import type { Simulation } from '@millrace/platform/simulated';
import { Producer } from '@millrace/producer';
import { KafkaStreams, StreamsBuilder } from '@millrace/streams';
import { describe, expect, test } from 'vitest';
import { seeds } from '../settings/seeds.js';
import { BROKER_HOST } from './broker-host.js';
import { bootstrapServers, simulatedBroker } from './connect-broker.js';

const PARTITIONS = 4;
const TOPIC = 'orders';
const GROUP = 'g';
/** Less than any default session, minus a heartbeat interval. */
const MOST_OF_A_SESSION_MS = 25_000;

type Start = (platform: Platform, onValue: (value: string) => void, options: object) => unknown;

const startConsumer =
  (Class: typeof Consumer | typeof ShareConsumer, fixed: object = {}): Start =>
  (platform, onValue, options) => {
    const consumer = new Class({ bootstrapServers, platform, groupId: GROUP, ...fixed, ...options });
    consumer.subscribe(TOPIC);
    void consumer.run({ eachMessage: ({ message }) => onValue(Buffer.from(message.value).toString()) });
    return consumer;
  };

/** By default, a kafkajs consumer gives up its membership after nine seconds of an outage, and an idle fetch delays new partitions. */
const ofKafkajs = { retry: { retries: 30 }, maxWaitTimeInMs: 500 };

const startKafkajs =
  (groupProtocol: string): Start =>
  async (platform, onValue, options) => {
    const kafka = new Kafka({ brokers: [bootstrapServers], logLevel: 0 });
    const shared = Object.getOwnPropertySymbols(kafka).find(({ description }) => description === 'shared');
    Reflect.get(kafka, shared).platform = platform;
    const consumer = kafka.consumer({ groupId: GROUP, groupProtocol, ...ofKafkajs, ...options });
    await consumer.connect();
    await consumer.subscribe({ topic: TOPIC, fromBeginning: true });
    await consumer.run({ eachMessage: async ({ message }) => onValue(message.value.toString()) });
  };

const startStreams =
  (groupProtocol: string): Start =>
  (platform, onValue, consumer) => {
    const builder = new StreamsBuilder();
    builder.stream(TOPIC).foreach((_key, value) => onValue(String(value)));
    return new KafkaStreams(builder.build(), { applicationId: GROUP, bootstrapServers, platform, groupProtocol, consumer }).start();
  };

const readers = {
  classic: startConsumer(Consumer),
  cooperative: startConsumer(Consumer, { partitionAssignors: ['cooperative-sticky'] }),
  consumer: startConsumer(Consumer, { groupProtocol: 'consumer' }),
  share: startConsumer(ShareConsumer),
  'kafkajs classic': startKafkajs('classic'),
  'kafkajs consumer': startKafkajs('consumer'),
  'Streams classic': startStreams('classic'),
  'Streams streams': startStreams('streams'),
};
type Kind = keyof typeof readers;

class Scene {
  readonly simulation: Simulation;
  readonly admin: Admin;
  readonly #kind: Kind;
  readonly #producer: Producer;
  readonly #unread = new Set<string>();
  readonly #readers = new Set<string>();
  #sent = 0;

  constructor(simulation: Simulation, kind: Kind) {
    this.simulation = simulation;
    this.#kind = kind;
    const options = { bootstrapServers, platform: simulation.node('operator').platform };
    this.admin = new Admin(options);
    this.#producer = new Producer(options);
  }

  /** The reasons why the coordinator has removed members. */
  get removals(): string[] {
    return this.linesOf(BROKER_HOST, 'group member removed');
  }

  linesOf(host: string, part: string): string[] {
    return this.simulation.node(host).logger.lines.filter((line) => line.includes(part));
  }

  wait(ms: number): Promise<void> {
    return new Promise((resolve) => this.simulation.after(ms, resolve));
  }

  start(host: string, options: object = {}): unknown {
    const onValue = (value: string): void => {
      this.#unread.delete(value);
      this.#readers.add(host);
    };
    return readers[this.#kind](this.simulation.node(host).platform, onValue, options);
  }

  /** Resolves when each of these hosts runs a member that has partitions, at a random point between two heartbeats. */
  async startAll(hosts: readonly string[], optionsOf: (host: string) => object = () => ({})): Promise<unknown[]> {
    const started = await Promise.all(hosts.map((host) => this.start(host, optionsOf(host))));
    await this.wait(15_000 + this.simulation.random.below(5_000));
    await this.msUntilAllRead();
    expect([...this.#readers].toSorted()).toEqual(hosts);
    await this.wait(200);
    return started;
  }

  crash(host: string): void {
    this.simulation.node(host).crash({ powerLost: false });
  }

  async disconnect(host: string, ms: number): Promise<void> {
    const { network } = this.simulation;
    network.reject(host, BROKER_HOST, true);
    network.reset(host, BROKER_HOST);
    await this.wait(ms);
    network.reject(host, BROKER_HOST, false);
  }

  /** Writes a record to each partition, and returns how long it takes until the last one is read. */
  async msUntilAllRead(): Promise<number> {
    const startMs = this.simulation.timeMs;
    const records = Array.from({ length: PARTITIONS }, (_, partition) => ({ topic: TOPIC, partition, value: String(this.#sent++) }));
    for (const { value } of records) this.#unread.add(value);
    await Promise.all(records.map((record) => this.#producer.send(record)));
    while (this.#unread.size > 0 && this.simulation.timeMs - startMs < 70_000) await this.wait(50);
    expect([...this.#unread]).toEqual([]);
    return this.simulation.timeMs - startMs;
  }

  async expectNoRemoval(): Promise<void> {
    await this.wait(10_000);
    expect(this.removals).toEqual([]);
    expect(await this.msUntilAllRead()).toBeLessThan(1_000);
  }

  async expectWholeSession(): Promise<void> {
    expect(await this.msUntilAllRead()).toBeGreaterThan(MOST_OF_A_SESSION_MS);
    expect(this.removals).toEqual([expect.stringContaining('session timeout')]);
  }
}

describe.each(seeds({ ci: 1, short: 2, full: 40 }))('with seed %i', (seed) => {
  const tell = async (kind: Kind, run: (scene: Scene) => Promise<void>, more: Record<string, string> = {}): Promise<void> => {
    const properties = {
      'share.coordinator.state.topic.num.partitions': '1',
      'share.coordinator.state.topic.replication.factor': '1',
      'share.coordinator.state.topic.min.isr': '1',
      ...more,
    };
    const simulation = await simulatedBroker(seed, { properties });
    const scene = new Scene(simulation, kind);
    await simulation.complete(scene.admin.createTopics([{ topic: TOPIC, partitions: PARTITIONS }]));
    await simulation.complete(run(scene), { maxTimeMs: 600_000 });
  };

  describe.each(Object.keys(readers) as Kind[])('a %s member', (kind) => {
    test('is replaced by another one within four seconds of its crash', () =>
      tell(kind, async (scene) => {
        await scene.startAll(['a', 'b']);
        scene.crash('a');
        expect(await scene.msUntilAllRead()).toBeLessThan(4_000);
        expect(scene.removals).toEqual([expect.stringContaining('did not reconnect')]);
      }));

    test('that was alone is replaced within three seconds of its restart', () =>
      tell(kind, async (scene) => {
        await scene.startAll(['a']);
        scene.crash('a');
        await scene.wait(5_000);
        expect(scene.removals).toEqual([]);
        void scene.start('b');
        expect(await scene.msUntilAllRead()).toBeLessThan(3_000);
      }));

    test('stays if a proxy drops all members for ten seconds', () =>
      tell(kind, async (scene) => {
        const hosts = ['a', 'b', 'c'];
        await scene.startAll(hosts);
        for (let round = 0; round < 3; round++) {
          await Promise.all(hosts.map((host) => scene.disconnect(host, 10_000)));
          await scene.expectNoRemoval();
        }
      }));

    test('stays if its event loop is blocked', () =>
      tell(kind, async (scene) => {
        await scene.startAll(['a', 'b']);
        scene.simulation.node('a').pause(20_000);
        await scene.wait(20_000);
        await scene.expectNoRemoval();
      }));

    test('stays if its connections are reset again and again', () =>
      tell(kind, async (scene) => {
        await scene.startAll(['a', 'b']);
        for (let round = 0; round < 20; round++) {
          await scene.disconnect('a', round % 2 === 0 ? 0 : 500);
          await scene.wait(1_000 + scene.simulation.random.below(3_000));
        }
        await scene.expectNoRemoval();
      }));

    test('joins again if it was removed while only it could not connect', () =>
      tell(kind, async (scene) => {
        await scene.startAll(['a', 'b']);
        await scene.disconnect('a', 5_000);
        expect(scene.removals).toHaveLength(1);
        await scene.wait(15_000);
        expect(await scene.admin.listGroups()).toHaveLength(1);
        scene.crash('b');
        expect(await scene.msUntilAllRead()).toBeLessThan(4_000);
      }));

    test('keeps its whole session without fast failover', () =>
      tell(
        kind,
        async (scene) => {
          await scene.startAll(['a', 'b']);
          scene.crash('a');
          await scene.expectWholeSession();
        },
        { 'millrace.fast.failover.enable': 'false' },
      ));
  });

  test.each<[Kind, string, object, Record<string, string>?]>([
    ['classic', 'an instance ID', { groupInstanceId: 'a' }],
    ['consumer', 'an instance ID', { groupInstanceId: 'a' }],
    ['Streams classic', 'an instance ID', { groupInstanceId: 'a' }],
    ['Streams streams', 'an instance ID', { groupInstanceId: 'a' }],
    ['classic', 'the default as its own session timeout', { sessionTimeoutMs: 45_000 }],
    ['kafkajs classic', 'the default as its own session timeout', { sessionTimeout: 30_000 }],
    ['Streams classic', 'the default as its own session timeout', { sessionTimeoutMs: 45_000 }],
    ['consumer', 'a session timeout of the broker', {}, { 'group.consumer.session.timeout.ms': '45000' }],
    ['share', 'a session timeout of the broker', {}, { 'group.share.session.timeout.ms': '45000' }],
    ['Streams streams', 'a session timeout of the broker', {}, { 'group.streams.session.timeout.ms': '45000' }],
    ['classic', 'a long backoff', { reconnectBackoffMaxMs: 5_000 }],
    ['consumer', 'a long backoff', { retryBackoffMaxMs: 5_000 }],
    ['share', 'a short idle time', { connectionsMaxIdleMs: 1_000 }],
  ])('a %s member with %s keeps its whole session', (kind, _what, options, properties = {}) =>
    tell(
      kind,
      async (scene) => {
        await scene.startAll(['a', 'b'], (host) => (host === 'a' ? options : {}));
        scene.crash('a');
        await scene.expectWholeSession();
      },
      properties,
    ),
  );

  test.each<[Kind, string]>([
    ['consumer', 'consumer.session.timeout.ms'],
    ['share', 'share.session.timeout.ms'],
    ['Streams streams', 'streams.session.timeout.ms'],
  ])('a %s member keeps its whole session if its group has %s', (kind, name) =>
    tell(kind, async (scene) => {
      await scene.admin.alterConfigs([{ type: 'group', name: GROUP, changes: [{ name, value: '45000' }] }]);
      await scene.startAll(['a', 'b']);
      scene.crash('a');
      await scene.expectWholeSession();
    }),
  );

  test('a member that makes no announcement still counts as connected', () =>
    tell('classic', async (scene) => {
      await scene.startAll(['a', 'b'], (host) => (host === 'b' ? { sessionTimeoutMs: 45_000 } : {}));
      scene.crash('a');
      expect(await scene.msUntilAllRead()).toBeLessThan(6_000);
    }));

  test('a member is removed if it crashes while the coordinator holds its JoinGroup', () =>
    tell('classic', async (scene) => {
      await scene.startAll(['a', 'b']);
      scene.simulation.node('b').pause(10_000);
      scene.start('c');
      await scene.wait(4_000);
      scene.crash('a');
      await scene.wait(2_500);
      expect(scene.removals).toEqual([expect.stringContaining('did not reconnect')]);
      expect(await scene.msUntilAllRead()).toBeLessThan(8_000);
    }));

  test('a member stays if its connection is reset while the coordinator holds its JoinGroup', () =>
    tell('classic', async (scene) => {
      await scene.startAll(['a', 'b']);
      scene.simulation.node('b').pause(9_000);
      scene.start('c');
      await scene.wait(4_000);
      await scene.disconnect('a', 500);
      await scene.expectNoRemoval();
    }));

  describe.each(['classic', 'consumer'] as const)('a %s member', (kind) => {
    test('keeps its whole session if it closes with remain_in_group', () =>
      tell(kind, async (scene) => {
        const [consumer] = (await scene.startAll(['a', 'b'])) as Consumer[];
        await consumer.close({ groupMembershipOperation: 'remain_in_group' });
        await scene.expectWholeSession();
      }));

    test('stays while it closes its idle connections and waits for a commit after a run', () =>
      tell(kind, async (scene) => {
        const [consumer] = (await scene.startAll(['a', 'b'], () => ({ enableAutoCommit: false }))) as Consumer[];
        await consumer.stop();
        let connects = 0;
        consumer.on('connect', () => connects++);
        await scene.wait(9_000);
        expect(scene.removals).toEqual([]);
        expect(connects).toBeGreaterThan(0);
        expect(connects).toBeLessThan(30);
      }));

    test('logs once that it waits for a member that keeps its session', () =>
      tell(kind, async (scene) => {
        await scene.startAll(['a'], () => ({ groupInstanceId: 'a' }));
        scene.crash('a');
        scene.start('b');
        await scene.wait(9_000);
        expect(scene.linesOf('b', 'may have crashed')).toEqual([]);
        await scene.wait(5_000);
        expect(scene.linesOf('b', 'may have crashed')).toHaveLength(1);
        await scene.msUntilAllRead();
        expect([...scene.linesOf('a', 'may have crashed'), ...scene.linesOf('b', 'may have crashed')]).toHaveLength(1);
      }));
  });

  test('a member of a streams group logs that it waits for a member that keeps its session', () =>
    tell('Streams streams', async (scene) => {
      await scene.startAll(['a'], () => ({ groupInstanceId: 'a' }));
      scene.crash('a');
      void scene.start('b');
      await scene.msUntilAllRead();
      expect(scene.linesOf('b', 'may have crashed')).toHaveLength(1);
    }));

  test.each(['classic', 'consumer', 'share', 'Streams streams'] as const)(
    'a %s member keeps its whole session at a coordinator that has not heard from it',
    (kind) =>
      tell(kind, async (scene) => {
        await scene.startAll(['a', 'b']);
        scene.crash('a');
        scene.crash(BROKER_HOST);
        await scene.wait(3_000);
        await scene.expectWholeSession();
      }),
  );
});
