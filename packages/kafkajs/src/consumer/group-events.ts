/** The events of a consumer about its group and its fetches. Most of their facts come from the requests that the membership and the fetcher send. */
import type { BrokerConnection, BrokerNode } from '@millrace/network-client';
import type { ObservedRequest } from '@millrace/network-client';
import type { Clock } from '@millrace/platform';
import { warn } from '@millrace/platform/warnings';
import { ErrorCode } from '@millrace/protocol/internal';
import type { Events } from '../events.js';
import type { RequestWatcher } from '../request-events.js';
import type { Logger } from '../types/client.js';
import type { IMemberAssignment } from '../types/events.js';

/** The fields that are read from the responses to JoinGroup and to both kinds of heartbeat. */
interface GroupResponse {
  readonly errorCode: number;
  readonly leader: string;
  readonly protocolName: string;
  readonly memberEpoch?: number;
}

export class GroupEvents implements RequestWatcher {
  readonly #groupId: string;
  readonly #events: Events;
  readonly #logger: Logger;
  readonly #clock: Clock;
  #joined = { leader: '', protocolName: 'consumer' };
  /** When the rebalance under way began; null between rebalances. */
  #begunMs: number | null;
  #fetches = 0;
  #lastFetchMs: number;

  constructor(groupId: string, events: Events, logger: Logger, clock: Clock) {
    this.#groupId = groupId;
    this.#events = events;
    this.#logger = logger;
    this.#clock = clock;
    this.#begunMs = this.#lastFetchMs = clock.monotonic();
  }

  onSent({ address }: BrokerConnection, { api }: ObservedRequest): void {
    if (api.name !== 'Fetch') return;
    this.#fetches++;
    this.#events.emit('FETCH_START', () => ({ nodeId: String((address as BrokerNode).nodeId) }));
  }

  onSettled({ address }: BrokerConnection, { api, message, startedMs, correlationId }: ObservedRequest, decoded: unknown): void {
    if (api.name === 'Fetch' && correlationId >= 0) {
      this.#fetches = Math.max(0, this.#fetches - 1);
      this.#onFetched((address as BrokerNode).nodeId, startedMs);
    }
    const response = decoded as GroupResponse | undefined;
    if (response?.errorCode !== ErrorCode.NONE) return;
    if (api.name === 'JoinGroup') this.#joined = { leader: response.leader, protocolName: response.protocolName };
    if (api.name !== 'Heartbeat' && api.name !== 'ConsumerGroupHeartbeat') return;
    const { memberId, generationId } = message as { memberId: string; generationId?: number };
    this.#events.emit('HEARTBEAT', () => ({ groupId: this.#groupId, memberId, groupGenerationId: generationId ?? response.memberEpoch }));
  }

  /** Health checks take the fetch events as a sign of life, and kafkajs also emits them while it has nothing to fetch. */
  onIdle(nodeIds: Iterable<number>, intervalMs: number): void {
    const sinceMs = this.#lastFetchMs;
    if (this.#fetches > 0 || this.#begunMs !== null || this.#clock.monotonic() - sinceMs < intervalMs) return;
    for (const nodeId of nodeIds) {
      this.#events.emit('FETCH_START', () => ({ nodeId: String(nodeId) }));
      this.#onFetched(nodeId, sinceMs);
    }
  }

  onRebalance(memberId: string): void {
    if (this.#begunMs !== null) return;
    this.#begunMs = this.#clock.monotonic();
    this.#logger.info('the group rebalances', { groupId: this.#groupId, memberId });
    this.#events.emit('REBALANCING', () => ({ groupId: this.#groupId, memberId }));
  }

  onJoined(memberId: string, memberAssignment: IMemberAssignment): void {
    const { leader: leaderId, protocolName: groupProtocol } = this.#joined;
    const duration = this.#begunMs === null ? 0 : Math.round(this.#clock.monotonic() - this.#begunMs);
    this.#begunMs = null;
    const payload = {
      groupId: this.#groupId,
      memberId,
      leaderId,
      isLeader: leaderId === memberId,
      memberAssignment,
      groupProtocol,
      duration,
    };
    this.#events.emit('GROUP_JOIN', () => payload);
    this.#logger.info('joined the group', payload);
  }

  onAssignedTopics(member: { memberId: string; generation: number }, assignedTopics: string[], topicsSubscribed: string[]): void {
    const topicsNotSubscribed = assignedTopics.filter((topic) => !topicsSubscribed.includes(topic));
    if (topicsNotSubscribed.length === 0) return;
    const payload = {
      groupId: this.#groupId,
      generationId: member.generation,
      memberId: member.memberId,
      assignedTopics,
      topicsSubscribed,
      topicsNotSubscribed,
    };
    this.#events.emit('RECEIVED_UNSUBSCRIBED_TOPICS', () => payload);
    warn(
      this.#logger,
      'MLR_UNSUBSCRIBED_TOPICS',
      'nobody reads some partitions: this member got them, but has not subscribed to their topics. Give all members the same topics',
      { fields: payload },
    );
  }

  #onFetched(nodeId: number, sinceMs: number): void {
    this.#lastFetchMs = this.#clock.monotonic();
    // The number of batches is always 0 in kafkajs 2.
    this.#events.emit('FETCH', () => ({ numberOfBatches: 0, duration: Math.round(this.#lastFetchMs - sinceMs), nodeId: String(nodeId) }));
  }
}
