/** Decides which segments recovery reads, and what the invalid bytes in them are. Nothing here reads or writes a file. */
import type { DamagedBytes } from '../segment/log-segment.js';
import type { LogFacts, SegmentFacts } from './log-facts.js';

export interface ScanFacts extends LogFacts {
  /** The log directory had the marker of a clean shutdown. Unlike `isClean`, this ignores the marks of segments. */
  readonly hasShutdownMarker: boolean;
  /** Apache Kafka begins a segment before the previous one is synced, and has no marks. */
  readonly isFromApacheCrash: boolean;
  readonly isRecoveryPointLost: boolean;
  /** The leader epochs must be taken from all batches. */
  readonly lacksEpochs: boolean;
  /** Where the first stored leader epoch begins; Infinity if there is none. Retention moves it. */
  readonly firstEpochOffset: number;
  /** One of the last batches of a clean log is invalid. */
  readonly endsDamaged: boolean;
}

type ScanCase = [name: string, applies: (log: ScanFacts, segment: SegmentFacts, nextOffset: number) => boolean];

/** Recovery scans the first segment to which a case applies, and all later ones. `nextOffset` is Infinity for the last segment. */
const scanCases: readonly ScanCase[] = [
  ['the leader epochs are lost', (log) => log.lacksEpochs],
  ['the segment has a mark', (_log, segment) => segment.hasMark],
  // A segment that ends exactly at the recovery point may lack its last index entries.
  ['a crash came before the segment was synced', (log, _segment, nextOffset) => !log.isClean && nextOffset >= log.recoveryPoint],
  ['the log ends with an invalid batch', (log, _segment, nextOffset) => nextOffset === Infinity && log.endsDamaged],
  ['the last segment has no valid indexes', (_log, segment, nextOffset) => nextOffset === Infinity && segment.indexFault !== null],
];

/** The index of the first segment to scan; the number of segments if there is none. */
export function firstToScan(log: ScanFacts): number {
  const { segments } = log;
  const first = segments.findIndex((segment, index) => {
    const nextOffset = segments[index + 1]?.baseOffset ?? Infinity;
    return segment.baseOffset >= replayOffset(log) && scanCases.some(([, applies]) => applies(log, segment, nextOffset));
  });
  return first < 0 ? segments.length : first;
}

/** Deleted segments that are back can lack the marker of a transaction. If the producer state came from them, it would never end. */
export function replayOffset({ deletedOffset, isTiered }: LogFacts): number {
  return isTiered ? 0 : deletedOffset;
}

/** What is known to have been synced. Invalid bytes there are damage, not a torn write, and recovery keeps them and all that follows. */
export interface Synced {
  readonly recoveryPoint: number;
  /** More may have been synced than `recoveryPoint` says. */
  readonly isRecoveryPointLost: boolean;
  /** The segment has no mark, and the broker was shut down cleanly or another segment follows. */
  readonly isWholeSegment: boolean;
  /** The base offset of the next segment; Infinity for the last one. */
  readonly endOffset: number;
}

/** @param isDurable the segment is read only to rebuild its indexes */
export function syncedPart(log: ScanFacts, index: number, isDurable: boolean): Synced {
  const { hasMark, summary } = log.segments[index]!;
  const endOffset = log.segments[index + 1]?.baseOffset ?? Infinity;
  return {
    recoveryPoint: isDurable ? endOffset : Math.max(log.recoveryPoint, summary?.endOffset ?? 0),
    isRecoveryPointLost: log.isRecoveryPointLost && !log.isFromApacheCrash,
    isWholeSegment: !hasMark && (log.hasShutdownMarker || (endOffset < Infinity && !log.isFromApacheCrash)),
    endOffset,
  };
}

/** Whether a crash has cost a scanned segment its last batches. Later segments would then follow a hole. */
export function endsLog(log: ScanFacts, index: number, scanned: { endOffset: number; isTorn: boolean }): boolean {
  const { recoveryPoint, endOffset: nextOffset } = syncedPart(log, index, false);
  if (scanned.isTorn && nextOffset > recoveryPoint) return true;
  const { hasMark, fittingSummary } = log.segments[index]!;
  if (!hasMark || scanned.endOffset === nextOffset || nextOffset < log.recoveryPoint) return false;
  // A copy can bring back the mark of a segment that was synced, and then compacted or deleted.
  const wasCompacted = fittingSummary?.endOffset === nextOffset;
  const wasDeleted = nextOffset === log.recoveryPoint && nextOffset === log.firstEpochOffset;
  return !wasCompacted && !wasDeleted;
}

export interface InvalidBytes extends DamagedBytes {
  /** No intact batch follows in the segment. */
  readonly isLast: boolean;
  /** The number of offsets that the header claims, if the bytes are last and are one complete batch; otherwise null. */
  readonly offsetCount: number | null;
}

type DamageCase = [name: string, applies: boolean, endOffset: number];

/** The offset at which the log continues behind these bytes; null if they may be a torn write. The first case that applies decides. */
export function endOfDamage(bytes: InvalidBytes, { recoveryPoint, isWholeSegment }: Synced): number | null {
  const { firstOffset, endOffset, isLast, offsetCount, isUnreadable = false } = bytes;
  const isSynced = firstOffset < recoveryPoint;
  // Apache Kafka's logs can have an incomplete batch at the end of any segment, so only a complete one counts.
  const isComplete = offsetCount !== null;
  const cases: readonly DamageCase[] = [
    ['synced bytes before an intact batch', !isLast && (isSynced || isWholeSegment), endOffset],
    ['unreadable bytes before an intact batch', !isLast && isUnreadable, endOffset],
    ['the end of a rolled segment', isWholeSegment && endOffset < Infinity && (isSynced || isComplete), endOffset],
    ['last bytes that begin before the recovery point', isSynced, Math.min(endOffset, recoveryPoint)],
    ['the last batch of a closed log', isWholeSegment && isComplete, firstOffset + (offsetCount ?? 0)],
  ];
  return cases.find(([, applies]) => applies)?.[2] ?? null;
}
