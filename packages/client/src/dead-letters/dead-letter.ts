/** Reads the headers that a consumer or a broker (KIP-1191) has added to a failed record. */
import type { ConsumerRecord } from '@millrace/consumer';

type RecordHeader = ConsumerRecord['headers'][number];

/** A record of a dead-letter topic. */
export interface DeadLetter {
  /** Its place in the dead-letter topic. */
  readonly partition: number;
  readonly offset: number;
  /** The time of the failure, in milliseconds since the epoch. */
  readonly timestamp: number;
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  /** Without the headers that describe the failure. */
  readonly headers: readonly RecordHeader[];
  /** Where the record was read first. This and the other facts are null if its headers lack them. */
  readonly origin: { readonly topic: string; readonly partition: number; readonly offset: number } | null;
  readonly groupId: string | null;
  readonly error: string | null;
}

export interface ParsedLetter {
  readonly letter: DeadLetter;
  /** Whether it is known to have the key, the value and all headers of its original. */
  readonly isWhole: boolean;
  /** With all its digits. Only a consumer records it. */
  readonly originTimestamp: string | null;
}

export const CONSUMER_PREFIX = '__consumer.errors.';
const BROKER_PREFIX = '__dlq.errors.';
const decoder = new TextDecoder();

export function parseLetter({ partition, offset, timestamp, key, value, headers }: ConsumerRecord): ParsedLetter {
  // Each writer appends its headers, so the last one belongs to the latest failure.
  const isOfBroker = headers.at(-1)?.key.startsWith(BROKER_PREFIX) === true;
  const text = (name: string): string | null => {
    const wanted = (isOfBroker ? BROKER_PREFIX : CONSUMER_PREFIX) + name;
    const found = headers.findLast((header) => header.key === wanted)?.value ?? null;
    return found === null ? null : decoder.decode(found);
  };
  const topic = text('topic');
  const place = [text('partition'), text('offset')];
  const hasOrigin = topic !== null && place.every((digits) => /^\d{1,15}$/.test(digits ?? ''));
  const origin = hasOrigin ? { topic, partition: Number(place[0]), offset: Number(place[1]) } : null;
  const failure = { origin, groupId: text('group'), error: text('message') };
  return {
    letter: { partition, offset, timestamp, key, value, headers: ownHeaders(headers), ...failure },
    isWhole: isOfBroker ? text('copy') === 'whole' : text('omitted') === null,
    originTimestamp: text('timestamp'),
  };
}

export function ownHeaders(headers: readonly RecordHeader[]): RecordHeader[] {
  return headers.filter(({ key }) => !key.startsWith(CONSUMER_PREFIX) && !key.startsWith(BROKER_PREFIX));
}
