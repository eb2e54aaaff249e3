/**
 * A misspelt pattern protects nothing. It gets only a warning, because its table or column may be created later. But one that lacks the
 * start of a full name shows what the user wants to hide, so the task fails before it publishes that.
 */
import { ConfigError, type Config } from '@millrace/connect';
import type { TableName } from '../table-filter.js';
import { fullName, matcherOf, patternsOf, type Matcher } from './filters.js';
import type { CaptureOptions } from './options.js';
import type { CaptureSetup } from './setup.js';

type Setup = CaptureSetup<CaptureOptions>;

export interface UnusedPattern {
  /** The option and the pattern. */
  readonly text: string;
  readonly kind: string;
  readonly matches: Matcher;
}

/** @param readColumns returns the full names of the columns of captured tables @throws ConfigError */
export async function checkPatterns(
  { setup, context }: { readonly setup: Setup; readonly context: { readonly config: Config } },
  level: 'schema' | 'database',
  tables: readonly TableName[],
  readColumns: () => Promise<readonly string[]>,
): Promise<void> {
  const protections: UnusedPattern[] = [];
  let columns: readonly string[] | undefined;
  for (const [option, list] of Object.entries(context.config)) {
    const [, kind = '', inclusion] = /^(\w+)\.(?:(include\.|white)list$|(?:exclude\.|black)list$|mask\.|truncate\.)/.exec(option) ?? [];
    const check = (names: readonly string[], what: string): void => {
      for (const pattern of patternsOf(list)) {
        const matches = matcherOf(option, pattern)!;
        if (names.some(matches)) continue;
        const text = `${option.replace(/\.salt\..*/, '.salt.…')}: the pattern ${pattern}`;
        setup.warn(`${text} matches no ${what}`);
        if (inclusion === undefined) protections.push({ text, kind, matches });
      }
    };
    if (kind === level) check([...new Set(tables.map(({ schema }) => schema))], `${level} with tables.`);
    if (kind === 'table') check(tables.map(fullName), `table. It must match all of ${level}.table.`);
    if (kind === 'column')
      check((columns ??= await readColumns()), `column of a captured table. It must match all of ${level}.table.column.`);
  }
  setup.unusedProtections = protections;
  for (const table of tables) if (setup.filters.hasTable(table)) checkPublished(setup, 'table', fullName(table));
  for (const column of columns ?? []) checkPublished(setup, 'column', column);
}

/** @throws ConfigError if an exclusion or a mask matches only the end of this full name, and nothing else hides it */
export function checkPublished({ unusedProtections, filters, masks }: Setup, kind: 'table' | 'column', name: string): void {
  if (unusedProtections.length === 0 || (kind === 'column' && (!filters.columns.has(name) || masks.hides([name])))) return;
  const endings = Array.from(name.matchAll(/\./g), ({ index }) => name.slice(index + 1));
  const meant = unusedProtections.find((pattern) => pattern.kind === kind && endings.some(pattern.matches));
  if (meant !== undefined)
    throw new ConfigError(`${meant.text} matches only the end of ${name}, so that ${kind} would be published. Write its full name.`);
}
