/** Which tables are captured and published at one moment, and to which topics the changes of partitions go. */
import { fullName, type TableName } from '@millrace/connect-sql/internal';
import type { Client } from 'pg';
import { findTables, select, type Table } from './catalog.js';
import { originalOf } from './protected-columns.js';
import type { Setup } from './setup.js';

/** The comment of the publications that a connector creates. */
export const OWN_PUBLICATION = 'Millrace adds the tables that it captures';

interface Publication {
  readonly comment: string | null;
  readonly hasAllTables: boolean;
  readonly isViaRoot: boolean;
  /** Whether it has stored generated columns, which PostgreSQL 18 has added. */
  readonly hasGenerated: boolean;
  /** The tables that were added by name. */
  readonly named: readonly number[];
  /** Those of them with a column list. */
  readonly listed: readonly number[];
}

/** A row of `pg_publication_tables`. PostgreSQL 15 has added the last two. */
interface Published {
  readonly oid: number;
  readonly attnames?: readonly string[] | null;
  readonly rowfilter?: string | null;
}

export class Selection {
  readonly tables: ReadonlyMap<number, Table>;
  readonly publication: Publication | null;
  /** The tables that have topics. */
  readonly captured: ReadonlySet<Table>;
  readonly #setup: Setup;
  readonly #named: ReadonlySet<number>;
  readonly #published: ReadonlyMap<number, Published>;
  /** The tables of the publication for inserts, if that exists. */
  readonly #inserts: readonly number[] | null;
  readonly #leaves = new Map<number, Table[]>();

  /** @param oid limits the selection to one table, its partitions and its partitioned tables */
  static async read(client: Client, setup: Setup, oid: number | null = null): Promise<Selection> {
    const name = [setup.publication];
    const tables = await findTables(client, oid);
    const [publication = null] = await select<Publication>(
      client,
      `SELECT obj_description(p.oid, 'pg_publication') AS comment, puballtables AS "hasAllTables", pubviaroot AS "isViaRoot", to_jsonb(p) @> '{"pubgencols": "s"}' AS "hasGenerated",
         array(SELECT prrelid::int8 FROM pg_publication_rel WHERE prpubid = p.oid) AS named,
         array(SELECT prrelid::int8 FROM pg_publication_rel r WHERE prpubid = p.oid AND to_json(r)->>'prattrs' IS NOT NULL) AS listed
       FROM pg_publication p WHERE pubname = $1`,
      name,
    );
    const published = await select<Published>(
      client,
      `SELECT c.oid::int8, p.* FROM pg_publication_tables p JOIN pg_namespace n ON nspname = schemaname
       JOIN pg_class c ON relnamespace = n.oid AND relname = tablename WHERE pubname = $1 AND ($2::name[] IS NULL OR tablename = ANY ($2))`,
      [...name, oid && Array.from(tables.values(), ({ table }) => table)],
    );
    const [inserts] = await select<{ oids: number[] }>(
      client,
      'SELECT array(SELECT prrelid::int8 FROM pg_publication_rel WHERE prpubid = p.oid) AS oids FROM pg_publication p WHERE pubname = $1',
      [setup.insertPublication],
    );
    return new Selection(setup, tables, publication, published, inserts?.oids ?? null);
  }

  private constructor(
    setup: Setup,
    tables: ReadonlyMap<number, Table>,
    publication: Publication | null,
    published: readonly Published[],
    inserts: readonly number[] | null,
  ) {
    this.#setup = setup;
    this.#inserts = inserts;
    this.tables = tables;
    this.publication = publication;
    this.#named = new Set(publication?.named);
    this.#published = new Map(published.map((one) => [one.oid, one]));
    for (const table of tables.values())
      for (const above of table.isPartitioned ? [] : this.ancestorsOf(table.oid)) {
        if (!this.#leaves.has(above.oid)) this.#leaves.set(above.oid, []);
        this.#leaves.get(above.oid)!.push(table);
      }
    this.captured = new Set([...tables.values()].filter((table) => this.targetOf(table) === table));
  }

  /** The partitioned tables above a table, nearest first. */
  ancestorsOf(oid: number): Table[] {
    const parent = this.tables.get(this.tables.get(oid)?.parent ?? 0);
    return parent === undefined ? [] : [parent, ...this.ancestorsOf(parent.oid)];
  }

  /** The tables that hold the rows of this one. */
  leavesOf(table: Table): readonly Table[] {
    return table.isPartitioned ? (this.#leaves.get(table.oid) ?? []) : [table];
  }

  /** The table whose topic gets the changes of this one. Null if they are left out. */
  targetOf<Given extends TableName & { readonly oid: number }>(table: Given): Given | Table | null {
    const { options, filters } = this.#setup;
    // The working tables of pg_repack hold whole rows of other tables, in a form that no rule for columns matches.
    if (table.schema === 'repack' && /^(?:log|table)_\d+$/.test(table.table)) return null;
    const original = originalOf(table, true);
    if (original !== null && filters.excludesTable(original)) return null;
    const line = [table, ...this.ancestorsOf(table.oid)];
    const isViaRoot = options['publish.via.partition.root'] || this.publication?.isViaRoot === true;
    // Excluding a partitioned table excludes its partitions, unless they have topics of their own.
    if (isViaRoot) return filters.excludesTable(line.at(-1)!) ? null : (line.findLast((one) => filters.hasTable(one)) ?? null);
    return filters.excludesTable(table) ? null : (line.find((one) => filters.hasTable(one)) ?? null);
  }

  /** Whether the connector chooses the tables of the publication. */
  get addsTables(): boolean {
    const { publication } = this;
    if (this.#setup.autocreateMode !== 'filtered' || publication?.hasAllTables === true) return false;
    return publication === null || publication.comment === OWN_PUBLICATION || !this.#setup.sparesForeignPublication;
  }

  get publicationNames(): string[] {
    const { publication, insertPublication } = this.#setup;
    return this.#inserts === null ? [publication] : [publication, insertPublication];
  }

  /** Whether the log can identify the rows of a table. Otherwise PostgreSQL refuses to change them while their changes are published. */
  hasIdentity(table: Table): boolean {
    if (this.unloggedIdentityOf(table).length > 0) return false;
    const leaves = this.leavesOf(table);
    return (leaves.length > 0 ? leaves : [table]).every(({ identity, identityIndex }) => identity === 'f' || identityIndex !== null);
  }

  /** The generated columns of the replica identity that the publication lacks, or would lack if it had the table. */
  unloggedIdentityOf(table: Table): Table['generatedIdentity'] {
    const hasStored = (leaf: Table, name: string): boolean =>
      this.hasColumnList(leaf.oid) ? this.limitsOf(leaf).hasColumn(name) : (this.publication?.hasGenerated ?? this.#setup.readsUnlogged);
    return this.leavesOf(table).flatMap((leaf) =>
      leaf.generatedIdentity.filter(({ name, isStored }) => !isStored || !hasStored(leaf, name)),
    );
  }

  /** Whether the server sends at least the inserts of a table. One that has got a key counts only when it is fully published. */
  isPublished(table: Table): boolean {
    return this.isFullyPublished(table) || (this.#inserts?.includes(table.oid) === true && !this.hasIdentity(table));
  }

  /** Whether the task needs more of a table that is not fully published than it gets. */
  needsIdentity(table: Table): boolean {
    return !this.isPublished(table) || this.#setup.ruleOf('only inserts published') === 'refuse';
  }

  /** Whether the server sends all changes of a table, under its name or under those of all its partitions. */
  isFullyPublished(table: Table): boolean {
    if (this.#published.has(table.oid)) return true;
    if (!table.isPartitioned) return false;
    if (this.publication?.hasAllTables === true || [table, ...this.ancestorsOf(table.oid)].some(({ oid }) => this.#named.has(oid)))
      return !this.publication!.isViaRoot;
    const leaves = this.leavesOf(table);
    return leaves.length > 0 && leaves.every((leaf) => this.#published.has(leaf.oid) || this.targetOf(leaf) === null);
  }

  /** The tables that the connector needs and the publication lacks. */
  get missing(): Table[] {
    const signals = this.#setup.signalTable;
    return [...this.tables.values()].filter(
      (table) => (this.captured.has(table) || fullName(table) === signals) && !this.isFullyPublished(table),
    );
  }

  hasColumnList(oid: number): boolean {
    const isAbove = (upper: number, lower: number): boolean => this.ancestorsOf(lower).some((one) => one.oid === upper);
    return this.publication?.listed.some((listed) => listed === oid || isAbove(listed, oid) || isAbove(oid, listed)) === true;
  }

  /** What the publication lets out of a table. A snapshot must not show more. */
  limitsOf(table: Table): { readonly condition: string | null; readonly hasColumn: (name: string) => boolean } {
    const whole = [table, ...this.ancestorsOf(table.oid)].map(({ oid }) => this.#published.get(oid)).find((one) => one !== undefined);
    const leaves = this.leavesOf(table);
    const parts = whole === undefined ? leaves.flatMap(({ oid }) => this.#published.get(oid) ?? []) : [whole];
    const conditions = leaves.flatMap((leaf) => {
      const part = this.#published.get(leaf.oid);
      const filter = this.targetOf(leaf) === null || (part === undefined && parts.length > 0) ? 'false' : part?.rowfilter;
      return filter ? [`(tableoid <> ${leaf.oid} OR ${filter})`] : [];
    });
    return {
      condition: (whole === undefined ? conditions.join(' AND ') : whole.rowfilter) || null,
      hasColumn: (name) => parts.every(({ attnames }) => attnames?.includes(name) ?? true),
    };
  }
}
