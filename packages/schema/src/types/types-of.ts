import { messageNames } from '../protobuf/message-indexes.js';
import { registryOf } from '../protobuf/descriptor-set.js';
import type { AnySchema } from '../parse-schema.js';
import { avroTypeText, type LongType } from './avro-types.js';
import { jsonTypeText } from './json-types.js';
import { messageTypeText } from './protobuf-types.js';
import { TypeFile } from './type-file.js';

export interface TypesOptions {
  /** The option `long` of the deserializer. Default: number. */
  readonly long?: LongType | undefined;
}

export interface NamedSchema {
  readonly schema: AnySchema;
  /** The name of the type if the schema has none, for example the subject. */
  readonly name: string;
}

/**
 * Generates TypeScript types for the values that `@millrace/serde` reads and writes with these schemas. Types that several schemas share
 * are declared once. Different types with the same name get a number.
 *
 * @throws SchemaError if a stored schema has a reference without a target
 */
export function typesOf(schemas: readonly NamedSchema[], options: TypesOptions = {}): string {
  const file = new TypeFile();
  for (const named of schemas) addTypes(file, named, options.long ?? 'number');
  return file.text();
}

function addTypes(file: TypeFile, { schema, name }: NamedSchema, long: LongType): void {
  switch (schema.schemaType) {
    case 'AVRO': {
      const text = avroTypeText(file, schema.type, long);
      if (schema.type.kind !== 'record' && schema.type.kind !== 'enum')
        file.named(`${name} ${text}`, name, (root) => `export type ${root} = ${text};`);
      return;
    }
    case 'JSON':
      jsonTypeText(file, schema, schema.name ?? name);
      return;
    case 'PROTOBUF':
      for (const messageName of messageNames(schema.messageFile ?? schema.file)) {
        const message = registryOf(schema).getMessage(messageName);
        if (message !== undefined) messageTypeText(file, message);
      }
  }
}
