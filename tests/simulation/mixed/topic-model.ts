/**
 * What a topic with one partition must contain. The model takes each batch in the event in which a high watermark passes it, before any job
 * can remove it. The responses to the clients must agree with that history, and so must each replica, consumer and backup.
 */
import type { SimulatedDisk } from '@millrace/platform/simulated';
import type { Log } from '@millrace/storage';
import type { Settings } from './plan.js';
import { Replay, type ReplayedRecord, type SeenRecord, storedBatches } from './stored-batches.js';

/** No record takes more room in a log, with the header of its batch. */
const MAX_RECORD_BYTES = 130;

export class TopicModel {
  readonly history: Replay = new Replay();
  readonly topic: string;
  readonly isCompacted: boolean;
  /** The highest start that a replica has had, for a good reason. */
  startOffset = 0;
  /** The highest offset of a DeleteRecords request. */
  deletedBefore = 0;
  /** The offsets of which the only copy was damaged. */
  readonly destroyed: Set<number> = new Set();
  readonly #settings: Settings;
  #highestEnd = 0;
  #leaderEpoch = -1;

  constructor(topic: string, settings: Settings) {
    this.topic = topic;
    this.#settings = settings;
    this.isCompacted = settings['cleanup.policy']?.includes('compact') === true;
  }

  follow(disk: SimulatedDisk, log: Log): void {
    const { history } = this;
    this.#highestEnd = Math.max(this.#highestEnd, log.logEndOffset);
    const end = Math.min(log.highWatermark, log.writtenOffset);
    if (end <= history.endOffset) return;
    const batches = new Map(storedBatches(disk, log, history.endOffset).map((batch) => [batch.baseOffset, batch]));
    while (history.endOffset < end)
      history.add(batches.get(history.endOffset) ?? this.#fail(log.directory, `lacks the new offset ${history.endOffset}`));
  }

  /** A new leader must have every committed record, because the other replicas truncate what it lacks. */
  checkLeader(who: string, leaderEpoch: number, { logEndOffset }: Log): void {
    if (leaderEpoch <= this.#leaderEpoch) return;
    this.#leaderEpoch = leaderEpoch;
    if (logEndOffset < this.history.endOffset)
      this.#fail(who, `is elected with a log that ends at ${logEndOffset}, but ${this.history.endOffset} was committed`);
  }

  /** Returns what allows the log to start at this offset, which is above `startOffset`. @param nowMs the latest time of any clock */
  moveStart(who: string, offset: number, nowMs: number): 'DeleteRecords' | 'retention' {
    const from = Math.max(this.startOffset, this.deletedBefore);
    this.startOffset = offset;
    if (offset <= from) return 'DeleteRecords';
    const [maxMs, maxBytes] = [Number(this.#settings['retention.ms'] ?? -1), Number(this.#settings['retention.bytes'] ?? -1)];
    if (maxBytes >= 0 && (this.#highestEnd - offset) * MAX_RECORD_BYTES >= maxBytes) return 'retention';
    const young = this.#required(from, Infinity).find(
      (record) => record.offset < offset && (maxMs < 0 || record.timestamp > nowMs - maxMs),
    );
    return young === undefined ? 'retention' : this.#fail(who, `starts at ${offset}, but offset ${young.offset} has not expired`);
  }

  /** Each record must be in the history with this outcome. */
  checkRecords(who: string, records: readonly SeenRecord[], outcome: ReplayedRecord['outcome'] = 'committed'): void {
    const byOffset = new Map(this.history.records.map((record) => [record.offset, record]));
    for (const { offset, key, value } of records) {
      const known = byOffset.get(offset);
      if (known?.key !== key || known.value !== value || known.outcome !== outcome)
        this.#fail(who, `has ${JSON.stringify({ offset, key, value, outcome })}, but the history has ${JSON.stringify(known)}`);
    }
  }

  /** The committed records of a copy must be all from `start` to `end`, or for a compacted topic give the same table. */
  checkCopy(who: string, records: readonly SeenRecord[], start: number, end: number): void {
    this.checkRecords(who, records);
    const repeated = records.find(({ offset }, index) => offset <= (records[index - 1]?.offset ?? -1));
    if (repeated !== undefined) this.#fail(who, `repeats offset ${repeated.offset}`);
    const offsets = new Set(records.map(({ offset }) => offset));
    const lost = this.#required(start, end).find(({ offset }) => !offsets.has(offset));
    if (lost !== undefined) this.#fail(who, `has lost ${JSON.stringify(lost)}; it goes from ${start} to ${end}`);
    if (!this.isCompacted) return;
    const table = latestByKey(this.#committed(end));
    for (const [key, { offset, value }] of latestByKey(records)) {
      const latest = table.get(key)!;
      if (value !== null && offset >= start && latest.offset !== offset && !this.destroyed.has(latest.offset))
        this.#fail(who, `revives key ${JSON.stringify(key)} of offset ${offset}, which was deleted at ${latest.offset}`);
    }
  }

  /** For a replica that has caught up, while no transaction is open. */
  checkReplica(who: string, disk: SimulatedDisk, log: Log): void {
    const batches = storedBatches(disk, log);
    const damagedBytes = log.sizeInBytes - batches.reduce((sum, { bytes }) => sum + bytes.length, 0);
    if (damagedBytes > 0) this.#fail(who, `still has ${damagedBytes} damaged bytes`);
    for (const { path, position, bytes } of batches) {
      const file = disk.tree.find('read', path);
      if (file?.isDirectory === false && disk.isUnreadable(file, position, bytes.length)) this.#fail(who, `still cannot read ${path}`);
    }
    if (log.damage.needsRepair) this.#fail(who, 'has not completed its repair');
    const replay = new Replay();
    for (const batch of batches) replay.add(batch);
    const start = this.#settings['remote.storage.enable'] === 'true' ? log.localLogStartOffset : log.logStartOffset;
    const withOutcome = (wanted: string): SeenRecord[] =>
      replay.records.filter(({ offset, outcome }) => offset >= start && outcome === wanted);
    this.checkRecords(who, withOutcome('open'), 'open');
    this.checkCopy(who, withOutcome('committed'), start, this.history.endOffset);
    for (const { offset, producerId, outcome } of replay.records.filter((record) => record.offset >= start)) {
      const isIndexed = log.collectAborted(offset, offset + 1)?.some((aborted) => aborted.producerId === producerId);
      if (isIndexed !== (outcome === 'aborted')) this.#fail(who, `has an index that does not show offset ${offset} as ${outcome}`);
    }
  }

  #committed(end: number): ReplayedRecord[] {
    return this.history.records.filter(({ offset, outcome }) => offset < end && outcome === 'committed');
  }

  #required(start: number, end: number): ReplayedRecord[] {
    const all = this.#committed(end);
    const kept = this.isCompacted ? [...latestByKey(all).values()].filter(({ value }) => value !== null) : all;
    return kept.filter(({ offset }) => offset >= start && !this.destroyed.has(offset));
  }

  #fail(who: string, problem: string): never {
    throw new Error(`${this.topic}: ${who} ${problem}`);
  }
}

function latestByKey<T extends SeenRecord>(records: readonly T[]): Map<string | null, T> {
  return new Map(records.map((record) => [record.key, record]));
}
