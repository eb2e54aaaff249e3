/** Consumer groups, streams groups and share groups, and how far they are behind. */
import type { Admin, GroupListing } from '@millrace/client';
import type { Clock } from '@millrace/platform';
import { mapConcurrently } from '@millrace/platform/map-concurrently';
import { firstUnfinished } from '@millrace/rules/reset-plan';
import type { GroupPartition, GroupRow, History } from './api.js';
import type { BrokerWatch } from './broker-watch.js';
import { type ClusterWatch, sum, unlessSlow } from './cluster-watch.js';
import { Measurements } from './measurements.js';
import { SharedRead } from './shared-read.js';

export interface WatchedGroup {
  readonly listing: GroupListing;
  /** Null if no broker lists the group while a coordinator is down. Only its name and its topics are known then. */
  readonly coordinatorId: number | null;
  readonly row: GroupRow;
  /** With committed offsets only; no members. */
  readonly partitions: readonly GroupPartition[];
  /** The lag just after its last commit. Null if none was seen. */
  readonly lagAtCommit: number | null;
}

interface GroupMeasurements {
  readonly lag: Measurements;
  readonly partitions: Map<string, Measurements>;
}

/** The memory for histories has a limit. */
const MAX_PARTITION_HISTORIES = 64;
/** Charts show the partitions that are furthest behind. */
const SHOWN_HISTORIES = 8;
/** After a longer pause, a commit that is seen for the first time may be old. */
const MAX_COMMIT_AGE_MS = 10_000;

export class GroupWatch {
  readonly #admin: Admin;
  readonly #clock: Clock;
  readonly #cluster: ClusterWatch;
  readonly #brokers: BrokerWatch;
  readonly #shared: SharedRead<ReadonlyMap<string, WatchedGroup>>;
  #isComplete = true;
  /** Lags are as old as the end offsets that they were computed from. */
  #pictureAgeMs = 0;
  #measurements = new Map<string, GroupMeasurements>();
  #last: { readonly groups: ReadonlyMap<string, WatchedGroup>; readonly timeMs: number } | null = null;

  constructor(admin: Admin, clock: Clock, cluster: ClusterWatch, brokers: BrokerWatch) {
    this.#admin = admin;
    this.#clock = clock;
    this.#cluster = cluster;
    this.#brokers = brokers;
    this.#shared = new SharedRead(
      clock,
      () => this.#take(),
      () => !this.#isComplete,
    );
  }

  /** False if a coordinator is down, so that the last reading may lack groups. */
  get isComplete(): boolean {
    return this.#isComplete;
  }

  get ageMs(): number {
    return this.#shared.ageMs + this.#pictureAgeMs;
  }

  read(): Promise<ReadonlyMap<string, WatchedGroup>> {
    return this.#shared.get();
  }

  refresh(): void {
    this.#shared.forget();
  }

  historiesOf(groupId: string): {
    lagHistory: History;
    partitionHistories: Record<string, History>;
    lagBefore(periodMs: number): number | null;
  } {
    const measured = this.#measurements.get(groupId);
    const worst = [...(measured?.partitions ?? [])].toSorted(
      ([, left], [, right]) => (right.valueBefore(0) ?? 0) - (left.valueBefore(0) ?? 0),
    );
    return {
      lagHistory: measured?.lag.history ?? { times: [], values: [] },
      partitionHistories: Object.fromEntries(worst.slice(0, SHOWN_HISTORIES).map(([key, measurements]) => [key, measurements.history])),
      lagBefore: (periodMs) => measured?.lag.valueBefore(periodMs) ?? null,
    };
  }

  async #take(): Promise<ReadonlyMap<string, WatchedGroup>> {
    const { cluster, topics } = await this.#cluster.read();
    const pictureAgeMs = this.#cluster.ageMs;
    const lists = await this.#brokers.fromEach(cluster, async (coordinatorId, signal) => {
      const own = await this.#admin.listGroups({ brokerIds: [coordinatorId], signal });
      return own.map((listing) => ({ ...listing, coordinatorId }));
    });
    const listed = lists.flatMap((list) => list ?? []);
    const isComplete = !lists.includes(null) && (topics.get('__consumer_offsets')?.row.withoutLeader ?? 0) === 0;
    // The protocol does not fix the case of a type.
    const listings = listed.map((listing) => ({ ...listing, type: listing.type.toLowerCase() }));
    const groups = new Map<string, WatchedGroup>();
    const measured = new Map<string, GroupMeasurements>();
    const nowMs = this.#clock.now();
    const endOf = (topic: string, partition: number): number | null => topics.get(topic)?.partitionRows[partition]?.endOffset ?? null;
    const read = await mapConcurrently(listings, ({ coordinatorId, ...listing }) =>
      this.#brokers.unlessDown(coordinatorId, (signal) => this.#partitionsOf(listing, endOf, signal)).catch(() => []),
    );
    const withTrueLag = await this.#beyondEnds(read.flat());
    for (const [index, { coordinatorId, ...listing }] of listings.entries()) {
      const partitions = read[index]!.map(withTrueLag);
      // A negative lag must not hide the records that wait in other partitions.
      const lag = partitions.length === 0 ? null : sum(partitions.map((one) => one.lag && Math.max(0, one.lag)));
      const isBeyondEnd = partitions.some((one) => (one.lag ?? 0) < 0);
      const { groupId, state, type } = listing;
      const names = [...new Set(partitions.map(({ topic }) => topic))];
      const before = nowMs - (this.#last?.timeMs ?? 0) <= MAX_COMMIT_AGE_MS ? this.#last?.groups.get(groupId) : undefined;
      const hasCommitted = before !== undefined && committedSum(before.partitions) !== committedSum(partitions);
      const lagAtCommit = hasCommitted ? lag : (before?.lagAtCommit ?? null);
      groups.set(groupId, {
        listing,
        coordinatorId,
        partitions,
        lagAtCommit,
        row: { groupId, state, type: type === '' ? 'classic' : type, topics: names, lag, ...(isBeyondEnd && { isBeyondEnd }) },
      });
      const measurements = this.#measurements.get(groupId) ?? { lag: new Measurements(), partitions: new Map<string, Measurements>() };
      measured.set(groupId, measurements);
      if (lag !== null) measurements.lag.add(nowMs, lag);
      for (const partition of partitions.slice(0, MAX_PARTITION_HISTORIES)) {
        const key = `${partition.topic}-${partition.partition}`;
        const ofPartition = measurements.partitions.get(key) ?? new Measurements();
        measurements.partitions.set(key, ofPartition);
        if (partition.lag !== null) ofPartition.add(nowMs, partition.lag);
      }
    }
    for (const [groupId, before] of isComplete ? [] : (this.#last?.groups ?? []))
      if (!groups.has(groupId)) groups.set(groupId, unknown(before));
    this.#isComplete = isComplete;
    this.#pictureAgeMs = pictureAgeMs;
    this.#measurements = measured;
    this.#last = { groups, timeMs: nowMs };
    return new Map([...groups].toSorted(([left], [right]) => (left < right ? -1 : 1)));
  }

  /** An offset is often beyond an end that was read earlier. Only an end that is read after it shows that the lag is negative. */
  async #beyondEnds(all: readonly GroupPartition[]): Promise<(row: GroupPartition) => GroupPartition> {
    const keyOf = ({ topic, partition }: Pick<GroupPartition, 'topic' | 'partition'>): string => `${topic}-${partition}`;
    const ahead = all.filter(({ committed, end }) => (committed ?? 0) > (end ?? Infinity));
    const questions = new Map(ahead.map((one) => [keyOf(one), { topic: one.topic, partition: one.partition, at: 'latest' as const }]));
    const found = ahead.length === 0 ? null : await unlessSlow(this.#admin.listOffsets([...questions.values()]).catch(() => null));
    const ends = new Map(found?.map((one) => [keyOf(one), one.offset]));
    return (row) => {
      const end = ends.get(keyOf(row)) ?? Infinity;
      return row.committed !== null && row.committed > end ? { ...row, end, lag: end - row.committed } : row;
    };
  }

  /** Asks the coordinator. `endOf` must not be newer than its response. */
  async #partitionsOf(
    { groupId, type, protocolType }: GroupListing,
    endOf: (topic: string, partition: number) => number | null,
    signal: AbortSignal,
  ): Promise<GroupPartition[]> {
    if (type === 'share') {
      const offsets = await this.#admin.listShareGroupOffsets(groupId, undefined, { signal });
      return offsets.map(({ topic, partition, startOffset, lag }) => {
        const end = endOf(topic, partition);
        return {
          topic,
          partition,
          committed: startOffset === null ? null : firstUnfinished({ offset: startOffset, lag }, end ?? 0),
          end,
          lag: lag ?? (startOffset === null || end === null ? null : Math.max(0, end - startOffset)),
          memberId: null,
        };
      });
    }
    if (!['consumer', 'streams', ''].includes(protocolType)) return [];
    const offsets = await this.#admin.listConsumerGroupOffsets(groupId, undefined, { signal });
    return offsets
      .map(({ topic, partition, offset }) => {
        const end = endOf(topic, partition);
        return { topic, partition, committed: offset, end, lag: end === null ? null : Math.max(0, end - offset), memberId: null };
      })
      .toSorted((left, right) => (left.topic === right.topic ? left.partition - right.partition : left.topic < right.topic ? -1 : 1));
  }
}

function unknown({ listing, row }: WatchedGroup): WatchedGroup {
  return { listing, coordinatorId: null, partitions: [], lagAtCommit: null, row: { ...row, state: '', lag: null } };
}

function committedSum(partitions: readonly GroupPartition[]): number | null {
  return sum(partitions.map(({ committed }) => committed ?? 0));
}
