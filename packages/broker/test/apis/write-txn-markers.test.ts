/** Which markers a partition accepts after one of producer epoch 5 and coordinator epoch 5 (KIP-890, KIP-1228). */
import { writeTxnMarkersApi } from '@millrace/protocol/messages/write-txn-markers';
import { expect, test } from 'vitest';
import { tellCluster } from '../cluster-story.js';
import { errorsIn } from '../outcomes.js';
import { sharedBroker } from '../shared-broker.js';

const onBroker = sharedBroker({}, (story) => story.createTopic('t'));
let producers = 0;

test.each([
  [{ transactionVersion: 1 }, [], 1],
  [{ transactionVersion: 2 }, [], 0],
  [{ transactionVersion: 2, producerEpoch: 6 }, [], 1],
  [{ transactionVersion: 1, producerEpoch: 4 }, ['INVALID_PRODUCER_EPOCH'], 0],
  [{ transactionVersion: 2, producerEpoch: 4 }, ['INVALID_PRODUCER_EPOCH'], 0],
  [{ coordinatorEpoch: 4 }, ['TRANSACTION_COORDINATOR_FENCED'], 0],
  [{ topics: [{ name: 't', partitionIndexes: [0, 1] }] }, ['UNKNOWN_TOPIC_OR_PARTITION'], 1],
])('a marker with %j has the errors %j, and adds %i to the log', (change, errors, added) =>
  onBroker(async (story) => {
    const topics = [{ name: 't', partitionIndexes: [0] }];
    const first = { producerId: ++producers, producerEpoch: 5, coordinatorEpoch: 5, transactionResult: true, topics };
    await story.request(writeTxnMarkersApi, { markers: [first] });
    const { highWatermark } = await story.fetchFrom('t', 0, 0);
    expect(errorsIn(await story.request(writeTxnMarkersApi, { markers: [{ ...first, ...change }] }))).toEqual(errors);
    expect((await story.fetchFrom('t', 0, 0)).highWatermark).toBe(highWatermark + added);
  }),
);

test('a partition with fewer in-sync replicas than min.insync.replicas refuses a marker', () =>
  tellCluster(3, {}, async (story) => {
    await story.createTopic('t', 1, 2);
    const leader = await story.leaderOf('t');
    await story.stop(story.members.find(({ id }) => id !== leader && story.hasReplica(id, 't'))!.id);
    await story.until(() => story.replica(leader, 't').isUnderMinIsr);
    const topics = [{ name: 't', partitionIndexes: [0] }];
    const markers = [{ producerId: 1, producerEpoch: 0, coordinatorEpoch: 0, transactionResult: true, topics }];
    expect(errorsIn(await story.ask(leader, writeTxnMarkersApi, { markers }))).toEqual(['NOT_ENOUGH_REPLICAS']);
    expect(story.replica(leader, 't').log.logEndOffset).toBe(0);
  }));
