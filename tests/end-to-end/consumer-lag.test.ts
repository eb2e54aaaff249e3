import { Admin } from '@millrace/admin';
import { startBroker } from '@millrace/broker';
import { Consumer } from '@millrace/consumer';
import { expect, onTestFinished, test } from 'vitest';

test('knows the lag of an idle partition that is assigned again between two fetches', async () => {
  const broker = await startBroker();
  const admin = new Admin({ bootstrapServers: broker.bootstrapServers });
  const consumer = new Consumer({ bootstrapServers: broker.bootstrapServers, fetchMaxWaitMs: 20 });
  onTestFinished(async () => {
    await Promise.all([admin.close(), consumer.close()]);
    await broker.stop();
  });
  await admin.createTopics([{ topic: 'idle', partitions: 1 }]);
  const place = { topic: 'idle', partition: 0 };
  for (let round = 0; round < 2; round++) {
    consumer.assign([]);
    consumer.assign([place]);
    consumer.seek(place, 0);
    await expect.poll(() => consumer.poll({ timeoutMs: 20 }).then(() => consumer.lag(place))).toBe(0);
  }
});
