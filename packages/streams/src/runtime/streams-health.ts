/** The problems that `health` reports for an application, besides those of its clients. */
import type { Health, HealthProblem } from '@millrace/network-client';
import type { StreamsState } from './streams-options.js';

/** How long a commit may be overdue. A consumer's `run` has the same time for its transactions. */
export const STUCK_MS = 60_000;

export interface ApplicationStatus {
  readonly state: StreamsState;
  readonly failure: Error | null;
  /** Whether the group has given the instance its tasks, or has told it to wait for another topology. */
  readonly isAssigned: boolean;
  /** How long the commit of records that were taken is overdue. */
  readonly overdueMs: number;
}

export function withApplicationProblems(health: Health, status: ApplicationStatus): Health {
  return withProblems(health, problemsOf(status));
}

export function withProblems(health: Health, problems: readonly HealthProblem[]): Health {
  const own = problems.filter(({ code }) => !health.problemCodes.includes(code));
  return {
    ...health,
    isHealthy: health.isHealthy && own.length === 0,
    problems: [...health.problems, ...own.map(({ text }) => text)],
    problemCodes: [...health.problemCodes, ...own.map(({ code }) => code)],
  };
}

function problemsOf({ state, failure, isAssigned, overdueMs }: ApplicationStatus): HealthProblem[] {
  if (state === 'ERROR') return [{ code: 'RUN_ENDED', text: `the application has stopped because of an error: ${failure?.message}` }];
  if (state === 'PENDING_SHUTDOWN' || state === 'NOT_RUNNING') return [{ code: 'CLIENT_CLOSED', text: 'the application is closed' }];
  const problems: HealthProblem[] = [];
  if (!isAssigned) problems.push({ code: 'NOT_IN_GROUP', text: 'the instance has not got its tasks from the group' });
  else if (state === 'REBALANCING') problems.push({ code: 'RESTORING', text: 'tasks of the instance are restoring their state' });
  if (overdueMs >= STUCK_MS)
    problems.push({ code: 'RECORD_STUCK', text: `the commit of the tasks is overdue by ${Math.floor(overdueMs / 1_000)} seconds` });
  return problems;
}
