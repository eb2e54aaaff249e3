/**
 * Keys and values that follow a schema of a registry, as JSON text that people read and write: Avro's JSON encoding, Protobuf's JSON
 * mapping, or the JSON itself. Encoding the text of a record with its schema gives the same value.
 */
import type { Message } from '@bufbuild/protobuf';
import { jsonDataCheck, registryOf, type AnySchema, type JsonSchema, type SchemaType } from '@millrace/schema';
import { markedAsRead, type Deserializer, type HeadersToRead, type Part } from '@millrace/serialization';
import { formatJson, JsonNumber, plainJson, readJson, writeJson, type Json } from '@millrace/text';
import { avroDeserializer, avroSerializer } from '../avro/avro-serde.js';
import { BoundedMap } from '../bounded-map.js';
import { jsonDeserializer, jsonSerializer } from '../json/json-serde.js';
import { protobufDeserializer, protobufSerializer } from '../protobuf/protobuf-serde.js';
import type { RegisteredSchema } from '../registry/registry-api.js';
import { messageOf, ValueError } from '../serde-error.js';
import type { SerdeOptions, SerializerOptions } from '../serde-options.js';
import { headerOf } from '../wire/headers.js';
import { GUID_LENGTH, PREFIX_LENGTH, readGuid, readId, schemaIdHeader, writePrefix } from '../wire/schema-id.js';
import { fromAvroJson, toAvroJson } from './avro-json.js';
import type { LogicalForm, LogicalReading } from './logical-json.js';
import { parseRegistered, schemaBytes } from '../references.js';
import { fromProtobufJson, toProtobufJson } from './protobuf-json.js';

export type JsonTextOptions = Pick<SerdeOptions, 'registry' | 'rules'> & { readonly part: Part };

export interface DecodedText {
  /** One line. */
  readonly text: string;
  readonly schema: RegisteredSchema;
  /** The type of a Protobuf message. */
  readonly messageName: string | undefined;
}

/** Null for the text `null`, which deletes the key. `messageName` selects a Protobuf message; the default is the first of the file. */
export type JsonTextEncoder = (text: string, messageName?: string, reading?: LogicalReading) => Promise<Uint8Array | null>;

const MAX_SCHEMAS = 1000;
const avroValues = { logicalTypes: 'none', long: 'auto', unions: 'named' } as const;
const utf8 = new TextDecoder('utf-8', { fatal: true });

/** The GUID in a header, or the ID in front of the bytes. Null if there is neither. */
export function schemaIdOf(bytes: Uint8Array, headers: HeadersToRead, part: Part): string | number | null {
  const guid = headerOf(headers, schemaIdHeader(part));
  if (guid?.[0] === 1 && guid.length >= GUID_LENGTH) return readGuid(guid);
  return bytes[0] === 0 && bytes.length >= PREFIX_LENGTH ? readId(bytes) : null;
}

export class JsonTextDecoder {
  readonly #options: JsonTextOptions;
  readonly #form: LogicalForm;
  readonly #values: Readonly<Record<SchemaType, Deserializer<unknown>>>;
  readonly #schemas = new BoundedMap<string, { registered: RegisteredSchema; parsed: AnySchema }>(MAX_SCHEMAS);

  constructor(options: JsonTextOptions, form: LogicalForm = 'avro') {
    this.#form = form;
    this.#options = options;
    this.#values = {
      AVRO: avroDeserializer<unknown>({ ...options, ...avroValues }),
      JSON: jsonDeserializer<unknown>({ ...options, validate: false, inexactNumbers: 'keep' }),
      PROTOBUF: protobufDeserializer<object>(options),
    };
  }

  /** Null if the bytes were not written with a schema. */
  async decode(topic: string, bytes: Uint8Array, headers: HeadersToRead): Promise<DecodedText | null> {
    const id = schemaIdOf(bytes, headers, this.#options.part);
    if (id === null) return null;
    const { registered: schema, parsed } = await this.#schema(id, `${topic}-${this.#options.part}`);
    const read = async (): Promise<unknown> => this.#values[parsed.schemaType].deserialize(topic, bytes, headers);
    if (parsed.schemaType === 'AVRO') return { text: toAvroJson(parsed.type, await read(), this.#form), schema, messageName: undefined };
    if (parsed.schemaType === 'PROTOBUF') {
      const message = (await read()) as Message;
      return { text: toProtobufJson(registryOf(parsed), message), schema, messageName: message.$typeName };
    }
    const payload = typeof id === 'number' ? bytes.subarray(PREFIX_LENGTH) : bytes;
    const stored = jsonIn(payload);
    // The deserializer runs the rules, and explains what is wrong with bytes that are not JSON.
    if (stored !== null && !hasRules(schema)) return { text: stored, schema, messageName: undefined };
    const text = writeJson(withNumbersOf(readJson(stored ?? 'null'), readJson(writeJson(await read()))));
    return { text, schema, messageName: undefined };
  }

  async #schema(id: string | number, subject: string): Promise<{ registered: RegisteredSchema; parsed: AnySchema }> {
    // An ID belongs to a context, which the registry finds by the subject.
    const key = `${id} ${subject}`;
    const known = this.#schemas.get(key);
    if (known !== undefined) return known;
    const { registry } = this.#options;
    const registered = typeof id === 'number' ? await registry.schemaById(id, subject) : await registry.schemaByGuid(id, subject);
    const schema = { registered, parsed: await parseRegistered(registry, registered) };
    this.#schemas.set(key, schema, schemaBytes(registered, schema.parsed));
    return schema;
  }
}

/** Writes with `schema`, and puts its ID in front of the bytes. */
export async function jsonTextEncoder(options: JsonTextOptions, topic: string, schema: RegisteredSchema): Promise<JsonTextEncoder> {
  const subject = schema.subject ?? `${topic}-${options.part}`;
  const parsed = await parseRegistered(options.registry, schema);
  const encode = encoderOf(parsed, schema, topic, { ...options, useSchemaId: schema.id, subjectName: () => subject });
  return async (text, messageName, reading = { form: 'text', source: text }) => {
    let json: Json;
    try {
      json = readJson(text);
    } catch (error) {
      throw new ValueError([], `expected JSON for the schema of ${subject}: ${messageOf(error)}`, error);
    }
    return json === null ? null : encode(json, text, messageName, reading);
  };
}

type Encode = (
  json: Json,
  text: string,
  messageName: string | undefined,
  reading: LogicalReading,
) => Uint8Array | null | Promise<Uint8Array | null>;

function encoderOf(parsed: AnySchema, schema: RegisteredSchema, topic: string, options: SerializerOptions): Encode {
  if (parsed.schemaType === 'JSON') return jsonEncoder(parsed, schema, topic, options);
  if (parsed.schemaType === 'AVRO') {
    const serializer = avroSerializer<unknown>({ ...options, ...avroValues });
    return (json, _text, _messageName, reading) => serializer.serialize(topic, fromAvroJson(parsed.type, json, reading));
  }
  const serializer = protobufSerializer<object>(options);
  const registry = registryOf(parsed);
  return (json, _text, messageName = parsed.name ?? '') => {
    const desc = registry.getMessage(messageName);
    if (desc === undefined) throw new ValueError([], `the schema has no message ${messageName}`.trim());
    return serializer.serialize(topic, fromProtobufJson(registry, desc, json));
  };
}

/** The text itself is the payload, so no number is converted. */
function jsonEncoder(parsed: JsonSchema, schema: RegisteredSchema, topic: string, options: SerializerOptions): Encode {
  const check = jsonDataCheck(parsed);
  // It only runs the rules. `framed` checks the result, and the order of a key's members is that of its text.
  const serializer = jsonSerializer<unknown>({ ...options, validate: false });
  const framed = (text: string): Uint8Array => {
    const bytes = Buffer.concat([Buffer.alloc(PREFIX_LENGTH), Buffer.from(text)]);
    writePrefix(bytes, schema.id);
    const problem = check(bytes.subarray(PREFIX_LENGTH));
    if (problem === undefined) return bytes;
    throw new ValueError([], problem.place === '$' ? problem.detail : `${problem.detail} at ${problem.place}`);
  };
  if (!hasRules(schema)) return (_json, text) => framed(formatJson(text, 0));
  return async (json) => {
    const doubles = plainJson(json, ({ text }) => Number(text));
    const ruled = jsonIn((await serializer.serialize(topic, markedAsRead(doubles))).subarray(PREFIX_LENGTH));
    if (ruled === null) throw new ValueError([], 'the rules of the schema encode the whole JSON text, so its numbers cannot be kept exact');
    return framed(writeJson(withNumbersOf(json, readJson(ruled))));
  };
}

function hasRules({ ruleSet }: RegisteredSchema): boolean {
  return (ruleSet?.domainRules?.length ?? 0) + (ruleSet?.encodingRules?.length ?? 0) > 0;
}

/** One line, or null if the bytes are not JSON. */
function jsonIn(bytes: Uint8Array): string | null {
  try {
    return formatJson(utf8.decode(bytes), 0);
  } catch {
    return null;
  }
}

/** Rules compute with doubles. A number that they left as it was gets its digits back. */
function withNumbersOf(original: Json | undefined, ruled: Json): Json {
  if (ruled instanceof JsonNumber) return original instanceof JsonNumber && Number(original.text) === Number(ruled.text) ? original : ruled;
  if (Array.isArray(ruled) && Array.isArray(original)) return ruled.map((item, index) => withNumbersOf(original[index], item));
  if (!(ruled instanceof Map && original instanceof Map)) return ruled;
  const names = new Set([...[...original.keys()].filter((name) => ruled.has(name)), ...ruled.keys()]);
  return new Map(Array.from(names, (name) => [name, withNumbersOf(original.get(name), ruled.get(name) ?? null)]));
}
