/** Reads the headers that a consumer or a broker (KIP-1191) has added to a failed record. */
import type { ConsumerRecord } from '@millrace/consumer';
import { withoutFailureHeaders } from '@millrace/consumer/internal';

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
  /**
   * Where the record was read first. This and the other facts are null if its headers lack them. The offset is -1 in a restored dead letter
   * whose original was not in the backup.
   */
  readonly origin: { readonly topic: string; readonly partition: number; readonly offset: number } | null;
  readonly groupId: string | null;
  readonly error: string | null;
}

export interface ParsedLetter {
  readonly letter: DeadLetter;
  /** As it is stored, with the headers of all its failures. */
  readonly record: ConsumerRecord;
  /** Whether it is known to have the key, the value and all headers of its original. */
  readonly isWhole: boolean;
  /** With all its digits. Only a consumer records it. */
  readonly originTimestamp: string | null;
}

export const CONSUMER_PREFIX = '__consumer.errors.';
const BROKER_PREFIX = '__dlq.errors.';
/** The offset of an original that was deleted before a backup. Another record can have its offset after a restore. */
export const DELETED_OFFSET = -1;
const decoder = new TextDecoder();
const encoder = new TextEncoder();

export function parseLetter(record: ConsumerRecord): ParsedLetter {
  const { partition, offset, timestamp, key, value, headers } = record;
  const prefix = prefixOf(headers);
  const text = (name: string): string | null => textOf(headers, prefix + name);
  const failure = { origin: originOf(headers), groupId: text('group'), error: text('message') };
  return {
    letter: { partition, offset, timestamp, key, value, headers: ownHeaders(headers), ...failure },
    record,
    isWhole: prefix === BROKER_PREFIX ? text('copy') === 'whole' : text('omitted') === null,
    originTimestamp: text('timestamp'),
  };
}

export function originOf(headers: readonly RecordHeader[]): DeadLetter['origin'] {
  const prefix = prefixOf(headers);
  const topic = textOf(headers, `${prefix}topic`);
  if (topic === null) return null;
  const partition = textOf(headers, `${prefix}partition`) ?? '';
  const offset = textOf(headers, `${prefix}offset`) ?? '';
  return /^\d{1,15}$/.test(partition) && /^(?:\d{1,15}|-1)$/.test(offset)
    ? { topic, partition: Number(partition), offset: Number(offset) }
    : null;
}

/** The headers of a dead letter whose original has moved to this topic and offset. */
export function withOrigin(headers: readonly RecordHeader[], topic: string, offset: number): RecordHeader[] {
  const prefix = prefixOf(headers);
  const texts = new Map([
    [`${prefix}topic`, topic],
    [`${prefix}offset`, String(offset)],
  ]);
  return headers.map((header) => (texts.has(header.key) ? { key: header.key, value: encoder.encode(texts.get(header.key)) } : header));
}

export function ownHeaders(headers: readonly RecordHeader[]): RecordHeader[] {
  return headers.filter((header) => !describesFailure(header));
}

/** The headers for the copy that a replay writes to `target`. @param content the dead letter itself, or its original */
export function replayedHeaders({ record }: ParsedLetter, content: ConsumerRecord, target: string): RecordHeader[] {
  const failures = record.headers.filter(describesFailure);
  return withoutFailureHeaders([...content.headers, ...failures], [CONSUMER_PREFIX, BROKER_PREFIX], target);
}

/** Each writer appends its headers, so the last of them belongs to the latest failure. A restore can add another header after them. */
function prefixOf(headers: readonly RecordHeader[]): string {
  return headers.findLast(describesFailure)?.key.startsWith(BROKER_PREFIX) === true ? BROKER_PREFIX : CONSUMER_PREFIX;
}

function describesFailure({ key }: RecordHeader): boolean {
  return key.startsWith(CONSUMER_PREFIX) || key.startsWith(BROKER_PREFIX);
}

function textOf(headers: readonly RecordHeader[], name: string): string | null {
  const found = headers.findLast(({ key }) => key === name)?.value ?? null;
  return found === null ? null : decoder.decode(found);
}
