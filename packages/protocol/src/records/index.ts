export * from './batch-header.js';
export {
  computeBatchCrc,
  setBaseOffset,
  setMaxTimestamp,
  setPartitionLeaderEpoch,
  setPlainRecords,
  updateCrc,
  writeInt64,
} from './batch-header-writes.js';
export { batchDamage, ensureValidBatch, nextBatchSize } from './batch-scan.js';
export { type BatchRules, BatchValidation, MAX_LISTED_RECORDS } from './batch-validation.js';
export {
  buildControlBatch,
  buildEndTransactionMarker,
  controlRecordNames,
  type ControlBatchOptions,
  type ControlRecordName,
  controlRecordType,
  endTransactionCoordinatorEpoch,
  type EndTransactionMarker,
} from './control-batch.js';
export { decompressBatch, DEFAULT_MAX_DECOMPRESSED_BYTES } from './decompress-batch.js';
export { legacyMessageTimestamp } from './legacy-messages.js';
export { PlainBatchBuilder, type RecordBatchOptions } from './plain-batch-builder.js';
export { RecordBatchBuilder } from './record-batch-builder.js';
export { RecordCursor } from './record-cursor.js';
export { RecordReader, type RecordReaderOptions } from './record-reader.js';
export { RecordRun } from './record-run.js';
export { encodeRecordSize, type RecordHeader } from './record-size.js';
export { RecordView } from './record-view.js';
export { validateBatch, validateProduceRecords } from './validate-batch.js';
export { varintSize, varlongSize, writeVarint, writeVarlong } from './varint.js';
