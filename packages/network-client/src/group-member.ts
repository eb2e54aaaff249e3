/**
 * A member of a classic group: join, sync, heartbeats, leave (KIP-345 for static members). The bytes that members exchange
 * belong to the protocol type: consumers use them to assign partitions, schema registries to elect a leader.
 */
import { NetworkError, type Timer } from '@millrace/platform';
import { logFailure } from '@millrace/platform/log-failure';
import { Backoff, sleep } from '@millrace/platform/waiting';
import { ErrorCode, errorMessage, KafkaError, nextHeartbeatMsOf, type Decoded } from '@millrace/protocol/internal';
import { heartbeatApi } from '@millrace/protocol/messages/heartbeat';
import { joinGroupApi, type JoinGroupResponse } from '@millrace/protocol/messages/join-group';
import { leaveGroupApi } from '@millrace/protocol/messages/leave-group';
import { syncGroupApi } from '@millrace/protocol/messages/sync-group';
import { forgetIfMoved, type Committer } from './committed-offsets.js';
import { leaveGroup } from './leave-group.js';
import { MemberRequests } from './member-requests.js';
import type { NetworkClient } from './network-client.js';

const NO_GENERATION = -1;
/** The coordinator may hold a JoinGroup for the whole rebalance. Its response may take this much longer. */
const JOIN_MARGIN_MS = 5_000;
/** A coordinator hands out a member ID at once, so a longer wait for one would only delay a shutdown during an outage. */
const MEMBER_ID_WAIT_MS = 1_000;
/** A rebalance of running members is over sooner, also the first one of a group, which waits for more members. */
export const JOIN_WARNING_MS = 10_000;
/** A broker reads nothing more from a connection while it holds a JoinGroup, so a member uses another one meanwhile. */
export const LEAVING_CHANNEL = 'leaving';

/** The data of a tagged field is a view of the response, whose memory the connection would otherwise reuse. */
const heartbeatWithTags: typeof heartbeatApi = { ...heartbeatApi, keepsBytes: true };

export interface GroupMemberOptions {
  readonly groupId: string;
  /** Such as `consumer`. All members of a group have the same. */
  readonly protocolType: string;
  /** Makes the member static: it stays in the group when it leaves, until its session ends. */
  readonly groupInstanceId: string | null;
  readonly sessionTimeoutMs: number;
  readonly rebalanceTimeoutMs: number;
  readonly heartbeatIntervalMs: number;
  /** Lets the coordinator remove the member before its session ends, if its process has ended. Default false. */
  readonly wantsFastFailover?: boolean;
  /** Called when the member has to join again. */
  onRejoin(): void;
  /** Called when a response has ended a doubt about the membership. */
  onConfirmed?(): void;
  /** Called before each heartbeat; if it returns false, the member leaves the group. */
  isAlive?(): boolean;
}

/** A protocol that the member supports, with its bytes for the leader. */
export interface GroupProtocol {
  readonly name: string;
  readonly metadata: Uint8Array;
}

export interface MemberAssignment {
  readonly memberId: string;
  readonly assignment: Uint8Array;
}

export interface JoinResult {
  readonly generation: number;
  readonly isLeader: boolean;
  /** The leader's bytes for this member. */
  readonly assignment: Uint8Array;
}

/** Called on the member that leads the group. Returns the assignment of every member. */
export type Assign = (joined: Decoded<JoinGroupResponse>) => MemberAssignment[] | Promise<MemberAssignment[]>;

export class GroupMember {
  readonly #client: NetworkClient;
  readonly #options: GroupMemberOptions;
  readonly #requests: MemberRequests;
  readonly #backoff: Backoff;
  #memberId = '';
  #generation = NO_GENERATION;
  #needsJoin = true;
  #reason = 'first join';
  #isJoining = false;
  #isLost = false;
  #fatal: Error | null = null;
  /** The number of times that the member left. It makes a join void that was in flight when the member left. */
  #departures = 0;
  /** Set while a request for a member ID is in flight (KIP-394), and aborted when a join that the member has left has ended. */
  #idRequest: AbortController | null = null;
  #timer: Timer | null = null;
  #isBeating = false;
  #isStopped = false;
  /** How many requests in a row got no response, or one from a broker that is not ready to coordinate the group. */
  #failures = 0;
  /** The wait before the next heartbeat that the coordinator has asked for. */
  #nextHeartbeatMs = Infinity;
  #joinWarning: Timer | null = null;
  #lastResponseMs: number;
  /** Limits the rate of `stayConfirmed`. */
  #nextJoinBeatMs = 0;

  constructor(client: NetworkClient, options: GroupMemberOptions) {
    this.#client = client;
    this.#options = options;
    this.#requests = new MemberRequests(client, {
      groupId: options.groupId,
      wantsFastFailover: options.wantsFastFailover === true,
      isStatic: options.groupInstanceId !== null,
      sessionTimeoutMs: options.sessionTimeoutMs,
      reconnect: () => this.#reconnect(),
      onConfirmed: () => options.onConfirmed?.(),
    });
    this.#backoff = new Backoff(client.platform.random, client.settings.retryBackoffMs, client.settings.retryBackoffMaxMs);
    this.#lastResponseMs = client.platform.clock.monotonic();
  }

  get needsJoin(): boolean {
    return this.#needsJoin;
  }

  /** A JoinGroup or SyncGroup is in flight. */
  get isJoining(): boolean {
    return this.#isJoining;
  }

  get memberId(): string {
    return this.#memberId;
  }

  /** -1 outside of a generation. */
  get generation(): number {
    return this.#generation;
  }

  get committer(): Committer {
    return { memberId: this.#memberId, generation: this.#generation, groupInstanceId: this.#options.groupInstanceId };
  }

  /** The monotonic time before which the coordinator cannot have removed this member. */
  get confirmedUntilMs(): number {
    return this.#generation === NO_GENERATION ? -Infinity : this.#requests.confirmedUntilMs;
  }

  /** The coordinator has not responded for a whole session, so the group has gone on without this member. */
  get isSessionOver(): boolean {
    return this.sessionLeftMs < 0;
  }

  /** The time until `isSessionOver`, if the coordinator does not respond again. */
  get sessionLeftMs(): number {
    return this.#lastResponseMs + this.#options.sessionTimeoutMs - this.#client.platform.clock.monotonic();
  }

  /** True once after the group went on without this member: what was assigned to it may belong to another member. */
  takeLost(): boolean {
    const isLost = this.#isLost;
    this.#isLost = false;
    return isLost;
  }

  /** @throws KafkaError FENCED_INSTANCE_ID after another member took the place of this one */
  ensureNotFenced(): void {
    if (this.#fatal !== null) throw this.#fatal;
  }

  /** Asks the owner to call `join`. */
  requestJoin(reason: string): void {
    this.#needsJoin = true;
    this.#reason = reason;
    this.#options.onRejoin();
  }

  /** Handles the error of a commit or heartbeat: the membership may be over. */
  onError(errorCode: number): void {
    const { groupId, groupInstanceId } = this.#options;
    forgetIfMoved(this.#client, groupId, errorCode);
    switch (errorCode) {
      case ErrorCode.REBALANCE_IN_PROGRESS:
        return this.requestJoin('the group is rebalancing');
      case ErrorCode.UNKNOWN_MEMBER_ID:
        return this.#lose('the group no longer has this member', true);
      case ErrorCode.ILLEGAL_GENERATION:
        return this.#lose('the group went on without this member', false);
      case ErrorCode.FENCED_INSTANCE_ID:
        this.#fatal = new KafkaError(
          errorCode,
          `group '${groupId}': another member has taken over the groupInstanceId '${groupInstanceId}'`,
        );
        return this.#lose('fenced', true);
      default:
    }
  }

  /** Joins and syncs once. Returns undefined if the caller should try again. @throws KafkaError if that would not help */
  async join(protocols: readonly GroupProtocol[], assign: Assign): Promise<JoinResult | undefined> {
    this.#isJoining = true;
    this.#stopHeartbeats();
    const departures = this.#departures;
    try {
      const joined = await this.#join(protocols, departures);
      if (joined === undefined) return undefined;
      const result = await this.#sync(joined, assign);
      if (result === undefined || departures !== this.#departures) return undefined;
      this.#needsJoin = false;
      this.#failures = 0;
      this.#lastResponseMs = this.#client.platform.clock.monotonic();
      return result;
    } catch (error) {
      if (!(error instanceof NetworkError) && !(error instanceof KafkaError && error.retriable)) throw error;
      this.#failures++;
      this.#client.platform.logger.debug('could not join the group, trying again', { group: this.#options.groupId, error: error.message });
      return undefined;
    } finally {
      this.#isJoining = false;
      this.#joinWarning?.cancel();
      this.#joinWarning = null;
      this.#idRequest?.abort();
      this.#idRequest = null;
      if (this.#generation !== NO_GENERATION) this.#scheduleHeartbeat();
    }
  }

  /** A join can take longer than a session. This heartbeat keeps `isSessionOver` false meanwhile, if the coordinator still has the member. */
  async beatDuringJoin(): Promise<void> {
    if (!this.#isJoining || this.#generation === NO_GENERATION) return;
    // The join itself finds out about all errors.
    await this.#heartbeat(LEAVING_CHANNEL).catch(() => {});
  }

  /** For a member that works during a join, which stops the regular heartbeats. Call it often: it sends one only if that is due. */
  stayConfirmed(): void {
    const { clock } = this.#client.platform;
    const nowMs = clock.monotonic();
    if (!this.#isJoining || nowMs < this.#nextJoinBeatMs || this.confirmedUntilMs - nowMs > this.#options.sessionTimeoutMs / 2) return;
    this.#nextJoinBeatMs = Infinity;
    void this.beatDuringJoin().then(() => (this.#nextJoinBeatMs = clock.monotonic() + this.#client.settings.retryBackoffMs));
  }

  /** Whether the group still has this member, according to a heartbeat that is sent now. False also if there is no response. */
  async confirm(): Promise<boolean> {
    const { clock } = this.#client.platform;
    const generation = this.#generation;
    if (generation === NO_GENERATION) return false;
    const sentMs = clock.monotonic();
    const errorCode = await this.#heartbeat(this.#isJoining ? LEAVING_CHANNEL : undefined).catch(() => null);
    // A process that was frozen can read a response that is older than its session.
    const isFresh = generation === this.#generation && clock.monotonic() - sentMs < this.#options.sessionTimeoutMs;
    return isFresh && (errorCode === ErrorCode.NONE || errorCode === ErrorCode.REBALANCE_IN_PROGRESS);
  }

  /** Leaves the group; a static member stays, unless `isForGood`. Never throws: without a LeaveGroup the session ends by itself. */
  async leave(reason: string, timeoutMs?: number, isForGood: boolean = false): Promise<void> {
    this.#stopHeartbeats();
    const memberId = this.#memberId;
    this.#departures++;
    this.#generation = NO_GENERATION;
    this.#memberId = '';
    this.#needsJoin = true;
    if (this.#idRequest === null) return this.#sendLeave(memberId, reason, timeoutMs, isForGood);
    // The join leaves under the new ID, which it cannot do once the caller has closed the client.
    await sleep(this.#client.platform.timers, Math.min(timeoutMs ?? Infinity, MEMBER_ID_WAIT_MS), { signal: this.#idRequest.signal });
  }

  /** Makes the coordinator keep the member for its whole session after the client has closed. Never throws. */
  async remain(): Promise<void> {
    this.#requests.withdraw();
    if (this.#requests.isAnnounced) await this.confirm();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.leave('the member was disposed of');
  }

  /** Ends the heartbeats without leaving. */
  stop(): void {
    this.#isStopped = true;
    this.#stopHeartbeats();
  }

  async #sendLeave(memberId: string, reason: string, timeoutMs?: number, isForGood: boolean = false): Promise<void> {
    const { groupId, groupInstanceId } = this.#options;
    if (memberId === '' || (groupInstanceId !== null && !isForGood)) return;
    const send = (): Promise<{ readonly errorCode: number }> =>
      this.#client.sendToCoordinator(
        'group',
        groupId,
        leaveGroupApi,
        (version) => {
          if (version < 3) return { groupId, memberId };
          return { groupId, members: [{ memberId, groupInstanceId, ...(version >= 5 ? { reason } : {}) }] };
        },
        { ...(this.#isJoining ? { channel: LEAVING_CHANNEL } : {}), ...(timeoutMs === undefined ? {} : { timeoutMs }) },
      );
    // The time limit of a caller is for the whole departure, so it leaves no room for a second request.
    await leaveGroup(this.#client, groupId, send, timeoutMs === undefined ? undefined : 0);
  }

  async #join(protocols: readonly GroupProtocol[], departures: number): Promise<Decoded<JoinGroupResponse> | undefined> {
    const { groupId, protocolType, sessionTimeoutMs, rebalanceTimeoutMs, groupInstanceId } = this.#options;
    const response = await this.#requests.send(
      joinGroupApi,
      (version) => {
        if (departures !== this.#departures) throw new NetworkError('ECONNABORTED', 'the member has left while it connected');
        if (version >= 4 && this.#memberId === '' && groupInstanceId === null) this.#idRequest = new AbortController();
        this.#joinWarning ??= this.#client.platform.timers.schedule(JOIN_WARNING_MS, () => this.#warnOfWait(departures), {
          keepAlive: false,
        });
        return {
          groupId,
          sessionTimeoutMs,
          ...(version >= 1 ? { rebalanceTimeoutMs } : {}),
          memberId: this.#memberId,
          ...(version >= 5 ? { groupInstanceId } : {}),
          protocolType,
          protocols: [...protocols],
          ...(version >= 8 ? { reason: this.#reason } : {}),
        };
      },
      { timeoutMs: rebalanceTimeoutMs + JOIN_MARGIN_MS },
    );
    if (departures !== this.#departures) {
      // The member left before it had an id. It must leave under the new id, or the group waits for it in each rebalance.
      if (response.memberId !== '') await this.#sendLeave(response.memberId, 'left while joining');
      return undefined;
    }
    this.#idRequest = null;
    switch (response.errorCode) {
      case ErrorCode.NONE:
        this.#memberId = response.memberId;
        this.#generation = response.generationId;
        return response;
      case ErrorCode.MEMBER_ID_REQUIRED: // KIP-394: join again with the id from the response
        this.#memberId = response.memberId;
        return this.#join(protocols, departures);
      default:
        return this.#refused('JoinGroup', response.errorCode);
    }
  }

  async #sync(joined: Decoded<JoinGroupResponse>, assign: Assign): Promise<JoinResult | undefined> {
    const { groupId, protocolType, rebalanceTimeoutMs, groupInstanceId } = this.#options;
    const isLeader = joined.leader === joined.memberId;
    const assignments = isLeader ? await assign(joined) : [];
    const response = await this.#requests.send(
      syncGroupApi,
      (version) => ({
        groupId,
        generationId: joined.generationId,
        memberId: joined.memberId,
        ...(version >= 3 ? { groupInstanceId } : {}),
        ...(version >= 5 ? { protocolType, protocolName: joined.protocolName } : {}),
        assignments,
      }),
      { timeoutMs: rebalanceTimeoutMs + JOIN_MARGIN_MS },
    );
    if (response.errorCode !== ErrorCode.NONE) return this.#refused('SyncGroup', response.errorCode);
    return { generation: joined.generationId, isLeader, assignment: response.assignment };
  }

  /** Returns undefined if another attempt may succeed. @throws KafkaError otherwise */
  #refused(request: string, errorCode: number): undefined {
    this.onError(errorCode);
    if (retriedJoinErrors.has(errorCode)) return undefined;
    const { groupId, sessionTimeoutMs } = this.#options;
    const reason =
      errorCode === ErrorCode.INVALID_SESSION_TIMEOUT
        ? `sessionTimeoutMs=${sessionTimeoutMs} is outside of what the broker allows: from group.min.session.timeout.ms (default 6000) to group.max.session.timeout.ms (default 1800000)`
        : errorMessage(errorCode);
    throw new KafkaError(errorCode, `${request} for group '${groupId}': ${reason}`);
  }

  #lose(reason: string, forgetsId: boolean): void {
    if (this.#generation !== NO_GENERATION) this.#isLost = true;
    this.#generation = NO_GENERATION;
    if (forgetsId) this.#memberId = '';
    this.#stopHeartbeats();
    this.requestJoin(reason);
  }

  #warnOfWait(departures: number): void {
    if (departures !== this.#departures) return;
    const { groupId, rebalanceTimeoutMs } = this.#options;
    this.#client.platform.logger.warn(
      'waiting to join the group: the coordinator waits for the other members to rejoin. One may be busy, or may have crashed and stay in the group until its session times out',
      { group: groupId, rebalanceTimeoutMs },
    );
  }

  #reconnect(): void {
    if (this.#isStopped) return;
    // A leader that computes the assignment has no request in flight whose failure would make it connect again.
    void (this.#isJoining ? this.beatDuringJoin() : this.#sendHeartbeat());
  }

  #scheduleHeartbeat(): void {
    this.#timer?.cancel();
    const { timers } = this.#client.platform;
    const retryMs = this.#failures > 0 && this.#requests.isAnnounced ? this.#backoff.afterFailures(this.#failures) : Infinity;
    const delayMs = Math.min(this.#options.heartbeatIntervalMs, this.#nextHeartbeatMs, retryMs);
    this.#nextHeartbeatMs = Infinity;
    this.#timer = timers.schedule(delayMs, () => void this.#sendHeartbeat(), { keepAlive: false });
  }

  #stopHeartbeats(): void {
    this.#timer?.cancel();
    this.#timer = null;
  }

  async #sendHeartbeat(): Promise<void> {
    if (this.#isBeating || this.#isJoining || this.#generation === NO_GENERATION) return;
    if (this.#options.isAlive?.() === false) {
      this.#isLost = true;
      return this.leave('the member is not alive');
    }
    this.#isBeating = true;
    const generation = this.#generation;
    const { groupId } = this.#options;
    try {
      const errorCode = await this.#heartbeat();
      if (generation === this.#generation && errorCode !== ErrorCode.NONE) this.onError(errorCode);
    } catch (error) {
      this.#failures++;
      logFailure(this.#client.platform.logger, 'debug', 'a heartbeat failed', error, { group: groupId });
      if (this.isSessionOver) this.requestJoin('no response from the coordinator for a whole session');
    } finally {
      this.#isBeating = false;
      if (this.#generation !== NO_GENERATION && !this.#isJoining && !this.#client.isClosed) this.#scheduleHeartbeat();
    }
  }

  /** Returns the error code. */
  async #heartbeat(channel?: string): Promise<number> {
    const { groupId, groupInstanceId, sessionTimeoutMs } = this.#options;
    const generationId = this.#generation;
    const response = await this.#requests.send(
      heartbeatWithTags,
      (version) => ({ groupId, generationId, memberId: this.#memberId, ...(version >= 3 ? { groupInstanceId } : {}) }),
      { timeoutMs: Math.min(this.#client.settings.requestTimeoutMs, sessionTimeoutMs), ...(channel !== undefined && { channel }) },
    );
    const { errorCode } = response;
    const isMember = errorCode === ErrorCode.NONE || errorCode === ErrorCode.REBALANCE_IN_PROGRESS;
    // The member's work waits for a coordinator that is moving, so the next attempt must not take a whole interval.
    this.#failures = isMember ? 0 : this.#failures + 1;
    this.#nextHeartbeatMs = nextHeartbeatMsOf(response);
    if (isMember && generationId === this.#generation) this.#lastResponseMs = this.#client.platform.clock.monotonic();
    return errorCode;
  }
}

const retriedJoinErrors: ReadonlySet<number> = new Set([
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.NOT_COORDINATOR,
  ErrorCode.UNKNOWN_MEMBER_ID,
  ErrorCode.ILLEGAL_GENERATION,
  ErrorCode.REBALANCE_IN_PROGRESS,
]);
