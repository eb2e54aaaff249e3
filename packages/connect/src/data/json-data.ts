/** Values as JSON, in the form that their schema determines. */
import { JsonNumber } from '@millrace/text';
import { compareDecimals, withScale } from '@millrace/text/decimal';
import { doubleText, shortestFloat } from '@millrace/text/java-numbers';
import { DataError } from '../errors.js';
import { integerOf, requireDecimal } from './decimal.js';
import { isFloating } from './java-text.js';
import { ALWAYS_NUMERIC, decimalOfNumber, isDecimal, logicalOf, numberOfDecimal, primitiveOf, typeName } from './logical.js';
import { exactDouble, replaceLongFractions } from './long-fractions.js';
import { dataObject, isDataObject, memberOf, type Data, type DataObject, type Schema, type SchemaType } from './schema.js';

export interface JsonDataOptions {
  /** Whether decimals are numbers, and not base64 of their bytes. */
  readonly isNumeric: boolean;
  /** Whether null gets the default value of its schema. */
  readonly usesDefaults: boolean;
  /** Whether that applies only to required schemas, and to members that the JSON lacks. */
  readonly keepsOptionalNull?: boolean;
  /**
   * For JSON Schema: a struct with this name has one field for each type of a value, of which one is set. And the entries of maps whose keys
   * are not strings are `{ key, value }` instead of `[key, value]`.
   */
  readonly unionName?: string;
  /** Whether `12.50` and `1.0` keep their last zero and `-0.0` its sign. Then only `jsonText` can write the result, as for long decimals. */
  readonly keepsZeros?: boolean;
  /** Whether reading fails at a number that would be rounded to a double. */
  readonly refusesRounding?: boolean;
}

/** JSON has no such numbers, so Kafka writes them as text. */
const notFinite: ReadonlySet<unknown> = new Set(['NaN', 'Infinity', '-Infinity']);

export class JsonData {
  readonly #isNumeric: boolean;
  readonly #usesDefault: (schema: Schema, isMissing?: boolean) => boolean;
  readonly #unionName: string | undefined;
  readonly #keepsZeros: boolean;
  readonly #doubleOf: (text: string) => number;

  constructor({ isNumeric, usesDefaults, keepsOptionalNull = false, unionName, keepsZeros = false, refusesRounding }: JsonDataOptions) {
    this.#doubleOf = refusesRounding === true ? exactDouble : Number;
    this.#keepsZeros = keepsZeros;
    this.#isNumeric = isNumeric;
    this.#usesDefault = ({ isOptional }, isMissing = false) => usesDefaults && (isMissing || !(keepsOptionalNull && isOptional));
    this.#unionName = unionName;
  }

  /** @throws DataError */
  toJson(schema: Schema | null, value: Data): unknown {
    if (schema === null) return plainJson(value, this.#keepsZeros);
    if (value === null) {
      if (schema.defaultValue !== null && this.#usesDefault(schema)) return this.toJson(schema, schema.defaultValue);
      if (schema.isOptional) return null;
      throw new DataError('Conversion error: null value for field that is required and has no default value');
    }
    if (isDecimal(schema) && (this.#isNumeric || schema.parameters?.[ALWAYS_NUMERIC] === 'true'))
      return numberOfDecimal(value, this.#keepsZeros);
    const primitive = primitiveOf(schema, value);
    return this.#physicalJson(schema, primitive === null ? value : primitive.value);
  }

  #physicalJson(schema: Schema, value: Data): unknown {
    if (!isOfType(schema.type, value)) throw new DataError(`Invalid type for ${schema.type.toUpperCase()}: ${typeName(value)}`);
    switch (schema.type) {
      case 'bytes':
        return Buffer.from(value as Uint8Array).toString('base64');
      case 'float32':
        return floatJson(shortestFloat(Number(value)), this.#keepsZeros);
      case 'float64':
        return typeof value === 'number' ? floatJson(value, this.#keepsZeros) : value;
      case 'array':
        return (value as readonly Data[]).map((element) => this.toJson(schema.valueSchema, element));
      case 'map': {
        const entries: Iterable<readonly [Data, Data]> =
          value instanceof Map ? (value as ReadonlyMap<Data, Data>) : Object.entries(value as object);
        const converted = Array.from(entries, ([key, member]) => [
          this.toJson(schema.keySchema, key),
          this.toJson(schema.valueSchema, member),
        ]);
        if (schema.keySchema?.type === 'string') return Object.fromEntries(converted);
        return this.#unionName === undefined ? converted : converted.map(([key, member]) => ({ key, value: member }));
      }
      case 'struct':
        if (schema.name === this.#unionName) return this.#chosenJson(schema, value as DataObject);
        return Object.fromEntries(
          schema.fields.map((field) => [field.name, this.toJson(field.schema, memberOf(value as DataObject, field.name))]),
        );
      default:
        return value;
    }
  }

  #chosenJson(union: Schema, value: DataObject): unknown {
    const chosen = union.fields.find(({ name }) => memberOf(value, name) !== null);
    return chosen === undefined ? null : this.toJson(chosen.schema, memberOf(value, chosen.name));
  }

  /** @throws DataError */
  fromJson(schema: Schema | null, json: unknown): Data {
    if (schema === null) return (replaceLongFractions(json, this.#doubleOf) ?? null) as Data;
    if (json === null || json === undefined) {
      if (schema.defaultValue !== null && this.#usesDefault(schema, json === undefined)) return schema.defaultValue;
      if (schema.isOptional) return null;
      throw new DataError(`Invalid null value for required ${schema.type.toUpperCase()} field`);
    }
    if (isDecimal(schema) && typeof json !== 'string') return decimalOfNumber(schema, json);
    const value = this.#physicalData(schema, json);
    const logical = logicalOf(schema, value);
    return logical === null ? value : logical.value;
  }

  #physicalData(schema: Schema, json: unknown): Data {
    switch (schema.type) {
      case 'bytes':
        // Node.js skips other characters, and would read the decimal "12.50" as some other number.
        if (typeof json !== 'string' || /[^\w\s+/=-]/.test(json)) throw new DataError('Invalid bytes field: expected base64');
        return Uint8Array.from(Buffer.from(json, 'base64'));
      case 'array':
        if (!Array.isArray(json)) throw new DataError(`Arrays should be encoded as JSON arrays, but found ${jsonType(json)}`);
        return json.map((element) => this.fromJson(schema.valueSchema, element));
      case 'map':
        return this.#map(schema, json);
      case 'struct':
        if (schema.name === this.#unionName) return this.#union(schema, json);
        if (!isJsonObject(json)) throw new DataError(`Structs should be encoded as JSON objects, but found ${jsonType(json)}`);
        return dataObject(
          schema.fields.map((field) => [
            field.name,
            this.fromJson(field.schema, Object.hasOwn(json, field.name) ? json[field.name] : undefined),
          ]),
        );
      default:
        if (schema.type.startsWith('float') && (json instanceof JsonNumber || typeof json === 'bigint' || notFinite.has(json)))
          return notFinite.has(json) ? Number(json) : this.#doubleOf(String(json));
        if (schema.type === 'int64' && (json instanceof JsonNumber || (typeof json === 'number' && !Number.isSafeInteger(json))))
          return wholeNumber(String(json));
        if (!isOfType(schema.type, json as Data)) throw new DataError(`Invalid type for ${schema.type.toUpperCase()}: ${jsonType(json)}`);
        return json as Data;
    }
  }

  #union(schema: Schema, json: unknown): Data {
    const chosen =
      schema.fields.find((field) => fits(field.schema, json)) ??
      schema.fields.find((field) => notFinite.has(json) && field.schema.type.startsWith('float'));
    if (chosen === undefined) throw new DataError(`No alternative of the schema fits the value, which is ${jsonType(json)}`);
    return dataObject(schema.fields.map((field) => [field.name, field === chosen ? this.fromJson(field.schema, json) : null]));
  }

  #map(schema: Schema, json: unknown): Data {
    if (schema.keySchema?.type === 'string') {
      if (!isJsonObject(json))
        throw new DataError(`Maps with string fields should be encoded as JSON objects, but found ${jsonType(json)}`);
      return dataObject(Object.entries(json).map(([key, value]) => [key, this.fromJson(schema.valueSchema, value)]));
    }
    if (!Array.isArray(json))
      throw new DataError(`Maps with non-string fields should be encoded as JSON array of tuples, but found ${jsonType(json)}`);
    return new Map(
      json.map((given: unknown): [Data, Data] => {
        const entry: unknown = this.#unionName !== undefined && isJsonObject(given) ? [given['key'], given['value']] : given;
        if (!Array.isArray(entry)) throw new DataError(`Found invalid map entry instead of array tuple: ${jsonType(entry)}`);
        if (entry.length !== 2) throw new DataError(`Found invalid map entry, expected length 2 but found :${entry.length}`);
        return [this.fromJson(schema.keySchema, entry[0]), this.fromJson(schema.valueSchema, entry[1])];
      }),
    );
  }
}

/** Reads `9007199254740993.0` and `1.1e18` with all their digits. */
function wholeNumber(text: string): number | bigint {
  const given = requireDecimal(text);
  const whole = withScale(given, 0);
  if (compareDecimals(given, whole) !== 0) throw new DataError(`Invalid value for INT64: ${text.slice(0, 40)}`);
  return integerOf(whole.unscaled);
}

function floatJson(value: number, keepsZeros: boolean): unknown {
  if (!Number.isFinite(value)) return String(value);
  // Between these limits, JavaScript writes a fraction as Java does.
  const isAlike = !Number.isInteger(value) && Math.abs(value) >= 1e-3 && Math.abs(value) < 1e7;
  return keepsZeros && !isAlike ? new JsonNumber(doubleText(value)) : value;
}

/** A value without a schema. @throws DataError for a Date, because only the schema says what it stands for */
function plainJson(value: Data, keepsZeros: boolean): unknown {
  if (typeof value === 'number') return floatJson(value, keepsZeros && isFloating(null, value));
  if (typeof value !== 'object' || value === null) return value;
  if (value instanceof Date) throw new DataError('A Date without a schema does not have a corresponding schema type.');
  if (value instanceof Uint8Array) return Buffer.from(value).toString('base64');
  const inner = (member: Data): unknown => plainJson(member, keepsZeros);
  if (Array.isArray(value)) return (value as readonly Data[]).map(inner);
  if (value instanceof Map) return Array.from(value as ReadonlyMap<Data, Data>, ([key, member]) => [inner(key), inner(member)]);
  return isDataObject(value) ? Object.fromEntries(Object.entries(value).map(([key, member]) => [key, inner(member)])) : value;
}

/** Whether JSON may be a value of this type. */
function fits(schema: Schema, json: unknown): boolean {
  switch (schema.type) {
    case 'bytes':
      return (
        typeof json === 'string' ||
        (isDecimal(schema) && (typeof json === 'number' || typeof json === 'bigint' || json instanceof JsonNumber))
      );
    case 'float32':
    case 'float64':
      return json instanceof JsonNumber || isOfType(schema.type, json as Data);
    case 'map':
      return isJsonObject(json) || Array.isArray(json);
    case 'struct':
      return isJsonObject(json) && Object.keys(json).every((member) => schema.fields.some(({ name }) => name === member));
    default:
      return isOfType(schema.type, json as Data);
  }
}

function isOfType(type: SchemaType, value: Data): boolean {
  switch (type) {
    case 'int8':
    case 'int16':
    case 'int32':
      return Number.isInteger(value);
    case 'int64':
      return typeof value === 'bigint' || Number.isInteger(value);
    case 'float32':
    case 'float64':
      return typeof value === 'number' || typeof value === 'bigint';
    case 'bytes':
      return value instanceof Uint8Array;
    case 'array':
      return Array.isArray(value);
    case 'map':
      return value instanceof Map || isDataObject(value);
    case 'struct':
      return isDataObject(value);
    default:
      return typeof value === type;
  }
}

export function isJsonObject(json: unknown): json is Record<string, unknown> {
  return typeof json === 'object' && json !== null && !Array.isArray(json) && !(json instanceof JsonNumber);
}

function jsonType(json: unknown): string {
  if (json === null) return 'NULL';
  if (json instanceof JsonNumber) return 'NUMBER';
  return Array.isArray(json) ? 'ARRAY' : (typeof json).toUpperCase();
}
