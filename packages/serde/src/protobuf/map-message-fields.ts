/** Applies field rules to a message. Reflection shows wrappers and Structs as the messages that they are in the encoding. */
import { getOption, hasOption, ScalarType, type DescField, type DescMessage, type Registry } from '@bufbuild/protobuf';
import { isReflectMessage, reflect, type ReflectMessage } from '@bufbuild/protobuf/reflect';
import { FeatureSet_FieldPresence } from '@bufbuild/protobuf/wkt';
import type { FieldType, FieldVisitor, PlacedField } from '../rules/field-visitor.js';
import { isLong } from './check-scalar.js';

export interface MessageWalk {
  readonly visit: FieldVisitor;
  /** The descriptors of the registered file. Those of generated code may lack its tags. */
  readonly registry: Registry;
}

/**
 * Returns a copy. Fields that can be absent stay so; all others are visited even with their zero value.
 *
 * @param registered the message of the registered file, whose fields are matched by their numbers
 */
export async function mapMessageFields(
  message: ReflectMessage,
  registered: DescMessage | undefined,
  walk: MessageWalk,
  enclosing?: PlacedField,
): Promise<ReflectMessage> {
  // The encoder checks the results of the rules, and names their place.
  const copy = reflect(message.desc, undefined, false);
  const unknown = message.getUnknown();
  if (unknown !== undefined) copy.setUnknown(unknown);
  for (const field of message.fields) {
    if (field.presence !== FeatureSet_FieldPresence.IMPLICIT && !message.isSet(field)) continue;
    const declared = registered?.fields.find(({ number }) => number === field.number);
    const { name, parent } = declared ?? field;
    const own = { containing: message.message, fullName: `${parent.typeName}.${name}`, name, type: elementType(field) };
    const seen: PlacedField = { ...own, tags: tagsOf(declared, walk.registry), enclosing };
    const mapped = (item: unknown) => mapElement(field, item, declared, walk, seen);
    if (field.fieldKind === 'list') for (const item of message.get(field)) copy.get(field).add(await mapped(item));
    else if (field.fieldKind === 'map') for (const [key, item] of message.get(field)) copy.get(field).set(key, await mapped(item));
    else copy.set(field, await mapped(message.get(field)));
  }
  return copy;
}

function mapElement(
  field: DescField,
  item: unknown,
  declared: DescField | undefined,
  walk: MessageWalk,
  seen: PlacedField,
): Promise<unknown> {
  if (isReflectMessage(item)) return mapMessageFields(item, declared?.message, walk, seen);
  // Reflection has a bigint where the message has a string.
  return walk.visit(seen, 'longAsString' in field && field.longAsString && typeof item === 'bigint' ? String(item) : item);
}

/** Tags are in the option `(confluent.field_meta).tags`. */
export function tagsOf(field: DescField | undefined, registry: Registry): readonly string[] {
  const extension = registry.getExtension('confluent.field_meta');
  if (extension === undefined || field === undefined || !hasOption(field, extension)) return [];
  const { tags } = getOption(field, extension) as { tags?: unknown };
  return Array.isArray(tags) ? tags.filter((tag): tag is string => typeof tag === 'string') : [];
}

function elementType(field: DescField): FieldType {
  switch (field.scalar) {
    case undefined:
      return field.enum === undefined ? 'RECORD' : 'ENUM';
    case ScalarType.STRING:
      return 'STRING';
    case ScalarType.BYTES:
      return 'BYTES';
    case ScalarType.BOOL:
      return 'BOOLEAN';
    case ScalarType.FLOAT:
      return 'FLOAT';
    case ScalarType.DOUBLE:
      return 'DOUBLE';
    default:
      return isLong(field.scalar) ? 'LONG' : 'INT';
  }
}
