/** Reads all logs at a limited pace and verifies their batches and indexes, so that damage is found while other replicas are still intact. */
import type { Timer } from '@millrace/platform';
import { sleep } from '@millrace/platform/waiting';
import type { LogEnvironment } from '../log/log-config.js';
import { READ_ERRORS_METRIC } from '../log/log-damage.js';
import type { Log } from '../log/log.js';
import { BatchScan } from '../segment/batch-scan.js';
import type { LogSegment } from '../segment/log-segment.js';

export interface LogScrubberSettings {
  /** millrace.log.scrubber.bytes.per.second; 0 turns the scrubber off. */
  readonly bytesPerSecond: number;
  /** millrace.log.scrubber.interval.ms: the pause after each pass. */
  readonly intervalMs: number;
}

/** Small batches and segments cost more time than their size says, so they count as this much. */
const SMALLEST_BATCH_COST = 2048;
const SEGMENT_COST = 16_384;
const SHORTEST_PAUSE_MS = 100;
const BYTES_METRIC = 'kafka.log:type=LogScrubber,name=ScrubbedBytesPerSec';

export class LogScrubber {
  readonly #environment: LogEnvironment;
  readonly #logs: () => readonly Log[];
  #settings: LogScrubberSettings = { bytesPerSecond: 0, intervalMs: Infinity };
  #timer: Timer | null = null;
  /** Ends a pause when the settings change. */
  #changed = new AbortController();
  #isRunning = false;
  #isStopped = false;
  #cost = 0;
  #passes = 0;
  /** When the last pass ended, or the scrubber was created. */
  #endedMs: number;
  readonly #initialDelayMs: number;

  /** It begins after `updateSettings`. */
  constructor(environment: LogEnvironment, logs: () => readonly Log[], initialDelayMs: number) {
    const { clock, metrics } = environment;
    this.#environment = environment;
    this.#logs = logs;
    this.#initialDelayMs = initialDelayMs;
    this.#endedMs = clock.monotonic();
    metrics?.meter(BYTES_METRIC, 'bytes');
    metrics?.meter(READ_ERRORS_METRIC, 'errors');
    metrics?.gauge('kafka.log:type=LogScrubber,name=TimeSinceLastPassMs', () => Math.round(clock.monotonic() - this.#endedMs));
  }

  updateSettings(settings: LogScrubberSettings): void {
    if (this.#isStopped) return;
    this.#settings = settings;
    this.#changed.abort();
    this.#changed = new AbortController();
    this.#plan();
  }

  stop(): void {
    this.updateSettings({ ...this.#settings, bytesPerSecond: 0 });
    this.#isStopped = true;
  }

  #plan(): void {
    const { clock, timers, logger } = this.#environment;
    const { bytesPerSecond, intervalMs } = this.#settings;
    this.#timer?.cancel();
    if (this.#isRunning || bytesPerSecond === 0) return;
    const dueMs = this.#endedMs + (this.#passes === 0 ? Math.min(this.#initialDelayMs, intervalMs) : intervalMs);
    const run = (): void => {
      this.#isRunning = true;
      void this.#pass()
        .catch((error: unknown) => logger.error('the scrubber failed; it will try again', { error }))
        .then(() => {
          this.#isRunning = false;
          if (this.#settings.bytesPerSecond === 0) return;
          this.#passes++;
          this.#endedMs = clock.monotonic();
          this.#plan();
        });
    };
    this.#timer = timers.schedule(Math.max(0, dueMs - clock.monotonic()), run, { keepAlive: false });
  }

  async #pass(): Promise<void> {
    const work = this.#logs().flatMap((log) => log.segments.all.flatMap((segment) => (segment.size > 0 ? [{ log, segment }] : [])));
    // A broker that restarts more often than a pass ends must not always verify the same segments.
    const first = Math.floor(this.#environment.clock.now()) % work.length;
    for (const { log, segment } of [...work.slice(first), ...work.slice(0, first)]) {
      if (this.#settings.bytesPerSecond > 0 && log.failure === null) await this.#scrub(log, segment);
    }
  }

  async #scrub(log: Log, segment: LogSegment): Promise<void> {
    const { metrics, timers } = this.#environment;
    const meter = metrics?.meter(BYTES_METRIC, 'bytes');
    try {
      for await (const item of log.damage.read(segment)) {
        if (this.#settings.bytesPerSecond === 0) return;
        if (!(item instanceof BatchScan)) continue;
        meter?.mark(item.size);
        this.#cost += Math.max(item.size, item.position === 0 ? SEGMENT_COST : SMALLEST_BATCH_COST);
        const pauseMs = (this.#cost / this.#settings.bytesPerSecond) * 1000;
        if (pauseMs < SHORTEST_PAUSE_MS) continue;
        this.#cost = 0;
        await sleep(timers, pauseMs, { keepAlive: false, signal: this.#changed.signal });
      }
    } catch (error) {
      // Unreadable bytes are only damage, so this is a failure of the whole disk.
      log.fail(error);
    }
  }
}
