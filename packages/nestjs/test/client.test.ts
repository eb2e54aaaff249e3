import { startBroker } from '@millrace/broker';
import { allowLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { Logger, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { ClientsModule } from '@nestjs/microservices';
import { KafkaRequestSerializer } from '@nestjs/microservices/serializers/kafka-request.serializer.js';
import { lastValueFrom } from 'rxjs';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { MillraceClient } from '../src/index.js';
import { logged, settings } from './application.js';

allowLoggedErrors('records were not written, and nobody awaited them');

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

test('emit writes a tombstone only for the value null', async () => {
  const client = newClient();
  const upload = { key: 'uploads/a.png' };
  for (const message of [upload, upload, { key: 'a', value: undefined }])
    await expect(lastValueFrom(client.emit('uploads', message))).rejects.toThrow('emit: the message has no value');
  await lastValueFrom(client.emit('uploads', { value: { key: 'uploads/a.png' } }));
  await lastValueFrom(client.emit('uploads', { key: 'a', value: null }));
  expect(await broker.readRecords({ topic: 'uploads' })).toMatchObject([{ valueText: '{"key":"uploads/a.png"}' }, { value: null }]);
});

test('emit drops no property of an object with a value', async () => {
  const client = newClient();
  await lastValueFrom(client.emit('readings', { sensor: 'a', value: 1 }));
  // NestJS 11.0 returns such an object as the message.
  const serialize = vi.spyOn(KafkaRequestSerializer.prototype, 'serialize').mockReturnValueOnce({ sensor: 'b', value: '2', headers: {} });
  await expect(lastValueFrom(client.emit('readings', { sensor: 'b', value: 2 }))).rejects.toThrow('would drop its property sensor');
  serialize.mockRestore();
  await lastValueFrom(client.emit('readings', { value: { sensor: 'b', value: 2 } }));
  const records = await broker.readRecords({ topic: 'readings' });
  expect(records.map(({ valueText }) => valueText)).toEqual(['{"sensor":"a","value":1}', '{"sensor":"b","value":2}']);
});

test('emit refuses a Uint8Array, and writes the bytes of a Buffer', async () => {
  const client = newClient();
  const bytes = Uint8Array.of(255, 1);
  for (const message of [bytes, { value: bytes }, { key: bytes, value: 'a' }])
    await expect(lastValueFrom(client.emit('bytes', message))).rejects.toThrow('Pass Buffer.from(bytes)');
  await lastValueFrom(client.emit('bytes', Buffer.from(bytes)));
  expect((await broker.readRecords({ topic: 'bytes' })).map(({ value }) => [...value])).toEqual([[255, 1]]);
});

test('emit fails with the error of the broker, and logs it', async () => {
  broker.faults.inject({ api: 'Produce', topic: 'refused', error: 'TOPIC_AUTHORIZATION_FAILED' });
  await expect(lastValueFrom(newClient().emit('refused', 'lamp'))).rejects.toThrow('Not authorized');
  expect(logged.at(-1)).toMatch(/^an event could not be written topic="refused" .*Not authorized/);
});

test('close rejects once for the failed events that nobody has subscribed to', async () => {
  const client = newClient();
  const [late] = ['lamp', 'desk', 'sofa'].map((value) => client.emit('no spaces', value));
  await expect(lastValueFrom(client.emit('no spaces', 'bed'))).rejects.toThrow('no spaces');
  await expect(lastValueFrom(late)).rejects.toThrow('no spaces');
  void client.unwrap().send({ topic: 'no spaces', value: 'rug' });
  await expect(client.close()).rejects.toMatchObject({ count: 3, cause: { name: 'INVALID_TOPIC_EXCEPTION' } });
  await client.close();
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

test('each application of a module can use the client that they share', async () => {
  const options = { client: { bootstrapServers: broker.bootstrapServers } };
  @Module({ imports: [ClientsModule.register([{ name: 'events', customClass: MillraceClient, options }])] })
  class Shop {}
  const uses = {
    first: (client, value) => void client.emit('shared', value),
    emit: (client, value) => void client.emit('shared', value),
    connect: async (client, value) => (await client.connect()).send({ topic: 'shared', value }),
    unwrap: (client, value) => client.unwrap().send({ topic: 'shared', value }),
  };
  logged.length = 0;
  for (const [name, use] of Object.entries(uses)) {
    const app = await NestFactory.createApplicationContext(Shop, settings);
    const client = app.get('events');
    await use(client, name);
    const producer = client.unwrap();
    await app.close();
    expect(await producer.health()).toMatchObject({ problemCodes: ['CLIENT_CLOSED'] });
  }
  expect((await broker.readRecords({ topic: 'shared' })).map(({ valueText }) => valueText)).toEqual(Object.keys(uses));
  expect(logged).toEqual([]);
});

test('close also writes an event that is emitted while it waits, and only a later one gets the warning after a signal', async () => {
  const client = newClient();
  logged.length = 0;
  client.emit('closing', 'before');
  const closed = client.close('SIGTERM');
  client.emit('closing', 'during');
  await closed;
  expect(await broker.readRecords({ topic: 'closing' })).toMatchObject([{ valueText: 'before' }, { valueText: 'during' }]);
  expect(logged).toEqual([]);
  expect(await lastValueFrom(client.emit('closing', 'after'))).toMatchObject([{ offset: 2 }]);
  expect(logged).toEqual([expect.stringMatching(/^an event was emitted after a signal.* topic="closing" code="MLR_LATE_EVENT"/)]);
});

test('refuses send, a producer without acknowledgements, and a wrong closeTimeoutMs', () => {
  expect(() => newClient().send('total', 1)).toThrow('MillraceClient.send is not supported: use emit');
  expect(() => newClient({ producer: { acks: 0 } })).toThrow('producer.acks=0');
  expect(() => newClient({ closeTimeoutMs: '5s' })).toThrow(/^MillraceClient: closeTimeoutMs=.5s.: expected a whole number/);
});
