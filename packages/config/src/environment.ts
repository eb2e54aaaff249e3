/** Settings from environment variables, named as in the container images of Apache, Confluent and Bitnami. */
import { parseValue } from './parse-value.js';
import type { Given } from './settings.js';
import { brokerTable } from './tables/broker.js';
import { withoutListenerPrefix } from './tables/effects.js';

type Environment = Readonly<Record<string, string | undefined>>;

const BITNAMI_PREFIX = 'KAFKA_CFG_';

/** KAFKA_ names of the container image that are not settings. */
const notSettings: ReadonlySet<string> = new Set([
  'KAFKA_VERSION',
  'KAFKA_HEAP_OPTS',
  'KAFKA_LOG4J_OPTS',
  'KAFKA_OPTS',
  'KAFKA_JMX_OPTS',
  'KAFKA_JVM_PERFORMANCE_OPTS',
  'KAFKA_GC_LOG_OPTS',
  'KAFKA_LOG4J_ROOT_LOGLEVEL',
  'KAFKA_LOG4J_LOGGERS',
  'KAFKA_TOOLS_LOG4J_LOGLEVEL',
  'KAFKA_JMX_HOSTNAME',
  'KAFKA_JMX_PORT',
  'KAFKA_HOME',
  'KAFKA_ENABLE_KRAFT',
  'KAFKA_KRAFT_VERSION',
  'KAFKA_CLIENT_LISTENER_NAME',
  'KAFKA_CLIENT_SASL_MECHANISM',
]);

/** Variables that the start scripts of the images turn into settings or use for formatting. `millrace-broker` does the same. */
const ofStartScripts: readonly RegExp[] = [
  /^KAFKA_SSL_(?:(?:KEY|TRUST)STORE_FILENAME|(?:KEY|KEYSTORE|TRUSTSTORE)_CREDENTIALS)$/,
  /^KAFKA_(?:(?:KRAFT_)?CLUSTER_ID|INITIAL_CONTROLLERS|CERTIFICATE_PASSWORD|CLIENT_(?:USER|PASSWORD)S?)(?:_FILE)?$/,
  /^KAFKA_(?:INTER_BROKER|CONTROLLER)_(?:USER|PASSWORD)(?:_FILE)?$/,
  /^KAFKA_TLS_(?:TYPE|TRUSTSTORE_FILE|(?:.+_)?CLIENT_AUTH)$/,
];

/** No node can run with an empty value of these. */
const neverEmpty: ReadonlySet<string> = new Set([
  'process.roles',
  'listeners',
  'advertised.listeners',
  'listener.security.protocol.map',
  'controller.listener.names',
  'inter.broker.listener.name',
  'log.dir',
  'log.dirs',
  'metadata.log.dir',
]);

/** `KAFKA_NUM_PARTITIONS` means `num.partitions`. Two underscores mean an underscore, three a hyphen. `KAFKA_CFG_…` wins over `KAFKA_…`. */
export function settingsOfEnvironment(environment: Environment): Map<string, Given> {
  const given = new Map<string, Given>();
  for (const [variable, text] of Object.entries(environment)) {
    if (text === undefined || !isSetting(variable, text)) continue;
    const name = settingOfEnvironmentName(variable);
    if (text.trim() === '' && !mayBeEmpty(name)) continue;
    if (given.get(name)?.origin?.startsWith(BITNAMI_PREFIX) !== true) given.set(name, { text, origin: variable });
  }
  return given;
}

/** Whether the environment is written for Bitnami's image. */
export function isOfBitnami(environment: Environment): boolean {
  return Object.keys(environment).some((name) => name.startsWith(BITNAMI_PREFIX));
}

function isSetting(variable: string, text: string): boolean {
  if (!variable.startsWith('KAFKA_') || notSettings.has(variable)) return false;
  return !isOfService(variable, text) && !ofStartScripts.some((pattern) => pattern.test(variable));
}

/** Kubernetes gives every pod such variables for each Service whose name begins with `kafka`. */
function isOfService(variable: string, text: string): boolean {
  if (variable.endsWith('_PORT') && /^(?:tcp|udp|sctp):\/\//.test(text)) return true;
  return /_SERVICE_(?:HOST$|PORT(?:_|$))|_PORT_\d+_(?:TCP|UDP|SCTP)(?:_|$)/.test(variable);
}

/** A compose file passes a variable that is not set as an empty one. That counts only for settings in which it has a meaning. */
function mayBeEmpty(name: string): boolean {
  const setting = brokerTable.get(withoutListenerPrefix(name));
  return setting !== undefined && !neverEmpty.has(name) && parseValue(setting, '').ok;
}

export function settingOfEnvironmentName(name: string): string {
  const dotted = name.replace(/KAFKA_(?:CFG_)?/, '').toLowerCase();
  const setting = dotted.replaceAll('_', '.').replaceAll('...', '-').replaceAll('..', '_');
  // Bitnami's image knows that these listeners have an underscore.
  return name.startsWith(BITNAMI_PREFIX)
    ? setting.replace(/^(listener\.name\.sasl)\.(ssl|plaintext)\.(?!keystore|truststore|client\.auth)/, '$1_$2.')
    : setting;
}
