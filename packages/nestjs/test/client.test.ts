import { startBroker } from '@millrace/broker';
import { Logger } from '@nestjs/common';
import { lastValueFrom } from 'rxjs';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { MillraceClient } from '../src/index.js';
import { logged, settings } from './application.js';

let broker;
beforeAll(async () => {
  broker = await startBroker({ logLevel: 'silent' });
  Logger.overrideLogger(settings.logger);
});
afterAll(() => broker.stop());

function newClient(options = {}) {
  const client = new MillraceClient({ client: { bootstrapServers: broker.bootstrapServers }, ...options });
  onTestFinished(() => client.close());
  return client;
}

test('emit completes with the offset that the broker has acknowledged, also for a late subscriber', async () => {
  const emitted = newClient().emit('acknowledged', { key: 7, value: { item: 'lamp' }, timestamp: '1000', partition: 0 });
  const expected = [{ topic: 'acknowledged', partition: 0, offset: 0, timestamp: 1000 }];
  expect(await lastValueFrom(emitted)).toEqual(expected);
  expect(await lastValueFrom(emitted)).toEqual(expected);
  expect(await broker.readRecords({ topic: 'acknowledged' })).toMatchObject([{ keyText: '7', valueText: '{"item":"lamp"}' }]);
});

test('emit fails with the error of the broker, and logs it', async () => {
  broker.faults.inject({ api: 'Produce', topic: 'refused', error: 'TOPIC_AUTHORIZATION_FAILED' });
  await expect(lastValueFrom(newClient().emit('refused', 'lamp'))).rejects.toThrow('Not authorized');
  expect(logged.at(-1)).toMatch(/^an event could not be written topic="refused" .*Not authorized/);
});

test('close waits for events without a subscriber, which keep their order while a serializer waits', async () => {
  const encode = async (record) => {
    if (record.value !== null) await new Promise(setImmediate);
    return record;
  };
  const client = newClient({ topics: [{ name: 'slow', encode, decode() {} }] });
  client.emit('slow', { key: 'a', value: 'lamp' });
  client.emit('slow', { key: 'a', value: null });
  await client.close();
  expect(await broker.readRecords({ topic: 'slow' })).toMatchObject([{ valueText: 'lamp' }, { valueText: null }]);
});

test('refuses send, and a producer without acknowledgements', () => {
  expect(() => newClient().send('total', 1)).toThrow('MillraceClient.send is not supported: use emit');
  expect(() => newClient({ producer: { acks: 0 } })).toThrow('producer.acks=0');
});
