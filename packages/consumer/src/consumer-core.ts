/** The consumer under our own API and that of kafkajs: its membership, positions, fetches, commit queue and run loop. */
import { ClientMetrics, partitionKey, type NetworkClient, type OffsetToCommit } from '@millrace/network-client';
import { abortable, ChangeSignal, TimeSlice } from '@millrace/network-client';
import type { Measurement } from '@millrace/platform';
import { Assignment } from './assignment.js';
import type { GroupMembershipOperation } from './call-options.js';
import { Commits } from './commits.js';
import { FailureMetrics, memberReadings, PollMetrics, RebalanceMetrics } from './consumer-metrics.js';
import { startsAtEnd, type ConsumerSettings } from './consumer-options.js';
import { Fetcher } from './fetcher.js';
import { ClassicMembership, type ForeignAssignors } from './group/classic-membership.js';
import { ConsumerGroupMembership } from './group/consumer-group-membership.js';
import type { GroupMembership, MembershipOwner } from './group/group-membership.js';
import { RebalanceTrace } from './group/rebalance-trace.js';
import { StreamsGroupMembership } from './group/streams-group-membership.js';
import { WorkPermit } from './group/work-permit.js';
import { HandedOut, type Place } from './handed-out.js';
import type { PartitionState } from './partition-state.js';
import { Poller } from './poller.js';
import { Positions, type AddedPartitions } from './positions.js';
import { ProcessSpans } from './process-spans.js';
import { Departure } from './run/departure.js';
import { HandlerOffsets } from './run/handler-offsets.js';
import { RunLoop } from './run/run-loop.js';
import { SubscriptionState } from './subscription-state.js';

/** What differs between the APIs. */
export interface ConsumerApi {
  readonly assignors?: ForeignAssignors;
  /** Polls return nothing any more. */
  isClosing(): boolean;
  /** Polls go on for the last handlers, but the member does not join again. */
  isLeaving?(): boolean;
  /** The listener is the application's, which may send records in `onAssigned` and expect to get them. */
  readonly announcesPositions?: boolean;
}

export class ConsumerCore {
  readonly assigned: Assignment = new Assignment();
  readonly changed: ChangeSignal;
  readonly commits: Commits;
  readonly fetcher: Fetcher;
  readonly metrics: ClientMetrics;
  readonly rebalances: RebalanceMetrics;
  readonly rebalanceTrace: RebalanceTrace;
  readonly spans: ProcessSpans;
  readonly failureMetrics: FailureMetrics = new FailureMetrics();
  readonly positions: Positions;
  readonly membership: GroupMembership | null;
  readonly permit: WorkPermit;
  readonly subscription: SubscriptionState;
  readonly poller: Poller;
  readonly runs: RunLoop;
  readonly handlerOffsets: HandlerOffsets;
  readonly departure: Departure;
  readonly handed: HandedOut = new HandedOut(this.assigned);
  readonly slice: TimeSlice;
  readonly #client: NetworkClient;
  readonly #settings: ConsumerSettings;
  readonly #api: ConsumerApi;

  constructor(client: NetworkClient, settings: ConsumerSettings, api: ConsumerApi) {
    this.#client = client;
    this.#settings = settings;
    this.#api = api;
    this.changed = new ChangeSignal(client.platform.timers);
    this.slice = new TimeSlice(client.platform);
    this.spans = new ProcessSpans(client, settings.groupId);
    this.subscription = new SubscriptionState(client, settings, this.assigned, this.changed, () => this.membership);
    const { retryTopics } = this.subscription;
    const membership = (): GroupMembership | null => (this.subscription.kind === 'partitions' ? null : this.membership);
    const topicIdOf = (key: string): string | null => (this.assigned.get(key) ?? this.departure.former.get(key))?.topicId ?? null;
    this.commits = new Commits(client, settings, { membership, topicIdOf, consumed: () => this.consumed() });
    this.metrics = new ClientMetrics(client, 'consumer');
    this.fetcher = new Fetcher(client, settings, this.assigned, this.changed, this.metrics, retryTopics);
    const { clock, logger } = client.platform;
    this.permit = new WorkPermit({ clock, logger, slice: this.slice, groupId: settings.groupId, assigned: this.assigned, membership });
    const polls = new PollMetrics(clock);
    this.rebalanceTrace = new RebalanceTrace(client.settings.clientId, settings.groupId, () =>
      Array.from(this.assigned.values(), ({ topic, partition }) => ({ topic, partition })),
    );
    this.rebalances = new RebalanceMetrics(clock, this.rebalanceTrace);
    const nanoseconds = (of: Measurement) => (): number => Math.round(of.total * 1e6);
    this.metrics.add('consumer-metrics', {
      ...client.traffic.readings,
      ...polls.readings,
      ...this.failureMetrics.readings,
      'commit-sync-time-ns-total': nanoseconds(client.traffic.watch('OffsetCommit').latencyMs),
      'committed-time-ns-total': nanoseconds(client.traffic.watch('OffsetFetch').latencyMs),
    });
    this.metrics.add('consumer-coordinator-metrics', {
      'assigned-partitions': () => this.assigned.size,
      ...memberReadings(client),
      ...this.rebalances.readings,
    });
    // Without commits, each new owner of an added partition would read it from its start again. Only an awaited topic counts then, and once.
    const added: AddedPartitions = {
      has: (state) => (this.commits.isInUse ? this.subscription.isAdded(state) : this.subscription.wasMissing(state.topic)),
      onStarted: (states) => {
        if (!this.commits.isInUse) for (const { topic } of states) this.subscription.forgetMissing(topic);
      },
    };
    this.positions = new Positions(client, settings, this.assigned, this.changed, membership, retryTopics, added);
    this.positions.onStartChosen = () => this.commits.makeDue();
    this.membership = this.#newMembership();
    const { subscription, changed, commits, fetcher, positions, handed, slice, rebalanceTrace, permit } = this;
    const state = { subscription, changed, commits, fetcher, positions, handed, slice, rebalanceTrace, permit };
    const parts = { ...state, client, settings, polls, membership, isClosing: () => api.isClosing(), lookup: () => this.departure.lookup };
    this.poller = new Poller(parts);
    this.runs = new RunLoop(parts, this.poller);
    const { assigned, poller } = this;
    this.handlerOffsets = new HandlerOffsets({ ...parts, assigned });
    const subscribed = (): GroupMembership | null => (subscription.kind === 'none' ? null : membership());
    this.departure = new Departure({
      ...parts,
      assigned,
      poller,
      membership: subscribed,
      consumed: (states) => this.consumed(states),
      commitLast: () => this.#commitLast(),
    });
  }

  /** The positions after the records that are known to be processed. Every commit that the application does not spell out has these. */
  consumed(states: Iterable<PartitionState> = this.assigned.values()): OffsetToCommit[] {
    const unprocessed = this.handed.unprocessed();
    return [...states]
      .filter((state) => state.hasPosition)
      .map((state) => {
        const { offset, leaderEpoch } = this.processedUntil(state, unprocessed.get(state));
        const commit = { topic: state.topic, partition: state.partition, offset, leaderEpoch };
        return state.finished?.addTo(commit) ?? commit;
      });
  }

  /** The first record of a partition that is not processed. The offset is -1 without a position. */
  processedUntil(state: PartitionState, handedOut?: Place): Place {
    const next = this.runs.runner?.unprocessed(state) ?? handedOut;
    return next === undefined || next.offset >= state.position ? { offset: state.position, leaderEpoch: state.positionEpoch } : next;
  }

  /** Commits where the seeks of these partitions lead, and none of the records that polls return meanwhile. */
  commitSeeks(seeking: readonly PartitionState[], signal?: AbortSignal): Promise<void> {
    const found = new Map<string, number>();
    const lookup = this.positions.finishSeeks(seeking, ({ topic, partition, offset }) => found.set(partitionKey(topic, partition), offset));
    const offsets = (): OffsetToCommit[] =>
      this.consumed(seeking.filter(({ key }) => found.has(key))).map((consumed) => {
        const { topic, partition } = consumed;
        const offset = found.get(partitionKey(topic, partition))!;
        return offset < consumed.offset ? { topic, partition, offset } : consumed;
      });
    return this.commits.commitAfter(abortable(signal, lookup), offsets, signal);
  }

  /** The topics for the group; null outside of it. */
  groupTopics(): readonly string[] | null {
    const { kind, topics } = this.subscription;
    return this.#api.isClosing() || this.#api.isLeaving?.() === true || kind === 'none' || kind === 'partitions' ? null : topics;
  }

  /** Finishes the records in progress and all commits, and leaves the group. */
  async leave(operation: GroupMembershipOperation): Promise<void> {
    const departing = this.departure.cancel();
    try {
      await this.runs.release();
      if (departing !== null) await departing;
      if (this.departure.hasLeft) await this.departure.commitSought();
      if (this.subscription.kind === 'partitions') await this.#commitLast();
      else await this.membership?.release();
    } catch (error) {
      this.#client.platform.logger.warn('the rebalance listener failed while closing', { error: (error as Error).message });
    }
    await this.commits.flush();
    // With KIP-848, a static member that stays must say so, or the coordinator refuses its successor.
    const remains = operation === 'remain_in_group' && this.#settings.groupInstanceId === null;
    await Promise.all([
      remains ? this.membership?.remain() : this.membership?.leave('the consumer is being closed', operation === 'leave_group'),
      this.fetcher.close(this.#client.settings.retryBackoffMaxMs),
    ]);
  }

  /** The last automatic commit of these partitions. The others do not wait for the lookup of a seek, because that can fail. */
  async #commitLast(states: Iterable<PartitionState> = this.assigned.values()): Promise<void> {
    const seeking = this.commits.isAutomatic ? [...states].filter(({ isSeeking }) => isSeeking) : [];
    if (seeking.length > 0) await Promise.all([this.commits.autoCommit(), this.positions.awaitSeeks(seeking)]);
    await this.commits.autoCommit();
  }

  #newMembership(): GroupMembership | null {
    const { groupId, groupProtocol, streamsGroup } = this.#settings;
    if (groupId === null) return null;
    const waitsForPositions = this.#api.announcesPositions === true && startsAtEnd(this.#settings);
    const owner: MembershipOwner = {
      topics: () => this.groupTopics(),
      pattern: () => this.subscription.remotePattern,
      isFinishing: () => this.#api.isClosing() || this.runs.isStopping || this.departure.state === 'staying',
      onConfirmed: () => {
        this.permit.review();
        this.changed.raise();
        this.runs.runner?.stopped.raise();
      },
      partitionCounts: (topics) => this.#partitionCounts(topics),
      onAssigned: (states) => this.departure.onAssigned(states),
      beforeListener: (states) => (waitsForPositions ? this.positions.waitFor(states, () => owner.isFinishing()) : null),
      beforeRevoke: async (states) => {
        await this.runs.release(states);
        await this.#commitLast(states);
        await this.commits.flush();
      },
      metrics: this.rebalances,
    };
    const parts = { client: this.#client, settings: this.#settings, groupId, assigned: this.assigned, changed: this.changed, owner };
    if (streamsGroup !== null) return new StreamsGroupMembership(parts, streamsGroup);
    return groupProtocol === 'consumer' ? new ConsumerGroupMembership(parts) : new ClassicMembership(parts, this.#api.assignors);
  }

  async #partitionCounts(topics: readonly string[]): Promise<Map<string, number>> {
    const { metadata } = this.#client;
    // Another member may have begun this rebalance because a missing topic was created.
    const isNew = topics.filter((topic) => metadata.watch(topic) || !metadata.view.topics.get(topic)?.partitions.length).length > 0;
    const view = isNew || this.#api.assignors !== undefined ? await metadata.refresh() : await metadata.current();
    return new Map(topics.map((topic) => [topic, view.topics.get(topic)?.partitions.length ?? 0]));
  }
}
