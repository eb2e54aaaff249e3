/** Decides whether the lag of a group needs attention. A healthy lag rises until the next commit, and is small after it. */

/** Fewer waiting records are normal. */
const LAG_WORTH_A_LOOK = 1_000;
/** Streams commits every 30 seconds, and consumers more often. */
const NORMAL_DELAY_S = 35;
/** Sink connectors commit every minute. */
const NORMAL_CONNECT_DELAY_S = 70;
/** The measurement that sees a commit comes some seconds after it. */
const NORMAL_DELAY_AT_COMMIT_S = 15;
/** Until the rate of its topics is measured, only a larger lag is known to be unusual. */
const LAG_WITHOUT_RATE = 10_000;

export interface GroupLag {
  readonly groupId: string;
  readonly state: string;
  readonly lag: number | null;
  /** At the oldest measurement of the last minute. */
  readonly lagBefore: number | null;
  /** Just after the last commit. Null if none was seen. */
  readonly lagAtCommit: number | null;
  /** Records per second in its topics. */
  readonly rate: number | null;
}

/** Null if all is well. */
export function lagProblem({ groupId, state, lag, lagBefore, lagAtCommit, rate }: GroupLag): string | null {
  if (lag === null || lag < LAG_WORTH_A_LOOK) return null;
  const waiting = `${lag.toLocaleString('en')} records wait`;
  if (state === 'Empty') return `${waiting}, and the group has no members`;
  if (rate === null) return lag < LAG_WITHOUT_RATE ? null : `is behind: ${waiting}`;
  const normalS = groupId.startsWith('connect-') ? NORMAL_CONNECT_DELAY_S : NORMAL_DELAY_S;
  if (lag <= normalS * rate && (lagAtCommit ?? 0) <= NORMAL_DELAY_AT_COMMIT_S * rate) return null;
  const growth = lag - (lagBefore ?? lag);
  if (growth > 0) return `falls behind: ${waiting}, ${growth.toLocaleString('en')} more within a minute`;
  return growth < -normalS * rate ? `catches up: ${waiting}` : `is behind: ${waiting}`;
}
