/** Real brokers share a directory that has a journal. A power failure is imitated by cutting off what the journal covers. */
import { existsSync, readdirSync, statSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { Kafka } from '@millrace/client';
import { expect, onTestFinished, test } from 'vitest';
import { startApacheKafka } from '../compatibility/apache-kafka.js';
import { javaClients, titled } from '../compatibility/foreign-programs.js';
import { testDirectory } from '../connect/worker-process.js';
import { BrokerProcess } from '../processes/broker-program.js';
import { freeRange } from '../processes/supervised-machine.js';
import { earlierBroker, missingRelease } from './earlier-release.js';
import { currentProgram } from './opened-archive.js';

const CLUSTER_ID = 'MkU3OEVBNTcwNTJENDM2Qg';
const bothPartitions = [0, 1];
const values = (prefix: string, count: number): string[] => Array.from({ length: count }, (_, index) => `${prefix}-${index}`);

async function sharedDirectory() {
  const parent = testDirectory();
  const directory = join(parent, 'data');
  const port = await freeRange();
  const properties = {
    listeners: `PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${port + 1}`,
    'advertised.listeners': `PLAINTEXT://127.0.0.1:${port}`,
    'controller.quorum.voters': `1@127.0.0.1:${port + 1}`,
  };
  const client = () => new Kafka({ bootstrapServers: `127.0.0.1:${port}`, logLevel: 'silent' });
  const segmentOf = (partition: number): string => join(directory, `orders-${partition}`, '00000000000000000000.log');

  async function start(kind: string) {
    const node =
      kind === 'Apache Kafka'
        ? (await startApacheKafka({ port, directory: parent, keepsData: true }))!
        : await BrokerProcess.start(kind === 'today' ? currentProgram('millrace-broker') : earlierBroker(), {
            directory,
            clusterId: CLUSTER_ID,
            properties: { ...properties, 'controller.quorum.bootstrap.servers': '' },
          });
    onTestFinished(() => node.kill());
    return node;
  }

  async function send(partitions: readonly number[], sent: readonly string[]): Promise<void> {
    await using producer = client().producer();
    for (const value of sent) await Promise.all(partitions.map((partition) => producer.send({ topic: 'orders', partition, value })));
  }

  /** Appends a last record, so that the read has a certain end. */
  async function read(partition: number): Promise<string[]> {
    await send([partition], ['end']);
    await using consumer = client().consumer({ autoOffsetReset: 'earliest' });
    consumer.assign([{ topic: 'orders', partition }]);
    const found: string[] = [];
    for await (const { valueText } of consumer) {
      if (valueText === 'end') break;
      found.push(valueText!);
    }
    return found;
  }

  const first = await start('today');
  await using admin = client().admin();
  await admin.createTopics([{ topic: 'orders', partitions: bothPartitions.length }]);
  await send(bothPartitions, values('kept', 40));
  const sizes = bothPartitions.map((partition) => statSync(segmentOf(partition)).size);
  await send(bothPartitions, values('journaled', 10));
  await first.kill();
  for (const partition of bothPartitions) truncateSync(segmentOf(partition), sizes[partition]);
  const journalFiles = () => readdirSync(directory, { recursive: true }).filter((name) => String(name).includes('journal'));
  expect(existsSync(join(directory, 'sync-journal'))).toBe(true);
  return { start, send, read, journalFiles };
}

test('restores the acknowledged records after a power failure, and leaves no journal after a clean shutdown', async () => {
  const { start, read, journalFiles } = await sharedDirectory();
  const broker = await start('today');
  for (const partition of bothPartitions) expect(await read(partition)).toEqual([...values('kept', 40), ...values('journaled', 10)]);
  await broker.stop();
  expect(journalFiles()).toEqual([]);
});

// The last release replays the journal, and Apache Kafka ignores it.
for (const [kind, missing, ending, replayed] of [
  ['the last release', missingRelease(), 'stop', values('journaled', 10)],
  ['the last release', missingRelease(), 'kill', values('journaled', 10)],
  ['Apache Kafka', javaClients().missing, 'kill', []],
] as const) {
  const title = `replays nothing into logs that ${kind} has served after the crash, until a ${ending}`;
  test.skipIf(missing !== null)(titled(title, missing), async () => {
    const { start, send, read, journalFiles } = await sharedDirectory();
    const other = await start(kind);
    await send([0], values('other', 3));
    await other[ending]();
    const upgraded = (await start('today')) as BrokerProcess;
    expect(journalFiles()).toEqual([]);
    const kept = [...values('kept', 40), ...replayed];
    expect([await read(0), await read(1)]).toEqual([[...kept, ...values('other', 3)], kept]);
    expect(upgraded.errors).toEqual([]);
  });
}
