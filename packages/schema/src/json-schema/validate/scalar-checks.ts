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
  const [only] = words;
  if (words.length === 1 && only !== undefined)
    return [(value) => (isOfType(value, only) ? undefined : problem(`expected ${only}, got ${typeOf(value)}`))];
  return [
    (value) => (words.some((word) => isOfType(value, word)) ? undefined : problem(`expected ${words.join(' or ')}, got ${typeOf(value)}`)),
  ];
}

function isOfType(value: unknown, word: string): boolean {
  if (word !== 'integer') return typeOf(value) === word;
  return Number.isInteger(value) || (value instanceof JsonNumber && isWholeNumber(value.text));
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
    checks.push((value) => {
      const key = valueKey(value);
      return keys.has(key) ? undefined : problem(`expected one of ${allowed}, got ${excerpt(key)}`);
    });
  }
  const constant = json.get('const');
  if (constant !== undefined && dialect !== 'draft-04') {
    const [expected, rounded] = keysOf(constant);
    checks.push((value) => {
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
  if (minimum !== undefined) add((value) => lengthOf(value) < minimum, `at least ${minimum} characters`);
  if (maximum !== undefined) add((value) => lengthOf(value) > maximum, `at most ${maximum} characters`);
  if (typeof pattern === 'string') add((value) => finds(pattern, value) === false, `a match of the pattern ${pattern}`);
  if (checksFormats && typeof format === 'string' && !isModern(dialect))
    add((value) => !matchesFormat(format, value), `the format ${format}`);
  return checks;
}

/** In code points, as the specification counts. */
function lengthOf(text: string): number {
  let { length } = text;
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
