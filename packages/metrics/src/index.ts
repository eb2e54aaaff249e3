/** Kafka's metrics for Prometheus. */
export { type AgentArgument, type MetricsOptions, MetricsStartError, parseJavaAgent, serveMetrics, startJavaAgent } from './java-agent.js';
export type { MBean, MBeanAttribute } from './mbean.js';
export { type MetricsServer, type MetricsServerOptions, startMetricsServer } from './metrics-server.js';
export { type ExporterConfig, ExporterConfigError, readExporterConfig } from './jmx-exporter/exporter-config.js';
export { JmxExporter } from './jmx-exporter/jmx-exporter.js';
export { familyText, type MetricFamily } from './prometheus-text.js';
export { listen, metricsReader } from './java-agent.js';
export { mergeMetrics } from './merge-metrics.js';
