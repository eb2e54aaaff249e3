import type { GroupSettings } from '@millrace/config';
import type { CoordinatorLogEvent, CoordinatorResponse, Deadline } from '../../coordinator-core.js';
import type { GroupRecord } from '../../group-records.js';
import type { CoordinatorRecord } from '../../records.js';
import { memberDeadlines, memberDeadline } from '../deadline-id.js';
import type { Decision, GroupEvent } from '../decision.js';
import type { GroupEnvironment, GroupTopics } from '../group-environment.js';
import type { LoggedGroup } from '../logged-group.js';
import { REBALANCE_BEGAN, withLogEvents } from '../group-log-events.js';

/**
 * One decision about one consumer or streams group. It works on a draft, to which each record applies at once. So every step sees the
 * effect of those before it, and the group itself does not change.
 */
export class LoggedTurn<Group extends LoggedGroup & { readonly epoch: number }> {
  readonly environment: GroupEnvironment;
  readonly group: Group;
  readonly now: number;
  readonly monotonicMs: number;
  readonly topics: GroupTopics;
  readonly settings: GroupSettings;
  readonly #records: CoordinatorRecord[] = [];
  readonly #events: GroupEvent[] = [];
  readonly #logEvents: CoordinatorLogEvent[] = [];
  readonly #responses: CoordinatorResponse[] = [];
  readonly #deadlines = new Map<string, Deadline>();

  constructor(environment: GroupEnvironment, draft: Group, now: number) {
    this.environment = environment;
    this.group = draft;
    this.now = now;
    this.monotonicMs = environment.monotonic();
    this.topics = environment.topics();
    this.settings = environment.settingsOf(draft.groupId);
  }

  write(...records: readonly GroupRecord[]): void {
    for (const record of records) {
      this.#records.push(record);
      this.group.replay(record);
    }
  }

  raise(event: GroupEvent): void {
    this.#events.push(event);
  }

  report(message: string, fields: Record<string, unknown>): void {
    this.#logEvents.push({ message, fields: { groupId: this.group.groupId, ...fields } });
  }

  /** Call this after the record with the new group epoch was written. */
  reportRebalance(reason: string, fields: Record<string, unknown> = {}): void {
    this.report(REBALANCE_BEGAN, { protocol: this.group.type, epoch: this.group.epoch, reason, ...fields });
  }

  respond(token: unknown, body: unknown): void {
    this.#responses.push({ token, body });
  }

  /** Null cancels the deadline. */
  setDeadline(id: string, delayMs: number | null): void {
    this.#deadlines.set(id, { id, atMs: delayMs === null ? null : this.now + delayMs });
  }

  /** The first of several equal deadlines counts. */
  setDeadlineIfAbsent(id: string, delayMs: number): void {
    this.#deadlines.set(id, { id, atMs: this.now + delayMs, onlyIfAbsent: true });
  }

  cancelDeadlines(memberId: string): void {
    for (const type of memberDeadlines) this.setDeadline(memberDeadline(type, this.group.groupId, memberId), null);
  }

  /** Adds what was decided about the classic group that this group was, or that it becomes. */
  include({ records, events, responses, deadlines, logEvents = [] }: Decision): void {
    this.#logEvents.push(...logEvents);
    this.#records.push(...records);
    this.#events.push(...events);
    this.#responses.push(...responses);
    for (const deadline of deadlines) this.#deadlines.set(deadline.id, deadline);
  }

  end(): Decision {
    return {
      records: this.#records,
      events: this.#events,
      responses: this.#responses,
      deadlines: [...this.#deadlines.values()],
      ...withLogEvents(this.#logEvents),
    };
  }
}
