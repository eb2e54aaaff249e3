/** Follows the binary log, and does the periodic work between transactions: heartbeats and the chunks of incremental snapshots. */
import type { SourceRecord } from '@millrace/connect';
import { reportMissedRenames, SignalTopic, type Batches } from '@millrace/connect-sql/internal';
import { eventsOf, type Event } from '../binlog/events.js';
import { GtidSet } from '../binlog/gtids.js';
import { LogStream } from '../binlog/log-stream.js';
import { ServerError } from '../wire/packets.js';
import { Gap, type Place } from './progress.js';
import type { Session } from './session.js';
import { MysqlSnapshots } from './signalled-snapshots.js';
import { Transactions } from './transactions.js';

const CANNOT_READ_LOG = 1236;
const SAME_ID = 4052;
/** The heartbeats of the server wake the task. */
const MAX_HEARTBEAT_MS = 1_000;
const RENAMES_INTERVAL_MS = 2_000;

/** @param until the place of a snapshot, to end exactly there. Null: ends when a table needs a snapshot. */
export async function* follow(session: Session, until: Place | null): Batches {
  const { progress, server } = session;
  const { options } = session.setup;
  const isDone = (): boolean => (until === null ? progress.needsSnapshot : progress.hasReached(until));
  if (isDone()) return;
  await session.cascades.load();
  const silenceMs = Number(options['connect.keep.alive.interval.ms']);
  const client = await session.connect(silenceMs);
  const snapshots = new MysqlSnapshots(session);
  const transactions = new Transactions(session, snapshots);
  const { clock } = session.context.platform;
  let renamesAtMs = 0;
  const { records } = transactions;
  const take = (): SourceRecord[] => transactions.takeBatch();
  const topic = until === null ? new SignalTopic(session.setup, session.context, progress.signals) : null;
  try {
    const stream = await LogStream.open(client, {
      isMariadb: server.isMariadb,
      serverId: Number(options['database.server.id']),
      from: progress.place.server === null ? new GtidSet(progress.place.gtids!) : progress.place,
      heartbeatMs: Math.ceil(Math.min(MAX_HEARTBEAT_MS, silenceMs / 3, options['heartbeat.interval.ms'] || Infinity)),
      hasStatements: options['include.query'],
    });
    for (let isEnding = false; !isEnding;) {
      for (let event: Event | null = await stream.next(); event !== null; event = isEnding ? null : stream.poll()) {
        for (const one of eventsOf(event)) {
          const group = transactions.read(one);
          if (group !== null) yield* transactions.publish(group);
        }
        if (transactions.isOpen) continue;
        if (until === null) for (const record of snapshots.closeChunk()) records.push(record);
        isEnding = isDone();
      }
      for (const { fields, position } of topic?.take() ?? []) {
        if (fields !== null) snapshots.onSignal(fields);
        progress.signals = position;
        isEnding = isDone();
      }
      await session.cascades.repair();
      if (clock.monotonic() >= renamesAtMs) {
        reportMissedRenames(session, session.catalog.vacated);
        renamesAtMs = clock.monotonic() + RENAMES_INTERVAL_MS;
      }
      records.push(...(session.isHeartbeatDue ? await session.heartbeat() : session.newCheckpoint()));
      while (records.length > 0) yield take();
      while (until === null && !isEnding && progress.incremental.due !== null) {
        await snapshots.openChunk(progress.incremental.due);
        for (const record of snapshots.closeChunk()) records.push(record);
        while (records.length > 0) yield take();
      }
    }
  } catch (error) {
    // What came before the failure is complete, and a recovery must start right in front of it.
    while (records.length > 0) yield take();
    yield [session.checkpoint()];
    throw explained(error, session);
  } finally {
    topic?.close();
    session.disconnect(client);
  }
}

function explained(error: unknown, { setup }: Session): unknown {
  if (!(error instanceof ServerError) || (error.errno !== CANNOT_READ_LOG && error.errno !== SAME_ID)) return error;
  if (/same server_/.test(error.message))
    return new Error(
      `database.server.id=${setup.options['database.server.id']}: another reader of the log has the same ID. Give each its own.`,
    );
  return new Gap(`the server cannot send the log from the stored offset (${error.message})`);
}
