/** Avro's binary encoding, written directly into the message after the schema ID. */
import { avroDataCheck, type AvroSchema, type AvroTypeNode } from '@millrace/schema';
import type { Codec, Decode, SchemaFormat } from '../codec.js';
import type { Conversion } from '../reader-schema.js';
import type { FieldVisitor } from '../rules/field-visitor.js';
import { messageOf, ValueError } from '../serde-error.js';
import { asBuffer } from '../wire/as-buffer.js';
import { AvroInput, AvroOutput } from './avro-bytes.js';
import { avroFromCel, avroToCel } from './avro-cel.js';
import { avroEncoding } from './avro-encoding.js';
import { avroFieldsOf, avroLossCheck } from './avro-loss.js';
import { avroTypeOptions, type AvroTypeOptions, type AvroValueOptions } from './avro-options.js';
import { avroRecordsOf, mapAvroFields } from './map-avro-fields.js';
import { avroReader } from './read-avro.js';
import type { Read, Write } from './record-functions.js';
import { AvroDefaults } from './with-defaults.js';
import { avroWriter } from './write-avro.js';

const noIndexes: Uint8Array = new Uint8Array(0);
const INITIAL_CAPACITY = 16 * 1024;

export function avroFormat(options: AvroValueOptions): SchemaFormat<unknown> {
  const typeOptions = avroTypeOptions(options);
  return {
    schemaType: 'AVRO',
    compile: (schema: AvroSchema) => new AvroCodec(schema, typeOptions),
    recordsOf: (schema: AvroSchema) => avroRecordsOf(schema.type),
    encodingOf: (schema: AvroSchema) => JSON.stringify(avroEncoding(schema.type)),
    lossCheck: (registered: AvroSchema, own: AvroSchema | undefined, policy) =>
      own && avroLossCheck(registered.type, own.type, typeOptions, policy),
    fieldsOf: (schema: AvroSchema) => avroFieldsOf(schema.type),
  };
}

/** Converts data to the schema of `own` by Avro's schema resolution. */
export function avroConversion(own: AvroCodec): Conversion<unknown> {
  return {
    readerOf: (writer) => (own.hasSchemaOf(writer) ? (bytes, start) => own.decode(bytes, start) : own.readerOf(writer)),
    from: (registered) => {
      if (own.hasSchemaOf(registered)) return undefined;
      const read = own.readerOf(registered);
      return (value) => read(registered.encode(value, 0), 0, []);
    },
  };
}

/** Shared by all codecs. Undefined while a codec writes, because a logical type may call another serializer. */
let sharedOutput: AvroOutput | undefined = new AvroOutput(INITIAL_CAPACITY);

export class AvroCodec implements Codec<unknown> {
  readonly recordName: string | undefined;
  readonly #schema: AvroSchema;
  readonly #type: AvroTypeNode;
  readonly #options: AvroTypeOptions;
  readonly #read: Read;
  readonly #write: Write;
  /** Confluent's serializers write a top-level `bytes` without its length. */
  readonly #isBareBytes: boolean;
  readonly #defaults: AvroDefaults;
  #readLossless: Read | undefined;

  constructor(schema: AvroSchema, options: AvroTypeOptions) {
    const { type } = schema;
    this.recordName = schema.name;
    this.#schema = schema;
    this.#type = type;
    this.#options = options;
    this.#read = avroReader(type, type, options);
    this.#write = avroWriter(type, options);
    this.#isBareBytes = type.kind === 'bytes';
    this.#defaults = new AvroDefaults(options);
  }

  hasSchemaOf(other: Codec<unknown>): boolean {
    return other instanceof AvroCodec && other.#schema.formattedString('resolved') === this.#schema.formattedString('resolved');
  }

  indexesOf(): Uint8Array {
    return noIndexes;
  }

  encode(value: unknown, room: number): Uint8Array {
    const output = sharedOutput ?? new AvroOutput(INITIAL_CAPACITY);
    sharedOutput = undefined;
    try {
      output.start(room);
      this.#write(output, value);
      return output.finish(room, this.#isBareBytes ? output.afterLength(room) : room);
    } catch (error) {
      throw error instanceof ValueError ? error : new ValueError([], messageOf(error), error);
    } finally {
      sharedOutput = output;
    }
  }

  decode(bytes: Uint8Array, start: number): unknown {
    return this.#decode(this, this.#read, bytes, start);
  }

  readerOf(writer: Codec<unknown>): Decode<unknown> {
    if (!(writer instanceof AvroCodec)) throw new ValueError([], 'the data was not written with an Avro schema');
    let read: Read;
    try {
      read = avroReader(this.#type, writer.#type, this.#options);
    } catch (error) {
      throw new ValueError([], `the reader's schema cannot read the writer's: ${messageOf(error)}`, error);
    }
    return (bytes, start) => this.#decode(writer, read, bytes, start);
  }

  async decodeChanged(
    bytes: Uint8Array,
    indexes: readonly number[],
    change: (value: unknown) => Promise<unknown>,
    read: Decode<unknown>,
  ): Promise<unknown> {
    this.#readLossless ??= avroReader(this.#type, this.#type, { ...this.#options, isLossless: true });
    return read(this.encode(await change(this.#decode(this, this.#readLossless, bytes, 0)), 0), 0, indexes);
  }

  toPlain(value: unknown): unknown {
    return this.#asEncoded(value);
  }

  /** Fills in defaults and checks the value against the schema. */
  fromPlain(plain: unknown): unknown {
    return this.decode(this.encode(plain, 0), 0);
  }

  toCel(value: unknown): unknown {
    return avroToCel(this.#type, this.#asEncoded(value), this.#options);
  }

  fromCel(result: unknown): unknown {
    return avroFromCel(this.#type, result, this.#options);
  }

  mapFields(value: unknown, visit: FieldVisitor): Promise<unknown> {
    return mapAvroFields(this.#type, this.#asEncoded(value), { visit, options: this.#options, defaults: this.#defaults });
  }

  /** Rules see the defaults that the encoder would write. A wrong value stays as it is: a rule may repair it, or the encoder refuses it. */
  #asEncoded(value: unknown): unknown {
    try {
      this.encode(value, 0);
    } catch {
      return value;
    }
    return this.#defaults.filledIn(this.#type, value);
  }

  #decode(writer: AvroCodec, read: Read, bytes: Uint8Array, start: number): unknown {
    const input = writer.#isBareBytes ? new AvroInput(withLength(bytes, start), 0) : new AvroInput(asBuffer(bytes), start);
    try {
      const value = read(input);
      if (input.remaining > 0) throw new RangeError(`${input.remaining} bytes follow the value`);
      return value;
    } catch (error) {
      throw writer.#dataError(bytes.subarray(start), error);
    }
  }

  /** The data check finds the place. It accepts values that JavaScript cannot represent; then the message of the failed read is used. */
  #dataError(payload: Uint8Array, error: unknown): ValueError {
    const problem = avroDataCheck(this.#type)(payload);
    const reason = problem === undefined ? messageOf(error) : `${problem.detail} at ${problem.place}`;
    return new ValueError([], `cannot read ${payload.length} bytes as ${this.recordName ?? `Avro ${this.#type.kind}`}: ${reason}`, error);
  }
}

export function withLength(bytes: Uint8Array, start: number): Buffer {
  const output = new AvroOutput(bytes.length + 10);
  output.start(0);
  output.long(bytes.length - start);
  output.bytes(bytes.subarray(start));
  return output.finish(0);
}
