/** Keeps the publication and the states of tables in step with the catalog. */
import { ConfigError } from '@millrace/connect';
import {
  choiceIn,
  fullName,
  quoted,
  report,
  reportDamage,
  returnObstacleOf,
  signalAdvice,
  storeNote,
  type TableName,
} from '@millrace/connect-sql/internal';
import { literal } from '../connection.js';
import type { Table } from './catalog.js';
import { trackProtectedColumns } from './former-names.js';
import { blockedText, checkIdentities, checkLoggedKeys, identityRemedy, isBlocked, missingIdentity, WITH_GENERATED } from './identities.js';
import { noteCreation } from './migrations.js';
import { forgetShapes } from './reused-names.js';
import { OWN_PUBLICATION, Selection } from './selection.js';
import type { Session } from './session.js';

/** Only the first start fails for a table that cannot be published, because nothing flows yet that it could stop. */
type Phase = 'first start' | 'restart' | 'running';

const NOT_ALLOWED = '42501';
const NO_SUCH_TABLE = '42P01';
const NO_SUCH_OBJECT = '42704';
/** The subject in the status of a task whose database is empty. */
const NO_TABLES = 'tables';

/** Notes which tables an offset without their states has followed, before the publication grows. */
export function adoptTables({ selection, progress }: Session): void {
  for (const table of selection.tables.values())
    progress.tables.set(table.oid, selection.captured.has(table) && selection.isPublished(table) ? 'followed' : 'ignored');
}

export function planSnapshot({ selection, progress, setup }: Session): void {
  progress.snapshot = {};
  // The snapshot has the results of all earlier migrations, but only a comparison shows that it needs a truncate event.
  for (const oid of setup.truncatesTopics ? [] : progress.shapes.oids) progress.shapes.delete(oid);
  for (const table of selection.captured)
    progress.tables.set(table.oid, setup.takesSnapshots && setup.isInSnapshots(fullName(table)) ? 'pending' : 'followed');
}

/** Plans a snapshot for each table that has joined the capture with rows that the log does not have. */
export function trackTables(session: Session): void {
  const {
    selection,
    progress: { tables },
    setup,
  } = session;
  tables.keepOnly(selection.tables);
  for (const table of selection.tables.values()) {
    const state = tables.of(table.oid);
    if (!selection.captured.has(table)) tables.set(table.oid, 'ignored');
    else if (!selection.isPublished(table)) {
      if (state === 'followed') leaveOut(session, table);
    } else if (state === undefined || state === 'ignored') {
      const wasBornPublished = selection.publication?.hasAllTables === true || tables.of(table.parent ?? 0) === 'followed';
      if (state === undefined && wasBornPublished) noteCreation(session, table);
      const lacksRows = state === undefined ? !wasBornPublished : setup.takesSnapshots && !isDeclinedSwap(session, table);
      tables.set(
        table.oid,
        lacksRows && setup.options['snapshot.added.tables'] && setup.isInSnapshots(fullName(table)) ? 'pending' : 'followed',
      );
    }
    trackName(session, table);
  }
  forgetShapes(session);
}

/** The status names an unpublished table only until it returns, but its snapshot then removes no rows. The copy mode acts at that return. */
function leaveOut(session: Session, table: Table): void {
  const { progress } = session;
  progress.tables.set(table.oid, 'ignored');
  if (progress.shapes.of(table.oid) !== undefined)
    report(session, { fact: 'table unpublished', table: fullName(table), causes: ['the publication lacked it'] });
}

/** Only a publication of all tables is sure to have each change since the swap. With another one, leaving the snapshot out would lose rows. */
function isDeclinedSwap({ selection, progress: { shapes }, setup }: Session, table: Table): boolean {
  if (!setup.declinesRepeats || selection.publication?.hasAllTables !== true) return false;
  const name = fullName(table);
  return shapes.isVacated(name) || shapes.oids.some((oid) => oid !== table.oid && shapes.of(oid)!.name === name);
}

/** A renamed table has a new topic, which lacks its rows. */
export function trackName(session: Session, table: TableName & { readonly oid: number }): void {
  const { selection, progress, setup } = session;
  const today = selection.tables.get(table.oid);
  if (today === undefined || !selection.captured.has(today) || !progress.tables.noteName(table.oid, fullName(table))) return;
  // With a shape, the warning has the old name too.
  if (progress.shapes.of(table.oid) === undefined)
    setup.warn(
      `A captured table was renamed to ${fullName(table)}, so its changes go to the topic for that name. Each sink and consumer must subscribe to it, best by a pattern.`,
    );
  const name = fullName(today);
  if (!setup.takesSnapshots || !setup.options['snapshot.added.tables'] || !setup.isInSnapshots(name)) return;
  if (!setup.declinesRepeats) return progress.tables.set(table.oid, 'pending');
  if (setup.options['snapshot.altered.tables'] === false) return;
  const problem = `${name} had another name, and its rows are not sent again without snapshot.altered.tables=true`;
  const advice = `If a copy needs them, signal a snapshot. ${signalAdvice(setup, name)}`;
  storeNote(session, 'values missing', { subject: `values in ${name}`, problem, advice, staleTable: name });
}

/** Creates the publication, or adds tables. It removes only those that it would block, because other connectors may use it too. */
export async function publishTables(session: Session, phase: Phase): Promise<void> {
  const { client, setup, progress } = session;
  const name = setup.publication;
  const known = session.selection.tables;
  if (phase === 'first start') checkDeclinedSwaps(session);
  await setIdentities(session, phase);
  await unpublishBlockedTables(session);
  if (statementOf(session, phase) !== null) {
    await client.query('BEGIN');
    // Connectors that start together would both create the publication, and one would fail.
    await client.query('SELECT pg_advisory_xact_lock(hashtext($1))', [`millrace publication ${name}`]);
    session.selection = await Selection.read(client, setup);
    await client.query(statementOf(session, phase) ?? '').catch((error: Error & { readonly code?: string }) => {
      const isNeeded = phase === 'first start' || session.selection.publication === null;
      if (isNeeded || (error.code !== NOT_ALLOWED && error.code !== NO_SUCH_TABLE)) throw error;
      setup.warn(`Cannot add tables to the publication ${name}: ${error.message}`);
    });
    await client.query('COMMIT');
    session.selection = await Selection.read(client, setup);
    await trackProtectedColumns(session, false);
  }
  if (phase === 'first start' && progress.position.lsn === 0n) checkIdentities(session);
  const { selection } = session;
  reportMissing(session, known);
  for (const table of selection.captured)
    if (selection.isFullyPublished(table) && !selection.hasIdentity(table)) setup.warn(blockedText(session, table));
  checkDeferrableKeys(session, phase);
  checkLoggedKeys(session, phase === 'first start');
}

/** A table that replaces another one joins a publication of chosen tables only after the swap, so only a snapshot has its first rows. */
function checkDeclinedSwaps({ setup, selection, context: { config } }: Session): void {
  const hasChosen = config['snapshot.added.tables'] !== undefined || choiceIn(config, 'publication.autocreate.mode') === 'filtered';
  if (!setup.isDebezium || !setup.declinesRepeats || setup.routesOutbox || !setup.takesSnapshots || !selection.addsTables || hasChosen)
    return;
  throw new ConfigError(
    'snapshot.altered.tables=false cannot hold for a table that replaces another one, because the publication lacks its first changes. Set snapshot.added.tables=true to send all rows of such a table. To send no row again, set plugin.name=pgoutput and publication.autocreate.mode=all_tables, which needs a superuser.',
  );
}

/** Such a key is unique only at the commit. After `SET id = id + 1`, the delete of one row's old key removes another row from a copy. */
function checkDeferrableKeys(session: Session, phase: Phase): void {
  const { selection, setup } = session;
  for (const table of selection.captured) {
    if (!table.hasDeferrableKey || setup.filters.choosesKey(table)) continue;
    const name = fullName(table);
    const problem = `The primary key of ${name} is deferrable. A statement that shifts or swaps keys then deletes rows in copies. Make it NOT DEFERRABLE`;
    const otherKey = `${problem}, or choose another key with message.key.columns.`;
    if (setup.ruleOf('deferrable key') === 'warn') setup.warn(otherKey);
    else if (phase === 'first start') throw new Error(`${otherKey} If its values never change, name its own columns there.`);
    else if (selection.isPublished(table)) {
      const remedy =
        'or name its columns in message.key.columns if their values never change. Then dismiss this note, and signal a snapshot';
      reportDamage(session, `deferrable key of ${name}`, `${problem}, ${remedy}. ${signalAdvice(setup, name)}`);
    }
  }
}

/**
 * PostgreSQL refuses the application's updates and deletes once a published table has lost its key. The table returns with a snapshot when it
 * has an identity again, in the copy mode after a truncate event.
 * @throws Error if a table must stay in the publication, because nothing would bring the changes that it misses
 */
async function unpublishBlockedTables(session: Session): Promise<void> {
  const { client, setup, selection } = session;
  if (!selection.addsTables) return;
  const named = new Set(selection.publication?.named);
  const blocked = [...selection.captured].filter((table) => named.has(table.oid) && table.isOwned && isBlocked(session, table));
  for (const table of blocked) {
    const obstacle = returnObstacleOf(setup, fullName(table));
    if (obstacle !== null)
      throw new Error(`${blockedText(session, table)} Then restart the task. The table stays published, because ${obstacle}.`);
  }
  if (blocked.length === 0) return;
  await client
    .query(`ALTER PUBLICATION ${quoted(setup.publication)} DROP TABLE ${listOf(blocked)}`)
    .catch((error: Error & { readonly code?: string }) => {
      if (![NOT_ALLOWED, NO_SUCH_TABLE, NO_SUCH_OBJECT].includes(error.code ?? '')) throw error;
      setup.warn(`Cannot remove tables from the publication ${setup.publication}: ${error.message}`);
    });
  session.selection = await Selection.read(client, setup);
  await trackProtectedColumns(session, false);
  trackTables(session);
}

/** Shows the tables that the publication lacks or blocks in the status. One that is newer than `known` has not had its turn to be added. */
function reportMissing(session: Session, known: Selection['tables']): void {
  const { selection, setup, context } = session;
  const reasons = new Map<string, string>();
  if (selection.tables.size === 0)
    reasons.set(NO_TABLES, `The database ${setup.options['database.dbname']} has none. The task waits for one.`);
  for (const table of selection.captured) if (isBlocked(session, table)) reasons.set(fullName(table), blockedText(session, table));
  for (const table of selection.missing.filter(({ oid }) => known.has(oid))) {
    reasons.set(fullName(table), missingText(session, table));
    if (!setup.undelivered.includes(fullName(table))) noteMissedRows(session, table);
  }
  for (const name of setup.undelivered) if (!reasons.has(name)) context.reportUndelivered?.(name, null);
  for (const [name, reason] of reasons) context.reportUndelivered?.(name, reason);
  setup.undelivered = [...reasons.keys()];
}

function missingText(session: Session, table: Table): string {
  const { selection, setup } = session;
  const addition = `ALTER PUBLICATION ${quoted(setup.publication)} ADD TABLE ${quoted(table.schema, table.table)}`;
  const remedy = selection.hasIdentity(table) ? `Run ${addition}, or exclude it.` : `${identityRemedy(session, table)}, or exclude it.`;
  const lost = selection.isPublished(table) ? 'updates and deletes' : 'changes';
  const leftovers = selection.isPublished(table) ? ' Copies keep the rows that are deleted until then.' : '';
  return `The publication ${setup.publication} lacks ${fullName(table)}, so its ${lost} are not captured. ${remedy}${leftovers}`;
}

/** The status names a table only until it is published. If it gets no snapshot then, only this note shows that rows are missing. */
function noteMissedRows(session: Session, table: Table): void {
  const { selection, setup } = session;
  const name = fullName(table);
  const getsSnapshot = setup.takesSnapshots && setup.options['snapshot.added.tables'] && setup.isInSnapshots(name);
  if (getsSnapshot || !selection.addsTables || !selection.captured.has(table) || selection.isPublished(table)) return;
  const problem = `No record has the rows that ${name} gets before it is published, and no snapshot starts by itself`;
  reportDamage(
    session,
    `snapshot of ${name}`,
    `${problem}. If you need them, signal one when it is published. ${signalAdvice(setup, name)}`,
  );
}

function listOf(tables: readonly Table[]): string {
  return tables.map(({ schema, table }) => `ONLY ${quoted(schema, table)}`).join(', ');
}

/** @throws Error if the publication is missing and cannot be created */
function statementOf(session: Session, phase: Phase): string | null {
  const { selection, setup, server } = session;
  const { options, publication: name, autocreateMode: mode } = setup;
  const { publication } = selection;
  const added = selection.missing.filter(
    (table) => !publication?.named.includes(table.oid) && (phase === 'first start' || table.isOwned) && selection.hasIdentity(table),
  );
  const list = selection.addsTables ? listOf(added) : '';
  if (publication !== null) return list === '' ? null : `ALTER PUBLICATION ${quoted(name)} ADD TABLE ${list}`;
  if (mode === 'disabled' || phase === 'running')
    throw new Error(
      `publication.name=${name}: the publication does not exist. Create it, or restart with publication.autocreate.mode=filtered.`,
    );
  const keyless =
    mode === 'all_tables' ? [...selection.tables.values()].filter((one) => !one.isPartitioned && !selection.hasIdentity(one)) : [];
  if (keyless.length > 0) throw missingIdentity(session, keyless, 'set publication.autocreate.mode=filtered');
  const tables = mode === 'all_tables' ? 'FOR ALL TABLES' : list && `FOR TABLE ${list}`;
  const generated = setup.readsUnlogged && server.version >= 180_000 ? `, ${WITH_GENERATED}` : '';
  const comment = mode === 'filtered' ? `; COMMENT ON PUBLICATION ${quoted(name)} IS ${literal(OWN_PUBLICATION)}` : '';
  return `CREATE PUBLICATION ${quoted(name)} ${tables} WITH (publish_via_partition_root = ${options['publish.via.partition.root']}${generated})${comment}`;
}

async function setIdentities(session: Session, phase: Phase): Promise<void> {
  const { client, setup, selection } = session;
  const isStart = phase !== 'running';
  // A new table must not wait for a restart to be published.
  const tables = isStart
    ? selection.captured
    : selection.missing.filter(
        (table) =>
          table.isOwned && (setup.ruleOf('only inserts published') === 'refuse' || (selection.addsTables && !selection.isPublished(table))),
      );
  let hasMatch = false;
  for (const captured of tables) {
    const wanted = setup.identities.find(({ matches }) => matches(fullName(captured)));
    if (wanted === undefined) continue;
    hasMatch = true;
    const { kind, index } = wanted;
    for (const { schema, table, identity, identityIndex } of new Set([captured, ...(index === null ? selection.leavesOf(captured) : [])]))
      if (!kind.startsWith(identity) || (index !== null && index !== identityIndex))
        await client
          .query(`ALTER TABLE ${quoted(schema, table)} REPLICA IDENTITY ${index === null ? kind : `USING INDEX ${quoted(index)}`}`)
          .catch((error: Error) => {
            // The status names a table that is not published.
            if (phase === 'first start' || (isStart && selection.isPublished(captured))) throw error;
            setup.warn(`Cannot set the replica identity of ${schema}.${table}: ${error.message}`);
          });
  }
  if (!hasMatch) return;
  session.selection = await Selection.read(client, setup);
  if (isStart) return;
  await trackProtectedColumns(session, false);
  // A table that had only its inserts published must be seen to leave before it joins with all its changes.
  trackTables(session);
}
