/** Reads the syntax of `java.util.regex.Pattern` into a tree in which no flag and no rule of Java is left. */
import {
  type CharacterSet,
  escapedSets,
  inBothCases,
  intersection,
  inverse,
  lineTerminators,
  posixSets,
  setOf,
  setOfRanges,
  union,
} from './character-set.js';

export type PatternNode =
  | { readonly kind: 'set'; readonly set: CharacterSet }
  | { readonly kind: 'sequence' | 'alternatives'; readonly parts: readonly PatternNode[] }
  /** The number is null for a group that captures nothing. */
  | { readonly kind: 'group'; readonly number: number | null; readonly body: PatternNode }
  | { readonly kind: 'lookaround'; readonly opening: string; readonly body: PatternNode }
  | { readonly kind: 'repetition'; readonly min: number; readonly max: number; readonly isLazy: boolean; readonly body: PatternNode }
  /** `line-end` is the end of the text, or the place before a line terminator that ends the text. */
  | { readonly kind: 'anchor'; readonly place: 'start' | 'end' | 'line-end' | 'word-boundary' | 'no-word-boundary' }
  | { readonly kind: 'backreference'; readonly number: number };

export interface ParsedPattern {
  readonly tree: PatternNode;
  readonly groupCount: number;
  readonly groupNames: ReadonlyMap<string, number>;
}

/** It also limits every recursive function over the tree. */
const MAX_DEPTH = 100;
const MAX_CODE_POINT = 0x10_ffff;
const controlCharacters: ReadonlyMap<string, number> = new Map(Object.entries({ t: 9, n: 10, f: 12, r: 13, a: 7, e: 27 }));
const anchors = new Map(Object.entries({ A: 'start', z: 'end', Z: 'line-end', b: 'word-boundary', B: 'no-word-boundary' } as const));
/** The categories that Java, JavaScript and RE2 define in the same way. `C` is not among them. */
const category = /^(?:L[ultmo]?|M[nce]?|N[dlo]?|P[cdseifo]?|S[mcko]?|Z[slp]?|C[cfo])$/;
const scripts = new Set('Arabic Armenian Cyrillic Devanagari Georgian Greek Han Hangul Hebrew Hiragana Katakana Latin Thai'.split(' '));

/** @throws TypeError if Java refuses the pattern, or if it has syntax that is not supported */
export function parseJavaPattern(pattern: string, ignoresCase: boolean): ParsedPattern {
  return new Parser(withoutQuotes(pattern), ignoresCase ? 'i' : '').parse();
}

/** Java replaces `\Q…\E` by escapes before it reads anything else, so a quantifier after it repeats only the last character. */
function withoutQuotes(pattern: string): string {
  return pattern.replaceAll(/\\Q(.*?)(?:\\E|$)|\\./gs, (escape, quoted: string | undefined) =>
    quoted === undefined ? escape : quoted.replaceAll(/^\d|[ -/:-@[-`{-~]/g, (char) => (/\d/.test(char) ? `\\x3${char}` : `\\${char}`)),
  );
}

export function unsupported(what: string): never {
  throw new TypeError(`${what} is not supported`);
}

class Parser {
  readonly #text: string;
  readonly #groupNames = new Map<string, number>();
  #at = 0;
  #depth = 0;
  #groupCount = 0;
  /** The letters of the flags that are set. */
  #flags: string;

  constructor(text: string, flags: string) {
    this.#text = text;
    this.#flags = flags;
  }

  parse(): ParsedPattern {
    const tree = this.#alternatives();
    if (this.#at < this.#text.length) throw new TypeError('unexpected )');
    return { tree, groupCount: this.#groupCount, groupNames: this.#groupNames };
  }

  #alternatives(): PatternNode {
    const parts = [this.#sequence()];
    while (this.#skip('|')) parts.push(this.#sequence());
    return parts.length === 1 ? parts[0]! : { kind: 'alternatives', parts };
  }

  #sequence(): PatternNode {
    const parts: PatternNode[] = [];
    while (this.#at < this.#text.length && !this.#isAt('|') && !this.#isAt(')')) {
      const atom = this.#atom();
      if (atom !== null) parts.push(this.#repeated(atom));
    }
    return { kind: 'sequence', parts };
  }

  /** Null for a change of the flags. */
  #atom(): PatternNode | null {
    if (this.#skip('(')) return this.#nested(() => this.#group());
    if (this.#skip('[')) return { kind: 'set', set: this.#nested(() => this.#class()) };
    if (this.#skip('\\')) return this.#escape();
    if (this.#skip('.'))
      return { kind: 'set', set: inverse(this.#has('s') ? setOf('') : this.#has('d') ? setOf('\n\n') : lineTerminators) };
    if (this.#isAt('^') || this.#isAt('$')) {
      if (this.#has('m')) unsupported('^ or $ with the flag m');
      return this.#anchor(this.#text[this.#at++] === '^' ? 'start' : 'line-end');
    }
    const quantifier = this.#take(/[*+?{]/y);
    if (quantifier !== null) throw new TypeError(`${quantifier[0]} has nothing to repeat. Write \\${quantifier[0]} for the character`);
    return { kind: 'set', set: this.#range(this.#character()) };
  }

  #anchor(place: Extract<PatternNode, { kind: 'anchor' }>['place']): PatternNode {
    if (place === 'line-end' && this.#has('d')) unsupported('$ or \\Z with the flag d');
    return { kind: 'anchor', place };
  }

  #repeated(body: PatternNode): PatternNode {
    const found = this.#take(/(?:([*+?])|\{(\d+)(,(\d*))?\})([?+]?)/y);
    if (found === null) return body;
    const [text, sign, from, comma, to, mode] = found;
    if (mode === '+') unsupported(`the possessive quantifier ${text}`);
    const min = sign === undefined ? Number(from) : sign === '+' ? 1 : 0;
    const max = sign === '?' ? 1 : sign !== undefined || to === '' ? Infinity : comma === undefined ? min : Number(to);
    if (max < min || min >= 2 ** 31 || (max >= 2 ** 31 && to !== undefined && to !== ''))
      throw new TypeError(`${text} is not a valid range`);
    return { kind: 'repetition', min, max, isLazy: mode === '?', body };
  }

  #group(): PatternNode | null {
    const outerFlags = this.#flags;
    const body = (): PatternNode => {
      const inside = this.#alternatives();
      if (!this.#skip(')')) throw new TypeError('missing closing )');
      this.#flags = outerFlags;
      return inside;
    };
    const lookaround = this.#take(/\?<?[=!]/y);
    if (lookaround !== null) return { kind: 'lookaround', opening: `(${lookaround[0]}`, body: body() };
    const flags = this.#take(/\?([a-zA-Z]*)(?:-([a-zA-Z]*))?([:)])/y);
    if (flags !== null) {
      this.#changeFlags(flags[1]!, flags[2] ?? '');
      return flags[3] === ')' ? null : { kind: 'group', number: null, body: body() };
    }
    const name = this.#take(/\?<([a-zA-Z][a-zA-Z0-9]*)>/y)?.[1];
    if (name === undefined && this.#isAt('?')) unsupported(`the group (${this.#text.slice(this.#at, this.#at + 2)}…)`);
    const number = ++this.#groupCount;
    if (name !== undefined && this.#groupNames.has(name)) throw new TypeError(`two groups have the name ${name}`);
    if (name !== undefined) this.#groupNames.set(name, number);
    return { kind: 'group', number, body: body() };
  }

  #changeFlags(set: string, cleared: string): void {
    const unknown = /[^idmsu]/.exec(set) ?? /[^idmsuxU]/.exec(cleared);
    if (unknown !== null) unsupported(`the flag ${unknown[0]}`);
    this.#flags = [...new Set(this.#flags + set)].filter((flag) => !cleared.includes(flag)).join('');
    if (this.#has('i') && this.#has('u')) unsupported('the flag u together with i');
  }

  #escape(): PatternNode {
    const place = anchors.get(this.#text[this.#at] ?? '');
    if (place !== undefined) {
      this.#at++;
      return this.#anchor(place);
    }
    const reference = this.#take(/[1-9]|k<([a-zA-Z][a-zA-Z0-9]*)>/y);
    if (reference === null) return { kind: 'set', set: this.#escapedSet() ?? this.#range(this.#escapedCharacter()) };
    if (this.#has('i')) unsupported('a backreference with the flag i');
    if (reference[1] !== undefined) return { kind: 'backreference', number: this.#groupNames.get(reference[1]) ?? Infinity };
    let number = Number(reference[0]);
    while (/\d/.test(this.#text[this.#at] ?? '') && number * 10 + Number(this.#text[this.#at]) <= this.#groupCount)
      number = number * 10 + Number(this.#text[this.#at++]);
    return { kind: 'backreference', number };
  }

  /** The part after `[`. A `^` inverts everything, and `&&` binds less than the members do. */
  #class(): CharacterSet {
    const isInverted = this.#skip('^');
    const operands: CharacterSet[][] = [[]];
    do {
      if (this.#at >= this.#text.length) throw new TypeError('missing closing ]');
      // What Java makes of a further & depends on the members around it.
      if (operands.length > 1 && this.#isAt('&') && !this.#isAt('&&')) unsupported('& after && in a character class');
      if (this.#skip('&&')) operands.push([]);
      else operands.at(-1)!.push(this.#member());
    } while (!this.#skip(']'));
    if (operands.some((members) => members.length === 0)) unsupported('&& without members on both sides');
    const sets = operands.map((members) => union(members) ?? unsupported('an inverted Unicode property inside another character class'));
    const set = intersection(sets) ?? unsupported('&& with a Unicode property');
    return isInverted ? inverse(set) : set;
  }

  #member(): CharacterSet {
    if (this.#skip('[')) return this.#nested(() => this.#class());
    const isEscaped = this.#skip('\\');
    if (isEscaped && this.#isAt('v-')) unsupported('\\v at the start of a range');
    const set = isEscaped ? this.#escapedSet() : null;
    if (set !== null) return set;
    const first = isEscaped ? this.#escapedCharacter() : this.#character();
    if (this.#take(/-(?=[^[\]])/y) === null) return this.#range(first);
    const last = this.#skip('\\') ? this.#escapedCharacter() : this.#character();
    if (last < first) throw new TypeError(`${String.fromCodePoint(first)}-${String.fromCodePoint(last)} is not a valid range`);
    return this.#range(first, last);
  }

  /** The part after a backslash. Null if it does not stand for a set. */
  #escapedSet(): CharacterSet | null {
    const found = this.#take(/[dwshvDWSHV]|[pP](?:\{([^}]*)\}|([A-Z]))/y);
    if (found === null) return null;
    const letter = found[0][0]!;
    const isInverted = letter !== letter.toLowerCase();
    const name = found[1] ?? found[2];
    const known = name === undefined ? escapedSets.get(letter.toLowerCase()) : posixSets.get(name);
    if (known !== undefined) {
      const set = this.#has('i') ? inBothCases(known) : known;
      return isInverted ? inverse(set) : set;
    }
    const asCategory = name!.replace(/^(?:Is|gc=|general_category=)/, '');
    const asScript = /^(?:Is|sc=|script=)(.*)$/.exec(name!)?.[1] ?? '';
    const isScript = scripts.has(asScript);
    if (!isScript && !category.test(asCategory)) unsupported(`the property \\${found[0]}`);
    if (this.#has('i') && /^L[ult]$/.test(asCategory)) unsupported(`\\${found[0]} with the flag i`);
    return setOfRanges([], [{ name: isScript ? asScript : asCategory, isScript, isInverted }]);
  }

  /** The part after a backslash. */
  #escapedCharacter(): number {
    const pair = this.#take(/u([dD][89abAB][\da-fA-F]{2})\\u([dD][c-fC-F][\da-fA-F]{2})/y);
    if (pair !== null) return String.fromCharCode(Number.parseInt(pair[1]!, 16), Number.parseInt(pair[2]!, 16)).codePointAt(0)!;
    const hex = this.#take(/x([\da-fA-F]{2})|x\{([\da-fA-F]+)\}|u([\da-fA-F]{4})/y);
    if (hex !== null) return checked(Number.parseInt(hex[1] ?? hex[2] ?? hex[3]!, 16));
    const octal = this.#take(/0(?:[0-3][0-7]{2}|[0-7]{1,2})/y);
    if (octal !== null) return Number.parseInt(octal[0], 8);
    const control = this.#take(/c([ -~])/y);
    if (control !== null) return control[1]!.charCodeAt(0) ^ 64;
    const letter = this.#take(/[a-zA-Z\d]/y)?.[0];
    if (letter !== undefined) return controlCharacters.get(letter) ?? unsupported(`the escape \\${letter} at this place`);
    if (this.#at >= this.#text.length) throw new TypeError('the pattern ends with a backslash');
    return this.#character();
  }

  #character(): number {
    const code = checked(this.#text.codePointAt(this.#at)!);
    this.#at += code > 0xffff ? 2 : 1;
    return code;
  }

  #range(first: number, last = first): CharacterSet {
    const set = setOfRanges([[first, last]]);
    return this.#has('i') ? inBothCases(set) : set;
  }

  #nested<T>(read: () => T): T {
    if (++this.#depth > MAX_DEPTH) throw new TypeError(`the pattern is nested more than ${MAX_DEPTH} levels deep`);
    const result = read();
    this.#depth--;
    return result;
  }

  #has(flag: string): boolean {
    return this.#flags.includes(flag);
  }

  #isAt(text: string): boolean {
    return this.#text.startsWith(text, this.#at);
  }

  #skip(text: string): boolean {
    if (!this.#isAt(text)) return false;
    this.#at += text.length;
    return true;
  }

  #take(sticky: RegExp): RegExpExecArray | null {
    sticky.lastIndex = this.#at;
    const found = sticky.exec(this.#text);
    if (found !== null) this.#at = sticky.lastIndex;
    return found;
  }
}

function checked(code: number): number {
  if (code > MAX_CODE_POINT) throw new TypeError('a character is above U+10FFFF');
  return code >= 0xd8_00 && code <= 0xdf_ff ? unsupported('half of a surrogate pair') : code;
}
