/** Options whose value is one of a list, in any case. */
import type { OptionRow, OptionsOf, OptionTable } from '@millrace/connect';

/** @param table the rows before `inAnyCase` */
export function withSmallChoices(table: OptionTable, options: OptionsOf<OptionTable>): object {
  return Object.fromEntries(
    Object.entries(options).map(([name, value]) => [name, choicesOf(table[name]) === null ? value : String(value).toLowerCase()]),
  );
}

function choicesOf(row: OptionRow | undefined): string[] | null {
  return row?.type === 'STRING' && row.check?.startsWith('[') === true ? row.check.slice(1, -1).split(', ') : null;
}

/** Debezium takes `INITIAL` for `initial`. */
export function inAnyCase(row: OptionRow): OptionRow {
  const [choices, { check: _check, ...rest }] = [choicesOf(row), row];
  if (choices === null) return row;
  const list = choices.join(', ');
  return {
    ...rest,
    doc: `${row.doc} One of: ${list}.`,
    recommended: choices,
    validate: (value) => (choices.includes(String(value).toLowerCase()) ? null : `expected one of: ${list}`),
  };
}
