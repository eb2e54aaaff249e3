/** Warns if a copy is so far behind that the cleaner of the source may have removed tombstones of keys that are copied already. */
import type { Admin } from '@millrace/admin';
import type { ConsumerRecord } from '@millrace/consumer';
import { partitionKey, type TopicPartition } from '@millrace/network-client';

interface Copied {
  offset: number;
  timestamp: number;
  /** When the copy of the partition began; -Infinity if an earlier task began it. */
  readonly sinceMs: number;
}

export class MissedTombstones {
  readonly #source: Pick<Admin, 'describeConfigs'>;
  readonly #warn: (message: string) => void;
  readonly #copied = new Map<string, Copied>();
  /** `delete.retention.ms` by topic; Infinity if it is not compacted, or has had its warning. */
  readonly #lives = new Map<string, number>();

  constructor(source: Pick<Admin, 'describeConfigs'>, warn: (message: string) => void) {
    this.#source = source;
    this.#warn = warn;
  }

  resume({ topic, partition }: TopicPartition, offset: number): void {
    this.#copied.set(partitionKey(topic, partition), { offset, timestamp: -Infinity, sinceMs: -Infinity });
  }

  /** Reads the settings of these topics with one request. If that fails, `check` reads those of each topic at its first record. */
  async prepare(topics: readonly string[]): Promise<void> {
    const unknown = [...new Set(topics)].filter((topic) => !this.#lives.has(topic));
    if (unknown.length === 0) return;
    const resources = unknown.map((name) => ({ type: 'topic', name, names: ['cleanup.policy', 'delete.retention.ms'] }) as const);
    for (const { name, configs } of await this.#source.describeConfigs(resources).catch(() => [])) {
      const valueOf = (setting: string): string => configs.find((entry) => entry.name === setting)?.value ?? '';
      this.#lives.set(name, valueOf('cleanup.policy').includes('compact') ? Number(valueOf('delete.retention.ms')) : Infinity);
    }
  }

  /** Never rejects, because the records must be copied in any case. */
  async check(records: readonly Pick<ConsumerRecord, 'topic' | 'partition' | 'offset' | 'timestamp'>[], nowMs: number): Promise<void> {
    for (const { topic, partition, offset, timestamp } of records) {
      if (this.#lives.get(topic) === Infinity) continue;
      const key = partitionKey(topic, partition);
      const last = this.#copied.get(key) ?? { offset, timestamp, sinceMs: nowMs };
      // A single missing offset before a young record is usually the marker of a transaction.
      const ageMs = nowMs - Math.max(last.sinceMs, offset === last.offset + 2 ? timestamp : last.timestamp);
      const lifeMs = this.#lives.get(topic) ?? (await this.#readLife(topic));
      if (offset > last.offset + 1 && ageMs > lifeMs) {
        this.#lives.set(topic, Infinity);
        this.#warn(
          `offsets ${last.offset + 1} to ${offset - 1} of the compacted partition ${topic}-${partition} have no records. If the copy was ` +
            `behind by more than delete.retention.ms=${lifeMs}, it may keep deleted keys: delete the copy and reset its offsets`,
        );
      }
      last.offset = offset;
      last.timestamp = timestamp;
      this.#copied.set(key, last);
    }
  }

  async #readLife(topic: string): Promise<number> {
    await this.prepare([topic]);
    const lifeMs = this.#lives.get(topic) ?? Infinity;
    this.#lives.set(topic, lifeMs);
    return lifeMs;
  }
}
