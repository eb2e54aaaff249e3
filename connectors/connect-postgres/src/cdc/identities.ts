/**
 * PostgreSQL refuses the updates and deletes of a published table without a replica identity, so the connector never publishes one. Nor does it
 * set an identity unasked: that takes an exclusive lock, and on PostgreSQL 18 it can block updates too.
 */
import { fullName, quoted, signalAdvice, storeNote } from '@millrace/connect-sql/internal';
import type { Table } from './catalog.js';
import type { Session } from './session.js';

export const WITH_GENERATED = 'publish_generated_columns = stored';
const MAX_NAMED_TABLES = 20;

/** Call it at the first start. Later, the status names such a table, and the others go on. @throws Error if a captured table lacks an identity */
export function checkIdentities(session: Session): void {
  const { selection } = session;
  const keyless = selection.missing.filter(
    (table) => selection.addsTables && !selection.hasIdentity(table) && selection.needsIdentity(table),
  );
  if (keyless.length > 0) throw missingIdentity(session, keyless, 'exclude it with table.exclude.list');
}

/**
 * The log has only the replica identity of an old row. Without the primary key in it, a tombstone has another key than its row, and a change
 * of the primary key deletes nothing. Record format 1 has the identity as its key. @throws Error at the first start of the copy mode
 */
export function checkLoggedKeys(session: Session, isFirstStart: boolean): void {
  const { selection, setup, progress } = session;
  const rule = setup.ruleOf('key not logged');
  if (rule === 'ignore' || progress.format === 1) return;
  for (const table of selection.captured) {
    const leaves = selection.leavesOf(table).filter((leaf) => leaf.hasUnloggedKey);
    if (leaves.length === 0 || setup.filters.choosesKey(table)) continue;
    const name = fullName(table);
    const problem = `The replica identity of ${name} lacks a column of its primary key, so copies can keep rows that were deleted or got another key`;
    const statements = leaves.map((leaf) => `ALTER TABLE ${quoted(leaf.schema, leaf.table)} REPLICA IDENTITY DEFAULT`);
    const remedy = `Run \`${statements.join('; ')}\``;
    if (rule === 'refuse' && isFirstStart)
      throw new Error(`${problem}. ${remedy}, or name the columns of the index ${leaves[0]!.identityIndex} in message.key.columns.`);
    const repair = 'If a copy has such rows, empty the copies when they have caught up, and signal a snapshot';
    const advice = `${remedy}, and dismiss this note. ${repair}. ${signalAdvice(setup, name)}`;
    if (selection.isPublished(table)) storeNote(session, 'key not logged', { subject: `replica identity of ${name}`, problem, advice });
  }
}

/** Whether a published table has lost its identity. One that was published without any is meant to get only inserts. */
export function isBlocked({ selection, progress }: Session, table: Table): boolean {
  return selection.isFullyPublished(table) && !selection.hasIdentity(table) && progress.shapes.of(table.oid)?.hadIdentity === true;
}

export function blockedText(session: Session, table: Table): string {
  return `PostgreSQL refuses to update and delete rows of ${fullName(table)} while it is published. ${identityRemedy(session, table)}.`;
}

export function missingIdentity(session: Session, tables: readonly Table[], alternative: string): Error {
  const lines = tables
    .slice(0, MAX_NAMED_TABLES)
    .map(
      (table) =>
        `Publishing ${fullName(table)} would make its updates and deletes fail. ${identityRemedy(session, table)}, or ${alternative}.`,
    );
  if (tables.length > lines.length) lines.push(`${tables.length - lines.length} more tables lack a replica identity.`);
  return new Error(lines.join('\n'));
}

export function identityRemedy({ selection }: Session, table: Table): string {
  const generated = selection.unloggedIdentityOf(table);
  if (generated.length === 0) {
    const keyless = [...new Set([table, ...selection.leavesOf(table)])].filter((one) => one.identity !== 'f' && one.identityIndex === null);
    const statements = keyless.map((one) => `ALTER TABLE ${quoted(one.schema, one.table)} REPLICA IDENTITY FULL`);
    return `Give it a primary key, or run \`${statements.join('; ')}\``;
  }
  const problem = `Its replica identity has the unpublished generated column ${generated[0]!.name}`;
  const other = 'give it a primary key without that column and REPLICA IDENTITY DEFAULT';
  if (selection.publication === null || generated.some(({ isStored }) => !isStored)) return `${problem}, so ${other}`;
  const statements = selection.publicationNames.map((name) => `ALTER PUBLICATION ${quoted(name)} SET (${WITH_GENERATED})`);
  return `${problem}. Run \`${statements.join('; ')}\`, or ${other}`;
}
