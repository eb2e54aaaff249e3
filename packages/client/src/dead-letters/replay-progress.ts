/**
 * Remembers how far each group's dead letters were replayed. It uses a compacted topic, because the offsets of a group expire, on Apache
 * Kafka after a week, and the next replay would then repeat everything.
 */
import type { TopicDescription } from '@millrace/admin';
import { existingTopic } from '@millrace/admin/internal';
import type { ProducerRecord } from '@millrace/producer';
import type { DeadLetter } from './dead-letter.js';
import { partitionsOf, readToEnd, type Session } from './read-to-end.js';

export function progressTopicOf(topic: string): string {
  return `${topic}.replayed`;
}

/** What one record of the progress is about. Its value is the offset of the last dead letter that was replayed. */
export interface ProgressPlace {
  /** With the ID, a dead-letter topic that was deleted and created again starts without progress. */
  readonly topicId: string;
  readonly partition: number;
  readonly groupId: string | null;
}

export function progressKey({ topicId, partition, groupId }: ProgressPlace): string {
  return JSON.stringify([topicId, partition, groupId]);
}

/** Returns null if no replay has written this key. */
export function parseProgressKey(key: string): ProgressPlace | null {
  try {
    const [topicId, partition, groupId] = JSON.parse(key) as [string, number, string | null];
    const place = { topicId, partition, groupId };
    return typeof topicId === 'string' && Number.isInteger(partition) && progressKey(place) === key ? place : null;
  } catch {
    return null;
  }
}

export class ReplayProgress {
  readonly #letters: TopicDescription;
  readonly #lastOffsets = new Map<string, number>();

  constructor(letters: TopicDescription) {
    this.#letters = letters;
  }

  static async read(session: Session, letters: TopicDescription): Promise<ReplayProgress> {
    const progress = new ReplayProgress(letters);
    const stored = await existingTopic(session.admin, progressTopicOf(letters.topic));
    if (stored === null) return progress;
    for await (const records of readToEnd(session, partitionsOf(stored))) {
      for (const { keyText, valueText, offset } of records) {
        if (keyText === null || !/^\d+$/.test(valueText ?? ''))
          throw new Error(`Offset ${offset} of ${stored.topic} was not written by a replay. Replays of ${letters.topic} need that topic.`);
        progress.#lastOffsets.set(keyText, Number(valueText));
      }
    }
    return progress;
  }

  has(letter: DeadLetter): boolean {
    return letter.offset <= (this.#lastOffsets.get(this.#keyOf(letter)) ?? -1);
  }

  /** The records that mark these letters as replayed. They belong into the transaction that replays them. */
  recordsFor(letters: readonly DeadLetter[]): ProducerRecord[] {
    const last = new Map(letters.map((letter) => [this.#keyOf(letter), String(letter.offset)]));
    return Array.from(last, ([key, value]) => ({ topic: progressTopicOf(this.#letters.topic), key, value }));
  }

  #keyOf({ partition, groupId }: DeadLetter): string {
    return progressKey({ topicId: this.#letters.topicId, partition, groupId });
  }
}
