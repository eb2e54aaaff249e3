/** Creates a topic before a write would make the broker create it with its default settings. */
import { loadOnDemand } from '@millrace/platform';
import { ErrorCode, errorMessage, KafkaError } from '@millrace/protocol/internal';
import { leveledLogger } from './client-logger.js';
import type { ClientSettings } from './client-options.js';
import { NetworkClient } from './network-client.js';
import { onAbort } from './signals.js';

/**
 * Returns the reason if the topic is missing and the cluster refuses to create it, and otherwise null.
 * @throws NetworkError or KafkaError, without a retry
 */
export async function createMissingTopic(
  client: NetworkClient,
  topic: string,
  configs: Readonly<Record<string, string>>,
): Promise<string | null> {
  const { topics } = await client.metadata.ask({ topics: [topic], allowAutoTopicCreation: false });
  if (topics[0]?.errorCode !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return null;
  const { createTopicsApi } = await loadOnDemand(client.platform, () => import('@millrace/protocol/messages/create-topics'));
  const settings = Object.entries(configs).map(([name, value]) => ({ name, value }));
  const newTopic = { name: topic, numPartitions: -1, replicationFactor: -1, assignments: [], configs: settings };
  try {
    const request = { topics: [newTopic], timeoutMs: client.settings.requestTimeoutMs, validateOnly: false };
    const { errorCode, errorMessage: reason } = (await client.sendToController(createTopicsApi, request)).topics[0]!;
    if (errorCode === ErrorCode.NONE || errorCode === ErrorCode.TOPIC_ALREADY_EXISTS) return null;
    throw new KafkaError(errorCode, reason ?? errorMessage(errorCode));
  } catch (error) {
    if (error instanceof KafkaError && !error.retriable) return error.message;
    throw error;
  }
}

/** Works with a silent client of its own, because an open connection would keep a program alive that never closes its unused producer. */
export async function withOwnConnections<T>(
  settings: ClientSettings,
  signal: AbortSignal,
  work: (client: NetworkClient) => Promise<T>,
): Promise<T> {
  const { platform } = settings;
  const client = new NetworkClient({ ...settings, platform: { ...platform, logger: leveledLogger(platform.logger, 'silent') } });
  const forget = onAbort(signal, () => client.close());
  try {
    return await work(client);
  } finally {
    forget();
    client.close();
  }
}
