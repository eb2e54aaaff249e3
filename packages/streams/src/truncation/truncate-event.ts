/**
 * Recognizes the record that a source of change events writes for a `TRUNCATE`. It has no key, and Debezium's envelope with `op: 't'`.
 * Connect writes it to every partition, with the cutoff header. Debezium writes it to one partition, without a header.
 */
import type { RecordHeader } from '@millrace/protocol';
import type { InputRecord } from '../task/record-queues.js';
import { copyOf, type EventCopy } from './event-copies.js';

/** The database, the schema and the table, as far as a change event has them. */
export type TableName = readonly string[];

/** Says which records of a topic precede the event. Connect defines the format. */
export interface Cutoff {
  /** The offsets mean nothing in a mirrored or recreated topic. */
  readonly topicId: string;
  /** By partition: the offset after the last record that precedes. */
  readonly offsets: readonly number[];
}

export interface TruncateEvent {
  /** The topic to which the source has written it. */
  readonly topic: string;
  /** Null if a transformation or a serde has removed the name. */
  readonly table: TableName | null;
  readonly cutoff: Cutoff | null;
  /** Null unless it was read from a repartition topic. */
  readonly copy: EventCopy | null;
}

type Fields = Readonly<Record<string, unknown>>;

const CUTOFF_HEADER = '__millrace.cutoff';
const cutoffFormat = /^topic=(\S+) offsets=(\d+(?:,\d+)*)$/;

/** Null for any other record. */
export function truncateEventOf({ raw, value }: Pick<InputRecord, 'raw' | 'value'>): TruncateEvent | null {
  if (raw.key !== null) return null;
  const copy = copyOf(raw.headers);
  if (copy !== null) return { topic: copy.topic, table: copy.table, cutoff: null, copy };
  const cutoff = cutoffOf(raw.headers);
  // The serde can return text, or leave out the fields that the program does not use.
  const mayLackFields = cutoff !== null || typeof value === 'string' || value instanceof Uint8Array;
  const fields = (mayLackFields ? jsonEventIn(raw.value) : null) ?? payloadOf(value);
  const table = tableIn(fields);
  const operation = fields?.['op'] ?? fields?.['__op'];
  // Any connector can write a record to every partition, so the header alone is not enough.
  const hasNoRow = fields === null ? value === null : fields['after'] === null;
  const isTruncation = operation === undefined ? cutoff !== null && hasNoRow : operation === 't' && (table !== null || cutoff !== null);
  return isTruncation ? { topic: raw.topic, table, cutoff, copy: null } : null;
}

/** The table that a change event comes from. Null for any other value. */
export function tableOf(value: unknown): TableName | null {
  return tableIn(payloadOf(value));
}

/** Names the event in errors. */
export function eventText({ table }: TruncateEvent): string {
  return table === null ? 'a truncate event' : `the truncate event of table ${table.join('.')}`;
}

/** `ExtractNewRecordState` can add the metadata to the row, with a prefix. */
function tableIn(fields: Fields | null): TableName | null {
  const source = fields?.['op'] === undefined ? null : fieldsOf(fields['source']);
  const parts =
    source === null ? [fields?.['__db'], fields?.['__schema'], fields?.['__table']] : [source['db'], source['schema'], source['table']];
  return typeof parts[2] === 'string' ? parts.filter((part): part is string => typeof part === 'string' && part !== '') : null;
}

/** With `schemas.enable=true`, `JsonConverter` writes the value next to its schema. */
function payloadOf(value: unknown): Fields | null {
  const fields = fieldsOf(value);
  return fields !== null && 'schema' in fields && 'payload' in fields ? fieldsOf(fields['payload']) : fields;
}

function fieldsOf(value: unknown): Fields | null {
  return typeof value === 'object' ? (value as Fields | null) : null;
}

function jsonEventIn(bytes: Uint8Array | null): Fields | null {
  const buffer = bytes === null ? null : bufferOf(bytes);
  if (buffer?.includes('op":"t"') !== true) return null;
  try {
    return payloadOf(JSON.parse(buffer.toString()));
  } catch {
    return null;
  }
}

function cutoffOf(headers: readonly RecordHeader[]): Cutoff | null {
  const value = headers.findLast(({ key }) => key === CUTOFF_HEADER)?.value ?? null;
  const match = value === null ? null : cutoffFormat.exec(bufferOf(value).toString());
  return match === null ? null : { topicId: match[1]!, offsets: match[2]!.split(',').map(Number) };
}

function bufferOf(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
