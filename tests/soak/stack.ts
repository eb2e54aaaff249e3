/** Three nodes, a registry, a Streams application, a Connect worker, the console and Prometheus, each as a process. */
import { copyFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { memberProperties } from '@millrace/broker/internal';
import { buildSync } from 'esbuild';
import { workerProperties } from '../connect/worker-properties.js';
import { freePort } from '../processes/free-port.js';
import { bundleProgram, type Program } from '../processes/program.js';
import { call, type Journal } from './journal.js';
import { Service, type ServiceOptions } from './service.js';

const repository = join(import.meta.dirname, '..', '..');
export const nodeNames: readonly string[] = ['node-1', 'node-2', 'node-3'];
/** The process of the soak itself, which has the producers and consumers. */
export const CLIENTS = 'clients';
const scraped = [...nodeNames, 'registry', 'streams', 'connect', 'console', CLIENTS];

export interface StackOptions {
  readonly dataDirectory: string;
  readonly logDirectory: string;
  /** How long records, tombstones and idle producers are kept. */
  readonly retentionMs: number;
  /** After this time without a heartbeat, nodes and members of groups count as dead. */
  readonly sessionMs: number;
  readonly scrapeMs: number;
}

type Properties = Readonly<Record<string, string | number | boolean>>;

export class Stack {
  readonly options: StackOptions;
  readonly services: Map<string, Service> = new Map();
  readonly #journal: Journal;
  readonly #ports = new Map<string, number>();
  readonly #programs: Program[] = [];

  constructor(options: StackOptions, journal: Journal) {
    this.options = options;
    this.#journal = journal;
  }

  get bootstrapServers(): string {
    return nodeNames.map((name) => this.#address(name)).join();
  }

  /** @param name a service, or `<service> metrics` */
  port(name: string): number {
    return this.#ports.get(name)!;
  }

  url(name: string): string {
    return `http://${this.#address(name)}`;
  }

  #address(name: string): string {
    return `127.0.0.1:${this.port(name)}`;
  }

  async startNodes(): Promise<void> {
    const names = [...scraped.flatMap((name) => [name, `${name} metrics`]), ...nodeNames.map((name) => `${name} controller`), 'prometheus'];
    for (const name of names) this.#ports.set(name, await freePort());
    this.#ports.set('registry metrics', this.port('registry'));

    const program = this.#bundle('millrace-broker');
    const members = nodeNames.map((name, index) => ({
      id: index + 1,
      host: '127.0.0.1',
      brokerPort: this.port(name),
      controllerPort: this.port(`${name} controller`),
    }));
    const starts = nodeNames.map((name, index) => {
      const file = this.#propertiesFile(name, {
        ...memberProperties(members[index]!, members),
        ...nodeProperties(this.options),
        'log.dirs': join(this.options.dataDirectory, name),
      });
      const command = [process.execPath, program, file, '--format-if-new'];
      return this.#start({ name, command, environment: { CLUSTER_ID: 'c29ha3NvYWtzb2Frc29haw' }, ready: / INFO started / });
    });
    await Promise.all(starts);
  }

  /** Call it when the topics exist. */
  async startServices(): Promise<void> {
    const directory = this.#bundleStreamsAndAgent();
    const withAgent = [process.execPath, '--import', join(directory, 'agent.js')];
    const environment = (name: string) => ({ METRICS_PORT: String(this.port(`${name} metrics`)) });
    const stateDir = join(this.options.dataDirectory, 'streams');
    const streams = [join(directory, 'streams.js'), this.bootstrapServers, stateDir, String(this.port('streams'))];
    const webConsole = [
      ...[join(directory, 'millrace.js'), 'console', `--bootstrap-server=${this.bootstrapServers}`, `--port=${this.port('console')}`],
      ...[`--schema-registry=${this.url('registry')}`, `--connect=${this.url('connect')}`, `--streams=${this.url('streams')}`],
      ...nodeNames.map((name) => `--metrics=${this.url(`${name} metrics`)}/metrics`),
    ];
    await Promise.all([
      this.#start({ name: 'streams', command: [...withAgent, ...streams], environment: environment('streams'), ready: /^running$/ }),
      this.#start({ name: 'console', command: [...withAgent, ...webConsole], environment: environment('console'), ready: /http:/ }),
      this.#startRegistry(),
      this.#startConnect(),
      this.#startPrometheus(),
    ]);
  }

  #startRegistry(): Promise<void> {
    const file = this.#propertiesFile('registry', {
      listeners: this.url('registry'),
      'host.name': '127.0.0.1',
      'kafkastore.bootstrap.servers': this.bootstrapServers,
      'kafkagroup.session.timeout.ms': this.options.sessionMs,
      'kafkagroup.heartbeat.interval.ms': 1_000,
    });
    const command = [process.execPath, this.#bundle('millrace-schema-registry'), file];
    return this.#start({ name: 'registry', command, ready: /listens on / });
  }

  #startConnect(): Promise<void> {
    const file = this.#propertiesFile('connect', {
      ...workerProperties(this.bootstrapServers),
      ...Object.fromEntries(['config', 'offset', 'status'].map((kind) => [`${kind}.storage.replication.factor`, 3])),
      listeners: this.url('connect'),
      'exactly.once.source.support': 'enabled',
      'offset.flush.interval.ms': 5_000,
      'scheduled.rebalance.max.delay.ms': 0,
      'session.timeout.ms': this.options.sessionMs,
      'heartbeat.interval.ms': 1_000,
      'consumer.session.timeout.ms': this.options.sessionMs,
      'consumer.heartbeat.interval.ms': 1_000,
      'consumer.isolation.level': 'read_committed',
    });
    const command = [process.execPath, this.#bundle('millrace-connect'), file];
    return this.#start({ name: 'connect', command, ready: new RegExp(this.url('connect')) });
  }

  #startPrometheus(): Promise<void> {
    const { dataDirectory, scrapeMs } = this.options;
    const job = (name: string, services: readonly string[]) => ({
      job_name: name,
      static_configs: services.map((service) => ({ targets: [this.#address(`${service} metrics`)], labels: { service } })),
    });
    const config = {
      global: { scrape_interval: `${scrapeMs}ms`, evaluation_interval: '15s' },
      rule_files: ['rules.yml'],
      scrape_configs: [job('kafka', nodeNames), job('kafka-clients', scraped.slice(nodeNames.length))],
    };
    copyFileSync(join(repository, 'docs/monitoring/rules.yml'), join(dataDirectory, 'rules.yml'));
    // JSON is YAML.
    writeFileSync(join(dataDirectory, 'prometheus.yml'), JSON.stringify(config));
    const flags = [`--config.file=${dataDirectory}/prometheus.yml`, `--storage.tsdb.path=${dataDirectory}/prometheus`];
    const command = ['prometheus', ...flags, `--web.listen-address=${this.#address('prometheus')}`];
    return this.#start({ name: 'prometheus', command, ready: /Server is ready/ });
  }

  /** Asks Prometheus, and returns the value for each value of a label. */
  async query(query: string, label = 'service'): Promise<Map<string, number>> {
    const text = await call(`${this.url('prometheus')}/api/v1/query?query=${encodeURIComponent(query)}`);
    const { data } = JSON.parse(text) as { data: { result: { metric: Record<string, string>; value: [number, string] }[] } };
    return new Map(data.result.map(({ metric, value }) => [metric[label] ?? '', Number(value[1])]));
  }

  async isAllScraped(): Promise<boolean> {
    return (await this.query('up == 1')).size === scraped.length;
  }

  /** Kills all processes. It is synchronous, so that it can run when this process exits. */
  remove(): void {
    for (const service of this.services.values()) void service.end('SIGKILL');
    for (const program of this.#programs) program.remove();
  }

  #start(options: Omit<ServiceOptions, 'logFile'>): Promise<void> {
    const service = new Service({ ...options, logFile: join(this.options.logDirectory, `${options.name}.log`) }, this.#journal);
    this.services.set(service.name, service);
    return service.start();
  }

  #propertiesFile(name: string, properties: Properties): string {
    const metrics = name === 'registry' ? {} : { 'metrics.host': '127.0.0.1', 'metrics.port': this.port(`${name} metrics`) };
    const path = join(this.options.dataDirectory, `${name}.properties`);
    const lines = Object.entries({ ...properties, ...metrics }).map(([key, value]) => `${key}=${value}\n`);
    writeFileSync(path, lines.join(''));
    return path;
  }

  #bundle(name: Parameters<typeof bundleProgram>[0]): string {
    const program = bundleProgram(name);
    this.#programs.push(program);
    return program.path;
  }

  /** Returns a directory with `millrace.js`, `streams.js` and `agent.js`. With bundles, a restart runs the same code even if the sources change. */
  #bundleStreamsAndAgent(): string {
    const outdir = dirname(this.#bundle('millrace'));
    buildSync({
      entryPoints: { streams: join(import.meta.dirname, 'streams-instance.ts'), agent: '@millrace/metrics/agent' },
      absWorkingDir: repository,
      outdir,
      bundle: true,
      splitting: true,
      format: 'esm',
      platform: 'node',
      conditions: ['@millrace/source'],
      external: ['lmdb', 'fs-native-extensions', 'prom-client'],
      banner: { js: "import { createRequire as bundleRequire } from 'node:module'; const require = bundleRequire(import.meta.url);" },
    });
    return outdir;
  }
}

/** Everything that a node keeps for days by default is kept for minutes, so that its use of disk and memory levels off early. */
function nodeProperties({ retentionMs, sessionMs }: StackOptions): Properties {
  const rollMs = Math.round(retentionMs / 4);
  const groups = ['consumer', 'share', 'streams'].flatMap((type) => [
    [`group.${type}.min.session.timeout.ms`, sessionMs],
    [`group.${type}.session.timeout.ms`, sessionMs],
    [`group.${type}.min.heartbeat.interval.ms`, 1_000],
    [`group.${type}.heartbeat.interval.ms`, 1_000],
  ]);
  return {
    ...(Object.fromEntries(groups) as Properties),
    'group.min.session.timeout.ms': sessionMs,
    'group.streams.initial.rebalance.delay.ms': 0,
    'group.share.delivery.count.limit': 10,
    'broker.session.timeout.ms': sessionMs,
    'broker.heartbeat.interval.ms': 1_000,
    'controller.quorum.election.timeout.ms': 1_000,
    'controller.quorum.election.backoff.max.ms': 1_000,
    'controller.quorum.fetch.timeout.ms': 2_000,
    'leader.imbalance.check.interval.seconds': 30,
    'auto.create.topics.enable': false,
    'offsets.topic.num.partitions': 3,
    'transaction.state.log.num.partitions': 3,
    'share.coordinator.state.topic.num.partitions': 3,
    'log.segment.bytes': 1_048_576,
    'log.roll.ms': rollMs,
    'log.retention.ms': retentionMs,
    'log.retention.check.interval.ms': 5_000,
    'log.segment.delete.delay.ms': 1_000,
    'log.cleaner.delete.retention.ms': retentionMs,
    'metadata.log.segment.ms': rollMs,
    'metadata.log.max.snapshot.interval.ms': rollMs,
    'producer.id.expiration.ms': retentionMs,
    'share.coordinator.state.topic.prune.interval.ms': rollMs,
    'offsets.retention.minutes': 10,
    'offsets.retention.check.interval.ms': 60_000,
  };
}
