/** What Bitnami's image makes of its own variables: defaults, TLS stores and users. */
import { type BrokerConfig, isSasl, parseList, tlsListeners } from '@millrace/config';
import { jaasText } from '@millrace/config';
import { configSoFar, type GivenSettings, jaasSetting, saslListeners, supply } from './given-settings.js';
import { type Machine, secretText, variableOf } from './machine.js';

export type User = readonly [name: string, password: string];

const MODULES = 'org.apache.kafka.common.security.';
const certificateDirectories = ['/bitnami/kafka/config/certs', '/opt/bitnami/kafka/config/certs'];
const defaults = {
  'offsets.topic.replication.factor': '1',
  'transaction.state.log.replication.factor': '1',
  'transaction.state.log.min.isr': '1',
  'share.coordinator.state.topic.replication.factor': '1',
  'share.coordinator.state.topic.min.isr': '1',
};

export function addBitnamiSettings(given: GivenSettings, machine: Machine): void {
  const command = Object.keys(machine.environment).find((name) => /^(?:KAFKA_\w+|BROKER_ID)_COMMAND$/.test(name));
  if (command !== undefined) throw new Error(`${command}: commands in variables are not run. Set the value itself, as KAFKA_CFG_…`);
  for (const [name, text] of Object.entries(defaults)) supply(given, name, text, null);
  if (!given.get('controller.quorum.voters')?.text) supply(given, 'controller.quorum.bootstrap.servers', 'localhost:9093', null);
  const config = configSoFar(given);
  if (tlsListeners(config).length > 0) addStores(given, config, machine);
  if (saslListeners(config).length > 0) addLogins(given, config, machine);
}

function addStores(given: GivenSettings, config: BrokerConfig, machine: Machine): void {
  const { environment } = machine;
  supply(given, 'ssl.client.auth', environment['KAFKA_TLS_CLIENT_AUTH'] || 'required', 'KAFKA_TLS_CLIENT_AUTH');
  for (const listener of tlsListeners(config)) {
    const variable = `KAFKA_TLS_${listener}_CLIENT_AUTH`;
    if (environment[variable]) supply(given, `listener.name.${listener.toLowerCase()}.ssl.client.auth`, environment[variable], variable);
  }
  const type = environment['KAFKA_TLS_TYPE'] || 'JKS';
  if (type !== 'JKS' && type !== 'PEM') throw new Error(`KAFKA_TLS_TYPE=${type}: expected JKS or PEM`);
  const directories = environment['MILLRACE_SECRETS'] ? [environment['MILLRACE_SECRETS']] : certificateDirectories;
  const find = (name: string): string | undefined => directories.map((path) => `${path}/${name}`).find((path) => machine.exists(path));
  const set = (name: string, text: string | undefined): void => {
    if (text !== undefined) supply(given, name, text, 'KAFKA_TLS_TYPE');
  };
  const password = variableOf(machine, 'KAFKA_CERTIFICATE_PASSWORD');
  set('ssl.key.password', password);
  if (!given.has('ssl.truststore.certificates'))
    set('ssl.truststore.location', environment['KAFKA_TLS_TRUSTSTORE_FILE'] || find(`kafka.truststore.${type.toLowerCase()}`));
  if (type === 'JKS') {
    if (!given.has('ssl.keystore.key')) set('ssl.keystore.location', find('kafka.keystore.jks'));
    set('ssl.keystore.password', password);
    set('ssl.truststore.password', password);
  } else if (!given.has('ssl.keystore.location')) {
    const textOf = (path: string | undefined): string | undefined => path && secretText(machine, 'KAFKA_TLS_TYPE', path);
    set('ssl.keystore.key', textOf(find('kafka.keystore.key')));
    set('ssl.keystore.certificate.chain', textOf(find('kafka.keystore.pem')));
  }
}

function addLogins(given: GivenSettings, config: BrokerConfig, machine: Machine): void {
  supply(given, 'sasl.enabled.mechanisms', 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512', null);
  requireNodePasswords(given, config, machine);
  for (const listener of saslListeners(config)) {
    const isController = config.controllerListenerNames.includes(listener);
    const own = nodeUser(config, listener, machine);
    const users = [...(isController ? [] : clientUsers(machine)), ...(own === null ? [] : [own])];
    if (users.length === 0) continue;
    const mechanisms = given.get(isController ? 'sasl.mechanism.controller.protocol' : 'sasl.enabled.mechanisms')?.text ?? '';
    if (isController && mechanisms !== '')
      supply(given, `listener.name.${listener.toLowerCase()}.sasl.enabled.mechanisms`, mechanisms, null);
    const login: User[] =
      own === null
        ? []
        : [
            ['username', own[0]],
            ['password', own[1]],
          ];
    for (const mechanism of parseList(mechanisms).filter((name) => name !== 'OAUTHBEARER')) {
      const accepted = mechanism === 'PLAIN' ? users.map(([name, password]): User => [`user_${name}`, password]) : [];
      const loginModule = MODULES + (mechanism === 'PLAIN' ? 'plain.PlainLoginModule' : 'scram.ScramLoginModule');
      const text = jaasText({ loginModule, options: new Map([...login, ...accepted]) });
      supply(given, jaasSetting(listener, mechanism), text, 'KAFKA_CLIENT_USERS');
    }
  }
}

/** Without this, the error would name sasl.jaas.config, which a file for Bitnami's image does not have. */
function requireNodePasswords(given: GivenSettings, config: BrokerConfig, machine: Machine): void {
  const lacksPassword = (
    listener: string,
    setting: 'sasl.mechanism.controller.protocol' | 'sasl.mechanism.inter.broker.protocol',
  ): boolean => {
    const mechanism = config.text(setting) ?? '';
    const needsPassword = isSasl(config.listenerProtocols.get(listener)) && /^(?:PLAIN|SCRAM-)/.test(mechanism);
    return needsPassword && !given.has(jaasSetting(listener, mechanism)) && nodeUser(config, listener, machine) === null;
  };
  const missing: string[] = [];
  if (lacksPassword(config.controllerListenerNames[0] ?? '', 'sasl.mechanism.controller.protocol'))
    missing.push('KAFKA_CONTROLLER_PASSWORD');
  if (config.isBroker && lacksPassword(config.interBrokerListenerName, 'sasl.mechanism.inter.broker.protocol'))
    missing.push('KAFKA_INTER_BROKER_PASSWORD');
  if (missing.length > 0)
    throw new Error(`Set ${missing.join(' and ')}: the nodes authenticate to each other with SASL, and there is no default password`);
}

/** The users that a new cluster has for a mechanism of SCRAM. */
export function scramUsers(config: BrokerConfig, mechanism: string, machine: Machine): Map<string, string> {
  if (saslListeners(config).length === 0) return new Map();
  const ofNodes = [
    [config.interBrokerListenerName, 'sasl.mechanism.inter.broker.protocol'],
    [config.controllerListenerNames[0] ?? '', 'sasl.mechanism.controller.protocol'],
  ] as const;
  const nodes = ofNodes.map(([listener, setting]) => (config.text(setting) === mechanism ? nodeUser(config, listener, machine) : null));
  const clients = config.list('sasl.enabled.mechanisms').includes(mechanism) ? clientUsers(machine) : [];
  return new Map([...clients, ...nodes.filter((user) => user !== null)]);
}

/** The user with which nodes log in to this listener of each other. There is no default password, because everybody would know it. */
function nodeUser(config: BrokerConfig, listener: string, machine: Machine): User | null {
  const isController = config.controllerListenerNames.includes(listener);
  if (!isSasl(config.listenerProtocols.get(listener)) || (!isController && listener !== config.interBrokerListenerName)) return null;
  const [prefix, standard] = isController ? ['KAFKA_CONTROLLER', 'controller_user'] : ['KAFKA_INTER_BROKER', 'user'];
  const password = variableOf(machine, `${prefix}_PASSWORD`);
  return password === undefined ? null : [variableOf(machine, `${prefix}_USER`) ?? standard, password];
}

function clientUsers(machine: Machine): User[] {
  const listOf = (name: string): string[] =>
    (variableOf(machine, `${name}S`) ?? variableOf(machine, name) ?? '').split(/[,;\s]+/).filter(Boolean);
  const [names, passwords] = [listOf('KAFKA_CLIENT_USER'), listOf('KAFKA_CLIENT_PASSWORD')];
  if (names.length !== passwords.length)
    throw new Error(`KAFKA_CLIENT_USERS has ${names.length} names, but KAFKA_CLIENT_PASSWORDS has ${passwords.length} passwords`);
  return names.map((name, index) => [name, passwords[index]!]);
}
