/**
 * RE2 takes time in proportion to the text times the size of its program, and a short pattern can have a large program: `.{0,999}` has
 * 2,000 steps. So the size of a foreign pattern is estimated from its text before it is compiled.
 */

export const MAX_PATTERN_LENGTH = 32_767;
/** Enough for a list of 500 names of 39 characters. Compiling this much takes about a tenth of a second. */
export const MAX_PATTERN_SIZE = 20_000;
/** The size of a pattern times the characters that it reads without a pause. That takes about a tenth of a second at worst. */
export const MAX_PATTERN_WORK = 5_000_000;

/** Building the table of a Unicode property takes as long as this many steps. */
const PROPERTY_SIZE = 50;
/** Without regard to case, RE2 looks at each character of a range. This many take as long as one step. */
const FOLDED_PER_STEP = 50;
const LAST_FOLDED = 0x1_e9_43;

const escape = String.raw`\\(?:[pPx]\{[\w^=]{0,40}\}|x[\da-fA-F]{2}|[pP]?.)`;
const token = new RegExp(
  String.raw`(\\Q.*?(?:\\E|$))|(\[\^?\]?(?:\[:\^?[a-z]{1,6}:\]|\\.|[^\]\\])*\]?)|\{(\d+)(,(\d*))?\}|\((?:\?[a-zA-Z-]*[:)])?|${escape}|.`,
  'gsu',
);
const member = new RegExp(`(${escape}|.)(?:-(${escape}|[^\\]]))?`, 'gsu');

/** Why a pattern in the syntax of RE2 is too large to compile; null if it is not. */
export function patternSizeProblem(pattern: string, maxLength: number = MAX_PATTERN_LENGTH, ignoresCase = false): string | null {
  if (pattern.length > maxLength) return `the pattern has ${pattern.length} characters, but the limit is ${maxLength}`;
  if (patternSize(pattern, ignoresCase) <= MAX_PATTERN_SIZE) return null;
  return `the pattern has more than ${MAX_PATTERN_SIZE} steps with its repetitions written out. Use * or + instead of large counts`;
}

/** About the number of steps in the program, and not much less. It takes linear time, also for a pattern that is not valid. */
export function patternSize(pattern: string, ignoresCase = false): number {
  const isFolded = ignoresCase || /\(\?[a-zA-Z]{0,8}i|\(\?[a-zA-Z]{9}/.test(pattern);
  const outer: number[] = [];
  let size = 1;
  /** The size of the part that a count would repeat. */
  let last = 0;
  for (const [text, quoted, members, min, comma, max] of pattern.matchAll(token)) {
    if (min !== undefined) {
      const most = Math.max(1, Number(min), Number(max ?? 0));
      const repeated = Math.min(last * most + (comma === undefined ? 0 : Math.max(1, most - Number(min))), Number.MAX_SAFE_INTEGER);
      size += repeated - last;
      last = repeated;
    } else if (text[0] === '(' && !text.endsWith(')')) {
      outer.push(size);
      size = text === '(' ? 2 : 0;
      last = 1;
    } else if (text === ')' && outer.length > 0) {
      last = Math.max(1, size);
      size = outer.pop()! + last;
    } else if (text[0] === '(' || quoted !== undefined || '*+?'.includes(text)) {
      // A count after flags or after an empty quotation repeats the part before them.
      size += quoted?.length ?? 1;
      last += 1;
    } else {
      last = 1;
      size += 1 + tableSize(members ?? text, isFolded);
    }
  }
  return outer.reduce((sum, one) => sum + one, size);
}

/** What it costs once to build a set of characters. */
function tableSize(members: string, isFolded: boolean): number {
  if (members.length === 1) return 0;
  let size = 0;
  for (const [text, first, last] of members.matchAll(member)) {
    if (/\\[pP]/.test(text)) size += PROPERTY_SIZE;
    else if (isFolded && last !== undefined) size += Math.max(0, Math.min(codeOf(last), LAST_FOLDED) - codeOf(first!)) / FOLDED_PER_STEP;
  }
  return Math.floor(size);
}

/** Other escapes stand for small codes. */
function codeOf(character: string): number {
  return character.startsWith('\\x') ? Number.parseInt(character.replaceAll(/[\\x{}]/g, ''), 16) || 0 : character.codePointAt(0)!;
}
