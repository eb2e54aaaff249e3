/**
 * A broker and a client in a simulation: a test sends one request after another and checks the responses. Time is virtual and
 * starts at 2026-01-01.
 */
import { loadBrokerConfig } from '@millrace/config';
import { BrokerConnection, openConnection, type Api, type SaslOptions } from '@millrace/network-client';
import type { Connection } from '@millrace/platform';
import { Simulation, type SimulatedNode } from '@millrace/platform/simulated';
import { ensureCodec, RecordBatchBuilder, RecordReader, type Decoded, type RecordBatchOptions } from '@millrace/protocol/internal';
import { apiTable } from '../src/apis/table.js';
import type { RecordValidator } from '../src/record-validation/record-validator.js';
import { embeddedDefaults, formatIfNew, problemsText } from '../src/start-broker.js';
import { type RunningNode, startNode } from '../src/node/start-node.js';
import type { Partition } from '../src/replication/partition.js';
import { createTopics, fetch, metadata, offsetFetch, produce } from './apis.js';

export type Properties = Readonly<Record<string, string>>;

const PORT = 9092;
const limits = { requestTimeoutMs: 600_000, connectTimeoutMs: 10_000, maxInFlightRequests: 100, maxResponseBytes: 2 ** 30 };

// Load modules first. Loading them takes real time, during which the simulation would continue.
await ensureCodec(4);
for (const row of apiTable) await row.load();

export class Story {
  readonly simulation: Simulation;
  readonly host: SimulatedNode;
  readonly #client: SimulatedNode;
  readonly #properties: Properties;
  /** Used from the next start on. */
  recordValidator: RecordValidator | null = null;
  #node: RunningNode | null = null;
  #connection: BrokerConnection | null = null;

  constructor(simulation: Simulation, properties: Properties) {
    this.simulation = simulation;
    this.host = simulation.node('broker');
    this.#client = simulation.node('client');
    this.#properties = properties;
  }

  get node(): RunningNode {
    if (this.#node === null) throw new Error('the broker is not running');
    return this.#node;
  }

  /** The time of the broker's clock. */
  get nowMs(): number {
    return this.host.platform.clock.now();
  }

  async start(overrides: Properties = {}): Promise<void> {
    const { platform } = this.host;
    const defaults = { ...embeddedDefaults({ directory: '/data', host: 'broker', port: PORT }), 'offsets.topic.num.partitions': '2' };
    const { config, errors } = loadBrokerConfig({ properties: { ...defaults, ...this.#properties, ...overrides }, overrides: [] });
    if (errors.length > 0) throw new Error(problemsText(errors));
    formatIfNew(platform, config);
    this.#node = await startNode(platform, config, {
      preloadHandlers: true,
      ...(this.recordValidator !== null && { recordValidator: this.recordValidator }),
    });
  }

  async stop(): Promise<void> {
    await this.node.stop();
    this.#leave();
  }

  /** Stops the broker cleanly and starts it on the same disk. */
  async restart(overrides: Properties = {}): Promise<void> {
    await this.stop();
    await this.start(overrides);
  }

  /** Kills the process. The disk keeps everything that was written, also without a sync. */
  async killAndStart(overrides: Properties = {}): Promise<void> {
    this.host.crash({ powerLost: false });
    this.#leave();
    this.host.restart();
    await this.start(overrides);
  }

  /** The disk loses everything that was not synced. */
  async cutPowerAndStart(): Promise<void> {
    this.host.disk.faults.lossRate = 1;
    this.host.crash({ powerLost: true });
    this.#leave();
    this.host.restart();
    await this.start();
  }

  #leave(): void {
    this.#node = null;
    this.#connection?.close();
    this.#connection = null;
  }

  /** A connection without a client. */
  rawConnection(): Promise<Connection> {
    return this.#client.platform.network.connect({ host: 'broker', port: PORT });
  }

  /** The broker's partition, to check its state. */
  partition(topic: string, index: number): Partition | undefined {
    return this.partitionsOf(topic).find((partition) => partition.index === index);
  }

  partitionsOf(topic: string): Partition[] {
    const { image, partitions } = this.node.node;
    return [...partitions.ofTopic(image.topicByName(topic)?.id ?? '')];
  }

  /** Opens another connection. */
  async connect(clientId: string = 'client'): Promise<BrokerConnection> {
    const { platform } = this.#client;
    const address = { host: 'broker', port: PORT };
    const socket = await this.rawConnection();
    return new BrokerConnection(address, { platform, clientId, ...limits }, socket);
  }

  /** Opens another connection, which agrees on versions and logs in. */
  logIn(sasl: SaslOptions | null): Promise<BrokerConnection> {
    return openConnection({ host: 'broker', port: PORT }, { platform: this.#client.platform, clientId: 'client', ...limits, sasl });
  }

  /** Sends a request, by default in the newest version. */
  async request<Req, Res>(api: Api<Req, Res>, message: Req, version: number = api.request.maxVersion): Promise<Decoded<Res>> {
    if (this.#connection === null || !this.#connection.isOpen) this.#connection = await this.connect();
    return this.#connection.sendVersion(api, message, version);
  }

  /** Lets virtual time pass. */
  wait(ms: number): Promise<void> {
    return new Promise((resolve) => {
      this.#client.platform.timers.schedule(ms, resolve);
    });
  }

  async createTopic(name: string, configs: Properties = {}, numPartitions: number = 1): Promise<string> {
    const settings = Object.entries(configs).map(([key, value]) => ({ name: key, value }));
    const topics = [{ name, numPartitions, replicationFactor: 1, assignments: [], configs: settings }];
    const {
      topics: [created],
    } = await this.request(createTopics, { topics, timeoutMs: 1000 });
    if (created!.errorCode !== 0) throw new Error(`creating ${name}: error ${created!.errorCode} ${created!.errorMessage ?? ''}`);
    return created!.topicId;
  }

  async topicId(name: string): Promise<string> {
    const { topics } = await this.request(metadata, { topics: [{ name }], allowAutoTopicCreation: false });
    return topics[0]!.topicId;
  }

  /** Produces one batch, and returns the partition's response. */
  async produceTo(topic: string, partition: number, records: Uint8Array | null, options: { acks?: number; version?: number } = {}) {
    const { acks = -1, version = 12 } = options;
    const message = {
      transactionalId: null,
      acks,
      timeoutMs: 1000,
      topicData: [{ name: topic, partitionData: [{ index: partition, records }] }],
    };
    const { responses } = await this.request(produce, message, version);
    return responses[0]!.partitionResponses[0]!;
  }

  /** Fetches one partition without waiting, and returns its response. */
  async fetchFrom(topic: string, partition: number, fetchOffset: number, options: { maxBytes?: number; isolationLevel?: number } = {}) {
    const { maxBytes = 2 ** 20, isolationLevel = 0 } = options;
    const topics = [{ topic, partitions: [{ partition, fetchOffset, partitionMaxBytes: maxBytes }] }];
    const { responses } = await this.request(fetch, { maxWaitMs: 0, minBytes: 0, maxBytes: 2 ** 26, isolationLevel, topics }, 12);
    return responses[0]!.partitions[0]!;
  }
}

/** Returns the partition's response to an OffsetFetch, or the error of the group. */
export async function committedOffset(
  story: Story,
  groupId: string,
  topic: string,
  partition: number,
): Promise<{ errorCode: number; committedOffset: number }> {
  const group = { groupId, memberId: null, memberEpoch: -1, topics: [{ name: topic, partitionIndexes: [partition] }] };
  const { groups } = await story.request(offsetFetch, { groups: [group], requireStable: true }, 9);
  const found = groups[0]!;
  if (found.errorCode !== 0) return { errorCode: found.errorCode, committedOffset: -1 };
  return found.topics![0]!.partitions![0]!;
}

/** Runs a test with a broker, and stops it afterwards. */
export async function withBroker(properties: Properties, run: (story: Story) => Promise<void>): Promise<void> {
  const simulation = new Simulation(1);
  const story = new Story(simulation, properties);
  await simulation.complete(story.start());
  await simulation.complete(run(story));
  if (!story.host.crashed) await simulation.complete(story.stop());
}

const text = new TextEncoder();

export interface RecordToWrite {
  key?: string | null;
  value?: string | null;
  timestamp?: number;
}

/** A record batch. A string is a record with that value. */
export function batch(records: readonly (string | RecordToWrite)[], options: RecordBatchOptions = {}): Uint8Array {
  const builder = new RecordBatchBuilder(options);
  for (const record of records) {
    const { key = null, value = null, timestamp = 1_767_225_600_000 } = typeof record === 'string' ? { value: record } : record;
    builder.append(timestamp, key === null ? null : text.encode(key), value === null ? null : text.encode(value));
  }
  return builder.build();
}

/** A batch of one record, given as bytes. */
export function batchOfBytes(timestamp: number, key: Uint8Array, value: Uint8Array | null, options: RecordBatchOptions = {}): Uint8Array {
  const builder = new RecordBatchBuilder(options);
  builder.append(timestamp, key, value);
  return builder.build().slice();
}

/** `offset:value` of each complete record. */
export function valuesIn(records: Uint8Array | null): string[] {
  if (records === null || records.length === 0) return [];
  const found: string[] = [];
  const reader = new RecordReader(records);
  while (reader.nextBatch()) {
    for (let record = reader.nextRecord(); record !== undefined; record = reader.nextRecord()) {
      found.push(`${record.offset}:${record.value === null ? 'null' : new TextDecoder().decode(record.value)}`);
    }
  }
  return found;
}

/** Concatenates the parts. */
export function joined(...parts: readonly Uint8Array[]): Uint8Array {
  return Uint8Array.from(parts.flatMap((part) => [...part]));
}
