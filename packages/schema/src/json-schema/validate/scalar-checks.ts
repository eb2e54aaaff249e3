import { compareNumberTexts, isMultiple, isWholeNumber } from '@millrace/text/number-text';
import { isJsonArray, isJsonObject, JsonNumber, type JsonObject, type JsonValue, toPlainValue } from '../../json/json-value.js';
import { type Dialect, isModern } from '../dialect.js';
import { type Check, type CheckMaker, problem, valueKey } from './json-problem.js';
import { matchesFormat } from './string-formats.js';

/** Checks of the keywords that need only the value itself: its type, the values allowed, strings and numbers. */
export function scalarChecks(maker: CheckMaker, dialect: Dialect): Check[] {
  const { json } = maker;
  return [...typeChecks(json), ...valueChecks(json, dialect), ...textChecks(maker, dialect), ...numberChecks(json, dialect)];
}

function typeChecks(json: JsonObject): Check[] {
  const type = json.get('type');
  const words = typeof type === 'string' ? [type] : isJsonArray(type) ? type.filter((word) => typeof word === 'string') : undefined;
  if (words === undefined) return [];
  const allowed = words.reduce((bits, word) => bits | (typeBits.get(word) ?? 0), 0);
  const expected = `expected ${words.join(' or ')}, got `;
  return [(value) => ((typeBitsOf(value) & allowed) !== 0 ? undefined : problem(expected + typeOf(value)))];
}

const STRING = 1;
const NUMBER = 2;
const INTEGER = 4;
const BOOLEAN = 8;
const NULL = 16;
const ARRAY = 32;
const OBJECT = 64;
const typeBits: ReadonlyMap<string, number> = new Map(
  Object.entries({ string: STRING, number: NUMBER, integer: INTEGER, boolean: BOOLEAN, null: NULL, array: ARRAY, object: OBJECT }),
);

/** All types that a value has. This runs for every part of every record, and bits are faster to compare than words. */
function typeBitsOf(value: unknown): number {
  if (typeof value === 'string') return STRING;
  if (typeof value === 'number') return Number.isInteger(value) ? NUMBER | INTEGER : Number.isFinite(value) ? NUMBER : 0;
  if (typeof value !== 'object') return typeof value === 'boolean' ? BOOLEAN : 0;
  if (value === null) return NULL;
  if (Array.isArray(value)) return ARRAY;
  if (!(value instanceof JsonNumber)) return OBJECT;
  return isWholeNumber(value.text) ? NUMBER | INTEGER : NUMBER;
}

function typeOf(value: unknown): string {
  if (typeof value === 'object')
    return value === null ? 'null' : Array.isArray(value) ? 'array' : value instanceof JsonNumber ? 'number' : 'object';
  // JSON has no NaN and no infinities: `JSON.stringify` writes them as null.
  return typeof value === 'number' && !Number.isFinite(value) ? String(value) : typeof value;
}

function valueChecks(json: JsonObject, dialect: Dialect): Check[] {
  const checks: Check[] = [];
  const values = json.get('enum');
  if (isJsonArray(values)) {
    const keys = new Set(values.flatMap(keysOf));
    const allowed = excerpt([...new Set(values.map((value) => keysOf(value)[0]))].join(', '));
    const strings = new Set<unknown>(values.filter((value) => typeof value === 'string'));
    checks.push((value) => {
      if (strings.has(value)) return undefined;
      const key = valueKey(value);
      return keys.has(key) ? undefined : problem(`expected one of ${allowed}, got ${excerpt(key)}`);
    });
  }
  const constant = json.get('const');
  if (constant !== undefined && dialect !== 'draft-04') {
    const [expected, rounded] = keysOf(constant);
    checks.push((value) => {
      if (value === constant) return undefined;
      const key = valueKey(value);
      return key === expected || key === rounded ? undefined : problem(`expected ${excerpt(expected)}, got ${excerpt(key)}`);
    });
  }
  return checks;
}

/** With exact numbers and with rounded ones, because the checked value may come from `JSON.parse`. */
function keysOf(value: JsonValue): [string, string] {
  const exact = (json: JsonValue): unknown => {
    if (isJsonArray(json)) return json.map(exact);
    return isJsonObject(json) ? Object.fromEntries([...json].map(([name, member]) => [name, exact(member)])) : json;
  };
  return [valueKey(exact(value)), valueKey(toPlainValue(value))];
}

function textChecks({ json, finds, checksFormats }: CheckMaker, dialect: Dialect): Check[] {
  const checks: Check[] = [];
  const minimum = limitOf(json.get('minLength'));
  const maximum = limitOf(json.get('maxLength'));
  const pattern = json.get('pattern');
  const format = json.get('format');
  const add = (isWrong: (value: string) => boolean, expected: string) =>
    checks.push((value) =>
      typeof value === 'string' && isWrong(value) ? problem(`expected ${expected}, got ${shownText(value)}`) : undefined,
    );
  // A code point takes one or two units, so most strings need no counting.
  if (minimum !== undefined) add((value) => value.length < 2 * minimum && lengthOf(value) < minimum, `at least ${minimum} characters`);
  if (maximum !== undefined) add((value) => value.length > maximum && lengthOf(value) > maximum, `at most ${maximum} characters`);
  if (typeof pattern === 'string') add((value) => finds(pattern, value) === false, `a match of the pattern ${pattern}`);
  if (checksFormats && typeof format === 'string' && !isModern(dialect))
    add((value) => !matchesFormat(format, value), `the format ${format}`);
  return checks;
}

const highSurrogate = /[\ud800-\udbff]/;

/** In code points, as the specification counts. */
function lengthOf(text: string): number {
  let { length } = text;
  if (!highSurrogate.test(text)) return length;
  for (let index = 0; index < text.length; index++) if ((text.codePointAt(index) ?? 0) > 0xffff) length--;
  return length;
}

/** A value may be a JsonNumber if a double would round it. */
function numberChecks(json: JsonObject, dialect: Dialect): Check[] {
  const checks: Check[] = [];
  const add = (keyword: string, isWrong: (value: number, limit: number) => boolean, sign: string) => {
    const exact = json.get(keyword);
    if (!(exact instanceof JsonNumber)) return;
    const limit = exact.value;
    checks.push((value) => {
      if (typeof value === 'number') return isWrong(value, limit) ? problem(`expected a number ${sign} ${limit}, got ${value}`) : undefined;
      return value instanceof JsonNumber && isWrong(compareNumberTexts(value.text, exact.text), 0)
        ? problem(`expected a number ${sign} ${exact.text}, got ${excerpt(value.text)}`)
        : undefined;
    });
  };
  const isOpen = (keyword: string) => dialect === 'draft-04' && json.get(keyword) === true;
  if (isOpen('exclusiveMinimum')) add('minimum', (value, limit) => value <= limit, '>');
  else add('minimum', (value, limit) => value < limit, '>=');
  if (isOpen('exclusiveMaximum')) add('maximum', (value, limit) => value >= limit, '<');
  else add('maximum', (value, limit) => value > limit, '<=');
  add('exclusiveMinimum', (value, limit) => value <= limit, '>');
  add('exclusiveMaximum', (value, limit) => value >= limit, '<');
  const step = json.get('multipleOf');
  if (step instanceof JsonNumber) {
    checks.push((value) => {
      const text = value instanceof JsonNumber ? value.text : Number.isFinite(value) ? String(value) : undefined;
      return text === undefined || isMultiple(text, step.text)
        ? undefined
        : problem(`expected a multiple of ${step.text}, got ${excerpt(text)}`);
    });
  }
  return checks;
}

export function limitOf(value: JsonValue | undefined): number | undefined {
  return value instanceof JsonNumber ? value.value : undefined;
}

function shownText(value: string): string {
  return excerpt(JSON.stringify(value.slice(0, 101)));
}

function excerpt(text: string): string {
  return text.length > 100 ? `${text.slice(0, 100)}…` : text;
}
