/** Gives a schedule topic its settings. A broker's defaults would let the requests in it expire. */
import type { NetworkClient } from '@millrace/network-client';
import { ErrorCode, errorMessage, KafkaError } from '@millrace/protocol/internal';
import { createTopicsApi } from '@millrace/protocol/messages/create-topics';
import { describeConfigsApi } from '@millrace/protocol/messages/describe-configs';
import { incrementalAlterConfigsApi } from '@millrace/protocol/messages/incremental-alter-configs';

const TOPIC_RESOURCE = 2;
const SET_OPERATION = 0;

/** The scheduler deletes what it has read. It needs the broker's timestamps to recognize a topic that was deleted and created again. */
const settings = [
  { name: 'cleanup.policy', value: 'delete' },
  { name: 'retention.ms', value: '-1' },
  { name: 'retention.bytes', value: '-1' },
  { name: 'message.timestamp.type', value: 'LogAppendTime' },
];

/** Creates the topic, or corrects its settings. @throws KafkaError with the remedy; NetworkError */
export function ensureScheduleTopic(client: NetworkClient, topic: string, timeoutMs: number): Promise<void> {
  const check = (step: string, { errorCode, errorMessage: reason }: { errorCode: number; errorMessage: string | null }): void => {
    if (errorCode === ErrorCode.NONE) return;
    const needed = settings.map(({ name, value }) => `${name}=${value}`).join(', ');
    const remedy = `The topic must exist with ${needed}, and this client needs DescribeConfigs on it`;
    // Another client has created the topic, and the next attempt checks its settings.
    const code = errorCode === ErrorCode.TOPIC_ALREADY_EXISTS ? ErrorCode.LEADER_NOT_AVAILABLE : errorCode;
    throw new KafkaError(code, `cannot ${step} the schedule topic '${topic}' (${reason ?? errorMessage(errorCode)}). ${remedy}`);
  };
  const resource = { resourceType: TOPIC_RESOURCE, resourceName: topic };
  return client.retry(`preparing the schedule topic '${topic}'`, timeoutMs, async () => {
    const resources = [{ ...resource, configurationKeys: settings.map(({ name }) => name) }];
    const found = (await client.sendToAny(describeConfigsApi, { resources, includeSynonyms: false })).results[0]!;
    if (found.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
      const topics = [{ name: topic, numPartitions: 1, replicationFactor: -1, assignments: [], configs: settings }];
      const request = { topics, timeoutMs: client.settings.requestTimeoutMs, validateOnly: false };
      return check('create', (await client.sendToController(createTopicsApi, request)).topics[0]!);
    }
    check('describe', found);
    const wrong = settings.filter(({ name, value }) => found.configs.some((config) => config.name === name && config.value !== value));
    if (wrong.length === 0) return;
    const configs = wrong.map((setting) => ({ ...setting, configOperation: SET_OPERATION }));
    const request = { resources: [{ ...resource, configs }], validateOnly: false };
    check('change the settings of', (await client.sendToAny(incrementalAlterConfigsApi, request)).responses[0]!);
  });
}
