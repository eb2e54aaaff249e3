/** A cluster with everything that the console can show: for the tests in a browser, and for the images in the docs. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type RunningCluster, startCluster } from '@millrace/broker';
import { Kafka } from '@millrace/client';
import { startWorker } from '@millrace/connect';
import { serveMetrics } from '@millrace/metrics';
import { startRegistry } from '@millrace/schema-registry';
import { KafkaStreams, serveQueries, StreamsBuilder } from '@millrace/streams';

export interface Demo {
  readonly cluster: RunningCluster;
  readonly registryUrl: string;
  readonly connectUrl: string;
  readonly metricsUrls: readonly string[];
  readonly streamsUrls: readonly string[];
  stop(): Promise<void>;
}

/** With ACLs, and patient: clusters for tests notice failures soon. On a busy machine they would find some that are none, and elect new leaders all the time. */
export const clusterProperties = {
  'broker.heartbeat.interval.ms': 1_000,
  'broker.session.timeout.ms': 60_000,
  'controller.quorum.election.timeout.ms': 1_000,
  'controller.quorum.fetch.timeout.ms': 30_000,
  'offsets.topic.num.partitions': 1,
  'transaction.state.log.num.partitions': 1,
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
} as const;

const order = (fields: readonly object[]): string => JSON.stringify({ type: 'record', name: 'Order', fields });
const shops = ['Oslo', 'Lisbon', 'Kyoto', 'Porto', 'Ghent'];

export async function startDemo(): Promise<Demo> {
  const cluster = await startCluster({
    nodes: 3,
    racks: ['eu-1', 'eu-2', 'eu-3'],
    properties: clusterProperties,
  });
  const { bootstrapServers } = cluster;
  const kafka = new Kafka({ bootstrapServers, logLevel: 'silent' });
  const admin = kafka.admin({ defaultApiTimeoutMs: 600_000, requestTimeoutMs: 600_000 });
  await admin.createTopics([
    { topic: 'orders', partitions: 6, replicationFactor: 3, configs: { 'retention.ms': '1209600000', 'min.insync.replicas': '2' } },
    { topic: 'payments', partitions: 3, replicationFactor: 2 },
    { topic: 'customers', partitions: 2, replicationFactor: 3, configs: { 'cleanup.policy': 'compact' } },
    { topic: 'shipments', partitions: 3, replicationFactor: 2 },
    { topic: 'reminders', partitions: 1, replicationFactor: 1 },
    { topic: 'revenue-by-customer', partitions: 1, replicationFactor: 1 },
    { topic: 'page-views', partitions: 4, replicationFactor: 1 },
  ]);
  await admin.alterConsumerGroupOffsets('search-index', [{ topic: 'orders', partition: 0, offset: 0 }]);
  const acl = { host: '*', permission: 'allow' } as const;
  await admin.createAcls([
    { ...acl, principal: 'User:shop', resourceType: 'topic', resourceName: 'orders', patternType: 'literal', operation: 'write' },
    { ...acl, principal: 'User:billing', resourceType: 'topic', resourceName: 'orders', patternType: 'literal', operation: 'read' },
    { ...acl, principal: 'User:billing', resourceType: 'group', resourceName: 'billing', patternType: 'prefixed', operation: 'read' },
    {
      ...acl,
      principal: 'User:*',
      resourceType: 'topic',
      resourceName: 'payments',
      patternType: 'literal',
      operation: 'all',
      permission: 'deny',
    },
  ]);
  await admin.alterClientQuotas([
    { entity: { user: 'shop' }, quotas: { producer_byte_rate: 5_242_880 } },
    { entity: { 'client-id': null }, quotas: { consumer_byte_rate: 20_971_520, request_percentage: 200 } },
  ]);
  await admin.alterUserScramCredentials([
    { user: 'shop', mechanism: 'SCRAM-SHA-512', password: 'secret' },
    { user: 'billing', mechanism: 'SCRAM-SHA-256', password: 'secret' },
  ]);
  await admin.close();

  const registry = await startRegistry({ bootstrapServers, properties: { 'kafkastore.timeout.ms': '30000' } });
  const fields = ['id', 'shop'].map((name) => ({ name, type: 'string' }));
  for (const schema of [order(fields), order([...fields, { name: 'note', type: ['null', 'string'], default: null }])])
    await fetch(`${registry.url}/subjects/orders-value/versions`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ schema }),
    });

  const directory = mkdtempSync(join(tmpdir(), 'millrace-console-'));
  const worker = await startWorker({
    properties: {
      'bootstrap.servers': bootstrapServers,
      'group.id': 'connect',
      'session.timeout.ms': 120_000,
      'config.storage.topic': 'connect-configs',
      'offset.storage.topic': 'connect-offsets',
      'status.storage.topic': 'connect-status',
      'key.converter': 'org.apache.kafka.connect.storage.StringConverter',
      'value.converter': 'org.apache.kafka.connect.storage.StringConverter',
      listeners: 'http://127.0.0.1:0',
    },
  });
  writeFileSync(join(directory, 'parcels.txt'), 'parcel 1\nparcel 2\n');
  const connectors = {
    parcels: { 'connector.class': 'FileStreamSource', file: join(directory, 'parcels.txt'), topic: 'shipments' },
    archive: { 'connector.class': 'FileStreamSink', file: join(directory, 'archive.txt'), topics: 'payments' },
  };
  for (const [name, config] of Object.entries(connectors))
    await fetch(`${worker.url}/connectors/${name}/config`, { method: 'PUT', body: JSON.stringify(config) });

  const metrics = await Promise.all(
    cluster.nodes.map(({ running }) => serveMetrics(running!.node.platform, { setting: 'metrics', host: '127.0.0.1', port: 0 })),
  );

  const builder = new StreamsBuilder();
  const orders = builder.stream<string, { total: number; paid: boolean }>('orders');
  orders
    .filter((_, { paid }) => paid, { name: 'paid' })
    .groupByKey()
    .aggregate(
      () => 0,
      (_, { total }, sum) => sum + total,
      { store: 'totals' },
    )
    .toStream()
    .to('revenue-by-customer');
  orders.filter((_, { paid }) => !paid, { name: 'unpaid' }).to('reminders');
  const streams = new KafkaStreams(builder.build(), {
    applicationId: 'revenue',
    bootstrapServers,
    commitIntervalMs: 1_000,
    logLevel: 'silent',
  });
  await streams.start();
  const queries = await serveQueries(streams, { port: 0 });

  const producer = kafka.producer();
  let number = 0;
  const load = setInterval(() => {
    const records = (count: number): { key: string; value: string }[] =>
      Array.from({ length: count }, () => ({
        key: `customer-${number % 50}`,
        value: JSON.stringify({ number: number++, shop: shops[number % 5], total: number % 90, paid: number % 3 > 0 }),
      }));
    // Customers come and go, so that the charts have a shape.
    const busy = 1 + 0.5 * Math.sin(number / 1_500);
    for (const [topic, count] of Object.entries({ orders: 20, payments: 12, 'page-views': 40, customers: 2 }))
      producer.sendBatch(topic, records(Math.round(busy * count))).catch(() => {});
  }, 200);
  const consumer = kafka.consumer({ groupId: 'billing', autoOffsetReset: 'earliest', autoCommitIntervalMs: 1_000 });
  consumer.subscribe(['orders', 'payments']);
  let isRunning = true;
  const reading = (async () => {
    while (isRunning) consumer.processed(await consumer.poll({ timeoutMs: 500 }).catch(() => []));
  })();
  const transactions = kafka.producer({ transactionalId: 'invoices-1', transactionTimeoutMs: 900_000 });
  const open = await transactions.beginTransaction();
  await open.send({ topic: 'payments', key: 'invoice', value: '{"number":0}' });
  return {
    cluster,
    registryUrl: registry.url,
    connectUrl: worker.url,
    metricsUrls: metrics.map(({ port }) => `http://127.0.0.1:${port}/metrics`),
    streamsUrls: [`http://127.0.0.1:${queries.port}`],
    stop: async () => {
      clearInterval(load);
      isRunning = false;
      await Promise.all([reading, streams.close(), queries.close()]);
      await Promise.all([consumer.close(), producer.close(), transactions.close({ timeoutMs: 0 }), worker.stop(), registry.stop()]);
      await Promise.all(metrics.map((server) => server.close()));
      await cluster.stop();
      rmSync(directory, { recursive: true });
    },
  };
}
