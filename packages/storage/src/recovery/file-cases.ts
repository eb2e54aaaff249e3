/**
 * Decides which files make up a log. The first case that returns changes applies, and then the facts are gathered again. So each case may
 * assume that no earlier one applies, and its changes must remove its cause. Nothing here reads or writes a file.
 */
import {
  INDEX_SUFFIX,
  LEFTOVER_SUFFIX,
  LOG_SUFFIX,
  MARK_SUFFIX,
  offsetFileName,
  offsetOfFileName,
  TIME_INDEX_SUFFIX,
  TRANSACTION_INDEX_SUFFIX,
} from '../segment/file-names.js';
import { isUnknown, type SegmentSummary, summaryName, unknownSummary } from '../segment/segment-summary.js';
import { type FileChange, removal } from './file-changes.js';
import type { LogFacts, SegmentFacts } from './log-facts.js';
import { unexplainedGaps } from './without-summaries.js';

const fileCases: readonly [name: string, changesFor: (facts: LogFacts) => FileChange[]][] = [
  // A copy on top of other files causes these.
  ['a segment begins within an earlier one', setOverlapsAside],
  ['deleted segments are back', forgetDeleted],
  ['a segment is an older and shorter copy', noteOutdated],
  ['a segment has several summaries', keepOneSummary],
  // These turn the offsets of lost files into damage. As a gap, consumers would skip them.
  ['segments are lost with their summaries', noteHoles],
  ['a summary has no segment', replaceMissing],
  ['only its index shows a lost segment', noteIndexedGaps],
  // A crash during a removal causes these.
  ['an index has no segment', removeOrphanIndexes],
  ['a mark has no segment', removeOrphanMarks],
];

const indexSuffixes = [INDEX_SUFFIX, TIME_INDEX_SUFFIX, TRANSACTION_INDEX_SUFFIX];
const OVERLAP =
  'a segment overlaps an earlier one, as after a copy that kept deleted files. The log does not need it, so you may delete the moved file';

/** Null if the files need no change. */
export function fileCaseOf(facts: LogFacts): { name: string; changes: FileChange[] } | null {
  for (const [name, changesFor] of fileCases) {
    const changes = changesFor(facts);
    if (changes.length > 0) return { name, changes };
  }
  return null;
}

/** The earlier segment stays whole. Offsets that only the later one has become a new segment first. */
function setOverlapsAside(facts: LogFacts): FileChange[] {
  const stored = storedOffsets(facts);
  const changes: FileChange[] = [];
  let coveredOffset = 0;
  for (const [index, segment] of facts.segments.entries()) {
    const { baseOffset, fittingSummary, tail } = segment;
    if (baseOffset >= coveredOffset) {
      coveredOffset = provenEnd(facts, index, stored);
      continue;
    }
    const endOffset = fittingSummary?.endOffset ?? tail?.endOffset ?? Infinity;
    if (endOffset > coveredOffset && !stored.has(coveredOffset))
      return [...changes, { type: 'copy', baseOffset, fromOffset: coveredOffset }];
    changes.push(...setAside(facts, segment));
  }
  return changes;
}

/** Neither a name nor a header has a checksum, so each needs a second witness before it can displace a segment. */
function provenEnd({ segments, compactedOffset }: LogFacts, index: number, stored: ReadonlySet<number>): number {
  const { baseOffset, fittingSummary, isConfirmedByIndexes, tail } = segments[index]!;
  if (fittingSummary !== null && isConfirmedByIndexes && stored.has(fittingSummary.endOffset)) return fittingSummary.endOffset;
  if (tail === null || !tail.isInOrder) return baseOffset;
  const endsLikeMerged = stored.has(tail.endOffset) && tail.endOffset <= compactedOffset;
  const overlaps = tail.certainOffset > (segments[index + 1]?.baseOffset ?? Infinity);
  return overlaps || endsLikeMerged ? tail.endOffset : baseOffset;
}

/** The records go last. Otherwise the start after a crash would report them as lost. */
function setAside({ directory, summaries }: LogFacts, { baseOffset, fileSize }: SegmentFacts): FileChange[] {
  const name = offsetFileName(baseOffset, LOG_SUFFIX);
  const to = offsetFileName(baseOffset, LEFTOVER_SUFFIX);
  const derived = [
    ...summaries.filter((summary) => summary.baseOffset === baseOffset).map(summaryName),
    ...indexSuffixes.map((suffix) => offsetFileName(baseOffset, suffix)),
  ];
  if (fileSize === 0) return [...derived, name].map(removal);
  const fields = { segment: `${directory}/${name}`, movedTo: to };
  return [...derived.map(removal), { type: 'rename', name, to }, { type: 'warn', message: OVERLAP, fields }];
}

/** They stay readable, as in Apache Kafka. But their summaries and marks would make the gap behind them a loss. */
function forgetDeleted({ segments, summaries, deletedOffset, isTiered }: LogFacts): FileChange[] {
  if (isTiered) return [];
  const marked = segments.filter(({ baseOffset, hasMark }) => hasMark && baseOffset < deletedOffset);
  return [
    ...summaries.filter(({ baseOffset }) => baseOffset < deletedOffset).map(summaryName),
    ...marked.map(({ baseOffset }) => offsetFileName(baseOffset, MARK_SUFFIX)),
  ].map(removal);
}

/** The summary of a merged segment shows that the offsets behind such a copy had records. In a tiered log, remote storage has them. */
function noteOutdated(facts: LogFacts): FileChange[] {
  const { segments, summaries, deletedOffset, isTiered } = facts;
  const known = knownOffsets(facts);
  return segments.flatMap(({ baseOffset, fileSize, summary, fittingSummary, tail }) => {
    if (fittingSummary !== null || (summary?.size ?? 0) > fileSize || tail === null || !tail.isComplete || !tail.isInOrder) return [];
    const covering = summaries.find((one) => one.baseOffset <= baseOffset && !isUnknown(one));
    const expectedOffset = Math.max(covering?.endOffset ?? 0, isTiered ? deletedOffset : 0);
    const endOffset = Math.min(expectedOffset, known.find((offset) => offset > baseOffset) ?? 0);
    return tail.endOffset < endOffset ? [lostOffsets(tail.endOffset, endOffset)] : [];
  });
}

function keepOneSummary(facts: LogFacts): FileChange[] {
  const kept = new Map(facts.segments.map(({ baseOffset }, index) => [baseOffset, trueSummary(facts, index)]));
  for (const summary of facts.summaries) if (!kept.has(summary.baseOffset)) kept.set(summary.baseOffset, summary);
  return facts.summaries.filter((summary) => kept.get(summary.baseOffset) !== summary).map((summary) => removal(summaryName(summary)));
}

/** The one that fits the file, unless only a longer one shows that an older file has replaced newer records. */
function trueSummary({ segments, recoveryPoint, isClean }: LogFacts, index: number): SegmentSummary | null {
  const { summary, fittingSummary, fileSize } = segments[index]!;
  if (summary === null || fittingSummary === null) return summary;
  const continuesAt = segments[index + 1]?.baseOffset ?? (isClean ? recoveryPoint : null);
  return continuesAt === fittingSummary.endOffset || summary.size <= fileSize ? fittingSummary : summary;
}

/** The log's summary says where the first segment begins, and the summary of each segment where the next one does. */
function noteHoles(facts: LogFacts): FileChange[] {
  const names = new Set(facts.names);
  const sizes = new Map(facts.segments.map(({ baseOffset, fileSize }) => [baseOffset, fileSize]));
  const summaries = new Map(facts.summaries.map((summary) => [summary.baseOffset, summary]));
  const changes: FileChange[] = [];
  let expected = facts.firstOffset ?? Infinity;
  for (const baseOffset of knownOffsets(facts)) {
    if (expected < baseOffset) changes.push(lostOffsets(expected, baseOffset));
    const summary = summaries.get(baseOffset);
    // A summary that the segment has outgrown says nothing about its end. After a mark, the scan decides.
    const isCurrent = summary !== undefined && (sizes.get(baseOffset) ?? 0) <= summary.size;
    expected = isCurrent && !names.has(offsetFileName(baseOffset, MARK_SUFFIX)) ? summary.endOffset : Infinity;
  }
  return changes;
}

/** An empty file is shorter than its summary says, so its offsets are damage. */
function replaceMissing(facts: LogFacts): FileChange[] {
  const stored = storedOffsets(facts);
  return facts.summaries.flatMap(({ baseOffset }): FileChange[] => {
    if (stored.has(baseOffset)) return [];
    const name = offsetFileName(baseOffset, LOG_SUFFIX);
    return [
      { type: 'error', message: 'a segment is missing', fields: { segment: `${facts.directory}/${name}` } },
      { type: 'create', name },
    ];
  });
}

/** A crash can interrupt the removal of a segment. Otherwise its index does not outlive it. */
function noteIndexedGaps(facts: LogFacts): FileChange[] {
  if (!facts.isClean) return [];
  const stored = storedOffsets(facts);
  const lost = unexplainedGaps(facts).filter(
    ({ firstOffset }) => !stored.has(firstOffset) && facts.names.includes(offsetFileName(firstOffset, INDEX_SUFFIX)),
  );
  if (lost.length === 0) return [];
  return [...lost.map(({ firstOffset, endOffset }) => lostOffsets(firstOffset, endOffset)), ...removeOrphanIndexes(facts)];
}

function removeOrphanIndexes(facts: LogFacts): FileChange[] {
  return orphans(facts, indexSuffixes).flatMap((name): FileChange[] => [
    { type: 'warn', message: 'removing an index file without its segment', fields: { path: `${facts.directory}/${name}` } },
    removal(name),
  ]);
}

function removeOrphanMarks(facts: LogFacts): FileChange[] {
  return orphans(facts, [MARK_SUFFIX]).map(removal);
}

function orphans(facts: LogFacts, suffixes: readonly string[]): string[] {
  const stored = storedOffsets(facts);
  const isOrphan = (offset: number): boolean => offset >= 0 && !stored.has(offset);
  return facts.names.filter((name) => suffixes.some((suffix) => isOrphan(offsetOfFileName(name, suffix))));
}

function lostOffsets(firstOffset: number, endOffset: number): FileChange {
  return { type: 'create', name: summaryName(unknownSummary(firstOffset, endOffset)) };
}

function storedOffsets({ segments }: LogFacts): Set<number> {
  return new Set(segments.map(({ baseOffset }) => baseOffset));
}

/** The base offsets of segments and summaries, in order. */
function knownOffsets({ segments, summaries }: LogFacts): number[] {
  return [...new Set([...segments, ...summaries].map(({ baseOffset }) => baseOffset))].sort((left, right) => left - right);
}
