/** A simulated cluster with SCRAM between its brokers, and a terminal from which the real tools reach it. */
import { Admin } from '@millrace/admin';
import { format, type RunningNode, startNode } from '@millrace/broker';
import { scramCredentialRecord } from '@millrace/broker/internal';
import { loadBrokerConfig } from '@millrace/config';
import { Consumer } from '@millrace/consumer';
import { NetworkError, TLS_FAILED } from '@millrace/platform';
import { seededRandom, Simulation } from '@millrace/platform/simulated';
import { Producer } from '@millrace/producer';
import {
  bootstrapServersOf,
  clusterProperties,
  type ClusterShape,
  hostOf,
  initialVotersOf,
} from '@millrace/tests/simulation/cluster-shape.js';
import { over } from '@millrace/tests/simulation/lying-files.js';
import { succeeded } from '../../src/cli/admin-results.js';
import { runTool } from '../../src/run-tool.js';
import { fakeIo } from '../fake-io.js';
import type { SimulatedTls } from './simulated-tls.js';

export const voters = [1, 2, 3];
export const MECHANISM = 'SCRAM-SHA-256';
const DISK_BYTES = 1e10;
const PARTITIONS = 3;
const jaas = (user) => `org.apache.kafka.common.security.scram.ScramLoginModule required username="${user}" password="${user}-secret";`;
const login = (user) => `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=${MECHANISM}\nsasl.jaas.config=${jaas(user)}\n`;
const files = { 'admin.properties': login('admin'), 'watcher.properties': login('watcher') };

const aclProperties = (user: string) => ({
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:admin;User:broker;User:node',
  'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT',
  'sasl.mechanism.controller.protocol': 'PLAIN',
  'listener.name.controller.sasl.enabled.mechanisms': 'PLAIN',
  'listener.name.controller.plain.sasl.jaas.config': `org.apache.kafka.common.security.plain.PlainLoginModule required username="${user}" password="secret" user_node="secret" user_stranger="secret";`,
});

/** The operator has set the variable that doctor asks for. */
function expanded(word: string): string {
  return word.startsWith("'") ? word.slice(1, -1) : word.replace(/^"|"$/g, '').replace('$BROKER_PASSWORD', 'broker-secret');
}

export class SimulatedCluster {
  readonly simulation: Simulation;
  readonly random;
  readonly ids: number[];
  /** The simulated network has no TLS, so a connection to these hosts fails as a handshake would. */
  readonly badCertificates = new Set<string>();
  /** By the ID of a node: the hosts whose controller listener refuses its new connections, as for an untrusted certificate. */
  readonly refusals = new Map<number, string[]>();
  readonly fullDisks = new Set<number>();
  /** Set it before the start. */
  hasAcls = false;
  /** Set it before the start, if nodes have listeners with TLS. */
  tls: SimulatedTls | null = null;
  /** From their next start, these nodes are a user on the controller listener that super.users lacks. */
  readonly strangers = new Set<number>();
  /** These override the properties of a node from its next start. */
  readonly overrides = new Map<number, Record<string, string>>();
  /** The nodes whose latest start has finished. */
  readonly running = new Map<number, RunningNode>();
  readonly #shape: ClusterShape;
  readonly #machines = new Map();
  readonly #operator;
  readonly #written = new Map<string, string[]>();

  constructor(seed: number, shape?: ClusterShape) {
    this.simulation = new Simulation(seed);
    this.random = seededRandom(this.simulation.random.uint32());
    const ids = this.random.below(2) === 0 ? voters : [...voters, 4];
    const nodes = ids.map((id) => ({ id, isBroker: true, isController: voters.includes(id) }));
    this.#shape = shape ?? { name: '', nodes, firstVoters: null };
    this.ids = this.#shape.nodes.map(({ id }) => id);
    for (const id of this.ids) this.#machines.set(id, this.simulation.node(hostOf(id)));
    this.#operator = this.simulation.node('operator');
  }

  /** The platform of the tools. */
  get platform() {
    return this.#withCertificates(this.#operator.platform);
  }

  machine(id: number) {
    return this.#machines.get(id);
  }

  logLines(): string[] {
    return [...this.#machines.values()].flatMap(({ name, logger }) => logger.lines.map((line) => `${name} ${line}`));
  }

  /** Does not wait, because a node starts only together with a majority. */
  async start(id: number): Promise<void> {
    const machine = this.machine(id);
    if (machine.crashed) machine.restart();
    const freeBytes = () => ({ total: DISK_BYTES, usable: DISK_BYTES * (this.fullDisks.has(id) ? 0.1 : 0.7) });
    const platform = { ...this.#withCertificates(machine.platform, id), files: over(machine.platform.files, { freeBytes }) };
    const { config } = loadBrokerConfig({ properties: this.#properties(id) });
    const credentials = await Promise.all(
      ['broker', 'admin'].map((user) => scramCredentialRecord(MECHANISM, user, `${user}-secret`, platform.random)),
    );
    format(platform, config, {
      clusterId: 'AAAAAAAAAAAAAAAAAAAAAA',
      initialVoters: initialVotersOf(this.#shape, id),
      features: new Map(),
      credentials,
      isAutomatic: true,
    });
    this.running.delete(id);
    startNode(platform, config, { preloadHandlers: true }).then(
      (node) => this.running.set(id, node),
      (error) => machine.logger.error(`no start: ${String(error)}`),
    );
  }

  async restart(id: number): Promise<void> {
    this.machine(id).crash({ powerLost: false });
    await this.start(id);
  }

  /** Cuts a node off from the others. The operator still reaches it. */
  isolate(id: number): void {
    for (const other of this.ids.filter((one) => one !== id)) this.simulation.network.partition(hostOf(id), hostOf(other));
  }

  async wait(ms: number): Promise<void> {
    await this.simulation.run({ maxTimeMs: ms });
  }

  /** Runs a command as a shell would, and measures it in simulated time. */
  async run(command: string) {
    const words = command.match(/'[^']*'|"[^"]*"|\S+/g).map(expanded);
    const io = fakeIo({ files, nowMs: () => this.#operator.platform.clock.now() });
    const startMs = this.simulation.timeMs;
    const code = await this.simulation.complete(runTool(words.slice(1), io), { maxTimeMs: 180_000 });
    return { code, out: io.printed(), err: io.complaints.join('\n'), tookMs: this.simulation.timeMs - startMs };
  }

  get flags(): string {
    return `--bootstrap-server ${this.#client.bootstrapServers} --command-config admin.properties`;
  }

  async administer(work: (admin: Admin) => Promise<unknown>): Promise<void> {
    const admin = new Admin(this.#client);
    await this.simulation.complete(work(admin), { maxTimeMs: 120_000 });
    await this.simulation.complete(admin.close());
  }

  /** Each record is synced, so that a power failure cannot excuse its loss. */
  async createWithRecords(topic: string, replicationFactor: number): Promise<void> {
    const configs = { 'flush.messages': '1' };
    await this.administer((admin) => admin.createTopics([{ topic, partitions: PARTITIONS, replicationFactor, configs }]).then(succeeded));
    this.#written.set(topic, []);
    await this.write(topic);
  }

  async write(topic: string): Promise<void> {
    const producer = new Producer(this.#client);
    const written = this.#written.get(topic);
    const values = Array.from({ length: 12 }, (_, index) => `${written.length + index}`.padEnd(500, '.'));
    const sent = Promise.all(values.map((value, index) => producer.send({ topic, partition: index % PARTITIONS, value })));
    await this.simulation.complete(sent, { maxTimeMs: 180_000 });
    await this.simulation.complete(producer.close());
    written.push(...values);
  }

  /** Writes to each topic once more, and returns what was acknowledged and what a consumer gets. */
  async records() {
    for (const topic of this.#written.keys()) await this.write(topic);
    const acknowledged = [...this.#written].flatMap(([topic, values]) => values.map((value) => `${topic} ${Number.parseInt(value)}`));
    const consumer = new Consumer({ ...this.#client, autoOffsetReset: 'earliest' });
    consumer.assign(
      [...this.#written.keys()].flatMap((topic) => Array.from({ length: PARTITIONS }, (_, partition) => ({ topic, partition }))),
    );
    const read: string[] = [];
    const reading = async () => {
      // A node that was removed can still be frozen, and its bootstrap address then costs a request timeout.
      for (let polls = 0; polls < 150 && read.length < acknowledged.length; polls++)
        for (const { topic, value } of await consumer.poll({ timeoutMs: 500 }))
          read.push(`${topic} ${Number.parseInt(Buffer.from(value).toString())}`);
      await consumer.close();
    };
    await this.simulation.complete(reading(), { maxTimeMs: 120_000 });
    return { acknowledged: acknowledged.toSorted(), read: read.toSorted() };
  }

  get #client() {
    return {
      bootstrapServers: bootstrapServersOf(this.#shape),
      securityProtocol: 'SASL_PLAINTEXT',
      sasl: { mechanism: MECHANISM, username: 'admin', password: 'admin-secret' },
      platform: this.platform,
    } as const;
  }

  #properties(id: number): Record<string, string> {
    return {
      ...clusterProperties(this.#shape, id, 0),
      'replica.high.watermark.checkpoint.interval.ms': '5000',
      'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
      'inter.broker.listener.name': 'PLAINTEXT',
      'sasl.enabled.mechanisms': MECHANISM,
      'sasl.mechanism.inter.broker.protocol': MECHANISM,
      'listener.name.plaintext.scram-sha-256.sasl.jaas.config': jaas('broker'),
      ...(this.hasAcls && aclProperties(this.strangers.has(id) ? 'stranger' : 'node')),
      ...this.overrides.get(id),
    };
  }

  #withCertificates(platform, id = -1) {
    if (this.tls !== null && id >= 0) return { ...platform, network: this.tls.networkOf(hostOf(id), platform) };
    const connect = (options) =>
      (options.port === 9092 ? this.badCertificates.has(options.host) : this.refusals.get(id)?.includes(options.host))
        ? Promise.reject(new NetworkError(TLS_FAILED, 'the certificate of the peer has expired'))
        : platform.network.connect(options);
    const listen = (options, accept) => platform.network.listen(options, accept);
    const certificateChain = this.tls?.certificateChain.bind(this.tls, platform.network);
    return { ...platform, network: { listen, connect, certificateChain } };
  }
}
