/** The partitions that a group member has. The rebalance listener is called whenever some come or go. */
import { partitionKey, type NetworkClient, type TopicPartition } from '@millrace/network-client';
import type { RebalanceMetrics } from '../consumer-metrics.js';
import type { RebalanceListener } from '../consumer-options.js';
import { PartitionState } from '../partition-state.js';
import type { MembershipOwner } from './group-membership.js';

export class AssignedPartitions {
  readonly #client: NetworkClient;
  readonly #listener: RebalanceListener;
  readonly #states: Map<string, PartitionState>;
  readonly #owner: MembershipOwner;
  readonly #metrics: RebalanceMetrics;
  /** The listener has not heard of these yet, so it is not called when they go. */
  readonly #unannounced = new Set<PartitionState>();

  constructor(client: NetworkClient, listener: RebalanceListener, states: Map<string, PartitionState>, owner: MembershipOwner) {
    this.#client = client;
    this.#listener = listener;
    this.#states = states;
    this.#owner = owner;
    this.#metrics = owner.metrics;
  }

  states(): PartitionState[] {
    return [...this.#states.values()];
  }

  names(): TopicPartition[] {
    return this.states().map(nameOf);
  }

  /** The partitions that are not among these. */
  except(partitions: readonly TopicPartition[]): PartitionState[] {
    const kept = new Set(partitions.map(({ topic, partition }) => partitionKey(topic, partition)));
    return [...this.#states].filter(([key]) => !kept.has(key)).map(([, state]) => state);
  }

  /** Adds those that are new, in the same turn. @throws what the listener throws */
  async add(partitions: readonly TopicPartition[]): Promise<void> {
    const added = partitions.filter(({ topic, partition }) => !this.#states.has(partitionKey(topic, partition)));
    for (const { topic, partition } of added) {
      this.#states.set(partitionKey(topic, partition), new PartitionState(topic, partition));
      this.#client.metadata.watch(topic);
    }
    let states = added.map(({ topic, partition }) => this.#states.get(partitionKey(topic, partition))!);
    this.#owner.onAssigned(states);
    const waiting = this.#listener.onAssigned === undefined || states.length === 0 ? null : this.#owner.beforeListener(states);
    if (waiting !== null) {
      for (const state of states) this.#unannounced.add(state);
      await waiting;
      states = states.filter((state) => this.#unannounced.delete(state));
      if (states.length === 0) return;
    }
    for (const state of states) state.isNew = true;
    try {
      await this.#metrics.measure(this.#metrics.assignedMs, () => this.#listener.onAssigned?.(states.map(nameOf)));
    } finally {
      for (const state of states) state.isNew = false;
    }
  }

  /** Gives these up, even if the listener throws. @throws what the listener throws */
  async revoke(states: readonly PartitionState[]): Promise<void> {
    const names = this.#announced(states);
    try {
      if (names.length > 0) await this.#metrics.measure(this.#metrics.revokedMs, () => this.#listener.onRevoked?.(names));
    } finally {
      this.#drop(states);
    }
  }

  /** All are gone already, and other members may own them. @throws what the listener throws */
  async lose(): Promise<void> {
    const names = this.#announced(this.states());
    this.#drop(this.states());
    if (names.length === 0) return;
    await this.#metrics.measure(this.#metrics.lostMs, () =>
      this.#listener.onLost === undefined ? this.#listener.onRevoked?.(names) : this.#listener.onLost(names),
    );
  }

  /** The others of these partitions are never announced. */
  #announced(going: readonly PartitionState[]): TopicPartition[] {
    return going.filter((state) => !this.#unannounced.delete(state)).map(nameOf);
  }

  #drop(partitions: readonly TopicPartition[]): void {
    for (const { topic, partition } of partitions) this.#states.delete(partitionKey(topic, partition));
  }
}

function nameOf({ topic, partition }: TopicPartition): TopicPartition {
  return { topic, partition };
}

/** A listener may be any object, so other members are no error. But one with Java's names would silently miss its last chance to commit. */
export function checkListener(listener: RebalanceListener): void {
  const names = ['onAssigned', 'onRevoked', 'onLost'] as const;
  if (typeof listener !== 'object' && names.every((name) => listener[name] === undefined))
    throw new TypeError(`rebalanceListener is never called: expected an object with ${names.join(', ')}`);
  for (const name of names) {
    const other = [name.replace('on', 'onPartitions'), name.slice(0, -1), name.slice(0, -2)].find((one) => one in listener);
    if (other !== undefined && !(name in listener)) throw new TypeError(`rebalanceListener.${other} is never called: name it ${name}`);
  }
}
