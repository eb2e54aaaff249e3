import { adminOptionTable } from '@millrace/admin/internal';
import { consumerOptionTable, shareConsumerOptionTable } from '@millrace/consumer/internal';
import { optionNames, ownOptions } from '@millrace/network-client';
import { producerOptionTable } from '@millrace/producer/internal';
import { expect, test } from 'vitest';
import * as client from '../src/index.js';

const { Admin, Consumer, Producer, ShareConsumer } = client;

test('the names that clients accept for each other are those of their tables', () => {
  const { bootstrapControllers: _, ...admin } = ownOptions(adminOptionTable);
  expect(optionNames).toEqual({
    producer: Object.keys(ownOptions(producerOptionTable)),
    consumer: Object.keys(ownOptions(consumerOptionTable)),
    shareConsumer: Object.keys(ownOptions(shareConsumerOptionTable)),
    admin: Object.keys(admin),
  });
});

test.each([Producer, Consumer, ShareConsumer, Admin])('%o takes an object that all clients share, and no unknown name', async (Client) => {
  const options = { bootstrapServers: 'broker:9092', groupId: 'g', lingerMs: 1, maxPollRecords: 5, defaultApiTimeoutMs: 1_000 };
  await new Client(options).close();
  expect(() => new Client({ ...options, lingerMillis: 1 } as never)).toThrow("unknown option 'lingerMillis'");
});

test('only an admin client takes the address of controllers', () => {
  expect(() => new Producer({ bootstrapControllers: 'controller:9093' } as never)).toThrow("unknown option 'bootstrapControllers'");
});
