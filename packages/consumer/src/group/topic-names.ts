/** The names of assigned topics. Coordinators name them by ID only. */
import type { NetworkClient, TopicPartition } from '@millrace/network-client';
import { type ChangeSignal, pacedRefresh } from '@millrace/network-client';
import type { TopicIdPartitions } from './heartbeat-member.js';

export class TopicNames {
  readonly #client: NetworkClient;
  readonly #changed: ChangeSignal;
  #found: ReadonlyMap<string, string> = new Map();
  readonly #paced: ReturnType<typeof pacedRefresh>;

  constructor(client: NetworkClient, changed: ChangeSignal) {
    this.#client = client;
    this.#changed = changed;
    this.#paced = pacedRefresh(client, { onReady: () => changed.raise() });
  }

  /**
   * The partitions of an assignment by name, and the part of the assignment that they are. Topics whose names are not known yet are left out.
   * The search for the names goes on in the background: call again after the next change.
   */
  partitionsOf(assignment: readonly TopicIdPartitions[]): { partitions: TopicPartition[]; known: readonly TopicIdPartitions[] } {
    const names = new Map(assignment.map(({ topicId }) => [topicId, this.#nameOf(topicId)]));
    const unknown = [...names].filter(([, name]) => name === undefined).map(([topicId]) => topicId);
    if (unknown.length > 0) this.#paced(() => this.#search(unknown));
    const partitions = assignment.flatMap(({ topicId, partitions: list }) => {
      const topic = names.get(topicId);
      return topic === undefined ? [] : list.map((partition) => ({ topic, partition }));
    });
    return { partitions, known: unknown.length === 0 ? assignment : assignment.filter(({ topicId }) => names.get(topicId) !== undefined) };
  }

  #nameOf(topicId: string): string | undefined {
    return this.#client.metadata.view.topicById(topicId)?.name ?? this.#found.get(topicId);
  }

  async #search(topicIds: readonly string[]): Promise<void> {
    const { metadata } = this.#client;
    this.#found = await metadata.namesOf(topicIds);
    for (const name of this.#found.values()) metadata.watch(name);
    if (this.#found.size > 0) this.#changed.raise();
  }
}
