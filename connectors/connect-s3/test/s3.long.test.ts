import { expect, onTestFinished, test } from 'vitest';
import { startS3 } from '@millrace/tests/connect/s3-server.js';
import { feedThroughCrashes, orders, type Order } from '@millrace/tests/connect/sink-crashes.js';

test('stores each record exactly once as JSON and as Parquet, although worker and server are killed', async () => {
  const s3 = await startS3();
  onTestFinished(() => s3.remove());
  const common = { ...s3.config, 'connector.class': 'S3Sink', 'flush.size': '500' };
  const sinks = {
    json: { ...common, 'topics.dir': 'json', 'partitioner.class': 'FieldPartitioner', 'partition.field.name': 'region' },
    parquet: { ...common, 'topics.dir': 'parquet', 'format.class': 'ParquetFormat' },
  };
  await feedThroughCrashes(s3.process, sinks, { id: 'no region and no schema' });
  for (const [name, filesPerFlush] of Object.entries({ json: 3, parquet: 1 })) {
    const files = Object.values(await s3.read(`${name}/orders/`)) as Order[][];
    expect(files).toHaveLength((orders.length / 500) * filesPerFlush);
    expect(files.flat().toSorted((left, right) => left.id - right.id)).toEqual(orders);
  }
});
