/** What a supervised process takes from the broker's script. An import of its own would load a second copy, without the code cache. */
import type { nodeChecks } from '@millrace/broker/internal';
import type { Platform } from '@millrace/platform';

export { format } from '@millrace/broker';
export { logOptions } from '@millrace/broker/internal';
export { nodePlatform } from '@millrace/platform';
export { brokerHeartbeatApi } from '@millrace/protocol/messages/broker-heartbeat';
export { formatNew } from '../format-new.js';
export { configSoFar } from '../given-settings.js';
export { thisMachine } from '../machine.js';
export { exitCodeOf } from '../run-command.js';
export { clusterView } from './cluster-view.js';

export async function loadNodeChecks(): Promise<typeof nodeChecks> {
  return (await import('@millrace/broker/internal')).nodeChecks;
}

export async function loadMetricsReader(platform: Platform, rulesFile: string | null): Promise<() => Promise<string>> {
  return (await import('@millrace/metrics')).metricsReader(platform, rulesFile);
}
