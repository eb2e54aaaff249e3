/** Patterns from pieces of Java's syntax, valid or not, and what the translated ones match. */
import { translateJavaPattern } from '@millrace/config/patterns';
import { seededRandom } from '@millrace/platform/simulated';
import { RE2JS } from 're2js';

const words = (text: string): string[] => text.split(/\s+/);
const members = words(String.raw`a b c A B a-c A-b 0-9 - _ & ^ ] . \d \w \W \s \S \h \v \n \r \- \] \x41 \0141 \u0062 \cJ \e \Qa-\E \Q1\E é
  \p{Alpha} \P{Lower} \p{Upper} \p{Punct} \p{L} \P{L} \p{Lu} \pN \p{IsLatin} && && [ab] [^a] [^b-c] [:alpha:]`);
const atoms = words(String.raw`a a a b b c A 1 . . - , ] } é ^ $ \A \z \Z \b \B \. \\ \d \w \W \s \n \r \1 \2 \k<n> \Qa.\E \Q \E \R \x{62}
  \p{Alnum} \p{Lower} \p{L} (?i) (?s) (?-i) (?d) (?m) [ ( ) { *`);
const openings = words('( ( ( ( (?: (?: (?i: (?s: (?<n> (?= (?! (?<= (?<! (?>');
const quantifiers = words('* + ? * + ? *? +? ?? {2} {0} {1,2} {0,2}? {2,} ++');
const letters = [...'aaaabbbcAB1-_&].,: \n\r\u000b\u0085\u00a0'];

export interface PatternCase {
  readonly pattern: string;
  readonly texts: readonly string[];
}

export function randomPatterns(seed: number, count: number): PatternCase[] {
  const random = seededRandom(seed);
  const pick = (choices: readonly string[]): string => choices[random.below(choices.length)]!;
  const some = (least: number, most: number, one: () => string): string[] =>
    Array.from({ length: least + random.below(most - least + 1) }, one);
  const atom = (depth: number): string => {
    const kind = random.below(10);
    if (kind < 2) return `[${pick(['', '', '^'])}${some(1, 4, () => pick(members)).join('')}]`;
    return kind < 5 && depth < 3 ? `${pick(openings)}${alternatives(depth + 1)})` : pick(atoms);
  };
  const sequence = (depth: number): string => some(depth === 0 ? 1 : 0, 3, () => atom(depth) + pick(['', '', pick(quantifiers)])).join('');
  const alternatives = (depth: number): string => some(1, 2, () => sequence(depth)).join('|');
  return Array.from({ length: count }, () => {
    const pattern = alternatives(0);
    // Before version 19, Java counts letters outside ASCII as parts of words for \b.
    const usable = /\\[bB]/.test(pattern) ? letters : [...letters, 'é', 'É'];
    return { pattern, texts: some(20, 20, () => some(0, 4, () => pick(usable)).join('')) };
  });
}

export const base64 = (text: string): string => Buffer.from(text).toString('base64');

/** One result for each text, as `MatchPatterns.java` writes it, or only whether the whole text matches. Null if the pattern is refused. */
export function translatedResults({ pattern, texts }: PatternCase, engine: 're2' | 'javascript', readsGroups: boolean): string[] | null {
  let source: string;
  try {
    source = translateJavaPattern(pattern, engine, { readsGroups }).source;
  } catch (error) {
    if (error instanceof TypeError && !/^Cannot |too large$/.test(error.message)) return null;
    throw error;
  }
  const compile = (text: string) => (engine === 're2' ? RE2JS.compile(text) : new RegExp(text, 'u'));
  const [whole, anywhere] = [compile(`^(?:${source})$`), compile(source)];
  return texts.map((text) => {
    const groups: (string | undefined)[] = readsGroups ? [...(anywhere.exec(text) ?? [])] : [];
    return [whole.test(text), ...groups.map((group) => base64(group ?? ''))].join();
  });
}
