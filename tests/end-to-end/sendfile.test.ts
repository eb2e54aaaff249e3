/** Fetch responses from a real directory over real sockets, where Linux sends the files. */
import { randomBytes } from 'node:crypto';
import { startBroker } from '@millrace/broker';
import { Consumer } from '@millrace/consumer';
import { nodePlatform, type Connection, type Network } from '@millrace/platform';
import { Producer } from '@millrace/producer';
import { expect, onTestFinished, test } from 'vitest';
import { testDirectory } from '../connect/worker-process.js';

const hasSendfile = process.platform === 'linux' && /^(x|arm)64$/.test(process.arch);
const PARTITIONS = 3;
const RESPONSE_BYTES = 50_000_000;

test.skipIf(!hasSendfile)('on Linux, a consumer gets every byte of responses that are larger than the buffers of its socket', async () => {
  const platform = nodePlatform({ log: { level: 'silent' } });
  let uncopiedBytes = 0;
  const counting = (connection: Connection): Connection => {
    const sendFile = connection.sendFile!.bind(connection);
    connection.sendFile = (...parameters) => {
      const count = sendFile(...parameters);
      uncopiedBytes += count ?? 0;
      return count;
    };
    return connection;
  };
  const network: Network = {
    connect: (options) => platform.network.connect(options),
    listen: (options, accept) => platform.network.listen(options, (connection) => accept(counting(connection))),
  };
  const properties = { 'num.partitions': PARTITIONS };
  const broker = await startBroker({ platform: { ...platform, network }, directory: testDirectory(), properties });
  onTestFinished(() => broker.stop());
  const { bootstrapServers } = broker;

  const values = Array.from({ length: 600 }, (_, index) => randomBytes(1 + ((index * 7_919) % 100_000)));
  await using producer = new Producer({ bootstrapServers });
  await Promise.all(values.map((value, index) => producer.send({ topic: 'large', partition: index % PARTITIONS, value })));

  const limits = { fetchMaxBytes: RESPONSE_BYTES, maxPartitionFetchBytes: RESPONSE_BYTES };
  await using consumer = new Consumer({ bootstrapServers, autoOffsetReset: 'earliest', ...limits });
  consumer.assign(await consumer.partitionsFor('large'));
  const isRight: boolean[] = [];
  while (isRight.length < values.length)
    for (const { partition, offset, value } of await consumer.poll()) isRight.push(values[offset * PARTITIONS + partition]!.equals(value!));
  expect(isRight).toEqual(values.map(() => true));
  expect(uncopiedBytes).toBeGreaterThan(0);
});
