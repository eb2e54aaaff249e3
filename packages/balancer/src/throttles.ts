/**
 * Throttles the running moves (KIP-73), and removes exactly those throttles again, also after a crash.
 *
 * The cluster is the only memory. In a topic's lists of throttled replicas, each partition of ours starts with a mark: an entry for a broker
 * ID at the top of the range. The low bits of that ID say who moves the partition, and which rates we have set. Our entries end
 * with stamps: IDs below those of the marks, derived from the values of our rates. A rate with another value is somebody else's.
 *
 *   7:1,   0:2147483639,0:1,0:2,   3:2147483639,3:2,   3:2146436072,   0:5
 *   kept   partition 0             partition 3         stamp           kept
 *
 * The rates are defaults of all brokers, because the settings of a single broker cannot be removed while it is down.
 */
import { ErrorCode } from '@millrace/protocol/internal';
import type { ClusterPort, SettingChanges } from './cluster-port.js';
import type { ClusterState } from './cluster-state.js';
import { listed, nameOf } from './planner/cluster.js';
import type { Move } from './planner/plan.js';

export const DEFAULT_THROTTLE_BYTES_PER_SECOND: number = 50 * 1024 * 1024;

const LEADER_REPLICAS = 'leader.replication.throttled.replicas';
export const listSettings: readonly string[] = [LEADER_REPLICAS, 'follower.replication.throttled.replicas'];
export const rateSettings: readonly string[] = [
  'leader.replication.throttled.rate',
  'follower.replication.throttled.rate',
  'replica.alter.log.dirs.io.max.bytes.per.second',
];

const FIRST_MARK = 0x7fff_fff0;
const FIRST_STAMP = 0x7ff0_0000;
/** A prime, so that round rates get different stamps. */
const STAMP_COUNT = 1_048_559;
/** Earlier stamps stay, because the stamp of a new rate is written before the rate, and brokers show both late. */
const MAX_STAMPS = 4;
const RATE_BITS = 0b0111;
const CONTROLLER_BIT = 0b1000;

export type Owner = 'command' | 'controller';

export interface Marks {
  /** By the name of the partition. */
  readonly owners: ReadonlyMap<string, Owner>;
  readonly topics: ReadonlySet<string>;
  /** A bit for each of `rateSettings` that we have set. */
  readonly rates: number;
  /** Empty for the marks of a version that writes none. */
  readonly stamps: ReadonlySet<number>;
}

export function marksOf({ topicSettings, brokerSettings }: ClusterState): Marks {
  const marks = { owners: new Map<string, Owner>(), topics: new Set<string>(), rates: 0, stamps: new Set<number>() };
  for (const [topic, settings] of topicSettings)
    for (const { partition, brokerId } of listSettings.flatMap((name) => entriesOf(settings.get(name)))) {
      if (isStamp(brokerId)) marks.stamps.add(brokerId);
      if (brokerId < FIRST_MARK) continue;
      marks.owners.set(nameOf({ topic, partition }), (brokerId & CONTROLLER_BIT) === 0 ? 'command' : 'controller');
      marks.topics.add(topic);
      marks.rates |= brokerId & RATE_BITS;
    }
  for (const [bit, name] of rateSettings.entries()) {
    const value = brokerSettings.get('')?.get(name);
    if (value !== undefined && marks.stamps.size > 0 && !marks.stamps.has(stampOf(value))) marks.rates &= ~(1 << bit);
  }
  return marks;
}

/** A list that is `*` can have no other entry, so a topic with two such lists has no place for marks. */
export function throttlesAllReplicas({ topicSettings }: ClusterState, topic: string): boolean {
  return listSettings.every((name) => topicSettings.get(topic)?.get(name)?.trim() === '*');
}

/** Names the rates that somebody else has set, which stay in force; null if there are none. */
export function foreignRates(state: ClusterState): string | null {
  const { rates } = marksOf(state);
  const found = [...state.brokerSettings].flatMap(([broker, settings]) =>
    rateSettings
      .filter((name, bit) => settings.has(name) && (broker !== '' || (rates & (1 << bit)) === 0))
      .map((name) => `${name} of ${broker === '' ? 'all brokers' : `broker ${broker}`}`),
  );
  return found.length === 0 ? null : listed(found);
}

export class Throttles {
  readonly #port: ClusterPort;
  readonly #mark: number;
  /** The last change of each topic that has marks. Empty if it is unknown. */
  readonly #written: Map<string, string>;
  readonly #writtenRates = new Map<string, number>();
  /** The oldest comes first. */
  #stamps: readonly number[];

  constructor(port: ClusterPort, owner: Owner, state: ClusterState) {
    const { topics, rates, stamps } = marksOf(state);
    const unset = rateSettings.reduce(
      (bits, name, bit) => (state.brokerSettings.get('')?.has(name) === true ? bits : bits | (1 << bit)),
      0,
    );
    this.#port = port;
    this.#mark = FIRST_MARK | rates | unset | (owner === 'controller' ? CONTROLLER_BIT : 0);
    this.#written = new Map(Array.from(topics, (topic) => [topic, '']));
    this.#stamps = [...stamps];
    for (const [bit, name] of rateSettings.entries()) {
      const value = state.brokerSettings.get('')?.get(name);
      if (value !== undefined && (rates & (1 << bit)) !== 0) this.#addStamp(value);
    }
  }

  /** Throttles these moves and no others. Some mark exists for as long as the rates do, so that a successor knows that they are ours. */
  async cover(state: ClusterState, moves: readonly Move[], bytesPerSecond: number): Promise<void> {
    if (moves.length === 0) return;
    const rates = this.#ownRates(state);
    this.#addStamp(bytesPerSecond);
    const topics = new Set(moves.map(({ topic }) => topic));
    const changed = Array.from(topics, (topic) => this.#lists(state, topic, moves)).filter(
      (lists) => this.#written.get(lists.name) !== JSON.stringify(lists),
    );
    for (const { name } of changed) this.#written.set(name, '');
    await this.#alter(changed);
    for (const lists of changed) this.#written.set(lists.name, JSON.stringify(lists));
    // Another command removes the rates if it ends between two of our moves.
    const isRemoved = (name: string): boolean => changed.length > 0 && state.brokerSettings.get('')?.has(name) !== true;
    const due = rates.filter((name) => this.#writtenRates.get(name) !== bytesPerSecond || isRemoved(name));
    await this.#setRates(due, String(bytesPerSecond));
    for (const name of due) this.#writtenRates.set(name, bytesPerSecond);
    await this.#clear(
      state,
      [...this.#written.keys()].filter((topic) => !topics.has(topic)),
    );
  }

  /** Returns false if there was nothing to remove. */
  async remove(state: ClusterState): Promise<boolean> {
    if (this.#written.size === 0) return false;
    this.#writtenRates.clear();
    await this.#setRates(this.#ownRates(state), null);
    await this.#clear(state, [...this.#written.keys()]);
    return true;
  }

  async #clear(state: ClusterState, topics: readonly string[]): Promise<void> {
    await this.#alter(topics.map((topic) => this.#lists(state, topic, [])));
    for (const topic of topics) this.#written.delete(topic);
  }

  async #setRates(names: readonly string[], value: string | null): Promise<void> {
    if (names.length > 0) await this.#alter([{ type: 'broker', name: '', changes: names.map((name) => ({ name, value })) }]);
  }

  /** Leaves out the rates that somebody else has set meanwhile. It adopts those of another command, whose stamps we overwrite. */
  #ownRates(state: ClusterState): string[] {
    const { stamps } = marksOf(state);
    const own: string[] = [];
    for (const name of rateSettings.filter((_, bit) => (this.#mark & (1 << bit)) !== 0)) {
      const value = state.brokerSettings.get('')?.get(name);
      if (value !== undefined && !this.#stamps.includes(stampOf(value))) {
        if (!stamps.has(stampOf(value))) continue;
        this.#addStamp(value);
      }
      own.push(name);
    }
    return own;
  }

  #addStamp(rate: string | number): void {
    const stamp = stampOf(rate);
    this.#stamps = [...this.#stamps.filter((other) => other !== stamp), stamp].slice(-MAX_STAMPS);
  }

  #lists(state: ClusterState, topic: string, moves: readonly Move[]): SettingChanges {
    const ofTopic = moves.filter((move) => move.topic === topic);
    const stamps = ofTopic.slice(-1).flatMap(({ partition }) => this.#stamps.map((stamp) => `${partition}:${stamp}`));
    const changes = listSettings.map((name) => {
      const current = state.topicSettings.get(topic)?.get(name);
      if (current?.trim() === '*') return { name, value: '*' };
      const own = ofTopic.flatMap(({ partition, from, to }) =>
        [this.#mark, ...(name === LEADER_REPLICAS ? from : to.filter((id) => !from.includes(id)))].map((id) => `${partition}:${id}`),
      );
      return { name, value: [...new Set([...foreignEntries(current), ...own, ...stamps])].join(',') || null };
    });
    return { type: 'topic', name: topic, changes };
  }

  async #alter(resources: readonly SettingChanges[]): Promise<void> {
    if (resources.length === 0) return;
    for (const error of await this.#port.alterConfigs(resources)) if (error.code !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) throw error;
  }
}

function stampOf(rate: string | number): number {
  return FIRST_STAMP + (Number(rate) % STAMP_COUNT);
}

function isStamp(brokerId: number): boolean {
  return brokerId >= FIRST_STAMP && brokerId < FIRST_MARK;
}

function foreignEntries(list: string | undefined): string[] {
  const marked = new Set<number>();
  return entriesOf(list).flatMap(({ partition, brokerId }) => {
    if (brokerId >= FIRST_MARK) marked.add(partition);
    if (isStamp(brokerId)) marked.clear();
    return marked.has(partition) || isStamp(brokerId) ? [] : [`${partition}:${brokerId}`];
  });
}

function entriesOf(list: string = ''): { partition: number; brokerId: number }[] {
  return Array.from(list.matchAll(/(\d+):(\d+)/g), ([, partition, brokerId]) => ({
    partition: Number(partition),
    brokerId: Number(brokerId),
  }));
}
