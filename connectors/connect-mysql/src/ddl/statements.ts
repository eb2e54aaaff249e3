/** Finds out what a statement does to the definitions of tables. The server has run it, so it is valid. Nothing is changed here. */
import type { TableName } from '@millrace/connect-sql/internal';
import type { Catalog, SchemaChange, TableChange } from './catalog.js';
import { readCharset } from './column-definition.js';
import type { Table } from './table.js';
import { TableEditor } from './table-editor.js';
import { readTargets } from './targets.js';
import { Tokens, tokensOf } from './tokens.js';

export interface Statement {
  readonly sql: string;
  /** The current database of its session. */
  readonly database: string;
  readonly sqlMode: number;
  readonly serverCharset: string;
  readonly isMariadb: boolean;
}

export type Effect =
  | ({
      readonly kind: 'schema';
      readonly movesRows?: boolean;
      /** The table that gets the rows of a partition. */
      readonly receiver?: TableName | undefined;
      readonly selectsRows?: boolean;
      readonly problem?: string;
    } & SchemaChange)
  | { readonly kind: 'truncate'; readonly name: TableName }
  /** A change of rows that was logged as a statement, with the tables and views that it writes to. */
  | { readonly kind: 'rows'; readonly names: readonly TableName[] }
  | { readonly kind: 'temporary'; readonly isCreated: boolean; readonly names: readonly TableName[] }
  | { readonly kind: 'other'; readonly problem?: string };

export const emptyTable: Table = { defaultCharsetName: null, primaryKeyColumnNames: [], columns: [] };
const other: Effect = { kind: 'other' };
const rowMovers = ['DROP PARTITION', 'TRUNCATE PARTITION', 'EXCHANGE PARTITION', 'CONVERT PARTITION', 'CONVERT TABLE', 'IMPORT', 'DISCARD'];

export function effectOf(statement: Statement, catalog: Catalog): Effect {
  try {
    return new Reader(statement, catalog).read();
  } catch (error) {
    return { kind: 'other', problem: (error as Error).message };
  }
}

class Reader {
  readonly #statement: Statement;
  readonly #catalog: Catalog;
  readonly #tokens: Tokens;

  constructor(statement: Statement, catalog: Catalog) {
    this.#statement = statement;
    this.#catalog = catalog;
    this.#tokens = new Tokens(tokensOf(statement.sql, statement.sqlMode, statement.isMariadb), statement.sqlMode);
  }

  read(): Effect {
    const tokens = this.#tokens;
    if (tokens.takes('SET STATEMENT')) while (!tokens.takes('FOR')) tokens.skip();
    if (tokens.takes('CREATE')) return this.#create(tokens.takes('OR REPLACE'));
    if (tokens.takes('ALTER')) {
      tokens.takes('ONLINE');
      const dropsDuplicates = tokens.takes('IGNORE');
      tokens.takes('ONLINE');
      return tokens.takes('TABLE') ? this.#alterTable(dropsDuplicates) : tokens.takes('DATABASE', 'SCHEMA') ? this.#database(false) : other;
    }
    if (tokens.takes('DROP')) return this.#drop();
    if (tokens.takes('RENAME TABLE', 'RENAME TABLES')) return this.#rename();
    if (tokens.takes('TRUNCATE TABLE', 'TRUNCATE')) return { kind: 'truncate', name: this.#name() };
    if (tokens.takes('ANALYZE FORMAT = JSON', 'ANALYZE') && tokens.sees('TABLE')) return other;
    const names = readTargets(tokens, (path) => this.#nameOf(path), this.#catalog);
    return names === null ? other : { kind: 'rows', names };
  }

  #create(replaces: boolean): Effect {
    const tokens = this.#tokens;
    if (tokens.takes('TEMPORARY TABLE IF NOT EXISTS', 'TEMPORARY TABLE'))
      return { kind: 'temporary', isCreated: true, names: [this.#name()] };
    if (tokens.takes('DATABASE', 'SCHEMA')) return this.#database(true);
    const isSequence = tokens.takes('SEQUENCE');
    if (isSequence || tokens.takes('TABLE')) {
      const [isOptional, name] = [tokens.takes('IF NOT EXISTS'), this.#name()];
      if (isOptional && this.#catalog.tableOf(name) !== null) return other;
      if (isSequence) return { kind: 'schema', tables: [{ type: 'CREATE', name, table: emptyTable }] };
      if (tokens.takes('LIKE', '( LIKE')) {
        const like = this.#name();
        return { kind: 'schema', tables: [{ type: 'CREATE', name, like, table: this.#catalog.tableOf(like) }] };
      }
      // A session that logs rows replaces the query by the columns.
      for (const rest = tokens.copy(); !rest.isDone; rest.next())
        if (rest.sees('SELECT')) return { kind: 'schema', selectsRows: true, tables: [{ type: 'CREATE', name, table: null }] };
      return this.#edit('CREATE', name, (editor) => {
        for (const part of tokens.list()) editor.define(part);
        editor.setOptions(tokens);
      });
    }
    const isUnique = tokens.takes('UNIQUE');
    if (!tokens.takes('INDEX', 'FULLTEXT INDEX', 'SPATIAL INDEX', 'VECTOR INDEX')) return other;
    const ifMissing = tokens.takes('IF NOT EXISTS');
    return this.#index((editor, index) => {
      if (replaces) editor.dropIndex(index);
      editor.addIndex(index, isUnique, ifMissing, tokens);
    });
  }

  #drop(): Effect {
    const tokens = this.#tokens;
    if (tokens.takes('INDEX')) return this.#index((editor, index) => editor.dropIndex(index));
    if (tokens.takes('TEMPORARY TABLE IF EXISTS', 'TEMPORARY TABLE'))
      return { kind: 'temporary', isCreated: false, names: tokens.parts().map((part) => this.#name(part)) };
    const isDatabase = tokens.takes('DATABASE', 'SCHEMA');
    if (!isDatabase && !tokens.takes('TABLE', 'TABLES', 'SEQUENCE')) return other;
    tokens.takes('IF EXISTS');
    if (isDatabase) return { kind: 'schema', database: { name: tokens.name(), charset: null }, tables: [] };
    return { kind: 'schema', tables: tokens.parts().map((part) => ({ type: 'DROP', name: this.#name(part), table: null })) };
  }

  #index(edit: (editor: TableEditor, index: string) => unknown): Effect {
    const tokens = this.#tokens;
    tokens.takes('IF EXISTS');
    const index = tokens.name();
    while (!tokens.takes('ON')) tokens.next();
    return this.#edit('ALTER', this.#name(), (editor) => void edit(editor, index));
  }

  #database(isNew: boolean): Effect {
    const tokens = this.#tokens;
    const isOptional = tokens.takes('IF NOT EXISTS');
    const hasName = isNew || !tokens.sees('DEFAULT', 'CHARACTER', 'CHARSET', 'COLLATE', 'READ');
    const name = hasName ? tokens.name() : this.#statement.database;
    const known = this.#catalog.charsetOf(name);
    let charset = (isNew ? null : known) ?? this.#statement.serverCharset;
    while (!tokens.isDone) {
      const found = readCharset(tokens);
      if (found === undefined) tokens.skip();
      charset = found ?? charset;
    }
    return { kind: 'schema', database: { name, charset: (isOptional ? known : null) ?? charset }, tables: [] };
  }

  /** Later pairs see the result of earlier ones. */
  #rename(): Effect {
    const isOptional = this.#tokens.takes('IF EXISTS');
    const tables: TableChange[] = [];
    for (const part of this.#tokens.parts()) {
      const previous = this.#name(part);
      while (!part.takes('TO')) part.next();
      const earlier = tables.findLast(({ name }) => name.schema === previous.schema && name.table === previous.table);
      const table = earlier === undefined ? this.#catalog.tableOf(previous) : earlier.table;
      if (table !== null || !isOptional) tables.push({ type: 'ALTER', name: this.#name(part), previous, table });
    }
    return { kind: 'schema', tables };
  }

  #alterTable(dropsDuplicates: boolean): Effect {
    const tokens = this.#tokens;
    tokens.takes('IF EXISTS');
    const name = this.#name();
    if (tokens.takes('WAIT')) tokens.next();
    tokens.takes('NOWAIT');
    const parts = tokens.parts();
    const isRename = (part: Tokens): boolean => part.sees('RENAME') && !part.sees('RENAME COLUMN', 'RENAME INDEX', 'RENAME KEY');
    const [renames, others] = [parts.filter(isRename), parts.filter((part) => !isRename(part))];
    const movesRows = dropsDuplicates || others.some((part) => part.sees(...rowMovers));
    const receiver = others.map((part) => this.#receiverIn(part.copy())).find(Boolean);
    const renamed = others.flatMap((part) => renamedIn(part.copy()));
    const effect = this.#edit('ALTER', name, (editor) => others.forEach((part) => editor.alter(part)));
    const rename = renames.at(-1);
    const change = { ...effect.tables[0]!, renamed };
    if (rename === undefined) return { ...effect, movesRows, receiver, tables: [change] };
    rename.takes('RENAME TO', 'RENAME AS', 'RENAME =', 'RENAME');
    return { ...effect, tables: [{ ...change, name: this.#name(rename), previous: name }] };
  }

  #receiverIn(clause: Tokens): TableName | undefined {
    if (!clause.takes('EXCHANGE PARTITION', 'CONVERT PARTITION')) return undefined;
    clause.name();
    return clause.takes('WITH TABLE', 'TO TABLE') ? this.#name(clause) : undefined;
  }

  /** After a statement that cannot be followed, the table is unknown until the server describes it. */
  #edit(type: TableChange['type'], name: TableName, edit: (editor: TableEditor) => void): Effect & { readonly kind: 'schema' } {
    const old = type === 'CREATE' ? emptyTable : this.#catalog.tableOf(name);
    if (old === null) return { kind: 'schema', tables: [{ type, name, table: null }] };
    try {
      const editor = new TableEditor(old, this.#catalog.charsetOf(name.schema) ?? this.#statement.serverCharset);
      edit(editor);
      const table = editor.build(this.#statement.isMariadb);
      return { kind: 'schema', tables: [{ type, name, table, sources: editor.sources }] };
    } catch (error) {
      return { kind: 'schema', tables: [{ type, name, table: null }], problem: (error as Error).message };
    }
  }

  #name(tokens: Tokens = this.#tokens): TableName {
    return this.#nameOf(tokens.path());
  }

  #nameOf(path: readonly string[]): TableName {
    return { schema: this.#catalog.folded(path.at(-2) ?? this.#statement.database), table: this.#catalog.folded(path.at(-1)!) };
  }
}

/** It does not need the definition, so that a mask follows its column even if that is unknown. */
function renamedIn(clause: Tokens): [current: string, former: string][] {
  if (!clause.takes('CHANGE COLUMN', 'CHANGE', 'RENAME COLUMN')) return [];
  clause.takes('IF EXISTS');
  const former = clause.path().at(-1)!;
  clause.takes('TO');
  return [[clause.path().at(-1)!, former]];
}
