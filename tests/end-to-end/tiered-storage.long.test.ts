/** Tiered storage with real clients, on a real directory and on a local S3 server. */
import { randomBytes } from 'node:crypto';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Admin } from '@millrace/admin';
import { startBroker } from '@millrace/broker';
import { Consumer, ShareConsumer } from '@millrace/consumer';
import { Producer } from '@millrace/producer';
import { StoreSettings } from '@millrace/remote-storage';
import { createRemoteStore } from '@millrace/remote-storage-s3';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type S3Server, startS3 } from '../connect/s3-server.js';
import { pollProcessed } from '../settings/poll-processed.js';

const directory = mkdtempSync(join(tmpdir(), 'millrace-remote-'));
let s3: S3Server;
beforeAll(async () => {
  s3 = await startS3();
});
afterAll(async () => {
  await s3.remove();
  rmSync(directory, { recursive: true });
});

const s3Settings = (): Record<string, string> => ({
  'rsm.config.storage.s3.bucket.name': 'lake',
  'rsm.config.storage.s3.endpoint.url': s3.config['store.url']!,
  'rsm.config.storage.aws.access.key.id': 'S3RVER',
  'rsm.config.storage.aws.secret.access.key': 'S3RVER',
});

const stores = {
  'file-system': {
    settings: () => ({ 'rsm.config.storage.root': directory }),
    names: () => Promise.resolve(readdirSync(directory, { recursive: true }).join('\n')),
  },
  s3: {
    settings: () => ({ ...s3Settings(), 'rsm.config.key.prefix': 'cluster-a/' }),
    names: async () => (await fetch(`${s3.config['store.url']}/lake?prefix=cluster-a/`)).text(),
  },
};

test.each(['file-system', 's3'] as const)(
  'clients read the records that are only in the store %s, until their topic is deleted',
  async (name) => {
    const store = stores[name];
    const broker = await startBroker({
      logLevel: 'silent',
      properties: {
        'remote.log.storage.system.enable': true,
        'remote.log.storage.manager.class.name': name,
        'remote.log.manager.task.interval.ms': 50,
        'rlmm.config.remote.log.metadata.topic.num.partitions': 1,
        'log.retention.check.interval.ms': 50,
        'offsets.topic.num.partitions': 1,
        'share.coordinator.state.topic.num.partitions': 1,
        'group.share.heartbeat.interval.ms': 100,
        'group.share.min.heartbeat.interval.ms': 100,
        ...store.settings(),
      },
    });
    const options = { bootstrapServers: broker.bootstrapServers, logLevel: 'silent' } as const;
    const admin = new Admin(options);
    const producer = new Producer({ ...options, compression: 'gzip' });
    const consumer = new Consumer({ ...options, groupId: 'audit', autoOffsetReset: 'earliest' });
    const worker = new ShareConsumer({ ...options, groupId: 'workers' });
    const offsetAt = async (at: 'earliest' | 'earliestLocal' | { timestamp: number }) =>
      (await admin.listOffsets([{ topic: 'orders', partition: 0, at }]))[0]!.offset;
    try {
      const configs = { 'remote.storage.enable': 'true', 'local.retention.ms': '1', 'internal.segment.bytes': '500' };
      await admin.createTopics([{ topic: 'orders', partitions: 1, configs }]);
      const values = Array.from({ length: 12 }, (_, index) => `order ${index}`);
      const startMs = Date.now() - 1_000;
      for (const [index, value] of values.entries()) await producer.send({ topic: 'orders', value, timestamp: startMs + index });
      await expect.poll(() => offsetAt('earliestLocal')).toBe(values.length);
      expect([await offsetAt('earliest'), await offsetAt({ timestamp: startMs + 7 })]).toEqual([0, 7]);
      expect(await store.names()).toMatch(/orders\/[\w-]{22}\/0\/0{20}-[\w-]{22}\.log/);

      consumer.subscribe('orders');
      const consumed: (string | null)[] = [];
      for await (const record of consumer) if (consumed.push(record.valueText) === values.length) break;
      expect(consumed).toEqual(values);

      await admin.alterConfigs([
        { type: 'group', name: 'workers', changes: [{ name: 'share.auto.offset.reset', value: 'by_duration:PT1H' }] },
      ]);
      worker.subscribe('orders');
      const shared = new Set<string | null>();
      while (shared.size < values.length) for (const record of await pollProcessed(worker)) shared.add(record.valueText);
      expect(shared).toEqual(new Set(values));

      await admin.deleteTopics(['orders']);
      await expect.poll(() => store.names()).not.toMatch(/0{18}/);
    } finally {
      for (const client of [worker, consumer, producer, admin]) await client.close();
      await broker.stop();
    }
  },
);

const s3Store = (more: Record<string, string> = {}) =>
  createRemoteStore(new StoreSettings(new Map(Object.entries({ ...s3Settings(), ...more })), 'rsm.config.'));

test('the S3 store uploads a large object in parts, and creates none if the copy is cancelled', async () => {
  const store = s3Store({ 'rsm.config.storage.s3.multipart.upload.part.size': '5242880' });
  const bytes = randomBytes(5_242_900);
  const read = (position: number, length: number) => Promise.resolve(bytes.subarray(position, position + length));
  await store.put('large', { size: bytes.length, read });
  expect(Buffer.from(await store.get('large', { position: 5_242_870, length: 30 }))).toEqual(bytes.subarray(5_242_870));
  await expect(store.put('cancelled', { size: bytes.length, read: () => Promise.reject(new Error('cancelled')) })).rejects.toThrow(
    'cancelled',
  );
  await expect(store.get('cancelled')).rejects.toThrow('cannot read s3://lake/cancelled: NoSuchKey');
  store.close();
});

test('bad settings of a store are refused by name', async () => {
  expect(() => s3Store({ 'rsm.config.storage.s3.bucket.name': '' })).toThrow('rsm.config.storage.s3.bucket.name is missing');
  expect(() => s3Store({ 'rsm.config.storage.s3.endpoint.url': 'host:9000' })).toThrow('endpoint.url=host:9000: expected a URL');
  expect(() => s3Store({ 'rsm.config.storage.aws.secret.access.key': '' })).toThrow('secret.access.key is missing');
  const start = (more: Record<string, string>) => startBroker({ properties: { 'remote.log.storage.system.enable': true, ...more } });
  const name = 'remote.log.storage.manager.class.name';
  await expect(start({})).rejects.toThrow(`needs ${name}`);
  await expect(start({ [name]: 'com.example.Store' })).rejects.toThrow('Java classes cannot be loaded');
  await expect(start({ [name]: 'node:os' })).rejects.toThrow('does not export createRemoteStore');
});
