/** The key and the value of a record as documents. */
import { DataError, type Data, type DataObject, type Schema, type SinkRecord } from '@millrace/connect';
import { isDataObject, javaText, logicalNames, memberOf } from '@millrace/connect/internal';
import { DAY_MS } from '@millrace/text/time-units';
import { Binary, Decimal128, Double } from 'bson';
import { readBson } from '../bson/read-bson.js';
import { readJson } from '../bson/read-json.js';
import { asDocument, dateOf, isInt64, MAX_DEPTH, type Document, type Value } from '../bson/values.js';

export type Part = 'key' | 'value';

export class RecordDocuments {
  readonly record: SinkRecord;
  value: Document | null;
  /** Most strategies do not read the key, which then need not be a document. */
  #key: () => Document | null;

  constructor(record: SinkRecord) {
    this.record = record;
    this.value = documentFrom(record.valueSchema, record.value, 'value');
    this.#key = () => documentFrom(record.keySchema, record.key, 'key');
  }

  get key(): Document | null {
    return this.#key();
  }

  change(part: Part, changed: (document: Document) => Document): void {
    const before = this.#key;
    if (part === 'value') this.value &&= changed(this.value);
    else if (this.record.key !== null) this.#key = () => changed(before()!);
  }
}

function documentFrom(schema: Schema | null, data: Data, part: Part): Document | null {
  if (data === null) return null;
  try {
    if (data instanceof Uint8Array) return readBson(data);
    return asDocument(typeof data === 'string' ? readJson(data) : valueOf(schema, data, 0), part);
  } catch (error) {
    const hint = isDataObject(data)
      ? ''
      : '. Expected a struct, a map, JSON text or BSON. The transformation HoistField wraps a single value';
    throw new DataError(`The ${part} cannot become a document: ${(error as Error).message}${hint}`);
  }
}

function valueOf(schema: Schema | null, data: Data, depth: number): Value {
  if (depth > MAX_DEPTH) throw new DataError(`it has more than ${MAX_DEPTH} levels`);
  if (typeof data === 'string') return schema?.name === logicalNames.decimal ? Decimal128.fromString(javaText(schema, data)) : data;
  if (typeof data === 'number' || typeof data === 'bigint') return numberOf(schema, data);
  if (data === null || typeof data === 'boolean' || data instanceof Date) return data;
  if (data instanceof Uint8Array) return new Binary(data);
  if (Array.isArray(data)) return data.map((element: Data) => valueOf(schema?.valueSchema ?? null, element, depth + 1));
  if (schema?.type === 'struct')
    return new Map(
      schema.fields.map(({ name, schema: own }) => [
        name,
        valueOf(own, memberOf(data as DataObject, name) ?? (own.isOptional ? null : own.defaultValue), depth + 1),
      ]),
    );
  const entries = isDataObject(data)
    ? Object.entries(data)
    : Array.from(data as ReadonlyMap<Data, Data>, ([key, member]) => [nameOf(key), member] as const);
  return new Map(inJavaOrder(entries).map(([name, member]) => [name, valueOf(schema?.valueSchema ?? null, member, depth + 1)]));
}

function numberOf(schema: Schema | null, number: number | bigint): Value {
  if (schema?.name === logicalNames.timestamp) return dateOf(BigInt(number));
  if (schema?.name === logicalNames.date) return dateOf(BigInt(number) * BigInt(DAY_MS));
  const type =
    schema?.type ?? (typeof number === 'bigint' || (Number.isSafeInteger(number) && !Object.is(number, -0)) ? 'int64' : 'float64');
  if (type === 'int64') return isInt64(BigInt(number)) ? BigInt(number) : Decimal128.fromString(String(number));
  if (type === 'float32') return new Double(Math.fround(Number(number)));
  return type === 'float64' ? new Double(Number(number)) : Number(number);
}

function nameOf(key: Data): string {
  if (typeof key === 'object') throw new DataError('the keys of a map must be strings, numbers or booleans');
  return String(key);
}

/**
 * The order of Java's HashMap, in which the Java connector gets a map. An `_id` with the same fields in another order is another `_id`,
 * so this sink would not find the documents that the Java connector has written.
 */
function inJavaOrder(entries: readonly (readonly [string, Data])[]): (readonly [string, Data])[] {
  let buckets = 16;
  while (entries.length > buckets * 0.75) buckets *= 2;
  const placed = entries.map((entry) => {
    let hash = 0;
    for (let at = 0; at < entry[0].length; at++) hash = (Math.imul(hash, 31) + entry[0].charCodeAt(at)) | 0;
    return { entry, bucket: (hash ^ (hash >>> 16)) & (buckets - 1) };
  });
  return placed.toSorted((left, right) => left.bucket - right.bucket).map(({ entry }) => entry);
}
