/** `schema.compatibility`: writes a value with the schema of the open file, so that a mix of versions does not give many small files. */
import { isDeepStrictEqual } from 'node:util';
import type { Data, Schema, SchemaType } from '@millrace/connect';
import { isDataObject, memberOf } from '@millrace/connect/internal';

/** Only the conversions that keep every value. */
const widerTypes: Partial<Record<SchemaType, readonly SchemaType[]>> = {
  int8: ['int16', 'int32', 'int64', 'float32', 'float64'],
  int16: ['int32', 'int64', 'float32', 'float64'],
  int32: ['int64', 'float64'],
  float32: ['float64'],
};

interface FieldChanges {
  readonly canAdd: boolean;
  readonly canDrop: boolean;
}

/** Whether values of `source` belong into a file with the other schema `target`. */
export function isProjectable(source: Schema, target: Schema, compatibility: string): boolean {
  const mode = compatibility.toUpperCase();
  if (mode === 'NONE') return false;
  const keepsOldest = mode === 'FORWARD';
  // If the versions do not say which schema is newer, it is the one with more fields.
  if (source.version === null || target.version === null || source.version === target.version)
    return fits(source, target, { canAdd: !keepsOldest, canDrop: keepsOldest });
  const isNewer = source.version > target.version;
  return isNewer === keepsOldest && fits(source, target, { canAdd: true, canDrop: true });
}

/** Adds the defaults of missing fields, and drops the fields that `target` lacks. */
export function project(value: Data, source: Schema, target: Schema): Data {
  if (value === null) return null;
  const inner = (member: Data): Data => project(member, source.valueSchema!, target.valueSchema!);
  if (target.type === 'array' && Array.isArray(value)) return value.map(inner);
  if (target.type === 'map' && value instanceof Map)
    return new Map(Array.from(value as ReadonlyMap<Data, Data>, ([key, member]) => [key, inner(member)]));
  if (!isDataObject(value)) return value;
  if (target.type === 'map') return Object.fromEntries(Object.entries(value).map(([key, member]) => [key, inner(member)]));
  return Object.fromEntries(
    target.fields.map(({ name, schema }) => {
      const own = fieldSchema(source, name);
      return [name, own === undefined ? schema.defaultValue : project(memberOf(value, name), own, schema)];
    }),
  );
}

function fits(source: Schema, target: Schema, changes: FieldChanges): boolean {
  if (source.type !== target.type && !widerTypes[source.type]?.includes(target.type)) return false;
  if (source.name !== target.name || (source.isOptional && !target.isOptional)) return false;
  if (!isDeepStrictEqual([source.parameters, source.keySchema], [target.parameters, target.keySchema])) return false;
  if (source.valueSchema !== null) return fits(source.valueSchema, target.valueSchema!, changes);
  if (!changes.canDrop && source.fields.some(({ name }) => fieldSchema(target, name) === undefined)) return false;
  return target.fields.every(({ name, schema }) => {
    const own = fieldSchema(source, name);
    return own === undefined ? changes.canAdd && (schema.isOptional || schema.defaultValue !== null) : fits(own, schema, changes);
  });
}

export function fieldSchema(struct: Schema | null | undefined, name: string): Schema | undefined {
  return struct?.fields.find((field) => field.name === name)?.schema;
}
