/**
 * Parses the setting `sasl.jaas.config`: a login module of Java with its options, such as
 * `org.apache.kafka.common.security.plain.PlainLoginModule required username="alice" password="secret";`. Words, quotes, escapes and
 * comments are those of Java's StreamTokenizer, which Apache Kafka uses, and so are the errors.
 */

export interface JaasConfig {
  /** The class of the login module. */
  readonly loginModule: string;
  readonly options: ReadonlyMap<string, string>;
}

/** A setting that cannot be parsed. The message never has the values of options. */
export class JaasError extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'JaasError';
  }
}

const controlFlags: ReadonlySet<string> = new Set(['REQUIRED', 'REQUISITE', 'SUFFICIENT', 'OPTIONAL']);

/** @throws JaasError */
export function parseJaasConfig(text: string): JaasConfig {
  const tokens = new Tokenizer(text);
  const entries: JaasConfig[] = [];
  for (let token = tokens.next(); token !== null; token = tokens.next()) entries.push(parseEntry(token, tokens));
  const [entry] = entries;
  if (entry === undefined) throw new JaasError('Login module not specified in JAAS config');
  if (entries.length > 1) throw new JaasError(`JAAS config property contains ${entries.length} login modules, should be 1 module`);
  return entry;
}

/** Parses a JAAS file: sections such as `KafkaServer { … };`, each with login modules. @throws JaasError */
export function parseJaasFile(text: string): Map<string, JaasConfig[]> {
  const tokens = new Tokenizer(text);
  const sections = new Map<string, JaasConfig[]>();
  for (let name = tokens.next(); name !== null; name = tokens.next()) {
    if (name.symbol === ';') continue;
    if (name.word === null || tokens.next()?.symbol !== '{') throw new JaasError("expected a section such as 'KafkaServer { … };'");
    if (sections.has(name.word)) throw new JaasError(`the section ${name.word} is given twice`);
    const entries: JaasConfig[] = [];
    for (let token = tokens.next(); token?.symbol !== '}'; token = tokens.next()) {
      if (token === null) throw new JaasError(`the section ${name.word} does not end with '};'`);
      entries.push(parseEntry(token, tokens));
    }
    sections.set(name.word, entries);
  }
  return sections;
}

/** The value of `sasl.jaas.config` that `parseJaasConfig` reads as this. */
export function jaasText({ loginModule, options }: JaasConfig): string {
  const quoted = (text: string): string => `"${text.replaceAll(/["\\]/g, '\\$&').replaceAll('\n', '\\n').replaceAll('\r', '\\r')}"`;
  return `${[loginModule, 'required', ...Array.from(options, ([key, value]) => `${quoted(key)}=${quoted(value)}`)].join(' ')};`;
}

function parseEntry({ word: loginModule }: Token, tokens: Tokenizer): JaasConfig {
  const flag = tokens.next();
  if (flag === null) throw new JaasError('Login module control flag not specified in JAAS config');
  if (flag.word === null) throw new JaasError('Login module control flag is not available in the JAAS config');
  if (!controlFlags.has(flag.word.toUpperCase())) {
    throw new JaasError(`Invalid login module control flag '${flag.word}' in JAAS config`);
  }
  const options = new Map<string, string>();
  let token = tokens.next();
  for (; token !== null && token.symbol !== ';'; token = tokens.next()) {
    const key = String(token.word);
    const value = tokens.next()?.symbol === '=' ? tokens.next()?.word : null;
    if (value === null || value === undefined) throw new JaasError(`Value not specified for key '${shownKey(key)}' in JAAS config`);
    options.set(key, value);
  }
  if (token === null) throw new JaasError('JAAS config entry not terminated by semi-colon');
  if (loginModule === null) throw new JaasError("JAAS config: expected the class of a login module, such as '…ScramLoginModule'");
  return { loginModule, options };
}

/** Without quotes, a password with a space ends as a key. Only keys that cannot be a part of a password are shown. */
function shownKey(key: string): string {
  return /^(?:username|password|tokenauth|clientId|clientSecret|scope|audience|null|(?:user|extension|unsecuredLogin\w+)_.*)$/.test(key)
    ? key
    : '[hidden]';
}

interface Token {
  /** The text of a word or a quoted string. */
  readonly word: string | null;
  /** Any other character. A number has neither. */
  readonly symbol: string | null;
}

const escapes: Readonly<Record<string, string>> = { a: '\x07', b: '\b', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v' };

class Tokenizer {
  readonly #text: string;
  #at = 0;

  constructor(text: string) {
    this.#text = text;
  }

  next(): Token | null {
    // A single slash begins a comment, too.
    this.#match(/(?:[\0- ]|\/\*[^]*?(?:\*\/|$)|\/[^\n\r]*)*/y);
    const symbol = this.#text[this.#at];
    if (symbol === undefined) return null;
    if (symbol === '"' || symbol === "'") return { word: this.#quoted(symbol), symbol: null };
    // A word that begins with a digit, a dot or a minus sign is a number, which ends at the first other character.
    if (this.#match(/-?(?:\d+(?:\.\d*)?|\.\d*)/y) !== '') return { word: null, symbol: null };
    const word = symbol === '-' ? '' : this.#match(/[\w$.\-\xa0-\uffff]+/y);
    if (word !== '') return { word, symbol: null };
    this.#at++;
    return { word: null, symbol };
  }

  /** As in Java, the end of the line also ends the text. */
  #quoted(quote: string): string {
    this.#at++;
    const content = this.#match(quote === '"' ? /(?:\\[^]|[^\\"\n\r])*/y : /(?:\\[^]|[^\\'\n\r])*/y);
    if (this.#text[this.#at] === quote) this.#at++;
    return content.replace(/\\([0-3]?[0-7]{1,2}|[^])/g, (_, escape: string) =>
      /^[0-7]/.test(escape) ? String.fromCharCode(Number.parseInt(escape, 8)) : (escapes[escape] ?? escape),
    );
  }

  #match(pattern: RegExp): string {
    pattern.lastIndex = this.#at;
    const [matched = ''] = pattern.exec(this.#text) ?? [];
    this.#at += matched.length;
    return matched;
  }
}
