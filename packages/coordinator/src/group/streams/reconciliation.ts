/**
 * Moves a member towards its target assignment. It first gives up what it may no longer have, and stays in its epoch until its client has
 * confirmed that. Then it moves to the epoch of the target, and gets each new task when the former owner has released it. A member that has a
 * copy of a task keeps it until it may run the task, so that no state is lost in between.
 */
import { ErrorCode } from '@millrace/protocol/internal';
import { GroupError } from '../group-error.js';
import type { StreamsGroup } from './streams-group.js';
import { MemberState, type StreamsMember } from './streams-member.js';
import { taskRoles, type TaskId, type TaskRole, type Tasks } from './tasks.js';

const copyRoles = ['standby', 'warmup'] as const;

/** The tasks that the client reports to own; null if the request does not say. */
export type ReportedTasks = Tasks | null;

type DraftTasks = Record<TaskRole, Map<TaskId, number>>;

/** Returns the same object if nothing changes. @throws GroupError if the log has a state that only newer coordinators know */
export function reconcile(group: StreamsGroup, member: StreamsMember, target: Tasks, reported: ReportedTasks): StreamsMember {
  const { STABLE, UNREVOKED_TASKS, UNRELEASED_TASKS } = MemberState;
  switch (member.state) {
    case STABLE:
      return member.epoch === group.assignmentEpoch ? member : next(group, member, member.epoch, target, reported);
    case UNREVOKED_TASKS:
      return owns(reported, member.pendingRevocation) ? member : next(group, member, member.epoch + 1, target, reported);
    case UNRELEASED_TASKS:
      return next(group, member, member.epoch, target, reported);
    default:
      if (reported !== null && taskRoles.every((role) => reported[role].size === 0))
        return next(group, member, group.assignmentEpoch, target, reported);
      throw new GroupError(
        ErrorCode.FENCED_MEMBER_EPOCH,
        `Member ${member.memberId} is in an unknown state. It must give up its tasks and join again.`,
      );
  }
}

/** @param epoch the epoch in which the member stays while it must give up tasks */
function next(group: StreamsGroup, member: StreamsMember, epoch: number, target: Tasks, reported: ReportedTasks): StreamsMember {
  const { assigned } = member;
  const { assignmentEpoch } = group;
  const [kept, revoked, granted] = [newDraft(), newDraft(), newDraft()];
  let isComplete = true;
  for (const role of taskRoles) {
    for (const [task, since] of assigned[role]) (target[role].has(task) ? kept : revoked)[role].set(task, since);
    for (const task of target[role]) {
      if (assigned[role].has(task)) continue;
      if (isInUse(group, member, role, task)) isComplete = false;
      else granted[role].set(task, role === 'active' ? assignmentEpoch : 0);
    }
  }
  // The state stays where it is, so the member can change its role at once.
  for (const task of assigned.active.keys()) grantNow('standby', task, granted, kept);
  for (const task of assigned.standby.keys()) if (grantNow('warmup', task, granted, kept)) revoked.standby.delete(task);
  for (const task of assigned.warmup.keys()) if (grantNow('standby', task, granted, kept)) revoked.warmup.delete(task);
  for (const role of copyRoles) for (const task of target.active) revoked[role].delete(task);
  const mustRevoke = owns(reported, revoked);
  for (const role of copyRoles) {
    for (const task of assigned[role].keys())
      if (target.active.has(task) && (mustRevoke || !granted.active.has(task))) kept[role].set(task, 0);
  }
  if (mustRevoke)
    return {
      ...member,
      epoch,
      previousEpoch: member.epoch,
      state: MemberState.UNREVOKED_TASKS,
      assigned: kept,
      pendingRevocation: revoked,
    };
  for (const role of taskRoles) for (const [task, since] of granted[role]) kept[role].set(task, since);
  const state = isComplete ? MemberState.STABLE : MemberState.UNRELEASED_TASKS;
  return { ...member, epoch: assignmentEpoch, previousEpoch: member.epoch, state, assigned: kept, pendingRevocation: newDraft() };
}

/** Whether the member must wait for a task: no two members run it, and no process has it twice. */
function isInUse(group: StreamsGroup, { assigned, processId }: StreamsMember, role: TaskRole, task: TaskId): boolean {
  const running = group.processRunning(task);
  const isRunning = role === 'active' ? running !== undefined : running === processId && !(role === 'standby' && assigned.active.has(task));
  return isRunning || copyRoles.some((copy) => !assigned[copy].has(task) && group.hasCopy(copy, task, processId));
}

function grantNow(role: 'standby' | 'warmup', task: TaskId, granted: DraftTasks, kept: DraftTasks): boolean {
  if (!granted[role].delete(task)) return false;
  kept[role].set(task, 0);
  return true;
}

/** Whether the client may still have one of the tasks. Without a report it may have all of them. */
function owns(reported: ReportedTasks, tasks: StreamsMember['assigned']): boolean {
  return taskRoles.some(
    (role) => tasks[role].size > 0 && (reported === null || [...tasks[role].keys()].some((task) => reported[role].has(task))),
  );
}

function newDraft(): DraftTasks {
  return { active: new Map(), standby: new Map(), warmup: new Map() };
}
