/** The group coordinators of this node, and what they do without a request: offsets expire, and go with deleted topics. */
import {
  type CoordinatorRecord,
  decodeCoordinatorRecord,
  encodeCoordinatorRecord,
  GroupCoordinator,
  type GroupEnvironment,
  type GroupEvent,
} from '@millrace/coordinator';
import type { Platform, Timer } from '@millrace/platform';
import { CoordinatorMetrics } from '../metrics/coordinator-metrics.js';
import { GroupCounts } from '../metrics/group-counts.js';
import type { CoordinatorType } from './coordinator-runtime.js';
import { Coordinators } from './coordinators.js';

export interface GroupCoordinatorsOptions {
  readonly environment: GroupEnvironment;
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
    this.#scheduleExpiry();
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
