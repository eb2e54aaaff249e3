/** A single broker cannot create `__consumer_offsets` with three replicas, so groups have no coordinator. */
import { expect, test } from 'vitest';
import { addOffsetsToTxn, findCoordinator, txnOffsetCommit } from '../apis.js';
import { errorsIn } from '../outcomes.js';
import { sharedBroker } from '../shared-broker.js';
import type { Story } from '../story.js';

const onBroker = sharedBroker({ 'offsets.topic.replication.factor': '3' }, (story) => story.createTopic('t'));
const transaction = { transactionalId: 'tx', groupId: 'g', producerId: 1, producerEpoch: 0 };
const topics = [{ name: 't', partitions: [{ partitionIndex: 0, committedOffset: 1, committedMetadata: null }] }];

test.each<[string, string, (story: Story) => Promise<unknown>]>([
  ['FindCoordinator', 'COORDINATOR_NOT_AVAILABLE', (story) => story.request(findCoordinator, { keyType: 0, coordinatorKeys: ['g'] })],
  ['AddOffsetsToTxn', 'COORDINATOR_NOT_AVAILABLE', (story) => story.request(addOffsetsToTxn, transaction)],
  ['TxnOffsetCommit', 'NOT_COORDINATOR', (story) => story.request(txnOffsetCommit, { ...transaction, topics }, 4)],
])('%s returns %s', async (_, error, send) => {
  expect(errorsIn(await onBroker(send))).toEqual([error]);
});
