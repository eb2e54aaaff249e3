/** The replication slot, and the check that it continues a stored offset. */
import { ALL_TABLES, quoted, START_OVER } from '@millrace/connect-sql/internal';
import type { Client } from 'pg';
import { literal } from '../connection.js';
import { select } from './catalog.js';
import { later, lsnText, parseLsn, type Identity, type Progress } from './progress.js';
import type { Session } from './session.js';

const SLOW_SLOT_MS = 20_000;

export interface Slot {
  /** The server sends the transactions that commit from here on. */
  readonly confirmed: bigint;
  readonly restart: bigint;
  /** Whether the server has removed what the slot needs. */
  readonly isLost: boolean;
  readonly hasFailover: boolean;
}

export interface ServerLog {
  readonly identity: Identity;
  /** How far each timeline of its history goes. */
  readonly ends: ReadonlyMap<number, bigint>;
}

/** A transaction that sees exactly what committed before `lsn`. */
export interface Snapshot {
  readonly client: Client;
  readonly lsn: bigint;
}

const POLL_MS = 100;
const STANDBY_POLL_MS = 1_000;
const FIRST_VERSION_TO_DECODE_ON_STANDBY = 160_000;
const WARN_AFTER_MS = 5_000;

/** Waits until the slot is free. @throws if it is of somebody else: waiting longer would take it away at the next restart of its reader */
export async function findSlot({ client, setup, context, server, address }: Session): Promise<Slot | null> {
  const { options, slot: name } = setup;
  const advice = 'Each connector needs its own slot: choose another name, or remove the setting.';
  for (let waitedMs = 0; ; waitedMs += POLL_MS) {
    const [slot] = await select<
      Record<'database' | 'plugin' | 'reader' | 'active_pid' | 'confirmed_flush_lsn' | 'restart_lsn' | 'wal_status', string | null> &
        Record<'active' | 'failover' | 'synced', boolean | undefined>
    >(
      client,
      'SELECT s.*, a.application_name AS reader FROM pg_replication_slots s LEFT JOIN pg_stat_activity a ON a.pid = s.active_pid WHERE slot_name = $1',
      [name],
    );
    if (waitedMs > WARN_AFTER_MS && slot?.active !== true) context.reportUndelivered?.(ALL_TABLES, null);
    if (slot === undefined) return null;
    if (slot.database !== options['database.dbname'])
      throw new Error(
        `slot.name=${name}: the slot belongs to ${slot.database === null ? 'a standby' : `the database ${slot.database}`}. ${advice}`,
      );
    if (slot.plugin !== 'pgoutput')
      throw new Error(
        `slot.name=${name}: the slot uses the plugin ${slot.plugin}, but the connector needs pgoutput. Choose another name. If the connector has offsets, also ${START_OVER}.`,
      );
    if (server.isStandby && slot.synced === true) throw untilPromoted(`the slot ${name} is a copy that only a primary can read`);
    if (!slot.active)
      return {
        confirmed: parseLsn(slot.confirmed_flush_lsn ?? '0/0'),
        restart: parseLsn(slot.restart_lsn ?? '0/0'),
        isLost: slot.wal_status === 'lost',
        hasFailover: slot.failover === true,
      };
    if (slot.reader !== null && slot.reader !== setup.reader && waitedMs >= options['slot.max.retries'] * options['slot.retry.delay.ms'])
      throw new Error(`slot.name=${name}: the slot is in use by '${slot.reader}'. ${advice}`);
    if (waitedMs === WARN_AFTER_MS) {
      context.logger.warn('waiting for another connection to leave the slot', { slot: name, reader: slot.reader });
      const remedy = `If its client is gone, the server ends it after wal_sender_timeout. To end it now, run SELECT pg_terminate_backend(${slot.active_pid})`;
      context.reportUndelivered?.(ALL_TABLES, `another connection holds the slot ${name}. ${remedy} (database server ${address})`);
    }
    await context.sleep(POLL_MS);
  }
}

/**
 * Waits for a standby that has not replayed the log up to the offset. A snapshot of it would overwrite newer records.
 * @throws Error, a temporary one, if the server is a standby that cannot decode its log
 */
export async function identifyCaughtUpLog(session: Session): Promise<ServerLog> {
  const { client, context, progress, setup, server } = session;
  const lsn = later(progress.position.lsn, progress.foreignLsn ?? 0n);
  for (;;) {
    const [state] = await select<{ isStandby: boolean }>(client, 'SELECT pg_is_in_recovery() AS "isStandby"');
    const log = await identifyLog(session);
    const { system, timeline } = progress.identity ?? log.identity;
    const isBehind = timeline >= log.identity.timeline && lsn > log.ends.get(log.identity.timeline)!;
    const mustWait = state!.isStandby && system === log.identity.system && isBehind;
    const behind = `The standby has not reached the offset ${lsnText(lsn)}. The task waits until it has caught up.`;
    if (mustWait) setup.warn(behind);
    if (server.isStandby && server.version < FIRST_VERSION_TO_DECODE_ON_STANDBY)
      throw untilPromoted('before PostgreSQL 16, only a primary can decode its log');
    context.reportUndelivered?.(ALL_TABLES, mustWait ? `${behind} (database server ${session.address})` : null);
    if (!mustWait) return log;
    await context.sleep(STANDBY_POLL_MS);
  }
}

/** The task connects again by name, because that may lead to the new primary. The code is that of a server that is starting. */
function untilPromoted(reason: string): Error {
  const message = `the server is a standby, and ${reason}. The task waits for its promotion, or for database.hostname to lead to the primary`;
  return Object.assign(new Error(message), { code: '57P03' });
}

async function identifyLog(session: Session): Promise<ServerLog> {
  const client = await session.connect('replication');
  const [system] = (await client.query<{ systemid: string; timeline: string; xlogpos: string }>('IDENTIFY_SYSTEM')).rows;
  const timeline = Number(system!.timeline);
  const ends = new Map([[timeline, parseLsn(system!.xlogpos)]]);
  const stored = session.progress.identity;
  if (stored?.system === system!.systemid && stored.timeline < timeline) {
    const [history] = (await client.query<{ content: string }>(`TIMELINE_HISTORY ${timeline}`)).rows;
    for (const [, earlier, end] of history!.content.matchAll(/^(\d+)\t(\w+\/\w+)/gm)) ends.set(Number(earlier), parseLsn(end!));
  }
  await client.end();
  return { identity: { system: system!.systemid, timeline }, ends };
}

/** Returns why the slot cannot continue the progress, or null. */
export function gapOf({ setup }: Session, { identity, position, foreignLsn }: Progress, log: ServerLog, slot: Slot | null): string | null {
  const lsn = later(position.lsn, foreignLsn ?? 0n);
  const { system, timeline } = identity ?? log.identity;
  const end = log.ends.get(timeline);
  if (system !== log.identity.system)
    return `The offset is from the server with the system identifier ${system}, but this one has ${log.identity.system}`;
  if (end === undefined) return `The offset is from timeline ${timeline}, which is not in the history of this server`;
  if (lsn > end) return `The offset ${lsnText(lsn)} is beyond ${lsnText(end)}, where timeline ${timeline} ends on this server`;
  if (slot === null) return `The replication slot ${setup.slot} is gone`;
  if (slot.isLost) return `The server has removed the log that the replication slot ${setup.slot} needs`;
  if (slot.confirmed <= lsn) return null;
  const ahead = `The replication slot ${setup.slot} begins at ${lsnText(slot.confirmed)}, after the offset ${lsnText(lsn)}`;
  // The writers of offsets without an identity advance an idle slot without storing that. Debezium itself checks only the restart point.
  const isCertain = identity !== null || (foreignLsn !== null && slot.restart > lsn);
  if (isCertain && !['trust_slot', 'trust_greater_lsn'].includes(setup.options['offset.mismatch.strategy'])) return ahead;
  setup.warn(`${ahead}. The capture continues at the slot.`);
  return null;
}

function usesFailover({ setup, server }: Session): boolean {
  if (!setup.options['slot.failover']) return false;
  const isPossible = server.version >= 170_000 && !server.isStandby;
  if (!isPossible) setup.warn('slot.failover needs a primary with PostgreSQL 17 or later. Standbys will not have this slot.');
  return isPossible;
}

/** Applies `slot.failover` to a slot that was created without it. */
export async function enableFailover(session: Session): Promise<void> {
  if (!usesFailover(session)) return;
  const replication = await session.connect('replication');
  await replication.query(`ALTER_REPLICATION_SLOT ${quoted(session.setup.slot)} (FAILOVER)`);
  await replication.end();
}

/** Creates the slot of the connector, or one that ends with its connection, for the snapshot that comes with it. */
export async function createSlot(session: Session, kind: 'lasting' | 'temporary'): Promise<Snapshot> {
  const { setup, context } = session;
  const hasFailover = kind === 'lasting' && usesFailover(session);
  const name =
    kind === 'lasting'
      ? quoted(setup.slot)
      : `millrace_snapshot_${Buffer.from(context.platform.random.bytes(8)).toString('hex')} TEMPORARY`;
  const replication = await session.connect('replication');
  const warning = context.platform.timers.schedule(SLOW_SLOT_MS, () =>
    context.logger.warn(
      'The server creates a slot only after open transactions have ended, and no table is captured until then. Find them in pg_stat_activity and pg_prepared_xacts.',
    ),
  );
  const { rows } = await replication
    .query<{ consistent_point: string; snapshot_name: string }>(
      `CREATE_REPLICATION_SLOT ${name} LOGICAL pgoutput ${hasFailover ? "(SNAPSHOT 'export', FAILOVER)" : 'EXPORT_SNAPSHOT'}`,
    )
    .finally(() => warning.cancel());
  const client = await session.connect('snapshot');
  await client.query('BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY');
  await client.query(`SET TRANSACTION SNAPSHOT ${literal(rows[0]!.snapshot_name)}`);
  await replication.end();
  return { client, lsn: parseLsn(rows[0]!.consistent_point) };
}
