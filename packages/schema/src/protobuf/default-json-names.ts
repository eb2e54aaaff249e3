/** Confluent's registry keeps the JSON name that a compiler gives to every field of a descriptor, and a `.proto` file has none of them. */
import { defaultJsonName, optionText, type ProtoField, type ProtoFile, type ProtoType } from './proto-file.js';
import { protoText } from './proto-text.js';

/** The text that both spellings share. */
export function textWithoutDefaultJsonNames(file: ProtoFile): string {
  return protoText({ ...file, types: file.types.map(ofType), extends: file.extends.map(ofFields) });
}

function ofType(type: ProtoType): ProtoType {
  if (type.kind === 'enum') return type;
  return {
    ...ofFields(type),
    oneofs: type.oneofs.map((oneof) => ({ ...ofFields(oneof), groups: oneof.groups.map(ofFields) })),
    groups: type.groups.map(ofFields),
    extends: type.extends.map(ofFields),
    types: type.types.map(ofType),
  };
}

function ofFields<Owner extends { readonly fields: readonly ProtoField[] }>(owner: Owner): Owner {
  return { ...owner, fields: owner.fields.map(ofField) };
}

function ofField(field: ProtoField): ProtoField {
  // A normalized file has the name among its options.
  const jsonName = field.jsonName ?? optionText(field.options, 'json_name');
  const options = field.options.filter(({ name, isParenthesized }) => isParenthesized || name !== 'json_name');
  return { ...field, options, jsonName: jsonName === defaultJsonName(field.name) ? undefined : jsonName };
}
