/** Makes one record batch of the messages of one call for one partition. */
import { valueText } from '@millrace/network-client';
import { keyBytes, type ProducerBatch, type ProducerCore, valueBytes } from '@millrace/producer/internal';
import { BATCH_HEADER_BYTES, type RecordHeader } from '@millrace/protocol/internal';
import { wholeNumber } from '../arguments.js';
import type { IHeaders, Message } from '../types/producer.js';

const noHeaders: readonly RecordHeader[] = [];
/** About what a record takes besides its key and value. The builder grows if it is more. */
const RECORD_OVERHEAD_BYTES = 12;

export function encodeBatch(
  core: ProducerCore,
  format: ProducerBatch['format'],
  messages: readonly Message[],
  nowMs: number,
): ProducerBatch {
  let size = BATCH_HEADER_BYTES;
  for (const { key, value } of messages) size += RECORD_OVERHEAD_BYTES + lengthOf(key) + lengthOf(value);
  const batch = core.accumulator.create(format, Buffer.allocUnsafe(size));
  for (const { key, value, headers, timestamp } of messages) {
    const timestampMs = timestamp === undefined || timestamp === null ? nowMs : timestampOf(timestamp);
    const list = headers ? headerList(headers) : noHeaders;
    batch.append(timestampMs, bytesOf('key', key, keyBytes), bytesOf('value', value, valueBytes), list);
  }
  return batch;
}

function lengthOf(field: unknown): number {
  return typeof field === 'string' || ArrayBuffer.isView(field) ? ((field as Uint8Array).length ?? 0) : 0;
}

function timestampOf(timestamp: unknown): number {
  // A Date is no valid type, but works in kafkajs.
  return wholeNumber('send: timestamp', typeof timestamp === 'object' ? Number(timestamp) : timestamp, -1, Number.MAX_SAFE_INTEGER);
}

function bytesOf(
  name: string,
  field: unknown,
  encode: (text: string) => Uint8Array | null = (text) => Buffer.from(text),
): Uint8Array | null {
  if (typeof field === 'string') return encode(field);
  if (field === null || field === undefined) return null;
  // `instanceof` would fail for the arrays of Jest's sandbox.
  if (ArrayBuffer.isView(field) && (field as Uint8Array).BYTES_PER_ELEMENT === 1) return field as Uint8Array;
  throw new TypeError(`send: ${name}=${valueText(field)}: expected a string, a Buffer or null`);
}

function headerList(headers: IHeaders): RecordHeader[] {
  // The entries of a Map would be dropped, and a string would become a header for each character.
  if (typeof headers !== 'object' || (Symbol.iterator in headers && !Array.isArray(headers)))
    throw new TypeError(`send: headers=${valueText(headers)}: expected an object with a property for each header`);
  const list: RecordHeader[] = [];
  for (const [key, given] of Object.entries(headers))
    if (given !== undefined)
      for (const value of Array.isArray(given) ? given : [given]) list.push({ key, value: bytesOf(`headers.${key}`, value) });
  return list;
}
