import { Consumer } from '@millrace/consumer';

/** All values that partition 0 has now. */
export async function valuesOf(bootstrapServers: string, topic: string): Promise<(string | null)[]> {
  const place = { topic, partition: 0 };
  await using consumer = new Consumer({ bootstrapServers, autoOffsetReset: 'earliest', fetchMaxWaitMs: 20, logLevel: 'silent' });
  consumer.assign([place]);
  const [end] = await consumer.endOffsets([place]);
  const values: (string | null)[] = [];
  while ((await consumer.position(place)) < end!.offset) {
    const { records } = await consumer.poll({ timeoutMs: 100 });
    values.push(...records.map(({ valueText }) => valueText));
  }
  return values;
}
