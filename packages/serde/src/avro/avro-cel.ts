/** Converts Avro values to CEL and back. In CEL, ints and longs are ints, floats and doubles are doubles. */
import type { AvroTypeNode } from '@millrace/schema';
import { logicalTypeOf } from '@millrace/schema/internal';
import { hasMembers } from '@millrace/serialization';
import { plainToCel } from '../rules/cel-values.js';
import type { AvroTypeOptions } from './avro-options.js';
import { StoredValue } from './logical-values.js';
import { UnionBranches } from './union-branches.js';

export function avroToCel(type: AvroTypeNode, value: unknown, options: AvroTypeOptions): unknown {
  if (value === null || value === undefined) return null;
  if (value instanceof StoredValue) return plainToCel(value.base);
  // A transformation may still repair a wrong value. Otherwise the encoder refuses it.
  const isObject = type.kind === 'map' || type.kind === 'record';
  if (isObject ? !hasMembers(value) : type.kind === 'array' && !Array.isArray(value)) return plainToCel(value);
  switch (type.kind) {
    case 'union': {
      const { branch, inner } = new UnionBranches(type.branches, options).branchOf(value);
      return branch === undefined ? plainToCel(value) : avroToCel(branch, inner, options);
    }
    case 'array':
      return (value as readonly unknown[]).map((item) => avroToCel(type.items, item, options));
    case 'map':
      return new Map(Object.entries(value).map(([key, item]) => [key, avroToCel(type.values, item, options)]));
    case 'record':
      return new Map(
        type.fields.map(({ name, type: fieldType }) => [name, avroToCel(fieldType, (value as Record<string, unknown>)[name], options)]),
      );
    default:
      return plainToCel(value, type.kind === 'int' || type.kind === 'long');
  }
}

/** CEL has neither named branches of unions nor the option `long`, so both are restored here. */
export function avroFromCel(type: AvroTypeNode, value: unknown, options: AvroTypeOptions): unknown {
  if (value === null || value === undefined) return value;
  switch (type.kind) {
    case 'union': {
      const others = type.branches.filter((branch) => branch.kind !== 'null');
      const [only] = others;
      return others.length === 1 && only !== undefined ? avroFromCel(only, value, options) : value;
    }
    case 'array':
      return Array.isArray(value) ? value.map((item) => avroFromCel(type.items, item, options)) : value;
    case 'map':
      return hasMembers(value)
        ? Object.fromEntries(Object.entries(value).map(([key, item]) => [key, avroFromCel(type.values, item, options)]))
        : value;
    case 'record': {
      if (!hasMembers(value)) return value;
      const types = new Map(type.fields.map((field) => [field.name, field.type]));
      return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, avroFromCel(types.get(key) ?? type, item, options)]));
    }
    case 'long':
      return isBigint(type, options) && typeof value === 'number' ? BigInt(value) : value;
    default:
      return value;
  }
}

function isBigint(type: AvroTypeNode, options: AvroTypeOptions): boolean {
  const logical = options.logicalTypes[logicalTypeOf(type) ?? ''];
  return logical === undefined ? options.long === 'bigint' : logical.valueKind === 'bigint';
}
