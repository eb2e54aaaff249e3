/** Brings topics and queues into the states that the tests of resets and replays need. */
import type { Kafka } from '@millrace/client';

export const range = (length: number, first: number = 0): number[] => Array.from({ length }, (_, index) => first + index);

/** A share group with the name of its topic, which has finished all of 100 jobs except 10 to 14. Returns the time of job 50. */
export async function queueWithFailingJobs(kafka: Kafka, name: string): Promise<number> {
  await using admin = kafka.admin();
  await admin.createTopics([{ topic: name, partitions: 1 }]);
  await admin.alterConfigs([
    {
      type: 'group',
      name,
      changes: [
        { name: 'share.auto.offset.reset', value: 'earliest' },
        { name: 'share.isolation.level', value: 'read_committed' },
      ],
    },
  ]);
  const startMs = Math.floor(Date.now() / 1_000) * 1_000 - 200_000;
  await using producer = kafka.producer({ lingerMs: 100 });
  await producer.sendBatch(
    name,
    range(100).map((job) => ({ value: String(job), timestamp: startMs + 1_000 * job })),
  );
  await using worker = kafka.shareConsumer({
    groupId: name,
    shareAcknowledgementMode: 'explicit',
    assumedConfigs: { 'errors.deadletterqueue.topic.name': '' },
  });
  worker.subscribe(name);
  for (const seen = new Set<number>(); seen.size < 100; await worker.commit())
    for (const job of await worker.poll({ timeoutMs: 500 })) {
      seen.add(job.offset);
      worker.acknowledge(job, job.offset >= 10 && job.offset < 15 ? 'release' : 'accept');
    }
  return startMs + 50_000;
}

/** A record as a consumer of this group writes it to its dead-letter topic. */
export function deadLetter(origin: string, group: string, value: string, message: string = 'failed') {
  const facts = { topic: origin, partition: '0', offset: '0', group, message };
  return { value, headers: Object.fromEntries(Object.entries(facts).map(([name, text]) => [`__consumer.errors.${name}`, text])) };
}

/** The committed values of a topic with one partition. */
export async function valuesOf(kafka: Kafka, topic: string): Promise<(string | null)[]> {
  await using consumer = kafka.consumer({ autoOffsetReset: 'earliest' });
  const place = { topic, partition: 0 };
  const [end] = await consumer.endOffsets([place]);
  consumer.assign([place]);
  const values: (string | null)[] = [];
  while ((await consumer.position(place)) < end!.offset!)
    for (const { valueText } of await consumer.poll({ timeoutMs: 200 })) values.push(valueText);
  return values;
}

export const fileOf = (lines: readonly object[]): Buffer<ArrayBuffer> => Buffer.from(lines.map((line) => JSON.stringify(line)).join('\n'));
