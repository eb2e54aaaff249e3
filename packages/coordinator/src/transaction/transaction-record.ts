/** The records of `__transaction_state`. A key is an int16 type and a struct, a value is an int16 version and a struct. */
import { ProtocolError, Reader, Writer } from '@millrace/protocol/internal';
import { transactionLogKey, transactionLogValue } from '../generated/transaction-log.js';
import type { EncodedRecord } from '../records.js';
import { topicPartitions } from './topic-partitions.js';
import { NO_PRODUCER_EPOCH, type Transaction, transactionStates } from './transaction.js';

const TRANSACTION_LOG = 0;

/** The state of a transactional ID, or its deletion if the value is null. */
export interface TransactionStateRecord {
  readonly type: 'transaction-state';
  readonly transactionalId: string;
  /** Without `lastProducerEpoch`, which is not in the log. */
  readonly value: Transaction | null;
  /** 0, or 1 from level 1 of `transaction.version` on. Version 0 lacks the other producer IDs and the transaction version. */
  readonly valueVersion: number;
}

/** A record of a type that is newer than this code. It is ignored, as in Kafka. */
export interface UnknownTransactionRecord {
  readonly type: 'unknown';
  readonly keyBytes: Uint8Array;
  readonly valueBytes: Uint8Array | null;
}

export type TransactionRecord = TransactionStateRecord | UnknownTransactionRecord;

export function transactionRecord(transaction: Transaction, transactionVersion: number): TransactionStateRecord {
  const { transactionalId } = transaction;
  return { type: 'transaction-state', transactionalId, value: transaction, valueVersion: transactionVersion >= 1 ? 1 : 0 };
}

/** @throws ProtocolError if a field has a value that cannot be encoded */
export function encodeTransactionRecord(record: TransactionRecord): EncodedRecord {
  if (record.type === 'unknown') return { key: record.keyBytes, value: record.valueBytes };
  const key = new Writer(64);
  key.writeInt16(TRANSACTION_LOG);
  transactionLogKey.encode(key, { transactionalId: record.transactionalId }, 0);
  return { key: key.finish(), value: record.value === null ? null : encodeValue(record.value, record.valueVersion) };
}

function encodeValue(transaction: Transaction, version: number): Uint8Array {
  const { previousProducerId, nextProducerId, transactionVersion } = transaction;
  const value = {
    producerId: transaction.producerId,
    producerEpoch: transaction.producerEpoch,
    transactionTimeoutMs: transaction.timeoutMs,
    transactionStatus: transactionStates.indexOf(transaction.state),
    transactionPartitions:
      transaction.state === 'Empty'
        ? null
        : [...transaction.partitions].map(([topic, partitions]) => ({ topic, partitionIds: [...partitions] })),
    transactionLastUpdateTimestampMs: transaction.lastUpdateMs,
    transactionStartTimestampMs: transaction.startMs,
    ...(version === 0 ? {} : { previousProducerId, nextProducerId, clientTransactionVersion: transactionVersion }),
  };
  const writer = new Writer(128);
  writer.writeInt16(version);
  transactionLogValue.encode(writer, value, version);
  return writer.finish();
}

/** @throws ProtocolError if the bytes are invalid or have an unknown version */
export function decodeTransactionRecord(keyBytes: Uint8Array, valueBytes: Uint8Array | null): TransactionRecord {
  const key = new Reader(keyBytes);
  if (key.readInt16() !== TRANSACTION_LOG) return { type: 'unknown', keyBytes, valueBytes };
  const { transactionalId } = transactionLogKey.decode(key, 0);
  if (valueBytes === null) return { type: 'transaction-state', transactionalId, value: null, valueVersion: 1 };
  const reader = new Reader(valueBytes);
  const valueVersion = reader.readInt16();
  return { type: 'transaction-state', transactionalId, value: decodeValue(transactionalId, reader, valueVersion), valueVersion };
}

function decodeValue(transactionalId: string, reader: Reader, version: number): Transaction {
  const value = transactionLogValue.decode(reader, version);
  const state = transactionStates[value.transactionStatus];
  if (state === undefined) {
    throw new ProtocolError('malformed', `transaction status ${value.transactionStatus} of ${transactionalId}: expected 0 to 5`);
  }
  return {
    transactionalId,
    state,
    producerId: value.producerId,
    previousProducerId: value.previousProducerId,
    nextProducerId: value.nextProducerId,
    producerEpoch: value.producerEpoch,
    lastProducerEpoch: NO_PRODUCER_EPOCH,
    timeoutMs: value.transactionTimeoutMs,
    partitions: topicPartitions((value.transactionPartitions ?? []).map(({ topic, partitionIds }) => [topic, partitionIds])),
    startMs: value.transactionStartTimestampMs,
    lastUpdateMs: value.transactionLastUpdateTimestampMs,
    transactionVersion: value.clientTransactionVersion,
  };
}
