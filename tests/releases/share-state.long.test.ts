/** The last release and Apache Kafka go on with a share group whose unfinished jobs are much further apart than they would allow. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { Kafka } from '@millrace/client';
import { expect, onTestFinished, test } from 'vitest';
import { kafkaJars, startApacheKafka } from '../compatibility/apache-kafka.js';
import { testDirectory } from '../connect/worker-process.js';
import { BrokerProcess } from '../processes/broker-program.js';
import { earlierBroker, missingRelease } from './earlier-release.js';
import { currentProgram } from './opened-archive.js';

const PORT = 22_140;
const JOBS = 8_000;
const slowJobs = ['0', '2500', '2501', '7000'];
const PATIENCE = { timeout: 120_000, interval: 200 };
const topics = {
  'offsets.topic.num.partitions': '1',
  'transaction.state.log.num.partitions': '1',
  'share.coordinator.state.topic.num.partitions': '1',
  'transaction.state.log.replication.factor': '1',
  'transaction.state.log.min.isr': '1',
  'share.coordinator.state.topic.replication.factor': '1',
  'share.coordinator.state.topic.min.isr': '1',
};
const properties = {
  listeners: `PLAINTEXT://127.0.0.1:${PORT},CONTROLLER://127.0.0.1:${PORT + 1}`,
  'advertised.listeners': `PLAINTEXT://127.0.0.1:${PORT}`,
  'controller.quorum.bootstrap.servers': `127.0.0.1:${PORT + 1}`,
  'share.coordinator.snapshot.update.records.per.snapshot': '20',
  ...topics,
};
const changes = Object.entries({
  'share.auto.offset.reset': 'earliest',
  'share.isolation.level': 'read_committed',
  'errors.deadletterqueue.topic.name': 'dlq.g',
  'errors.deadletterqueue.copy.record.enable': 'true',
}).map(([name, value]) => ({ name, value }));

test.skipIf(missingRelease() !== null)('the last release delivers exactly the unfinished jobs', async () => {
  const directory = await leaveSlowJobs();
  const broker = await BrokerProcess.start(earlierBroker(), { directory: join(directory, 'data'), properties });
  onTestFinished(() => broker.kill());
  await expectSlowJobs();
});

test.skipIf(kafkaJars() === null)('Apache Kafka delivers exactly the unfinished jobs', async () => {
  const directory = await leaveSlowJobs();
  const broker = await startApacheKafka({ port: PORT, directory, standalone: true, keepsData: true, settings: topics });
  onTestFinished(() => broker.kill());
  await expectSlowJobs();
});

function connect(): Kafka {
  return new Kafka({ bootstrapServers: `127.0.0.1:${PORT}`, logLevel: 'silent' });
}

/** Between the slow jobs, the state has accepted, rejected and aborted ones, and transaction markers. */
async function leaveSlowJobs(): Promise<string> {
  const directory = testDirectory();
  mkdirSync(join(directory, 'data'));
  const broker = await BrokerProcess.start(currentProgram('millrace-broker'), { directory: join(directory, 'data'), properties });
  onTestFinished(() => broker.kill());
  const kafka = connect();
  await using admin = kafka.admin();
  await admin.alterConfigs([{ type: 'group', name: 'g', changes }]);
  await using producer = kafka.producer({ transactionalId: 'p' });
  for (let first = 0; first < JOBS; first += 2_000) {
    const aborted = await producer.beginTransaction();
    await aborted.send({ topic: 'jobs', value: 'aborted' });
    await aborted.abort();
    const committed = await producer.beginTransaction();
    await Promise.all(Array.from({ length: 2_000 }, (_, index) => committed.send({ topic: 'jobs', value: String(first + index) })));
    await committed.commit();
  }
  const worker = kafka.shareConsumer({ groupId: 'g' });
  worker.subscribe('jobs');
  const running = worker.run({
    recordsConcurrentlyProcessed: 200,
    stopTimeoutMs: 1,
    eachMessage: ({ message: { valueText } }) =>
      slowJobs.includes(valueText) ? new Promise(() => {}) : Number(valueText) % 50 === 7 ? 'reject' : undefined,
  });
  const lag = async (): Promise<unknown> => (await admin.listShareGroupOffsets('g'))[0]?.lag;
  await expect.poll(lag, PATIENCE).toBe(slowJobs.length);
  await worker.close();
  await running;
  await broker.stop();
  return directory;
}

async function expectSlowJobs(): Promise<void> {
  const kafka = connect();
  await using producer = kafka.producer();
  await producer.send({ topic: 'jobs', value: 'new' });
  const worker = kafka.shareConsumer({ groupId: 'g' });
  worker.subscribe('jobs');
  const done: unknown[] = [];
  const running = worker.run({ eachMessage: ({ message }) => void done.push(message.valueText) });
  await expect.poll(() => done, PATIENCE).toContain('new');
  await worker.close();
  await running;
  expect(done).toEqual([...slowJobs, 'new']);
}
