/** Serves the metrics of the worker and its clients, as a broker does: on `metrics.port`, and by the Java agent in `KAFKA_OPTS`. */
import type { Config } from '@millrace/connect';
import { readOptions } from '@millrace/connect/internal';
import { nodePlatform, shareMetrics } from '@millrace/platform';
import { addressText } from '@millrace/text/address';

const options = {
  'metrics.port': { type: 'INT', default: null, check: '[0,...,65535]', doc: 'The port for Prometheus. 0 picks a free port.' },
  'metrics.host': { type: 'STRING', default: '0.0.0.0', doc: 'The address for this port.' },
} as const;

/** Call it before the worker starts. The servers end with the process. @throws ConfigError, MetricsStartError */
export async function serveWorkerMetrics(config: Config): Promise<void> {
  const { 'metrics.port': port, 'metrics.host': host } = readOptions(options, config);
  if (port === null && process.env['KAFKA_OPTS']?.includes('-javaagent:') !== true) return;
  const { serveMetrics, startJavaAgent } = await import('@millrace/metrics');
  const platform = { ...nodePlatform(), metrics: shareMetrics() };
  await startJavaAgent(process.env, platform);
  if (port === null) return;
  const server = await serveMetrics(platform, { setting: 'metrics.port', host, port });
  console.log(`Metrics are at http://${addressText({ host, port: server.port })}/metrics`);
}
