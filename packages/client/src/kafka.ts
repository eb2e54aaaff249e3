/** One place for the options that all clients of an application share. */
import { Admin, type AdminOptions } from '@millrace/admin';
import { checkOptions, refuseKafkajsOptions } from '@millrace/config/options';
import { Consumer, ShareConsumer, type ConsumerOptions, type ShareConsumerOptions } from '@millrace/consumer';
import { clientOptionTable, clientSettings, type ClientOptions, type Health, type HealthOptions } from '@millrace/network-client';
import { Producer, type Data, type ProducerOptions } from '@millrace/producer';
import type { DeadLetter } from './dead-letters/dead-letter.js';
import type { Session } from './dead-letters/read-to-end.js';
import {
  type ListDeadLettersOptions,
  Replay,
  type ReplayDeadLettersOptions,
  type ReplayResult,
  waitingLetters,
} from './dead-letters/replay.js';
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
  async *listDeadLetters(topic: string, options: ListDeadLettersOptions = {}): AsyncGenerator<DeadLetter, void, void> {
    const session = this.#session('listDeadLetters()', options, ['groupId', 'signal']);
    try {
      for await (const letters of waitingLetters(session, topic, options.groupId)) for (const { letter } of letters) yield letter;
    } finally {
      await session.admin.close();
    }
  }

  /** Writes the dead letters that `listDeadLetters` yields back to their topics, each one once. @throws before a write that would do harm */
  async replayDeadLetters(topic: string, options: ReplayDeadLettersOptions = {}): Promise<ReplayResult> {
    const session = this.#session('replayDeadLetters()', options, ['groupId', 'to', 'allowOtherGroups', 'skip', 'signal']);
    try {
      return await new Replay(session, topic, options).run();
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
