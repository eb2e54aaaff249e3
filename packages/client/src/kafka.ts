/** One place for the options that all clients of an application share. */
import { Admin, type AdminOptions } from '@millrace/admin';
import { checkOptions, refuseKafkajsOptions } from '@millrace/config/options';
import { Consumer, ShareConsumer, type ConsumerOptions, type ShareConsumerOptions } from '@millrace/consumer';
import { clientOptionTable, clientSettings, type ClientOptions, type Health, type HealthOptions } from '@millrace/network-client';
import { Producer, type Data, type ProducerOptions } from '@millrace/producer';
import type { DeadLetter } from './dead-letters/dead-letter.js';
import type { LetterSource } from './dead-letters/letter-topic.js';
import type { Session } from './dead-letters/read-to-end.js';
import { type ListDeadLettersOptions, type ReplayDeadLettersOptions, replayLetters, waitingLetters } from './dead-letters/replay.js';
import type { ReplayResult } from './dead-letters/replay-writer.js';
import { kafkajsOptions } from './kafkajs-options.js';

/** The options that say where the cluster is. `Kafka` has them already. */
type Address = 'bootstrapServers' | 'brokers';

/** Makes producers, consumers and admin clients that share an address, a client id, a logger and time-outs. */
export class Kafka {
  readonly #options: ClientOptions;

  /** Opens no connection. @throws TypeError or RangeError naming the option that is wrong */
  constructor(options: ClientOptions) {
    refuseKafkajsOptions('new Kafka()', options, kafkajsOptions);
    checkOptions('new Kafka()', options, clientOptionTable);
    clientSettings(options, 'millrace');
    this.#options = options;
  }

  /** Makes a producer. Its own options replace those of this object. @throws TypeError or RangeError naming the option that is wrong */
  producer<K = Data, V = Data>(options: Omit<ProducerOptions<K, V>, Address> = {}): Producer<K, V> {
    refuseKafkajsOptions('producer()', options, kafkajsOptions);
    return new Producer<K, V>({ ...this.#options, ...options });
  }

  /** Makes a consumer, with `groupId` as a member of that group. Its own options replace those of this object. @throws TypeError or RangeError */
  consumer(options: Omit<ConsumerOptions, Address> = {}): Consumer {
    refuseKafkajsOptions('consumer()', options, kafkajsOptions);
    return new Consumer({ ...this.#options, ...options });
  }

  /** Makes a member of a share group. Its own options replace those of this object. @throws TypeError or RangeError */
  shareConsumer(options: Omit<ShareConsumerOptions, Address>): ShareConsumer {
    refuseKafkajsOptions('shareConsumer()', options, kafkajsOptions);
    return new ShareConsumer({ ...this.#options, ...options });
  }

  /** Makes an admin client. Its own options replace those of this object. @throws TypeError or RangeError naming the option that is wrong */
  admin(options: Omit<AdminOptions, Address | 'bootstrapControllers'> = {}): Admin {
    refuseKafkajsOptions('admin()', options, kafkajsOptions);
    return new Admin({ ...this.#options, ...options });
  }

  /** Yields the dead letters that a topic has at the first read, except those that were replayed or skipped. */
  listDeadLetters(topic: string, options?: ListDeadLettersOptions): AsyncGenerator<DeadLetter, void, void>;
  /** Yields those that the brokers have written for the share group `groupId`. */
  listDeadLetters(options: ListDeadLettersOptions & { groupId: string }): AsyncGenerator<DeadLetter, void, void>;
  async *listDeadLetters(first: string | ListDeadLettersOptions, second?: ListDeadLettersOptions): AsyncGenerator<DeadLetter, void, void> {
    const { source, options } = letterArguments('listDeadLetters()', first, second);
    const session = this.#session('listDeadLetters()', options, ['groupId', 'signal']);
    try {
      yield* waitingLetters(session, source, options.groupId);
    } finally {
      await session.admin.close();
    }
  }

  /** Writes the dead letters that `listDeadLetters` yields back to their topics, each one once. @throws before a write that would do harm */
  replayDeadLetters(topic: string, options?: ReplayDeadLettersOptions): Promise<ReplayResult>;
  /** Replays those that the brokers have written for the share group `groupId`. */
  replayDeadLetters(options: ReplayDeadLettersOptions & { groupId: string }): Promise<ReplayResult>;
  async replayDeadLetters(first: string | ReplayDeadLettersOptions, second?: ReplayDeadLettersOptions): Promise<ReplayResult> {
    const { source, options } = letterArguments('replayDeadLetters()', first, second);
    const session = this.#session('replayDeadLetters()', options, ['groupId', 'to', 'allowOtherGroups', 'skip', 'signal']);
    try {
      return await replayLetters(session, source, options);
    } finally {
      await session.admin.close();
    }
  }

  #session(call: string, options: ListDeadLettersOptions, names: readonly string[]): Session {
    // A misspelled `groupId` would replay the records of every group.
    const unknown = Object.keys(options).find((name) => !names.includes(name));
    if (unknown !== undefined) throw new TypeError(`${call}: unknown option '${unknown}': expected ${names.join(', ')}`);
    return { kafka: this, admin: this.admin(), options: options.signal === undefined ? {} : { signal: options.signal } };
  }

  /** Whether a broker responds over a new connection. Resolves also if not. Each client has a `health` of its own, which says more. */
  async health(options?: HealthOptions): Promise<Health> {
    const admin = this.admin();
    try {
      return await admin.health(options);
    } finally {
      await admin.close();
    }
  }
}

/** A string is always a topic, because a group and a topic can have the same name. @throws TypeError */
function letterArguments(
  call: string,
  first: string | ReplayDeadLettersOptions,
  second: ReplayDeadLettersOptions | undefined,
): { source: LetterSource; options: ReplayDeadLettersOptions } {
  if (typeof first === 'string') return { source: { topic: first }, options: second ?? {} };
  if (typeof first?.groupId !== 'string' || first.groupId === '' || second !== undefined)
    throw new TypeError(`${call}: expected a dead-letter topic, or one object with the groupId of a share group and the other options`);
  return { source: { groupId: first.groupId }, options: first };
}
