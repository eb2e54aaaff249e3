/** Sets of characters, as Java's patterns write them in brackets and escapes. */

const LAST_CODE_POINT = 0x10_ffff;
const CASE_DISTANCE = 32;

export type Range = readonly [first: number, last: number];

export interface CharacterSet {
  /** Sorted, with gaps between them. */
  readonly ranges: readonly Range[];
  /** Unicode properties stay names, because each engine has its own tables. */
  readonly properties: readonly UnicodeProperty[];
  /** Only a set with properties needs this: without any, the ranges themselves are inverted. */
  readonly isInverted: boolean;
}

export interface UnicodeProperty {
  readonly name: string;
  readonly isScript: boolean;
  readonly isInverted: boolean;
}

export function setOfRanges(ranges: readonly Range[], properties: readonly UnicodeProperty[] = []): CharacterSet {
  const joined: [number, number][] = [];
  for (const [first, last] of ranges.toSorted((a, b) => a[0] - b[0])) {
    const before = joined.at(-1);
    if (before !== undefined && first <= before[1] + 1) before[1] = Math.max(before[1], last);
    else joined.push([first, last]);
  }
  return { ranges: joined, properties, isInverted: false };
}

/** @param pairs the first and the last character of each range, such as `azAZ` */
export function setOf(pairs: string): CharacterSet {
  return setOfRanges(Array.from({ length: pairs.length / 2 }, (_, at) => [pairs.charCodeAt(2 * at), pairs.charCodeAt(2 * at + 1)]));
}

export function inverse(set: CharacterSet): CharacterSet {
  if (set.properties.length > 0) return { ...set, isInverted: !set.isInverted };
  const gaps: Range[] = [];
  let next = 0;
  for (const [first, last] of set.ranges) {
    if (first > next) gaps.push([next, first - 1]);
    next = last + 1;
  }
  return setOfRanges(next > LAST_CODE_POINT ? gaps : [...gaps, [next, LAST_CODE_POINT]]);
}

/** Null if the result cannot be written without the tables of Unicode. */
export function union(sets: readonly CharacterSet[]): CharacterSet | null {
  if (sets.length === 1) return sets[0]!;
  if (sets.some(({ isInverted }) => isInverted)) return null;
  return setOfRanges(
    sets.flatMap(({ ranges }) => ranges),
    sets.flatMap(({ properties }) => properties),
  );
}

/** Null if the result cannot be written without the tables of Unicode. */
export function intersection(sets: readonly CharacterSet[]): CharacterSet | null {
  if (sets.length === 1) return sets[0]!;
  return sets.some(({ properties }) => properties.length > 0) ? null : inverse(union(sets.map(inverse))!);
}

/** Adds the other case of each letter. Java does that for ASCII only, unless the flag `u` is set. */
export function inBothCases({ ranges, properties }: CharacterSet): CharacterSet {
  const moved = (from: number, to: number, distance: number): Range[] =>
    ranges.flatMap(([first, last]): Range[] =>
      first > to || last < from ? [] : [[Math.max(first, from) + distance, Math.min(last, to) + distance]],
    );
  return setOfRanges([...ranges, ...moved(0x41, 0x5a, CASE_DISTANCE), ...moved(0x61, 0x7a, -CASE_DISTANCE)], properties);
}

export function hasLastCodePoint({ ranges }: CharacterSet): boolean {
  return ranges.at(-1)?.[1] === LAST_CODE_POINT;
}

export const lineTerminators: CharacterSet = setOf('\n\n\r\r\u0085\u0085\u2028\u2029');

/** By the letter of the escape. Its capital letter means the inverse. */
export const escapedSets: ReadonlyMap<string, CharacterSet> = new Map([
  ['d', setOf('09')],
  ['w', setOf('09AZaz__')],
  ['s', setOf('\t\r  ')],
  ['h', setOf('\t\t  \u00a0\u00a0\u1680\u1680\u180e\u180e\u2000\u200a\u202f\u202f\u205f\u205f\u3000\u3000')],
  ['v', setOf('\n\r\u0085\u0085\u2028\u2029')],
]);

/** The names of POSIX, which stand for ASCII only. */
export const posixSets: ReadonlyMap<string, CharacterSet> = new Map(
  Object.entries({
    Lower: 'az',
    Upper: 'AZ',
    ASCII: '\0\u007f',
    Alpha: 'azAZ',
    Digit: '09',
    Alnum: 'azAZ09',
    Punct: '!/:@[`{~',
    Graph: '!~',
    Print: ' ~',
    Blank: '  \t\t',
    Cntrl: '\0\u001f\u007f\u007f',
    XDigit: '09afAF',
    Space: '\t\r  ',
  }).map(([name, pairs]) => [name, setOf(pairs)]),
);
