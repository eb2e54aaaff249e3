/** The metrics of clients in an application that was started with `--import @millrace/metrics/agent`. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startBroker } from '@millrace/broker';
import { Kafka } from '@millrace/client';
import { expect, test } from 'vitest';
import { freePort } from '../processes/free-port.js';

const RULES = `
rules:
  - pattern: 'kafka.consumer<type=consumer-fetch-manager-metrics, client-id=(.+)><>records-consumed-rate'
    name: kafka_consumer_records_consumed_rate
    labels: { client_id: "$1" }
    type: GAUGE
  - pattern: 'kafka.(consumer|producer)<type=(.+)-metrics, client-id=(.+)><>(.+-total|records-lag-max|assigned-partitions)'
    name: $4
    labels: { client_id: "$3" }
    type: GAUGE
`;

test('shows the records of each consumer and producer until it is closed', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'client-metrics-'));
  const file = join(directory, 'rules.yaml');
  writeFileSync(file, RULES);
  const port = await freePort();
  process.env['KAFKA_OPTS'] = `-javaagent:/path/to/jmx_exporter.jar=127.0.0.1:${port}:${file}`;
  await import('@millrace/metrics/agent');
  const scrape = async (): Promise<string[]> => (await (await fetch(`http://127.0.0.1:${port}/metrics`)).text()).split('\n');

  const broker = await startBroker();
  const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers, clientId: 'shop' });
  const producer = kafka.producer();
  for (let count = 0; count < 30; count++) void producer.send({ topic: 'orders', value: 'lamp' });
  await producer.flush();
  const consumers = [0, 1].map(() => kafka.consumer({ autoOffsetReset: 'earliest' }));
  for (const consumer of consumers) consumer.assign([{ topic: 'orders', partition: 0 }]);
  expect([...(await consumers[0]!.poll({ maxRecords: 12 }))]).toHaveLength(12);

  const lines = await scrape();
  expect(lines.join('\n')).toMatch(/^kafka_consumer_records_consumed_rate\{client_id="shop"\} 0\.\d+$/m);
  expect(lines).toEqual(
    expect.arrayContaining([
      'records_consumed{client_id="shop"} 12.0',
      'records_lag_max{client_id="shop"} 18.0',
      'record_send{client_id="shop"} 30.0',
    ]),
  );
  // The second client with the same ID.
  expect(lines).toContain('records_consumed{client_id="shop-2"} 0.0');

  await Promise.all([producer.close(), ...consumers.map((consumer) => consumer.close())]);
  expect((await scrape()).filter((line) => line.includes('client_id'))).toEqual([]);
  await broker.stop();
  rmSync(directory, { recursive: true });
});
