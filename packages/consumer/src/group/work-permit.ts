/**
 * Decides whether a consumer may begin work on a record: only while its group cannot have removed it. A removed member learns of that
 * late, and would meanwhile overwrite the newer results of its successor. Everything that hands out records or calls the application asks here.
 */
import type { HealthProblem, TimeSlice } from '@millrace/network-client';
import type { Clock, Logger } from '@millrace/platform';
import type { Assignment } from '../assignment.js';
import type { GroupMembership } from './group-membership.js';

/** The restart of a proxy or the move of a coordinator is over sooner, and must not take a service out of its load balancer. */
const REPORT_AFTER_MS = 5_000;
const WARNING_INTERVAL_MS = 60_000;

export interface WorkPermitParts {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly slice: TimeSlice;
  readonly groupId: string | null;
  readonly assigned: Assignment;
  /** Null without a group, and while the partitions are chosen with `assign`. */
  membership(): GroupMembership | null;
}

export class WorkPermit {
  readonly #parts: WorkPermitParts;
  /** Since when the consumer has partitions that it must not work on. */
  #waitingSinceMs: number | null = null;
  /** The number of warnings of this wait. */
  #warnings = 0;

  constructor(parts: WorkPermitParts) {
    this.#parts = parts;
  }

  get isHeld(): boolean {
    return this.#isHeldAt(this.#parts.clock.monotonic());
  }

  /** The permit is held, and the time slice is not over. Loops ask before each record, so both share one reading of the clock. */
  get mayGoOn(): boolean {
    const nowMs = this.#parts.clock.monotonic();
    return !this.#parts.slice.isOverAt(nowMs) && this.#isHeldAt(nowMs);
  }

  /** The group has gone on without the member, so the permit does not come back for the partitions that it has. */
  get isLost(): boolean {
    return this.#parts.membership()?.isLost === true;
  }

  /** For `health`. */
  get problems(): HealthProblem[] {
    const waitedMs = this.#waitedMs();
    if (waitedMs < REPORT_AFTER_MS) return [];
    const wait = `has waited for ${Math.floor(waitedMs / 1000)} seconds for the coordinator of group '${this.#parts.groupId}'`;
    return [{ code: 'NOT_IN_GROUP', text: `the consumer ${wait} to confirm its membership, and processes no records` }];
  }

  /** Logs a long wait, and its end. Call it in each round of a poll, and when a response confirms the membership. */
  review(): void {
    const { logger, groupId: group } = this.#parts;
    const waitedMs = Math.round(this.#waitedMs());
    if (waitedMs >= REPORT_AFTER_MS + this.#warnings * WARNING_INTERVAL_MS) {
      this.#warnings = 1 + Math.floor((waitedMs - REPORT_AFTER_MS) / WARNING_INTERVAL_MS);
      const text = 'processing is paused until the coordinator confirms that this consumer is still a member of its group';
      logger.warn(text, { group, waitedMs });
    } else if (this.#warnings > 0 && this.#waitingSinceMs === null) {
      this.#warnings = 0;
      if (this.isHeld) logger.info('the coordinator has confirmed the membership, so processing continues', { group });
    }
  }

  #isHeldAt(nowMs: number): boolean {
    const membership = this.#parts.membership();
    return membership === null || nowMs < membership.confirmedUntilMs;
  }

  #waitedMs(): number {
    const nowMs = this.#parts.clock.monotonic();
    const isWaiting = this.#parts.assigned.size > 0 && !this.#isHeldAt(nowMs);
    this.#waitingSinceMs = isWaiting ? (this.#waitingSinceMs ?? nowMs) : null;
    return nowMs - (this.#waitingSinceMs ?? nowMs);
  }
}
