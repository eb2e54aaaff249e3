/**
 * Restores what a power failure has taken from the ends of segments, before their logs are loaded. Afterwards the files are as after `kill -9`,
 * and recovery needs to know nothing of the journal. A crash at any step leaves the next start the same work, or a part of it.
 */
import { type File, FileError } from '@millrace/platform';
import { mapConcurrently } from '@millrace/platform/map-concurrently';
import { BATCH_HEADER_BYTES, batchDamage, batchSizeInBytes } from '@millrace/protocol/internal';
import { METADATA_TOPIC, parseDirectoryName } from '../directory/directory-names.js';
import { loadTopicId } from '../directory/partition-metadata.js';
import type { LogEnvironment } from '../log/log-config.js';
import { DAMAGE_FOUND_METRIC } from '../log/log-damage.js';
import { DAMAGED_SUFFIX, LOG_SUFFIX, offsetFileName, parseTagName } from '../segment/file-names.js';
import { HeldFile, writeFully } from '../segment/held-file.js';
import { isDiskFull, StorageError } from '../storage-error.js';
import { entriesOf, JOURNAL_FILE, JOURNAL_VERSION, type JournalEntry, readBlocks, SECTOR_BYTES } from './journal-format.js';
import { MAX_JOURNAL_BYTES } from './journal.js';

const READ_BYTES = 1_048_576;
const LOGS_PER_STEP = 16;
const SYNCS_AT_ONCE = { concurrency: 16 };
const MAX_NAMED_LOGS = 20;

interface TaggedSegment {
  readonly tag: number;
  readonly tagPath: string;
  readonly directory: string;
  readonly topicId: string;
  /** Null if the segment is missing. It is opened for its first entry. */
  readonly held: HeldFile | null;
}

/** Leaves no journal and no tag. Rejects with a `FileError` or a `StorageError`, and the next start then tries again. */
export async function replayJournal(environment: LogEnvironment, directory: string, wasClosed: boolean): Promise<void> {
  const { files, timers, logger, metrics } = environment;
  const path = `${directory}/${JOURNAL_FILE}`;
  const { logs, segments } = wasClosed ? { logs: [], segments: [] } : await timers.runStepped(findTags(environment, directory));
  try {
    const damage = segments.length === 0 ? null : await timers.runStepped(restore(environment, path, segments));
    if (damage !== null) {
      const directories = segments.slice(0, MAX_NAMED_LOGS).map((segment) => segment.directory);
      logger.error(
        'the sync journal is damaged. After a power failure, these partitions may lack their last acknowledged records, so transactions can be incomplete and committed offsets older. After any other crash they are complete',
        { path, reason: damage, count: segments.length, directories: directories.join(', ') },
      );
      metrics?.meter(DAMAGE_FOUND_METRIC, 'ranges').mark();
    }
    await mapConcurrently(segments, (segment) => syncAndUntag(environment, segment), SYNCS_AT_ONCE);
    if (segments.length === 0 && !files.exists(path)) return;
    // A tag without a journal counts as damage. Any log may have one whose removal the last process did not sync.
    await mapConcurrently(logs, (log) => files.syncDirectoryAsync(log), SYNCS_AT_ONCE);
    if (!files.exists(path)) return;
    if (damage === null) await files.remove(path);
    else await files.renameAsync(path, path + DAMAGED_SUFFIX);
    await files.syncDirectoryAsync(directory);
  } catch (error) {
    if (!isDiskFull(error)) throw error;
    const remedy =
      'Free other space on this disk, and restart. Do not delete the journal: it may have the only copy of acknowledged records';
    throw new StorageError('io', path, `no room to replay the sync journal. ${remedy}. Cause: ${(error as Error).message}`, error);
  } finally {
    for (const { held } of segments) held?.release();
  }
}

/** Also returns the directories of all logs. */
function* findTags(environment: LogEnvironment, parent: string): Generator<void, { logs: string[]; segments: TaggedSegment[] }, void> {
  const { files } = environment;
  const logs: string[] = [];
  const segments: TaggedSegment[] = [];
  for (const [index, partitionName] of files.list(parent).entries()) {
    if ((index + 1) % LOGS_PER_STEP === 0) yield;
    const parsed = parseDirectoryName(partitionName);
    const directory = `${parent}/${partitionName}`;
    // A power failure can undo the rename that made a future log the log of its partition.
    if ((parsed.kind !== 'log' && parsed.kind !== 'future') || parsed.topic === METADATA_TOPIC) continue;
    if (files.stat(directory)?.isDirectory !== true) continue;
    logs.push(directory);
    const names = files.list(directory);
    for (const name of names) {
      const found = parseTagName(name);
      if (found === null) continue;
      const segmentName = offsetFileName(found.baseOffset, LOG_SUFFIX);
      const held = names.includes(segmentName) ? new HeldFile(() => files.open(`${directory}/${segmentName}`, 'readWrite')) : null;
      segments.push({ tag: found.tag, tagPath: `${directory}/${name}`, directory, topicId: loadTopicId(environment, directory), held });
    }
  }
  return { logs, segments };
}

/** Returns a description of the journal's damage, or null. The intact blocks of a damaged journal are applied too. */
function* restore(environment: LogEnvironment, path: string, segments: readonly TaggedSegment[]): Generator<void, string | null, void> {
  const { files, logger } = environment;
  if (!files.exists(path)) return 'the file is missing';
  const { blocks, damage } = yield* readBlocks(yield* readJournal(files.open(path, 'read')));
  const version = blocks.find((block) => block.version !== JOURNAL_VERSION)?.version;
  if (version !== undefined)
    throw new StorageError(
      'corrupt',
      path,
      `has version ${version}, expected ${JOURNAL_VERSION}. Start and stop the release that wrote it`,
    );
  const byTag = new Map(segments.map((segment) => [segment.tag, segment]));
  const counts = { restored: 0, present: 0, unfit: 0 };
  for (const block of blocks) {
    for (const entry of entriesOf(block)) {
      const segment = byTag.get(entry.tag);
      if (segment?.held != null && segment.topicId === entry.topicId) counts[applyEntry(segment.held.file, entry)]++;
      yield;
    }
  }
  if (counts.restored > 0) logger.info('restored writes from the sync journal', { path, writes: counts.restored });
  // This is normal behind a large write that was not synced yet. Nothing after such a write was acknowledged.
  if (counts.unfit > 0) logger.warn('ignoring writes in the sync journal that do not continue their logs', { path, writes: counts.unfit });
  return damage;
}

/** Closes the file. Sectors that the disk cannot read stay zeros, which is damage. */
function* readJournal(file: File): Generator<void, Buffer, void> {
  try {
    const bytes = Buffer.alloc(Math.min(file.size(), MAX_JOURNAL_BYTES));
    for (let at = 0; at < bytes.length; at += READ_BYTES) {
      const part = bytes.subarray(at, at + READ_BYTES);
      if (tryToRead(file, part, at) === null)
        for (let from = 0; from < part.length; from += SECTOR_BYTES) tryToRead(file, part.subarray(from, from + SECTOR_BYTES), at + from);
      yield;
    }
    return bytes;
  } finally {
    file.close();
  }
}

/** Returns the bytes that the file has; null if the disk cannot read them twice in a row. */
function tryToRead(file: File, target: Buffer, position: number, attempts: number = 2): Buffer | null {
  try {
    return target.subarray(0, file.readSync(target, 0, target.length, position));
  } catch (error) {
    if (!(error instanceof FileError) || error.code !== 'EIO') throw error;
    return attempts > 1 ? tryToRead(file, target, position, attempts - 1) : null;
  }
}

function bytesAt(file: File, position: number, length: number): Buffer | null {
  return position < 0 ? null : tryToRead(file, Buffer.allocUnsafe(length), position);
}

/** Writes the batches that are missing or torn, and only right behind the batch that they followed. Recovery reports unreadable bytes. */
function applyEntry(file: File, { position, previous, batches }: JournalEntry): 'restored' | 'present' | 'unfit' {
  const stored = bytesAt(file, position, batches.length);
  if (stored === null) return 'unfit';
  if (stored.equals(batches)) return 'present';
  const previousAt = position - batchSizeInBytes(previous, 0);
  if (bytesAt(file, previousAt, previous.length)?.equals(previous) !== true || lacksEnd(file, previousAt, position)) return 'unfit';
  let at = 0;
  for (let end = batchSizeInBytes(batches, 0); stored.subarray(at, end).equals(batches.subarray(at, end));) {
    at = end;
    end += batchSizeInBytes(batches, at);
  }
  const missing = batches.subarray(at);
  if (hasOtherBatch(file, position + at, missing)) return 'unfit';
  writeFully(file, missing, missing.length, position + at);
  return 'restored';
}

/**
 * Whether a power failure has taken the last sector of this batch. Nothing behind it was acknowledged then, and a write into that sector
 * would make the torn batch look like a damaged one.
 */
function lacksEnd(file: File, position: number, endPosition: number): boolean {
  if (file.size() < endPosition) return true;
  const batch = bytesAt(file, position, endPosition - position);
  const inLastSector = endPosition % SECTOR_BYTES || SECTOR_BYTES;
  return batch !== null && batch.subarray(-inLastSector).every((byte) => byte === 0) && batchDamage(batch, 0) !== '';
}

/** The CRC does not cover the start of a batch. So a batch is intact only if it differs by more than the zeros of an unwritten sector. */
function hasOtherBatch(file: File, position: number, expected: Uint8Array): boolean {
  const header = bytesAt(file, position, BATCH_HEADER_BYTES);
  if (header === null) return true;
  const size = header.length < BATCH_HEADER_BYTES ? 0 : batchSizeInBytes(header, 0);
  if (size < BATCH_HEADER_BYTES || position + size > file.size()) return false;
  const batch = bytesAt(file, position, size);
  return batch === null || (batchDamage(batch, 0) === '' && header.some((byte, index) => byte !== 0 && byte !== expected[index]));
}

/** After `kill -9` the segment has all its entries, but perhaps only in the page cache. */
async function syncAndUntag({ files }: LogEnvironment, { held, tagPath }: TaggedSegment): Promise<void> {
  if (held?.isOpen === true) await held.file.sync();
  files.removeSync(tagPath);
}
