/** Reads the options of clients from Kafka's properties, with the names that are in the tables of the clients. */
import { adminTable, givenRecord, problemText, readSettings } from '@millrace/config';
import type { ClientOptions } from '@millrace/network-client';
import { scalarOptions, securityOptions, type SecurityOptions } from '@millrace/network-client/properties';
import { ConfigError } from '../errors.js';
import { configWithPrefix, listOf, type Config } from '../options/option.js';
import type { TaskServices } from './task.js';
import { clientProblems } from '../options/client-policy.js';

/** The rows of a client's option table. */
type Rows = Readonly<Record<string, { readonly type: string; readonly kafka?: string }>>;

const credentials = /^sasl\.(?:jaas\.config$|oauthbearer\.)/;
const secrets = /^sasl\.oauthbearer\.(?:client\.credentials\.client\.secret|assertion\.(?:file|private\.key\.file))$/;
const security = /^(?:security\.protocol$|ssl\.|sasl\.)/;

/**
 * The options of a connector's own client: those of the worker, then `producer.*` of the worker, then `producer.override.*` of the connector.
 * @throws ConfigError
 */
export function connectorClientOptions<Options extends ClientOptions>(
  kind: 'producer' | 'consumer' | 'admin',
  table: Rows,
  connector: Config,
  { client, config }: Pick<TaskServices, 'client' | 'config'>,
): Partial<Options> & TaskServices['client'] {
  // The config may have been stored by another worker, or before the policy was set.
  const problems = clientProblems(connector, config);
  if (problems.length > 0) throw new ConfigError(problems.map(({ message }) => message).join('\n'));
  // Unlike with Apache's worker, connectors log in as their worker does. Its password must not go to brokers that a connector names.
  const known = [...listOf(config['bootstrap.servers']), ...listOf(config[`${kind}.bootstrap.servers`])];
  const isElsewhere = listOf(connector[`${kind}.override.bootstrap.servers`]).some((server) => !known.includes(server));
  const login = Object.fromEntries(Object.entries(config).filter(([name]) => security.test(name)));
  const inherited = Object.entries({ ...login, ...configWithPrefix(config, `${kind}.`) }).filter(
    ([name]) => !(isElsewhere && credentials.test(name)),
  );
  const own: Config = { ...Object.fromEntries(inherited), ...configWithPrefix(connector, `${kind}.override.`) };
  const usesSasl = /^\s*sasl/i.test(own['security.protocol'] ?? '');
  if (isElsewhere && usesSasl && own['sasl.jaas.config'] === undefined)
    throw new ConfigError(
      `${kind}.override.bootstrap.servers names other brokers, which do not get the credentials of the worker. Set ${kind}.override.sasl.jaas.config`,
    );
  const { securityProtocol: _protocol, ssl: _ssl, sasl: _sasl, ...rest } = client;
  const options = clientOptionsOf<Options>(table, own);
  if (options.sasl !== undefined && 'proxy' in options.sasl) refuseProxyForWorkersSecret(kind, connector, own);
  return { ...rest, ...options } as Partial<Options> & TaskServices['client'];
}

/** The author of a connector could read the worker's secret in a proxy of their own. @throws ConfigError */
function refuseProxyForWorkersSecret(kind: string, connector: Config, own: Config): void {
  const overrides = configWithPrefix(connector, `${kind}.override.`);
  const inherited = Object.keys(own).find((name) => secrets.test(name) && overrides[name] === undefined);
  if (inherited === undefined || overrides['sasl.jaas.config'] === undefined) return;
  throw new ConfigError(
    `${kind}.override.sasl.jaas.config names a proxy, which does not get the credentials of the worker. Set ${kind}.override.${inherited}`,
  );
}

/** Settings that the tables do not have are ignored. @throws ConfigError */
export function clientOptionsOf<Options extends ClientOptions>(table: Rows, properties: Config): Partial<Options> {
  const servers = properties['bootstrap.servers'];
  return {
    ...scalarOptions(table, (name) => properties[name] ?? null),
    ...(servers !== undefined && { bootstrapServers: servers }),
    ...securityOptionsOf(properties),
  } as Partial<Options>;
}

/** TLS and the login. @throws ConfigError that names the wrong setting and never has the password */
export function securityOptionsOf(properties: Config): SecurityOptions {
  const given = Object.fromEntries(Object.entries(properties).filter(([name]) => security.test(name)));
  const { settings, problems } = readSettings(adminTable, givenRecord(given));
  const wrong = problems.filter(({ name }) => security.test(name));
  if (wrong.length > 0) throw new ConfigError(wrong.map(problemText).join('\n'));
  for (const name of ['ssl.provider', 'ssl.engine.factory.class'])
    if (settings.isGiven(name)) throw new ConfigError(`${name} is not supported. Remove it to use the TLS of Node.js.`);
  try {
    return securityOptions(settings);
  } catch (error) {
    throw new ConfigError((error as Error).message, { cause: error });
  }
}
