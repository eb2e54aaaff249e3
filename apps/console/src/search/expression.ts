/** Filters in Google's Common Expression Language (CEL), over the typed values of a record. An expression cannot run code. */
import { Environment } from '@marcbachmann/cel-js';
import { PatternCache, patternSizeProblem } from '@millrace/config/patterns';
import { JsonNumber, readJson } from '@millrace/text';
import { RE2JS } from 're2js';
import { calculate, compare, Decimal, exactNumber, type ExactNumber } from './exact-number.js';
import { FilterError, type Misfit, type SearchedPart, type SearchedRecord, type Verdict } from './filter-messages.js';

/** Reads the values of a record, and returns the function that evaluates the expression on them. */
export type ExpressionFilter = (record: SearchedRecord) => () => Verdict;

interface Node {
  readonly op: string;
  readonly args: unknown;
  readonly start: number;
  readonly end: number;
}

const TIMESTAMP = 'google.protobuf.Timestamp';
const MAX_MESSAGE_CHARS = 200;
const typeNames = {
  string: 'a string',
  bool: 'true or false',
  [TIMESTAMP]: 'a timestamp',
  int: 'a number',
  double: 'a number',
  decimal: 'a number',
  list: 'a list',
  map: 'an object',
};

const patterns = new PatternCache((pattern) => {
  const problem = patternSizeProblem(pattern);
  if (problem !== null) throw new FilterError(`regex(): ${problem}`);
  try {
    return RE2JS.compile(pattern);
  } catch (error) {
    throw new FilterError(`regex(): ${(error as Error).message}`);
  }
});

/** In CEL, values of different types are unequal without an error. This notes it for the record that is being evaluated. */
let unlikeTypes: string | null = null;

const environment = new Environment({ homogeneousAggregateLiterals: false })
  .registerType('decimal', Decimal)
  .registerVariable('key', 'dyn')
  .registerVariable('value', 'dyn')
  .registerVariable('headers', 'map<string, string>')
  .registerVariable('partition', 'int')
  .registerVariable('offset', 'int')
  .registerVariable('timestamp', TIMESTAMP)
  .registerVariable('size', 'int')
  // `matches` of the library uses patterns that can take exponential time.
  .registerFunction('string.regex(string): bool', (text: string, pattern: string) => patterns.get(pattern).matcher(text).find())
  .registerFunction('decimal(string): dyn', exactNumber)
  .registerFunction('double(decimal): double', (number: Decimal) => Number(String(number)))
  .registerFunction('int(decimal): int', ({ unscaled, scale }: Decimal) => unscaled / 10n ** BigInt(scale))
  .registerFunction('string(decimal): string', String)
  .registerFunction(`timestamp(${TIMESTAMP}): ${TIMESTAMP}`, (time: Date) => time)
  .registerFunction('checkedList(dyn, dyn): dyn', checkedList)
  .registerOperator('-decimal', ({ unscaled, scale }: Decimal) => new Decimal(-unscaled, scale));
addNumberOperators();
addUnlikeTypes();

/** @throws FilterError if the expression is wrong */
export function expressionFilter(expression: string): ExpressionFilter {
  const nodes = nodesOf(parsed(expression).ast);
  if (nodes.some(({ op, args }) => (op === 'rcall' || op === 'call') && (args as unknown[])[0] === 'matches'))
    throw new FilterError('matches() is not available. Use regex(), such as value.name.regex("^a.*z$")');
  const exact = withTrueDivisions(withExactNumbers(expression, nodes));
  const check = parsed(exact).check();
  if (!check.valid) throw new FilterError(check.error?.message ?? 'the expression is wrong');
  if (check.type !== 'bool' && check.type !== 'dyn')
    throw new FilterError(`the expression returns ${check.type}, but a filter must return true or false`);
  const evaluate = parsed(withCheckedLists(exact));
  const uses = new Set(nodes.flatMap(({ op, args }) => (op === 'id' ? [args] : [])));
  return ({ partition, offset, timestamp, size, key, value, headers }) => {
    const variables = {
      key: uses.has('key') ? valueOf(key) : null,
      value: uses.has('value') ? valueOf(value) : null,
      headers: new Map(headers),
      partition: BigInt(partition),
      offset: BigInt(offset),
      timestamp: new Date(timestamp),
      size: BigInt(size),
    };
    return () => verdictOf(() => evaluate(variables));
  };
}

function verdictOf(evaluate: () => unknown): Verdict {
  unlikeTypes = null;
  try {
    const result = evaluate();
    if (typeof result !== 'boolean') return { isMissing: false, message: 'the result is neither true nor false' };
    return result || unlikeTypes === null ? result : { isMissing: false, message: unlikeTypes };
  } catch (error) {
    if (error instanceof FilterError) throw error;
    return misfitOf(error as Error & { code?: string; summary?: string });
  }
}

function misfitOf({ code, summary, message }: Error & { code?: string; summary?: string }): Misfit {
  const text = (summary ?? message).replaceAll(/dyn<([\w.]+)>/g, '$1').replaceAll(TIMESTAMP, 'timestamp');
  // An optional field without a value is as good as absent.
  const isMissing = code === 'no_such_key' || /overload.*\bnull\b/.test(text);
  return { isMissing, message: text.replace(/^no such overload: /, 'there is no operation ').slice(0, MAX_MESSAGE_CHARS) };
}

function parsed(expression: string): ReturnType<Environment['parse']> {
  try {
    return environment.parse(expression);
  } catch (error) {
    throw new FilterError((error as Error).message);
  }
}

/** The library would round a literal with more digits than a double has. */
function withExactNumbers(expression: string, nodes: readonly Node[]): string {
  const doubles = nodes.filter(({ op, args }) => op === 'value' && typeof args === 'number');
  let exact = expression;
  for (const { start, end } of doubles.toSorted((left, right) => right.start - left.start)) {
    const text = expression.slice(start, end);
    if (typeof exactNumber(text) !== 'number') exact = `${exact.slice(0, start)}decimal("${text}")${exact.slice(end)}`;
  }
  return exact;
}

/** The library truncates a quotient of its integers, such as `offset`, so `a / b` becomes `a * 1.0 / b`. A field is never such an integer. */
function withTrueDivisions(expression: string): string {
  const dividends = nodesOf(parsed(expression).ast).flatMap(({ op, args }) => (op === '/' ? [(args as Node[])[0]!] : []));
  return dividends
    .filter(({ op }) => op !== '.')
    .map(({ end }) => expression.indexOf('/', end))
    .toSorted((left, right) => right - left)
    .reduce((result, at) => `${result.slice(0, at)}* 1.0 ${result.slice(at)}`, expression);
}

/** The library's `in` passes by the operators that note unlike types, so `a in b` becomes `a in checkedList(a, b)`. */
function withCheckedLists(expression: string): string {
  const textOf = ({ start, end }: Node): string => expression.slice(start, end);
  const insertions = nodesOf(parsed(expression).ast).flatMap(({ op, args }) => {
    if (op !== 'in') return [];
    const [item, list] = args as [Node, Node];
    if (!isWhole(textOf(item)) || !isWhole(textOf(list))) return [];
    return [
      { at: list.start, text: ` checkedList(${textOf(item)}, ` },
      { at: list.end, text: ')' },
    ];
  });
  return insertions
    .toSorted((left, right) => right.at - left.at)
    .reduce((result, { at, text }) => result.slice(0, at) + text + result.slice(at), expression);
}

/** The range of a node leaves out a parenthesis at its edge, as in `a + b) * 2`. */
function isWhole(text: string): boolean {
  try {
    environment.parse(text);
    return true;
  } catch {
    return false;
  }
}

function checkedList(item: unknown, list: unknown): unknown {
  if (item === null || !Array.isArray(list)) return list;
  const name = typeNameOf(item);
  const others = list.filter((one) => one !== null).map(typeNameOf);
  if (others.length > 0 && !others.includes(name)) unlikeTypes = `${name} is compared with ${others[0]}`;
  return list;
}

function typeNameOf(value: unknown): string {
  if (typeof value === 'string') return typeNames.string;
  if (typeof value === 'boolean') return typeNames.bool;
  if (typeof value !== 'object' || value instanceof Decimal) return typeNames.decimal;
  if (value instanceof Date) return typeNames[TIMESTAMP];
  return Array.isArray(value) ? typeNames.list : typeNames.map;
}

/** JSON does not tell 2 from 2.0, so all kinds of numbers work together, unlike in plain CEL. */
function addNumberOperators(): void {
  const kinds = ['int', 'double', 'decimal'];
  const orders = { '==': [0], '<': [-1], '<=': [-1, 0], '>': [1], '>=': [0, 1] };
  for (const [left, right] of kinds.flatMap((one) => kinds.map((other) => [one, other] as const))) {
    const hasDecimal = left === 'decimal' || right === 'decimal';
    for (const operator of ['+', '-', '*', '/', '%'] as const)
      if (hasDecimal || left !== right || (left === 'double' && operator === '%'))
        environment.registerOperator(`${left} ${operator} ${right}: dyn`, (a: ExactNumber, b: ExactNumber) => calculate(operator, a, b));
    for (const [operator, signs] of hasDecimal ? Object.entries(orders) : [])
      // The library adds the other order of an equality itself.
      if (operator !== '==' || left === 'decimal')
        environment.registerOperator(`${left} ${operator} ${right}`, (a: ExactNumber, b: ExactNumber) =>
          signs.includes(Math.sign(compare(a, b))),
        );
  }
}

function addUnlikeTypes(): void {
  const types = Object.entries(typeNames);
  for (const [index, [left, leftName]] of types.entries())
    for (const [right, rightName] of types.slice(index + 1).filter(([, name]) => name !== leftName))
      environment.registerOperator(`dyn<${left}> == ${right}`, () => {
        unlikeTypes = `${leftName} is compared with ${rightName}`;
        return false;
      });
}

function valueOf({ text, isJson, typed }: SearchedPart): unknown {
  if (typed !== undefined) return celValue(typed);
  if (text === null || !isJson) return text;
  try {
    return celValue(readJson(text));
  } catch {
    return text;
  }
}

/** Objects become Maps, because the library finds the type of an object by its member `constructor`. */
function celValue(value: unknown): unknown {
  if (typeof value === 'bigint' || value instanceof JsonNumber || value instanceof String) return exactNumber(String(value));
  // A large double must equal the literal with which it is shown.
  if (typeof value === 'number' && Math.abs(value) > Number.MAX_SAFE_INTEGER) return exactNumber(String(value));
  if (typeof value !== 'object' || value === null || value instanceof Date) return value;
  if (Array.isArray(value)) return value.map(celValue);
  return new Map(Array.from(value instanceof Map ? value : Object.entries(value), ([name, member]) => [name, celValue(member)]));
}

function nodesOf(tree: unknown): Node[] {
  if (Array.isArray(tree)) return tree.flatMap(nodesOf);
  if (typeof tree !== 'object' || tree === null || !('op' in tree) || !('args' in tree)) return [];
  return [tree as Node, ...nodesOf(tree.args)];
}
