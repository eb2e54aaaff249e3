/** The changes that recovery can decide on for the files of a log, and the code that makes them. */
import type { Files } from '@millrace/platform';
import type { LogEnvironment } from '../log/log-config.js';
import { firstOffsetOf } from '../segment/batch-fields.js';
import { BatchScan } from '../segment/batch-scan.js';
import { CLEANED_SUFFIX, LOG_SUFFIX, offsetFileName } from '../segment/file-names.js';
import { writeFully } from '../segment/held-file.js';
import { LogSegment } from '../segment/log-segment.js';

export interface Report {
  readonly type: 'warn' | 'error';
  readonly message: string;
  readonly fields: Record<string, unknown>;
}

export type FileChange =
  | Report
  | { readonly type: 'sync' }
  | { readonly type: 'create' | 'remove'; readonly name: string }
  | { readonly type: 'rename'; readonly name: string; readonly to: string }
  /** Makes a new segment of the batches that a segment has from an offset on. */
  | { readonly type: 'copy'; readonly baseOffset: number; readonly fromOffset: number };

const COPY_BYTES = 1_048_576;

export const removal = (name: string): FileChange => ({ type: 'remove', name });

/** The order matters: after a crash, the directory has the first changes and not the others. */
export function* applyChanges(
  { files, logger }: LogEnvironment,
  directory: string,
  changes: readonly FileChange[],
): Generator<void, void, void> {
  for (const change of changes) {
    switch (change.type) {
      case 'warn':
      case 'error':
        logger[change.type](change.message, change.fields);
        break;
      case 'sync':
        files.syncDirectory(directory);
        break;
      case 'create':
        files.open(`${directory}/${change.name}`, 'create').close();
        break;
      case 'remove':
        files.removeSync(`${directory}/${change.name}`);
        break;
      case 'rename':
        files.rename(`${directory}/${change.name}`, `${directory}/${change.to}`);
        break;
      case 'copy':
        yield* copyBatches(files, directory, change.baseOffset, change.fromOffset);
    }
  }
}

/** The copy is a `.cleaned` file until it is complete, so the start after a crash removes it. */
function* copyBatches(files: Files, directory: string, baseOffset: number, fromOffset: number): Generator<void, void, void> {
  const path = `${directory}/${offsetFileName(fromOffset, LOG_SUFFIX)}`;
  const source = new LogSegment({ files, directory, baseOffset, isNew: false, createdMs: 0, rollJitterMs: 0 });
  const copy = files.open(path + CLEANED_SUFFIX, 'truncate');
  try {
    const scan = new BatchScan(source, 0, { whole: false });
    while (scan.next() && firstOffsetOf(scan.buffer, scan.at) < fromOffset) yield;
    const chunk = new Uint8Array(COPY_BYTES);
    for (let position = scan.position; position < source.size; position += COPY_BYTES) {
      const length = source.held.file.readSync(chunk, 0, COPY_BYTES, position);
      writeFully(copy, chunk, length, position - scan.position);
      yield;
    }
    copy.syncSync();
  } finally {
    copy.close();
    source.close();
  }
  files.rename(path + CLEANED_SUFFIX, path);
}
