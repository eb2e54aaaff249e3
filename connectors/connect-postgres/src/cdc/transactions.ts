/** Turns the messages of a slot into records, and leaves out those that the progress has passed already. */
import type { SourceRecord } from '@millrace/connect';
import {
  completed,
  emptyRow,
  fullName,
  guardTruncate,
  reportSkippedTruncate,
  TransactionCounts,
  type Change,
  type Row,
  sizeOf,
} from '@millrace/connect-sql/internal';
import { describeRelation, type DescribedRelation } from './describe.js';
import { transactionId, type Moment } from './envelope.js';
import { trackProtectedColumns } from './former-names.js';
import { possibleParentsOf, targetOf } from './former-partitions.js';
import { withGenerated } from './generated-columns.js';
import { columnsToRead, markUnread, withValues } from './large-values.js';
import { formerKeyOf, trackLoggedColumns, trackLoggedPartition, trackMigrations, trackTruncation } from './migrations.js';
import type { Relation, RowMessage, Tuple } from './pgoutput.js';
import { isAfter, type Place, type Position } from './progress.js';
import { trackName, trackTables } from './publication.js';
import type { Received } from './replication-stream.js';
import { trackLoggedName } from './reused-names.js';
import { checkReadable } from './row-security.js';
import { Selection } from './selection.js';
import type { Session } from './session.js';
import type { PostgresSnapshots } from './signalled-snapshots.js';
import type { FormerKey } from './table-shapes.js';
import { waitUntilVisible } from './visibility.js';

interface Open {
  readonly committedMicros: number;
  readonly counts: TransactionCounts | null;
  origin: Moment['origin'];
  position: Position;
  place: Place;
}

interface Known {
  readonly relation: Relation;
  /** Null if the table is not captured. */
  readonly described: DescribedRelation | null;
  readonly hasSignals: boolean;
  /** Null if `described` has the key of today. */
  readonly former: { readonly oid: number; readonly key: FormerKey } | null;
}

const operations = { INSERT: 'c', UPDATE: 'u', DELETE: 'd' } as const;

export class Transactions {
  /** The size of the rows that were completed from their tables. The caller resets it. */
  bytesRead = 0;
  readonly #session: Session;
  readonly #snapshots: PostgresSnapshots;
  readonly #relations = new Map<number, Known>();
  /** The server sends the names of a table's types in front of its description. */
  readonly #typeNames = new Map<number, string>();
  #open: Open | null = null;
  /** The last table that was described for the next change. If the change has another OID, this is the partition of its row. */
  #announced: number | null = null;

  constructor(session: Session, snapshots: PostgresSnapshots) {
    this.#session = session;
    this.#snapshots = snapshots;
  }

  get isOpen(): boolean {
    return this.#open !== null;
  }

  /** The number of tables that the server has described, including dropped ones. */
  get size(): number {
    return this.#relations.size;
  }

  async read({ message, lsn }: Received): Promise<readonly SourceRecord[]> {
    const { progress, setup, envelope } = this.#session;
    const announced = this.#announced;
    this.#announced = message.tag === 'relation' ? message.oid : null;
    switch (message.tag) {
      case 'BEGIN': {
        const { xid, commitLsn, committedMicros } = message;
        const counts = setup.options['provide.transaction.metadata'] ? new TransactionCounts() : null;
        this.#open = {
          committedMicros,
          counts,
          origin: null,
          position: { lsn: commitLsn, event: 0, extra: 1 },
          place: { xid, lsn, count: 0, type: 'BEGIN' },
        };
        progress.committedMicros = committedMicros;
        this.#snapshots.onTransaction(xid);
        return this.#inside(this.#boundary('BEGIN', lsn));
      }
      case 'COMMIT':
        return this.#end(this.#boundary('END', lsn), lsn);
      case 'INSERT':
      case 'UPDATE':
      case 'DELETE':
        this.#count(message.tag, lsn, true);
        if (announced !== null && announced !== message.oid && this.#isNew(Infinity))
          await trackLoggedPartition(this.#session, message.oid, announced);
        return this.#inside(await this.#change(message, lsn));
      case 'TRUNCATE':
        this.#count(message.tag, lsn, false);
        if (setup.truncatesTopics) await this.#trackTruncations(message.oids);
        return this.#inside(message.oids.flatMap((oid) => this.#truncation(this.#relations.get(oid)!, lsn)));
      case 'MESSAGE': {
        if (this.#open === null) progress.lastCommit = lsn;
        const changes =
          setup.messages?.has(message.prefix) === true ? [envelope.message(message.prefix, message.content, this.#moment(lsn))] : [];
        if (this.#open === null) return this.#end(changes, lsn);
        this.#count(message.tag, lsn, false);
        return this.#inside(changes);
      }
      case 'relation':
        await this.#learn(message);
        return [];
      case 'type':
        this.#typeNames.set(message.oid, message.name);
        return [];
      case 'origin':
        this.#open!.origin = message;
        return [];
      default:
        if (message.tag === 'keepalive' && this.#open === null) progress.advanceTo(lsn);
        return [];
    }
  }

  /** Messages count also if they are left out, so that other settings do not move the positions. */
  #count(type: string, lsn: bigint, isRow: boolean): void {
    const open = this.#open!;
    const { position, place } = open;
    open.position = { lsn: position.lsn, event: position.event + Number(isRow), extra: isRow ? 0 : position.extra + 1 };
    open.place = { xid: place.xid, lsn, count: lsn === place.lsn ? place.count + 1 : 1, type };
  }

  /** Debezium gives all records of a change the same offset, so its last change is repeated if it has several. */
  #isNew(records: number): boolean {
    const { position, place } = this.#open!;
    const { takenOver, position: reached } = this.#session.progress;
    if (!isAfter(position, reached)) return false;
    if (takenOver?.xid !== place.xid) return true;
    return place.lsn === takenOver.lsn ? place.count + Number(records > 1) > takenOver.count : place.lsn > takenOver.lsn;
  }

  #inside(changes: readonly Change[]): SourceRecord[] {
    const { progress } = this.#session;
    const { position, place } = this.#open!;
    if (!isAfter(position, progress.position)) return [];
    return this.#session.records(this.#isNew(changes.length) ? changes : [], () => {
      progress.position = position;
      progress.place = place;
    });
  }

  #end(changes: readonly Change[], lsn: bigint): SourceRecord[] {
    const { progress } = this.#session;
    if (progress.takenOver?.xid === this.#open?.place.xid) progress.takenOver = null;
    this.#open = null;
    progress.lastCommit = lsn;
    return lsn > progress.position.lsn ? this.#session.records(changes, () => progress.advanceTo(lsn)) : [];
  }

  #boundary(status: 'BEGIN' | 'END', lsn: bigint): Change[] {
    const { counts, committedMicros } = this.#open!;
    return counts === null
      ? []
      : [counts.record(this.#session.setup.options, status, transactionId(this.#moment(lsn)), Math.floor(committedMicros / 1_000))];
  }

  #moment(lsn: bigint): Moment {
    const [open, { lastCommit, committedMicros }] = [this.#open, this.#session.progress];
    return {
      lsn,
      lastCommit,
      committedMicros,
      xid: open?.place.xid ?? null,
      snapshot: 'false',
      origin: open?.origin ?? null,
      counts: open?.counts ?? null,
    };
  }

  async #change(message: RowMessage, lsn: bigint): Promise<Change[]> {
    const session = this.#session;
    const known = this.#relations.get(message.oid)!;
    const { former } = known;
    if (former !== null && formerKeyOf(session, former.oid, this.#open!.place.xid) !== former.key) await this.#learn(known.relation);
    const { relation, described, hasSignals } = this.#relations.get(message.oid)!;
    if (hasSignals && message.tag === 'INSERT' && this.#isNew(1)) await this.#snapshots.receive(message.after!);
    // Changes that were passed on already still count in the numbers of their transaction.
    if (described === null || (this.#open!.counts === null && !this.#isNew(Infinity))) return [];
    const before = message.before && rowOf(relation, message.before, message.isKeyOnly);
    let after = message.after && rowOf(relation, message.after, false);
    let unread: string[] = [];
    if (after !== null) {
      if (before !== null && message.after!.includes(undefined)) after = completed(after, before);
      if (described.generated !== null) {
        after = await withGenerated(session, described.generated, after, this.#open!.place.xid);
        this.bytesRead += sizeOf(after);
      }
      const columns = columnsToRead(session, described, before, after);
      if (columns.length > 0) {
        const logged = after;
        after = await withValues(
          session,
          relation,
          described,
          after,
          columns,
          this.#open!.place.xid,
          described.table.changesKey(before, after),
        );
        this.bytesRead += sizeOf(after);
        if (session.setup.readsUnlogged) unread = columns.filter((name) => logged[name] === undefined && after![name] === null);
      }
    }
    const changes = described.table.changes(operations[message.tag], before, after, this.#moment(lsn));
    const isMissed = session.progress.incremental.onChange(
      fullName(described.table.name),
      before,
      after,
      changes.length > 0,
      message.tag === 'UPDATE',
    );
    if (!isMissed) return unread.length === 0 ? changes : changes.map((change) => markUnread(change, described, unread));
    return described.table.changes('r', null, after, { ...this.#moment(lsn), snapshot: 'incremental', counts: null });
  }

  async #trackTruncations(oids: readonly number[]): Promise<void> {
    const session = this.#session;
    await waitUntilVisible(session, this.#open!.place.xid);
    const targets = new Set(oids.flatMap((oid) => session.selection.targetOf(this.#relations.get(oid)!.relation)?.oid ?? []));
    for (const oid of targets) await trackTruncation(session, oid);
  }

  #truncation({ relation, described }: Known, lsn: bigint): Change[] {
    if (described === null) return [];
    const { progress } = this.#session;
    const { table } = described;
    progress.incremental.discard(fullName(table.name));
    // In the topic of its partitioned table, the truncation of one partition would remove the rows of all.
    const changes = table.name === relation ? table.changes('t', null, null, this.#moment(lsn)) : [];
    if (changes.length === 0) reportSkippedTruncate(this.#session, fullName(relation));
    return changes;
  }

  async #learn(relation: Relation): Promise<void> {
    const session = this.#session;
    const { client, setup, progress } = session;
    await waitUntilVisible(session, this.#open!.place.xid);
    const known = session.selection.tables.get(relation.oid);
    if (known === undefined || fullName(known) !== fullName(relation)) session.selection = await Selection.read(client, setup);
    if (session.selection.tables.has(relation.oid) && progress.tables.of(relation.oid) === undefined) {
      await trackProtectedColumns(session, false);
      trackTables(session);
    }
    trackName(session, relation);
    trackLoggedName(session, relation);
    const parents = await possibleParentsOf(session, relation);
    const target = targetOf(session, relation, parents);
    if (target !== null) {
      progress.incremental.discard(fullName(target));
      await trackLoggedColumns(session, relation, target.oid);
    }
    const formerKey = target && formerKeyOf(session, target.oid, this.#open!.place.xid);
    const described = target && (await describeRelation(session, relation, target, { typeNames: this.#typeNames, parents, formerKey }));
    if (target !== null && relation.identity === 'f') {
      // The description has read the key from the catalog, where it may have changed since the last look.
      await trackMigrations(
        session,
        [...session.selection.captured].filter(({ oid }) => oid === target.oid),
      );
      if (formerKeyOf(session, target.oid, this.#open!.place.xid) !== formerKey) return this.#learn(relation);
    }
    // A change of a policy brings a new description too.
    if (target !== null && described!.generated !== null) await checkReadable(session, target);
    if (target !== null) await guardTruncate(session, fullName(target), () => checkReadable(session, target));
    this.#typeNames.clear();
    const former = formerKey && { oid: target!.oid, key: formerKey };
    this.#relations.set(relation.oid, { relation, described, former, hasSignals: fullName(relation) === setup.signalTable });
  }
}

function rowOf({ columns }: Relation, values: Tuple, isKeyOnly: boolean): Row {
  const row = emptyRow();
  // A partition can log other columns than those that its partitioned table marks. The columns of an identity are never null.
  for (const [index, { name }] of columns.entries()) if (!isKeyOnly || values[index] !== null) row[name] = values[index];
  return row;
}
