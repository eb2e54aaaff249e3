/**
 * Guesses the type of a text, as Kafka does for headers: `5` is an int8, `true` a boolean, `2026-01-31` a Date, `[1, 2]` an array and `{"a": 1}` a map.
 * Everything else is a string.
 */
import { compareDecimals, MAX_EXPONENT, parseDecimal, plainText, withScale } from '@millrace/text/decimal';
import { shortestFloat } from '@millrace/text/java-numbers';
import { DataError } from '../errors.js';
import { integerOf } from './decimal.js';
import {
  dataObject,
  dateSchema,
  decimalSchema,
  schemaOf,
  timeSchema,
  timestampSchema,
  type Data,
  type Schema,
  type SchemaAndValue,
  type SchemaType,
} from './schema.js';

/** A text that is nested more deeply stays a string, like any other that cannot be parsed. */
const MAX_DEPTH = 500;
const strings = schemaOf('string');
const booleans = schemaOf('boolean');

export function parseText(text: string): SchemaAndValue {
  if (text === '') return { schema: strings, value: text };
  const parsed = new Parser(text).whole();
  return parsed ?? { schema: null, value: null };
}

/** Null stands for the literal `null`, which has no schema. */
type Parsed = SchemaAndValue | null;

class Parser {
  readonly #text: string;
  #at = 0;
  #depth = 0;

  constructor(text: string) {
    this.#text = text;
  }

  whole(): Parsed {
    const trimmed = this.#text.trim();
    if (trimmed === 'null') return null;
    const literal = literalOf(trimmed);
    if (literal !== null) return literal;
    if (/^[[{]/.test(trimmed)) {
      try {
        const collection = this.#element();
        this.#blanks();
        if (this.#at === this.#text.length) return collection;
      } catch (error) {
        if (!(error instanceof DataError)) throw error;
      }
    }
    return scalarOf(trimmed) ?? { schema: strings, value: this.#text };
  }

  #element(): Parsed {
    this.#blanks();
    if (this.#take('"')) return { schema: strings, value: this.#quoted() };
    if (this.#take('[')) return this.#nested(() => this.#array());
    if (this.#take('{')) return this.#nested(() => this.#map());
    const token = /^(?:\d\d:\d\d:\d\d|\\.|[^:,{}[\]"\\])+/.exec(this.#text.slice(this.#at))?.[0] ?? '';
    if (token.trim() === '') throw new DataError(`Unable to parse an empty element: ${this.#text}`);
    this.#at += token.length;
    const value = token.trim();
    if (value === 'null') return null;
    const known = literalOf(value) ?? scalarOf(value);
    if (known === null) throw new DataError(`Failed to parse embedded value: ${value}`);
    return known;
  }

  #nested(read: () => SchemaAndValue): SchemaAndValue {
    if (++this.#depth > MAX_DEPTH) throw new DataError(`The text is nested more than ${MAX_DEPTH} levels deep`);
    const collection = read();
    this.#depth--;
    return collection;
  }

  #array(): SchemaAndValue {
    const elements: Parsed[] = [];
    while (!this.#take(']')) {
      elements.push(this.#element());
      this.#separator(']');
    }
    const valueSchema = commonSchema(elements);
    return { schema: schemaOf('array', { valueSchema }), value: elements.map((element) => element?.value ?? null) };
  }

  #map(): SchemaAndValue {
    const keys: Parsed[] = [];
    const values: Parsed[] = [];
    while (!this.#take('}')) {
      const key = this.#element();
      if (key === null) throw new DataError(`Map entry may not have a null key: ${this.#text}`);
      if (!this.#take(':')) throw new DataError(`Map entry is missing ':' at ${this.#at} in ${this.#text}`);
      keys.push(key);
      values.push(this.#element());
      this.#separator('}');
    }
    const keySchema = commonSchema(keys);
    const entries = keys.map((key, index): [Data, Data] => [key!.value, values[index]?.value ?? null]);
    const value = keySchema?.type === 'string' ? dataObject(entries as [string, Data][]) : new Map(entries);
    return { schema: schemaOf('map', { keySchema, valueSchema: commonSchema(values) }), value };
  }

  #quoted(): string {
    const match = /^((?:\\.|[^"\\])*)"/s.exec(this.#text.slice(this.#at));
    if (match === null) throw new DataError(`Unable to parse a string without a closing quote: ${this.#text}`);
    this.#at += match[0].length;
    return (match[1] ?? '').replace(/\\(["\\])/g, '$1');
  }

  #separator(end: string): void {
    if (this.#take(',')) {
      this.#blanks();
      if (this.#text[this.#at] === end) throw new DataError(`An element is missing after ',': ${this.#text}`);
    } else if (this.#text[this.#at] !== end) throw new DataError(`Elements are missing a ',': ${this.#text}`);
  }

  #take(character: string): boolean {
    this.#blanks();
    if (this.#text[this.#at] !== character) return false;
    this.#at++;
    return true;
  }

  #blanks(): void {
    while (/\s/.test(this.#text[this.#at] ?? '')) this.#at++;
  }
}

function literalOf(text: string): SchemaAndValue | null {
  return text === 'true' || text === 'false' ? { schema: booleans, value: text === 'true' } : null;
}

function scalarOf(text: string): SchemaAndValue | null {
  return temporalOf(text.replaceAll('\\:', ':')) ?? numberOf(text);
}

function temporalOf(text: string): SchemaAndValue | null {
  const date = /^\d{4}-\d\d-\d\d$/.test(text);
  const time = /^\d\d:\d\d:\d\d\.\d{3}(?:Z|[+-]\d{4})$/.test(text);
  if (!date && !time && !/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}(?:Z|[+-]\d{4})$/.test(text)) return null;
  // JavaScript wants a colon in the offset.
  const value = new Date((time ? `1970-01-01T${text}` : text).replace(/([+-]\d\d)(\d\d)$/, date ? '$&' : '$1:$2'));
  if (Number.isNaN(value.getTime())) return null;
  return { schema: date ? dateSchema() : time ? timeSchema() : timestampSchema(), value };
}

/** The smallest type that keeps all digits. Kafka rounds every fraction to a 32-bit float. */
function numberOf(text: string): SchemaAndValue | null {
  const exact = text.startsWith('.') ? null : parseDecimal(text);
  if (exact === null) return null;
  const whole = withScale(exact, 0);
  const bits = [8, 16, 32, 64].find((size) => BigInt.asIntN(size, whole.unscaled) === whole.unscaled);
  if (bits !== undefined && compareDecimals(exact, whole) === 0)
    return { schema: schemaOf(`int${bits}` as SchemaType), value: integerOf(whole.unscaled) };
  const value = Number(text);
  const double = exact.scale === 0 ? null : parseDecimal(String(value));
  if (double !== null && compareDecimals(exact, double) === 0)
    return { schema: schemaOf(shortestFloat(value) === value ? 'float32' : 'float64'), value };
  return Math.abs(exact.scale) > MAX_EXPONENT ? null : { schema: decimalSchema(exact.scale), value: plainText(exact) };
}

/** From the narrowest to the widest. */
const numeric: readonly SchemaType[] = ['int8', 'int16', 'int32', 'int64', 'float32', 'float64'];

/** The schema that all elements have, or the widest if all are numbers. Null if there is none. */
function commonSchema(elements: readonly Parsed[]): Schema | null {
  let common: Schema | null = null;
  for (const element of elements) {
    const schema = element?.schema ?? null;
    if (schema === null) continue;
    if (common === null) common = schema;
    else if (common.type !== schema.type) {
      const [left, right] = [numeric.indexOf(common.type), numeric.indexOf(schema.type)];
      if (left < 0 || right < 0) return null;
      if (right > left) common = schema;
    }
  }
  const isRounded = (value: Data | undefined): boolean =>
    typeof value === 'bigint' || (typeof value === 'number' && common?.type === 'float32' && shortestFloat(value) !== value);
  return common?.type.startsWith('float') === true && elements.some((element) => isRounded(element?.value)) ? null : common;
}
