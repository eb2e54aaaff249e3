/** Reads the metadata of a cluster from files. It changes nothing and takes no lock, so the node may run meanwhile. */
import { decodeMetadataRecord, type MetadataImage, MetadataLoader } from '@millrace/metadata';
import type { Files } from '@millrace/platform';
import { batchPartitionLeaderEpoch, RecordReader } from '@millrace/protocol/internal';
import { readSnapshot, snapshotIdFromFileName } from '@millrace/raft';
import { oneLine } from '../../cli/one-line.js';
import { ToolError } from '../../cli/tool.js';

export interface ReadMetadata {
  image: MetadataImage;
  /** The timestamp of the last record. */
  lastTimestamp: number;
}

const METADATA_DIRECTORY = '__cluster_metadata-0';

/** Also accepts a segment of the log, which has the same format. */
export function readSnapshotFile(path: string, files: Files): ReadMetadata {
  return explained(path, () => {
    const loader = new MetadataLoader();
    const name = path.split('/').at(-1) ?? '';
    const lastTimestamp = name.endsWith('.log') ? replayLog(path, files, loader) : loadSnapshot(path, files, loader);
    return { image: loader.image, lastTimestamp };
  });
}

/** Reads the newest snapshot and the log after it. The end of the log may not be committed yet. */
export function readDirectory(path: string, files: Files): ReadMetadata {
  return explained(path, () => {
    const inner = `${path}/${METADATA_DIRECTORY}`;
    const directory = files.exists(inner) ? inner : path;
    const names = files.list(directory).toSorted();
    const segments = names.filter((name) => /^\d{20}\.log$/.test(name));
    const snapshots = names.filter((name) => snapshotIdFromFileName(name) !== undefined);
    if (segments.length === 0 && snapshots.length === 0)
      throw new ToolError(`${path} has no metadata log: expected a log directory with ${METADATA_DIRECTORY}`);
    const loader = new MetadataLoader();
    let lastTimestamp = 0;
    const newest = snapshots.at(-1);
    if (newest !== undefined) lastTimestamp = loadSnapshot(`${directory}/${newest}`, files, loader);
    for (const segment of segments) lastTimestamp = Math.max(lastTimestamp, replayLog(`${directory}/${segment}`, files, loader));
    return { image: loader.image, lastTimestamp };
  });
}

/** Returns the timestamp of the last record that the snapshot includes. */
function loadSnapshot(path: string, files: Files, loader: MetadataLoader): number {
  const content = readSnapshot(files.readAll(path));
  const id = snapshotIdFromFileName(path.split('/').at(-1) ?? '');
  loader.loadSnapshot(content.records.map(decodeMetadataRecord), (id?.endOffset ?? 0) - 1, id?.epoch ?? 0);
  return content.lastContainedLogTimestamp;
}

/** Replays the records that the image does not include yet. */
function replayLog(path: string, files: Files, loader: MetadataLoader): number {
  const reader = new RecordReader(files.readAll(path));
  let lastTimestamp = 0;
  let offset = loader.image.offset;
  while (reader.nextBatch()) {
    if (reader.lastOffset <= offset) continue;
    const epoch = batchPartitionLeaderEpoch(reader.buffer, reader.position);
    for (let record = reader.nextRecord(); record !== undefined; record = reader.nextRecord()) {
      if (record.offset <= offset) continue;
      if (reader.isControl || record.value === null) loader.skip(record.offset, epoch);
      else loader.replay(decodeMetadataRecord(record.value), record.offset, epoch);
      offset = record.offset;
      lastTimestamp = record.timestamp;
    }
    loader.publish();
  }
  return lastTimestamp;
}

function explained<T>(path: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    if (error instanceof ToolError) throw error;
    throw new ToolError(`Cannot read metadata from ${path}: ${oneLine(error)}`);
  }
}
