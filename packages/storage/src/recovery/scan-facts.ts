/** Reads the leader epochs and the end of a log, which decide how much of it must be scanned. It changes no file. */
import type { Files } from '@millrace/platform';
import { batchMagic, batchSizeInBytes } from '@millrace/protocol/internal';
import { METADATA_TOPIC } from '../directory/directory-names.js';
import { checksumNameOf, LEADER_EPOCH_FILE, LeaderEpochs } from '../log/leader-epochs.js';
import { SnapshotFiles } from '../producer-state/snapshot-files.js';
import { lastOffsetOf, leaderEpochOf } from '../segment/batch-fields.js';
import { BatchScan } from '../segment/batch-scan.js';
import { boundaryBefore, checkedBatches, headerAt } from '../segment/checked-batches.js';
import { EPOCHS_SUFFIX } from '../segment/file-names.js';
import type { LogSegment } from '../segment/log-segment.js';
import { isUnknown } from '../segment/segment-summary.js';
import { StorageError } from '../storage-error.js';
import type { LoadOptions } from './load-options.js';
import { findLostAborts } from './lost-aborts.js';
import type { OpenedSegments } from './open-segments.js';
import { firstToScan, type ScanFacts } from './scan-cases.js';
import { hasValidCrc } from './torn-writes.js';

export interface ExaminedLog extends OpenedSegments {
  readonly facts: ScanFacts;
  /** The content of the file; empty if `epochsError` says why that cannot be used. */
  readonly epochs: LeaderEpochs;
  readonly epochsError: StorageError | null;
  /** Null unless the log is clean and its last batches are valid. */
  readonly endOffset: number | null;
  readonly areAbortsVerified: boolean;
}

export function* examineLog(
  files: Files,
  options: LoadOptions,
  opened: OpenedSegments,
  isFromApacheCrash: boolean,
): Generator<void, ExaminedLog, void> {
  const { segments } = opened;
  const { directory, names, isClean, recoveryPoint } = opened.facts;
  const { epochs, epochsError } = readEpochs(files, opened);
  // The start of the metadata log is not stored, so it returns to the first segment. Its epochs must return with it.
  const lacksFirstEpochs =
    options.topic === METADATA_TOPIC && (epochs.entries[0]?.startOffset ?? 0) > (segments[0]?.baseOffset ?? Infinity);
  const known: ScanFacts = {
    ...opened.facts,
    hasShutdownMarker: options.wasClosed,
    isFromApacheCrash,
    isRecoveryPointLost: options.isRecoveryPointLost === true,
    // Apache Kafka leaves the file empty in a follower without records. That is not damage.
    lacksEpochs: epochsError === null ? lacksFirstEpochs : segments.some(({ size }) => size > 0),
    firstEpochOffset: epochs.entries[0]?.startOffset ?? Infinity,
    endsDamaged: false,
  };
  const aborts = yield* findLostAborts(opened, firstToScan(known), new SnapshotFiles(files, directory, names));
  const checked = known.segments.map((segment) => ({
    ...segment,
    indexFault: aborts.faults.get(segment.baseOffset) ?? segment.indexFault,
  }));
  const endOffset = isClean ? yield* findEnd(segments.at(-1), checked.at(-1)?.indexFault === null, recoveryPoint) : null;
  const facts = { ...known, segments: checked, endsDamaged: isClean && endOffset === null };
  return { segments, facts, epochs, epochsError, endOffset, areAbortsVerified: aborts.isComplete };
}

function readEpochs(files: Files, { segments, facts }: OpenedSegments): Pick<ExaminedLog, 'epochs' | 'epochsError'> {
  const { directory, names, recoveryPoint } = facts;
  const path = `${directory}/${LEADER_EPOCH_FILE}`;
  try {
    const epochs = LeaderEpochs.load(files, directory);
    if (names.some((name) => name.endsWith(EPOCHS_SUFFIX))) {
      epochs.checksumName = checksumNameOf(epochs.entries);
      if (!names.includes(epochs.checksumName)) throw new StorageError('corrupt', path, 'the checksum does not match');
    }
    const wrong = segments.find((segment) => segment.baseOffset >= facts.deletedOffset && !fitsEpochs(segment, epochs, recoveryPoint));
    if (wrong !== undefined) throw new StorageError('corrupt', path, `it does not fit the segment at offset ${wrong.baseOffset}`);
    return { epochs, epochsError: null };
  } catch (error) {
    if (!(error instanceof StorageError)) throw error;
    return { epochs: new LeaderEpochs(files, directory, []), epochsError: error };
  }
}

function fitsEpochs(segment: LogSegment, epochs: LeaderEpochs, recoveryPoint: number): boolean {
  const { summary, baseOffset, size } = segment;
  if (isUnknown(summary)) return true;
  if (summary !== null) return summary.epochChecksum === epochs.checksum(baseOffset, summary.endOffset);
  // The file is written by the first flush. The batches of the oldest formats have no epoch.
  const wasFlushed = size > 0 && baseOffset < recoveryPoint;
  return epochs.latestEpoch !== null || !wasFlushed || leaderEpochOf(headerAt(segment, 0), 0) < 0;
}

/** Null if one of the last batches is invalid. */
function* findEnd(last: LogSegment | undefined, isIndexed: boolean, recoveryPoint: number): Generator<void, number | null, void> {
  if (last === undefined) return 0;
  const from = boundaryBefore(last, isIndexed ? Infinity : -1);
  let endOffset = last.baseOffset;
  for (const item of checkedBatches(last, { from, endOffset: Infinity, recoveryPoint })) {
    if (item instanceof BatchScan) {
      endOffset = lastOffsetOf(item.buffer, item.at) + 1;
      yield;
      continue;
    }
    const header = headerAt(last, item.position);
    const size = batchSizeInBytes(header, 0);
    const isNewFormat = batchMagic(header, 0) > 2 && item.endPosition === last.size && size > 0 && item.position + size <= last.size;
    if (!isNewFormat || (item.firstOffset < recoveryPoint && hasValidCrc(last, item))) return null;
    const remedy = 'a newer version of Kafka may have written it. Start that version, or move this partition away';
    throw last.corrupt(`${item.reason}: ${remedy}`, item.position);
  }
  return endOffset;
}
