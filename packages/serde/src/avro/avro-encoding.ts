/** What decides the bytes of an Avro value and their meaning. Docs, aliases, defaults, sort orders and custom attributes do not. */
import type { AvroTypeNode } from '@millrace/schema';
import { tagsOf } from './map-avro-fields.js';

export function avroEncoding(type: AvroTypeNode, named: Set<AvroTypeNode> = new Set()): unknown {
  if (type.kind === 'union') return type.branches.map((branch) => avroEncoding(branch, named));
  if ('name' in type && named.has(type)) return type.name.full;
  named.add(type);
  const logical = ['logicalType', 'precision', 'scale'].map((name) => type.props.get(name));
  const common = { kind: type.kind, name: 'name' in type ? type.name.full : undefined, logical, tags: tagsOf(type.props) };
  switch (type.kind) {
    case 'record':
      return { ...common, fields: type.fields.map((field) => [field.name, tagsOf(field.props), avroEncoding(field.type, named)]) };
    case 'array':
      return { ...common, items: avroEncoding(type.items, named) };
    case 'map':
      return { ...common, values: avroEncoding(type.values, named) };
    case 'enum':
      return { ...common, symbols: type.symbols };
    case 'fixed':
      return { ...common, size: type.size };
    default:
      return common;
  }
}
