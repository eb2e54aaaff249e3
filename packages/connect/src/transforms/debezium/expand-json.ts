/** The JSON text of an outbox event as a struct, with a schema that is derived from its values. */
import { JsonNumber, readJson, type Json } from '@millrace/text';
import { plainText, withScale } from '@millrace/text/decimal';
import { requireDecimal } from '../../data/decimal.js';
import { ALWAYS_NUMERIC, isDecimal, scaleOf } from '../../data/logical.js';
import { dataObject, decimalSchema, schemaOf, type Data, type Schema } from '../../data/schema.js';
import { DataError } from '../../errors.js';
import { adjustedName, type Typed } from './envelope.js';

export interface Expansion {
  readonly keepsNulls: boolean;
  readonly keepsEmptyArrays: boolean;
  readonly adjustmentMode: string;
}

const optional = { isOptional: true };
/** A program that prints a double needs no more digits than these. */
const DOUBLE_DIGITS = 17;

/** @throws Error if the text is not a JSON object, or if an array mixes types */
export function expandJson(text: string, name: string, expansion: Expansion): Typed {
  const json = withAdjustedNames(readJson(text), expansion.adjustmentMode);
  if (!(json instanceof Map)) throw new DataError('expected a JSON object');
  const schema = structSchema([json], name, expansion);
  return { schema, value: dataOf(schema, json) };
}

function withAdjustedNames(json: Json, mode: string): Json {
  if (Array.isArray(json)) return json.map((element) => withAdjustedNames(element, mode));
  if (!(json instanceof Map)) return json;
  const members = new Map(Array.from(json, ([key, member]) => [adjustedName(key, mode, 'field'), withAdjustedNames(member, mode)]));
  if (members.size < json.size) throw new DataError(`field.name.adjustment.mode=${mode} gives two members the same name`);
  return members;
}

/** The schema that holds all values at one place, such as one member of all elements of an array. Null if the place is left out. */
function commonSchema(all: readonly Json[], name: string | null, expansion: Expansion): Schema | null {
  const values = all.filter((value) => value !== null);
  if (values.length === 0) return expansion.keepsNulls ? schemaOf('bytes', optional) : null;
  if (values.every((value) => typeof value === 'string')) return schemaOf('string', optional);
  if (values.every((value) => typeof value === 'boolean')) return schemaOf('boolean', optional);
  if (values.every((value) => value instanceof JsonNumber)) return numberSchema(values);
  if (values.every((value) => value instanceof Map)) return structSchema(values, name, expansion);
  if (!values.every((value) => Array.isArray(value))) throw new DataError(`${name ?? 'an array'} has values of different types`);
  const elements = values.flatMap((value) => value);
  if (elements.length === 0 && !expansion.keepsEmptyArrays) return null;
  // Debezium gives no name to the structs in an array of arrays.
  const valueSchema = elements.length === 0 ? null : commonSchema(elements, elements.some(Array.isArray) ? null : name, expansion);
  return schemaOf('array', { ...optional, valueSchema: valueSchema ?? schemaOf('string', optional) });
}

function structSchema(objects: readonly Map<string, Json>[], name: string | null, expansion: Expansion): Schema {
  const members = new Map<string, Json[]>();
  for (const [key, member] of objects.flatMap((object) => [...object])) {
    if (!members.has(key)) members.set(key, []);
    members.get(key)!.push(member);
  }
  const fields = [...members].flatMap(([key, values]) => {
    const schema = commonSchema(values, name === null ? key : `${name}.${key}`, expansion);
    return schema === null ? [] : [{ name: key, schema }];
  });
  return schemaOf('struct', { ...optional, name, fields });
}

function numberSchema(numbers: readonly JsonNumber[]): Schema {
  const areWhole = numbers.every(({ isInteger }) => isInteger);
  for (const bits of [32, 64] as const)
    if (areWhole && numbers.every(({ text }) => BigInt.asIntN(bits, BigInt(text)) === BigInt(text)))
      return schemaOf(`int${bits}`, optional);
  if (!areWhole && numbers.every(isDouble)) return schemaOf('float64', optional);
  const scale = numbers.reduce((largest, { text }) => Math.max(largest, requireDecimal(text).scale), 0);
  return { ...decimalSchema(scale, true), parameters: { scale: String(scale), [ALWAYS_NUMERIC]: 'true' } };
}

function isDouble({ fitsDouble, isInteger, text }: JsonNumber): boolean {
  if (isInteger) return Number.isSafeInteger(Number(text));
  return fitsDouble || Number(text).toPrecision(DOUBLE_DIGITS) === text;
}

function dataOf(schema: Schema, json: Json): Data {
  if (json instanceof Map)
    return dataObject(schema.fields.map((field) => [field.name, dataOf(field.schema, json.get(field.name) ?? null)]));
  if (Array.isArray(json)) return json.map((element) => dataOf(schema.valueSchema!, element));
  if (!(json instanceof JsonNumber)) return json;
  return isDecimal(schema) ? plainText(withScale(requireDecimal(json.text), scaleOf(schema))) : json.value;
}
