/** Transformations that select, add, rename and flatten fields. */
import { ConfigError, DataError } from '../errors.js';
import { readOptions } from '../options/option.js';
import { fieldPath, fieldSyntax } from './field-path.js';
import {
  dataObject,
  fieldOf,
  isDataObject,
  memberOf,
  schemaOf,
  structOf,
  timestampSchema,
  type Data,
  type DataObject,
  type Field,
  type Schema,
} from '../data/schema.js';
import {
  changedDefaults,
  fieldValue,
  forKey,
  keyAndValue,
  replaceNullWithDefault,
  requireObject,
  schemaCache,
  structValues,
  transformation,
  withFields,
} from './parts.js';
import type { TransformationPlugin } from './transformation.js';

export const nonEmptyList = (value: unknown): string | null => ((value as readonly string[]).length === 0 ? 'Empty list' : null);

const extractField = keyAndValue(
  'ExtractField',
  { field: { type: 'STRING', doc: 'The field that becomes the key or value.' }, ...fieldSyntax, ...replaceNullWithDefault },
  ({ field: path, 'field.syntax.version': syntax, 'replace.null.with.default': usesDefault }) => {
    const steps = fieldPath(path, syntax);
    return ({ schema, value }) => {
      let at: { schema: Schema | null; value: Data } = { schema, value };
      for (const step of steps) {
        const object = at.value === null ? null : requireObject(at, 'field extraction');
        const field = at.schema === null ? null : fieldOf(at.schema, step);
        if (field === undefined) throw new DataError(`Unknown field: ${path}`);
        if (field === null) at = { schema: null, value: object === null ? null : memberOf(object, step) };
        else at = { schema: field.schema, value: object === null ? null : fieldValue(object, field, usesDefault) };
      }
      return at;
    };
  },
);

const hoistField = keyAndValue(
  'HoistField',
  { field: { type: 'STRING', doc: 'The name of the only field of the new struct or map.' } },
  ({ field }) => {
    const hoisted = schemaCache((schema) => structOf({ [field]: schema }));
    return ({ schema, value }) => ({ schema: schema === null ? null : hoisted(schema), value: dataObject([[field, value]]) });
  },
);

const OPTIONALITY = 'With `!` at its end the field is required, otherwise optional.';
const attributes = ['topic', 'partition', 'offset', 'timestamp', 'static'] as const;
const string = schemaOf('string');

const insertField = keyAndValue(
  'InsertField',
  {
    'topic.field': { type: 'STRING', default: null, doc: `The field for the topic. ${OPTIONALITY}` },
    'partition.field': { type: 'STRING', default: null, doc: `The field for the partition. ${OPTIONALITY}` },
    'offset.field': { type: 'STRING', default: null, doc: `The field for the offset, which only sinks have. ${OPTIONALITY}` },
    'timestamp.field': { type: 'STRING', default: null, doc: `The field for the timestamp. ${OPTIONALITY}` },
    'static.field': { type: 'STRING', default: null, doc: `The field for the fixed value. ${OPTIONALITY}` },
    'static.value': { type: 'STRING', default: null, doc: 'The fixed value.' },
    ...replaceNullWithDefault,
  },
  (options) => {
    const inserted = attributes.flatMap((attribute) => {
      const text = options[`${attribute}.field`];
      if (text === null) return [];
      return [{ attribute, name: text.replace(/[?!]$/, ''), isOptional: !text.endsWith('!') }];
    });
    if (inserted.length === 0) throw new ConfigError('No field insertion configured');
    const fixed = options['static.value'];
    if (options['static.field'] !== null && fixed === null)
      throw new ConfigError(
        `Invalid value null for configuration static.value: No value specified for static field: ${options['static.field']}`,
      );
    const schemas = {
      topic: string,
      partition: schemaOf('int32'),
      offset: schemaOf('int64'),
      timestamp: timestampSchema(),
      static: string,
    };
    const extended = schemaCache((schema) =>
      withFields(schema, [
        ...schema.fields,
        ...inserted.map(({ attribute, name, isOptional }) => ({ name, schema: { ...schemas[attribute], isOptional } })),
      ]),
    );
    return (part, record) => {
      if (part.value === null) return part;
      const value = requireObject(part, 'field insertion');
      const added = inserted.flatMap(({ attribute, name }): [string, Data][] => {
        if (attribute === 'offset' && record.offset === null)
          throw new DataError('Only SinkRecord supported for [field insertion], found: SourceRecord');
        const given = attribute === 'static' ? fixed : record[attribute];
        if (given === null) return [];
        return [[name, attribute === 'timestamp' && part.schema !== null ? new Date(Number(given)) : given]];
      });
      if (part.schema === null) return { schema: null, value: dataObject([...Object.entries(value), ...added]) };
      const fields = structValues(value, part.schema.fields, options['replace.null.with.default']);
      return { schema: extended(part.schema), value: dataObject([...fields, ...added]) };
    };
  },
);

/** Kafka 4 ignores these names, and so lets fields through that a configuration for Kafka 3 keeps out. */
const olderLists = {
  blacklist: { type: 'LIST', default: '', doc: 'Older name of `exclude`.' },
  whitelist: { type: 'LIST', default: '', doc: 'Older name of `include`.' },
} as const;

const replaceField = keyAndValue(
  'ReplaceField',
  {
    exclude: { type: 'LIST', default: '', doc: 'Fields to leave out. Wins over `include`.' },
    include: { type: 'LIST', default: '', doc: 'If given, only these fields are kept.' },
    renames: {
      type: 'LIST',
      default: '',
      doc: 'New names, as `old:new`.',
      validate(value) {
        const wrong = (value as readonly string[]).find((rename) => rename.replace(/:+$/, '').split(':').length !== 2);
        return wrong === undefined ? null : `Invalid rename mapping: ${wrong}`;
      },
    },
    ...replaceNullWithDefault,
  },
  ({ renames, 'replace.null.with.default': usesDefault, ...given }, { config }) => {
    const { blacklist, whitelist } = readOptions(olderLists, config);
    const exclude = 'exclude' in config ? given.exclude : blacklist;
    const include = 'include' in config ? given.include : whitelist;
    const newNames = new Map(renames.map((rename) => rename.split(':') as [string, string]));
    const isKept = (name: string): boolean => !exclude.includes(name) && (include.length === 0 || include.includes(name));
    const renamed = (name: string): string => newNames.get(name) ?? name;
    const changed = schemaCache((schema) =>
      withFields(
        schema,
        schema.fields.filter(({ name }) => isKept(name)).map((field) => ({ name: renamed(field.name), schema: field.schema })),
      ),
    );
    return (part) => {
      if (part.value === null) return part;
      const value = requireObject(part, 'field replacement');
      const entries = part.schema === null ? Object.entries(value) : structValues(value, part.schema.fields, usesDefault);
      return {
        schema: part.schema === null ? null : changed(part.schema),
        value: dataObject(entries.filter(([name]) => isKept(name)).map(([name, member]) => [renamed(name), member])),
      };
    };
  },
);

const flatten = keyAndValue(
  'Flatten',
  { delimiter: { type: 'STRING', default: '.', doc: 'The text between the names of nested fields.' }, ...replaceNullWithDefault },
  ({ delimiter, 'replace.null.with.default': usesDefault }) => {
    const nameOf = (parent: string, name: string): string => (parent === '' ? name : parent + delimiter + name);
    const flatMap = (value: DataObject, parent: string): [string, Data][] =>
      Object.entries(value).flatMap(([name, member]) =>
        isDataObject(member) ? flatMap(member, nameOf(parent, name)) : [[nameOf(parent, name), member] satisfies [string, Data]],
      );
    const flatFields = (fields: readonly Field[], parent: string, isOptional: boolean, defaults: Data): Field[] =>
      fields.flatMap(({ name: own, schema }) => {
        const name = nameOf(parent, own);
        const defaultValue = schema.defaultValue ?? (isDataObject(defaults) ? memberOf(defaults, own) : null);
        const optional = isOptional || schema.isOptional;
        if (schema.type === 'map')
          throw new DataError(`Flatten transformation does not support MAP for record with schemas (for field ${name}).`);
        if (schema.type === 'struct') return flatFields(schema.fields, name, optional, defaultValue);
        const moved = { ...schema, isOptional: optional, defaultValue };
        const changed = changedDefaults.get(schema);
        if (changed !== undefined) changedDefaults.set(moved, changed);
        return [{ name, schema: moved }];
      });
    const flatStruct = (value: DataObject, fields: readonly Field[], parent: string): [string, Data][] =>
      fields.flatMap((field) => {
        const member = fieldValue(value, field, usesDefault);
        if (field.schema.type !== 'struct') return [[nameOf(parent, field.name), member] satisfies [string, Data]];
        return isDataObject(member) ? flatStruct(member, field.schema.fields, nameOf(parent, field.name)) : [];
      });
    const flat = schemaCache((schema) => withFields(schema, flatFields(schema.fields, '', schema.isOptional, schema.defaultValue)));
    return (part) => {
      if (part.value === null) return part;
      const value = requireObject(part, 'flattening');
      if (part.schema === null) return { schema: null, value: dataObject(flatMap(value, '')) };
      return { schema: flat(part.schema), value: dataObject(flatStruct(value, part.schema.fields, '')) };
    };
  },
);

const valueToKey = transformation(
  'ValueToKey',
  {
    fields: { type: 'LIST', validate: nonEmptyList, importance: 'HIGH', doc: 'The fields of the value that become the key.' },
    ...replaceNullWithDefault,
  },
  (options) => {
    const { fields, 'replace.null.with.default': usesDefault } = forKey(options);
    const keySchema = schemaCache((schema) =>
      schemaOf('struct', {
        fields: fields.map((name) => {
          const field = fieldOf(schema, name);
          if (field === undefined) throw new DataError(`Field does not exist: ${name}`);
          return field;
        }),
      }),
    );
    return (record) => {
      const value = requireObject({ schema: record.valueSchema, value: record.value }, 'copying fields from value to key');
      if (record.valueSchema === null)
        return { ...record, keySchema: null, key: dataObject(fields.map((name) => [name, memberOf(value, name)])) };
      const schema = keySchema(record.valueSchema);
      const memberFor = (field: Field): Data =>
        memberOf(value, field.name) ?? changedDefaults.get(field.schema)?.() ?? fieldValue(value, field, usesDefault);
      return { ...record, keySchema: schema, key: dataObject(schema.fields.map((field) => [field.name, memberFor(field)])) };
    };
  },
);

export const fieldTransformations: readonly TransformationPlugin[] = [
  ...extractField,
  ...flatten,
  ...hoistField,
  ...insertField,
  ...replaceField.map((plugin) => ({
    ...plugin,
    unsupported: Object.entries(olderLists).map(([name, { doc }]) => ({ names: [name], works: doc })),
  })),
  valueToKey,
];
