/** BSON as Connect's data with a given schema. An integer that would change is refused. */
import { DataError, type Data, type Schema } from '@millrace/connect';
import { logicalNames, logicalOf, plainText } from '@millrace/connect/internal';
import { Binary, Decimal128, Double, Timestamp } from 'bson';
import { bytesOf } from '../bson/read-bson.js';
import { asArray, asDocument, msOf, typeOf, valueAt, type Value } from '../bson/values.js';
import { jsonOf, type JsonFormat } from '../bson/write-json.js';

/** @throws DataError that names the path */
export function dataOf(schema: Schema, value: Value | undefined, format: JsonFormat, path: string): Data {
  if (value === undefined) {
    if (schema.isOptional || schema.defaultValue !== null) return schema.defaultValue;
    throw new DataError(`${path} is missing, but its schema is not optional`);
  }
  if (value === null && schema.isOptional) return null;
  if (schema.type === 'array') return asArray(value, path).map((element) => dataOf(schema.valueSchema!, element, format, path));
  if (schema.type === 'map')
    return Object.fromEntries(
      Array.from(asDocument(value, path), ([name, member]) => [name, dataOf(schema.valueSchema!, member, format, path)]),
    );
  if (schema.type === 'struct') {
    const document = asDocument(value, path);
    return Object.fromEntries(
      schema.fields.map(({ name, schema: own }) => [name, dataOf(own, valueAt(document, name), format, `${path}.${name}`)]),
    );
  }
  const data = scalarOf(schema, value, format);
  if (data === null) throw new DataError(`${path}: this ${typeOf(value)} does not fit the type ${schema.type} of its schema`);
  return data;
}

/** Returns null for NaN and the infinities. */
export function decimalOf(value: Decimal128): { readonly unscaled: bigint; readonly scale: number } | null {
  const [, whole, fraction = '', exponent = '0'] = /^(-?\d+)(?:\.(\d+))?(?:E(.+))?$/.exec(value.toString()) ?? [];
  return whole === undefined ? null : { unscaled: BigInt(whole + fraction), scale: fraction.length - Number(exponent) };
}

/** Returns null if the value does not fit. */
function scalarOf(schema: Schema, value: Value, format: JsonFormat): Data {
  if (schema.type === 'string') return typeof value === 'string' ? value : jsonOf(value, format).replace(/^"(.*)"$/s, '$1');
  if (schema.type === 'boolean') return typeof value === 'boolean' ? value : null;
  if (schema.type !== 'bytes') return fittingNumber(schema, numberOf(value));
  if (value instanceof Decimal128 && schema.name === logicalNames.decimal) return plainText(decimalOf(value)!);
  if (value instanceof Binary) return value.value();
  if (value instanceof Map) return bytesOf(value);
  return typeof value === 'string' ? Buffer.from(value) : null;
}

function numberOf(value: Value): number | bigint | null {
  if (value instanceof Double) return value.value;
  if (value instanceof Date) return msOf(value);
  if (value instanceof Timestamp) return value.t * 1000;
  return typeof value === 'number' || typeof value === 'bigint' ? value : null;
}

function fittingNumber(schema: Schema, value: number | bigint | null): Data {
  if (value === null) return null;
  const number = Number(value);
  if (schema.type.startsWith('float')) {
    const float = schema.type === 'float32' ? Math.fround(number) : number;
    return Number.isInteger(number) && !(Number.isFinite(float) && BigInt(float) === BigInt(value)) ? null : float;
  }
  if (!Number.isInteger(number) || BigInt.asIntN(schema.type === 'int32' ? 32 : 64, BigInt(value)) !== BigInt(value)) return null;
  const integer = Number.isSafeInteger(number) ? number : BigInt(value);
  return logicalOf(schema, integer)?.value ?? integer;
}
