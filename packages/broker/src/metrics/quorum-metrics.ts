/** Kafka's raft-metrics: what the node writes to the metadata log and reads of it, and how long commits and elections take. */
import { type Clock, type Histogram, Measurement, type Metrics, type Readings, sizeOf } from '@millrace/platform';

const LISTENER = 'kafka.server:type=BrokerMetadataListener,name=';

export class QuorumMetrics {
  /** Leaders that were elected since the start. */
  elections = 0;
  loadedSnapshots = 0;
  readonly #clock: Clock;
  readonly #appended: Measurement;
  readonly #fetched: Measurement;
  readonly #commitMs: Measurement;
  readonly #electionMs: Measurement;
  readonly #batchSizes: Histogram;
  readonly #batchUs: Histogram;
  /** An append whose commit is awaited. Measuring one at a time is enough. */
  #awaited: { readonly endOffset: number; readonly atMs: number } | null = null;
  #leaderlessSinceMs: number | null;
  /** When each write began that still waits for the disk, the oldest first. */
  readonly #diskWaits = new Set<{ readonly startMs: number }>();
  #lastDiskWait = { durationMs: 0, endMs: -Infinity };

  constructor(clock: Clock, metrics: Metrics) {
    this.#clock = clock;
    this.#appended = new Measurement(clock);
    this.#fetched = new Measurement(clock);
    this.#commitMs = new Measurement(clock);
    this.#electionMs = new Measurement(clock);
    this.#batchSizes = metrics.histogram(`${LISTENER}MetadataBatchSizes`);
    this.#batchUs = metrics.histogram(`${LISTENER}MetadataBatchProcessingTimeUs`);
    this.#leaderlessSinceMs = clock.monotonic();
  }

  get readings(): Readings {
    return {
      'append-records-rate': () => this.#appended.rate,
      'fetch-records-rate': () => this.#fetched.rate,
      ...sizeOf('commit-latency', this.#commitMs),
      ...sizeOf('election-latency', this.#electionMs),
    };
  }

  /** The last write that has waited for the disk, or the current one if that has taken longer. */
  get diskWait(): { readonly durationMs: number; readonly endMs: number } {
    const endMs = this.#clock.monotonic();
    const [oldest] = this.#diskWaits;
    const durationMs = endMs - (oldest?.startMs ?? endMs);
    return durationMs > this.#lastDiskWait.durationMs ? { durationMs, endMs } : this.#lastDiskWait;
  }

  /** Returns the function to call when the write is durable. It returns the duration. */
  beginDiskWait(): () => number {
    const wait = { startMs: this.#clock.monotonic() };
    this.#diskWaits.add(wait);
    return () => {
      const endMs = this.#clock.monotonic();
      const durationMs = endMs - wait.startMs;
      if (this.#diskWaits.delete(wait)) this.#lastDiskWait = { durationMs, endMs };
      return durationMs;
    };
  }

  /** A wait for room says nothing about the speed of the disk. */
  forgetDiskWaits(): void {
    this.#diskWaits.clear();
    this.#lastDiskWait = { durationMs: 0, endMs: -Infinity };
  }

  /** This node leads, and has appended records. */
  appended(records: number, endOffset: number): void {
    this.#appended.record(records);
    this.#awaited ??= { endOffset, atMs: this.#clock.monotonic() };
  }

  fetched(records: number): void {
    this.#fetched.record(records);
  }

  /** Runs what applies committed records. */
  commit(highWatermark: number, records: number, apply: () => void): void {
    const begunMs = this.#clock.monotonic();
    if (this.#awaited !== null && highWatermark >= this.#awaited.endOffset) {
      this.#commitMs.record(begunMs - this.#awaited.atMs);
      this.#awaited = null;
    }
    apply();
    if (records === 0) return;
    this.#batchSizes.record(records);
    this.#batchUs.record((this.#clock.monotonic() - begunMs) * 1000);
  }

  /** @param leaderId -1 while no leader is known */
  leaderChanged(leaderId: number): void {
    this.#awaited = null;
    if (leaderId < 0) {
      this.#leaderlessSinceMs ??= this.#clock.monotonic();
      return;
    }
    this.elections++;
    if (this.#leaderlessSinceMs !== null) this.#electionMs.record(this.#clock.monotonic() - this.#leaderlessSinceMs);
    this.#leaderlessSinceMs = null;
  }
}
