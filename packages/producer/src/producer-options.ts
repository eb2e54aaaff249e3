/** The options of a producer. Names and defaults are Kafka's, in camelCase. */
import { booleanOption, checkedNumber, numberOption, valueText, type OptionTable } from '@millrace/config/options';
import { clientOptionTable, type ClientOptions } from '@millrace/network-client';
import { checkSharedOptions } from '@millrace/network-client';
import type { CodecName } from '@millrace/protocol';
import type { Serde, Serializer } from '@millrace/serialization';
import { REMEMBERED_BATCHES } from './partition-queue.js';
import type { Partitioner } from './partitioner.js';
import type { Data } from './producer-record.js';
import type { OnError } from './unawaited-failures.js';

/** The options of a producer, besides those of every client. */
export interface ProducerOptions<K = Data, V = Data> extends ClientOptions {
  /** Which brokers must acknowledge a write: all in-sync replicas (`'all'` or -1), only the leader (1), or none (0). Default: `'all'`. */
  acks?: 'all' | -1 | 0 | 1 | undefined;
  /**
   * Writes each record exactly once and in order, even when requests are retried. It needs `acks: 'all'`. Default: automatic, true with
   * those acks and otherwise false.
   */
  enableIdempotence?: boolean | undefined;
  /**
   * How long a batch waits for more records. Default: automatic, up to 5 ms and only while waiting gains records, so an awaited `send`
   * usually leaves at once.
   */
  lingerMs?: number | undefined;
  /**
   * The size of a batch before compression. A larger record gets its own batch. Default: automatic, 16384 bytes. With idempotence, batches
   * grow to 256 KiB or 500 records when latency limits throughput, and to 512 KiB for one `sendBatch`.
   */
  batchSize?: number | undefined;
  /** The maximum size of a request, which also limits the size of a record. Default: 1048576 bytes (1 MiB). */
  maxRequestSize?: number | undefined;
  /** The codec for batches: `'none'`, `'gzip'`, `'snappy'`, `'lz4'` or `'zstd'`. Default: `'none'`. */
  compression?: CodecName | undefined;
  /**
   * 1 to 9 for gzip, 1 to 17 for lz4, and up to 22 for zstd. With another level, the producer warns and uses the codec's default, or 22 for
   * zstd. Default: the codec's own.
   */
  compressionLevel?: number | undefined;
  /**
   * The timeout of a batch from its creation, including retries but not the waits under `maxBlockMs`. It is at least `lingerMs` +
   * `requestTimeoutMs`. Default: automatic, 120000 ms, and longer while an upload makes progress.
   */
  deliveryTimeoutMs?: number | undefined;
  /** The maximum number of retries of a batch. Default: 2147483647 (until `deliveryTimeoutMs` ends). */
  retries?: number | undefined;
  /** The maximum number of unacknowledged requests per broker, at most 5 with idempotence. Default: 5. */
  maxInFlightRequestsPerConnection?: number | undefined;
  /** The size of the buffer for unacknowledged records. When it is full, `send` waits. Default: 33554432 bytes (32 MiB). */
  bufferMemory?: number | undefined;
  /**
   * How long a record may wait for metadata or for `bufferMemory`. It is also the timeout of transaction requests, such as a commit.
   * Default: 60000 ms.
   */
  maxBlockMs?: number | undefined;
  /** How long the producer refreshes the metadata of a topic that it has stopped using. Default: 300000 ms. */
  metadataMaxIdleMs?: number | undefined;
  /**
   * A function `(topic, key, value, count)` that returns the partition of a record that names none. Default: the key's murmur2 hash, as in
   * Java, and rotating batches for records without a key.
   */
  partitioner?: Partitioner;
  /** Ignores keys when choosing a partition. It cannot be combined with `partitioner`. Default: false. */
  partitionerIgnoreKeys?: boolean | undefined;
  /** Sends fewer records without a key to partitions whose batches pile up. Default: true. */
  partitionerAdaptivePartitioningEnable?: boolean | undefined;
  /**
   * With adaptive partitioning, records without a key avoid a partition whose next batch is overdue by this long. Default: 0 ms (never).
   */
  partitionerAvailabilityTimeoutMs?: number | undefined;
  /** The serializer for keys, such as `json()`. Default: strings become UTF-8, and bytes and null stay unchanged. */
  keySerializer?: Serializer<K> | Serde<K>;
  /** The serializer for values, such as `json()`. Default: strings become UTF-8, and bytes and null stay unchanged. */
  valueSerializer?: Serializer<V> | Serde<V>;
  /**
   * Called with `(error, failed)` for failed records whose promise nobody awaits. `flush` and `close` wait for it. Default: they are
   * logged, and the next `flush` or `close` rejects.
   */
  onError?: OnError | undefined;
  /** Enables transactions. A new producer with the same ID fences the old one and aborts its transaction. Default: none. */
  transactionalId?: string | undefined;
  /** The time after which the broker aborts an open transaction. Default: 60000 ms. */
  transactionTimeoutMs?: number | undefined;
}

export const producerOptionTable: OptionTable<ProducerOptions> = {
  ...clientOptionTable,
  acks: { type: "'all' | -1 | 0 | 1", default: 'all' },
  enableIdempotence: { type: 'boolean', default: true },
  lingerMs: { type: 'number', default: 5 },
  batchSize: { type: 'number', default: 16_384 },
  maxRequestSize: { type: 'number', default: 1_048_576 },
  compression: { type: "'none' | 'gzip' | 'snappy' | 'lz4' | 'zstd'", default: 'none', kafka: 'compression.type' },
  compressionLevel: { type: 'number', kafka: 'compression.gzip.level, …' },
  deliveryTimeoutMs: { type: 'number', default: 120_000, min: 1 },
  retries: { type: 'number', default: 0x7fff_ffff },
  maxInFlightRequestsPerConnection: { type: 'number', default: 5, min: 1 },
  bufferMemory: { type: 'number', default: 33_554_432, min: 1 },
  maxBlockMs: { type: 'number', default: 60_000 },
  metadataMaxIdleMs: { type: 'number', default: 300_000 },
  partitioner: { type: '(topic, key, value, count) => number', kafka: 'partitioner.class' },
  partitionerIgnoreKeys: { type: 'boolean', default: false },
  partitionerAdaptivePartitioningEnable: { type: 'boolean', default: true },
  partitionerAvailabilityTimeoutMs: { type: 'number', default: 0 },
  keySerializer: { type: 'Serializer<K>', kafka: 'key.serializer' },
  valueSerializer: { type: 'Serializer<V>', kafka: 'value.serializer' },
  onError: { type: '(error, failed) => void', kafka: '–' },
  transactionalId: { type: 'string' },
  transactionTimeoutMs: { type: 'number', default: 60_000, min: 1, kafka: 'transaction.timeout.ms' },
};

export interface ProducerSettings {
  acks: -1 | 0 | 1;
  isIdempotent: boolean;
  lingerMs: number;
  /** `lingerMs` is not given, so it is only the longest wait. */
  isLingerAdaptive: boolean;
  batchSize: number;
  /** `batchSize` is not given, so it is only the smallest size. Without idempotence, the split of a grown batch could reorder records. */
  growsBatches: boolean;
  maxRequestSize: number;
  compression: CodecName;
  compressionLevel: number | undefined;
  deliveryTimeoutMs: number;
  /** `deliveryTimeoutMs` is not given, so it does not end an upload that makes progress. */
  finishesUploads: boolean;
  /** No timeout is given, and no transaction can expire, so a large request gets extra time. */
  waitsForBuffers: boolean;
  retries: number;
  maxInFlightRequests: number;
  bufferMemory: number;
  maxBlockMs: number;
  metadataMaxIdleMs: number;
  ignoresKeys: boolean;
  isAdaptive: boolean;
  availabilityTimeoutMs: number;
  requestTimeoutMs: number;
  /** Null without transactions. */
  transactionalId: string | null;
  transactionTimeoutMs: number;
}

/** Checks the options and fills in the defaults. @throws TypeError or RangeError naming the option that is wrong */
export function producerSettings<K, V>(given: ProducerOptions<K, V>): ProducerSettings {
  checkSharedOptions('new Producer()', given, producerOptionTable);
  // The table does not depend on the types of keys and values.
  const options = given as ProducerOptions;
  const number = (name: keyof ProducerOptions): number => numberOption(producerOptionTable, options, name);
  const boolean = (name: keyof ProducerOptions): boolean => booleanOption(producerOptionTable, options, name);
  if (boolean('partitionerIgnoreKeys') && options.partitioner !== undefined)
    throw new TypeError('partitionerIgnoreKeys: it has no effect together with partitioner');
  const acks = options.acks === undefined || options.acks === 'all' ? -1 : options.acks;
  if (acks !== -1 && acks !== 0 && acks !== 1) throw new RangeError(`acks=${String(acks)}: expected 'all', -1, 0 or 1`);
  // As in Kafka, other acks switch idempotence off unless it was asked for.
  const isIdempotent = (options.enableIdempotence ?? null) === null ? acks === -1 : boolean('enableIdempotence');
  if (isIdempotent && acks !== -1) throw new RangeError(`acks=${acks}: expected 'all', because enableIdempotence is true`);
  const { transactionalId = null } = options;
  if (transactionalId !== null) {
    if (typeof transactionalId !== 'string' || transactionalId === '')
      throw new TypeError(`transactionalId=${valueText(transactionalId)}: expected a name such as 'payments-1'`);
    if (!isIdempotent) throw new RangeError(`transactionalId='${transactionalId}': expected acks 'all' and enableIdempotence true`);
  }
  const maxInFlightRequests = number('maxInFlightRequestsPerConnection');
  if (isIdempotent && maxInFlightRequests > REMEMBERED_BATCHES) {
    throw new RangeError(
      `maxInFlightRequestsPerConnection=${maxInFlightRequests}: expected at most ${REMEMBERED_BATCHES}, because enableIdempotence is true`,
    );
  }
  const lingerMs = number('lingerMs');
  const requestTimeoutMs = number('requestTimeoutMs');
  const minDeliveryMs = lingerMs + requestTimeoutMs;
  const deliveryTimeoutMs = options.deliveryTimeoutMs === undefined ? Math.max(120_000, minDeliveryMs) : number('deliveryTimeoutMs');
  if (deliveryTimeoutMs < minDeliveryMs)
    throw new RangeError(`deliveryTimeoutMs=${deliveryTimeoutMs}: expected at least lingerMs + requestTimeoutMs (${minDeliveryMs})`);
  for (const name of ['partitioner', 'onError'] as const)
    if (options[name] !== undefined && typeof options[name] !== 'function')
      throw new TypeError(`${name}: expected a function, but got ${typeof options[name]}`);
  if (options.compressionLevel !== undefined) checkedNumber('compressionLevel', options.compressionLevel, Number.MIN_SAFE_INTEGER);
  return {
    acks,
    isIdempotent,
    maxInFlightRequests,
    lingerMs,
    isLingerAdaptive: (options.lingerMs ?? null) === null,
    requestTimeoutMs,
    deliveryTimeoutMs,
    finishesUploads: (options.deliveryTimeoutMs ?? null) === null,
    waitsForBuffers: (options.deliveryTimeoutMs ?? options.requestTimeoutMs ?? transactionalId) === null,
    batchSize: number('batchSize'),
    growsBatches: isIdempotent && (options.batchSize ?? null) === null,
    maxRequestSize: number('maxRequestSize'),
    compression: options.compression ?? 'none',
    compressionLevel: options.compressionLevel,
    retries: number('retries'),
    bufferMemory: number('bufferMemory'),
    maxBlockMs: number('maxBlockMs'),
    metadataMaxIdleMs: number('metadataMaxIdleMs'),
    ignoresKeys: boolean('partitionerIgnoreKeys'),
    availabilityTimeoutMs: number('partitionerAvailabilityTimeoutMs'),
    isAdaptive: boolean('partitionerAdaptivePartitioningEnable'),
    transactionalId,
    transactionTimeoutMs: number('transactionTimeoutMs'),
  };
}

/** An unsupported level still gives valid batches, so it is a warning and not an error. */
export function compressionLevelWarning({ compression, compressionLevel: level }: ProducerSettings): string | null {
  // In Kafka and zlib, -1 selects the default of gzip.
  if (level === undefined || (compression === 'gzip' && level === -1)) return null;
  const option = `compressionLevel=${level}`;
  if (compression === 'zstd') return level > 22 ? `${option}: expected at most 22 for zstd. Using 22` : null;
  if (compression !== 'gzip' && compression !== 'lz4') return `${option}: it has no effect with compression '${compression}'`;
  const max = compression === 'gzip' ? 9 : 17;
  return level < 1 || level > max ? `${option}: expected 1 to ${max} for ${compression}. Using the default level` : null;
}
