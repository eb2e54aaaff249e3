/**
 * Filters for records: text in the key, in a header or anywhere, and expressions in Google's Common Expression Language (CEL). An
 * expression cannot run code, and its loops have a time limit.
 */
import { MAX_PATTERN_WORK, PatternCache, patternSize, patternSizeProblem } from '@millrace/config/internal';
import { type Context, createContext, Script } from 'node:vm';
import { Environment } from '@marcbachmann/cel-js';
import { RE2JS } from 're2js';
import type { Decoded, DecodedRecord } from './record-content.js';

export interface FilterQuery {
  readonly key?: string | undefined;
  readonly header?: string | undefined;
  readonly text?: string | undefined;
  readonly expression?: string | undefined;
}

export type RecordFilter = (record: DecodedRecord) => boolean;

export class FilterError extends Error {}

/** @throws FilterError if the expression is wrong */
export function recordFilter({ key, header, text, expression }: FilterQuery): RecordFilter | null {
  const filters: RecordFilter[] = [];
  if (key) {
    const hasText = textFinder(key);
    filters.push((record) => hasText(record.key.text));
  }
  if (header) {
    const hasText = textFinder(header);
    filters.push(({ headers }) =>
      headers.some(([name, { text: value }]) => hasText(name) || hasText(value) || hasText(`${name}=${value}`)),
    );
  }
  if (text) {
    const hasText = textFinder(text);
    filters.push(
      (record) =>
        hasText(record.value.text) ||
        hasText(record.key.text) ||
        record.headers.some(([name, value]) => hasText(name) || hasText(value.text)),
    );
  }
  if (expression) filters.push(expressionFilter(expression));
  return filters.length === 0 ? null : (record) => filters.every((matches) => matches(record));
}

/** Ignores the case, without a copy of the text in lower case: values can be large. */
function textFinder(wanted: string): (text: string) => boolean {
  const pattern = new RegExp(wanted.replaceAll(/[\\^$.*+?()[\]{}|]/g, '\\$&'), 'i');
  return (text) => pattern.test(text);
}

/** Parsing a larger value would delay other requests. */
const MAX_PARSED_CHARS = 1024 * 1024;

/** A few of these inside each other take hours. */
const loops = ['all', 'exists', 'exists_one', 'map', 'filter', 'bind'];
const MAX_EVALUATION_MS = 1_000;

const patterns = new PatternCache((pattern) => {
  const problem = patternSizeProblem(pattern);
  if (problem !== null) throw new FilterError(`regex(): ${problem}`);
  return { compiled: RE2JS.compile(pattern), size: patternSize(pattern) };
});

const environment = new Environment()
  .registerVariable('key', 'dyn')
  .registerVariable('value', 'dyn')
  .registerVariable('headers', 'map<string, string>')
  .registerVariable('partition', 'int')
  .registerVariable('offset', 'int')
  .registerVariable('timestamp', 'google.protobuf.Timestamp')
  .registerVariable('size', 'int')
  // `matches` of the library uses patterns that can take exponential time.
  .registerFunction('string.regex(string): bool', (text: string, pattern: string) => {
    const { compiled, size } = patterns.get(pattern);
    const find = (): boolean => compiled.matcher(text).find();
    return size * text.length <= MAX_PATTERN_WORK ? find() : inTime(find, `regex() took more than ${MAX_EVALUATION_MS} ms for one text`);
  });

function expressionFilter(expression: string): RecordFilter {
  let evaluate;
  try {
    evaluate = environment.parse(expression);
  } catch (error) {
    throw new FilterError((error as Error).message);
  }
  if (calls(evaluate.ast, ['matches']))
    throw new FilterError('matches() is not available. Use regex(), such as value.name.regex("^a.*z$")');
  const check = evaluate.check();
  if (!check.valid) throw new FilterError(check.error?.message ?? 'the expression is wrong');
  if (check.type !== 'bool' && check.type !== 'dyn')
    throw new FilterError(`the expression returns ${check.type}, but a filter must return true or false`);
  const filter: RecordFilter = ({ record, key, value, headers }) => {
    try {
      return (
        evaluate({
          key: plainValue(key),
          value: plainValue(value),
          headers: Object.fromEntries(headers.map(([name, content]) => [name, content.text])),
          partition: BigInt(record.partition),
          offset: BigInt(record.offset),
          timestamp: new Date(record.timestamp),
          size: BigInt(value.bytes),
        }) === true
      );
    } catch (error) {
      if (error instanceof FilterError) throw error;
      // Such as a record without the field.
      return false;
    }
  };
  return calls(evaluate.ast, loops) ? withTimeLimit(filter) : filter;
}

function withTimeLimit(filter: RecordFilter): RecordFilter {
  return (record) =>
    inTime(() => filter(record), `the expression took more than ${MAX_EVALUATION_MS} ms for the record at offset ${record.record.offset}`);
}

let sandbox: { readonly script: Script; readonly context: Context } | undefined;

/** Only `node:vm` can interrupt code that runs on this thread. */
function inTime(run: () => boolean, tooLong: string): boolean {
  const { script, context } = (sandbox ??= { script: new Script('run()'), context: createContext() });
  context['run'] = run;
  try {
    return script.runInContext(context, { timeout: MAX_EVALUATION_MS }) as boolean;
  } catch (error) {
    throw error instanceof FilterError ? error : new FilterError(tooLong);
  }
}

function plainValue({ format, text }: Decoded): unknown {
  if (format === 'null') return null;
  if (format === 'text' || format === 'binary' || text.length > MAX_PARSED_CHARS) return text;
  try {
    return JSON.parse(text) as unknown;
  } catch {
    return text;
  }
}

/** Whether a syntax tree has a call of one of these functions. */
function calls(node: unknown, names: readonly string[]): boolean {
  if (Array.isArray(node)) return node.some((one) => calls(one, names));
  if (typeof node !== 'object' || node === null || !('op' in node) || !('args' in node)) return false;
  const { op, args } = node;
  return ((op === 'rcall' || op === 'call') && Array.isArray(args) && names.includes(args[0] as string)) || calls(args, names);
}
