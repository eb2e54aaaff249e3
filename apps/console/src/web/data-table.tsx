/** A table that sorts, and that draws only the rows on the screen: 10,000 rows are as fast as ten. */
import { useWindowVirtualizer } from '@tanstack/react-virtual';
import { useLayoutEffect, useMemo, useRef, useState, type CSSProperties, type ReactNode } from 'react';

export interface Column<Row> {
  readonly title: string;
  /** A width for CSS grids, such as `90px` or `minmax(120px, 2fr)`. */
  readonly width: string;
  readonly show: (row: Row) => ReactNode;
  /** What to sort by. Without it the column cannot be sorted. Unknown values come last. */
  readonly by?: (row: Row) => string | number | null;
  readonly isNumber?: boolean;
  /** Left out on a phone. */
  readonly isSecondary?: boolean;
  /** Left out unless the table is wide. */
  readonly isExtra?: boolean;
  /** On a phone, a name gets a line of its own if several columns follow it. */
  readonly isName?: boolean;
  /** What does not fit into one line is left out. Other cells take more lines. */
  readonly isCut?: boolean;
}

/** The keys of the rows that the user has ticked. */
export interface Selection {
  readonly keys: ReadonlySet<string>;
  readonly onChange: (keys: ReadonlySet<string>) => void;
}

const ROW_HEIGHT = 34;

export function DataTable<Row>({
  label,
  rows,
  columns,
  keyOf,
  empty,
  onOpen,
  isOpen,
  selection,
}: {
  label: string;
  rows: readonly Row[];
  columns: readonly Column<Row>[];
  keyOf: (row: Row) => string;
  /** Shown in place of rows. */
  empty: ReactNode;
  onOpen?: (row: Row) => void;
  isOpen?: (row: Row) => boolean;
  selection?: Selection | undefined;
}) {
  const [sort, setSort] = useState<{ title: string; isDescending: boolean } | null>(null);
  const sorted = useMemo(() => {
    const by = columns.find(({ title }) => title === sort?.title)?.by;
    if (by === undefined) return rows;
    const direction = sort?.isDescending === true ? -1 : 1;
    return rows.toSorted((left, right) => {
      const [a, b] = [by(left), by(right)];
      if (a === null || b === null) return Number(a === null) - Number(b === null);
      return (
        direction * (typeof a === 'string' && typeof b === 'string' ? a.localeCompare(b, 'en', { numeric: true }) : Number(a) - Number(b))
      );
    });
    // The columns are new in each render, but mean the same.
    // eslint-disable-next-line react-hooks/exhaustive-deps
  }, [rows, sort]);
  const body = useRef<HTMLDivElement>(null);
  const [top, setTop] = useState(0);
  // What is above the table may grow, such as a notice.
  useLayoutEffect(() => {
    const now = (body.current?.getBoundingClientRect().top ?? 0) + scrollY;
    if (Math.abs(now - top) > 1) setTop(now);
  });
  const virtual = useWindowVirtualizer({ count: sorted.length, estimateSize: () => ROW_HEIGHT, overscan: 12, scrollMargin: top });
  const widths = (shown: readonly Column<Row>[]): string =>
    [...(selection === undefined ? [] : ['16px']), ...shown.map(({ width }) => width)].join(' ');
  const usual = columns.filter(({ isExtra }) => isExtra !== true);
  const narrow = usual.filter(({ isSecondary }) => isSecondary !== true);
  const isStacked = narrow.length > 2 && narrow[0]?.isName === true && selection === undefined;
  const style = {
    '--wide-columns': widths(columns),
    '--columns': widths(usual),
    '--narrow-columns': widths(narrow.slice(isStacked ? 1 : 0)),
  } as CSSProperties;
  const classOf = ({ isNumber, isSecondary, isExtra, isName, isCut }: Column<Row>): string =>
    [isNumber && 'right', isSecondary && 'secondary', isExtra && 'extra', isName && 'name', isCut && 'cut'].filter(Boolean).join(' ');
  return (
    <div className={isStacked ? 'table stacked' : 'table'} style={style}>
      <div role="table" aria-label={label} aria-rowcount={sorted.length + 1}>
        <div role="rowgroup" className="head">
          <div role="row" aria-rowindex={1}>
            {selection !== undefined && <Tick role="columnheader" label="Select all" keys={rows.map(keyOf)} selection={selection} />}
            {columns.map((column) => {
              const isSorted = sort?.title === column.title;
              const direction = sort?.isDescending === true ? 'descending' : 'ascending';
              return (
                <div key={column.title} role="columnheader" className={classOf(column)} aria-sort={isSorted ? direction : undefined}>
                  {column.by === undefined ? (
                    column.title
                  ) : (
                    <button
                      type="button"
                      // Numbers begin with the largest, because that is what people look for.
                      onClick={() =>
                        setSort({ title: column.title, isDescending: isSorted ? !sort.isDescending : column.isNumber === true })
                      }
                    >
                      {column.title}
                      {isSorted && (sort.isDescending ? ' ↓' : ' ↑')}
                    </button>
                  )}
                </div>
              );
            })}
          </div>
        </div>
        <div role="rowgroup" className="body" ref={body} style={{ height: virtual.getTotalSize() }}>
          {virtual.getVirtualItems().map(({ index, start }) => {
            const row = sorted[index]!;
            return (
              <div
                key={keyOf(row)}
                role="row"
                ref={virtual.measureElement}
                data-index={index}
                aria-rowindex={index + 2}
                aria-selected={isOpen?.(row)}
                className={onOpen === undefined ? undefined : 'clickable'}
                onClick={onOpen === undefined ? undefined : () => onOpen(row)}
                style={{ transform: `translateY(${start - top}px)` }}
              >
                {selection !== undefined && <Tick role="cell" label={`Select ${keyOf(row)}`} keys={[keyOf(row)]} selection={selection} />}
                {columns.map((column) => (
                  <div key={column.title} role="cell" className={classOf(column)}>
                    {column.show(row)}
                  </div>
                ))}
              </div>
            );
          })}
        </div>
      </div>
      {/* A table may contain only rows, and this can have a heading. */}
      {sorted.length === 0 && <div className="state">{empty}</div>}
    </div>
  );
}

function Tick({ role, label, keys, selection }: { role: string; label: string; keys: readonly string[]; selection: Selection }) {
  return (
    <div role={role} className="tick">
      <input
        type="checkbox"
        aria-label={label}
        checked={keys.length > 0 && keys.every((key) => selection.keys.has(key))}
        onChange={(event) => {
          const next = new Set(selection.keys);
          for (const key of keys) next[event.target.checked ? 'add' : 'delete'](key);
          selection.onChange(next);
        }}
      />
    </div>
  );
}
