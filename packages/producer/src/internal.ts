/** What only the packages of Millrace use. It can change with every release. */
export { OpenTransaction } from './open-transaction.js';
export { PartitionQueue } from './partition-queue.js';
export { prepareProduce } from './produce-request.js';
export { produceApi as produce } from '@millrace/protocol/messages/produce';
export { batchOutcome } from './produce-response.js';
export { ProducerBatch } from './producer-batch.js';
export { ProducerIdentity } from './producer-identity.js';
export { keyBytes, valueBytes } from './producer-record.js';
export { TransactionRequests } from './transaction-requests.js';
