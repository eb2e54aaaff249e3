import { spawn } from 'node:child_process';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { afterEach, expect, test, vi } from 'vitest';
import { startBroker } from '@millrace/broker';
import { apiTable } from '@millrace/broker/internal';
import { Consumer, Producer } from '@millrace/client';
import { publishingErrors } from '@millrace/platform/node';
import { Simulation } from '@millrace/platform/simulated';
import { offsetCommitApi } from '@millrace/protocol/messages/offset-commit';
import {
  allowLoggedErrors,
  checkExpectedErrors,
  checkLoggedErrors,
  expectLoggedErrors,
  forgetExpectedErrors,
  watchLog,
} from './logged-errors.js';

afterEach(forgetExpectedErrors);

test('finds a handler that throws once in a silent broker, although the client retries', async () => {
  const produce = await apiTable.find(({ name }) => name === 'Produce').load();
  vi.spyOn(produce, 'handle').mockImplementationOnce(() => {
    throw new TypeError('planted');
  });
  await using broker = await startBroker({ logLevel: 'silent' });
  await using producer = new Producer({ bootstrapServers: broker.bootstrapServers });
  expect(await producer.send({ topic: 'orders', value: 'lamp' })).toMatchObject({ offset: 0 });
  expect(() => checkLoggedErrors()).toThrow(/ProduceRequest failed .*TypeError: planted/);
});

test('finds a bug that a silent client catches and retries', async () => {
  vi.spyOn(offsetCommitApi.request, 'encode').mockImplementationOnce(() => {
    throw new TypeError('planted');
  });
  await using broker = await startBroker({ logLevel: 'silent' });
  const { bootstrapServers } = broker;
  await using producer = new Producer({ bootstrapServers });
  await producer.send({ topic: 'orders', value: 'lamp' });
  const consumer = new Consumer({ bootstrapServers, groupId: 'billing', autoOffsetReset: 'earliest', logLevel: 'silent' });
  consumer.assign([{ topic: 'orders', partition: 0 }]);
  await consumer.poll({ timeoutMs: 30_000 });
  await consumer.close();
  expect(() => checkLoggedErrors()).toThrow(/offsets could not be committed .*TypeError: planted/);
});

test('an expected message excuses neither another message nor a TypeError', () => {
  const { logger } = new Simulation(1).node('broker').platform;
  expectLoggedErrors('log failed');
  logger.error('log failed', { error: 'EIO' });
  checkLoggedErrors();
  logger.child({ node: 1 }).error('the cleaner failed');
  expect(() => checkLoggedErrors()).toThrow('the cleaner failed');
  logger.error('log failed', { error: new TypeError('planted') });
  expect(() => checkLoggedErrors()).toThrow('TypeError: planted');
});

test('an expected message does not excuse a TypeError that is logged without its type', () => {
  const { logger } = new Simulation(1).node('worker').platform;
  expectLoggedErrors('a task has failed');
  logger.error('a task has failed', { error: "Cannot read properties of null (reading 'id')" });
  expect(() => checkLoggedErrors()).toThrow('Cannot read properties');
});

test('each expectation needs one of its lines after its call, and an allowed line need not occur', () => {
  const { logger } = new Simulation(1).node('broker').platform;
  allowLoggedErrors('orders-0 is offline', 'orders-1 is offline');
  logger.error('orders-0 is offline');
  expectLoggedErrors('orders-0 is offline');
  expectLoggedErrors('/data is full', '/data has failed');
  logger.error('/data has failed');
  checkLoggedErrors();
  expect(() => checkExpectedErrors()).toThrow(/:\norders-0 is offline$/);
  logger.error('orders-0 is offline');
  checkExpectedErrors();
});

test('a server on a simulated node publishes each error once', ({ onTestFinished }) => {
  const listener = vi.fn();
  subscribe('millrace:internal:logged-error', listener);
  onTestFinished(() => void unsubscribe('millrace:internal:logged-error', listener));
  expectLoggedErrors('log failed');
  const logger = publishingErrors(new Simulation(1).node('broker').platform.logger);
  logger.error('log failed');
  logger.child({ node: 1 }).error('log failed');
  expect(listener).toHaveBeenCalledTimes(2);
});

test('finds an error in the output of a process', async () => {
  const lines = '[2026-01-31 09:05:00,123] WARN no ERROR here\n[2026-01-31 09:05:00,124] ERROR Fetch failed';
  const child = spawn(process.execPath, ['-p', JSON.stringify(lines)]);
  watchLog(child);
  await once(child, 'close');
  expect(() => checkLoggedErrors()).toThrow(/:\nFetch failed$/);
});
