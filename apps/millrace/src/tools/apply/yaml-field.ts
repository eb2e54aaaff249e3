/** Reads the values of a YAML file, with errors that name the line. */
import { dirname, isAbsolute, join } from 'node:path';
import { CST, isAlias, isCollection, isMap, isNode, isPair, isScalar, isSeq, Lexer, LineCounter, parseDocument } from 'yaml';
import type { ToolIo } from '../../cli/io.js';

const MAX_FILE_BYTES = 16 * 1024 * 1024;
const MAX_VALUES = 1_000_000;

/** All mistakes that were found before anything was changed. Each names its line. */
export class FileErrors extends Error {
  readonly lines: readonly string[];

  constructor(lines: readonly string[]) {
    super(lines.join('; '));
    this.lines = lines;
  }
}

interface Source {
  readonly path: string;
  readonly lines: LineCounter;
}

export function readYaml(io: ToolIo, path: string): Field {
  const text = (io.peek(path, 0)?.size ?? 0) > MAX_FILE_BYTES ? null : io.readText(path);
  if (text === null || Buffer.byteLength(text) > MAX_FILE_BYTES)
    throw new FileErrors([`${path}: expected at most ${MAX_FILE_BYTES} bytes`]);
  if (hasTooManyValues(text)) throw new FileErrors([`${path}: expected at most ${MAX_VALUES} keys and values`]);
  const source = { path, lines: new LineCounter() };
  const errorAt = (offset: number, message: string): FileErrors => new Field(source, '', null, null, offset).error(message);
  // Scalars stay strings, so that the topic 007 and the largest long keep their digits. Pretty errors would quote lines with secrets.
  const document = parseDocument(text.replaceAll(/\r(?!\n)/g, '\n'), {
    schema: 'failsafe',
    customTags: ['null'],
    merge: true,
    prettyErrors: false,
    lineCounter: source.lines,
  });
  const [problem] = [...document.errors, ...document.warnings];
  // Text that is copied from a web page has these, and the parser would only complain about keys.
  const pasted = problem && /^```|(?<=^|[ :-])\u00A0/m.exec(text);
  if (pasted) throw errorAt(pasted.index, pasted[0] === '```' ? 'remove the Markdown fence' : 'replace the no-break space with a space');
  if (problem?.code === 'MULTIPLE_DOCS') throw errorAt(problem.pos[0], 'expected one YAML document, but --- begins another');
  if (problem?.code === 'TAG_RESOLVE_FAILED')
    throw errorAt(problem.pos[0], 'YAML tags are not supported. Quote a value that starts with !');
  if (problem?.code === 'BAD_ALIAS') throw errorAt(problem.pos[0], `${problem.message}. Quote a value that starts with * or &`);
  // These messages end with a piece of the file.
  if (problem !== undefined) throw errorAt(problem.pos[0], problem.message.replace(/(?<=\w): .*/s, ''));
  checkAliases(document.contents, errorAt);
  try {
    return new Field(source, 'the file', document.toJS({ mapAsMap: true, maxAliasCount: -1 }), document.contents, 0);
  } catch (error) {
    throw new FileErrors([`${path}: ${(error as Error).message}`]);
  }
}

const valueTokens = new Set(['scalar', 'single-quoted-scalar', 'double-quoted-scalar', 'alias', 'flow-seq-start', 'flow-map-start']);
/** An empty value has no token, but one of these comes before it. */
const indicatorTokens = new Set(['seq-item-ind', 'explicit-key-ind', 'map-value-ind']);

/** The parser needs about 1 KB for each value, and the lexer keeps nothing. Neither count exceeds the one of `checkAliases`. */
function hasTooManyValues(text: string): boolean {
  if (text.length <= MAX_VALUES) return false;
  let values = 0;
  let indicators = 0;
  let type: string | null = null;
  for (const token of new Lexer().lex(text)) {
    // The text of a scalar follows its token, and can look like any other token.
    type = type === 'scalar' ? null : CST.tokenType(token);
    if (valueTokens.has(type ?? '') && ++values > MAX_VALUES) return true;
    if (indicatorTokens.has(type ?? '') && ++indicators > MAX_VALUES) return true;
  }
  return false;
}

/** Nested merge keys expand exponentially, so this counts the values before the library creates them. */
function checkAliases(root: unknown, errorAt: (offset: number, message: string) => Error): void {
  const sizes = new Map<string, number>();
  const sizeOf = (node: unknown): number => {
    if (isPair(node)) return sizeOf(node.key) + sizeOf(node.value);
    if (!isNode(node)) return 0;
    // An alias inside its own anchor would never end.
    if (node.anchor !== undefined) sizes.set(node.anchor, Infinity);
    const items: unknown[] = isCollection(node) ? node.items : [];
    const size = isAlias(node) ? sizes.get(node.source) : items.reduce((sum: number, item) => sum + sizeOf(item), 1);
    if (size === undefined) throw errorAt(node.range?.[0] ?? 0, 'no anchor precedes this alias. Quote a value that starts with *');
    if (size > MAX_VALUES) throw errorAt(node.range?.[0] ?? 0, `expected at most ${MAX_VALUES} keys and values, with aliases expanded`);
    if (node.anchor !== undefined) sizes.set(node.anchor, size);
    return size;
  };
  sizeOf(root);
}

export class Field {
  readonly name: string;
  readonly value: unknown;
  readonly #source: Source;
  /** Missing below an alias. Such values have the line of the alias. */
  readonly #node: unknown;
  readonly #offset: number;

  constructor(source: Source, name: string, value: unknown, node: unknown, offset: number) {
    this.name = name;
    this.value = value;
    this.#source = source;
    this.#node = node;
    this.#offset = offset;
  }

  get line(): number {
    return Math.max(1, this.#source.lines.linePos(this.#offset).line);
  }

  error(message: string): FileErrors {
    return new FileErrors([`${this.#source.path}, line ${this.line}: ${message}`]);
  }

  expected(what: string): FileErrors {
    return this.error(`${this.name}: expected ${what}`);
  }

  entries(): Field[] {
    if (!(this.value instanceof Map)) throw this.expected('a map of the form key: value');
    const pairs = new Map(isMap(this.#node) ? this.#node.items.map((pair) => [isScalar(pair.key) && pair.key.value, pair]) : []);
    return Array.from(this.value as Map<unknown, unknown>, ([key, value]) => {
      if (typeof key !== 'string') throw this.expected('names as its keys');
      return this.#child(key, value, pairs.get(key)?.value, pairs.get(key)?.key);
    });
  }

  /** Keys that start with `x-` are a place for anchors, as in Docker Compose. */
  members<Required extends string, Optional extends string>(
    required: readonly Required[],
    optional: readonly Optional[],
  ): Record<Required, Field> & Partial<Record<Optional, Field>> {
    const known: readonly string[] = [...required, ...optional];
    const fields = this.entries().filter(({ name }) => !name.startsWith('x-'));
    const unknown = fields.find(({ name }) => !known.includes(name));
    // Without the space after its colon, a key includes its value, which may be a password.
    if (unknown !== undefined) throw unknown.error(`unknown key ${unknown.name.replace(/([:=\s]).+/s, '$1…')}: expected ${oneOf(known)}`);
    for (const key of required) if (!fields.some(({ name }) => name === key)) throw this.error(`${key} is missing`);
    return Object.fromEntries(fields.map((field) => [field.name, field])) as Record<Required | Optional, Field>;
  }

  items(): Field[] {
    if (!Array.isArray(this.value)) throw this.expected('a list, or [] for an empty one');
    const nodes = isSeq(this.#node) ? this.#node.items : [];
    return this.value.map((value, index) => this.#child(`an entry of ${this.name}`, value, nodes[index], nodes[index]));
  }

  /** A single value counts as a list of one. */
  oneOrMore(): Field[] {
    return Array.isArray(this.value) ? this.items() : [this];
  }

  text({ mayBeEmpty = false }: { mayBeEmpty?: boolean } = {}): string {
    if (this.value === null || (this.value === '' && !mayBeEmpty)) throw this.expected('a value');
    if (typeof this.value !== 'string') throw this.expected('a single value, not a list or a map');
    return this.value;
  }

  /** Relative to the YAML file. */
  path(): string {
    return isAbsolute(this.text()) ? this.text() : join(dirname(this.#source.path), this.text());
  }

  wholeNumber(min: number, max: number): number {
    const text = this.text();
    if (/^\d+$/.test(text) && Number(text) >= min && Number(text) <= max) return Number(text);
    throw this.expected(`a whole number from ${min} to ${max}, got ${text}`);
  }

  /** Kafka's tools write one name as DescribeConfigs and as DESCRIBE_CONFIGS, so case and separators do not count. */
  choice<Choice extends string>(choices: readonly Choice[]): Choice {
    const plain = (text: string): string => text.toLowerCase().replaceAll(/[-_]/g, '');
    const found = choices.find((choice) => plain(choice) === plain(this.text()));
    if (found === undefined) throw this.expected(`${oneOf(choices)}, got ${this.text()}`);
    return found;
  }

  #child(name: string, value: unknown, node: unknown, start: unknown): Field {
    return new Field(this.#source, name, value, node, (isNode(start) ? start.range?.[0] : undefined) ?? this.#offset);
  }
}

export function oneOf(names: readonly string[]): string {
  return names.length < 2 ? names.join('') : `${names.slice(0, -1).join(', ')} or ${names.at(-1)}`;
}
