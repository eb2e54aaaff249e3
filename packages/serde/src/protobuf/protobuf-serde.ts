/** Serializers for Protobuf. */
import { checkOptionNames, type OptionNames } from '@millrace/config/internal/options';
import type { Deserializer, Serializer } from '@millrace/serialization';
import type { DescMessage, Message, MessageInitShape, MessageShape } from '@bufbuild/protobuf';
import { parseSchema } from '@millrace/schema';
import { RegistryDeserializer } from '../deserializer.js';
import { fetchReferences } from '../references.js';
import { shown, ValueError } from '../serde-error.js';
import {
  deserializerOptionNames,
  serializerOptionNames,
  type DeserializerOptions,
  type SchemaContract,
  type SerializerOptions,
} from '../serde-options.js';
import { RegistrySerializer, type OwnSchemas } from '../serializer.js';
import { referenceNameStrategy, type ReferenceNameStrategy } from '../subject-name.js';
import { schemaOfMessage } from './own-protobuf-schemas.js';
import { protobufFormat } from './protobuf-codec.js';

export interface ProtobufSerializerOptions<D extends DescMessage = DescMessage> extends SerializerOptions, SchemaContract {
  /** Message types from generated code that will be written. */
  messages?: readonly D[];
  /** The text of a `.proto` file, if there is no generated code. */
  schema?: string;
  /** Full name of the message type of plain objects. Default: the first message. */
  messageName?: string;
  /** Derives the subject of an imported file. Default: the name in the import. */
  referenceName?: ReferenceNameStrategy;
}

export interface ProtobufDeserializerOptions<D extends DescMessage = DescMessage> extends DeserializerOptions {
  /** Message types from generated code. Others are read with the descriptors of the registered file. */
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
  return new RegistrySerializer(options, protobufFormat({ known, messageName }), ownSchemas(options, known, messageName));
}

export function protobufDeserializer<const D extends DescMessage>(
  options: ProtobufDeserializerOptions<D> & { messages: readonly D[] },
): Deserializer<MessageShape<D>>;
export function protobufDeserializer<T extends object = Message>(options: ProtobufDeserializerOptions): Deserializer<T>;
export function protobufDeserializer(options: ProtobufDeserializerOptions): Deserializer<object> {
  checkOptionNames('protobufDeserializer()', options, deserializerNames, '{ registry }');
  const known = new Map((options.messages ?? []).map((desc) => [desc.typeName, desc]));
  return new RegistryDeserializer(options, protobufFormat({ known, messageName: undefined }));
}

function ownSchemas(
  options: ProtobufSerializerOptions,
  known: ReadonlyMap<string, DescMessage>,
  messageName: string | undefined,
): OwnSchemas<object> {
  const { registry, schema, references, metadata, ruleSet, referenceName = referenceNameStrategy, normalize = false } = options;
  const kindOf = (value: object): string => {
    if (typeof value !== 'object' || value === null) throw new ValueError([], `expected a message, got ${shown(value)}`);
    return '$typeName' in value && typeof value.$typeName === 'string' ? value.$typeName : (messageName ?? '');
  };
  const isChosen = options.useSchemaId !== undefined || options.useLatestVersion === true || options.useLatestWithMetadata !== undefined;
  return {
    kindOf,
    schemaFor: async (value) => {
      const name = kindOf(value);
      const desc = known.get(name);
      if (desc !== undefined && schema === undefined) {
        // With a schema from the registry, only the record name is needed, not the imports.
        if (isChosen && options.autoRegister !== true && options.compatibilityStrict === false) return undefined;
        const toRegister = await schemaOfMessage(desc, options, {
          registry,
          referenceName,
          isRegistering: options.autoRegister ?? !isChosen,
          normalize,
        });
        return { toRegister, recordName: name };
      }
      if (schema === undefined) {
        if (known.size > 0)
          throw new ValueError([], `message ${name} is not in the option messages, which has ${[...known.keys()].join(', ')}`);
        return undefined;
      }
      const toRegister = {
        schema,
        schemaType: 'PROTOBUF' as const,
        ...(references && { references }),
        ...(metadata && { metadata }),
        ...(ruleSet && { ruleSet }),
      };
      const parsed = parseSchema('PROTOBUF', { schema, references, resolve: await fetchReferences(registry, toRegister), isNew: true });
      return { toRegister, recordName: name === '' ? parsed.name : name };
    },
  };
}
