/**
 * The life of a task. Snapshots and changes take turns: the slot is read exactly up to the moment of a snapshot, then come its rows, and then
 * later changes. So a snapshot never needs a new slot, and no change that waits in the slot is lost.
 */
import type { SourcePosition } from '@millrace/connect';
import {
  fullName,
  gapRemedyOf,
  gapWarning,
  resumeOptions,
  reconnecting,
  reportGap,
  resumeHeld,
  withOrigin,
} from '@millrace/connect-sql/internal';
import { isTemporary } from '../connection.js';
import { originOf } from '../origin.js';
import { follow } from './follow.js';
import { trackProtectedColumns } from './former-names.js';
import { trackMigrations, trackUnseenMigrations } from './migrations.js';
import type { Format } from './options.js';
import { positionOf, Progress, wasCopyMode } from './progress.js';
import { adoptTables, planSnapshot, publishTables, trackTables } from './publication.js';
import { Session, type Batches, type Task } from './session.js';
import { createSlot, enableFailover, findSlot, gapOf, identifyCaughtUpLog, type Slot, type Snapshot } from './slot.js';
import { readSnapshot } from './snapshot.js';
import { checkUnusedPatterns } from './unused-patterns.js';

export class Capture {
  readonly #task: Task;
  /** The last offset that the worker has got. */
  #offset: SourcePosition | null = null;
  /** Marks the offsets after a gap. */
  #epoch: number | null = null;

  constructor(task: Task) {
    this.#task = task;
  }

  async *read(): Batches {
    const { context, setup } = this.#task;
    resumeOptions(this.#task, wasCopyMode(context.offsetOf(this.#task.partition) ?? {}));
    const open = (): Session => new Session(this.#task);
    for await (const records of reconnecting(context, setup.options, isTemporary, open, (session, onConnected) =>
      this.#run(session, onConnected),
    )) {
      const last = records.at(-1)!;
      // After a crash, only a stored shape shows that a migration has removed rows which the topic has.
      const hasNewShapes = setup.truncatesTopics && last.sourceOffset?.['table_shapes'] !== this.#offset?.['table_shapes'];
      this.#offset = last.sourceOffset;
      yield hasNewShapes ? records.with(-1, { ...last, flushesOffsets: true }) : records;
    }
  }

  async *#run(session: Session, onConnected: () => void): Batches {
    const { options } = session.setup;
    const isStreaming = options['snapshot.mode'] !== 'initial_only';
    await session.open();
    const slot = await this.#resume(session, isStreaming);
    onConnected();
    const { progress, context } = session;
    // A slot cannot decode changes that are older than its publication.
    let skipsBacklog = progress.isNew && session.selection.publication === null;
    await this.#prepareTables(session, isStreaming);
    for (let hasSlot = slot !== null || !isStreaming; ; [hasSlot, skipsBacklog] = [true, false]) {
      const planned = [...session.selection.captured].filter(({ oid }) => progress.tables.of(oid) === 'pending');
      if (planned.length > 0) await context.sleep(options['snapshot.delay.ms']);
      let snapshot: Snapshot | null = null;
      if (!hasSlot || skipsBacklog || planned.length > 0) snapshot = await createSlot(session, hasSlot ? 'temporary' : 'lasting');
      if (snapshot !== null) {
        if (isStreaming && hasSlot && !skipsBacklog) yield* follow(session, snapshot.lsn, () => this.#storedLsn(progress));
        progress.advanceTo(snapshot.lsn);
        // A crash must not lose the names that rules have matched, because the tables may have others at the next start.
        yield [{ ...session.checkpoint(), flushesOffsets: progress.protectedColumns.stored !== null }];
        yield* readSnapshot(session, snapshot, planned);
        await context.sleep(options['streaming.delay.ms']);
      }
      if (!isStreaming) return;
      yield* follow(session, null, () => this.#storedLsn(progress));
    }
  }

  /** Sets the progress of the session, and returns the slot if there is one. @throws Error if they do not fit */
  async #resume(session: Session, isStreaming: boolean): Promise<Slot | null> {
    const { setup, context, partition, envelope } = session;
    const { options } = setup;
    // The offset is read second, because an earlier task stores offsets until it leaves the slot.
    const slot = isStreaming ? await findSlot(session) : null;
    const format = setup.isDebezium ? 'debezium' : ((options['record.format.version'] ?? null) as Format | null);
    session.progress = new Progress(this.#offset ?? context.offsetOf(partition), format);
    const log = await identifyCaughtUpLog(session);
    if (setup.namesOrigin) envelope.headers = withOrigin(envelope.headers, originOf(log.identity.system, setup.slot));
    const gap = session.progress.isNew || !isStreaming ? null : gapOf(session, session.progress, log, slot);
    if (gap !== null) {
      if (!['when_needed', 'always'].includes(options['snapshot.mode']))
        throw new Error(`${gap}, and changes may have been missed. ${gapRemedyOf(setup)}`);
      context.logger.warn(gapWarning(setup, gap));
      session.progress = session.progress.afterGap(log.identity);
      reportGap(session, [...session.selection.captured].map(fullName));
    }
    const { progress } = session;
    progress.inherit(context.keptOf?.(partition) ?? null, log.identity);
    progress.identity = log.identity;
    progress.logEnd = log.ends.get(log.identity.timeline)!;
    if (gap !== null) this.#epoch = context.platform.random.uint32();
    progress.epoch = this.#epoch;
    if (slot?.isLost === true) {
      // Only the default name shows that this connector has created the slot.
      if (setup.slot !== setup.reader)
        throw new Error(
          `slot.name=${setup.slot}: the server has removed the log that the slot needs. Drop it with pg_drop_replication_slot, and restart the task.`,
        );
      await session.client.query('SELECT pg_drop_replication_slot($1)', [setup.slot]);
      return null;
    }
    if (slot?.hasFailover === false) await enableFailover(session);
    progress.advanceTo(slot?.confirmed ?? 0n);
    return slot;
  }

  async #prepareTables(session: Session, isStreaming: boolean): Promise<void> {
    const { setup, progress } = session;
    const isStart = this.#offset === null;
    const included = setup.options['table.include.list'].join(',');
    // A source of all tables may be deployed before the first migration. Its status says that it waits.
    const awaitsTables = isStreaming && included === '' && session.selection.tables.size === 0;
    if (session.selection.captured.size === 0 && isStart && !awaitsTables) {
      const message =
        included === ''
          ? `The database ${setup.options['database.dbname']} has no table to capture. Check database.dbname, and the lists of schemas and tables.`
          : `table.include.list=${included} matches no table`;
      // A migration may have dropped the only table of a connector that has run before.
      if (!setup.isDebezium && progress.isNew) throw new Error(message);
      setup.warn(message);
    }
    if (isStart) await checkUnusedPatterns(session);
    if (!progress.knowsTables) adoptTables(session);
    resumeHeld(session, [...session.selection.captured].map(fullName));
    await trackProtectedColumns(session, isStart || progress.isNew);
    if (isStreaming) {
      if (isStart && !progress.isNew) await trackUnseenMigrations(session);
      trackTables(session);
      const start = progress.isNew && progress.epoch === null ? 'first start' : 'restart';
      await publishTables(session, isStart || progress.isNew ? start : 'running');
    }
    if (progress.isNew || (isStart && setup.options['snapshot.mode'] === 'always')) planSnapshot(session);
    if (!isStreaming) return;
    trackTables(session);
    await trackMigrations(session);
  }

  /** 0 while the stored offset is one of Debezium, or one from before a gap, whose place means nothing in this log. */
  #storedLsn({ identity }: Progress): bigint {
    const stored = this.#task.context.offsetOf(this.#task.partition);
    const isOurs = stored !== null && stored['system'] === identity!.system && (this.#epoch === null || stored['epoch'] === this.#epoch);
    return isOurs ? positionOf(stored).lsn : 0n;
  }
}
