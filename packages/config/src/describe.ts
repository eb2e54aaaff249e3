/** Settings as DescribeConfigs returns them: the value, its source, and its synonyms. */
import type { BrokerConfig } from './broker-config.js';
import { parseValue } from './parse-value.js';
import type { Setting, SettingType } from './setting.js';
import { brokerTable } from './tables/broker.js';
import { isListenerLimit, withoutListenerPrefix } from './tables/effects.js';
import { brokerQuotas } from './tables/run-time.js';

export type ConfigSource =
  | 'DYNAMIC_TOPIC_CONFIG'
  | 'DYNAMIC_BROKER_CONFIG'
  | 'DYNAMIC_DEFAULT_BROKER_CONFIG'
  | 'STATIC_BROKER_CONFIG'
  | 'DEFAULT_CONFIG'
  | 'DYNAMIC_BROKER_LOGGER_CONFIG'
  | 'CLIENT_METRICS_CONFIG'
  | 'GROUP_CONFIG';

/** As in DescribeConfigsResponse, `ConfigSource` and `ConfigType`. */
export const configSourceCodes: Readonly<Record<ConfigSource, number>> = {
  DYNAMIC_TOPIC_CONFIG: 1,
  DYNAMIC_BROKER_CONFIG: 2,
  DYNAMIC_DEFAULT_BROKER_CONFIG: 3,
  STATIC_BROKER_CONFIG: 4,
  DEFAULT_CONFIG: 5,
  DYNAMIC_BROKER_LOGGER_CONFIG: 6,
  CLIENT_METRICS_CONFIG: 7,
  GROUP_CONFIG: 8,
};

export const configTypeCodes: Readonly<Record<SettingType, number>> = {
  BOOLEAN: 1,
  STRING: 2,
  INT: 3,
  SHORT: 4,
  LONG: 5,
  DOUBLE: 6,
  LIST: 7,
  CLASS: 8,
  PASSWORD: 9,
};

export interface ConfigSynonym {
  name: string;
  /** Null if it is sensitive. */
  value: string | null;
  source: ConfigSource;
}

export interface ConfigDescription extends ConfigSynonym {
  readOnly: boolean;
  isSensitive: boolean;
  /** In the order of precedence. The first one provides the value, if it was set. */
  synonyms: readonly ConfigSynonym[];
  /** 0 for unknown settings. */
  typeCode: number;
  doc: string | null;
}

/** All settings of a node except internal ones, the throttles and limits of listeners that are set, and unknown settings from its file. */
export function describeBroker(config: BrokerConfig): ConfigDescription[] {
  const unknownNames = [...config.originals.keys()].filter((name) => !brokerTable.has(name) && !isListenerLimit(name));
  const { dynamicBroker, dynamicDefault } = config.layers;
  const throttles = brokerQuotas.filter(({ name }) => dynamicBroker.has(name) || dynamicDefault.has(name));
  const limits = [...new Set([...dynamicBroker.keys(), ...dynamicDefault.keys(), ...config.originals.keys()])].flatMap(
    (name) => listenerLimitSetting(name) ?? [],
  );
  return [
    ...[...brokerTable.values()].filter((setting) => setting.internal !== true).map((setting) => describeBrokerSetting(config, setting)),
    ...[...throttles, ...limits].map((setting) => {
      const synonyms = brokerSynonyms(config, setting.name);
      return description(setting, synonyms[0]!.value, synonyms, false);
    }),
    ...unknownNames.map((name) => describeUnknown(name)),
  ];
}

/** The dynamic settings of all brokers. */
export function describeClusterDefaults(config: BrokerConfig): ConfigDescription[] {
  return [...config.layers.dynamicDefault].map(([name, text]) => {
    const setting = brokerTable.get(name) ?? brokerQuotas.find((quota) => quota.name === name) ?? listenerLimitSetting(name);
    if (setting === undefined) return { ...describeUnknown(name), source: 'DYNAMIC_DEFAULT_BROKER_CONFIG' };
    const value = setting.type === 'PASSWORD' ? null : text;
    return description(setting, value, [{ name, value, source: 'DYNAMIC_DEFAULT_BROKER_CONFIG' }], setting.update === 'read-only');
  });
}

function listenerLimitSetting(name: string): Setting | undefined {
  return isListenerLimit(name) ? { ...brokerTable.get(withoutListenerPrefix(name))!, name } : undefined;
}

function describeBrokerSetting(config: BrokerConfig, setting: Setting): ConfigDescription {
  const text = setting.name === 'broker.id' ? String(config.nodeId) : config.text(setting.name);
  return description(setting, text, brokerSynonyms(config, setting.name), setting.update === 'read-only');
}

export function description(
  setting: Setting,
  text: string | null,
  synonyms: readonly ConfigSynonym[],
  readOnly: boolean,
): ConfigDescription {
  const isSensitive = setting.type === 'PASSWORD';
  return {
    name: setting.name,
    value: isSensitive ? null : text,
    source: synonyms[0]?.source ?? 'DEFAULT_CONFIG',
    readOnly,
    isSensitive,
    synonyms,
    typeCode: configTypeCodes[setting.type],
    doc: setting.doc,
  };
}

/** The value of an unknown setting may be a secret. */
function describeUnknown(name: string): ConfigDescription {
  const source = 'STATIC_BROKER_CONFIG';
  return {
    name,
    value: null,
    source,
    readOnly: true,
    isSensitive: true,
    synonyms: [{ name, value: null, source }],
    typeCode: 0,
    doc: null,
  };
}

/** All values of a broker setting and its synonyms, by layer. Starts with the setting's own name, as Kafka does. */
export function brokerSynonyms(config: BrokerConfig, name: string): ConfigSynonym[] {
  const names = brokerTable.get(name)?.synonyms ?? [name];
  const { dynamicBroker, dynamicDefault } = config.layers;
  const found: ConfigSynonym[] = [];
  const look = (source: ConfigSource, textOf: (name: string) => string | null | undefined): void => {
    for (const synonym of names) {
      const text = textOf(synonym);
      if (text !== null && text !== undefined)
        found.push({ name: synonym, value: brokerTable.get(synonym)?.type === 'PASSWORD' ? null : text, source });
    }
  };
  look('DYNAMIC_BROKER_CONFIG', (synonym) => dynamicBroker.get(synonym));
  look('DYNAMIC_DEFAULT_BROKER_CONFIG', (synonym) => dynamicDefault.get(synonym));
  // broker.id has the value of node.id if only that is set.
  look(
    'STATIC_BROKER_CONFIG',
    (synonym) => config.originals.get(synonym) ?? (synonym === 'broker.id' ? config.originals.get('node.id') : undefined),
  );
  look('DEFAULT_CONFIG', (synonym) => defaultText(synonym));
  const own = found.findIndex((synonym) => synonym.name === name);
  return own === -1 ? [] : found.slice(own);
}

function defaultText(name: string): string | null {
  const setting = brokerTable.get(name);
  const result = setting === undefined ? null : parseValue(setting, setting.default);
  return result?.ok === true ? result.parsed.text : null;
}
