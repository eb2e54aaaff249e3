/** Runs the tests of the API with Apache Kafka's broker. Skipped without the jars. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Admin } from '@millrace/client';
import { startApacheKafka } from '@millrace/tests/compatibility/apache-kafka.js';
import { javaClients, titled } from '@millrace/tests/compatibility/foreign-programs.js';
import { describe, vi } from 'vitest';
import { testOperations } from './operations.js';

// Below the range from which the system picks ports for outgoing connections.
const PORT = 22_260;
const { missing } = javaClients();

vi.doMock('./api-broker.js', () => ({
  async startApiBroker() {
    const directory = mkdtempSync(join(tmpdir(), 'millrace-console-'));
    // The tests write records with old timestamps, which retention must not delete meanwhile.
    const kafka = (await startApacheKafka({ port: PORT, directory, settings: { 'log.initial.task.delay.ms': '86400000' } }))!;
    await using admin = new Admin({ bootstrapServers: kafka.bootstrapServers, logLevel: 'silent' });
    const { clusterId } = await admin.describeCluster();
    return { ...kafka, clusterId, stop: () => kafka.kill().then(() => rmSync(directory, { recursive: true })) };
  },
}));

describe.skipIf(missing !== null)(titled('reading from Apache Kafka', missing), async () => {
  await import('./console-api.long.test.js');
});

describe.skipIf(missing !== null)(titled('changing Apache Kafka', missing), async () => {
  await import('./changes-api.long.test.js');
});

describe.skipIf(missing !== null)(titled('operating Apache Kafka', missing), () => {
  testOperations(async () => (await import('./api-broker.js')).startApiBroker());
});
