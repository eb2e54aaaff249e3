/** Notices a slow disk and a lack of CPU. They show as timeouts everywhere else, whose messages cannot name the cause. */
import type { Platform, Timer } from '@millrace/platform';
import { WarningLimit } from '@millrace/platform/warnings';

export interface MetadataDisk {
  /** How long the current or the last write of the metadata has waited for the disk, and when that ended. */
  readonly diskWait: { readonly durationMs: number; readonly endMs: number };
}

const CHECK_INTERVAL_MS = 2000;
/** Writes of the metadata are small, unlike the syncs of full segments. After this time a voter misses its fetch by default. */
const SLOW_WRITE_MS = 2000;
/** A quiet cluster has no further write that could show a recovery. */
const REMEMBERED_MS = 60_000;
const LATE_TIMER_MS = 200;
const MIN_IDLE_SHARE = 0.05;
/** The CPU is short if most of the recent checks show it, so that one pause or one burst of requests does not count. */
const RECENT_CHECKS = 15;
const MIN_STARVED_CHECKS = 10;

const SLOW_DISK = 'its disk is slow';
const LACKS_CPU = 'it lacks CPU';

export class Slowness {
  readonly #platform: Pick<Platform, 'clock' | 'timers' | 'logger'>;
  readonly #disk: MetadataDisk;
  /** Whether each of the recent checks came late, or found the event loop busy. */
  readonly #starved: boolean[] = [];
  readonly #warnings: WarningLimit;
  #timer: Timer | null = null;

  constructor(platform: Pick<Platform, 'clock' | 'timers' | 'logger'>, disk: MetadataDisk) {
    this.#platform = platform;
    this.#disk = disk;
    this.#warnings = new WarningLimit(platform.clock, REMEMBERED_MS);
  }

  /** What slows this node down, as clauses about it. Empty for a healthy node. */
  get causes(): string[] {
    return [...this.#measure()].map(([cause, evidence]) => `${cause}: ${evidence}`);
  }

  /** Adds the causes to a message about a timeout. */
  explain(message: string): string {
    const { causes } = this;
    return causes.length === 0 ? message : `${message} (on this node, ${causes.join(', and ')})`;
  }

  start(): void {
    const { clock, timers } = this.#platform;
    const startMs = clock.monotonic();
    const idleMs = timers.idleMs();
    const check = (): void => {
      const elapsedMs = clock.monotonic() - startMs;
      this.#starved.push(elapsedMs - CHECK_INTERVAL_MS > LATE_TIMER_MS || timers.idleMs() - idleMs < MIN_IDLE_SHARE * elapsedMs);
      if (this.#starved.length > RECENT_CHECKS) this.#starved.shift();
      this.#warn();
      this.start();
    };
    this.#timer = timers.schedule(CHECK_INTERVAL_MS, check, { keepAlive: false });
  }

  close(): void {
    this.#timer?.cancel();
  }

  /** The evidence for each cause. */
  #measure(): Map<string, string> {
    const found = new Map<string, string>();
    const { durationMs, endMs } = this.#disk.diskWait;
    if (durationMs >= SLOW_WRITE_MS && this.#platform.clock.monotonic() - endMs < REMEMBERED_MS)
      found.set(SLOW_DISK, `a write of the metadata has waited ${Math.round(durationMs)} ms for it`);
    const starved = this.#starved.filter((isStarved) => isStarved).length;
    if (starved >= MIN_STARVED_CHECKS)
      found.set(LACKS_CPU, `its event loop was busy or late in ${starved} of the last ${this.#starved.length} checks`);
    return found;
  }

  #warn(): void {
    for (const [cause, evidence] of this.#measure())
      if (this.#warnings.allows(cause)) this.#platform.logger.warn(`this node responds late, because ${cause}: ${evidence}`);
  }
}
