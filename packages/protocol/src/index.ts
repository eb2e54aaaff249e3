// Import messages one API at a time from '@millrace/protocol/messages/<api>'.
export { type Api, type ApiCodecs, type ApiInfo, apis } from './apis.js';
export type { Decoded } from './decoded.js';
export { ErrorCode, type ErrorInfo, errors, KafkaError } from './errors.js';
export type { ExternalRecords, Records } from './external-records.js';
export { decodeResponseHeader, encodeRequestFrame, type RequestFrame } from './frame.js';
export { murmur2 } from './hashes.js';
export type { MessageCodec, MessageInfo, MessageKind } from './message-codec.js';
export { ProtocolError, type ProtocolErrorKind } from './protocol-error.js';
export { Reader } from './reader.js';
export type { UnknownTag } from './unknown-tag.js';
export { type Piece, Writer } from './writer.js';
export { type Codec, type CodecId, type CodecName, compressInSteps, registerCodec } from './compression/index.js';
export { crc32c } from './crc/crc32c.js';
export {
  RecordBatchBuilder,
  type RecordBatchOptions,
  RecordCursor,
  type RecordHeader,
  RecordReader,
  type RecordReaderOptions,
  RecordRun,
  RecordView,
  type TimestampType,
} from './records/index.js';
