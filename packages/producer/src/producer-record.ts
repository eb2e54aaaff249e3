/** The records that `send` and `sendBatch` take, and the checks that they pass first. */
import { checkedNumber, valueText } from '@millrace/config/options';
import type { RecordHeaders } from '@millrace/serialization';
import { headerEntries, isHeaderMap, memberProblem } from '@millrace/serialization';

export { headerEntries, isHeaderMap, type RecordHeaders };

/** What is written without a serializer: bytes, a string as UTF-8, or null. */
export type Data = Uint8Array | string | null;

/** A record of a topic that is given separately. */
export interface TopicRecord<K = Data, V = Data> {
  /** Default: the partitioner chooses, by the key if there is one. */
  partition?: number | undefined;
  key?: K | null | undefined;
  /** Null deletes the key in a compacted topic. Undefined is refused. */
  value: V | null;
  headers?: RecordHeaders | undefined;
  /** Milliseconds since the epoch. Default: now. */
  timestamp?: number | undefined;
}

export interface ProducerRecord<K = Data, V = Data> extends TopicRecord<K, V> {
  topic: string;
}

/** Where a record was written. */
export interface RecordMetadata {
  readonly topic: string;
  readonly partition: number;
  /** -1 if the broker did not return it: with acks 0, and after a retry of a batch that the broker had but no longer remembers. */
  readonly offset: number;
  /** Milliseconds since the epoch: the record's own timestamp, or the broker's if the topic has LogAppendTime. */
  readonly timestamp: number;
}

/**
 * Checks the argument of `send`, before any of it is in a batch that other records share.
 * @throws TypeError or RangeError naming what is wrong and what was expected
 */
export function ensureRecord(record: ProducerRecord<unknown, unknown>, where: string = 'send'): void {
  if (typeof record !== 'object' || record === null)
    throw new TypeError(`${where}: expected a record such as { topic: 'orders', value: 'text' }, but got ${valueText(record)}`);
  const { topic } = record;
  if ('messages' in record) {
    const call = `sendBatch(${typeof topic === 'string' ? `'${topic}'` : 'topic'}, messages)`;
    throw new TypeError(`${where}: 'messages' is not part of a record; call ${call} to send several records of one topic`);
  }
  ensureTopicName(where, topic);
  ensureFields(where, record);
}

function ensureFields(where: string, record: TopicRecord<unknown, unknown>): void {
  const { partition, timestamp, value, headers } = record;
  // Names are put together only for an error: this runs for every record.
  if (partition !== undefined && !isIndex(partition)) checkedNumber(`${where}: partition`, partition, 0);
  if (timestamp !== undefined && !isIndex(timestamp)) checkedNumber(`${where}: timestamp`, timestamp, 0);
  const problem = memberProblem(record);
  if (problem !== null) throw new TypeError(`${where}: ${problem}`);
  if (value === undefined)
    throw new TypeError(`${where}: value: expected a string, bytes or null, but got undefined; null deletes the key in a compacted topic`);
  if (headers !== undefined) ensureHeaders(where, headers);
}

/** Checks the arguments of `sendBatch`. @throws TypeError or RangeError naming what is wrong */
export function ensureBatch(topic: string, records: readonly TopicRecord<unknown, unknown>[]): void {
  if (typeof topic === 'object' && topic !== null)
    throw new TypeError(`sendBatch: topic: expected the name of a topic, but got ${valueText(topic)}; call sendBatch('orders', messages)`);
  ensureTopicName('sendBatch', topic);
  if (!Array.isArray(records))
    throw new TypeError(`sendBatch: records: expected a list such as [{ value: 'text' }], but got ${valueText(records)}`);
  for (let index = 0; index < records.length; index++) {
    const record = records[index] as TopicRecord<unknown, unknown>;
    try {
      ensureTopicRecord('sendBatch', record);
    } catch {
      // The same error with its place. Building that name for every record would take as long as sending it.
      ensureTopicRecord(`sendBatch: records[${index}]`, record);
    }
  }
}

function ensureTopicRecord(where: string, record: TopicRecord<unknown, unknown>): void {
  if (typeof record !== 'object' || record === null || ArrayBuffer.isView(record) || Array.isArray(record))
    throw new TypeError(`${where}: expected a record such as { value: 'text' }, but got ${valueText(record)}`);
  ensureFields(where, record);
}

/** @throws TypeError */
function ensureTopicName(where: string, topic: unknown): void {
  if (typeof topic !== 'string' || topic === '')
    throw new TypeError(`${where}: topic: expected the name of a topic, but got ${valueText(topic)}`);
}

function isIndex(value: number): boolean {
  return Number.isSafeInteger(value) && value >= 0;
}

function ensureHeaders(where: string, headers: RecordHeaders): void {
  if (typeof headers !== 'object' || headers === null)
    throw new TypeError(`${where}: headers: expected { name: value } or a list of [name, value], but got ${valueText(headers)}`);
  for (const header of headerEntries(headers)) {
    if (!Array.isArray(header) || typeof header[0] !== 'string')
      throw new TypeError(`${where}: headers: expected a list of [name, value] or { key, value }, but one item is ${valueText(header)}`);
    if (!isData(header[1])) ensureData(`${where}: header '${header[0]}'`, header[1]);
  }
}

/** Checks a key or value that is written without a serializer, or what a serializer returned. @throws TypeError */
export function ensureData(name: string, data: unknown): void {
  if (isData(data)) return;
  const hint = typeof data === 'object' ? '; use JSON.stringify or a serializer' : '';
  throw new TypeError(`${name}: expected a string, bytes or null, but got ${valueText(data)}${hint}`);
}

function isData(data: unknown): data is Data {
  return typeof data === 'string' || data === null || data instanceof Uint8Array;
}
