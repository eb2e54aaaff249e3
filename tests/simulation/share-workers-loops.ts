/**
 * Short-lived workers that take a few jobs with `poll` or `for await`, rewind those that fail in an outage, and close. Only a job that ends
 * its loop with an error may use up deliveries and become a dead letter.
 */
import { Kafka, type ConsumerRecord, type ShareConsumer } from '@millrace/client';
import { Simulation } from '@millrace/platform/simulated';
import { expect } from 'vitest';
import { BOOTSTRAP_SERVERS, GROUP, TOPIC, withQueue, type JobQueue } from './share-workers.js';

const poison = new Error('a bad job');
const LONGEST_RUN_MS = 900_000;

export function runShortLoops(seed: number): Promise<void> {
  const simulation = new Simulation(seed);
  const { random } = simulation;
  const oneOf = <T>(...choices: T[]): T => choices[random.below(choices.length)]!;
  const partitions = oneOf(1, 3, 6);
  const brokers = oneOf(1, 3);
  const loop = oneOf('poll', 'for await');
  const jobsPerWorker = oneOf(3, 10);
  const outageMs = oneOf(0, 2_000, 60_000);
  const hasPoison = oneOf(false, true);

  function handle(queue: JobQueue, consumer: ShareConsumer, record: ConsumerRecord): void {
    const job = queue.jobs[Number(record.valueText)]!;
    job.attempts.push({ atMs: simulation.timeMs, deliveryCount: record.deliveryCount!, signal: new AbortController().signal });
    if (job.isBad) throw poison;
    if (simulation.timeMs < queue.outageEndsMs) consumer.rewind([record]);
    else job.successes++;
  }

  async function read(queue: JobQueue, consumer: ShareConsumer, isOver: () => boolean): Promise<void> {
    let left = jobsPerWorker;
    while (loop === 'poll' && left > 0 && !isOver()) {
      for (const record of await consumer.poll({ maxRecords: left })) {
        handle(queue, consumer, record);
        consumer.processed([record]);
        left--;
      }
    }
    if (loop === 'poll') return;
    const ending = new AbortController();
    simulation.after(15_000, () => ending.abort(poison));
    for await (const record of consumer.records({ signal: ending.signal })) {
      handle(queue, consumer, record);
      if (--left === 0) break;
    }
    await consumer.commit();
  }

  return withQueue(simulation, { brokers, partitions }, async (queue) => {
    const jobs = await queue.add(60, (index) => ({ partition: random.below(partitions), isBad: hasPoison && index === 25 }));
    const isOver = (): boolean =>
      jobs.every(({ successes, letters }) => successes + letters.length > 0) || simulation.timeMs > LONGEST_RUN_MS;
    const kafka = new Kafka({ bootstrapServers: BOOTSTRAP_SERVERS, platform: simulation.node('workers').platform, logLevel: 'error' });
    queue.readGroupLetters();
    queue.outageEndsMs = simulation.timeMs + 5_000 + outageMs;
    await queue.wait(outageMs === 0 ? 5_000 : 0);
    while (!isOver()) {
      const consumer = kafka.shareConsumer({ groupId: GROUP });
      consumer.subscribe(TOPIC);
      await read(queue, consumer, isOver).catch((error: unknown) => expect(error).toBe(poison));
      await consumer.close();
      await queue.wait(random.below(3_000));
    }
    const outcomes = jobs.map(({ attempts, successes, letters }) => ({
      deliveries: Math.max(...attempts.map(({ deliveryCount }) => deliveryCount)),
      successes,
      letters: letters.length,
    }));
    const expected = jobs.map(({ isBad }) =>
      isBad ? { deliveries: 5, successes: 0, letters: 1 } : { deliveries: 1, successes: 1, letters: 0 },
    );
    expect(outcomes).toEqual(expected);
  }).catch((error: Error) => {
    error.message += ` ${JSON.stringify({ brokers, partitions, loop, jobsPerWorker, outageMs, hasPoison })}`;
    throw error;
  });
}
