/** Apache's MirrorMaker goes on where ours has stopped, and back. Apache's client reads our checkpoints. */
import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Admin } from '@millrace/admin';
import { startBroker } from '@millrace/broker';
import { startMirrorMaker } from '../src/internal.js';
import { Consumer } from '@millrace/consumer';
import { Producer } from '@millrace/producer';
import { expect, test } from 'vitest';
import { succeed } from '@millrace/tests/compatibility/foreign-process.js';
import { javaConnect, quickJvm, titled } from '@millrace/tests/compatibility/foreign-programs.js';
import { withMovedClasses } from '@millrace/tests/connect/apache-connect.js';

const { classPath, missing } = javaConnect();
const java = ['-Xmx512m', ...quickJvm];

test.skipIf(missing !== null)(titled("Apache's MirrorMaker and ours take over from each other", missing), async () => {
  const directory = mkdtempSync(join(tmpdir(), 'millrace-mirror-'));
  // The compiler blocks this process, which would end the sessions of running brokers and workers.
  const apache = withMovedClasses(directory, classPath);
  const [primary, backup] = [await startBroker(), await startBroker()];
  const producer = new Producer({ bootstrapServers: primary.bootstrapServers });
  const text = `
clusters = primary, backup
primary.bootstrap.servers = ${primary.bootstrapServers}
backup.bootstrap.servers = ${backup.bootstrapServers}
primary->backup.enabled = true
primary->backup.topics = orders
backup->primary.emit.heartbeats.enabled = false
emit.checkpoints.interval.seconds = 1
offset.flush.interval.ms = 500
offset.flush.timeout.ms = 60000
task.shutdown.graceful.timeout.ms = 60000
offset.storage.partitions = 1
status.storage.partitions = 1
offset.storage.replication.factor = 1
config.storage.replication.factor = 1
status.storage.replication.factor = 1
offset-syncs.topic.replication.factor = 1
checkpoints.topic.replication.factor = 1
heartbeats.topic.replication.factor = 1
replication.factor = 1
`;
  writeFileSync(join(directory, 'mm2.properties'), text);
  const consumer = new Consumer({ bootstrapServers: backup.bootstrapServers, autoOffsetReset: 'earliest', enableAutoCommit: false });
  const copied: (string | null)[] = [];
  let produced = 0;
  /** Produces records, and waits until exactly these have been copied in their order. */
  const produceAndCompare = async (count: number): Promise<void> => {
    await producer.sendBatch(
      'orders',
      Array.from({ length: count }, (_, index) => ({ value: String(produced + index) })),
    );
    produced += count;
    while (copied.length < produced) for (const { valueText } of await consumer.poll()) copied.push(valueText);
    expect(copied).toEqual(Array.from({ length: produced }, (_, index) => String(index)));
  };
  try {
    await using source = new Admin({ bootstrapServers: primary.bootstrapServers });
    await source.createTopics([{ topic: 'orders', partitions: 1, replicationFactor: 1 }]);
    await source.alterConsumerGroupOffsets('reader', [{ topic: 'orders', partition: 0, offset: 1_000 }]);
    const first = await startMirrorMaker({ text });
    consumer.assign([{ topic: 'primary.orders', partition: 0 }]);
    await produceAndCompare(1_000);

    const translate = ['-cp', apache, join(import.meta.dirname, 'TranslateOffsets.java'), backup.bootstrapServers, 'primary', 'reader'];
    await expect.poll(() => succeed('java', [...java, ...translate]), { interval: 1_000 }).toBe('primary.orders-0 1000\n');
    await first.stop();

    const second = spawn(
      'java',
      [...java, '-cp', apache, 'org.apache.kafka.connect.mirror.MirrorMaker', join(directory, 'mm2.properties')],
      { stdio: 'ignore' },
    );
    const ended = new Promise((resolve) => second.once('exit', resolve));
    try {
      await produceAndCompare(500);
      second.kill('SIGTERM');
      await ended;
    } finally {
      second.kill('SIGKILL');
    }

    const third = await startMirrorMaker({ text });
    await produceAndCompare(500);
    await third.stop();
  } finally {
    await Promise.all([producer.close(), consumer.close()]);
    await Promise.all([primary.stop(), backup.stop()]);
    rmSync(directory, { recursive: true });
  }
});
