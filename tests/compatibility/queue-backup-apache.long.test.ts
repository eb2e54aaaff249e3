/** A queue moves between Apache Kafka and Millrace with `backup` and `restore`, in both directions. */
import { join } from 'node:path';
import { startBroker } from '@millrace/broker';
import { Kafka } from '@millrace/client';
import { expect, onTestFinished, test } from 'vitest';
import { testDirectory } from '../connect/worker-process.js';
import { bundleProgram } from '../processes/program.js';
import { kafkaJars, ourFeatures, startApacheKafka } from './apache-kafka.js';
import { succeed } from './foreign-process.js';
import { titled } from './foreign-programs.js';

const PORT = 22_690;
const missing = kafkaJars() === null ? 'missing: the jars of Apache Kafka' : null;

/** Rejects the jobs that begin with "bad", if it is told to, and returns all that it got when the group has no lag. */
async function work(kafka: Kafka, name: string, rejects: boolean): Promise<string[]> {
  await using admin = kafka.admin();
  await using worker = kafka.shareConsumer({ groupId: name, shareAcknowledgementMode: 'explicit', fetchMaxWaitMs: 50 });
  worker.subscribe(name);
  const got: string[] = [];
  while (got.length === 0 || (await admin.listShareGroupOffsets(name))[0]!.lag !== 0) {
    for (const job of await worker.poll({ timeoutMs: 200 })) {
      got.push(job.valueText!);
      worker.acknowledge(job, rejects && job.valueText!.startsWith('bad') ? 'reject' : 'accept');
    }
    await worker.commit();
  }
  return got;
}

/** Leaves finished jobs, and one replayed and one waiting dead letter. A restore gives the jobs new offsets. */
async function fill(kafka: Kafka, name: string): Promise<void> {
  await using admin = kafka.admin();
  await using producer = kafka.producer();
  const send = (...values: string[]) =>
    producer.sendBatch(
      name,
      values.map((value) => ({ value })),
    );
  const configs = { 'errors.deadletterqueue.group.enable': 'true' };
  await admin.createTopics([
    { topic: name, partitions: 1 },
    { topic: `dlq.${name}`, partitions: 1, configs },
  ]);
  const changes = Object.entries({
    'share.auto.offset.reset': 'earliest',
    'share.isolation.level': 'read_committed',
    'errors.deadletterqueue.topic.name': `dlq.${name}`,
    'errors.deadletterqueue.copy.record.enable': 'true',
  }).map(([setting, value]) => ({ name: setting, value }));
  await admin.alterConfigs([{ type: 'group', name, changes }]);
  await send('deleted', 'good', 'bad 1');
  await work(kafka, name, true);
  expect(await kafka.replayDeadLetters({ groupId: name })).toMatchObject({ replayed: 1 });
  expect(await work(kafka, name, false)).toEqual(['bad 1']);
  await send('bad 2', 'good');
  await work(kafka, name, true);
  await admin.deleteRecords([{ topic: name, partition: 0, beforeOffset: 1 }]);
}

test.skipIf(missing !== null)(titled('a queue continues in the other cluster after a restore', missing), async () => {
  const directory = testDirectory();
  const settings = { 'share.coordinator.state.topic.num.partitions': '1', 'transaction.state.log.num.partitions': '1' };
  const apache = (await startApacheKafka({ port: PORT, directory: join(directory, 'kafka'), settings, formatArguments: ourFeatures }))!;
  onTestFinished(() => apache.kill());
  const ours = await startBroker();
  onTestFinished(() => ours.stop());
  const millrace = bundleProgram('millrace');
  onTestFinished(() => millrace.remove());

  for (const [name, source, target] of [
    ['inbound', apache.bootstrapServers, ours.bootstrapServers],
    ['outbound', ours.bootstrapServers, apache.bootstrapServers],
  ] as const) {
    await fill(new Kafka({ bootstrapServers: source }), name);
    const flags = ['--directory', join(directory, name), '--include', `${name}|dlq.${name}`, '--bootstrap-server'];
    await succeed(process.execPath, [millrace.path, 'backup', ...flags, source]);
    const stdout = await succeed(process.execPath, [millrace.path, 'restore', ...flags, target]);
    expect(stdout).toContain(`Share group ${name}: a restore repeats none`);

    const restored = new Kafka({ bootstrapServers: target });
    expect(await restored.replayDeadLetters({ groupId: name })).toMatchObject({ replayed: 1 });
    expect(await work(restored, name, true)).toEqual(['bad 2']);
    // On Apache Kafka, only the restored settings make this a dead letter again.
    expect(await restored.replayDeadLetters({ groupId: name })).toMatchObject({ replayed: 1 });
  }
});
