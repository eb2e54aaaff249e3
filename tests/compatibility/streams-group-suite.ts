/** What our Kafka Streams must be able to do as a streams group (KIP-1071), on any Kafka broker. */
import { Admin } from '@millrace/admin';
import { Consumer } from '@millrace/consumer';
import { Producer } from '@millrace/producer';
import { KafkaStreams, serveQueries, StreamsBuilder, type RestoreProgress, type StreamsOptions } from '@millrace/streams';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { freePort } from '../processes/free-port.js';
import { Peer } from './differential/peer.js';
import type { BrokerOfSuite } from './our-clients-suite.js';

/** The broker needs these settings. */
export const streamsGroupSettings: Readonly<Record<string, string>> = {
  'group.streams.heartbeat.interval.ms': '100',
  'group.streams.min.heartbeat.interval.ms': '100',
  'group.streams.initial.rebalance.delay.ms': '200',
  'group.streams.assignment.interval.ms': '0',
  'group.streams.num.standby.replicas': '1',
  'transaction.state.log.num.partitions': '2',
};

const PARTITIONS = 4;
const words = ['river', 'mill', 'stone', 'wheel', 'race', 'pond', 'weir', 'flour'];

/** An application that counts words exactly once, with its topics and instances. */
export class Counting {
  readonly admin: Admin;
  readonly #id: string;
  readonly #bootstrapServers: string;
  readonly #producer: Producer;
  readonly #reader: Consumer;
  readonly #instances: KafkaStreams[] = [];
  #rounds = 0;

  constructor(bootstrapServers: string, applicationId: string) {
    this.#id = applicationId;
    this.#bootstrapServers = bootstrapServers;
    this.admin = new Admin({ bootstrapServers });
    this.#producer = new Producer({ bootstrapServers });
    this.#reader = new Consumer({ bootstrapServers, autoOffsetReset: 'earliest', isolationLevel: 'read_committed', fetchMaxWaitMs: 20 });
  }

  async createTopics(): Promise<void> {
    await this.admin.createTopics([`${this.#id}-in`, `${this.#id}-out`].map((topic) => ({ topic, partitions: PARTITIONS })));
    await new Peer(this.#bootstrapServers, '').untilPublished();
    this.#reader.assign(await this.#reader.partitionsFor(`${this.#id}-out`));
  }

  async start(options: Partial<StreamsOptions> = {}, logConfig: Record<string, string> = {}): Promise<KafkaStreams> {
    const builder = new StreamsBuilder();
    builder
      .stream<string, string>(`${this.#id}-in`)
      .groupBy((_key, word) => word)
      .count({ store: 'counts', logConfig })
      .toStream()
      .mapValues((count) => count)
      .to(`${this.#id}-out`);
    const app = new KafkaStreams(builder.build(), {
      applicationId: this.#id,
      bootstrapServers: this.#bootstrapServers,
      groupProtocol: 'streams',
      processingGuarantee: 'exactly_once_v2',
      commitIntervalMs: 20,
      ...options,
      consumer: { fetchMaxWaitMs: 20, ...options.consumer },
    });
    this.#instances.push(app);
    await app.start();
    return app;
  }

  /** Writes each word once, and expects that each count rises by one. */
  async countRound(): Promise<void> {
    this.#rounds++;
    await this.#producer.sendBatch(
      `${this.#id}-in`,
      words.map((word, index) => ({ key: String(index), value: JSON.stringify(word) })),
    );
    const results: string[] = [];
    while (results.length < words.length)
      for (const { keyText, valueText } of await this.#reader.poll()) results.push(`${keyText} ${valueText}`);
    expect(results.toSorted()).toEqual(words.map((word) => `${word} ${this.#rounds}`).toSorted());
  }

  /** Waits until the instance has all counts, in active tasks or in copies. */
  async untilCopied(app: KafkaStreams): Promise<void> {
    await expect
      .poll(() => Object.fromEntries(app.keyValueStore('counts', { includesStandbys: true }).all()))
      .toEqual(Object.fromEntries(words.map((word) => [word, this.#rounds])));
  }

  async close(): Promise<void> {
    await Promise.all([...this.#instances, this.admin, this.#producer, this.#reader].map((client) => client.close()));
  }
}

/** Registers the tests inside a `describe`. Calls `start` once before them. */
export function testStreamsGroups(start: () => Promise<BrokerOfSuite>): void {
  let broker: BrokerOfSuite;
  let counting: Counting;
  beforeAll(async () => {
    broker = await start();
  });
  afterEach(() => counting.close());
  afterAll(() => broker.stop());
  const begin = (applicationId: string): Promise<void> => {
    counting = new Counting(broker.bootstrapServers, applicationId);
    return counting.createTopics();
  };

  test('shares active and standby tasks, forwards queries, and takes over without a restoration', async () => {
    await begin('sharing');
    const restored: RestoreProgress[] = [];
    const serve = async () => {
      const port = await freePort();
      const app = await counting.start({ applicationServer: `127.0.0.1:${port}`, onRestore: (progress) => restored.push(progress) });
      return { app, port, server: await serveQueries(app, { port }) };
    };
    const first = await serve();
    await counting.countRound();
    const second = await serve();
    await counting.countRound();
    for (const { app, port } of [first, second]) {
      await expect
        .poll(() => app.metadataForAllStreamsClients().map(({ active, standby }) => `${active.length}+${standby.length}`))
        .toEqual(['4+2', '4+2']);
      await counting.untilCopied(app);
      for (const word of words)
        await expect.poll(async () => (await fetch(`http://127.0.0.1:${port}/stores/counts/${word}`)).text()).toBe('2');
    }
    await expect.poll(() => counting.admin.describeStreamsGroups(['sharing'])).toMatchObject([{ state: 'Stable', members: [{}, {}] }]);

    restored.length = 0;
    await first.app.close();
    await counting.countRound();
    expect(restored.filter(({ startOffset }) => startOffset === 0)).toEqual([]);
    await expect.poll(() => second.app.metadataForAllStreamsClients()).toHaveLength(1);
    await Promise.all([first.server.close(), second.server.close()]);
  });

  test('continues where a classic group has stopped', async () => {
    await begin('migrating');
    for (const groupProtocol of ['classic', 'streams', 'streams'] as const) {
      const app = await counting.start({ groupProtocol, processingGuarantee: 'at_least_once' });
      await counting.countRound();
      await app.close();
    }
  });

  test('takes another topology when the last instance of the old one has left, and keeps offsets and state', async () => {
    await begin('changing');
    const old = await counting.start();
    await counting.countRound();
    const next = await counting.start({}, { 'delete.retention.ms': '999999999' });
    await counting.countRound();
    expect(() => next.keyValueStore('counts').get('mill')).toThrow('is waiting, because instances with another topology are running');
    await old.close();
    await counting.countRound();
    await next.close();
    await counting.start();
    await counting.countRound();
  });

  test('keeps the tasks of a static member during its restart', async () => {
    await begin('static');
    const options = { consumer: { groupInstanceId: 'host-1' } };
    const first = await counting.start(options);
    await counting.countRound();
    await first.close();
    await expect
      .poll(() => counting.admin.describeStreamsGroups(['static']))
      .toMatchObject([{ members: [{ instanceId: 'host-1', epoch: -2, assignment: { activeTasks: [{}, {}] } }] }]);
    await counting.start(options);
    await counting.countRound();
  });
}
