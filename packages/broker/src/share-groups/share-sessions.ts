/**
 * Share sessions (KIP-932): the partitions that a member of a share group fetches from this broker. A session ends with its connection, and
 * the records that its member has acquired are then available to others.
 */
import { ErrorCode, type ShareRunState } from '@millrace/protocol/internal';

export const INITIAL_EPOCH = 0;
export const FINAL_EPOCH = -1;
const MAX_EPOCH = 2_147_483_647;
/** For all sessions together, because a client can add any topic IDs to its session. Each takes about 200 bytes. */
const MAX_PARTITIONS = 500_000;

export interface SessionPartition {
  readonly topicId: string;
  readonly partition: number;
  /** Whether the next response must have the partition, also without records. */
  mustRespond: boolean;
}

export interface ShareSession {
  readonly groupId: string;
  readonly memberId: string;
  /** The epoch of the next request. */
  epoch: number;
  /** In the order in which they are fetched. Partitions that returned records move to the end. */
  readonly partitions: Map<string, SessionPartition>;
  /** From the last ShareFetch request. */
  runState: ShareRunState | null;
}

export type TopicPartitionIds = readonly { readonly topicId: string; readonly partition: number }[];

export class ShareSessions {
  readonly #limit: number;
  readonly #sessions = new Map<string, ShareSession>();

  /** @param limit group.share.max.share.sessions */
  constructor(limit: number) {
    this.#limit = limit;
  }

  get size(): number {
    return this.#sessions.size;
  }

  /** The partitions of all sessions. */
  get partitionCount(): number {
    let count = 0;
    for (const { partitions } of this.#sessions.values()) count += partitions.size;
    return count;
  }

  hasRoomFor(partitions: number): boolean {
    return partitions === 0 || this.partitionCount + partitions <= MAX_PARTITIONS;
  }

  find(groupId: string, memberId: string): ShareSession | null {
    return this.#sessions.get(keyOf(groupId, memberId)) ?? null;
  }

  hasGroup(groupId: string): boolean {
    return [...this.#sessions.values()].some((session) => session.groupId === groupId);
  }

  /** Starts a session in place of the member's last one. Returns null if there are too many. */
  begin(groupId: string, memberId: string, partitions: TopicPartitionIds): ShareSession | null {
    const key = keyOf(groupId, memberId);
    this.#sessions.delete(key);
    if (this.#sessions.size >= this.#limit || !this.hasRoomFor(partitions.length)) return null;
    const session: ShareSession = { groupId, memberId, epoch: 1, partitions: new Map(), runState: null };
    addPartitions(session, partitions);
    this.#sessions.set(key, session);
    return session;
  }

  /** Checks the epoch of a later request and moves to the next one. Returns an error code if there is no such session. */
  continue(groupId: string, memberId: string, epoch: number): ShareSession | ErrorCode {
    const session = this.find(groupId, memberId);
    if (session === null) return ErrorCode.SHARE_SESSION_NOT_FOUND;
    if (epoch === FINAL_EPOCH) return session;
    if (epoch !== session.epoch) return ErrorCode.INVALID_SHARE_SESSION_EPOCH;
    session.epoch = epoch === MAX_EPOCH ? 1 : epoch + 1;
    return session;
  }

  /** Returns whether this was the member's session. */
  end(session: ShareSession): boolean {
    const key = keyOf(session.groupId, session.memberId);
    return this.#sessions.get(key) === session && this.#sessions.delete(key);
  }
}

/** How many of these the session lacks. */
export function newPartitions(session: ShareSession, partitions: TopicPartitionIds): number {
  return partitions.filter(({ topicId, partition }) => !session.partitions.has(`${topicId}:${partition}`)).length;
}

export function addPartitions(session: ShareSession, partitions: TopicPartitionIds): void {
  for (const { topicId, partition } of partitions) {
    const key = `${topicId}:${partition}`;
    if (!session.partitions.has(key)) session.partitions.set(key, { topicId, partition, mustRespond: true });
  }
}

export function removePartitions(session: ShareSession, partitions: TopicPartitionIds): void {
  for (const { topicId, partition } of partitions) session.partitions.delete(`${topicId}:${partition}`);
}

function keyOf(groupId: string, memberId: string): string {
  return JSON.stringify([groupId, memberId]);
}
