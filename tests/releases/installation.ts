/** Runs nodes, Streams and Connect of any release on one directory, with settings under which nothing expires. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { SinkConnector, SourceConnector, StartWorkerOptions } from '@millrace/connect';
import { BrokerProcess } from '../processes/broker-program.js';
import { freePort } from '../processes/free-port.js';
import type { Program } from '../processes/program.js';
import { freeRange, Run } from '../processes/supervised-machine.js';

export interface Packages {
  admin: typeof import('@millrace/admin');
  consumer: typeof import('@millrace/consumer');
  platform: typeof import('@millrace/platform');
  producer: typeof import('@millrace/producer');
  registry: typeof import('@millrace/schema-registry');
  /** The first release has neither. */
  streams?: typeof import('@millrace/streams');
  connect?: typeof import('@millrace/connect');
}

export interface Shape {
  readonly nodes: 1 | 3;
  /** Whether the release has transactions, ACLs, users, quotas, tiered storage, backups, Streams and Connect. */
  readonly isComplete: boolean;
  /** Whether the one node runs with `--processes 2`. */
  readonly isSupervised?: boolean;
}

export type RunningNode = Pick<BrokerProcess, 'port' | 'errors' | 'stop' | 'kill'>;

const CLUSTER_ID = 'wS7tsekdRz6spVMvYF6uTg';

export async function startNodes(program: Program, directory: string, shape: Shape): Promise<RunningNode[]> {
  const start = await nodeStarter(directory, shape);
  return Promise.all(Array.from({ length: shape.nodes }, (_, index) => start(program, index + 1)));
}

/** Returns a function that starts one node. The nodes of a cluster get the same ports each time. */
export async function nodeStarter(directory: string, { nodes, isComplete, isSupervised }: Shape) {
  const ids = Array.from({ length: nodes }, (_, index) => index + 1);
  const ports = new Map<number, [client: number, controller: number]>();
  for (const id of ids) ports.set(id, [await freePort(), await freePort()]);
  mkdirSync(join(directory, 'remote'), { recursive: true });
  const propertiesOf = (id: number): Record<string, string> => ({
    'node.id': `${id}`,
    'log.retention.ms': '-1',
    'log.message.timestamp.after.max.ms': `${Number.MAX_SAFE_INTEGER}`,
    'log.flush.start.offset.checkpoint.interval.ms': '200',
    'log.initial.task.delay.ms': '0',
    'offsets.retention.minutes': '2000000000',
    'offsets.topic.num.partitions': '2',
    'offsets.topic.replication.factor': `${nodes}`,
    'group.min.session.timeout.ms': '1000',
    ...(isComplete && {
      'transaction.state.log.num.partitions': '2',
      'transaction.state.log.replication.factor': `${nodes}`,
      'transaction.state.log.min.isr': '1',
      'share.coordinator.state.topic.num.partitions': '1',
      'share.coordinator.state.topic.replication.factor': `${nodes}`,
      'share.coordinator.state.topic.min.isr': '1',
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:ANONYMOUS',
    }),
    ...(nodes > 1 && {
      listeners: `PLAINTEXT://127.0.0.1:${ports.get(id)![0]},CONTROLLER://127.0.0.1:${ports.get(id)![1]}`,
      'controller.quorum.bootstrap.servers': '',
      'controller.quorum.voters': ids.map((one) => `${one}@127.0.0.1:${ports.get(one)![1]}`).join(','),
      'advertised.listeners': `PLAINTEXT://127.0.0.1:${ports.get(id)![0]}`,
      'log.retention.check.interval.ms': '500',
      'log.segment.delete.delay.ms': '0',
      'remote.log.storage.system.enable': 'true',
      'remote.log.storage.manager.class.name': 'file-system',
      'remote.log.manager.task.interval.ms': '200',
      'rsm.config.storage.root': join(directory, 'remote'),
      'rlmm.config.remote.log.metadata.topic.num.partitions': '1',
    }),
  });
  return async (program: Program, id: number): Promise<RunningNode> => {
    const own = join(directory, `node-${id}`);
    if (isSupervised) return startSupervised(program, own, propertiesOf(id));
    const node = await BrokerProcess.start(program, { directory: own, clusterId: CLUSTER_ID, properties: propertiesOf(id) });
    return nodes > 1 ? Object.assign(node, { port: ports.get(id)![0] }) : node;
  };
}

async function startSupervised(program: Program, directory: string, properties: Record<string, string>): Promise<RunningNode> {
  const controller = `127.0.0.1:${await freePort()}`;
  const port = await freeRange();
  const overrides = Object.entries({
    ...properties,
    'process.roles': 'broker,controller',
    listeners: `PLAINTEXT://127.0.0.1:${port},CONTROLLER://${controller}`,
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.voters': `1@${controller}`,
    'log.dirs': directory,
  }).map(([name, value]) => `--override=${name}=${value}`);
  const run = new Run(program, ['--format-if-new', '--processes=2', '--process-port-step=1', ...overrides], { CLUSTER_ID });
  await run.logs('all processes serve');
  return {
    port,
    get errors() {
      return run.problems.filter((line) => line.includes(' ERROR '));
    },
    stop: async () => void (await run.signal('SIGTERM')),
    kill: () => run.destroy(),
  };
}

/** Sends a request to a REST API, and returns its JSON. */
export async function call(url: string, method: string, body?: object) {
  const response = await fetch(url, {
    method,
    ...(body && { headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) }),
  });
  const text = await response.text();
  if (!response.ok) throw new Error(`${method} ${url}: ${text}`);
  return text === '' ? null : JSON.parse(text);
}

export const addressesOf = (nodes: readonly RunningNode[]): string => nodes.map(({ port }) => `127.0.0.1:${port}`).join(',');

export const startRegistry = (
  { registry }: Pick<Packages, 'registry'>,
  bootstrapServers: string,
  properties: Record<string, string> = {},
) =>
  registry.startRegistry({
    properties: {
      'kafkastore.bootstrap.servers': bootstrapServers,
      'kafkastore.timeout.ms': '60000',
      'kafkagroup.session.timeout.ms': '4000',
      'kafkagroup.heartbeat.interval.ms': '500',
      listeners: 'http://127.0.0.1:0',
      'millrace.log.level': 'silent',
      ...properties,
    },
  });

/** Adds up the topic `amounts` by key, in all and in windows. `restoredFrom` gets the offset at which each restoration starts. */
export async function startStreams(packages: Packages, bootstrapServers: string, directory: string, restoredFrom: number[] = []) {
  const { KafkaStreams, StreamsBuilder, TimeWindows } = packages.streams!;
  const builder = new StreamsBuilder();
  const amounts = builder.stream<string, number>('amounts').groupByKey();
  amounts.reduce((sum, amount) => sum + amount, { store: 'sums' });
  amounts.windowedBy(TimeWindows.ofSize('1m').withGrace('1h')).count({ store: 'counts' });
  const app = new KafkaStreams(builder.build(), {
    applicationId: 'sums',
    bootstrapServers,
    stateDir: join(directory, 'state'),
    commitIntervalMs: 200,
    consumer: { sessionTimeoutMs: 4_000, heartbeatIntervalMs: 500 },
    logLevel: 'silent',
    onRestore: ({ state, startOffset }) => void (state === 'started' && restoredFrom.push(startOffset)),
  });
  await app.start();
  const contents = () => ({
    sums: [...app.keyValueStore('sums').all()],
    counts: app.windowStore('counts').all(),
  });
  return { app, contents };
}

/** Its source writes the numbers up to `last`, and continues after the stored offset. */
export function startConnect(packages: Packages, bootstrapServers: string, last: number) {
  const { defineSource } = packages.connect!;
  const ticks = defineSource({
    name: 'example.Ticks',
    version: '1.0.0',
    options: {},
    async *read({ signal, sleep, offsetOf }) {
      const sourcePartition = { clock: 'ticks' };
      for (let tick = Number(offsetOf(sourcePartition)?.['tick'] ?? 0) + 1; tick <= last; tick++)
        yield [{ topic: 'ticks', value: `${tick}`, sourcePartition, sourceOffset: { tick } }];
      while (!signal.aborted) await sleep(100);
    },
  });
  return startWorker(packages, bootstrapServers, [ticks]);
}

export function startWorker(
  { connect, platform }: Pick<Packages, 'connect' | 'platform'>,
  bootstrapServers: string,
  connectors: (SourceConnector | SinkConnector)[],
  groupId = 'connect',
  more: Pick<StartWorkerOptions, 'converters' | 'properties'> = {},
) {
  const topics = ['config', 'offset', 'status'].flatMap((name) => [
    [`${name}.storage.topic`, `${groupId}-${name}`],
    [`${name}.storage.replication.factor`, '1'],
  ]);
  return connect!.startWorker({
    ...more,
    connectors,
    platform: platform.nodePlatform({ log: { write: () => {} } }),
    properties: {
      ...Object.fromEntries(topics),
      'bootstrap.servers': bootstrapServers,
      'group.id': groupId,
      listeners: 'http://127.0.0.1:0',
      'key.converter': 'StringConverter',
      'value.converter': 'StringConverter',
      'offset.storage.partitions': '2',
      'status.storage.partitions': '1',
      'offset.flush.interval.ms': '200',
      'session.timeout.ms': '4000',
      'heartbeat.interval.ms': '500',
      'scheduled.rebalance.max.delay.ms': '0',
      ...more.properties,
    },
  });
}
