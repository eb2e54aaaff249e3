/** Follows the slot, and does the periodic work between transactions: heartbeats, new tables and the chunks of incremental snapshots. */
import type { SourceRecord } from '@millrace/connect';
import { maxBytesOf, reportMissedRenames, SignalTopic } from '@millrace/connect-sql/internal';
import { trackProtectedColumns } from './former-names.js';
import { trackMigrations } from './migrations.js';
import { later } from './progress.js';
import { publishTables, trackTables } from './publication.js';
import { ReplicationStream, type Received } from './replication-stream.js';
import { Selection } from './selection.js';
import { StartAgain, type Batches, type Session } from './session.js';
import { PostgresSnapshots } from './signalled-snapshots.js';
import { findSlot } from './slot.js';
import { Transactions } from './transactions.js';

/** Only a new connection lets both sides forget dropped tables. */
const MAX_DROPPED_TABLES = 1_000;

/**
 * @param until the place of a snapshot, to end exactly there. Null: ends when a table needs a snapshot.
 * @param stored returns the place of the stored offset
 */
export async function* follow(session: Session, until: bigint | null, stored: () => bigint): Batches {
  const { setup, progress, server } = session;
  const { platform } = session.context;
  const { options } = setup;
  const slot = await findSlot(session);
  if (slot === null || slot.confirmed > progress.position.lsn) throw new StartAgain('the slot has changed');
  const stream = new ReplicationStream(await session.connect('replication'), {
    options,
    platform,
    slot: setup.slot,
    publications: session.selection.publicationNames,
    from: progress.position.lsn,
    hasMessages: setup.messages !== null && server.version >= 140_000,
    flushed: () => (options['lsn.flush.mode'] === 'manual' ? 0n : later(slot.confirmed, stored())),
  });
  const snapshots = new PostgresSnapshots(session);
  const transactions = new Transactions(session, snapshots);
  let catalogAtMs = 0;
  // Debezium's offset stays until its open transaction has been read.
  const checkpoint = (): SourceRecord[] => (progress.takenOver === null ? session.newCheckpoint() : []);
  const topic = until === null ? new SignalTopic(setup, session.context, progress.signals, () => stream.sendStatus()) : null;
  try {
    for (let isDone = false; !isDone;) {
      const records: SourceRecord[] = [];
      for (const received of await stream.next()) {
        // Values that are read from tables have not passed the limit of the queue.
        if (transactions.bytesRead >= maxBytesOf(options) && records.length > 0) {
          transactions.bytesRead = 0;
          yield records.splice(0);
        }
        isDone = until !== null && !transactions.isOpen && isBeyond(received, until);
        if (isDone) break;
        for (const record of await transactions.read(received)) records.push(record);
        if (transactions.isOpen || until !== null) continue;
        for (const record of snapshots.closeChunk()) records.push(record);
        for (const { fields, position } of topic!.take()) {
          if (fields !== null) await snapshots.receive(fields);
          progress.signals = position;
          records.push(...checkpoint());
        }
        if (platform.clock.monotonic() >= catalogAtMs) {
          await trackCatalog(session);
          // The responses that wake the task come at this interval too, and one may be a little early.
          catalogAtMs = platform.clock.monotonic() + 0.9 * options['status.update.interval.ms'];
          records.push(...checkpoint());
        }
        if (session.isHeartbeatDue && progress.takenOver === null) records.push(...(await session.heartbeat()));
        isDone = progress.tables.hasPending || transactions.size > session.selection.tables.size + MAX_DROPPED_TABLES;
        if (isDone) break;
      }
      if (records.length > 0) yield [...records, ...checkpoint()];
      if (until !== null || isDone || progress.incremental.due === null) continue;
      await snapshots.openChunk(progress.incremental.due);
      stream.sendStatus();
    }
  } finally {
    topic?.close();
    await stream.stop();
  }
}

function isBeyond({ message, lsn }: Received, limit: bigint): boolean {
  if (message.tag === 'BEGIN') return message.commitLsn >= limit;
  return message.tag === 'keepalive' ? lsn >= limit : lsn > limit;
}

async function trackCatalog(session: Session): Promise<void> {
  session.selection = await Selection.read(session.client, session.setup);
  await trackProtectedColumns(session, false);
  trackTables(session);
  await publishTables(session, 'running');
  trackTables(session);
  await trackMigrations(session);
  reportMissedRenames(session, session.progress.shapes.vacated);
}
