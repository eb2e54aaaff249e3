import { gunzipSync } from 'node:zlib';
import http from 'node:http';
import { afterEach, expect, test } from 'vitest';
import { nodePlatform, type Platform } from '@millrace/platform';
import { memoryFiles } from '@millrace/platform/memory';
import { type MetricsServer, parseJavaAgent, startJavaAgent, startMetricsServer } from '../src/index.js';

const servers: MetricsServer[] = [];
afterEach(async () => {
  await Promise.all(servers.splice(0).map((server) => server.close()));
});

const CONFIG = `rules:
- pattern: kafka.server<type=(.+), name=(.+)PerSec\\w*><>Count
  name: kafka_server_$1_$2_total
  type: COUNTER
`;

function platformWith(files: Readonly<Record<string, string>>): Platform {
  const platform = { ...nodePlatform({ log: { level: 'silent' } }), files: memoryFiles() };
  for (const [path, text] of Object.entries(files)) platform.files.replace(path, new TextEncoder().encode(text));
  return platform;
}

async function start(platform: Platform, argument: string): Promise<MetricsServer> {
  const server = await startJavaAgent({ KAFKA_OPTS: `-Xmx1G -javaagent:/opt/jmx_exporter.jar=${argument}` }, platform);
  servers.push(server!);
  return server!;
}

async function scrape({ port }: MetricsServer, path = '/metrics'): Promise<string> {
  return (await fetch(`http://127.0.0.1:${port}${path}`)).text();
}

test('finds the exporter among the options of Java', () => {
  expect(parseJavaAgent('-Xmx1G -javaagent:/a/jmx_prometheus_javaagent-1.0.1.jar=8080:/etc/a.yml -Dx=y')).toEqual({
    host: '0.0.0.0',
    port: 8080,
    file: '/etc/a.yml',
  });
  expect(parseJavaAgent('-javaagent:a.jar=[::1]:8080:C:\\a.yml')).toEqual({ host: '::1', port: 8080, file: 'C:\\a.yml' });
  expect(parseJavaAgent('-javaagent:/a/opentelemetry-javaagent.jar -javaagent:/a/jolokia.jar=port=8778')).toBeNull();
  expect(parseJavaAgent('')).toBeNull();
  expect(() => parseJavaAgent('-javaagent:/a/jmx_exporter.jar=config.yaml')).toThrow(
    'expected -javaagent:/a/jmx_exporter.jar=[host:]port:config.yaml',
  );
});

test('leaves out a sample that Prometheus would refuse or that cannot be read, and serves the others', async () => {
  const rules = `rules:
- { pattern: 'a<type=(\\w+), (\\w+)=(\\w+), (\\w+)=(\\w+)><>n', name: a_total, type: COUNTER, labels: { type: $1, $2: $3, $4: $5 } }
lowercaseOutputLabelNames: true
`;
  const platform = platformWith({ '/c.yaml': rules });
  platform.metrics.attributes('a:type=good,x=1,y=1', { n: () => 1 });
  platform.metrics.attributes('a:type=negative,x=1,y=1', { n: () => -1 });
  platform.metrics.attributes('a:type=twice,x=1,X=1', { n: () => 1 });
  platform.metrics.attributes('a:type=broken,x=1,y=1', { n: () => JSON.parse('{') });
  const lines = (await scrape(await start(platform, '127.0.0.1:0:/c.yaml'))).split('\n');
  expect(lines.filter((line) => /^(a_|jmx_scrape_error)/.test(line))).toEqual([
    'a_total{type="good",x="1",y="1"} 1.0',
    'jmx_scrape_error 1.0',
  ]);
});

test('serves the metrics of the process by the rules of the file, and reads the file again when it has changed', async () => {
  const platform = platformWith({ '/c.yaml': CONFIG });
  platform.metrics.meter('kafka.server:type=BrokerTopicMetrics,name=MessagesInPerSec').mark(1_000);
  const server = await start(platform, '127.0.0.1:0:/c.yaml');
  const text = await scrape(server);
  expect(text).toContain(
    '# TYPE kafka_server_BrokerTopicMetrics_MessagesIn_total counter\nkafka_server_BrokerTopicMetrics_MessagesIn_total 1000.0\n',
  );
  expect(text).toMatch(/^process_cpu_seconds_total [\d.e-]+$/m);

  platform.files.replace('/c.yaml', new TextEncoder().encode(`lowercaseOutputName: true\n${CONFIG}`));
  platform.files.setModified('/c.yaml', platform.clock.now() + 10_000);
  expect(await scrape(server)).toContain('kafka_server_brokertopicmetrics_messagesin_total 1000.0\n');
  platform.files.replace('/c.yaml', new TextEncoder().encode('rules: 5'));
  platform.files.setModified('/c.yaml', platform.clock.now() + 20_000);
  expect(await scrape(server)).toMatch(
    /messagesin_total 1000.0\n(.*\n)*jmx_config_reload_failure_total 1.0\n(.*\n)*jmx_config_reload_success_total 1.0\n/,
  );
});

test('does not start with a wrong file or on a port in use', async () => {
  const platform = platformWith({ '/wrong.yaml': 'rules: 5', '/c.yaml': CONFIG });
  await expect(start(platform, '0:/wrong.yaml')).rejects.toThrow('/wrong.yaml: rules: expected a list');
  await expect(start(platform, '0:/missing.yaml')).rejects.toThrow('/missing.yaml');
  const { port } = await start(platform, '127.0.0.1:0:/c.yaml');
  await expect(start(platform, `127.0.0.1:${port}:/c.yaml`)).rejects.toThrow(
    `KAFKA_OPTS: cannot serve metrics on 127.0.0.1:${port}: address already in use. Stop the program that has this port, or choose another port in KAFKA_OPTS`,
  );
});

test('responds to health checks, compresses, and reports a failed scrape', async () => {
  let isReady = false;
  let text = 'a 1\n'.repeat(1_000);
  const metrics = (): Promise<string> => (text === '' ? Promise.reject(new Error('the label a occurs twice')) : Promise.resolve(text));
  const server = await startMetricsServer({ host: '127.0.0.1', port: 0, metrics, isReady: () => isReady });
  servers.push(server);
  const statuses = (): Promise<number[]> =>
    Promise.all(
      ['/health', '/-/healthy', '/ready', '/x'].map(async (path) => (await fetch(`http://127.0.0.1:${server.port}${path}`)).status),
    );
  expect(await statuses()).toEqual([200, 200, 503, 404]);
  isReady = true;
  expect(await statuses()).toEqual([200, 200, 200, 404]);

  const compressed = await new Promise<Buffer>((resolve) => {
    http.get({ host: '127.0.0.1', port: server.port, path: '/metrics', headers: { 'accept-encoding': 'gzip' } }, (response) => {
      const parts: Buffer[] = [];
      response.on('data', (part: Buffer) => parts.push(part)).on('end', () => resolve(Buffer.concat(parts)));
    });
  });
  expect(gunzipSync(compressed).toString()).toBe(text);
  text = '';
  expect(await scrape(server)).toBe('the label a occurs twice\n');
});

test('a loopback listener refuses a browser with a foreign host name', async () => {
  const server = await startMetricsServer({ host: '127.0.0.1', port: 0, metrics: () => Promise.resolve('a 1\n') });
  servers.push(server);
  const statusOf = (host: string, agent: string): Promise<number | undefined> =>
    new Promise((resolve) => {
      const headers = { host, 'user-agent': agent };
      http.get({ host: '127.0.0.1', port: server.port, path: '/metrics', headers }, (response) => resolve(response.resume().statusCode));
    });
  expect(await statusOf('page.example', 'Mozilla/5.0')).toBe(403);
  expect(await statusOf('localhost', 'Mozilla/5.0')).toBe(200);
  expect(await statusOf('host.docker.internal', 'Prometheus/3.0')).toBe(200);
});
