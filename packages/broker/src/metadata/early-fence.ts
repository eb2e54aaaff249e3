/**
 * A controller can fence a broker soon after their connection has ended, and need not wait for its session. So from that moment, the broker
 * must not acknowledge writes alone: its partitions may have new leaders, and it would later truncate those writes.
 */
import type { Platform, Timer } from '@millrace/platform';
import { logFailure } from '@millrace/platform/log-failure';
import { backoffMs, sleep } from '@millrace/platform/waiting';

/** The parts of the broker that show whether it is fenced. */
export interface EarlyFenceBroker {
  /** Whether a controller that the broker cannot reach may be the active one, whatever another controller responds. */
  isAtRisk(): boolean;
  /** Sends a new heartbeat. Resolves with true if the broker is unfenced, and its partitions reflect all metadata up to that response. */
  confirm(): Promise<boolean>;
  /** Completes the writes that have waited only because of this. */
  release(): void;
}

const FIRST_RETRY_MS = 20;
const MAX_RETRY_MS = 1000;
const RISK_CHECK_MS = 50;
const unreferenced = { keepAlive: false } as const;

export class EarlyFence {
  readonly #platform: Platform;
  readonly #sessionTimeoutMs: number;
  readonly #broker: EarlyFenceBroker;
  /** Runs while writes with acks=1 wait for the followers. */
  #hold: Timer | null = null;
  #losses = 0;
  #isConfirming = false;
  #isClosed = false;

  constructor(platform: Platform, sessionTimeoutMs: number, broker: EarlyFenceBroker) {
    this.#platform = platform;
    this.#sessionTimeoutMs = sessionTimeoutMs;
    this.#broker = broker;
  }

  /** Whether writes with acks=1 must wait for the followers. */
  get isPossible(): boolean {
    return this.#hold !== null;
  }

  /** Call this when a connection to a controller has ended. */
  noteLoss(): void {
    if (this.#isClosed) return;
    this.#losses++;
    // After a session, a broker is fenced with or without fast failover. A longer wait would stop writes while no controller runs.
    this.#hold ??= this.#platform.timers.schedule(this.#sessionTimeoutMs, () => this.#release(), unreferenced);
    if (!this.#isConfirming) void this.#confirm();
  }

  /** Call this while a connection stays lost. Its controller can become the active one, and fences the broker at once then. */
  noteStillLost(): void {
    if (!this.#isConfirming && this.#broker.isAtRisk()) this.noteLoss();
  }

  close(): void {
    this.#isClosed = true;
    this.#hold?.cancel();
  }

  async #confirm(): Promise<void> {
    const { timers, logger } = this.#platform;
    const broker = this.#broker;
    this.#isConfirming = true;
    for (let failures = 1; !this.#isClosed; failures++) {
      while (broker.isAtRisk() && !this.#isClosed) await sleep(timers, RISK_CHECK_MS, unreferenced);
      const losses = this.#losses;
      try {
        if ((await broker.confirm()) && losses === this.#losses && !broker.isAtRisk()) break;
      } catch (error) {
        logFailure(logger, 'debug', 'cannot confirm that this broker is unfenced', error);
      }
      await sleep(timers, backoffMs(failures, FIRST_RETRY_MS, MAX_RETRY_MS), unreferenced);
    }
    this.#isConfirming = false;
    if (!this.#isClosed) this.#release();
  }

  #release(): void {
    this.#hold?.cancel();
    this.#hold = null;
    this.#broker.release();
  }
}
