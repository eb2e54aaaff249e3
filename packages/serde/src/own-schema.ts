/** The schema that a serializer was created with, as opposed to the registered one that it writes with. */
import type { AnySchema, SchemaType } from '@millrace/schema';
import { BoundedMap } from './bounded-map.js';
import { parseRegistered, schemaBytes } from './references.js';
import type { RegisteredSchema, SchemaToRegister } from './registry/registry-api.js';
import { contentOf } from './registry/schema-content.js';
import type { SchemaContract, SerializerOptions } from './serde-options.js';
import { contextPrefixOf, topicNameStrategy } from './subject-name.js';

export interface FindOptions extends Pick<SchemaContract, 'metadata' | 'ruleSet'> {
  readonly isRegistering: boolean;
  readonly normalize: boolean;
  /** Use a version that has another spelling, although the subject would accept this text as a new one. */
  readonly keepsSpelling?: boolean;
  /** Gets each text before it is registered, and throws to prevent that. */
  readonly checkNew?: (content: SchemaToRegister) => Promise<void>;
}

export interface OwnSchema {
  readonly parsed: AnySchema;
  readonly recordName: string | undefined;
  /** The text was printed from generated code or a library's object, so the registry probably has another spelling of it. */
  readonly isPrinted: boolean;
  /** Whether a registered schema is a spelling of this one. Default: their normalized forms are equal. */
  readonly isSameAs?: (registered: AnySchema) => Promise<boolean>;
  /** Whether a registered schema gives keys the same bytes, where the format's `encodingOf` does not show it. */
  readonly hasEncodingOf?: (registered: AnySchema) => boolean;
  /** Other texts of the same schema. The first one that the subject has is used, but none is added to a subject. */
  readonly earlierTexts?: readonly string[];
  /** Whether a registered schema can read this one's data although their texts are not compatible. */
  readonly isReadableBy?: (registered: AnySchema) => boolean;
  /** Takes the place of `findSchema` for a serializer that registers its schema. */
  readonly registerIn?: (subject: string, options: FindOptions) => Promise<RegisteredSchema>;
  /** May register imported files in the context of the subject. */
  toRegister(subject: string): Promise<SchemaToRegister>;
}

export interface OwnSchemas<T> {
  /** Values of the same kind have the same schema. The kind is the message's name in Protobuf and '' in other formats. */
  kindOf(value: T): string;
  /** Returns undefined if only the registry has the schema. */
  schemaFor(kind: string, topic: string): Promise<OwnSchema | undefined>;
  /** The text, if one was given. */
  readonly text: string | undefined;
  /** Set if a library has encoded the values, so that the serializer gets bytes. */
  readonly encoded?: {
    /** Whether the bytes are valid data of the registered schema as they are. */
    fits(registered: AnySchema): boolean;
    decode(bytes: Uint8Array): T;
  };
}

const MAX_CONTEXTS = 100;

/** For a schema that is given as text, and is the same for all values. */
export function ownText(
  schemaType: SchemaType,
  text: string | undefined,
  options: SerializerOptions & SchemaContract,
): OwnSchemas<unknown> {
  if (text === undefined) return { text, kindOf: () => '', schemaFor: async () => undefined };
  const { registry, references, subjectName = topicNameStrategy, part = 'value' } = options;
  const content = contentOf({ ...options, schema: text, schemaType });
  const byContext = new BoundedMap<string, AnySchema>(MAX_CONTEXTS);
  return {
    text,
    kindOf: () => '',
    schemaFor: async (kind, topic) => {
      const subject = (references?.length ?? 0) === 0 ? '' : await contextPrefixOf(subjectName, topic, part);
      const parsed = byContext.get(subject) ?? (await parseRegistered(registry, { ...content, subject }, true));
      byContext.set(subject, parsed, schemaBytes(content, parsed));
      return { parsed, recordName: kind === '' ? parsed.name : kind, isPrinted: false, toRegister: async () => content };
    },
  };
}
