/** Checks a batch before it gets its offsets, and adapts it to the topic's settings, as Kafka's LogValidator does. */
import type { Task } from '@millrace/platform';
import {
  BATCH_HEADER_BYTES,
  batchCodec,
  batchMaxTimestamp,
  BatchValidation,
  codecById,
  DEFAULT_MAX_DECOMPRESSED_BYTES,
  decompressBatch,
  ensureCodec,
  ensureValidBatch,
  ErrorCode,
  nextBatchSize,
  ProtocolError,
  setMaxTimestamp,
  timestampType,
  updateCrc,
  validateBatch,
  validateProduceRecords,
  ZSTD,
} from '@millrace/protocol/internal';
import { batchWorkerScript } from '../batch-worker-script.js';
import { refused, type AppendOptions, type AppendResult } from './append-result.js';
import { type LogConfig, MAX_STORED_RECORD_BYTES } from './log-config.js';
import type { Log } from './log.js';
import { needsRecompression, recompress, withRecords } from './recompress.js';

// One for all calls: appending is synchronous.
const validation: BatchValidation = new BatchValidation();

/** Decompressing this much and walking its records takes 1.5 to 5 ms. With smaller batches, threads would cost more than they save. */
const MAX_BYTES_IN_PLACE = 524_288;
/** Compressing this much takes 1 to 3 ms. */
const MAX_RECOMPRESSED_IN_PLACE = 131_072;

/** The result of the checks of a batch that were made before its append. */
export interface CheckedBatch {
  /** With other settings the batch must be checked again. */
  readonly config: LogConfig;
  readonly refusal: AppendResult | null;
  readonly maxTimestamp: number;
  /** The batch with the codec of the topic, or null if that is left to the append. */
  readonly recompressed: Uint8Array | null;
  /** See `BatchValidation`. */
  readonly isUnreadableInJava?: boolean;
}

interface TaskResult extends Omit<CheckedBatch, 'config'> {
  readonly recordBytes: number;
}

interface UncheckedBatch {
  readonly batch: Uint8Array;
  readonly config: LogConfig;
  readonly options: AppendOptions;
}

export const checkBatchTask: Task<UncheckedBatch, TaskResult> = {
  script: batchWorkerScript,
  name: 'checkBatch',
  async run({ batch, config, options }) {
    if (config.compressionType === 'zstd') await ensureCodec(ZSTD);
    await loadCodecOf(batch);
    const refusal = checkBatch(batch, config, options);
    const { maxTimestamp, recordBytes, isUnreadableInJava } = validation;
    const recompresses = refusal === null && (isUnreadableInJava || needsRecompression(batch, config.compressionType));
    return { refusal, maxTimestamp, recordBytes, isUnreadableInJava, recompressed: recompresses ? recompress(batch, config, true) : null };
  },
};

interface CompressedBatch {
  readonly batch: Uint8Array;
  readonly maxDecompressedBytes: number;
}

/** Returns the batch without compression and with its old checksum, or null if it is damaged. */
export const decompressTask: Task<CompressedBatch, Uint8Array | null> = {
  script: batchWorkerScript,
  name: 'decompress',
  async run({ batch, maxDecompressedBytes }) {
    await loadCodecOf(batch);
    try {
      ensureValidBatch(batch, 0);
      return withRecords(batch, 0, decompressBatch(batch, 0, decompressionLimit(maxDecompressedBytes)));
    } catch (error) {
      if (error instanceof ProtocolError) return null;
      throw error;
    }
  },
};

/** Kafka's default is no limit, with which a batch of 64 KiB could take 2 GiB in each thread. Any other value applies as it is. */
function decompressionLimit(setting: number): number {
  return setting >= MAX_STORED_RECORD_BYTES ? DEFAULT_MAX_DECOMPRESSED_BYTES : setting;
}

/** Whether `checkAhead` may have something to do. It is called for every batch. */
export function mayBeLarge(batch: Uint8Array): boolean {
  return batch.length > MAX_RECOMPRESSED_IN_PLACE || (batch.length >= BATCH_HEADER_BYTES && batchCodec(batch, 0) !== 0);
}

/**
 * Checks a client's batch before its append, in another thread if decompressing or compressing it would block the event loop. Returns null
 * if the append can check it as well.
 */
export function checkAhead(log: Log, batch: Uint8Array, options: AppendOptions): CheckedBatch | Promise<CheckedBatch> | null {
  const { config } = log;
  // The append refuses it without decompressing it.
  if (batch.length > config.maxMessageBytes) return null;
  if (lacksCodec(batch))
    return loadCodecOf(batch).then(
      () => (lacksCodec(batch) ? null : checkAhead(log, batch, options)) ?? checkInThread(log, batch, options),
    );
  const recompresses = needsRecompression(batch, config.compressionType);
  const limit = recompresses ? MAX_RECOMPRESSED_IN_PLACE : MAX_BYTES_IN_PLACE;
  if (batchCodec(batch, 0) === 0) {
    if (!recompresses || batch.length <= limit) return null;
  } else if (batch.length * log.compressionRatio <= limit) {
    const refusal = checkBatch(batch, config, options, limit);
    const { maxTimestamp, isUnreadableInJava, recordBytes } = validation;
    const isTooLarge = isUnreadableInJava && recordBytes > MAX_RECOMPRESSED_IN_PLACE;
    if (refusal === null && !isTooLarge) return { config, refusal, maxTimestamp, recompressed: null, isUnreadableInJava };
    // The reason may be the limit.
  }
  return checkInThread(log, batch, options);
}

/** A codec for zstd from `registerCodec` may be slow until it has loaded its library. */
function lacksCodec(batch: Uint8Array): boolean {
  return batch.length >= BATCH_HEADER_BYTES && batchCodec(batch, 0) === ZSTD && codecById(ZSTD).isLoaded === false;
}

/** A runtime without WebAssembly must do without the library. */
async function loadCodecOf(batch: Uint8Array): Promise<void> {
  if (lacksCodec(batch)) await ensureCodec(ZSTD).catch(() => {});
}

async function checkInThread(log: Log, batch: Uint8Array, options: AppendOptions): Promise<CheckedBatch> {
  const { config } = log;
  const { recordBytes, ...checked } = await log.environment.compute.run(checkBatchTask, { batch, config, options });
  if (recordBytes > 0 && batchCodec(batch, 0) !== 0) log.compressionRatio = recordBytes / batch.length;
  return { ...checked, config };
}

/** Returns null if the batch may be appended. */
export function checkBatch(
  batch: Uint8Array,
  config: LogConfig,
  options: AppendOptions,
  maxDecompressedBytes: number = Infinity,
): AppendResult | null {
  const fromClient = options.origin === 'client';
  if (fromClient && batch.length > config.maxMessageBytes) {
    return refused(ErrorCode.MESSAGE_TOO_LARGE, `the batch has ${batch.length} bytes, max.message.bytes is ${config.maxMessageBytes}`);
  }
  const rules = {
    compacted: config.cleanupCompact,
    timestampType: config.messageTimestampType,
    nowMs: options.now,
    timestampBeforeMaxMs: config.messageTimestampBeforeMaxMs,
    timestampAfterMaxMs: config.messageTimestampAfterMaxMs,
    fromClient,
    maxDecompressedBytes: Math.min(decompressionLimit(config.maxDecompressedBytes), maxDecompressedBytes),
  };
  const isGood = fromClient ? validateProduceRecords(batch, rules, validation) : validateOwn(batch, validation);
  if (!isGood) return refusal(validation);
  if (batch.length > config.segmentBytes) {
    return refused(ErrorCode.RECORD_LIST_TOO_LARGE, `the batch has ${batch.length} bytes, segment.bytes is ${config.segmentBytes}`);
  }
  return null;
}

/** Recompression can make a batch larger than the topic allows. Returns null if it did not. */
export function checkConformed(bytes: Uint8Array, batch: Uint8Array, config: LogConfig): AppendResult | null {
  // A batch that keeps its codec was only made readable for Java, which must not cost its producer an error.
  if (batchCodec(bytes, 0) === batchCodec(batch, 0) || bytes.length <= Math.min(config.maxMessageBytes, config.segmentBytes)) return null;
  return bytes.length > config.maxMessageBytes
    ? refused(
        ErrorCode.MESSAGE_TOO_LARGE,
        `the batch has ${bytes.length} bytes after recompression, max.message.bytes is ${config.maxMessageBytes}`,
      )
    : refused(
        ErrorCode.RECORD_LIST_TOO_LARGE,
        `the batch has ${bytes.length} bytes after recompression, segment.bytes is ${config.segmentBytes}`,
      );
}

/** The broker's own batches may be control batches, and their keys and timestamps are not checked. */
function validateOwn(batch: Uint8Array, result: BatchValidation): boolean {
  result.clear();
  try {
    if (nextBatchSize(batch, 0) !== batch.length) return result.fail(ErrorCode.INVALID_RECORD, 'records are not exactly one batch');
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    return result.fail(ErrorCode.CORRUPT_MESSAGE, error.message);
  }
  return validateBatch(batch, 0, { fromClient: false }, result);
}

function refusal(result: BatchValidation): AppendResult {
  const recordErrors = result.refusedRecords.map(({ index, message }) => ({ batchIndex: index, message }));
  return refused(result.errorCode, result.message, recordErrors);
}

/**
 * Applies the topic's codec and timestamp type. Call it only after `checkBatch`, or with its earlier result. Returns the same bytes unless
 * it recompresses them.
 */
export function conformBatch(batch: Uint8Array, config: LogConfig, options: AppendOptions, checked: CheckedBatch | null): Uint8Array {
  if (options.origin !== 'client') return batch;
  const conformed = checked?.recompressed ?? recompress(batch, config, (checked ?? validation).isUnreadableInJava === true);
  const stampsAppendTime = config.messageTimestampType === 'LogAppendTime';
  const maxTimestamp = stampsAppendTime ? options.now : (checked ?? validation).maxTimestamp;
  if (timestampType(conformed, 0) !== config.messageTimestampType || batchMaxTimestamp(conformed, 0) !== maxTimestamp) {
    setMaxTimestamp(conformed, 0, maxTimestamp, stampsAppendTime);
    updateCrc(conformed, 0);
  }
  return conformed;
}
