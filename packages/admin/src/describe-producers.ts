import { byTopic, type TopicPartition } from '@millrace/network-client';
import type { Decoded } from '@millrace/protocol';
import {
  describeProducersApi,
  type DescribeProducersRequest,
  type DescribeProducersResponse,
} from '@millrace/protocol/messages/describe-producers';
import { itemError, sendToBroker, type AdminContext, type ItemResult } from './admin-context.js';
import { sendToLeaders } from './partition-leaders.js';

export interface ProducerState {
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly lastSequence: number;
  /** Milliseconds since the epoch, -1 if unknown. */
  readonly lastTimestamp: number;
  readonly coordinatorEpoch: number;
  /** The first offset of the open transaction, or -1. */
  readonly currentTransactionStartOffset: number;
}

export interface PartitionProducers extends TopicPartition, ItemResult {
  readonly activeProducers: readonly ProducerState[];
}

/** KIP-664. As the leaders know them, or the replicas on one broker. */
export async function describeProducers(
  context: AdminContext,
  partitions: readonly TopicPartition[],
  nodeId?: number,
): Promise<PartitionProducers[]> {
  if (nodeId !== undefined) return producersOf(await sendToBroker(context, nodeId, describeProducersApi, requestFor(byTopic(partitions))));
  return sendToLeaders(context, partitions, {
    what: 'describing producers',
    send: async (leaderId, topics) => producersOf(await context.client.send(leaderId, describeProducersApi, requestFor(topics))),
    failed: ({ topic, partition }, error) => ({ topic, partition, error, activeProducers: [] }),
  });
}

function requestFor(topics: ReadonlyMap<string, readonly TopicPartition[]>): DescribeProducersRequest {
  return { topics: [...topics].map(([name, list]) => ({ name, partitionIndexes: list.map(({ partition }) => partition) })) };
}

function producersOf(response: Decoded<DescribeProducersResponse>): PartitionProducers[] {
  return response.topics.flatMap(({ name: topic, partitions: results }) =>
    results.map((result) => ({
      topic,
      partition: result.partitionIndex,
      error: itemError(result.errorCode, `producers of ${topic}-${result.partitionIndex}`, result.errorMessage),
      activeProducers: result.activeProducers.map((producer) => ({
        producerId: producer.producerId,
        producerEpoch: producer.producerEpoch,
        lastSequence: producer.lastSequence,
        lastTimestamp: producer.lastTimestamp,
        coordinatorEpoch: producer.coordinatorEpoch,
        currentTransactionStartOffset: producer.currentTxnStartOffset,
      })),
    })),
  );
}
