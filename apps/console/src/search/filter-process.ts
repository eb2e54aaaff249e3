/** The program that applies filters. It has a process of its own, so no expression can take the console's time or memory. */
import { createContext, Script } from 'node:vm';
import { searchPattern, withoutEscapes } from '../matches.js';
import { expressionFilter, type ExpressionFilter } from './expression.js';
import {
  FilterError,
  type FilterQuery,
  type FilterRequest,
  type FilterResponse,
  type SearchedPart,
  type SearchedRecord,
  type Verdict,
} from './filter-messages.js';

/** After this time the other searches get their turn. */
const TURN_MS = 50;
const MAX_RECORD_MS = 1_000;

const [script, context] = [new Script('run()'), createContext()];
let last: { readonly expression: string; readonly filter: ExpressionFilter } | null = null;

process.on('message', (request: FilterRequest) => {
  const response = respond(request);
  if (process.connected) process.send?.(response);
});

function respond({ query, records }: FilterRequest): FilterResponse {
  try {
    const { expression = '' } = query;
    if (expression !== '' && last?.expression !== expression) last = { expression, filter: expressionFilter(expression) };
    const filter = expression === '' ? null : last!.filter;
    const hasTexts = textFilter(query);
    // Parsing takes linear time, so it is not under the time limit, which a large value could exceed.
    const checks = records.map((record) => {
      const evaluate = filter?.(record);
      return (): Verdict => hasTexts(record) && (evaluate?.() ?? true);
    });
    return { verdicts: oneTurn(checks, records) };
  } catch (error) {
    return { problem: (error as Error).message };
  }
}

/** Only `node:vm` can interrupt code that runs on this thread. */
function oneTurn(checks: readonly (() => Verdict)[], records: readonly SearchedRecord[]): Verdict[] {
  const verdicts: Verdict[] = [];
  context['run'] = (): void => {
    const endMs = performance.now() + TURN_MS;
    for (const check of checks) if (verdicts.length === 0 || performance.now() < endMs) verdicts.push(check());
  };
  try {
    script.runInContext(context, { timeout: TURN_MS + MAX_RECORD_MS });
  } catch (error) {
    if (error instanceof FilterError) throw error;
    throw new FilterError(`the search took more than ${MAX_RECORD_MS} ms for the record at offset ${records[verdicts.length]?.offset}`);
  }
  return verdicts;
}

function textFilter(query: FilterQuery): (record: SearchedRecord) => boolean {
  const [inKey, inHeader, anywhere] = [query.key, query.header, query.text].map(textFinder);
  const has = ({ text, isJson }: SearchedPart, finds: (text: string | null) => boolean): boolean =>
    finds(text) || (isJson && text?.includes('\\') === true && finds(withoutEscapes(text)));
  return ({ key, value, headers }) =>
    (inKey == null || has(key, inKey)) &&
    (inHeader == null || headers.some(([name, text]) => inHeader(`${name}=${text}`))) &&
    (anywhere == null || has(value, anywhere) || has(key, anywhere) || headers.some((header) => header.some(anywhere)));
}

/** Ignores the case, without a copy of the text in lower case: values can be large. */
function textFinder(wanted: string | undefined): ((text: string | null) => boolean) | null {
  if (wanted === undefined || wanted === '') return null;
  const pattern = searchPattern(wanted);
  return (text) => text !== null && pattern.test(text);
}
