/** Settings of topics, groups and client metrics. Topics and groups inherit missing values from the broker. */
import type { BrokerConfig } from './broker-config.js';
import { brokerSynonyms, description, type ConfigDescription, type ConfigSource, type ConfigSynonym } from './describe.js';
import { parseValue } from './parse-value.js';
import type { ConfigProblem } from './problem.js';
import { givenRecord, readSettings, type Given, type Settings } from './settings.js';
import { settingsTable, type Setting, type SettingsTable } from './setting.js';
import { brokerTable } from './tables/broker.js';
import { clientMetricsSettings } from './tables/run-time.js';
import { groupSettings } from './tables/group.js';
import { topicSettings } from './tables/topic.js';
import { tieringProblem } from './tiering.js';
import type { GroupSettings, TopicSettings } from './typed-settings.js';

export const topicTable: SettingsTable = settingsTable(topicSettings);
export const groupTable: SettingsTable = settingsTable(groupSettings);
export const clientMetricsTable: SettingsTable = settingsTable(clientMetricsSettings);

const RECORD_LOCKS = 'share.partition.max.record.locks';

/** The effective settings of a topic. Ignores bad values, which `checkTopicOverrides` reports. */
export function topicConfig(overrides: Readonly<Record<string, string>>, broker: BrokerConfig): TopicSettings {
  return effective(topicTable, overrides, broker);
}

export function groupConfig(overrides: Readonly<Record<string, string>>, broker: BrokerConfig): GroupSettings {
  return effective(groupTable, overrides, broker);
}

/** Checks new settings of a topic, with Kafka's messages for CreateTopics and AlterConfigs. `before` has the settings that they replace. */
export function checkTopicOverrides(
  overrides: Readonly<Record<string, string>>,
  broker: BrokerConfig,
  before: Readonly<Record<string, string>> = {},
): ConfigProblem[] {
  const problems = checkOverrides(topicTable, 'Unknown topic config name', overrides);
  if (problems.length > 0) return problems;
  const settings = topicConfig(overrides, broker);
  const tiering = tieringProblem(settings, broker, before);
  if (tiering !== null) return [tiering];
  if (settings.long('min.compaction.lag.ms') <= settings.long('max.compaction.lag.ms')) return [];
  return [
    {
      name: 'min.compaction.lag.ms',
      value: null,
      reason: `conflict topic config setting min.compaction.lag.ms (${settings.text('min.compaction.lag.ms')}) > max.compaction.lag.ms (${settings.text('max.compaction.lag.ms')})`,
      allowed: null,
      origin: null,
    },
  ];
}

/** The broker limits the settings of groups: `consumer.session.timeout.ms` by `group.consumer.min.session.timeout.ms` and the `max` setting. */
export function checkGroupOverrides(overrides: Readonly<Record<string, string>>, broker: BrokerConfig): ConfigProblem[] {
  const problems = checkOverrides(groupTable, 'Unknown group config name', overrides);
  if (problems.length > 0) return problems;
  const deadLetterTopic = 'errors.deadletterqueue.topic.name';
  if (overrides[deadLetterTopic]?.startsWith('__') === true)
    return [plainProblem(deadLetterTopic, `${deadLetterTopic}: DLQ topic name must not start with '__'`)];
  const assignor = overrides['streams.assignor.name'];
  const assignors = broker.list('group.streams.assignors');
  if (assignor !== undefined && !assignors.includes(assignor)) {
    const reason = `streams.assignor.name '${assignor}' is not a registered task assignor. Registered assignors are: [${assignors.join(', ')}].`;
    return [plainProblem('streams.assignor.name', reason)];
  }
  return Object.entries(overrides).flatMap(([name, text]) => {
    const [kind = '', ...rest] = name.split('.');
    const bound = (end: 'min' | 'max'): number | null => {
      // The limit of streams.num.standby.replicas is group.streams.max.standby.replicas.
      const limit = `group.${kind}.${end}.${rest.join('.').replace(/^num\./, '')}`;
      return brokerTable.has(limit) ? broker.int(limit) : null;
    };
    const [min, max] = [bound('min'), bound('max')];
    const isAllowed = (min === null || Number(text) >= min) && (max === null || Number(text) <= max);
    if (isAllowed) return [];
    if (min === null) return [plainProblem(name, `${name} must be less than or equal to ${max}`)];
    if (max === null) return [plainProblem(name, `${name} must be greater than or equal to ${min}`)];
    return [plainProblem(name, `${name} must be in the range ${min} to ${max} inclusive.`)];
  });
}

/** Why a broker cannot have this setting; null unless it is a group's. A broker that stored it would never apply it. */
export function groupSettingProblem(name: string): string | null {
  const setting = brokerTable.has(name) ? undefined : groupTable.get(name);
  if (setting === undefined) return null;
  const forAll = setting.serverSynonyms?.[0]?.name;
  const remedy = `Set it for each group: millrace configs --alter --group <group> --add-config ${name}=<value>`;
  return `${name} is a setting of a group, not of a broker. ${remedy}${forAll === undefined ? '' : `. For all groups, set ${forAll}`}`;
}

const matchSelectors = [
  'client_id',
  'client_instance_id',
  'client_software_name',
  'client_software_version',
  'client_source_address',
  'client_source_port',
];
const MIN_PUSH_INTERVAL_MS = 100;
const MAX_PUSH_INTERVAL_MS = 3_600_000;

export function checkClientMetricsOverrides(overrides: Readonly<Record<string, string>>): ConfigProblem[] {
  const problems = checkOverrides(clientMetricsTable, 'Unknown client metrics configuration', overrides);
  if (problems.length > 0) return problems;
  const interval = Number(overrides['interval.ms'] ?? MIN_PUSH_INTERVAL_MS);
  if (interval < MIN_PUSH_INTERVAL_MS || interval > MAX_PUSH_INTERVAL_MS) {
    return [
      plainProblem(
        'interval.ms',
        `Invalid value ${interval} for interval.ms, interval must be between ${MIN_PUSH_INTERVAL_MS} and ${MAX_PUSH_INTERVAL_MS} (1 hour)`,
      ),
    ];
  }
  const pairs = (overrides['match'] ?? '')
    .split(',')
    .map((pair) => pair.trim())
    .filter((pair) => pair !== '');
  const wrong = pairs.find((pair) => !matchSelectors.includes(pair.split('=')[0]!.trim()) || pair.split('=').length !== 2);
  return wrong === undefined ? [] : [plainProblem('match', `Illegal client matching pattern: ${wrong}`)];
}

function checkOverrides(table: SettingsTable, unknownText: string, overrides: Readonly<Record<string, string>>): ConfigProblem[] {
  const { problems, unknown } = readSettings(table, givenRecord(overrides));
  return [...unknown.map((name) => plainProblem(name, `${unknownText}: ${name}`)), ...problems];
}

function plainProblem(name: string, reason: string): ConfigProblem {
  return { name, value: null, reason, allowed: null, origin: null };
}

/** The settings of a topic as DescribeConfigs returns them. */
export function describeTopic(overrides: Readonly<Record<string, string>>, broker: BrokerConfig): ConfigDescription[] {
  const settings = topicConfig(overrides, broker);
  return topicSettings
    .filter((setting) => setting.internal !== true || overrides[setting.name] !== undefined)
    .map((setting) => {
      const fallback = setting.serverSynonyms?.[0]?.name;
      const inherited = fallback === undefined ? [] : brokerSynonyms(broker, fallback);
      return description(
        setting,
        settings.text(setting.name),
        [...ownSynonym(setting, overrides, settings, 'DYNAMIC_TOPIC_CONFIG'), ...inherited],
        false,
      );
    });
}

/** The settings of a group as DescribeConfigs returns them. */
export function describeGroup(overrides: Readonly<Record<string, string>>, broker: BrokerConfig): ConfigDescription[] {
  const settings = groupConfig(overrides, broker);
  return groupSettings
    .filter((setting) => setting.internal !== true)
    .map((setting) => {
      const fallback = setting.serverSynonyms?.[0]?.name;
      const inherited = fallback === undefined ? [] : brokerSynonyms(broker, fallback);
      const own = ownSynonym(setting, overrides, settings, 'GROUP_CONFIG');
      const ofGroup: ConfigSynonym = { name: setting.name, value: settings.text(setting.name), source: 'DEFAULT_CONFIG' };
      const first = own.length > 0 || inherited.length > 0 ? own : [ofGroup];
      return description(setting, settings.text(setting.name), [...first, ...inherited], false);
    });
}

function ownSynonym(
  setting: Setting,
  overrides: Readonly<Record<string, string>>,
  settings: Settings,
  source: ConfigSource,
): ConfigSynonym[] {
  return overrides[setting.name] === undefined ? [] : [{ name: setting.name, value: settings.text(setting.name), source }];
}

/** The settings of a resource without overrides. The controller needs those of a topic for each partition that it changes. */
const inheritedSettings = new WeakMap<BrokerConfig, Map<SettingsTable, Settings>>();

function effective(table: SettingsTable, overrides: Readonly<Record<string, string>>, broker: BrokerConfig): Settings {
  if (Object.keys(overrides).length > 0) return readEffective(table, overrides, broker);
  const byTable = inheritedSettings.get(broker) ?? new Map<SettingsTable, Settings>();
  const settings = byTable.get(table) ?? readEffective(table, overrides, broker);
  byTable.set(table, settings);
  inheritedSettings.set(broker, byTable);
  return settings;
}

function readEffective(table: SettingsTable, overrides: Readonly<Record<string, string>>, broker: BrokerConfig): Settings {
  const given = new Map<string, Given>();
  for (const setting of table.values()) {
    const own = overrides[setting.name];
    const text = own !== undefined && parseValue(setting, own).ok ? own : inheritedText(setting, broker);
    if (text !== null) given.set(setting.name, { text, origin: null });
  }
  return readSettings(table, given).settings;
}

function inheritedText(setting: Setting, broker: BrokerConfig): string | null {
  // Our default exceeds every maximum that Apache Kafka allows, and must not override one.
  if (setting.name === RECORD_LOCKS && !broker.isGiven(`group.${RECORD_LOCKS}`))
    return String(Math.min(broker.int(`group.${RECORD_LOCKS}`), broker.int('group.share.max.partition.max.record.locks')));
  for (const { name, times } of setting.serverSynonyms ?? []) {
    const text = broker.text(name);
    if (text === null) continue;
    return times === undefined || Number(text) < 0 ? text : String(Number(text) * times);
  }
  return null;
}
