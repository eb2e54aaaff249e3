/**
 * The lines of an exported file, and the way back. Key, value and the values of headers are each a text, null, or `{ base64 }`. If a
 * schema or a decoder made the text, the line also has the bytes, so that an import writes exactly what was read.
 */
import type { Part } from '@millrace/serde';
import { parseJson } from '@millrace/text';
import { hasMoreJsonValues } from '@millrace/text';
import { decoders, type Decoder } from './api.js';
import { MAX_JSON_VALUES } from './json-bodies.js';
import type { Decoded, DecodedRecord, RecordDecoder, ShownRecord, View } from './record-content.js';
import { base64Bytes, codecs } from './values/encodings.js';
import { shownText } from './values/trees.js';

export type ImportedRecord = Pick<ShownRecord, 'key' | 'value' | 'headers'> & { readonly partition?: number; readonly timestamp?: number };

const members = ['partition', 'offset', 'timestamp', 'key', 'value', 'headers', 'keyBytes', 'valueBytes'];

export function exportedLine({ record, key, value, headers }: DecodedRecord, view: View): string {
  const base64 = (bytes: Uint8Array | null): string => Buffer.from(bytes ?? []).toString('base64');
  const whole = ({ format, text }: Decoded, bytes: Uint8Array | null): string | { base64: string } | null =>
    format === 'null' ? null : format === 'binary' ? { base64: base64(bytes) } : text;
  const source = (part: Part, { format, isVerbatim, isMasked }: Decoded): object | undefined =>
    isVerbatim || isMasked || format === 'null' || format === 'binary' ? undefined : { base64: base64(record[part]), decoder: view[part] };
  const line = {
    partition: record.partition,
    offset: record.offset,
    timestamp: record.timestamp,
    key: whole(key, record.key),
    value: whole(value, record.value),
    headers: headers.map(([name, content], index) => [name, whole(content, record.headers[index]!.value)]),
    keyBytes: source('key', key),
    valueBytes: source('value', value),
    isMasked: key.isMasked || value.isMasked || headers.some(([, content]) => content.isMasked) || undefined,
  };
  return `${JSON.stringify(line)}\n`;
}

/** @throws an error that says what is wrong with the line */
export async function importedRecord(text: string, topic: string, decoder: RecordDecoder): Promise<ImportedRecord> {
  if (text.length > MAX_JSON_VALUES && hasMoreJsonValues(Buffer.from(text), MAX_JSON_VALUES))
    throw new RangeError(`the line has more than ${MAX_JSON_VALUES} values`);
  const line = parseJson(text) as Record<string, unknown> | null;
  if (typeof line !== 'object' || line === null || !('value' in line))
    throw new TypeError('expected an object with a member "value", as Export writes it');
  if ('isMasked' in line) throw new TypeError('the record was exported with masked fields, so it is not complete');
  const unknown = Object.keys(line).find((name) => !members.includes(name));
  if (unknown !== undefined) throw new TypeError(`the member '${unknown}' is unknown; expected ${members.join(', ')}`);
  const { partition, timestamp = -1, headers = [] } = line;
  if (partition !== undefined && !isWhole(partition, 0)) throw new TypeError('partition: expected a whole number of at least 0');
  if (!isWhole(timestamp, -1)) throw new TypeError('timestamp: expected milliseconds since 1970');
  if (!Array.isArray(headers) || !headers.every((header) => Array.isArray(header) && header.length === 2 && typeof header[0] === 'string'))
    throw new TypeError('headers: expected a list of [name, value]');
  const record = {
    key: bytesOf('key', line['keyBytes'] ?? line['key'] ?? null),
    value: bytesOf('value', line['valueBytes'] ?? line['value']),
    headers: (headers as [string, unknown][]).map(([key, value]) => ({ key, value: bytesOf(`header ${key}`, value) })),
  };
  if ('keyBytes' in line || 'valueBytes' in line) await checkTexts(line, { ...record, topic, partition: 0, offset: 0, timestamp }, decoder);
  return { ...record, ...(partition !== undefined && { partition }), ...(timestamp >= 0 && { timestamp }) };
}

/** Otherwise a change of the text would be ignored, or the bytes would name a wrong schema of another registry. */
async function checkTexts(line: Record<string, unknown>, record: ShownRecord, decoder: RecordDecoder): Promise<void> {
  const decoderOf = (part: Part): Decoder =>
    decoders.find((name) => name === (line[`${part}Bytes`] as { decoder?: unknown })?.decoder) ?? 'hex';
  const decoded = await decoder.decode(record, {
    key: decoderOf('key'),
    value: decoderOf('value'),
    hidesSecrets: false,
    masksOf: () => null,
  });
  // A file can also have floats and times as the numbers that are stored.
  const fits = ({ text, tree }: Decoded, given: unknown): boolean =>
    given === text || (tree !== undefined && given === shownText(tree, 'stored'));
  for (const part of ['key', 'value'] as const)
    if (`${part}Bytes` in line && !fits(decoded[part], line[part]))
      throw new TypeError(
        `${part} is not what ${part}Bytes holds: ${decoded[part].problem ?? 'the text was changed, or this console has another schema registry'}`,
      );
}

function bytesOf(name: string, given: unknown): Uint8Array | null {
  try {
    if (given === null) return null;
    if (typeof given === 'string') return codecs.text.write(given);
    if (typeof given === 'object' && 'base64' in given) return base64Bytes(given.base64);
    throw new TypeError('expected a string, null or { "base64": … }');
  } catch (error) {
    throw new TypeError(`${name}: ${(error as Error).message}`, { cause: error });
  }
}

function isWhole(value: unknown, least: number): value is number {
  return Number.isSafeInteger(value) && (value as number) >= least;
}
