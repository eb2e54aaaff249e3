/** A misspelt pattern protects nothing. It gets only a warning, because its table or column may be created later. */
import type { Config } from '@millrace/connect';
import type { TableName } from '../table-filter.js';
import { fullName, matcherOf, patternsOf } from './filters.js';

/** Returns the warnings. */
export async function unusedPatterns(
  config: Config,
  level: 'schema' | 'database',
  tables: readonly TableName[],
  readColumns: () => Promise<readonly string[]>,
): Promise<string[]> {
  const warnings: string[] = [];
  let columns: readonly string[] | undefined;
  for (const [option, list] of Object.entries(config)) {
    const kind = /^(\w+)\.(?:(?:include\.|exclude\.|white|black)list$|mask\.|truncate\.)/.exec(option)?.[1];
    const check = (names: readonly string[], what: string): void => {
      for (const pattern of patternsOf(list))
        if (!names.some(matcherOf(option, pattern)!))
          warnings.push(`${option.replace(/\.salt\..*/, '.salt.…')}: the pattern ${pattern} matches no ${what}`);
    };
    if (kind === level) check([...new Set(tables.map(({ schema }) => schema))], `${level} with tables.`);
    if (kind === 'table') check(tables.map(fullName), `table. It must match all of ${level}.table.`);
    if (kind === 'column')
      check((columns ??= await readColumns()), `column of a captured table. It must match all of ${level}.table.column.`);
  }
  return warnings;
}
