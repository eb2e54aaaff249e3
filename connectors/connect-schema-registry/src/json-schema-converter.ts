/**
 * JSON with a JSON Schema, as Confluent's converter writes both: what JSON Schema does not have is in properties such as `connect.type`. The
 * values are those of Kafka's JsonConverter.
 */
import {
  type ConverterPlugin,
  type Data,
  DataError,
  type Field,
  jsonText,
  type Schema,
  schemaOf,
  type SchemaType,
} from '@millrace/connect';
import { JsonData, roundingOption } from '@millrace/connect/internal';
import { parseJsonKeepingDigits } from '@millrace/text';
import { jsonSerializer, type RegisteredSchema } from '@millrace/serde';
import { parseRegistered } from '@millrace/serde/internal';
import { bundledJsonSchema } from '@millrace/schema/internal';
import { jsonSchemaRules } from './confluent-options.js';
import { PREFIX_LENGTH, registryConverter } from './registry-converter.js';

type JsonSchema = Readonly<Record<string, unknown>>;

const utf8 = new TextDecoder('utf-8', { fatal: true });
/** The name of a struct for a value that can have several types. */
const UNION_NAME = 'io.confluent.connect.json.OneOf';

export const jsonSchemaConverter: ConverterPlugin = registryConverter({
  name: 'io.confluent.connect.json.JsonSchemaConverter',
  schemaType: 'JSON',
  options: {
    'decimal.format': {
      type: 'STRING',
      default: 'BASE64',
      check: '(case insensitive) [BASE64, NUMERIC]',
      importance: 'LOW',
      doc: 'How decimals are written: as base64 of their bytes, or as a number.',
    },
    'object.additional.properties': {
      type: 'BOOLEAN',
      default: true,
      importance: 'MEDIUM',
      doc: 'Whether written schemas allow members that they do not name.',
    },
    'use.optional.for.nonrequired': {
      type: 'BOOLEAN',
      default: false,
      importance: 'MEDIUM',
      doc: 'Whether members that a schema does not require may be missing. By default such records fail.',
    },
    ...roundingOption,
  },
  unsupported: jsonSchemaRules,
  create(serializerOptions, options, keepsNull) {
    const isOpen = options['object.additional.properties'];
    const isLenient = options['use.optional.for.nonrequired'];
    const dataOptions = {
      isNumeric: options['decimal.format'].toUpperCase() === 'NUMERIC',
      usesDefaults: true,
      keepsOptionalNull: keepsNull,
      unionName: UNION_NAME,
    };
    const data = new JsonData(dataOptions);
    return {
      writerOf(schema) {
        // Like Confluent's, the converter does not check its own values. Decimals in base64 would not fit their schema.
        const serializer = jsonSerializer({
          ...serializerOptions,
          schema: jsonText(jsonSchemaOf(schema, data, isOpen)),
          validate: false,
        });
        return (topic, value) => {
          const text = jsonText(data.toJson(schema, value));
          // Only for the ID in front of the data: the serializer cannot write whole numbers beyond 2^53.
          const framed = serializer.serialize(topic, 0);
          return framed instanceof Promise ? framed : Buffer.concat([framed.subarray(0, PREFIX_LENGTH), Buffer.from(text)]);
        };
      },
      async readerOf(registered) {
        if (hasReadRules(registered)) throw new DataError('Schemas with rules are not supported by the converter');
        const parsed = (registered.references?.length ?? 0) > 0 ? await parseRegistered(serializerOptions.registry, registered) : undefined;
        const text = parsed?.schemaType === 'JSON' ? bundledJsonSchema(parsed) : registered.schema;
        const schema = new Reader(parseJsonKeepingDigits(text), data, isLenient).root();
        // A schema from Connect declares its floats, whose last digits depend on the writer. In any other, a `number` has any precision.
        const refusesRounding = !options['rounding.enabled'] && !/"connect\.type"\s*:\s*"float/.test(text);
        const reader = new JsonData({ ...dataOptions, refusesRounding });
        return (_topic, bytes) => ({
          schema,
          value: reader.fromJson(schema, parseJsonKeepingDigits(utf8.decode(bytes.subarray(PREFIX_LENGTH)))),
        });
      },
    };
  },
});

/** Without running them, encrypted values would reach the sink. */
function hasReadRules({ ruleSet }: RegisteredSchema): boolean {
  const rules = [...(ruleSet?.domainRules ?? []), ...(ruleSet?.encodingRules ?? [])];
  return rules.some(({ disabled, mode = 'WRITEREAD' }) => disabled !== true && (mode === 'READ' || mode === 'WRITEREAD'));
}

const jsonTypes: Partial<Record<SchemaType, string>> = { boolean: 'boolean', string: 'string', float32: 'number', float64: 'number' };

function jsonSchemaOf(schema: Schema, data: JsonData, isOpen: boolean): JsonSchema {
  const required = { ...typedSchema(schema, data, isOpen), ...annotations(schema, data) };
  return schema.isOptional ? { oneOf: [{ type: 'null' }, required] } : required;
}

function typedSchema(schema: Schema, data: JsonData, isOpen: boolean): JsonSchema {
  const { type, keySchema, valueSchema, fields } = schema;
  const of = (element: Schema | null): JsonSchema => {
    if (element === null) throw new DataError(`The elements of ${type === 'map' ? 'a map' : 'an array'} need a schema`);
    return jsonSchemaOf(element, data, isOpen);
  };
  const object = (members: readonly Field[]): JsonSchema => ({
    type: 'object',
    properties: Object.fromEntries(members.map((member, index) => [member.name, { ...of(member.schema), 'connect.index': index }])),
  });
  switch (type) {
    case 'struct':
      return { ...object(fields), ...(!isOpen && { additionalProperties: false }) };
    case 'array':
      return { type: 'array', items: of(valueSchema) };
    case 'map': {
      if (keySchema?.type === 'string') return { type: 'object', additionalProperties: of(valueSchema), 'connect.type': 'map' };
      const entry = [keySchema, valueSchema].map((element, index) => ({ name: index === 0 ? 'key' : 'value', schema: element! }));
      return { type: 'array', items: object(entry), 'connect.type': 'map' };
    }
    case 'bytes':
      return { type: schema.name === DECIMAL_NAME ? 'number' : 'string', 'connect.type': 'bytes' };
    default:
      return { type: jsonTypes[type] ?? 'integer', ...(type !== 'boolean' && type !== 'string' && { 'connect.type': type }) };
  }
}

const DECIMAL_NAME = 'org.apache.kafka.connect.data.Decimal';

function annotations(schema: Schema, data: JsonData): JsonSchema {
  const { name, doc, version, parameters, defaultValue } = schema;
  return {
    ...(name !== null && { title: name }),
    ...(doc !== null && { description: doc }),
    ...(version !== null && { 'connect.version': version }),
    ...(parameters !== null && { 'connect.parameters': parameters }),
    ...(defaultValue !== null && { default: data.toJson(schema, defaultValue) }),
  };
}

/** Reads a JSON Schema as a schema of Connect. */
class Reader {
  readonly #root: unknown;
  readonly #data: JsonData;
  readonly #isLenient: boolean;
  /** The references that are being read. */
  readonly #open = new Set<string>();

  constructor(root: unknown, data: JsonData, isLenient: boolean) {
    this.#root = root;
    this.#data = data;
    this.#isLenient = isLenient;
  }

  root(): Schema {
    return this.#schema(this.#root, false);
  }

  #schema(given: unknown, isOptional: boolean): Schema {
    if (typeof given !== 'object' || given === null)
      throw new DataError('Connect needs a type for each value, but the JSON Schema allows any');
    const json = given as JsonSchema;
    if (json['$ref'] !== undefined || json['allOf'] !== undefined) return this.#merged(json, isOptional);
    const branches = alternativesOf(json);
    if (branches === null) return this.#typed(json, isOptional);
    const types = branches.filter((branch) => branch['type'] !== 'null');
    const allowsNull = isOptional || types.length < branches.length;
    if (types.length === 1) return this.#schema(types[0], allowsNull);
    const fields = types.map((branch, index) => ({ name: `${UNION_NAME}.field.${index}`, schema: this.#schema(branch, true) }));
    return schemaOf('struct', { name: UNION_NAME, fields, isOptional: allowsNull });
  }

  #typed(json: JsonSchema, isOptional: boolean): Schema {
    const schema = schemaOf(typeOf(json), {
      isOptional,
      ...this.#parts(json),
      ...(typeof json['title'] === 'string' && { name: json['title'] }),
      ...(typeof json['description'] === 'string' && { doc: json['description'] }),
      ...(json['connect.version'] !== undefined && { version: Number(json['connect.version']) }),
      ...(json['connect.parameters'] !== undefined && { parameters: json['connect.parameters'] as Record<string, string> }),
    });
    const fallback: unknown = json['default'] ?? null;
    return fallback === null ? schema : { ...schema, defaultValue: this.#data.fromJson(schema, fallback) as Data };
  }

  /** The schemas of elements and members. */
  #parts(json: JsonSchema): Partial<Schema> {
    const { items, properties, additionalProperties, required } = json;
    const members = Object.entries((properties ?? {}) as Record<string, JsonSchema>);
    switch (typeOf(json)) {
      case 'array':
        return { valueSchema: this.#schema(items, false) };
      case 'map': {
        if (json['type'] !== 'array') return { keySchema: schemaOf('string'), valueSchema: this.#schema(additionalProperties, false) };
        const entry = ((items as JsonSchema)['properties'] ?? {}) as JsonSchema;
        return { keySchema: this.#schema(entry['key'], false), valueSchema: this.#schema(entry['value'], false) };
      }
      case 'struct': {
        const names = new Set((required ?? []) as string[]);
        const fields = members.map(([name, member], position) => ({
          name,
          schema: this.#schema(member, this.#isLenient && !names.has(name)),
          index: Number(member['connect.index'] ?? position),
        }));
        return { fields: fields.toSorted((one, other) => one.index - other.index).map(({ name, schema }) => ({ name, schema })) };
      }
      default:
        return {};
    }
  }

  /** With `$ref` and `allOf`, a value has to fit several schemas. They become one. */
  #merged(json: JsonSchema, isOptional: boolean): Schema {
    const references = new Set<string>();
    const parts = this.#partsOf(json, references);
    const known = [...references].find((reference) => this.#open.has(reference));
    if (known !== undefined) throw new DataError(`The JSON Schema ${known} contains itself, which Connect does not support`);
    const properties = Object.assign({}, ...parts.map((part) => part['properties'])) as JsonSchema;
    const required = parts.flatMap((part) => (part['required'] ?? []) as string[]);
    const one = { ...(Object.assign({}, ...parts) as JsonSchema), ...(Object.keys(properties).length > 0 && { properties, required }) };
    for (const reference of references) this.#open.add(reference);
    const schema = this.#schema(one, isOptional);
    for (const reference of references) this.#open.delete(reference);
    return schema;
  }

  #partsOf(json: JsonSchema, references: Set<string>): readonly JsonSchema[] {
    const { $ref: reference, allOf = [], ...rest } = json;
    const parts = [rest, ...(allOf as JsonSchema[]).flatMap((part) => this.#partsOf(part, references))];
    if (typeof reference !== 'string' || references.has(reference)) return parts;
    references.add(reference);
    return [...this.#partsOf(this.#target(reference), references), ...parts];
  }

  #target(reference: string): JsonSchema {
    if (!reference.startsWith('#'))
      throw new DataError(`The JSON Schema refers to ${reference}, which is in another subject but not among its references`);
    let target = this.#root as JsonSchema | undefined;
    for (const step of reference.slice(1).split('/').slice(1))
      target = target?.[decodeURIComponent(step).replaceAll('~1', '/').replaceAll('~0', '~')] as JsonSchema | undefined;
    if (typeof target !== 'object') throw new DataError(`The JSON Schema refers to ${reference}, which does not exist`);
    return target;
  }
}

/** The schemas of which a value needs to fit one. Null if there is only one. */
function alternativesOf(json: JsonSchema): readonly JsonSchema[] | null {
  const { oneOf, anyOf, type, properties } = json;
  if (Array.isArray(type)) return type.map((one: unknown) => ({ ...json, type: one }));
  // Beside a type they only restrict the values, such as which members are required together.
  return type === undefined && properties === undefined ? ((oneOf ?? anyOf ?? null) as readonly JsonSchema[] | null) : null;
}

/** @throws DataError if the JSON Schema does not determine the type */
function typeOf(json: JsonSchema): SchemaType {
  const own = json['connect.type'] as SchemaType | undefined;
  if (own !== undefined) return own;
  const { type, properties, additionalProperties, enum: values } = json;
  switch (type ?? (properties === undefined ? typeof (values as unknown[] | undefined)?.[0] : 'object')) {
    case 'boolean':
      return 'boolean';
    case 'integer':
      return 'int64';
    case 'number':
      return 'float64';
    case 'string':
      return 'string';
    case 'array':
      return 'array';
    case 'object':
      // An object without names for its members would lose all of them as a struct.
      return properties === undefined && typeof additionalProperties === 'object' ? 'map' : 'struct';
    default:
      throw new DataError(`Connect needs a type for each value, but this JSON Schema has none: ${jsonText(json).slice(0, 100)}`);
  }
}
