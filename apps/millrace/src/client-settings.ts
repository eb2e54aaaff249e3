/** Translates Kafka's client properties into the options of our clients. */
import { clientLogin, givenRecord, problemText, readSettings, type SaslLogin, type Settings, type SettingsTable } from '@millrace/config';
import { sslOptionsOf, type ClientOptions, type ControllerOptions, type SecurityProtocol } from '@millrace/network-client';
import { ToolError } from './tool.js';

/**
 * Checks properties against the table of a client. Serializer classes, which only a Java client needs, may be missing.
 * Refuses TLS providers, so that a tool never connects without the protection that its settings require.
 */
export function clientSettings(table: SettingsTable, properties: Readonly<Record<string, string>>): Settings {
  const { settings, problems } = readSettings(table, givenRecord(properties));
  const wrong = problems.filter((problem) => !/\.(de)?serializer$/.test(problem.name));
  if (wrong.length > 0) throw new ToolError(wrong.map(problemText).join('; '));
  for (const name of ['ssl.provider', 'ssl.engine.factory.class'])
    if (settings.text(name)) throw new ToolError(`${name} is not supported. Remove it to use the TLS of Node.js.`);
  return settings;
}

/** The options that all clients share. */
export function clientOptions(settings: Settings): ClientOptions {
  return { bootstrapServers: settings.list('bootstrap.servers'), ...otherOptions(settings) };
}

/** An admin client may connect to controllers instead. */
export function adminOptions(settings: Settings): ClientOptions & ControllerOptions {
  const controllers = settings.list('bootstrap.controllers');
  return controllers.length === 0 ? clientOptions(settings) : { bootstrapControllers: controllers, ...otherOptions(settings) };
}

function otherOptions(settings: Settings): ClientOptions {
  const sasl = loginOf(settings);
  // The table allows nothing else, but small letters.
  const securityProtocol = settings.string('security.protocol').toUpperCase() as SecurityProtocol;
  return {
    ...(sasl !== null && { sasl }),
    ...(settings.string('client.id') !== '' && { clientId: settings.string('client.id') }),
    securityProtocol,
    ...(securityProtocol.endsWith('SSL') && {
      ssl: sslOptionsOf((name) => (settings.isGiven(name) ? settings.text(name) : null)),
    }),
    requestTimeoutMs: settings.int('request.timeout.ms'),
    connectTimeoutMs: settings.long('socket.connection.setup.timeout.ms'),
    ...(settings.isGiven('socket.connection.setup.timeout.max.ms') && {
      connectTimeoutMaxMs: timerMs(settings, 'socket.connection.setup.timeout.max.ms'),
    }),
    connectionsMaxIdleMs: settings.long('connections.max.idle.ms') <= 0 ? -1 : timerMs(settings, 'connections.max.idle.ms'),
    ...(settings.isGiven('enable.metrics.push') && { enableMetricsPush: settings.boolean('enable.metrics.push') }),
    retryBackoffMs: settings.long('retry.backoff.ms'),
    retryBackoffMaxMs: settings.long('retry.backoff.max.ms'),
    reconnectBackoffMs: settings.long('reconnect.backoff.ms'),
    reconnectBackoffMaxMs: settings.long('reconnect.backoff.max.ms'),
    metadataMaxAgeMs: settings.long('metadata.max.age.ms'),
  };
}

/** Files for Java often have the largest long for "never", which no timer can hold. */
export function timerMs(settings: Settings, name: string): number {
  return Math.min(settings.long(name), 2 ** 31 - 1);
}

function loginOf(settings: Settings): SaslLogin | null {
  try {
    return clientLogin(settings);
  } catch (error) {
    throw new ToolError((error as Error).message);
  }
}
