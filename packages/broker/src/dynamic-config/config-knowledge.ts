/** Tells the controller which settings are valid, which are lists, and what their defaults are. */
import {
  type BrokerConfig,
  brokerTable,
  checkClientMetricsOverrides,
  checkGroupOverrides,
  checkTopicOverrides,
  clientMetricsTable,
  type ConfigProblem,
  groupConfig,
  groupTable,
  problemMessage,
  type SettingsTable,
  topicConfig,
  topicTable,
} from '@millrace/config';
import type { ConfigKnowledge } from '@millrace/controller';
import { ConfigResourceType } from '@millrace/metadata';
import { matchProblem } from '../telemetry/subscriptions.js';
import { brokerChangeProblem } from './broker-changes.js';

export function configKnowledge(broker: () => BrokerConfig): ConfigKnowledge {
  return {
    validate(type, name, settings, image) {
      if (type === ConfigResourceType.BROKER) return brokerChangeProblem(name, settings, image, broker());
      const problem = problemsOf(type, name, Object.fromEntries(settings), Object.fromEntries(image.configValues(type, name)), broker())[0];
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
    case ConfigResourceType.CLIENT_METRICS: {
      const pattern = settings['match'] === before['match'] ? null : matchProblem(settings['match']);
      return [...checkClientMetricsOverrides(settings), ...(pattern === null ? [] : [plain('match', pattern)])];
    }
    default:
      return [plain(name, `resource type ${type} has no settings that can be changed`)];
  }
}

function plain(name: string, reason: string): ConfigProblem {
  return { name, value: null, reason, allowed: null, origin: null };
}
