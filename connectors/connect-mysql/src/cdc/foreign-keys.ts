/** The foreign keys whose actions can change rows of captured tables. The history has no foreign keys, so they come from the server. */
import { fullName, type TableName } from '@millrace/connect-sql/internal';
import { Tokens, tokensOf } from '../ddl/tokens.js';
import { textLiteral } from '../wire/client.js';
import { showCreate } from './definitions.js';
import type { Session } from './session.js';

export type Trigger = 'DELETE' | 'UPDATE';

export interface ForeignKey {
  readonly name: string;
  readonly child: TableName;
  readonly columns: readonly string[];
  readonly parent: TableName;
  readonly parentColumns: readonly string[];
  /** Only the clauses that change rows, such as `ON DELETE SET NULL`. */
  readonly actions: Readonly<Partial<Record<Trigger, string>>>;
}

/** MariaDB hides the actions in `information_schema` from a user who may only read, so each table that has a foreign key is asked for them. */
export async function readForeignKeys(session: Session): Promise<ForeignKey[]> {
  const { catalog, setup, undescribed } = session;
  const childrenBySchema = new Map<string, Set<string>>();
  const keys: ForeignKey[] = [];
  const captured = [...catalog.names, ...undescribed.values()].filter((name) => setup.captures(name));
  for (const schema of new Set(captured.map((name) => name.schema))) childrenBySchema.set(schema, await childrenIn(session, schema));
  // A table may have a name that the log has yet to reach, so the server's names count.
  const children = [...childrenBySchema].flatMap(([schema, tables]) => Array.from(tables, (table) => ({ schema, table })));
  // Parents join the list, because an action passes through tables that are not captured.
  const wanted = children.filter((name) => setup.captures(name));
  for (const name of wanted) {
    if (!childrenBySchema.has(name.schema)) childrenBySchema.set(name.schema, await childrenIn(session, name.schema));
    if (!childrenBySchema.get(name.schema)!.delete(name.table)) continue;
    const ddl = await showCreate(session, session.client, name, false);
    const found = ddl === null ? [] : foreignKeysIn(session, name, ddl);
    keys.push(...found);
    wanted.push(...found.map(({ parent }) => parent));
  }
  return keys;
}

async function childrenIn({ client, catalog }: Session, schema: string): Promise<Set<string>> {
  const rows = await client.query(
    `SELECT table_name FROM information_schema.key_column_usage
     WHERE table_schema = ${textLiteral(schema)} AND referenced_table_name IS NOT NULL`,
  );
  return new Set(rows.map(([table]) => catalog.folded(table!)));
}

/** @param ddl the result of SHOW CREATE TABLE, which always has this one form */
function foreignKeysIn({ catalog, server }: Session, child: TableName, ddl: string): ForeignKey[] {
  const tokens = new Tokens(tokensOf(ddl, 0, server.isMariadb), 0);
  while (!tokens.sees('(')) tokens.next();
  return tokens.list().flatMap((part) => {
    if (!part.takes('CONSTRAINT')) return [];
    const name = part.name();
    if (!part.takes('FOREIGN KEY')) return [];
    const columns = part.list().map((column) => column.name());
    part.takes('REFERENCES');
    const path = part.path().map((one) => catalog.folded(one));
    const parent = { schema: path.at(-2) ?? child.schema, table: path.at(-1)! };
    const parentColumns = part.list().map((column) => column.name());
    const actions: Partial<Record<Trigger, string>> = {};
    while (!part.isDone) {
      const clause = part.find(['ON DELETE CASCADE', 'ON DELETE SET NULL', 'ON UPDATE CASCADE', 'ON UPDATE SET NULL']);
      if (clause !== undefined) actions[clause.startsWith('ON DELETE') ? 'DELETE' : 'UPDATE'] = clause;
      part.next();
    }
    return Object.keys(actions).length === 0 ? [] : [{ name, child, columns, parent, parentColumns, actions }];
  });
}

/** The keys by the full name of their parent. */
export function byParent(keys: readonly ForeignKey[]): Map<string, ForeignKey[]> {
  const result = new Map<string, ForeignKey[]>();
  for (const key of keys) result.set(fullName(key.parent), [...(result.get(fullName(key.parent)) ?? []), key]);
  return result;
}
