/** A broker with clients of all kinds, which do what `ApacheMetrics.java` does with Apache's broker and clients. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startBroker } from '@millrace/broker';
import { type Admin, Kafka } from '@millrace/client';
import { nodePlatform, type Platform } from '@millrace/platform';
import { pollProcessed } from '../settings/poll-processed.js';

const ROUNDS = 10;
/** Between the rounds while somebody looks, so that the scrapes get their turn. */
const PAUSE_MS = 100;

export interface Observed {
  /** Has the metrics of the node and of all clients. */
  readonly platform: Platform;
  readonly metricsPort: number;
  readonly admin: Admin;
}

/** Calls `look` after some work. The clients go on until it has returned. */
export async function observeWork<T>(look: (observed: Observed) => Promise<T>): Promise<T> {
  const platform = nodePlatform();
  const directory = mkdtempSync(join(tmpdir(), 'observed-work-'));
  const properties = {
    'offsets.topic.num.partitions': 2,
    'transaction.state.log.num.partitions': 2,
    'share.coordinator.state.topic.num.partitions': 2,
    'metrics.host': '127.0.0.1',
    'metrics.port': 0,
  };
  const broker = await startBroker({ platform, directory, properties });
  const clientOf = (clientId: string): Kafka => new Kafka({ bootstrapServers: broker.bootstrapServers, clientId, platform });
  const admin = clientOf('operator').admin();
  await admin.createTopics([
    { topic: 'orders', partitions: 3 },
    { topic: 'audit.log', partitions: 1 },
  ]);
  await admin.alterClientQuotas([
    { entity: { 'client-id': 'shop' }, quotas: { producer_byte_rate: 1e9 } },
    { entity: { user: 'ANONYMOUS' }, quotas: { request_percentage: 1e6 } },
  ]);
  await admin.alterConfigs([{ type: 'group', name: 'packers', changes: [{ name: 'share.auto.offset.reset', value: 'earliest' }] }]);
  const producer = clientOf('shop').producer({ compression: 'lz4' });
  const transactional = clientOf('billing:1').producer({ transactionalId: 'billing' });
  const classic = clientOf('report').consumer({ groupId: 'reports', autoOffsetReset: 'earliest' });
  const modern = clientOf('mail').consumer({ groupId: 'mails', groupProtocol: 'consumer', autoOffsetReset: 'earliest' });
  const sharing = clientOf('packer').shareConsumer({ groupId: 'packers' });
  classic.subscribe('orders');
  modern.subscribe(['orders', 'audit.log']);
  sharing.subscribe('orders');
  let shared = 0;
  const work = async (round: number): Promise<void> => {
    for (let record = 0; record < 100; record++)
      void producer.send({ topic: 'orders', key: `customer-${record}`, value: `order ${round}.${record}` });
    const transaction = await transactional.beginTransaction();
    await transaction.send({ topic: 'audit.log', value: `round ${round}` });
    await (round % 5 === 4 ? transaction.abort() : transaction.commit());
    await Promise.all([producer.flush(), pollProcessed(classic, { timeoutMs: 50 }), pollProcessed(modern, { timeoutMs: 50 })]);
    shared += [...(await pollProcessed(sharing, { timeoutMs: 50 }))].length;
  };
  let round = 0;
  while (round < ROUNDS || shared === 0) await work(round++);
  await Promise.all([classic.commit(), modern.commit(), sharing.commit()]);
  let isDone = false;
  const looking = look({ platform, metricsPort: broker.running.metricsPort!, admin }).finally(() => {
    isDone = true;
  });
  const isOver = (): boolean => isDone;
  while (!isOver()) {
    await work(round++);
    await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
  }
  await Promise.all([producer, transactional, classic, modern, sharing, admin].map((client) => client.close()));
  await broker.stop();
  rmSync(directory, { recursive: true });
  return looking;
}
