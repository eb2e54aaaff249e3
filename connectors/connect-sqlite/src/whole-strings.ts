/** The driver ends a string at its first U+0000. So a query returns such strings as JSON, after a mark. */
import type { Row } from '@millrace/connect-sql';

const MARK = '\x01';

/** SQLite keeps the order of a subquery that is the only source of its query. */
export function withWholeStrings(sql: string, columnCount: number): string {
  const names = Array.from({ length: columnCount }, (_, index) => `c${index}`);
  const values = names.map(
    (name) =>
      `iif(typeof(${name}) = 'text' AND (instr(${name}, char(0)) OR unicode(${name}) = 1), char(1) || json_quote(${name} || ''), ${name})`,
  );
  return `WITH millrace_rows (${names.join()}) AS (${sql.replace(/[;\s]+$/, '')}\n) SELECT ${values.join()} FROM millrace_rows`;
}

export function wholeStringsOf(row: Row): Row {
  return row.map((value) => (typeof value === 'string' && value.startsWith(MARK) ? (JSON.parse(value.slice(1)) as string) : value));
}
