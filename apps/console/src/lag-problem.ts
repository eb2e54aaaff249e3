/** Decides whether the lag of a group needs attention. */

/** Fewer waiting records are normal, and so are those of the last seconds. */
const LAG_WORTH_A_LOOK = 1_000;
const NORMAL_DELAY_S = 30;
/** Consumers commit every five seconds, so a healthy lag goes up and down by the records of that time. */
const COMMIT_INTERVAL_S = 6;
/** Until the rate of its topics is measured, only a larger lag is known to be unusual. */
const LAG_WITHOUT_RATE = 10_000;

export interface GroupLag {
  readonly state: string;
  readonly lag: number | null;
  /** At the oldest measurement of the last minute. */
  readonly lagBefore: number | null;
  /** Records per second in its topics. */
  readonly rate: number | null;
}

/** Null if all is well. */
export function lagProblem({ state, lag, lagBefore, rate }: GroupLag): string | null {
  if (lag === null || lag < LAG_WORTH_A_LOOK) return null;
  const waiting = `${lag.toLocaleString('en')} records wait`;
  if (state === 'Empty') return `${waiting}, and the group has no members`;
  if (rate === null) return lag < LAG_WITHOUT_RATE ? null : `is behind: ${waiting}`;
  const growth = lag - (lagBefore ?? lag);
  if (growth > COMMIT_INTERVAL_S * rate) return `falls behind: ${waiting}, ${growth.toLocaleString('en')} more within a minute`;
  if (lag <= NORMAL_DELAY_S * rate) return null;
  return -growth > COMMIT_INTERVAL_S * rate ? `catches up: ${waiting}` : `is behind: ${waiting}`;
}
