interface Address {
  host: string;
  port: number;
}
interface BrokerConfig extends Settings, NodeListeners {
  readonly layers: BrokerLayers;
  readonly nodeId: number;
  readonly isBroker: boolean;
  readonly isController: boolean;
  readonly voters: readonly Voter[];
  readonly bootstrapServers: readonly Address[];
  readonly logDirs: readonly string[];
  readonly metadataLogDir: string;
  readonly originals: ReadonlyMap<string, string>;
  withDynamic(dynamicBroker: ReadonlyMap<string, string>, dynamicDefault: ReadonlyMap<string, string>): ReadBrokerConfig;
}
interface BrokerConfigSources {
  defaults?: Readonly<Record<string, string>>;
  text?: string;
  file?: string;
  properties?: Readonly<Record<string, string>>;
  environment?: Readonly<Record<string, string | undefined>>;
  overrides?: readonly string[];
  providers?: ProviderSources;
  complete?: (given: Map<string, Given>) => void;
}
interface BrokerLayers {
  dynamicBroker: ReadonlyMap<string, string>;
  dynamicDefault: ReadonlyMap<string, string>;
  static: ReadonlyMap<string, Given>;
}
interface ConfigDescription extends ConfigSynonym {
  readOnly: boolean;
  isSensitive: boolean;
  synonyms: readonly ConfigSynonym[];
  typeCode: number;
  doc: string | null;
}
interface ConfigProblem {
  name: string;
  value: string | null;
  reason: string;
  allowed: string | null;
  resource?: string;
  origin: string | null;
}
type ConfigSource = 'DYNAMIC_TOPIC_CONFIG' | 'DYNAMIC_BROKER_CONFIG' | 'DYNAMIC_DEFAULT_BROKER_CONFIG' | 'STATIC_BROKER_CONFIG' | 'DEFAULT_CONFIG' | 'DYNAMIC_BROKER_LOGGER_CONFIG' | 'CLIENT_METRICS_CONFIG' | 'GROUP_CONFIG';
interface ConfigSynonym {
  name: string;
  value: string | null;
  source: ConfigSource;
}
type Effect = 'yes' | 'ignored' | 'not-needed' | 'protects' | 'none-yet';
interface Endpoint {
  listenerName: string;
  host: string;
  port: number;
  securityProtocol: string;
}
type Environment = Readonly<Record<string, string | undefined>>;
interface Given {
  text: string;
  origin: string | null;
}
type Importance = 'HIGH' | 'MEDIUM' | 'LOW';
interface JaasConfig {
  readonly loginModule: string;
  readonly options: ReadonlyMap<string, string>;
}
declare class JaasError extends Error {
  constructor(message: string);
}
declare class ListenerError extends Error {
  constructor(message: string);
}
interface ListenerSasl {
  readonly mechanisms: readonly SaslMechanismName[];
  readonly passwords: ReadonlyMap<string, string>;
  readonly tokens: TokenRules | null;
  readonly maxSessionMs: ReadonlyMap<SaslMechanismName, number>;
}
interface LoadedBrokerConfig {
  config: BrokerConfig;
  warnings: string[];
  errors: ConfigProblem[];
}
interface NodeListeners {
  readonly listenerProtocols: ReadonlyMap<string, string>;
  readonly listeners: readonly Endpoint[];
  readonly brokerListeners: readonly Endpoint[];
  readonly controllerListeners: readonly Endpoint[];
  readonly controllerListenerNames: readonly string[];
  readonly advertisedListeners: readonly Endpoint[];
  readonly advertisedControllerListeners: readonly Endpoint[];
  readonly interBrokerListenerName: string;
}
interface OAuthAssertion {
  readonly file?: string | undefined;
  readonly algorithm: 'RS256' | 'ES256';
  readonly privateKeyFile?: string | undefined;
  readonly privateKeyPassphrase?: string | undefined;
  readonly templateFile?: string | undefined;
  readonly claims: Readonly<Record<string, string>>;
  readonly expSeconds: number;
  readonly nbfSeconds: number;
  readonly jtiInclude: boolean;
}
interface OAuthLogin {
  readonly mechanism: 'OAUTHBEARER';
  readonly tokenEndpointUrl: string;
  readonly grantType: 'client_credentials' | 'jwt-bearer';
  readonly clientId?: string | undefined;
  readonly clientSecret?: string | undefined;
  readonly scope?: string | undefined;
  readonly headerUrlencode: boolean;
  readonly assertion?: OAuthAssertion | undefined;
  readonly extensions: Readonly<Record<string, string>>;
  readonly timeoutMs: number;
  readonly retryBackoffMs: number;
  readonly retryBackoffMaxMs: number;
}
type ParseResult = {
  ok: true;
  parsed: ParsedValue;
} | {
  ok: false;
  reason: string;
  allowed: string | null;
};
interface ParsedValue {
  value: SettingValue;
  text: string | null;
}
interface PasswordLogin {
  readonly mechanism: Exclude<SaslMechanismName, 'OAUTHBEARER'>;
  readonly username: string;
  readonly password: string;
  readonly tokenAuth: boolean;
}
type Properties = Readonly<Record<string, string>>;
declare class PropertiesError extends Error {
  readonly line: number;
  constructor(line: number, message: string);
}
interface Property {
  key: string;
  value: string;
  line: number;
}
interface ProviderSources {
  readonly readText: (path: string, kind?: 'properties' | 'verbatim') => string;
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly providerOf?: (className: string) => ((path: string, key: string) => string | undefined) | undefined;
}
interface ReadBrokerConfig {
  config: BrokerConfig;
  problems: ConfigProblem[];
  unknown: string[];
}
interface ReadSettings {
  settings: Settings;
  problems: ConfigProblem[];
  unknown: string[];
}
type ReplaceVariables = (text: string) => string;
type SaslLogin = PasswordLogin | OAuthLogin | UnsecuredLogin;
type SaslMechanismName = (typeof saslMechanisms)[number];
interface ServerSynonym {
  name: string;
  times?: number;
}
interface Setting {
  name: string;
  type: SettingType;
  default: string | null;
  required?: true;
  check?: string;
  importance: Importance;
  update?: UpdateMode;
  internal?: true;
  synonyms?: readonly string[];
  serverSynonyms?: readonly ServerSynonym[];
  doc: string;
}
type SettingType = 'BOOLEAN' | 'INT' | 'SHORT' | 'LONG' | 'DOUBLE' | 'STRING' | 'LIST' | 'CLASS' | 'PASSWORD';
type SettingValue = boolean | number | string | readonly string[] | null;
type SettingValues = Readonly<Record<string, string | number | boolean>>;
interface Settings {
  readonly table: SettingsTable;
  isGiven(name: string): boolean;
  boolean(name: string): boolean;
  int(name: string): number;
  intOrNull(name: string): number | null;
  long(name: string): number;
  longOrNull(name: string): number | null;
  double(name: string): number;
  string(name: string): string;
  stringOrNull(name: string): string | null;
  list(name: string): readonly string[];
  listOrNull(name: string): readonly string[] | null;
  text(name: string): string | null;
}
type SettingsTable = ReadonlyMap<string, Setting>;
interface SignedTokenRules {
  readonly kind: 'signed';
  readonly jwksUrl: string;
  readonly refreshMs: number;
  readonly retryBackoffMs: number;
  readonly retryBackoffMaxMs: number;
  readonly audience: readonly string[];
  readonly issuer: string | null;
  readonly clockSkewSeconds: number;
  readonly subClaimName: string;
}
type TokenRules = SignedTokenRules | UnsecuredTokenRules;
type Unit = 'ms' | 'bytes';
interface UnsecuredLogin {
  readonly mechanism: 'OAUTHBEARER';
  readonly unsecuredClaims: Readonly<Record<string, string | number | readonly string[]>>;
  readonly lifetimeSeconds: number;
  readonly extensions: Readonly<Record<string, string>>;
}
interface UnsecuredTokenRules {
  readonly kind: 'unsecured';
  readonly principalClaimName: string;
  readonly scopeClaimName: string;
  readonly requiredScope: readonly string[];
  readonly clockSkewMs: number;
}
type UpdateMode = 'read-only' | 'per-broker' | 'cluster-wide';
interface Voter extends Address {
  id: number;
}
declare const adminTable: SettingsTable;
declare function allowedByCheck(check: string, noun?: string): string | null;
declare function allowedValues(setting: Setting): string | null;
declare function brokerConfig(layers: BrokerLayers): ReadBrokerConfig;
declare const brokerQuotas: readonly Setting[];
declare function brokerSettingEffect(name: string): Effect;
declare const brokerSettingGroups: readonly (readonly [
  title: string,
  rows: readonly Setting[]
])[];
declare function brokerSynonyms(config: BrokerConfig, name: string): ConfigSynonym[];
declare const brokerTable: SettingsTable;
declare function checkClientMetricsOverrides(overrides: Readonly<Record<string, string>>): ConfigProblem[];
declare function checkGroupOverrides(overrides: Readonly<Record<string, string>>, broker: BrokerConfig): ConfigProblem[];
declare function checkTopicOverrides(overrides: Readonly<Record<string, string>>, broker: BrokerConfig, before?: Readonly<Record<string, string>>): ConfigProblem[];
declare function checkValue(check: string, value: SettingValue): string | null;
declare function clientLogin(settings: Settings, prefix?: string): SaslLogin | null;
declare const clientMetricsTable: SettingsTable;
declare function configProviders(settings: Properties, sources: ProviderSources, missing: 'keep' | 'throw'): ReplaceVariables;
declare const configSourceCodes: Readonly<Record<ConfigSource, number>>;
declare const configTypeCodes: Readonly<Record<SettingType, number>>;
declare function configurationPage(): string;
declare const consumerTable: SettingsTable;
declare function describeBroker(config: BrokerConfig): ConfigDescription[];
declare function describeClusterDefaults(config: BrokerConfig): ConfigDescription[];
declare function describeGroup(overrides: Readonly<Record<string, string>>, broker: BrokerConfig): ConfigDescription[];
declare function describeTopic(overrides: Readonly<Record<string, string>>, broker: BrokerConfig): ConfigDescription[];
declare function doubleOf(text: string): number | null;
declare function doubleText(value: number): string;
declare function durationMs(text: string): number;
declare function dynamicChangeProblem(layers: BrokerLayers, changed: readonly string[], hasFile: boolean): string | null;
declare function dynamicListenersProblem(layers: BrokerLayers): string | null;
declare function dynamicProtectionProblem(name: string, text: string): string | null;
declare function dynamicSaslProblem(name: string, text: string): string | null;
declare function dynamicValueProblem(name: string, text: string): ConfigProblem | null;
declare function endpointNamed(endpoints: readonly Endpoint[], listenerName: string): Endpoint | null;
declare function floatText(value: number): string;
declare function givenRecord(record: Readonly<Record<string, string>>, origin?: string | null): Map<string, Given>;
declare function groupConfig(overrides: Readonly<Record<string, string>>, broker: BrokerConfig): Settings;
declare const groupTable: SettingsTable;
declare function hasVariable(text: string): boolean;
declare function interNodeLogin(config: BrokerConfig, listenerName: string): SaslLogin | null;
declare const ipQuotas: readonly Setting[];
declare function isDuration(text: string): boolean;
declare function isListenerLimit(name: string): boolean;
declare function isSasl(securityProtocol: string | undefined): boolean;
declare function isSecretSetting(name: string): boolean;
declare function listenerLimit(config: BrokerConfig, listenerName: string, name: 'max.connections' | 'max.connection.creation.rate'): number;
declare function listenerNameOf(entry: string): string;
declare function listenerSasl(config: BrokerConfig, listenerName: string): ListenerSasl | null;
declare const listenerSettings: readonly string[];
declare function loadBrokerConfig(sources: BrokerConfigSources): LoadedBrokerConfig;
declare function localRetention(topic: Settings, unit: Unit): number;
declare function parseAddress(text: string): Address;
declare function parseConnectionOverrides(text: string): Map<string, number>;
declare function parseJaasConfig(text: string): JaasConfig;
declare function parseList(text: string): string[];
declare function parseListeners(entries: readonly string[], protocols: ReadonlyMap<string, string>, { distinctPorts }: {
  distinctPorts: boolean;
}): Endpoint[];
declare function parseProperties(text: string): Property[];
declare function parseProtocolMap(text: string): Map<string, string>;
declare function parseValue(setting: Setting, text: string | null): ParseResult;
declare function parseVoter(text: string): Voter;
declare function problemMessage(problem: ConfigProblem): string;
declare function problemText({ name, value, reason, allowed, resource, origin }: ConfigProblem): string;
declare const producerTable: SettingsTable;
declare function propertiesRecord(text: string): Record<string, string>;
declare function readSettings(table: SettingsTable, given: ReadonlyMap<string, Given>): ReadSettings;
declare function replaceVariables(given: Map<string, Given>, sources: ProviderSources | undefined): ConfigProblem[];
declare const saslMechanisms: readonly [
  'PLAIN',
  'SCRAM-SHA-256',
  'SCRAM-SHA-512',
  'OAUTHBEARER'
];
declare const schemaRegistrySettingGroups: readonly (readonly [
  title: string,
  settings: readonly Setting[]
])[];
declare const schemaRegistryTable: SettingsTable;
declare const securityProtocols: readonly string[];
declare function settingOfEnvironmentName(name: string): string;
declare function settingTexts(values: SettingValues): Record<string, string>;
declare function settingsMarkdown(settings: readonly Setting[], effectOf?: (name: string) => string): string;
declare function settingsOfEnvironment(environment: Environment): Map<string, Given>;
declare function settingsTable(...groups: readonly (readonly Setting[])[]): SettingsTable;
declare function tlsListeners({ listeners, controllerListenerNames, interBrokerListenerName, listenerProtocols }: NodeListeners): string[];
declare function topicConfig(overrides: Readonly<Record<string, string>>, broker: BrokerConfig): Settings;
declare function topicSettingEffect(name: string): Effect;
declare const topicTable: SettingsTable;
declare const userAndClientQuotas: readonly Setting[];
declare function withDynamicSettings(fixed: BrokerConfig, dynamicBroker: ReadonlyMap<string, string>, dynamicDefault: ReadonlyMap<string, string>): {
  config: BrokerConfig;
  problems: ConfigProblem[];
};
export type { Address };
export type { BrokerConfig };
export type { BrokerConfigSources };
export type { BrokerLayers };
export type { ConfigDescription };
export type { ConfigProblem };
export type { ConfigSource };
export type { ConfigSynonym };
export type { Effect };
export type { Endpoint };
export type { Given };
export type { Importance };
export type { JaasConfig };
export { JaasError };
export { ListenerError };
export type { ListenerSasl };
export type { LoadedBrokerConfig };
export type { NodeListeners };
export type { OAuthAssertion };
export type { OAuthLogin };
export type { ParseResult };
export type { ParsedValue };
export { PropertiesError };
export type { Property };
export type { ReadBrokerConfig };
export type { ReadSettings };
export type { SaslLogin };
export type { SaslMechanismName };
export type { ServerSynonym };
export type { Setting };
export type { SettingType };
export type { SettingValue };
export type { SettingValues };
export type { Settings };
export type { SettingsTable };
export type { SignedTokenRules };
export type { TokenRules };
export type { UnsecuredLogin };
export type { UnsecuredTokenRules };
export type { UpdateMode };
export type { Voter };
export { adminTable };
export { allowedByCheck };
export { allowedValues };
export { brokerConfig };
export { brokerQuotas };
export { brokerSettingEffect };
export { brokerSettingGroups };
export { brokerSynonyms };
export { brokerTable };
export { checkClientMetricsOverrides };
export { checkGroupOverrides };
export { checkTopicOverrides };
export { checkValue };
export { clientLogin };
export { clientMetricsTable };
export { configSourceCodes };
export { configTypeCodes };
export { configurationPage };
export { consumerTable };
export { describeBroker };
export { describeClusterDefaults };
export { describeGroup };
export { describeTopic };
export { doubleOf };
export { doubleText };
export { durationMs };
export { dynamicChangeProblem };
export { dynamicListenersProblem };
export { dynamicProtectionProblem };
export { dynamicSaslProblem };
export { dynamicValueProblem };
export { endpointNamed };
export { givenRecord };
export { groupConfig };
export { groupTable };
export { interNodeLogin };
export { ipQuotas };
export { isDuration };
export { isListenerLimit };
export { isSasl };
export { listenerLimit };
export { listenerNameOf };
export { listenerSasl };
export { listenerSettings };
export { loadBrokerConfig };
export { localRetention };
export { parseAddress };
export { parseConnectionOverrides };
export { parseJaasConfig };
export { parseList };
export { parseListeners };
export { parseProperties };
export { parseProtocolMap };
export { parseValue };
export { parseVoter };
export { problemMessage };
export { problemText };
export { producerTable };
export { propertiesRecord };
export { readSettings };
export { replaceVariables };
export { saslMechanisms };
export { schemaRegistrySettingGroups };
export { schemaRegistryTable };
export { securityProtocols };
export { settingOfEnvironmentName };
export { settingTexts };
export { settingsMarkdown };
export { settingsOfEnvironment };
export { settingsTable };
export { tlsListeners };
export { topicConfig };
export { topicSettingEffect };
export { topicTable };
export { userAndClientQuotas };
export { withDynamicSettings };
export type { ProviderSources as './config-providers ProviderSources' };
export type { ReplaceVariables as './config-providers ReplaceVariables' };
export { configProviders as './config-providers configProviders' };
export { hasVariable as './config-providers hasVariable' };
export { doubleOf as './double-text doubleOf' };
export { doubleText as './double-text doubleText' };
export { floatText as './double-text floatText' };
export { PropertiesError as './properties PropertiesError' };
export type { Property as './properties Property' };
export { parseProperties as './properties parseProperties' };
export { propertiesRecord as './properties propertiesRecord' };
export { isSecretSetting as './secrets isSecretSetting' };
