/**
 * PostgreSQL refuses the updates and deletes of a published table without a replica identity, so the connector never publishes one. Nor does it
 * set an identity unasked: that takes an exclusive lock, and on PostgreSQL 18 it can block updates too.
 */
import { fullName, quoted } from '@millrace/connect-sql/internal';
import type { Table } from './catalog.js';
import type { Session } from './session.js';

export const WITH_GENERATED = 'publish_generated_columns = stored';
/** A migration often adds the key in a later statement. The table then gets a snapshot, so the wait loses no row. */
const KEY_WAIT_MS = 60_000;
const MAX_NAMED_TABLES = 20;

/** @throws Error if a captured table lacks an identity at the first start, or has lacked it for too long */
export function checkIdentities(session: Session): void {
  const { selection, setup, progress, context } = session;
  const nowMs = context.platform.clock.monotonic();
  const keyless = selection.missing.filter(
    (table) => selection.addsTables && !selection.hasIdentity(table) && selection.needsIdentity(table),
  );
  setup.keylessSinceMs = new Map(keyless.map(({ oid }) => [oid, setup.keylessSinceMs.get(oid) ?? nowMs]));
  const isFirstStart = progress.isNew && progress.position.lsn === 0n;
  if (keyless.some(({ oid }) => isFirstStart || nowMs - setup.keylessSinceMs.get(oid)! >= KEY_WAIT_MS))
    throw missingIdentity(session, keyless, 'exclude it with table.exclude.list');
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
