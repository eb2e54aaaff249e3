import { isJsonArray, isJsonObject, JsonNumber, type JsonValue } from './json-value.js';

const shortEscapes: Record<number, string> = { 8: '\\b', 9: '\\t', 10: '\\n', 12: '\\f', 13: '\\r' };

/** Writes a number. Avro and JSON Schema differ in this. */
export type NumberText = (number: JsonNumber) => string;

/** Compact JSON as Jackson writes it. */
export function jsonText(value: JsonValue, numberText: NumberText): string {
  if (value instanceof JsonNumber) return numberText(value);
  if (typeof value === 'string') return jsonStringText(value);
  if (isJsonArray(value)) return `[${value.map((element) => jsonText(element, numberText)).join(',')}]`;
  if (isJsonObject(value)) {
    const members = [...value].map(([key, member]) => `${jsonStringText(key)}:${jsonText(member, numberText)}`);
    return `{${members.join(',')}}`;
  }
  return String(value);
}

/** A string literal. Unlike `JSON.stringify`, Jackson uses upper-case digits in `\u001F`. */
export function jsonStringText(value: string): string {
  // eslint-disable-next-line no-control-regex
  if (!/[\u0000-\u001f]/.test(value)) return JSON.stringify(value);
  // eslint-disable-next-line no-control-regex
  const parts = value.split(/([\u0000-\u001f])/);
  return `"${parts.map((part, index) => (index % 2 === 1 ? controlText(part.charCodeAt(0)) : JSON.stringify(part).slice(1, -1))).join('')}"`;
}

/** Sorts the members of all objects by key. */
export function withSortedKeys(value: JsonValue): JsonValue {
  if (isJsonArray(value)) return value.map(withSortedKeys);
  if (!isJsonObject(value)) return value;
  return new Map([...value].toSorted(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0)).map(([key, member]) => [key, withSortedKeys(member)]));
}

function controlText(code: number): string {
  return shortEscapes[code] ?? `\\u${code.toString(16).toUpperCase().padStart(4, '0')}`;
}
