/**
 * The files of one partition that are not uploaded yet.
 *
 * Consecutive records form a span, which has a file for each of their directories. Only the start of a span is ever committed, and without
 * a clock only the records decide where a span ends. So a task that repeats records writes the same files again, and no record is stored twice.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Schema, SinkRecord } from '@millrace/connect';
import type { S3Bucket } from './bucket.js';
import { Fingerprint } from './fingerprint.js';
import type { FileWriter, Format } from './format.js';
import type { Layout, Place } from './layout.js';
import type { Options } from './options.js';
import { isProjectable, project } from './projection.js';

interface Span {
  readonly firstOffset: number;
  readonly firstTimeMs: number;
  readonly rotationMs: number;
  readonly schema: Schema | null;
  /** By directory. `content` is kept for the next attempt. */
  readonly files: Map<
    string,
    { readonly key: string; readonly writer: FileWriter; readonly fingerprint: Fingerprint; content?: Uint8Array }
  >;
  records: number;
  bytes: number;
}

/** The uploads of a span have to end within `max.poll.interval.ms`. */
const MAX_FILES_PER_SPAN = 500;

export class PartitionFiles {
  readonly #options: Options;
  readonly #format: Format;
  readonly #layout: Layout;
  /** Oldest first. The worker pauses the partitions while uploads fail, so one poll limits the length. */
  readonly #complete: Span[] = [];
  #open: Span | null = null;
  #nextOffset = 0;

  constructor(options: Options, format: Format, layout: Layout) {
    this.#options = options;
    this.#format = format;
    this.#layout = layout;
  }

  /** @throws DataError, and then nothing has changed */
  append(record: SinkRecord, nowMs: number): void {
    const { valueSchema: schema, offset } = record;
    const place = this.#layout.placeOf(record, nowMs);
    const { directory, key, timeMs } = place;
    const fitted = this.#open === null || this.#endsBefore(this.#open, place) ? null : this.#withSchema(record, this.#open.schema);
    const row = this.#format.encode(fitted ?? record);
    if (this.#open !== null && fitted === null) this.#endSpan();
    this.#open ??= {
      firstOffset: offset,
      firstTimeMs: timeMs,
      rotationMs: this.#layout.nextRotationMs(nowMs),
      schema,
      files: new Map(),
      records: 0,
      bytes: 0,
    };
    const span = this.#open;
    if (!span.files.has(directory))
      span.files.set(directory, { key, writer: this.#format.create(span.schema), fingerprint: new Fingerprint() });
    const file = span.files.get(directory)!;
    file.writer.append(row);
    file.fingerprint.add(record, row);
    span.records++;
    span.bytes += row.byteLength;
    this.#nextOffset = offset + 1;
    const { 'flush.size': maxRecords, 'flush.bytes': maxBytes } = this.#options;
    if (span.records >= maxRecords || span.bytes >= maxBytes || span.files.size >= MAX_FILES_PER_SPAN) this.#endSpan();
  }

  /** Uploads the files that are complete or due. After a failure, the next call continues with the failed file. */
  async upload(bucket: S3Bucket, nowMs: number): Promise<void> {
    if (this.#open !== null && nowMs >= this.#open.rotationMs) this.#endSpan();
    while (this.#complete.length > 0) {
      const { files } = this.#complete[0]!;
      for (const [directory, file] of files) {
        file.content ??= await file.writer.finish();
        await bucket.upload(file.key, file.content, file.fingerprint);
        files.delete(directory);
      }
      this.#complete.shift();
    }
  }

  /** @param offset the worker's proposal. After a failed `put`, it can be in the middle of an uploaded span. */
  offsetToCommit(offset: number): number {
    return (this.#complete[0] ?? this.#open)?.firstOffset ?? Math.max(offset, this.#nextOffset);
  }

  #endsBefore(span: Span, { directory, timeMs }: Place): boolean {
    const {
      'rotate.interval.ms': intervalMs,
      'rotate.file.on.partition.change': rotates,
      'partitioner.max.open.files': maxFiles,
    } = this.#options;
    const isNew = !span.files.has(directory);
    if (isNew && span.files.size === maxFiles) return true;
    return intervalMs > 0 && (timeMs - span.firstTimeMs >= intervalMs || (isNew && rotates && this.#layout.isByTime));
  }

  /** Null if the record needs a new file. The schemas of earlier spans must not count, because a restarted task does not know them. */
  #withSchema(record: SinkRecord, target: Schema | null): SinkRecord | null {
    const { valueSchema: source, value } = record;
    if (isDeepStrictEqual(source, target)) return record;
    if (source === null || target === null || !isProjectable(source, target, this.#options['schema.compatibility'])) return null;
    return { ...record, valueSchema: target, value: project(value, source, target) };
  }

  #endSpan(): void {
    this.#complete.push(this.#open!);
    this.#open = null;
  }
}
