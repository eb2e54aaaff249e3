/** Reads and writes Protobuf messages, with generated code if there is any, otherwise with the descriptors of the registered file. */
import {
  fromBinary,
  fromJson,
  isMessage,
  toBinary,
  toJson,
  type DescMessage,
  type FileRegistry,
  type JsonValue,
  type Message,
  type Registry,
} from '@bufbuild/protobuf';
import { isReflectMessage, reflect } from '@bufbuild/protobuf/reflect';
import { messageAt, messageIndexes, registryOf, type ProtobufSchema, type ProtoFile } from '@millrace/schema';
import { writtenMessageIndexes } from '@millrace/schema/internal';
import type { Codec, Decode, SchemaFormat } from '../codec.js';
import type { FieldVisitor } from '../rules/field-visitor.js';
import { messageOf, shown, ValueError } from '../serde-error.js';
import type { Warn } from '../warnings.js';
import { checkChangedTypes, hasChangedTypes, unknownFields } from './changed-types.js';
import { protobufEncoding, protobufRecordsOf } from './declared-messages.js';
import { mapMessageFields } from './map-message-fields.js';
import { messageFrom } from './plain-message.js';
import { checkUnregisteredFields } from './unregistered-fields.js';

export interface ProtobufFormatOptions {
  /** Descriptors from generated code, by full name. */
  readonly known: ReadonlyMap<string, DescMessage>;
  /** The type of plain objects. Default: the first message of the file. */
  readonly messageName: string | undefined;
  readonly warn: Warn;
}

export function protobufFormat(options: ProtobufFormatOptions): SchemaFormat<object> {
  return {
    schemaType: 'PROTOBUF',
    recordsOf: protobufRecordsOf,
    encodingOf: protobufEncoding,
    compile: (schema: ProtobufSchema) => new ProtobufCodec(schema, options),
    lossCheck: (registered: ProtobufSchema) => generatedCodeCheck(registryOf(registered), options),
  };
}

/** Generated code encodes with its own descriptors, but readers decode with those of the registered file. */
function generatedCodeCheck(
  registry: FileRegistry,
  { known, messageName, warn }: ProtobufFormatOptions,
): ((value: object) => void) | undefined {
  const changed = new Map<unknown, { readonly own: DescMessage; readonly registered: DescMessage }>();
  for (const [name, own] of known) {
    const registered = registry.getMessage(name);
    if (registered === undefined) continue;
    // These fields are written and nothing is lost, so they are no reason to reject a value.
    const unknown = unknownFields(registered, own);
    if (unknown.length > 0)
      warn(
        'MLR_UNREGISTERED_FIELDS',
        `the registered schema lacks ${unknown.join(', ')}, so only readers with a newer schema see these fields`,
      );
    if (hasChangedTypes(registered, own)) changed.set(name, { own, registered });
  }
  if (changed.size === 0) return undefined;
  return (value) => {
    const pair = changed.get(Reflect.get(value, '$typeName') ?? messageName);
    if (pair === undefined) return;
    let message: Message;
    try {
      message = messageFrom(pair.own, value);
    } catch {
      // The encoder rejects a wrong value.
      return;
    }
    checkChangedTypes(pair.registered, reflect(pair.own, message));
  };
}

export class ProtobufCodec implements Codec<object> {
  readonly recordName: string | undefined;
  readonly #file: ProtoFile;
  readonly #options: ProtobufFormatOptions;
  readonly #registry: FileRegistry;
  readonly #indexes = new Map<string, Uint8Array>();
  readonly #descs = new Map<string, DescMessage>();
  /** By the message of the writer. */
  readonly #differences = new WeakMap<DescMessage, { readonly isChanged: boolean; readonly hasMoreFields: boolean }>();

  constructor(schema: ProtobufSchema, options: ProtobufFormatOptions) {
    this.recordName = options.messageName ?? schema.name;
    this.#file = schema.messageFile ?? schema.file;
    this.#options = options;
    this.#registry = registryOf(schema);
  }

  indexesOf(value: object): Uint8Array {
    const name = this.#nameOf(value);
    let indexes = this.#indexes.get(name);
    if (indexes === undefined) {
      indexes = writtenMessageIndexes(this.#indexesOfName(name));
      this.#indexes.set(name, indexes);
    }
    return indexes;
  }

  encode(value: object, room: number): Uint8Array {
    const desc = this.#desc(this.#nameOf(value));
    let payload: Uint8Array;
    try {
      payload = toBinary(desc, messageFrom(desc, value));
    } catch (error) {
      if (error instanceof ValueError) throw error;
      throw new ValueError([], `cannot write ${shown(value)} as ${desc.typeName}: ${messageOf(error)}`, error);
    }
    if (room === 0) return payload;
    const bytes = Buffer.allocUnsafe(room + payload.length);
    bytes.set(payload, room);
    return bytes;
  }

  decode(bytes: Uint8Array, start: number, indexes: readonly number[]): Message {
    return this.#readFrom(this, this.#nameAt(indexes), plainBytes(bytes, start));
  }

  readerOf(writer: Codec<object>): Decode<Message> {
    if (!(writer instanceof ProtobufCodec)) throw new ValueError([], 'the data was not written with a Protobuf schema');
    return (bytes, start, indexes) => this.#readFrom(writer, writer.#nameAt(indexes), plainBytes(bytes, start));
  }

  async decodeChanged(
    bytes: Uint8Array,
    indexes: readonly number[],
    change: (value: object) => Promise<object>,
    read: Decode<object>,
  ): Promise<object> {
    return read(this.encode(await change(this.decode(bytes, 0, indexes)), 0), 0, indexes);
  }

  project(value: object, writer: Codec<object>): object {
    if (!(writer instanceof ProtobufCodec)) return value;
    return this.#readFrom(writer, writer.#nameOf(value), writer.encode(value, 0));
  }

  toPlain(value: object): unknown {
    const desc = this.#desc(this.#nameOf(value));
    return toJson(desc, messageFrom(desc, value), { registry: this.#registry, useProtoFieldName: false });
  }

  fromPlain(plain: unknown, like: object): Message {
    const desc = this.#desc(this.#nameOf(like));
    try {
      return fromJson(desc, plain as JsonValue, { registry: this.#registry });
    } catch (error) {
      throw new ValueError([], `${shown(plain)} does not fit ${desc.typeName}: ${messageOf(error)}`, error);
    }
  }

  toCel(value: object): unknown {
    const desc = this.#desc(this.#nameOf(value));
    return reflect(desc, messageFrom(desc, value));
  }

  fromCel(result: unknown, before: object): object {
    const message: unknown = isReflectMessage(result) ? result.message : result;
    if (isMessage(message) && message.$typeName === this.#nameOf(before)) return message;
    throw new ValueError([], `the transformation returned ${shown(message)} instead of ${this.#nameOf(before)}`);
  }

  async mapFields(value: object, visit: FieldVisitor): Promise<Message> {
    const desc = this.#desc(this.#nameOf(value));
    const registry = this.#registry as Registry;
    const message = reflect(desc, messageFrom(desc, value));
    return (await mapMessageFields(message, registry.getMessage(desc.typeName), { visit, registry })).message;
  }

  /** Generated code, or the latest version, may have other types than the file that the data was written with. */
  #readFrom(writer: ProtobufCodec, name: string, payload: Uint8Array): Message {
    const desc = this.#desc(name);
    const written = writer.#registry.getMessage(name);
    if (written === undefined || written === desc) return this.#read(desc, payload);
    if (!this.#differences.has(written))
      this.#differences.set(written, { isChanged: hasChangedTypes(desc, written), hasMoreFields: unknownFields(written, desc).length > 0 });
    const { isChanged, hasMoreFields } = this.#differences.get(written)!;
    if (isChanged) checkChangedTypes(desc, reflect(written, this.#read(written, payload)));
    const message = this.#read(desc, payload);
    if (hasMoreFields) checkUnregisteredFields(desc, written, payload);
    return message;
  }

  #read(desc: DescMessage, payload: Uint8Array): Message {
    try {
      return fromBinary(desc, payload);
    } catch (error) {
      throw new ValueError([], `cannot read ${payload.length} bytes as ${desc.typeName}: ${messageOf(error)}`, error);
    }
  }

  #nameOf(value: object): string {
    if (typeof value !== 'object' || value === null) throw new ValueError([], `expected a message, got ${shown(value)}`);
    if ('$typeName' in value && typeof value.$typeName === 'string') return value.$typeName;
    if (this.recordName === undefined) throw new ValueError([], 'the schema has no message');
    return this.recordName;
  }

  #nameAt(indexes: readonly number[]): string {
    try {
      return messageAt(this.#file, indexes);
    } catch (error) {
      throw new ValueError([], messageOf(error), error);
    }
  }

  #indexesOfName(name: string): readonly number[] {
    try {
      return messageIndexes(this.#file, name);
    } catch (error) {
      throw new ValueError([], `the registered schema has no message ${name}`, error);
    }
  }

  #desc(name: string): DescMessage {
    let desc = this.#descs.get(name);
    if (desc === undefined) {
      desc = this.#options.known.get(name) ?? this.#registry.getMessage(name);
      if (desc === undefined) throw new ValueError([], `the schema has no message ${name}`);
      this.#descs.set(name, desc);
    }
    return desc;
  }
}

/** Fields of type bytes are views of this array. If it were a Buffer, they would be Buffers too. */
function plainBytes(bytes: Uint8Array, start: number): Uint8Array {
  return new Uint8Array(bytes.buffer, bytes.byteOffset + start, bytes.length - start);
}
