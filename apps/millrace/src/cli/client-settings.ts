/** Translates Kafka's client properties into the options of our clients. */
import { adminTable, givenRecord, problemText, readSettings, type Settings, type SettingsTable } from '@millrace/config';
import type { ClientSettings } from '@millrace/config';
import type { OptionRow } from '@millrace/config/options';
import { type ClientOptions, clientOptionTable } from '@millrace/network-client';
import { readStores, scalarOptions, securityOptions } from '@millrace/network-client/properties';
import { nodeClock, nodeFiles, type Tls } from '@millrace/platform';
import { mskLogin } from './msk-login.js';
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

/** These apply only together with others, so the code for each kind of client passes them on. */
const dependent = [
  'enable.idempotence',
  'transaction.timeout.ms',
  'partitioner.ignore.keys',
  'session.timeout.ms',
  'heartbeat.interval.ms',
];

/** The options that all clients share, and the numbers and switches in the table of one client. */
export function clientOptions(settings: ClientSettings, table: Readonly<Record<string, OptionRow>> = clientOptionTable): ClientOptions {
  return {
    ...scalarOptions(table, (name, row) => {
      if (!['number', 'boolean'].includes(typeof row.default) || dependent.includes(name)) return null;
      return name === 'enable.metrics.push' && !settings.isGiven(name) ? null : settings.text(name);
    }),
    ...securityOptions(settings, '', mskLogin(settings, process.env)),
    bootstrapServers: settings.list('bootstrap.servers'),
    ...(settings.string('client.id') !== '' && { clientId: settings.string('client.id') }),
    ...(settings.isGiven('socket.connection.setup.timeout.max.ms') && {
      connectTimeoutMaxMs: timerMs(settings.long('socket.connection.setup.timeout.max.ms')),
    }),
    connectionsMaxIdleMs: settings.long('connections.max.idle.ms') <= 0 ? -1 : timerMs(settings.long('connections.max.idle.ms')),
  };
}

/** The keystore and truststore of an admin client with these properties. Undefined without TLS. */
export async function clientStores(properties: Readonly<Record<string, string>>): Promise<Tls | undefined> {
  const { ssl } = clientOptions(clientSettings(adminTable, properties));
  return ssl === undefined ? undefined : readStores({ files: nodeFiles(), clock: nodeClock() }, ssl);
}

/** Files for Java often have the largest long for "never", which no timer can hold. */
export function timerMs(ms: number): number {
  return Math.min(ms, 2 ** 31 - 1);
}
