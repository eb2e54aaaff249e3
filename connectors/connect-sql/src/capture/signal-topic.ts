/**
 * Signals from a Kafka topic, for users who cannot write to the database. The position in the topic is a part of the source's offset, so
 * a signal counts as read exactly when its effect is stored.
 */
import { ConfigError, type Config, type OptionTable, type TaskContext } from '@millrace/connect';
import { clientOptionsOf, configWithPrefix } from '@millrace/connect/internal';
import { Consumer, type ConsumerOptions, type ConsumerRecord } from '@millrace/consumer';
import { consumerOptionTable } from '@millrace/consumer/internal';
import { logFailure } from '@millrace/platform/log-failure';
import { sleep } from '@millrace/platform/waiting';
import type { CaptureOptions } from './options.js';

export interface TopicSignal {
  /** ID, type and data, as in a row of the signal table. Null if the record is invalid or meant for another connector. */
  readonly fields: readonly [string, string, string] | null;
  /** The position after this record. */
  readonly position: string;
}

interface SignalSetup {
  readonly options: CaptureOptions;
  readonly signalConsumer: Partial<ConsumerOptions> | null;
  warn(message: string): void;
}

const POLL_MS = 5_000;
const RETRY_MS = 1_000;
const MAX_FETCH_BYTES = 1 << 20;

/** @throws ConfigError */
export function signalConsumerOptions(options: CaptureOptions, config: Config): Partial<ConsumerOptions> {
  const properties = {
    'bootstrap.servers': options['signal.kafka.bootstrap.servers'] ?? '',
    'group.id': options['signal.kafka.groupId'],
    'auto.offset.reset': 'earliest',
    'isolation.level': 'read_committed',
    'allow.auto.create.topics': 'true',
    'fetch.max.bytes': String(MAX_FETCH_BYTES),
    ...configWithPrefix(config, 'signal.consumer.'),
  };
  if (properties['bootstrap.servers'] === '')
    throw new ConfigError(
      'signal.kafka.bootstrap.servers is missing: expected the brokers of the signal topic, because signal.enabled.channels has kafka',
    );
  return clientOptionsOf<ConsumerOptions>(consumerOptionTable, properties);
}

export function signalTopicOf(options: CaptureOptions): string {
  return options['signal.kafka.topic'] || `${options['topic.prefix']}-signal`;
}

export class SignalTopic {
  readonly #setup: SignalSetup;
  readonly #context: TaskContext<OptionTable>;
  readonly #topic: string;
  /** The next offset by `<topic>-<partition>`. */
  readonly #next: Record<string, number>;
  readonly #closing = new AbortController();
  readonly #onSignals: () => void;
  /** The records of at most one poll. */
  readonly #waiting: TopicSignal[] = [];
  #onTaken: () => void = () => {};

  /** Reads in the background until `close`, unless the channel is off. @param position that of the last signal that was handled */
  constructor(setup: SignalSetup, context: TaskContext<OptionTable>, position: string | null, onSignals: () => void = () => {}) {
    this.#setup = setup;
    this.#context = context;
    this.#topic = signalTopicOf(setup.options);
    this.#next = JSON.parse(position ?? '{}') as Record<string, number>;
    this.#onSignals = onSignals;
    if (setup.signalConsumer !== null) void this.#run();
  }

  take(): TopicSignal[] {
    if (this.#waiting.length > 0) this.#onTaken();
    return this.#waiting.splice(0);
  }

  close(): void {
    this.#closing.abort();
    this.#onTaken();
  }

  /** Changes must keep flowing while the topic is unavailable. */
  async #run(): Promise<void> {
    const { signal } = this.#closing;
    while (!signal.aborted)
      try {
        await this.#read(signal);
      } catch (error) {
        logFailure(this.#context.logger, 'silent', `cannot read the signal topic ${this.#topic}`, error);
        if (!signal.aborted) this.#setup.warn(`Cannot read the signal topic ${this.#topic}, retrying: ${(error as Error).message}`);
        await sleep(this.#context.platform.timers, RETRY_MS, { signal });
      }
  }

  async #read(signal: AbortSignal): Promise<void> {
    const consumer = new Consumer({ ...this.#setup.signalConsumer, platform: this.#context.platform, enableAutoCommit: false });
    try {
      while (!signal.aborted) {
        const partitions = await consumer.partitionsFor(this.#topic, { signal });
        if (partitions.length === 0) throw new Error('the topic does not exist');
        if (partitions.length !== consumer.assignment().length) {
          consumer.assign(partitions);
          for (const one of partitions) {
            const offset = this.#next[`${one.topic}-${one.partition}`];
            if (offset !== undefined) consumer.seek(one, offset);
          }
        }
        for (const record of (await consumer.poll({ timeoutMs: POLL_MS, signal })).records) {
          this.#next[`${record.topic}-${record.partition}`] = record.offset + 1;
          this.#waiting.push({ fields: this.#fieldsOf(record), position: JSON.stringify(this.#next) });
        }
        if (this.#waiting.length === 0 || signal.aborted) continue;
        await new Promise<void>((resolve) => {
          this.#onTaken = resolve;
          this.#onSignals();
        });
      }
    } finally {
      await consumer.close({ timeoutMs: 0 });
    }
  }

  #fieldsOf({ topic, partition, offset, keyText, valueText }: ConsumerRecord): TopicSignal['fields'] {
    const [{ logger }, prefix] = [this.#context, this.#setup.options['topic.prefix']];
    const place = `${topic}-${partition}@${offset}`;
    if (valueText === null) return null;
    if (keyText !== prefix) {
      logger[keyText === null ? 'warn' : 'info'](`skipping a signal whose key is not ${prefix}`, { id: place });
      return null;
    }
    try {
      const { id, type, data } = (JSON.parse(valueText) ?? {}) as Record<string, unknown>;
      if (typeof type !== 'string') throw new Error('expected a JSON object with type and data');
      return [typeof id === 'string' ? id : place, type, typeof data === 'string' ? data : JSON.stringify(data ?? {})];
    } catch (error) {
      logger.error('cannot process a signal', { id: place, error: (error as Error).message });
      return null;
    }
  }
}
