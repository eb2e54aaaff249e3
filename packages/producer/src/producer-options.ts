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

/** Defaults and meanings of all options are in the README. */
export interface ProducerOptions<K = Data, V = Data> extends ClientOptions {
  /** Which brokers must have a record before it counts as written: 'all' in-sync replicas (also -1), 1 for the leader, 0 for none. Default 'all'. */
  acks?: 'all' | -1 | 0 | 1 | undefined;
  /** Writes each record exactly once and in order, also when requests are retried. Requires acks 'all'. Default true. */
  enableIdempotence?: boolean | undefined;
  /** How long a batch waits for more records. By default at most 5, and only while waiting gains records. */
  lingerMs?: number | undefined;
  /** The size of a batch before compression, in bytes. By default 16384, and with idempotence up to 262144, or 524288 for a large `sendBatch`, while round trips are the limit. */
  batchSize?: number | undefined;
  /** The largest request, and so the largest record, in bytes. Default 1048576. */
  maxRequestSize?: number | undefined;
  /** Default 'none'. */
  compression?: CodecName | undefined;
  /** For gzip, lz4 and zstd. Default: the codec's own. */
  compressionLevel?: number | undefined;
  /** The timeout of a batch from its creation, retries included. Waits under `maxBlockMs` come before it. By default 120000, and longer while its upload makes progress. */
  deliveryTimeoutMs?: number | undefined;
  /** How often a batch is sent again. Default: until `deliveryTimeoutMs` is over. */
  retries?: number | undefined;
  /** Default 5, which is also the maximum with idempotence. */
  maxInFlightRequestsPerConnection?: number | undefined;
  /** Bytes of records that are not acknowledged yet. Beyond it, `send` waits. Default 33554432. */
  bufferMemory?: number | undefined;
  /** How long a record may wait for metadata of its topic or partition, or for `bufferMemory`. Default 60000. */
  maxBlockMs?: number | undefined;
  /** How long after its last record a topic's metadata is still refreshed. Default 300000. */
  metadataMaxIdleMs?: number | undefined;
  /** Chooses the partition of records that do not name one. Default: murmur2 of the key, as the Java client does; without a key, batches rotate. */
  partitioner?: Partitioner;
  /** Spreads records with keys like those without. Default false. */
  partitionerIgnoreKeys?: boolean | undefined;
  /** Fewer records without a key go to partitions whose batches pile up. Default true. */
  partitionerAdaptivePartitioningEnable?: boolean | undefined;
  /** With adaptive partitioning, records without a key avoid a partition whose next batch is overdue by this long. Default 0: never. */
  partitionerAvailabilityTimeoutMs?: number | undefined;
  /** Turns keys into bytes. Default: strings become UTF-8, bytes and null stay. */
  keySerializer?: Serializer<K> | Serde<K>;
  /** Turns values into bytes. Default: strings become UTF-8, bytes and null stay. */
  valueSerializer?: Serializer<V> | Serde<V>;
  /** Called with records that failed and whose promise nobody awaits. `flush` and `close` wait for it. Default: they are logged, and the next `flush` or `close` rejects. */
  onError?: OnError | undefined;
  /** Lets the producer write in transactions. Only one producer at a time may have this ID: a new one ends the transaction of the old one. */
  transactionalId?: string | undefined;
  /** The broker aborts a transaction that takes longer. Default 60000. */
  transactionTimeoutMs?: number | undefined;
}

/** The rows behind the table in the README. */
export const producerOptionTable: OptionTable<ProducerOptions> = {
  ...clientOptionTable,
  acks: {
    type: "'all' | -1 | 0 | 1",
    default: 'all',
    about: 'The acknowledgements that a write requires: from all in-sync replicas, from the leader only (1), or none (0).',
  },
  enableIdempotence: {
    type: 'boolean',
    default: true,
    isAutomatic: true,
    about:
      'Writes each record exactly once and in order, even when requests are retried. Requires `acks: "all"`. If you leave the option out, it is on with those acks, and off with 0 or 1.',
  },
  lingerMs: {
    type: 'number',
    default: 5,
    isAutomatic: true,
    about:
      'How long a batch waits for more records. When it is sent, newer batches for the same broker are sent with it. If you leave the option out, the producer waits up to 5 ms, and only while waiting gains records, so an awaited `send` usually leaves at once. A number that you give, even 5, always applies.',
  },
  batchSize: {
    type: 'number',
    default: 16_384,
    isAutomatic: true,
    about:
      'The size of a batch before compression, in bytes. A larger record gets a batch of its own. If you leave the option out, batches have 16384, and those of an idempotent producer grow up to 262144 bytes or 500 records when network latency limits throughput. The records of one `sendBatch` can exceed both, up to 524288 bytes. A number that you give always applies.',
  },
  maxRequestSize: {
    type: 'number',
    default: 1_048_576,
    about: 'The maximum size of a request in bytes, which also limits the size of a record.',
  },
  compression: {
    type: "'none' | 'gzip' | 'snappy' | 'lz4' | 'zstd'",
    default: 'none',
    kafka: 'compression.type',
    about: 'The compression codec for batches.',
  },
  compressionLevel: {
    type: 'number',
    kafka: 'compression.gzip.level, …',
    about:
      "gzip: 1 to 9, lz4: 1 to 17, zstd: up to 22. Default: the codec's own. An unsupported level logs a warning: gzip and lz4 then use their default, and zstd 22.",
  },
  deliveryTimeoutMs: {
    type: 'number',
    default: 120_000,
    isAutomatic: true,
    min: 1,
    about:
      'The timeout of a batch from its creation, retries included. Waits under `maxBlockMs` come before it. At least `lingerMs` + `requestTimeoutMs`. If you leave the option out, it is two minutes, or that sum if it is larger, and it does not end an upload that makes progress. A number that you give always applies.',
  },
  retries: { type: 'number', default: 0x7fff_ffff, about: 'The maximum number of retries of a batch, within `deliveryTimeoutMs`.' },
  maxInFlightRequestsPerConnection: {
    type: 'number',
    default: 5,
    min: 1,
    about: 'The maximum number of unacknowledged requests per broker. At most 5 with idempotence.',
  },
  bufferMemory: {
    type: 'number',
    default: 33_554_432,
    min: 1,
    about: 'The buffer size for unacknowledged records, in bytes. When it is full, `send` waits for up to `maxBlockMs`.',
  },
  maxBlockMs: {
    type: 'number',
    default: 60_000,
    about:
      'How long a record may wait for metadata of its topic or partition, or for `bufferMemory`. Also the timeout of transaction requests, such as a commit.',
  },
  metadataMaxIdleMs: {
    type: 'number',
    default: 300_000,
    about: 'How long the producer refreshes the metadata of a topic that it has stopped using.',
  },
  partitioner: {
    type: '(topic, key, value, count) => number',
    kafka: 'partitioner.class',
    about:
      'Chooses the partition of records that do not name one. Default: by murmur2 of the key, as the Java client does; without a key, batches rotate.',
  },
  partitionerIgnoreKeys: {
    type: 'boolean',
    default: false,
    about: 'Ignores keys when choosing a partition. Cannot be combined with `partitioner`.',
  },
  partitionerAdaptivePartitioningEnable: {
    type: 'boolean',
    default: true,
    about: 'Fewer records without a key go to partitions whose batches pile up (KIP-794).',
  },
  partitionerAvailabilityTimeoutMs: {
    type: 'number',
    default: 0,
    about: 'With adaptive partitioning, records without a key avoid a partition whose next batch is overdue by this long. 0: never.',
  },
  keySerializer: {
    type: 'Serializer<K>',
    kafka: 'key.serializer',
    about: 'The serializer for keys, such as `json()`. Default: strings are encoded as UTF-8, and bytes and null are sent unchanged.',
  },
  valueSerializer: {
    type: 'Serializer<V>',
    kafka: 'value.serializer',
    about: 'The serializer for values, such as `json()`. Default: strings are encoded as UTF-8, and bytes and null are sent unchanged.',
  },
  onError: {
    type: '(error, failed) => void',
    kafka: '–',
    about:
      'Called with records that failed and whose promise nobody awaits. `flush` and `close` wait for it. Default: they are logged, and the next `flush` or `close` rejects.',
  },
  transactionalId: {
    type: 'string',
    about: 'Enables transactions. Only one producer at a time may have this ID: a new one fences the old one and aborts its transaction.',
  },
  transactionTimeoutMs: {
    type: 'number',
    default: 60_000,
    min: 1,
    kafka: 'transaction.timeout.ms',
    about: 'The timeout after which the broker aborts an open transaction.',
  },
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
