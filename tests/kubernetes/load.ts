/** Writes numbered records with acks=all until it is checked. */
import { setTimeout } from 'node:timers/promises';
import type { Kafka } from '@millrace/client';
import { expect } from 'vitest';

export const TOPIC = 'orders';
export const PARTITIONS = 12;
/** A request must not fail because the machine is busy. */
export const PATIENCE_MS = 600_000;

export class Load {
  readonly #kafka: Kafka;
  /** The numbers of each partition, at their acknowledged offsets. */
  readonly #acknowledged: number[][] = Array.from({ length: PARTITIONS }, () => []);
  readonly #failures: string[] = [];
  readonly #writing: Promise<void>;
  #isStopped = false;

  constructor(kafka: Kafka) {
    this.#kafka = kafka;
    this.#writing = this.#write();
  }

  /** Waits until each partition has taken a further record. */
  async progress(): Promise<void> {
    const before = this.#acknowledged.map(({ length }) => length);
    await expect.poll(() => this.#acknowledged.every(({ length }, partition) => length > before[partition]!)).toBe(true);
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#writing;
  }

  /** Expects that no write has failed, and that the topic has exactly the acknowledged records. Returns their number. */
  async check(): Promise<number> {
    await this.stop();
    expect(this.#failures).toEqual([]);
    const partitions = this.#acknowledged.map((_, partition) => ({ topic: TOPIC, partition }));
    const [admin, consumer] = [this.#kafka.admin(), this.#kafka.consumer({ autoOffsetReset: 'earliest' })];
    try {
      const ends = async (): Promise<unknown> =>
        (await admin.listOffsets(partitions.map((one) => ({ ...one, at: 'latest' })))).map(({ offset }) => offset);
      await expect.poll(ends, { interval: 250 }).toEqual(this.#acknowledged.map(({ length }) => length));
      const total = this.#acknowledged.flat().length;
      const found = partitions.map((): number[] => []);
      consumer.assign(partitions);
      while (found.flat().length < total)
        for (const { partition, offset, value } of await consumer.poll({ timeoutMs: 1000 }))
          found[partition]![offset] = Number(String(value));
      expect(found).toEqual(this.#acknowledged);
      return total;
    } finally {
      await Promise.all([admin.close(), consumer.close()]);
    }
  }

  async #write(): Promise<void> {
    const producer = this.#kafka.producer({ acks: 'all', deliveryTimeoutMs: PATIENCE_MS, maxBlockMs: PATIENCE_MS });
    for (let number = 0; !this.#isStopped; await setTimeout(200)) {
      for (let count = 0; count < 2 * PARTITIONS; count++) {
        const own = number++;
        producer.send({ topic: TOPIC, partition: own % PARTITIONS, value: String(own).padEnd(200) }).then(
          ({ partition, offset }) => {
            const numbers = this.#acknowledged[partition]!;
            if (numbers[offset] !== undefined) this.#failures.push(`offset ${offset} of partition ${partition} was acknowledged twice`);
            numbers[offset] = own;
          },
          (error: Error) => this.#failures.push(error.message),
        );
      }
    }
    await producer.close();
  }
}
