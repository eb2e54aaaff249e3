/** What Kafka's metrics of a consumer show: its polls, its group, and what it fetches, also for each topic and partition. */
import { type ClientMetrics, type NetworkClient } from '@millrace/network-client';
import { type Clock, countOf, Measurement, type Readings, sizeOf, sumOf } from '@millrace/platform';
import type { RebalanceTrace } from './group/rebalance-trace.js';
import type { PartitionState } from './partition-state.js';

const SECONDS_OF_AN_HOUR = 3600;

/** Time inside and between calls of `poll`. */
export class PollMetrics {
  readonly #clock: Clock;
  readonly #betweenMs: Measurement;
  readonly #insideMs: Measurement;
  /** When the last poll began. */
  #lastMs: number | null = null;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#betweenMs = new Measurement(clock);
    this.#insideMs = new Measurement(clock);
  }

  begin(): void {
    const nowMs = this.#clock.monotonic();
    if (this.#lastMs !== null) this.#betweenMs.record(nowMs - this.#lastMs);
    this.#lastMs = nowMs;
  }

  end(): void {
    this.#insideMs.record(this.#clock.monotonic() - this.#lastMs!);
  }

  get readings(): Readings {
    return {
      ...sizeOf('time-between-poll', this.#betweenMs),
      'last-poll-seconds-ago': () => (this.#lastMs === null ? -1 : Math.floor((this.#clock.monotonic() - this.#lastMs) / 1000)),
      'poll-idle-ratio-avg': () => Math.min(1, this.#insideMs.rate / 1000),
    };
  }
}

/** What became of the records whose handler has failed in `run`. */
export class FailureMetrics {
  failedCalls = 0;
  /** In place or through a retry topic. */
  retries = 0;
  deadLetters = 0;

  get readings(): Readings {
    return {
      'failed-calls-total': () => this.failedCalls,
      'retries-total': () => this.retries,
      'dead-letters-total': () => this.deadLetters,
    };
  }
}

/** The rebalances of a member, and the time that the application took for them. */
export class RebalanceMetrics {
  readonly assignedMs: Measurement;
  readonly revokedMs: Measurement;
  readonly lostMs: Measurement;
  readonly #clock: Clock;
  readonly #durationMs: Measurement;
  readonly #failed: Measurement;
  readonly #trace: RebalanceTrace | undefined;
  #begunMs: number | null = null;
  #lastMs: number | null = null;

  constructor(clock: Clock, trace?: RebalanceTrace) {
    this.#clock = clock;
    this.#trace = trace;
    this.assignedMs = new Measurement(clock);
    this.revokedMs = new Measurement(clock);
    this.lostMs = new Measurement(clock);
    this.#durationMs = new Measurement(clock);
    this.#failed = new Measurement(clock);
  }

  /** A rebalance begins, unless one is under way. */
  begin(): void {
    this.#trace?.begin();
    this.#begunMs ??= this.#clock.monotonic();
  }

  complete(): void {
    this.#trace?.complete();
    if (this.#begunMs === null) return;
    this.#lastMs = this.#clock.monotonic();
    this.#durationMs.record(this.#lastMs - this.#begunMs);
    this.#begunMs = null;
  }

  fail(): void {
    this.#failed.record(1);
  }

  async measure(into: Measurement, listener: () => void | Promise<void>): Promise<void> {
    const begunMs = this.#clock.monotonic();
    try {
      await listener();
    } finally {
      into.record(this.#clock.monotonic() - begunMs);
    }
  }

  get readings(): Readings {
    return {
      'rebalance-total': () => this.#durationMs.count,
      'rebalance-rate-per-hour': () => this.#durationMs.countRate * SECONDS_OF_AN_HOUR,
      'failed-rebalance-total': () => this.#failed.count,
      'failed-rebalance-rate-per-hour': () => this.#failed.countRate * SECONDS_OF_AN_HOUR,
      ...sizeOf('rebalance-latency', this.#durationMs),
      'rebalance-latency-total': () => this.#durationMs.total,
      'last-rebalance-seconds-ago': () => (this.#lastMs === null ? -1 : Math.floor((this.#clock.monotonic() - this.#lastMs) / 1000)),
      ...sizeOf('partition-assigned-latency', this.assignedMs),
      ...sizeOf('partition-revoked-latency', this.revokedMs),
      ...sizeOf('partition-lost-latency', this.lostMs),
    };
  }
}

/** The requests of a group's member, whatever the group's protocol. */
export function memberReadings({ traffic }: NetworkClient): Readings {
  const heartbeats = traffic.watch('Heartbeat', 'ConsumerGroupHeartbeat', 'ShareGroupHeartbeat');
  const joins = traffic.watch('JoinGroup').latencyMs;
  const syncs = traffic.watch('SyncGroup').latencyMs;
  const commits = traffic.watch('OffsetCommit').latencyMs;
  return {
    ...countOf('heartbeat', heartbeats.latencyMs),
    'heartbeat-response-time-max': () => heartbeats.latencyMs.max,
    'last-heartbeat-seconds-ago': () => heartbeats.secondsAgo,
    ...countOf('join', joins),
    ...sizeOf('join-time', joins),
    ...countOf('sync', syncs),
    ...sizeOf('sync-time', syncs),
    ...countOf('commit', commits),
    ...sizeOf('commit-latency', commits),
  };
}

class Consumed {
  /** Records of each poll. */
  readonly records: Measurement;
  /** Bytes of each partition in a response. */
  readonly bytes: Measurement;

  constructor(clock: Clock) {
    this.records = new Measurement(clock);
    this.bytes = new Measurement(clock);
  }

  get readings(): Readings {
    const { records, bytes } = this;
    return {
      ...sumOf('records-consumed', records),
      ...sumOf('bytes-consumed', bytes),
      ...sizeOf('fetch-size', bytes),
      'records-per-request-avg': () => records.average,
    };
  }
}

interface Distances {
  readonly lag: Measurement;
  readonly lead: Measurement;
}

export class FetchMetrics {
  readonly #client: NetworkClient;
  readonly #metrics: ClientMetrics;
  readonly #all: Consumed;
  readonly #byTopic = new Map<string, Consumed>();
  readonly #byPartition = new Map<PartitionState, Distances>();
  readonly #assigned: ReadonlyMap<string, PartitionState>;
  readonly #lagOf: (state: PartitionState) => number;
  #missedOffsets = 0;

  /** @param lagOf how many records the consumer has not returned yet; NaN if that is unknown */
  constructor(
    client: NetworkClient,
    metrics: ClientMetrics,
    assigned: ReadonlyMap<string, PartitionState>,
    lagOf: (state: PartitionState) => number,
  ) {
    this.#client = client;
    this.#metrics = metrics;
    this.#assigned = assigned;
    this.#lagOf = lagOf;
    this.#all = new Consumed(client.platform.clock);
    const fetched = client.traffic.watch('Fetch');
    const extreme = (of: (state: PartitionState) => number, isBetter: (value: number, best: number) => boolean) => (): number => {
      let best = Number.NaN;
      for (const state of assigned.values()) {
        const value = of(state);
        if (!Number.isNaN(value) && (Number.isNaN(best) || isBetter(value, best))) best = value;
      }
      return best;
    };
    metrics.add('consumer-fetch-manager-metrics', {
      ...this.#all.readings,
      ...countOf('fetch', fetched.latencyMs),
      ...sizeOf('fetch-latency', fetched.latencyMs),
      ...sizeOf('fetch-throttle-time', fetched.throttleMs),
      'records-lag-max': extreme(lagOf, (value, best) => value > best),
      'records-lead-min': extreme(leadOf, (value, best) => value < best),
      'missed-offsets-total': () => this.#missedOffsets,
    });
  }

  /** This many offsets were deleted before the consumer could read them. */
  missed(count: number): void {
    this.#missedOffsets += count;
  }

  get missedOffsets(): number {
    return this.#missedOffsets;
  }

  /** A response has records of this partition. */
  fetched({ topic }: PartitionState, bytes: number): void {
    this.#all.bytes.record(bytes);
    this.#topic(topic).bytes.record(bytes);
  }

  /** A poll returns records of this partition. */
  consumed(state: PartitionState, records: number, groupId: string | null): void {
    this.#all.records.record(records);
    this.#topic(state.topic).records.record(records);
    const { clientId, instrumentation } = this.#client.settings;
    instrumentation?.received(state.topic, records, clientId, groupId);
    const { lag, lead } = this.#partition(state);
    lag.record(this.#lagOf(state));
    lead.record(leadOf(state));
  }

  /** Call this in each poll. Removes the metrics of partitions that are not assigned any more. */
  follow(): void {
    if (this.#byPartition.size > this.#assigned.size) this.#removeOld();
  }

  #removeOld(): void {
    for (const state of this.#byPartition.keys()) {
      if (this.#assigned.get(state.key) === state) continue;
      this.#byPartition.delete(state);
      this.#metrics.remove('consumer-fetch-manager-metrics', tagsOf(state));
    }
  }

  #topic(topic: string): Consumed {
    let consumed = this.#byTopic.get(topic);
    if (consumed === undefined) {
      consumed = new Consumed(this.#client.platform.clock);
      this.#byTopic.set(topic, consumed);
      this.#metrics.add('consumer-fetch-manager-metrics', consumed.readings, { topic });
    }
    return consumed;
  }

  #partition(state: PartitionState): Distances {
    let distances = this.#byPartition.get(state);
    if (distances === undefined) {
      this.#removeOld();
      const { clock } = this.#client.platform;
      distances = { lag: new Measurement(clock), lead: new Measurement(clock) };
      const { lag, lead } = distances;
      this.#byPartition.set(state, distances);
      const readings = {
        'records-lag': () => this.#lagOf(state),
        ...sizeOf('records-lag', lag),
        'records-lead': () => leadOf(state),
        'records-lead-avg': () => lead.average,
        'records-lead-min': () => lead.min,
        'preferred-read-replica': () => state.readReplica?.nodeId ?? -1,
      };
      this.#metrics.add('consumer-fetch-manager-metrics', readings, tagsOf(state));
    }
    return distances;
  }
}

function tagsOf({ topic, partition }: PartitionState): Record<string, string> {
  return { topic, partition: String(partition) };
}

/** What a consumer in a share group fetches and acknowledges. */
export class ShareMetrics {
  readonly failures: FailureMetrics = new FailureMetrics();
  readonly #consumed: Consumed;
  readonly #acknowledged: Measurement;
  readonly #refused: Measurement;
  readonly #rebalances: Measurement;

  constructor(client: NetworkClient, metrics: ClientMetrics, polls: PollMetrics) {
    const { clock } = client.platform;
    this.#consumed = new Consumed(clock);
    this.#acknowledged = new Measurement(clock);
    this.#refused = new Measurement(clock);
    const fetched = client.traffic.watch('ShareFetch');
    metrics.add('consumer-metrics', { ...client.traffic.readings, ...this.failures.readings });
    metrics.add('consumer-share-metrics', polls.readings);
    this.#rebalances = new Measurement(clock);
    const heartbeats = Object.entries(memberReadings(client)).filter(([name]) => name.includes('heartbeat'));
    metrics.add('consumer-share-coordinator-metrics', {
      ...Object.fromEntries(heartbeats),
      'rebalance-total': () => this.#rebalances.count,
      'rebalance-rate-per-hour': () => this.#rebalances.countRate * SECONDS_OF_AN_HOUR,
    });
    metrics.add('consumer-share-fetch-manager-metrics', {
      ...this.#consumed.readings,
      'records-per-request-max': () => this.#consumed.records.max,
      ...countOf('fetch', fetched.latencyMs),
      ...sizeOf('fetch-latency', fetched.latencyMs),
      ...sizeOf('fetch-throttle-time', fetched.throttleMs),
      ...sumOf('acknowledgements-send', this.#acknowledged),
      ...sumOf('acknowledgements-error', this.#refused),
    });
  }

  fetched(records: number, bytes: number): void {
    this.#consumed.records.record(records);
    this.#consumed.bytes.record(bytes);
  }

  /** The member has taken over a new assignment. */
  rebalanced(): void {
    this.#rebalances.record(1);
  }

  /** @param isRefused whether the broker has not stored the acknowledgements */
  acknowledged(records: number, isRefused: boolean): void {
    this.#acknowledged.record(records);
    if (isRefused) this.#refused.record(records);
  }
}

/** How far the position is from the first record; NaN if that is unknown. */
function leadOf({ hasPosition, position, logStartOffset }: PartitionState): number {
  return hasPosition && logStartOffset >= 0 ? Math.max(0, position - logStartOffset) : Number.NaN;
}
