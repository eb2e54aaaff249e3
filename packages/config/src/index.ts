/** Tables of Kafka's settings, with parsing, checks and docs. Pure: files and the environment are passed in as text. */
export { brokerConfig, endpointNamed, type BrokerConfig, type BrokerLayers, type ReadBrokerConfig } from './broker-config.js';
export { dynamicListenersProblem } from './broker-checks.js';
export { allowedByCheck, checkValue, durationMs, isDuration } from './check.js';
export { configurationPage } from './configuration-page.js';
export {
  brokerSynonyms,
  configSourceCodes,
  configTypeCodes,
  describeBroker,
  describeClusterDefaults,
  type ConfigDescription,
  type ConfigSource,
  type ConfigSynonym,
} from './describe.js';
export { dynamicChangeProblem, dynamicValueProblem, listenerSettings, withDynamicSettings } from './dynamic-settings.js';
export { settingOfEnvironmentName, settingsOfEnvironment } from './environment.js';
export {
  ListenerError,
  listenerNameOf,
  parseAddress,
  parseConnectionOverrides,
  parseListeners,
  parseProtocolMap,
  parseVoter,
  securityProtocols,
  type Address,
  type Endpoint,
  type Voter,
} from './listeners.js';
export { JaasError, parseJaasConfig, type JaasConfig } from './jaas.js';
export { loadBrokerConfig, replaceVariables, type BrokerConfigSources, type LoadedBrokerConfig } from './load-broker-config.js';
export { settingsMarkdown } from './markdown.js';
export { listenerLimit, tlsListeners, type NodeListeners } from './node-listeners.js';
export { allowedValues, parseList, parseValue, type ParsedValue, type ParseResult } from './parse-value.js';
export { problemMessage, problemText, type ConfigProblem } from './problem.js';
export { dynamicProtectionProblem } from './protection.js';
export { backslashWarnings, parseProperties, PropertiesError, propertiesRecord, propertiesWarnings, type Property } from './properties.js';
export {
  checkClientMetricsOverrides,
  checkGroupOverrides,
  checkTopicOverrides,
  clientMetricsTable,
  describeGroup,
  describeTopic,
  groupConfig,
  groupSettingProblem,
  groupTable,
  topicConfig,
  topicTable,
} from './resource-config.js';
export type { OAuthAssertion, OAuthLogin, SignedTokenRules, TokenRules, UnsecuredLogin, UnsecuredTokenRules } from './oauth-settings.js';
export {
  clientLogin,
  dynamicSaslProblem,
  interNodeLogin,
  isSasl,
  listenerSasl,
  type ListenerSasl,
  type SaslLogin,
  type SaslMechanismName,
  saslMechanisms,
} from './sasl-settings.js';
export {
  givenRecord,
  readSettings,
  settingTexts,
  type Given,
  type SettingsInput,
  type ReadSettings,
  type Settings,
  type SettingValues,
} from './settings.js';
export {
  settingsTable,
  type Effect,
  type Importance,
  type ServerSynonym,
  type Setting,
  type SettingsTable,
  type SettingType,
  type SettingValue,
  type UpdateMode,
} from './setting.js';
export { localRetention } from './tiering.js';
export { brokerSettingGroups, brokerTable } from './tables/broker.js';
export { adminTable, consumerTable, producerTable } from './tables/clients.js';
export { schemaRegistrySettingGroups, schemaRegistryTable } from './tables/schema-registry.js';
export { brokerSettingEffect, isListenerLimit } from './tables/effects.js';
export { brokerQuotas, ipQuotas, userAndClientQuotas } from './tables/run-time.js';
export { isOfBitnami } from './environment.js';
export { parseInitialVoters, type InitialVoter } from './initial-voters.js';
export { jaasText, parseJaasFile } from './jaas.js';
export { settingNames } from './setting-names-source.js';
export type * from './typed-settings.js';
export { signedTokenRules } from './oauth-settings.js';
export * from './node-logins.js';
