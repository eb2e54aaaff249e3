/** Creates the topics to which a consumer moves failed records. The producer does it, because only it knows their cluster. */
import { createMissingTopic, KafkaError, withOwnConnections, type NetworkClient } from '@millrace/network-client';

type Configs = Readonly<Record<string, string>>;

export class FailureTopics {
  readonly #client: NetworkClient;
  readonly #timeoutMs: number;
  /** By topic. Concurrent writes share one creation. */
  readonly #pending = new Map<string, Promise<unknown>>();

  constructor(client: NetworkClient, timeoutMs: number) {
    this.#client = client;
    this.#timeoutMs = timeoutMs;
  }

  /** Tries once, and leaves no connection open. Returns the reason if the cluster refuses to create the missing topic. */
  createAhead(topic: string, configs: Configs, signal: AbortSignal): Promise<string | null> {
    return withOwnConnections(this.#client.settings, signal, (client) => createMissingTopic(client, topic, configs));
  }

  /** Ignores the errors of the cluster, because the write may succeed anyway, and otherwise reports the cause itself. */
  async createBeforeWrite(topic: string, configs: Configs): Promise<void> {
    const client = this.#client;
    if (client.metadata.view.partition(topic, 0) !== undefined) return;
    if (!this.#pending.has(topic)) {
      const creation = client.retry(`creating topic '${topic}'`, this.#timeoutMs, () => createMissingTopic(client, topic, configs));
      const settled = creation.catch(ignoreKafkaError).finally(() => this.#pending.delete(topic));
      this.#pending.set(topic, settled);
    }
    await this.#pending.get(topic);
  }
}

/** After any other error, the write would let the broker create the topic with its own retention, and nobody would know. */
function ignoreKafkaError(error: unknown): void {
  if (!(error instanceof KafkaError)) throw error;
}
