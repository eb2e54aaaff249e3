/** Finds out whether a topic is missing for good, without a trace in the client that needs it. */
import { loadOnDemand } from '@millrace/platform';
import { ErrorCode } from '@millrace/protocol/internal';
import { leveledLogger } from './client-logger.js';
import type { ClientSettings } from './client-options.js';
import { NetworkClient } from './network-client.js';
import { onAbort } from './signals.js';

const AUTO_CREATE = 'auto.create.topics.enable';
const BROKER_RESOURCE = 4;

/**
 * True if a broker says that the topic does not exist, unless it also says that it creates topics. It uses connections of its own, because an
 * open one would keep a program alive that never closes its unused producer. @throws NetworkError or KafkaError, without a retry
 */
export async function isTopicMissing(settings: ClientSettings, topic: string, signal: AbortSignal): Promise<boolean> {
  const { platform } = settings;
  const client = new NetworkClient({ ...settings, platform: { ...platform, logger: leveledLogger(platform.logger, 'silent') } });
  const forget = onAbort(signal, () => client.close());
  try {
    const { topics, brokers } = await client.metadata.ask({ topics: [topic], allowAutoTopicCreation: false });
    const [broker] = brokers;
    if (topics[0]?.errorCode !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION || broker === undefined) return false;
    const resources = [{ resourceType: BROKER_RESOURCE, resourceName: String(broker.nodeId), configurationKeys: [AUTO_CREATE] }];
    const api = await loadOnDemand(platform, async () => (await import('@millrace/protocol/messages/describe-configs')).describeConfigsApi);
    try {
      const connection = await client.connection(broker);
      const { results } = await connection.send(api, { resources, includeSynonyms: false });
      // Few applications may describe the settings of brokers, so the list is often empty.
      return results[0]?.configs.some(({ name, value }) => name === AUTO_CREATE && value === 'true') !== true;
    } catch {
      // A managed service or a proxy may not support the request at all.
      return !signal.aborted;
    }
  } finally {
    forget();
    client.close();
  }
}
