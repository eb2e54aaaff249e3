/** The same producer and worker with both libraries. A process loads only the one that it uses. */
import { addressText } from '@millrace/text/address';
import type { Address } from '../arguments.js';
import type { Job } from './job-tally.js';

export type LibraryName = 'Millrace' | 'BullMQ';

/** Each call resolves when the server has acknowledged its jobs. */
export interface JobSender {
  send(job: Job): Promise<unknown>;
  sendMany(jobs: readonly Job[]): Promise<unknown>;
}

interface Library {
  sender(server: Address, queue: string): Promise<JobSender>;
  work(server: Address, queue: string, handle: (job: Job) => void): Promise<void>;
}

/** The calls that a worker may run at once. With few, BullMQ would wait for a round trip after each job. */
export const CONCURRENCY = 100;

const millrace: Library = {
  async sender(server, topic) {
    const { Producer } = await import('@millrace/producer');
    const producer = new Producer({ bootstrapServers: addressText(server), logLevel: 'warn' });
    const recordOf = (job: Job): { value: string } => ({ value: JSON.stringify(job) });
    return {
      send: (job) => producer.send({ topic, ...recordOf(job) }),
      sendMany: (jobs) => producer.sendBatch(topic, jobs.map(recordOf)),
    };
  },
  async work(server, topic, handle) {
    const { ShareConsumer } = await import('@millrace/consumer');
    const worker = new ShareConsumer({ bootstrapServers: addressText(server), groupId: topic, logLevel: 'warn' });
    worker.subscribe(topic);
    await worker.run({
      recordsConcurrentlyProcessed: CONCURRENCY,
      eachMessage: async ({ message }) => handle(JSON.parse(message.valueText!) as Job),
    });
  },
};

const bullmq: Library = {
  async sender(server, name) {
    const { Queue } = await import('bullmq');
    // Otherwise Redis would keep every finished job in a sorted set.
    const queue = new Queue<Job>(name, { connection: { ...server }, defaultJobOptions: { removeOnComplete: true } });
    return {
      send: (job) => queue.add('job', job),
      sendMany: (jobs) => queue.addBulk(jobs.map((data) => ({ name: 'job', data }))),
    };
  },
  async work(server, name, handle) {
    const { Worker } = await import('bullmq');
    const options = { connection: { ...server }, concurrency: CONCURRENCY, autorun: false };
    await new Worker<Job>(name, async ({ data }) => handle(data), options).run();
  },
};

export const libraries: Readonly<Record<LibraryName, Library>> = { Millrace: millrace, BullMQ: bullmq };
