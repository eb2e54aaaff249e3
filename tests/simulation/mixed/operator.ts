/** Creates the topics, and then uses the administrative features of the seed at random times. */
import { Admin } from '@millrace/admin';
import { resultsOf } from '@millrace/admin/internal';
import { ErrorCode } from '@millrace/protocol';
import { responseOrNull } from '../administering.js';
import { DATA_DIRECTORY } from '../broker-host.js';
import { SECOND_DIRECTORY } from '../cluster-shape.js';
import { clientNode, isCalm, pause, pick } from '../world.js';
import { clientOf, type MixedWorld } from './mixed-world.js';
import { type Feature, oneOf } from './plan.js';

type Results = readonly { readonly error: { readonly code: number; readonly retriable: boolean } | null }[];

/** What a valid request may get while nodes are unavailable, or when it is retried. */
const refusals: ReadonlySet<number> = new Set([
  ErrorCode.BROKER_NOT_AVAILABLE,
  ErrorCode.NO_REASSIGNMENT_IN_PROGRESS,
  ErrorCode.INVALID_REPLICA_ASSIGNMENT,
  ErrorCode.OFFSET_OUT_OF_RANGE,
  ErrorCode.GROUP_ID_NOT_FOUND,
]);
const MAX_OFFSET = 1_000_000;
const rates = [
  'replica.alter.log.dirs.io.max.bytes.per.second',
  'leader.replication.throttled.rate',
  'follower.replication.throttled.rate',
];

export class Operator {
  readonly #world: MixedWorld;
  readonly #admin: Admin;
  readonly #decided = new Map<string, 'commit' | 'abort'>();
  #attending: Promise<void> | null = null;
  #isClosed = false;

  constructor(world: MixedWorld) {
    this.#world = world;
    this.#admin = new Admin({ ...clientOf(world, 'operator'), defaultApiTimeoutMs: 2_000 });
  }

  async createTopics(): Promise<void> {
    const { topics, replicationFactor } = this.#world.plan;
    const throttled = { 'leader.replication.throttled.replicas': '*', 'follower.replication.throttled.replicas': '*' };
    const wanted = Array.from(topics, ([topic, configs]) => ({
      topic,
      partitions: 1,
      replicationFactor,
      configs: { ...configs, ...throttled },
    }));
    for (const { error } of await resultsOf(this.#admin.createTopics(wanted))) if (error !== null) throw error;
  }

  async run(): Promise<void> {
    const world = this.#world;
    const { plan, random, hosts } = world;
    const weight = (feature: Feature): number => (plan.has(feature) ? 4 : 0);
    if (plan.has('quotas')) await this.#setQuotas(oneOf(random, 1, 1, 500), oneOf(random, 600, 5_000));
    while (!isCalm(world)) {
      await pause(clientNode(world, 'operator').platform, random.below(1_500));
      const place = { topic: oneOf(random, 'table', 'table', 'events'), partition: 0 };
      const anyPlace = random.below(4) > 0 ? place : { topic: oneOf(random, ...world.models.keys()), partition: 0 };
      const request = pick<() => Promise<Results>>(random, [
        [2, () => this.#changeGroup()],
        [hosts.length > 1 ? 1 : 0, () => resultsOf(this.#admin.electLeaders('preferred', null))],
        [weight('DeleteRecords') / 2, () => this.#deleteRecords(place.topic)],
        [
          hosts.length > 1 ? weight('reassignments') : 0,
          () => resultsOf(this.#admin.alterPartitionReassignments([{ ...anyPlace, replicas: this.#replicas() }])),
        ],
        // A log with one segment moves in one step, and would only use up the quota.
        [
          world.counts.acknowledged > 25 ? 2 * weight('directory moves') : 0,
          () => resultsOf(this.#admin.alterReplicaLogDirs([{ ...anyPlace, ...this.#directory(anyPlace.topic) }])),
        ],
      ]);
      await succeeds(request);
    }
    if (plan.has('quotas')) await this.#setQuotas(null, null);
    this.#attending = this.#attendDamage();
  }

  /** From the end of the faults until `close`, gives up the damaged offsets that have no other copy, and decides their transactions. */
  async #attendDamage(): Promise<void> {
    for (let current = ''; !this.#isClosed; await pause(clientNode(this.#world, 'operator').platform, 300)) {
      const changes = this.#skipSettings();
      const wanted = changes.map(({ value }) => value).join('');
      if (wanted === current) continue;
      if (await succeeds(() => resultsOf(this.#admin.alterConfigs([{ type: 'broker', name: '', changes }])))) current = wanted;
    }
  }

  #skipSettings(): { name: string; value: string }[] {
    const { hosts, models, plan } = this.#world;
    const ranges = { damaged: [] as string[], commit: [] as string[], abort: [] as string[] };
    const partitions = hosts.flatMap(({ isServing, running }) => (isServing ? [...running!.node.partitions.all()] : []));
    for (const { topic, destroyed, history, isCompacted } of models.values()) {
      const damaged = partitions.filter((partition) => partition.topic === topic && partition.log.damage.needsRepair);
      // Replicas that were compacted differently and are all damaged merge only on this command.
      const mustMerge =
        isCompacted && damaged.length >= plan.replicationFactor && damaged.some(({ lostOffsets }) => lostOffsets.length > 0);
      if (destroyed.size > 0 || mustMerge) ranges.damaged.push(`${topic}-0:0-${MAX_OFFSET}`);
      for (const { firstOffset, endOffset } of damaged.flatMap(({ undecidedTransactions }) => undecidedTransactions)) {
        const { outcome } = history.records.find(({ offset }) => offset === endOffset - 1)!;
        if (outcome !== 'open')
          this.#decided.set(`${topic}-0:${firstOffset}-${endOffset - 1}`, outcome === 'committed' ? 'commit' : 'abort');
      }
    }
    for (const [range, outcome] of this.#decided) ranges[outcome].push(range);
    return Object.entries(ranges).map(([kind, list]) => ({ name: `millrace.log.skip.${kind}.offsets`, value: list.join() }));
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#attending;
    await this.#admin.close();
  }

  /** Gives `__consumer_offsets` values and tombstones. */
  async #changeGroup(): Promise<Results> {
    const { random, counts } = this.#world;
    const group = oneOf(random, 'g', 'h');
    if (counts.commits > 0 && random.below(2) === 0) return resultsOf(this.#admin.deleteConsumerGroups([group]));
    await this.#admin.alterConsumerGroupOffsets(group, [{ topic: 'events', partition: 0, offset: counts.commits }]);
    counts.commits++;
    return [];
  }

  #deleteRecords(topic: string): Promise<Results> {
    const { random, models } = this.#world;
    const model = models.get(topic)!;
    const { endOffset } = model.history;
    const beforeOffset = random.below(6) === 0 ? endOffset : random.below(endOffset + 1);
    model.deletedBefore = Math.max(model.deletedBefore, beforeOffset);
    return resultsOf(this.#admin.deleteRecords([{ topic, partition: 0, beforeOffset }]));
  }

  /** Null cancels a reassignment. */
  #replicas(): number[] | null {
    const { random, plan } = this.#world;
    const left = plan.shape.nodes.map(({ id }) => id);
    return random.below(5) === 0
      ? null
      : Array.from({ length: plan.replicationFactor }, () => left.splice(random.below(left.length), 1)[0]!);
  }

  /** Names mostly the other directory. The current one cancels a move. */
  #directory(topic: string): { nodeId: number; path: string } {
    const { random, hosts } = this.#world;
    const index = random.below(hosts.length);
    const isInFirst = hosts[index]!.running?.node.logs.get(topic, 0)?.directory.startsWith(DATA_DIRECTORY) === true;
    return { nodeId: index + 1, path: isInFirst === random.below(8) > 0 ? SECOND_DIRECTORY : DATA_DIRECTORY };
  }

  async #setQuotas(ofCopies: number | null, ofClients: number | null): Promise<void> {
    const changes = rates.map((name) => ({ name, value: ofCopies === null ? null : String(ofCopies) }));
    const quotas = { producer_byte_rate: ofClients, consumer_byte_rate: ofClients };
    const request = async (): Promise<Results> => [
      ...(await resultsOf(this.#admin.alterConfigs([{ type: 'broker', name: '', changes }]))),
      ...(await resultsOf(this.#admin.alterClientQuotas([{ entity: { 'client-id': null }, quotas }]))),
    ];
    await this.#insist(request);
  }

  async #insist(request: () => Promise<Results>): Promise<void> {
    while (!(await succeeds(request))) await pause(clientNode(this.#world, 'operator').platform, 200);
  }
}

async function succeeds(request: () => Promise<Results>): Promise<boolean> {
  const results = await responseOrNull(request, refusals);
  for (const { error } of results ?? []) if (error !== null && !error.retriable && !refusals.has(error.code)) throw error;
  return results?.every(({ error }) => error === null) === true;
}
