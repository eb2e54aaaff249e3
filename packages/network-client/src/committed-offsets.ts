/** Reads and writes the committed offsets of a group. */
import { ErrorCode, errorMessage, KafkaError } from '@millrace/protocol/internal';
import { offsetCommitApi, type OffsetCommitRequest } from '@millrace/protocol/messages/offset-commit';
import { offsetFetchApi, type OffsetFetchRequest } from '@millrace/protocol/messages/offset-fetch';
import type { ChannelOptions, NetworkClient } from './network-client.js';
import { CommitTopics, type OffsetToCommit } from './offsets-to-commit.js';
import { byTopic, partitionText, type TopicPartition } from './topic-partition.js';

/** Later versions name topics by ID only. */
const LAST_VERSION_BY_NAME = 9;

export interface CommittedOffset extends TopicPartition {
  /** The next offset to read. */
  readonly offset: number;
  readonly leaderEpoch: number;
  readonly metadata: string;
}

/** The member that commits, with its generation or member epoch. -1 and '' commit without a member, which only an empty group allows. */
export interface Committer {
  readonly memberId: string;
  readonly generation: number;
  readonly groupInstanceId: string | null;
}

/** Writes offsets without retries. @throws KafkaError of the first refused partition, NetworkError */
export async function commitOffsets(
  client: NetworkClient,
  groupId: string,
  committer: Committer,
  offsets: readonly OffsetToCommit[],
  options: ChannelOptions = {},
): Promise<void> {
  const commit = new CommitTopics(offsets);
  const message = (version: number): OffsetCommitRequest => ({
    groupId,
    memberId: committer.memberId,
    generationIdOrMemberEpoch: committer.generation,
    ...(version >= 7 ? { groupInstanceId: committer.groupInstanceId } : {}),
    topics: commit.topics,
  });
  const response = await client.sendToCoordinator('group', groupId, offsetCommitApi, message, {
    ...options,
    ...(!commit.hasIds && { maxVersion: LAST_VERSION_BY_NAME }),
  });
  const refused = commit.refusalIn(response);
  if (refused !== undefined) throwIfRefused(client, groupId, refused.errorCode, `OffsetCommit of ${partitionText(refused)}`);
}

/**
 * Reads offsets, of all partitions if `partitions` is null. Those without an offset are left out. With `member`, the coordinator refuses
 * an epoch that is not the member's current one (KIP-848).
 * @throws KafkaError, NetworkError
 */
export async function fetchCommitted(
  client: NetworkClient,
  groupId: string,
  partitions: readonly TopicPartition[] | null,
  timeoutMs: number,
  member: Committer | null = null,
): Promise<CommittedOffset[]> {
  const stored = await fetchStoredOffsets(client, groupId, partitions, { timeoutMs, member, requireStable: true });
  return stored.filter(({ offset }) => offset >= 0);
}

/** Includes negative offsets. With `requireStable`, it waits for the transactions that commit some of these offsets. */
export function fetchStoredOffsets(
  client: NetworkClient,
  groupId: string,
  partitions: readonly TopicPartition[] | null,
  { timeoutMs, member, requireStable }: { timeoutMs: number; member: Committer | null; requireStable: boolean },
): Promise<CommittedOffset[]> {
  const epoch = member === null ? {} : { memberId: member.memberId, memberEpoch: member.generation };
  return client.retry(`OffsetFetch for group '${groupId}'`, timeoutMs, async () => {
    const topics =
      partitions === null
        ? null
        : [...byTopic(partitions)].map(([name, list]) => ({ name, partitionIndexes: list.map(({ partition }) => partition) }));
    const message = (version: number): OffsetFetchRequest => ({
      ...(version >= 8 ? { groups: [{ groupId, topics, ...epoch }] } : { groupId, topics }),
      ...(version >= 7 ? { requireStable } : {}),
    });
    const response = await client.sendToCoordinator('group', groupId, offsetFetchApi, message, { maxVersion: LAST_VERSION_BY_NAME });
    const group = response.groups[0] ?? response;
    throwIfRefused(client, groupId, group.errorCode, 'OffsetFetch');
    return group.topics.flatMap(({ name: topic, partitions: responses }) =>
      responses.map(({ partitionIndex: partition, committedOffset: offset, committedLeaderEpoch: leaderEpoch, metadata, errorCode }) => {
        throwIfRefused(client, groupId, errorCode, `OffsetFetch of ${partitionText({ topic, partition })}`);
        return { topic, partition, offset, leaderEpoch, metadata: metadata ?? '' };
      }),
    );
  });
}

function throwIfRefused(client: NetworkClient, groupId: string, errorCode: number, what: string): void {
  forgetIfMoved(client, groupId, errorCode);
  if (errorCode !== ErrorCode.NONE) throw new KafkaError(errorCode, `${what} for group '${groupId}': ${errorMessage(errorCode)}`);
}

/** Makes the next request look for the coordinator again if the error says that it has moved. */
export function forgetIfMoved(client: NetworkClient, groupId: string, errorCode: number): void {
  if (errorCode === ErrorCode.NOT_COORDINATOR || errorCode === ErrorCode.COORDINATOR_NOT_AVAILABLE)
    client.coordinators.forget('group', groupId);
}
