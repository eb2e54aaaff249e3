/** Several nodes in a simulated world, and a client that sends requests to any of them. Time is virtual. */
import { loadBrokerConfig } from '@millrace/config';
import { type Api, BrokerConnection } from '@millrace/network-client';
import type { Files } from '@millrace/platform';
import { Simulation, type SimulatedNode } from '@millrace/platform/simulated';
import type { Decoded } from '@millrace/protocol';
import { supportedKraftVersions, type Voter } from '@millrace/raft';
import { createTopics, fetch, metadata, produce } from './apis.js';
import { embeddedDefaults, formatIfNew, problemsText } from '../src/start-broker.js';
import { format, unformattedDirectories } from '../src/node/format.js';
import { type RunningNode, startNode } from '../src/node/start-node.js';
import type { Partition } from '../src/replication/partition.js';
import type { Properties } from './story.js';

const BROKER_PORT = 9092;
const CONTROLLER_PORT = 9093;
const CLUSTER_ID = 'AAAAAAAAAAAAAAAAAAAAAA';

export interface ClusterMember {
  readonly id: number;
  readonly host: SimulatedNode;
  running: RunningNode | null;
  /** Another one stands for a new disk. */
  directory: string;
  /** What differs from the other nodes. */
  properties: Properties;
}

export interface StoryOptions {
  readonly seed?: number;
  /** The nodes that are the first voters of a dynamic quorum (KIP-853). Without it `controller.quorum.voters` has all nodes. */
  readonly firstVoters?: readonly number[];
  /** The level that the cluster starts with. Default: the latest. */
  readonly metadataVersion?: number;
  /** How a node sees the directory of the remote store. */
  readonly remoteFiles?: (host: SimulatedNode) => Files;
}

export class ClusterStory {
  readonly simulation: Simulation;
  readonly members: readonly ClusterMember[];
  readonly #client: SimulatedNode;
  readonly #properties: Properties;
  readonly #connections = new Map<number, BrokerConnection>();

  readonly #firstVoters: readonly number[] | null;
  readonly #metadataVersion: number | undefined;
  readonly #remoteFiles: StoryOptions['remoteFiles'];

  constructor(
    simulation: Simulation,
    size: number,
    properties: Properties,
    { firstVoters, metadataVersion, remoteFiles }: StoryOptions = {},
  ) {
    this.#remoteFiles = remoteFiles;
    this.#firstVoters = firstVoters ?? null;
    this.#metadataVersion = metadataVersion;
    this.simulation = simulation;
    this.#client = simulation.node('client');
    this.#properties = properties;
    this.members = Array.from({ length: size }, (_, index) => ({
      id: index + 1,
      host: simulation.node(`n${index + 1}`),
      running: null,
      directory: '/data',
      properties: {},
    }));
  }

  member(id: number): ClusterMember {
    return this.members[id - 1]!;
  }

  node(id: number): RunningNode {
    const { running } = this.member(id);
    if (running === null) throw new Error(`node ${id} is not running`);
    return running;
  }

  /** The replica of partition 0 on a node. */
  replica(id: number, topic: string): Partition {
    const { image, partitions } = this.node(id).node;
    const found = partitions.get(image.topicByName(topic)?.id ?? '', 0);
    if (found === undefined) throw new Error(`node ${id} has no replica of ${topic}-0`);
    return found;
  }

  hasReplica(id: number, topic: string): boolean {
    const { image, partitions } = this.node(id).node;
    return partitions.get(image.topicByName(topic)?.id ?? '', 0) !== undefined;
  }

  async start(id: number): Promise<void> {
    const member = this.member(id);
    const { platform } = member.host;
    const host = member.host.name;
    const { config, errors } = loadBrokerConfig({
      properties: withoutUnset({
        ...embeddedDefaults({ directory: member.directory, host, port: BROKER_PORT }),
        'node.id': String(id),
        listeners: `PLAINTEXT://${host}:${BROKER_PORT},CONTROLLER://${host}:${CONTROLLER_PORT}`,
        ...this.#quorumProperties(),
        'offsets.topic.num.partitions': '2',
        'offsets.topic.replication.factor': '3',
        'default.replication.factor': '3',
        'min.insync.replicas': '2',
        ...this.#properties,
        ...member.properties,
      }),
      overrides: [],
    });
    if (errors.length > 0) throw new Error(problemsText(errors));
    const levels = this.#metadataVersion === undefined ? {} : { metadataVersion: this.#metadataVersion };
    if (this.#metadataVersion !== undefined && this.#firstVoters === null)
      format(platform, config, { clusterId: CLUSTER_ID, initialVoters: 'none', ...levels });
    else if (this.#firstVoters === null)
      formatIfNew({ ...platform, random: { ...platform.random, uuid: uuids(platform.random.uuid) } }, config);
    else if (unformattedDirectories(platform, config).length > 0) {
      const isFirst = this.#firstVoters.includes(id) && member.directory === '/data';
      format(platform, config, {
        clusterId: CLUSTER_ID,
        initialVoters: isFirst ? this.#firstVoters.map((one) => this.#voter(one)) : 'none',
        ...levels,
      });
    }
    const remoteFiles = this.#remoteFiles?.(member.host) ?? platform.files;
    member.running = await startNode(platform, config, { preloadHandlers: true, remoteFiles });
  }

  #quorumProperties(): Properties {
    const addresses = this.members.map((one) => `${one.host.name}:${CONTROLLER_PORT}`);
    if (this.#firstVoters !== null) return { 'controller.quorum.bootstrap.servers': addresses.join(',') };
    const voters = this.members.map(({ id }, index) => `${id}@${addresses[index]}`);
    return { 'controller.quorum.voters': voters.join(','), 'controller.quorum.bootstrap.servers': '' };
  }

  #voter(id: number): Voter {
    const endpoints = [{ name: 'CONTROLLER', host: this.member(id).host.name, port: CONTROLLER_PORT }];
    return { id, directoryId: `v${id}`.padEnd(21, 'x') + 'A', endpoints, ...supportedKraftVersions };
  }

  async startAll(): Promise<void> {
    await Promise.all(this.members.map(({ id }) => this.start(id)));
  }

  async stop(id: number): Promise<void> {
    await this.node(id).stop();
    this.#left(id);
  }

  /** The process ends at once; with the power its disk loses some of what was not synced. */
  crash(id: number, options: { powerLost?: boolean } = {}): void {
    this.member(id).host.crash(options);
    this.#left(id);
  }

  async restart(id: number): Promise<void> {
    if (this.member(id).host.crashed) this.member(id).host.restart();
    await this.start(id);
  }

  #left(id: number): void {
    this.member(id).running = null;
    this.#connections.get(id)?.close();
    this.#connections.delete(id);
  }

  async ask<Req, Res>(id: number, api: Api<Req, Res>, message: Req, version: number = api.request.maxVersion): Promise<Decoded<Res>> {
    let connection = this.#connections.get(id);
    if (connection === undefined || !connection.isOpen) {
      const { platform } = this.#client;
      const address = { host: this.member(id).host.name, port: BROKER_PORT };
      const socket = await platform.network.connect(address);
      const limits = { requestTimeoutMs: 600_000, connectTimeoutMs: 10_000, maxInFlightRequests: 100, maxResponseBytes: 2 ** 30 };
      connection = new BrokerConnection(address, { platform, clientId: 'client', ...limits }, socket);
      this.#connections.set(id, connection);
    }
    return connection.sendVersion(api, message, version);
  }

  /** Lets virtual time pass. */
  wait(ms: number): Promise<void> {
    return new Promise((resolve) => {
      this.#client.platform.timers.schedule(ms, resolve);
    });
  }

  /** Lets time pass until it is true; at most a virtual minute. */
  async until(isTrue: () => boolean): Promise<void> {
    for (let waited = 0; !isTrue(); waited += 50) {
      if (waited >= 60_000) throw new Error(`still not true after ${waited} ms: ${isTrue.toString()}`);
      await this.wait(50);
    }
  }

  async createTopic(name: string, numPartitions = 1, replicationFactor = 3, configs: Properties = {}): Promise<void> {
    const [first] = this.members.filter(({ running }) => running !== null);
    const settings = Object.entries(configs).map(([key, value]) => ({ name: key, value }));
    const topics = [{ name, numPartitions, replicationFactor, assignments: [], configs: settings }];
    const response = await this.ask(first!.id, createTopics, { topics, timeoutMs: 10_000 });
    const [created] = response.topics;
    if (created!.errorCode !== 0) throw new Error(`creating ${name}: error ${created!.errorCode} ${created!.errorMessage ?? ''}`);
    // The response says only that the controller has it.
    await this.until(() => this.members.every(({ running }) => running === null || running.node.image.topicByName(name) !== undefined));
  }

  /** Who leads a partition, as this node knows it; -1 for nobody. */
  async leaderOf(topic: string, partition = 0, askedId = this.members.find(({ running }) => running !== null)!.id): Promise<number> {
    const { topics } = await this.ask(askedId, metadata, { topics: [{ name: topic }], allowAutoTopicCreation: false });
    return topics[0]!.partitions.find(({ partitionIndex }) => partitionIndex === partition)?.leaderId ?? -1;
  }

  async produceTo(id: number, topic: string, records: Uint8Array, acks = -1, timeoutMs = 5000) {
    const topicData = [{ name: topic, partitionData: [{ index: 0, records }] }];
    const { responses } = await this.ask(id, produce, { transactionalId: null, acks, timeoutMs, topicData }, 12);
    return responses[0]!.partitionResponses[0]!;
  }

  async fetchFrom(id: number, topic: string, fetchOffset = 0) {
    const topics = [{ topic, partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: 2 ** 20 }] }];
    const { responses } = await this.ask(id, fetch, { maxWaitMs: 0, minBytes: 0, maxBytes: 2 ** 26, isolationLevel: 0, topics }, 12);
    return responses[0]!.partitions[0]!;
  }
}

/** A test takes a setting out of the file by giving it as undefined. */
function withoutUnset(properties: Properties): Properties {
  return Object.fromEntries(Object.entries(properties).filter(([, value]) => value !== undefined));
}

// The first uuid that formatting takes is that of the cluster, which all nodes must share.
function uuids(next: () => string): () => string {
  let isFirst = true;
  return () => {
    if (!isFirst) return next();
    isFirst = false;
    return CLUSTER_ID;
  };
}

/** Starts all nodes, runs the story, and stops those that still run. */
export async function tellCluster(
  size: number,
  properties: Properties,
  run: (story: ClusterStory) => Promise<void>,
  options: StoryOptions = {},
): Promise<void> {
  const simulation = new Simulation(options.seed ?? 1);
  const story = new ClusterStory(simulation, size, properties, options);
  await simulation.complete(story.startAll());
  await simulation.complete(run(story));
  for (const { id, running } of story.members) if (running !== null) await simulation.complete(story.stop(id));
}
