/**
 * Translates a pattern of ECMAScript, the syntax of JSON Schema, into one that means the same to RE2. The two differ in `.`, `\s`, the
 * names of Unicode properties and the largest count.
 */
import { RegExpParser, type AST } from '@eslint-community/regexpp';
import { MAX_PATTERN_SIZE } from '@millrace/config/patterns';
import { characterRuns, type CharacterRuns } from './character-runs.js';

export interface Translated {
  readonly source: string;
  /** The characters and sets in the pattern, with its repetitions written out. */
  readonly size: number;
}

interface Part extends Translated {
  /** The largest product of nested counts. */
  readonly count: number;
}

/** RE2 rejects a larger count, and nested counts with a larger product. */
const MAX_COUNT = 1_000;
/** Listing the characters of a Unicode property counts as this many steps, which limits the properties in a pattern. */
const LISTING_SIZE = 250;
/** Limits the copies of a part that a large count needs. */
const MAX_SOURCE_LENGTH = 200_000;
const LAST_CODE_POINT = 0x10_ff_ff;
const EVERYTHING = String.raw`\x{0}-\x{10ffff}`;
/** Without the flag u, ECMAScript would read these as plain characters or halves of one, which no author of a schema intends. */
const foreignSyntax = /\\[pPaAzQ]|(?<!\\)\[\^?\][^[]*\]|\\x\{|\[:\^?[a-z]+:\]|[\u{10000}-\u{10ffff}]/u;

/** Returns undefined if the pattern is not one of ECMAScript, is too large, or has look-around or back references. */
export function translatedPattern(pattern: string): (Translated & { readonly runs: CharacterRuns | undefined }) | undefined {
  // Many schemas escape punctuation such as `\-`, which the flag u forbids.
  const strict = pattern.replaceAll(/\\(.)/gs, (escape, letter: string) =>
    /[ -/:-@_`~]/.test(letter) ? `\\x${letter.charCodeAt(0).toString(16)}` : escape,
  );
  const tree = parsed(strict, true) ?? (foreignSyntax.test(pattern) ? undefined : parsed(pattern, false));
  try {
    return tree === undefined ? undefined : { ...new Translator().pattern(tree), runs: characterRuns(tree) };
  } catch (error) {
    if (error instanceof RangeError) return undefined;
    throw error;
  }
}

function parsed(pattern: string, unicode: boolean): AST.Pattern | undefined {
  try {
    return new RegExpParser({ ecmaVersion: 2024 }).parsePattern(pattern, 0, pattern.length, { unicode });
  } catch {
    return undefined;
  }
}

class Translator {
  #listingSize = 0;

  pattern(tree: AST.Pattern): Translated {
    const { source, size } = this.#group(tree.alternatives);
    return { source, size: size + this.#listingSize };
  }

  #group(alternatives: readonly AST.Alternative[]): Part {
    let [size, count] = [0, 1];
    const sourceOf = (element: AST.Element): string => {
      const part = this.#element(element);
      size = limited(size + part.size);
      count = Math.max(count, part.count);
      return part.source;
    };
    const source = alternatives.map(({ elements }) => elements.map(sourceOf).join('')).join('|');
    return { source: `(?:${source})`, size: Math.max(1, size), count };
  }

  #element(node: AST.Element): Part {
    if (node.type === 'Group' || node.type === 'CapturingGroup') return this.#group(node.alternatives);
    if (node.type === 'Quantifier') return repeated(this.#element(node.element), node.min, node.max);
    return { source: this.#atom(node), size: 1, count: 1 };
  }

  #atom(node: AST.Element): string {
    if (node.type === 'Character') return character(node.value);
    if (node.type === 'Assertion' && node.kind !== 'lookahead' && node.kind !== 'lookbehind') return node.raw;
    if (node.type === 'CharacterSet') return node.kind === 'any' ? String.raw`[^\n\r\x{2028}\x{2029}]` : set(this.#member(node), false);
    if (node.type === 'CharacterClass') return set(node.elements.map((member) => this.#member(member)).join(''), node.negate);
    throw new RangeError(`RE2 does not support ${node.raw}`);
  }

  #member(node: AST.CharacterClassElement): string {
    if (node.type === 'Character') return character(node.value);
    if (node.type === 'CharacterClassRange') return `${character(node.min.value)}-${character(node.max.value)}`;
    if (/^\\(?:[dDwW]|[pP]\{[LMNPSZ][a-z]?\})$/.test(node.raw)) return node.raw;
    if (node.raw.length > 2) this.#listingSize = limited(this.#listingSize + LISTING_SIZE);
    return listed(node.raw);
  }
}

function limited(size: number): number {
  if (size > MAX_PATTERN_SIZE) throw new RangeError('the pattern is too large');
  return size;
}

function character(code: number): string {
  return `\\x{${code.toString(16)}}`;
}

/** RE2 has no syntax for an empty set. */
function set(members: string, isNegated: boolean): string {
  return members === '' ? set(EVERYTHING, !isNegated) : `[${isNegated ? '^' : ''}${members}]`;
}

function repeated({ source, size, count }: Part, min: number, max: number): Part {
  const most = Math.max(1, max === Infinity ? min : max);
  const total = limited(size * most);
  const step = Math.floor(MAX_COUNT / count);
  if (most <= step) return { source: `${source}{${min},${max === Infinity ? '' : max}}`, size: total, count: count * most };
  if ((source.length * most) / step > MAX_SOURCE_LENGTH) throw new RangeError('the pattern is too large');
  const exactly = (times: number): string => (times === 0 ? '' : `${source}{${times}}`);
  // A sequence of optional runs would mean the same, but RE2 would follow every way to divide the text among them.
  const upTo = (times: number): string => {
    if (times > step) return `(?:${exactly(step)}${upTo(times - step)}|${upTo(step - 1)})`;
    return times === 0 ? '' : `${source}{0,${times}}`;
  };
  const required = exactly(step).repeat(Math.floor(min / step)) + exactly(min % step);
  return { source: required + (max === Infinity ? `${source}*` : upTo(max - min)), size: total, count: count * step };
}

/** With this size, no block has both halves of a surrogate pair. */
const BLOCK_SIZE = 1_024;
/** All code points in order, 4 MB at most. */
const blocks: string[] = [];
/** A list has up to 16 KB. */
const MAX_LISTS = 100;
const lists = new Map<string, string>();

/** The ranges of an escape such as `\s` or `\p{Letter}`, as this JavaScript engine knows them. */
function listed(escape: string): string {
  const known = lists.get(escape);
  if (known !== undefined) return known;
  const runs = runsOf(escape);
  const ranges: [number, number][] = [];
  const add = (from: number, to: number): void => {
    const last = ranges.at(-1);
    if (last?.[1] === from - 1) last[1] = to;
    else ranges.push([from, to]);
  };
  // All white space is in the first plane, and the other planes take most of the time.
  const isSpace = escape.length === 2;
  for (let block = 0; block * BLOCK_SIZE <= (isSpace ? 0xff_ff : LAST_CODE_POINT); block++) {
    const first = block * BLOCK_SIZE;
    const text = (blocks[block] ??= String.fromCodePoint(...Array.from({ length: BLOCK_SIZE }, (_, index) => first + index)));
    const width = text.length / BLOCK_SIZE;
    for (const { index, 0: run } of text.matchAll(runs)) add(first + index / width, first + (index + run.length) / width - 1);
  }
  if (escape === '\\S') add(0x1_00_00, LAST_CODE_POINT);
  const list = ranges.map((range) => range.map(character).join('-')).join('');
  if (lists.size >= MAX_LISTS) lists.clear();
  lists.set(escape, list);
  return list;
}

function runsOf(escape: string): RegExp {
  try {
    return new RegExp(`${escape}+`, 'gu');
  } catch {
    throw new RangeError(`this version of Unicode does not have ${escape}`);
  }
}
