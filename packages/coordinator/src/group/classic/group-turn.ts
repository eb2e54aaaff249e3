import type { CoordinatorRecord } from '../../records.js';
import { sessionDeadline } from '../deadline-id.js';
import type { CoordinatorLogEvent, CoordinatorResponse } from '../../coordinator-core.js';
import type { Decision } from '../decision.js';
import type { GroupConfig } from '../group-config.js';
import { type Awaiting, type ClassicGroupState, type ClassicMember, type DraftGroup, draftOf, type SettledGroup } from './classic-group.js';
import { type JoinResponse, joinGroupResponse, type SyncResponse, syncGroupResponse } from './group-responses.js';
import { withLogEvents } from '../group-log-events.js';

/** One decision about one classic group. It works on a draft and collects the results, so the group itself does not change. */
export class GroupTurn {
  readonly config: GroupConfig;
  readonly group: DraftGroup;
  readonly now: number;
  readonly #records: CoordinatorRecord[] = [];
  readonly #logEvents: CoordinatorLogEvent[] = [];
  readonly #responses: CoordinatorResponse[] = [];
  readonly #deadlines = new Map<string, number | null>();

  constructor(config: GroupConfig, group: SettledGroup, now: number) {
    this.config = config;
    this.group = draftOf(group);
    this.now = now;
  }

  get hasRecords(): boolean {
    return this.#records.length > 0;
  }

  write(...records: readonly CoordinatorRecord[]): void {
    this.#records.push(...records);
  }

  report(message: string, fields: Record<string, unknown>): void {
    this.#logEvents.push({ message, fields: { groupId: this.group.groupId, ...fields } });
  }

  respond(token: unknown, body: unknown): void {
    this.#responses.push({ token, body });
  }

  respondToJoin(awaiting: Awaiting, response: JoinResponse): void {
    this.respond(awaiting.token, joinGroupResponse(awaiting.apiVersion, response));
  }

  /** Responds to the member's JoinGroup request, if one waits. */
  completeJoin(member: ClassicMember, response: JoinResponse): void {
    if (member.awaitingJoin === null) return;
    this.respondToJoin(member.awaitingJoin, response);
    member.awaitingJoin = null;
    this.group.joinedCount--;
  }

  /** Responds to the member's SyncGroup request, if one waits. Returns whether one did. */
  completeSync(member: ClassicMember, response: SyncResponse): boolean {
    if (member.awaitingSync === null) return false;
    this.respond(member.awaitingSync.token, syncGroupResponse(response));
    member.awaitingSync = null;
    return true;
  }

  setDeadline(id: string, delayMs: number): void {
    this.#deadlines.set(id, this.now + delayMs);
  }

  cancelDeadline(id: string): void {
    this.#deadlines.set(id, null);
  }

  /** Restarts the member's session timeout. */
  renewSession(memberId: string, timeoutMs: number): void {
    this.setDeadline(sessionDeadline(this.group.groupId, memberId), timeoutMs);
  }

  endSession(memberId: string): void {
    this.cancelDeadline(sessionDeadline(this.group.groupId, memberId));
  }

  transitionTo(state: ClassicGroupState): void {
    this.group.previousState = this.group.state;
    this.group.state = state;
    this.group.stateTimestampMs = this.now;
  }

  end(): Decision {
    return {
      records: this.#records,
      events: [{ type: 'classic-group-changed', group: this.group }],
      responses: this.#responses,
      deadlines: [...this.#deadlines].map(([id, atMs]) => ({ id, atMs })),
      ...withLogEvents(this.#logEvents),
    };
  }
}
