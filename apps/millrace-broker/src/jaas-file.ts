/** Reads the logins of listeners from the JAAS file that `KAFKA_OPTS` names. As in Apache Kafka, `sasl.jaas.config` of a listener wins. */
import { type JaasConfig, saslMechanisms } from '@millrace/config';
import { isOfBitnami, jaasText, parseJaasFile } from '@millrace/config';
import { configSoFar, type GivenSettings, jaasSetting, saslListeners, supply } from './given-settings.js';
import type { Machine } from './machine.js';

const bitnamiFiles = ['/bitnami/kafka/config/kafka_jaas.conf', '/opt/bitnami/kafka/config/kafka_jaas.conf'];

export function addJaasFile(given: GivenSettings, machine: Machine): void {
  const path = pathOf(machine);
  const listeners = path === undefined ? [] : saslListeners(configSoFar(given));
  if (path === undefined || listeners.length === 0) return;
  // Apache's image demands the option, so compose files name a file that does not exist and give the logins as settings.
  const hasSettings = [...given.keys()].some((name) => /^listener\.name\..*\.sasl\.jaas\.config$/.test(name));
  if (hasSettings && !machine.exists(path)) return;
  const sections = sectionsOf(path, machine);
  for (const listener of listeners) {
    const modules = sections.get(`${listener.toLowerCase()}.KafkaServer`) ?? sections.get('KafkaServer') ?? [];
    for (const mechanism of saslMechanisms) {
      const className = { PLAIN: 'Plain', 'SCRAM-SHA-256': 'Scram', 'SCRAM-SHA-512': 'Scram', OAUTHBEARER: 'OAuthBearer' }[mechanism];
      const module = modules.find(({ loginModule }) => loginModule.endsWith(`.${className}LoginModule`));
      if (module !== undefined) supply(given, jaasSetting(listener, mechanism), jaasText(module), path);
    }
  }
}

function pathOf(machine: Machine): string | undefined {
  const { environment } = machine;
  const options = `${environment['JAVA_TOOL_OPTIONS'] ?? ''} ${environment['KAFKA_OPTS'] ?? ''}`;
  const named = [...options.matchAll(/-Djava\.security\.auth\.login\.config==?["']?(?:file:(?:\/\/)?)?([^\s"']+)/g)].at(-1)?.[1];
  return named ?? (isOfBitnami(environment) ? bitnamiFiles.find((path) => machine.exists(path)) : undefined);
}

function sectionsOf(path: string, machine: Machine): Map<string, JaasConfig[]> {
  try {
    return parseJaasFile(machine.readText(path));
  } catch (error) {
    const { message } = error as Error;
    throw new Error(`java.security.auth.login.config: ${message.includes(path) ? '' : `${path}: `}${message}`, { cause: error });
  }
}
