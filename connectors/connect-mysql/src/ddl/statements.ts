/** Finds out what a statement does to the definitions of tables. The server has run it, so it is valid. Nothing is changed here. */
import type { TableName } from '@millrace/connect-sql';
import type { Catalog, SchemaChange, TableChange } from './catalog.js';
import { readCharset } from './column-definition.js';
import type { Table } from './table.js';
import { TableEditor } from './table-editor.js';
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
  | ({ readonly kind: 'schema'; readonly movesRows?: boolean; readonly problem?: string } & SchemaChange)
  | { readonly kind: 'truncate'; readonly name: TableName }
  /** A change of rows that was logged as a statement, with everything in it that may be a table. */
  | { readonly kind: 'rows'; readonly names: readonly TableName[] }
  | { readonly kind: 'other' };

export const emptyTable: Table = { defaultCharsetName: null, primaryKeyColumnNames: [], columns: [] };
const other: Effect = { kind: 'other' };
const rowMovers = ['DROP PARTITION', 'TRUNCATE PARTITION', 'EXCHANGE PARTITION', 'CONVERT PARTITION', 'CONVERT TABLE', 'IMPORT', 'DISCARD'];

export function effectOf(statement: Statement, catalog: Catalog): Effect {
  return new Reader(statement, catalog).read();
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
    if (tokens.takes('CREATE OR REPLACE', 'CREATE')) return this.#create();
    if (tokens.takes('ALTER')) {
      while (tokens.takes('ONLINE', 'IGNORE'));
      return tokens.takes('TABLE') ? this.#alterTable() : tokens.takes('DATABASE', 'SCHEMA') ? this.#database(false) : other;
    }
    if (tokens.takes('DROP')) return this.#drop();
    if (tokens.takes('RENAME TABLE', 'RENAME TABLES')) return this.#rename();
    if (tokens.takes('TRUNCATE TABLE', 'TRUNCATE')) return { kind: 'truncate', name: this.#name() };
    if (!tokens.takes('INSERT', 'UPDATE', 'DELETE', 'REPLACE', 'LOAD', 'WITH')) return other;
    const names: TableName[] = [];
    while (!tokens.isDone && !tokens.sees('VALUES'))
      if (['word', 'name'].includes(tokens.peek()!.kind)) names.push(this.#name());
      else tokens.next();
    return { kind: 'rows', names };
  }

  #create(): Effect {
    const tokens = this.#tokens;
    if (tokens.takes('DATABASE', 'SCHEMA')) return this.#database(true);
    const isSequence = tokens.takes('SEQUENCE');
    if (isSequence || tokens.takes('TABLE')) {
      const [isOptional, name] = [tokens.takes('IF NOT EXISTS'), this.#name()];
      if (isOptional && this.#catalog.tableOf(name) !== null) return other;
      if (isSequence) return { kind: 'schema', tables: [{ type: 'CREATE', name, table: emptyTable }] };
      if (tokens.takes('LIKE', '( LIKE'))
        return { kind: 'schema', tables: [{ type: 'CREATE', name, table: this.#catalog.tableOf(this.#name()) }] };
      return this.#edit('CREATE', name, (editor) => {
        for (const part of tokens.list()) editor.define(part);
        editor.setOptions(tokens);
      });
    }
    const isUnique = tokens.takes('UNIQUE');
    if (!tokens.takes('INDEX', 'FULLTEXT INDEX', 'SPATIAL INDEX', 'VECTOR INDEX')) return other;
    return this.#index((editor, index) => isUnique && editor.addIndex(index, tokens));
  }

  #drop(): Effect {
    const tokens = this.#tokens;
    if (tokens.takes('INDEX')) return this.#index((editor, index) => editor.dropIndex(index));
    const isDatabase = tokens.takes('DATABASE', 'SCHEMA');
    if (!isDatabase && !tokens.takes('TABLE', 'TABLES', 'SEQUENCE')) return other;
    tokens.takes('IF EXISTS');
    if (isDatabase) return { kind: 'schema', database: { name: tokens.name(), charset: null }, tables: [] };
    return { kind: 'schema', tables: tokens.parts().map((part) => ({ type: 'DROP', name: this.#name(part), table: null })) };
  }

  #index(edit: (editor: TableEditor, index: string) => unknown): Effect {
    const tokens = this.#tokens;
    tokens.takes('IF EXISTS', 'IF NOT EXISTS');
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

  #alterTable(): Effect {
    const tokens = this.#tokens;
    tokens.takes('IF EXISTS');
    const name = this.#name();
    if (tokens.takes('WAIT')) tokens.next();
    tokens.takes('NOWAIT');
    const parts = tokens.parts();
    const isRename = (part: Tokens): boolean => part.sees('RENAME') && !part.sees('RENAME COLUMN', 'RENAME INDEX', 'RENAME KEY');
    const [renames, others] = [parts.filter(isRename), parts.filter((part) => !isRename(part))];
    const movesRows = others.some((part) => part.sees(...rowMovers));
    const effect = this.#edit('ALTER', name, (editor) => others.forEach((part) => editor.alter(part)));
    const rename = renames.at(-1);
    if (rename === undefined) return { ...effect, movesRows };
    rename.takes('RENAME TO', 'RENAME AS', 'RENAME =', 'RENAME');
    return { ...effect, tables: [{ ...effect.tables[0]!, name: this.#name(rename), previous: name }] };
  }

  /** After a statement that cannot be followed, the table is unknown. That stops only a task that captures it. */
  #edit(type: TableChange['type'], name: TableName, edit: (editor: TableEditor) => void): Effect & { readonly kind: 'schema' } {
    const old = type === 'CREATE' ? emptyTable : this.#catalog.tableOf(name);
    if (old === null) return { kind: 'schema', tables: [{ type, name, table: null }] };
    try {
      const editor = new TableEditor(old, this.#catalog.charsetOf(name.schema) ?? this.#statement.serverCharset);
      edit(editor);
      return { kind: 'schema', tables: [{ type, name, table: editor.build() }] };
    } catch (error) {
      return { kind: 'schema', tables: [{ type, name, table: null }], problem: (error as Error).message };
    }
  }

  #name(tokens: Tokens = this.#tokens): TableName {
    const first = tokens.name();
    const [schema, table] = tokens.takes('.') ? [first, tokens.next().text] : [this.#statement.database, first];
    return { schema: this.#catalog.folded(schema), table: this.#catalog.folded(table) };
  }
}
