/** A list of the cluster with a field that filters it. What is typed there is in the address of the page. */
import { useMemo, type ReactNode } from 'react';
import { useAddressState } from './address.js';
import { DataTable, type Column, type Selection } from './data-table.js';
import { plural } from './format.js';
import { Searched } from './marks.js';

export function FilteredTable<Row>({
  label,
  noun,
  filterBy,
  rows,
  textOf,
  columns,
  keyOf,
  choices,
  action,
  summary,
  empty,
  selection,
}: {
  label: string;
  /** One row, such as `topic`. */
  noun: string;
  /** What the filter looks at, such as `name`. */
  filterBy: string;
  rows: readonly Row[];
  /** The text that the filter searches. */
  textOf: (row: Row) => string;
  columns: readonly Column<Row>[];
  keyOf: (row: Row) => string;
  /** Further controls beside the filter. */
  choices?: ReactNode;
  /** A button that adds a row, for tables that are not the only one of their page. */
  action?: ReactNode;
  /** Follows the number of rows. */
  summary?: (rows: readonly Row[]) => string;
  /** Shown if there are no rows even without a filter. */
  empty: ReactNode;
  selection?: Selection | undefined;
}) {
  const [{ q = '' }, setAddress] = useAddressState();
  const shown = useMemo(
    () => rows.filter((row) => textOf(row).toLowerCase().includes(q.trim().toLowerCase())),
    // Callers write the function inline, but it means the same in each render.
    // eslint-disable-next-line react-hooks/exhaustive-deps
    [rows, q],
  );
  return (
    <>
      <div className="toolbar">
        <input
          type="search"
          className="grow"
          aria-label={`Filter by ${filterBy}`}
          placeholder={`Filter by ${filterBy}`}
          value={q}
          onChange={(event) => setAddress({ q: event.target.value })}
        />
        {choices}
        <span className="muted" role="status">
          {plural(shown.length, noun)}
          {summary?.(shown)}
        </span>
        {action}
      </div>
      <Searched.Provider value={q.trim()}>
        <DataTable
          label={label}
          rows={shown}
          columns={columns}
          keyOf={keyOf}
          selection={selection}
          empty={rows.length === 0 ? empty : `No ${noun} matches “${q}”.`}
        />
      </Searched.Provider>
    </>
  );
}
