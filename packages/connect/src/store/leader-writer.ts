/**
 * How the leader writes configs with exactly-once support: in transactions, under one transactional ID for the whole group. So each new
 * leader fences the former one, which may not have noticed the change (KIP-618).
 */
import type { ClientOptions } from '@millrace/network-client';
import { Producer } from '@millrace/producer';
import { RequestError } from '../errors.js';
import type { LogRecord } from '../herder/config-state.js';
import { producerRecordOf } from './kafka-log.js';

export interface LeaderWriterOptions {
  readonly client: ClientOptions;
  readonly groupId: string;
  readonly topic: string;
  /** Must let the worker join its group again. Only the group knows whether it may call `claim` again. */
  onFenced(): void;
}

export class LeaderWriter {
  readonly #options: LeaderWriterOptions;
  #producer: Producer | null = null;
  /** A producer has one transaction at a time. */
  #last: Promise<void> = Promise.resolve();

  constructor(options: LeaderWriterOptions) {
    this.#options = options;
  }

  /** Fences all other workers. Call it when the group has named this worker as its leader; `isNew` unless it was the leader before. */
  claim(isNew: boolean): void {
    if (!isNew && this.#producer !== null) return;
    const { client, groupId } = this.#options;
    void this.close();
    this.#producer = new Producer({ batchSize: 16_384, ...client, lingerMs: 0, transactionalId: `connect-cluster-${groupId}` });
    // A failure leads to a join, and with it to the next claim.
    this.write([]).catch(() => {});
  }

  /** Writes all records or none. @throws RequestError 500, and 409 until the next claim */
  write(records: readonly LogRecord[]): Promise<void> {
    const written = this.#last.then(() => this.#write(records));
    this.#last = written.catch(() => {});
    return written;
  }

  async close(): Promise<void> {
    const producer = this.#producer;
    this.#producer = null;
    await producer?.close({ timeoutMs: 0 });
  }

  async #write(records: readonly LogRecord[]): Promise<void> {
    const { client, topic, onFenced } = this.#options;
    const producer = this.#producer;
    if (producer === null)
      throw new RequestError(409, `Cannot write to ${topic} until the workers have confirmed their leader. Try again.`);
    try {
      await producer.transaction((transaction) => records.forEach((record) => void transaction.send(producerRecordOf(topic, record))));
    } catch (error) {
      const message = `Cannot write to ${topic}, another worker may be the leader now: ${(error as Error).message}`;
      if (this.#producer === producer) {
        client.platform?.logger.warn(message);
        void this.close();
        onFenced();
      }
      throw new RequestError(500, message);
    }
  }
}
