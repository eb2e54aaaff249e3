/** Tells the controller which settings are valid, which are lists, and what their defaults are. */
import {
  type BrokerConfig,
  brokerQuotas,
  brokerTable,
  checkClientMetricsOverrides,
  checkGroupOverrides,
  checkTopicOverrides,
  clientMetricsTable,
  type ConfigProblem,
  dynamicProtectionProblem,
  dynamicSaslProblem,
  givenRecord,
  groupConfig,
  groupTable,
  problemMessage,
  readSettings,
  type SettingsTable,
  topicConfig,
  topicTable,
} from '@millrace/config';
import type { ConfigKnowledge } from '@millrace/controller';
import { ConfigResourceType } from '@millrace/metadata';
import { listenerSettings } from './dynamic-config.js';

/** Some quotas exist only as dynamic settings. */
const dynamicBrokerTable: SettingsTable = new Map([...brokerTable, ...brokerQuotas.map((setting) => [setting.name, setting] as const)]);

export function configKnowledge(broker: () => BrokerConfig): ConfigKnowledge {
  return {
    validate(type, name, settings, before) {
      const problem = problemsOf(type, name, Object.fromEntries(settings), Object.fromEntries(before), broker())[0];
      return problem === undefined ? null : problemMessage(problem);
    },
    isList: (type, key) => tableOf(type)?.get(key)?.type === 'LIST',
    defaultValue(type, key) {
      if (type === ConfigResourceType.BROKER) return broker().text(key);
      if (type === ConfigResourceType.TOPIC) return topicConfig({}, broker()).text(key);
      if (type === ConfigResourceType.GROUP) return groupConfig({}, broker()).text(key);
      return tableOf(type)?.get(key)?.default ?? null;
    },
  };
}

function tableOf(type: number): SettingsTable | undefined {
  switch (type) {
    case ConfigResourceType.TOPIC:
      return topicTable;
    case ConfigResourceType.BROKER:
      return brokerTable;
    case ConfigResourceType.GROUP:
      return groupTable;
    case ConfigResourceType.CLIENT_METRICS:
      return clientMetricsTable;
    default:
      return undefined;
  }
}

function problemsOf(
  type: number,
  name: string,
  settings: Record<string, string>,
  before: Record<string, string>,
  broker: BrokerConfig,
): ConfigProblem[] {
  switch (type) {
    case ConfigResourceType.TOPIC:
      return checkTopicOverrides(settings, broker, before);
    case ConfigResourceType.GROUP:
      return checkGroupOverrides(settings, broker);
    case ConfigResourceType.CLIENT_METRICS:
      return checkClientMetricsOverrides(settings);
    case ConfigResourceType.BROKER:
      return brokerProblems(name, settings, before);
    default:
      return [plain(name, `resource type ${type} has no settings that can be changed`)];
  }
}

function brokerProblems(name: string, settings: Record<string, string>, before: Record<string, string>): ConfigProblem[] {
  const { problems } = readSettings(dynamicBrokerTable, givenRecord(settings));
  const found = problems.filter((problem) => problem.name in settings);
  for (const [key, text] of Object.entries(settings)) {
    // A cluster that comes from Apache Kafka can have such a setting already. It must not prevent other changes.
    const isNew = before[key] !== text;
    const unusable = dynamicSaslProblem(key, text) ?? (isNew ? dynamicProtectionProblem(key, text) : null);
    if (unusable !== null) found.push(plain(key, unusable));
    const setting = dynamicBrokerTable.get(key);
    if (setting === undefined) continue;
    if (setting.update === undefined || setting.update === 'read-only') {
      found.push(plain(key, `Cannot update these configs dynamically: [${key}]`));
    } else if (name === '' && isNew && listenerSettings.includes(key)) {
      found.push(plain(key, `Cannot update these configs at default cluster level, broker id must be specified: [${key}]`));
    } else if (name !== '' && setting.update === 'cluster-wide' && key === 'min.insync.replicas') {
      found.push(plain(key, `${key} can be set for all brokers only`));
    }
  }
  return found;
}

function plain(name: string, reason: string): ConfigProblem {
  return { name, value: null, reason, allowed: null, origin: null };
}
