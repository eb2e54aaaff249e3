/** A cluster whose nodes and clients speak only TLS, with certificates on both sides. */
import { readFileSync } from 'node:fs';
import { resultsOf } from '@millrace/admin/internal';
import { startCluster, type RunningCluster } from '@millrace/broker';
import { Kafka } from '@millrace/client';
import { afterAll, beforeAll, expect, test } from 'vitest';

// Created by packages/key-stores/scripts/make-stores.sh. The certificate is for localhost and 127.0.0.1.
const pem = (name: string): string => readFileSync(new URL(`../../packages/key-stores/test/stores/${name}`, import.meta.url), 'utf8');
const USER = 'CN=localhost,OU=Kafka,O=Millrace';
const ssl = { keystoreKey: pem('server.key'), keystoreCertificateChain: pem('server.crt'), truststoreCertificates: pem('ca.pem') };
type KafkaOptions = ConstructorParameters<typeof Kafka>[0];
let cluster: RunningCluster;

beforeAll(async () => {
  cluster = await startCluster({
    properties: {
      'listener.security.protocol.map': 'PLAINTEXT:SSL,CONTROLLER:SSL',
      'ssl.keystore.type': 'PEM',
      'ssl.keystore.key': ssl.keystoreKey,
      'ssl.keystore.certificate.chain': ssl.keystoreCertificateChain,
      'ssl.truststore.type': 'PEM',
      'ssl.truststore.certificates': ssl.truststoreCertificates,
      'ssl.client.auth': 'required',
    },
  });
});
afterAll(() => cluster?.stop());

const kafka = (options: Partial<KafkaOptions>): Kafka =>
  new Kafka({ bootstrapServers: cluster.bootstrapServers, logLevel: 'silent', ...options });

test('replicates records and serves clients with a certificate', async () => {
  const secure = kafka({ securityProtocol: 'SSL', ssl });
  const producer = secure.producer({ acks: -1 });
  const value = 'x'.repeat(300_000);
  await producer.send({ topic: 'secrets', value });
  await producer.close();
  const consumer = secure.consumer({ groupId: 'readers', autoOffsetReset: 'earliest' });
  consumer.subscribe('secrets');
  const received: string[] = [];
  for await (const record of consumer) {
    received.push(record.valueText!);
    break;
  }
  await consumer.close();
  expect(received).toEqual([value]);
  const admin = secure.admin();
  const inSync = async () => (await admin.describeTopics(['secrets']))[0]!.partitions[0]!.inSyncReplicas;
  await expect.poll(inSync).toHaveLength(3);
  await admin.close();
});

test('knows the user by the certificate', async () => {
  const admin = kafka({ securityProtocol: 'SSL', ssl }).admin();
  await admin.alterClientQuotas([{ entity: { user: USER }, quotas: { controller_mutation_rate: 0.01 } }]);
  const create = async (topic: string) =>
    (await resultsOf(admin.createTopics([{ topic }], { retryOnQuotaViolation: false })))[0]!.error?.name;
  await expect.poll(async () => (await create(`limited-${Math.random()}`)) ?? 'created').toBe('THROTTLING_QUOTA_EXCEEDED');
  await admin.close();
  // The throttled connection would delay the next request until its time-out.
  const other = kafka({ securityProtocol: 'SSL', ssl }).admin();
  await other.alterClientQuotas([{ entity: { user: USER }, quotas: { controller_mutation_rate: null } }]);
  await other.close();
});

test('tells a client whose certificate is not trusted the reason, in one line', async () => {
  const lines: string[] = [];
  const note = (...parts: unknown[]): void => void lines.push(JSON.stringify(parts));
  const stranger = { ...ssl, keystoreKey: pem('stranger.pem'), keystoreCertificateChain: pem('stranger.pem') };
  const logger = { debug: note, info: note, warn: note, error: note };
  const bootstrapServers = cluster.bootstrapServers.split(',')[0]!;
  const admin = kafka({ bootstrapServers, securityProtocol: 'SSL', ssl: stranger, logger, logLevel: 'warn' }).admin();
  const listed = admin.listTopics().catch(() => {});
  await expect.poll(() => lines).not.toEqual([]);
  await Promise.all([admin.close(), listed]);
  expect(lines).toEqual([expect.stringContaining('does not trust our certificate')]);
});

test.each<[string, Partial<KafkaOptions>, string]>([
  [
    'without a certificate',
    { securityProtocol: 'SSL', ssl: { truststoreCertificates: ssl.truststoreCertificates } },
    'the peer requires a client certificate',
  ],
  ['without trust', { securityProtocol: 'SSL' }, 'the CA that issued the certificate of the peer is not trusted'],
  ['with a wrong store', { securityProtocol: 'SSL', ssl: { truststoreLocation: '/none.jks' } }, 'ssl.truststore.location=/none.jks: '],
])('refuses a client %s at once, with the reason', async (_, options, reason) => {
  const admin = kafka(options).admin();
  await expect(admin.listTopics()).rejects.toThrow(reason);
  await admin.close();
});
