/**
 * Membership in a consumer group of KIP-848: the coordinator computes the assignment. This member gives up the partitions that it no
 * longer has, takes the new ones, and confirms both with its next heartbeat. Only then do others get what it gave up.
 */
import { ErrorCode, KafkaError, type Decoded } from '@millrace/protocol/internal';
import { consumerGroupHeartbeatApi, type ConsumerGroupHeartbeatResponse } from '@millrace/protocol/messages/consumer-group-heartbeat';
import type { MembershipParts } from './group-membership.js';
import type { PartitionAssignment, TopicIdPartitions } from './heartbeat-member.js';
import { HeartbeatMembership } from './heartbeat-membership.js';
import { TopicNames } from './topic-names.js';

/** The first version with patterns. */
const FIRST_VERSION_WITH_PATTERNS = 1;

/** The fields of the last heartbeats. The next heartbeat has only those that changed. */
interface Sent {
  readonly topics: string;
  readonly pattern: string | null;
  readonly owned: string;
}

const NOTHING = '[]';

export class ConsumerGroupMembership extends HeartbeatMembership<PartitionAssignment> {
  readonly #names: TopicNames;
  #sent: Sent | null = null;
  /** The assignment that the partitions follow; null: none, or not completely. */
  #followed: readonly TopicIdPartitions[] | null = null;
  /** The partitions as the next heartbeat names them, in JSON to compare them. */
  #owned = NOTHING;

  constructor(parts: MembershipParts) {
    super(parts);
    this.#names = new TopicNames(parts.client, parts.changed);
  }

  protected override forget(): void {
    super.forget();
    this.#followed = null;
    this.#owned = NOTHING;
  }

  protected isEmpty({ topicPartitions }: PartitionAssignment): boolean {
    return topicPartitions.every(({ partitions }) => partitions.length === 0);
  }

  protected async follow(): Promise<void> {
    for (;;) {
      const assignment = this.member.assignment?.topicPartitions ?? null;
      if (assignment === null || assignment === this.#followed) return;
      this.owner.metrics.begin();
      const { partitions, known } = this.#names.partitionsOf(assignment);
      const going = this.partitions.except(partitions);
      if (going.length > 0) {
        await this.revoke(going);
        continue;
      }
      if (known === assignment) this.#followed = assignment;
      const owned = JSON.stringify(known);
      const isConfirmed = owned === this.#owned;
      this.#owned = owned;
      if (!isConfirmed) void this.member.beat();
      if (!isConfirmed || known === assignment) await this.partitions.add(partitions);
      if (known !== assignment) return;
      this.owner.metrics.complete();
    }
  }

  protected async sendHeartbeat(memberId: string, epoch: number): Promise<Decoded<ConsumerGroupHeartbeatResponse>> {
    const { groupInstanceId, clientRack, maxPollIntervalMs, groupRemoteAssignor } = this.settings;
    const plain = { groupId: this.groupId, memberId, memberEpoch: epoch, instanceId: groupInstanceId };
    const topics = this.owner.topics();
    const known = epoch === 0 ? null : this.#sent;
    // A consumer that is about to leave has no subscription any more, but nothing new to say either.
    const news: Sent | null =
      topics === null || epoch < 0 ? known : { topics: topics.toSorted().join('\n'), pattern: this.owner.pattern(), owned: this.#owned };
    // Without a response, the coordinator may or may not have these fields: the next heartbeat has all of them.
    this.#sent = null;
    const response = await this.member.requests.send(consumerGroupHeartbeatApi, (version) => {
      if (news === null) return plain;
      ensurePattern(news.pattern, version);
      return {
        ...plain,
        ...(known === null && {
          rackId: clientRack === '' ? null : clientRack,
          rebalanceTimeoutMs: maxPollIntervalMs,
          serverAssignor: groupRemoteAssignor,
        }),
        ...(known?.topics !== news.topics && { subscribedTopicNames: news.topics === '' ? [] : news.topics.split('\n') }),
        // An empty pattern removes the one from before.
        ...((known?.pattern ?? null) !== news.pattern && { subscribedTopicRegex: news.pattern ?? '' }),
        ...(known?.owned !== news.owned && { topicPartitions: JSON.parse(news.owned) as { topicId: string; partitions: number[] }[] }),
      };
    });
    if (response.errorCode === ErrorCode.NONE) this.#sent = news;
    return response;
  }
}

function ensurePattern(pattern: string | null, version: number): void {
  if (pattern !== null && version < FIRST_VERSION_WITH_PATTERNS)
    throw new KafkaError(
      ErrorCode.UNSUPPORTED_VERSION,
      `the broker is too old for the pattern '${pattern}'. Subscribe with a RegExp: the consumer then looks for the topics itself`,
    );
}
