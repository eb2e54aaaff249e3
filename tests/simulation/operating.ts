/**
 * An operator of a cluster, who moves partitions to other brokers and cancels that, requests elections, and changes the voters of the
 * quorum, at any time during the faults. In the end each request must be fulfilled.
 */
import { Admin } from '@millrace/admin';
import { resultsOf } from '@millrace/admin/internal';
import { Producer } from '@millrace/producer';
import { ErrorCode } from '@millrace/protocol';
import type { Platform } from '@millrace/platform';
import { responseOrNull } from './administering.js';
import { clientNode, go, isCalm, pause, pick, type World } from './world.js';

/** Unclean elections are only requested for this topic, because they lose records. */
export const EXPENDABLE_TOPIC = 'expendable';
const LONGEST_CALL_MS = 10_000;
/** What a request may get while brokers and controllers are away. */
const refusals: ReadonlySet<number> = new Set([
  ErrorCode.BROKER_NOT_AVAILABLE,
  ErrorCode.NO_REASSIGNMENT_IN_PROGRESS,
  ErrorCode.INVALID_REPLICA_ASSIGNMENT,
  ErrorCode.ELECTION_NOT_NEEDED,
  ErrorCode.DUPLICATE_VOTER,
  ErrorCode.VOTER_NOT_FOUND,
]);

interface Place {
  readonly topic: string;
  readonly partition: number;
}

export interface Operating {
  readonly brokers: readonly number[];
  /** The addresses of the controllers that can be voters; empty if the voters are fixed. */
  readonly candidates: readonly { readonly id: number; readonly host: string; readonly port: number }[];
  readonly topics: ReadonlyMap<string, number>;
  readonly mayBegin: () => boolean;
  isOver: boolean;
}

export function operateFrom(world: World, name: string, operating: Operating): void {
  const node = clientNode(world, name);
  go(world, node, async () => {
    const { platform } = node;
    const { bootstrapServers } = world;
    const admin = new Admin({ bootstrapServers, platform, clientId: name, requestTimeoutMs: 3_000, defaultApiTimeoutMs: LONGEST_CALL_MS });
    const operator = new Operator(world, admin, platform, operating);
    while (!operating.mayBegin()) await pause(platform, 50);
    await operator.makeExpendable();
    while (!isCalm(world)) {
      await operator.turn();
      await pause(platform, platform.random.below(2_000));
    }
    await operator.finish();
    await admin.close();
    operating.isOver = true;
  });
}

class Operator {
  readonly #world: World;
  readonly #admin: Admin;
  readonly #platform: Platform;
  readonly #operating: Operating;
  readonly #places: readonly Place[];

  constructor(world: World, admin: Admin, platform: Platform, operating: Operating) {
    this.#world = world;
    this.#admin = admin;
    this.#platform = platform;
    this.#operating = operating;
    this.#places = [...operating.topics].flatMap(([topic, count]) =>
      Array.from({ length: count }, (_, partition) => ({ topic, partition })),
    );
  }

  async makeExpendable(): Promise<void> {
    const topic = { topic: EXPENDABLE_TOPIC, partitions: 1, replicationFactor: 2, configs: { 'min.insync.replicas': '1' } };
    for (;;) {
      const made = await responseOrNull(() => resultsOf(this.#admin.createTopics([topic])));
      const error = made?.[0]?.error ?? null;
      if (made !== null && (error === null || error.code === ErrorCode.TOPIC_ALREADY_EXISTS)) return;
    }
  }

  async turn(): Promise<void> {
    const hasCandidates = this.#operating.candidates.length > 0;
    await pick<() => Promise<unknown>>(this.#platform.random, [
      [5, () => this.#move(this.#anyPlace(), this.#someBrokers(2 + this.#platform.random.below(3)))],
      [2, () => this.#move(this.#anyPlace(), null)],
      [1, () => this.#cancelAll()],
      [2, () => this.#elect('preferred', null)],
      [2, () => this.#elect('preferred', [this.#anyPlace()])],
      [2, () => this.#writeExpendable()],
      [2, () => this.#electUnclean()],
      [hasCandidates ? 6 : 0, () => this.#changeVoters()],
    ])();
  }

  /** Every partition must have a leader again, and a requested move must complete. */
  async finish(): Promise<void> {
    await this.#electUnclean();
    const place = this.#anyPlace();
    const replicas = this.#someBrokers(3);
    while (!(await this.#isAt(place, replicas))) {
      await this.#move(place, replicas);
      await this.#electUnclean();
      await pause(this.#platform, 100);
    }
  }

  #anyPlace(): Place {
    return this.#places[this.#platform.random.below(this.#places.length)]!;
  }

  #someBrokers(count: number): number[] {
    const left = [...this.#operating.brokers];
    const some: number[] = [];
    while (some.length < count && left.length > 0) some.push(...left.splice(this.#platform.random.below(left.length), 1));
    return some;
  }

  async #move({ topic, partition }: Place, replicas: readonly number[] | null): Promise<void> {
    await this.#request(() => resultsOf(this.#admin.alterPartitionReassignments([{ topic, partition, replicas }])));
  }

  async #cancelAll(): Promise<void> {
    const ongoing = await responseOrNull(() => this.#admin.listPartitionReassignments());
    if (ongoing === null || ongoing.length === 0) return;
    await this.#request(() =>
      resultsOf(this.#admin.alterPartitionReassignments(ongoing.map(({ topic, partition }) => ({ topic, partition, replicas: null })))),
    );
  }

  async #isAt({ topic, partition }: Place, replicas: readonly number[]): Promise<boolean> {
    const ongoing = await responseOrNull(() => this.#admin.listPartitionReassignments([{ topic, partition }]));
    const [found] = (await responseOrNull(() => this.#admin.describeTopics([topic]))) ?? [];
    return ongoing?.length === 0 && found?.partitions[partition]?.replicas.join() === replicas.join();
  }

  async #elect(type: 'preferred' | 'unclean', places: readonly Place[] | null): Promise<void> {
    await this.#request(() => resultsOf(this.#admin.electLeaders(type, places)));
  }

  async #electUnclean(): Promise<void> {
    await this.#elect('unclean', [{ topic: EXPENDABLE_TOPIC, partition: 0 }]);
  }

  async #writeExpendable(): Promise<void> {
    const platform = this.#platform;
    const { bootstrapServers } = this.#world;
    const producer = new Producer({
      bootstrapServers,
      platform,
      acks: 1,
      requestTimeoutMs: 1_000,
      deliveryTimeoutMs: 2_000,
      maxBlockMs: 2_000,
    });
    const count = platform.random.below(20);
    await Promise.allSettled(
      Array.from({ length: count }, () => producer.send({ topic: EXPENDABLE_TOPIC, partition: 0, value: `${platform.random.uint32()}` })),
    );
    await producer.close({ timeoutMs: 0 });
  }

  /** Adds a controller that is not a voter, or removes a voter. Two to four remain. */
  async #changeVoters(): Promise<void> {
    const quorum = await responseOrNull(() => this.#admin.describeMetadataQuorum());
    if (quorum === null) return;
    const { voters, observers } = quorum;
    const adds = voters.length <= 2 || (voters.length < 4 && this.#platform.random.below(2) === 0);
    const choices = adds ? observers.filter(({ replicaId }) => this.#operating.candidates.some(({ id }) => id === replicaId)) : voters;
    if (choices.length === 0) return;
    const { replicaId, replicaDirectoryId } = choices[this.#platform.random.below(choices.length)]!;
    const { host, port } = this.#operating.candidates.find(({ id }) => id === replicaId)!;
    await this.#request(async () => {
      if (adds) await this.#admin.addRaftVoter(replicaId, replicaDirectoryId, [{ name: 'CONTROLLER', host, port }]);
      else await this.#admin.removeRaftVoter(replicaId, replicaDirectoryId);
      return [];
    });
  }

  async #request(
    send: () => Promise<readonly { readonly error: { readonly code: number; readonly retriable: boolean } | null }[]>,
  ): Promise<void> {
    const results = await responseOrNull(send, refusals);
    for (const { error } of results ?? []) if (error !== null && !error.retriable && !refusals.has(error.code)) throw error;
  }
}
