/** The options for connections to brokers, which all clients of the registry share. */
import type { SchemaRegistrySettings } from '@millrace/config';
import type { ClientOptions } from '@millrace/network-client';

/** The longest delay of a timer. Java's clients also take Long.MAX_VALUE for "never". */
const MAX_MS = 0x7fff_ffff;

export function connectionOptions(settings: SchemaRegistrySettings): Partial<ClientOptions> {
  const ms = (name: string, least: number): number => Math.min(Math.max(settings.long(`kafkastore.${name}`), least), MAX_MS);
  return {
    connectionsMaxIdleMs: settings.long('kafkastore.connections.max.idle.ms') < 0 ? -1 : ms('connections.max.idle.ms', 1),
    requestTimeoutMs: Math.max(settings.int('kafkastore.request.timeout.ms'), 1),
    connectTimeoutMs: ms('socket.connection.setup.timeout.ms', 1),
    connectTimeoutMaxMs: ms('socket.connection.setup.timeout.max.ms', 1),
    retryBackoffMs: ms('retry.backoff.ms', 0),
    retryBackoffMaxMs: ms('retry.backoff.max.ms', 0),
    reconnectBackoffMs: ms('reconnect.backoff.ms', 0),
    reconnectBackoffMaxMs: ms('reconnect.backoff.max.ms', 0),
    metadataMaxAgeMs: ms('metadata.max.age.ms', 1),
    ...(settings.isGiven('kafkastore.enable.metrics.push') && { enableMetricsPush: settings.boolean('kafkastore.enable.metrics.push') }),
  };
}
