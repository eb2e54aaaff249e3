/** Serializers for Protobuf. */
import { checkOptionNames, type OptionNames } from '@millrace/config/options';
import type { Deserializer, Serializer } from '@millrace/serialization';
import type { DescMessage, Message, MessageInitShape, MessageShape } from '@bufbuild/protobuf';
import { RegistryDeserializer } from '../deserializer.js';
import { ownText, type OwnSchemas } from '../own-schema.js';
import { isAutoRegistering } from '../schema-choice.js';
import { shown, ValueError } from '../serde-error.js';
import {
  deserializerOptionNames,
  serializerOptionNames,
  warnOf,
  type DeserializerOptions,
  type SchemaContract,
  type SerializerOptions,
} from '../serde-options.js';
import { RegistrySerializer } from '../serializer.js';
import { referenceNameStrategy, type ReferenceNameStrategy } from '../subject-name.js';
import { schemaOfFile } from './own-protobuf-schemas.js';
import { protobufFormat } from './protobuf-codec.js';

export interface ProtobufSerializerOptions<D extends DescMessage = DescMessage> extends SerializerOptions, SchemaContract {
  /** The message types from generated code that it writes. Default: none. */
  messages?: readonly D[];
  /** The text of a `.proto` file, if there is no generated code. Default: none. */
  schema?: string;
  /** The full name of the message type for plain objects. Default: the file's first message. */
  messageName?: string;
  /** A function that returns the subject of an imported file. Default: the name in the import. */
  referenceName?: ReferenceNameStrategy;
}

export interface ProtobufDeserializerOptions<D extends DescMessage = DescMessage> extends DeserializerOptions {
  /** Message types from generated code. Default: the descriptors of the registered file. */
  messages?: readonly D[];
}

const serializerNames: OptionNames<ProtobufSerializerOptions> = {
  ...serializerOptionNames,
  messages: {},
  schema: {},
  messageName: {},
  referenceName: { kafka: 'reference.subject.name.strategy' },
};
const deserializerNames: OptionNames<ProtobufDeserializerOptions> = { ...deserializerOptionNames, messages: {} };

/** Values are messages or plain objects. */
export function protobufSerializer<const D extends DescMessage>(
  options: ProtobufSerializerOptions<D> & { messages: readonly D[] },
): Serializer<MessageShape<D> | MessageInitShape<D>>;
export function protobufSerializer<T extends object = object>(options: ProtobufSerializerOptions): Serializer<T>;
export function protobufSerializer(options: ProtobufSerializerOptions): Serializer<object> {
  checkOptionNames('protobufSerializer()', options, serializerNames, '{ registry, messages }');
  const known = new Map((options.messages ?? []).map((desc) => [desc.typeName, desc]));
  const messageName = options.messageName ?? options.messages?.[0]?.typeName;
  return new RegistrySerializer(
    options,
    protobufFormat({ known, messageName, warn: warnOf(options) }),
    ownSchemas(options, known, messageName),
  );
}

export function protobufDeserializer<const D extends DescMessage>(
  options: ProtobufDeserializerOptions<D> & { messages: readonly D[] },
): Deserializer<MessageShape<D>>;
export function protobufDeserializer<T extends object = Message>(options: ProtobufDeserializerOptions): Deserializer<T>;
export function protobufDeserializer(options: ProtobufDeserializerOptions): Deserializer<object> {
  checkOptionNames('protobufDeserializer()', options, deserializerNames, '{ registry }');
  const known = new Map((options.messages ?? []).map((desc) => [desc.typeName, desc]));
  return new RegistryDeserializer(options, protobufFormat({ known, messageName: undefined, warn: warnOf(options) }));
}

function ownSchemas(
  options: ProtobufSerializerOptions,
  known: ReadonlyMap<string, DescMessage>,
  messageName: string | undefined,
): OwnSchemas<object> {
  const { registry, schema, referenceName = referenceNameStrategy, normalize = false } = options;
  if (schema !== undefined && typeof schema !== 'string')
    throw new TypeError(`schema: expected the text of a .proto file, got ${shown(schema)}; pass generated code as messages`);
  const kindOf = (value: object): string => {
    if (typeof value !== 'object' || value === null) throw new ValueError([], `expected a message, got ${shown(value)}`);
    return '$typeName' in value && typeof value.$typeName === 'string' ? value.$typeName : (messageName ?? '');
  };
  if (schema !== undefined || known.size === 0) return { ...(ownText('PROTOBUF', schema, options) as OwnSchemas<object>), kindOf };
  return {
    text: undefined,
    kindOf,
    schemaFor: async (name) => {
      const desc = known.get(name);
      if (desc === undefined)
        throw new ValueError([], `message ${name} is not in the option messages, which has ${[...known.keys()].join(', ')}`);
      const isRegistering = isAutoRegistering(options);
      return { ...schemaOfFile(desc.file, options, { registry, referenceName, isRegistering, normalize }), recordName: name };
    },
  };
}
