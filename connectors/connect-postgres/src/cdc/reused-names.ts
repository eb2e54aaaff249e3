/** A topic belongs to a name, so it keeps the rows of each table that has had that name. */
import { fullName, report, warnOfRename } from '@millrace/connect-sql/internal';
import type { Table } from './catalog.js';
import type { Relation } from './pgoutput.js';
import type { Session } from './session.js';

/** Reports the tables that have lost their names or taken those of others, and forgets those that have left the capture. */
export function forgetShapes(session: Session): void {
  const { selection, progress, setup, stamps } = session;
  for (const oid of progress.shapes.oids) {
    const table = selection.tables.get(oid);
    const { name } = progress.shapes.of(oid)!;
    const successor = table === undefined ? null : fullName(table);
    if (successor !== null && successor !== name) warnOfRename(session, name, successor);
    if (successor !== name) progress.shapes.vacate(name, successor);
    if (table !== undefined && progress.tables.of(oid) !== 'ignored') continue;
    if (table === undefined) setup.warn(`${name} was dropped, and no record removes its rows from its topic.`);
    // Its deletes pass by from now on.
    else if (setup.ruleOf('table returned') === 'replace') progress.shapes.vacate(fullName(table), null);
    progress.shapes.delete(oid);
    stamps.delete(oid);
  }
  trackReusedNames(session);
  if (progress.shapes.stored === '')
    setup.warn(
      'The captured tables have too many columns for an offset, so a migration while the connector is stopped starts no snapshot. Split the tables among several connectors.',
    );
}

/** A table can come and go, or get its name back, before the catalog is read. Only the log then shows which topic has got its changes. */
export function trackLoggedName(session: Session, relation: Relation): void {
  const { selection, progress } = session;
  const table = selection.tables.get(relation.oid);
  const name = table === undefined ? null : fullName(table);
  if (name === fullName(relation)) return;
  if (selection.targetOf(relation) === relation) progress.shapes.vacate(fullName(relation), name);
  if (table !== undefined && selection.captured.has(table)) replaceRows(session, table, 'name missed');
  trackReusedNames(session);
}

function trackReusedNames(session: Session): void {
  const { selection, progress } = session;
  for (const table of selection.captured) {
    const state = progress.tables.of(table.oid);
    // A snapshot of a table that is not published yet would miss later changes.
    if (!progress.shapes.isVacated(fullName(table)) || state === undefined || state === 'ignored') continue;
    replaceRows(session, table, 'name reused');
    progress.shapes.occupy(fullName(table));
  }
}

function replaceRows(session: Session, table: Table, fact: 'name reused' | 'name missed'): void {
  const { progress } = session;
  const isPlanned = report(session, { fact, table: fullName(table), causes: ['it has taken over a topic that may have other rows'] });
  // The rows of a blocking snapshot would only be sent again.
  if (!isPlanned || !awaitsAllRows(session, table)) return;
  progress.tables.set(table.oid, 'followed');
  // A rename starts a snapshot only if the former name is known.
  progress.tables.noteName(table.oid, fullName(table));
}

export function awaitsAllRows({ progress }: Session, { oid }: Table): boolean {
  const { last, queries } = progress.snapshot;
  return progress.tables.of(oid) === 'pending' && last?.oid !== oid && queries?.[oid] === undefined;
}
