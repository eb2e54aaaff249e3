/** Writes the copies of dead letters in one transaction with the progress of the replay, so that each is written once. */
import { ErrorCode, KafkaError, type TopicDescription } from '@millrace/admin';
import type { Producer, ProducerOptions, ProducerRecord } from '@millrace/producer';
import type { DeadLetter } from './dead-letter.js';
import type { Session } from './read-to-end.js';
import { progressTopicOf, ReplayProgress } from './replay-progress.js';

export interface ReplayResult {
  readonly replayed: number;
  readonly skipped: number;
}

export interface ReplayStep {
  readonly letter: DeadLetter;
  /** Null if the letter is given up. */
  readonly copy: ProducerRecord | null;
}

/**
 * A record may have fitted its topic only with the codec of its producer, which is unknown. Not every client can read zstd, so a replay
 * moves to the next codec only when a record needs it.
 */
const compressions: readonly Pick<ProducerOptions, 'compression' | 'compressionLevel'>[] = [
  {},
  { compression: 'gzip', compressionLevel: 9 },
  { compression: 'zstd', compressionLevel: 19 },
];
/** It is high, so that only the topic decides how large a record may be. */
const MAX_REQUEST_BYTES = 2 ** 27;

export class ReplayWriter {
  readonly #session: Session;
  readonly #letters: TopicDescription;
  #compressionIndex = 0;
  #producer: Producer;
  #progress: ReplayProgress;
  result: ReplayResult = { replayed: 0, skipped: 0 };

  constructor(session: Session, letters: TopicDescription) {
    this.#session = session;
    this.#letters = letters;
    this.#producer = this.#newProducer();
    this.#progress = new ReplayProgress(letters);
  }

  /** This fences any other replay and ends its transaction, so the progress is final when it is read. */
  async start(): Promise<void> {
    await this.#producer.transaction(() => {}, this.#session.options);
    this.#progress = await ReplayProgress.read(this.#session, this.#letters);
  }

  hasReplayed(letter: DeadLetter): boolean {
    return this.#progress.has(letter);
  }

  async write(steps: readonly ReplayStep[]): Promise<void> {
    // Another replay can have run between two producers of this one.
    const open = steps.filter(({ letter }) => !this.hasReplayed(letter));
    if (open.length === 0) return;
    const copies = open.flatMap(({ copy }) => copy ?? []);
    const records = [...copies, ...this.#progress.recordsFor(open.map(({ letter }) => letter))];
    await this.#producer.transaction((one) => Promise.all(records.map((record) => one.send(record))), this.#session.options);
    this.result = { replayed: this.result.replayed + copies.length, skipped: this.result.skipped + open.length - copies.length };
  }

  /** For a record that its topic may refuse. Returns false if it is too large with every codec. */
  async writeLarge(step: ReplayStep): Promise<boolean> {
    for (;;) {
      try {
        await this.write([step]);
        return true;
      } catch (error) {
        if (!(error instanceof KafkaError) || error.code !== ErrorCode.MESSAGE_TOO_LARGE) throw error;
      }
      if (this.#compressionIndex === compressions.length - 1) return false;
      await this.#producer.close();
      this.#compressionIndex++;
      this.#producer = this.#newProducer();
      await this.start();
    }
  }

  close(): Promise<void> {
    return this.#producer.close();
  }

  #newProducer(): Producer {
    return this.#session.kafka.producer({
      transactionalId: progressTopicOf(this.#letters.topic),
      maxRequestSize: MAX_REQUEST_BYTES,
      bufferMemory: MAX_REQUEST_BYTES,
      ...compressions[this.#compressionIndex],
    });
  }
}
