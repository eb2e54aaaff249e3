/**
 * JSON that keeps its values. `readJson` and `writeJson` keep every number as it is written, and the order of keys. `parseJson` and
 * `jsonText` work on plain JavaScript values, with bigint beyond ±2^53, and leave all they can to the engine, which is much faster.
 */
import { lineAt, TextFileError } from './decode-text.js';
import { parseExactJson, type JsonSyntaxError } from './json-parser.js';
import { isExactNumber } from './number-text.js';

/** An object is a Map, because a JavaScript object moves keys such as "7" to the front. */
export type Json = null | boolean | string | JsonNumber | Json[] | Map<string, Json>;

/** A number as it is written: `1.10`, `1e3`, `1541815603606036481`. */
export class JsonNumber {
  readonly text: string;

  /** @throws SyntaxError if JSON does not allow the text as a number */
  constructor(text: string) {
    if (!jsonNumberText.test(text)) throw new SyntaxError(`${text} is not a number of JSON`);
    this.text = text;
  }

  /** Whether it is written without a fraction and an exponent. */
  get isInteger(): boolean {
    return isInteger(this.text);
  }

  /** Whether a double keeps all its digits. */
  get fitsDouble(): boolean {
    const double = Number(this.text);
    return isExactNumber(this.text) && (!Number.isInteger(double) || Number.isSafeInteger(double));
  }

  /** A bigint for an integer beyond ±2^53, otherwise the nearest double. */
  get value(): number | bigint {
    return plainNumber(this.text);
  }

  toString(): string {
    return this.text;
  }

  /** `JSON.stringify` refuses it like a bigint, instead of writing an object. */
  toJSON(): never {
    throw new TypeError('JSON.stringify cannot write a JsonNumber: use writeJson');
  }
}

const strings = /"[^"\\]*(?:\\[^][^"\\]*)*"/;
const tokens = new RegExp(`${strings.source}|\\{\\s*\\}|\\[\\s*\\]|[{}[\\],:]|\\s+`, 'g');
const jsonNumberText = /^-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?$/;
/** A double keeps every decimal of 15 digits with an exponent of two. */
const mayBeInexact = /\d(?:[\d.]{15}|[eE][+-]?\d{3})/;
/** Deeper levels are not indented further, so that formatting cannot multiply the size of a text without limit. */
const MAX_INDENTED_DEPTH = 40;
/** The functions that read a parsed value are recursive. */
const MAX_DEPTH = 4_000;

/** Of two members with the same name the last counts, as with `JSON.parse`. @throws SyntaxError */
export function readJson(text: string): Json {
  return parseExactJson(text, { numberOf: jsonNumber, makesMaps: true, maxDepth: MAX_DEPTH }) as Json;
}

/** Writes a `Json`, and also plain objects, numbers and bigints inside it. @throws TypeError for NaN and the infinities */
export function writeJson(value: unknown, indent = 0): string {
  const text = written(value, exactNumberText) ?? 'null';
  return indent === 0 ? text : indented(text, indent);
}

/** Changes only the white space between the tokens. An indent of 0 gives one line. @throws SyntaxError */
export function formatJson(text: string, indent = 2): string {
  JSON.parse(text);
  return indented(text, indent);
}

/** Like `JSON.parse`, but an integer beyond ±2^53 is a bigint. @throws SyntaxError */
export function parseJson(text: string): unknown {
  return /\d{16}/.test(text) ? parseWith(text, plainNumber) : JSON.parse(text);
}

/** Like `parseJson`, but a number with a fraction or an exponent that a double would change is a `JsonNumber`. @throws SyntaxError */
export function parseJsonKeepingDigits(text: string): unknown {
  if (!mayBeInexact.test(text)) return JSON.parse(text);
  return parseWith(text, (one) => (isInteger(one) || isExactNumber(one) ? plainNumber(one) : jsonNumber(one)));
}

/** `parseJson` for the text of a file. @throws TextFileError with the line */
export function parseJsonFile(text: string, file: string): unknown {
  if (text.trim() === '') throw new TextFileError(file, 1, 'expected JSON, but the file is empty');
  try {
    return parseWith(text, plainNumber);
  } catch (error) {
    const { detail, position } = error as JsonSyntaxError;
    throw new TextFileError(file, lineAt(text, position), `not valid JSON: ${detail}`);
  }
}

/** Like `JSON.stringify`, but it also writes a bigint and a `JsonNumber`. */
export function jsonText(value: unknown): string {
  try {
    return JSON.stringify(value);
  } catch (error) {
    // A bigint or a JsonNumber somewhere inside.
    if (!(error instanceof TypeError)) throw error;
    return written(value, JSON.stringify) ?? 'null';
  }
}

/** The value with plain objects, and with what `numberOf` makes of each number. By default that is what `parseJson` returns. */
export function plainJson(json: Json, numberOf: (number: JsonNumber) => unknown = (number) => number.value): unknown {
  if (json instanceof JsonNumber) return numberOf(json);
  if (json instanceof Map) return Object.fromEntries(Array.from(json, ([key, member]) => [key, plainJson(member, numberOf)]));
  return Array.isArray(json) ? json.map((item) => plainJson(item, numberOf)) : json;
}

function parseWith(text: string, numberOf: (text: string) => unknown): unknown {
  return parseExactJson(text, { numberOf, maxDepth: MAX_DEPTH });
}

function isInteger(text: string): boolean {
  return !/[.eE]/.test(text);
}

function jsonNumber(text: string): JsonNumber {
  return new JsonNumber(text);
}

function plainNumber(text: string): number | bigint {
  const value = Number(text);
  return Number.isSafeInteger(value) || !isInteger(text) ? value : BigInt(text);
}

function exactNumberText(value: number): string {
  if (!Number.isFinite(value)) throw new TypeError(`JSON has no number ${value}`);
  return Object.is(value, -0) ? '-0' : String(value);
}

/** Undefined for what JSON leaves out, such as a function. */
function written(value: unknown, numberText: (value: number) => string): string | undefined {
  if (typeof value === 'number') return numberText(value);
  if (typeof value === 'bigint' || value instanceof JsonNumber) return value.toString();
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  if (Array.isArray(value)) return `[${Array.from(value, (item) => written(item, numberText) ?? 'null').join(',')}]`;
  const { toJSON } = value as { toJSON?: unknown };
  if (typeof toJSON === 'function') return written(toJSON.call(value), numberText);
  const members: string[] = [];
  for (const [key, member] of value instanceof Map ? (value as Map<unknown, unknown>) : Object.entries(value)) {
    const text = written(member, numberText);
    if (text !== undefined) members.push(`${JSON.stringify(String(key))}:${text}`);
  }
  return `{${members.join(',')}}`;
}

function indented(text: string, indent: number): string {
  let depth = 0;
  const lineBreak = (): string => (indent === 0 ? '' : `\n${' '.repeat(indent * Math.min(depth, MAX_INDENTED_DEPTH))}`);
  return text.replace(tokens, (token) => {
    if (token.startsWith('"')) return token;
    if (token === ':') return indent === 0 ? ':' : ': ';
    if (token === '{' || token === '[') depth++;
    if (token === '{' || token === '[' || token === ',') return token + lineBreak();
    if (token !== '}' && token !== ']') return token.replace(/\s+/, '');
    depth--;
    return lineBreak() + token;
  });
}
