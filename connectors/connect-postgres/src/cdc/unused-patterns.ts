/** A misspelt pattern protects nothing. It gets only a warning, because its table or column may be created later. */
import { fullName, matcherOf, patternsOf } from '../capture/filters.js';
import { select } from './catalog.js';
import type { Session } from './session.js';

export async function warnOfUnusedPatterns(session: Session): Promise<void> {
  const { context, selection, setup } = session;
  const tables = [...selection.tables.values()];
  let columns: readonly string[] | undefined;
  for (const [option, list] of Object.entries(context.config)) {
    const kind = /^(schema|table|column)\.(?:(?:include\.|exclude\.|white|black)list$|mask\.|truncate\.)/.exec(option)?.[1];
    const check = (names: readonly string[], what: string): void => {
      for (const pattern of patternsOf(list))
        if (!names.some(matcherOf(option, pattern)!))
          setup.warn(`${option.replace(/\.salt\..*/, '.salt.…')}: the pattern ${pattern} matches no ${what}`);
    };
    if (kind === 'schema') check([...new Set(tables.map(({ schema }) => schema))], 'schema with tables.');
    if (kind === 'table') check(tables.map(fullName), 'table. It must match all of schema.table.');
    if (kind === 'column')
      check((columns ??= await columnNames(session)), 'column of a captured table. It must match all of schema.table.column.');
  }
}

/** A column of a partition also goes by the names of the tables above it. */
async function columnNames({ client, selection }: Session): Promise<string[]> {
  const tables = [...selection.captured].flatMap((table) => [table, ...selection.ancestorsOf(table.oid)]);
  const columns = await select<{ readonly oid: number; readonly name: string }>(
    client,
    'SELECT attrelid::int8 AS oid, attname AS name FROM pg_attribute WHERE attrelid = ANY ($1) AND attnum > 0 AND NOT attisdropped',
    [tables.map(({ oid }) => oid)],
  );
  return columns.map(({ oid, name }) => `${fullName(selection.tables.get(oid)!)}.${name}`);
}
