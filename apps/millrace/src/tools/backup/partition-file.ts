/** The saved records of one partition: record batches with their original offsets, as in a segment of Kafka. */
import { createHash } from 'node:crypto';
import { dirname, join } from 'node:path';
import type { ConsumerRecord } from '@millrace/consumer';
import type { File, Files } from '@millrace/platform';
import { BATCH_LOG_OVERHEAD, RecordBatchBuilder, RecordReader, type RecordView } from '@millrace/protocol/internal';
import type { ToolIo } from '../../cli/io.js';
import { progressPace, shareText } from '../../cli/progress.js';
import { ToolError } from '../../cli/tool.js';
import type { SavedPartition, SavedTopic } from './manifest.js';

export interface PartitionFile {
  readonly files: Files;
  readonly path: string;
  readonly topic: string;
  readonly partition: number;
  /** Its entry in the manifest. */
  readonly saved: SavedPartition;
}

const BATCH_BYTES = 1_048_576;
const MAX_INT32 = 2_147_483_647;

export function partitionFiles(files: Files, directory: string, topics: readonly SavedTopic[]): PartitionFile[] {
  return topics.flatMap(({ topic, partitions, variant }) =>
    partitions.map((saved, partition) => {
      const name = variant === undefined ? `${topic}-${partition}` : `${topic}-${partition}+${variant}`;
      return { files, path: join(directory, name, '00000000000000000000.log'), topic, partition, saved };
    }),
  );
}

/** For a disk that ignores case. Topics that have records there keep their directories. */
export function separateByCase(topics: readonly SavedTopic[]): void {
  const hasFiles = ({ partitions }: SavedTopic): boolean => partitions.some(({ bytes }) => bytes > 0);
  const keyOf = ({ topic, variant = 0 }: SavedTopic): string => `${topic.toLowerCase()}+${variant}`;
  const taken = new Set(topics.filter(hasFiles).map(keyOf));
  for (const saved of topics.filter((topic) => !hasFiles(topic))) {
    while (taken.has(keyOf(saved))) saved.variant = (saved.variant ?? 0) + 1;
    taken.add(keyOf(saved));
  }
}

/** Yields the records of each batch. Call `checkFiles` first. */
export function* savedBatches(source: PartitionFile): Generator<RecordView[]> {
  for (const bytes of batchesOf(source)) {
    const reader = readerOf(bytes);
    const records: RecordView[] = [];
    for (let record = reader.nextRecord(); record !== undefined; record = reader.nextRecord()) records.push(record);
    yield records;
  }
}

export function readerOf(batch: Uint8Array): RecordReader {
  const reader = new RecordReader(batch, { maxDecompressedBytes: MAX_INT32 });
  reader.nextBatch();
  return reader;
}

/** @throws ToolError if a file is not what the manifest says */
export function checkFiles(sources: readonly PartitionFile[], io: ToolIo): void {
  const total = sources.reduce((bytes, { saved }) => bytes + saved.bytes, 0);
  const isDue = progressPace(io);
  let done = 0;
  for (const source of sources) {
    let checksum = '';
    for (const bytes of batchesOf(source)) {
      checksum = nextChecksum(checksum, bytes);
      done += bytes.length;
      if (isDue()) io.progress(`Checking ${source.topic}-${source.partition}: ${shareText(done, total, 'bytes')}`);
    }
    if (checksum !== source.saved.checksum) throw new ToolError(`${source.path} is damaged: its checksum is not the one in backup.json.`);
  }
}

export class PartitionWriter {
  readonly #file: File;
  readonly #codec: number;
  readonly #saved: SavedPartition;
  /** Ahead of `#saved` until the file is synced. */
  readonly #written: SavedPartition;
  #batch: RecordBatchBuilder | null = null;
  #baseOffset = 0;

  /** Removes what an interrupted run wrote after its last entry in the manifest. */
  constructor(target: PartitionFile, codec: number) {
    const { files, path, saved } = target;
    requireSize(target);
    files.makeDirectory(dirname(path));
    files.syncDirectory(dirname(dirname(path)));
    this.#file = files.open(path, 'create');
    files.syncDirectory(dirname(path));
    this.#file.truncate(saved.bytes);
    this.#codec = codec;
    this.#saved = saved;
    this.#written = { ...saved };
  }

  append({ offset, timestamp, key, value, headers }: ConsumerRecord): void {
    // A large record gets a batch of its own, so that a restore does not hold one for each partition while it compares the records before it.
    if ((value?.length ?? 0) >= BATCH_BYTES || offset - this.#baseOffset > MAX_INT32) this.#writeBatch();
    if (this.#batch === null) this.#baseOffset = offset;
    this.#batch ??= new RecordBatchBuilder({ codec: this.#codec, baseOffset: offset, maxBytes: MAX_INT32 });
    this.#batch.append(timestamp, key, value, headers, offset - this.#baseOffset);
    if (this.#written.records++ === 0) this.#written.firstOffset = offset;
    this.#written.lastOffset = offset;
    if (hasSchemaPrefix(value) || hasSchemaPrefix(key) || headers.some(isSchemaIdHeader)) this.#written.hasSchemaIds = true;
    if (this.#batch.estimatedSize >= BATCH_BYTES) this.#writeBatch();
  }

  /** The offsets before `nextOffset` are appended, or have no records. */
  advance(nextOffset: number): void {
    this.#written.nextOffset = nextOffset;
  }

  countLost(offsets: number): void {
    this.#written.lostOffsets = (this.#written.lostOffsets ?? 0) + offsets;
  }

  /** Makes the records durable, and only then updates the entry of the manifest. */
  async sync(): Promise<void> {
    this.#writeBatch();
    await this.#file.sync();
    Object.assign(this.#saved, this.#written);
  }

  close(): void {
    this.#file.close();
  }

  #writeBatch(): void {
    if (this.#batch === null) return;
    const bytes = this.#batch.build();
    for (let at = 0; at < bytes.length;) at += this.#file.writeSync(bytes, at, bytes.length - at, this.#written.bytes + at);
    this.#written.bytes += bytes.length;
    this.#written.checksum = nextChecksum(this.#written.checksum, bytes);
    this.#batch = null;
  }
}

/** The wire format of a schema registry begins with a zero byte and an ID in four bytes. No schema has the ID 0, as a small number would. */
function hasSchemaPrefix(bytes: Uint8Array | null): boolean {
  return bytes !== null && bytes.length >= 5 && bytes[0] === 0 && (bytes[1]! | bytes[2]! | bytes[3]! | bytes[4]!) !== 0;
}

function isSchemaIdHeader({ key }: { readonly key: string }): boolean {
  return key === '__value_schema_id' || key === '__key_schema_id';
}

function* batchesOf(source: PartitionFile): Generator<Uint8Array> {
  if (source.saved.bytes > 0) requireSize(source);
  for (let position = 0; position < source.saved.bytes;) {
    const bytes = batchAt(source, position);
    position += bytes.length;
    yield bytes;
  }
}

/** @param position in bytes */
export function batchAt({ files, path, saved }: PartitionFile, position: number): Uint8Array {
  const file = files.open(path, 'read');
  try {
    const prefix = Buffer.alloc(BATCH_LOG_OVERHEAD);
    file.readSync(prefix, 0, BATCH_LOG_OVERHEAD, position);
    const size = BATCH_LOG_OVERHEAD + prefix.readUInt32BE(8);
    if (position + size > saved.bytes) throw new ToolError(`${path} is damaged: the batch at byte ${position} ends after the file.`);
    const bytes = Buffer.allocUnsafe(size);
    if (file.readSync(bytes, 0, size, position) < size)
      throw new ToolError(`${path} is damaged: it ends within the batch at byte ${position}.`);
    return bytes;
  } finally {
    file.close();
  }
}

function requireSize({ files, path, saved }: PartitionFile): void {
  const size = files.stat(path)?.size ?? 0;
  if (size < saved.bytes) throw new ToolError(`${path} is damaged or missing: expected ${saved.bytes} bytes, found ${size}.`);
}

function nextChecksum(checksum: string, batch: Uint8Array): string {
  return createHash('sha256').update(checksum).update(batch).digest('hex');
}
