/** For the other packages of Millrace only. It can change in any release. */
export { listen, metricsReader } from './java-agent.js';
export { mergeMetrics } from './merge-metrics.js';
