/** What a node has before it touches its data: its settings, its loggers, its authorizer, and the means to stop. */
import type { BrokerConfig } from '@millrace/config';
import type { Logger, Platform } from '@millrace/platform';
import { publishingErrors } from '@millrace/platform/node';
import { nodeAuthorizer } from '../access/node-authorizer.js';
import type { NodeServices } from '../apis/services.js';
import { DynamicConfig } from '../dynamic-config/dynamic-config.js';
import { AUTHORIZER_LOGGER, LogLevels, NODE_LOGGER } from '../dynamic-config/log-levels.js';
import { AuditFile } from '../events/audit-file.js';
import { ChangeLog } from '../events/change-log.js';
import { RepeatedLines } from '../events/repeated-lines.js';
import { NodeHealth } from './node-health.js';
import { StopSequence } from './stop-sequence.js';

export interface NodeBase extends Pick<NodeServices, 'platform' | 'clusterId' | 'dynamicConfig' | 'logLevels' | 'changes' | 'authorizer'> {
  readonly config: BrokerConfig;
  readonly health: NodeHealth;
  readonly stops: StopSequence;
  /** @param name one of `loggerNames` */
  readonly loggerOf: (name: string) => Logger;
}

export function nodeBase(given: Platform, config: BrokerConfig, clusterId: string): NodeBase {
  const logLevels = new LogLevels(given.logger);
  const repeats = new RepeatedLines(given.timers);
  const loggerOf = (name: string): Logger => publishingErrors(repeats.logger(logLevels.logger(name)));
  const logger = loggerOf(NODE_LOGGER);
  const platform = { ...given, logger };
  const health = new NodeHealth(logger, config.metadataLogDir);
  const dynamicConfig = new DynamicConfig(config, logger);
  const authorizer = nodeAuthorizer(config, loggerOf(AUTHORIZER_LOGGER), platform.clock);
  const auditPath = config.stringOrNull('millrace.audit.log.file');
  const audit = auditPath ? new AuditFile(platform, config, auditPath) : null;
  const nowMs = (): number => platform.clock.monotonic();
  const changes = new ChangeLog(logLevels.logger(NODE_LOGGER), audit?.logger ?? null, repeats, nowMs);
  if (authorizer !== null && audit !== null) authorizer.onDenied = (fields) => changes.refused('access', fields);
  const stops = new StopSequence();
  stops.set('logging', () => {
    repeats.close();
    audit?.close();
  });
  return { platform, config, clusterId, health, dynamicConfig, logLevels, changes, authorizer, stops, loggerOf };
}
