/**
 * When an unfit leader may leave the in-sync set to its followers. It refuses records for a moment, so that they catch up. Each of them must
 * also fetch in that time: a dead successor would take the partition offline, and the controller fences it only after seconds.
 */
import type { ReplicaHealth } from './replica-health.js';

const ATTEMPT_MS = 2000;

export class Resignation {
  /** When the current or last attempt began. */
  beganMs: number = -Infinity;
  readonly #pauseMs: number;
  #endsMs = -Infinity;
  #nextMs = -Infinity;

  /** @param pauseMs between attempts. A controller of Apache Kafka refuses each of them. */
  constructor(pauseMs: number) {
    this.#pauseMs = pauseMs;
  }

  isUnderWay(now: number): boolean {
    return now < this.#endsMs;
  }

  beginIfDue(now: number, health: ReplicaHealth): void {
    if (now < this.#nextMs) return;
    this.beganMs = now;
    this.#endsMs = now + ATTEMPT_MS;
    // A full disk refuses the records anyway, so further attempts cost nothing.
    this.#nextMs = now + (health === 'cannotAppend' ? ATTEMPT_MS : Math.max(ATTEMPT_MS, this.#pauseMs));
  }

  /** The leader has asked the controller for a successor. */
  noteRequested(now: number): void {
    this.#nextMs = now + Math.max(ATTEMPT_MS, this.#pauseMs);
  }

  /** The controller has refused, so the leader takes records again until the next attempt. */
  end(): void {
    this.#endsMs = -Infinity;
  }

  /** The replica is fit again or has stopped leading, so the next attempt need not wait. */
  reset(): void {
    this.#endsMs = -Infinity;
    this.#nextMs = -Infinity;
  }
}
