/** Replaces fields by an empty or fixed value of their type. */
import { JsonNumber } from '@millrace/text';
import { plainText, withScale } from '@millrace/text/decimal';
import { integerOf, nearestFloat, requireDecimal } from '../data/decimal.js';
import { isFloating } from '../data/java-text.js';
import { isDecimal, scaleOf, typeName } from '../data/logical.js';
import { dataObject, isDataObject, memberOf, type Data, type Schema } from '../data/schema.js';
import { DataError } from '../errors.js';
import { nonEmptyList } from './fields.js';
import { changedDefaults, currentDefault, fieldValue, keyAndValue, replaceNullWithDefault, requireObject, schemaCache } from './parts.js';
import type { TransformationPlugin } from './transformation.js';

export const maskField: readonly TransformationPlugin[] = keyAndValue(
  'MaskField',
  {
    fields: { type: 'LIST', validate: nonEmptyList, importance: 'HIGH', doc: 'The fields to mask.' },
    replacement: {
      type: 'STRING',
      default: null,
      check: 'non-empty string',
      importance: 'LOW',
      doc: 'The value for numbers and strings. Default: 0 and the empty string.',
    },
    ...replaceNullWithDefault,
  },
  ({ fields, replacement, 'replace.null.with.default': usesDefault }) => {
    const mask = (schema: Schema | null, value: Data): Data => {
      if (value === null) return null;
      if (schema !== null && isDecimal(schema)) return plainText(withScale(requireDecimal(replacement ?? '0'), scaleOf(schema)));
      return replacement === null ? emptyOf(value) : replacementFor(schema, value, replacement);
    };
    const masked = schemaCache((schema) => ({
      ...schema,
      fields: schema.fields.map((field) => {
        if (usesDefault !== null || !fields.includes(field.name)) return field;
        const own = { ...field.schema };
        changedDefaults.set(own, () => mask(own, currentDefault(field.schema)));
        return { name: field.name, schema: own };
      }),
    }));
    return (part) => {
      const value = requireObject(part, 'mask fields');
      if (part.schema === null)
        return {
          schema: null,
          value: dataObject([...Object.entries(value), ...fields.map((name): [string, Data] => [name, mask(null, memberOf(value, name))])]),
        };
      const members = part.schema.fields.map((field): [string, Data] => {
        const member = fieldValue(value, field, usesDefault);
        return [field.name, fields.includes(field.name) ? mask(field.schema, member) : member];
      });
      return { schema: masked(part.schema), value: dataObject(members) };
    };
  },
);

function emptyOf(value: Data): Data {
  if (typeof value === 'boolean') return false;
  if (typeof value === 'number' || typeof value === 'bigint' || value instanceof JsonNumber) return 0;
  if (typeof value === 'string') return '';
  if (value instanceof Date) return new Date(0);
  if (Array.isArray(value)) return [];
  if (value instanceof Map) return new Map();
  if (isDataObject(value)) return {};
  throw new DataError(`Cannot mask value of type: ${typeName(value)}`);
}

function replacementFor(schema: Schema | null, value: Data, replacement: string): Data {
  if (typeof value === 'string') return replacement;
  if (typeof value !== 'number' && typeof value !== 'bigint' && !(value instanceof JsonNumber))
    throw new DataError(`Cannot mask value of type ${typeName(value)} with custom replacement.`);
  const exact = requireDecimal(replacement);
  if (value instanceof JsonNumber || (typeof value === 'number' && isFloating(schema, value)))
    return schema?.type === 'float32' ? nearestFloat(replacement) : Number(replacement);
  return integerOf(
    BigInt.asIntN(schema?.type.startsWith('int') === true ? Number(schema.type.slice(3)) : 64, withScale(exact, 0).unscaled),
  );
}
