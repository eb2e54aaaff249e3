/** What the catalog of a database says about its tables, columns and types. */
import type { TableName } from '@millrace/connect-sql/internal';
import type { Client } from 'pg';
import type { Type } from '../types/type.js';

export interface Table extends TableName {
  readonly oid: number;
  readonly isPartitioned: boolean;
  /** The table of which this is a partition. */
  readonly parent: number | null;
  readonly identity: string;
  /** The index of the replica identity. */
  readonly identityIndex: string | null;
  readonly isOwned: boolean;
  readonly hasDeferrableKey: boolean;
  /** Whether the index of the replica identity lacks a column of the primary key. */
  readonly hasUnloggedKey: boolean;
  /** The generated columns of the replica identity. Empty before PostgreSQL 18, which requires that they are published. */
  readonly generatedIdentity: readonly { readonly name: string; readonly isStored: boolean }[];
}

export interface Attribute {
  readonly name: string;
  readonly typeOid: number;
  readonly typeMod: number;
  readonly isRequired: boolean;
  readonly isGenerated: boolean;
  readonly expression: string | null;
}

export interface Keys {
  readonly primary: readonly string[];
  /** The index of REPLICA IDENTITY USING INDEX. */
  readonly identity: readonly string[];
  /** The first unique index by name. */
  readonly unique: readonly string[];
}

/** Returns rows with numbers, booleans and arrays. The connection itself gives only text. */
export async function select<Row>(client: Client, query: string, values: readonly unknown[] = []): Promise<Row[]> {
  const { rows } = await client.query<{ json: string }>(`SELECT to_json(found) AS json FROM (${query}) found`, [...values]);
  return rows.map(({ json }) => JSON.parse(json) as Row);
}

/** How far the server can send its log. */
export async function endOfLog(client: Client): Promise<bigint> {
  const query =
    "SELECT (CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_flush_lsn() END - '0/0')::text AS lsn";
  return BigInt((await select<{ lsn: string }>(client, query))[0]!.lsn);
}

/** All tables whose changes PostgreSQL can publish, in the order of their names. @param oid selects one table, with those above and below it */
export async function findTables(client: Client, oid: number | null): Promise<Map<number, Table>> {
  const family = (from: string, to: string): string =>
    `array(WITH RECURSIVE f(oid) AS (SELECT ${oid}::oid UNION SELECT ${to} FROM f JOIN pg_inherits ON ${from} = f.oid) TABLE f)`;
  const tables = await select<Table>(
    client,
    `SELECT c.oid::int8, n.nspname AS schema, c.relname AS "table", c.relkind = 'p' AS "isPartitioned", h.inhparent::int8 AS parent,
       c.relreplident AS identity, x.relname AS "identityIndex", pg_has_role(c.relowner, 'USAGE') AS "isOwned",
      EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND indisprimary AND NOT indimmediate) AS "hasDeferrableKey",
      EXISTS (SELECT FROM pg_index k WHERE k.indrelid = c.oid AND k.indisprimary
        AND NOT k.indkey[0:k.indnkeyatts - 1] <@ i.indkey[0:i.indnkeyatts - 1]) AS "hasUnloggedKey",
      array(SELECT json_build_object('name', attname, 'isStored', attgenerated = 's')
        FROM pg_attribute WHERE current_setting('server_version_num')::int >= 180000 AND attrelid = c.oid
        AND attgenerated <> '' AND (c.relreplident = 'f' OR attnum = ANY (i.indkey[0:i.indnkeyatts - 1]))) AS "generatedIdentity"
     FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
     LEFT JOIN pg_inherits h ON h.inhrelid = c.oid AND c.relispartition
     LEFT JOIN pg_index i ON i.indrelid = c.oid AND i.indimmediate AND CASE c.relreplident WHEN 'i' THEN i.indisreplident WHEN 'd' THEN i.indisprimary END
     LEFT JOIN pg_class x ON x.oid = i.indexrelid
     WHERE c.relkind IN ('r', 'p') AND c.relpersistence = 'p' AND n.nspname <> 'information_schema' AND n.nspname !~ '^pg_'
       ${oid === null ? '' : `AND c.oid = ANY (${family('inhrelid', 'inhparent')} || ${family('inhparent', 'inhrelid')})`}
     ORDER BY 2, 3`,
  );
  return new Map(tables.map((table) => [table.oid, table]));
}

export function findAttributes(client: Client, oid: number): Promise<(Attribute & { readonly number: number })[]> {
  return select(
    client,
    `SELECT attname AS name, attnum AS number, atttypid::int8 AS "typeOid", atttypmod AS "typeMod", attnotnull OR typnotnull AS "isRequired",
       attgenerated <> '' AS "isGenerated", CASE attgenerated WHEN '' THEN pg_get_expr(adbin, 0) END AS expression
     FROM pg_attribute JOIN pg_type t ON t.oid = atttypid LEFT JOIN pg_attrdef ON adrelid = attrelid AND adnum = attnum
     WHERE attrelid = $1 AND attnum > 0 AND NOT attisdropped ORDER BY attnum`,
    [oid],
  );
}

export async function findKeys(client: Client, oid: number): Promise<Keys> {
  const columnsOf = (flag: string): string =>
    `array(SELECT attname FROM pg_index, unnest(indkey::int2[]) WITH ORDINALITY k(number, place), pg_attribute
       WHERE indrelid = $1 AND ${flag} AND place <= indnkeyatts AND attrelid = indrelid AND attnum = number ORDER BY place)`;
  const isFirstUnique = `indexrelid = (SELECT indexrelid FROM pg_index JOIN pg_class x ON x.oid = indexrelid
    WHERE indrelid = $1 AND indisunique AND indisvalid AND indexprs IS NULL ORDER BY relname LIMIT 1)`;
  return (
    await select<Keys>(
      client,
      `SELECT ${columnsOf('indisprimary')} AS "primary", ${columnsOf('indisreplident')} AS identity, ${columnsOf(isFirstUnique)} AS "unique"`,
      [oid],
    )
  )[0]!;
}

interface TypeRow {
  readonly oid: number;
  readonly name: string;
  readonly kind: string;
  readonly base: number;
  readonly mod: number;
  readonly element: number | null;
  readonly labels: readonly string[];
}

/** Returns the type of each column. */
export async function findTypes(client: Client, columns: readonly Pick<Attribute, 'typeOid' | 'typeMod'>[]): Promise<Type[]> {
  const rows = await select<TypeRow>(
    client,
    `WITH RECURSIVE used(oid) AS (SELECT unnest($1::oid[]) UNION SELECT greatest(typbasetype, typelem) FROM used JOIN pg_type USING (oid))
     SELECT t.oid::int8, typname AS name, typtype AS kind, typbasetype::int8 AS base, typtypmod AS mod,
       CASE typinput WHEN 'pg_catalog.array_in'::regproc THEN typelem::int8 END AS element,
       array(SELECT enumlabel FROM pg_enum WHERE enumtypid = t.oid ORDER BY enumsortorder) AS labels
     FROM pg_type t WHERE t.oid = ANY (array(TABLE used))`,
    [columns.map(({ typeOid }) => typeOid)],
  );
  const resolve = (oid: number, mod: number): Type => {
    const row = rows.find((one) => one.oid === oid);
    // The type was dropped after the change was logged. Its text is all that is left.
    if (row === undefined)
      return { oid, mod, name: 'text', declared: 'text', isDropped: true, isDomain: false, labels: null, element: null };
    const { name, kind, labels, element } = row;
    if (kind === 'd') return { ...resolve(row.base, row.mod), declared: name, isDomain: true };
    return {
      oid,
      mod,
      name: kind === 'e' || kind === 'c' ? '' : name,
      declared: name,
      isDomain: false,
      labels: kind === 'e' ? labels : null,
      element: element === null ? null : resolve(element, mod),
    };
  };
  return columns.map(({ typeOid, typeMod }) => resolve(typeOid, typeMod));
}
