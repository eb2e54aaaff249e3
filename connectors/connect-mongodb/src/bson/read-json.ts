/**
 * Reads Extended JSON and the notation of the shell, which people use in pipelines: `{ _id: ObjectId('…'), name: /^a/ }`. The driver's
 * reader has no shell notation, rounds large integers, and takes `1.0` for an integer.
 */
import { DataError } from '@millrace/connect';
import { BSONRegExp, Double } from 'bson';
import { constructed, unwrapped } from './json-types.js';
import { isInt64, MAX_DEPTH, type Document, type Value } from './values.js';

const words = /[\p{L}\d_$.+-]+/uy;
const regexes = /(?:[^/\\]|\\.)*\/[a-z]*/y;
const codeUnits = /[\da-f]{4}/iy;
const doubles = /^(?:-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?|NaN|-?Infinity)$/;
const escapes = new Map(Object.entries({ b: '\b', f: '\f', n: '\n', r: '\r', t: '\t', '"': '"', "'": "'", '/': '/', '\\': '\\' }));

/** @throws DataError with the position */
export function readJson(text: string): Value {
  const parser = new Parser(text);
  try {
    const value = parser.value(0);
    if (parser.peek() !== '') throw new Error('expected the end');
    return value;
  } catch (error) {
    throw new DataError(`Invalid JSON at character ${parser.at + 1}: ${(error as Error).message}`);
  }
}

class Parser {
  at = 0;
  readonly #text: string;

  constructor(text: string) {
    this.#text = text;
  }

  /** Skips white space, and returns the next character. */
  peek(): string {
    while (this.#text.charCodeAt(this.at) <= 0x20) this.at++;
    return this.#text.charAt(this.at);
  }

  value(depth: number): Value {
    if (depth > MAX_DEPTH) throw new Error(`more than ${MAX_DEPTH} levels`);
    if (this.#takes('{')) return unwrapped(this.#members(depth));
    if (this.#takes('[')) return this.#elements(']', depth);
    if (!this.#takes('/')) return this.#string() ?? this.#word(depth);
    const regex = this.#match(regexes, 'the end of the regular expression');
    const end = regex.lastIndexOf('/');
    return new BSONRegExp(regex.slice(0, end), regex.slice(end + 1));
  }

  #members(depth: number): Document {
    const document: Document = new Map();
    while (!this.#takes('}')) {
      const name = this.#string() ?? this.#match(words, 'a name or }');
      if (!this.#takes(':')) throw new Error('expected :');
      document.set(name, this.value(depth + 1));
      if (!this.#takes(',') && this.peek() !== '}') throw new Error('expected , or }');
    }
    return document;
  }

  #elements(end: string, depth: number): Value[] {
    const elements: Value[] = [];
    while (!this.#takes(end)) {
      elements.push(this.value(depth + 1));
      if (!this.#takes(',') && this.peek() !== end) throw new Error(`expected , or ${end}`);
    }
    return elements;
  }

  #word(depth: number): Value {
    const word = this.#match(words, 'a value');
    if (/^-?\d+$/.test(word)) {
      if ((Number(word) | 0) === Number(word)) return Number(word) | 0;
      if (word.length <= 20 && isInt64(BigInt(word))) return BigInt(word);
      throw new Error('an integer has more than 64 bits. Write it as {"$numberDecimal": "…"}');
    }
    if (doubles.test(word)) return new Double(Number(word));
    if (word === 'true' || word === 'false') return word === 'true';
    if (word === 'null') return null;
    if (word === 'new') return this.value(depth + 1);
    return constructed(word, this.#takes('(') ? this.#elements(')', depth) : []);
  }

  /** Returns null if no quote follows. */
  #string(): string | null {
    const quote = this.peek();
    if (quote !== '"' && quote !== "'") return null;
    let text = '';
    for (let start = ++this.at; this.at < this.#text.length;) {
      const character = this.#text[this.at++];
      if (character === quote) return text + this.#text.slice(start, this.at - 1);
      if (character !== '\\') continue;
      text += this.#text.slice(start, this.at - 1) + this.#escape();
      start = this.at;
    }
    throw new Error('a string has no end');
  }

  #escape(): string {
    const letter = this.#text.charAt(this.at++);
    if (letter === 'u') return String.fromCharCode(Number.parseInt(this.#match(codeUnits, 'four hexadecimal digits'), 16));
    const character = escapes.get(letter);
    if (character === undefined) throw new Error(`unknown escape \\${letter}`);
    return character;
  }

  #takes(character: string): boolean {
    if (this.peek() !== character) return false;
    this.at++;
    return true;
  }

  #match(pattern: RegExp, expected: string): string {
    pattern.lastIndex = this.at;
    const found = pattern.exec(this.#text)?.[0];
    if (found === undefined) throw new Error(`expected ${expected}`);
    this.at += found.length;
    return found;
  }
}
