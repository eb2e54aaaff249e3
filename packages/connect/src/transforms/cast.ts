/** Changes the type of single fields, or of the whole key or value. */
import { JsonNumber } from '@millrace/text';
import { withScale } from '@millrace/text/decimal';
import { ConfigError, DataError } from '../errors.js';
import { integerOf, nearestFloat, requireDecimal } from '../data/decimal.js';
import { isFloating, valueText } from '../data/java-text.js';
import { isDecimal, primitiveOf, typeName } from '../data/logical.js';
import { dataObject, logicalNames, memberOf, schemaOf, type Data, type Schema, type SchemaType } from '../data/schema.js';
import { changedDefaults, currentDefault, fieldValue, keyAndValue, replaceNullWithDefault, requireObject, schemaCache } from './parts.js';
import type { TransformationPlugin } from './transformation.js';

const targets: readonly SchemaType[] = ['int8', 'int16', 'int32', 'int64', 'float32', 'float64', 'boolean', 'string'];
/** The key in the map for the whole value. No field can have it. */
const WHOLE = '\0';

export const cast: readonly TransformationPlugin[] = keyAndValue(
  'Cast',
  {
    spec: {
      type: 'LIST',
      importance: 'HIGH',
      doc: 'The new types, as `field:type`, or one type for the whole value. Types: int8, int16, int32, int64, float32, float64, boolean, string.',
      validate(value) {
        try {
          parseSpec(value as readonly string[]);
          return null;
        } catch (error) {
          return (error as Error).message;
        }
      },
    },
    ...replaceNullWithDefault,
  },
  ({ spec, 'replace.null.with.default': usesDefault }) => {
    const types = parseSpec(spec);
    const wholeType = types.get(WHOLE);
    const castSchema = (schema: Schema, type: SchemaType): Schema =>
      schemaOf(type, { isOptional: schema.isOptional, defaultValue: castTo(schema, schema.defaultValue, type) });
    const changed = schemaCache((schema) => {
      // With its logical name, a converter would expect the old type.
      if (wholeType !== undefined && Object.values<string | null>(logicalNames).includes(schema.name)) return castSchema(schema, wholeType);
      if (wholeType !== undefined)
        return {
          ...castSchema(schema, wholeType),
          name: schema.name,
          version: schema.version,
          doc: schema.doc,
          parameters: schema.parameters,
        };
      const fields = schema.fields.map((field) => {
        const type = types.get(field.name);
        if (type === undefined) return field;
        const own = castSchema(field.schema, type);
        if (changedDefaults.has(field.schema)) changedDefaults.set(own, () => castTo(field.schema, currentDefault(field.schema), type));
        return { name: field.name, schema: own };
      });
      return { ...schema, fields, defaultValue: null };
    });
    return (part) => {
      if (part.value === null) return part;
      const schema = part.schema === null ? null : changed(part.schema);
      if (wholeType !== undefined) return { schema, value: castTo(part.schema, part.value, wholeType) };
      const value = requireObject(part, 'cast types');
      if (part.schema === null) {
        const cast = [...types].map(([name, type]): [string, Data] => [name, castTo(null, memberOf(value, name), type)]);
        return { schema, value: dataObject([...Object.entries(value), ...cast]) };
      }
      return {
        schema,
        value: dataObject(
          part.schema.fields.map((field) => {
            const type = types.get(field.name);
            const member = fieldValue(value, field, usesDefault);
            return [field.name, type === undefined ? member : castTo(field.schema, member, type)];
          }),
        ),
      };
    };
  },
);

/** @throws ConfigError */
function parseSpec(spec: readonly string[]): Map<string, SchemaType> {
  if (spec.length === 0) throw new ConfigError('Must specify at least one field to cast.');
  const types = new Map<string, SchemaType>();
  for (const mapping of spec) {
    const parts = mapping.split(':').map((part) => part.trim());
    if (parts.length > 2) throw new ConfigError(`Invalid rename mapping: ${mapping}`);
    const type = (parts.at(-1) ?? '').toLowerCase() as SchemaType;
    if (!targets.includes(type)) throw new ConfigError(`Invalid type found in casting spec: ${parts.at(-1)}`);
    types.set(parts.length === 1 ? WHOLE : (parts[0] ?? ''), type);
  }
  if (types.has(WHOLE) && spec.length > 1)
    throw new ConfigError(
      'Cast transformations that specify a type to cast the entire value to may only specify a single cast in their spec',
    );
  return types;
}

function castTo(schema: Schema | null, value: Data, type: SchemaType): Data {
  if (value === null) return null;
  if (value instanceof JsonNumber) return castLongFraction(value.text, type);
  if (typeof value === 'object' && !(value instanceof Date) && !(value instanceof Uint8Array))
    throw new DataError(`Cast transformation does not support casting from ${typeName(value)}`);
  if (type === 'string') return valueText(schema, value);
  const primitive = schema === null || isDecimal(schema) ? value : (primitiveOf(schema, value)?.value ?? value);
  if (typeof primitive === 'object') throw new DataError(`Unexpected type in Cast transformation: ${typeName(primitive)}`);
  if (typeof primitive === 'string' && !isDecimal(schema)) return castText(primitive, type);
  if (typeof primitive === 'number' && isFloating(schema, primitive))
    return castFloat(schema?.type === 'float32' ? Math.fround(primitive) : primitive, type);
  return castExact(String(typeof primitive === 'boolean' ? Number(primitive) : primitive), type);
}

/** Text must fit the type. */
function castText(text: string, type: SchemaType): Data {
  if (type === 'boolean') return text.toLowerCase() === 'true';
  if (type.startsWith('int')) {
    if (!/^[+-]?\d+$/.test(text) || BigInt.asIntN(bitsOf(type), BigInt(text)) !== BigInt(text)) throw outOfRange(text);
    return integerOf(BigInt(text));
  }
  if (!/^[+-]?(?:NaN|Infinity|(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?[dDfF]?)$/.test(text.trim())) throw outOfRange(text);
  return castExact(text.trim().replace(/[df]$/i, ''), type);
}

/** Integers and decimals lose their fraction and their upper bits, as in Java. */
function castExact(text: string, type: SchemaType): Data {
  if (type === 'float32') return nearestFloat(text);
  if (type === 'float64') return Number(text);
  const whole = BigInt.asIntN(bitsOf(type), withScale(requireDecimal(text), 0).unscaled);
  return type === 'boolean' ? whole !== 0n : integerOf(whole);
}

/** A float beyond the range becomes the nearest long or int first. */
function castFloat(value: number, type: SchemaType): Data {
  if (type.startsWith('float')) return type === 'float32' ? Math.fround(value) : value;
  const limit = type === 'int64' ? 2n ** 63n : 2n ** 31n;
  const whole = value >= limit ? limit - 1n : value <= -limit ? -limit : BigInt(Math.trunc(value) || 0);
  return castExact(String(whole), type);
}

/** As a float, but from all its digits. */
function castLongFraction(text: string, type: SchemaType): Data {
  if (type === 'string') return text;
  if (type.startsWith('float')) return castExact(text, type);
  const bits = type === 'int64' ? 64 : 32;
  const whole = withScale(requireDecimal(text), 0).unscaled;
  return BigInt.asIntN(bits, whole) === whole ? castExact(text, type) : castFloat(Number(text), type);
}

function bitsOf(type: SchemaType): number {
  return type === 'boolean' ? 64 : Number(type.slice(3));
}

function outOfRange(value: string): DataError {
  return new DataError(`Value (${value}) was out of range for requested data type`);
}
