/**
 * What all converters with a schema registry have in common: the ID of the schema in front of the data, and the wait for the
 * registry. Names and options are those of Confluent's converters.
 */
import {
  DataError,
  RetriableError,
  type Converter,
  type ConverterPlugin,
  type Data,
  type OptionsOf,
  type OptionTable,
  type Schema,
  type SchemaAndValue,
  type UnsupportedOption,
} from '@millrace/connect';
import { MILLRACE_VERSION, NotLoaded, readOptions } from '@millrace/connect/internal';
import { RegistryError, type RegisteredSchema, type SerializerOptions } from '@millrace/serde';
import { refusalOf } from './refused-schema.js';
import { registryOptions, serializerOptions } from './registry-options.js';

const dataOptions = {
  'ignore.default.for.nullables': {
    type: 'BOOLEAN',
    default: null,
    hasAuto: true,
    doc: 'Whether an optional field that is null stays null although it has a default. With `auto`, it does in values, but not in keys.',
  },
} as const;

/** Both functions return a promise while the registry has to respond first. They are called again when it resolves. */
export type Write = (topic: string, value: Data) => Uint8Array | Promise<unknown>;
export type Read = (topic: string, bytes: Uint8Array) => SchemaAndValue | Promise<unknown>;

/** A format such as Avro. */
export interface Format {
  /** @throws DataError if the format has no such schema */
  writerOf(schema: Schema): Write;
  /** @throws DataError if Connect has no such schema */
  readerOf(schema: RegisteredSchema): Read | Promise<Read>;
  /** Lets an error name the fields in which a refused schema differs from this one. */
  schemaOf?(schema: RegisteredSchema): Promise<Schema>;
}

export interface FormatPlugin<Table extends OptionTable> {
  /** The class of Confluent's converter. */
  readonly name: string;
  readonly schemaType: 'AVRO' | 'JSON' | 'PROTOBUF';
  /** The options that only this format has. */
  readonly options: Table;
  readonly unsupported: readonly UnsupportedOption[];
  /** @param keepsNull whether an optional field that is null stays null although it has a default */
  create(serializer: SerializerOptions, options: OptionsOf<Table>, keepsNull: boolean): Format;
}

export function registryConverter<const Table extends OptionTable>(plugin: FormatPlugin<Table>): ConverterPlugin {
  return {
    name: plugin.name,
    version: MILLRACE_VERSION,
    options: { ...registryOptions, ...dataOptions, ...plugin.options },
    unsupported: plugin.unsupported,
    check: (_options, config) => void serializerOptions(config),
    isForHeaders: false,
    isForRecords: true,
    create: (config) => {
      const serializer = serializerOptions(config);
      // Other bytes would move a key to another partition.
      const keepsNull = readOptions(dataOptions, config)['ignore.default.for.nullables'] ?? serializer.part !== 'key';
      return new RegistryConverter(plugin, serializer, plugin.create(serializer, readOptions(plugin.options, config), keepsNull));
    },
  };
}

const MAX_SCHEMAS = 1_000;
export const PREFIX_LENGTH = 5;
/** How often a record may wait for the registry. Only schemas with rules need it each time. */
const MAX_LOADS = 5;

class RegistryConverter implements Converter {
  readonly #plugin: Pick<FormatPlugin<OptionTable>, 'name' | 'schemaType'>;
  readonly #registry: SerializerOptions['registry'];
  readonly #part: string;
  readonly #format: Format;
  readonly #writers = new Map<Schema, Write>();
  readonly #readers = new Map<string, Read>();
  #loads = 0;

  constructor(
    plugin: Pick<FormatPlugin<OptionTable>, 'name' | 'schemaType'>,
    { registry, part = 'value' }: SerializerOptions,
    format: Format,
  ) {
    this.#plugin = plugin;
    this.#registry = registry;
    this.#part = part;
    this.#format = format;
  }

  toBytes(schema: Schema | null, value: Data, topic: string): Uint8Array | null {
    if (value === null) return null;
    if (schema === null) throw new DataError(`${this.#plugin.name} needs records with a schema`);
    // A null value has no bytes at all, so the schema itself is never optional.
    const write = this.#writers.get(schema) ?? remembered(this.#writers, schema, this.#format.writerOf({ ...schema, isOptional: false }));
    const bytes = this.#loaded(
      () => write(topic, value),
      (error) => this.#writeFailure(error, schema, topic),
    );
    this.#loads = 0;
    return bytes;
  }

  fromBytes(bytes: Uint8Array | null, topic: string): SchemaAndValue {
    if (bytes === null) return { schema: null, value: null };
    if (bytes.length < PREFIX_LENGTH || bytes[0] !== 0)
      throw new DataError('Unknown magic byte! The data was not written with a schema registry: choose the converter for its format');
    const id = new DataView(bytes.buffer, bytes.byteOffset).getInt32(1);
    const read = this.#loaded<Read>(() => this.#readers.get(`${id} ${topic}`) ?? this.#load(id, topic));
    const value = this.#loaded(() => read(topic, bytes));
    this.#loads = 0;
    return value;
  }

  /** The registry refuses a schema for all records that have it. */
  async #writeFailure(error: unknown, schema: Schema, topic: string): Promise<Error> {
    const response = registryErrorOf(error);
    if (response === undefined || response.isUnavailable) return failureOf(error);
    const latestOf = async (subject: string): Promise<Schema | undefined> =>
      this.#format.schemaOf?.(await this.#registry.latestVersion(subject));
    return refusalOf(response, { topic, schema, latestOf });
  }

  /** An ID belongs to a context, so the request names the same subject as that of the deserializer. */
  async #load(id: number, topic: string): Promise<void> {
    const schema = await this.#registry.schemaById(id, `${topic}-${this.#part}`);
    const expected = this.#plugin.schemaType;
    if (schema.schemaType !== expected) throw new DataError(`The schema ${id} is ${schema.schemaType}, expected ${expected}`);
    remembered(this.#readers, `${id} ${topic}`, await this.#format.readerOf(schema));
  }

  /** Returns the result if it is there. Otherwise the record is converted again when the registry has responded. */
  #loaded<Result>(get: () => Result | Promise<unknown>, explain: (error: unknown) => Error | Promise<Error> = failureOf): Result {
    let result: Result | Promise<unknown>;
    try {
      result = get();
    } catch (error) {
      this.#loads = 0;
      throw failureOf(error);
    }
    if (!(result instanceof Promise)) return result;
    if (++this.#loads > MAX_LOADS) {
      this.#loads = 0;
      result.catch(() => {});
      throw new DataError('Schemas with rules are not supported by the converter');
    }
    throw new NotLoaded(
      result.catch(async (error: unknown) => {
        // Only responses count: the registry may be away for long.
        this.#loads = 0;
        throw await explain(error);
      }),
    );
  }
}

function remembered<Key, Value>(map: Map<Key, Value>, key: Key, value: Value): Value {
  if (map.size === MAX_SCHEMAS) map.clear();
  map.set(key, value);
  return value;
}

/** A registry that is away can come back. */
function failureOf(error: unknown): Error {
  const { message } = error as Error;
  if (registryErrorOf(error)?.isUnavailable === true) return new RetriableError(message);
  return error instanceof DataError ? error : new DataError(message, { cause: error });
}

function registryErrorOf(error: unknown): RegistryError | undefined {
  return [error, (error as Error).cause].find((candidate): candidate is RegistryError => candidate instanceof RegistryError);
}
