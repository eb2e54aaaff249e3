/** Selects tables by `table.include.list` and `table.exclude.list`. */
import { patternSizeProblem, translateJavaPattern } from '@millrace/config/patterns';
import { RE2JS } from 're2js';

export interface TableName {
  readonly schema: string;
  readonly table: string;
}

/** A filter of tables by `schema.table`. Patterns come from users, so they run in linear time. */
export type TableFilter = (name: TableName) => boolean;

/** An empty `include` selects all tables. @throws Error if a pattern is invalid */
export function tableFilter(include: readonly string[], exclude: readonly string[]): TableFilter {
  const compile = (patterns: readonly string[]): RE2JS[] =>
    patterns.flatMap((pattern) => (pattern === '' ? [] : [compilePattern(pattern, true)]));
  const [included, excluded] = [compile(include), compile(exclude)];
  return ({ schema, table }) => {
    const matches = (pattern: RE2JS): boolean => pattern.matches(`${schema}.${table}`);
    return (included.length === 0 || included.some(matches)) && !excluded.some(matches);
  };
}

/** Returns a test for whole names. @throws Error if the pattern is invalid */
export function namePattern(pattern: string, ignoresCase: boolean): (name: string) => boolean {
  const compiled = compilePattern(pattern, ignoresCase);
  return (name) => compiled.matches(name);
}

/** The flag of RE2 adds the letters outside ASCII, which names of tables can have. */
export function compilePattern(pattern: string, ignoresCase: boolean): RE2JS {
  // That flag would override the inline one, so the pattern would match more than it says.
  if (ignoresCase && /\(\?[a-zA-Z]*-[a-zA-Z]*i/.test(pattern.replaceAll(/\\./gs, '_')))
    throw new TypeError('patterns ignore case, so (?-i) is not supported. List the names instead');
  const { source } = translateJavaPattern(pattern, 're2', { ignoresCase });
  const problem = patternSizeProblem(source, Infinity, true);
  if (problem !== null) throw new TypeError(problem);
  return RE2JS.compile(source, ignoresCase ? RE2JS.CASE_INSENSITIVE : 0);
}
