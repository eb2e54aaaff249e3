/**
 * Keeps a column excluded or masked when it or its table gets another name, and in the shadow tables of migrations. PostgreSQL logs no DDL,
 * so offsets keep the names that rules have matched, by OID and column number. Removing a rule from the config releases its columns.
 */
import { fullName, type TableName } from '@millrace/connect-sql/internal';

export interface Sighting {
  readonly oid: number;
  /** The full names of the table, and of those that it is a shadow of. */
  readonly names: readonly string[];
  /** The full names of its partitioned tables, or of a table that it may replace. */
  readonly ancestors: readonly string[];
  readonly columns: readonly SightedColumn[];
}

export interface SightedColumn {
  /** The first is its name in records. */
  readonly names: readonly string[];
  /** The range in which its `attnum` lies. The log has no numbers, so that of a renamed column can be uncertain. */
  readonly least: number;
  readonly most: number;
}

/** The table's own names, the table names that rules match, and the names of the hidden columns by their numbers. */
type Entry = readonly [names: readonly string[], matched: readonly string[], columns: Readonly<Record<number, readonly string[]>>];

/** The entries are a part of each offset, which must fit into a record. */
const MAX_BYTES = 256 << 10;
const MAX_NAMES = 8;
const toolShadows = /^(?:_+(.+)_(?:new|old|gho|del)|pgosc_[sa]t_(.+)_[\da-f]+)$/;
const usualShadows = /^(?:(.+?)_+(?:new|old|tmp|temp|copy|shadow|backup|bak)|(?:new|old|tmp|temp)_(.+))$/i;

/** The table of which this is a copy, going by its name. @param isByTool accepts only the names that migration tools generate */
export function originalOf({ schema, table }: TableName, isByTool: boolean): TableName | null {
  const [, first, second] = toolShadows.exec(table) ?? (isByTool ? null : usualShadows.exec(table)) ?? [];
  const name = first ?? second;
  return name === undefined ? null : { schema, table: name };
}

export class ProtectedColumns {
  readonly #entries = new Map<number, Entry>();
  readonly #oidsByName = new Map<string, Set<number>>();
  /** For a dropped table, a place in the log after its last change. */
  readonly #droppedAt = new Map<number, bigint>();
  #stored: string | null = null;
  #bytes = 0;

  constructor(stored: string | null) {
    for (const [oid, entry] of JSON.parse(stored ?? '[]') as [number, Entry][]) this.#set(oid, entry);
  }

  /** Null if no column is hidden. */
  get stored(): string | null {
    return this.#entries.size === 0 ? null : (this.#stored ??= JSON.stringify([...this.#entries]));
  }

  get oids(): number[] {
    return [...this.#entries.keys()];
  }

  /** The tables with hidden columns that have had one of these names. */
  named(names: readonly string[]): number[] {
    return names.flatMap((name) => [...(this.#oidsByName.get(name) ?? [])]);
  }

  /** The names that a table has had, and those under which rules match it. */
  namesOf(oid: number): string[] {
    const [names = [], matched = []] = this.#entries.get(oid) ?? [];
    return union(names, matched);
  }

  /** Whether each hidden column of a table is among these, by one of its names. */
  isCoveredBy(oid: number, columns: readonly SightedColumn[]): boolean {
    const groups = Object.values(this.#entries.get(oid)?.[2] ?? {});
    return groups.length > 0 && groups.every((group) => columns.some(({ names }) => group.includes(names[0]!)));
  }

  isRenamed(table: TableName & { readonly oid: number }): boolean {
    return this.#entries.get(table.oid)?.[0].includes(fullName(table)) === false;
  }

  /** Remembers which columns are hidden, and returns the full names under which rules match each of them. */
  note(
    { oid, names, ancestors, columns }: Sighting,
    isHidden: (name: string) => boolean,
    warn: (message: string) => void,
  ): Map<string, string[]> {
    const [earlierNames = [], earlierMatched = [], earlierColumns = {}] = this.#entries.get(oid) ?? [];
    const relatives = union([oid], this.named([...names, ...ancestors])).flatMap((one) =>
      this.#entries.has(one) ? [this.#entries.get(one)!] : [],
    );
    const tables = union(names, ancestors, ...relatives.map(([, matched]) => matched));
    const groups = relatives.flatMap(([, , hidden]) => Object.values(hidden));
    const [found, matched, hidden] = [new Map<string, string[]>(), new Set(earlierMatched), { ...earlierColumns }];
    const isPresent = (name: string): boolean => columns.some((column) => column.names[0] === name);
    for (const { names: own, least, most } of columns) {
      const byNumber = Object.entries(earlierColumns).flatMap(([number, group]) =>
        Number(number) >= least && Number(number) <= most && (least === most || !group.some(isPresent)) ? group : [],
      );
      const aliases = union(byNumber, ...groups.filter((group) => own.some((name) => group.includes(name))), own);
      const matches = tables.flatMap((table) => aliases.flatMap((column) => (isHidden(`${table}.${column}`) ? { table, column } : [])));
      found.set(
        own[0]!,
        matches.map(({ table, column }) => `${table}.${column}`),
      );
      for (const { table } of matches) if (matched.size < MAX_NAMES) matched.add(table);
      if (least !== most) continue;
      if (matches.length === 0) delete hidden[least];
      else
        hidden[least] = union(
          matches.map(({ column }) => column),
          own,
          aliases,
        ).slice(0, MAX_NAMES);
    }
    if (Object.keys(hidden).length === 0) this.#set(oid, null);
    else if (this.#entries.has(oid) || this.#bytes < MAX_BYTES)
      this.#set(oid, [union(earlierNames, names).slice(-MAX_NAMES), [...matched], hidden]);
    else
      warn(
        'Too many tables have excluded or masked columns to track them all through renames. Write patterns that also match the new names.',
      );
    return found;
  }

  /** Forgets dropped columns once the log shows the table without them. Otherwise a renamed neighbour could be taken for one. */
  keepColumns(oid: number, numbers: readonly number[]): void {
    if (!this.#entries.has(oid)) return;
    const [names, matched, hidden] = this.#entries.get(oid)!;
    this.#set(oid, [names, matched, Object.fromEntries(Object.entries(hidden).filter(([number]) => numbers.includes(Number(number))))]);
  }

  /** Forgets a dropped table once the log is read up to where it ended at the first call. */
  onDropped(oid: number, logEnd: bigint, reached: bigint): void {
    if (!this.#droppedAt.has(oid)) this.#droppedAt.set(oid, logEnd);
    if (reached < this.#droppedAt.get(oid)!) return;
    this.#droppedAt.delete(oid);
    this.#set(oid, null);
  }

  /** Another server has other OIDs. The entries then count as dropped tables, from which those with their names inherit. */
  forgetOids(): void {
    for (const oid of this.oids.filter((one) => one > 0)) {
      this.#set(-oid, this.#entries.get(oid)!);
      this.#set(oid, null);
    }
  }

  #set(oid: number, entry: Entry | null): void {
    const earlier = this.#entries.get(oid) ?? null;
    const sizeOf = (one: Entry | null): number => (one === null ? 0 : Buffer.byteLength(JSON.stringify([oid, one])) + 1);
    for (const name of earlier?.[0] ?? []) {
      const oids = this.#oidsByName.get(name)!;
      if (oids.delete(oid) && oids.size === 0) this.#oidsByName.delete(name);
    }
    for (const name of entry?.[0] ?? []) this.#oidsByName.set(name, (this.#oidsByName.get(name) ?? new Set<number>()).add(oid));
    if (entry === null) this.#entries.delete(oid);
    else this.#entries.set(oid, entry);
    this.#bytes += sizeOf(entry) - sizeOf(earlier);
    this.#stored = null;
  }
}

function union<Item>(...lists: readonly (readonly Item[])[]): Item[] {
  return [...new Set(lists.flat())];
}
