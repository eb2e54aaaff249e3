/** A producer without idempotence that writes to partition 0 all the time, as librdkafka does by default. It sends each value once. */
import { ErrorCode } from '@millrace/protocol';
import type { ClusterStory } from './cluster-story.js';
import { batch, valuesIn } from './story.js';

export interface Write {
  readonly value: string;
  readonly sentMs: number;
  respondedMs: number;
  /** Null without a response. */
  errorCode: number | null;
}

export class SteadyWriter {
  readonly writes: Write[] = [];
  readonly #story: ClusterStory;
  readonly #topic: string;
  readonly #sending: Promise<void>;
  readonly #responses: Promise<unknown>[] = [];
  #isStopped = false;

  /** @param brokerId the first leader. The writer stays with a broker for as long as that one takes itself for the leader. */
  constructor(story: ClusterStory, topic: string, brokerId: number, acks: number, pauseMs: number) {
    this.#story = story;
    this.#topic = topic;
    this.#sending = this.#send(brokerId, acks, pauseMs);
  }

  async #send(firstId: number, acks: number, pauseMs: number): Promise<void> {
    const story = this.#story;
    // Concurrent first requests would each open a connection.
    let connectedId = -1;
    for (let id = firstId; !this.#isStopped; await story.wait(pauseMs)) {
      const write: Write = { value: String(this.writes.length), sentMs: story.simulation.timeMs, respondedMs: Infinity, errorCode: null };
      this.writes.push(write);
      const response = story.produceTo(id, this.#topic, batch([write.value]), acks, 30_000).then(
        ({ errorCode }) => Object.assign(write, { errorCode, respondedMs: story.simulation.timeMs }),
        () => (connectedId = -1),
      );
      this.#responses.push(response);
      if (connectedId !== id) await ((connectedId = id), response);
      const leader = this.#leaderFor(id);
      if (leader >= 0) id = leader;
    }
  }

  #leaderFor(id: number): number {
    const node = this.#story.member(id).running ?? this.#story.members.find(({ running }) => running !== null)!.running!;
    return node.node.image.topicByName(this.#topic)!.partitions[0]!.leader;
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#sending;
    await Promise.all(this.#responses);
  }

  /** The acknowledged writes that the leader lacks, and the other writes that it has. A retry would duplicate the latter. */
  async compare(leaderId: number): Promise<{ lost: Write[]; unacknowledged: Write[] }> {
    const { records } = await this.#story.fetchFrom(leaderId, this.#topic);
    const stored = new Set(valuesIn(records).map((text) => text.split(':')[1]));
    return {
      lost: this.writes.filter(({ errorCode, value }) => errorCode === ErrorCode.NONE && !stored.has(value)),
      unacknowledged: this.writes.filter(({ errorCode, value }) => errorCode !== ErrorCode.NONE && stored.has(value)),
    };
  }
}
