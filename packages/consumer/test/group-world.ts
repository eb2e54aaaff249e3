/** A consumer group of one member on a fake broker; the test decides what is assigned. */
import { type TopicPartition } from '@millrace/network-client';
import { heartbeatApi as heartbeat } from '@millrace/protocol/messages/heartbeat';
import { joinGroupApi as joinGroup } from '@millrace/protocol/messages/join-group';
import { leaveGroupApi as leaveGroup } from '@millrace/protocol/messages/leave-group';
import { syncGroupApi as syncGroup } from '@millrace/protocol/messages/sync-group';
import { FakeBroker } from '@millrace/network-client/fake-broker';
import { Simulation } from '@millrace/platform/simulated';
import { RecordBatchBuilder } from '@millrace/protocol';
import { fetchApi } from '@millrace/protocol/messages/fetch';
import { findCoordinatorApi } from '@millrace/protocol/messages/find-coordinator';
import { listOffsetsApi } from '@millrace/protocol/messages/list-offsets';
import { offsetCommitApi } from '@millrace/protocol/messages/offset-commit';
import { offsetFetchApi } from '@millrace/protocol/messages/offset-fetch';
import { pollProcessed } from '@millrace/tests/settings/poll-processed.js';
import { encodeAssignment } from '../src/group/consumer-protocol.js';
import { Consumer, type ConsumerOptions } from '../src/index.js';

export { findCoordinatorApi as findCoordinator } from '@millrace/protocol/messages/find-coordinator';
export { offsetCommitApi as offsetCommit } from '@millrace/protocol/messages/offset-commit';
export const TOPIC_ID = 'BBBBBBBBBBBBBBBBBBBBBA';
const trace = [{ key: 'trace', value: new TextEncoder().encode('abc') }];

export class GroupWorld {
  readonly simulation: Simulation;
  readonly broker: FakeBroker;
  /** The usual handlers by API key, for tests that wrap them. */
  readonly handlers: Map<number, (request: unknown) => unknown> = new Map();
  /** The assignment of the next rebalance. */
  assignment: TopicPartition[];
  generation = 0;
  /** The response to the next heartbeat starts a rebalance. */
  isRebalancing = false;
  /** The error code of JoinGroup. */
  joinError = 0;
  readonly members: Set<string> = new Set();
  /** Offsets committed for each partition, oldest first, with the generation. */
  readonly commits: { partition: number; offset: number; generation: number }[] = [];
  /** OffsetFetch returns the commits. Otherwise the member always begins at offset 0. */
  keepsCommits = false;
  /** Returns the error code of the next commit. */
  fate: () => number = () => 0;
  /** Records in each partition. */
  end = 100;
  /** Errors of ListOffsets by partition. */
  readonly listErrors: Map<number, number> = new Map();
  /** Partitions whose records are damaged. */
  readonly damaged: Set<number> = new Set();
  keyOf: (offset: number) => Uint8Array | null = () => null;
  onCommit: (partition: number, offset: number) => void = () => {};
  beforeListResponse: () => void = () => {};
  beforeJoinResponse: () => Promise<void> = () => Promise.resolve();

  constructor(seed: number, partitions: number) {
    this.simulation = new Simulation(seed);
    this.assignment = Array.from({ length: partitions }, (_, partition) => ({ topic: 't', partition }));
    const broker = new FakeBroker(this.simulation.node('broker').platform, 'broker');
    this.broker = broker;
    const handle = broker.handle.bind(broker);
    broker.handle = (request, handler) => {
      if (!this.handlers.has(request.key)) this.handlers.set(request.key, handler as never);
      handle(request, handler);
    };
    broker.topics.set('t', { topicId: TOPIC_ID, leaderEpochs: this.assignment.map(() => 0) });
    broker.handle(findCoordinatorApi, ({ coordinatorKeys }) => ({
      throttleTimeMs: 0,
      coordinators: coordinatorKeys.map((key) => ({ key, nodeId: 1, host: 'broker', port: broker.port, errorCode: 0, errorMessage: null })),
    }));
    broker.handle(joinGroup, async () => {
      await this.beforeJoinResponse();
      this.isRebalancing = false;
      this.members.add('me');
      return {
        throttleTimeMs: 0,
        errorCode: this.joinError,
        generationId: ++this.generation,
        protocolType: 'consumer',
        protocolName: 'cooperative-sticky',
        leader: 'other',
        skipAssignment: false,
        memberId: 'me',
        members: [],
      };
    });
    broker.handle(syncGroup, () => ({
      throttleTimeMs: 0,
      errorCode: this.members.has('me') ? 0 : 25,
      protocolType: 'consumer',
      protocolName: 'cooperative-sticky',
      assignment: encodeAssignment(this.assignment),
    }));
    broker.handle(heartbeat, () => ({ throttleTimeMs: 0, errorCode: this.isRebalancing ? 27 : 0 }));
    broker.handle(leaveGroup, ({ members }) => {
      for (const { memberId } of members) this.members.delete(memberId);
      return { throttleTimeMs: 0, errorCode: 0, members: [] };
    });
    broker.handle(offsetFetchApi, ({ groups }) => ({
      throttleTimeMs: 0,
      groups: groups.map(({ groupId, topics }) => ({
        groupId,
        errorCode: 0,
        topics: (topics ?? []).map(({ name, partitionIndexes }) => ({
          name,
          partitions: partitionIndexes.map((partitionIndex) => ({
            partitionIndex,
            committedOffset: this.#committed(partitionIndex),
            committedLeaderEpoch: -1,
            metadata: '',
            errorCode: 0,
          })),
        })),
      })),
    }));
    broker.handle(offsetCommitApi, ({ topics, generationIdOrMemberEpoch: generation }) => {
      const errorCode = this.fate();
      return {
        throttleTimeMs: 0,
        topics: topics.map(({ name, topicId, partitions }) => ({
          name,
          topicId,
          partitions: partitions.map(({ partitionIndex, committedOffset: offset }) => {
            this.onCommit(partitionIndex, offset);
            if (errorCode === 0) this.commits.push({ partition: partitionIndex, offset, generation });
            return { partitionIndex, errorCode };
          }),
        })),
      };
    });
    broker.handle(listOffsetsApi, ({ topics }) => {
      this.beforeListResponse();
      return {
        throttleTimeMs: 0,
        topics: topics.map(({ name, partitions }) => ({
          name,
          partitions: partitions.map(({ partitionIndex, timestamp }) => ({
            partitionIndex,
            errorCode: this.listErrors.get(partitionIndex) ?? 0,
            timestamp: -1,
            offset: timestamp === -1 ? this.end : 0,
            leaderEpoch: 0,
          })),
        })),
      };
    });
    broker.handle(fetchApi, async (request) => {
      const partitions = request.topics
        .flatMap((topic) => topic.partitions)
        .map(({ partition, fetchOffset }) => ({
          partitionIndex: partition,
          errorCode: 0,
          highWatermark: this.end,
          lastStableOffset: this.end,
          logStartOffset: 0,
          abortedTransactions: null,
          records: this.#read(partition, fetchOffset),
        }));
      if (partitions.every(({ records }) => records.length === 0))
        await new Promise<void>((resolve) => this.simulation.after(request.maxWaitMs, resolve));
      return { throttleTimeMs: 0, errorCode: 0, sessionId: 0, responses: [{ topicId: TOPIC_ID, partitions }] };
    });
  }

  consumer(options: Partial<ConsumerOptions> = {}): Consumer {
    return new Consumer({
      bootstrapServers: 'broker:9092',
      platform: this.simulation.node('client').platform,
      groupId: 'g',
      autoOffsetReset: 'earliest',
      ...(options.groupProtocol !== 'consumer' && { partitionAssignors: ['cooperative-sticky'] }),
      ...options,
    });
  }

  run<T>(story: () => Promise<T>): Promise<T> {
    return this.simulation.complete(this.broker.listen().then(story));
  }

  wait(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.simulation.after(delayMs, resolve));
  }

  #committed(partition: number): number {
    return this.keepsCommits ? (this.commits.findLast((commit) => commit.partition === partition)?.offset ?? -1) : -1;
  }

  #read(partition: number, offset: number): Uint8Array {
    if (offset >= this.end) return new Uint8Array(0);
    const builder = new RecordBatchBuilder({ baseOffset: offset });
    for (let next = offset; next < Math.min(offset + 10, this.end); next++)
      builder.append(1, this.keyOf(next), new TextEncoder().encode(String(next)), trace);
    const bytes = builder.build().slice();
    if (this.damaged.has(partition)) bytes[bytes.length - 1]! ^= 1;
    return bytes;
  }
}

/** Polls until `isSo` returns true, and drops the records. */
export async function pollUntil(consumer: Consumer, isSo: () => boolean): Promise<void> {
  while (!isSo()) await pollProcessed(consumer, { timeoutMs: 100 });
}

/** Delays the response to each commit. */
export function slowCommits(world: GroupWorld, delayMs: number): void {
  world.broker.handle(offsetCommitApi, async ({ topics }) => {
    await world.wait(delayMs);
    return {
      throttleTimeMs: 0,
      topics: topics.map(({ name, partitions }) => ({
        name,
        partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode: 0 })),
      })),
    };
  });
}

/** The assigned partitions of the only topic, in order. */
export const partitionsOf = (consumer: Consumer): number[] =>
  consumer
    .assignment()
    .map(({ partition }) => partition)
    .toSorted((left, right) => left - right);
