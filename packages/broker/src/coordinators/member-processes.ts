/**
 * Watches the connections of the members of one coordinator's groups, and removes a member whose process has ended. Nothing of this is
 * logged, so a member that the next coordinator has not heard from keeps its whole session.
 */
import {
  type Decision,
  type GroupCoordinator,
  MEMBER_CHECK_INTERVAL_MS,
  MEMBER_GRACE_MS,
  type MemberObservation,
  type MemberSigns,
  noMemberSigns,
  observeMember,
  verdictOnMember,
} from '@millrace/coordinator';
import type { Platform, Timer } from '@millrace/platform';
import type { WatchedConnection } from '../metadata/broker-processes.js';

/** Members that have left are forgotten whenever the number of entries has doubled, and has grown by at least this many. */
const MIN_ENTRIES_BETWEEN_SWEEPS = 100;

/** The part of the coordinator's runtime that is needed here. */
export interface WatchedCoordinator {
  readonly core: GroupCoordinator | null;
  decide(decide: (core: GroupCoordinator, now: number) => Decision): boolean;
}

interface WatchedMember {
  readonly memberId: string;
  readonly connections: Set<WatchedConnection>;
  signs: MemberSigns;
}

interface WatchedGroup {
  readonly groupId: string;
  readonly members: Map<string, WatchedMember>;
  readonly suspects: Set<WatchedMember>;
  /** Connections that wait for the response to a JoinGroup without a member ID. */
  readonly joining: Set<WatchedConnection>;
  timer: Timer | null;
}

export class MemberProcesses {
  readonly #platform: Platform;
  readonly #coordinator: WatchedCoordinator;
  readonly #groups = new Map<string, WatchedGroup>();
  #entriesUntilSweep = MIN_ENTRIES_BETWEEN_SWEEPS;

  constructor(platform: Platform, coordinator: WatchedCoordinator) {
    this.#platform = platform;
    this.#coordinator = coordinator;
  }

  /** The number of members that are watched, including those that have left since the last sweep. */
  get size(): number {
    let size = 0;
    for (const { members } of this.#groups.values()) size += members.size;
    return size;
  }

  /** Call this for each request that shows that a member of the group runs. */
  noteHeartbeat(groupId: string, memberId: string, connection: WatchedConnection, reconnectsAtOnce: boolean): void {
    if (this.#entriesUntilSweep <= 0) this.#sweep();
    const group = this.#group(groupId);
    let member = group.members.get(memberId);
    if (member === undefined) {
      member = { memberId, connections: new Set(), signs: noMemberSigns };
      group.members.set(memberId, member);
      this.#entriesUntilSweep--;
    }
    const isOnNewConnection = !connection.isClosed && !member.connections.has(connection);
    if (isOnNewConnection) this.#listen(group, member, connection);
    this.#note(group, member, { type: 'heartbeat', isOnNewConnection, reconnectsAtOnce });
    this.#watch(group);
  }

  /** A static member and an old client wait for a rebalance before they have a member ID. Returns a function that ends the wait. */
  noteJoining(groupId: string, connection: WatchedConnection): () => void {
    const group = this.#group(groupId);
    group.joining.add(connection);
    this.#watch(group);
    return () => {
      group.joining.delete(connection);
      this.#dropIfUnused(group);
    };
  }

  /** The time after which the next suspect is removed, unless it reconnects. Infinity without a suspect. */
  msUntilVerdict(groupId: string): number {
    let leastMs = Infinity;
    for (const { signs } of this.#groups.get(groupId)?.suspects ?? []) leastMs = Math.min(leastMs, MEMBER_GRACE_MS - signs.quietMs);
    return Math.ceil(leastMs) + MEMBER_CHECK_INTERVAL_MS;
  }

  close(): void {
    for (const group of this.#groups.values()) for (const member of group.members.values()) this.#forget(group, member);
  }

  #group(groupId: string): WatchedGroup {
    const group = this.#groups.get(groupId) ?? { groupId, members: new Map(), suspects: new Set(), joining: new Set(), timer: null };
    this.#groups.set(groupId, group);
    return group;
  }

  #listen(group: WatchedGroup, member: WatchedMember, connection: WatchedConnection): void {
    member.connections.add(connection);
    connection.closeListeners.set(listenerName(group, member), () => {
      member.connections.delete(connection);
      this.#note(group, member, { type: 'connectionClosed' });
      // The next check would miss an outage that is over by then.
      if (group.timer !== null && !this.#hasConnectedMember(group)) this.#count(group, 0);
      this.#watch(group);
    });
  }

  #note(group: WatchedGroup, member: WatchedMember, observation: MemberObservation): void {
    member.signs = observeMember(member.signs, observation);
    const verdict = verdictOnMember(member.signs);
    if (verdict === 'suspected') group.suspects.add(member);
    else group.suspects.delete(member);
    if (verdict !== 'ended') return;
    this.#forget(group, member);
    // If the records are refused, the end of its session removes the member.
    this.#coordinator.decide((core, now) => core.removeEndedMember(group.groupId, member.memberId, now));
  }

  /** Counts the grace period, for as long as a member is suspected and another one is connected. */
  #watch(group: WatchedGroup): void {
    if (group.timer !== null || group.suspects.size === 0 || !this.#hasConnectedMember(group)) return;
    const { clock, timers } = this.#platform;
    const startMs = clock.monotonic();
    const tick = (): void => {
      this.#count(group, clock.monotonic() - startMs);
      this.#watch(group);
    };
    group.timer = timers.schedule(MEMBER_CHECK_INTERVAL_MS, tick, { keepAlive: false });
  }

  #count(group: WatchedGroup, ms: number): void {
    group.timer?.cancel();
    group.timer = null;
    const isOtherConnected = this.#hasConnectedMember(group);
    for (const member of group.suspects) {
      if (this.#isInGroup(group, member)) this.#note(group, member, { type: 'waited', ms, isOtherConnected });
      else this.#forget(group, member);
    }
  }

  #hasConnectedMember(group: WatchedGroup): boolean {
    for (const { isClosed } of group.joining) if (!isClosed) return true;
    for (const member of group.members.values()) if (member.connections.size > 0 && this.#isInGroup(group, member)) return true;
    return false;
  }

  #isInGroup({ groupId }: WatchedGroup, { memberId }: WatchedMember): boolean {
    return (this.#coordinator.core?.memberKind(groupId, memberId) ?? null) !== null;
  }

  #sweep(): void {
    for (const group of this.#groups.values())
      for (const member of group.members.values()) if (!this.#isInGroup(group, member)) this.#forget(group, member);
    this.#entriesUntilSweep = Math.max(MIN_ENTRIES_BETWEEN_SWEEPS, this.size);
  }

  #forget(group: WatchedGroup, member: WatchedMember): void {
    for (const connection of member.connections) connection.closeListeners.delete(listenerName(group, member));
    group.members.delete(member.memberId);
    group.suspects.delete(member);
    this.#dropIfUnused(group);
  }

  #dropIfUnused(group: WatchedGroup): void {
    if (group.members.size > 0 || group.joining.size > 0 || this.#groups.get(group.groupId) !== group) return;
    group.timer?.cancel();
    this.#groups.delete(group.groupId);
  }
}

function listenerName({ groupId }: WatchedGroup, { memberId }: WatchedMember): string {
  return `member ${groupId.length}:${groupId}${memberId}`;
}
