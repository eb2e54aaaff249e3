/** JSONata rules, mostly used for migrations. Expressions come from the registry, so their time and the time of patterns are limited. */
import { patternSizeProblem } from '@millrace/config/patterns';
import jsonata from 'jsonata';
import { RE2JS } from 're2js';
import { RuleError, type RuleExecutor } from './rule-context.js';

/** Has the `exec` of RegExp, but runs in linear time. */
class LinearPattern {
  lastIndex = 0;
  readonly #pattern: RE2JS;

  /** @throws for look-around and back references, which cannot run in linear time */
  constructor(pattern: RegExp) {
    const flags =
      (pattern.ignoreCase ? RE2JS.CASE_INSENSITIVE : 0) | (pattern.multiline ? RE2JS.MULTILINE : 0) | (pattern.dotAll ? RE2JS.DOTALL : 0);
    const source = RE2JS.translateRegExp(pattern.source);
    const problem = patternSizeProblem(source, undefined, pattern.ignoreCase);
    if (problem !== null) throw new Error(problem);
    this.#pattern = RE2JS.compile(source, flags);
  }

  exec(text: string): (string[] & { index: number; input: string }) | null {
    const matcher = this.#pattern.matcher(text);
    if (this.lastIndex > text.length || !matcher.find(this.lastIndex)) return null;
    this.lastIndex = matcher.end();
    const groups = Array.from({ length: matcher.groupCount() + 1 }, (_, group) => matcher.group(group) ?? '');
    return Object.assign(groups, { index: matcher.start(), input: text });
  }
}

const expressions = new Map<string, jsonata.Expression>();
const MAX_EXPRESSIONS = 1_000;

/** Limits for one evaluation, so that a hostile expression ends. */
const limits: jsonata.JsonataOptions = {
  timeout: 5_000,
  stack: 500,
  sequence: 1_000_000,
  // JSONata constructs it from a RegExp and calls only `exec`.
  RegexEngine: LinearPattern as unknown as RegExpConstructor,
};

export const jsonataRules: RuleExecutor = {
  type: 'JSONATA',
  run: async (value, { rule, codec }) => {
    if (rule.expr === undefined) throw new RuleError(rule, 'the rule has no expression');
    const plain = codec === undefined ? value : codec.toPlain(value);
    const result: unknown = plainOf(await expressionOf(rule.expr).evaluate(plain));
    return codec === undefined || rule.kind === 'CONDITION' ? result : codec.fromPlain(result, value);
  },
};

function expressionOf(text: string): jsonata.Expression {
  const known = expressions.get(text);
  if (known !== undefined) return known;
  const expression = jsonata(text, limits);
  if (expressions.size >= MAX_EXPRESSIONS) expressions.clear();
  expressions.set(text, expression);
  return expression;
}

/** Removes the properties that JSONata adds to arrays. */
function plainOf(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(plainOf);
  if (typeof value !== 'object' || value === null || value.constructor !== Object) return value;
  return Object.fromEntries(Object.entries(value).map(([key, member]) => [key, plainOf(member)]));
}
