/**
 * Handles OFFSET_MOVED_TO_TIERED_STORAGE. The follower does not copy the records that are only in remote storage. It takes the leader epochs and
 * the producer state from the remote segment before the leader's first local record, and continues after that segment. With
 * follower.fetch.last.tiered.offset.enable, an empty follower also skips the local records that are in remote storage (KIP-1023).
 */
import { ErrorCode, KafkaError } from '@millrace/protocol/internal';
import { listOffsetsApi } from '@millrace/protocol/messages/list-offsets';
import { offsetForLeaderEpochApi } from '@millrace/protocol/messages/offset-for-leader-epoch';
import type { RemoteSegment, SegmentReader } from '@millrace/remote-storage';
import { restartAfterRemote } from '@millrace/storage/tiering';
import type { Partition } from '../replication/partition.js';
import type { MetadataTopic, TieringParts } from './metadata-topic.js';

const EARLIEST = -2;
const EARLIEST_LOCAL = -4;
const EARLIEST_PENDING_UPLOAD = -6;

/** Does nothing if the role or the log of the replica changes meanwhile. Its fetcher then gets the error again. */
export async function skipTiered(node: TieringParts, metadata: MetadataTopic, reader: SegmentReader, partition: Partition): Promise<void> {
  const { log, leaderId, leaderEpoch: currentLeaderEpoch, topic, index } = partition;
  const { logEndOffset } = log;

  const leaderOffset = async (timestamp: number): Promise<number> => {
    const topics = [{ name: topic, partitions: [{ partitionIndex: index, currentLeaderEpoch, timestamp }] }];
    const response = await node.peers.send(leaderId, listOffsetsApi, { replicaId: node.nodeId, isolationLevel: 0, topics });
    return succeeded(response.topics[0]?.partitions[0]).offset;
  };
  // If the leader has the last record of the segment in the same epoch, it also has all records before it.
  const isOfLeader = async ({ leaderEpochs, endOffset }: RemoteSegment): Promise<boolean> => {
    const leaderEpoch = leaderEpochs.at(-1)?.epoch;
    if (leaderEpoch === undefined) return true;
    const topics = [{ topic, partitions: [{ partition: index, currentLeaderEpoch, leaderEpoch }] }];
    const response = await node.peers.send(leaderId, offsetForLeaderEpochApi, { replicaId: node.nodeId, topics });
    const found = succeeded(response.topics[0]?.partitions[0]);
    return found.leaderEpoch === leaderEpoch && found.endOffset > endOffset;
  };

  const skipsCopied = log.sizeInBytes === 0 && node.dynamicConfig.broker.boolean('follower.fetch.last.tiered.offset.enable');
  const firstToFetch = Math.max(await leaderOffset(EARLIEST_LOCAL), skipsCopied ? await leaderOffset(EARLIEST_PENDING_UPLOAD) : -1);
  const logStartOffset = await leaderOffset(EARLIEST);
  if (firstToFetch <= logEndOffset || firstToFetch <= logStartOffset) return;
  for (const segment of (await metadata.current(log)).containing(firstToFetch - 1)) {
    if (!(await isOfLeader(segment))) continue;
    const state = await reader.stateAfter(segment);
    const isUnchanged = partition.log === log && partition.leaderEpoch === currentLeaderEpoch && log.logEndOffset === logEndOffset;
    if (!isUnchanged || log.isClosed || log.config.tiering === null) return;
    restartAfterRemote(log, { ...state, logStartOffset });
    // The next fetch tells the leader that this replica has everything before the offset.
    await log.flush();
    node.platform.logger.info(`${partition.name} continues at offset ${state.offset}; the earlier records are in remote storage`);
    return;
  }
  throw new Error(`no remote segment has offset ${firstToFetch - 1} of broker ${leaderId}`);
}

function succeeded<T extends { readonly errorCode: number }>(result: T | undefined): T {
  if (result?.errorCode === ErrorCode.NONE) return result;
  throw new KafkaError(result?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR);
}
