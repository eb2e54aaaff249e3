/**
 * The parser for JSON (RFC 8259) whose numbers or order of members matter. `JSON.parse` shows the text of a number only from Node.js 22 on.
 * Libraries that show it build plain objects, which move names such as "7" to the front, and have no limit on nesting.
 */

/** The indexes and names that lead to a value. It changes while the parser goes on. */
export type JsonPath = readonly (string | number)[];

export interface JsonParserOptions {
  /** Makes the value of a number from its text. */
  readonly numberOf: (text: string, path: JsonPath) => unknown;
  /** Whether an object becomes a `Map`, which keeps the order of its members. */
  readonly makesMaps?: boolean;
  /** Skip comments, as Avro does. */
  readonly takesComments?: boolean;
  /** The limit on nesting, which protects the recursive functions that read the result. */
  readonly maxDepth: number;
  /** What errors call the text. Default: `JSON`. */
  readonly noun?: string;
}

export class JsonSyntaxError extends SyntaxError {
  readonly detail: string;
  readonly position: number;
  readonly isTooDeep: boolean;

  constructor(detail: string, position: number, isTooDeep: boolean = false) {
    super(`${detail} at position ${position}`);
    this.detail = detail;
    this.position = position;
    this.isTooDeep = isTooDeep;
  }
}

type Container = unknown[] | Map<string, unknown> | Record<string, unknown>;

const number = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y;
/** The part of a string up to a quote, an escape or an invalid character. */
// eslint-disable-next-line no-control-regex
const plain = /[^"\\\u0000-\u001f]*/y;
const escape = /\\(?:["\\/bfnrt]|u[0-9a-fA-F]{4})/y;
const blank = /[ \t\r\n]*/y;
const lineComment = /\/\/[^\r\n]*/y;
const SPACE = 0x20;
/** The result of a step that has opened an array or an object, whose first value follows. */
const opened = Symbol('opened');

/** Of two members with the same name the last counts, at the place of the first. @throws JsonSyntaxError */
export function parseExactJson(text: string, options: JsonParserOptions): unknown {
  return new JsonParser(text, options).parse();
}

/** Keeps a stack of its own, so that no depth overflows that of the engine. */
class JsonParser {
  readonly #text: string;
  readonly #options: JsonParserOptions;
  readonly #open: Container[] = [];
  readonly #path: (string | number)[] = [];
  #position = 0;

  constructor(text: string, options: JsonParserOptions) {
    this.#text = text;
    this.#options = options;
  }

  parse(): unknown {
    let value = this.#beginValue();
    while (this.#open.length > 0) value = value === opened ? this.#beginValue() : this.#add(value);
    this.#skipBlank();
    if (this.#position < this.#text.length) throw this.#error(`Unexpected text after the end of the ${this.#options.noun ?? 'JSON'}`);
    return value;
  }

  #beginValue(): unknown {
    const { maxDepth, makesMaps } = this.#options;
    if (this.#open.length > maxDepth) throw new JsonSyntaxError(`JSON is nested more than ${maxDepth} deep`, this.#position, true);
    this.#skipBlank();
    switch (this.#text[this.#position]) {
      case '{':
        return this.#begin(makesMaps === true ? new Map() : {}, '}');
      case '[':
        return this.#begin([], ']');
      case '"':
        return this.#string();
      case 't':
        return this.#word('true', true);
      case 'f':
        return this.#word('false', false);
      case 'n':
        return this.#word('null', null);
      default:
        return this.#number();
    }
  }

  #begin(container: Container, end: string): unknown {
    this.#position++;
    if (this.#take(end)) return container;
    this.#open.push(container);
    this.#path.push(Array.isArray(container) ? 0 : this.#name());
    return opened;
  }

  /** Returns the container if this was its last value. */
  #add(value: unknown): unknown {
    const depth = this.#open.length - 1;
    const container = this.#open[depth]!;
    const isArray = Array.isArray(container);
    if (isArray) container.push(value);
    else setMember(container, this.#path[depth] as string, value);
    if (this.#take(',')) {
      this.#path[depth] = isArray ? container.length : this.#name();
      return opened;
    }
    const end = isArray ? ']' : '}';
    if (!this.#take(end)) throw this.#error(`Expected ',' or '${end}'`);
    this.#path.pop();
    return this.#open.pop();
  }

  #name(): string {
    this.#skipBlank();
    if (this.#text[this.#position] !== '"') throw this.#error('Expected a member name in double quotes');
    const name = this.#string();
    if (!this.#take(':')) throw this.#error("Expected ':' after a member name");
    return name;
  }

  #string(): string {
    const start = this.#position++;
    this.#skip(plain);
    const hasEscapes = this.#text[this.#position] === '\\';
    while (this.#text[this.#position] === '\\') {
      if (!this.#skip(escape)) throw this.#escapeError();
      this.#skip(plain);
    }
    if (this.#text[this.#position] !== '"') throw this.#error('Unterminated string, or a control character in a string');
    const end = ++this.#position;
    // Joining the parts here would take 32 bytes of heap for each escape.
    return hasEscapes ? (JSON.parse(this.#text.slice(start, end)) as string) : this.#text.slice(start + 1, end - 1);
  }

  #escapeError(): JsonSyntaxError {
    const letter = this.#text[this.#position + 1] ?? '';
    return this.#error(letter === 'u' ? 'Expected four hexadecimal digits after \\u' : `Unknown escape \\${letter}`);
  }

  #word(word: string, value: boolean | null): boolean | null {
    if (!this.#text.startsWith(word, this.#position)) throw this.#error('Unexpected text');
    this.#position += word.length;
    return value;
  }

  #number(): unknown {
    const start = this.#position;
    if (this.#skip(number)) return this.#options.numberOf(this.#text.slice(start, this.#position), this.#path);
    throw this.#error(start < this.#text.length ? 'Unexpected text' : `Unexpected end of the ${this.#options.noun ?? 'JSON'}`);
  }

  #take(punctuation: string): boolean {
    this.#skipBlank();
    if (this.#text[this.#position] !== punctuation) return false;
    this.#position++;
    return true;
  }

  #skipBlank(): void {
    if (this.#text.charCodeAt(this.#position) <= SPACE) this.#skip(blank);
    while (this.#options.takesComments === true && this.#skipComment()) this.#skip(blank);
  }

  #skipComment(): boolean {
    if (this.#skip(lineComment)) return true;
    const end = this.#text.startsWith('/*', this.#position) ? this.#text.indexOf('*/', this.#position + 2) : -1;
    if (end < 0) return false;
    this.#position = end + 2;
    return true;
  }

  #skip(pattern: RegExp): boolean {
    pattern.lastIndex = this.#position;
    const isFound = pattern.test(this.#text);
    if (isFound) this.#position = pattern.lastIndex;
    return isFound;
  }

  #error(detail: string): JsonSyntaxError {
    return new JsonSyntaxError(detail, this.#position);
  }
}

function setMember(object: Map<string, unknown> | Record<string, unknown>, name: string, value: unknown): void {
  if (object instanceof Map) object.set(name, value);
  // An assignment would replace the prototype.
  else if (name === '__proto__') Object.defineProperty(object, name, { value, writable: true, enumerable: true, configurable: true });
  else object[name] = value;
}
