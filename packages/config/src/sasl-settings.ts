/** The SASL settings of listeners and clients, as values. The exchanges themselves are in `@millrace/protocol/internal/sasl`. */
import type { BrokerConfig } from './broker-config.js';
import { type JaasConfig, parseJaasConfig } from './jaas.js';
import { type OAuthLogin, type SettingText, tokenLogin, type TokenRules, tokenRules, type UnsecuredLogin } from './oauth-settings.js';
import type { ConfigProblem } from './problem.js';
import type { Settings } from './settings.js';

export const saslMechanisms = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512', 'OAUTHBEARER'] as const;
export type SaslMechanismName = (typeof saslMechanisms)[number];

/** How clients of a listener log in. */
export interface ListenerSasl {
  readonly mechanisms: readonly SaslMechanismName[];
  /** The passwords of PLAIN by user. */
  readonly passwords: ReadonlyMap<string, string>;
  /** Null without OAUTHBEARER. */
  readonly tokens: TokenRules | null;
  /** After how many milliseconds clients must log in again, by mechanism; 0 for never. */
  readonly maxSessionMs: ReadonlyMap<SaslMechanismName, number>;
}

/** How a client logs in. */
export type SaslLogin = PasswordLogin | OAuthLogin | UnsecuredLogin;

export interface PasswordLogin {
  readonly mechanism: Exclude<SaslMechanismName, 'OAUTHBEARER'>;
  readonly username: string;
  readonly password: string;
  /** Whether name and password are those of a delegation token. */
  readonly tokenAuth: boolean;
}

const JAAS = 'sasl.jaas.config';
const MECHANISMS = 'sasl.enabled.mechanisms';
const MAX_SESSION = 'connections.max.reauth.ms';
const USER_OPTION = 'user_';

export function isSasl(securityProtocol: string | undefined): boolean {
  return securityProtocol?.startsWith('SASL_') === true;
}

/** Null for a listener without SASL. @throws Error for settings in which `saslProblems` finds a problem */
export function listenerSasl(config: BrokerConfig, listenerName: string): ListenerSasl | null {
  if (!isSasl(config.listenerProtocols.get(listenerName))) return null;
  const mechanisms = enabledMechanisms(config, listenerName).map(supported);
  const options = mechanisms.includes('PLAIN') ? [...loginModule(config, listenerName, 'PLAIN').options] : [];
  const users = options.filter(([name]) => name.startsWith(USER_OPTION));
  return {
    mechanisms,
    passwords: new Map(users.map(([name, password]) => [name.slice(USER_OPTION.length), password])),
    tokens: mechanisms.includes('OAUTHBEARER') ? rulesOf(config, listenerName) : null,
    maxSessionMs: new Map(mechanisms.map((mechanism) => [mechanism, maxSessionMs(config, listenerName, mechanism)])),
  };
}

/** How this node logs in to the same listener of other nodes; null without SASL. @throws as `listenerSasl` */
export function interNodeLogin(config: BrokerConfig, listenerName: string): SaslLogin | null {
  if (!isSasl(config.listenerProtocols.get(listenerName))) return null;
  const mechanism = supported(config.string(interNodeSetting(config, listenerName)));
  return loginOf(loginModule(config, listenerName, mechanism), mechanism, textFor(config, listenerName, mechanism));
}

/**
 * The login of a client from `sasl.mechanism` and `sasl.jaas.config`; null if `security.protocol` needs none.
 * @param prefix begins the names of all these settings, such as `kafkastore.`
 * @throws Error that names the setting and never has the password
 */
export function clientLogin(settings: Settings, prefix: string = ''): SaslLogin | null {
  const textOf: SettingText = (name) => settings.text(prefix + name);
  if (!isSasl(textOf('security.protocol')?.toUpperCase())) return null;
  const mechanism = named(`${prefix}sasl.mechanism`, () => {
    // The default is GSSAPI, which would puzzle a user who has written librdkafka's name of the setting.
    if (!settings.isGiven(`${prefix}sasl.mechanism`))
      throw new Error(`missing. Expected ${saslMechanisms.join(', ')}. librdkafka's sasl.mechanisms is not read`);
    return supported(settings.string(`${prefix}sasl.mechanism`));
  });
  return named(prefix + JAAS, () => {
    const text = settings.stringOrNull(prefix + JAAS);
    if (text === null) throw new Error(`${missing(mechanism)}. librdkafka's sasl.username and sasl.password are not read`);
    return loginOf(parseJaasConfig(text), mechanism, textOf);
  });
}

/** Everything that would prevent a login to or from this node. */
export function saslProblems(config: BrokerConfig): ConfigProblem[] {
  const problems: ConfigProblem[] = [];
  const check = (name: string, read: () => unknown): boolean => {
    try {
      read();
      return true;
    } catch (error) {
      const given = config.layers.static.get(name);
      const { message } = error as Error;
      const value = name.endsWith(JAAS) ? '[hidden]' : (given?.text ?? null);
      if (given === undefined) problems.push({ name, value: null, reason: `${name}: ${message}`, allowed: null, origin: null });
      else problems.push({ name, value, reason: message, allowed: null, origin: given.origin });
      return false;
    }
  };
  for (const { listenerName, securityProtocol } of config.listeners) {
    if (!isSasl(securityProtocol)) continue;
    if (!check(mechanismsSetting(config, listenerName), () => enabledMechanisms(config, listenerName).map(supported))) continue;
    for (const mechanism of enabledMechanisms(config, listenerName).map(supported)) {
      check(maxSessionSetting(config, listenerName, mechanism), () => maxSessionMs(config, listenerName, mechanism));
      const jaas = listenerPrefix(listenerName, mechanism) + JAAS;
      if (mechanism === 'PLAIN') check(jaas, () => loginModule(config, listenerName, mechanism));
      if (mechanism === 'OAUTHBEARER') check(jaas, () => rulesOf(config, listenerName));
    }
  }
  for (const listenerName of new Set([config.controllerListenerNames[0], config.isBroker ? config.interBrokerListenerName : undefined])) {
    if (listenerName === undefined || !isSasl(config.listenerProtocols.get(listenerName))) continue;
    const setting = interNodeSetting(config, listenerName);
    const mechanism = config.string(setting);
    const isKnown = check(setting, () => {
      supported(mechanism);
      const isOwn = config.listeners.some((endpoint) => endpoint.listenerName === listenerName);
      if (isOwn && !enabledMechanisms(config, listenerName).includes(mechanism)) throw new Error(`expected one of ${MECHANISMS}`);
    });
    if (isKnown) check(listenerPrefix(listenerName, mechanism) + JAAS, () => interNodeLogin(config, listenerName));
  }
  return problems;
}

/** Why no listener can use this value of a dynamic setting; null if one can, or if it is about something else. It never has a password. */
export function dynamicSaslProblem(name: string, text: string): string | null {
  try {
    if (name.endsWith(JAAS)) parseJaasConfig(text);
    if (name.endsWith(MECHANISMS)) for (const mechanism of text.split(',')) supported(mechanism.trim());
    return null;
  } catch (error) {
    return `${name}: ${(error as Error).message}`;
  }
}

function listenerPrefix(listenerName: string, mechanism?: string): string {
  return `listener.name.${listenerName.toLowerCase()}.${mechanism === undefined ? '' : `${mechanism.toLowerCase()}.`}`;
}

/** The text of a setting that names a listener. As in Kafka, only two of them can be dynamic. */
function ownText({ layers }: BrokerConfig, name: string): string | undefined {
  const isDynamic = name.endsWith(JAAS) || name.endsWith(MECHANISMS);
  return (isDynamic ? (layers.dynamicBroker.get(name) ?? layers.dynamicDefault.get(name)) : undefined) ?? layers.static.get(name)?.text;
}

/** A listener can have settings of its own, and so can each of its mechanisms. */
function textFor(config: BrokerConfig, listenerName: string, mechanism: string): SettingText {
  return (name) =>
    ownText(config, listenerPrefix(listenerName, mechanism) + name) ??
    ownText(config, listenerPrefix(listenerName) + name) ??
    config.text(name);
}

/** The name of the setting that has the mechanisms of this listener. */
function mechanismsSetting(config: BrokerConfig, listenerName: string): string {
  const own = listenerPrefix(listenerName) + MECHANISMS;
  return ownText(config, own) === undefined ? MECHANISMS : own;
}

function enabledMechanisms(config: BrokerConfig, listenerName: string): readonly string[] {
  return (
    ownText(config, listenerPrefix(listenerName) + MECHANISMS)
      ?.split(',')
      .flatMap((name) => name.trim() || []) ?? config.list(MECHANISMS)
  );
}

function interNodeSetting(config: BrokerConfig, listenerName: string): string {
  const isController = config.controllerListenerNames.includes(listenerName);
  return isController ? 'sasl.mechanism.controller.protocol' : 'sasl.mechanism.inter.broker.protocol';
}

function loginModule(config: BrokerConfig, listenerName: string, mechanism: SaslMechanismName): JaasConfig {
  const given = ownText(config, listenerPrefix(listenerName, mechanism) + JAAS);
  if (given !== undefined) return parseJaasConfig(given);
  throw new Error(missing(mechanism, 'user_alice="…"'));
}

function rulesOf(config: BrokerConfig, listenerName: string): TokenRules {
  return tokenRules(textFor(config, listenerName, 'OAUTHBEARER'), loginModule(config, listenerName, 'OAUTHBEARER').options);
}

function missing(mechanism: SaslMechanismName, plainOptions: string = 'username="…" password="…"'): string {
  const example = {
    PLAIN: `plain.PlainLoginModule required ${plainOptions}`,
    OAUTHBEARER: 'oauthbearer.OAuthBearerLoginModule required',
    scram: 'scram.ScramLoginModule required username="…" password="…"',
  }[mechanism === 'PLAIN' || mechanism === 'OAUTHBEARER' ? mechanism : 'scram'];
  return `missing. Expected for example 'org.apache.kafka.common.security.${example};'. millrace-broker also reads it from the JAAS file that KAFKA_OPTS names`;
}

function loginOf({ options }: JaasConfig, mechanism: SaslMechanismName, text: SettingText): SaslLogin {
  if (mechanism === 'OAUTHBEARER') return tokenLogin(text, options);
  const [username, password] = [options.get('username'), options.get('password')];
  if (username === undefined || password === undefined) throw new Error('expected username="…" and password="…"');
  return { mechanism, username, password, tokenAuth: options.get('tokenauth')?.toLowerCase() === 'true' };
}

/** The setting of a mechanism wins over that of its listener. */
function maxSessionSetting(config: BrokerConfig, listenerName: string, mechanism: string): string {
  const own = listenerPrefix(listenerName, mechanism) + MAX_SESSION;
  return ownText(config, own) === undefined ? listenerPrefix(listenerName) + MAX_SESSION : own;
}

function maxSessionMs(config: BrokerConfig, listenerName: string, mechanism: string): number {
  const own = ownText(config, maxSessionSetting(config, listenerName, mechanism))?.trim();
  if (own === undefined) return config.long(MAX_SESSION);
  if (!/^\d{1,15}$/.test(own)) throw new Error('expected a whole number ≥ 0');
  return Number(own);
}

function supported(mechanism: string): SaslMechanismName {
  const known = saslMechanisms.find((name) => name === mechanism);
  if (known !== undefined) return known;
  if (mechanism === '') throw new Error(`the value is empty. Expected ${saslMechanisms.join(', ')}`);
  const lettersOf = (name: string): string => name.toUpperCase().replaceAll(/#.*|[^A-Z\d]/g, '');
  const meant = saslMechanisms.find((name) => lettersOf(name) === lettersOf(mechanism));
  if (meant !== undefined)
    throw new Error(`expected exactly ${meant}, in upper case and without quotes or a comment, but got ${mechanism}`);
  throw new Error(`${mechanism} is not supported yet. Expected ${saslMechanisms.join(', ')}`);
}

function named<T>(name: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw new Error(`${name}: ${(error as Error).message}`, { cause: error });
  }
}
