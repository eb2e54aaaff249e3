/** Transactions of clients, over the network: markers, isolation, offsets, verification, and what a restart continues. */
import { ErrorCode } from '@millrace/protocol';
import { describe, expect, test, vi } from 'vitest';
import { CoordinatorRuntime } from '../../src/coordinators/coordinator-runtime.js';
import { writeMarker } from '../../src/coordinators/transaction-markers.js';
import {
  addOffsetsToTxn,
  addPartitionsToTxn,
  describeTransactions,
  endTxn,
  findCoordinator,
  incrementalAlterConfigs,
  initProducerId,
  listTransactions,
  produce,
  txnOffsetCommit,
} from '../apis.js';
import { batch, committedOffset, type Story, valuesIn, withBroker } from '../story.js';
import { expectLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { ofFullDisks } from '@millrace/tests/settings/storage-errors.js';

interface Producer {
  readonly producerId: number;
  readonly producerEpoch: number;
}

/** For clients with transaction.version 0 and 1. */
const old = { produce: 11, end: 4, commit: 4 };
/** For clients with transaction.version 2. */
const newVersions = { produce: 12, end: 5, commit: 5 };

async function begin(story: Story, transactionalId = 'tx'): Promise<Producer> {
  const { coordinators } = await story.request(findCoordinator, { keyType: 1, coordinatorKeys: [transactionalId] });
  expect(coordinators).toMatchObject([{ key: transactionalId, nodeId: 1, host: 'broker', port: 9092, errorCode: 0 }]);
  const request = { transactionalId, transactionTimeoutMs: 60_000, producerId: -1, producerEpoch: -1 };
  for (;;) {
    const { errorCode, producerId, producerEpoch } = await story.request(initProducerId, request, 5);
    if (errorCode === ErrorCode.NONE) return { producerId, producerEpoch };
    expect([ErrorCode.CONCURRENT_TRANSACTIONS, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS]).toContain(errorCode);
    await story.wait(20);
  }
}

async function add(story: Story, producer: Producer, partitions: number[]): Promise<void> {
  const request = {
    v3AndBelowTransactionalId: 'tx',
    v3AndBelowProducerId: producer.producerId,
    v3AndBelowProducerEpoch: producer.producerEpoch,
    v3AndBelowTopics: [{ name: 't', partitions }],
  };
  const { resultsByTopicV3AndBelow } = await story.request(addPartitionsToTxn, request, 3);
  for (const { resultsByPartition } of resultsByTopicV3AndBelow)
    for (const { partitionErrorCode } of resultsByPartition) expect(partitionErrorCode).toBe(0);
}

/** Returns the error code. */
async function send(story: Story, producer: Producer, value: string, version: number, baseSequence = 0, index = 0): Promise<number> {
  const records = batch([value], { ...producer, baseSequence, transactional: true });
  const topicData = [{ name: 't', partitionData: [{ index, records }] }];
  const { responses } = await story.request(produce, { transactionalId: 'tx', acks: -1, timeoutMs: 1_000, topicData }, version);
  return responses[0]!.partitionResponses[0]!.errorCode;
}

async function end(story: Story, producer: Producer, committed: boolean, version: number): Promise<Producer> {
  const response = await story.request(endTxn, { transactionalId: 'tx', ...producer, committed }, version);
  expect(response.errorCode).toBe(0);
  return version < 5 ? producer : { producerId: response.producerId, producerEpoch: response.producerEpoch };
}

async function committedValues(story: Story): Promise<string[]> {
  return valuesIn((await story.fetchFrom('t', 0, 0, { isolationLevel: 1 })).records);
}

test.each([
  ['old', old],
  ['new', newVersions],
])('commits and aborts transactions of %s clients', (_, versions) =>
  withBroker({}, async (story) => {
    await story.createTopic('t');
    let producer = await begin(story);
    if (versions === old) await add(story, producer, [0]);
    expect(await send(story, producer, 'committed', versions.produce)).toBe(0);
    expect(await story.fetchFrom('t', 0, 0, { isolationLevel: 1 })).toMatchObject({ lastStableOffset: 0, highWatermark: 1 });
    producer = await end(story, producer, true, versions.end);
    await story.wait(100);
    expect(await committedValues(story)).toContain('0:committed');

    if (versions === old) await add(story, producer, [0]);
    expect(await send(story, producer, 'aborted', versions.produce, versions === old ? 1 : 0)).toBe(0);
    await end(story, producer, false, versions.end);
    await story.wait(100);
    expect(await story.fetchFrom('t', 0, 0, { isolationLevel: 1 })).toMatchObject({
      lastStableOffset: 4,
      abortedTransactions: [{ producerId: producer.producerId, firstOffset: 2 }],
    });
  }),
);

test('refuses data for a partition that is not in the transaction, and data of a fenced producer', () =>
  withBroker({}, async (story) => {
    await story.createTopic('t', {}, 2);
    const producer = await begin(story);
    await add(story, producer, [0]);
    expect(await send(story, producer, 'a', 11, 0, 1)).toBe(ErrorCode.TRANSACTION_ABORTABLE);
    expect(await send(story, producer, 'a', 10, 0, 1)).toBe(ErrorCode.INVALID_TXN_STATE);
    expect(await send(story, producer, 'a', 11)).toBe(0);
    await begin(story);
    expect(await send(story, producer, 'b', 11, 1)).toBe(ErrorCode.INVALID_PRODUCER_EPOCH);
    expect(await send(story, producer, 'b', 11, 0, 1)).toBe(ErrorCode.INVALID_PRODUCER_EPOCH);
  }));

test('stops verifying when transaction.partition.verification.enable is turned off at run time', () =>
  withBroker({}, async (story) => {
    await story.createTopic('t');
    const producer = await begin(story);
    expect(await send(story, producer, 'a', old.produce)).toBe(ErrorCode.TRANSACTION_ABORTABLE);
    const configs = [{ name: 'transaction.partition.verification.enable', configOperation: 0, value: 'false' }];
    await story.request(incrementalAlterConfigs, { resources: [{ resourceType: 4, resourceName: '', configs }], validateOnly: false });
    expect(await send(story, producer, 'a', old.produce)).toBe(0);
  }));

test('verifies the first batch of the next epoch while the marker of the last transaction is on its way', () =>
  withBroker({}, async (story) => {
    await story.createTopic('t');
    const producer = await begin(story);
    expect(await send(story, producer, 'open', newVersions.produce)).toBe(0);
    // Without the verification, the batch would join the old transaction, and its marker would be refused as too old.
    const next = { ...producer, producerEpoch: producer.producerEpoch + 1 };
    expect(await send(story, next, 'too early', newVersions.produce)).toBe(ErrorCode.INVALID_PRODUCER_EPOCH);
  }));

test('takes a batch whose partition got the marker of the last transaction while the batch waited for it', () =>
  withBroker({}, async (story) => {
    const topicId = await story.createTopic('t');
    const producer = await begin(story);
    const { node } = story.node;
    const handle = node.transactions.handle.bind(node.transactions);
    node.transactions.handle = (_transactionalId, _decide, refuse) => {
      node.transactions.handle = handle;
      node.verifications.cancel(node.partitions.get(topicId, 0)!, producer.producerId, null);
      return Promise.resolve(refuse(ErrorCode.CONCURRENT_TRANSACTIONS));
    };
    expect(await send(story, producer, 'next', newVersions.produce)).toBe(0);
  }));

test('asks a busy coordinator again after 1 ms, and doubles the wait up to add.partitions.to.txn.retry.backoff.ms', () =>
  withBroker({}, async (story) => {
    await story.createTopic('t');
    const producer = await begin(story);
    const { node } = story.node;
    const times: number[] = [];
    node.transactions.handle = (_transactionalId, _decide, refuse) => {
      times.push(node.platform.clock.monotonic());
      return Promise.resolve(refuse(ErrorCode.CONCURRENT_TRANSACTIONS));
    };
    expect(await send(story, producer, 'next', newVersions.produce)).toBe(ErrorCode.CONCURRENT_TRANSACTIONS);
    expect(times.slice(1).map((ms, at) => Math.round(ms - times[at]!))).toEqual([1, 2, 4, 8, 16, 20, 20, 20, 9]);
  }));

test('refuses a batch that was not verified because the partition got its leader later', () =>
  withBroker({}, async (story) => {
    const topicId = await story.createTopic('t', {}, 2);
    const producer = await begin(story);
    const { node } = story.node;
    const partition = node.partitions.get(topicId, 1)!;
    const registration = node.image.topicById(topicId)!.partitions[1]!;
    partition.update({ ...registration, leader: 2, leaderEpoch: registration.leaderEpoch + 1 });
    const handle = node.transactions.handle.bind(node.transactions);
    node.transactions.handle = (...request) => {
      partition.update({ ...registration, leaderEpoch: registration.leaderEpoch + 2 });
      return handle(...request);
    };
    const partitionData = [0, 1].map((index) => ({ index, records: batch(['a'], { ...producer, baseSequence: 0, transactional: true }) }));
    const request = { transactionalId: 'tx', acks: -1, timeoutMs: 1_000, topicData: [{ name: 't', partitionData }] };
    const { responses } = await story.request(produce, request, newVersions.produce);
    const errorCodes = responses[0]!.partitionResponses.map(({ errorCode }) => errorCode);
    expect(errorCodes).toEqual([ErrorCode.NONE, ErrorCode.NOT_LEADER_OR_FOLLOWER]);
  }));

test.each([
  ['old', old],
  ['new', newVersions],
])('commits offsets with the transaction of %s clients', (_, versions) =>
  withBroker({}, async (story) => {
    const topicId = await story.createTopic('t');
    await story.request(findCoordinator, { keyType: 0, coordinatorKeys: ['g'] });
    const producer = await begin(story);
    const member = { transactionalId: 'tx', groupId: 'g', ...producer };
    if (versions === old) expect(await story.request(addOffsetsToTxn, member)).toMatchObject({ errorCode: 0 });
    const partitions = [{ partitionIndex: 0, committedOffset: 5, committedLeaderEpoch: 0, committedMetadata: '' }];
    const { topics } = await story.request(txnOffsetCommit, { ...member, topics: [{ name: 't', topicId, partitions }] }, versions.commit);
    expect(topics).toMatchObject([{ name: 't', partitions: [{ partitionIndex: 0, errorCode: 0 }] }]);
    expect(await committedOffset(story, 'g', 't', 0)).toMatchObject({ errorCode: ErrorCode.UNSTABLE_OFFSET_COMMIT });
    await end(story, producer, true, versions.end);
    await story.wait(100);
    expect(await committedOffset(story, 'g', 't', 0)).toMatchObject({ errorCode: 0, committedOffset: 5 });
    await story.restart();
    expect(await committedOffset(story, 'g', 't', 0)).toMatchObject({ errorCode: 0, committedOffset: 5 });
  }),
);

test('accepts more offsets in the same transaction without asking its coordinator again', () =>
  withBroker({}, async (story) => {
    const topicId = await story.createTopic('t');
    await story.request(findCoordinator, { keyType: 0, coordinatorKeys: ['g'] });
    const producer = await begin(story);
    await story.request(addOffsetsToTxn, { transactionalId: 'tx', groupId: 'g', ...producer });
    const commit = async (transactionalId: string, groupId: string, committedOffset: number) => {
      const partitions = [{ partitionIndex: 0, committedOffset, committedLeaderEpoch: 0, committedMetadata: '' }];
      const request = { transactionalId, groupId, ...producer, topics: [{ name: 't', topicId, partitions }] };
      return (await story.request(txnOffsetCommit, request, 4)).topics[0]?.partitions[0]?.errorCode;
    };
    expect(await commit('tx', 'g', 5)).toBe(0);
    // Only the coordinator of transactions would know that this is not the producer's ID.
    expect(await commit('other', 'g', 7)).toBe(0);
    expect(await commit('tx', '', 9)).toBe(ErrorCode.INVALID_GROUP_ID);
    await end(story, producer, true, 4);
    await story.wait(100);
    expect(await committedOffset(story, 'g', 't', 0)).toMatchObject({ errorCode: 0, committedOffset: 7 });
  }));

test('aborts the transaction of a lost producer after its timeout, also after a restart', () =>
  withBroker({}, async (story) => {
    await story.createTopic('t');
    const producer = await begin(story);
    expect(await send(story, producer, 'open', 11)).toBe(ErrorCode.TRANSACTION_ABORTABLE);
    await add(story, producer, [0]);
    expect(await send(story, producer, 'open', 11)).toBe(0);
    await story.killAndStart();
    expect(await story.fetchFrom('t', 0, 0, { isolationLevel: 1 })).toMatchObject({ lastStableOffset: 0 });
    await story.wait(75_000);
    expect(await story.fetchFrom('t', 0, 0, { isolationLevel: 1 })).toMatchObject({ lastStableOffset: 2, abortedTransactions: [{}] });
  }));

test('describes and lists transactions', () =>
  withBroker({}, async (story) => {
    await story.createTopic('t');
    const { producerId } = await begin(story);
    await begin(story, 'other');
    const { transactionStates } = await story.request(describeTransactions, { transactionalIds: ['tx', 'none', ''] });
    expect(transactionStates).toMatchObject([
      { errorCode: 0, transactionalId: 'tx', transactionState: 'Empty', producerId },
      { errorCode: ErrorCode.TRANSACTIONAL_ID_NOT_FOUND },
      { errorCode: ErrorCode.INVALID_REQUEST },
    ]);
    const list = (transactionalIdPattern: string | null) =>
      story.request(listTransactions, { stateFilters: ['Empty', 'Odd'], producerIdFilters: [], transactionalIdPattern });
    expect(await list('t.')).toMatchObject({ errorCode: 0, unknownStateFilters: ['Odd'], transactionStates: [{ transactionalId: 'tx' }] });
    expect((await list(null)).transactionStates).toHaveLength(2);
    expect(await list('(')).toMatchObject({ errorCode: ErrorCode.INVALID_REGULAR_EXPRESSION });
  }));

test('gives a producer a new ID after its last epoch, also on a broker that has assigned none since its start', () =>
  withBroker({ 'transaction.state.log.num.partitions': '1' }, async (story) => {
    await story.createTopic('t');
    const { producerId } = await begin(story);
    // Each transaction uses up an epoch, so this is the state after 32,766 of them.
    const producer = { producerId, producerEpoch: 32_766 };
    const value = {
      transactionalId: 'tx',
      state: 'CompleteCommit',
      ...producer,
      previousProducerId: producerId,
      nextProducerId: -1,
      lastProducerEpoch: -1,
      timeoutMs: 60_000,
      partitions: new Map(),
      startMs: story.nowMs,
      lastUpdateMs: story.nowMs,
      transactionVersion: 2,
    } as const;
    const record = { type: 'transaction-state', transactionalId: 'tx', value, valueVersion: 1 } as const;
    story.node.node.transactions.decideInAll(() => ({ records: [record], events: [], responses: [], deadlines: [] }));
    await story.restart();
    await story.wait(100);
    expect(await send(story, producer, 'last epoch', newVersions.produce)).toBe(0);
    const commit = () => story.request(endTxn, { transactionalId: 'tx', ...producer, committed: true }, newVersions.end);
    expect(await commit()).toMatchObject({ errorCode: ErrorCode.COORDINATOR_LOAD_IN_PROGRESS });
    await story.wait(1_000);
    const next = await commit();
    expect(next).toMatchObject({ errorCode: 0, producerEpoch: 0 });
    expect(next.producerId).not.toBe(producerId);
    await story.wait(100);
    expect(await committedValues(story)).toContain('0:last epoch');
  }));

test('commits a transaction whose marker found no room on the disk', () =>
  withBroker({}, async (story) => {
    expectLoggedErrors(...ofFullDisks);
    await story.createTopic('t');
    const producer = await begin(story);
    expect(await send(story, producer, 'a', newVersions.produce)).toBe(ErrorCode.NONE);
    for (let count = 0; count < 10; count++) story.host.disk.failNext('write', 'ENOSPC', '/data/t-0/');
    const next = await end(story, producer, true, newVersions.end);
    await story.wait(2_000);
    expect(await committedValues(story)).toEqual([]);
    await story.wait(10_000);
    expect(await send(story, next, 'b', newVersions.produce)).toBe(ErrorCode.NONE);
    expect(await committedValues(story)).toEqual(['0:a', expect.stringMatching(/^1:/)]);
  }));

describe('while a partition is verified', () => {
  /** Runs `meanwhile` when the coordinator has decided about the next request, before the leader gets its response. */
  function beforeResponse(story: Story, meanwhile: () => unknown): void {
    const { transactions } = story.node.node;
    const handle = transactions.handle.bind(transactions);
    vi.spyOn(transactions, 'handle').mockImplementationOnce(async (...request) => {
      const response = await handle(...request);
      await meanwhile();
      return response;
    });
  }

  function marker(story: Story, producer: Producer, transactionVersion: number) {
    const topics = [{ name: 't', partitionIndexes: [0] }];
    const written = writeMarker(story.node.node, {
      ...producer,
      transactionResult: false,
      coordinatorEpoch: 0,
      transactionVersion,
      topics,
    });
    return written.then((result) => result.topics[0]!.partitions[0]!.errorCode);
  }

  function failOnce(story: Story, errorCode: number): void {
    vi.spyOn(story.node.node.transactions, 'handle').mockImplementationOnce((_id, _decide, refuse) => Promise.resolve(refuse(errorCode)));
  }

  test.each([11, 12])('the second batch of a producer does not overtake the first, which got a retriable error (v%i)', (version) =>
    withBroker({}, async (story) => {
      await story.createTopic('t');
      const producer = await begin(story);
      if (version === 11) await add(story, producer, [0]);
      failOnce(story, ErrorCode.NOT_COORDINATOR);
      const results = [];
      for (const sequence of [0, 1, 0, 1]) results.push(await send(story, producer, `s${sequence}`, version, sequence));
      expect(results).toEqual([ErrorCode.NOT_ENOUGH_REPLICAS, ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, 0, 0]);
      expect(valuesIn((await story.fetchFrom('t', 0, 0)).records)).toEqual(['0:s0', '1:s1']);
    }),
  );

  test.each([
    [11, ErrorCode.NONE],
    [12, ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER],
  ])('an unknown producer that begins after sequence 0 in v%i gets error %i', (version, errorCode) =>
    withBroker({}, async (story) => {
      await story.createTopic('t');
      const producer = await begin(story);
      if (version === 11) await add(story, producer, [0]);
      expect(await send(story, producer, 'a', version, 5)).toBe(errorCode);
    }),
  );

  test.each([
    [11, ErrorCode.NOT_COORDINATOR, ErrorCode.NOT_ENOUGH_REPLICAS],
    [11, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, ErrorCode.NOT_ENOUGH_REPLICAS],
    [11, ErrorCode.CONCURRENT_TRANSACTIONS, ErrorCode.NOT_ENOUGH_REPLICAS],
    [12, ErrorCode.COORDINATOR_NOT_AVAILABLE, ErrorCode.NOT_ENOUGH_REPLICAS],
    [12, ErrorCode.NETWORK_EXCEPTION, ErrorCode.NOT_ENOUGH_REPLICAS],
    [12, ErrorCode.PRODUCER_FENCED, ErrorCode.INVALID_PRODUCER_EPOCH],
    [12, ErrorCode.INVALID_PRODUCER_ID_MAPPING, ErrorCode.INVALID_PRODUCER_ID_MAPPING],
  ])("v%i turns the coordinator's error %i into %i", (version, ofCoordinator, ofLeader) =>
    withBroker({}, async (story) => {
      await story.createTopic('t');
      const producer = await begin(story);
      failOnce(story, ofCoordinator);
      expect(await send(story, producer, 'a', version)).toBe(ofLeader);
      expect(story.partition('t', 0)!.log.logEndOffset).toBe(0);
    }),
  );

  test('a marker may have ended the transaction, so the batch is refused', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t');
      const producer = await begin(story);
      await add(story, producer, [0]);
      beforeResponse(story, () => marker(story, producer, 0));
      expect(await send(story, producer, 'a', old.produce)).toBe(ErrorCode.NOT_ENOUGH_REPLICAS);
    }));

  test('the marker that began the epoch of the batch does not disturb it', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t');
      const producer = await begin(story);
      beforeResponse(story, () => marker(story, producer, 2));
      expect(await send(story, producer, 'a', newVersions.produce)).toBe(0);
    }));

  test('another leader may have appended a marker, so the batch is refused', () =>
    withBroker({}, async (story) => {
      const topicId = await story.createTopic('t');
      const producer = await begin(story);
      await add(story, producer, [0]);
      const registration = story.node.node.image.topicById(topicId)!.partitions[0]!;
      beforeResponse(story, () => {
        story.partition('t', 0)!.update({ ...registration, leader: 2, leaderEpoch: 1 });
        story.partition('t', 0)!.update({ ...registration, leaderEpoch: 2 });
      });
      expect(await send(story, producer, 'a', old.produce)).toBe(ErrorCode.NOT_ENOUGH_REPLICAS);
      expect(await send(story, producer, 'a', old.produce)).toBe(0);
    }));

  test.each([
    [7, ErrorCode.INVALID_PRODUCER_EPOCH, 0],
    [32_767, ErrorCode.NONE, 2],
  ])('a marker of transaction.version 2 for a transaction in its own epoch %i gets error %i', (producerEpoch, errorCode, stableOffset) =>
    withBroker({ 'transaction.partition.verification.enable': 'false' }, async (story) => {
      await story.createTopic('t');
      const producer = { producerId: 5, producerEpoch };
      expect(await send(story, producer, 'a', old.produce)).toBe(0);
      expect(await marker(story, producer, 2)).toBe(errorCode);
      expect(story.partition('t', 0)!.log.lastStableOffset).toBe(stableOffset);
    }),
  );
});

test.each([
  ['ID', { producerId: 1, producerEpoch: 0 }],
  ['epoch', { producerId: 0, producerEpoch: 1 }],
])('refuses a request whose transactional batches differ in the producer %s, because only one is verified', (_, offset) =>
  withBroker({}, async (story) => {
    await story.createTopic('t', {}, 2);
    const first = await begin(story);
    const second = { producerId: first.producerId + offset.producerId, producerEpoch: first.producerEpoch + offset.producerEpoch };
    const partitionData = [first, second].map((producer, index) => ({
      index,
      records: batch(['a'], { ...producer, baseSequence: 0, transactional: true }),
    }));
    const { responses } = await story.request(
      produce,
      { transactionalId: 'tx', acks: -1, timeoutMs: 1_000, topicData: [{ name: 't', partitionData }] },
      12,
    );
    expect(responses[0]!.partitionResponses.map(({ errorCode }) => errorCode)).toEqual(
      [0, 1].map(() => ErrorCode.INVALID_PRODUCER_ID_MAPPING),
    );
    expect(story.partitionsOf('t').map(({ log }) => log.logEndOffset)).toEqual([0, 0]);
  }),
);

test('asks the coordinator only about the transactional batches of partitions that this node leads', () =>
  withBroker({}, async (story) => {
    const topicId = await story.createTopic('t', {}, 2);
    const producer = await begin(story);
    const registration = story.node.node.image.topicById(topicId)!.partitions[1]!;
    story.partition('t', 1)!.update({ ...registration, leader: 2, leaderEpoch: 1 });
    const handle = vi.spyOn(story.node.node.transactions, 'handle');
    const partitionData = [0, 1].map((index) => ({
      index,
      records: batch(['a'], { ...producer, baseSequence: 0, transactional: index === 1 }),
    }));
    const { responses } = await story.request(
      produce,
      { transactionalId: 'tx', acks: -1, timeoutMs: 1_000, topicData: [{ name: 't', partitionData }] },
      12,
    );
    expect(responses[0]!.partitionResponses.map(({ errorCode }) => errorCode)).toEqual([0, ErrorCode.NOT_LEADER_OR_FOLLOWER]);
    expect(handle).not.toHaveBeenCalled();
  }));

test('a coordinator returns COORDINATOR_LOAD_IN_PROGRESS while it loads, and NOT_COORDINATOR without its partition', () =>
  withBroker({}, async (story) => {
    await story.createTopic('t');
    const producer = await begin(story);
    const { transactions } = story.node.node;
    const index = transactions.partitionFor('tx');
    const errorCodes = async (): Promise<number[]> => {
      const added = { transactionalId: 'tx', ...producer, verifyOnly: false, topics: [{ name: 't', partitions: [0] }] };
      return [
        (await story.request(initProducerId, { transactionalId: 'tx', transactionTimeoutMs: 1_000, ...producer }, 5)).errorCode,
        (await story.request(addPartitionsToTxn, { transactions: [added] }, 5)).resultsByTransaction[0]!.topicResults[0]!
          .resultsByPartition[0]!.partitionErrorCode,
        (await story.request(endTxn, { transactionalId: 'tx', ...producer, committed: false }, 5)).errorCode,
        (await story.request(describeTransactions, { transactionalIds: ['tx'] })).transactionStates[0]!.errorCode,
      ];
    };
    transactions.closePartition(index);
    expect(await errorCodes()).toEqual(Array(4).fill(ErrorCode.NOT_COORDINATOR));
    const load = vi.spyOn(CoordinatorRuntime.prototype, 'load').mockResolvedValue();
    void transactions.open(story.partition('__transaction_state', index)!);
    load.mockRestore();
    expect(await errorCodes()).toEqual(Array(4).fill(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS));
  }));

test('an abort that cannot be logged leaves the epoch, whether a new producer or the timeout requests it', () =>
  withBroker({}, async (story) => {
    await story.createTopic('t');
    const producer = await begin(story);
    expect(await send(story, producer, 'a', newVersions.produce)).toBe(0);
    const { log } = story.partition('__transaction_state', story.node.node.transactions.partitionFor('tx'))!;
    const append = vi.spyOn(log, 'append').mockReturnValue({ errorCode: ErrorCode.NOT_ENOUGH_REPLICAS } as never);
    const state = async () => (await story.request(describeTransactions, { transactionalIds: ['tx'] })).transactionStates[0];
    const request = { transactionalId: 'tx', transactionTimeoutMs: 1_000, producerId: -1, producerEpoch: -1 };
    for (let attempt = 0; attempt < 2; attempt++)
      expect((await story.request(initProducerId, request, 5)).errorCode).toBe(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    await story.wait(80_000);
    expect(await state()).toMatchObject({ transactionState: 'Ongoing', producerEpoch: 0 });
    append.mockRestore();
    await story.wait(2_000);
    expect(await state()).toMatchObject({ transactionState: 'CompleteAbort', producerEpoch: 1 });
  }));

test('DescribeTransactions refuses an empty transactional ID', () =>
  withBroker({}, async (story) => {
    const { transactionStates } = await story.request(describeTransactions, { transactionalIds: [''] });
    expect(transactionStates).toMatchObject([{ errorCode: ErrorCode.INVALID_REQUEST }]);
  }));
