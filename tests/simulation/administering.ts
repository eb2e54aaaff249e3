/** An administrator who creates topics, writes a few records, adds partitions, deletes records and topics, and checks the group's offsets. */
import { Admin } from '@millrace/admin';
import { resultsOf } from '@millrace/admin/internal';
import { Producer } from '@millrace/producer';
import { ErrorCode, KafkaError } from '@millrace/protocol';
import { NetworkError, type Platform } from '@millrace/platform';
import { TopicsLedger } from './topics-ledger.js';
import { clientNode, go, isCalm, pause, pick, type World } from './world.js';

export const TRIMMED_TOPIC = 'trimmed';
const temporaryTopics = ['temporary-a', 'temporary-b'];
const LONGEST_CALL_MS = 30_000;
const LONGEST_STALE_MS = 15_000;

export interface Administering {
  readonly topics: TopicsLedger;
  calls: number;
  /** Resolves when the permanent topics exist. */
  hasBegun: boolean;
  isOver: boolean;
}

/** `permanent`: the first topics and their number of partitions. */
export function administerFrom(world: World, name: string, administering: Administering, permanent: ReadonlyMap<string, number>): void {
  const node = clientNode(world, name);
  go(world, node, async () => {
    const { platform } = node;
    const { bootstrapServers } = world;
    const admin = new Admin({ bootstrapServers, platform, clientId: name, requestTimeoutMs: 3_000, defaultApiTimeoutMs: LONGEST_CALL_MS });
    const administrator = new Administrator(world, admin, platform, administering);
    for (const [topic, partitions] of permanent) await administrator.makeForGood(topic, partitions);
    administering.hasBegun = true;
    while (!isCalm(world)) {
      await administrator.turn();
      await pause(platform, platform.random.below(1_500));
    }
    await administrator.compareOffsets();
    await admin.close();
    administering.isOver = true;
  });
}

class Administrator {
  readonly #world: World;
  readonly #admin: Admin;
  readonly #platform: Platform;
  readonly #administering: Administering;

  constructor(world: World, admin: Admin, platform: Platform, administering: Administering) {
    this.#world = world;
    this.#admin = admin;
    this.#platform = platform;
    this.#administering = administering;
  }

  async turn(): Promise<void> {
    const { topics } = this.#administering;
    const topic = temporaryTopics[this.#platform.random.below(temporaryTopics.length)]!;
    const choices: [number, () => Promise<void>][] = [
      [3, () => this.compareOffsets()],
      [2, () => this.#trim()],
      [3, () => this.#list()],
      topics.has(topic) ? [4, () => this.#delete(topic)] : [8, () => this.#makeTemporary(topic)],
      topics.has(topic) ? [2, () => this.#grow(topic)] : [1, () => this.#list()],
      topics.has(topic) ? [4, () => this.#trimTemporary(topic)] : [1, () => this.#list()],
    ];
    this.#administering.calls++;
    await pick(this.#platform.random, choices)();
  }

  /** The committed offsets must not be older than the acknowledged ones. */
  async compareOffsets(): Promise<void> {
    const { group } = this.#world;
    const { era } = group;
    const acknowledged = new Map(group.partitionsWithCommits.map((name) => [name, group.lastCommit(name)]));
    const found = await responseOrNull(() => this.#admin.listConsumerGroupOffsets(group.groupId));
    if (found === null || era !== group.era) return;
    const offsets = new Map(found.map(({ topic, partition, offset }) => [`${topic}-${partition}`, offset]));
    for (const [name, offset] of acknowledged) {
      // Where records were lost, consumers have reset their positions.
      if (this.#world.partitions.get(name)!.losses > 0) continue;
      group.found(name, offsets.get(name) ?? -1, offset);
    }
  }

  async makeForGood(topic: string, partitions: number): Promise<void> {
    // Commits are synced before they are acknowledged.
    const configs = {
      ...(topic === 'payments' ? { 'flush.messages': '1' } : {}),
      'internal.segment.bytes': String(4_000 + this.#platform.random.below(40_000)),
    };
    while (!this.#administering.topics.has(topic)) await this.#make(topic, partitions, configs);
  }

  async #makeTemporary(topic: string): Promise<void> {
    if (await this.#make(topic, 1 + this.#platform.random.below(2), { 'flush.messages': '1' })) await this.#write(topic);
  }

  /** Whether this request created the topic, so that no other client knows it yet. */
  async #make(topic: string, partitions: number, configs: Readonly<Record<string, string>>): Promise<boolean> {
    const { topics } = this.#administering;
    const { replicationFactor } = this.#world;
    topics.doubtful.add(topic);
    const made = await responseOrNull(() => resultsOf(this.#admin.createTopics([{ topic, partitions, replicationFactor, configs }])));
    const error = made?.[0]?.error ?? null;
    if (made !== null && error === null) {
      topics.made(topic, made[0]!.topicId, partitions);
      topics.doubtful.delete(topic);
      return true;
    }
    if (error?.code === ErrorCode.TOPIC_ALREADY_EXISTS) {
      // An earlier request succeeded, but its response was lost.
      const found = (await responseOrNull(() => this.#admin.listTopics()))?.find((listed) => listed.topic === topic);
      if (found === undefined) return false;
      topics.made(topic, found.topicId, 1);
      topics.doubtful.delete(topic);
    } else if (error !== null && error.code !== ErrorCode.INVALID_REPLICATION_FACTOR) throw error; // the broker is stopping
    return false;
  }

  /** Nobody else writes to this topic, so its offsets start at 0. */
  async #write(topic: string): Promise<void> {
    const platform = this.#platform;
    const { bootstrapServers, group } = this.#world;
    const { era } = group;
    const producer = new Producer({ bootstrapServers, platform, requestTimeoutMs: 3_000, maxBlockMs: LONGEST_CALL_MS });
    try {
      for (let number = 0; number < 3; number++) {
        const { offset } = await producer.send({ topic, partition: 0, value: `${topic}.${number}` });
        if (offset !== number && offset >= 0 && era === group.era)
          throw new Error(`record ${number} of the new topic ${topic} has offset ${offset}`);
        this.#administering.topics.wrote(topic, number + 1);
      }
    } finally {
      await producer.close();
    }
  }

  /** Only causes file writes and syncs while files are deleted. The records themselves do not matter. */
  async #writeUnheard(topic: string): Promise<void> {
    const platform = this.#platform;
    const { bootstrapServers } = this.#world;
    const producer = new Producer({ bootstrapServers, platform, requestTimeoutMs: 1_000, deliveryTimeoutMs: 2_000, maxBlockMs: 2_000 });
    await Promise.allSettled(
      Array.from({ length: platform.random.below(20) }, () => producer.send({ topic, partition: 0, value: 'unheard' })),
    );
    await producer.close({ timeoutMs: 0 });
  }

  async #delete(topic: string): Promise<void> {
    const { topics } = this.#administering;
    topics.doubtful.add(topic);
    const written = this.#writeUnheard(topic);
    await pause(this.#platform, this.#platform.random.below(30));
    // By ID: a broker may repeat a request whose response was lost, and a second deletion by name could hit the next topic (same in Kafka).
    const topicId = topics.idOf(topic);
    const deleted = await responseOrNull(() => resultsOf(this.#admin.deleteTopics([{ topicId }])));
    await written;
    const error = deleted?.[0]?.error ?? null;
    if (deleted === null) return;
    if (error !== null && error.code !== ErrorCode.UNKNOWN_TOPIC_ID) throw error;
    topics.removed(topic);
    topics.doubtful.delete(topic);
  }

  async #grow(topic: string): Promise<void> {
    const { topics } = this.#administering;
    const totalCount = topics.partitionsOf(topic) + 1;
    const grown = await responseOrNull(() => resultsOf(this.#admin.createPartitions([{ topic, totalCount }])));
    const error = grown?.[0]?.error ?? null;
    if (error?.code === ErrorCode.INVALID_REPLICATION_FACTOR) return; // the broker is stopping
    // INVALID_PARTITIONS: an earlier request succeeded, but its response was lost.
    if (error !== null && error.code !== ErrorCode.INVALID_PARTITIONS) throw error;
    if (grown !== null) topics.grew(topic, totalCount);
  }

  async #trim(): Promise<void> {
    const ledger = this.#world.partitions.get(`${TRIMMED_TOPIC}-0`)!;
    const beforeOffset = Math.max(0, ledger.committedEnd - 1 - this.#platform.random.below(100));
    this.#administering.topics.willTrim(TRIMMED_TOPIC, beforeOffset);
    ledger.willBeDeletedBelow = Math.max(ledger.willBeDeletedBelow, beforeOffset);
    const deleted = await responseOrNull(() =>
      resultsOf(this.#admin.deleteRecords([{ topic: TRIMMED_TOPIC, partition: 0, beforeOffset }])),
    );
    const error = deleted?.[0]?.error ?? null;
    // A power failure may have cut the log.
    if (error !== null && !error.retriable && error.code !== ErrorCode.OFFSET_OUT_OF_RANGE) throw error;
  }

  /** Stores the start of the log in a checkpoint file, where a later topic with the same name must not find it. */
  async #trimTemporary(topic: string): Promise<void> {
    const beforeOffset = 1 + this.#platform.random.below(3);
    this.#administering.topics.willTrim(topic, beforeOffset);
    await responseOrNull(() => resultsOf(this.#admin.deleteRecords([{ topic, partition: 0, beforeOffset }])));
  }

  /** A broker that is cut off from the controllers lists what it knew before (same in Kafka). */
  async #list(): Promise<void> {
    const { topics } = this.#administering;
    const { simulation, replicationFactor } = this.#world;
    const untilMs = simulation.timeMs + (replicationFactor > 1 ? LONGEST_STALE_MS : 0);
    for (;;) {
      const listed = new Set((await responseOrNull(() => this.#admin.listTopics()))?.map(({ topic }) => topic));
      const wrong = temporaryTopics.find((topic) => !topics.doubtful.has(topic) && topics.has(topic) !== listed.has(topic));
      if (wrong === undefined || listed.size === 0) return;
      if (simulation.timeMs >= untilMs) throw new Error(`topic ${wrong} is ${topics.has(wrong) ? 'not ' : ''}listed`);
      await pause(this.#platform, 500);
    }
  }
}

/** Null if the broker could not be reached for a long time, or if the request fails with one of the `expected` error codes. */
export async function responseOrNull<T>(ask: () => Promise<T>, expected: ReadonlySet<number> = new Set()): Promise<T | null> {
  try {
    return await ask();
  } catch (error) {
    if (error instanceof NetworkError || (error instanceof KafkaError && (error.retriable || expected.has(error.code)))) return null;
    throw error;
  }
}
