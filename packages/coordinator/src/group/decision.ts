import { ErrorCode } from '@millrace/protocol/internal';
import type { CoordinatorDecision, CoordinatorResponse, Deadline, RequestMeans } from '../coordinator-core.js';
import type { CoordinatorRecord } from '../records.js';
import type { GroupTopics } from './group-environment.js';
import type { DraftGroup } from './classic/classic-group.js';
import type { LiveState } from './streams/streams-group.js';

/** Whether a client may see a topic. */
export type TopicFilter = (topic: string) => boolean;

/** The client, time and randomness for one request. */
export interface GroupContext extends RequestMeans {
  /** From the request header; '' when it was null. */
  readonly clientId: string;
  /** As Kafka stores it: `/` and the address, such as `/127.0.0.1`. */
  readonly clientHost: string;
  readonly apiVersion: number;
  /** Undefined if the client may see all topics. */
  readonly mayDescribe?: TopicFilter | undefined;
}

/** A change of volatile state, made by {@link GroupCoordinator.advance}. */
export type GroupEvent =
  | { readonly type: 'classic-group-changed'; readonly group: DraftGroup }
  | { readonly type: 'classic-group-removed'; readonly groupId: string }
  /** A group got a new target assignment at this monotonic time. */
  | { readonly type: 'target-assigned'; readonly groupId: string; readonly atMs: number }
  /** A consumer group has given this ID to a classic member, or the ID was used or has expired. */
  | { readonly type: 'member-id-pending'; readonly groupId: string; readonly memberId: string; readonly isPending: boolean }
  /** The metadata hash of a consumer group was compared with these topics. */
  | { readonly type: 'topics-compared'; readonly groupId: string; readonly topics: GroupTopics }
  /** The regular expressions of a consumer group will be matched against the topics that this client may see. */
  | { readonly type: 'regexes-due'; readonly groupId: string; readonly mayDescribe: TopicFilter | undefined }
  /** The match needs a further turn, or has ended (null), at this monotonic time. */
  | { readonly type: 'regexes-matched'; readonly groupId: string; readonly refresh: RegexRefresh | null; readonly atMs: number }
  /** The metadata hash was compared with these topics, and the share coordinator may have been asked to begin new partitions. */
  | {
      readonly type: 'share-group-checked';
      readonly groupId: string;
      readonly topics: GroupTopics;
      readonly initializationMs: number | null;
    }
  | { readonly type: 'streams-group-changed'; readonly groupId: string; readonly live: LiveState };

/**
 * The result of a request. Nothing has changed yet. The driver appends and replays the records, advances the events, sets the
 * deadlines, and sends the responses when the high watermark has passed the end of the replayed records. If the append is refused,
 * it does none of that and fails the request with {@link appendErrorCode}.
 */
export interface Decision extends CoordinatorDecision<CoordinatorRecord, GroupEvent> {
  /**
   * Appended as one batch. Only the records of `expireOffsets` and `onPartitionsDeleted` may be appended in several, because they
   * can be too many for one.
   */
  readonly records: CoordinatorRecord[];
  readonly events: GroupEvent[];
  readonly responses: CoordinatorResponse[];
  readonly deadlines: Deadline[];
}

/** A decision that only responds to the request. */
export function respondOnly(context: GroupContext, body: unknown): Decision {
  return { records: [], events: [], responses: [{ token: context.token, body }], deadlines: [] };
}

/** A decision without any effect. */
export function nothing(): Decision {
  return { records: [], events: [], responses: [], deadlines: [] };
}

const clientErrors: ReadonlyMap<number, number> = new Map<number, number>([
  [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, ErrorCode.COORDINATOR_NOT_AVAILABLE],
  [ErrorCode.NOT_ENOUGH_REPLICAS, ErrorCode.COORDINATOR_NOT_AVAILABLE],
  [ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND, ErrorCode.COORDINATOR_NOT_AVAILABLE],
  [ErrorCode.REQUEST_TIMED_OUT, ErrorCode.COORDINATOR_NOT_AVAILABLE],
  [ErrorCode.NOT_LEADER_OR_FOLLOWER, ErrorCode.NOT_COORDINATOR],
  [ErrorCode.KAFKA_STORAGE_ERROR, ErrorCode.NOT_COORDINATOR],
  [ErrorCode.MESSAGE_TOO_LARGE, ErrorCode.UNKNOWN_SERVER_ERROR],
  [ErrorCode.RECORD_LIST_TOO_LARGE, ErrorCode.UNKNOWN_SERVER_ERROR],
]);

/** Converts the error code of a refused append to `__consumer_offsets` into the one that the client gets. */
export function appendErrorCode(errorCode: number): number {
  return clientErrors.get(errorCode) ?? errorCode;
}

/** How far the regular expressions of a consumer group are matched against the names of one version of the topics. */
export interface RegexRefresh {
  readonly names: readonly string[];
  readonly version: number;
  readonly matches: ReadonlyMap<string, RegexMatches>;
}

export interface RegexMatches {
  /** The index of the first name that was not tried. */
  readonly next: number;
  readonly matched: readonly string[];
}
