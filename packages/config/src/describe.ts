/** Settings as DescribeConfigs returns them: the value, its source, and its synonyms. */
import type { BrokerConfig } from './broker-config.js';
import { parseValue } from './parse-value.js';
import type { Setting, SettingType } from './setting.js';
import { brokerTable } from './tables/broker.js';
import { withoutListenerPrefix } from './tables/effects.js';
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

/** All settings of a node except internal ones, and whatever else is set: throttles, settings of listeners and unknown settings. */
export function describeBroker(config: BrokerConfig): ConfigDescription[] {
  const { dynamicBroker, dynamicDefault } = config.layers;
  const given = new Set([...config.originals.keys(), ...dynamicBroker.keys(), ...dynamicDefault.keys()]);
  return [
    ...[...brokerTable.values()].filter((setting) => setting.internal !== true).map((setting) => describeBrokerSetting(config, setting)),
    ...[...given].filter((name) => !brokerTable.has(name)).map((name) => describeGiven(config, name)),
  ];
}

function describeGiven(config: BrokerConfig, name: string): ConfigDescription {
  const synonyms = brokerSynonyms(config, name);
  const source = synonyms[0]?.source ?? 'STATIC_BROKER_CONFIG';
  const setting = settingOf(name);
  // A throttle has no effect in the file.
  const isIgnored = source === 'STATIC_BROKER_CONFIG' && !name.startsWith('listener.name.');
  if (setting === undefined || isIgnored) return describeUnknown(name, source);
  return description(setting, synonyms[0]?.value ?? null, synonyms, setting.update === 'read-only');
}

/** The dynamic settings of all brokers. */
export function describeClusterDefaults(config: BrokerConfig): ConfigDescription[] {
  return [...config.layers.dynamicDefault].map(([name, text]) => {
    const setting = settingOf(name);
    if (setting === undefined) return describeUnknown(name, 'DYNAMIC_DEFAULT_BROKER_CONFIG');
    const value = setting.type === 'PASSWORD' ? null : text;
    return description(setting, value, [{ name, value, source: 'DYNAMIC_DEFAULT_BROKER_CONFIG' }], setting.update === 'read-only');
  });
}

/** A name with the prefix of a listener has the type of the name without it. */
function settingOf(name: string): Setting | undefined {
  const setting = brokerTable.get(withoutListenerPrefix(name));
  return setting === undefined ? brokerQuotas.find((quota) => quota.name === name) : { ...setting, name };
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
function describeUnknown(name: string, source: ConfigSource): ConfigDescription {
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
        found.push({ name: synonym, value: brokerTable.get(withoutListenerPrefix(synonym))?.type === 'PASSWORD' ? null : text, source });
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
