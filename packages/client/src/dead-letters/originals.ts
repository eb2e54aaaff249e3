/** Reads the records that incomplete dead letters refer to. */
import { existingTopic } from '@millrace/admin/internal';
import type { ConsumerRecord } from '@millrace/consumer';
import { DELETED_OFFSET, type ParsedLetter } from './dead-letter.js';
import { readToEnd, type Session } from './read-to-end.js';

export class Originals {
  readonly #session: Session;
  /** The result of the last poll, because the originals of consecutive letters are often close to each other. */
  #recent: readonly ConsumerRecord[] = [];

  constructor(session: Session) {
    this.#session = session;
  }

  /** Returns null if the original has been deleted. */
  async of(parsed: ParsedLetter): Promise<ConsumerRecord | null> {
    const { origin } = parsed.letter;
    if (origin === null || origin.offset === DELETED_OFFSET) return null;
    const { topic, partition, offset } = origin;
    const find = (): ConsumerRecord | undefined =>
      this.#recent.find((record) => record.offset === offset && record.partition === partition && record.topic === topic);
    if (find() === undefined && partition < ((await existingTopic(this.#session.admin, topic))?.partitions.length ?? 0)) {
      for await (const records of readToEnd(this.#session, [{ topic, partition }], offset)) {
        this.#recent = records;
        if (records.length > 0) break;
      }
    }
    const found = find();
    return found !== undefined && isOriginal(found, parsed) ? found : null;
  }
}

/** A topic that was deleted and created again has another record at the same offset. */
function isOriginal(record: ConsumerRecord, { letter, originTimestamp }: ParsedLetter): boolean {
  if (originTimestamp !== null) return originTimestamp === String(record.exactTimestamp);
  if (letter.key === null && letter.value === null) return record.timestamp <= letter.timestamp;
  return isSame(letter.key, record.key) && isSame(letter.value, record.value);
}

function isSame(one: Uint8Array | null, other: Uint8Array | null): boolean {
  return one === null || other === null ? one === other : one.length === other.length && one.every((byte, at) => byte === other[at]);
}
