/** Finds what the broker would reject while the input record can still be skipped. A rejection fails a whole batch, or a transaction. */
import type { Admin } from '@millrace/admin';
import { checkedNumber } from '@millrace/config/options';
import { ErrorCode, KafkaError } from '@millrace/network-client';
import type { Platform } from '@millrace/platform';
import { logFailure } from '@millrace/platform/log-failure';
import { changelogName, topicName, type OutputRecord } from '../task/stream-task.js';
import type { Topology } from '../topology/topology.js';
import { recordBytes } from './record-failures.js';
import type { StreamsSettings } from './streams-options.js';
import { describeSettings, type TopicSettings } from './topic-settings.js';

/** After this time, a changed setting of a topic is noticed. */
const REFRESH_MS = 30_000;

export interface TopicRulesOptions {
  readonly settings: StreamsSettings;
  readonly topology: Topology;
  readonly admin: Admin;
  readonly platform: Platform;
}

interface Rules {
  readonly needsKey: boolean;
  readonly maxAheadMs: number;
  readonly maxBehindMs: number;
}

export class TopicRules {
  readonly #options: TopicRulesOptions;
  readonly #topics: readonly string[];
  /** Null until they are read. A topic that a function chooses, or whose settings cannot be read, has none. */
  #rules: Map<string, Rules> | null = null;
  #readAtMs = -Infinity;

  constructor(options: TopicRulesOptions) {
    const { topology, settings } = options;
    const { applicationId } = settings;
    const sinks = [...topology.nodes.values()].flatMap((node) =>
      node.kind === 'sink' && typeof node.topic === 'string' ? [node.topic] : [],
    );
    const stores = [...topology.stores.values()].filter(({ logging, name }) => logging && !topology.globalStores.has(name));
    const topics = [
      ...sinks.map((topic) => topicName(topology, applicationId, topic)),
      ...stores.map(({ name }) => changelogName(topology, applicationId, name)),
    ];
    this.#options = options;
    this.#topics = settings.onFailedRecord === null && settings.deadLetterTopic === null ? [] : topics;
  }

  /** Only the first call waits for the brokers. */
  async refresh(): Promise<void> {
    const nowMs = this.#options.platform.clock.monotonic();
    if (this.#topics.length === 0 || nowMs - this.#readAtMs < REFRESH_MS) return;
    this.#readAtMs = nowMs;
    const reading = this.#read();
    if (this.#rules === null) await reading;
  }

  /** @throws KafkaError or RangeError */
  checkRecord(record: OutputRecord): void {
    const { topic, partition, key, timestamp } = record;
    checkedNumber('partitioner: partition', partition ?? 0, 0);
    const tooLarge = this.sizeError(record);
    if (tooLarge !== null) throw tooLarge;
    if (key === null && this.#rules?.get(topic)?.needsKey === true)
      throw new KafkaError(ErrorCode.INVALID_RECORD, `a record for the compacted topic '${topic}' has no key`);
    this.checkTime(topic, timestamp);
  }

  sizeError(record: OutputRecord): KafkaError | null {
    const { maxRecordBytes } = this.#options.settings;
    const bytes = recordBytes(record);
    if (bytes <= maxRecordBytes) return null;
    return new KafkaError(
      ErrorCode.MESSAGE_TOO_LARGE,
      `a record of ${bytes} bytes for topic '${record.topic}' exceeds producer.maxRequestSize=${maxRecordBytes}`,
    );
  }

  /** @throws KafkaError */
  checkTime(topic: string, timestamp: number): void {
    const rules = this.#rules?.get(topic);
    // The producer replaces a negative time.
    if (rules === undefined || timestamp < 0) return;
    const aheadMs = timestamp - this.#options.platform.clock.now();
    if (aheadMs <= rules.maxAheadMs && -aheadMs <= rules.maxBehindMs) return;
    const limit = aheadMs > 0 ? `after.max.ms=${rules.maxAheadMs}` : `before.max.ms=${rules.maxBehindMs}`;
    const message = `timestamp ${timestamp} is ${Math.abs(aheadMs)} ms from now, and topic '${topic}' has message.timestamp.${limit}`;
    throw new KafkaError(ErrorCode.INVALID_TIMESTAMP, message);
  }

  async #read(): Promise<void> {
    const { admin, platform } = this.#options;
    try {
      const described = await describeSettings(admin, this.#topics);
      this.#rules = new Map([...described].map(([topic, settings]) => [topic, rulesOf(settings)]));
    } catch (error) {
      // The broker still checks each record, and the next refresh tries again.
      this.#rules ??= new Map();
      logFailure(platform.logger, 'debug', 'cannot read the settings of the output topics', error);
    }
  }
}

function rulesOf(settings: TopicSettings): Rules {
  const limitOf = (name: string): number =>
    settings['message.timestamp.type'] === 'LogAppendTime' ? Infinity : Number(settings[`message.timestamp.${name}.max.ms`] ?? Infinity);
  return {
    needsKey: settings['cleanup.policy']?.includes('compact') === true,
    maxAheadMs: limitOf('after'),
    maxBehindMs: limitOf('before'),
  };
}
