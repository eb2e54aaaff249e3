/**
 * Kafka's settings and tools take patterns of `java.util.regex`. JavaScript and RE2 accept many of them with another meaning, so each goes
 * through this translator: the result matches what Java matches, or the pattern is refused.
 */
import { type CharacterSet, hasLastCodePoint, intersection, inverse, lineTerminators } from './character-set.js';
import { parseJavaPattern, type PatternNode, unsupported } from './parse-java-pattern.js';
import { patternSizeProblem } from './pattern-size.js';

/**
 * RE2 runs in linear time. When it searches, `$` does not match before a line break that ends the text. JavaScript also has lookarounds and
 * backreferences, and needs the flag `u`.
 */
export type PatternEngine = 're2' | 'javascript';

export interface TranslateOptions {
  /** Whether the caller reads groups or the place of a match. Otherwise it only asks whether a whole text matches. */
  readonly readsGroups?: boolean;
  /** Java's `CASE_INSENSITIVE`. */
  readonly ignoresCase?: boolean;
}

export interface PatternGroups {
  readonly groupCount: number;
  readonly groupNames: Readonly<Record<string, number>>;
}

export interface TranslatedPattern extends PatternGroups {
  /** Its groups have Java's numbers, and no names. */
  readonly source: string;
}

const MAX_RE2_COUNT = 1000;

/** @throws TypeError with the reason */
export function translateJavaPattern(pattern: string, engine: PatternEngine, options: TranslateOptions = {}): TranslatedPattern {
  // RegExp does not expand counted repetitions, and only operators write patterns for it.
  if (engine === 're2') refuseLarge(pattern);
  const { tree, groupCount, groupNames } = parseJavaPattern(pattern, options.ignoresCase === true);
  const readsGroups = options.readsGroups === true || contains(tree, ({ kind }) => kind === 'backreference');
  const source = new PatternWriter(engine, readsGroups).write(tree);
  if (engine === 're2') {
    passesLineEnd(tree, false);
    refuseLarge(source, Infinity);
  } else refuseUncompilable(source);
  return { source, groupCount, groupNames: Object.fromEntries(groupNames) };
}

/** Matches whole texts, as `Matcher.matches` does. It can take exponential time, as in Java. @throws TypeError with the reason */
export function wholeJavaPattern(pattern: string): RegExp {
  return new RegExp(`^(?:${translateJavaPattern(pattern, 'javascript').source})$`, 'u');
}

function refuseLarge(pattern: string, maxLength?: number): void {
  const problem = patternSizeProblem(pattern, maxLength);
  if (problem !== null) throw new TypeError(problem);
}

/** V8 compiles a pattern at its first use for each width of characters, and only then finds it too large. */
function refuseUncompilable(source: string): void {
  try {
    const compiled = new RegExp(source, 'u');
    for (const text of ['', '\u0100']) compiled.test(text);
  } catch (error) {
    throw new TypeError('the pattern is too large', { cause: error });
  }
}

class PatternWriter {
  readonly #isRe2: boolean;
  readonly #readsGroups: boolean;
  /** The groups that have certainly captured something at this place. */
  readonly #captured = new Set<number>();
  #uncertainDepth = 0;

  constructor(engine: PatternEngine, readsGroups: boolean) {
    this.#isRe2 = engine === 're2';
    this.#readsGroups = readsGroups;
  }

  write(node: PatternNode): string {
    switch (node.kind) {
      case 'set':
        return this.#set(node.set);
      case 'sequence':
        return node.parts.map((part) => this.write(part)).join('');
      case 'alternatives':
        return node.parts.map((part) => this.#uncertain(part)).join('|');
      case 'group': {
        const body = this.write(node.body);
        if (node.number !== null && this.#uncertainDepth === 0) this.#captured.add(node.number);
        return node.number === null ? `(?:${body})` : `(${body})`;
      }
      case 'lookaround':
        if (this.#isRe2) unsupported(`the ${node.opening.includes('<') ? 'lookbehind' : 'lookahead'} ${node.opening}…)`);
        if (this.#readsGroups && contains(node.body, isCapture)) unsupported('a capturing group inside a lookahead or lookbehind');
        if (node.opening.includes('<') && contains(node.body, (part) => part.kind === 'repetition' && part.max === Infinity))
          unsupported('a lookbehind without a maximum length');
        return `${node.opening}${this.#uncertain(node.body)})`;
      case 'repetition':
        return this.#repetition(node);
      case 'anchor':
        return this.#anchor(node.place);
      case 'backreference':
        if (this.#isRe2) unsupported('a backreference');
        // Such a reference matches nothing in Java, and the empty text in JavaScript.
        if (!this.#captured.has(node.number)) unsupported('a backreference to a group that may have captured nothing');
        return `(?:\\${node.number})`;
    }
  }

  #uncertain(node: PatternNode): string {
    this.#uncertainDepth++;
    const source = this.write(node);
    this.#uncertainDepth--;
    return source;
  }

  #repetition({ body, min, max, isLazy }: Extract<PatternNode, { kind: 'repetition' }>): string {
    // Java ends a loop after a round that matched nothing, also before the minimum, and keeps its groups. The other engines do neither.
    if (max > 1 && mayBeEmpty(body) && (this.#readsGroups || (min > 1 && contains(body, isAssertion))))
      unsupported('repeating a part that can match the empty text');
    // JavaScript forgets the groups of the round before.
    if (!this.#isRe2 && this.#readsGroups && max > 1 && hasOptionalCapture(body))
      unsupported('an optional capturing group inside a repetition');
    if (this.#isRe2 && (max === Infinity ? min : max) > MAX_RE2_COUNT) unsupported(`a count above ${MAX_RE2_COUNT}`);
    const inner = this.#uncertain(body);
    const atom = body.kind === 'set' || body.kind === 'group' ? inner : `(?:${inner})`;
    // JavaScript does not let `?` take a part that matches nothing.
    if (min === 0 && max === 1 && mayBeEmpty(body)) return isLazy ? `(?:|${atom})` : `(?:${atom}|)`;
    return `${atom}{${min},${max === Infinity ? '' : max}}${isLazy ? '?' : ''}`;
  }

  #anchor(place: Extract<PatternNode, { kind: 'anchor' }>['place']): string {
    if (place === 'word-boundary') return '\\b';
    if (place === 'no-word-boundary') return '\\B';
    if (place === 'start') return '^';
    return place === 'end' || this.#isRe2 ? '$' : '(?=(?:\\r\\n|(?<!\\r)\\n|[\\r\\u0085\\u2028\\u2029])?$)';
  }

  #set(set: CharacterSet): string {
    const [only] = set.ranges;
    const isPlain = set.properties.length === 0;
    if (isPlain && set.ranges.length === 1 && only![0] === only![1]) return this.#character(only![0]);
    const isInverted = isPlain ? hasLastCodePoint(set) : set.isInverted;
    const { ranges, properties } = isPlain && isInverted ? inverse(set) : set;
    if (isPlain && ranges.length === 0) return isInverted ? '[\\s\\S]' : '[^\\s\\S]';
    const members = [
      ...ranges.map(([first, last]) => (first === last ? this.#character(first) : `${this.#character(first)}-${this.#character(last)}`)),
      ...properties.map((one) => `\\${one.isInverted ? 'P' : 'p'}{${one.isScript && !this.#isRe2 ? 'Script=' : ''}${one.name}}`),
    ];
    return `[${isInverted ? '^' : ''}${members.join('')}]`;
  }

  #character(code: number): string {
    const char = String.fromCodePoint(code);
    return /^[\w ,:<=>@]$/.test(char) ? char : `\\${this.#isRe2 ? 'x' : 'u'}{${code.toString(16)}}`;
  }
}

/**
 * Returns whether a match may have passed a `$` after the node. RE2 cannot stop before a final line terminator, which makes no difference
 * unless the pattern goes on to match that terminator.
 */
function passesLineEnd(node: PatternNode, hasPassed: boolean): boolean {
  switch (node.kind) {
    case 'set':
      if (hasPassed && intersection([node.set, lineTerminators])?.ranges.length !== 0) unsupported('matching a line break after $');
      return false;
    case 'sequence':
      return node.parts.reduce((passed, part) => passesLineEnd(part, passed), hasPassed);
    case 'alternatives':
      return node.parts.map((part) => passesLineEnd(part, hasPassed)).includes(true);
    case 'repetition': {
      const after = passesLineEnd(node.body, hasPassed);
      if (after && !hasPassed && node.max > 1) passesLineEnd(node.body, true);
      return after || (hasPassed && node.min === 0);
    }
    case 'anchor':
      return hasPassed || node.place === 'line-end';
    default:
      return 'body' in node ? passesLineEnd(node.body, hasPassed) : hasPassed;
  }
}

function mayBeEmpty(node: PatternNode): boolean {
  if (node.kind === 'sequence') return node.parts.every(mayBeEmpty);
  if (node.kind === 'alternatives') return node.parts.some(mayBeEmpty);
  if (node.kind === 'repetition') return node.min === 0 || mayBeEmpty(node.body);
  return node.kind === 'group' ? mayBeEmpty(node.body) : node.kind !== 'set';
}

function hasOptionalCapture(node: PatternNode): boolean {
  if (node.kind === 'alternatives' || (node.kind === 'repetition' && node.min === 0)) return contains(node, isCapture);
  return childrenOf(node).some(hasOptionalCapture);
}

function isCapture(node: PatternNode): boolean {
  return node.kind === 'group' && node.number !== null;
}

function isAssertion({ kind }: PatternNode): boolean {
  return kind === 'anchor' || kind === 'lookaround';
}

function contains(node: PatternNode, isWanted: (node: PatternNode) => boolean): boolean {
  return isWanted(node) || childrenOf(node).some((child) => contains(child, isWanted));
}

function childrenOf(node: PatternNode): readonly PatternNode[] {
  return 'parts' in node ? node.parts : 'body' in node ? [node.body] : [];
}
