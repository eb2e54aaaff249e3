/** What the stories share: a small cluster, a distant application with a token provider, its outages, and the promises that must settle. */
import { Admin } from '@millrace/admin';
import { resultsOf } from '@millrace/admin/internal';
import { Consumer } from '@millrace/consumer';
import { Kafka } from '@millrace/kafkajs';
import type { ClientOptions } from '@millrace/network-client';
import { NetworkError, type Platform } from '@millrace/platform';
import { Simulation } from '@millrace/platform/simulated';
import { BrokerHost } from '../broker-host.js';

export type ApiName = 'kafkajs' | 'millrace';
type Outage = 'refused' | 'no token' | 'silent';

export const sceneTopics = ['a', 'b'];
export const scenePartitions = [
  { topic: 'a', partition: 0 },
  { topic: 'a', partition: 1 },
  { topic: 'b', partition: 0 },
];
export const REQUEST_TIMEOUT_MS = 800;
const CLOSE_LIMIT_MS = 20_000;
const TOKEN = `${[{ alg: 'none' }, { sub: 'shop', exp: 4e9 }].map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.')}.`;

export class Scene {
  readonly simulation: Simulation;
  readonly api: ApiName;
  /** Nothing fails, so no call may be rejected and no record may be duplicated. */
  readonly isCalm: boolean;
  /** The retries of the clients outlast every outage. */
  readonly isPatient: boolean;
  readonly admin: Admin;
  /** For clients that no fault reaches. */
  readonly observer: ClientOptions;
  /** The choices and faults so far, for the report of a failure. */
  readonly notes: string[] = [];
  readonly #hosts: BrokerHost[];
  readonly #platform: Platform;
  readonly #unsettled = new Set<{ name: string }>();
  readonly #metadataMaxAgeMs: number;
  #outage: { kind: Outage } | null = null;
  #hasToken = false;

  constructor(seed: number, api: ApiName) {
    this.simulation = new Simulation(seed);
    this.api = api;
    this.isCalm = this.choose('calm', [true, false, false]);
    this.isPatient = this.isCalm || this.choose('patient', [true, false]);
    this.#metadataMaxAgeMs = this.choose('metadataMaxAge', [200, 700, 300_000]);
    const features = new Map([['transaction.version', this.choose('transaction.version', [1, 2])]]);
    const latencyMs = this.choose('latency', [1, 10, 25]);
    this.#hosts = this.choose('brokers', [[1], [1], [1], [1], [1, 2]]).map((id) => brokerHost(this.simulation, id, features));
    for (const { node } of this.#hosts) this.simulation.network.setDistance('app', node.name, latencyMs);
    if (seed % 4 < 2) this.simulation.network.setBandwidth('app', 62_500);
    const { platform } = this.simulation.node('app');
    const connect: Platform['network']['connect'] = (options) =>
      this.#outage?.kind === 'refused'
        ? this.wait(latencyMs).then(() => Promise.reject(new NetworkError('ECONNREFUSED', 'connection refused')))
        : platform.network.connect(options);
    this.#platform = { ...platform, network: { ...platform.network, connect } };
    this.observer = { bootstrapServers: 'broker1:9092', platform: this.simulation.node('observer').platform, enableMetricsPush: false };
    this.admin = new Admin(this.observer);
  }

  async start(): Promise<void> {
    for (const host of this.#hosts) host.start();
    await this.until('the brokers start', () => this.#hosts.every((host) => host.isServing));
    await resultsOf(
      this.admin.createTopics([
        { topic: 'a', assignments: [[1], [this.#hosts.length]] },
        { topic: 'b', assignments: [[1]] },
      ]),
    );
  }

  get options(): ClientOptions {
    return {
      bootstrapServers: 'broker1:9094',
      platform: this.#platform,
      sasl: { mechanism: 'OAUTHBEARER', oauthBearerProvider: this.#token },
      requestTimeoutMs: REQUEST_TIMEOUT_MS,
      connectTimeoutMs: 1_000,
      metadataMaxAgeMs: this.#metadataMaxAgeMs,
      enableMetricsPush: false,
    };
  }

  /** With the options that each of its clients needs. */
  kafkajs() {
    const retry = { retries: this.isPatient ? 1e6 : 3, initialRetryTime: 100, maxRetryTime: 1_000, multiplier: 2, factor: 0.2 };
    const sasl = { mechanism: 'oauthbearer', oauthBearerProvider: this.#token } as const;
    const kafka = new Kafka({ brokers: ['broker1:9094'], logLevel: 0, requestTimeout: REQUEST_TIMEOUT_MS, sasl });
    // The API of kafkajs has no option for a platform.
    const shared = Object.getOwnPropertySymbols(kafka).find(({ description }) => description === 'shared')!;
    Reflect.get(kafka, shared).platform = this.#platform;
    return { kafka, options: { retry, metadataMaxAge: this.#metadataMaxAgeMs } };
  }

  below(count: number): number {
    return this.simulation.random.below(count);
  }

  oneOf<const T>(choices: readonly T[]): T {
    return choices[this.below(choices.length)]!;
  }

  choose<const T>(name: string, choices: readonly T[]): T {
    const choice = this.oneOf(choices);
    this.notes.push(`${name}=${String(choice)}`);
    return choice;
  }

  note(text: string): void {
    this.notes.push(`${Math.round(this.simulation.timeMs)} ms: ${text}`);
  }

  /** Begins a fault in one of `rarity` calls, at once or in the middle of the next requests. */
  disturb(rarity: number): void {
    if (this.isCalm || this.below(rarity) !== 0) return;
    this.simulation.after(this.oneOf([0, this.below(60)]), () => {
      if (this.#hosts.length === 1 || this.below(2) === 0) return this.simulation.after(this.oneOf([0, 300, 2_500]), this.#beginOutage());
      this.note('a partition moves');
      void resultsOf(this.admin.alterPartitionReassignments([{ ...this.oneOf(scenePartitions), replicas: [this.oneOf([1, 2])] }]));
    });
  }

  async recover(): Promise<void> {
    await this.wait(60);
    await this.until('the outage ends', () => this.#outage === null);
  }

  /** Closes a client, sometimes in an outage that lasts until it is closed. */
  async close(close: () => Promise<unknown>): Promise<void> {
    const endOutage = !this.isCalm && this.below(3) === 0 ? this.#beginOutage() : null;
    if (endOutage !== null) await this.wait(this.below(300));
    this.note('close');
    let isClosed = false;
    void close().then(() => (isClosed = true));
    await this.until('close resolves', () => isClosed, CLOSE_LIMIT_MS);
    endOutage?.();
  }

  /** Resolves with the error of a call, or with null. */
  track(name: string, call: Promise<unknown>): Promise<Error | null> {
    const entry = { name };
    this.#unsettled.add(entry);
    return call
      .then(
        () => null,
        (error: Error) => error,
      )
      .finally(() => this.#unsettled.delete(entry));
  }

  settled(limitMs: number): Promise<void> {
    const names = new Set(Array.from(this.#unsettled, ({ name }) => name));
    return this.until(`every promise settles (${[...names].join()})`, () => this.#unsettled.size === 0, limitMs);
  }

  /** The committed records. `key` includes the topic. */
  async readLog(): Promise<{ key: string; value: number }[]> {
    const reader = new Consumer({ ...this.observer, autoOffsetReset: 'earliest', isolationLevel: 'read_committed', fetchMaxWaitMs: 20 });
    reader.assign(scenePartitions);
    const log = [];
    while (scenePartitions.some((partition) => reader.lag(partition) !== 0))
      for (const { topic, keyText, valueText } of await reader.poll({ timeoutMs: 30 }))
        log.push({ key: `${topic}/${keyText}`, value: Number(valueText) });
    await reader.close();
    return log;
  }

  demand(isKept: boolean, problem: string): void {
    if (!isKept) throw new Error(problem);
  }

  /** The values of each key must first appear in ascending order. */
  demandOrder(records: readonly { key: string; value: number }[]): void {
    const seen = new Set<number>();
    const last = new Map<string, number>();
    for (const { key, value } of records) {
      if (seen.has(value)) continue;
      this.demand(value > (last.get(key) ?? -1), `order: key ${key} has ${last.get(key)} before ${value}`);
      seen.add(value);
      last.set(key, value);
    }
  }

  demandNoDuplicates(records: readonly { value: number }[]): void {
    const count = records.length - new Set(records.map(({ value }) => value)).size;
    this.demand(count === 0, `duplicates: ${count} of ${records.length} records`);
  }

  wait(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.simulation.after(delayMs, resolve));
  }

  async until(what: string, isSo: () => boolean, limitMs = 60_000): Promise<void> {
    for (const endMs = this.simulation.timeMs + limitMs; !isSo(); await this.wait(50))
      this.demand(this.simulation.timeMs < endMs, `hang: expected that ${what} within ${limitMs} ms`);
  }

  /** A provider that has never worked counts as misconfigured, so the first call succeeds. */
  readonly #token = async (): Promise<{ value: string }> => {
    if (this.#hasToken && this.#outage?.kind === 'no token') throw this.oneOf([new TypeError('fetch failed'), new Error('status 503')]);
    this.#hasToken = true;
    return { value: TOKEN };
  };

  /** Returns the function that ends it. */
  #beginOutage(): () => void {
    const { network } = this.simulation;
    const outage = (this.#outage = { kind: this.oneOf(['refused', 'no token', 'silent']) });
    this.note(outage.kind);
    network.heal();
    for (const { node } of this.#hosts) network[outage.kind === 'silent' ? 'partition' : 'reset']('app', node.name);
    return () => {
      if (this.#outage !== outage) return;
      this.note('recovered');
      this.#outage = null;
      network.heal();
    };
  }
}

function brokerHost(simulation: Simulation, id: number, features: ReadonlyMap<string, number>): BrokerHost {
  const name = `broker${id}`;
  const properties = {
    'process.roles': id === 1 ? 'broker,controller' : 'broker',
    'node.id': String(id),
    listeners: `PLAINTEXT://${name}:9092,APP://${name}:9094${id === 1 ? `,CONTROLLER://${name}:9093` : ''}`,
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,APP:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
    'sasl.enabled.mechanisms': 'OAUTHBEARER',
    'listener.name.app.oauthbearer.sasl.jaas.config': 'OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="node";',
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.voters': '1@broker1:9093',
    'log.dirs': '/disk/data',
    'metadata.max.idle.interval.ms': '0',
    'offsets.topic.num.partitions': '1',
    'offsets.topic.replication.factor': '1',
    'transaction.state.log.num.partitions': '1',
    'transaction.state.log.replication.factor': '1',
    'transaction.state.log.min.isr': '1',
    'share.coordinator.state.topic.num.partitions': '1',
    'share.coordinator.state.topic.replication.factor': '1',
    'share.coordinator.state.topic.min.isr': '1',
    'group.initial.rebalance.delay.ms': '0',
    'group.min.session.timeout.ms': '1000',
    'group.consumer.min.session.timeout.ms': '3000',
    'group.consumer.session.timeout.ms': '3000',
    'group.consumer.min.heartbeat.interval.ms': '400',
    'group.consumer.heartbeat.interval.ms': '400',
  };
  const planRestart = () => ({ delayMs: 0, crashAtCall: 0, powerLost: false });
  return new BrokerHost(simulation, {
    name,
    properties,
    features,
    planRestart,
    observer: { onStarted() {} },
    initialVoters: 'none',
    wrap: (platform) => platform,
  });
}
