/**
 * A checkpoint with one offset per partition, such as `recovery-point-offset-checkpoint`.
 *
 * The file identifies partitions by name, as Kafka's does, but a name can be used again: the offsets of a deleted topic must never
 * apply to a new topic of the same name. So the file is written again before the new log writes a record.
 *
 * A wrong digit would delete records or commit them. So the last entry has a checksum of the others, as the offset of a partition that does
 * not exist. Apache Kafka ignores such an entry, and drops it when it writes the file.
 */
import { FileError, type Files, type Logger } from '@millrace/platform';
import { crc32c } from '@millrace/protocol/internal';
import { readDerived } from '../segment/unreadable.js';
import { StorageError } from '../storage-error.js';
import { checkpointNumber, formatCheckpoint, parseCheckpoint } from './checkpoint-text.js';

export interface PartitionOffset {
  topic: string;
  partition: number;
  offset: number;
}

/** No topic can have this name. */
const CHECKSUM_TOPIC = 'millrace:crc32c';

export class OffsetCheckpoint {
  readonly path: string;
  readonly #files: Files;
  readonly #currentOffsets: () => PartitionOffset[];
  /** Directory names of the partitions in the file, including those of a write that is under way. */
  #names: Set<string> = new Set();
  #running: Promise<void> | null = null;
  #next: Promise<void> | null = null;
  /** Counts the calls of `writeNow`: each one outdates an asynchronous write that began before it. */
  #replacements = 0;
  #isRenaming = false;
  #wasIntact = false;

  constructor(files: Files, path: string, currentOffsets: () => PartitionOffset[]) {
    this.path = path;
    this.#files = files;
    this.#currentOffsets = currentOffsets;
  }

  /** Not the name that `Files.replace` uses: `forget` may run while this file is written. */
  get #temporary(): string {
    return `${this.path}.next.tmp`;
  }

  /** False if `read` has found the file missing, empty or damaged. */
  get wasIntact(): boolean {
    return this.#wasIntact;
  }

  /** Offsets by directory name. A missing or damaged file has none, as in Kafka: recovery then takes longer, but no record is lost. */
  read(logger: Logger): Map<string, number> {
    const offsets = new Map<string, number>();
    if (!this.#files.exists(this.path)) return offsets;
    try {
      const bytes = readDerived(this.#files, this.path);
      // Apache Kafka creates the file empty, and it stays so until there is an offset.
      for (const [topic, partition, offset] of bytes.length === 0 ? [] : checkedEntries(bytes, this.path)) {
        offsets.set(`${topic!}-${checkpointNumber(partition!, this.path)}`, checkpointNumber(offset!, this.path));
      }
      this.#wasIntact = bytes.length > 0;
    } catch (error) {
      if (!(error instanceof StorageError)) throw error;
      logger.warn('ignoring a damaged checkpoint file; its offsets are reset', { error });
      offsets.clear();
    }
    this.#names = new Set(offsets.keys());
    return offsets;
  }

  /** Writes the current offsets. A call during a write waits for one more write, which has the offsets from after the call. */
  write(): Promise<void> {
    if (this.#running === null) return this.#start();
    this.#next ??= this.#running.then(
      () => this.#start(),
      () => this.#start(),
    );
    return this.#next;
  }

  #start(): Promise<void> {
    this.#next = null;
    this.#running = this.#write().finally(() => {
      if (this.#next === null) this.#running = null;
    });
    return this.#running;
  }

  async #write(): Promise<void> {
    const replacements = this.#replacements;
    const offsets = this.#currentOffsets();
    for (const offset of offsets) this.#names.add(nameOf(offset));
    const content = formatOffsets(offsets);
    const temporary = this.#temporary;
    const file = this.#files.open(temporary, 'truncate');
    try {
      for (let done = 0; done < content.length;) done += await file.write(content, done, content.length - done, done);
      await file.sync();
    } finally {
      file.close();
    }
    // `forget` may have failed, so its write cannot stand for this one.
    if (this.#replacements !== replacements) return this.#write();
    this.#isRenaming = true;
    try {
      await this.#files.renameAsync(temporary, this.path);
    } catch (error) {
      // `forget` has removed the file.
      if (this.#replacements !== replacements && error instanceof FileError && error.code === 'ENOENT') return this.#write();
      throw error;
    } finally {
      this.#isRenaming = false;
    }
    await this.#files.syncDirectoryAsync(this.path.slice(0, this.path.lastIndexOf('/')));
    if (this.#replacements === replacements) this.#names = new Set(offsets.map(nameOf));
  }

  /** Whether a start after a crash could find an offset for this name. */
  mayHave(name: string): boolean {
    return this.#names.has(name);
  }

  /** Blocks, and returns once no crash can bring back an offset that the file had for this name. Writes only if the file may have one. */
  forget(name: string): void {
    if (this.#names.has(name)) this.writeNow(this.#currentOffsets().filter((offset) => nameOf(offset) !== name));
  }

  /** Blocks until the file is durable. */
  writeNow(offsets: readonly PartitionOffset[] = this.#currentOffsets()): void {
    this.#replacements++;
    // Otherwise the rename in the thread pool could come after this one.
    if (this.#isRenaming) this.#files.removeSync(this.#temporary);
    this.#files.replace(this.path, formatOffsets(offsets));
    this.#names = new Set(offsets.map(nameOf));
  }
}

function nameOf({ topic, partition }: PartitionOffset): string {
  return `${topic}-${partition}`;
}

function formatOffsets(offsets: readonly PartitionOffset[]): Uint8Array {
  const lines = offsets.map(({ topic, partition, offset }) => `${topic} ${partition} ${offset}`);
  return formatCheckpoint(lines.length === 0 ? [] : [...lines, checksumLine(lines)]);
}

/** Files of Apache Kafka and of earlier releases have no checksum. */
function checkedEntries(bytes: Uint8Array, path: string): string[][] {
  const entries = parseCheckpoint(bytes, path, 3);
  if (entries.at(-1)?.[0] !== CHECKSUM_TOPIC) return entries;
  const lines = entries.map((words) => words.join(' '));
  if (lines.at(-1) !== checksumLine(lines.slice(0, -1))) throw new StorageError('corrupt', path, 'the checksum does not match');
  return entries.slice(0, -1);
}

function checksumLine(lines: readonly string[]): string {
  return `${CHECKSUM_TOPIC} 0 ${crc32c(new TextEncoder().encode(lines.join('\n')))}`;
}
