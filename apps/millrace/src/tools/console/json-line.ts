/** A record as one line of JSON: what `console-consumer --json` prints and `console-producer --json` reads. */
import { isUtf8 } from 'node:buffer';
import { readJson, writeJson, type Json } from '@millrace/text';
import { ToolError } from '../../cli/tool.js';
import type { Deserializer, Deserializers } from './deserializers.js';
import type { ConsumedRecord, RecordToSend } from './ports.js';

const utf8 = new TextEncoder();
/** They say where a record was. The producer sends to its own topic, with the present time. */
const placeMembers = ['topic', 'partition', 'offset', 'timestamp', 'timestampType', 'deliveryCount'];
const contentMembers = ['headers', 'key', 'keySchemaId', 'keyMessage', 'value', 'valueSchemaId', 'valueMessage'];

export async function jsonLine(record: ConsumedRecord, { key, value, headers }: Deserializers): Promise<Uint8Array> {
  const { topic, partition, offset, timestamp, timestampType } = record;
  const deliveryCount = record.deliveryCount ?? undefined;
  const place = JSON.stringify({ topic, partition, offset, timestamp, timestampType, deliveryCount }).slice(0, -1);
  const pairs = await Promise.all(
    record.headers.map(async (header) => `{"key":${JSON.stringify(header.key)},"value":${await plainJson(header.value, headers, record)}}`),
  );
  return utf8.encode(
    `${place},"headers":[${pairs.join(',')}],${await members('key', key, record)},${await members('value', value, record)}}\n`,
  );
}

async function members(part: 'key' | 'value', deserialize: Deserializer, record: ConsumedRecord): Promise<string> {
  const bytes = record[part];
  const decoded = bytes === null ? null : ((await deserialize.withSchema?.(bytes, record)) ?? null);
  if (decoded === null) return `"${part}":${await plainJson(bytes, deserialize, record)}`;
  const message = decoded.messageName === undefined ? '' : `,"${part}Message":${JSON.stringify(decoded.messageName)}`;
  return `"${part}":${decoded.text},"${part}SchemaId":${decoded.schema.id}${message}`;
}

async function plainJson(bytes: Uint8Array | null, deserialize: Deserializer, record: ConsumedRecord): Promise<string> {
  if (bytes === null) return 'null';
  const printed = Buffer.from(await deserialize(bytes, record));
  if (!isUtf8(printed)) return `{"base64":"${printed.toString('base64')}"}`;
  const text = printed.toString();
  // NaN and Infinity are not numbers of JSON.
  return deserialize.writesJson === true && !/^-?[NI]/.test(text) ? text : JSON.stringify(text);
}

/** How the producer writes a key or a value. */
export interface PartEncoder {
  readonly kind: 'string' | 'plain' | 'schema';
  /** `source` is the JSON line that the text is a part of. */
  encode(text: string, messageName?: string, source?: string): string | Uint8Array | Promise<Uint8Array | null>;
}

export async function recordOfJsonLine(line: string, encoders: Readonly<Record<'key' | 'value', PartEncoder>>): Promise<RecordToSend> {
  const record = readJson(line);
  if (!(record instanceof Map) || !record.has('value')) throw new ToolError('expected an object such as {"key":"a","value":"b"}');
  const unknown = [...record.keys()].find((name) => !placeMembers.includes(name) && !contentMembers.includes(name));
  if (unknown !== undefined) throw new ToolError(`a record has no member ${JSON.stringify(unknown)}: expected key, value and headers`);
  const [key, value] = [await partOf(record, 'key', encoders.key, line), await partOf(record, 'value', encoders.value, line)];
  // The new schema ID is in front of the bytes. A header with the old one would make consumers misread them.
  const outdated = (['key', 'value'] as const).filter((part) => encoders[part].kind === 'schema').map((part) => `__${part}_schema_id`);
  return { key, value, headers: headersOf(record.get('headers') ?? []).filter(([name]) => !outdated.includes(name)) };
}

async function partOf(
  record: Map<string, Json>,
  part: 'key' | 'value',
  encoder: PartEncoder,
  source: string,
): Promise<string | Uint8Array | null> {
  const json = record.get(part) ?? null;
  if (json === null) return null;
  const message = record.get(`${part}Message`);
  if (encoder.kind === 'schema' && json instanceof Map && json.size === 1 && json.has('base64') && !record.has(`${part}SchemaId`))
    throw new ToolError(`the ${part} is bytes in base64, which need no schema: give --${part}-format string`);
  if (encoder.kind === 'schema') return encoder.encode(writeJson(json), typeof message === 'string' ? message : undefined, source);
  if (record.has(`${part}SchemaId`))
    throw new ToolError(
      `the ${part} was written with a schema: give --schema-registry and --${part}-format avro, json or protobuf. A profile with a registry needs only the format`,
    );
  if (encoder.kind === 'plain') return encoder.encode(typeof json === 'string' ? json : writeJson(json));
  return bytesOf(json, `the ${part}`, ` For other values, give --${part}-format.`);
}

function headersOf(json: Json): RecordToSend['headers'] {
  const wrong = (): ToolError => new ToolError('expected headers such as [{"key":"name","value":"text"}]');
  if (!Array.isArray(json)) throw wrong();
  return json.map((header) => {
    const name = header instanceof Map ? header.get('key') : null;
    if (!(header instanceof Map) || typeof name !== 'string' || !header.has('value')) throw wrong();
    const value = header.get('value') ?? null;
    return [name, value === null ? null : bytesOf(value, `the header ${JSON.stringify(name)}`, '')];
  });
}

function bytesOf(json: Json, what: string, advice: string): string | Uint8Array {
  if (typeof json === 'string') {
    if (/\p{Surrogate}/u.test(json)) throw new ToolError(`${what} has half of a surrogate pair, which UTF-8 cannot store`);
    return json;
  }
  const base64 = json instanceof Map && json.size === 1 ? json.get('base64') : null;
  if (typeof base64 !== 'string') throw new ToolError(`expected ${what} as a string, null or {"base64":"…"}.${advice}`);
  const bytes = Buffer.from(base64, 'base64');
  // Node.js skips what is not base64.
  if (bytes.toString('base64').replace(/=*$/, '') !== base64.replace(/={0,2}$/, '')) throw new ToolError(`${what} is not valid base64`);
  return bytes;
}
