/**
 * Reports a member that gets no partitions. Members share partitions, so each gets some as soon as the share coordinator has stored their
 * state. While that fails, heartbeats succeed and carry no error.
 */
import type { HealthProblem } from '@millrace/network-client';
import type { Platform } from '@millrace/platform';
import { WarningLimit } from '@millrace/platform/warnings';

const REPORT_AFTER_MS = 30_000;

export class AssignmentWait {
  readonly #platform: Platform;
  readonly #groupId: string;
  readonly #isWaiting: () => boolean;
  readonly #warnings: WarningLimit;
  #sinceMs: number | null = null;

  /** @param isWaiting whether the consumer is a member, has no partitions, and subscribes to a topic that exists */
  constructor(platform: Platform, groupId: string, isWaiting: () => boolean) {
    this.#platform = platform;
    this.#groupId = groupId;
    this.#isWaiting = isWaiting;
    this.#warnings = new WarningLimit(platform.clock);
  }

  get problem(): HealthProblem | null {
    if (this.#sinceMs === null || !this.#isWaiting() || this.#platform.clock.monotonic() - this.#sinceMs < REPORT_AFTER_MS) return null;
    const cause = 'The brokers may be unable to create or write the topic __share_group_state: see their logs';
    return { code: 'NOT_IN_GROUP', text: `share group '${this.#groupId}' assigns no partitions to this consumer. ${cause}` };
  }

  /** Call it regularly while the consumer reads. */
  check(): void {
    this.#sinceMs = this.#isWaiting() ? (this.#sinceMs ?? this.#platform.clock.monotonic()) : null;
    const { problem } = this;
    if (problem !== null && this.#warnings.allows()) this.#platform.logger.warn(problem.text);
  }
}
