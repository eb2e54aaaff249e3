import type { Consumer, ConsumerRecords, PollOptions } from '@millrace/consumer';

/** Polls for a test that only looks at the records or drops them, and so has finished them at once. */
export async function pollProcessed(consumer: Pick<Consumer, 'poll' | 'processed'>, options?: PollOptions): Promise<ConsumerRecords> {
  const records = await consumer.poll(options);
  consumer.processed(records);
  return records;
}
