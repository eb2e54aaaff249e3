import { ErrorCode } from '../error-code.js';
import type { TimestampType } from './batch-header.js';

/** Topic settings that batches must follow. */
export interface BatchRules {
  /** `cleanup.policy` includes compact, so every record needs a key. */
  readonly compacted?: boolean;
  /** `message.timestamp.type`. With LogAppendTime the timestamps of the records are not checked. */
  readonly timestampType?: TimestampType;
  /** The current time, for the next two limits. */
  readonly nowMs?: number;
  /** `message.timestamp.before.max.ms`. */
  readonly timestampBeforeMaxMs?: number;
  /** `message.timestamp.after.max.ms`. */
  readonly timestampAfterMaxMs?: number;
  /** Maximum size of a compressed batch's records after decompression. */
  readonly maxDecompressedBytes?: number;
  /**
   * Whether a client sent the batch. It must then have base offset 0 and must not be a control batch. Default: true. Batches
   * from a leader are not validated, only their length and checksum (`batchDamage`), because compaction leaves gaps.
   */
  readonly fromClient?: boolean;
  /** Also refuse uncompressed batches whose offset deltas are not 0, 1, 2 …, which Kafka accepts. Default: false. */
  readonly strictOffsets?: boolean;
  /** Whether zstd is allowed (Produce from version 7). Default: true. */
  readonly zstdAllowed?: boolean;
}

/** A record that is refused, by its index in the batch. */
export interface RefusedRecord {
  readonly index: number;
  readonly message: string;
}

/** A batch of 1 MiB can have ten million records. The response has room for this many, and the others are refused with them. */
export const MAX_LISTED_RECORDS = 10_000;

/** The result of a validation. One object is used for many. */
export class BatchValidation {
  /** 0, or the error code for the partition. */
  errorCode = 0;
  message = '';
  /** The refused records, so that a producer can drop only those (KIP-467). Empty if the batch itself is at fault. */
  refusedRecords: RefusedRecord[] = [];
  refusedCount = 0;
  recordCount = 0;
  /** The size of the records after decompression. */
  recordBytes = 0;
  /** Largest timestamp of the records, or -1. If the header has another, correct it with `setMaxTimestamp` and `updateCrc`. */
  maxTimestamp = -1;
  /** Offset delta of the first record with that timestamp. */
  maxTimestampOffsetDelta = -1;
  /** The records are valid, but Java consumers cannot decompress them. A broker must compress them again. */
  isUnreadableInJava = false;

  /** Clears the result. */
  clear(): void {
    this.errorCode = 0;
    this.message = '';
    if (this.refusedRecords.length > 0) this.refusedRecords = [];
    this.refusedCount = 0;
    this.recordCount = 0;
    this.recordBytes = 0;
    this.maxTimestamp = -1;
    this.maxTimestampOffsetDelta = -1;
    this.isUnreadableInJava = false;
  }

  /** Records an error that ends the validation: of the batch, or of one record after which the others cannot be read. Returns false. */
  fail(errorCode: number, message: string, recordIndex = -1): false {
    this.errorCode = errorCode;
    this.message = message;
    this.refusedRecords = recordIndex < 0 ? [] : [{ index: recordIndex, message }];
    return false;
  }

  /** Records that one record is refused; validation goes on. An invalid timestamp decides the error code of the batch, as in Kafka. */
  refuse(errorCode: number, message: string, index: number): void {
    if (this.refusedCount++ < MAX_LISTED_RECORDS) this.refusedRecords.push({ index, message });
    if (this.errorCode !== ErrorCode.INVALID_TIMESTAMP) this.errorCode = errorCode;
  }
}
