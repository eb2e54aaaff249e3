/** The MBeans of an application, compared with those of the same program in Java, which ApacheStreamsMetrics.java has recorded. */
import { readFileSync } from 'node:fs';
import { startBroker, type RunningBroker } from '@millrace/broker';
import { Admin, Producer } from '@millrace/client';
import { serveMetrics } from '@millrace/metrics';
import { nodePlatform } from '@millrace/platform';
import { KafkaStreams, StreamsBuilder, Suppressed, text, TimeWindows } from '@millrace/streams';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { documentedAbsences, isAbsent, listOf, type MBeanList, recordedList } from './mbean-list.js';

const HOUR_MS = 3_600_000;
const apache = Array.from(recordedList(readFileSync(new URL('apache-streams-mbeans.txt', import.meta.url), 'utf8'))).flatMap(
  ([name, attributes]) => Array.from(attributes, ([attribute, value]) => ({ name, attribute, value })),
);
let broker: RunningBroker;
let ours: MBeanList;
let scraped: string;

beforeAll(async () => {
  broker = await startBroker({ logLevel: 'silent' });
  const { bootstrapServers } = broker;
  const producer = new Producer({ bootstrapServers });
  await producer.sendBatch(
    'lines',
    Object.entries({ river: 6, mill: 2, race: 1 }).map(([word, hours]) => ({
      key: word,
      value: word,
      timestamp: Date.now() - hours * HOUR_MS,
    })),
  );
  await producer.close();
  const builder = new StreamsBuilder();
  builder.stream('lines', { value: text() }).groupByKey().count({ store: 'counts' }).toStream().to('totals');
  const platform = nodePlatform();
  const app = new KafkaStreams(builder.build(), {
    bootstrapServers,
    applicationId: 'words',
    clientId: 'counter',
    commitIntervalMs: 100,
    metricsRecordingLevel: 'TRACE',
    platform,
  });
  await app.start();
  // All records have reached the sink, and a commit has ended.
  await vi.waitFor(() => {
    ours = listOf(platform.metrics.snapshot());
    expect(app.topologyStatus().nodes.at(-1)?.records).toBe(3);
    expect(ours.get('kafka.streams:type=stream-thread-metrics,thread-id=*')?.get('commit-total')).toBeGreaterThan(0);
  }, 300_000);
  const server = await serveMetrics(platform, { setting: 'test', host: '127.0.0.1', port: 0 });
  scraped = await (await fetch(`http://127.0.0.1:${server.port}/metrics`)).text();
  await Promise.all([server.close(), app.close()]);
});
afterAll(() => broker.stop());

test('every attribute of Java is served with its type or documented as missing, and not both', () => {
  const absences = documentedAbsences('Metrics of Kafka Streams that are missing');
  const wrong = apache.filter(({ name, attribute, value }) => {
    const isDocumented = absences.some((absence) => isAbsent(absence, name, attribute));
    return typeof ours.get(name)?.get(attribute) !== (isDocumented ? 'undefined' : typeof value);
  });
  expect(wrong).toEqual([]);
});

test('bytes, records, keys and states have the values of Java', () => {
  const exact = apache.filter(({ attribute }) => /(consumed-total|produced-total|state|num-keys)$/.test(attribute));
  expect(exact).toHaveLength(9);
  expect(exact.map((one) => ({ ...one, value: ours.get(one.name)?.get(one.attribute) }))).toEqual(exact);
});

test('the end-to-end latency is the age of the records', () => {
  const node = ours.get('kafka.streams:type=stream-processor-node-metrics,thread-id=*,task-id=*,processor-node-id=*');
  expect(['min', 'avg', 'max'].map((kind) => Math.round(Number(node?.get(`record-e2e-latency-${kind}`)) / HOUR_MS))).toEqual([1, 3, 6]);
});

test('TRACE measures the operations of a store, and the age of its records', () => {
  const store = ours.get('kafka.streams:type=stream-state-metrics,thread-id=*,task-id=*,in-memory-state-id=*')!;
  const isMeasured = ['get', 'put', 'delete'].map((name) => Number(store.get(`${name}-rate`)) > 0);
  expect([...isMeasured, Math.round(Number(store.get('record-e2e-latency-max')) / HOUR_MS)]).toEqual([true, true, false, 6]);
});

test.each(['INFO', 'DEBUG'] as const)('only DEBUG measures windows, caches, buffers and the order of records: %s', async (level) => {
  const { bootstrapServers } = broker;
  const [topic, empty] = [`clicks-${level}`, `empty-${level}`];
  // oxlint-disable-next-line typescript/await-thenable -- the linter can miss Symbol.asyncDispose in tests
  await using producer = new Producer({ bootstrapServers });
  // oxlint-disable-next-line typescript/await-thenable -- the linter can miss Symbol.asyncDispose in tests
  await using admin = new Admin({ bootstrapServers });
  await admin.createTopics([{ topic: empty }]);
  const start = Math.floor(Date.now() / HOUR_MS) * HOUR_MS;
  await producer.sendBatch(
    topic,
    [900, 200].map((ms) => ({ key: 'ann', value: '1', timestamp: start + ms })),
  );
  const builder = new StreamsBuilder();
  const counts = builder.stream([topic, empty]).groupByKey().windowedBy(TimeWindows.ofSize('1h').withGrace(0)).count({ store: 'clicks' });
  counts.suppress(Suppressed.untilWindowCloses());
  const platform = nodePlatform();
  const options = { bootstrapServers, applicationId: topic, commitIntervalMs: 20, metricsRecordingLevel: level, platform };
  // oxlint-disable-next-line typescript/await-thenable -- the linter can miss Symbol.asyncDispose in tests
  await using app = new KafkaStreams(builder.build(), options);
  await app.start();
  // A commit can come between the two records.
  await expect.poll(() => app.topologyStatus().nodes[0]?.records).toBe(2);
  await expect.poll(() => app.topologyStatus().nodes.at(-1)?.records).toBeGreaterThan(0);
  const samples = new Map(platform.metrics.snapshot().map(({ attribute, value }) => [attribute, value]));
  expect(app.windowStore('clicks').fetch('ann', start)).toBe(2);
  const expected = { 'record-lateness-max': 700, 'enforced-processing-total': 2, 'hit-ratio-max': 0.5, 'suppression-buffer-count-max': 1 };
  const found = Object.keys(expected).map((name) => samples.get(name));
  expect(found).toEqual(Object.values(expected).map((value) => (level === 'DEBUG' ? value : undefined)));
  expect([samples.has('restore-latency-avg'), samples.get('recording-level')]).toEqual(level === 'DEBUG' ? [true, 1] : [false, 0]);
});

test('Prometheus gets the metrics of topics with all their labels', () => {
  expect(scraped).toContain(
    'kafka_stream_topic_records_consumed_total{processor_node_id="KSTREAM-SOURCE-0000000000",task_id="0_0",thread_id="counter-StreamThread-1",topic="lines"} 3.0',
  );
});
