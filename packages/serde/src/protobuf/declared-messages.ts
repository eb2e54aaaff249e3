/** The messages of a schema as its descriptors declare them, for comparisons between versions. */
import type { DescMessage } from '@bufbuild/protobuf';
import { registryOf, type ProtobufSchema } from '@millrace/schema';
import { declaredRecord, type SchemaRecord } from '../rules/field-visitor.js';
import { tagsOf } from './map-message-fields.js';

/** A serializer can write any message of a file, and also one that the file imports. */
export function protobufRecordsOf(schema: ProtobufSchema): SchemaRecord[] {
  const registry = registryOf(schema);
  const recordOf = (message: DescMessage): SchemaRecord =>
    declaredRecord(message.typeName, message, () =>
      message.fields.map((field) => ({
        name: field.name,
        fullName: `${message.typeName}.${field.name}`,
        aliases: [field.number],
        tags: tagsOf(field, registry),
        records: () => (field.message === undefined ? [] : [recordOf(field.message)]),
      })),
    );
  // The descriptors of options come with the import that defines tags, and are no data.
  const isData = ({ typeName }: DescMessage): boolean => !/^(?:google\.protobuf|confluent)\./.test(typeName);
  return [...registry].flatMap((type) => (type.kind === 'message' && isData(type) ? [recordOf(type)] : []));
}

/** Only the message and the types that it uses count, because a file often has the messages of keys and of values. */
export function protobufEncoding(schema: ProtobufSchema, recordName: string | undefined): string {
  const registry = registryOf(schema);
  const root = registry.getMessage(recordName ?? '');
  const messages = new Set(root && [root]);
  // Plain objects are written as the first message of the file.
  const described: unknown[] = [schema.name === recordName];
  for (const { typeName, fields } of messages) {
    described.push(typeName);
    for (const field of fields.toSorted((one, other) => one.number - other.number)) {
      if (field.message !== undefined) messages.add(field.message);
      const form = ['packed', 'delimitedEncoding', 'mapKey'].map((name): unknown => Reflect.get(field, name));
      const type = field.scalar ?? field.message?.typeName ?? field.enum?.values.map(({ name, number }) => [name, number]);
      described.push([field.name, field.number, field.fieldKind, field.presence, field.oneof?.name, type, form, tagsOf(field, registry)]);
    }
  }
  return JSON.stringify(described);
}
