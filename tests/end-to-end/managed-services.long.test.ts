/** The clients against the reported behaviour of managed services, and against a listener with another security protocol. */
import { readFileSync } from 'node:fs';
import { resultsOf } from '@millrace/admin/internal';
import { startBroker } from '@millrace/broker';
import { Kafka } from '@millrace/client';
import { KafkaStreams, StreamsBuilder } from '@millrace/streams';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { Certificates, hasOpenssl } from './certificates.js';
import { startCloudFront } from './cloud-front.js';
import { blockWith } from './samples/page-samples.js';
import { profiles } from './service-profiles.js';

describe.skipIf(!hasOpenssl)('managed services', () => {
  let certificates, front, ssl;

  beforeAll(async () => {
    certificates = new Certificates();
    const authority = certificates.make('authority');
    ssl = { truststoreCertificates: readFileSync(authority.certificate, 'utf8') };
    front = await startCloudFront(certificates.make('front', { issuer: authority, names: ['DNS:localhost'] }));
    front.accepts = () => true;
  });
  afterAll(async () => {
    await front.stop();
    certificates.remove();
  });

  function kafkaOf(profile) {
    front.imitate(profile);
    const sasl = { mechanism: 'PLAIN', username: 'shop', password: 'made-up' };
    return new Kafka({ bootstrapServers: front.address, securityProtocol: 'SASL_SSL', ssl, sasl, logLevel: 'silent' });
  }

  async function valuesIn(kafka, topic, count) {
    const consumer = kafka.consumer({ groupId: topic, autoOffsetReset: 'earliest' });
    const values = [];
    consumer.subscribe(topic);
    for await (const record of consumer) {
      values.push(record.valueText);
      if (values.length === count) break;
    }
    await consumer.commit();
    await consumer.close();
    return values;
  }

  test.each(Object.keys(profiles))('%s: creates a topic, writes, reads in a group, and commits', async (service) => {
    const kafka = kafkaOf(profiles[service]);
    const admin = kafka.admin();
    const producer = kafka.producer();
    await admin.ensureTopics([{ topic: service, partitions: 1 }]);
    await producer.sendBatch(service, [{ value: 'a' }, { value: 'b' }]);
    expect(await valuesIn(kafka, service, 2)).toEqual(['a', 'b']);
    expect(await admin.listConsumerGroupOffsets(service)).toMatchObject([{ topic: service, offset: 2 }]);
    await Promise.all([admin.close(), producer.close()]);
  });

  test('Event Hubs: resets only the first connection of a client, and loses no record with acks=0', async () => {
    const kafka = kafkaOf(profiles['azure-event-hubs']);
    const producer = kafka.producer({ acks: 0, enableIdempotence: false, lingerMs: 0 });
    const disconnects = [];
    producer.on('disconnect', (event) => disconnects.push(event));
    const values = Array.from({ length: 50 }, (_, index) => String(index));
    for (const value of values) await producer.send({ topic: 'unacknowledged', value });
    expect(front.seen.resets).toBe(1);
    expect(await valuesIn(kafka, 'unacknowledged', 50)).toEqual(values);
    expect(disconnects).toEqual([]);
    await producer.close();
    expect(await kafka.health()).toMatchObject({ isHealthy: true });
  });

  test('Event Hubs: Streams does not start with exactly-once, and runs with the option in its error', async () => {
    const kafka = kafkaOf(profiles['azure-event-hubs']);
    const [admin, producer] = [kafka.admin(), kafka.producer()];
    await admin.ensureTopics(['events', 'copies'].map((topic) => ({ topic, partitions: 1 })));
    await producer.sendBatch('events', [{ value: '1' }, { value: '2' }]);
    const application = (options = {}) => {
      const builder = new StreamsBuilder();
      builder.stream('events').to('copies');
      const sasl = { mechanism: 'PLAIN', username: 'shop', password: 'made-up' };
      const client = { bootstrapServers: front.address, securityProtocol: 'SASL_SSL', ssl, sasl, logLevel: 'silent' };
      return new KafkaStreams(builder.build(), { applicationId: 'copy', ...client, ...options });
    };
    await expect(application().start()).rejects.toThrow(/processingGuarantee: 'at_least_once'.*EndTxn and TxnOffsetCommit/);
    const app = application({ processingGuarantee: 'at_least_once' });
    await app.start();
    expect(await valuesIn(kafka, 'copies', 2)).toEqual(['1', '2']);
    await Promise.all([app.close(), admin.close(), producer.close()]);
  });

  test("WarpStream: the guide's options write a megabyte in two requests, where the default batches need over 60", async () => {
    const { code } = blockWith('docs/guides/producing.md', 'batchSize:');
    const options = Object.fromEntries(
      Array.from(code.matchAll(/(\w+): ([\d_]+)/g), ([, name, text]) => [name, Number(text.replaceAll('_', ''))]),
    );
    const requestsWith = async (profile, given) => {
      const producer = kafkaOf(profile).producer(given);
      await producer.send({ topic: 'large', value: 'first' });
      await producer.sendBatch('large', Array(1000).fill({ value: 'x'.repeat(1000) }));
      await producer.close();
      return front.seen.produceRequests - 1;
    };
    expect(await requestsWith({}, {})).toBeGreaterThan(60);
    expect(await requestsWith(profiles['warpstream'], options)).toBe(2);
  });

  test('changes the configs of a topic without IncrementalAlterConfigs as with it', async () => {
    const steps = [
      [{ name: 'retention.ms', value: '1000' }],
      [{ name: 'cleanup.policy', operation: 'append', value: 'compact' }],
      [{ name: 'segment.ms', value: 'soon' }],
      [{ name: 'cleanup.policy', operation: 'subtract', value: 'delete' }, { name: 'retention.ms' }],
    ];
    const outcomesWith = async (profile, topic) => {
      const admin = kafkaOf(profile).admin();
      const resource = { type: 'topic', name: topic };
      const outcomes = [];
      await admin.ensureTopics([{ topic, configs: { 'max.message.bytes': '5000' } }]);
      await admin.alterConfigs([{ ...resource, changes: [{ name: 'max.message.bytes' }] }], { validateOnly: true });
      for (const changes of steps) {
        const [{ error }] = await resultsOf(admin.alterConfigs([{ ...resource, changes }]));
        const [{ configs }] = await admin.describeConfigs([resource]);
        const own = configs.filter(({ source }) => source === 'DYNAMIC_TOPIC_CONFIG');
        outcomes.push([error?.name, Object.fromEntries(own.map(({ name, value }) => [name, value]))]);
      }
      await admin.close();
      return outcomes;
    };
    const expected = await outcomesWith({}, 'incremental');
    expect(expected.at(-1)).toEqual([undefined, { 'cleanup.policy': 'compact', 'max.message.bytes': '5000' }]);
    expect(await outcomesWith(profiles['starlight-for-kafka'], 'replaced')).toEqual(expected);
    await expect(outcomesWith(profiles['azure-event-hubs'], 'fixed')).rejects.toThrow('has no API that changes configs');
  });

  test('names the other security protocol in the error and in a warning', async () => {
    const broker = await startBroker({ logLevel: 'silent' });
    for (const { options, advice } of [
      { options: { bootstrapServers: front.address }, advice: 'If the listener uses TLS, use the security protocol SSL or SASL_SSL' },
      {
        options: { bootstrapServers: broker.bootstrapServers, securityProtocol: 'SSL' },
        advice: 'If the listener does not use TLS, use the security protocol PLAINTEXT',
      },
    ]) {
      const logger = { debug() {}, info() {}, warn: vi.fn(), error() {} };
      const producer = new Kafka({ ...options, logger, reconnectBackoffMs: 1, retryBackoffMs: 1 }).producer({ maxBlockMs: 0 });
      for (let attempt = 0; attempt < 3; attempt++) await expect(producer.send({ topic: 't', value: '' })).rejects.toThrow(advice);
      expect(logger.warn).toHaveBeenCalledWith(expect.stringContaining(`closes each connection at once. ${advice}`));
      await producer.close();
    }
    await broker.stop();
  });
});
