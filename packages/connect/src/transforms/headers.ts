/** Transformations of headers. */
import type { ConnectRecord } from '../connector.js';
import { ConfigError, DataError } from '../errors.js';
import { parseText } from '../data/parse-text.js';
import { dataObject, fieldOf, memberOf, type SchemaAndValue } from '../data/schema.js';
import { nonEmptyList } from './fields.js';
import {
  fieldValue,
  forKey,
  replaceNullWithDefault,
  requireObject,
  schemaCache,
  structValues,
  transformation,
  withFields,
} from './parts.js';
import type { TransformationPlugin } from './transformation.js';

const insertHeader = transformation(
  'InsertHeader',
  {
    header: { type: 'STRING', importance: 'HIGH', doc: 'The name of the header.' },
    'value.literal': { type: 'STRING', importance: 'HIGH', doc: 'Its value. The type is guessed: 5 becomes a number.' },
  },
  ({ header, 'value.literal': literal }) => {
    const added = { key: header, ...parseText(literal) };
    return (record) => ({ ...record, headers: [...record.headers, added] });
  },
);

const dropHeaders = transformation(
  'DropHeaders',
  { headers: { type: 'LIST', validate: nonEmptyList, importance: 'HIGH', doc: 'The headers to remove.' } },
  ({ headers }) =>
    (record) => ({ ...record, headers: record.headers.filter(({ key }) => !headers.includes(key)) }),
);

const headerFromOptions = {
  fields: { type: 'LIST', validate: nonEmptyList, importance: 'HIGH', doc: 'The fields that become headers.' },
  headers: { type: 'LIST', validate: nonEmptyList, importance: 'HIGH', doc: 'The names of these headers, in the same order.' },
  operation: { type: 'STRING', check: '[move, copy]', importance: 'HIGH', doc: '`move` removes the fields, `copy` keeps them.' },
  ...replaceNullWithDefault,
} as const;

const headerFrom = (['Key', 'Value'] as const).map((side) =>
  transformation(`HeaderFrom$${side}`, headerFromOptions, (options) => {
    const { fields, headers, operation, 'replace.null.with.default': usesDefault } = side === 'Key' ? forKey(options) : options;
    if (fields.length !== headers.length)
      throw new ConfigError("'fields' config must have the same number of elements as 'headers' config.");
    const isMove = operation === 'move';
    const remaining = schemaCache((schema) =>
      withFields(
        schema,
        schema.fields.filter(({ name }) => !fields.includes(name)),
      ),
    );
    const change = (part: SchemaAndValue): { part: SchemaAndValue; added: ConnectRecord['headers'] } => {
      const value = requireObject(part, `header ${operation}`);
      const { schema } = part;
      const added = fields.map((name, index) => {
        const field = schema === null ? null : fieldOf(schema, name);
        if (field === undefined) throw new DataError(`Field does not exist: ${name}`);
        const member = field === null ? memberOf(value, name) : fieldValue(value, field, usesDefault);
        return { key: headers[index] ?? name, schema: field?.schema ?? null, value: member };
      });
      if (!isMove) return { part, added };
      if (schema === null)
        return { part: { schema, value: dataObject(Object.entries(value).filter(([name]) => !fields.includes(name))) }, added };
      const changed = remaining(schema);
      return { part: { schema: changed, value: dataObject(structValues(value, changed.fields, usesDefault)) }, added };
    };
    return (record) => {
      const isKey = side === 'Key';
      const { part, added } = change(
        isKey ? { schema: record.keySchema, value: record.key } : { schema: record.valueSchema, value: record.value },
      );
      const changed = isKey ? { keySchema: part.schema, key: part.value } : { valueSchema: part.schema, value: part.value };
      return { ...record, ...changed, headers: [...record.headers, ...added] };
    };
  }),
);

export const headerTransformations: readonly TransformationPlugin[] = [dropHeaders, ...headerFrom, insertHeader];
