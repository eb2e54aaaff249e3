/** Collects the records of each partition in memory, and uploads them as files. */
import { ConfigError, DataError, defineSink, type SinkConnector, type SinkRecord, type SinkTask } from '@millrace/connect';
import { MILLRACE_VERSION } from '@millrace/connect/internal';
import type { S3Bucket } from './bucket.js';
import { byteArrayFormat, jsonFormat, type Format } from './format.js';
import { Layout } from './layout.js';
import { options, simpleName, type Context, type Options } from './options.js';
import { PartitionFiles } from './partition-files.js';
import { unsupported } from './unsupported.js';

/** The sink with the name, options and file names of Confluent's connector. */
export const s3Sink: SinkConnector = defineSink({
  name: 'io.confluent.connect.s3.S3SinkConnector',
  version: MILLRACE_VERSION,
  options,
  unsupported,
  check,
  async open(context) {
    const format = await formatOf(context.options);
    // Loaded on first use, with the driver: most workers have no connector for S3.
    const loaded = await import('./bucket.js');
    return new S3Sink(context, format, new loaded.S3Bucket(context, format));
  },
});

function check(given: Options): void {
  if ((given['aws.access.key.id'] === '') !== (given['aws.secret.access.key'] === ''))
    throw new ConfigError('Set both aws.access.key.id and aws.secret.access.key, or neither');
  if (given['s3.sse.kms.key.id'] !== '' && !given['s3.ssea.name'].startsWith('aws:kms'))
    throw new ConfigError('s3.sse.kms.key.id needs s3.ssea.name=aws:kms');
  if (given['s3.compression.type'] !== 'none' && simpleName(given['format.class']) === 'AvroFormat')
    throw new ConfigError('s3.compression.type does not work with AvroFormat: set avro.codec');
  void new Layout(given, '');
}

async function formatOf(given: Options): Promise<Format> {
  const name = simpleName(given['format.class']);
  if (name === 'AvroFormat') return (await import('./avro-format.js')).avroFormat(given);
  if (name === 'ParquetFormat') return (await import('./parquet-format.js')).parquetFormat(given);
  return name === 'JsonFormat' ? jsonFormat(given) : byteArrayFormat(given);
}

class S3Sink implements SinkTask {
  readonly #context: Context;
  readonly #format: Format;
  readonly #layout: Layout;
  readonly #bucket: S3Bucket;
  /** By `<original topic>-<partition>`. */
  readonly #partitions = new Map<string, PartitionFiles>();
  /** After a failed upload, the worker puts records again that are in a file already. */
  readonly #taken = new WeakSet<SinkRecord>();

  constructor(context: Context, format: Format, bucket: S3Bucket) {
    this.#context = context;
    this.#format = format;
    this.#layout = new Layout(context.options, format.extension);
    this.#bucket = bucket;
  }

  async put(records: readonly SinkRecord[]): Promise<void> {
    const nowMs = this.#context.platform.clock.now();
    for (const record of records) {
      if (this.#taken.has(record)) continue;
      const name = `${record.originalTopic ?? record.topic}-${record.partition}`;
      try {
        this.#append(name, record, nowMs);
      } catch (error) {
        if (!(error instanceof DataError)) throw error;
        await this.#context.skip(record, new DataError(`${name} at offset ${record.offset}: ${error.message}`));
      }
      this.#taken.add(record);
    }
    for (const files of this.#partitions.values()) await files.upload(this.#bucket, nowMs);
  }

  preCommit(topic: string, partition: number, offset: number): number {
    return this.#partitions.get(`${topic}-${partition}`)?.offsetToCommit(offset) ?? offset;
  }

  discard(topic: string, partition: number): void {
    this.#partitions.delete(`${topic}-${partition}`);
  }

  stop(): void {
    this.#bucket.close();
  }

  #append(name: string, record: SinkRecord, nowMs: number): void {
    const { options: given } = this.#context;
    if (record.value === null) {
      if (given['behavior.on.null.values'].toLowerCase() === 'ignore') return;
      throw new DataError('The record has no value. Set behavior.on.null.values=ignore');
    }
    if (!this.#partitions.has(name)) this.#partitions.set(name, new PartitionFiles(given, this.#format, this.#layout));
    this.#partitions.get(name)!.append(record, nowMs);
  }
}
