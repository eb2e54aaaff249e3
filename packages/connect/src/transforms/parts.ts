/** What most transformations share: they change either the key or the value, which may have a schema or not. */
import type { ConnectRecord } from '../connector.js';
import { DataError } from '../errors.js';
import { typeName } from '../data/logical.js';
import { isDataObject, memberOf, type Data, type DataObject, type Field, type Schema, type SchemaAndValue } from '../data/schema.js';
import { readOptions, type Config, type OptionsOf, type OptionTable } from '../options/option.js';
import { CONNECT_VERSION } from '../version.js';
import type { Transform, TransformationPlugin, TransformServices } from './transformation.js';

export const PREFIX = 'org.apache.kafka.connect.transforms.';

export const replaceNullWithDefault = {
  'replace.null.with.default': {
    type: 'BOOLEAN',
    default: null,
    hasAuto: true,
    doc: 'Whether a field that is null gets its default value. With `auto`, only the fields of keys and required fields do.',
  },
} as const;

/** Whether a field that is null gets its default value. Null: only if it is required. */
export type UsesDefault = boolean | null;

/** The options for a change of the key. Its nulls get their defaults, because other bytes would move it to another partition. */
export function forKey<Options extends object>(options: Options): Options {
  const name = 'replace.null.with.default';
  return name in options && options[name] === null ? { ...options, [name]: true } : options;
}

/** What the default of a field has become, if its new schema does not show that. A null in the field gets it when it becomes a key. */
export const changedDefaults: WeakMap<Schema, () => Data> = new WeakMap();

/** The default of a field after the changes of all earlier transformations. */
export function currentDefault(schema: Schema): Data {
  return changedDefaults.get(schema)?.() ?? schema.defaultValue;
}

/** Changes the key or the value of a record. */
export type Change = (part: SchemaAndValue, record: ConnectRecord) => SchemaAndValue;

/** `config` shows which options were given. */
type Context = TransformServices & { readonly config: Config };

/** @param name a full class name, or one in Kafka's package */
export function transformation<const Table extends OptionTable>(
  name: string,
  options: Table,
  create: (options: OptionsOf<Table>, context: Context) => Transform,
): TransformationPlugin {
  return {
    name: name.includes('.') ? name : PREFIX + name,
    version: CONNECT_VERSION,
    options,
    create: (config, services) => create(readOptions(options, config), { ...services, config }),
  };
}

/** The two transformations that Kafka calls `Name$Key` and `Name$Value`. */
export function keyAndValue<const Table extends OptionTable>(
  name: string,
  options: Table,
  create: (options: OptionsOf<Table>, context: Context) => Change,
): TransformationPlugin[] {
  return [
    transformation(`${name}$Key`, options, (given, context) => {
      const change = create(forKey(given), context);
      return (record) => {
        const { schema, value } = change({ schema: record.keySchema, value: record.key }, record);
        return { ...record, keySchema: schema, key: value };
      };
    }),
    transformation(`${name}$Value`, options, (given, context) => {
      const change = create(given, context);
      return (record) => {
        const { schema, value } = change({ schema: record.valueSchema, value: record.value }, record);
        return { ...record, valueSchema: schema, value };
      };
    }),
  ];
}

/** @throws DataError if the value is not a struct or map */
export function requireObject({ schema, value }: SchemaAndValue, purpose: string): DataObject {
  if (isDataObject(value) && (schema === null || schema.type === 'struct')) return value;
  throw new DataError(
    schema === null
      ? `Only Map objects supported in absence of schema for [${purpose}], found: ${typeName(value)}`
      : `Only Struct objects supported for [${purpose}], found: ${typeName(value)}`,
  );
}

/** The value of a field, or its default. */
export function fieldValue(value: DataObject, field: Field, usesDefault: UsesDefault): Data {
  return memberOf(value, field.name) ?? ((usesDefault ?? !field.schema.isOptional) ? field.schema.defaultValue : null);
}

/** All fields of a struct, with defaults for those that are null. */
export function structValues(value: DataObject, fields: readonly Field[], usesDefault: UsesDefault): [string, Data][] {
  return fields.map((field) => [field.name, fieldValue(value, field, usesDefault)]);
}

/** A struct with other fields. Its default value would not fit any more. @throws DataError if one field would overwrite another */
export function withFields(schema: Schema, fields: readonly Field[]): Schema {
  const names = new Set<string>();
  for (const { name } of fields) {
    if (names.has(name)) throw new DataError(`Cannot create field because of field name duplication ${name}`);
    names.add(name);
  }
  return { ...schema, fields, isOptional: false, defaultValue: null };
}

/** Remembers the new schema of each schema, so that all records with one schema keep sharing one. */
export function schemaCache(change: (schema: Schema) => Schema): (schema: Schema) => Schema {
  const cache = new WeakMap<Schema, Schema>();
  return (schema) => {
    let changed = cache.get(schema);
    if (changed === undefined) cache.set(schema, (changed = change(schema)));
    return changed;
  };
}

const MAX_VARIANTS = 256;
const MAX_KEY_LENGTH = 4_096;

/** As `schemaCache`, for new schemas that also depend on a key, such as the topic. */
export function schemaVariants(): (schema: Schema, key: string, make: () => Schema) => Schema {
  const cache = new WeakMap<Schema, Map<string, Schema>>();
  return (schema, key, make) => {
    let variants = cache.get(schema);
    if (variants === undefined) cache.set(schema, (variants = new Map()));
    const known = variants.get(key);
    if (known !== undefined) return known;
    const made = make();
    // A long key stands for a large schema, of which only the last one is kept.
    if (variants.size >= MAX_VARIANTS || key.length > MAX_KEY_LENGTH) variants.clear();
    variants.set(key, made);
    return made;
  };
}
