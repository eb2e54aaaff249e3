/** Turns the bytes of keys, values and headers into text that people can read. */
import { toJson, type Message, type Registry } from '@bufbuild/protobuf';
import type { ConsumerRecord } from '@millrace/client';
import type { Clock } from '@millrace/platform';
import { parseSchema, registryOf, type SchemaType } from '@millrace/schema';
import {
  avroDeserializer,
  jsonDeserializer,
  protobufDeserializer,
  type Deserializer,
  type Part,
  type SchemaRegistryClient,
} from '@millrace/serde';
import { fetchReferences } from '@millrace/serde/registry';
import type { Content, RecordRow } from './api.js';

export type ShownRecord = Pick<ConsumerRecord, 'topic' | 'partition' | 'offset' | 'timestamp' | 'key' | 'value' | 'headers'>;

type HeaderList = ConsumerRecord['headers'];

/** Content whose text is complete, except for binary data. */
export type Decoded = Omit<Content, 'isCut'>;

export interface DecodedRecord {
  readonly record: ShownRecord;
  readonly key: Decoded;
  readonly value: Decoded;
  readonly headers: readonly (readonly [string, Decoded])[];
}

/** Of binary data only this much becomes text. */
const MAX_BINARY_BYTES = 64 * 1024;

/** A failed lookup is kept for this long. Otherwise each record would wait for a registry that is down. */
const RETRY_AFTER_MS = 10_000;
/** Any binary value that begins with a zero seems to have a schema ID, so there can be as many IDs as records. */
const MAX_DECODERS = 1_000;

type Decode = (topic: string, bytes: Uint8Array, headers: HeaderList) => Promise<Decoded>;

const utf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
const nothing: Decoded = { format: 'null', bytes: 0, text: '', schemaId: null, problem: null };

export class RecordDecoder {
  readonly #registry: SchemaRegistryClient | null;
  readonly #clock: Clock;
  readonly #decoders = new Map<string, { readonly decode: Promise<Decode>; untilMs: number }>();

  constructor(registry: SchemaRegistryClient | null, clock: Clock) {
    this.#registry = registry;
    this.#clock = clock;
  }

  async decode(record: ShownRecord): Promise<DecodedRecord> {
    const { topic, key, value, headers } = record;
    return {
      record,
      key: await this.#part('key', topic, key, headers),
      value: await this.#part('value', topic, value, headers),
      headers: headers.map((header) => [header.key, plainContent(header.value)] as const),
    };
  }

  async #part(part: Part, topic: string, bytes: Uint8Array | null, headers: HeaderList): Promise<Decoded> {
    if (bytes === null) return nothing;
    const schemaId = this.#registry === null ? null : schemaIdOf(part, bytes, headers);
    if (this.#registry === null || schemaId === null) return plainContent(bytes);
    try {
      const decode = await this.#decoder(this.#registry, part, schemaId);
      return await decode(topic, bytes, headers);
    } catch (error) {
      return { ...plainContent(bytes), schemaId, problem: (error as Error).message };
    }
  }

  #decoder(registry: SchemaRegistryClient, part: Part, schemaId: number | string): Promise<Decode> {
    const key = `${part} ${schemaId}`;
    const known = this.#decoders.get(key);
    if (known !== undefined && this.#clock.monotonic() < known.untilMs) return known.decode;
    if (this.#decoders.size >= MAX_DECODERS) this.#decoders.clear();
    const decoder = { decode: schemaDecoder(registry, part, schemaId), untilMs: Infinity };
    this.#decoders.set(key, decoder);
    decoder.decode.catch(() => {
      decoder.untilMs = this.#clock.monotonic() + RETRY_AFTER_MS;
    });
    return decoder.decode;
  }
}

/** The ID in front of the bytes, or the GUID in a header. */
function schemaIdOf(part: Part, bytes: Uint8Array, headers: HeaderList): number | string | null {
  const guid = headers.findLast(({ key }) => key === `__${part}_schema_id`)?.value;
  if (guid?.[0] === 1 && guid.length >= 17) {
    const hex = Buffer.from(guid.subarray(1, 17)).toString('hex');
    return hex.replace(/^(.{8})(.{4})(.{4})(.{4})(.{12})$/, '$1-$2-$3-$4-$5');
  }
  const id = bytes[0] === 0 && bytes.length >= 5 ? new DataView(bytes.buffer, bytes.byteOffset).getInt32(1) : 0;
  // IDs begin at 1. Numbers of eight bytes, such as the counts of Kafka Streams, mostly begin with five zeros.
  return id > 0 ? id : null;
}

async function schemaDecoder(registry: SchemaRegistryClient, part: Part, schemaId: number | string): Promise<Decode> {
  const schema = typeof schemaId === 'number' ? await registry.schemaById(schemaId) : await registry.schemaByGuid(schemaId);
  const deserializer: Deserializer<unknown> = {
    AVRO: () => avroDeserializer<unknown>({ registry, part, long: 'auto' }),
    JSON: () => jsonDeserializer<unknown>({ registry, part, validate: false }),
    PROTOBUF: () => protobufDeserializer<object>({ registry, part }),
  }[schema.schemaType]();
  let types: Registry | null = null;
  if (schema.schemaType === 'PROTOBUF') {
    const parsed = parseSchema('PROTOBUF', { ...schema, resolve: await fetchReferences(registry, schema) });
    if (parsed.schemaType === 'PROTOBUF') types = registryOf(parsed);
  }
  const formats: Readonly<Record<SchemaType, Decoded['format']>> = { AVRO: 'avro', JSON: 'json', PROTOBUF: 'protobuf' };
  return async (topic, bytes, headers) => {
    const value = await deserializer.deserialize(topic, bytes, headers);
    const text = types === null ? jsonText(value) : protobufText(value as Message, types);
    return { format: formats[schema.schemaType], bytes: bytes.length, text, schemaId, problem: null };
  };
}

function protobufText(message: Message, registry: Registry): string {
  return JSON.stringify(toJson(registry.getMessage(message.$typeName)!, message, { registry, alwaysEmitImplicit: true }));
}

/** JSON for people: bytes as text, long numbers with all their digits. */
function jsonText(value: unknown): string {
  return (
    JSON.stringify(value, (_, member: unknown) => {
      if (typeof member === 'bigint') return String(member);
      if (member instanceof Map) return Object.fromEntries(member);
      // A Buffer becomes an object with its type and a list of numbers before it gets here.
      if (typeof member === 'object' && member !== null && 'type' in member && member.type === 'Buffer' && 'data' in member)
        return bytesText(Uint8Array.from(member.data as number[]));
      return member instanceof Uint8Array ? bytesText(member) : member;
    }) ?? 'null'
  );
}

function bytesText(bytes: Uint8Array): string {
  return textOf(bytes) ?? `0x${Buffer.from(bytes).toString('hex')}`;
}

export function plainContent(bytes: Uint8Array | null): Decoded {
  if (bytes === null) return nothing;
  const text = textOf(bytes);
  const shared = { bytes: bytes.length, schemaId: null, problem: null };
  if (text === null) return { ...shared, format: 'binary', text: Buffer.from(bytes.subarray(0, MAX_BINARY_BYTES)).toString('hex') };
  return { ...shared, format: /^\s*(\{[^]*\}|\[[^]*\])\s*$/.test(text) ? 'json' : 'text', text };
}

/** Null for bytes that are not UTF-8, or that have control characters other than white space. */
function textOf(bytes: Uint8Array): string | null {
  let text: string;
  try {
    text = utf8.decode(bytes);
  } catch {
    return null;
  }
  // eslint-disable-next-line no-control-regex
  return /[\0-\x08\x0e-\x1a\x1c-\x1f]/.test(text) ? null : text;
}

export function recordRow({ record, key, value, headers }: DecodedRecord, maxChars: number): RecordRow {
  const cut = (decoded: Decoded): Content => {
    const isShort = decoded.text.length <= maxChars;
    const isWhole = decoded.format !== 'binary' || decoded.text.length === 2 * decoded.bytes;
    return { ...decoded, text: isShort ? decoded.text : decoded.text.slice(0, maxChars), isCut: !isShort || !isWhole };
  };
  return {
    partition: record.partition,
    offset: record.offset,
    timestamp: record.timestamp,
    key: cut(key),
    value: cut(value),
    headers: headers.map(([name, content]) => [name, cut(content)] as const),
  };
}

/** A line of JSON with the whole record. Key, value and the values of headers are each a text, null, or `{ base64 }`. */
export function exportedLine({ record, key, value, headers }: DecodedRecord): string {
  const whole = ({ format, text }: Decoded, bytes: Uint8Array | null): string | { base64: string } | null =>
    bytes === null ? null : format === 'binary' ? { base64: Buffer.from(bytes).toString('base64') } : text;
  const { partition, offset, timestamp } = record;
  const named = headers.map(([name, content], index) => [name, whole(content, record.headers[index]!.value)]);
  return `${JSON.stringify({ partition, offset, timestamp, key: whole(key, record.key), value: whole(value, record.value), headers: named })}\n`;
}
