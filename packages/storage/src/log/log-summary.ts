/**
 * The topic ID of a log and the base offset of its first segment, in the name of an empty file. Without it, the loss of the oldest segments
 * together with their summaries would look like retention, and a damaged `partition.metadata` like a deleted topic.
 *
 * The file is touched regularly, so a command that deletes files by age leaves it. See `SegmentSummary` for why it is a name.
 */
import { METADATA_TOPIC } from '../directory/directory-names.js';
import { SUMMARY_SUFFIX } from '../segment/file-names.js';
import { trySetModified } from '../segment/file-time.js';
import { isDiskFull } from '../storage-error.js';
import type { Log } from './log.js';

export interface StoredLogSummary {
  readonly name: string;
  readonly topicId: string;
  /** Null while the first segment is being removed. */
  readonly firstOffset: number | null;
}

const summaryPattern = /^log-([\w-]{22})-from-(\d{1,16}|any)\.summary\.deleted$/;

/** A copy that was restored on top of the log adds a second one. The one that claims the fewest offsets comes first. */
export function logSummariesIn(names: readonly string[]): StoredLogSummary[] {
  const summaries = names.flatMap((name) => {
    const found = summaryPattern.exec(name);
    return found === null ? [] : [{ name, topicId: found[1]!, firstOffset: found[2] === 'any' ? null : Number(found[2]) }];
  });
  return summaries.sort((left, right) => (right.firstOffset ?? Number.MAX_VALUE) - (left.firstOffset ?? Number.MAX_VALUE));
}

export class LogSummary {
  readonly #log: Log;
  #name: string | null;
  #firstOffset: number | null;

  /** @param names of the files in the directory of the log */
  constructor(log: Log, names: readonly string[]) {
    const [stored, ...surplus] = logSummariesIn(names);
    for (const { name } of surplus) log.files.removeSync(`${log.directory}/${name}`);
    this.#log = log;
    this.#name = stored?.name ?? null;
    this.#firstOffset = stored?.firstOffset ?? null;
  }

  /** Call it before a segment is removed for good: the file system keeps the changes of a directory in order. */
  release(baseOffset: number): void {
    if (this.#firstOffset !== null && baseOffset <= this.#firstOffset) this.#store(null);
  }

  /** Names the current first segment. It calls the file system only if that has changed. */
  update(): void {
    const { segments, logEndOffset } = this.#log;
    const first = segments.at(0)!;
    const hasFile = first.writtenSize > 0 || first.isSealed || !first.hasNewName;
    if (logEndOffset > 0) this.#store(hasFile ? first.baseOffset : null);
  }

  /** Like `update`, but also makes the file young, and creates it again if it was deleted. */
  renew(): void {
    const { files, directory, environment } = this.#log;
    const path = `${directory}/${this.#name}`;
    if (this.#name !== null && files.exists(path)) trySetModified(environment, path, environment.clock.now());
    else this.#name = null;
    this.update();
  }

  /** On a full disk the log goes without a summary. */
  #store(firstOffset: number | null): void {
    const log = this.#log;
    const { files, directory } = log;
    const name = `log-${log.topicId}-from-${firstOffset ?? 'any'}${SUMMARY_SUFFIX}`;
    if (name === this.#name || log.topic === METADATA_TOPIC) return;
    const from = this.#name === null ? null : `${directory}/${this.#name}`;
    let isStored = summaryPattern.test(name);
    try {
      if (isStored && from !== null && files.exists(from)) files.rename(from, `${directory}/${name}`);
      else if (isStored) files.open(`${directory}/${name}`, 'create').close();
    } catch (error) {
      if (!isDiskFull(error)) throw error;
      isStored = false;
    }
    if (!isStored && from !== null) files.removeSync(from);
    this.#name = isStored ? name : null;
    this.#firstOffset = isStored ? firstOffset : null;
  }
}
