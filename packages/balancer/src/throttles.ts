/**
 * Throttles the running moves (KIP-73), and removes exactly those throttles again, also after a crash.
 *
 * The cluster is the only memory. In a topic's lists of throttled replicas, each partition of ours starts with a mark: an entry for a broker
 * ID at the top of the range. The low bits of that ID say who moves the partition, and which rates we have set.
 *
 *   7:1,   0:2147483639,0:1,0:2,   3:2147483639,3:2
 *   kept   partition 0             partition 3
 *
 * The rates are defaults of all brokers, because the settings of a single broker cannot be removed while it is down.
 */
import { ErrorCode } from '@millrace/protocol';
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
const RATE_BITS = 0b0111;
const CONTROLLER_BIT = 0b1000;

export type Owner = 'command' | 'controller';

export interface Marks {
  /** By the name of the partition. */
  readonly owners: ReadonlyMap<string, Owner>;
  readonly topics: ReadonlySet<string>;
  /** A bit for each of `rateSettings` that we have set. */
  readonly rates: number;
}

export function marksOf({ topicSettings }: ClusterState): Marks {
  const marks = { owners: new Map<string, Owner>(), topics: new Set<string>(), rates: 0 };
  for (const [topic, settings] of topicSettings)
    for (const { partition, brokerId } of listSettings.flatMap((name) => entriesOf(settings.get(name)))) {
      if (brokerId < FIRST_MARK) continue;
      marks.owners.set(nameOf({ topic, partition }), (brokerId & CONTROLLER_BIT) === 0 ? 'command' : 'controller');
      marks.topics.add(topic);
      marks.rates |= brokerId & RATE_BITS;
    }
  return marks;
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
  #bytesPerSecond: number | null = null;

  constructor(port: ClusterPort, owner: Owner, state: ClusterState) {
    const { topics, rates } = marksOf(state);
    const unset = rateSettings.reduce(
      (bits, name, bit) => (state.brokerSettings.get('')?.has(name) === true ? bits : bits | (1 << bit)),
      0,
    );
    this.#port = port;
    this.#mark = FIRST_MARK | rates | unset | (owner === 'controller' ? CONTROLLER_BIT : 0);
    this.#written = new Map(Array.from(topics, (topic) => [topic, '']));
  }

  /** Throttles these moves and no others. Some mark exists for as long as the rates do, so that a successor knows that they are ours. */
  async cover(state: ClusterState, moves: readonly Move[], bytesPerSecond: number): Promise<void> {
    if (moves.length === 0) return;
    const topics = new Set(moves.map(({ topic }) => topic));
    const changed = Array.from(topics, (topic) => this.#lists(state, topic, moves)).filter(
      (lists) => this.#written.get(lists.name) !== JSON.stringify(lists),
    );
    for (const { name } of changed) this.#written.set(name, '');
    await this.#alter(changed);
    for (const lists of changed) this.#written.set(lists.name, JSON.stringify(lists));
    if (bytesPerSecond !== this.#bytesPerSecond) await this.#setRates(bytesPerSecond);
    await this.#clear(
      state,
      [...this.#written.keys()].filter((topic) => !topics.has(topic)),
    );
  }

  /** Returns false if there was nothing to remove. */
  async remove(state: ClusterState): Promise<boolean> {
    if (this.#written.size === 0) return false;
    await this.#setRates(null);
    await this.#clear(state, [...this.#written.keys()]);
    return true;
  }

  async #clear(state: ClusterState, topics: readonly string[]): Promise<void> {
    await this.#alter(topics.map((topic) => this.#lists(state, topic, [])));
    for (const topic of topics) this.#written.delete(topic);
  }

  async #setRates(bytesPerSecond: number | null): Promise<void> {
    const changes = rateSettings
      .filter((_, bit) => (this.#mark & (1 << bit)) !== 0)
      .map((name) => ({ name, value: bytesPerSecond?.toString() ?? null }));
    if (changes.length > 0) await this.#alter([{ type: 'broker', name: '', changes }]);
    this.#bytesPerSecond = bytesPerSecond;
  }

  #lists(state: ClusterState, topic: string, moves: readonly Move[]): SettingChanges {
    const changes = listSettings.map((name) => {
      const current = state.topicSettings.get(topic)?.get(name);
      if (current?.trim() === '*') return { name, value: '*' };
      const own = moves
        .filter((move) => move.topic === topic)
        .flatMap(({ partition, from, to }) =>
          [this.#mark, ...(name === LEADER_REPLICAS ? from : to.filter((id) => !from.includes(id)))].map((id) => `${partition}:${id}`),
        );
      return { name, value: [...new Set([...foreignEntries(current), ...own])].join(',') || null };
    });
    return { type: 'topic', name: topic, changes };
  }

  async #alter(resources: readonly SettingChanges[]): Promise<void> {
    if (resources.length === 0) return;
    for (const error of await this.#port.alterConfigs(resources)) if (error.code !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) throw error;
  }
}

function foreignEntries(list: string | undefined): string[] {
  const marked = new Set<number>();
  return entriesOf(list).flatMap(({ partition, brokerId }) => {
    if (brokerId >= FIRST_MARK) marked.add(partition);
    return marked.has(partition) ? [] : [`${partition}:${brokerId}`];
  });
}

function entriesOf(list: string = ''): { partition: number; brokerId: number }[] {
  return Array.from(list.matchAll(/(\d+):(\d+)/g), ([, partition, brokerId]) => ({
    partition: Number(partition),
    brokerId: Number(brokerId),
  }));
}
