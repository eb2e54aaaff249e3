/**
 * A producer and a group in a cluster that does what healthy clusters do to their clients: it elects leaders that lack records, enforces
 * quotas, and sits behind a load balancer that forgets idle connections. Handlers are slow. Each way of reading is tried.
 *
 * In the end, the group must have processed every record of the log, under the value that the log has at its offset.
 */
/// <reference lib="esnext.disposable" />
import { Admin } from '@millrace/admin';
import { resultsOf } from '@millrace/admin/internal';
import { Consumer, type ConsumerRecord } from '@millrace/consumer';
import type { ClientOptions } from '@millrace/network-client';
import type { Connection, Platform } from '@millrace/platform';
import { Simulation } from '@millrace/platform/simulated';
import { Producer } from '@millrace/producer';
import { BrokerHost } from './broker-host.js';
import { bootstrapServersOf, clusterProperties, hostOf, type ClusterShape } from './cluster-shape.js';
import { warmUp } from './warm-up.js';

export const troubles = ['unclean election', 'quota', 'dropped connections', 'slow handlers'] as const;
export type Trouble = (typeof troubles)[number];

const shape: ClusterShape = {
  name: 'a controller, a coordinator and two brokers with the records',
  nodes: [1, 2, 3].map((id) => ({ id, isController: id === 1, isBroker: true })),
  firstVoters: null,
};
const events = { topic: 'events', partition: 0 };
const ways = ['run', 'for await', 'poll'] as const;
const BALANCER_IDLE_MS = 4_000;
const REQUEST_TIMEOUT_MS = 2_000;
const MAX_POLL_INTERVAL_MS = 5_000;

/** @param changes options that replace those of all clients. @throws Error that names the broken promise */
export async function runTrouble(seed: number, trouble: Trouble, changes: ClientOptions = {}): Promise<void> {
  await warmUp();
  const story = new Story(seed, trouble, changes);
  await story.simulation.complete(story.tell(), { maxTimeMs: 600_000 });
}

class Story {
  readonly simulation: Simulation;
  readonly #trouble: Trouble;
  readonly #way: (typeof ways)[number];
  readonly #changes: ClientOptions;
  readonly #hosts: BrokerHost[];
  /** Brokers that must not restart yet. */
  readonly #down = new Set<BrokerHost>();
  /** `offset=value` of each call that has ended. */
  readonly #processed: string[] = [];
  readonly #timeouts: string[] = [];
  readonly #producer: Producer;
  readonly #admin: Admin;
  #sent = 0;
  #throttles = 0;
  #isClosing = false;
  #failure: unknown = null;

  constructor(seed: number, trouble: Trouble, changes: ClientOptions) {
    this.simulation = new Simulation(seed);
    this.#trouble = trouble;
    this.#way = ways[seed % ways.length]!;
    this.#changes = changes;
    this.#hosts = shape.nodes.map(({ id }) => this.#host(id));
    // Without idempotence, each request that is sent twice shows in the log.
    this.#producer = this.#watched(new Producer({ ...this.#client('producer'), enableIdempotence: trouble === 'unclean election' }));
    this.#admin = new Admin(this.#client('admin'));
  }

  async tell(): Promise<void> {
    for (const host of this.#hosts) host.start();
    await this.#until(() => this.#hosts.every((host) => host.isServing));
    const configs = { 'min.insync.replicas': '1', 'unclean.leader.election.enable': 'false' };
    await resultsOf(
      this.#admin.createTopics([
        { topic: events.topic, assignments: [[2, 3]], configs },
        { topic: '__consumer_offsets', assignments: [[1]] },
      ]),
    );
    const member = this.#member();
    await this.#send(5);
    await this.#disturb(member);
    const log = await this.#readLog();
    const missing = (): string[] => log.filter((entry) => !this.#processed.includes(entry));
    const deadlineMs = this.simulation.timeMs + 200_000;
    await this.#until(() => missing().length === 0 || this.simulation.timeMs > deadlineMs);
    await this.#wait(1_000);
    this.#isClosing = true;
    await member.close();
    const [committed] = await this.#admin.listConsumerGroupOffsets('g');
    this.#demand(missing().length === 0, `the group skipped ${missing().join(' ')}`);
    this.#demand(committed?.offset === log.length, `offset ${committed?.offset} of ${log.length} is committed`);
    if (this.#trouble === 'unclean election') return;
    this.#demand(this.#timeouts.length === 0, `requests timed out: ${this.#timeouts.join(' ')}`);
    this.#demand(log.length === this.#sent, `${this.#sent} records were sent, and the log has ${log.length}`);
    this.#demand(this.#processed.length === log.length, `${log.length} records took ${this.#processed.length} calls`);
  }

  async #disturb(member: Consumer): Promise<void> {
    const { random } = this.simulation;
    switch (this.#trouble) {
      case 'unclean election':
        return this.#electUncleanly(member);
      case 'quota':
        await resultsOf(
          this.#admin.alterClientQuotas([
            { entity: { 'client-id': null }, quotas: { producer_byte_rate: 1_000, consumer_byte_rate: 2_000 } },
          ]),
        );
        await this.#wait(1_000);
        for (let round = 0; round < 3; round++) await this.#send(1 + random.below(2), 15_000);
        return this.#demand(this.#throttles > 0, 'no client was throttled');
      case 'dropped connections':
        for (let round = 0; round < 3; round++) await this.#wait(BALANCER_IDLE_MS + random.below(2_000)).then(() => this.#send(2));
        return;
      case 'slow handlers':
        return this.#send(15);
    }
  }

  /** The group reads records that only the leader has. Then its follower leads, and gets others at their offsets. */
  async #electUncleanly(member: Consumer): Promise<void> {
    const { random } = this.simulation;
    const [leader, follower] = this.#hosts.slice(1) as [BrokerHost, BrokerHost];
    this.#down.add(follower).add(leader);
    await follower.stop();
    await this.#send(2 + random.below(8));
    await this.#until(() => this.#processed.length >= this.#sent);
    // Without the pause, the group could meet the new leader before the offsets are used again.
    member.pause([events]);
    await this.#wait(1_000);
    await leader.stop();
    this.#down.delete(follower);
    while ((await resultsOf(this.#admin.electLeaders('unclean', [events])))[0]?.error !== null) await this.#wait(500);
    await this.#send(1 + random.below(15));
    member.resume([events]);
  }

  #member(): Consumer {
    const groupProtocol = this.simulation.random.below(2) === 0 ? 'classic' : 'consumer';
    const group = { groupId: 'g', groupProtocol, autoOffsetReset: 'earliest', autoCommitIntervalMs: 500 } as const;
    // The client cannot act inside a loop over polled records, so that loop must fit into the interval.
    const limits = { maxPollIntervalMs: MAX_POLL_INTERVAL_MS, maxPollRecords: this.#way === 'poll' ? 2 : 500 };
    const consumer = this.#watched(new Consumer({ ...this.#client('member'), ...group, ...limits }));
    consumer.subscribe(events.topic);
    this.#read(consumer).catch((error: unknown) => (this.#failure ??= error));
    return consumer;
  }

  async #read(consumer: Consumer): Promise<void> {
    const handle = async (record: ConsumerRecord): Promise<void> => {
      const longestMs = this.#way === 'run' ? 2 * MAX_POLL_INTERVAL_MS : MAX_POLL_INTERVAL_MS / 3;
      if (this.#trouble === 'slow handlers') await this.#wait(this.simulation.random.below(longestMs));
      this.#processed.push(entryOf(record));
    };
    if (this.#way === 'run') return consumer.run({ eachMessage: ({ message }) => handle(message) });
    if (this.#way === 'for await') for await (const record of consumer) await handle(record);
    else
      while (!this.#isClosing && (consumer.assignment().length > 0 || this.#processed.length === 0)) {
        const records = await consumer.poll();
        for (const record of records) await handle(record);
        consumer.processed(records);
      }
  }

  async #send(count: number, bytes = 0): Promise<void> {
    for (let left = count; left > 0; left--)
      await this.#producer.send({ ...events, key: String(this.#sent++), value: new Uint8Array(bytes) });
  }

  async #readLog(): Promise<string[]> {
    await using reader = new Consumer({ ...this.#client('reader'), autoOffsetReset: 'earliest' });
    reader.assign([events]);
    const log: string[] = [];
    while (reader.lag(events) !== 0 || log.length === 0) log.push(...(await reader.poll()).records.map(entryOf));
    return log;
  }

  #client(clientId: string): ClientOptions {
    const { platform } = this.simulation.node(clientId);
    const balanced = this.#trouble === 'dropped connections' && {
      platform: behindBalancer(platform),
      connectionsMaxIdleMs: BALANCER_IDLE_MS - 500,
    };
    return {
      bootstrapServers: bootstrapServersOf(shape),
      clientId,
      platform,
      requestTimeoutMs: REQUEST_TIMEOUT_MS,
      ...balanced,
      ...this.#changes,
    };
  }

  #watched<Client extends Pick<Producer, 'on'>>(client: Client): Client {
    client.on('throttle', () => this.#throttles++);
    client.on('request', ({ api, error }) => void ((error as { code?: unknown } | null)?.code === 'ETIMEDOUT' && this.#timeouts.push(api)));
    return client;
  }

  #host(id: number): BrokerHost {
    const properties = {
      ...clusterProperties(shape, id, 0),
      'min.insync.replicas': '1',
      'offsets.topic.num.partitions': '1',
      'offsets.topic.replication.factor': '1',
      'broker.heartbeat.interval.ms': '2000',
      'broker.session.timeout.ms': '9000',
    };
    const planRestart = () => ({ delayMs: 0, crashAtCall: 0, powerLost: false });
    const options = { name: hostOf(id), properties, observer: { onStarted() {} }, planRestart, initialVoters: 'none' as const };
    const host = new BrokerHost(this.simulation, { ...options, wrap: (platform) => platform });
    const restart = host.node.onCrash!;
    host.node.onCrash = (...given) => void this.#until(() => !this.#down.has(host)).then(() => restart(...given));
    return host;
  }

  #demand(isKept: boolean, problem: string): void {
    if (!isKept) throw new Error(`seed ${this.simulation.seed}, ${this.#trouble}, ${this.#way}: ${problem}`);
  }

  #wait(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.simulation.after(delayMs, resolve));
  }

  async #until(isSo: () => boolean): Promise<void> {
    for (; !isSo(); await this.#wait(200)) if (this.#failure !== null) throw this.#failure;
  }
}

const entryOf = ({ offset, keyText }: ConsumerRecord): string => `${offset}=${keyText}`;

/** What is written to a connection after an idle time disappears, and neither end is told. */
function behindBalancer(platform: Platform): Platform {
  const { network, clock } = platform;
  const forgetful = (connection: Connection): Connection => {
    const writeAll = connection.writeAll.bind(connection);
    let usedMs = clock.monotonic();
    connection.writeAll = (buffers) => {
      if (clock.monotonic() - usedMs > BALANCER_IDLE_MS) return true;
      usedMs = clock.monotonic();
      return writeAll(buffers);
    };
    return connection;
  };
  return { ...platform, network: { ...network, connect: (options) => network.connect(options).then(forgetful) } };
}
