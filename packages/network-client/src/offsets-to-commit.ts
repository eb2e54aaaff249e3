/** The offsets that consumers and transactions commit. This file imports no message, because every producer loads it. */
import { checkedNumber, valueText } from '@millrace/config/options';
import { ErrorCode, type Decoded } from '@millrace/protocol/internal';
import type { OffsetCommitRequest, OffsetCommitResponse } from '@millrace/protocol/messages/offset-commit';
import { ZERO_TOPIC_ID } from './cluster-view.js';
import { byTopic, checkPartitions, type TopicPartition } from './topic-partition.js';

/** An offset to commit. */
export interface OffsetToCommit extends TopicPartition {
  readonly offset: number;
  readonly leaderEpoch?: number | undefined;
  readonly metadata?: string | undefined;
}

/** An offset with the ID of the topic in which it was read. The broker refuses it for another topic of the same name. */
export interface IdentifiedOffset extends OffsetToCommit {
  readonly ofTopicId?: string | null | undefined;
}

/** The topics of OffsetCommit and TxnOffsetCommit. */
export class CommitTopics {
  readonly topics: OffsetCommitRequest['topics'];
  /** Otherwise the request needs a version with names. */
  readonly hasIds: boolean;

  constructor(offsets: readonly IdentifiedOffset[]) {
    this.topics = [...byTopic(offsets)].map(([name, partitions]) => ({
      name,
      topicId: partitions[0]!.ofTopicId ?? ZERO_TOPIC_ID,
      partitions: partitions.map(({ partition, offset, leaderEpoch, metadata }) => ({
        partitionIndex: partition,
        committedOffset: offset,
        committedLeaderEpoch: leaderEpoch ?? -1,
        committedMetadata: metadata ?? '',
      })),
    }));
    this.hasIds = this.topics.every(({ topicId }) => topicId !== ZERO_TOPIC_ID);
  }

  /** The first refused partition. A deleted topic has the same error in all versions. */
  refusalIn({ topics }: Decoded<OffsetCommitResponse>): (TopicPartition & { readonly errorCode: number }) | undefined {
    for (const { name, topicId, partitions } of topics) {
      const refused = partitions.find(({ errorCode }) => errorCode !== ErrorCode.NONE);
      if (refused === undefined) continue;
      return {
        topic: name || (this.topics.find((topic) => topic.topicId === topicId)?.name ?? topicId),
        partition: refused.partitionIndex,
        errorCode: refused.errorCode === ErrorCode.UNKNOWN_TOPIC_ID ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : refused.errorCode,
      };
    }
    return undefined;
  }
}

/** Checks offsets that an application passes to the method `caller`. @throws TypeError or RangeError naming what is wrong */
export function checkOffsets(caller: string, offsets: unknown): void {
  checkPartitions(caller, offsets);
  for (const { offset, leaderEpoch, metadata } of offsets as readonly OffsetToCommit[]) {
    checkedNumber(`${caller}: offset`, offset, 0);
    checkedNumber(`${caller}: leaderEpoch`, leaderEpoch ?? -1, -1);
    if (typeof (metadata ?? '') !== 'string') throw new TypeError(`${caller}: metadata: expected a string, but got ${valueText(metadata)}`);
  }
}
