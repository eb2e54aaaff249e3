/** Reads how far the tasks of all instances are: the group's committed offsets, and the ends of topics. */
import type { Admin } from '@millrace/admin';
import { isRetriableFailure, partitionKey, type CommittedOffset } from '@millrace/network-client';
import type { Timer } from '@millrace/platform';
import { WarningLimit } from '@millrace/platform/warnings';
import type { EndOffset } from './catch-up.js';
import { stagesOf } from './watermark-rule.js';
import type { WorkerOptions } from './worker-options.js';

const WARNING_INTERVAL_MS = 60_000;

export class GroupProgress {
  readonly #options: WorkerOptions;
  readonly #admin: Admin;
  readonly #written: ReadonlySet<string>;
  readonly #warnings: WarningLimit;
  #timer: Timer | null = null;

  constructor(options: WorkerOptions, admin: Admin) {
    this.#options = options;
    this.#admin = admin;
    this.#written = new Set(stagesOf(options.topology, options.settings.applicationId).flatMap(({ writes }) => writes));
    this.#warnings = new WarningLimit(options.platform.clock, WARNING_INTERVAL_MS);
  }

  /** Calls `read` in the background until `stop`, so that a slow broker does not delay the tasks. `warning` is logged if it fails. */
  repeat(intervalMs: number, read: () => Promise<void>, warning: string): void {
    const { timers, logger } = this.#options.platform;
    const onTime = (): void => {
      void read()
        .catch((error: Error) => {
          if (this.#timer !== null && !isRetriableFailure(error) && this.#warnings.allows()) logger.warn(warning, { error: error.message });
        })
        .then(() => this.#timer !== null && this.repeat(intervalMs, read, warning));
    };
    this.#timer = timers.schedule(intervalMs, onTime, { keepAlive: false });
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = null;
  }

  /** By `partitionKey`. */
  async commits(): Promise<Map<string, CommittedOffset>> {
    const commits = await this.#admin.listConsumerGroupOffsets(this.#options.settings.applicationId);
    return new Map(commits.map((commit) => [partitionKey(commit.topic, commit.partition), commit]));
  }

  /** Call it after `commits`: what the tasks have written up to those commits is below these offsets. */
  async ends(topics: readonly string[]): Promise<EndOffset[]> {
    // An input can have got partitions since the start.
    const described = await this.#admin.describeTopics([...new Set(topics)]);
    const places = described.flatMap(({ topic, partitions, error }) => {
      if (error !== null) throw error;
      return partitions.map((_, partition) => ({ topic, partition, at: 'latest' as const }));
    });
    // A transaction's offsets can be visible before its records are stable, so the application's own topics count up to their very end.
    const readCommitted = this.#options.settings.consumer.isolationLevel === 'read_committed';
    const own = places.filter(({ topic }) => this.#written.has(topic));
    const inputs = places.filter(({ topic }) => !this.#written.has(topic));
    return (await Promise.all([this.#admin.listOffsets(own), this.#admin.listOffsets(inputs, { readCommitted })])).flat();
  }
}
