/** A subject with two random versions of a schema, a serializer and a deserializer that may each have either one, and good and bad values. */
import type { Random } from '@millrace/platform';
import type { Libraries } from '../earlier-release.js';
import { call } from '../installation.js';
import { pick, printed, withoutEach } from './comparison.js';

type Format = 'avro' | 'json' | 'protobuf';

export interface Field {
  readonly name: string;
  readonly number: number;
  readonly type: keyof typeof types;
  readonly isOptional: boolean;
  readonly hasDefault: boolean;
}

export interface SerializerProgram {
  readonly format: Format;
  /** The fields of each version of the subject. */
  readonly versions: readonly [readonly Field[], readonly Field[]];
  /** `version` is the index of the serializer's own schema. `useSchemaId` names the other one. */
  readonly writer: { readonly version: 0 | 1; readonly choice: 'autoRegister' | 'lookUp' | 'useLatestVersion' | 'useSchemaId' };
  readonly reader: { readonly version: 0 | 1 | null };
  readonly values: readonly Record<string, unknown>[];
}

/** For each value, the bytes after the schema's ID, the version that the ID names, and what is read from them. Errors are their reasons. */
export type SerializerResult = ({ rejected: string } | { version: number; bytes: string; read: unknown })[];

/** The first value is also the default. */
const types = {
  text: { avro: 'string', json: { type: 'string' }, protobuf: 'string', values: ['', 'größe', '😀'] },
  int: { avro: 'int', json: { type: 'integer' }, protobuf: 'int32', values: [0, -7, 2 ** 31 - 1] },
  long: { avro: 'long', json: { type: 'integer' }, protobuf: 'int64', values: [0, 5, 2 ** 53 - 1] },
  double: { avro: 'double', json: { type: 'number' }, protobuf: 'double', values: [0, 0.1, -1e300] },
  flag: { avro: 'boolean', json: { type: 'boolean' }, protobuf: 'bool', values: [false, true] },
  list: { avro: { type: 'array', items: 'int' }, json: { type: 'array' }, protobuf: 'repeated int32', values: [[], [1, -2]] },
  map: { avro: { type: 'map', values: 'string' }, json: { type: 'object' }, protobuf: 'map<string, string>', values: [{}, { a: 'b' }] },
  time: {
    avro: { type: 'long', logicalType: 'timestamp-millis' },
    json: { type: 'string' },
    protobuf: 'sint64',
    values: [0, new Date(1_700_000_000_123)],
  },
  decimal: {
    avro: { type: 'bytes', logicalType: 'decimal', precision: 6, scale: 2 },
    json: { type: 'string', pattern: '^[0-9.]*$' },
    protobuf: 'string',
    values: ['0', '12.30', '-0.5'],
  },
};
const oddValues = [null, undefined, 'text', 1.5, 2 ** 40, Number.NaN, 7n, [null], new Map([['a', 'b']]), Uint8Array.of(1)];

const defaultOf = ({ type }: Field): unknown => types[type].values[0];

export function generateSerializers(random: Random): SerializerProgram {
  const field = (number: number): Field => ({
    name: `field${number}`,
    number,
    type: pick(random, Object.keys(types) as Field['type'][]),
    isOptional: random.below(3) === 0,
    hasDefault: random.below(2) === 0,
  });
  const first = Array.from({ length: 2 + random.below(3) }, (_, index) => field(index + 1));
  const at = random.below(first.length);
  const second = pick(random, [[...first, field(9)], first.toSpliced(at, 1), first.with(at, field(at + 1)), first.toReversed()]);
  const versions = [first, second] as const;
  const version = pick(random, [0, 1] as const);
  const other = version === 0 ? 1 : 0;
  const values = Array.from({ length: 4 }, () => {
    const value = Object.fromEntries(versions[version].map(({ name, type }) => [name, pick<unknown>(random, types[type].values)]));
    const name = pick(random, [...Object.keys(value), 'unknown']);
    const change = random.below(6);
    if (change === 0) delete value[name];
    if (change === 1) value[name] = pick(random, oddValues);
    return value;
  });
  return {
    format: pick(random, ['avro', 'avro', 'json', 'json', 'protobuf'] as const),
    versions,
    writer: { version, choice: pick(random, ['autoRegister', 'lookUp', 'useLatestVersion', 'useSchemaId'] as const) },
    reader: { version: pick(random, [version, other, other, null]) },
    values,
  };
}

export const smallerSerializers = (program: SerializerProgram): SerializerProgram[] =>
  withoutEach(program.values).map((values) => ({ ...program, values }));

export function printSerializers({ format, versions, writer, reader, values }: SerializerProgram): string {
  const schemas = versions.map((fields, index) => `version ${index}: ${schemaOf(format, fields)}`);
  return [...schemas, printed({ format, writer, reader, values })].join('\n');
}

function schemaOf(format: Format, fields: readonly Field[]): string {
  const withDefault = (field: Field): object => {
    if (!field.hasDefault) return {};
    // Avro gives the default of a decimal as its bytes.
    return { default: format === 'avro' && field.type === 'decimal' ? '\0' : defaultOf(field) };
  };
  if (format === 'avro') {
    const typeOf = ({ type, isOptional }: Field) => (isOptional ? [types[type].avro, 'null'] : types[type].avro);
    const avroFields = fields.map((field) => ({ name: field.name, type: typeOf(field), ...withDefault(field) }));
    return JSON.stringify({ type: 'record', name: 'Row', fields: avroFields });
  }
  if (format === 'json') {
    const properties = Object.fromEntries(fields.map((field) => [field.name, { ...types[field.type].json, ...withDefault(field) }]));
    return JSON.stringify({ type: 'object', properties, required: fields.filter((field) => !field.isOptional).map(({ name }) => name) });
  }
  const lines = fields.map(({ name, number, type, isOptional }) => {
    const label = isOptional && type !== 'list' && type !== 'map' ? 'optional ' : '';
    return `${label}${types[type].protobuf} ${name} = ${number};`;
  });
  return `syntax = "proto3"; message Row { ${lines.join(' ')} }`;
}

/** The subjects of one registry, which must allow incompatible versions. Both versions share the subject for a pair of schemas. */
export class Subjects {
  readonly url: string;
  readonly #topics = new Map<string, Promise<{ topic: string; ids: number[] }>>();

  constructor(url: string) {
    this.url = url;
  }

  with(format: Format, schemas: readonly string[]): Promise<{ topic: string; ids: number[] }> {
    const key = schemas.join();
    if (!this.#topics.has(key)) this.#topics.set(key, this.#register(`topic-${this.#topics.size}`, format, schemas));
    return this.#topics.get(key)!;
  }

  async #register(topic: string, format: Format, schemas: readonly string[]): Promise<{ topic: string; ids: number[] }> {
    const ids: number[] = [];
    for (const schema of schemas) {
      const { id } = await call(`${this.url}/subjects/${topic}-value/versions`, 'POST', { schemaType: format.toUpperCase(), schema });
      ids.push(id);
    }
    return { topic, ids };
  }
}

/** The wording of an error may change, but not its reason. Anything else than a `SerdeError` fails the test. */
function reasonOf(error: unknown): string {
  const { name, reason } = error as { name: string; reason: string };
  if (name !== 'SerdeError') throw error;
  return reason;
}

export async function runSerializers({ serde }: Libraries, subjects: Subjects, program: SerializerProgram): Promise<SerializerResult> {
  const { format, writer, reader } = program;
  const schemas = program.versions.map((fields) => schemaOf(format, fields));
  const { topic, ids } = await subjects.with(format, schemas);
  const registry = new serde.SchemaRegistryClient({ urls: subjects.url });
  const choices = {
    autoRegister: {},
    lookUp: { autoRegister: false },
    useLatestVersion: { useLatestVersion: true },
    useSchemaId: { useSchemaId: ids[1 - writer.version]! },
  };
  const serializer = serde[`${format}Serializer`]({ registry, schema: schemas[writer.version]!, ...choices[writer.choice] });
  const hasSchema = reader.version !== null && format !== 'protobuf';
  const deserializer = serde[`${format}Deserializer`]({ registry, ...(hasSchema && { schema: schemas[reader.version!]! }) });
  const read = async (bytes: Uint8Array): Promise<unknown> => structuredClone(await deserializer.deserialize(topic, bytes, []));
  const result: SerializerResult = [];
  for (const value of program.values) {
    let bytes: Buffer;
    try {
      bytes = Buffer.from((await serializer.serialize(topic, structuredClone(value), []))!);
    } catch (error) {
      result.push({ rejected: reasonOf(error) });
      continue;
    }
    const version = ids.indexOf(bytes.readInt32BE(1));
    result.push({ version, bytes: bytes.toString('hex', 5), read: await read(bytes).catch(reasonOf) });
  }
  return result;
}
