/** The messages of transactions. A producer loads this file when it begins its first one. */
export { addOffsetsToTxnApi } from '@millrace/protocol/messages/add-offsets-to-txn';
export { addPartitionsToTxnApi } from '@millrace/protocol/messages/add-partitions-to-txn';
export { endTxnApi } from '@millrace/protocol/messages/end-txn';
export { txnOffsetCommitApi } from '@millrace/protocol/messages/txn-offset-commit';
