/** The tables by which recovery decides what to read, and whether invalid bytes are a torn write or damage. */
import { expect, test } from 'vitest';
import type { SegmentFacts } from '../src/recovery/log-facts.js';
import { endOfDamage, endsLog, firstToScan, type InvalidBytes, type ScanFacts, type Synced } from '../src/recovery/scan-cases.js';

/** A cleanly closed log with segments at the offsets 0, 10 and 20. `changes` are by the index of a segment. */
function facts(log: Partial<ScanFacts>, changes: Record<number, Partial<SegmentFacts>> = {}): ScanFacts {
  const intact = { hasMark: false, summary: null, fittingSummary: null, indexFault: null };
  const segments = [0, 10, 20].map((baseOffset, index) => ({ baseOffset, ...intact, ...changes[index] }));
  return { segments, isClean: true, recoveryPoint: 30, deletedOffset: 0, firstEpochOffset: 0, ...log } as ScanFacts;
}

test.each<[string, ScanFacts, number]>([
  ['no segment after a clean shutdown', facts({}), 3],
  ['the segment with the recovery point after a crash', facts({ isClean: false, recoveryPoint: 11 }), 1],
  ['a segment that ends at the recovery point, whose last index entries may be lost', facts({ isClean: false, recoveryPoint: 10 }), 0],
  ['a marked segment', facts({}, { 1: { hasMark: true } }), 1],
  ['the first segment if the leader epochs are lost', facts({ lacksEpochs: true }), 0],
  ['the first segment that was not deleted', facts({ lacksEpochs: true, deletedOffset: 10 }), 1],
  ['a deleted segment of a tiered log', facts({ lacksEpochs: true, deletedOffset: 10, isTiered: true }), 0],
  ['the last segment if it ends with an invalid batch', facts({ endsDamaged: true }), 2],
  ['the last segment if its index is invalid', facts({}, { 0: { indexFault: 'cut' }, 2: { indexFault: 'cut' } }), 2],
])('the scan begins at %s', (_, log, index) => {
  expect(firstToScan(log)).toBe(index);
});

const marked = { 1: { hasMark: true } };
const compacted = { 1: { hasMark: true, fittingSummary: { endOffset: 20 } as never } };

test.each<[string, ScanFacts, number, boolean, boolean]>([
  ['a torn write behind the recovery point', facts({ recoveryPoint: 19 }), 15, true, true],
  ['invalid bytes before the recovery point', facts({ recoveryPoint: 20 }), 15, true, false],
  ['a gap without a mark', facts({ recoveryPoint: 10 }), 15, false, false],
  ['a gap with a mark', facts({ recoveryPoint: 20 }, marked), 15, false, true],
  ['a mark without a gap', facts({ recoveryPoint: 10 }, marked), 20, false, false],
  ['a gap before the recovery point', facts({ recoveryPoint: 21 }, marked), 15, false, false],
  ['a gap that compaction has left', facts({ recoveryPoint: 10 }, compacted), 15, false, false],
  ['a gap that retention has left', facts({ recoveryPoint: 20, firstEpochOffset: 20 }, marked), 15, false, false],
])('decides whether %s ends the log', (_, log, endOffset, isTorn, expected) => {
  expect(endsLog(log, 1, { endOffset, isTorn })).toBe(expected);
});

test.each<[string, Partial<InvalidBytes>, Partial<Synced>, number | null]>([
  ['last bytes that were never synced', { endOffset: Infinity }, {}, null],
  ['unsynced bytes before an intact batch', { isLast: false }, {}, null],
  ['synced bytes before an intact batch', { isLast: false }, { recoveryPoint: 11 }, 20],
  ['unreadable bytes before an intact batch', { isLast: false, isUnreadable: true }, {}, 20],
  ['synced last bytes', { endOffset: Infinity }, { recoveryPoint: 15 }, 15],
  ['a whole batch at the end of a rolled segment', { offsetCount: 3 }, { isWholeSegment: true }, 20],
  ['a part of a batch at the end of a rolled segment', {}, { isWholeSegment: true }, null],
  ['the last batch of a closed log', { endOffset: Infinity, offsetCount: 3 }, { isWholeSegment: true }, 13],
])('decides where the log goes on after %s', (_, bytes, synced, expected) => {
  const invalid = { firstOffset: 10, endOffset: 20, isLast: true, offsetCount: null, ...bytes } as InvalidBytes;
  expect(endOfDamage(invalid, { recoveryPoint: 10, isWholeSegment: false, ...synced } as Synced)).toBe(expected);
});
