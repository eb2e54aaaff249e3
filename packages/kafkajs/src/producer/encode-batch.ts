/** Makes one record batch of the messages of one call for one partition. */
import { valueText } from '@millrace/network-client';
import { BATCH_HEADER_BYTES, ensureCodec, RecordBatchBuilder, type RecordHeader, updateCrc, writeInt64 } from '@millrace/protocol';
import { wholeNumber } from '../arguments.js';
import { asBuffer, compressBatch, isReplaced } from '../codecs.js';
import type { IHeaders, Message } from '../types/producer.js';

const PRODUCER_ID_POSITION = 43;
const PRODUCER_EPOCH_POSITION = 51;
const BASE_SEQUENCE_POSITION = 53;
/** About what a record takes besides its key and value. The builder grows if it is more. */
const RECORD_OVERHEAD_BYTES = 12;

/** The checksum is left out for `isSequenced`, because `setSequence` writes it. */
export async function encodeBatch(
  messages: readonly Message[],
  format: { codec: number; transactional: boolean; isSequenced: boolean; nowMs: number },
): Promise<Uint8Array> {
  const { codec, transactional, isSequenced, nowMs } = format;
  const isOwnCodec = isReplaced(codec);
  if (codec !== 0 && !isOwnCodec) await ensureCodec(codec);
  let size = BATCH_HEADER_BYTES;
  for (const { key, value } of messages) size += RECORD_OVERHEAD_BYTES + lengthOf(key) + lengthOf(value);
  const builder = new RecordBatchBuilder({ codec: isOwnCodec ? 0 : codec, transactional }, Buffer.allocUnsafe(size));
  for (const { key, value, headers, timestamp } of messages) {
    const timestampMs = timestamp === undefined || timestamp === null ? nowMs : timestampOf(timestamp);
    builder.append(timestampMs, bytesOf('key', key), bytesOf('value', value), headers ? headerList(headers) : undefined);
  }
  return isOwnCodec ? compressBatch(builder.build(false), codec) : builder.build(!isSequenced);
}

export function setSequence(batch: Uint8Array, producerId: number, epoch: number, sequence: number): void {
  writeInt64(batch, PRODUCER_ID_POSITION, producerId);
  asBuffer(batch).writeInt16BE(epoch, PRODUCER_EPOCH_POSITION);
  asBuffer(batch).writeInt32BE(sequence, BASE_SEQUENCE_POSITION);
  updateCrc(batch, 0);
}

function lengthOf(field: unknown): number {
  return typeof field === 'string' || ArrayBuffer.isView(field) ? ((field as Uint8Array).length ?? 0) : 0;
}

function timestampOf(timestamp: unknown): number {
  // A Date is no valid type, but works in kafkajs.
  return wholeNumber('send: timestamp', typeof timestamp === 'object' ? Number(timestamp) : timestamp, -1, Number.MAX_SAFE_INTEGER);
}

function bytesOf(name: string, field: unknown): Uint8Array | null {
  if (typeof field === 'string') return Buffer.from(field);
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
