/** Which nodes are alive now. A crashed node stays a voter, and in sync, for seconds, so only a fetch after the question proves it. */
import { type CheckedVoter, MAX_SILENCE_MS } from './stop-check.js';

export interface CheckedQuorum {
  readonly leaderId: number;
  readonly leaderEpoch: number;
  readonly voters: readonly CheckedVoter[];
  readonly observers: readonly CheckedVoter[];
}

export interface QuorumSource {
  describe(): Promise<CheckedQuorum>;
  sleep(delayMs: number): Promise<void>;
}

/** The last fetch of a dead node can wait at the leader for half a second, and Apache Kafka then records it again. */
const FETCH_WAIT_MS = 600;
const POLL_MS = 200;
/** Enough for the longest silence. It ends the wait if the leader keeps changing. */
const MAX_POLLS = 20;

/**
 * Returns the nodes that fetch the metadata log after `first` was read. That takes about a second, and up to three after a crash.
 * @param isWanted selects the nodes to wait for
 * @throws the errors of `describe`
 */
export async function liveReplicas(first: CheckedQuorum, source: QuorumSource, isWanted: (id: number) => boolean): Promise<number[]> {
  let start = first;
  let quorum = first;
  for (let polls = 0; ; polls++) {
    const sinceMs = leaderTimeMs(start) + FETCH_WAIT_MS;
    const oldestMs = leaderTimeMs(quorum) - MAX_SILENCE_MS;
    const { leaderId } = quorum;
    const replicas = [...quorum.voters, ...quorum.observers].filter(({ lastFetchTimestamp }) => lastFetchTimestamp >= oldestMs);
    const live = replicas.filter(({ replicaId, lastFetchTimestamp }) => replicaId === leaderId || lastFetchTimestamp > sinceMs);
    const isOpen = replicas.some((replica) => isWanted(replica.replicaId) && !live.includes(replica));
    if (!isOpen || polls === MAX_POLLS) return live.map(({ replicaId }) => replicaId);
    await source.sleep(POLL_MS);
    quorum = await source.describe();
    // Another leader has another clock.
    if (quorum.leaderEpoch !== start.leaderEpoch) start = quorum;
  }
}

/** For a caller that has already waited in vain for some nodes, and must tell the slow ones from the dead. */
export function recentlyFetching(quorum: CheckedQuorum): number[] {
  const oldestMs = leaderTimeMs(quorum) - MAX_SILENCE_MS;
  const replicas = [...quorum.voters, ...quorum.observers];
  return replicas.filter(({ lastFetchTimestamp }) => lastFetchTimestamp >= oldestMs).map(({ replicaId }) => replicaId);
}

/** The leader reports the present time as its own last fetch. */
function leaderTimeMs({ voters, observers }: CheckedQuorum): number {
  return Math.max(0, ...[...voters, ...observers].map(({ lastFetchTimestamp }) => lastFetchTimestamp));
}
