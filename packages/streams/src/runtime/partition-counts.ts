/** The numbers of partitions that partitioners need. */
import { Consumer } from '@millrace/consumer';
import type { ClientOptions } from '@millrace/network-client';
import { ClusterFailure } from '../failures/failed-record.js';

/** A sink can choose any number of topics. */
const MAX_TOPICS = 10_000;

export class PartitionCounts {
  readonly #client: ClientOptions;
  readonly #known: ReadonlyMap<string, number>;
  readonly #asked = new Map<string, number | Promise<number>>();
  #consumer: Consumer | null = null;

  constructor(client: ClientOptions, known: ReadonlyMap<string, number>) {
    this.#client = client;
    this.#known = known;
  }

  /** Returns a promise while the brokers are asked. */
  of(topic: string): number | Promise<number> {
    const present = this.#known.get(topic) ?? this.#asked.get(topic);
    if (present !== undefined) return present;
    if (this.#asked.size >= MAX_TOPICS) this.#asked.clear();
    const asked = this.#ask(topic);
    this.#asked.set(topic, asked);
    return asked;
  }

  async close(): Promise<void> {
    await this.#consumer?.close({ timeoutMs: 0 });
  }

  async #ask(topic: string): Promise<number> {
    // Unlike the consumer of the tasks, this one lets the broker create the topic, as the producer would.
    this.#consumer ??= new Consumer({ ...this.#client, clientId: `${this.#client.clientId}-sinks`, allowAutoCreateTopics: true });
    try {
      const { length } = await this.#consumer.partitionsFor(topic);
      this.#asked.set(topic, length);
      return length;
    } catch (error) {
      this.#asked.delete(topic);
      throw new ClusterFailure(error as Error);
    }
  }
}
