/** JSON, by default with the schema of each value beside it: `{"schema": …, "payload": …}`. */
import { ConfigError, DataError } from '../errors.js';
import { jsonText, parseJsonKeepingDigits, writeJson } from '@millrace/text';
import { isJsonObject, JsonData } from '../data/json-data.js';
import { exactDouble, replaceLongFractions, roundingOption } from '../data/long-fractions.js';
import {
  isDataObject,
  memberOf,
  schemaOf,
  type Data,
  type Field,
  type Schema,
  type SchemaAndValue,
  type SchemaType,
} from '../data/schema.js';
import { readOptions, type OptionsOf, type OptionTable } from '../options/option.js';
import { CONNECT_VERSION } from '../version.js';
import { converterType, noValue, type Converter, type ConverterPlugin } from './converter.js';

const options = {
  ...converterType,
  'schemas.enable': {
    type: 'BOOLEAN',
    default: true,
    importance: 'HIGH',
    group: 'Schemas',
    order: 0,
    width: 'MEDIUM',
    displayName: 'Enable Schemas',
    doc: 'Whether each key and value contains its schema.',
  },
  'schemas.cache.size': {
    type: 'INT',
    default: 1000,
    importance: 'HIGH',
    group: 'Schemas',
    order: 1,
    width: 'MEDIUM',
    displayName: 'Schema Cache Size',
    doc: 'The number of schemas in the cache.',
  },
  'schema.content': {
    type: 'STRING',
    default: null,
    importance: 'HIGH',
    group: 'Schemas',
    order: 2,
    width: 'MEDIUM',
    displayName: 'Schema Content',
    doc: 'The schema of all values, as JSON. Messages then contain only the payload. It needs `schemas.enable=true`.',
  },
  'decimal.format': {
    type: 'STRING',
    default: 'BASE64',
    check: '(case insensitive) [BASE64, NUMERIC]',
    importance: 'LOW',
    group: 'Serialization',
    order: 0,
    width: 'MEDIUM',
    displayName: 'Decimal Format',
    doc: 'How decimals are written: as base64 of their bytes, or as a number.',
  },
  'replace.null.with.default': {
    type: 'BOOLEAN',
    default: null,
    hasAuto: true,
    importance: 'LOW',
    group: 'Serialization',
    order: 1,
    width: 'MEDIUM',
    displayName: 'Replace null with default',
    doc: 'Whether a field that is null gets its default value. With `auto`, only the fields of keys and required fields do.',
  },
  ...roundingOption,
} as const satisfies OptionTable;

export const jsonConverter: ConverterPlugin = {
  name: 'org.apache.kafka.connect.json.JsonConverter',
  version: CONNECT_VERSION,
  options,
  isForHeaders: true,
  isForRecords: true,
  keepsDigits: true,
  check: (_options, config) => void jsonConverter.create(config),
  create: (config) => new JsonConverter(readOptions(options, { 'converter.type': 'value', ...config })),
};

const utf8 = new TextDecoder('utf-8', { fatal: true });
const SCHEMA_START = '{"schema":';
const PAYLOAD_START = ',"payload":';
const MAX_STARTS = 8;

const MAX_REMEMBERED_LENGTH = 128;
const keyEscapes = /[\\\ud800-\udfff]/;

/** A field of a struct with its last value and text. Most fields of a change event, such as those of its source, repeat. */
interface Member extends Field {
  /** The text in front of the value: `"id":`, `,"name":`. */
  readonly start: string;
  value: Data | symbol;
  text: string;
  /** `start` and `text`, once the value has repeated. Unlike a sum of strings, a joined one is copied in one piece. */
  joined: string | null;
}

const none = Symbol('none');

class JsonConverter implements Converter {
  readonly #hasSchemas: boolean;
  readonly #content: Schema | null;
  readonly #data: JsonData;
  readonly #isKey: boolean;
  readonly #doubleOf: (text: string) => number;
  #hasExactNumbers = false;
  readonly #cacheSize: number;
  readonly #toJson = new Map<Schema, JsonSchema>();
  readonly #envelopeStarts = new Map<Schema | null, Buffer>();
  readonly #members = new WeakMap<Schema, readonly Member[]>();
  /** How the records with the last schemas begin, up to the payload. */
  readonly #starts: { readonly start: string; readonly schema: Schema }[] = [];
  /** By the text of the schema: parsing JSON is cheap, but every record must get the same schema object. */
  readonly #fromJson = new Map<string, Schema>();

  constructor(given: OptionsOf<typeof options>) {
    this.#hasSchemas = given['schemas.enable'];
    const isNumeric = given['decimal.format'].toUpperCase() === 'NUMERIC';
    this.#isKey = given['converter.type'] === 'key';
    this.#doubleOf = given['rounding.enabled'] ? Number : exactDouble;
    this.#data = new JsonData({
      isNumeric,
      keepsZeros: true,
      usesDefaults: given['replace.null.with.default'] ?? true,
      // Other bytes would move a key to another partition.
      keepsOptionalNull: given['replace.null.with.default'] === null && !this.#isKey,
    });
    this.#cacheSize = given['schemas.cache.size'];
    const content = given['schema.content'];
    try {
      this.#content = content === null || content === '' ? null : this.#schemaFrom(parseJsonKeepingDigits(content));
    } catch (error) {
      throw new ConfigError(`schema.content is not a schema: ${(error as Error).message}`);
    }
  }

  toBytes(schema: Schema | null, value: Data): Uint8Array | null {
    if (schema === null && value === null) return null;
    const payload = this.#textOf(schema, value);
    if (!this.#hasSchemas || this.#content !== null) return this.#bytes(payload);
    const start = cached(this.#envelopeStarts, schema, this.#cacheSize, () =>
      this.#bytes(`${SCHEMA_START}${schema === null ? 'null' : jsonText(this.#schemaJson(schema))}${PAYLOAD_START}`),
    );
    return Buffer.concat([start, this.#bytes(`${payload}}`)]);
  }

  /** A struct becomes text at once. An object in between would be slow to build, and would move fields such as "7" to the front. */
  #textOf(schema: Schema | null, value: Data): string {
    if (schema?.type !== 'struct' || !isDataObject(value)) return this.#write(this.#data.toJson(schema, value));
    let text = '{';
    for (const member of this.#membersOf(schema)) {
      if (Object.is(value[member.name], member.value)) {
        text += member.joined ??= [member.start, member.text].join('');
        continue;
      }
      const own = memberOf(value, member.name);
      const written = this.#textOf(member.schema, own);
      text += member.start + written;
      // An object may be changed in place.
      if ((typeof own === 'object' && own !== null) || written.length > MAX_REMEMBERED_LENGTH) continue;
      member.value = own;
      member.text = written;
      member.joined = null;
    }
    return `${text}}`;
  }

  #membersOf(struct: Schema): readonly Member[] {
    let members = this.#members.get(struct);
    if (members === undefined) {
      members = struct.fields.map(({ name, schema }, index) => ({
        name,
        schema,
        start: `${index === 0 ? '' : ','}${JSON.stringify(name)}:`,
        value: none,
        text: '',
        joined: null,
      }));
      this.#members.set(struct, members);
    }
    return members;
  }

  /** The engine is faster, but refuses a bigint or a `JsonNumber`. An exception for each record would cost more than it saves. */
  #write(json: unknown): string {
    if (typeof json === 'string') return JSON.stringify(json);
    if (json === null || typeof json === 'number' || typeof json === 'bigint') return String(json);
    try {
      if (!this.#hasExactNumbers) return JSON.stringify(json);
    } catch {
      this.#hasExactNumbers = true;
    }
    return writeJson(json);
  }

  /** The bytes of a key determine its partition, so it gets Jackson's escapes: in upper case, and also for emoji. */
  #bytes(text: string): Buffer {
    if (!this.#isKey || !keyEscapes.test(text)) return Buffer.from(text);
    const escaped = text.replace(/\\\\|\\u(\w{4})|[\ud800-\udfff]/g, (found, code?: string) =>
      found === '\\\\' ? found : `\\u${(code ?? found.charCodeAt(0).toString(16)).toUpperCase()}`,
    );
    return Buffer.from(escaped);
  }

  fromBytes(bytes: Uint8Array | null): SchemaAndValue {
    // For Kafka's parser an empty text is no value, but an envelope is required.
    if (bytes === null || (bytes.length === 0 && !this.#hasSchemas)) return noValue;
    const text = parsed(() => utf8.decode(bytes));
    const known = this.#knownSchema(text);
    if (known !== null) return known;
    const json = parsed(() => parseJsonKeepingDigits(text));
    if (this.#hasSchemas && this.#content !== null) return { schema: this.#content, value: this.#data.fromJson(this.#content, json) };
    if (!this.#hasSchemas) return this.#withoutSchema(json);
    if (!isEnvelope(json))
      throw new DataError(
        'JsonConverter with schemas.enable requires "schema" and "payload" fields and may not contain additional fields. If you are trying to deserialize plain JSON data, set schemas.enable=false in your converter configuration.',
      );
    if (json.schema === null) return this.#withoutSchema(json.payload);
    const schema = this.#cachedSchema(json.schema);
    this.#remember(text, schema);
    return { schema, value: this.#data.fromJson(schema, json.payload) };
  }

  #withoutSchema(json: unknown): SchemaAndValue {
    return { schema: null, value: replaceLongFractions(json, this.#doubleOf) as Data };
  }

  /** Most records begin with the same schema, which is often much longer than the payload: then only the payload is parsed. */
  #knownSchema(text: string): SchemaAndValue | null {
    const found = this.#starts.find(({ start }) => text.startsWith(start));
    if (found === undefined) return null;
    let payload: unknown;
    try {
      payload = parseJsonKeepingDigits(text.slice(found.start.length, -1));
    } catch {
      // The envelope has other members, or the text is not JSON: the whole text is parsed.
      return null;
    }
    return text.endsWith('}') ? { schema: found.schema, value: this.#data.fromJson(found.schema, payload) } : null;
  }

  #remember(text: string, schema: Schema): void {
    const end = text.indexOf(PAYLOAD_START);
    if (end < 0 || !text.startsWith(SCHEMA_START)) return;
    try {
      // A schema can have a parameter with the name `payload`, where this is not its end.
      JSON.parse(text.slice(SCHEMA_START.length, end));
    } catch {
      return;
    }
    if (this.#starts.length === MAX_STARTS) this.#starts.shift();
    this.#starts.push({ start: text.slice(0, end + PAYLOAD_START.length), schema });
  }

  #schemaJson(schema: Schema): JsonSchema {
    return cached(this.#toJson, schema, this.#cacheSize, () => {
      const { type, name, version, doc, parameters, keySchema, valueSchema } = schema;
      if (type === 'map' && keySchema === null) throw new DataError('Map schema did not specify the key type');
      return {
        type: jsonTypes[type] ?? type,
        // An empty array may have no schema for its elements.
        ...(type === 'array' && { items: valueSchema === null ? null : this.#schemaJson(valueSchema) }),
        ...(type === 'map' && { keys: this.#schemaJson(keySchema!), values: valueSchema && this.#schemaJson(valueSchema) }),
        ...(type === 'struct' && { fields: schema.fields.map((field) => ({ ...this.#schemaJson(field.schema), field: field.name })) }),
        optional: schema.isOptional,
        ...(name !== null && { name }),
        ...(version !== null && { version }),
        ...(doc !== null && { doc }),
        ...(parameters !== null && { parameters }),
        ...(schema.defaultValue !== null && { default: this.#data.toJson(schema, schema.defaultValue) }),
      };
    });
  }

  #cachedSchema(json: unknown): Schema {
    return cached(this.#fromJson, jsonText(json), this.#cacheSize, () => this.#schemaFrom(json));
  }

  #schemaFrom(json: unknown): Schema {
    if (!isJsonObject(json) || typeof json['type'] !== 'string') throw new DataError("Schema must contain 'type' field");
    const given = json as unknown as JsonSchema;
    const type = schemaTypes[given.type];
    if (type === undefined) throw new DataError(`Unknown schema type: ${given.type}`);
    if (type === 'array' && !isJsonObject(given.items)) throw new DataError('Array schema did not specify the element type');
    if (type === 'map' && !isJsonObject(given.keys)) throw new DataError('Map schema did not specify the key type');
    if (type === 'map' && !isJsonObject(given.values)) throw new DataError('Map schema did not specify the value type');
    if (type === 'struct' && !Array.isArray(given.fields)) throw new DataError('Struct schema\'s "fields" argument is not an array.');
    const schema = schemaOf(type, {
      isOptional: given.optional === true,
      name: given.name ?? null,
      version: given.version ?? null,
      doc: given.doc ?? null,
      parameters: given.parameters ?? null,
      ...(type === 'array' && { valueSchema: this.#schemaFrom(given.items) }),
      ...(type === 'map' && { keySchema: this.#schemaFrom(given.keys), valueSchema: this.#schemaFrom(given.values) }),
      ...(type === 'struct' && { fields: given.fields!.map((field) => this.#fieldFrom(field)) }),
    });
    return given.default === undefined ? schema : { ...schema, defaultValue: this.#data.fromJson(schema, given.default) };
  }

  #fieldFrom(json: JsonSchema): { name: string; schema: Schema } {
    if (typeof json.field !== 'string') throw new DataError("Struct schema's field name not specified properly");
    return { name: json.field, schema: this.#schemaFrom(json) };
  }
}

function parsed<Result>(parse: () => Result): Result {
  try {
    return parse();
  } catch (error) {
    throw new DataError(`Converting byte[] to Kafka Connect data failed due to serialization error: ${(error as Error).message}`, {
      cause: error,
    });
  }
}

interface JsonSchema {
  readonly type: string;
  readonly optional?: boolean;
  readonly name?: string;
  readonly version?: number;
  readonly doc?: string;
  readonly parameters?: Readonly<Record<string, string>>;
  readonly default?: unknown;
  readonly items?: JsonSchema | null;
  readonly keys?: JsonSchema;
  readonly values?: JsonSchema | null;
  readonly fields?: readonly JsonSchema[];
  /** The name, in a list of fields. */
  readonly field?: string;
}

/** The types whose names in JSON are others. */
const jsonTypes: Partial<Record<SchemaType, string>> = { float32: 'float', float64: 'double' };
const schemaTypes: Readonly<Record<string, SchemaType>> = {
  int8: 'int8',
  int16: 'int16',
  int32: 'int32',
  int64: 'int64',
  float: 'float32',
  double: 'float64',
  boolean: 'boolean',
  string: 'string',
  bytes: 'bytes',
  array: 'array',
  map: 'map',
  struct: 'struct',
};

function cached<Key, Value>(cache: Map<Key, Value>, key: Key, size: number, make: () => Value): Value {
  const found = cache.get(key);
  if (found !== undefined) return found;
  const made = make();
  if (cache.size >= size) cache.clear();
  cache.set(key, made);
  return made;
}

function isEnvelope(json: unknown): json is { schema: unknown; payload: unknown } {
  return isJsonObject(json) && Object.keys(json).length === 2 && 'schema' in json && 'payload' in json;
}
