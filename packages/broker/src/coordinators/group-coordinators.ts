/** The group coordinators of this node, and what they do without a request: offsets expire, and go with deleted topics. */
import {
  type CoordinatorRecord,
  type Decision,
  decodeCoordinatorRecord,
  encodeCoordinatorRecord,
  GroupCoordinator,
  type GroupEnvironment,
  type GroupEvent,
  type RequestMeans,
} from '@millrace/coordinator';
import type { Platform, Timer } from '@millrace/platform';
import { hasReconnectsTag, type Tagged } from '@millrace/protocol/internal';
import type { WatchedConnection } from '../metadata/broker-processes.js';
import { CoordinatorMetrics } from '../metrics/coordinator-metrics.js';
import { GroupCounts } from '../metrics/group-counts.js';
import type { CoordinatorType } from './coordinator-runtime.js';
import { Coordinators } from './coordinators.js';
import { MemberProcesses } from './member-processes.js';

/** A member learns from a heartbeat that another one was removed, so the default of five seconds would more than double the pause. */
const FAST_HEARTBEAT_INTERVAL_MS = 3_000;

/** A JoinGroup, a SyncGroup or a heartbeat of any protocol. */
export interface MemberRequest extends Tagged {
  readonly groupId: string;
  readonly memberId: string;
}

export interface GroupCoordinatorsOptions {
  readonly environment: GroupEnvironment;
  /** millrace.fast.failover.enable */
  readonly hasFastFailover: boolean;
  /** Whether the user has set a setting of a group, such as `share.session.timeout.ms`. */
  readonly isGiven: (groupId: string, name: string) => boolean;
  /** offsets.commit.timeout.ms */
  readonly commitTimeoutMs: number;
  /** offsets.topic.compression.codec */
  readonly codec: number;
  /** offsets.retention.check.interval.ms */
  readonly expiryIntervalMs: number;
  /** millrace.idle.offsets.max.bytes */
  readonly idleOffsetsMaxBytes: number;
  /** offsets.topic.num.partitions */
  readonly partitionsWhenNew: number;
}

export class GroupCoordinators extends Coordinators<GroupCoordinator, CoordinatorRecord, GroupEvent> {
  readonly counts: GroupCounts;
  readonly #platform: Platform;
  readonly #expiryIntervalMs: number;
  readonly #idleOffsetsMaxBytes: number;
  readonly #hasFastFailover: boolean;
  readonly #isGiven: GroupCoordinatorsOptions['isGiven'];
  /** By partition. */
  readonly #processes = new Map<number, MemberProcesses>();
  #expiry: Timer | null = null;

  constructor(platform: Platform, options: GroupCoordinatorsOptions) {
    const counts = new GroupCounts(platform.clock);
    const type: CoordinatorType<GroupCoordinator, CoordinatorRecord, GroupEvent> = {
      create: () => new GroupCoordinator(options.environment),
      encode: encodeCoordinatorRecord,
      decode: decodeCoordinatorRecord,
      commitTimeoutMs: options.commitTimeoutMs,
      codec: options.codec,
      metrics: new CoordinatorMetrics(platform.clock),
      onAppended: (records, isRequested) => counts.appended(records, isRequested),
    };
    super(platform, type, options.partitionsWhenNew);
    this.#platform = platform;
    this.counts = counts;
    this.#expiryIntervalMs = options.expiryIntervalMs;
    this.#idleOffsetsMaxBytes = options.idleOffsetsMaxBytes;
    this.#hasFastFailover = options.hasFastFailover;
    this.#isGiven = options.isGiven;
    this.#scheduleExpiry();
  }

  /** As `handle`, for a request that shows that a member runs, and on which connection. */
  handleFromMember<Res>(
    request: MemberRequest,
    connection: WatchedConnection,
    decide: (core: GroupCoordinator, means: RequestMeans) => Decision,
    failure: (errorCode: number) => Res,
  ): Promise<Res> {
    const { groupId, memberId } = request;
    const response = this.handle(groupId, decide, failure);
    const runtime = this.runtimeOf(groupId);
    if (!this.#hasFastFailover || runtime === undefined || runtime.core === null) return response;
    const index = this.partitionFor(groupId);
    const processes = this.#processes.get(index) ?? new MemberProcesses(this.#platform, runtime);
    this.#processes.set(index, processes);
    if (memberId === '') return response.finally(processes.noteJoining(groupId, connection));
    const kind = runtime.core.memberKind(groupId, memberId);
    if (kind === null) return response;
    // A classic member has its own session timeout, and makes no announcement if the user has set it.
    const keepsSession = kind.isStatic || (kind.protocol !== 'classic' && this.#isGiven(groupId, `${kind.protocol}.session.timeout.ms`));
    processes.noteHeartbeat(groupId, memberId, connection, hasReconnectsTag(request) && !keepsSession);
    return response;
  }

  /** When a member should send its next heartbeat, to learn at once that another one is removed. Infinity: no sooner than usual. */
  nextHeartbeatMs(request: MemberRequest): number {
    if (!hasReconnectsTag(request)) return Infinity;
    return this.#processes.get(this.partitionFor(request.groupId))?.msUntilVerdict(request.groupId) ?? Infinity;
  }

  /** Shortens the heartbeat interval in the response to a member that takes part in fast failover. */
  withNextHeartbeat<Res extends { readonly heartbeatIntervalMs: number }>(
    protocol: 'consumer' | 'share' | 'streams',
    request: MemberRequest,
    response: Res,
  ): Res {
    if (!this.#hasFastFailover || !hasReconnectsTag(request)) return response;
    const usualMs = this.#isGiven(request.groupId, `${protocol}.heartbeat.interval.ms`) ? Infinity : FAST_HEARTBEAT_INTERVAL_MS;
    return { ...response, heartbeatIntervalMs: Math.min(response.heartbeatIntervalMs, usualMs, this.nextHeartbeatMs(request)) };
  }

  override closePartition(index: number): void {
    this.#processes.get(index)?.close();
    this.#processes.delete(index);
    super.closePartition(index);
  }

  onPartitionsDeleted(partitions: readonly { topic: string; partition: number }[]): void {
    this.decideInAll((core) => core.onPartitionsDeleted(partitions));
  }

  override close(): void {
    this.#expiry?.cancel();
    super.close();
  }

  #scheduleExpiry(): void {
    const run = (): void => {
      const { timers, logger } = this.#platform;
      timers.runStepped(this.#expire()).catch((error: unknown) => logger.error('cannot expire offsets', { error }));
      this.#scheduleExpiry();
    };
    this.#expiry = this.#platform.timers.schedule(this.#expiryIntervalMs, run, { keepAlive: false });
  }

  /** The memory limit covers all coordinators of the node, so the oldest offsets go first whichever partition has them. */
  *#expire(): Generator<void, void, void> {
    const { clock, logger } = this.#platform;
    const bytesByTime = new Map<number, number>();
    for (const core of [...this.active()]) {
      core.idleOffsets(clock.now(), (sinceMs, bytes) => bytesByTime.set(sinceMs, (bytesByTime.get(sinceMs) ?? 0) + bytes));
      yield;
    }
    let room = this.#idleOffsetsMaxBytes;
    const evictUntilMs = Float64Array.from(bytesByTime.keys())
      .sort()
      .findLast((sinceMs) => (room -= bytesByTime.get(sinceMs)!) < 0);
    if (evictUntilMs !== undefined)
      logger.warn(
        'the offsets of idle groups have reached their memory limit, so the oldest ones expire early. Delete unused groups, ' +
          'or raise millrace.idle.offsets.max.bytes',
        { maxBytes: this.#idleOffsetsMaxBytes, idleSince: new Date(evictUntilMs).toISOString() },
      );
    this.decideInSteps((core, now) => core.expireOffsets(now, evictUntilMs));
  }
}
