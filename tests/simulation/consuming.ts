/** Members of a consumer group, which join and leave, and commit what they have read. */
import { Consumer, ConsumerRecords, type AssignorName, type ConsumerRecord } from '@millrace/consumer';
import { ErrorCode, KafkaError } from '@millrace/protocol';
import { NetworkError } from '@millrace/platform';
import type { SimulatedNode } from '@millrace/platform/simulated';
import { clientNode, go, isCalm, pause, type World } from './world.js';

const MAX_POLL_INTERVAL_MS = 10_000;
const REQUEST_TIMEOUT_MS = 3_000;

export interface MemberPlan {
  readonly name: string;
  readonly topics: readonly string[];
  /** Of the classic protocol; 'broker' if the broker assigns the partitions (KIP-848). */
  readonly assignors: readonly AssignorName[] | 'broker';
  readonly isStatic: boolean;
  /** The group starts when all topics exist, because nobody notices topics that appear while a static leader is away (same in Kafka). */
  readonly mayBegin: () => boolean;
  /** Sometimes the member does not poll for longer than `max.poll.interval.ms`, and loses its partitions. */
  readonly stalls?: boolean;
}

export interface Consuming {
  reads: number;
  /** Members that returned after they were killed or had left. */
  returns: number;
  isOver: boolean;
}

export function consumeOn(world: World, plan: MemberPlan, consuming: Consuming): void {
  const node = clientNode(world, plan.name);
  node.onCrash = () => {
    world.simulation.after(500 + world.random.below(8_000), () => {
      node.restart();
      consuming.returns++;
      go(world, node, () => consume(world, node, plan, consuming));
    });
  };
  go(world, node, () => consume(world, node, plan, consuming));
}

async function consume(world: World, node: SimulatedNode, plan: MemberPlan, consuming: Consuming): Promise<void> {
  const { platform } = node;
  while (!plan.mayBegin()) await pause(platform, 50);
  while (!consuming.isOver) {
    const member = new Member(world, node, plan);
    const leavesAtMs = world.simulation.timeMs + 3_000 + platform.random.below(30_000);
    while (!consuming.isOver && !member.isFenced && (world.simulation.timeMs < leavesAtMs || isCalm(world))) {
      const count = await member.turn();
      consuming.reads += count;
      if (plan.stalls === true && !isCalm(world) && platform.random.below(200) === 0)
        await pause(platform, platform.random.below(2 * MAX_POLL_INTERVAL_MS));
    }
    await member.consumer.close({ timeoutMs: 3_000 });
    if (consuming.isOver) return;
    consuming.returns++;
    await pause(platform, platform.random.below(3_000));
  }
}

class Member {
  readonly consumer: Consumer;
  /** The group may know this static member by an ID from before a power failure. */
  isFenced = false;
  readonly #world: World;
  readonly #node: SimulatedNode;
  readonly #isCooperative: boolean;
  /** A static member that returns is the same owner with a new member ID. */
  readonly #instance: string | null;
  /** The group's committed offsets when partitions were assigned. */
  readonly #committedBefore: Map<string, number> = new Map();
  /** The offset after the last record that was returned from each partition since the assignment. */
  readonly #positions: Map<string, { topic: string; partition: number; offset: number }> = new Map();
  /** When the partitions were assigned. After a failure there can be another group with this generation or the next one. */
  #assignedIn = { era: -1, restarts: -1, generation: -1 };
  /** The era of the last assignment, or of the start. */
  #era: number;

  constructor(world: World, node: SimulatedNode, plan: MemberPlan) {
    this.#world = world;
    this.#node = node;
    this.#era = world.group.era;
    this.#instance = plan.isStatic ? plan.name : null;
    this.#isCooperative = plan.assignors === 'broker' || plan.assignors.includes('cooperative-sticky');
    this.consumer = new Consumer({
      bootstrapServers: world.bootstrapServers,
      platform: node.platform,
      clientId: plan.name,
      groupId: world.group.groupId,
      ...(plan.isStatic ? { groupInstanceId: plan.name } : {}),
      ...(plan.assignors === 'broker'
        ? { groupProtocol: 'consumer' }
        : { partitionAssignors: plan.assignors, sessionTimeoutMs: 6_000, heartbeatIntervalMs: 1_000 }),
      autoOffsetReset: 'earliest',
      enableAutoCommit: false,
      requestTimeoutMs: REQUEST_TIMEOUT_MS,
      maxPollIntervalMs: MAX_POLL_INTERVAL_MS,
      defaultApiTimeoutMs: 8_000,
      fetchMaxWaitMs: 200,
      rebalanceListener: {
        onAssigned: (partitions) => this.#assigned(partitions),
        onRevoked: (partitions) => this.#revoked(partitions),
        onLost: (partitions) => this.#forget(partitions),
      },
    });
    this.consumer.subscribe(plan.topics);
  }

  /** Polls once and sometimes commits. Returns the number of records. */
  async turn(): Promise<number> {
    const { random } = this.#node.platform;
    const records = await this.consumer
      .poll({ timeoutMs: 400, maxRecords: 1 + random.below(100) })
      .catch((error: unknown) => this.#fenced(error));
    for (const record of records) this.#take(record);
    if (random.below(4) === 0) await this.#commit();
    if (random.below(6) === 0) await pause(this.#node.platform, random.below(300));
    return records.count;
  }

  #fenced(error: unknown): ConsumerRecords {
    const isFenced = error instanceof KafkaError && error.code === ErrorCode.FENCED_INSTANCE_ID;
    if (!isFenced || this.#world.group.era === 0) throw error;
    this.isFenced = true;
    return new ConsumerRecords([]);
  }

  #take(record: ConsumerRecord): void {
    const { topic, partition, offset } = record;
    const name = `${topic}-${partition}`;
    const { partitions, group, simulation } = this.#world;
    const ledger = partitions.get(name)!;
    ledger.read(offset, record.valueText ?? '', simulation.timeMs);
    const expected = this.#positions.get(name)?.offset;
    if (expected === undefined) this.#checkFirst(name, offset);
    else if (offset > expected && offset > Math.max(ledger.deletedBelow, ledger.willBeDeletedBelow))
      throw new Error(`${name}: offset ${offset} was given out after ${expected - 1}: a gap`);
    // A crash can undo a deletion of records, so that the log starts earlier again (same in Kafka).
    else if (offset < expected && ledger.losses === 0 && !ledger.mayLoseStart)
      throw new Error(`${name}: offset ${offset} was given out after ${expected - 1}`);
    this.#positions.set(name, { topic, partition, offset: offset + 1 });
    const { generation, memberId } = this.consumer.groupMetadata();
    // During a rebalance this member still reads what it had before.
    const isRebalancing = generation !== this.#assignedIn.generation;
    const mayBeRepeated = group.mayRepeatGenerations || group.restarts !== this.#assignedIn.restarts;
    const isCurrent = group.era === this.#assignedIn.era && !(isRebalancing && mayBeRepeated);
    if (generation >= 0 && isCurrent) group.owns(generation, this.#instance ?? memberId, [name]);
    group.saw(name, offset);
  }

  /** The commits were read before the assignment, so the first record after it must not have a lower offset. */
  #checkFirst(name: string, offset: number): void {
    const { partitions, group } = this.#world;
    // A power failure can also undo commits between the assignment and the first record.
    if (partitions.get(name)!.losses > 0 || group.era !== this.#assignedIn.era) return;
    const committed = this.#committedBefore.get(name) ?? -1;
    if (offset < committed && !group.mayArriveLate(name, offset))
      throw new Error(`${name}: after an assignment offset ${offset} was given out first, and ${committed} was committed`);
  }

  async #commit(): Promise<void> {
    const offsets = [...this.#positions.values()];
    if (offsets.length === 0) return;
    const { group, simulation } = this.#world;
    const { era } = group;
    const sentMs = simulation.timeMs;
    const { generation, memberId } = this.consumer.groupMetadata();
    const taken = offsets.find(({ topic, partition }) =>
      group.hasLaterOwner(`${topic}-${partition}`, generation, this.#instance ?? memberId),
    );
    try {
      await this.consumer.commit(offsets);
    } catch (error) {
      if (error instanceof KafkaError || error instanceof NetworkError) return;
      throw error;
    } finally {
      if (simulation.timeMs - sentMs >= REQUEST_TIMEOUT_MS)
        for (const { topic, partition, offset } of offsets) group.timedOut(`${topic}-${partition}`, offset);
    }
    // After a power failure, members can still take assignments from before it, and the new coordinator counts from 1 again.
    if (taken !== undefined && group.era === 0)
      throw new Error(`${taken.topic}-${taken.partition}: a former owner could commit in generation ${generation}`);
    for (const { topic, partition, offset } of offsets) group.committed(`${topic}-${partition}`, offset, era);
  }

  #assigned(coming: readonly { topic: string; partition: number }[]): void {
    for (const { topic, partition } of coming)
      this.#committedBefore.set(`${topic}-${partition}`, this.#world.group.lastCommit(`${topic}-${partition}`));
    const { generation, memberId } = this.consumer.groupMetadata();
    if (generation < 0) return;
    const { group } = this.#world;
    this.#assignedIn = { era: this.#era, restarts: group.restarts, generation };
    this.#era = group.era;
    // A member learns of an assignment at its next poll, so the first one after a power failure can be that of a forgotten group.
    if (this.#assignedIn.era !== group.era) return;
    group.assigned(generation);
    group.owns(
      generation,
      this.#instance ?? memberId,
      this.consumer.assignment().map(({ topic, partition }) => `${topic}-${partition}`),
    );
  }

  async #revoked(partitions: readonly { topic: string; partition: number }[]): Promise<void> {
    if (this.#node.platform.random.below(2) === 0) await this.#commit();
    this.#forget(partitions);
  }

  #forget(partitions: readonly { topic: string; partition: number }[]): void {
    for (const { topic, partition } of partitions) this.#positions.delete(`${topic}-${partition}`);
    if (!this.#isCooperative) this.#positions.clear();
  }
}
